import { Budget } from '#base/budget'
import { compareBytes, keyAfter, largerKey } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { readVerifiedPage } from '#database/client/verified-page'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { isEmptyRange, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { checkListedRows } from '../comparison/check-read'
import { REMOTE_ROWS_PER_REQUEST } from '../filter/common/conditions'
import type { TableFilter } from '../filter/table-filter'
import { rangesOfTables, type Catalogue } from '../tables/catalogue'
import { keyViewOf, type KeyView } from './key-view'
import { rowTable, rowView, type RowTable, type RowView } from './row-view'
import { scanPages, scanPairs, type PairScanOptions, WHOLE_KEY_SPACE } from './scan-pairs'

/** A key-value pair as a list shows it, with a preview of its value. */
export interface PairView {
  readonly key: KeyView
  /** The first {@link VALUE_PREVIEW_BYTES} bytes of the value. */
  readonly value: Uint8Array
  /** Length of the whole value. */
  readonly valueBytes: number
  /** The CRC-32C of the whole value, if the value or a cell is shortened. It reveals a later change of the hidden part. */
  readonly checksum?: number | undefined
  /** The decoded row with long cells truncated, or undefined for a pair without columns. */
  readonly row?: RowView | undefined
  /** The wall time in ms at which the pair expires, if the store reports one. */
  readonly expiresAtMs?: number | undefined
  /** Whether a transaction has locked the key. It is undefined if the key is not known to be locked. */
  readonly isLocked?: boolean
}

/** A request for the pairs of a range, beginning at the key `from`. An empty key is an open end. */
export interface PairPageRequest {
  readonly from: Uint8Array
  readonly rangeStart: Uint8Array
  readonly rangeEnd: Uint8Array
  /** The maximum number of pairs to return, from 1 to 1,000. */
  readonly limit: number
  /** The number of pairs from `rangeStart` to `from`, if earlier pages have had them all and they are in one region. */
  readonly rowsBefore?: number | undefined
  /** The filter that selects the pairs. The page then also ends after a number of other pairs, and may be empty. */
  readonly filter?: TableFilter | undefined
  readonly pace?: PairScanOptions['pace']
}

export const VALUE_PREVIEW_BYTES = 4096
/** The length to which cells are truncated, in characters, bytes or elements. */
const MAX_CELL_LENGTH = 1024
/** The limit for the keys, cells and shortened values of a page, so that a screen does not freeze. */
const MAX_PAGE_BYTES = 1024 * 1024
/** The limit for reading one page, which counts whole values rather than their previews. */
const MAX_READ_BYTES = 16 * 1024 * 1024
/** The number of pairs that a filter reads for one page, so that matches appear and Stop works within a moment. */
const MAX_FILTERED_PAIRS = { ahead: 25_000, gentle: REMOTE_ROWS_PER_REQUEST }
const LOCKS_TIMEOUT_MS = 3_000
/** Skips index regions silently: the screen already says that vectors and documents are not listed. */
const onIndexRegion = () => undefined

/**
 * Reads a page of pairs from one snapshot, so that it never shows half a transaction. The page ends at the limit, after 1
 * MiB, or before unreadable pairs, for which the next page throws.
 * @returns the pairs, their tables with columns, the start of the next page if there is one, and what is not guaranteed
 * @throws the errors of a scan, and of {@link checkListedRows}
 */
export async function readPairs(client: ClusterClient, catalogue: Catalogue, request: PairPageRequest) {
  const { from, rangeStart, rowsBefore } = request
  const { snapshot, ...page } = await readVerifiedPage(client, async (snapshot) => ({
    ...(await readUnverifiedPage(client, snapshot, catalogue, request)),
    snapshot,
  }))
  const earlier = { start: rowsBefore === undefined ? largerKey(from, rangeStart) : rangeStart, rows: rowsBefore ?? 0 }
  try {
    return { ...page, check: await checkListedRows(client, snapshot, { earlier }) }
  } catch (thrown) {
    // A filter has counted the rows after its last match, and with these counted twice, the next page would seem whole.
    if (request.filter !== undefined) throw thrown
    // Show the rows up to the damage. The request for the next page reports the error.
    const { regionIds } = SandboxError.from(thrown).details
    const damaged = snapshot.regionReads.find(({ id }) => Array.isArray(regionIds) && regionIds.includes(id))
    const pairs = page.pairs.filter(({ key }) => damaged && compareBytes(key.bytes, damaged.range.end) < 0)
    const lastPair = pairs.at(-1)
    if (lastPair === undefined) throw thrown
    return { ...page, pairs, nextKey: keyAfter(lastPair.key.bytes), check: undefined }
  }
}

/** Scans one page and marks its locked keys. The caller must verify the snapshot afterwards. */
async function readUnverifiedPage(
  client: ClusterClient,
  snapshot: ClusterSnapshot,
  catalogue: Catalogue,
  { from, rangeStart, rangeEnd, limit, filter, pace }: PairPageRequest,
): Promise<{
  readonly pairs: readonly PairView[]
  readonly tables: readonly RowTable[]
  readonly nextKey: Uint8Array | undefined
}> {
  const start = largerKey(from, rangeStart)
  const range = {
    start: start.length === 0 ? WHOLE_KEY_SPACE.start : start,
    end: rangeEnd.length === 0 ? WHOLE_KEY_SPACE.end : rangeEnd,
  }
  const pairs: PairView[] = []
  const rowTables = new Map<number, RowTable | undefined>()
  let lastKey = range.start
  const finishPage = async (pendingNextKey: Uint8Array | Promise<Uint8Array | undefined> | undefined) => {
    const [nextKey, lockedHexKeys] = await Promise.all([
      pendingNextKey,
      pairs.length === 0 ? undefined : readLockedKeys(client, { start: range.start, end: keyAfter(lastKey) }, limit),
    ])
    return {
      pairs: pairs.map((pair) =>
        lockedHexKeys?.has(bytesToHex(pair.key.bytes)) === true ? { ...pair, isLocked: true } : pair,
      ),
      tables: [...rowTables.values()].filter((table) => table !== undefined),
      nextKey,
    }
  }
  if (isEmptyRange(range)) return finishPage(undefined)
  const scanLimit = filter === undefined ? limit : MAX_FILTERED_PAIRS[pace ?? 'ahead']
  filter?.reset()
  let readCount = 0
  let pageBytes = 0
  let readBytes = 0
  // A budget is needed because each pair keeps its whole RPC response in memory.
  const budget = new Budget('rows')
  try {
    const required = rangesOfTables(catalogue.tables)
    const options = {
      limit: scanLimit,
      pageSize: filter ? undefined : limit,
      pace,
      budget,
      snapshot,
      required,
      onIndexRegion,
    }
    for await (const page of scanPages(client, catalogue, range, options)) {
      for (const pair of page) {
        const { key, value } = pair
        readBytes += key.length + value.length
        if (readCount > 0 && (pairs.length === limit || pageBytes > MAX_PAGE_BYTES || readBytes > MAX_READ_BYTES))
          return await finishPage(key)
        readCount += 1
        lastKey = key
        if (filter?.matches(pair) === false) continue
        const { view, table } = pairViewOf(pair, catalogue)
        const { value: preview, row } = view
        pageBytes += key.length + preview.length + Math.min(value.length, MAX_CELL_LENGTH * (row?.cells.length ?? 0))
        pairs.push(view)
        if (row !== undefined && table !== undefined && !rowTables.has(table.tableId))
          rowTables.set(table.tableId, rowTable(table))
      }
    }
  } catch (thrown) {
    // Return the pairs read so far. The request for the next page reports the error.
    if (readCount === 0) throw thrown
    return finishPage(keyAfter(lastKey))
  }
  const isLastPage = readCount < scanLimit
  return finishPage(
    isLastPage ? undefined : firstKeyIn(client, snapshot, catalogue, { start: keyAfter(lastKey), end: range.end }),
  )
}

function pairViewOf({ key, value, expiresAtMs }: ExpiringPair, catalogue: Catalogue) {
  const preview = value.length > VALUE_PREVIEW_BYTES ? value.subarray(0, VALUE_PREVIEW_BYTES) : value
  const keyView = keyViewOf(key, catalogue)
  const table = keyView.tableId === undefined ? undefined : catalogue.table(keyView.tableId)
  const row = rowView(table, key, value, MAX_CELL_LENGTH)
  const view: PairView = {
    key: keyView,
    value: preview,
    valueBytes: value.length,
    row,
    ...((preview !== value || (row?.shortened.length ?? 0) > 0) && { checksum: crc32c(value) }),
    ...(expiresAtMs !== undefined && { expiresAtMs }),
  }
  return { view, table }
}

/** Returns the locked keys of a range in hex. This is cheap, because stores read locks without the rows. */
async function readLockedKeys(client: ClusterClient, range: KeyRange, limit: number): Promise<ReadonlySet<string>> {
  const keys = new Set<string>()
  if (!isTransactionalKey(range.start)) return keys
  try {
    const options = { limit, timeoutMs: LOCKS_TIMEOUT_MS, budget: new Budget('locks') }
    for await (const { key } of client.transactionalReads.locks(range, options)) keys.add(bytesToHex(key))
  } catch {
    // The rows matter more.
  }
  return keys
}

/** Returns the first key in a range. The next page starts there, so that it is never empty. */
async function firstKeyIn(
  client: ClusterClient,
  snapshot: ClusterSnapshot,
  catalogue: Catalogue,
  range: KeyRange,
): Promise<Uint8Array | undefined> {
  if (isEmptyRange(range)) return undefined
  try {
    const options = { limit: 1, keysOnly: true, snapshot, required: rangesOfTables(catalogue.tables), onIndexRegion }
    for await (const { key } of scanPairs(client, catalogue, range, options)) return key
    return undefined
  } catch {
    // The request for the next page reports the error.
    return range.start
  }
}
