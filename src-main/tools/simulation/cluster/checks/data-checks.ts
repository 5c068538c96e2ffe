import { bytesToHex } from '#base/bytes/hex'
import { META_REGION_ID } from '#database/coordinator/meta/meta-table'
import { META_FAMILY, readRaftRecord } from '#database/engine/apply/raft-record'
import { dataFamilies } from '#database/engine/data-families'
import { encodeRange, isTombstoneOrExpiring, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { rangeContains } from '#database/model/key-range'
import type { Replica, VersionBounds } from '#database/model/replica'
import type { NodeId } from '#database/raft/core/model/node-id'
import { defaultColumnFamily } from '#database/raw-engines/column-family'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { StoreNode } from '#database/store/store-node'
import { text } from '#locales/tools/lab-text'
import type { SimulatedCluster } from '../simulated-cluster'
import { isReplicated } from '../simulated-engines'
import type { ClusterMonitor } from './cluster-monitor'

/** The contents of a replica, as one line of text for each record. */
type ReplicaDump = readonly string[]

/**
 * Checks that replicas which have all applied the same entries store equal data, and that nothing is left of dropped
 * regions. Takes no simulated time.
 */
export const checkData = (monitor: ClusterMonitor, cluster: SimulatedCluster): Promise<void> =>
  monitor.readEngines(cluster, () => compareReplicas(monitor, cluster))

async function compareReplicas(monitor: ClusterMonitor, cluster: SimulatedCluster): Promise<void> {
  /** The dump of each region's first replica, with which the others are compared. */
  const firstDumpByRegion = new Map<number, { readonly nodeId: NodeId; readonly content: ReplicaDump }>()
  const compareWithFirstReplica = (regionId: number, nodeId: NodeId, content: ReplicaDump): void => {
    const firstDump = firstDumpByRegion.get(regionId)
    if (firstDump === undefined) {
      firstDumpByRegion.set(regionId, { nodeId, content })
      return
    }
    const expected = new Set(firstDump.content)
    const found = new Set(content)
    const difference = content.find((line) => !expected.has(line)) ?? firstDump.content.find((line) => !found.has(line))
    if (difference === undefined) return
    const textParameters = { node: text.node(nodeId), peer: text.node(firstDump.nodeId), difference }
    const details =
      regionId === META_REGION_ID
        ? text('violations.otherMetadata', textParameters)
        : text('violations.otherData', { ...textParameters, region: regionId })
    monitor.report('same-state', details, nodeId, regionId)
  }
  for (const [nodeId, { role, rawEngine }] of monitor.nodes) {
    if (!(role instanceof StoreNode)) {
      compareWithFirstReplica(META_REGION_ID, nodeId, await dumpColumnFamily(rawEngine, META_FAMILY))
      continue
    }
    const regions = role.regions.list()
    const leftover = (what: string): void => {
      monitor.report('no-leftovers', text('violations.leftover', { node: text.node(nodeId), what }), nodeId)
    }
    const rawEngines = role.storage.rawEngines()
    const records = await Promise.all(rawEngines.map((engine) => dumpColumnFamily(engine, META_FAMILY)))
    for (const line of records.flat()) {
      const [, key = '', id] = /^meta (META_(?:REGION|RAFT|LOST)_(\d+)) /.exec(line) ?? []
      if (id !== undefined && !regions.some((region) => region.id === Number(id))) leftover(`the record ${key}`)
    }
    for (const path of cluster.machine(nodeId).disk.visibleFiles().keys()) {
      const [, id] = /\/store-\d+\/snapshot\/(\d+)\//.exec(path) ?? []
      if (id !== undefined && !regions.some((region) => region.id === Number(id))) leftover(`the file ${path}`)
    }
    const loggedReplicas = (await monitor.nodes.get(nodeId)?.raftManager.storedReplicas()) ?? []
    for (const { regionId } of loggedReplicas)
      if (!regions.some((region) => region.id === regionId)) leftover(`the log of region ${regionId}`)
    const newerVersion = (region: number, key: Uint8Array, knownTs: bigint): void => {
      const details = { node: text.node(nodeId), region, known: String(knownTs), key: bytesToHex(key) }
      const timestamp = String(versionTimestamp(key))
      monitor.report('timestamps-grow', text('violations.unknownVersion', { ...details, timestamp }), nodeId, region)
    }
    for (const engine of rawEngines) {
      const engineRegions = regions.filter((region) => role.storage.rawEngineOf(region) === engine)
      const dumpByRegion = await dumpRegions(engine, engineRegions, { leftover, newerVersion })
      for (const [regionId, content] of dumpByRegion) compareWithFirstReplica(regionId, nodeId, content)
    }
  }
}

async function dumpRegions(
  rawEngine: RawEngine,
  regions: readonly Replica[],
  report: {
    readonly leftover: (what: string) => void
    /** Reports a version newer than the region's recorded timestamp. Its next leader could write an older one. */
    readonly newerVersion: (regionId: number, key: Uint8Array, knownTs: bigint) => void
  },
): Promise<ReadonlyMap<number, ReplicaDump>> {
  const dumpByRegion = new Map<number, string[]>()
  const boundsByRegion = new Map<number, VersionBounds>()
  for (const { id } of regions) {
    const record = await readRaftRecord(rawEngine, id)
    boundsByRegion.set(id, record)
    const { maxAppliedTs, maxEndingTs, safePoint, historyStartTs } = record
    dumpByRegion.set(id, [`the timestamps ${[maxAppliedTs, maxEndingTs, safePoint, historyStartTs].join(', ')}`])
  }
  const ranges = regions.map((region) => ({ ...region, range: encodeRange(region.range) }))
  for (const columnFamily of dataFamilies(rawEngine)) {
    for await (const { key, value } of rawEngine.iterate({ columnFamily })) {
      const owningRegion = ranges.find(({ range }) => rangeContains(range, key))
      const keyText = `the key ${bytesToHex(key)}`
      if (owningRegion === undefined) {
        report.leftover(keyText)
        continue
      }
      dumpByRegion.get(owningRegion.id)?.push(`${keyText} with the value ${bytesToHex(value)} in ${columnFamily}`)
      if (columnFamily !== defaultColumnFamily || !isReplicated(owningRegion)) continue
      const { maxAppliedTs = 0n, maxEndingTs = 0n } = boundsByRegion.get(owningRegion.id) ?? {}
      const knownTs = isTombstoneOrExpiring(value) && maxEndingTs < maxAppliedTs ? maxEndingTs : maxAppliedTs
      if (versionTimestamp(key) > knownTs) report.newerVersion(owningRegion.id, key, knownTs)
    }
  }
  return dumpByRegion
}

/** Dumps a column family whose keys are text. */
async function dumpColumnFamily(rawEngine: RawEngine, columnFamily: string): Promise<ReplicaDump> {
  const lines: string[] = []
  for await (const { key, value } of rawEngine.iterate({ columnFamily })) {
    lines.push(`${columnFamily} ${new TextDecoder().decode(key)} ${bytesToHex(value)}`)
  }
  return lines
}
