<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RequestTimes, TimePart } from '../../src-main/shared/request-times'
import {
  engineStepText,
  longestTimePart,
  msFigure,
  timeCallsNote,
  timeParts,
  timeSentence,
} from '../../src-main/shared/request-times'
import { useOverviewStore } from './overview-store'
import StoreBadge from './StoreBadge.vue'
import { textWords } from './text-words'

/** Where the time of one request went. The slot is below the title, for a choice of requests. */
const { times, heading = 'h2' } = defineProps<{ times: RequestTimes; heading?: 'h2' | 'h3' }>()

/** A narrower piece has no room for its number. */
const NUMBERED_SHARE = 0.07
/** A narrower piece has no room for an outline. */
const OUTLINED_SHARE = 0.02

const { t } = useI18n()
const overview = useOverviewStore()
const parts = computed(() => timeParts(times))
const longestId = computed(() => longestTimePart(times)?.id)
const callsNote = computed(() => timeCallsNote(times))
const msText = (ms: number) => `${msFigure(ms)} ms`
const lookOf = ({ id }: TimePart) => ({ longest: id === longestId.value, outside: id === 'outside' })
const sentence = computed(() => textWords(t, timeSentence(times, overview.storeName)))
</script>

<template>
  <div class="time-bar stack gap-2">
    <div class="title flex wrap spread">
      <component :is="heading" class="name heavy">{{ t('timeBar.title') }}</component>
      <span v-if="!times.wasPaused" class="small quiet numbers">{{
        t('timeBar.total', { time: msText(times.totalMs) })
      }}</span>
    </div>
    <slot />
    <template v-if="!times.wasPaused && parts.length > 0">
      <!-- The list says the same. -->
      <div class="pieces flex" aria-hidden="true">
        <span
          v-for="(part, at) in parts"
          :key="part.id"
          class="piece"
          :class="part.share < OUTLINED_SHARE ? 'sliver' : lookOf(part)"
          :style="{ flexGrow: part.share * 1000 }"
          :title="`${textWords(t, part.name)}: ${msText(part.ms)}`"
          >{{ part.share >= NUMBERED_SHARE ? at + 1 : '' }}</span
        >
      </div>
      <ol class="small" :aria-label="t('timeBar.parts')">
        <li v-for="(part, at) in parts" :key="part.id" class="row gap-2" :class="{ bold: part.id === longestId }">
          <span class="piece rigid" :class="lookOf(part)" aria-hidden="true">{{ at + 1 }}</span>
          <span class="grow row wrap gap-1"
            >{{ textWords(t, part.name) }}
            <template v-if="part.id === 'commit' && times.commitWaits.length > 0">
              <span class="waited quiet">· {{ t('timeBar.waitedFor') }}</span>
              <StoreBadge
                v-for="storeId in new Set(times.commitWaits.map((wait) => wait.storeId))"
                :key="storeId"
                :store-id
              />
            </template>
          </span>
          <span class="numbers nowrap">{{ msText(part.ms) }}</span>
        </li>
      </ol>
    </template>
    <p class="sentence copyable">{{ sentence }}</p>
    <template v-if="!times.wasPaused">
      <p v-if="callsNote" class="small quiet">{{ textWords(t, callsNote) }}</p>
      <details v-if="times.engineSteps.length > 0" class="small">
        <summary class="quiet">{{ t('timeBar.engine') }}</summary>
        <ul class="stack gap-2 breaks copyable">
          <li v-for="(step, at) in times.engineSteps" :key="at">{{ textWords(t, engineStepText(step)) }}</li>
        </ul>
        <p class="engine-note quiet">{{ t('timeBar.engineNote') }}</p>
      </details>
    </template>
  </div>
</template>

<style scoped>
.time-bar {
  grid-template-columns: minmax(0, 1fr);
}

.title {
  align-items: baseline;
  column-gap: var(--space-2);
}

.name {
  font-size: var(--text-large);
  line-height: 21px;
}

.pieces {
  gap: 2px;
  margin: var(--space-1) 0 2px;
}

/* Numbers, not hues, link the bar to the list: hues identify stores. */
.piece {
  height: 18px;
  overflow: hidden;
  border: 1px solid var(--color-line-strong);
  border-radius: 3px;
  background: var(--color-hover);
  color: var(--color-text);
  font-size: max(11px, var(--text-least));
  font-weight: 550;
  line-height: 16px;
  text-align: center;
}

/* A part of 0.1 % stays visible. */
.pieces .piece {
  flex: 0 0 0;
  min-width: 2px;
}

li .piece {
  width: 18px;
}

.sliver {
  border-radius: 1px;
  background: var(--color-line-strong);
}

.outside {
  border-style: dashed;
  background: none;
}

.longest {
  border: 1px solid var(--color-text-muted);
  background: var(--color-text-muted);
  color: var(--color-surface);
}

ol li {
  min-height: 22px;
}

.waited {
  font-weight: 400;
}

summary {
  padding: var(--space-1) 0;
  cursor: pointer;
}

.engine-note {
  padding-top: var(--space-2);
}
</style>
