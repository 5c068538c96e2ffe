<script setup lang="ts">
import { HardDrive, Layers, MemoryStick, Puzzle } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { groupBy } from '#base/collections'
import { engineTitle } from '#database/tracing/common/request-engine'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ChoiceCards from '#renderer/ui/fields/ChoiceCards.vue'
import { formatList } from '#renderer/ui/format'
import { useEngineName } from '../nodes/engine-name'
import { engineOfForm, type TableForm } from '../requests/table-draft-store'

/** Lets the user choose the engine of a new table, and says what each engine keeps when a store fails. */
const { raftReplicas } = defineProps<{ raftReplicas: number }>()
const form = defineModel<TableForm>({ required: true })

const icons = { raft: Layers, rocks: HardDrive, memory: MemoryStick }

const { t, locale } = useI18n()
const session = useSessionStore()
const overview = useOverviewStore()
const offers = computed(() => overview.overview?.stores.flatMap(({ addedEngines = [] }) => addedEngines) ?? [])
const engine = computed({
  get: () => engineOfForm(form.value),
  set(newEngine) {
    form.value.engine = newEngine
    form.value.isEngineReplicated = offers.value.some(({ name, isReplicated }) => name === newEngine && isReplicated)
  },
})
const disabledReason = computed(() => (form.value.kind === 'vectors' ? t('newTable.engineHint.noVectors') : undefined))
const engineName = useEngineName()
const rawEngines = computed(() => {
  const { nodes = [], engine: usual = '' } = session.view ?? {}
  const ofStores = nodes.flatMap((node) => (node.role === 'store' ? (node.engine ?? usual) : []))
  return [...new Set(ofStores.length > 0 ? ofStores : [usual])]
})
const builtInChoices = computed(() =>
  session.engines.map((value) => {
    const code = engineTitle(value)
    if (value === 'raft') {
      const mayFail = Math.floor((raftReplicas - 1) / 2)
      const name = t('newTable.engineName.raft', { count: raftReplicas }, raftReplicas)
      const text = t(`newTable.engineHint.${mayFail === 0 ? 'raftWithoutSpare' : 'raft'}`, { count: mayFail }, mayFail)
      return { value, icon: icons[value], code, name, text }
    }
    // A store without a disk has nothing from which RocksEngine could restore the rows.
    const messageKey = value === 'rocks' && rawEngines.value.includes('memory') ? 'rocksInMemory' : value
    return {
      value,
      icon: icons[value],
      code,
      name: t(`newTable.engineName.${messageKey}`),
      text: t(`newTable.engineHint.${messageKey}`),
      disabledReason: disabledReason.value,
    }
  }),
)
const addedChoices = computed(() => {
  return Array.from(
    groupBy(offers.value, ({ name }) => name),
    ([name, ofStores]) => ({
      value: name,
      icon: Puzzle,
      code: name,
      name: t('newTable.engineName.added'),
      text: t(
        `newTable.engineHint.${hintOf(
          ofStores[0]?.isReplicated === true,
          ofStores.every((each) => each.hasTransactions),
        )}`,
      ),
      disabledReason: disabledReason.value,
    }),
  )
})
const choices = computed(() => [...builtInChoices.value, ...addedChoices.value])

function hintOf(isReplicated: boolean, hasTransactions: boolean): string {
  if (isReplicated) return hasTransactions ? 'replicated' : 'replicatedWithoutTransactions'
  return hasTransactions ? 'added' : 'addedWithoutTransactions'
}
</script>

<template>
  <div class="stack gap-2 one-column">
    <ChoiceCards v-model="engine" class="engines" :label="t('newTable.form.engine')" :choices hides-label />
    <p v-if="rawEngines.length > 1" class="small quiet">
      {{ t('newTable.engineHint.mixed', { engines: formatList(rawEngines.map(engineName), locale) }) }}
    </p>
  </div>
</template>
