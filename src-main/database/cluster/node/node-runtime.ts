import { makeDurableDirectory, type Env } from '#base/env'
import { SlowableDisk } from '#base/env/slowable-disk'
import { FreezableClock } from '#base/env/time/freezable-clock'
import { PausableClock } from '#base/env/time/pausable-clock'
import { PauseGate } from '#base/env/time/pause-gate'
import { StallWatch } from '#base/env/time/stall-watch'
import { WatchedDisk } from '#base/env/watched-disk'
import { SandboxError } from '#base/errors/sandbox-error'
import type { NodeLocation } from '#base/strings/host-port'
import { shortNodeName } from '#database/model/node-number'
import { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import { causalTransport } from '#database/raft/transport/causal-transport'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { checkCoordinatorIdIsFree, checkStoreIdIsFree } from '#database/rpc/duplicate-node'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { text } from '#locales/database/text'
import { ContactService } from '#proto/sandbox/contact_pb'
import { ControlService } from '#proto/sandbox/control_pb'
import { StepService as StepServiceDescription } from '#proto/sandbox/step_pb'
import { AddedEngines } from '../engines/added-engines'
import { joinDiskPath } from '../workspace/disk-path'
import { CleanupStack } from './cleanup-stack'
import { ContactWatchdog } from './contact-watchdog'
import type { LinkRule } from './containers/node-link'
import { controlHandlers } from './control-service'
import { DamageRepair, isDamage } from './damage-repair'
import { DiskWatchdog } from './disk-watchdog'
import { DivergedReplicas } from './diverged-replicas'
import { EngineJobReporter } from './engine-job-reporter'
import { EventLoopDelayMeter } from './event-loop-delay-meter'
import type { FileChecks } from './file-checks'
import { serveInspection } from './inspection/serve-inspection'
import { WatchStreams } from './inspection/watch-streams'
import { KnownFaults } from './known-faults'
import { finishMigration } from './migrate-folder'
import type { NodeConfig } from './node-config'
import type { NodeCommand } from './node-events'
import { NodeNetwork } from './node-network'
import type { NodePlatform } from './node-platform'
import { NodeProbe } from './node-probe'
import { NodeServers } from './node-servers'
import type { NodeStatus } from './node-status'
import { openNodeEngine } from './open-node-engine'
import { OutdatedFolder, prepareOutdatedFolder, storedPositionOf } from './outdated-folder'
import { createRoleNode, regionsWithoutRaft, type RoleNode } from './role-node'
import type { CreateNode, RunnableNode, NodeListener, StopOptions } from './runnable-node'
import { StepService } from './step/step-service'
import { transferLeaderships } from './transfer-leaderships'

/** Returns a factory for nodes that run on the given platform. */
export function createNodeFactory(platform: NodePlatform): CreateNode {
  return (config, links, listener) => new NodeRuntime(platform, config, links, listener)
}

interface NodeParts {
  network?: NodeNetwork
  raftManager?: RaftNodeManager
  role?: RoleNode
  addedEngines?: AddedEngines
  contactWatchdog?: ContactWatchdog
}

/** Assembles and runs one store or coordinator, with its raw engine, network, Raft groups and servers. */
export class NodeRuntime implements RunnableNode {
  /** The node's Env, whose clock stops while a debugger has paused the cluster. */
  readonly #env: Env
  readonly #disk: SlowableDisk
  readonly #diskWatchdog = new DiskWatchdog(() => void this.#handOver())
  readonly #platform: NodePlatform
  readonly #gate = new PauseGate()
  readonly #probe: NodeProbe
  readonly #stepService: StepService
  readonly #config: NodeConfig
  readonly #initialLinks: readonly LinkRule[]
  readonly #listener: NodeListener
  readonly #eventLoopMeter: EventLoopDelayMeter
  readonly #stalls: StallWatch | undefined
  readonly #cleanups = new CleanupStack()
  readonly #parts: NodeParts = {}
  readonly #watches = new WatchStreams()
  readonly #servers: NodeServers
  readonly #faults: KnownFaults
  readonly #diverged: DivergedReplicas
  readonly #repair: DamageRepair
  readonly #fileChecks: FileChecks | undefined
  #startedAtMs = 0
  #lastError: SandboxError | undefined
  #isKilled = false
  #startPromise: Promise<void> | undefined
  #stopPromise: Promise<void> | undefined

  constructor(platform: NodePlatform, config: NodeConfig, links: readonly LinkRule[], listener: NodeListener) {
    const { env } = platform
    this.#platform = platform
    const nodeClock = new FreezableClock(new PausableClock(env.clock, this.#gate))
    // The disk uses the unfrozen clock, so that it keeps working while a debugger has paused time.
    this.#disk = new SlowableDisk(env.disk, env.clock, config.diskDelayMs ?? 0)
    this.#env = { ...env, clock: nodeClock, disk: new WatchedDisk(this.#disk, this.#diskWatchdog.watch) }
    this.#probe = new NodeProbe(env, nodeClock, config, listener.onReport)
    this.#stepService = new StepService(this.#probe.lock)
    this.#config = config
    this.#initialLinks = links
    this.#eventLoopMeter = new EventLoopDelayMeter(env.clock)
    const reportStall = (durationMs: number) => this.#probe.events.reportNow({ kind: 'stall', durationMs })
    this.#stalls = platform.watchesStalls === true ? new StallWatch(nodeClock, reportStall) : undefined
    this.#listener = {
      onFailure: (error) => {
        this.#gate.runOrQueue(() => {
          if (this.#stopPromise !== undefined) return
          this.#lastError = error
          this.#faults.failure = error
          listener.onFailure(error)
          this.#repair.recordError(error)
          if (error.code === 'NODE_ID_IN_USE') listener.onShutdown()
        })
      },
      onWarning: (error) => {
        this.#gate.runOrQueue(() => {
          if (this.#isKilled) return
          this.#lastError ??= error
          this.#faults.recordError(error)
          listener.onWarning(error)
        })
      },
      onShutdown: listener.onShutdown,
      onStoreRequest: listener.onStoreRequest,
      onReport: listener.onReport,
    }
    const watchedEnv = { ...env, disk: new WatchedDisk(env.disk, this.#diskWatchdog.watch) }
    this.#faults = new KnownFaults(watchedEnv, () => this.#parts.network?.refusals)
    this.#diverged = new DivergedReplicas(this.#env.disk, config.directory, this.#listener.onWarning)
    this.#repair = new DamageRepair({
      diverged: this.#diverged,
      env: this.#env,
      config,
      faults: this.#faults,
      listener: this.#listener,
      openNetwork: () => this.#openNetwork(),
    })
    const { onWarning } = this.#listener
    this.#fileChecks = platform.checkFiles?.({
      env: watchedEnv,
      config,
      repair: this.#repair,
      cleanups: this.#cleanups,
      onWarning,
    })
    this.#servers = new NodeServers({ platform, config, gate: this.#gate, cleanups: this.#cleanups, onWarning })
  }

  /**
   * Opens the node's parts and starts serving.
   * @throws SandboxError ENGINE_*, RAFT_*, NETWORK_ADDRESS_IN_USE, NODE_ID_IN_USE, DISK_*, CANCELLED
   */
  start(): Promise<void> {
    return (this.#startPromise ??= this.#startWithRepair())
  }

  stop(options: StopOptions): Promise<void> {
    if (this.#stopPromise === undefined) {
      this.#stopPromise = this.#stopGracefully(options)
      this.#releaseAll()
    }
    return this.#stopPromise
  }

  async kill(): Promise<void> {
    if (!this.#isKilled) {
      this.#isKilled = true
      this.#silence()
      this.#stopPromise ??= this.#closeAfterKill()
      // Paused requests would keep the node from closing.
      this.#releaseAll()
    }
    // Errors from closing are ignored, because a kill may leave data unflushed.
    await this.#stopPromise?.catch(() => undefined)
  }

  pause(): void {
    if (this.#stopPromise === undefined && !this.#isKilled) this.#gate.close()
  }

  resume(): void {
    this.#gate.open()
  }

  setLink(rule: LinkRule): void {
    this.#parts.network?.setLink(rule)
  }

  slowDisk(delayMs: number): void {
    if (this.#stopPromise === undefined) this.#disk.slowDown(delayMs)
  }

  trace(command: NodeCommand): void {
    this.#probe.lock.command(command)
  }

  absorbUncaught(thrown: unknown): boolean {
    return this.#parts.addedEngines?.absorbUncaught(thrown) ?? false
  }

  status(): Promise<NodeStatus> {
    const { heapUsedBytes, externalBytes, residentBytes } = this.#env.memory()
    const groups = [...(this.#parts.raftManager?.nodes ?? [])]
    const nonRaftCount = regionsWithoutRaft(this.#parts.role).size
    return Promise.resolve({
      nodeId: this.#config.nodeId,
      role: this.#config.role,
      state: this.#stopPromise !== undefined ? 'stopping' : this.#faults.failure ? 'failed' : 'running',
      uptimeMs: this.#env.clock.monotonicMs() - this.#startedAtMs,
      regionCount: nonRaftCount + groups.filter(({ hasFailed }) => !hasFailed).length,
      leaderCount: nonRaftCount + groups.filter(({ isLeader }) => isLeader).length,
      eventLoopDelay: this.#eventLoopMeter.read(),
      memory: { heapUsedBytes, externalBytes, processResidentBytes: residentBytes ?? 0 },
      lastError: this.#lastError?.serialize(),
    })
  }

  /** Opens the node. If a store's data is damaged, it moves the data aside and opens once more, empty. */
  async #startWithRepair(): Promise<void> {
    this.#startedAtMs = this.#env.clock.monotonicMs()
    const { damage, role } = this.#config
    if (damage !== undefined) {
      await this.#repair.resume(SandboxError.deserialize(damage))
      this.#throwIfKilled()
    }
    try {
      await this.#openOrCleanUp()
    } catch (thrown) {
      const error = SandboxError.from(thrown)
      if (!isDamage(error) || role !== 'store' || this.#isKilled || this.#stopPromise !== undefined) throw thrown
      await this.#repair.setAside(error)
      await this.#openOrCleanUp()
    }
  }

  async #openOrCleanUp(): Promise<void> {
    try {
      await this.#openParts()
    } catch (thrown) {
      // Errors from the cleanup are ignored, so that the original one is reported.
      await this.#cleanups.unwind({ isOrderly: false }).catch(() => undefined)
      throw thrown
    }
  }

  async #openParts(): Promise<void> {
    const { directory, server, raft, role, nodeId, workspaceId } = this.#config
    const { disk } = this.#env

    await makeDurableDirectory(disk, directory)
    await disk.makePrivate(directory)
    const { claimFolder, openUsedIds } = this.#platform
    const formatSteps = claimFolder && (await claimFolder(disk, this.#config))
    const outdatedRecord = await prepareOutdatedFolder(disk, directory)
    const { onWarning } = this.#listener
    const diverged = this.#diverged
    await diverged.load()
    this.#cleanups.push(() => diverged.save())
    const losses = this.#fileChecks && (await this.#fileChecks.beforeOpen())
    const dataDirectory = joinDiskPath(directory, 'data')
    const { rawEngine, callLog } = await openNodeEngine({
      open: this.#platform.openRawEngine,
      env: this.#env,
      config: this.#config,
      directory: dataDirectory,
      lostRanges: losses?.lostRanges,
      watch: this.#diskWatchdog.watch,
      cleanups: this.#cleanups,
      listener: this.#listener,
    })
    rawEngine.onError((error) => {
      this.#fileChecks?.recordEngineError(error)
      this.#repair.recordError(error)
    })
    if (formatSteps !== undefined) await finishMigration(disk, this.#config, formatSteps)
    const addedEngines = this.#createAddedEngines()
    const { userModules } = this.#platform
    if (userModules !== undefined) await addedEngines.load(this.#config, userModules, this.#listener.onFailure)
    this.#throwIfKilled()

    const network = this.#openNetwork()
    this.#parts.network = network
    this.#cleanups.push(() => network.close())
    // The lock of a workspace already rules out a second process.
    if (role === 'store' && workspaceId === undefined) await checkStoreIdIsFree(network, nodeId, server)
    if (role === 'coordinator' && workspaceId === undefined)
      await checkCoordinatorIdIsFree(network.channels, nodeId, server, this.#config.coordinators)
    const raftManager = this.#createRaftManager(network, rawEngine, diverged)
    this.#parts.raftManager = raftManager
    this.#probe.follow(raftManager, this.#platform.hooks?.reportsAllReplicas)
    diverged.onAdd((regionId) => raftManager.find(regionId)?.markDiverged())
    this.#cleanups.push(() => raftManager.close())
    const outdated =
      outdatedRecord &&
      new OutdatedFolder({ disk, config: this.#config, network, raftManager, diverged, onWarning }, outdatedRecord)
    const roleNode = createRoleNode({
      env: this.#env,
      config: this.#config,
      rawEngine,
      addedEngines,
      raftManager,
      network,
      probe: this.#probe.agent,
      onWritten: (regionId) => this.#probe.rows.noteWrite(regionId),
      listener: this.#listener,
      faults: this.#faults,
      files: this.#fileChecks,
      outdated,
      diverged,
      hasLostWrites: losses?.hasLostWrites ?? false,
      hasLostKeys: losses !== undefined && losses.lostRanges.length > 0,
      diskWatchdog: this.#diskWatchdog,
      stalls: this.#stalls,
      contactFault: () => this.#parts.contactWatchdog?.fault,
      openUsedIds,
    })
    this.#parts.role = roleNode
    this.#platform.hooks?.opened({ role: roleNode, rawEngine, raftManager })
    const createPort = () => new ServiceRegistry(this.#probe.events, network.identity)
    const ports = { server: createPort(), raft: createPort() }
    roleNode.registerServices(ports)
    network.registerServices(ports.raft)
    this.#parts.contactWatchdog = new ContactWatchdog({
      clock: this.#env.clock,
      config: this.#config,
      network,
      raftManager,
      role: roleNode,
      onWarning,
    })
    ports.raft.add(ContactService, {
      ...this.#parts.contactWatchdog.handlers,
      getMemberState: async (request) => {
        const regionId = Number(request.regionId)
        const hasForgotten = roleNode.hasForgotten(regionId)
        if (hasForgotten === undefined) throw new SandboxError('NODE_WRONG_STATE', text('storeErrors.closed'))
        const { commitIndex, commitTerm } = await storedPositionOf(raftManager, regionId)
        return { nodeId, hasForgotten, commitIndex: BigInt(commitIndex), commitTerm: BigInt(commitTerm) }
      },
    })
    ports.server.add(ControlService, this.#controlHandlers())
    ports.server.addStream(StepServiceDescription.method.control, this.#stepService.handler)
    const engineJobs = new EngineJobReporter(rawEngine, (event) => this.#probe.events.report(event))
    serveInspection(ports.server, this.#watches, {
      env: this.#env,
      callLog,
      engineJobs,
      runningClock: this.#platform.env.clock,
      config: this.#config,
      rawEngine,
      raftManager,
      role: roleNode,
      eventLoopDelay: () => this.#eventLoopMeter.read(),
    })

    // Serve Raft first, because clients need its groups. It gets no grace period, because peers never end their streams.
    await this.#serve(ports.raft, raft, 0)
    this.#cleanups.push(() => roleNode.stop())
    await roleNode.start()
    this.#probe.rows.follow(roleNode)
    if (this.#fileChecks !== undefined) await this.#fileChecks.onNodeStarted(rawEngine, roleNode.regions?.list() ?? [])
    this.#throwIfKilled()
    await this.#serve(ports.server, server, this.#config.settings.stopGraceMs)
    await this.#servers.publishSecret()
    this.#eventLoopMeter.start()
    this.#stalls?.start()
    this.#cleanups.push(() => {
      // The flushes of a stop are part of that stop.
      engineJobs.stop()
      this.#eventLoopMeter.stop()
      this.#stalls?.stop()
    })
    this.#repair.onNodeStarted(network, raftManager)
  }

  #createAddedEngines(): AddedEngines {
    const addedEngines = new AddedEngines({
      clock: this.#env.clock,
      storeId: this.#config.nodeId,
      probe: this.#probe.agent,
      settings: this.#config.addedEngineSettings,
      onFailure: this.#listener.onWarning,
    })
    this.#parts.addedEngines = addedEngines
    if (this.#config.addedEngines !== undefined) this.#cleanups.push(() => addedEngines.stopWatching())
    return addedEngines
  }

  #openNetwork(): NodeNetwork {
    const { onWarning } = this.#listener
    return new NodeNetwork({
      env: this.#env,
      rpc: this.#platform.rpc,
      probe: this.#probe,
      wrapTransport: this.#platform.hooks?.transport,
      config: this.#config,
      // Links may have changed while a store with a damaged log was asking the others.
      links: this.#parts.network?.links() ?? this.#initialLinks,
      gate: this.#gate,
      onWarning,
    })
  }

  #createRaftManager({ transport }: NodeNetwork, rawEngine: RawEngine, diverged: DivergedReplicas): RaftNodeManager {
    return new RaftNodeManager({
      env: this.#env,
      transport: causalTransport(transport, this.#probe.events, this.#probe.isWatched),
      directory: this.#config.directory,
      timing: this.#config.settings.raft,
      startsWithAll: this.#config.startsWithAll ?? false,
      probe: this.#probe.agent,
      diverged,
      instrument: this.#platform.hooks?.group,
      log: this.#platform.hooks?.log,
      beforeDeletion: this.#fileChecks?.beforeLogDeletion(rawEngine),
      onTick: () => {
        this.#diskWatchdog.tick(this.#config.settings.raft.tickMs)
        transport.isSilent = this.#diskWatchdog.mustStaySilent
        if (transport.isSilent) for (const node of this.#parts.raftManager?.nodes ?? []) node.abandonRequests()
        else this.#parts.contactWatchdog?.tick()
      },
      // The owner of each Raft node knows whether the failure is final.
      onFailure: () => undefined,
      onWarning: (_regionId, error) => {
        this.#listener.onWarning(error)
      },
    })
  }

  async #serve(registry: ServiceRegistry, endpoint: NodeLocation, graceMs: number): Promise<void> {
    await this.#servers.serve(registry, endpoint, graceMs)
    this.#throwIfKilled()
  }

  #controlHandlers() {
    return controlHandlers({
      status: () => this.status(),
      setLink: (rule) => {
        this.setLink(rule)
      },
      links: () => this.#parts.network?.links() ?? [],
      shutDown: () => {
        this.#listener.onShutdown()
      },
      changeStores: (request) => this.#listener.onStoreRequest(request),
    })
  }

  async #stopGracefully({ handOver }: StopOptions): Promise<void> {
    // Closing half-opened parts would race with the start.
    if (!(await this.#waitForStart())) return
    if (handOver) await this.#handOver()
    await this.#cleanups.unwind({ isOrderly: true })
  }

  #handOver(): Promise<void> {
    const groups = this.#parts.raftManager?.nodes ?? []
    return transferLeaderships(groups, this.#env.clock, this.#config.settings.stopGraceMs)
  }

  async #closeAfterKill(): Promise<void> {
    if (await this.#waitForStart()) await this.#cleanups.unwind({ isOrderly: false })
  }

  /** Waits for a start in progress, and returns whether it succeeded, so that there is something to close. */
  async #waitForStart(): Promise<boolean> {
    try {
      await this.#startPromise
      return this.#startPromise !== undefined
    } catch {
      // The caller of {@link start} gets the error.
      return false
    }
  }

  #silence(): void {
    const { network, role, raftManager } = this.#parts
    this.#probe.events.close()
    this.#servers.closeNow()
    void network?.close()
    role?.silence()
    // Closing the other parts takes time, in which a resumed write would still reach the log. A kill ignores errors.
    for (const node of raftManager?.nodes ?? []) node.stop().catch(() => undefined)
  }

  /** Ends tracing, watches, waiting calls, pauses and delays, which would keep the node from closing. */
  #releaseAll(): void {
    this.#disk.slowDown(0)
    this.#gate.open()
    this.#watches.close()
    this.#repair.stop()
    this.#parts.role?.endWaitingCalls()
    this.#stepService.close()
    this.#probe.stopPausing()
  }

  #throwIfKilled(): void {
    if (!this.#isKilled) return
    throw new SandboxError(
      'CANCELLED',
      text('clusterErrors.stoppedAtStart', { node: shortNodeName(this.#config.name) }),
    )
  }
}
