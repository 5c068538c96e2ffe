import { isOwnStop } from '../common/inside-stops'
import { nextStep, type RequestStep } from '../common/request-steps'
import { CUSTOM_STAGE, isClientCall, isStorageStage } from '../common/stages'
import { parentOfPart, stageId } from '../common/trace-order'
import type { StageEvent } from '../stage-event'
import type { PausedOperation, StepChoices, TakenStep } from '../tracing-views'
import { OTHERS_PAUSE_WITHIN_MS, REQUEST_PAUSES_WITHIN_MS, type Settle, type StepControl } from './trace-moves'

/** The longest wait for the work of a resumed stage, which may need a slow disk. */
const STAGE_ENDS_WITHIN_MS = 4_000

/**
 * Takes one step of a request, and waits for its effect. Returns undefined if nothing ran.
 * @param isAtPause whether the user sees the paused stage itself, and not a step that was taken
 */
export async function advanceRequest(
  control: StepControl,
  settle: Settle,
  choices: StepChoices,
  isAtPause: boolean,
): Promise<TakenStep | undefined> {
  const { inside } = choices
  /** The resumed stages as they were while paused, by pause id. Nodes confirm a release later, and a suspended node never. */
  const released = new Map<string, StageEvent | undefined>()
  const { pauses } = control
  const movable = () => withoutQueuedNews(pauses(), control.trace().stages)
  // If nothing else can move, the step delivers the messages that were kept.
  const keptIds = movable().every(({ pauseId }) => choices.keptIds.includes(pauseId)) ? [] : choices.keptIds
  const commits = () => control.trace().stages.filter(({ stage }) => stage === 'raftNode.commit')
  const findNextStop = () => {
    const { stages, replicas } = control.trace()
    const waiting = movable().filter(({ pauseId }) => !keptIds.includes(pauseId) && !released.has(pauseId))
    return nextStep(waiting, stages, replicas)
  }
  const first = findNextStop()
  const firstPause = first?.paused[0]
  if (first === undefined || firstPause === undefined) return undefined
  const isOneStage = isOwnStop(firstPause, inside)
  const earlierCommitCount = commits().length
  // A region command or leader handover is resent until a store accepts it, so each attempt is a step of its own.
  // So is each stage that the author of an added Engine has marked, and each call of the client.
  const isRepeatable = ({ stage }: PausedOperation) =>
    stage === CUSTOM_STAGE ||
    stage === 'coordinator.pushRegionCmd' ||
    isClientCall(stage) ||
    (stage === 'raft.send' && first.step.kind === 'hand-over')
  let { step } = first
  let hasReleasedAttempt = false
  const isSameStop = (stop: ReturnType<typeof findNextStop>) => {
    const at = stop?.paused[0]
    if (stop === undefined || at === undefined || (isRepeatable(at) && hasReleasedAttempt)) return false
    // The request does not stop at the parts of a stage.
    if (isOneStage)
      return at.pauseId === firstPause.pauseId || (at.nodeId === firstPause.nodeId && at.stage in parentOfPart)
    return !isOwnStop(at, inside) && continues(step, stop.step)
  }
  const quietMs = () => {
    const { stages, summary } = control.trace()
    const resumed = [...released.values()].flatMap((event) =>
      event && control.isRunning(event.peerId ?? event.nodeId) ? event : [],
    )
    if (pauses().some(({ pauseId }) => released.has(pauseId))) return REQUEST_PAUSES_WITHIN_MS
    // A node reports a stage again when it ends. A stage that contains a paused one cannot end yet.
    const isBlocked = (nodeId: number) => pauses().some((pause) => pause.nodeId === nodeId && !pause.isMessage)
    if (resumed.some((event) => isStorageStage(event.stage) && stages.includes(event) && !isBlocked(event.nodeId)))
      return STAGE_ENDS_WITHIN_MS
    const isBusy = summary.state === 'running' || resumed.some((event) => lacksSuccessor(event, stages))
    return isBusy ? REQUEST_PAUSES_WITHIN_MS : OTHERS_PAUSE_WITHIN_MS
  }
  for (let now: ReturnType<typeof findNextStop> = first; now !== undefined && isSameStop(now); now = findNextStop()) {
    const pausesToRelease = isOneStage
      ? now.paused.slice(0, 1)
      : now.paused.filter((pause) => !isOwnStop(pause, inside))
    hasReleasedAttempt ||= pausesToRelease.some(isRepeatable)
    if (now.step.kind !== step.kind) step = now.step
    for (const { pauseId, stageId: id } of pausesToRelease) {
      // The user may have killed its node or finished the request meanwhile.
      if (!pauses().some((pause) => pause.pauseId === pauseId)) continue
      released.set(
        pauseId,
        control.trace().stages.find((event) => stageId(event) === id),
      )
      await control.release(pauseId)
    }
    await settle(quietMs, () => isSameStop(findNextStop()))
  }
  for (const { pauseId } of pauses()) released.delete(pauseId)
  if (released.size === 0) return undefined
  const stageIds = [...released.values()].flatMap((event) => (event === undefined ? [] : stageId(event)))
  const commit = commits()[earlierCommitCount]
  const taken = { step, stageIds, isOneStage, commitId: commit && stageId(commit) }
  // These steps would change nothing that the user has not seen: a paused call is drawn, and a commit is already decided.
  const isSeen =
    (isAtPause && isClientCall(firstPause.stage)) ||
    (firstPause.stage === 'raftNode.commit' && step.kind !== 'announce-commit' && stageIds.length === 1)
  return isSeen ? advanceRequest(control, settle, choices, false) : taken
}

/** Leaves out the news of a commit while an entry is ahead of it on the same link. */
function withoutQueuedNews(pauses: readonly PausedOperation[], stages: readonly StageEvent[]) {
  const peerOf = (pause: PausedOperation) => stages.find((each) => stageId(each) === pause.stageId)?.peerId
  const entries = pauses.filter(({ stage }) => stage === 'raft.receive')
  return pauses.filter(
    (news) =>
      news.stage !== 'raft.announceCommit' ||
      !entries.some((entry) => entry.nodeId === peerOf(news) && news.nodeId === peerOf(entry)),
  )
}

/** Whether a paused stage belongs to the step that is being taken. An answer can turn out to be an error on its way back. */
function continues(step: RequestStep, { kind, nodeId }: RequestStep): boolean {
  const isAnswer = step.kind === 'answer' || step.kind === 'answer-request'
  return (kind === step.kind && nodeId === step.nodeId) || (isAnswer && ['refuse', 'no-answer', 'fail'].includes(kind))
}

/** Whether the stage that usually follows a resumed one is still missing. Other nodes are paused meanwhile, and must not overtake it. */
function lacksSuccessor(event: StageEvent, stages: readonly StageEvent[]): boolean {
  const { stage, nodeId, peerId, messageId, entry } = event
  const ofEntry = stages.filter((each) => each.regionId === event.regionId && each.entry?.index === entry?.index)
  const named = (name: StageEvent['stage']) => ofEntry.filter((each) => each.stage === name)
  switch (stage) {
    case 'raft.send':
      return !named('raft.receive').some((each) => each.messageId === messageId)
    case 'raft.ack':
      return (
        named('raftNode.commit').length === 0 &&
        named('raft.ack').length * 2 >= new Set(named('raft.send').map((each) => each.peerId)).size
      )
    case 'raft.announceCommit':
      return !named('stateMachine.onApply').some((each) => each.nodeId === peerId)
    case 'stateMachine.onApply':
      return (
        stages.includes(event) &&
        stages.findLast((each) => each.nodeId === nodeId && each.stage !== 'raft.announceCommit') === event
      )
    case 'service.respond':
      return (
        stages[0]?.nodeId === 0 &&
        !stages.some(
          (each) => each.nodeId === 0 && (each.logicalTime > event.logicalTime || each.stage === 'client.result'),
        )
      )
    default:
      return false
  }
}
