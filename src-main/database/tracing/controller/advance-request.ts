import { isOnShownStore, type InsideStops } from '../common/inside-stops'
import { nextStep } from '../common/request-steps'
import { CUSTOM_STAGE } from '../common/stages'
import { parentOfPart } from '../common/trace-order'
import type { PausedOperation, TracingControl } from '../tracing-views'
import { OTHERS_PAUSE_WITHIN_MS, REQUEST_PAUSES_WITHIN_MS, type Settle } from './trace-moves'

/** Resumes the paused stages of a request until it reaches its next step; see {@link TracingControl.advance}. */
export async function advanceRequest(
  control: Pick<TracingControl, 'state' | 'trace' | 'release'>,
  settle: Settle,
  traceId: string,
  keptPauseIds: ReadonlySet<string>,
  insideStops: InsideStops | undefined,
): Promise<void> {
  /** The pauses that were released here. Nodes confirm that later, and a paused node only when it is resumed. */
  const releasedPauseIds = new Set<string>()
  const findNextStop = () => {
    const { stages, replicas } = control.trace(traceId)
    const isPaused = (pause: PausedOperation) =>
      pause.traceId === traceId && !keptPauseIds.has(pause.pauseId) && !releasedPauseIds.has(pause.pauseId)
    return nextStep(control.state.pauses.filter(isPaused), stages, replicas)
  }
  const first = findNextStop()
  const firstPause = first?.paused[0]
  if (first === undefined || firstPause === undefined) return
  const isShown = (pause: PausedOperation) => isOnShownStore(pause, insideStops)
  // A region command or leader handover is resent until a store accepts it, so each attempt is a step of its own.
  // So is each stage that the author of an added Engine has marked.
  const isRepeatable = ({ stage }: PausedOperation) =>
    stage === CUSTOM_STAGE ||
    stage === 'coordinator.pushRegionCmd' ||
    (stage === 'raft.send' && first.step.kind === 'hand-over')
  let hasReleasedAttempt = false
  const isSameStop = (currentStop: ReturnType<typeof findNextStop>) => {
    const at = currentStop?.paused[0]
    if (currentStop === undefined || at === undefined) return false
    if (isRepeatable(at) && hasReleasedAttempt) return false
    // The request does not stop at the parts of a stage.
    if (isShown(firstPause)) return at === firstPause || (at.nodeId === firstPause.nodeId && at.stage in parentOfPart)
    return !isShown(at) && currentStop.step.kind === first.step.kind && currentStop.step.nodeId === first.step.nodeId
  }
  const isRunning = () =>
    control.trace(traceId).summary.state === 'running' ||
    control.state.pauses.some(({ pauseId }) => releasedPauseIds.has(pauseId))
  // Other nodes may still be about to pause, at a step that comes before the known ones.
  const quietMs = () => (isRunning() ? REQUEST_PAUSES_WITHIN_MS : OTHERS_PAUSE_WITHIN_MS)
  for (let now: ReturnType<typeof findNextStop> = first; now !== undefined && isSameStop(now); now = findNextStop()) {
    const pausesToRelease = isShown(firstPause) ? now.paused.slice(0, 1) : now.paused.filter((pause) => !isShown(pause))
    hasReleasedAttempt ||= pausesToRelease.some(isRepeatable)
    for (const { pauseId } of pausesToRelease) {
      releasedPauseIds.add(pauseId)
      // The user may have killed its node or finished the request meanwhile.
      const isPaused = control.state.pauses.some((pause) => pause.pauseId === pauseId)
      if (isPaused) await control.release(pauseId, { kind: 'deliver' })
    }
    await settle(quietMs, () => isSameStop(findNextStop()))
  }
}
