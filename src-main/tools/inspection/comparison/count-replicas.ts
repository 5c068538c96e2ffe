// DingoDB cannot compare the rows of replicas, but a store can count the stored versions of its replica and their bytes
// (debug_service.cc, GetRegionActualMetrics). Only log entries change these numbers, since garbage collection goes through
// the log, too. So replicas that have applied the same entry must have the same numbers. A count does not name its entry,
// so we read the Raft status before and after it, and repeat until all replicas were counted at the same entry.

import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { storeIdsOf, type Region } from '#database/model/region'
import type { Store } from '#database/model/store'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { RaftNodeState, StoreRegionState } from '#proto/dingodb/common_pb'
import { DebugType } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { ignoreCallFailure } from '../coverage'
import { readStores, runningStoreIds } from '../nodes/read-stores'
import { contactStore } from '../nodes/store-identity'

/** The size of one replica. */
export interface ReplicaCount {
  readonly storeId: number
  readonly isLeader: boolean
  /** The number of keys in the fullest column family, including old versions and deletions. */
  readonly versions: number
  /** The size of the keys and values in all column families. */
  readonly bytes: number
}

/** The result of {@link countReplicas}. The running replicas agree if `lackingStoreIds` and `notChecked` are empty. */
export interface ReplicaCounts {
  /** The numbers that were compared; empty if none could be. */
  readonly counts: readonly ReplicaCount[]
  /** The log entry at which the replicas were counted; undefined if the numbers did not settle. */
  readonly logIndex: number | undefined
  /** The stores whose replica has less than another one. */
  readonly lackingStoreIds: readonly number[]
  /** One sentence for each reason why running replicas were not compared. */
  readonly notChecked: readonly Text[]
  /** The running stores that have no replica of the region, as after a lost disk. `notChecked` names them, too. */
  readonly missingStoreIds: readonly number[]
  /** The stores that were not asked, because they are down. */
  readonly downStoreIds: readonly number[]
}

/** A count that includes the entries up to `minIndex`, and none after `maxIndex`. */
interface Sample extends ReplicaCount {
  readonly minIndex: number
  readonly maxIndex: number
}

/** Each round reads the whole region, so a large region gets only the rounds that {@link findLackingDuringWrites} needs. */
const MIN_ROUNDS = 3
const ROUND_PAUSE_MS = 250
/** The default time for which a count is repeated during writes. */
export const SETTLE_TIMEOUT_MS = 10_000
const COUNT_TIMEOUT_MS = 60_000

/**
 * Compares the replicas of a region in DingoDB by counting. Each store reads the whole region, so call it only for a
 * comparison or change that the user has requested.
 *
 * @param options `timeoutMs` limits the wait for the numbers to settle, and is 10,000 by default
 * @throws the errors of the coordinators; SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function countReplicas(
  client: ClusterClient,
  region: Region,
  { signal, timeoutMs = SETTLE_TIMEOUT_MS }: OperationOptions = {},
): Promise<ReplicaCounts> {
  const { clock } = client
  const stores = await readStores(client, clock.wallTimeMs(), { signal })
  const runningIds = runningStoreIds(stores)
  const downStoreIds = storeIdsOf(region).filter((id) => !runningIds.has(id))
  const runningPeers = stores.filter(({ id }) => runningIds.has(id) && storeIdsOf(region).includes(id))
  const samplesByStore = new Map(runningPeers.map((store): [Store, Sample[]] => [store, []]))
  const notChecked: Text[] = []
  const missingStoreIds: number[] = []
  // After a restart, a replica has more entries than its status says, until a leader has reached it.
  let hasLeader = false
  const addSample = async ([store, samples]: [Store, Sample[]]) => {
    try {
      const sample = await takeSample(client, store, region.id, signal, () => (hasLeader = true))
      if (sample !== undefined) samples.push(sample)
    } catch (thrown) {
      ignoreCallFailure(thrown)
      samplesByStore.delete(store)
      if (errnoOf(thrown) === Errno.EREGION_NOT_FOUND) missingStoreIds.push(store.id)
      notChecked.push(
        text('rowComparison.count.failed', { store: text.node(store.id), reason: SandboxError.from(thrown).fullText }),
      )
    }
  }
  const deadlineMs = clock.monotonicMs() + timeoutMs
  for (let round = 1; ; round++) {
    await Promise.all(Array.from(samplesByStore, addSample))
    const histories = [...samplesByStore.values()]
    if (histories.length === 0 && notChecked.length > 0) break
    const result = hasLeader ? (compareAtSameEntry(histories) ?? findLackingDuringWrites(histories)) : undefined
    if (result !== undefined) return { ...result, notChecked, missingStoreIds, downStoreIds }
    if (round >= MIN_ROUNDS && (!hasLeader || clock.monotonicMs() >= deadlineMs)) {
      notChecked.push(text(hasLeader ? 'rowComparison.count.unsettled' : 'rowComparison.count.noLeader'))
      break
    }
    await clock.sleep(ROUND_PAUSE_MS, signal)
  }
  return { counts: [], logIndex: undefined, lackingStoreIds: [], notChecked, missingStoreIds, downStoreIds }
}

/** Returns one sentence for each replica that lacks rows, with its numbers and those of the fullest replica. */
export function describeLacking({ counts, lackingStoreIds }: ReplicaCounts): readonly Text[] {
  const fullest = counts.toSorted(bySize).at(-1)
  if (fullest === undefined) return []
  const sizeOf = ({ versions, bytes }: ReplicaCount) => text('rowComparison.count.size', { count: versions, bytes })
  const other = { other: text.node(fullest.storeId), otherSize: sizeOf(fullest) }
  return counts
    .filter(({ storeId }) => lackingStoreIds.includes(storeId))
    .map((count) =>
      text('rowComparison.count.lacks', { store: text.node(count.storeId), size: sizeOf(count), ...other }),
    )
}

/** Returns all reasons why replicas were not compared, including stores that are down. */
export const describeUncounted = ({ downStoreIds, notChecked }: ReplicaCounts): readonly Text[] => [
  ...downStoreIds.map((store) => text('rowComparison.count.down', { store: text.node(store) })),
  ...notChecked,
]

/** Counts one replica. Returns undefined while it is being created, split or merged. `onLeader` is called even if its count fails. */
async function takeSample(
  client: ClusterClient,
  store: Store,
  regionId: number,
  signal: AbortSignal | undefined,
  onLeader: () => void,
): Promise<Sample | undefined> {
  const node = await contactStore(client, store, { signal })
  const readStatus = async () => (await node.raftStatus([regionId], { signal }))[0]?.raftStatus
  // The new region of a split gets its keys through the log of its parent, so its own index does not show them.
  if ((await node.regionInfo([regionId], { signal }))[0]?.state !== StoreRegionState.NORMAL) return undefined
  const before = await readStatus()
  if (before?.raftState === RaftNodeState.STATE_LEADER) onLeader()
  const countOptions = { signal, isRequested: true, timeoutMs: COUNT_TIMEOUT_MS }
  const { regionActualMetrics } = await node.debug(DebugType.STORE_REGION_ACTUAL_METRICS, [regionId], countOptions)
  const after = await readStatus()
  const metrics = regionActualMetrics?.regionMetricses[0]
  if (before === undefined || metrics === undefined || after === undefined)
    throw new SandboxError('RPC_FAILED', text('rowComparison.count.noNumbers'))
  return {
    storeId: store.id,
    versions: Number(metrics.rowCount),
    bytes: Number(metrics.regionSize),
    minIndex: Number(before.knownAppliedIndex),
    // The applied index moves only after a batch of entries has been written.
    maxIndex: Math.max(Number(after.committedIndex), Number(after.knownAppliedIndex)),
    isLeader: after.raftState === RaftNodeState.STATE_LEADER,
  }
}

const bySize = (left: ReplicaCount, right: ReplicaCount): number =>
  left.versions - right.versions || left.bytes - right.bytes

/** The samples of each replica, the oldest first. */
type Histories = ReadonlyArray<readonly Sample[]>

/** Compares the counts at an entry that all replicas share. They can be of different rounds, because followers apply later. */
function compareAtSameEntry(histories: Histories) {
  for (const { minIndex: logIndex } of histories[0] ?? []) {
    const isAtEntry = ({ minIndex, maxIndex }: Sample) => minIndex === logIndex && maxIndex === logIndex
    const counts = histories.flatMap((samples) => samples.find(isAtEntry) ?? [])
    if (counts.length < histories.length) continue
    const lacking = counts.filter((count) => counts.some((other) => bySize(count, other) < 0))
    return { counts, logIndex, lackingStoreIds: lacking.map(({ storeId }) => storeId) }
  }
  return undefined
}

/**
 * Finds replicas that lack more than writes in flight explain: their last three counts are all below those of another
 * replica, although the middle one includes more entries than its first, and fewer than its last.
 */
function findLackingDuringWrites(histories: Histories) {
  const recent = histories.map((samples) => samples.slice(-MIN_ROUNDS))
  const isBelow = (samples: readonly Sample[], others: readonly Sample[]) => {
    const [, middle] = samples
    const [first, , last] = others
    if (middle === undefined || first === undefined || last === undefined) return false
    const isBetween = first.maxIndex <= middle.minIndex && middle.maxIndex <= last.minIndex
    return isBetween && samples.every(({ versions }) => others.every((other) => versions < other.versions))
  }
  const lacking = recent.filter((samples) => recent.some((others) => isBelow(samples, others)))
  if (lacking.length === 0) return undefined
  const newestOf = (selected: Histories) => selected.flatMap((samples) => samples.slice(-1))
  return {
    counts: newestOf(recent),
    logIndex: undefined,
    lackingStoreIds: newestOf(lacking).map(({ storeId }) => storeId),
  }
}
