<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TablePreview } from '../../../../src-main/inspection/table-answers'
import { formatCount, formatList } from '../../../ui/format'
import TableTwin from '../../../ui/TableTwin.vue'

/** The regions of the preview come in key order. */
const { preview } = defineProps<{ preview: TablePreview }>()

type PreviewRegion = TablePreview['regions'][number]
/** The most regions that are drawn. The table lists the rest. */
const MAX_DRAWN = 64

const { t, locale } = useI18n()
const drawn = computed(() => preview.regions.slice(0, MAX_DRAWN))
const isHash = computed(() => preview.regions.some(({ hashOf }) => hashOf !== undefined))
const replicas = computed(() => preview.regions.length * preview.replicas)
const countOf = (text: 'data.regionCount' | 'data.structure.replicaCount', count: number) =>
  t(text, { count: formatCount(count, locale.value) }, count)
const keysOf = ({ hashOf, from, to }: PreviewRegion) =>
  hashOf === undefined
    ? t('newTable.preview.range', { from: from || '−∞', to: to || '+∞' })
    : t('newTable.preview.hashOf', { remainder: hashOf.remainder, count: hashOf.count })
</script>

<template>
  <TableTwin :label="t('newTable.preview.regions')">
    <template #title>
      <strong>{{
        formatList(
          [countOf('data.regionCount', preview.regions.length), countOf('data.structure.replicaCount', replicas)],
          locale,
        )
      }}</strong>
    </template>
    <template #picture>
      <ol class="strip stack scroll">
        <li v-for="(region, index) in drawn" :key="index" class="stack clipped small">
          <span class="mono name one-line">{{ region.name }}</span>
          <span class="mono keys one-line">{{ keysOf(region) }}</span>
        </li>
        <li v-if="preview.regions.length > MAX_DRAWN" class="more stack clipped small">
          {{ t('newTable.preview.more', { count: formatCount(preview.regions.length - MAX_DRAWN, locale) }) }}
        </li>
      </ol>
      <p class="hint small">{{ isHash ? t('newTable.preview.hashHint') : t('newTable.preview.rangeHint') }}</p>
    </template>
    <template #table>
      <div class="twin scroll" tabindex="0" role="region" :aria-label="t('newTable.preview.regions')">
        <table class="small full-width">
          <thead>
            <tr>
              <th scope="col">Region</th>
              <th scope="col">{{ t('newTable.preview.keys') }}</th>
              <th scope="col">{{ t('newTable.preview.storeKeys') }}</th>
            </tr>
          </thead>
          <tbody>
            <tr v-for="(region, index) in preview.regions" :key="index">
              <th scope="row" class="mono">{{ region.name }}</th>
              <td class="mono">{{ keysOf(region) }}</td>
              <td class="mono">{{ region.startKey.text }} … {{ region.endKey.text }}</td>
            </tr>
          </tbody>
        </table>
      </div>
    </template>
  </TableTwin>
</template>

<style scoped>
.strip {
  grid-template-columns: repeat(auto-fit, minmax(104px, 1fr));
  gap: 2px;
  max-height: 220px;
  margin-top: var(--space-2);
}

li {
  padding: var(--space-1) var(--space-2);
  border-left: 2px solid var(--color-accent);
  background: var(--color-hover);
  line-height: 18px;
}

.keys,
.more,
.hint,
thead th {
  color: var(--color-text-muted);
}

.hint {
  padding-top: var(--space-2);
}

.twin {
  max-height: 260px;
}

th,
td {
  padding: 2px var(--space-2);
  border-bottom: 1px solid var(--color-line);
  font-weight: 400;
  text-align: left;
}
</style>
