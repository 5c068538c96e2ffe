<script setup lang="ts">
import { computed, ref, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { BYTE_ORDER_MARK } from '#base/strings/spreadsheet-text'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useComparisonStore } from '#renderer/parts/problems/comparison-store'
import { useRegionProblem } from '#renderer/parts/problems/region-problem'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { formatEntityParam } from '#renderer/services/entity'
import { useUpdatedAgo } from '#renderer/services/host-age'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import { formatCount } from '#renderer/ui/format'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { onShownAgain, useInView } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { saveFile } from '#renderer/ui/save-file'
import { differencesAsCsv } from '#tools/inspection/comparison/common/differences-csv'
import {
  differenceKinds,
  filterDifferences,
  formatStoreValue,
  withNamedStores,
  type DifferenceKind,
  type RegionDifference,
} from '#tools/inspection/comparison/common/region-differences'
import SilentReplicas from '../SilentReplicas.vue'
import type { RegionChoices } from '../table/region-query'
import DropOrphan from './DropOrphan.vue'

/** Lists the regions on which stores and coordinators disagree. A click explains a difference and shows its region. */
const { choices } = defineProps<{ choices: Pick<RegionChoices, 'text' | 'tableId' | 'storeId'> }>()

const { t, locale } = useI18n()
const route = useRoute()
const router = useRouter()
const store = useComparisonStore()
const session = useSessionStore()
const overview = useOverviewStore()
const describeProblem = useRegionProblem()
const tables = useTablesStore()
const isInView = useInView()

const kindFilter = computed<DifferenceKind | ''>({
  get: () => differenceKinds.find((each) => each === route.query['problem']) ?? '',
  set: (problem) => void router.replace({ query: { ...route.query, problem: problem || undefined } }),
})
const selectedKey = ref<string>()

const comparison = computed(() => store.fullComparison)
const isComplete = computed(
  () =>
    comparison.value?.unread.length === 0 &&
    comparison.value.hasAllTables &&
    !comparison.value.regionsLeftOut &&
    !comparison.value.omitsStepped &&
    typeof comparison.value.coverage.replicas === 'string' &&
    !comparison.value.uncountedIndexes,
)
/** Whether the result may no longer be true. Its differences then stay, but it is not called an agreement. */
const isOutdated = computed(() => store.isRunning || store.error !== undefined || session.isDisconnected)
const updatedAgo = useUpdatedAgo(() => comparison.value?.takenAtMs)
const shown = computed(() => {
  const { text, tableId, storeId } = choices
  const kinds = kindFilter.value === '' ? [] : [kindFilter.value]
  const occurringKinds = filterDifferences(comparison.value?.differences ?? [], { text, kinds, storeId })
  if (tableId === undefined) return occurringKinds
  const table = tables.tablesById.get(tableId)
  return occurringKinds.filter(({ tableName }) => table !== undefined && tableName === `${table.schema}.${table.name}`)
})
const summaryText = computed(() => {
  if (comparison.value === undefined) return ''
  const { differenceCount, regionCount } = comparison.value
  const regions = t('regions.all', { count: formatCount(regionCount, locale.value) }, regionCount)
  return t('regions.compare.amount', { count: formatCount(differenceCount, locale.value), regions }, differenceCount)
})

/** The kinds of differences that occur, and the chosen one even if it does not. */
const kindOptions = computed(() => {
  const occurringKinds = new Set(comparison.value?.differences.map((each) => each.kind))
  return [
    { value: '' as const, label: t('regions.compare.allProblems') },
    ...differenceKinds
      .filter((each) => occurringKinds.has(each) || each === kindFilter.value)
      .map((value) => ({ value, label: kindText(value) })),
  ]
})

const kindText = (differenceKind: DifferenceKind): string => t(`problem.${differenceKind}.label`)
const keyOf = (row: RegionDifference) =>
  `${row.kind} ${row.regionId} ${row.storeId} ${row.tableName} ${row.coordinators}`
/** The explanation of the selected difference, or else of the most serious one. */
const explanation = computed(() => {
  const row = shown.value.find((each) => keyOf(each) === selectedKey.value) ?? shown.value[0]
  const group = comparison.value?.groups.find((each) => each.kind === row?.kind && each.severity === row.severity)
  const orphanId = row?.kind === 'orphan-region' ? row.regionId : undefined
  return (
    group && {
      ...describeProblem(group.kind, group.count, { ...row, isFromComparison: true }),
      severity: group.severity,
      orphanId,
    }
  )
})

const columns = computed<ReadonlyArray<GridColumn<RegionDifference>>>(() => [
  { id: 'problem', title: t('regions.compare.column.problem'), width: 160, text: (row) => kindText(row.kind) },
  {
    id: 'region',
    title: t('regions.compare.column.region'),
    width: 76,
    align: 'end',
    mono: true,
    text: ({ regionId }) => String(regionId ?? '–'),
  },
  {
    id: 'table',
    title: t('regions.compare.column.table'),
    width: 248,
    mono: true,
    text: ({ tableName = '–' }) => tableName,
  },
  {
    id: 'store',
    title: t('regions.compare.column.store'),
    width: 76,
    mono: true,
    text: (row) => (row.storeId === undefined ? '–' : overview.storeName(row.storeId)),
  },
  {
    id: 'coordinators',
    title: t('regions.compare.column.coordinators'),
    width: 170,
    grow: true,
    mono: true,
    text: (row) => withNamedStores(row, overview.names).coordinators || '–',
  },
  {
    id: 'said',
    title: t('regions.compare.column.said'),
    width: 170,
    grow: true,
    mono: true,
    text: (row) => formatStoreValue(withNamedStores(row, overview.names)) || '–',
  },
])

/** Returns a difference's region id, or undefined for orphan and unknown regions, which have no page. */
const linkableRegionIdOf = ({ kind, regionId }: RegionDifference) =>
  kind === 'orphan-region' || kind === 'unknown-region' ? undefined : regionId

function select(row: RegionDifference): void {
  selectedKey.value = keyOf(row)
  const regionId = linkableRegionIdOf(row)
  const inspect = regionId === undefined ? undefined : formatEntityParam({ kind: 'region', regionId })
  void router.replace({ query: { ...route.query, inspect } })
}

/** Opens a region with its replicas side by side. */
function openRegion(row: RegionDifference): void {
  const regionId = linkableRegionIdOf(row)
  if (regionId !== undefined) void router.push(`/regions/${regionId}`)
}

const exportCsv = () => saveFile('region-differences.csv', BYTE_ORDER_MARK + differencesAsCsv(shown.value), 'text/csv')
const exportJson = () =>
  saveFile('region-differences.json', `${JSON.stringify(shown.value, undefined, 2)}\n`, 'application/json')

/**
 * Reruns the comparison for a local cluster. For a remote one, the user decides when to query all stores again, and the
 * view shows the result's age.
 */
function compareOwnCluster(): void {
  if (session.remote === undefined) void store.run()
}
compareOwnCluster()
onShownAgain(compareOwnCluster)
watchEffect(() => {
  if (comparison.value === undefined && isInView.value && !store.isRunning && store.error === undefined)
    void store.run()
})

provideCommands(
  [{ id: 'regions.compare', title: () => t('regions.compare.again'), group: 'view', run: () => store.run() }],
  () => session.capabilities.live,
)
</script>

<template>
  <div class="column gap-3 grow">
    <header class="row wrap">
      <span class="quiet" role="status">{{
        store.isRunning && comparison ? t('regions.compare.running') : summaryText
      }}</span>
      <template v-if="comparison">
        <SelectField
          v-if="comparison.differenceCount > 0"
          v-model="kindFilter"
          class="choice"
          :label="t('regions.compare.column.problem')"
          :options="kindOptions"
        />
        <span class="quiet at-end">{{ updatedAgo }}</span>
        <ActionButton v-if="shown.length > 0" quiet @click="exportCsv">{{ t('regions.compare.csv') }}</ActionButton>
        <ActionButton v-if="shown.length > 0" quiet @click="exportJson">{{ t('regions.compare.json') }}</ActionButton>
        <ActionButton v-if="session.capabilities.live" quiet :disabled="store.isRunning" @click="store.run()">{{
          t('regions.compare.again')
        }}</ActionButton>
      </template>
    </header>

    <ErrorCard v-if="store.error" :error="store.error" :retry="store.run" />
    <LoadingNote v-if="!comparison && store.isRunning" :text="t('regions.compare.loading')" />
    <template v-if="comparison">
      <SilentReplicas :replicas="comparison.unread" />
      <p v-if="comparison.regionsLeftOut">{{ t('problem.regions-left-out.effect') }}</p>
      <p v-if="comparison.omitsStepped">{{ t('regions.compare.omitsStepped') }}</p>
      <p v-if="comparison.uncountedIndexes">
        {{ t('indexState.uncounted', { count: comparison.uncountedIndexes }) }}
      </p>
      <p v-if="!comparison.hasAllTables">
        <strong>{{ t('overview.sentence', { text: t('problem.tables-unreadable.title') }) }}</strong>
        {{ t('problem.tables-unreadable.effect') }} {{ t('problem.tables-unreadable.advice') }}
      </p>
      <EmptyState
        v-if="comparison.differenceCount === 0 && !isOutdated"
        :title="t(`regions.compare.${isComplete ? 'none' : 'noneKnown'}.title`)"
        :text="t(`regions.compare.${isComplete ? 'none' : 'noneKnown'}.text`)"
      />
      <template v-if="comparison.differenceCount > 0">
        <p v-if="shown.length === 0" class="quiet">{{ t('regions.compare.noMatch') }}</p>
        <p v-if="explanation" class="explained" aria-live="polite">
          <strong :class="{ alarm: explanation.severity === 'error' }">{{
            t('overview.sentence', { text: explanation.title })
          }}</strong
          >{{ ' ' }}<AdviceText :text="[explanation.effect, explanation.advice]" />
        </p>
        <DropOrphan
          v-if="explanation?.orphanId && session.capabilities.write"
          :key="explanation.orphanId"
          :region-id="explanation.orphanId"
        />
        <div v-if="shown.length > 0" class="grid clipped framed">
          <DataGrid
            :rows="shown"
            :columns
            :row-key="keyOf"
            :selected-key
            :label="t('regions.compare.label')"
            @select="select"
            @open="openRegion"
          >
            <template #cell-problem="{ row }">
              <span :class="{ alarm: row.severity === 'error' }">{{ kindText(row.kind) }}</span>
            </template>
            <template #cell-store="{ row }">
              <StoreBadge v-if="row.storeId !== undefined" :store-id="row.storeId" tabindex="-1" />
              <template v-else>–</template>
            </template>
          </DataGrid>
        </div>
      </template>
    </template>
  </div>
</template>

<style scoped>
header {
  gap: var(--space-1) var(--space-3);
  align-items: end;
  min-height: 28px;
}

header > span {
  line-height: 32px;
}

.quiet {
  font-size: var(--text-small);
  font-variant-numeric: tabular-nums;
}

.choice {
  order: -1;
  flex: 0 1 240px;
}

.grid {
  flex: 1 1 240px;
  min-height: 200px;
}

.explained {
  max-width: 110ch;
}

.grid .alarm::before {
  content: '! ';
  font-weight: 700;
}
</style>
