import { computed, toValue, type ComputedRef, type MaybeRefOrGetter } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '#base/collections'
import { useComparisonStore } from '#renderer/parts/problems/comparison-store'
import { useRowProblems } from '#renderer/parts/regions/region-problems'
import { useRegionNames } from '#renderer/parts/regions/use-region-names'
import { useIndexMessages } from '#renderer/services/messages/index-messages'
import { useReportedStats } from '#renderer/services/reported-stats'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount, formatDateTime } from '#renderer/ui/format'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import type { RegionRow } from '#tools/inspection/regions/region-row'
import { useRegionRowsStore } from '../region-rows-store'
import { columnsInSet, type RegionColumn } from './region-columns'
import type { RegionLine } from './region-lines'
import type { ColumnSet } from './region-query'

const UNKNOWN = '–'
/** The width of a character in the badge of a store. */
const CHARACTER_PX = 8

const hexOf = (end: 'startKey' | 'endKey') => (line: RegionLine) => (line.kind === 'region' ? line.row[end].hex : '')

const nameOf = (line: RegionLine) => (line.kind === 'region' ? line.row.name : '')

/** Builds the grid columns of a column set. It omits the index and problem columns when they are not needed. */
export function useRegionColumns(set: MaybeRefOrGetter<ColumnSet>): ComputedRef<ReadonlyArray<GridColumn<RegionLine>>> {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const comparison = useComparisonStore()
  const problemsOf = useRowProblems()
  const reportedStats = useReportedStats()
  const indexMessages = useIndexMessages()
  const rowsStore = useRegionRowsStore()
  const { titleOf } = useRegionNames()
  const isBasic = computed(() => toValue(set) === 'basics')

  function textOf(column: RegionColumn, row: RegionRow): string {
    if (column.id === 'concerns')
      return problemsOf(row)
        .map((concern) => t(`problem.${concern}.label`))
        .join(', ')
    if (column.id === 'name' && isBasic.value && row.keys !== undefined) return titleOf(row)
    if (column.id === 'index') return row.index === undefined ? UNKNOWN : indexMessages.state(row.index)
    if (column.id === 'size') return reportedStats.bytes(row.sizeBytes)
    if (column.id === 'keys') return reportedStats.keys(row)
    const value = column.value(row)
    if (value === undefined) return UNKNOWN
    if (typeof value === 'boolean') return t(value ? 'regions.yes' : 'regions.no')
    if (typeof value === 'object') return value.map(overview.storeName).join(' ') || UNKNOWN
    if (typeof value === 'string') return value
    return column.kind === 'time' ? formatDateTime(value, locale.value) : formatCount(value, locale.value)
  }

  /** The width in px that the names of three replicas need. */
  const replicasWidth = computed(() => {
    const maxNameLength = maxOf(
      (overview.overview?.stores ?? []).map(({ name }) => name.length),
      0,
    )
    return 3 * (CHARACTER_PX * maxNameLength + 14) + 16
  })

  function widthOf({ id, width, basicWidth = width }: RegionColumn): number {
    if (id === 'replica') return Math.max(width, replicasWidth.value)
    return isBasic.value ? basicWidth : width
  }

  const hasIndexes = computed(() => rowsStore.totals?.hasIndexes === true)
  const hasDifferences = computed(() => (comparison.comparison?.differences.length ?? 0) > 0)
  const hasProblems = computed(() => Object.values(rowsStore.totals?.concerns ?? {}).some((count) => count > 0))

  return computed(() =>
    columnsInSet(toValue(set))
      .filter(({ id }) => id !== 'index' || hasIndexes.value)
      .filter(({ id }) => id !== 'concerns' || !isBasic.value || hasProblems.value || hasDifferences.value)
      .map((column) => ({
        id: column.id,
        title: (isBasic.value ? undefined : column.fieldName) ?? t(`regions.column.${column.id}`),
        hint: t(`regions.hint.${column.id}`),
        ...(column.id === 'leader' &&
          session.folders && { title: t('openFolders.source'), hint: t('openFolders.sourceHint') }),
        width: widthOf(column),
        ...(column.grow === true ? { grow: true } : {}),
        align: column.kind === 'count' || column.kind === 'bytes' ? 'end' : 'start',
        mono: !isBasic.value && column.id !== 'concerns' && column.id !== 'index',
        sortable: column.sortBy !== undefined,
        stateless: true,
        ...(column.id === 'startKey' || column.id === 'endKey' ? { detail: hexOf(column.id) } : {}),
        ...(column.id === 'name' ? { detail: nameOf } : {}),
        text: (line: RegionLine) => (line.kind === 'region' ? textOf(column, line.row) : ''),
      })),
  )
}
