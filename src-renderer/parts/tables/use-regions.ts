import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import type { KeySegment } from '#tools/inspection/keys/key-line'
import type { TableDetail } from '#tools/inspection/tables/table-view-types'
import { formatRegionBound, useRegionKeysText } from '../regions/region-keys-text'
import { useKeyLineStore } from './key-line-store'
import { tableIdOf } from './key-ranges'

/** The regions of a table, with functions that describe them for the user. */
export interface TableRegions {
  /** The regions' key ranges, in key order. */
  readonly segments: ComputedRef<readonly KeySegment[]>
  /** The number of regions, once it is known. In a large cluster, `segments` can have fewer. */
  readonly regionCount: ComputedRef<number | undefined>
  readonly detail: ComputedRef<TableDetail | undefined>
  /** Formats a region's keys, such as `g to m`. */
  readonly rangeText: (segment: KeySegment) => string
  /** Formats a region's keys for a sentence, such as `keys from g to m`. Among all keys, it names the table by default. */
  readonly keysSentence: (segment: KeySegment, namesTable?: boolean) => string
  /** Says which store serves a region, such as `S1 leads`. */
  readonly storeSentence: (segment: KeySegment) => string
  /** Returns the store of a region's leader if it cannot be reached. */
  readonly silentStoreOf: (segment: KeySegment) => number | undefined
  /** Finds a region's segment, even if it belongs to another table. */
  readonly segmentOf: (regionId: number) => KeySegment | undefined
}

/** Returns the regions of a table, or all regions if `tableId` returns undefined. */
export function useRegions(tableId: () => number | undefined): TableRegions {
  const { t } = useI18n()
  const formatKeys = useRegionKeysText()
  const keyLine = useKeyLineStore()
  const overview = useOverviewStore()
  const tables = useTablesStore()
  const segments = computed(() => {
    const id = tableId()
    return id === undefined ? keyLine.segments : keyLine.segments.filter((segment) => tableIdOf(segment) === id)
  })
  const regionCount = computed(() => {
    if (keyLine.hasAllRegions) return keyLine.line && segments.value.length
    return keyLine.line?.tableId === tableId() ? keyLine.line?.regionCount : undefined
  })
  const detail = computed(() => {
    const loadedDetail = tables.detail
    return loadedDetail !== undefined && loadedDetail.table.tableId === tableId() ? loadedDetail : undefined
  })

  function describeKeys(segment: KeySegment, form: 'short' | 'sentence', namesTable = tableId() === undefined): string {
    const { keys, tableName } = segment
    if (keys !== undefined && !namesTable) return formatKeys(keys, form)
    // All hash partitions of a table have the same bounds.
    if (keys !== undefined && tableName !== undefined && ('hashPart' in keys || keys.within !== undefined))
      return t('regions.title', { table: tableName, keys: formatKeys(keys, form) })
    return formatKeys({ from: formatRegionBound(segment, 'from'), to: formatRegionBound(segment, 'to') }, form)
  }
  const rangeText = (segment: KeySegment) => describeKeys(segment, 'short')
  const keysSentence = (segment: KeySegment, namesTable?: boolean) => describeKeys(segment, 'sentence', namesTable)

  function storeSentence({ hasRaft, leaderStoreId, storeIds }: KeySegment): string {
    const storeId = hasRaft ? leaderStoreId : storeIds[0]
    if (storeId === undefined) return t('data.noLeader')
    return t(hasRaft ? 'data.place.leads' : 'data.place.onlyCopy', { store: overview.storeName(storeId) })
  }

  const silentStoreOf = ({ leaderStoreId = 0 }: KeySegment) =>
    overview.storesById.get(leaderStoreId)?.answers === false ? leaderStoreId : undefined
  const segmentOf = (regionId: number) => keyLine.segmentsById.get(regionId)

  return { segments, regionCount, detail, rangeText, keysSentence, storeSentence, silentStoreOf, segmentOf }
}
