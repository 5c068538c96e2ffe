import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import { Budget, MEBIBYTE } from '#base/budget'
import { compareBytes, keyAfter, noBytes } from '#base/bytes/bytes'
import { lowerBound } from '#base/collections'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { rangeContains, type KeyBounds } from '#database/model/key-range'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { ReadCheck } from '#tools/inspection/comparison/check-read'
import type { PairPageRequest, PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import { useKeyLineStore } from './key-line-store'

/** The number of rows that the list loads at a time. */
export const ROWS_PER_PAGE = 100
const MAX_ROWS_PER_REQUEST = 1000
/**
 * The maximum number of remote regions that one read scans, because there can be thousands of empty ones. The list
 * keeps reading while unread ones are in view.
 */
const MAX_REMOTE_REGIONS = 8
/** The limits of the whole list, which grows while the user scrolls. */
const LIST_LIMITS = { bytes: 256 * MEBIBYTE, entries: 200_000 }

/** A key range within one region. */
export interface RegionRange {
  readonly regionId: number
  readonly range: KeyBounds
}

/** The listed rows of one region. */
export interface RegionRows extends RegionRange {
  /** The rows, in key order. */
  readonly rows: readonly PairView[]
  /** The key at which the unread rows begin, or undefined if all are read. */
  readonly next: Uint8Array | undefined
  /** The error that prevents reading the remaining rows. */
  readonly error: SerializedSandboxError | undefined
  /** What DingoDB does not guarantee for the last page of these rows. */
  readonly check?: ReadCheck | undefined
  /** The number of rows that a filter has read here, including those that do not match. */
  readonly rowsRead?: number
  /** The number of rows that a filter has left out, because a tested value cannot be decoded. */
  readonly undecidedRows?: number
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
   * Reloads the list for these ranges, with as many rows as before. The old list stays until then, and so do the rows
   * of regions that cannot be read.
   * @param ranges ranges in key order, which must not overlap
   */
  async function open(ranges: readonly RegionRange[]): Promise<void> {
    if (filter.value !== undefined) clear()
    const listedRowCount = regions.value.reduce((sum, { rows }) => sum + rows.length, 0)
    const createUnreadRegions = () =>
      ranges.map((region): RegionRows => {
        const old = canRead(region.regionId) ? undefined : regions.value.find((each) => isSameRange(each, region))
        return old ?? unread(region)
      })
    scan = (signal) => scanRegions(createUnreadRegions(), 0, Math.max(ROWS_PER_PAGE, listedRowCount), signal)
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

  /** Reads the next page, beginning in the region with this index. */
  function readMore(startIndex: number): Promise<void> {
    const listFilter = filter.value
    scan = (signal) =>
      listFilter
        ? filterRegion(regions.value, startIndex, listFilter)
        : scanRegions(regions.value, startIndex, ROWS_PER_PAGE, signal)
    return list.load()
  }

  /** Filters the next rows of one region, and returns the extended list. */
  async function filterRegion(
    regionList: readonly RegionRows[],
    at: number,
    listFilter: ListFilter,
  ): Promise<readonly RegionRows[]> {
    const region = regionList[at]
    if (region?.next === undefined) return regionList
    const { range, rowsRead = 0, undecidedRows = 0 } = region
    try {
      checkSize(regionList)
      const request = { ...pageRequest(region.next, range), limit: MAX_ROWS_PER_REQUEST, rowsBefore: rowsRead }
      const page = await client.keyspace.filteredPage.query({ ...listFilter, ...request })
      addTables(page.tables)
      const extendedList = regionList.with(at, {
        ...region,
        rowsRead: rowsRead + page.rowsRead,
        undecidedRows: undecidedRows + page.undecidedRows,
      })
      addPage(extendedList, at, at, page)
      return extendedList
    } catch (thrown) {
      return regionList.with(at, { ...region, error: toApiError(thrown) })
    }
  }

  /** Reads up to `maxRows` more rows, and returns the extended list. */
  async function scanRegions(
    initialRegions: readonly RegionRows[],
    startIndex: number,
    maxRows: number,
    signal: AbortSignal,
  ): Promise<readonly RegionRows[]> {
    const regionList = [...initialRegions]
    let remainingRows = maxRows
    let at = startIndex
    let regionsLeft = session.remote === undefined ? Infinity : MAX_REMOTE_REGIONS
    /** Whether regions are read one by one, which they are after an error, to find the one that fails. */
    let isOneByOne = false
    while (at < regionList.length && remainingRows > 0 && regionsLeft > 0 && !signal.aborted) {
      const firstRegion = regionList[at]
      const isSkipped = firstRegion?.error !== undefined && at !== startIndex
      if (firstRegion?.next === undefined || isSkipped || !canRead(firstRegion.regionId)) {
        at += 1
        continue
      }
      const lastIndex = isOneByOne ? at : Math.min(lastAdjacentIndex(regionList, at), at + regionsLeft - 1)
      const regionCount = lastIndex - at + 1
      try {
        checkSize(regionList)
        const page = await client.keyspace.page.query({
          ...pageRequest(firstRegion.next, { start: firstRegion.range.start, end: regionList[lastIndex]?.range.end }),
          limit: Math.min(remainingRows, MAX_ROWS_PER_REQUEST),
          rowsBefore: firstRegion.rows.length,
        })
        if (signal.aborted) break
        addTables(page.tables)
        remainingRows -= page.pairs.length
        at = addPage(regionList, at, lastIndex, page)
        regionsLeft -= regionCount
      } catch (thrown) {
        if (lastIndex === at) {
          regionList[at] = { ...firstRegion, error: toApiError(thrown) }
          at += 1
          regionsLeft -= 1
        } else isOneByOne = true
      }
    }
    return regionList
  }

  function addTables(newTables: readonly RowTable[]): void {
    if (newTables.length === 0) return
    tables.value = new Map([...tables.value, ...newTables.map((table) => [table.tableId, table] as const)])
  }

  /** Returns the index of the last of the adjacent unread regions that one scan from `firstIndex` can cover. */
  function lastAdjacentIndex(regionList: readonly RegionRows[], firstIndex: number): number {
    let lastIndex = firstIndex
    for (;;) {
      const end = regionList[lastIndex]?.range.end
      const after = regionList[lastIndex + 1]
      const isAdjacent = end !== undefined && after?.range.start !== undefined && isSameKey(end, after.range.start)
      const isUnread = after?.next !== undefined && after.rows.length === 0 && after.error === undefined
      if (!isAdjacent || !isUnread || !canRead(after.regionId)) return lastIndex
      lastIndex += 1
    }
  }

  /**
   * Inserts a written row, unless it is outside the part that was read, or does not match the filter. A listed row stays
   * although it no longer matches, because the user may still be editing it.
   */
  function upsertRow(row: PairView): void {
    const listFilter = filter.value
    if (listFilter === undefined || find(row.key.bytes) !== undefined) insertRow(row)
    else void insertIfMatching(row.key.bytes, listFilter)
  }

  function insertRow(row: PairView): void {
    editRowsAt(row.key.bytes, (rows, index, exists) => rows.toSpliced(index, exists ? 1 : 0, row))
  }

  async function insertIfMatching(key: Uint8Array, listFilter: ListFilter): Promise<void> {
    const request = { ...listFilter, ...pageRequest(key, { start: key, end: keyAfter(key) }), limit: 1 }
    // The open row shows the error of its own read.
    const page = await client.keyspace.filteredPage.query(request).catch(() => undefined)
    const [match] = page?.pairs ?? []
    if (match !== undefined && filter.value === listFilter && find(key) === undefined) insertRow(match)
  }

  function remove(key: Uint8Array): void {
    editRowsAt(key, (rows, index, exists) => (exists ? rows.toSpliced(index, 1) : rows))
  }

  function editRowsAt(
    key: Uint8Array,
    edit: (rows: readonly PairView[], index: number, exists: boolean) => readonly PairView[],
  ): void {
    revision.value += 1
    const position = positionOf(key)
    list.patch((regionList) =>
      position === undefined
        ? regionList
        : regionList.map((region) =>
            region === position.region
              ? { ...region, rows: edit(region.rows, position.index, position.row !== undefined) }
              : region,
          ),
    )
  }

  function find(key: Uint8Array): PairView | undefined {
    return positionOf(key)?.row
  }

  /** Returns the region and index at which a key belongs, or undefined if that part of the list is not read yet. */
  function positionOf(key: Uint8Array) {
    const region = regions.value.find(({ range }) => rangeContains(range, key))
    if (region === undefined || (region.next !== undefined && compareBytes(key, region.next) >= 0)) return undefined
    const index = lowerBound(region.rows, (row) => compareBytes(row.key.bytes, key) < 0)
    const row = region.rows[index]
    return { region, index, row: row !== undefined && isSameKey(row.key.bytes, key) ? row : undefined }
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

const unread = (region: RegionRange): RegionRows => ({
  ...region,
  rows: [],
  next: region.range.start ?? noBytes,
  error: undefined,
})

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

/** Distributes a page over its regions, and returns the index of the first region that is not fully read. */
function addPage(
  regionList: RegionRows[],
  firstIndex: number,
  lastIndex: number,
  {
    pairs,
    nextKey,
    check,
  }: { readonly pairs: readonly PairView[]; readonly nextKey: Uint8Array | undefined } & Pick<RegionRows, 'check'>,
): number {
  let used = 0
  for (let regionIndex = firstIndex; regionIndex <= lastIndex; regionIndex += 1) {
    const region = regionList[regionIndex]
    if (region === undefined) break
    const firstPairIndex = used
    while (used < pairs.length && rangeContains(region.range, pairs[used]?.key.bytes ?? noBytes)) used += 1
    const isPartial = nextKey !== undefined && rangeContains({ end: region.range.end }, nextKey)
    regionList[regionIndex] = {
      ...region,
      rows: [...region.rows, ...pairs.slice(firstPairIndex, used)],
      next: isPartial ? nextKey : undefined,
      error: undefined,
      check,
    }
    if (isPartial) return regionIndex
  }
  return lastIndex + 1
}
