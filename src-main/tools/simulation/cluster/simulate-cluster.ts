import { SeededRandom, RealClock } from '#base/env'
import { program } from '#database/cluster/program'
import { tablesNeededBy, type Action } from './actions'
import type { ClusterViolation } from './checks/cluster-monitor'
import { ActionGenerator } from './draw/draw-actions'
import { RunWeights, type Focus } from './draw/draw-focus'
import { drawHandovers } from './draw/draw-handovers'
import { drawLastingFaults } from './draw/draw-lasting-faults'
import { drawScanRounds } from './draw/draw-scan-rounds'
import { drawSettings } from './draw/draw-settings'
import { plantedBugs, type PlantedBug, type PlantedBugName } from './planted-bugs'
import { Replay, type ReplayOptions } from './replay'
import { SETTLE_MS, formatAction, type Position, type RunAction, type SimulationRun } from './run-file'

/** The result of simulating a cluster. */
export interface ClusterReport {
  /** The run with its end, and the violation if there is one. {@link replayRun} reproduces it exactly. */
  readonly run: SimulationRun
  readonly violation: ClusterViolation | undefined
  readonly events: number
  readonly virtualMs: number
  readonly traceHash: string
  /** The counts of finished jobs and transactions; see {@link Replay.done}. */
  readonly done: Readonly<Record<string, number>>
}

export interface ReplayReport extends ClusterReport {
  /** The two events between which the replay first diverged from the recording, or undefined if all hashes match. */
  readonly differsBetween: readonly [event: number, event: number] | undefined
  /** A warning for each action without a recorded hash that had no effect, because it names an unknown table. */
  readonly ignored: readonly string[]
}

export type RunOptions = ReplayOptions & {
  /** A deliberate defect of the stores. */
  readonly bug?: PlantedBugName | undefined
  /** The focus of a generated run. By default, the seed chooses it. */
  readonly focus?: Focus | undefined
  /** The end time of a run that does not specify one, in ms since its start. */
  readonly untilMs?: number
  /** Called with the event that a simulation has reached. */
  readonly onProgress?: (event: number) => void
  /** Called right before each action of a recorded run. */
  readonly onAction?: (action: Action, replay: Replay) => void
}

const FINISH: Action = { form: 'finish', values: [] }
/** The factor by which a run may grow to finish an idle period, whose events would otherwise be wasted. */
const IDLE_OVERRUN_FACTOR = 1.25

/** The program's version. Runs record it, because another version may behave differently. */
export const programVersion = program.version

/**
 * Simulates clients and faults for `events` events, then adds faults that last, and runs the final checks.
 *
 * @throws SandboxError CANCELLED, CLUSTER_NOT_READY
 */
export async function simulateCluster(seed: string, events: number, options: RunOptions = {}): Promise<ClusterReport> {
  const random = new SeededRandom(seed).fork('actions')
  const bug: PlantedBug | undefined = options.bug && plantedBugs[options.bug]
  const weights = new RunWeights(random, options.focus)
  const settings = {
    ...drawSettings(seed, random, weights, options.engines),
    // Use the default settings: a stale leader needs leases, several replicas, and an election that ends while clients
    // still wait.
    ...(bug?.needsOldLeader === true && { overrides: undefined }),
    bug: options.bug,
    program: programVersion,
  }
  const replay = await Replay.start(settings, options)
  function* generateActions(): Iterable<RunAction> {
    if (
      options.engines?.added?.some(({ module }) => module.name === settings.tableEngine && module.replicated === true)
    ) {
      for (const round of drawHandovers(random.fork('handovers'), settings.stores, replay.atMs)) {
        for (const drawn of round) yield { event: 0, ...drawn }
        options.onProgress?.(replay.event)
        // The final checks will report this answer, and a short run shrinks faster.
        if (replay.workload.keyValues.findViolation()?.blocked !== undefined) return yield { event: 0, action: FINISH }
      }
    }
    if (options.focus === 'scans') {
      for (const round of drawScanRounds(random.fork('scans'), replay.atMs)) {
        for (const drawn of round) yield { event: 0, ...drawn }
        options.onProgress?.(replay.event)
      }
    }
    const generator = new ActionGenerator(settings, random, replay.atMs, weights)
    if (bug?.needsOldLeader === true) generator.beginWithOldLeader(replay.atMs)
    while (replay.event < events * (generator.isIdle(replay.atMs) ? IDLE_OVERRUN_FACTOR : 1)) {
      yield { event: 0, ...generator.next(replay) }
      options.onProgress?.(replay.event)
    }
    // A deliberate defect needs no lasting faults, which would only make its run harder to read.
    const lastingFaults = bug === undefined ? drawLastingFaults(random.fork('lasting faults'), replay) : []
    for (const drawn of lastingFaults) yield { event: 0, ...drawn }
    yield { event: 0, action: FINISH }
  }
  const { actions } = await executeActions(replay, generateActions())
  return reportOf(replay, { settings, actions, notes: [], branches: [] })
}

/** Executes a recorded run, without its branches. @throws SandboxError CANCELLED, CLUSTER_NOT_READY */
export async function replayRun(run: SimulationRun, options: RunOptions = {}): Promise<ReplayReport> {
  const { settings, notes, branches, end = { event: 0, atMs: options.untilMs ?? 0 } } = run
  const replay = await Replay.start(settings, options)
  const { actions, ...findings } = await executeActions(replay, run.actions, end, options.onAction)
  // The file ends at its violation, which can come a little later in another course.
  if (run.violation !== undefined && findings.differsBetween !== undefined && actions.at(-1)?.action.form !== 'finish')
    await reportUnhandledRejections(replay, () => replay.runTo({ event: 0, atMs: replay.atMs + SETTLE_MS }))
  return { ...reportOf(replay, { settings, actions, notes, branches }), ...findings }
}

interface Execution extends Pick<ReplayReport, 'differsBetween' | 'ignored'> {
  /** The actions, with the positions and hashes at which they happened. */
  readonly actions: readonly RunAction[]
}

async function executeActions(
  replay: Replay,
  plannedActions: Iterable<RunAction>,
  end: Position & Pick<RunAction, 'traceHash'> = { event: 0 },
  onAction?: RunOptions['onAction'],
): Promise<Execution> {
  const actions: RunAction[] = []
  const ignored: string[] = []
  let lastMatchingEvent = 0
  let differsBetween: ReplayReport['differsBetween']
  const compareHash = (recordedHash: string | undefined): void => {
    if (recordedHash === replay.traceHash) lastMatchingEvent = replay.event
    else if (recordedHash !== undefined) differsBetween ??= [lastMatchingEvent, replay.event]
  }
  await reportUnhandledRejections(replay, async () => {
    for (const plannedAction of plannedActions) {
      const { action, traceHash: recordedHash } = plannedAction
      await replay.runTo(plannedAction)
      if (replay.violation !== undefined) break
      compareHash(recordedHash)
      const missingTable = tablesNeededBy(action).find((table) => !replay.workload.hasTable(table))
      if (missingTable !== undefined && recordedHash === undefined) {
        ignored.push(`"${formatAction(plannedAction)}" had no effect: there is no table ${missingTable}.`)
      }
      actions.push({ event: replay.event, atMs: replay.atMs, action, traceHash: replay.traceHash })
      onAction?.(action, replay)
      if (action.form === 'finish') await replay.finish()
      else replay.act(action)
    }
    await replay.runTo(end)
    compareHash(end.traceHash)
  })
  return { actions, differsBetween, ignored }
}

/** Runs `work`, reporting unhandled rejections as violations. No other replay may run in this thread meanwhile. */
export async function reportUnhandledRejections(replay: Replay, work: () => Promise<void>): Promise<void> {
  process.on('unhandledRejection', replay.reportError)
  try {
    await work()
    // Node reports unhandled rejections only when the event loop turns.
    await new RealClock().sleep(0)
  } finally {
    process.off('unhandledRejection', replay.reportError)
  }
}

/** Completes a run with the end and the violation that its replay has reached. */
export function reportOf(replay: Replay, run: SimulationRun): ClusterReport {
  const { event, atMs, traceHash, violation } = replay
  const position = { event, atMs }
  const found = violation && { violation: { ...position, check: violation.check, message: violation.message } }
  return {
    run: { ...run, end: { ...position, traceHash }, ...found },
    violation,
    events: event,
    virtualMs: atMs,
    traceHash,
    done: replay.done,
  }
}
