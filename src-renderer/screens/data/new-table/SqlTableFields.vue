<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useOverviewStore } from '../../../services/overview-store'
import { useSessionStore } from '../../../services/session-store'
import { useTableDraftStore } from '../../../services/table-draft-store'
import { useTablesStore } from '../../../services/tables-store'
import NumberField from '../../../ui/NumberField.vue'
import SelectField from '../../../ui/SelectField.vue'
import ColumnsEditor from './ColumnsEditor.vue'
import type { ProblemOf } from './draft-problems'
import PartitioningEditor from './PartitioningEditor.vue'

/** The fields of a table for the SQL layer, except its name. */
defineProps<{ problemOf: ProblemOf }>()

const { t } = useI18n()
const store = useTableDraftStore()
const tables = useTablesStore()
const overview = useOverviewStore()
const session = useSessionStore()

const schemas = computed(() => {
  const names = tables.schemas?.map(({ name }) => name) ?? []
  return [...new Set([store.form.schema, ...names])].map((name) => ({ value: name, label: name }))
})
const engines = computed(() => session.engines.map((value) => ({ value, label: t(`newTable.engine.${value}`) })))
const defaultReplicas = computed(() =>
  store.form.engine === 'raft' ? Math.min(3, overview.overview?.stores.length ?? 3) : 1,
)
const engineHint = computed(() => {
  const { engine } = store.form
  // Without a Raft log, a restart loses data in memory.
  const isLostWithStore = engine === 'rocks' && session.view?.engine === 'memory'
  return t(`newTable.engineHint.${isLostWithStore ? 'monoInMemory' : engine}`)
})
</script>

<template>
  <SelectField
    v-model="store.form.schema"
    :label="t('newTable.form.schema')"
    :options="schemas"
    :error="problemOf('schema')"
  />
  <ColumnsEditor v-model="store.form.columns" :problem-of />
  <PartitioningEditor v-model="store.form" :problem-of />
  <div class="pair stack gap-3">
    <NumberField
      v-model="store.form.replicas"
      :label="t('newTable.form.replicas')"
      :hint="t('newTable.form.replicasHint', { usual: defaultReplicas })"
      :error="problemOf('replicas')"
      :min="1"
      :max="9"
    />
    <SelectField
      v-model="store.form.engine"
      :label="t('newTable.form.engine')"
      :options="engines"
      :hint="engineHint"
      :error="problemOf('engine')"
    />
  </div>
</template>

<style scoped>
.pair {
  grid-template-columns: repeat(2, minmax(0, 1fr));
}
</style>
