import type { TextValue } from '#locales/text'
import type { KeyLeader } from './replay'
import type { RunViolation, SimulationRun } from './run-file'
import { keysNamedBy } from './shrink-edits'
import { replayRun } from './simulate-cluster'
import type { SimulatedEngines } from './simulated-engines'

/** The extra time that an attempt gets, because a violation may come later when messages take another course. */
const EXTRA_MS = 5_000

/** The result of one execution of a run during shrinking. It can be sent between threads. */
export interface RunAttempt {
  readonly violation: RunViolation | undefined
  readonly events: number
  /** The number of actions before the wrong response, if the violation names one. It is detected only at the end. */
  readonly actionsBeforeCause: number | undefined
  /** The time and leader of each action that was performed, in order. */
  readonly actions: ReadonlyArray<{
    /** The time since the start of the run, chosen so that the action follows the same events if possible. */
    readonly atMs: number
    /** The leader of the action's first key at that time. */
    readonly leader: KeyLeader | undefined
  }>
}

/** Returns the time, in ms since its start, until which a run is simulated to see whether its violation recurs. */
export const replayDeadlineMs = ({ violation, actions }: SimulationRun): number =>
  Math.max(violation?.atMs ?? 0, actions.at(-1)?.atMs ?? 0) + EXTRA_MS

/** Simulates a candidate run, and reports whether it fails. @throws SandboxError CANCELLED, CLUSTER_NOT_READY */
export async function attemptRun(run: SimulationRun, engines?: SimulatedEngines): Promise<RunAttempt> {
  const actions: Array<RunAttempt['actions'][number]> = []
  let lastEvent = Infinity
  const {
    run: recordedRun,
    events,
    violation,
  } = await replayRun(run, {
    engines,
    // The final checks take as long as they need.
    untilMs: run.actions.at(-1)?.action.form === 'finish' ? 0 : replayDeadlineMs(run),
    onAction(action, replay) {
      const [key] = keysNamedBy(action)
      const { isAtEvent, nowUs } = replay.cluster.simulation.clock
      // Placed by its time alone, the action would come before the event that it should follow.
      const followsEvent = isAtEvent && replay.event > lastEvent
      const atMs = Math.max(actions.at(-1)?.atMs ?? 0, (nowUs + (followsEvent ? 1 : 0)) / 1000)
      lastEvent = replay.event
      actions.push({ atMs, leader: key === undefined ? undefined : replay.leaderOf(key) })
    },
  })
  const causeEvent = causeEventOf(violation?.text)
  const actionsBeforeCause =
    causeEvent === undefined ? undefined : recordedRun.actions.filter(({ event }) => event <= causeEvent).length
  return { violation: recordedRun.violation, events, actionsBeforeCause, actions }
}

/** Returns the event that the text of a violation names, if it names one. */
function causeEventOf(message: TextValue | undefined): number | undefined {
  const event = typeof message === 'object' && 'parameters' in message ? message.parameters['event'] : undefined
  return typeof event === 'number' ? event : undefined
}
