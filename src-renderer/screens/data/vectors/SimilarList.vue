<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { VectorMatch } from '#database/model/vector-row'
import { useRovingTabindex } from '#renderer/ui/move-focus'
import {
  formatVectorPreview,
  otherScalars,
  formatScalar,
  formatDistance,
  vectorLabel,
  vectorNameOf,
  type VectorTableInfo,
} from './vector-text'

/** Lists the results of a vector search. Clicking a result searches for rows similar to it. */
const { rows } = defineProps<{ table: VectorTableInfo; rows: readonly VectorMatch[]; label: string }>()
const emit = defineEmits<{ choose: [id: bigint] }>()

const { t, locale } = useI18n()
useRovingTabindex(useTemplateRef<HTMLElement>('results'), 'button')
const hasScalars = computed(() => rows.some((row) => Object.keys(otherScalars(row)).length > 0))
/** Whether any row has a name. Without names, the first column has the ids. */
const hasNames = computed(() => rows.some((row) => vectorNameOf(row)))

function describeRow(row: VectorMatch): string {
  const cells = Object.entries(otherScalars(row)).map(([key, cell]) => `${key}: ${formatScalar(cell)}`)
  return cells.join(' · ') || formatVectorPreview(row.values)
}
</script>

<template>
  <table class="similar full-width" :aria-label="label">
    <thead class="small quiet">
      <tr>
        <th scope="col" class="name">{{ t(hasNames ? 'vectorData.name' : 'vectorData.id') }}</th>
        <th v-if="hasNames" scope="col" class="id">{{ t('vectorData.id') }}</th>
        <th scope="col" class="about">{{ t(hasScalars ? 'vectorData.scalars' : 'vectorData.vector') }}</th>
        <th scope="col" class="distance">{{ t('vectorData.distance') }}</th>
      </tr>
    </thead>
    <tbody ref="results">
      <tr v-for="row in rows" :key="String(row.id)">
        <td>
          <button
            type="button"
            class="row gap-2 medium full-width"
            :title="t('vectorData.search.likeThis', { subject: vectorLabel(row) })"
            @click="emit('choose', row.id)"
          >
            <span class="one-line">{{ vectorLabel(row) }}</span>
          </button>
        </td>
        <td v-if="hasNames" class="mono quiet one-line copyable" :title="String(row.id)">{{ row.id }}</td>
        <td class="about small quiet one-line copyable" :title="describeRow(row)">{{ describeRow(row) }}</td>
        <td class="distance numbers copyable">{{ formatDistance(row.distance, locale) }}</td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
table {
  table-layout: fixed;
}

tr {
  border-bottom: 1px solid var(--color-line);
}

th {
  height: 28px;
  font-weight: 500;
}

td {
  padding-right: var(--space-2);
}

button {
  min-height: 38px;
  cursor: pointer;
}

button:hover {
  color: var(--color-accent);
}

.id {
  width: 80px;
}

.distance {
  width: 88px;
  padding-right: 0;
  text-align: end;
}

@media (max-width: 599px) {
  .about {
    display: none;
  }
}
</style>
