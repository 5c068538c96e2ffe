import type { Env } from '#base/env'
import type { StallWatch } from '#base/env/time/stall-watch'
import type { UsedIdsFile } from '#database/coordinator/control/used-ids-file'
import { CoordinatorNode } from '#database/coordinator/coordinator-node'
import { RaftKvEngine } from '#database/engine/raft-kv/raft-kv-engine'
import { MemEngine, RocksEngine } from '#database/engine/single-replica/single-replica-engine'
import { nodeFaultKinds, type NodeFault } from '#database/model/node-fault'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import { COLUMN_FAMILIES } from '#database/raw-engines/column-family'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { ServiceRegistry } from '#database/rpc/service-registry'
import type { GarbageCollector } from '#database/store/garbage-collector'
import type { StoreMetrics } from '#database/store/inspection/store-metrics'
import type { LockWaits } from '#database/store/service/lock-waits'
import { StoreNode } from '#database/store/store-node'
import type { TraceProbe } from '#database/tracing/trace-probe'
import type { AddedEngines } from '../engines/added-engines'
import type { DiskWatchdog } from './disk-watchdog'
import type { DivergedReplicas } from './diverged-replicas'
import type { FileChecks } from './file-checks'
import { hostMetrics } from './host-metrics'
import type { KnownFaults } from './known-faults'
import type { NodeConfig } from './node-config'
import type { NodeNetwork } from './node-network'
import type { NodeSettings } from './node-settings'
import type { OutdatedFolder } from './outdated-folder'
import { createOldLockResolver } from './resolve-old-locks'
import type { NodeListener } from './runnable-node'

/** A store or a coordinator, as the runtime sees it. */
export interface RoleNode {
  registerServices(ports: { readonly server: ServiceRegistry; readonly raft: ServiceRegistry }): void
  start(): Promise<void>
  stop(): Promise<void>
  /** Stops responding at once, as if the process had been killed. */
  silence(): void
  /** Ends the calls that are waiting for something, which would delay the shutdown. */
  endWaitingCalls(): void
  /** Whether the contact with the nodes of the other role is in doubt, such as after `limitMs` without a heartbeat. */
  missesContact(limitMs: number): boolean
  /** Whether the node's member of a Raft group was wiped or restored, and has not rejoined. It is undefined while that is unknown. */
  hasForgotten(regionId: number): boolean | undefined
  /** Returns the ids of the regions whose engines have no Raft. A coordinator lacks this method. */
  regionsWithoutRaft?(): ReadonlySet<number>
  /** Returns the raw engine that stores this key. A coordinator has only one engine, and lacks this method. */
  rawEngineOfKey?(key: Uint8Array): RawEngine
  /** Reads a row in the raw engine of a store. A coordinator lacks this method. */
  readonly readRow?: StoreNode['readRow']
  /** The regions of a store. A coordinator has none. */
  readonly regions?: StoreNode['regions']
  /** The RPC metrics of a store. A coordinator has none. */
  readonly metrics?: StoreMetrics
  /** The MVCC garbage collector of a store. A coordinator has none. */
  readonly garbage?: GarbageCollector
  /** The transactions that wait for locks in a store. A coordinator has none. */
  readonly lockWaits?: LockWaits
  /** The slowest and the failed requests of a store. A coordinator keeps none. */
  readonly slowRequests?: StoreNode['slowRequests']
}

/** The dependencies of a store or coordinator. The caller closes them after the node. */
export interface RoleNodeParts {
  readonly env: Env
  readonly config: NodeConfig
  readonly rawEngine: RawEngine
  readonly addedEngines?: AddedEngines
  readonly raftManager: RaftNodeManager
  readonly network: NodeNetwork
  readonly probe: TraceProbe
  readonly onWritten?: (regionId: number) => void
  readonly listener: NodeListener
  readonly faults: KnownFaults
  readonly files?: FileChecks | undefined
  readonly outdated?: OutdatedFolder | undefined
  readonly diverged?: DivergedReplicas | undefined
  readonly diskWatchdog: DiskWatchdog
  readonly stalls?: StallWatch | undefined
  readonly contactFault: () => NodeFault | undefined
  /** Whether the raw engine lacks writes that it had made durable. */
  readonly hasLostWrites?: boolean
  /** Whether the raw engine refuses to read the keys of damaged blocks. */
  readonly hasLostKeys?: boolean
  readonly openUsedIds?:
    | ((disk: Env['disk'], config: NodeConfig, onWarning: NodeListener['onWarning']) => UsedIdsFile)
    | undefined
}

/** How often a store with an engine of its own has its changed regions checked, unless the settings say otherwise. */
const OWN_ENGINE_CHECK_MS = 5_000

const NO_REGIONS: ReadonlySet<number> = new Set()

/** Returns the ids of a node's regions that do not use Raft. `role` is undefined while the node starts. */
export const regionsWithoutRaft = (role: RoleNode | undefined): ReadonlySet<number> =>
  role?.regionsWithoutRaft?.() ?? NO_REGIONS

/** Creates a store or a coordinator, depending on the configured role. */
export function createRoleNode(parts: RoleNodeParts): RoleNode {
  return parts.config.role === 'store' ? createStore(parts) : createCoordinator(parts)
}

function createStore(parts: RoleNodeParts): RoleNode {
  const { env, config, rawEngine, raftManager, network, probe, listener, faults } = parts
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
    addedEngines: parts.addedEngines,
    coordinators: network.coordinators,
    stores: network.channels,
    settings: {
      heartbeatIntervalMs: settings.storeHeartbeatMs,
      gcIntervalMs: gcIntervalMs(settings),
      consistencyCheckMs: settings.consistencyCheckMs || (config.checksRows === true ? OWN_ENGINE_CHECK_MS : 0),
      // Without a workspace, nothing notices a restored folder.
      mayMissRestores: config.workspaceId === undefined,
    },
    hostMetrics: () => hostMetrics(env, config.directory),
    stalls: parts.stalls,
    hasUserEngine: rawEngine.supports.userMethods !== undefined || config.addedEngines !== undefined,
    diskHangs: () => parts.diskWatchdog.hangs,
    probe,
    faults: () => currentFaults(parts),
    heardAtMs: (storeId) => raftManager.heardAtMs(storeId),
    lostWrites: parts.hasLostWrites === true ? { loggedReplicas: () => raftManager.storedReplicas() } : undefined,
    outdated: parts.outdated,
    diverged: parts.diverged,
    hasLostKeys: parts.hasLostKeys,
    onWritten: parts.onWritten,
    onReplicaLost: (region) => parts.files?.recordLostRegion(region),
    onDataError: (error) => {
      faults.recordError(error)
    },
    ...listener,
  })
  network.addresses.learned = store.meta.server
  return store
}

async function currentFaults(parts: RoleNodeParts): Promise<readonly NodeFault[]> {
  const { diskWatchdog, contactFault } = parts
  // The answer must not wait for the disk that it reports.
  const others = diskWatchdog.isOverdue
    ? []
    : [...(await storageFaults(parts)), await parts.outdated?.fault(), contactFault()]
  return [diskWatchdog.fault, ...others, parts.diverged?.fault, parts.addedEngines?.fault].filter(
    (fault) => fault !== undefined,
  )
}

async function storageFaults({ rawEngine, faults, files }: RoleNodeParts): Promise<readonly NodeFault[]> {
  await rawEngine.checkBackgroundWork().catch(() => {
    // The listener of the engine's errors has added it to the faults.
  })
  if (files === undefined) return faults.list()
  const allFaults = [...(await faults.list()), ...(await files.faults())]
  return nodeFaultKinds.flatMap((kind) => allFaults.find((fault) => fault.kind === kind) ?? [])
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
    resolveOldLocks: createOldLockResolver(env, config, network.channels),
    outdated: parts.outdated,
    hasLostData: config.hasLostData,
    usedIds: parts.openUsedIds?.(env.disk, config, listener.onWarning),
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
