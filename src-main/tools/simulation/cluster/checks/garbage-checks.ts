import { bytesToHex } from '#base/bytes/hex'
import { regions } from '#database/coordinator/meta/meta-table'
import type { Collector } from '#database/engine/mvcc/region-collector'
import { encodeRange, isSameUserKey, isTombstoneOrExpiring, versionKeyAt } from '#database/engine/mvcc/version-codec'
import { versionLayoutOf } from '#database/engine/mvcc/version-layout'
import {
  decodeLock,
  decodeWrite,
  isTransactional,
  transactionFamilies,
} from '#database/engine/transactions/transaction-records'
import { isPlaceholderRange, type KeyRange } from '#database/model/key-range'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { StoreNode } from '#database/store/store-node'
import { text } from '#locales/tools/lab-text'
import { Op } from '#proto/dingodb/store_pb'
import type { SimulatedCluster } from '../simulated-cluster'
import type { ClusterMonitor } from './cluster-monitor'

/** Finds a region that still has old versions to collect, or has no garbage collector yet. */
export function findUncollectedRegion(
  monitor: ClusterMonitor,
): { readonly nodeId: number; readonly regionId: number } | undefined {
  for (const { id, addedEngine } of monitor.metadata?.state.list(regions) ?? []) {
    // An added Engine need not collect old versions.
    if (addedEngine !== undefined) continue
    const regionId = Number(id)
    const leaderId = monitor.leaderOf(regionId)
    const collector = leaderId === undefined ? undefined : collectorOn(monitor, leaderId, regionId)
    // A new leader has no collector yet.
    if (collector === undefined || collector.removableAt !== undefined) return { nodeId: leaderId ?? 0, regionId }
  }
  return undefined
}

function collectorOn(monitor: ClusterMonitor, nodeId: number, regionId: number): Collector | undefined {
  const role = monitor.nodes.get(nodeId)?.role
  if (!(role instanceof StoreNode)) return undefined
  const region = role.regions.find(regionId)
  return region && role.storage.collectorOf(region)
}

/** Finds a partly received snapshot, which is a leftover once no replica needs one. */
export function findPartialSnapshot(
  cluster: SimulatedCluster,
): { readonly nodeId: number; readonly path: string } | undefined {
  for (const { nodeId } of cluster.host.nodes()) {
    const path = [...cluster.machine(nodeId).disk.visibleFiles().keys()].find((filePath) =>
      /\/store-\d+\/snapshot\/\d+\/receiving_/.test(filePath),
    )
    if (path !== undefined) return { nodeId, path }
  }
  return undefined
}

/** Checks that garbage collection has left only each key's newest version, or none if the key was deleted. */
export async function checkGarbage(monitor: ClusterMonitor): Promise<void> {
  for (const [nodeId, { role }] of monitor.nodes) {
    if (!(role instanceof StoreNode)) continue
    for (const region of role.regions.list()) {
      const { id, range, leaderStoreId, addedEngine } = region
      // Check only the leader. Followers may apply the last removal later, and have the same data after recovery.
      if (leaderStoreId !== nodeId || isPlaceholderRange(range) || addedEngine !== undefined) continue
      const rawEngine = role.storage.rawEngineOf(region)
      const garbageKey = await findGarbage(rawEngine, range)
      if (garbageKey === undefined) continue
      const message = text('violations.garbage', { node: text.node(nodeId), region: id, key: bytesToHex(garbageKey) })
      monitor.report('no-leftovers', message, nodeId, id)
    }
  }
}

/** Returns the first key that GC should have removed: a deleted or superseded version, or an orphaned long value. */
async function findGarbage(rawEngine: RawEngine, range: KeyRange): Promise<Uint8Array | undefined> {
  const encoded = encodeRange(range)
  const { columnFamily, longValues } = versionLayoutOf(range)
  const isDeadVersion = isTransactional(range)
    ? (value: Uint8Array) => decodeWrite(value).op !== Op.Put
    : isTombstoneOrExpiring
  let previousKey: Uint8Array | undefined
  const referencedKeys = new Set<string>()
  for await (const { key, value } of rawEngine.iterate({ columnFamily, range: encoded })) {
    if (isDeadVersion(value) || (previousKey !== undefined && isSameUserKey(previousKey, key))) return key
    previousKey = key
    const longValueKey = longValues?.keyOf({ key, value })
    if (longValueKey !== undefined) referencedKeys.add(bytesToHex(longValueKey))
  }
  if (longValues === undefined) return undefined
  for await (const { key, value } of rawEngine.iterate({ columnFamily: transactionFamilies.lock, range: encoded })) {
    referencedKeys.add(bytesToHex(versionKeyAt(key, decodeLock(value).lockTs)))
  }
  for await (const { key } of rawEngine.iterate({ columnFamily: longValues.columnFamily, range: encoded })) {
    if (!referencedKeys.has(bytesToHex(key))) return key
  }
  return undefined
}

/** Reports the garbage that stores have not removed within `limitMs` as a violation. */
export function reportUncollected(monitor: ClusterMonitor, cluster: SimulatedCluster, limitMs: number): void {
  const partialSnapshot = findPartialSnapshot(cluster)
  if (partialSnapshot !== undefined) {
    const { nodeId, path } = partialSnapshot
    monitor.report('no-leftovers', text('violations.partialSnapshot', { node: text.node(nodeId), path }), nodeId)
  }
  const { nodeId, regionId } = findUncollectedRegion(monitor) ?? { nodeId: 0, regionId: 0 }
  const message = text('violations.notCollected', {
    seconds: limitMs / 1000,
    node: text.node(nodeId),
    region: regionId,
  })
  monitor.report('no-leftovers', message, nodeId, regionId)
}
