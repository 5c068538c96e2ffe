import { bytesToHex } from '#base/bytes/hex'
import { maxOf, getOrInsert } from '#base/collections'
import type { NodeHooks, OpenNode } from '#database/cluster/node/node-platform'
import { MetaStateMachine } from '#database/coordinator/meta/meta-state-machine'
import { META_REGION_ID, regions } from '#database/coordinator/meta/meta-table'
import { memberIdOf, nodeOfMember } from '#database/model/member-id'
import { storeIdsOf } from '#database/model/region'
import { isMajority } from '#database/raft/core/model/membership'
import type { Message } from '#database/raft/core/model/message'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { RaftLogStore } from '#database/raft/log/raft-log-store'
import { unpackHeartbeats } from '#database/raft/node/heartbeat-batcher'
import { GROUP_START } from '#database/raft/node/node-recovery'
import type { RaftNodeOptions, RaftSettings } from '#database/raft/node/raft-node-options'
import type { StateMachine } from '#database/raft/node/state-machine'
import type { PeerMessage, PeerMessageHandler } from '#database/raft/transport/peer-message'
import { ModuleRawEngine } from '#database/raw-engines/module/open-module-engine'
import type { TextValue } from '#locales/text'
import { english } from '#locales/tools/text'
import type { CheckName } from '#tools/simulation/common/rules'
import { GroupMonitor } from '#tools/simulation/group-monitor'
import type { NodeRecord } from '#tools/simulation/node-record'
import type { RunTrace } from '#tools/simulation/run-trace'
import type { Violation } from '#tools/simulation/violation'
import { delayReads, type ReadControl } from '../delay-reads'
import { FaultInjectingTransport, type MessageControl } from '../fault-injecting-transport'
import { internalInvariants } from '../invariants/internal-invariants'
import { InvariantMonitor, type MonitoredNode } from '../invariants/invariant-monitor'
import type { PlantedBug } from '../planted-bugs'
import type { RunObserver } from '../run-observer'
import type { SimulatedCluster } from '../simulated-cluster'
import { isReplicated } from '../simulated-engines'
import { CaughtUpVoters } from './caught-up-voters'
import { watchConsistencyChecks } from './consistency-checks'

export interface ClusterViolation extends Violation {
  /** The region concerned, or undefined if the violation concerns no single region. */
  readonly regionId: number | undefined
}

interface NodeControl
  extends
    Omit<MessageControl, 'onSent' | 'onReceived' | 'receivers'>,
    ReadControl,
    Pick<MonitoredNode, 'durableNames'> {
  /** Returns the current extra delay with which the node applies entries. */
  readonly applyDelayMs: () => number
  /** Returns whether the node's disk is working. Only a user's raw engine needs it. */
  readonly isDiskBusy?: () => boolean
}

export interface ClusterMonitorOptions {
  /** The size of a Raft log segment; see `RunSettings`. */
  readonly segmentBytes?: number | undefined
  readonly bug?: PlantedBug | undefined
  readonly observer?: RunObserver | undefined
  readonly ignoredChecks?: readonly string[] | undefined
  /** Whether the run's tables have no Raft groups, so that each store may have the only copy of some rows. */
  readonly hasSingleReplicas?: boolean
}

/** Observes all Raft groups of a simulated cluster, and runs a group's invariant checks at each of its events. */
export class ClusterMonitor {
  onNodeEnded: ((nodeId: NodeId) => void) | undefined
  /** Called when a node begins to lead a region, or has applied a change of its key range. */
  onRegionChange: ((regionId: number, nodeId: NodeId) => void) | undefined
  /** Whether nodes that start from now on are observed. */
  isWatching = true
  readonly nodes = new Map<NodeId, OpenNode>()
  /** Called right after a node has sent a Raft message. */
  onSent: ((from: NodeId, message: Message) => void) | undefined
  /** The checks whose violations are not reported. */
  readonly ignoredChecks: Set<string>
  readonly invariants = new InvariantMonitor(
    (regionId) => this.#groups.get(regionId)?.group.history.lastIndex ?? 0,
    this.report.bind(this),
  )
  readonly #trace: RunTrace
  readonly #settings: Partial<RaftSettings>
  readonly #groups = new Map<number, GroupMonitor>()
  readonly #metadataByNode = new Map<NodeId, MetaStateMachine>()
  readonly #receivers = new Map<NodeId, PeerMessageHandler>()
  /** The newest term of a group when a member lost its disk, by region and node. */
  readonly #diskLossTerms = new Map<string, number>()
  /** The `lostBeforeTerm` of each replica that was restored after data loss, by region and node. */
  readonly #lostBeforeTerms = new Map<string, number>()
  readonly #bug: PlantedBug | undefined
  readonly #observer: RunObserver | undefined
  readonly #segmentBytes: number | undefined
  readonly #hasSingleReplicas: boolean
  /** For each running node with a user's raw engine, a function that returns whether its disk is working. */
  readonly #userDisks = new Map<NodeId, NodeControl['isDiskBusy']>()
  #violation: ClusterViolation | undefined

  /** Creates the monitor. `settings` override the Raft settings of all groups. */
  constructor(
    trace: RunTrace,
    settings: Partial<RaftSettings>,
    { segmentBytes, bug, observer, ignoredChecks = [], hasSingleReplicas = false }: ClusterMonitorOptions = {},
  ) {
    this.#trace = trace
    this.#settings = settings
    this.#bug = bug
    // Turn off the early checks, so that a planted bug runs until it does visible harm.
    const checksDisabledForBug = bug === undefined ? [] : [...internalInvariants, ...(bug.unnoticedBy ?? [])]
    this.ignoredChecks = new Set([...ignoredChecks, ...checksDisabledForBug])
    this.#observer = observer
    this.#segmentBytes = segmentBytes
    this.#hasSingleReplicas = hasSingleReplicas
  }

  /** The first violation only, because later ones may be its consequences. */
  get violation(): ClusterViolation | undefined {
    return this.#violation
  }

  /** The groups by region; {@link META_REGION_ID} is the coordinators' group. */
  get groups(): ReadonlyMap<number, GroupMonitor> {
    return this.#groups
  }

  /** The metadata of the running coordinator that has applied the most entries. */
  get metadata(): MetaStateMachine | undefined {
    let newest: MetaStateMachine | undefined
    for (const machine of this.#metadataByNode.values())
      if (newest === undefined || machine.applied.last.index > newest.applied.last.index) newest = machine
    return newest
  }

  /** Records a violation, unless its check is ignored or an earlier violation exists. */
  report(check: CheckName, description: TextValue, nodeId = 0, regionId?: number): void {
    if (this.ignoredChecks.has(check)) return
    this.#violation ??= { check, message: english(description), text: description, nodeId, regionId }
  }

  /** Returns the node that believes it leads a region, or the one in the highest term if several do. */
  leaderOf(regionId: number): NodeId | undefined {
    const leaders = [...(this.#groups.get(regionId)?.group.nodes ?? [])].filter(({ isLeader }) => isLeader)
    const [newestLeader] = leaders.sort((left, right) => right.term - left.term)
    if (newestLeader !== undefined) return nodeOfMember(newestLeader.id)
    const region = this.metadata?.state.get(regions, regionId)
    return region === undefined || isReplicated(region)
      ? undefined
      : storeIdsOf(region).find((id) => this.nodes.has(id))
  }

  /** Returns a node whose raw engine is a user's and may be waiting for the disk, in which case a read could wait, too. */
  findBusyEngine(): NodeId | undefined {
    return [...this.#userDisks].find(([, isBusy]) => isBusy?.())?.[0]
  }

  /** Runs a check that reads the raw engines. No simulated time passes, even if a user's engine uses its disk for that. */
  async readEngines(cluster: Pick<SimulatedCluster, 'inspect'>, check: () => Promise<void>): Promise<void> {
    await (this.#userDisks.size > 0 ? cluster.inspect(check) : check())
  }

  /** Returns the hooks that instrument a node from one start to its end. `onOpen` is called before the node starts. */
  hooks(nodeId: NodeId, isCurrent: () => boolean, control: NodeControl, onOpen?: (node: OpenNode) => void): NodeHooks {
    const onSent = (to: NodeId, message: PeerMessage) => {
      if (isCurrent()) this.#recordSentMessage(nodeId, to, message)
    }
    const onReceived = (from: NodeId, message: PeerMessage) => {
      this.#observer?.received(from, nodeId, message)
    }
    const segmentBytes = this.#segmentBytes
    const invariantHooks = this.invariants.hooks({
      nodeId,
      isCurrent,
      clock: control.clock,
      durableNames: control.durableNames,
    })
    return {
      ...(segmentBytes !== undefined && { log: { segmentBytes, cacheBytes: segmentBytes } }),
      transport: (inner) =>
        new FaultInjectingTransport(inner, { ...control, receivers: this.#receivers, onSent, onReceived }),
      group: (options) => {
        delayApplying(options.stateMachine, control)
        return invariantHooks.group(this.#instrumentReplica(nodeId, options, isCurrent))
      },
      opened: (node) => {
        // A store with a damaged log opens a second time without having ended.
        if (this.nodes.has(nodeId)) this.onNodeEnded?.(nodeId)
        this.nodes.set(nodeId, node)
        if (node.rawEngine instanceof ModuleRawEngine) this.#userDisks.set(nodeId, control.isDiskBusy)
        invariantHooks.opened(node)
        watchConsistencyChecks(node.role, (description, regionId) => {
          this.report('same-state', description, nodeId, regionId)
        })
        this.#bug?.plant?.(node)
        this.#observer?.opened(nodeId, node)
        delayReads(node.rawEngine, control)
        onOpen?.(node)
      },
    }
  }

  /** Records that a node has stopped or was killed. */
  nodeEnded(nodeId: NodeId): void {
    this.onNodeEnded?.(nodeId)
    this.nodes.delete(nodeId)
    this.#userDisks.delete(nodeId)
    this.#metadataByNode.delete(nodeId)
    this.#receivers.delete(nodeId)
    for (const member of this.#membersOn(nodeId)) member.isRunning = false
    this.#trace.event('ended', nodeId, 0)
    this.#observer?.ended(nodeId)
  }

  /** Returns whether, without this node's disk, a majority of each group would keep all votes and acknowledged entries. */
  mayLoseDisk(nodeId: NodeId): boolean {
    // The coordinators may not know yet, or no longer run to say, which stores have such tables.
    const isCoordinator = this.#groups.get(META_REGION_ID)?.group.has(nodeId) === true
    if (this.#hasSingleReplicas && !isCoordinator) return false
    return [...this.#groups].every(([regionId, { group }]) => {
      const { voters, oldVoters } = group.membership
      const isOnThisNode = (id: NodeId) => nodeOfMember(id) === nodeId
      // A group that has never voted can be bootstrapped again. But after a split it has data, which a majority must keep.
      if ([...group.nodes].every(({ term }) => term <= GROUP_START.term)) {
        const lostMembers = voters.filter((id) => isOnThisNode(id) || this.#diskLossTerms.has(`${regionId} ${id}`))
        return !this.#hasSplit(regionId) || lostMembers.length * 2 < voters.length
      }
      const others = [...group.nodes].filter(({ id }) => !isOnThisNode(id) && [...voters, ...oldVoters].includes(id))
      const durableMemberIds = new Set(others.map(({ id }) => id).filter((id) => this.#hasDurableState(regionId, id)))
      // A learner may already be a voter in a change that is in the log, but not committed.
      const isLost = (id: NodeId) =>
        isOnThisNode(id) || (this.#diskLossTerms.has(`${regionId} ${id}`) && !this.#hasDurableState(regionId, id))
      // Check each member's own membership, too: one that has not applied the last change still needs the votes of
      // removed members, which may be deleted.
      const memberships = [group.membership, ...others.map(({ membership }) => membership)]
      return memberships.every(({ voters: currentVoters, oldVoters: previousVoters, learners }) =>
        [currentVoters, previousVoters].every((voterSet) => {
          if (voterSet.length === 0 || ![...voterSet, ...learners].some(isOnThisNode)) return true
          const lostMembers = voterSet.filter((id) => !durableMemberIds.has(id)).length + learners.filter(isLost).length
          return lostMembers * 2 < voterSet.length
        }),
      )
    })
  }

  /** Returns whether the coordinators, and each region that they know, can elect a leader without these nodes. */
  hasMajoritiesWithout(outsiders: ReadonlySet<NodeId>): boolean {
    const singleReplicas = this.metadata?.state.list(regions).filter((region) => !isReplicated(region)) ?? []
    if (singleReplicas.flatMap(storeIdsOf).some((id) => outsiders.has(id))) return false
    return [...this.#groups].every(([regionId, { group }]) => {
      const state = this.metadata?.state
      if (regionId !== META_REGION_ID && state !== undefined && state.get(regions, regionId) === undefined) return true
      const hasLostVote = (id: NodeId) =>
        this.#diskLossTerms.has(`${regionId} ${id}`) && !this.#hasDurableState(regionId, id)
      const canVote = (id: NodeId) => !outsiders.has(nodeOfMember(id)) && !hasLostVote(id)
      return isMajority(group.membership, canVote)
    })
  }

  /** Notes that a node has lost its disk. The node must have ended before. */
  diskLost(nodeId: NodeId): void {
    this.#observer?.diskLost(nodeId)
    for (const [regionId, monitor] of this.#groups) {
      const { group } = monitor
      const terms = [...group.nodes].map(({ term }) => term)
      // Include voters without a record: a store may have agreed to create a replica, and lost its disk first.
      const members = new Set([...[...group.nodes].map(({ id }) => id), ...group.membership.voters])
      for (const id of members) {
        if (nodeOfMember(id) !== nodeId) continue
        this.#diskLossTerms.set(`${regionId} ${id}`, maxOf(terms, 0))
        if (group.has(id)) monitor.diskLost(id)
      }
    }
  }

  #hasSplit(regionId: number): boolean {
    const version = this.metadata?.state.get(regions, regionId)?.epoch.version
    return version !== undefined && version > 1
  }

  /**
   * Returns whether a member's durable state counts towards a majority. After losing its disk, a member does not vote
   * until it has an entry of a leader that was elected without it. A member may also not exist yet.
   */
  #hasDurableState(regionId: number, memberId: NodeId): boolean {
    const name = `${regionId} ${memberId}`
    const lastTerm = this.#groups.get(regionId)?.group.node(memberId).durableLastTerm ?? 0
    return lastTerm > (this.#diskLossTerms.get(name) ?? 0) && lastTerm >= (this.#lostBeforeTerms.get(name) ?? 0)
  }

  #membersOn(nodeId: NodeId): readonly NodeRecord[] {
    return [...this.#groups.values()]
      .flatMap(({ group }) => [...group.nodes])
      .filter(({ id }) => nodeOfMember(id) === nodeId)
  }

  #instrumentReplica<Result>(
    nodeId: NodeId,
    options: RaftNodeOptions<Result>,
    isCurrent: () => boolean,
  ): RaftNodeOptions<Result> {
    const { regionId, stateMachine, lostBeforeTerm, incarnation = 0 } = options
    const memberId = memberIdOf(nodeId, incarnation)
    const monitor = this.#ensureGroupMonitor(regionId)
    const replicaKey = `${regionId} ${memberId}`
    // A replica that was interrupted while it was restored after data loss is deleted and restored again.
    if (this.#lostBeforeTerms.has(replicaKey) && this.#lostBeforeTerms.get(replicaKey) !== lostBeforeTerm)
      monitor.diskLost(memberId)
    if (lostBeforeTerm !== undefined) this.#lostBeforeTerms.set(replicaKey, lostBeforeTerm)
    const log = this.#instrumentLog(nodeId, regionId, monitor.watchLog(memberId, options.log))
    if (stateMachine instanceof MetaStateMachine) this.#metadataByNode.set(nodeId, stateMachine)
    const settings = { ...options.settings, ...this.#settings }
    return {
      ...options,
      log,
      settings,
      onEvent: (event) => {
        if (isCurrent()) monitor.nodeReported(memberId, event)
        options.onEvent?.(event)
      },
    }
  }

  /** Plants the run's bug in a region's log, and reports the log's appends to the run's observer. */
  #instrumentLog(nodeId: NodeId, regionId: number, log: RaftLogStore): RaftLogStore {
    const plantBug = regionId === META_REGION_ID ? undefined : this.#bug?.log
    const instrumentedLog = plantBug?.(log) ?? log
    const observer = this.#observer
    if (observer === undefined) return instrumentedLog
    const append = instrumentedLog.append.bind(instrumentedLog)
    instrumentedLog.append = (update) => {
      append(update)
      observer.appended(nodeId, regionId, update, log)
    }
    return instrumentedLog
  }

  #ensureGroupMonitor(regionId: number): GroupMonitor {
    return getOrInsert(this.#groups, regionId, () => {
      const groupName = regionId === META_REGION_ID ? 'coordinators' : `region ${regionId}`
      return new GroupMonitor({
        start: GROUP_START,
        ignoredChecks: [...this.ignoredChecks],
        describeResult,
        checkers: (group) => [
          new CaughtUpVoters(group),
          {
            name: 'leaders',
            roleChanges: ({ id }, role) => {
              if (role === 'leader') this.onRegionChange?.(regionId, nodeOfMember(id))
            },
          },
        ],
        trace: {
          event: (kind, nodeId, value, detail) => {
            this.#trace.event(`${groupName} ${kind}`, nodeId, value, detail)
          },
        },
        onViolation: ({ check, text, nodeId }) => {
          this.report(check, text, nodeId, regionId)
        },
      })
    })
  }

  #recordSentMessage(from: NodeId, to: NodeId, message: PeerMessage): void {
    this.#trace.message({ kind: 'sent', from, to, message })
    this.#observer?.sent(from, to, message)
    if (message.kind === 'raft') this.onSent?.(from, message.message)
    const raftEnvelopes =
      message.kind === 'heartbeats' ? unpackHeartbeats(from, to, message) : message.kind === 'raft' ? [message] : []
    for (const { regionId, message: raftMessage } of raftEnvelopes)
      this.#ensureGroupMonitor(regionId).messageSent(raftMessage.from, raftMessage.to, raftMessage)
  }
}

function delayApplying(machine: StateMachine<unknown>, { nodeClock, applyDelayMs }: NodeControl): void {
  const apply = machine.onApply.bind(machine)
  machine.onApply = async (batch) => {
    const delayMs = applyDelayMs()
    if (delayMs > 0) await nodeClock.sleep(delayMs)
    return apply(batch)
  }
}

/** Formats an apply result for comparison, without the field `timings`, which differs between replicas. */
function describeResult(result: unknown): string {
  return JSON.stringify(result, (name, value: unknown) => {
    if (name === 'timings' || name === '$typeName') return undefined
    if (value instanceof Uint8Array) return bytesToHex(value)
    return typeof value === 'bigint' ? String(value) : value
  })
}
