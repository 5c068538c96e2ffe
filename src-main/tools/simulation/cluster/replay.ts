import { RealClock } from '#base/env'
import type { SimulatedClock } from '#base/env/simulated'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { NodeSettings } from '#database/cluster/node/node-settings'
import type { MetaView } from '#database/coordinator/meta/meta-table'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { formatStatement } from '../common/statements'
import { isFailedAssertion } from '../failed-assertion'
import type { RunTrace } from '../run-trace'
import type { ActionRunner } from './action-runner'
import type { Action } from './actions'
import { checkFinalAccident } from './checks/accident-check'
import type { ClusterViolation, ClusterMonitor } from './checks/cluster-monitor'
import { checkData } from './checks/data-checks'
import { DoctorCheck } from './checks/doctor-check'
import { checkGarbage, findPartialSnapshot, findUncollectedRegion, reportUncollected } from './checks/garbage-checks'
import type { MetadataChecks } from './checks/metadata-checks'
import { ProgressCheck } from './checks/progress-check'
import { checkRequests } from './checks/request-checks'
import type { KeyReuseCounter } from './clients/key-reuse-counter'
import type { Workload } from './clients/workload'
import type { Position } from './run-file'
import { openRunParts, type RunParts, type RunPartsOptions } from './run-parts'
import type { RunSettings } from './run-settings'
import type { SimulatedCluster } from './simulated-cluster'
import { timeLimitsOf } from './time-limits'

/** The interval of the checks for convergence. Comparing all regions at each event would dominate the run time. */
const EVENTS_BETWEEN_COMPARISONS = 50
/** The number of events after which the run yields to the event loop, which Node needs in order to handle signals. */
export const EVENTS_PER_YIELD = 1_000
/** The event limit for an untrusted run, a few minutes of work. Simulating more needs the user's consent. */
export const EVENTS_WITHOUT_CONSENT = 2_000_000

export interface ReplayOptions extends RunPartsOptions {
  /** The signal that ends the run, whose methods then throw CANCELLED. */
  readonly signal?: Pick<AbortSignal, 'aborted'>
  /** Called every {@link EVENTS_PER_YIELD} events. The run waits for it, and its methods throw its error. */
  readonly onTurn?: ((event: number) => Promise<void> | void) | undefined
}

export interface KeyLeader {
  readonly regionId: number
  /** The leader's name, such as `store-2`. */
  readonly store: string
}

/** One deterministic execution of a run: the same settings and actions, at the same events, take the same course. */
export class Replay {
  readonly cluster: SimulatedCluster
  readonly workload: Workload
  readonly #parts: RunParts
  readonly #monitor: ClusterMonitor
  readonly #trace: RunTrace
  readonly #runner: ActionRunner
  readonly #metadataChecks: MetadataChecks
  readonly #keyReuse: KeyReuseCounter
  readonly #options: ReplayOptions
  readonly #nodeSettings: NodeSettings
  /** Work that has begun and not ended, such as an action. */
  readonly #pendingWork = new Set<{ readonly name: string }>()
  /** The event before which the run next yields to the event loop. */
  #nextYieldEvent = EVENTS_PER_YIELD
  #finishPromise: Promise<void> | undefined
  /** The event at which {@link finishUntil} pauses the final checks. */
  #pauseAtEvent = Infinity
  #onPaused: () => void = () => undefined
  #resume: () => void = () => undefined

  private constructor(parts: RunParts, options: ReplayOptions) {
    const { cluster, monitor, trace, workload, runner, checks, reuse, nodeSettings } = parts
    this.#parts = parts
    this.cluster = cluster
    this.workload = workload
    this.#monitor = monitor
    this.#trace = trace
    this.#runner = runner
    this.#metadataChecks = checks
    this.#keyReuse = reuse
    this.#options = options
    this.#nodeSettings = nodeSettings
    cluster.host.subscribe((event) => {
      if (event.kind !== 'node' || event.node.state !== 'failed') return
      const { nodeId, name, lastError } = event.node
      if (runner.damagedLogs.has(nodeId)) return
      if (runner.faultyDisks.has(nodeId) && (lastError === undefined || !isFailedAssertion(lastError))) return
      const region = lastError?.details['regionId']
      const regionId = typeof region === 'number' ? region : undefined
      monitor.report(
        'node-failed',
        text('violations.nodeFailed', { name, reason: reasonOf(lastError) }),
        nodeId,
        regionId,
      )
    })
  }

  /** Starts a simulated cluster, and resolves when it is ready. @throws SandboxError CLUSTER_NOT_READY */
  static async start(settings: RunSettings, options: ReplayOptions = {}): Promise<Replay> {
    const parts = await openRunParts(settings, options)
    const replay = new Replay(parts, options)
    await parts.cluster.run(parts.cluster.host.start())
    return replay
  }

  /** The number of events so far. */
  get event(): number {
    return this.#clock.eventCount
  }

  get atMs(): number {
    return this.#clock.monotonicMs()
  }

  get traceHash(): string {
    return this.#trace.digest
  }

  /** The counts of finished jobs and transactions, and those of {@link KeyReuseCounter}, by name. */
  get done(): Readonly<Record<string, number>> {
    return {
      ...this.#metadataChecks.endedJobs(),
      ...this.workload.transactions.history.counts(),
      ...this.#keyReuse.counts(),
    }
  }

  /** The metadata that the coordinators have. */
  get metadata(): MetaView | undefined {
    return this.#monitor.metadata?.state
  }

  get violation(): ClusterViolation | undefined {
    return this.#monitor.violation
  }

  /** Returns the region and leader of the key at `TABLE/KEY`, or undefined if it has no leader now. */
  leaderOf(path: string): KeyLeader | undefined {
    const regionId = this.workload.regionIdOf(path)
    const leaderId = regionId === undefined ? undefined : this.#monitor.leaderOf(regionId)
    const store = this.cluster.host.nodes().find(({ nodeId }) => nodeId === leaderId)?.name
    return regionId === undefined || store === undefined ? undefined : { regionId, store }
  }

  /** Returns the names of all nodes, and once more those of the nodes that lead a Raft group. */
  weightedNodes(): readonly string[] {
    const leaderIds = new Set([...this.#monitor.groups.keys()].map((regionId) => this.#monitor.leaderOf(regionId)))
    return this.cluster.host.nodes().flatMap(({ nodeId, name }) => (leaderIds.has(nodeId) ? [name, name] : name))
  }

  /** Runs until a position. A violation or an interruption ends it earlier. @throws SandboxError CANCELLED */
  async runTo({ event, atMs = 0 }: Position, isInterrupted = () => false): Promise<void> {
    const isReached = () => isInterrupted() || (this.event >= event && (this.#clock.nextEventMs ?? Infinity) >= atMs)
    if ((await this.#runUntil(isReached)) && !isInterrupted()) this.#clock.skipTo(atMs)
  }

  /** Begins an action. Its effects follow as time passes. @param onEnd gets the response, as an observer does */
  act(action: Action, onEnd?: (response: unknown) => void): void {
    const statement = formatStatement(action)
    this.#trace.action(statement)
    const report = (response: unknown) => {
      this.#options.observer?.performed(action, response)
      onEnd?.(response)
    }
    this.#track(this.#runner.perform(action).then(report), statement)
  }

  /**
   * Repairs everything, lets all machines lose power, and checks that the cluster recovers and has lost nothing.
   * After the action `keep-faults`, it first runs a {@link ProgressCheck}, follows the advice of `doctor`, and asks it again at the end.
   *
   * @throws SandboxError CANCELLED
   */
  async finish(): Promise<void> {
    const { host } = this.cluster
    this.#keyReuse.end()
    const { keepsFaults } = this.#runner
    if (keepsFaults) await this.#runToCompletion(new ProgressCheck(this.#parts).run())
    if (keepsFaults && this.violation === undefined)
      await this.#runToCompletion(DoctorCheck.ask(this.#parts).then((doctor) => doctor.followAdvice()))
    if (this.violation !== undefined) return
    if (!(await this.#awaitRecovery('repaired')) || !(await this.#awaitGarbageCollection())) return
    for (const { nodeId } of host.nodes()) {
      await this.#runToCompletion(this.cluster.losePower(nodeId, { writes: 'none', names: 'none' }))
    }
    if (!(await this.#awaitRecovery('restarted'))) return
    await this.#runToCompletion(
      this.workload.readAll().then(([key]) => {
        if (key === undefined) return
        this.#monitor.report('liveness', text('violations.noAnswer', { key }))
      }),
    )
    this.workload.checkLinearizability()
    if (!this.workload.vectors.isUnused) await this.#runToCompletion(this.workload.vectors.searchAll())
    await this.#runToCompletion(this.workload.checkTransactions())
    const { accidents, finalAccident } = this.#runner
    await this.#runToCompletion(accidents.deleteOldFiles())
    if (keepsFaults) await this.#runToCompletion(DoctorCheck.ask(this.#parts).then((doctor) => doctor.checkHealthy()))
    if (finalAccident !== undefined && this.violation === undefined)
      await this.#runToCompletion(checkFinalAccident(this.#parts, finalAccident))
  }

  /** Works like {@link finish} up to an event, and returns whether it has finished. Call it again to continue. */
  async finishUntil(event: number): Promise<boolean> {
    let isFinished = false
    this.#pauseAtEvent = event
    const pauseReached = new Promise<void>((resolve) => (this.#onPaused = resolve))
    if (this.#finishPromise === undefined) this.#finishPromise = this.finish()
    else this.#resume()
    await Promise.race([pauseReached, this.#finishPromise.then(() => (isFinished = true))])
    if (isFinished) this.#pauseAtEvent = Infinity
    return isFinished
  }

  get #clock(): SimulatedClock {
    return this.cluster.simulation.clock
  }

  /** Repairs all faults, waits until the cluster converges, and returns whether it did so without a violation. */
  async #awaitRecovery(phase: 'repaired' | 'restarted'): Promise<boolean> {
    await this.#runToCompletion(this.#runner.repair())
    const limitMs = timeLimitsOf(this.#nodeSettings).recoveryMs
    let reason: Text | undefined
    /** The event at which the current reason was first noticed. */
    let since = this.event
    const hasRecovered = await this.#runUntil(() => {
      const isDue = this.event % EVENTS_BETWEEN_COMPARISONS === 0
      if (!isDue) return false
      const before = reason
      const [pendingWork] = this.#pendingWork
      reason =
        pendingWork === undefined
          ? this.#metadataChecks.findDisagreement()
          : text('violations.unfinished', { action: pendingWork.name })
      if (before === undefined || reason === undefined || blockerKey(before) !== blockerKey(reason)) since = this.event
      return reason === undefined
    }, limitMs)
    if (hasRecovered) {
      await this.#checkSettled()
      return this.violation === undefined
    }
    const details = text('violations.notRecovered', {
      seconds: limitMs / 1000,
      when: text(`violations.${phase}`),
      reason: reason ?? text('violations.unsettled'),
      since,
    })
    const { node = 0, region } = reason?.parameters ?? {}
    this.#monitor.report('recovery', details, Number(node), region === undefined ? undefined : Number(region))
    return false
  }

  /** Waits for garbage collection, checks that only needed data remains, and returns whether all went well. */
  async #awaitGarbageCollection(): Promise<boolean> {
    const limitMs = timeLimitsOf(this.#nodeSettings).collectionMs
    const keepsAllVersions = this.#nodeSettings.keepVersionsMs === 0
    const isCollected = () =>
      this.event % EVENTS_BETWEEN_COMPARISONS === 0 &&
      (keepsAllVersions || findUncollectedRegion(this.#monitor) === undefined) &&
      findPartialSnapshot(this.cluster) === undefined &&
      this.#monitor.findBusyEngine() === undefined
    if (await this.#runUntil(isCollected, limitMs)) {
      if (!keepsAllVersions) await this.#monitor.readEngines(this.cluster, () => checkGarbage(this.#monitor))
      return this.violation === undefined
    }
    reportUncollected(this.#monitor, this.cluster, limitMs)
    return false
  }

  /** Checks the data and routing of a converged cluster. It takes no simulated time, so the replicas stay equal. */
  async #checkSettled(): Promise<void> {
    if (this.violation !== undefined) return
    try {
      await checkData(this.#monitor, this.cluster)
      await checkRequests(this.#monitor, this.cluster)
    } catch (thrown) {
      this.reportError(thrown)
    }
  }

  /** Lets time pass until the work is done or a rule is violated. */
  async #runToCompletion(work: Promise<unknown>): Promise<void> {
    const limitMs = timeLimitsOf(this.#nodeSettings).workMs
    let isDone = false
    this.#track(
      work.finally(() => {
        isDone = true
      }),
      'finish',
    )
    if ((await this.#runUntil(() => isDone, limitMs)) || this.violation !== undefined) return
    const [pendingWork] = this.#pendingWork
    const details = { action: pendingWork?.name ?? 'finish', seconds: limitMs / 1000 }
    this.#monitor.report('recovery', text('violations.neverEnds', details))
  }

  /** Tracks background work until it ends, and reports its error as a violation. */
  #track(work: Promise<unknown>, name: string): void {
    const pendingWork = { name }
    this.#pendingWork.add(pendingWork)
    work
      .catch(this.reportError)
      .finally(() => {
        this.#pendingWork.delete(pendingWork)
      })
      .catch(this.reportError)
  }

  /** Simulates until the condition holds, an invariant is violated or the time is up. Returns whether it holds. */
  async #runUntil(condition: () => boolean, timeMs?: number): Promise<boolean> {
    const { observer, signal, onTurn } = this.#options
    let conditionHolds = false
    const isOver = () => {
      this.#metadataChecks.check()
      observer?.settled()
      conditionHolds = this.violation === undefined && condition()
      return conditionHolds || this.violation !== undefined
    }
    const endMs = timeMs === undefined ? undefined : this.atMs + timeMs
    for (;;) {
      const limit = endMs === undefined ? {} : { timeMs: Math.max(0, endMs - this.atMs) }
      try {
        await this.#clock.runUntil(isOver, {
          ...limit,
          events: Math.min(this.#nextYieldEvent, this.#pauseAtEvent) - this.event,
        })
      } catch (thrown) {
        this.reportError(thrown)
      }
      if (conditionHolds || this.violation !== undefined) return conditionHolds
      if (this.event >= this.#pauseAtEvent) {
        const resumeRequested = new Promise<void>((resolve) => (this.#resume = resolve))
        this.#onPaused()
        await resumeRequested
        continue
      }
      if (this.event < this.#nextYieldEvent) return conditionHolds
      this.#nextYieldEvent = this.event + EVENTS_PER_YIELD
      await new Promise<void>((resolve) => {
        new RealClock().atEndOfTurn(resolve)
      })
      await onTurn?.(this.event)
      if (signal?.aborted === true) throw new SandboxError('CANCELLED', text('toolErrors.runInterrupted'))
    }
  }

  /** Reports an unexpected error as a violation. */
  readonly reportError = (thrown: unknown): void => {
    this.#monitor.report('no-exception', SandboxError.from(thrown).fullText)
  }
}

const reasonOf = (error: SerializedSandboxError | undefined): TextValue =>
  error === undefined ? text('violations.noReason') : SandboxError.deserialize(error).fullText

/** Returns a key that stays the same while the same replica, region or action blocks recovery. */
const blockerKey = ({ id, parameters: { region, node, action } }: Text): string =>
  JSON.stringify([id, region, node, action])
