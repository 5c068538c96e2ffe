import { noBytes } from '#base/bytes/bytes'
import type { Clock, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { commandsOf } from '#database/model/job'
import { storeIdsOf } from '#database/model/region'
import { schedulerNames, type SchedulerMode, type SchedulerName } from '#database/model/scheduling'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { throwIfError } from '#database/rpc/errors/response-error'
import { messageOf } from '#database/rpc/messages/plain'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import type { TraceProbe } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { FindSplitKeyRequestSchema, SplitKeyService } from '#proto/sandbox/scheduling_pb'
import type { MetaControl } from '../control/meta-control'
import type { ControlContext, CoordinatorSettings } from '../coordinator-node-options'
import type { Liveness } from '../liveness/liveness'
import type { RegionReports } from '../liveness/region-reports'
import type { MetaDraft } from '../meta/meta-state'
import { decisions, jobs, stores } from '../meta/meta-table'
import type { DecisionRecord } from '../meta/row-codecs'
import { remainingCommands } from '../model/jobs'
import { planMerge } from '../model/plan-merge'
import { planPeerChange } from '../model/plan-peer-change'
import { planSplit } from '../model/plan-split'
import { planTransfer } from '../model/plan-transfer'
import { isForLeader } from '../model/region-checks'
import { requireRegion } from '../model/regions'
import { serverAddressOf } from '../model/stores'
import { balanceLeaders, balanceRegions } from './balance'
import { clusterLoad, isLoadKnown } from './cluster-load'
import type { ScheduledChange, ClusterLoad, Decision, StoreLoad } from './decision'
import { drainLeavingStores, repairLostStores } from './replace-replicas'
import { SchedulingSettings, type SchedulingLimits } from './scheduling-settings'
import { findOversized, mergeSmall, type SplitCandidate } from './split-and-merge'

const ROUND_INTERVAL_MS = 5_000
/** The time for which a region is skipped after its change was refused, or its leader found no split key. */
const REFUSAL_COOLDOWN_MS = 30_000
const FIND_KEY_TIMEOUT_MS = 30_000
const MAX_DECISIONS = 1_000
const MAX_REJECTIONS = 20

/** The interval of each scheduler in rounds, and the number of its changes that may run at the same time. */
const RATE_LIMITS: Readonly<Record<SchedulerName, { readonly rounds: number; readonly changes: number }>> = {
  repair: { rounds: 1, changes: 4 },
  drain: { rounds: 1, changes: 4 },
  split: { rounds: 1, changes: 4 },
  merge: { rounds: 1, changes: 1 },
  // A transfer takes less than a second, and after restarts one store can lead all regions.
  'balance-leaders': { rounds: 1, changes: 16 },
  'balance-regions': { rounds: 3, changes: 1 },
}

/** The mode of one run. With `wait`, the scheduler changes nothing, but reports that it has something to change. */
type RunMode = SchedulerMode | 'wait'

interface SchedulerOptions {
  readonly clock: Clock
  readonly settings: Pick<CoordinatorSettings, 'schedulers'>
  readonly control: MetaControl
  readonly channels: RpcChannels
  readonly context: ControlContext
  readonly reports: RegionReports
  readonly liveness: Liveness
  readonly probe: Pick<TraceProbe, 'pausesSchedulers'>
  readonly onWarning: (error: SandboxError) => void
}

/**
 * Runs the schedulers on the leading coordinator: they repair, drain, split, merge and balance regions, with the same
 * jobs that users can start. See docs/guide/08-the-coordinator.md#schedulers.
 */
export class Scheduler {
  readonly #options: SchedulerOptions
  readonly #latestDecisions = new Map<SchedulerName, DecisionRecord>()
  /** The monotonic time at which each refused region may be tried again. */
  readonly #refusalCooldowns = new Map<number, number>()
  /** The monotonic time at which to retry the split of each region whose data belongs to a single key. */
  readonly #splitCooldowns = new Map<number, number>()
  #timer: Timer | undefined
  #isLeader = false
  #isRoundRunning = false
  #roundCount = 0

  constructor(options: SchedulerOptions) {
    this.#options = options
  }

  start(): void {
    this.#isLeader = true
    this.wake()
  }

  stop(): void {
    this.#isLeader = false
    this.#timer?.cancel()
    this.#timer = undefined
    this.#latestDecisions.clear()
    this.#refusalCooldowns.clear()
    this.#splitCooldowns.clear()
  }

  /** Schedules the next round if there is work, so an idle cluster has no timer. Call it when settings or stores change. */
  wake(): void {
    if (!this.#isLeader || this.#isRoundRunning || this.#timer !== undefined || !this.#hasWork()) return
    this.#timer = this.#options.clock.setTimer(ROUND_INTERVAL_MS, () => {
      this.#timer = undefined
      this.#isRoundRunning = true
      void this.#runRound().finally(() => {
        this.#isRoundRunning = false
        this.wake()
      })
    })
  }

  /** The newest run of each scheduler. */
  get latest(): readonly DecisionRecord[] {
    return schedulerNames.flatMap((name) => this.#latestDecisions.get(name) ?? [])
  }

  get settings(): SchedulingSettings {
    return new SchedulingSettings(this.#options.control.state, this.#options.settings.schedulers)
  }

  /** Whether all schedulers are paused, because moves would hit the user's breakpoints, or by a setting. */
  get isPaused(): boolean {
    const { probe, context } = this.#options
    return probe.pausesSchedulers || this.settings.pausedUntilMs > context.wallTimeMs()
  }

  /** Returns the current load of all stores and regions. */
  load(): ClusterLoad {
    const { control, context, reports, liveness } = this.#options
    const wasRefused = (regionId: number) => this.#isInCooldown(this.#refusalCooldowns, regionId)
    return clusterLoad({ view: control.state, context, reports, liveness, wasRefused })
  }

  /**
   * Runs a scheduler once, even if it is off. A dry run only returns what it would change.
   * @throws SandboxError DINGODB_ERROR ERETRY_LATER if not all stores have reported their regions yet
   */
  async runNow(name: SchedulerName, isDryRun: boolean): Promise<DecisionRecord> {
    const { control, reports } = this.#options
    if (!isLoadKnown({ view: control.state, reports })) {
      throw dingoError(Errno.ERETRY_LATER, text('regionErrors.regionsUnknown'), { advice: text('advice.soon') })
    }
    return this.#decideAndStart(name, this.load(), () => (isDryRun ? 'suggest' : 'on'))
  }

  #hasWork(): boolean {
    const { settings } = this
    const isOn = (name: SchedulerName) => settings.modeOf(name) !== 'off'
    if (schedulerNames.some((name) => name !== 'drain' && isOn(name))) return true
    const isLeaving = () => this.#options.control.state.list(stores).some(({ inState }) => inState === 'STORE_OUT')
    return isOn('drain') && isLeaving()
  }

  /** Runs each scheduler that is due, until it changes nothing more. It never rejects. */
  async #runRound(): Promise<void> {
    const { control, reports, onWarning } = this.#options
    if (this.isPaused || !isLoadKnown({ view: control.state, reports })) return
    this.#roundCount += 1
    try {
      let load = this.load()
      for (const name of schedulerNames) {
        if (this.#roundCount % RATE_LIMITS[name].rounds !== 0) continue
        if (this.settings.modeOf(name) === 'off') this.#latestDecisions.delete(name)
        else while (await this.#tryChange(name, load)) load = this.load()
      }
    } catch (thrown) {
      const error = SandboxError.from(thrown)
      // A protocol error means that another coordinator leads by now.
      if (error.code !== 'DINGODB_ERROR') onWarning(error)
    }
  }

  #currentMode(name: SchedulerName): RunMode {
    if (!this.#isLeader || this.isPaused) return 'off'
    const { settings } = this
    const mode = settings.modeOf(name)
    if (name !== 'balance-leaders' || mode !== 'on') return mode
    return settings.keepLeadersUntilMs > this.#options.context.wallTimeMs() ? 'wait' : mode
  }

  /** Runs a scheduler once, and returns whether it started a change, in which case it may have more to do. */
  async #tryChange(name: SchedulerName, load: ClusterLoad): Promise<boolean> {
    const currentMode = () => this.#currentMode(name)
    return currentMode() !== 'off' && (await this.#decideAndStart(name, load, currentMode)).id !== 0
  }

  /**
   * Makes one decision, and starts its job if the mode allows. `currentMode` is called after the decision, because finding
   * a split key can take long.
   */
  async #decideAndStart(name: SchedulerName, load: ClusterLoad, currentMode: () => RunMode): Promise<DecisionRecord> {
    const { limits } = this.settings
    const isAtLimit = this.#countOpenChanges(name) >= RATE_LIMITS[name].changes
    const decision: Decision = isAtLimit ? { reason: 'waiting-for-job' } : await this.#decide(name, load, limits)
    const record = this.#recordOf(name, load, decision)
    const { change } = decision
    const mode = currentMode()
    if (mode === 'off') return record
    if (change === undefined || mode === 'suggest') return this.#recordLatest(name, record)
    if (mode === 'wait') return this.#recordLatest(name, this.#recordOf(name, load, { reason: 'watched' }))
    try {
      return this.#recordLatest(name, await this.#options.control.run((draft) => this.#planJob(draft, change, record)))
    } catch (thrown) {
      this.#startCooldown(this.#refusalCooldowns, change.regionId)
      return this.#recordLatest(name, { ...record, reason: 'refused', error: SandboxError.from(thrown).message })
    }
  }

  #recordLatest(name: SchedulerName, record: DecisionRecord): DecisionRecord {
    // Another coordinator may lead by now.
    if (this.#isLeader) this.#latestDecisions.set(name, record)
    return record
  }

  #startCooldown(cooldowns: Map<number, number>, regionId: number): void {
    cooldowns.set(regionId, this.#options.clock.monotonicMs() + REFUSAL_COOLDOWN_MS)
  }

  #isInCooldown(cooldowns: ReadonlyMap<number, number>, regionId: number): boolean {
    return (cooldowns.get(regionId) ?? 0) > this.#options.clock.monotonicMs()
  }

  /** Counts the open jobs of a scheduler, without those that only wait until a store has deleted a replica. */
  #countOpenChanges(name: SchedulerName): number {
    const { state } = this.#options.control
    return state.list(jobs).filter((job) => {
      const isOfScheduler = state.get(decisions, job.id)?.scheduler === name
      return isOfScheduler && remainingCommands(job).some(({ type }) => isForLeader(type))
    }).length
  }

  #decide(name: SchedulerName, load: ClusterLoad, limits: SchedulingLimits): Decision | Promise<Decision> {
    switch (name) {
      case 'repair':
        return repairLostStores(load, limits)
      case 'drain':
        return drainLeavingStores(load)
      case 'split':
        return this.#decideSplit(load, limits)
      case 'merge':
        return mergeSmall(load, limits)
      case 'balance-leaders':
        return balanceLeaders(load)
      case 'balance-regions':
        return balanceRegions(load)
    }
  }

  async #decideSplit(load: ClusterLoad, limits: SchedulingLimits): Promise<Decision> {
    const isIndivisible = (regionId: number) => this.#isInCooldown(this.#splitCooldowns, regionId)
    for (;;) {
      const decision = findOversized(load, limits, isIndivisible)
      if (!('regionId' in decision)) return decision
      const split = await this.#withSplitKey(decision, load)
      if (split !== undefined) return split
      this.#startCooldown(this.#splitCooldowns, decision.regionId)
    }
  }

  /** Completes a split decision with a key from the region's leader. Returns undefined if all data belongs to a single key. */
  async #withSplitKey(candidate: SplitCandidate, { regions: regionLoads }: ClusterLoad): Promise<Decision | undefined> {
    const { regionId, afterBytes, afterKeys, ...decision } = candidate
    const { control, channels } = this.#options
    const leaderId = regionLoads.find(({ region }) => region.id === regionId)?.leaderId ?? 0
    const address = serverAddressOf(control.state, leaderId)
    const request = messageOf(FindSplitKeyRequestSchema, { regionId, afterBytes, afterKeys })
    try {
      if (address === undefined) return { ...decision, reason: 'no-region-ready' }
      const response = await channels
        .to(address)
        .unary(SplitKeyService.method.findSplitKey, request, { timeoutMs: FIND_KEY_TIMEOUT_MS })
      throwIfError(response)
      if (response.key.length === 0) return undefined
      return { ...decision, change: { kind: 'split', regionId, key: response.key } }
    } catch {
      // The store has just stopped, or no longer leads the region.
      return { ...decision, reason: 'no-region-ready' }
    }
  }

  #planJob(draft: MetaDraft, change: ScheduledChange, record: DecisionRecord): DecisionRecord {
    const jobId = planChange(draft, this.#options.context, change)
    const job = draft.get(jobs, jobId)
    const [command] = job === undefined ? [] : commandsOf(job)
    const made = { ...record, id: jobId, ...(command?.type === 'CMD_SPLIT' && { targetRegionId: command.childId }) }
    draft.put(decisions, jobId, made)
    const known = draft.list(decisions)
    for (const { id } of known.slice(0, Math.max(0, known.length - MAX_DECISIONS))) draft.delete(decisions, id)
    return made
  }

  #recordOf(
    scheduler: SchedulerName,
    load: ClusterLoad,
    { reason, change, figures = {}, rejections = [] }: Decision,
  ): DecisionRecord {
    const isMove = change?.kind === 'move' || change?.kind === 'transfer'
    return {
      id: 0,
      atMs: Math.floor(this.#options.context.wallTimeMs()),
      scheduler,
      reason,
      change: change?.kind ?? '',
      regionId: change?.regionId ?? 0,
      splitKey: change?.kind === 'split' ? change.key : noBytes,
      targetRegionId: change?.kind === 'merge' ? change.targetRegionId : 0,
      fromStoreId: isMove ? change.from : 0,
      toStoreId: isMove ? change.to : 0,
      figures: Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, Math.round(value)])),
      stores: load.stores.map(recordedLoad),
      rejections: rejections.slice(0, MAX_REJECTIONS),
      error: '',
    }
  }
}

/** Converts the load of a store to the form in which decisions record it. */
export function recordedLoad({
  id,
  replicas,
  leaders,
  isLeaving,
  isOnline,
}: StoreLoad): DecisionRecord['stores'][number] {
  return { storeId: id, replicas, leaders, isLeaving, isOnline }
}

/**
 * Plans the job for a change, and returns its id.
 * @throws SandboxError DINGODB_ERROR if the change is impossible now.
 */
function planChange(draft: MetaDraft, context: ControlContext, change: ScheduledChange): number {
  const { kind, regionId } = change
  if (kind === 'split') return planSplit(draft, context, regionId, change.key)
  if (kind === 'merge') return planMerge(draft, context, regionId, change.targetRegionId)
  const { from, to } = change
  if (kind === 'transfer') return planTransfer(draft, context, regionId, to)
  const currentStoreIds = storeIdsOf(requireRegion(draft, regionId))
  return planPeerChange(draft, context, regionId, [...currentStoreIds.filter((storeId) => storeId !== from), to])
}
