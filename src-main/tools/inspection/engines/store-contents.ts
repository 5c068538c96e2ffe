import { engineNameOf } from '#database/model/region'
import type { ReplicaStateName } from '#database/model/replica'
import { regionOf } from '#database/rpc/messages/region'
import type { CountedRows, HeldRegion } from '#proto/sandbox/inspection_pb'
import type { ClusterReader } from '../cluster-reader'
import { inspectNode } from '../nodes/inspect-node'
import { summarizeLogEntry, type LogEntrySummary } from '../regions/log-entry'
import { regionKeys, type RegionKeys } from '../regions/region-keys'
import { listedTableIdOf, ownTableIdOf } from '../regions/region-map'
import { labelOfTable, type Catalogue } from '../tables/catalogue'
import { engineCallView, type EngineCallView } from './engine-call'

/** The timeout is short, because a suspended store never responds. */
const TIMEOUT_MS = 1_000

/** The contents of a store's parts at one moment, as the store itself reports them. */
export interface StoreContents {
  /** The wall time at which the store responded. */
  readonly atMs: number
  /** The name of the raw engine: `RocksDB`, `LevelDB`, `memory`, or that of the user's own. */
  readonly rawEngine: string
  /** The store's address, as `host:port`. */
  readonly address: string
  /** The store's state, such as `STORE_NORMAL`; undefined until the coordinators have answered a report. */
  readonly state: string | undefined
  readonly reportIntervalMs: number
  /** The time since the coordinators last accepted a report, without pauses; undefined before the first one. */
  readonly reportAgeMs: number | undefined
  /** The engines that have regions on the store. */
  readonly engines: readonly EngineInStore[]
  /** At most three regions of each engine, in the order of their keys. */
  readonly regions: readonly RegionInStore[]
  /** The calls of the raw engine that the traced request has needed so far. */
  readonly calls: readonly EngineCallView[]
}

/** An engine of a store, with the amount that it holds. */
export interface EngineInStore {
  /** The engine's name: `raft`, `rocks`, `memory`, or that of an added one. */
  readonly name: string
  readonly regionCount: number
  /** The number of rows. It is undefined unless the caller has set `countRows`, and the engine could count them. */
  readonly rowCount: Pick<CountedRows, 'rows' | 'isComplete'> | undefined
}

/** A replica, with its saved record and the end of its log. */
export interface RegionInStore {
  readonly id: number
  /** The name of the region's engine. */
  readonly engine: string
  /** The name of the region's table, or undefined if it is unknown. */
  readonly tableName: string | undefined
  readonly keys: RegionKeys
  readonly state: ReplicaStateName
  readonly recordEpoch: number
  readonly isLeader: boolean
  /** Whether RaftNodeManager has the region. */
  readonly hasRaftNode: boolean
  /** The last entries of the Raft log. The list is empty without Raft. */
  readonly entries: readonly LogEntrySummary[]
}

/**
 * Reads what a store holds, with one region and its neighbours.
 *
 * @throws SandboxError CLIENT_NOT_FOUND; the errors of the client
 */
export async function readStoreContents(
  reader: ClusterReader,
  request: {
    readonly storeId: number
    readonly regionId?: number | undefined
    readonly traceId?: string | undefined
    readonly countRows?: boolean | undefined
  },
): Promise<StoreContents> {
  const { node, maps } = await inspectNode(reader, request.storeId)
  const options = { timeoutMs: TIMEOUT_MS }
  const [contents, calls] = await Promise.all([
    node.storeContents(request.regionId ?? 0, { ...options, countRows: request.countRows }),
    request.traceId === undefined ? [] : node.tracedCalls(request.traceId, options),
  ])
  const rowCounts = new Map(Object.entries(contents.rowCounts))
  return {
    atMs: reader.clock.wallTimeMs(),
    rawEngine: contents.rawEngine,
    address: contents.address,
    state: contents.state,
    reportIntervalMs: contents.reportIntervalMs,
    reportAgeMs: contents.reportAgeMs,
    engines: Object.entries(contents.regionCounts).map(([name, regionCount]) => ({
      name,
      regionCount,
      rowCount: rowCounts.get(name),
    })),
    regions: contents.regions.flatMap((replica) => regionInStore(replica, maps.names)),
    calls: calls.map((call) => engineCallView(call, maps.names)),
  }
}

function regionInStore(replica: HeldRegion, catalogue: Catalogue): readonly RegionInStore[] {
  if (replica.definition === undefined) return []
  const region = regionOf(replica.definition)
  const view = {
    id: region.id,
    engine: engineNameOf(region),
    tableName: labelOfTable(catalogue, listedTableIdOf(region)),
    keys: regionKeys(region, catalogue.table(region.vectorIndex ? ownTableIdOf(region) : region.tableId)),
    // The cast is safe, because the store runs the same version of this program.
    state: replica.state as ReplicaStateName,
    recordEpoch: replica.recordEpoch,
    isLeader: replica.isLeader,
    hasRaftNode: replica.hasRaftNode,
    entries: replica.entries.map((entry) => summarizeLogEntry(entry, catalogue)),
  }
  return [view]
}
