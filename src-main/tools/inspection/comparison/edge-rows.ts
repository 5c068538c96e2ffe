// Replicas of a transactional region can have different numbers of versions, because each drops old ones by itself
// (engine/txn_gc_compaction_filter.cc). But none drops the newest version of a row, and whole rows go only through the log. So the
// evidence that a replica lacks rows is a row. Followers answer no reads, except DumpRegion, which skips a number of stored keys
// (debug_service.cc, DumpTxn). That allows comparing the first and the last rows. A replica that was copied without its rows
// differs at both ends, and a damaged block ends the dump early.

import { MEBIBYTE } from '#base/budget'
import { keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { NodeInspection } from '#database/client/cluster-client'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import type { DumpRegionResponse_Txn_Write as DumpedWrite } from '#proto/dingodb/debug_pb'
import { Op } from '#proto/dingodb/store_pb'

/** The versions that one call returns, at most. */
const MAX_VERSIONS = 1_000
const MIN_VERSIONS = 8
/** It bisects among all versions of a region in fewer calls. */
const MAX_CALLS = 24
const DUMP_TIMEOUT_MS = 60_000

/** The rows at the ends of one replica. */
export interface EdgeRows {
  /** The keys of which `newest` has every row. */
  readonly ranges: readonly KeyRange[]
  /** The newest put or deletion of each row, by its key in hex. */
  readonly newest: ReadonlyMap<string, DumpedWrite>
  /** Whether `ranges` reach the end of the region. */
  readonly hasEnd: boolean
  /** Whether the replica has long values, which are in another column family than their versions. */
  readonly hasLongValues: boolean
}

/**
 * Reads the first rows of a replica, and with `withEnd` its last ones, for which the store reads all its keys.
 * @param size what the store has counted, which tells where its last versions are
 * @throws the errors of NodeInspection
 */
export async function readEdgeRows(
  node: NodeInspection,
  { id, range }: Region,
  size: { readonly versions: number; readonly bytes: number },
  { withEnd, signal }: { readonly withEnd: boolean; readonly signal: AbortSignal | undefined },
): Promise<EdgeRows> {
  const fitting = Math.floor((MEBIBYTE * size.versions) / Math.max(1, size.bytes))
  const limit = size.versions === 0 ? MAX_VERSIONS : Math.min(MAX_VERSIONS, Math.max(MIN_VERSIONS, fitting))
  const dump = async (offset: number) =>
    (await node.dumpRegion(id, offset, limit, { signal, isRequested: true, timeoutMs: DUMP_TIMEOUT_MS }))?.txn
  const { writes: first = [], datas = [] } = (await dump(0)) ?? {}
  // The versions of one key can continue beyond a dump.
  const cutKey = first.length < limit ? undefined : first.at(-1)?.key
  const ranges = [{ start: range.start, end: cutKey ?? range.end }]
  const last = cutKey !== undefined && withEnd ? await dumpLast(dump, limit, size.versions) : []
  if (last[0] !== undefined) ranges.push({ start: keyAfter(last[0].key), end: range.end })
  const newest = new Map<string, DumpedWrite>()
  for (const [position, writes] of [first, last].entries()) {
    for (const write of writes) {
      const hex = bytesToHex(write.key)
      const isNewer = write.ts > (newest.get(hex)?.ts ?? 0n) && write.writeInfo?.op !== Op.Rollback
      const covered = ranges[position]
      if (isNewer && covered !== undefined && rangeContains(covered, write.key)) newest.set(hex, write)
    }
  }
  return { ranges, newest, hasEnd: cutKey === undefined || last.length > 0, hasLongValues: datas.length > 0 }
}

/** Returns the last versions, or none if writes and compactions move them faster than it finds them. */
async function dumpLast(
  dump: (offset: number) => Promise<{ readonly writes: DumpedWrite[] } | undefined>,
  limit: number,
  counted: number,
): Promise<DumpedWrite[]> {
  const half = Math.floor(limit / 2)
  let atLeast = limit
  let atMost = Infinity
  // The count is that of the fullest column family, and so can be too high.
  let guess = Math.max(counted, limit)
  for (let calls = 0; calls < MAX_CALLS; calls++) {
    const offset = Math.max(0, guess - half)
    const writes = (await dump(offset))?.writes ?? []
    const hasEnd = writes.length > 0 && writes.length < limit
    if (hasEnd && (writes.length >= half / 2 || offset === 0)) return writes
    if (writes.length === 0) atMost = offset
    else atLeast = offset + writes.length
    // A compaction can remove most versions between two calls.
    if (atMost < atLeast) atLeast = 0
    guess = hasEnd || atMost === Infinity ? atLeast : Math.floor((atLeast + atMost) / 2)
  }
  return []
}

/** Returns a row that `other` has, and of which `replica` has neither that version nor a later one. */
export function findLackedRow(replica: EdgeRows, other: EdgeRows): Uint8Array | undefined {
  for (const [hex, { key, ts, writeInfo }] of other.newest) {
    // The collection may have removed a deletion from only one of them so far.
    if (writeInfo?.op !== Op.Put || (replica.newest.get(hex)?.ts ?? 0n) >= ts) continue
    if (replica.ranges.some((range) => rangeContains(range, key))) return key
  }
  return undefined
}
