import type { RawEngine } from '../../raw-engines/raw-engine'
import { RawMemEngine } from '../../raw-engines/memory/raw-mem-engine'
import { CoordinatorNode } from '../../coordinator/coordinator-node'
import { RaftKvEngine } from '../../engine/raft-kv/raft-kv-engine'
import { MemEngine, RocksEngine } from '../../engine/single-replica/single-replica-engine'
import { VECTOR_FAMILIES } from '../../engine/vectors/vector-records'
import type { Env } from '../../../base/env'
import type { TraceProbe } from '../../tracing/trace-probe'
import type { RaftNodeManager } from '../../raft/node/raft-node-manager'
import type { ServiceRegistry } from '../../rpc/service-registry'
import type { NodeFault } from '../../model/node-fault'
import { nodeFaultKinds } from '../../model/node-fault'
import type { GarbageCollector } from '../../store/garbage-collector'
import type { LockWaits } from '../../store/service/lock-waits'
import type { StoreMetrics } from '../../store/inspection/store-metrics'
import { StoreNode } from '../../store/store-node'
import type { OpenIndex } from '../../store/vector-indexes/running-index'
import type { VectorIndexes } from '../../store/vector-indexes/vector-indexes'
import type { FileChecks } from './file-checks'
import type { KnownFaults } from './known-faults'
import { resolveOldLocks } from './resolve-old-locks'
import { hostMetrics } from './host-metrics'
import type { NodeListener } from './runnable-node'
import type { NodeConfig, NodeRole } from './node-config'
import type { NodeNetwork } from './node-network'
import type { NodeSettings } from './node-settings'
import type { UsedIdsFile } from '../../coordinator/control/used-ids-file'

/** A store or a coordinator, as the runtime sees it. */
export interface RoleNode {
  registerServices(ports: { readonly server: ServiceRegistry; readonly raft: ServiceRegistry }): void
  start(): Promise<void>
  stop(): Promise<void>
  silence(): void
  endWaitingCalls(): void
  /** Returns the ids of the regions whose engines have no Raft. A coordinator lacks this method. */
  regionsWithoutRaft?(): ReadonlySet<number>
  /** Returns the raw engine that has the row with this key. Missing in a coordinator, which has only one. */
  rawEngineOfKey?(key: Uint8Array): RawEngine
  /** Missing in a coordinator. */
  readonly regions?: StoreNode['regions']
  /** Missing in a coordinator. */
  readonly metrics?: StoreMetrics
  /** Missing in a coordinator. */
  readonly garbage?: GarbageCollector
  /** Missing in a coordinator. */
  readonly lockWaits?: LockWaits
  /** Missing in a coordinator. */
  readonly vectorIndexes?: VectorIndexes
}

/** The caller closes these parts after the node. */
export interface RoleNodeParts {
  readonly env: Env
  readonly config: NodeConfig
  readonly rawEngine: RawEngine
  readonly raftManager: RaftNodeManager
  readonly network: NodeNetwork
  readonly probe: TraceProbe
  readonly listener: NodeListener
  readonly faults: KnownFaults
  readonly files?: FileChecks | undefined
  /** Whether the raw engine lacks writes that it had made durable. */
  readonly hasLostWrites?: boolean
  readonly openIndex?: OpenIndex | undefined
  readonly openUsedIds?: ((config: NodeConfig, onWarning: NodeListener['onWarning']) => UsedIdsFile) | undefined
}

/** How often a store with an engine of its own has its changed regions checked, unless the settings say otherwise. */
const OWN_ENGINE_CHECK_MS = 5_000

const NO_REGIONS: ReadonlySet<number> = new Set()

/** @param role undefined while the node starts */
export const regionsWithoutRaft = (role: RoleNode | undefined): ReadonlySet<number> =>
  role?.regionsWithoutRaft?.() ?? NO_REGIONS

/** The column families of each role, in addition to `default`. */
export const COLUMN_FAMILIES: Readonly<Record<NodeRole, readonly string[]>> = {
  store: ['meta', 'data', 'lock', 'write', ...VECTOR_FAMILIES],
  coordinator: ['meta'],
}

export function createRoleNode(parts: RoleNodeParts): RoleNode {
  return parts.config.role === 'store' ? createStore(parts) : createCoordinator(parts)
}

function createStore(parts: RoleNodeParts): RoleNode {
  const { env, config, rawEngine, raftManager, network, probe, listener, faults, openIndex } = parts
  const { settings } = config
  const store = new StoreNode({
    env,
    storeId: config.nodeId,
    serverLocation: config.server,
    raftLocation: config.raft,
    rawEngine,
    createEngines: (dependencies) => [
      new RaftKvEngine({ ...dependencies, env, raftManager, probe, readMode: settings.readMode }),
      new RocksEngine({ ...dependencies, env, probe, storeId: config.nodeId }),
      new MemEngine({
        ...dependencies,
        env,
        probe,
        storeId: config.nodeId,
        rawEngine: RawMemEngine.withoutDisk(COLUMN_FAMILIES.store),
      }),
    ],
    coordinators: network.coordinators,
    stores: network.channels,
    settings: {
      heartbeatIntervalMs: settings.storeHeartbeatMs,
      gcIntervalMs: gcIntervalMs(settings),
      consistencyCheckMs: settings.consistencyCheckMs || (config.checksRows === true ? OWN_ENGINE_CHECK_MS : 0),
      openAtStart: settings.openAtStart,
    },
    hostMetrics: () => hostMetrics(env, config.directory),
    openIndex,
    indexSeeds: config.indexSeeds,
    probe,
    faults: () => currentFaults(parts),
    lostWrites: parts.hasLostWrites === true ? { loggedReplicas: () => raftManager.storedReplicas() } : undefined,
    onReplicaLost: (region) => parts.files?.noteLost(region),
    onDataError: (error) => {
      faults.noteError(error)
    },
    ...listener,
  })
  network.addresses.learned = store.meta.server
  return store
}

async function currentFaults({ rawEngine, faults, files }: RoleNodeParts): Promise<readonly NodeFault[]> {
  await rawEngine.checkBackgroundWork().catch(() => {
    // The listener of the engine's errors has added it to the faults.
  })
  if (files === undefined) return faults.list()
  const all = [...(await faults.list()), ...(await files.faults())]
  return nodeFaultKinds.flatMap((kind) => all.find((fault) => fault.kind === kind) ?? [])
}

/** Returns the interval of garbage collection: a minute, or less if versions are kept for less than four minutes. */
function gcIntervalMs({ keepVersionsMs }: NodeSettings): number {
  return keepVersionsMs === 0 ? 60_000 : Math.min(60_000, Math.max(1_000, Math.round(keepVersionsMs / 4)))
}

function createCoordinator(parts: RoleNodeParts): RoleNode {
  const { env, config, rawEngine, raftManager, network, probe, listener } = parts
  const { settings } = config
  const coordinator = new CoordinatorNode({
    env,
    coordinatorId: config.nodeId,
    serverLocation: config.server,
    raftLocation: config.raft,
    coordinators: config.coordinators.map(({ nodeId, server, raft }) => ({
      id: nodeId,
      serverLocation: server,
      raftLocation: raft,
    })),
    rawEngine,
    raftManager,
    channels: network.channels,
    resolveOldLocks: resolveOldLocks(env, config, network.channels),
    hasLostData: config.hasLostData,
    usedIds: parts.openUsedIds?.(config, listener.onWarning),
    faults: () => currentFaults(parts),
    probe,
    settings: {
      storeOfflineMs: settings.storeOfflineMs,
      jobIntervalMs: settings.jobIntervalMs,
      keepVersionsMs: settings.keepVersionsMs,
      schedulers: settings.schedulers,
      usesLeases: settings.readMode === 'lease',
    },
    ...listener,
  })
  network.addresses.learned = coordinator
  return coordinator
}
