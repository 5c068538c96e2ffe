import { stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import type { RequestMoment } from '#renderer/services/live/request-moment'

/** The path of a request through one store. For a transaction or a repeated request, it covers only the latest call. */
export interface StoreVisit {
  /** The region that the request works on, or undefined until the request reaches the store. */
  readonly regionId: number | undefined
  /** The stages that have begun, including paused ones. */
  readonly reachedStages: readonly StageEvent[]
  /** The stages that have taken effect. */
  readonly passedStages: readonly StageEvent[]
  /** The stage of the shown step, if it is on this store. */
  readonly now: StageEvent | undefined
}

/** Returns whether a store runs the stage, and not the client or a coordinator. */
export const isStageOfStore = ({ stage }: StageEvent): boolean => !/^(client|coordinator)\./.test(stage)

/** Returns the stage of the shown step, and undefined if the request is not paused. */
export const stageOfStep = (request: RequestMoment | undefined): StageEvent | undefined =>
  request?.step === undefined ? undefined : request.stage

/** The step of a message belongs to its receiver, even if the stage is the sender's. */
const actorOf = ({ step }: RequestMoment) =>
  step?.isTaken === true && step.nodeId !== 0 ? step.nodeId : step?.stage.nodeId

const regionOfStage = (stage: StageEvent | undefined) => stage?.regionId ?? stage?.entry?.regionId

/** Returns the store of the shown step. For a step elsewhere, it returns the store that the request is about. */
export function storeOfRequest(request: RequestMoment): number | undefined {
  const currentStage = stageOfStep(request)
  if (currentStage !== undefined && isStageOfStore(currentStage)) return actorOf(request)
  if (currentStage?.stage === 'coordinator.pushRegionCmd') return currentStage.peerId
  const passed = request.stages.filter((stage) => isStageOfStore(stage) && !request.pausedIds.includes(stageId(stage)))
  const validateStage = passed.findLast(({ stage }) => stage === 'service.validate')
  return (validateStage ?? passed.at(-1))?.nodeId ?? request.replicas.leaderId
}

/** Selects the stages of a request on one store, in the region that the step or else the store's last stage is about. */
export function storeVisitOf(request: RequestMoment | undefined, storeId: number | undefined): StoreVisit {
  const { stages = [], pausedIds = [] } = request ?? {}
  const stepStage = stageOfStep(request)
  const currentStage = request !== undefined && actorOf(request) === storeId ? stepStage : undefined
  const storeStages = stages.filter(({ nodeId }) => nodeId === storeId)
  const isPaused = (stage: StageEvent) => pausedIds.includes(stageId(stage))
  const regionId = regionOfStage(currentStage ?? storeStages.findLast((stage) => !isPaused(stage)) ?? storeStages[0])
  const regionStages = storeStages.filter((stage) => (regionOfStage(stage) ?? regionId) === regionId)
  const reachedStages = regionStages.slice(startOfLastCall(regionStages))
  // The batch is written only after all its column families.
  const isBatchOpen = reachedStages.some((event) => event.stage === 'rawEngine.columnFamily' && isPaused(event))
  const passedStages = reachedStages.filter(
    (event) => !isPaused(event) && !(isBatchOpen && event.stage.startsWith('rawEngine.')),
  )
  return { regionId, reachedStages, passedStages, now: currentStage }
}

/** Returns the index of the latest call's first stage. A follower gets no call, so its latest entry counts. */
function startOfLastCall(stages: readonly StageEvent[]): number {
  const callIndex = stages.findLastIndex(({ stage }) => stage === 'service.validate')
  if (callIndex >= 0) return callIndex
  const logIndex = stages.findLast(({ entry }) => entry !== undefined)?.entry?.index
  return Math.max(
    0,
    stages.findIndex(({ entry }) => entry?.index === logIndex),
  )
}
