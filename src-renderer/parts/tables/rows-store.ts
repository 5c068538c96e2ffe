import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import { Budget, MEBIBYTE } from '#base/budget'
import { compareBytes, keyAfter, largerKey, noBytes } from '#base/bytes/bytes'
import { rangeContains, rangesOverlap, type KeyBounds, type KeyRange } from '#database/model/key-range'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { PairPageRequest, PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import { useKeyLineStore } from './key-line-store'
import {
  countBefore,
  readSpansIn,
  unread,
  without,
  withRows,
  type KeySpan,
  type RegionRange,
  type RegionRows,
} from './region-rows'

/** The number of rows that the list loads at a time. */
export const ROWS_PER_PAGE = 100
export const MAX_ROWS_PER_REQUEST = 1000
/**
 * The maximum number of remote regions that one read scans, because there can be thousands of empty ones. The list
 * keeps reading while unread ones are in view.
 */
const MAX_REMOTE_REGIONS = 8
/** The limits of the whole list, which grows while the user scrolls. */
const LIST_LIMITS = { bytes: 256 * MEBIBYTE, entries: 200_000 }

/** Keys to read in the region with the index `at`. */
interface Piece extends KeySpan {
  readonly at: number
  /** Whether the keys had rows at the last read. */
  readonly hadRows?: boolean
}

/** The conditions that the listed rows meet. */
export interface ListFilter {
  readonly tableId: number
  readonly where: string
}

/** The store of the list of rows, grouped by region and read page by page. It skips regions whose leader does not respond. */
export const useRowsStore = defineStore('rows', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const keyLine = useKeyLineStore()
  const overview = useOverviewStore()
  /** The latest scan. It starts over if a row is written meanwhile. */
  let scan: (signal: AbortSignal) => Promise<readonly RegionRows[]>
  const list = useCustomQuery(['keyspace.page'], (_none, signal) => scan(signal), { isManual: true })
  /** The regions with their rows, in key order. */
  const regions = computed(() => list.data.value ?? [])
  /** The tables with columns from which rows were read, by id. */
  const tables = shallowRef<ReadonlyMap<number, RowTable>>(new Map())
  /** A counter that increases when the list is reloaded or a row changes, but not when the user scrolls. */
  const revision = ref(0)
  /** The exact numbers of rows by region id, for regions whose rows are not all listed. Estimates are shown only without this map. */
  const counts = shallowRef<ReadonlyMap<number, number>>()

  /** The filter of the list, if it has one. Each read is then a single request, so that matches appear at once. */
  const filter = shallowRef<ListFilter>()

  /** Whether the region has a leader that responds. */
  function canRead(regionId: number): boolean {
    const leaderStoreId = keyLine.segmentsById.get(regionId)?.leaderStoreId
    return leaderStoreId !== undefined && overview.storesById.get(leaderStoreId)?.answers !== false
  }

  /**
   * Reloads the list for these ranges. It reads the same keys as before, even if other regions have them
   * now, so the rows around the cursor stay listed. The old list stays until then, and so do the rows of regions that
   * cannot be read.
   * @param ranges ranges in key order, which must not overlap
   */
  async function open(ranges: readonly RegionRange[]): Promise<void> {
    if (filter.value !== undefined) clear()
    scan = async (signal) => {
      const oldList = regions.value
      const oldRows = oldList.flatMap(({ rows }) => rows)
      const rowsIn = ({ start, end }: KeySpan) => oldRows.slice(countBefore(oldRows, start), countBefore(oldRows, end))
      const regionList = ranges.map(unread)
      const pieces: Piece[] = []
      for (const [at, region] of ranges.entries()) {
        for (const span of readSpansIn(oldList, region)) {
          const { check } = oldList.find(({ range }) => rangesOverlap(range, span)) ?? {}
          if (canRead(region.regionId)) pieces.push({ ...span, at, hadRows: rowsIn(span).length > 0 })
          else regionList[at] = { ...withRows(regionList[at] as RegionRows, span, rowsIn(span)), check }
        }
      }
      const rowCount = await readPieces(regionList, pieces, oldRows.length + ROWS_PER_PAGE, signal)
      await readPieces(regionList, gapsOf(regionList), ROWS_PER_PAGE - rowCount, signal)
      return regionList
    }
    await list.load()
    revision.value += 1
  }

  /**
   * Empties the list for a filter, and reads nothing yet.
   * @param keepsMatches whether unchanged regions keep what the same filter has found in them. Those that have failed are read on
   */
  function openFiltered(ranges: readonly RegionRange[], newFilter: ListFilter, keepsMatches: boolean): void {
    const isSameFilter = filter.value?.tableId === newFilter.tableId && filter.value.where === newFilter.where
    const keptRegions = keepsMatches && isSameFilter ? regions.value : []
    if (!isSameFilter) filter.value = newFilter
    list.data.value = ranges.map((region) => ({
      ...(keptRegions.find((each) => isSameRange(each, region)) ?? unread(region)),
      error: undefined,
    }))
    counts.value = undefined
    revision.value += 1
  }

  /**
   * Reads the next unread rows, beginning in the region with this index.
   * @param from the key at which to begin. A filter always continues where it has stopped.
   */
  function readMore(startIndex: number, from: Uint8Array = noBytes, maxRows = ROWS_PER_PAGE): Promise<void> {
    const listFilter = filter.value
    scan = async (signal) => {
      if (listFilter) return filterRegion(regions.value, startIndex, listFilter)
      const regionList = regions.value.map((region, at) =>
        at === startIndex ? { ...region, error: undefined } : region,
      )
      const pieces = gapsOf(regionList)
        .filter((gap) => gap.at >= startIndex && rangesOverlap(gap, { start: from }))
        .map((gap) => ({ ...gap, start: largerKey(gap.start, from) }))
      await readPieces(regionList, pieces, maxRows, signal)
      return regionList
    }
    return list.load()
  }

  /** Reads the last rows of a gap in the region with this index. */
  function readLast(at: number, gap: KeyRange): Promise<void> {
    scan = async (signal) => {
      const regionList = [...regions.value]
      try {
        const start = await client.keyspace.lastRows.query({ range: gap, count: ROWS_PER_PAGE })
        await readPieces(regionList, [{ at, start, end: gap.end }], MAX_ROWS_PER_REQUEST, signal)
      } catch (thrown) {
        regionList[at] = { ...(regionList[at] as RegionRows), error: toApiError(thrown) }
      }
      return regionList
    }
    return list.load()
  }

  /** Filters the next rows of one region, and returns the extended list. */
  async function filterRegion(
    regionList: readonly RegionRows[],
    at: number,
    listFilter: ListFilter,
  ): Promise<readonly RegionRows[]> {
    const region = regionList[at]
    const gap = region?.gaps[0]
    if (region === undefined || gap === undefined) return regionList
    const { range, rowsRead = 0, undecidedRows = 0 } = region
    try {
      checkSize(regionList)
      const request = { ...pageRequest(gap.start, range), limit: MAX_ROWS_PER_REQUEST, rowsBefore: rowsRead }
      const page = await client.keyspace.filteredPage.query({ ...listFilter, ...request })
      addTables(page.tables)
      return regionList.with(at, {
        ...withRows(region, { start: gap.start, end: page.nextKey ?? gap.end }, page.pairs),
        error: undefined,
        check: page.check,
        rowsRead: rowsRead + page.rowsRead,
        undecidedRows: undecidedRows + page.undecidedRows,
      })
    } catch (thrown) {
      return regionList.with(at, { ...region, error: toApiError(thrown) })
    }
  }

  /** Reads up to `maxRows` rows of these pieces into `regionList`, and returns their number. Adjacent pieces share a request. */
  async function readPieces(
    regionList: RegionRows[],
    pieces: readonly Piece[],
    maxRows: number,
    signal: AbortSignal,
  ): Promise<number> {
    let remaining = pieces
    let rowCount = 0
    let regionsLeft = session.remote === undefined ? Infinity : MAX_REMOTE_REGIONS
    /** Whether pieces are read one by one, which they are after an error, to find the region that fails. */
    let isOneByOne = false
    const regionOf = ({ at }: Piece) => regionList[at] as RegionRows
    const isWanted = (piece: Piece) =>
      regionOf(piece).error === undefined &&
      canRead(regionOf(piece).regionId) &&
      (regionsLeft > 0 || piece.hadRows === true)
    for (;;) {
      remaining = remaining.filter(isWanted)
      const [first] = remaining
      if (first === undefined || rowCount >= maxRows || signal.aborted) return rowCount
      const batch = adjacentPieces(remaining, isOneByOne ? 1 : regionsLeft)
      const { end } = batch.at(-1) ?? first
      const region = regionOf(first)
      try {
        checkSize(regionList)
        const hasGapBefore = region.gaps.some(({ start }) => compareBytes(start, first.start) < 0)
        const page = await client.keyspace.page.query({
          ...pageRequest(first.start, { start: region.range.start, end }),
          limit: Math.min(maxRows - rowCount, MAX_ROWS_PER_REQUEST),
          rowsBefore: hasGapBefore ? undefined : countBefore(region.rows, first.start),
        })
        if (signal.aborted) return rowCount
        addTables(page.tables)
        rowCount += page.pairs.length
        const span = { start: first.start, end: page.nextKey ?? end }
        for (const piece of batch.filter((each) => rangesOverlap(each, span)))
          regionList[piece.at] = { ...withRows(regionOf(piece), span, page.pairs), check: page.check }
        remaining = remaining.flatMap((piece) => without([piece], span).map((rest) => ({ ...piece, ...rest })))
        regionsLeft -= batch.length
      } catch (thrown) {
        if (batch.length > 1) isOneByOne = true
        else {
          regionList[first.at] = { ...region, error: toApiError(thrown) }
          regionsLeft -= 1
        }
      }
    }
  }

  function addTables(newTables: readonly RowTable[]): void {
    if (newTables.length === 0) return
    tables.value = new Map([...tables.value, ...newTables.map((table) => [table.tableId, table] as const)])
  }

  /**
   * Inserts a row that was read, unless it does not match the filter. A listed row stays although it no longer matches,
   * because the user may still be editing it.
   */
  function upsertRow(row: PairView): void {
    const listFilter = filter.value
    if (listFilter === undefined || find(row.key.bytes) !== undefined) setRow(row.key.bytes, row)
    else void insertIfMatching(row.key.bytes, listFilter)
  }

  async function insertIfMatching(key: Uint8Array, listFilter: ListFilter): Promise<void> {
    const request = { ...listFilter, ...pageRequest(key, { start: key, end: keyAfter(key) }), limit: 1 }
    // The open row shows the error of its own read.
    const page = await client.keyspace.filteredPage.query(request).catch(() => undefined)
    const [match] = page?.pairs ?? []
    if (match !== undefined && filter.value === listFilter && find(key) === undefined) setRow(key, match)
  }

  const remove = (key: Uint8Array) => setRow(key, undefined)

  /** Records what a read of one key has found. A filter's scan has no gaps, so it ignores keys that it has not reached. */
  function setRow(key: Uint8Array, row: PairView | undefined): void {
    revision.value += 1
    const isAffected = ({ range, gaps }: RegionRows) =>
      rangeContains(range, key) && (filter.value === undefined || !gaps.some((gap) => rangeContains(gap, key)))
    const span = { start: key, end: keyAfter(key) }
    list.patch((regionList) =>
      regionList.map((region) => (isAffected(region) ? withRows(region, span, row ? [row] : []) : region)),
    )
  }

  function find(key: Uint8Array): PairView | undefined {
    const rows = regions.value.find(({ range }) => rangeContains(range, key))?.rows ?? []
    const row = rows[countBefore(rows, key)]
    return row !== undefined && isSameKey(row.key.bytes, key) ? row : undefined
  }

  function clear(): void {
    list.data.value = undefined
    filter.value = undefined
    counts.value = undefined
  }

  watch(
    () => session.generation,
    () => {
      counts.value = undefined
      filter.value = undefined
      tables.value = new Map()
    },
    { flush: 'sync' },
  )
  return {
    revision,
    counts,
    regions,
    tables,
    isLoading: list.isLoading,
    filter,
    open,
    openFiltered,
    readMore,
    readLast,
    canRead,
    find,
    addTables,
    upsertRow,
    remove,
    clear,
  }
})

/**
 * Checks that the list is within {@link LIST_LIMITS}.
 * @throws SandboxError CLIENT_TOO_LARGE if no more rows may be added
 */
function checkSize(regions: readonly RegionRows[]): void {
  const budget = new Budget('rows', LIST_LIMITS)
  for (const { rows } of regions)
    for (const { key, value, valueBytes, row } of rows) {
      // A decoded row counts as at most 1 MiB, because the server truncates its cells.
      budget.take(key.bytes.length + (row === undefined ? value.length : Math.min(valueBytes, MEBIBYTE)))
    }
}

const gapsOf = (regionList: readonly RegionRows[]): Piece[] =>
  regionList.flatMap(({ gaps }, at) => gaps.map((gap) => ({ ...gap, at })))

/** Returns the first piece and those that follow it without a gap, up to `maxCount` in all. */
function adjacentPieces(pieces: readonly Piece[], maxCount: number): readonly Piece[] {
  const firstApart = pieces.findIndex(({ start }, index) => {
    const end = pieces[index - 1]?.end
    return index > 0 && (index >= maxCount || end === undefined || !isSameKey(end, start))
  })
  return firstApart < 0 ? pieces : pieces.slice(0, firstApart)
}

const pageRequest = (
  from: Uint8Array,
  { start, end }: KeyBounds,
): Pick<PairPageRequest, 'from' | 'rangeStart' | 'rangeEnd'> => ({
  from,
  rangeStart: start ?? noBytes,
  rangeEnd: end ?? noBytes,
})

const isSameKey = (one: Uint8Array, other: Uint8Array) => compareBytes(one, other) === 0

const isSameRange = (one: RegionRange, other: RegionRange) =>
  one.regionId === other.regionId &&
  isSameKey(one.range.start ?? noBytes, other.range.start ?? noBytes) &&
  isSameKey(one.range.end ?? noBytes, other.range.end ?? noBytes)
