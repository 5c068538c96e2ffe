import type { MessageInitShape } from '@bufbuild/protobuf'
import { compareBytes } from '#base/bytes/bytes'
import { groupBy } from '#base/collections'
import type { Clock } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { nearbyRegions } from '#database/cluster/common/nearby-regions'
import { engineNameOf } from '#database/model/region'
import { isBuiltInEngine } from '#database/model/rows/table-description'
import type { ManagedNode, RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { definitionMessage } from '#database/rpc/messages/region'
import type { StoreNode } from '#database/store/store-node'
import type {
  CountRowsRequest,
  GetStoreContentsRequest,
  GetStoreContentsResponseSchema,
} from '#proto/sandbox/inspection_pb'
import { countEngineRows, measureReplica } from './engine-rows'
import { describeEntry, describeLastEntries, type EntryMessage } from './raft-inspection'

/** The number of log entries to show, enough that some still contain rows after a few elections. */
const MAX_SHOWN_ENTRIES = 6
const MAX_COUNTED_BYTES = 32 * 1024 * 1024
/** How long an added Engine may take to count its rows. It may be waiting for a request that the user has paused. */
const ADDED_COUNT_TIMEOUT_MS = 300

interface NodeParts {
  readonly raftManager: RaftNodeManager
  readonly rawEngine: RawEngine
  readonly runningClock: Clock
}

/** The parts of a store that {@link inspectStore} reads. */
export type InspectedStore = Pick<StoreNode, 'meta' | 'storage' | 'reports' | 'options'>

/** Serves InspectionService.CountRows. Returns undefined if the replica is missing, has another range, or is too large. */
export async function countReplicaRows(
  { meta, storage, options }: InspectedStore,
  { regionId, start, end }: CountRowsRequest,
): Promise<number | undefined> {
  const replica = meta.find(regionId)
  if (replica === undefined) return undefined
  const { range } = replica
  if (compareBytes(range.start, start) !== 0 || compareBytes(range.end, end) !== 0) return undefined
  const { keyCount, endKey } = await measureReplica(storage, replica, MAX_COUNTED_BYTES, options.env.clock.wallTimeMs())
  return endKey === undefined ? keyCount : undefined
}

/** Serves InspectionService.GetStoreContents. */
export async function inspectStore(
  { meta, storage, reports, options }: InspectedStore,
  { raftManager, rawEngine, runningClock }: NodeParts,
  { regionId, countRows }: GetStoreContentsRequest,
): Promise<MessageInitShape<typeof GetStoreContentsResponseSchema>> {
  const { storeId, serverLocation } = meta.server.identity
  const allRegions = meta.regions.all().toSorted((left, right) => compareBytes(left.range.start, right.range.start))
  const regionsByEngine = [...groupBy(allRegions, engineNameOf)]
  const shownRegions = new Set(regionsByEngine.flatMap(([, regions]) => nearbyRegions(regions, regionId)))
  const regions = allRegions
    .filter((region) => shownRegions.has(region))
    .map(async (region) => {
      const raftNode = raftManager.find(region.id)
      return {
        definition: definitionMessage(region),
        state: region.state,
        recordEpoch: region.recordEpoch,
        isLeader: region.leaderStoreId === storeId,
        hasRaftNode: raftNode !== undefined,
        // Reading fails if the replica closes its log meanwhile.
        entries: raftNode === undefined ? [] : await readLastEntries(raftNode).catch(() => []),
      }
    })
  const rowCounts = (countRows ? regionsByEngine : []).map(async ([engine, replicas]) => {
    const counting = countEngineRows(storage, replicas, options.env.clock.wallTimeMs()).then(
      (rowCount) => [[engine, rowCount] as const],
      // A store whose raw engine fails still shows its other parts.
      () => [],
    )
    return isBuiltInEngine(engine) || (await endsWithin(runningClock, ADDED_COUNT_TIMEOUT_MS, counting)) ? counting : []
  })
  return {
    rawEngine: rawEngine.name,
    address: `${serverLocation.host}:${serverLocation.port}`,
    state: meta.server.stores.get(storeId)?.state,
    reportIntervalMs: reports.intervalMs,
    reportAgeMs: reports.ageMs,
    regionCounts: Object.fromEntries(regionsByEngine.map(([engine, { length }]) => [engine, length])),
    regions: await Promise.all(regions),
    rowCounts: Object.fromEntries((await Promise.all(rowCounts)).flat()),
  }
}

const readLastEntries = (raftNode: ManagedNode): Promise<EntryMessage[]> =>
  describeLastEntries(raftNode, MAX_SHOWN_ENTRIES, (entry) => describeEntry(entry, 0))
