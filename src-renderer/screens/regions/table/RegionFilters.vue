<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { tableLabel } from '../../../../src-main/shared/table-label'
import type { RegionConcern } from '../../../../src-main/shared/region-choices'
import { useOverviewStore } from '../../../services/overview-store'
import { useTablesStore } from '../../../services/tables-store'
import { numberInAddress } from '../../../services/address-number'
import SegmentedControl from '../../../ui/SegmentedControl.vue'
import SelectField from '../../../ui/SelectField.vue'
import TextField from '../../../ui/TextField.vue'
import { useStoreOptions } from '../use-store-options'
import ConcernToggles from './ConcernToggles.vue'
import { columnSets } from './region-query'
import type { RegionChoices } from './region-query'

const { choices } = defineProps<{
  choices: RegionChoices
  /** Regions per problem; undefined until loaded. */
  counts: Readonly<Record<RegionConcern, number>> | undefined
  /** Whether the filter "differs" is on. */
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

/** Lists the URL's id even if it does not exist. */
function unknownChoice(id: number | undefined, known: ReadonlyMap<number, unknown>) {
  return id === undefined || known.has(id) ? [] : [{ value: String(id), label: String(id) }]
}

defineExpose({ focus: () => textField.value?.focus() })
</script>

<template>
  <div class="stack gap-2" role="search" :aria-label="t('regions.filters.label')">
    <div class="line row wrap">
      <TextField
        ref="textField"
        class="text"
        mono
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
        @update:model-value="emit('change', { tableId: numberInAddress($event) })"
      />
      <SelectField
        class="choice"
        :label="t('regions.filters.store')"
        :options="storeOptions"
        :model-value="String(choices.storeId ?? '')"
        @update:model-value="emit('change', { storeId: numberInAddress($event) })"
      />
    </div>
    <div class="line row wrap">
      <ConcernToggles
        :chosen="choices.concerns"
        :counts
        :is-comparing
        @change="emit('change', { concerns: $event })"
        @compare="emit('compare', $event)"
      />
    </div>
    <div v-if="!isComparing" class="line row spread wrap">
      <SegmentedControl
        :label="t('regions.filters.group')"
        :options="groupOptions"
        :model-value="choices.groupBy"
        @update:model-value="emit('change', { groupBy: $event })"
      />
      <SegmentedControl
        :label="t('regions.filters.columns')"
        :options="columnOptions"
        :model-value="choices.columns"
        @update:model-value="emit('change', { columns: $event })"
      />
    </div>
  </div>
</template>

<style scoped>
.line {
  gap: var(--space-2) var(--space-4);
}

.text {
  flex: 1 1 240px;
  max-width: 480px;
}

.choice {
  flex: 1 1 160px;
  max-width: 240px;
}
</style>
