<script setup lang="ts">
import { Check, CircleQuestionMark, Funnel, Minus, MoveHorizontal, Search, X } from '@lucide/vue'
import { computed, type Component } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ReadOutcome } from '#database/model/raw-engine-work'
import type { Text } from '#locales/text'
import { useApiQuery } from '#renderer/services/connection/queries'
import { translateText } from '#renderer/services/messages/translate-text'
import { readPathTable } from '#tools/inspection/engines/common/read-path-table'
import ErrorCard from '../notices/ErrorCard.vue'

/** Draws the path of a traced get through the memtable and the files, as a point read beside a seek. */
const { nodeId, traceId } = defineProps<{ nodeId: number; traceId: string }>()

const MAX_DRAWN_BLOCKS = 12
const icons: Readonly<Record<ReadOutcome, Component>> = {
  found: Check,
  absent: Search,
  filtered: Funnel,
  'false-positive': X,
  'filtered-or-read': CircleQuestionMark,
  'out-of-range': MoveHorizontal,
  'not-reached': Minus,
  read: X,
  unknown: CircleQuestionMark,
}

const { t } = useI18n()
const say = (message: Text) => translateText(t, message)
const { data, error, load } = useApiQuery('inspection.readPath', {
  input: () => ({ nodeId, traceId }),
  staysFresh: true,
})
const table = computed(() => data.value && readPathTable(data.value))
</script>

<template>
  <ErrorCard v-if="error" :error :retry="load" />
  <section v-else-if="table" class="read-path stack one-column gap-2" :aria-label="say(table.title)">
    <h2 class="subheading">{{ say(table.title) }}</h2>
    <p>{{ translateText(t, table.summary) }}</p>
    <template v-if="table.places.length > 0">
      <div class="scroll" tabindex="0" role="group" :aria-label="t('storage.readPath.ways')">
        <table class="full-width">
          <thead>
            <tr>
              <td />
              <th v-for="{ way, name, about, isTaken } in table.columns" :key="way" scope="col">
                <span class="heavy">{{ say(name) }}</span>
                <span class="tag small medium" :class="{ taken: isTaken }">{{
                  t(isTaken ? 'storage.readPath.taken' : 'storage.readPath.other')
                }}</span>
                <span class="as-block small quiet regular">{{ say(about) }}</span>
              </th>
            </tr>
          </thead>
          <tbody>
            <tr class="total">
              <th scope="row" class="place heavy">{{ t('readPath.total') }}</th>
              <td v-for="{ way, cells, blocks } in table.columns" :key="way">
                <span v-if="blocks !== undefined" class="costs row gap-1">
                  <b class="text-large numbers">{{ blocks }}</b>
                  <i
                    v-for="index in Math.min(blocks, MAX_DRAWN_BLOCKS)"
                    :key="index"
                    class="block"
                    aria-hidden="true"
                  />
                  <span class="at-end text-tiny quiet">{{ t('readPath.source.measured') }}</span>
                </span>
                <span v-else class="quiet">{{ cells ? t('readPath.uncounted') : '–' }}</span>
              </td>
            </tr>
            <tr v-for="({ name, level }, at) in table.places" :key="at">
              <th scope="row" class="place">
                <span class="heavy">{{ say(name) }}</span> <span v-if="level" class="small quiet regular">{{
                  say(level)
                }}</span>
              </th>
              <template v-for="{ way, cells } in table.columns" :key="way">
                <td v-if="cells?.[at]" class="cell" :class="[cells[at].outcome, { costs: cells[at].readsBlock }]">
                  <span class="row gap-2">
                    <component :is="icons[cells[at].outcome]" class="rigid" :size="14" aria-hidden="true" />
                    <span class="grow">{{ say(cells[at].sentence) }}</span>
                    <span v-if="cells[at].source" class="text-tiny quiet regular nowrap">{{
                      say(cells[at].source)
                    }}</span>
                    <i class="block rigid" aria-hidden="true" />
                  </span>
                </td>
                <td v-else-if="at === 0" class="cell not-reached" :rowspan="table.places.length">
                  {{ t('readPath.impossible') }}
                </td>
              </template>
            </tr>
          </tbody>
        </table>
      </div>
      <p class="small quiet">{{ say(table.legend) }}</p>
    </template>
  </section>
</template>

<style scoped>
table {
  min-width: 560px;
  border-collapse: separate;
  border-spacing: 8px 4px;
  table-layout: fixed;
}

thead td {
  width: 112px;
}

thead th {
  padding: 0 12px 4px 0;
  line-height: 18px;
  vertical-align: top;
}

th {
  text-align: start;
}

.tag {
  margin-left: 8px;
  color: var(--color-text-muted);
}

.taken {
  padding: 1px 8px;
  border-radius: 9px;
  background: var(--color-done-by-person-surface);
  color: var(--color-done-by-person);
}

.cell,
.total td {
  padding: 6px 10px;
  border-radius: 8px;
  font-size: 12.5px;
  line-height: 18px;
}

/* A place that costs no block has only an outline. */
.cell {
  border: 1px dashed color-mix(in srgb, var(--color-line-strong) 45%, transparent);
  color: var(--color-text-muted);
}

.cell.costs,
.cell.found {
  border-style: solid;
  background: var(--color-surface);
  color: var(--color-text);
}

.cell.found {
  border-color: var(--color-done-by-person);
  color: var(--color-done-by-person);
  font-weight: 550;
}

.block {
  width: 14px;
  height: 14px;
  border-radius: 3px;
}

.costs .block {
  background: var(--color-text-muted);
}

.total b {
  margin-right: 4px;
}
</style>
