import type { ActiveDiskFault, DiskFaultRule, Survival } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { printableLine } from '#base/strings/visible-text'
import type { ClusterNodeState } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { jobs } from '#database/coordinator/meta/meta-table'
import { nodeOfMember } from '#database/model/member-id'
import type { Message } from '#database/raft/core/model/message'
import type { NodeId } from '#database/raft/core/model/node-id'
import { canBeTornTail } from '#database/raft/log/log-damage'
import { CoordinatorChannel } from '#database/rpc/coordinator-channel'
import { text } from '#locales/tools/lab-text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import type { Fate } from '../application/call-gates'
import { Accidents } from './accidents'
import { messageFates, typedValuesOf, type Action, type ActionHandlers, type FinalAccident } from './actions'
import type { ClusterMonitor } from './checks/cluster-monitor'
import { EagerClient } from './clients/eager-client'
import { requestHandlers } from './clients/request-handlers'
import type { Workload } from './clients/workload'
import type { MessageFault } from './fault-injecting-transport'
import { MAX_CLOCK_DRIFT } from './invariants/lease-checker'
import { messageKind } from './message-kind'
import { changeSettings, type NetworkSettings } from './run-settings'
import type { SimulatedCluster } from './simulated-cluster'

const skippedError = () => new SandboxError('NODE_WRONG_STATE', text('labErrors.skipped'))

const linkKey = (from: NodeId, to: NodeId, regionId: number) => [from, to, regionId].join(' ')

/** The names of the coordinators' jobs that change a region. */
const REGION_CHANGE_JOBS: ReadonlySet<string> = new Set(['SplitRegion', 'MergeRegion', 'ChangePeerRegion'])

/** Performs actions on a simulated cluster. An action that is impossible at the moment does nothing. */
export class ActionRunner {
  /** The nodes whose disk had a fault in this run, so that they may fail. */
  readonly faultyDisks = new Set<NodeId>()
  /** The nodes with a damaged log. Such a node cannot start until the other stores have all its data. */
  readonly damagedLogs = new Set<NodeId>()
  /** The extra delay with which each node applies entries. */
  readonly applyDelaysMs = new Map<NodeId, number>()
  /** The longest delay of a read on each node. */
  readonly readDelaysMs = new Map<NodeId, number>()
  /** Whether the final checks begin while the faults last. */
  keepsFaults = false
  /** The accident that follows the final checks, if any. */
  finalAccident: FinalAccident | undefined
  readonly accidents: Accidents
  /** The most that any wall clock has been ahead. */
  maxClockAheadMs = 0
  network: NetworkSettings
  readonly #healthyNetwork: NetworkSettings
  readonly #cluster: SimulatedCluster
  readonly #monitor: ClusterMonitor
  readonly #workload: Workload
  readonly #onError: (thrown: unknown) => void
  readonly #plannedMessageFaults = new Map<string, MessageFault>()
  /** For each node, the pause that begins after its next message of a kind. */
  readonly #plannedPauses = new Map<NodeId, { readonly kind: string; readonly ms: number }>()
  /** The nodes of all starts that have not ended. A node counts as down until the host has examined its folder. */
  readonly #startingIds: NodeId[] = []
  readonly #hangingDisks = new Set<NodeId>()
  readonly #diskFaults = new Map<NodeId, ActiveDiskFault[]>()

  readonly #handlers: ActionHandlers

  constructor(parts: {
    readonly cluster: SimulatedCluster
    readonly watch: ClusterMonitor
    readonly workload: Workload
    readonly network: NetworkSettings
    /** Receives the errors of work that continues after its action. */
    readonly onError: (thrown: unknown) => void
  }) {
    this.#cluster = parts.cluster
    this.#monitor = parts.watch
    this.#workload = parts.workload
    this.network = parts.network
    this.accidents = new Accidents(parts.cluster, parts.watch)
    this.#onError = parts.onError
    this.#handlers = { ...requestHandlers(parts.workload), ...this.#faultHandlers(), ...this.#applicationHandlers() }
    this.#monitor.onSent = this.#onMessageSent
    this.#healthyNetwork = { ...parts.network, loss: 0, duplicate: 0, reorder: 0 }
  }

  /** Performs an action. Returns the response to a client's request, or a SandboxError if the action failed. */
  async perform(action: Action): Promise<unknown> {
    // The form determines the types of the arguments, but TypeScript cannot relate the two here.
    const handler = this.#handlers[action.form] as (...values: ReadonlyArray<string | number>) => unknown
    try {
      return await handler(...typedValuesOf(action))
    } catch (thrown) {
      // Failures are expected, as when a node is already down. Only INTERNAL and foreign errors are defects.
      if (!SandboxError.is(thrown) || thrown.code === 'INTERNAL') throw thrown
      return thrown
    }
  }

  /** Ends all faults and starts all nodes, except that the `outsiders` and their disconnected links stay as they are. */
  async repair(outsiders: ReadonlySet<NodeId> = new Set()): Promise<void> {
    const host = this.#host
    const repairedNodes = () => host.nodes().filter(({ nodeId }) => !outsiders.has(nodeId))
    this.#endDelaysAndPlans()
    // Kill nodes with a hanging disk first: while a node waits for its disk, nothing else can be changed.
    for (const nodeId of this.#hangingDisks) if (!outsiders.has(nodeId)) await host.killNode(nodeId)
    const innerLinks = host.faults.cutLinks.filter(({ from, to }) => !outsiders.has(from) && !outsiders.has(to))
    if (outsiders.size === 0) await host.faults.reconnectAll()
    else await Promise.all(innerLinks.map(({ from, to }) => host.faults.reconnectLink(from, to, 'one-way')))
    for (const { nodeId, state } of repairedNodes()) {
      this.#repairDisk(nodeId)
      this.#cluster.machine(nodeId).disk.crashAt(undefined)
      if (state === 'paused') await host.resumeNode(nodeId)
    }
    await Promise.all(repairedNodes().map(({ nodeId }) => this.#restart(nodeId)))
  }

  /** Ends the faults that only slow the cluster down, or are yet to come. Stopped nodes, hanging disks and disconnected links remain. */
  endPassingFaults(): void {
    const { faults } = this.#host
    this.#endDelaysAndPlans()
    // A node that is starting on a hanging disk would never confirm the change.
    for (const { from, to } of faults.delayedLinks) faults.delayLink(from, to, 0, 'one-way').catch(this.#onError)
    for (const { nodeId, name } of this.#host.nodes()) {
      const hangs = this.#hangingDisks.has(nodeId)
      this.#repairDisk(nodeId)
      this.#cluster.machine(nodeId).disk.crashAt(undefined)
      if (hangs) void this.#breakDisk(name, { fault: { kind: 'hang' } })
    }
  }

  /** Returns the nodes with a fault: first those that are down or have a bad disk, then by their disconnected links. */
  faultyNodes(): readonly NodeId[] {
    const { cutLinks } = this.#host.faults
    const weighted = this.#host.nodes().map(({ nodeId, state }) => {
      const isBroken = state !== 'running' || this.#hangingDisks.has(nodeId)
      const ownLinks = cutLinks.filter(({ from, to }) => from === nodeId || to === nodeId)
      return { nodeId, weight: isBroken ? cutLinks.length + 1 : ownLinks.length }
    })
    weighted.sort((left, right) => right.weight - left.weight)
    return weighted.flatMap(({ nodeId, weight }) => (weight > 0 ? nodeId : []))
  }

  #endDelaysAndPlans(): void {
    this.#setNetwork(this.#healthyNetwork)
    this.applyDelaysMs.clear()
    this.readDelaysMs.clear()
    this.#plannedMessageFaults.clear()
    this.#plannedPauses.clear()
    this.#workload.clients.resumeAll()
  }

  /** Returns and removes the fault that is planned for the next message on a link. */
  takeMessageFault(from: NodeId, to: NodeId, regionId: number): MessageFault | undefined {
    if (this.#plannedMessageFaults.size === 0) return undefined
    const link = linkKey(from, to, regionId)
    const fault = this.#plannedMessageFaults.get(link)
    this.#plannedMessageFaults.delete(link)
    return fault
  }

  /** Resolves a name such as `store-1` or `leader of users/42` to a node, if there is such a node now. */
  resolveNode(name: string): NodeId | undefined {
    const [, path] = /^leader of (.+)$/s.exec(name) ?? []
    if (path === undefined) return this.#host.nodes().find((node) => node.name === name)?.nodeId
    const regionId = this.#workload.regionIdOf(path)
    return regionId === undefined ? undefined : this.#monitor.leaderOf(regionId)
  }

  #faultHandlers() {
    return {
      'kill NODE': (name) => this.#withNodes([name], (nodeId) => this.#host.killNode(nodeId)),
      'power-loss NODE': (name) => this.#withNodes([name], (nodeId) => this.#cluster.losePower(nodeId)),
      'power-loss NODE keeps SURVIVAL': (name, survival) =>
        this.#withNodes([name], (nodeId) => {
          const survivalRule = survival as Survival
          return this.#cluster.losePower(nodeId, { writes: survivalRule, names: survivalRule })
        }),
      'power-loss NODE in COUNT writes': (name, count) =>
        this.#withNodes([name], (nodeId) => {
          const nodeName = this.#host.nodes().find((node) => node.nodeId === nodeId)?.name ?? ''
          this.#cluster.losePowerIn(nodeId, count, () => {
            void this.perform({ form: 'kill NODE', values: [nodeName] })
          })
        }),
      'lose-disk NODE': (name) => this.#withNodes([name], (nodeId) => this.#loseDisk(nodeId)),
      'damage-log NODE': (name) => this.#withNodes([name], (nodeId) => this.#damageLog(nodeId)),
      'back-up NODE': (name) => this.#withNodes([name], (nodeId) => this.accidents.backUp(nodeId)),
      'restore NODE': (name) =>
        this.#withNodes([name], async (nodeId) => {
          if (!(await this.accidents.restore(nodeId))) throw skippedError()
        }),
      'other-cluster NODE': (name) =>
        this.#withNodes([name], async (nodeId) => {
          await this.#host.killNode(nodeId)
          await this.accidents.startOtherCluster(
            nodeId,
            () => !this.#startingIds.includes(nodeId) && this.#stateOf(nodeId) === 'killed',
          )
        }),
      'start NODE': (name) =>
        this.#withNodes([name], (nodeId) =>
          // Skip a starting node: a store with a damaged log waits for the others, and its starts would queue up.
          this.#stateOf(nodeId) === 'starting' ? undefined : this.#restart(nodeId),
        ),
      'stop NODE': (name) => this.#withNodes([name], (nodeId) => this.#host.stopNode(nodeId)),
      'add-store': () => this.#host.addStore(),
      'remove-store NODE': (name) => this.#withNodes([name], (nodeId) => this.#host.removeStore(nodeId)),
      'pause NODE': (name) => this.#withNodes([name], (nodeId) => this.#pause(nodeId)),
      'pause NODE after MESSAGE for MS': (name, kind, ms) =>
        this.#withNodes([name], (nodeId) => {
          this.#plannedPauses.set(nodeId, { kind, ms })
        }),
      'suspend NODE': (name) =>
        this.#withNodes([name], async (nodeId) => {
          await this.#pause(nodeId)
          this.#cluster.machine(nodeId).clock.suspend()
        }),
      'resume NODE': (name) => this.#withNodes([name], (nodeId) => this.#host.resumeNode(nodeId)),
      'disconnect NODE': (name) => this.#withNodes([name], (nodeId) => this.#host.isolateNode(nodeId)),
      'disconnect NODE from NODE': (name, otherNode) =>
        this.#withNodes([name, otherNode], (from, to) => this.#host.faults.disconnectLink(from, to)),
      'disconnect NODE to NODE': (name, otherNode) =>
        this.#withNodes([name, otherNode], (from, to) => this.#host.faults.disconnectLink(from, to, 'one-way')),
      'delay NODE to NODE MS': (name, otherNode, ms) =>
        this.#withNodes([name, otherNode], (from, to) => this.#host.faults.delayLink(from, to, ms, 'one-way')),
      'message NODE to NODE of REGION FATE': (name, otherNode, regionId, fault) =>
        this.#withNodes([name, otherNode], (from, to) => {
          this.#plannedMessageFaults.set(linkKey(from, to, regionId), messageFates[fault as keyof typeof messageFates])
        }),
      reconnect: () => this.#host.faults.reconnectAll(),
      'network SETTING SETTING? SETTING? SETTING?': (...settings) => {
        this.#setNetwork(
          changeSettings(
            this.#healthyNetwork,
            settings.filter((setting) => setting !== undefined),
          ),
        )
      },
      'disk NODE slow MS': (name, ms) => this.#breakDisk(name, { fault: { kind: 'delay', delayMs: ms } }),
      'disk NODE fail COUNT': (name, count) =>
        this.#breakDisk(name, { operations: ['sync', 'write'], count, fault: { kind: 'fail' } }),
      'disk NODE hang': (name) => this.#breakDisk(name, { fault: { kind: 'hang' } }),
      'disk NODE sound': (name) =>
        this.#withNodes([name], (nodeId) => {
          this.#repairDisk(nodeId)
        }),
      'slow-apply NODE MS': (name, ms) =>
        this.#withNodes([name], (nodeId) => {
          this.applyDelaysMs.set(nodeId, ms)
        }),
      'slow-reads NODE MS': (name, ms) =>
        this.#withNodes([name], (nodeId) => {
          this.readDelaysMs.set(nodeId, ms)
        }),
      'clock NODE RATE': (name, rate) =>
        this.#withNodes([name], (nodeId) => {
          const machine = this.#cluster.machine(nodeId)
          // Leases cannot hold with this much drift. Skip their checks, so that the run shows the resulting harm.
          if (Math.abs(rate - 1) > MAX_CLOCK_DRIFT) this.#monitor.ignoredChecks.add('one-lease').add('current-reads')
          machine.setClockOptions({ ...machine.clockOptions, rate })
          if (machine.isRunning) machine.clock.setRate(rate)
        }),
      'clock NODE ahead MS': (name, ms) =>
        this.#withNodes([name], (nodeId) => {
          const machine = this.#cluster.machine(nodeId)
          this.maxClockAheadMs = Math.max(this.maxClockAheadMs, ms)
          machine.setClockOptions({ ...machine.clockOptions, wallOffsetMs: ms })
          if (machine.isRunning) machine.clock.setWallOffset(ms)
        }),
      'reseed WORD': (seed) => {
        this.#cluster.reseed(seed)
      },
      'snapshot NODE': (name) =>
        this.#insideNode([name], (nodeId) =>
          Promise.all(
            [...(this.#monitor.nodes.get(nodeId)?.raftManager.nodes ?? [])].map((node) => node.saveSnapshot()),
          ),
        ),
      'transfer KEY to NODE': (path, name) =>
        this.#insideNode([`leader of ${path}`, name], (from, to) => {
          const manager = this.#monitor.nodes.get(from)?.raftManager
          return manager?.find(this.#workload.regionIdOf(path) ?? -1)?.transferLeadership(to)
        }),
      'transfer KEY': (path) =>
        this.#insideNode([`leader of ${path}`], (from) => {
          const member = this.#monitor.nodes.get(from)?.raftManager.find(this.#workload.regionIdOf(path) ?? -1)
          const otherNode = member?.membership.voters.find((id) => nodeOfMember(id) !== from)
          return otherNode === undefined ? undefined : member?.transferLeadership(otherNode)
        }),
      'move KEY to NODE': (path, name) => this.#withNodes([name], (storeId) => this.#workload.move(path, storeId)),
      'cancel-changes': () => this.#cancelRegionJobs(),
      schedulers: () => this.#workload.turnSchedulersOn(),
      'eager-client': () => {
        const client = new EagerClient(this.#cluster, this.#monitor, this.#workload.keyValues)
        this.#monitor.onRegionChange = (regionId, nodeId) => {
          // Defer the probe to an event of its own, because the node is still in the middle of the change.
          this.#cluster.env.clock.setTimer(0, () => {
            client.probe(regionId, nodeId).catch(this.#onError)
          })
        }
      },
      'keep-faults': () => {
        this.keepsFaults = true
      },
      'final-accident ACCIDENT': (accident) => {
        this.finalAccident = accident as FinalAccident
      },
      finish: () => undefined,
    } satisfies Partial<ActionHandlers>
  }

  #applicationHandlers() {
    const { application } = this.#workload
    const hit = (name: string, moment: 'request' | 'answer', fate: Fate) => {
      const nodeId = this.resolveNode(name)
      return application.hit(
        this.#host.nodes().find((node) => node.nodeId === nodeId)?.serverAddress ?? '',
        moment,
        fate,
      )
    }
    const beforeAnswering = (form: 'kill NODE' | 'power-loss NODE') => async (name: string) => {
      const fault = hit(name, 'answer', 'lost')
      return (await this.perform({ form, values: [name] })) ?? fault
    }
    return {
      'connect MS': (ms) => application.connect(ms),
      'call SITE TARGET METHOD ARGUMENTS': (site, target, method, args) =>
        application.call({ site, target, method, args }),
      'fail DIGEST TEXT': (digest, reason) => {
        if (digest !== application.digest) throw skippedError()
        this.#monitor.report(
          'application',
          text('application.failed', { reason: printableLine(reason) }),
          0,
          application.lastRegionId,
        )
      },
      'lose-answer NODE': (name) => hit(name, 'answer', 'cut-off'),
      'delay-answer NODE MS': (name, ms) => hit(name, 'answer', ms),
      'delay-request NODE MS': (name, ms) => hit(name, 'request', ms),
      'kill NODE before answering': beforeAnswering('kill NODE'),
      'power-loss NODE before answering': beforeAnswering('power-loss NODE'),
    } satisfies Partial<ActionHandlers>
  }

  readonly #onMessageSent = (from: NodeId, message: Message): void => {
    const pause = this.#plannedPauses.get(from)
    if (pause === undefined || messageKind(message) !== pause.kind) return
    const { clock } = this.#cluster.env
    const name = this.#host.nodes().find(({ nodeId }) => nodeId === from)?.name ?? ''
    const performOnSender = (form: 'pause NODE' | 'resume NODE') => {
      this.perform({ form, values: [name] }).catch(this.#onError)
    }
    // Defer the pause, because the message only leaves the node at the end of this turn of the event loop.
    clock.setTimer(0, () => {
      // An earlier message has already triggered this pause, or a repair has cancelled it.
      if (this.#plannedPauses.get(from) !== pause) return
      this.#plannedPauses.delete(from)
      performOnSender('pause NODE')
      clock.setTimer(pause.ms, () => {
        performOnSender('resume NODE')
      })
    })
  }

  get #host(): ClusterHost {
    return this.#cluster.host
  }

  /** Wipes a node's disk, unless that is unsafe: after one lost disk, another may hold the only copy of an entry. */
  async #loseDisk(nodeId: NodeId): Promise<void> {
    if (!this.#monitor.mayLoseDisk(nodeId)) throw skippedError()
    await this.#cluster.loseDisk(nodeId)
    this.#monitor.diskLost(nodeId)
  }

  /** Pauses a running node. It skips one that is starting, whose pause might only take effect after the repair. */
  async #pause(nodeId: NodeId): Promise<void> {
    if (this.#stateOf(nodeId) !== 'running') throw skippedError()
    await this.#host.pauseNode(nodeId)
  }

  #stateOf(nodeId: NodeId): ClusterNodeState | undefined {
    return this.#host.nodes().find((node) => node.nodeId === nodeId)?.state
  }

  /** Kills a store and corrupts its Raft log. It then recovers from the other stores, as after losing its disk. */
  async #damageLog(nodeId: NodeId): Promise<void> {
    await this.#host.killNode(nodeId)
    const { disk } = this.#cluster.machine(nodeId)
    const logFiles = [...disk.visibleFiles()].filter(([path]) => /\/store-\d+\/raft\/log_\d+$/.test(path))
    const [[path, bytes] = []] = logFiles.sort(([left], [right]) => (left < right ? -1 : 1))
    // Another action may have restarted the node meanwhile.
    const isDown = this.#stateOf(nodeId) === 'killed'
    if (path === undefined || bytes === undefined || !isDown || !this.#monitor.mayLoseDisk(nodeId)) throw skippedError()
    // Skip a log in which the damage would be mistaken for a torn write after a power loss.
    if (canBeTornTail(bytes, 0, undefined)) throw skippedError()
    disk.damage(path, { position: 8, length: 4 })
    this.damagedLogs.add(nodeId)
    this.#monitor.diskLost(nodeId)
  }

  /** Starts a node. One with a faulty disk is killed first, because a graceful stop might hang. */
  async #restart(nodeId: NodeId): Promise<void> {
    const host = this.#host
    // The host looks at the disk before a start, and would wait for ever.
    if (this.#hangingDisks.has(nodeId)) return
    if (this.faultyDisks.has(nodeId)) await host.killNode(nodeId)
    // A fault that is still active may make the restarted node fail too.
    if (!this.#diskFaults.has(nodeId)) this.faultyDisks.delete(nodeId)
    this.accidents.stopOtherCluster(nodeId)
    this.#startingIds.push(nodeId)
    await host.startNode(nodeId).finally(() => this.#startingIds.splice(this.#startingIds.indexOf(nodeId), 1))
    this.damagedLogs.delete(nodeId)
  }

  async #cancelRegionJobs(): Promise<void> {
    const openJobs = this.#monitor.metadata?.state.list(jobs).filter(({ name }) => REGION_CHANGE_JOBS.has(name)) ?? []
    const { coordinators: addresses } = this.#host.addresses()
    const channel = new CoordinatorChannel({
      ...this.#cluster.env,
      channels: this.#cluster.createChannels(),
      addresses,
    })
    // Some jobs cannot be cancelled, so errors are ignored.
    await Promise.allSettled(
      openJobs.map(({ id }) => channel.call(CoordinatorService.method.cleanJobList, { jobId: BigInt(id) })),
    )
  }

  /** Resolves node names, and calls `work` if they are distinct nodes. Returns an error if one does not exist now. */
  async #withNodes(
    names: readonly string[],
    work: (...nodeIds: NodeId[]) => unknown,
  ): Promise<SandboxError | undefined> {
    const resolvedIds = names.map((name) => this.resolveNode(name))
    const missing = names[resolvedIds.indexOf(undefined)]
    if (missing !== undefined) return new SandboxError('NODE_NOT_FOUND', text('labErrors.noNodeNow', { node: missing }))
    const nodeIds = resolvedIds.filter((nodeId) => nodeId !== undefined)
    if (new Set(nodeIds).size === names.length) await work(...nodeIds)
    return undefined
  }

  /** Works like `#withNodes`, for work inside the first node. It also ends if that node is killed, because its promises then never settle. */
  #insideNode(names: readonly string[], work: (...nodeIds: NodeId[]) => unknown): Promise<SandboxError | undefined> {
    return this.#withNodes(names, async (...nodeIds) => {
      let unsubscribe: (() => void) | undefined
      const killed = new Promise<void>((resolve) => {
        unsubscribe = this.#host.subscribe((event) => {
          if (event.kind === 'node' && event.node.nodeId === nodeIds[0] && event.node.state === 'killed') resolve()
        })
      })
      try {
        await Promise.race([work(...nodeIds), killed])
      } finally {
        unsubscribe?.()
      }
    })
  }

  #setNetwork(network: NetworkSettings): void {
    this.network = network
    this.#cluster.setLatency(network.delay, network.reorder)
  }

  #breakDisk(name: string, rule: DiskFaultRule): Promise<SandboxError | undefined> {
    return this.#withNodes([name], (nodeId = 0) => {
      this.faultyDisks.add(nodeId)
      if (rule.fault.kind === 'hang') this.#hangingDisks.add(nodeId)
      const fault = this.#cluster.machine(nodeId).disk.faults.add(rule)
      this.#diskFaults.set(nodeId, [...(this.#diskFaults.get(nodeId) ?? []), fault])
    })
  }

  #repairDisk(nodeId: NodeId): void {
    for (const fault of this.#diskFaults.get(nodeId) ?? []) fault.remove()
    this.#diskFaults.delete(nodeId)
    // The host outlives the node, so its own hanging operations must end now.
    if (this.#hangingDisks.delete(nodeId)) this.#cluster.machine(nodeId).disk.endProcess()
  }
}
