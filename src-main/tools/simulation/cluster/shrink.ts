// Shrinks a failing run of a simulated cluster. Each attempt simulates a whole cluster, and removing an action shifts
// the timing of all later ones, so a race may vanish by chance. Therefore the work is budgeted in simulated events, and
// a cheap candidate gets several tries, each a little later.
//
// 1. Each round removes large parts first: the end, the beginning, tables, the clients' requests, kinds of actions,
// keys and nodes. Then it omits ever smaller groups of actions, as far as its budget allows.
// 2. A round is repeated while it removes more than a fifth of the actions. Otherwise the next one gets a larger
// budget.
// 3. If the run has become short, its details are simplified: default settings, simpler actions and shorter gaps.
//
// Steps 2 and 3 each give up after a fixed amount of work without a gain.

import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/text'
import { Shrinker } from '../common/shrinker'
import { action, requiredTopology, type Action } from './actions'
import { formatRun, type RunAction, type SimulationRun } from './run-file'
import type { RunAttempt } from './shrink-attempt'
import {
  changesRegions,
  createsTable,
  groupsOf,
  isFinish,
  isRequest,
  isSetUp,
  isWrite,
  keysNamedBy,
  kindOf,
  shiftInTime,
  pinLeaderToStore,
  simplerActions,
  simplifySettings,
  removeActions,
  replaceAction,
  tablesNamedBy,
  withNodes,
  withoutRedundantRepairs,
  type RunEdit,
} from './shrink-edits'

/**
 * The event budget of one candidate in each round. A race that a simpler run just misses often returns if the same
 * actions happen a little later, so small candidates get several tries.
 */
const EVENTS_PER_CANDIDATE = [1_500, 5_000, 15_000, 45_000] as const
/** The largest multiplier for a candidate's budget. One with half of the actions gets twice the events, and so on. */
const MAX_BUDGET_FACTOR = 4
/**
 * The event budget for one pass through all actions, which doubles each round. A long run can afford only a few
 * attempts, so it loses only large parts.
 */
const EVENTS_PER_PASS = 100_000
/** The events without a gain after which shrinking gives up. One processor simulates them in about a minute. */
const MAX_EVENTS_WITHOUT_GAIN = 1_000_000
/** The shift between two tries of a candidate: more than a time slot of `TimedRandom`, and not a multiple of Raft's tick. */
const RETRY_SHIFT_MS = 53
/** The shares of a run's actions to keep when its end is cut off. */
const KEPT_SHARES = [1 / 8, 1 / 4, 1 / 2, 3 / 4, 7 / 8] as const
/** The number of actions at which another round is not worth the wait. */
const TARGET_ACTIONS = 7
/** The time allowed for a leadership transfer, and for clients to learn of it. */
const TRANSFER_MS = 300

export interface ShrinkRunOptions {
  /** Calls `attemptRun`, perhaps in another thread. Each `lane`, numbered from 0, runs one attempt at a time. */
  readonly attempt: (run: SimulationRun, lane: number) => Promise<RunAttempt>
  /** The number of concurrent attempts. Default 1, with which the result is deterministic. */
  readonly lanes?: number
  /** Called after each candidate, with the shortest run so far. */
  readonly onProgress?: (best: SimulationRun, attempts: number) => void
  /** The signal that ends shrinking after the current attempts. */
  readonly signal?: Pick<AbortSignal, 'aborted'>
}

/**
 * Finds a shorter run in which the same check fails. Large parts go first, because each attempt then takes less time.
 *
 * Actions keep their time, not their event: without the messages of a removed action, the same event comes seconds
 * later, when an election or a lease is long over. Run the result once to get its events and hashes.
 *
 * @returns the shortest run so far, without notes and branches. It keeps its events and hashes only if nothing else fails
 * @throws SandboxError INVALID_ARGUMENT if no check fails; the errors of `attempt`
 */
export async function shrinkRun(run: SimulationRun, options: ShrinkRunOptions): Promise<SimulationRun> {
  const firstAttempt = await options.attempt(run, 0)
  if (firstAttempt.violation === undefined) {
    throw new SandboxError('INVALID_ARGUMENT', text('toolErrors.nothingToShrink'))
  }
  return new RunShrinker(run, firstAttempt, options).shrink()
}

class RunShrinker {
  readonly #options: ShrinkRunOptions
  readonly #shrinker: Shrinker<SimulationRun>
  readonly #failingCheck: string | undefined
  /** For each candidate as text, the tries that did not fail, and their events. */
  readonly #passingTries = new Map<string, { tries: number; events: number }>()
  /** The attempt that produced each failing run. */
  readonly #attemptsByRun = new WeakMap<SimulationRun, RunAttempt>()
  /** The input run up to its violation: with `exact` event numbers, and `timed` with times only, which may not fail. */
  readonly #originalRun: { readonly exact: SimulationRun; readonly timed: SimulationRun }
  #round = 0
  #eventsWithoutGain = 0

  constructor(run: SimulationRun, firstAttempt: RunAttempt, options: ShrinkRunOptions) {
    const { lanes, onProgress, signal } = options
    this.#options = options
    this.#failingCheck = firstAttempt.violation?.check
    const actions = run.actions.slice(0, firstAttempt.actions.length)
    const truncatedRun = { settings: run.settings, actions, notes: [], branches: [] }
    const exact = { ...run, ...truncatedRun, ...(firstAttempt.violation && { violation: firstAttempt.violation }) }
    this.#originalRun = { exact, timed: this.#toFailingRun(truncatedRun, firstAttempt) }
    this.#shrinker = new Shrinker(this.#originalRun.timed, {
      lanes,
      onProgress: (_best, attempts) => onProgress?.(this.#result, attempts),
      isOver: () => signal?.aborted === true || this.#eventsWithoutGain > MAX_EVENTS_WITHOUT_GAIN,
      attempt: (candidate, lane) => this.#tryCandidate(candidate, lane),
    })
  }

  async shrink(): Promise<SimulationRun> {
    const shrinker = this.#shrinker
    while (this.#round < EVENTS_PER_CANDIDATE.length && !shrinker.isOver) {
      const countBefore = shrinker.best.actions.length
      await this.#removeLargeParts()
      const countAfter = shrinker.best.actions.length
      if (countAfter <= TARGET_ACTIONS) break
      // Repeat a round with the same budget while it removes more than a fifth of the actions.
      if (countAfter >= countBefore * 0.8) this.#round += 1
    }
    this.#round = Math.min(this.#round, 1)
    this.#eventsWithoutGain = 0
    // Simplifying each detail pays off only if the run is short enough to read.
    const { length } = shrinker.best.actions
    if (length <= TARGET_ACTIONS || this.#minOmittedShare * length <= 1) await this.#simplifyDetails()
    return this.#result
  }

  get #result(): SimulationRun {
    const { best } = this.#shrinker
    return best === this.#originalRun.timed ? this.#originalRun.exact : best
  }

  async #removeLargeParts(): Promise<void> {
    const shrinker = this.#shrinker
    await this.#trimEnd()
    await this.#trimStart()
    await shrinker.apply([withoutRedundantRepairs])
    await this.#omitTables()
    await shrinker.applyFirst(clientActionPredicates.map((isRemoved) => (run) => removeActions(run, isRemoved)))
    await this.#omitGroups((subject) => (createsTable(subject) || isFinish(subject) ? [] : [kindOf(subject)]))
    await this.#omitGroups((subject) => (isRequest(subject) ? keysNamedBy(subject) : []))
    await shrinker.applyFirst([1, 3].map((count) => withNodes('coordinators', count)))
    await shrinker.apply([withNodes('stores', 3)])
    await shrinker.omit(removableActionsOf, withoutActions, this.#minOmittedShare)
  }

  async #simplifyDetails(): Promise<void> {
    const shrinker = this.#shrinker
    await shrinker.apply(simplifySettings(shrinker.best.settings))
    const simplifyingEdits = ({ action: old }: RunAction) => simplerActions(old).map((by) => replaceAction(old, by))
    while (await shrinker.apply(shrinker.best.actions.flatMap(simplifyingEdits)));
    await this.#closeGaps()
    await this.#omitTables()
    await shrinker.omit(removableActionsOf, withoutActions)
  }

  /** The smallest share of the actions that is worth an attempt. */
  get #minOmittedShare(): number {
    return (this.#attemptsByRun.get(this.#shrinker.best)?.events ?? 0) / (EVENTS_PER_PASS * 2 ** this.#round)
  }

  /** Simulates a candidate, a little later on each try, until the same check fails or its budget is spent. */
  async #tryCandidate(candidate: SimulationRun, lane: number): Promise<SimulationRun | undefined> {
    const { settings, actions } = candidate
    // Skip a candidate that uses a store but has lost the action that adds it.
    if (requiredTopology(actions.map((each) => each.action)).stores > settings.stores) return undefined
    const key = formatRun({ settings, actions, notes: [], branches: [] })
    const passed = this.#passingTries.get(key) ?? { tries: 0, events: 0 }
    this.#passingTries.set(key, passed)
    const shrinkFactor = this.#shrinker.best.actions.length / Math.max(1, actions.length)
    const eventBudget = (EVENTS_PER_CANDIDATE[this.#round] ?? 0) * Math.min(shrinkFactor, MAX_BUDGET_FACTOR)
    const firstMs = actions.find((each) => !isSetUp(each.action))?.atMs ?? Infinity
    const canAffordRetry = () => firstMs < Infinity && passed.events + passed.events / passed.tries <= eventBudget
    while ((passed.tries === 0 || canAffordRetry()) && !this.#shrinker.isOver) {
      const shiftedRun = shiftInTime(candidate, firstMs, passed.tries * RETRY_SHIFT_MS)
      const attempt = await this.#options.attempt(shiftedRun, lane).catch((thrown: unknown) => {
        // With its other settings, the cluster of a candidate may not start.
        if (!SandboxError.is(thrown, 'CLUSTER_NOT_READY')) throw thrown
      })
      if (attempt === undefined) return undefined
      if (attempt.violation !== undefined && attempt.violation.check === this.#failingCheck) {
        this.#eventsWithoutGain = 0
        return this.#toFailingRun(shiftedRun, attempt)
      }
      this.#eventsWithoutGain += attempt.events
      passed.tries += 1
      passed.events += Math.max(1, attempt.events)
    }
    return undefined
  }

  /** Truncates a failing run at its violation, and keeps only times as its positions. */
  #toFailingRun(run: SimulationRun, attempt: RunAttempt): SimulationRun {
    const { violation } = attempt
    const actions = run.actions
      .slice(0, attempt.actions.length)
      .map((runAction, index) => ({ event: 0, atMs: attempt.actions[index]?.atMs ?? 0, action: runAction.action }))
    const failingRun = { ...run, actions, ...(violation && { violation: { ...violation, event: 0 } }) }
    this.#attemptsByRun.set(failingRun, attempt)
    return failingRun
  }

  /** Drops actions before the final checks, which often detect harm done long before. The start stays exactly the same. */
  async #trimEnd(): Promise<void> {
    const fullRun = this.#shrinker.best
    const { actions } = fullRun
    const finish = actions.at(-1)
    if (finish === undefined || !isFinish(finish.action)) return
    const keepFirst =
      (count: number): RunEdit =>
      () =>
        count >= actions.length - 1
          ? undefined
          : { ...fullRun, actions: [...actions.slice(0, count), { ...finish, atMs: actions[count]?.atMs ?? 0 }] }
    const actionsBeforeCause = this.#attemptsByRun.get(fullRun)?.actionsBeforeCause
    if (actionsBeforeCause !== undefined && (await this.#shrinker.apply([keepFirst(actionsBeforeCause)]))) return
    // Try short candidates first, because they are quick. The next round looks closer.
    await this.#shrinker.applyFirst(KEPT_SHARES.map((share) => keepFirst(Math.ceil(share * actions.length))))
  }

  /** Removes as much as possible before the run's last moments, and keeps the same stores as leaders. */
  async #trimStart(): Promise<void> {
    const run = this.#shrinker.best
    const lastMs = run.actions.findLast((each) => !isFinish(each.action))?.atMs ?? 0
    const firstMs = run.actions[0]?.atMs ?? 0
    const edits: RunEdit[] = []
    for (let keptMs = 200; keptMs < lastMs - firstMs; keptMs *= 3) {
      const fromMs = lastMs - keptMs
      const keys = new Set(run.actions.flatMap((each) => ((each.atMs ?? 0) >= fromMs ? keysNamedBy(each.action) : [])))
      const writesKey = (subject: Action) => isWrite(subject) && keysNamedBy(subject).some((key) => keys.has(key))
      for (const keepsAction of [
        () => false,
        (subject: Action) => changesRegions(subject) || writesKey(subject),
        (subject: Action) => !isRequest(subject),
      ]) {
        const trimmedRun = removeActions(run, (each, atMs) => atMs < fromMs && !isSetUp(each) && !keepsAction(each))
        const shorter = trimmedRun && this.#withLeaderTransfers(withoutRedundantRepairs(trimmedRun), run, fromMs)
        if (shorter !== undefined && shorter.actions.length < run.actions.length * 0.7) edits.push(() => shorter)
      }
    }
    await this.#shrinker.applyFirst(edits)
  }

  /** Adds one leadership transfer per region, in place of the removed faults that chose its leader at `fromMs`. */
  #withLeaderTransfers(trimmedRun: SimulationRun, fullRun: SimulationRun, fromMs: number): SimulationRun {
    const performedActions = this.#attemptsByRun.get(fullRun)?.actions ?? []
    const atMs = Math.max(0, Math.floor(fromMs - TRANSFER_MS))
    const transfers = new Map<number, RunAction>()
    for (const [index, runAction] of fullRun.actions.entries()) {
      const [key] = keysNamedBy(runAction.action)
      const leader = performedActions[index]?.leader
      if ((runAction.atMs ?? 0) < fromMs || key === undefined || leader === undefined || transfers.has(leader.regionId))
        continue
      transfers.set(leader.regionId, { event: 0, atMs, action: action('transfer KEY to NODE', key, leader.store) })
    }
    return {
      ...trimmedRun,
      actions: [...trimmedRun.actions, ...transfers.values()].sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)),
    }
  }

  /** Omits tables with their requests. A fault on such a table's leader stays, and names that store instead. */
  #omitTables(): Promise<boolean> {
    const withoutTable = (name: string) => (run: SimulationRun) => {
      const performedActions = this.#attemptsByRun.get(run)?.actions ?? []
      const actions = run.actions.map((item, index) => {
        const store = performedActions[index]?.leader?.store
        const namesTable = store !== undefined && tablesNamedBy(item.action).includes(name)
        return namesTable ? { ...item, action: pinLeaderToStore(item.action, store) } : item
      })
      return pruneRepairs(removeActions({ ...run, actions }, (item) => tablesNamedBy(item).includes(name)))
    }
    return this.#shrinker.apply(groupsOf(this.#shrinker.best, tablesNamedBy).toReversed().map(withoutTable))
  }

  #omitGroups(namesOf: (subject: Action) => readonly string[]): Promise<boolean> {
    const namesOnly = (names: ReadonlySet<string>) => (each: Action) =>
      namesOf(each).length > 0 && namesOf(each).every((name) => names.has(name))
    return this.#shrinker.omit(
      (run) => groupsOf(run, namesOf),
      (run, names) => pruneRepairs(removeActions(run, namesOnly(names))),
      Math.max(1 / 8, this.#minOmittedShare),
    )
  }

  /** Shortens the time between actions, from the last to the first. */
  async #closeGaps(): Promise<void> {
    for (const { action: laterAction } of this.#shrinker.best.actions.toReversed()) {
      const narrowGapTo = (gapMs: number) => (run: SimulationRun) => {
        const index = run.actions.findIndex((each) => each.action === laterAction)
        const fromMs = run.actions[index - 1]?.atMs ?? 0
        const atMs = run.actions[index]?.atMs ?? 0
        const shiftMs = Math.floor((atMs - fromMs - gapMs) / 100) * 100
        return index < 0 || shiftMs < gapMs ? undefined : shiftInTime(run, atMs, -shiftMs)
      }
      await this.#shrinker.applyFirst([500, 3_000].map(narrowGapTo))
    }
  }
}

/** Predicates for all client requests, and for reads only. Requests cause most events, yet many bugs need few of them. */
const clientActionPredicates: ReadonlyArray<(subject: Action) => boolean> = [
  (subject) => isRequest(subject) || subject.form === 'eager-client',
  (subject) => (isRequest(subject) && !isWrite(subject)) || subject.form === 'eager-client',
]

const removableActionsOf = ({ actions }: SimulationRun) =>
  actions.map((each) => each.action).filter((each) => !createsTable(each) && !isFinish(each))
const pruneRepairs = (run: SimulationRun | undefined) => run && withoutRedundantRepairs(run)
const withoutActions = (run: SimulationRun, omitted: ReadonlySet<Action>) =>
  pruneRepairs(removeActions(run, (each) => omitted.has(each)))
