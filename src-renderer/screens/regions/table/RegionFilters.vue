<script setup lang="ts">
// The controls above the region table: text search, filters, grouping and columns.

import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RegionConcern } from '#database/model/region-choices'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { parseNumberParam } from '#renderer/services/url-params'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { tableLabel } from '#tools/inspection/common/table-label'
import { useStoreOptions } from '../use-store-options'
import ConcernToggles from './ConcernToggles.vue'
import { columnSets, type RegionChoices } from './region-query'

const { choices } = defineProps<{
  choices: RegionChoices
  /** The number of regions with each concern; undefined until loaded. */
  counts: Readonly<Record<RegionConcern, number>> | undefined
  /** Whether the filter "Find mismatches" is on. */
  isComparing: boolean
}>()
const emit = defineEmits<{ change: [change: Partial<RegionChoices>]; compare: [isOn: boolean]; enter: [] }>()

const { t } = useI18n()
const overview = useOverviewStore()
const tables = useTablesStore()
const textField = useTemplateRef('textField')

const tableOptions = computed(() => [
  { value: '', label: t('regions.filters.allTables') },
  ...tables.tables.map((table) => ({ value: String(table.tableId), label: `${tableLabel(table)} · ${table.tableId}` })),
  ...unknownChoice(choices.tableId, tables.tablesById),
])
const knownStores = useStoreOptions()
const storeOptions = computed(() => [...knownStores.value, ...unknownChoice(choices.storeId, overview.storesById)])
const groupOptions = computed(() =>
  (['none', 'table', 'leader'] as const).map((value) => ({ value, label: t(`regions.group.${value}`) })),
)
const columnOptions = computed(() => columnSets.map((value) => ({ value, label: t(`regions.set.${value}`) })))

/** Returns an extra option for an id from the URL that does not exist, so that it can still be shown. */
function unknownChoice(id: number | undefined, itemsById: ReadonlyMap<number, unknown>) {
  return id === undefined || itemsById.has(id) ? [] : [{ value: String(id), label: String(id) }]
}

defineExpose({ focus: () => textField.value?.focus() })
</script>

<template>
  <div class="filters row gap-2 wrap" role="search" :aria-label="t('regions.filters.label')">
    <TextField
      ref="textField"
      class="text"
      :placeholder="t('regions.filters.text')"
      :label="t('regions.filters.text')"
      :title="t('regions.filters.textHint')"
      :model-value="choices.text"
      @update:model-value="emit('change', { text: $event })"
      @keydown.enter="emit('enter')"
    />
    <SelectField
      class="choice"
      :label="t('regions.filters.table')"
      :options="tableOptions"
      :model-value="String(choices.tableId ?? '')"
      @update:model-value="emit('change', { tableId: parseNumberParam($event) })"
    />
    <SelectField
      class="choice"
      :label="t('regions.filters.store')"
      :options="storeOptions"
      :model-value="String(choices.storeId ?? '')"
      @update:model-value="emit('change', { storeId: parseNumberParam($event) })"
    />
    <ConcernToggles
      :chosen="choices.concerns"
      :counts
      :is-comparing
      @change="emit('change', { concerns: $event })"
      @compare="emit('compare', $event)"
    />
    <template v-if="!isComparing">
      <SelectField
        class="choice"
        :label="t('regions.filters.group')"
        :options="groupOptions"
        :model-value="choices.groupBy"
        @update:model-value="emit('change', { groupBy: $event ?? 'none' })"
      />
      <SegmentedControl
        class="at-end"
        :label="t('regions.filters.columns')"
        :options="columnOptions"
        :model-value="choices.columns"
        @update:model-value="emit('change', { columns: $event })"
      />
    </template>
  </div>
</template>

<style scoped>
.text {
  flex: 1 1 200px;
  max-width: 320px;
}

.choice {
  flex: 0 1 120px;
}

/* The placeholder and the chosen options say the same as the labels. */
.filters :deep(.field > label) {
  position: absolute;
  width: 1px;
  height: 1px;
  overflow: hidden;
  clip-path: inset(50%);
}

.filters :deep(.control) {
  height: 30px;
  padding-left: 10px;
  border-color: var(--color-line);
  border-radius: var(--radius-large);
}
</style>
