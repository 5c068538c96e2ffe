import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { dataFamilies } from '../engine/data-families'
import type { EngineListener } from '../engine/engine-listener'
import { SpaceReclaimer } from '../engine/mvcc/space-reclaimer'
import { encodeRange } from '../engine/mvcc/version-codec'
import { isPlaceholderRange, rangeContains } from '../model/key-range'
import type { Replica } from '../model/replica'
import type { RawEngine } from '../raw-engines/raw-engine'
import { errnoOf } from '../rpc/errors/dingo-error'
import { noProbe } from '../tracing/trace-probe'
import { ConsistencyChecker } from './consistency/consistency-checker'
import { PeriodicChecks } from './consistency/periodic-checks'
import { RegionController } from './controller/region-controller'
import { CoordinatorTimestampProvider } from './coordinator-timestamp-provider'
import { GarbageCollector } from './garbage-collector'
import { createHostMetricsReader } from './heartbeat/host-metrics-reader'
import { RegionStatsCollector } from './heartbeat/region-stats-collector'
import { StoreHeartbeat } from './heartbeat/store-heartbeat'
import { StoreReporter, type ReportScope } from './heartbeat/store-report'
import { SlowRequests } from './inspection/slow-requests'
import { StoreMetrics } from './inspection/store-metrics'
import { readStoredRow, type StoredRow } from './inspection/stored-row'
import { StoreMetaManager } from './meta/store-meta-manager'
import type { StoreReplicas } from './meta/store-region-meta'
import { DeletedRegionSweeper } from './region/deleted-region-sweeper'
import { RegionChangeFinisher } from './region/finish-region-change'
import { FirstElection } from './region/first-election'
import { LostReplicas } from './region/lost-replicas'
import { ReplicaSupervisor } from './region/replica-supervisor'
import { withRestoreCheck } from './region/restore-check'
import { LockWaits } from './service/lock-waits'
import { defaultServiceSettings } from './service/request-checks'
import { ReadThrottle, RequestsInFlight } from './service/requests-in-flight'
import { ScanSessions } from './service/scan-sessions'
import { TransactionStreams } from './service/transaction-streams'
import { Storage } from './storage'
import type { HostMetrics, StoreContext, StoreNodeOptions } from './store-node-options'
import { registerStoreServices, ServiceGuard, type StorePorts } from './store-services'

/** The delay before the space of a removed replica is reclaimed a second time, when its reads have usually ended. */
const RECLAIM_AGAIN_MS = 5_000

/** Serves replicas of regions, executes the coordinators' commands, and sends heartbeats. */
export class StoreNode {
  readonly meta: StoreMetaManager
  readonly storage: Storage
  readonly controller: RegionController
  readonly metrics = new StoreMetrics()
  readonly garbage: GarbageCollector
  readonly consistency: ConsistencyChecker
  readonly lockWaits: LockWaits
  readonly slowRequests: SlowRequests
  readonly options: StoreNodeOptions
  readonly #context: StoreContext
  readonly #guard = new ServiceGuard()
  readonly #timestamps: CoordinatorTimestampProvider
  readonly #requests = new RequestsInFlight()
  readonly #scans: ScanSessions
  readonly #streams: TransactionStreams
  readonly #elections: FirstElection
  readonly #supervisor: ReplicaSupervisor
  readonly #finisher: RegionChangeFinisher
  readonly #regionStats: RegionStatsCollector
  readonly #readHostMetrics: () => Promise<HostMetrics>
  readonly #reporter: StoreReporter
  readonly #heartbeat: StoreHeartbeat
  readonly #deletedSweeper: DeletedRegionSweeper
  readonly #periodicChecks: PeriodicChecks
  readonly #lostReplicas: LostReplicas | undefined
  readonly #restoreCheckController = new AbortController()
  /** The time at which the space of removed replicas is reclaimed again, on the monotonic clock. */
  #reclaimAtMs = Infinity
  #startPromise: Promise<void> | undefined
  #stopPromise: Promise<void> | undefined

  constructor(options: StoreNodeOptions) {
    const { env, rawEngine, coordinators, stores, onWarning } = options
    const { clock, random } = env
    const report = (regionId: number): void => {
      this.#heartbeat.report(regionId)
    }
    const onFailed = (regionId: number, error: SandboxError): void => {
      this.#supervisor.handleFailure(regionId, error)
    }
    this.options = options
    this.meta = new StoreMetaManager(options, rawEngine)
    this.#timestamps = new CoordinatorTimestampProvider(coordinators, clock)
    const onChanged: EngineListener['regionsChanged'] = (event, trace) => {
      this.#finisher.handleChange(event, this.controller.tracerOf(trace))
      this.#onReplicaChanged(event.regionId)
    }
    const { probe = noProbe, addedEngines } = options
    const listener: EngineListener = {
      ...reportRegionEvents(this.meta, { report, onChanged, onFailed, addedEngines }),
      written: (regionId) => {
        this.#periodicChecks.markChanged(regionId)
        options.onWritten?.(regionId)
      },
      checkReached: (regionId, logIndex) => {
        this.consistency.takeSnapshot(regionId, logIndex)
      },
    }
    const dependencies = { rawEngine, timestamps: this.#timestamps, records: this.meta.regions, listener }
    const builtInEngines = options.createEngines(dependencies)
    const raft = builtInEngines.find(({ replication }) => replication !== undefined)
    this.storage = new Storage(
      [...builtInEngines, ...(addedEngines?.create(dependencies, raft) ?? [])],
      addedEngines && ((name, hasRaft) => addedEngines.createStandIn(name, dependencies, hasRaft ? raft : undefined)),
    )
    this.#context = { ...options, meta: this.meta, storage: this.storage, report }
    const context = this.#context

    this.#scans = new ScanSessions({ clock, random: random.fork('scans') })
    this.#streams = new TransactionStreams({ clock, random: random.fork('streams') })
    this.lockWaits = new LockWaits(clock)
    this.slowRequests = new SlowRequests(clock, options.heardAtMs)
    this.#elections = new FirstElection(context)
    this.#regionStats = new RegionStatsCollector(context)
    this.garbage = new GarbageCollector(context)
    this.consistency = new ConsistencyChecker(context)
    this.#periodicChecks = new PeriodicChecks(context, this.consistency.differences)
    this.#readHostMetrics = createHostMetricsReader(options)
    this.#reporter = new StoreReporter(context, this.#regionStats)
    this.#deletedSweeper = new DeletedRegionSweeper(context)
    this.#heartbeat = new StoreHeartbeat({
      clock,
      intervalMs: options.settings?.heartbeatIntervalMs ?? 1_000,
      maxBackOffMs: 5_000,
      reportRegionMultiple: 5,
      regionIds: () => this.#regionsToReport().map(({ id }) => id),
      send: (scope, signal) => this.#sendHeartbeat(scope, signal),
      receiver: () => coordinators.leaderAddress,
      onWarning,
    })
    const forget = (regionId: number): void => {
      this.#requests.forget(regionId)
      this.#supervisor.forget(regionId)
      this.#onReplicaChanged(regionId)
      this.#reclaimAtMs = clock.monotonicMs() + RECLAIM_AGAIN_MS
    }
    const isLost = async (regionId: number, incarnation: number) =>
      (await this.#lostReplicas?.has(regionId, incarnation)) ?? false
    const sendDueReport = () => void this.#heartbeat.sendDue()
    const parts = {
      requests: this.#requests,
      scans: this.#scans,
      elections: this.#elections,
      forget,
      isLost,
      sendDueReport,
    }
    this.controller = new RegionController({ ...context, ...parts }, probe)
    this.#supervisor = new ReplicaSupervisor(context, this.controller, (regionId) => {
      this.#elections.begin(regionId)
      report(regionId)
    })
    this.#finisher = new RegionChangeFinisher(context, this.controller, this.#elections, onFailed)
    this.#lostReplicas = stores && new LostReplicas(context, stores, this.controller, onFailed)
  }

  get regions(): StoreReplicas {
    return this.meta.regions
  }

  /** How often the store reports to the coordinators, and when it last did. */
  get reports(): Pick<StoreHeartbeat, 'intervalMs' | 'ageMs'> {
    return this.#heartbeat
  }

  /** Whether the coordinators have accepted no heartbeat for `limitMs`, or a write has just got no timestamp. */
  missesContact(limitMs: number): boolean {
    return this.#heartbeat.unansweredMs > limitMs || this.#timestamps.hasRefusedRecently
  }

  /** Whether the store's replica of a region was wiped or restored, and has not rejoined. It is undefined while that is unknown. */
  hasForgotten(regionId: number): boolean | undefined {
    return this.#lostReplicas?.hasForgotten(regionId)
  }

  /** Returns the ids of the regions in an engine without Raft. This store leads them. */
  regionsWithoutRaft(): ReadonlySet<number> {
    const nonRaftRegions = this.meta.list().filter((region) => this.storage.leadsAlone(region))
    return new Set(nonRaftRegions.map(({ id }) => id))
  }

  /** Returns the raw engine of the region with this key; the store's own if no region here has the key. */
  rawEngineOfKey(key: Uint8Array): RawEngine {
    const region = this.meta.list().find(({ range }) => !isPlaceholderRange(range) && rangeContains(range, key))
    return region === undefined ? this.options.rawEngine : this.storage.rawEngineOf(region)
  }

  /** Reads a row for the diagram. Returns undefined if the region lacks the key, or has an added Engine, whose caches a read would change. */
  async readRow(regionId: number, key: Uint8Array): Promise<StoredRow | undefined> {
    const region = this.meta.list().find(({ id }) => id === regionId)
    if (region === undefined || region.addedEngine !== undefined || !rangeContains(region.range, key)) return undefined
    return readStoredRow(this.storage, region, key)
  }

  /** Registers the store's services on its ports. Call it once. Until the node has started, they return EREGION_UNAVAILABLE. */
  registerServices(ports: StorePorts): void {
    const { meta, storage, controller, metrics, garbage } = this
    const { env, rawEngine, probe = noProbe } = this.options
    const { clock } = env
    const context = {
      clock,
      meta,
      regions: meta,
      server: meta.server,
      storage,
      controller,
      metrics,
      garbage,
      consistency: this.consistency,
      rawEngine,
      probe,
      faults: this.options.faults,
      onDataError: this.options.onDataError,
      hasLostKeys: this.options.hasLostKeys,
      requests: this.#requests,
      reads: new ReadThrottle(clock),
      scans: this.#scans,
      streams: this.#streams,
      lockWaits: this.lockWaits,
      slowRequests: this.slowRequests,
      stalls: this.options.stalls,
      hasUserEngine: this.options.hasUserEngine,
      report: this.#reporter,
      timestamps: this.#timestamps,
      settings: { ...defaultServiceSettings },
    }
    registerStoreServices(ports, this.#guard, context)
  }

  /**
   * Starts the node. If a region fails to start, `onFailure` is called and the others are served.
   *
   * @throws SandboxError RAFT_LOG_DAMAGED (see `withRestoreCheck`), STORE_RECORD_DAMAGED, ENGINE_*,
   * CANCELLED if the node is stopped meanwhile
   */
  start(): Promise<void> {
    this.#startPromise ??= this.#startParts()
    return this.#startPromise
  }

  /** Stops the node after answering requests in flight. Can be called twice. @throws SandboxError of an engine */
  stop(): Promise<void> {
    this.#stopPromise ??= this.#stopParts()
    return this.#stopPromise
  }

  /** Stops asking other stores whether they can restore a damaged log, so that a pending start fails at once. */
  endWaitingCalls(): void {
    this.#restoreCheckController.abort()
  }

  /** Simulates a crash: the node stops without responding to any request. {@link stop} resolves when the engines are closed. */
  silence(): void {
    this.#guard.set('silent')
    // The caller of stop() gets the error.
    this.stop().catch(() => undefined)
  }

  async #startParts(): Promise<void> {
    const { controller, meta } = this
    await meta.load()
    await this.consistency.differences.load()
    await controller.load()
    this.#checkNotStopped()
    await this.#finisher.resume().catch(async (thrown: unknown) => {
      if (!SandboxError.is(thrown, 'RAFT_LOG_DAMAGED')) throw thrown
      const store = { ...this.options, hasRegions: this.regions.list().length > 0 }
      throw await withRestoreCheck(thrown, store, this.#restoreCheckController.signal)
    })
    await this.#lostReplicas?.load()
    const startedReplicas = await this.#supervisor.startAll()
    this.#finisher.markStarted()
    this.#checkNotStopped()
    const lossDiscovery = this.#lostReplicas?.start()
    this.#guard.set('open')
    for (const { id } of startedReplicas) this.#elections.begin(id)
    controller.resume()
    // The coordinators may not have recorded these deletions.
    for (const regionId of meta.regions.deletedIds) this.#heartbeat.report(regionId)
    // The first heartbeat registers the store, which then gets new regions. They must not count as lost.
    void Promise.resolve(lossDiscovery).then(() => {
      this.#heartbeat.start()
    })
    this.#regionStats.start()
    this.garbage.start(this.options.settings?.gcIntervalMs)
    this.#periodicChecks.start(this.options.settings?.consistencyCheckMs)
    if (this.options.settings?.mayMissRestores === true) this.#periodicChecks.checkAllOnce()
    this.#reclaimUnusedSpace()
  }

  /** Updates the consistency checks after a replica has changed its keys or peers, or was removed. */
  #onReplicaChanged(regionId: number): void {
    this.#periodicChecks.markChanged(regionId)
    this.consistency.differences.prune().then(
      (regionIds) => {
        for (const id of regionIds) this.#periodicChecks.recheck(id)
      },
      () => {
        // The engine has reported the error to its node, or is closed.
      },
    )
  }

  /** The first compaction after a replica's removal kept the data that open iterators and snapshots still saw. */
  #reclaimAgain(): void {
    const { rawEngine } = this.options
    this.#reclaimAtMs = Infinity
    this.#reclaimUnusedSpace()
    if (rawEngine.supports.nativeDeleteRange) return
    // LevelDB iterates to delete a range, and removes the files of closed iterators only with its next flush.
    rawEngine.flush().catch(() => {
      // The engine has reported the error to its node, or is closed.
    })
  }

  #reclaimUnusedSpace(): void {
    const { rawEngine } = this.options
    const used = this.meta.regions.all().flatMap(({ range }) => (isPlaceholderRange(range) ? [] : encodeRange(range)))
    new SpaceReclaimer(rawEngine).noteUnusedOutside(used, dataFamilies(rawEngine))
  }

  async #stopParts(): Promise<void> {
    this.#guard.set('stopped')
    const parts = [this.#heartbeat, this.#regionStats, this.garbage, this.#lostReplicas, this.controller]
    for (const part of [...parts, this.#elections, this.#supervisor, this.#periodicChecks, this.consistency])
      part?.stop()
    this.#timestamps.close()
    try {
      // Close the storage even if closing the scans or streams fails.
      await Promise.all([this.#scans.close(), this.#streams.close()]).finally(() => this.storage.close())
    } finally {
      // The caller of start() gets the error.
      await this.#startPromise?.catch(() => undefined)
      await Promise.all([...parts, this.meta.regions].map(async (part) => part?.idle()))
    }
  }

  #checkNotStopped(): void {
    if (this.#stopPromise === undefined) return
    throw new SandboxError('CANCELLED', text('clusterErrors.stoppedAtStart', { node: `Store ${this.options.storeId}` }))
  }

  /** Returns the regions in reporting order. Those that this store leads come first, because clients need to know the leaders. */
  #regionsToReport(): readonly Replica[] {
    const isLedHere = ({ leaderStoreId }: { readonly leaderStoreId: number }) => leaderStoreId === this.options.storeId
    const allRegions = this.meta.list()
    return [...allRegions.filter(isLedHere), ...allRegions.filter((region) => !isLedHere(region))]
  }

  async #sendHeartbeat(scope: ReportScope, signal: AbortSignal): Promise<void> {
    const { coordinators, diskHangs, onWarning } = this.options
    // Without heartbeats, the coordinators give this store no new replicas or leaders.
    if (diskHangs?.() === true) throw new SandboxError('NODE_WRONG_STATE', text('dataErrors.diskHangs'))
    this.#regionStats.refreshGrown()
    if (this.options.env.clock.monotonicMs() >= this.#reclaimAtMs) this.#reclaimAgain()
    const request = this.#reporter.buildHeartbeat(scope, await this.#readHostMetrics(), this.controller.commands)
    const response = await coordinators
      .call(CoordinatorService.method.storeHeartbeat, request, { signal })
      .catch((thrown: unknown) => {
        if (errnoOf(thrown) === Errno.ESTORE_IN_USE)
          this.options.onFailure(new SandboxError('NODE_ID_IN_USE', SandboxError.from(thrown).fullText))
        throw thrown
      })
    if (signal.aborted) return
    this.meta.server.update(response.storemap, response.clusterState)
    for (const regionId of response.sandbox?.regionIds ?? []) this.#heartbeat.report(Number(regionId))
    this.controller.failures.sendAll()
    if (typeof scope === 'object') this.#deletedSweeper.markReported(scope)
    await this.#deletedSweeper.sweep().catch((thrown: unknown) => {
      // The heartbeat itself succeeded.
      onWarning(SandboxError.from(thrown))
    })
  }
}

interface RegionEventHandlers extends Pick<StoreNodeOptions, 'addedEngines'> {
  readonly report: (regionId: number) => void
  readonly onChanged: NonNullable<EngineListener['regionsChanged']>
  readonly onFailed: (regionId: number, error: SandboxError) => void
}

/** Creates the engine listener that records each region's leader, and reports new leaders and failures to the coordinators. */
function reportRegionEvents(
  { server, regions }: StoreMetaManager,
  { report, onChanged, onFailed, addedEngines }: RegionEventHandlers,
): EngineListener {
  return {
    leaderStarted(regionId) {
      addedEngines?.reportLeadership(regionId, true)
      regions.setLeader(regionId, server.storeId)
      report(regionId)
    },
    leaderStopped(regionId) {
      addedEngines?.reportLeadership(regionId, false)
      if (regions.find(regionId)?.leaderStoreId === server.storeId) regions.setLeader(regionId, 0)
    },
    leaderChanged(regionId, leaderStoreId) {
      regions.setLeader(regionId, leaderStoreId)
    },
    regionsChanged: onChanged,
    failed(regionId, error) {
      report(regionId)
      onFailed(regionId, SandboxError.from(error))
    },
  }
}
