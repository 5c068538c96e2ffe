import { firstIf } from '#base/collections'
import { rangeContains } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { RowColumn } from '#database/model/rows/row-columns'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import type { KeySegment } from '#tools/inspection/keys/key-line'
import type { RegionTile } from '#tools/inspection/regions/region-row'

/** The facts about a region's table that the request forms need. */
export interface RegionTable {
  /** The table's id, or undefined for a region without a table, whose keys are entered raw. */
  readonly tableId: number | undefined
  /** The table's columns, or undefined for a table of plain keys and values. */
  readonly columns: readonly RowColumn[] | undefined
  readonly isTransactional: boolean
  /** The table's regions, with the shown region first. */
  readonly regions: readonly KeySegment[]
}

/** Returns the table's region that contains a key, or undefined if none does. */
export const regionOfKey = ({ regions }: RegionTable, key: Uint8Array): KeySegment | undefined =>
  regions.find(({ startKey, endKey }) => rangeContains({ start: startKey.bytes, end: endKey.bytes }, key))

/** Loads the table whenever the form opens, or shows another region. */
export function useRegionTable(tile: () => RegionTile | undefined, isOpen: () => boolean) {
  const { keyspace, tables } = useApiClient()

  async function read({ regionId, tableId }: Pick<RegionTile, 'regionId' | 'tableId'>): Promise<RegionTable> {
    const [{ segments }, detail] = await Promise.all([
      keyspace.line.query({ tableId, regionId }),
      tableId === undefined ? undefined : tables.detail.query({ tableId }),
    ])
    const regions = segments
      .filter((segment) => segment.tableId === tableId)
      .sort(firstIf((segment) => segment.regionId === regionId))
    const columns = detail?.table.rowFormat === 'columns' ? detail.columns : undefined
    return { tableId, columns, regions, isTransactional: isTransactionalKey(regions[0]?.startKey.bytes) }
  }

  const {
    data: table,
    error,
    load,
  } = useCustomQuery(['keyspace.line', 'tables.detail'], read, {
    input: () => {
      const region = tile()
      return region && { regionId: region.regionId, tableId: region.tableId }
    },
    isEnabled: isOpen,
    keepsData: (previous, next) => previous.tableId === next.tableId,
  })
  return { table, error, load }
}
