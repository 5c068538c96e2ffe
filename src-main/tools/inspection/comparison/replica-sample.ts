import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, NodeInspection } from '#database/client/cluster-client'
import { decodeVersionKey, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import { roleOfStore, type Store, type StoreRole } from '#database/model/store'
import { keyRangeOf } from '#database/rpc/messages/region'
import { text } from '#locales/tools/text'
import { RaftNodeState, StoreRegionState } from '#proto/dingodb/common_pb'
import { DebugType } from '#proto/dingodb/debug_pb'
import { contactStore } from '../nodes/store-identity'

const COUNT_TIMEOUT_MS = 60_000

/** The size of one replica. */
export interface ReplicaCount {
  readonly storeId: number
  readonly isLeader: boolean
  /** The number of keys in the fullest column family, including old versions and deletions. */
  readonly versions: number
  /** The size of the keys and values in all column families. */
  readonly bytes: number
}

/** A stored version, lock or long value. `ts` is 0 where a release before 1.0 has stored it. */
export interface StoredKey {
  readonly key: Uint8Array
  readonly ts: bigint
}

/** A replica that has answered. */
export interface Replica {
  readonly storeId: number
  readonly node: NodeInspection
  /** The version of its epoch. */
  readonly version: bigint | undefined
  /** Its keys. The coordinators learn of a split only later. */
  readonly range: KeyRange
}

/** A count that includes the entries up to `minIndex`, and none after `maxIndex`. */
export interface Sample extends ReplicaCount, Replica {
  readonly role: StoreRole
  readonly minIndex: number
  readonly maxIndex: number
  /** The first key of the first column family that has any. */
  readonly first: StoredKey | undefined
  /** The greatest key that the count has reached in any column family. */
  readonly last: StoredKey | undefined
}

/**
 * Has a store of DingoDB count its replica, for which it reads all of it (debug_service.cc, GetRegionActualMetrics). A count does
 * not name its log entry, so the Raft status is read before and after it.
 *
 * @param onLeader is called if the replica leads, even if its count fails
 * @returns undefined while the replica is being created, split or merged
 * @throws the errors of {@link contactStore}
 */
export async function takeSample(
  client: ClusterClient,
  store: Store,
  region: Region,
  signal: AbortSignal | undefined,
  onLeader: (leader: Replica) => void = () => undefined,
): Promise<Sample | undefined> {
  const node = await contactStore(client, store, { signal })
  // The new region of a split gets its keys through the log of its parent, so its own index does not show them.
  const [record] = await node.regionInfo([region.id], { signal })
  if (record?.state !== StoreRegionState.NORMAL) return undefined
  const before = await readLogPosition(node, region.id, signal)
  const { epoch, range: ownRange } = record.definition ?? {}
  const range = ownRange === undefined ? region.range : keyRangeOf(ownRange)
  const replica = { storeId: store.id, node, version: epoch?.version, range }
  if (before.isLeader) onLeader(replica)
  const countOptions = { signal, isRequested: true, timeoutMs: COUNT_TIMEOUT_MS }
  const { regionActualMetrics } = await node.debug(DebugType.STORE_REGION_ACTUAL_METRICS, [region.id], countOptions)
  const { maxIndex, isLeader } = await readLogPosition(node, region.id, signal)
  const metrics = regionActualMetrics?.regionMetricses[0]
  if (metrics === undefined) throw noNumbersError()
  return {
    ...replica,
    role: roleOfStore(store),
    versions: Number(metrics.rowCount),
    bytes: Number(metrics.regionSize),
    minIndex: before.minIndex,
    maxIndex,
    isLeader,
    first: storedKeyOf(metrics.minKey, range),
    last: storedKeyOf(metrics.maxKey, range),
  }
}

/** Returns the entry up to which a replica has all writes, and the one after which it has none. @throws the errors of NodeInspection */
export async function readLogPosition(
  node: NodeInspection,
  regionId: number,
  signal: AbortSignal | undefined,
): Promise<Pick<Sample, 'minIndex' | 'maxIndex' | 'isLeader'>> {
  const status = (await node.raftStatus([regionId], { signal }))[0]?.raftStatus
  if (status === undefined) throw noNumbersError()
  const minIndex = Number(status.knownAppliedIndex)
  return {
    minIndex,
    // The applied index moves only after a batch of entries has been written.
    maxIndex: Math.max(Number(status.committedIndex), minIndex),
    isLeader: status.raftState === RaftNodeState.STATE_LEADER,
  }
}

const noNumbersError = (): SandboxError => new SandboxError('RPC_FAILED', text('rowComparison.count.noNumbers'))

function storedKeyOf(stored: Uint8Array, range: KeyRange): StoredKey | undefined {
  if (stored.length === 0) return undefined
  try {
    const key = decodeVersionKey(stored)
    if (rangeContains(range, key)) return { key, ts: versionTimestamp(stored) }
  } catch {
    // Releases before 1.0 store keys as they are.
  }
  return { key: stored, ts: 0n }
}
