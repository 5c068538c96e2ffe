import {
  followedRegionOf,
  isOfOtherRegions,
  storesAtLastStep,
  tableStepsOf,
  type TableStep,
} from '../common/table-steps'
import { OTHERS_PAUSE_WITHIN_MS, REQUEST_PAUSES_WITHIN_MS, type Settle, type StepControl } from './trace-moves'

const STEPS_PER_STORE = 7

/**
 * Advances the creation or deletion of a table by one step of the followed region. The other regions run without
 * stopping, except on stores that are paused for the followed one.
 * @param regionId the region that the user follows; by default the first one
 */
export async function advanceTableJob(
  control: StepControl,
  settle: Settle,
  regionId: number | undefined,
): Promise<void> {
  /** The stages that were resumed here. Nodes report that only later. */
  const releasedPauseIds = new Set<string>()
  const tracePauses = control.pauses
  const pendingStops = () => {
    const unreleasedPauses = tracePauses().filter(({ pauseId }) => !releasedPauseIds.has(pauseId))
    return tableStepsOf(unreleasedPauses, control.trace().stages, regionId)
  }
  const [firstStop] = pendingStops()
  if (firstStop === undefined) return
  const stopsToSkip = () =>
    pendingStops().filter(({ step }) => isOfOtherRegions(step) || isPartOf(firstStop.step, step))
  const haveStoresFinished = () => {
    const { stages } = control.trace()
    const finishedIds = storesAtLastStep(stages, followedRegionOf(stages, regionId))
    return (firstStop.step.storeIds ?? []).every((storeId) => finishedIds.includes(storeId))
  }
  const hasReachedNextStep = () => {
    if (tracePauses().some(({ pauseId }) => releasedPauseIds.has(pauseId)) || !haveStoresFinished()) return false
    const [nextStop] = pendingStops()
    if (nextStop !== undefined) return isExpectedSuccessor(nextStop.step, firstStop.step)
    const isOnStores = (firstStop.step.storeStep ?? firstStop.step.storeIds) !== undefined
    return !isOnStores && control.trace().summary.state !== 'running'
  }
  const quietMs = () => (hasReachedNextStep() ? OTHERS_PAUSE_WITHIN_MS : REQUEST_PAUSES_WITHIN_MS)
  for (let stopsToRelease = [firstStop]; stopsToRelease.length > 0; stopsToRelease = stopsToSkip()) {
    for (const { paused } of stopsToRelease) {
      releasedPauseIds.add(paused.pauseId)
      // A node that was killed meanwhile has nothing to resume.
      const isPaused = tracePauses().some(({ pauseId }) => pauseId === paused.pauseId)
      if (isPaused) await control.release(paused.pauseId)
    }
    await settle(quietMs, () => stopsToSkip().length > 0)
  }
}

const isSending = ({ kind }: TableStep): boolean => kind === 'send-create' || kind === 'send-drop'

/** Whether a pause belongs to the step being taken, which can send all commands or take all steps of several stores. */
const isPartOf = (takenStep: TableStep, step: TableStep): boolean =>
  isSending(takenStep) ? isSending(step) : takenStep.storeIds?.includes(step.nodeId) === true

/**
 * Whether `nextStep` is the expected successor of the step just taken. The other stores are paused all the time, and must
 * not be chosen while this one only waits for its disk.
 */
function isExpectedSuccessor(nextStep: TableStep, takenStep: TableStep): boolean {
  if (takenStep.kind === 'report-deleted') return nextStep.peerId === takenStep.nodeId
  if (takenStep.kind === 'repeat-drop') return nextStep.peerId !== undefined
  // The client learns of the majority only at its next poll.
  if (takenStep.kind === 'count-majority') return nextStep.kind === 'table-deleted'
  const staysOnStore = takenStep.storeStep !== undefined && takenStep.storeStep < STEPS_PER_STORE
  return !staysOnStore || nextStep.nodeId === takenStep.nodeId
}
