import { backOffMs } from '#base/back-off'
import type { Random, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { VersionService } from '#proto/dingodb/version_pb'
import { SchedulingService } from '#proto/sandbox/scheduling_pb'
import { shortageOf } from '../engine/engine-errors'
import type { Store } from '../model/store'
import type { RaftNode } from '../raft/node/raft-node'
import { withFatalRequestGuard } from '../rpc/fatal-requests'
import type { ServiceRegistry } from '../rpc/service-registry'
import { noProbe } from '../tracing/trace-probe'
import { JobWaits } from './control/job-waits'
import { LeaderDuties } from './control/leader-duties'
import { Leadership } from './control/leadership'
import { LostMember } from './control/lost-member'
import { MetaControl } from './control/meta-control'
import { MetaTracer } from './control/meta-tracer'
import { TimestampOracle } from './control/timestamp-oracle'
import { TransactionSafePoint } from './control/transaction-safe-point'
import {
  defaultCoordinatorSettings,
  type ControlContext,
  type CoordinatorNodeOptions,
  type CoordinatorSettings,
} from './coordinator-node-options'
import { RegionReports } from './liveness/region-reports'
import { MetaStateMachine } from './meta/meta-state-machine'
import { META_REGION_ID, stores } from './meta/meta-table'
import { Retention } from './model/retention'
import { clusterHandlers } from './service/cluster-handlers'
import { indexHandlers } from './service/index-handlers'
import { jobHandlers } from './service/job-handlers'
import { metaHandlers } from './service/meta-handlers'
import { nodeHandlers, raftControlHandler } from './service/node-handlers'
import { regionHandlers } from './service/region-handlers'
import { RegionMessages } from './service/region-messages'
import { balanceHandlers, schedulingHandlers } from './service/scheduling-handlers'
import { sequenceHandlers } from './service/sequence-handlers'
import type { CoordinatorServiceContext } from './service/service-context'
import { sqlLayerRefusals } from './service/sql-layer-refusals'

/** The number of campaigns of the first coordinator after a restart. Together they last about one election timeout. */
const RESTART_CAMPAIGNS = 10
const CAMPAIGN_PAUSE_MS = 100
/** The initial back-off before the Raft node is reopened. It doubles after each attempt that fails or does not last. */
const REOPEN_PAUSE_MS = 1_000
const MAX_REOPEN_PAUSE_MS = 30_000

/** A coordinator: a member of the Raft group that stores the cluster's metadata. */
export class CoordinatorNode {
  readonly options: CoordinatorNodeOptions
  /** The stores' reports about their regions. Only the leading coordinator has them. */
  readonly reports = new RegionReports()
  readonly #settings: CoordinatorSettings
  readonly #leadership: Leadership
  readonly #lostMember: LostMember
  readonly #keyringRandom: Random
  #serviceContext: CoordinatorServiceContext | undefined
  #duties: LeaderDuties | undefined
  #campaignTimer: Timer | undefined
  #reopenTimer: Timer | undefined
  #lifecycle: 'new' | 'started' | 'stopped' = 'new'
  #isRaftNodeOpen = false
  #stopPromise: Promise<void> | undefined
  /** The term recorded after a data loss, if there was one; see `RaftNodeOptions`. */
  #lostBeforeTerm: number | undefined
  /** Whether this coordinator has lost its data and waits for the others to elect a leader. */
  #mustRejoin = false
  #knowsLosses = false
  /** The background attempt to join the group, after data loss or a resource shortage. It never rejects. */
  #joinTask: Promise<void> = Promise.resolve()
  /** The number of consecutive failures for lack of resources. */
  #shortageCount = 0
  /** The monotonic time at which the Raft node was opened, or Infinity if it has failed since. */
  #openedAtMs = Infinity

  constructor(options: CoordinatorNodeOptions) {
    this.options = options
    this.#lostMember = new LostMember(options)
    this.#settings = { ...defaultCoordinatorSettings, ...options.settings }
    this.#leadership = new Leadership(options.coordinators)
    this.#keyringRandom = options.env.random.fork('keyrings')
  }

  /** Whether this coordinator leads, as far as it knows. */
  get isLeader(): boolean {
    return this.#leadership.isLeader
  }

  /** The leader's id; 0 if unknown. */
  get leaderId(): number {
    return this.#leadership.node?.leader ?? 0
  }

  /** The stores by id, as far as this coordinator has applied the log. */
  get stores(): ReadonlyMap<number, Store> {
    const knownStores = this.#serviceContext?.machine.state.list(stores) ?? []
    return new Map(knownStores.map((store) => [store.id, store]))
  }

  /** Whether this coordinator leads, and a store has sent it no heartbeat for `limitMs`. */
  missesContact(limitMs: number): boolean {
    return this.#duties?.liveness.isAnySilentFor(limitMs) ?? false
  }

  /** Registers the services of both ports. They answer ERAFT_NOTLEADER before {@link start} and on a follower. */
  registerServices({ server, raft }: { readonly server: ServiceRegistry; readonly raft: ServiceRegistry }): void {
    const serviceContext = (): CoordinatorServiceContext => {
      if (this.#serviceContext === undefined || this.#lifecycle !== 'started') throw this.#leadership.notLeaderError()
      return this.#serviceContext
    }
    const node = nodeHandlers(this.options, serviceContext, () => this.hasForgotten() === true)
    const coordinator = {
      ...clusterHandlers(serviceContext),
      ...sqlLayerRefusals(CoordinatorService),
      ...regionHandlers(serviceContext),
      ...jobHandlers(serviceContext),
      ...balanceHandlers(serviceContext),
      ...raftControlHandler(serviceContext),
    }
    server.add(CoordinatorService, withFatalRequestGuard(CoordinatorService, coordinator))
    server.add(MetaService, {
      ...metaHandlers(serviceContext),
      ...indexHandlers(serviceContext),
      ...sequenceHandlers(serviceContext),
      ...sqlLayerRefusals(MetaService),
    })
    server.add(NodeService, node)
    server.add(VersionService, sqlLayerRefusals(VersionService))
    server.add(SchedulingService, schedulingHandlers(serviceContext))
    raft.add(NodeService, node)
  }

  /**
   * Loads the stored metadata and joins the Raft group. Does not wait for a leader. After data loss it resolves at once and joins
   * later.
   *
   * @throws SandboxError INVALID_ARGUMENT for a second start, REPLICA_LOST, ENGINE_* and RAFT_*
   */
  async start(): Promise<void> {
    if (this.#lifecycle !== 'new') {
      throw new SandboxError('INVALID_ARGUMENT', text('coordinatorRequests.startedTwice'))
    }
    this.#lifecycle = 'started'
    const lostBeforeTerm = await this.#lostMember.readTerm()
    this.#mustRejoin = lostBeforeTerm === undefined ? await this.#hasLostData() : lostBeforeTerm === 0
    const { outdated } = this.options
    if (outdated !== undefined && outdated.waiting === undefined)
      await outdated.begin(this.#mustRejoin ? [] : [META_REGION_ID])
    if (this.#mustRejoin) await this.#lostMember.recordLoss()
    else this.#lostBeforeTerm = lostBeforeTerm
    this.#knowsLosses = true
    if (this.hasForgotten() === true) this.#joinInBackground(() => this.#recoverAndJoin())
    else await this.#join()
  }

  /** Whether the coordinator's folder was wiped or restored, and it has not rejoined. It is undefined unless it has started. */
  hasForgotten(): boolean | undefined {
    if (!this.#knowsLosses || this.#hasStopped()) return undefined
    return this.#mustRejoin || this.options.outdated?.waits(META_REGION_ID) === true
  }

  #joinInBackground(join: () => Promise<void>): void {
    this.#joinTask = join().catch((thrown: unknown) => {
      this.#onRaftFailure(SandboxError.from(thrown))
    })
  }

  /** Checks whether the reported data loss is real. The data may have been restored since it was reported. */
  async #hasLostData(): Promise<boolean> {
    if (this.options.hasLostData !== true) return false
    const { applied } = await MetaStateMachine.open(this.options.rawEngine, this.options.env.clock)
    return applied.last.index === 0
  }

  async #recoverAndJoin(): Promise<void> {
    const { raftManager, outdated } = this.options
    if (this.#mustRejoin) {
      // The log is useless without the metadata.
      await raftManager.removeFiles(META_REGION_ID)
      this.#lostBeforeTerm = await this.#lostMember.electWithout()
      if (this.#lostBeforeTerm === undefined) return
      this.#mustRejoin = false
    }
    if (outdated?.waits(META_REGION_ID) === true) this.#lostBeforeTerm = await this.#lostMember.settleOutdated(outdated)
    if (!this.#hasStopped()) await this.#join()
  }

  /** Opens the Raft node with the stored state. */
  async #join(): Promise<void> {
    const { env, rawEngine, raftManager, coordinators } = this.options
    const machine = await MetaStateMachine.open(rawEngine, env.clock)
    const node = await raftManager.open({
      regionId: META_REGION_ID,
      stateMachine: machine,
      initialMembers: {
        voters: coordinators.map(({ id }) => id).sort((left, right) => left - right),
        oldVoters: [],
        learners: [],
      },
      lostBeforeTerm: this.#lostBeforeTerm,
      settings: { readMode: this.#settings.usesLeases ? 'lease' : 'read-index' },
      onEvent: (event) => {
        if (event.kind === 'role-changed') this.#duties?.onRoleChanged(event.role === 'leader' ? event.term : 0)
        else if (event.kind === 'applied') this.#serviceContext?.oracle.followBound()
        else if (event.kind === 'failed') this.#onRaftFailure(event.error)
      },
    })
    this.#isRaftNodeOpen = true
    this.#openedAtMs = env.clock.monotonicMs()
    // If the coordinator was stopped meanwhile, close the Raft node again.
    if (this.#hasStopped()) {
      await this.#closeRaftNode()
      return
    }
    this.#leadership.attach(node)
    this.#serviceContext = this.#createServiceContext(machine)
    this.#duties?.onRoleChanged(this.#leadership.ledTerm)
    if (coordinators[0]?.id === this.options.coordinatorId)
      this.#campaignUntilElection(isNewGroup(node) ? Infinity : RESTART_CAMPAIGNS)
  }

  /**
   * Stops the coordinator and closes its Raft node. It is safe to call twice.
   * @throws SandboxError of Raft's log
   */
  stop(): Promise<void> {
    this.silence()
    this.#stopPromise ??= this.#joinTask.then(() => this.#closeRaftNode())
    return this.#stopPromise
  }

  /** Ends calls that wait for a change, and refuses new ones. Otherwise they would keep its server from closing. */
  endWaitingCalls(): void {
    this.#duties?.waitingCalls.close()
  }

  /** Stops answering, as if the process had been killed. {@link stop} still closes everything. */
  silence(): void {
    this.#lifecycle = 'stopped'
    this.#campaignTimer?.cancel()
    this.#reopenTimer?.cancel()
    this.#lostMember.close()
    this.#duties?.end()
    this.#leadership.silence()
  }

  /**
   * Handles a failure of the Raft node, whose log cannot continue after a failed write. After a resource shortage, such
   * as a full disk, it reopens the node with back-off. Any other failure is final.
   */
  #onRaftFailure(error: SandboxError): void {
    this.#duties?.end()
    if (shortageOf(error) === undefined) {
      this.options.onFailure(error)
      return
    }
    if (this.#hasStopped()) return
    this.#campaignTimer?.cancel()
    this.#reopenTimer?.cancel()
    this.#leadership.attach(undefined)
    const { clock } = this.options.env
    if (clock.monotonicMs() - this.#openedAtMs > 2 * MAX_REOPEN_PAUSE_MS) this.#shortageCount = 0
    this.#openedAtMs = Infinity
    this.#shortageCount += 1
    if (this.#shortageCount === 1) this.options.onWarning(error)
    this.#reopenTimer = clock.setTimer(backOffMs(this.#shortageCount, REOPEN_PAUSE_MS, MAX_REOPEN_PAUSE_MS), () => {
      this.#joinInBackground(() => this.#reopen())
    })
  }

  async #reopen(): Promise<void> {
    try {
      await this.#closeRaftNode()
    } catch (thrown) {
      // A failed log cannot be closed cleanly. The manager releases it anyway.
      if (shortageOf(thrown) === undefined) throw thrown
    }
    if (this.#hasStopped()) return
    await this.#recoverAndJoin()
  }

  #hasStopped(): boolean {
    return this.#lifecycle === 'stopped'
  }

  #createServiceContext(machine: MetaStateMachine): CoordinatorServiceContext {
    const { env, channels, onWarning, probe = noProbe } = this.options
    const { clock } = env
    const settings = this.#settings
    const leadership = this.#leadership
    const control = new MetaControl(leadership, machine, clock, this.options.usedIds)
    const tracer = new MetaTracer(control, probe)
    const { reports } = this
    const context: ControlContext = {
      ...(env.openFiles !== undefined && { openFiles: env.openFiles }),
      wallTimeMs: () => clock.wallTimeMs(),
      jobWaits: new JobWaits(clock),
      reports,
    }
    const retention = new Retention(context, settings.deletedRetentionMs)
    control.beforeCommit = (draft) => {
      retention.sweep(draft)
    }
    const duties = new LeaderDuties({
      clock,
      settings,
      leadership,
      control,
      tracer,
      channels,
      context,
      reports,
      probe,
      onWarning,
    })
    this.#duties = duties
    return {
      node: this.options,
      clock,
      startedAtMs: clock.monotonicMs(),
      settings,
      keyrings: this.#keyringRandom,
      machine,
      leadership,
      control,
      tracer,
      context,
      reports,
      liveness: duties.liveness,
      waitingCalls: duties.waitingCalls,
      scheduler: duties.scheduler,
      transactionSafePoint: new TransactionSafePoint(control, this.options),
      messages: new RegionMessages(reports),
      oracle: new TimestampOracle(leadership, control, clock),
    }
  }

  /**
   * Campaigns until an election has begun: the others may still be starting. After a restart, its log may be too old to win; then the
   * others' election timeouts decide. Pre-votes protect an existing leader.
   */
  #campaignUntilElection(attempts: number): void {
    const { clock } = this.options.env
    const firstTerm = this.#leadership.node?.term
    let attemptsLeft = attempts
    const campaign = (): void => {
      const { node } = this.#leadership
      if (node === undefined || node.leader !== 0 || attemptsLeft === 0) return
      // A new term means that the others are voting. With slow disks or messages, each campaign would end the last one.
      if (node.term !== firstTerm) return
      attemptsLeft -= 1
      node.campaign()
      this.#campaignTimer = clock.setTimer(CAMPAIGN_PAUSE_MS, campaign)
    }
    campaign()
  }

  async #closeRaftNode(): Promise<void> {
    if (!this.#isRaftNodeOpen) return
    this.#isRaftNodeOpen = false
    try {
      await this.options.raftManager.remove(META_REGION_ID, { deleteFiles: false })
    } catch (thrown) {
      const error = SandboxError.from(thrown)
      // The owner has closed the manager, which stopped the node.
      if (error.code !== 'RAFT_NODE_STOPPED') throw error
    }
  }
}

/** Whether the group has never held an election. */
function isNewGroup(node: Pick<RaftNode<unknown>, 'status'>): boolean {
  const { lastIndex, term } = node.status()
  return lastIndex <= 1 && term <= 1
}
