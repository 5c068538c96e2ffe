import type { StepStage } from './change-steps'

/** The settings of the view "Inside a store", in which a request stops in every layer of the shown store. */
export interface InsideStops {
  /** The id of the shown store, or undefined while the view follows the request from store to store. */
  readonly storeId?: number | undefined
}

/**
 * Whether a stage runs on the shown store outside Raft, and so is a stop of its own. `insideView` is undefined in the other views, which
 * stop only at steps.
 */
export function isOwnStop({ stage, nodeId }: StepStage, insideView: InsideStops | undefined): boolean {
  if (insideView === undefined || nodeId === 0 || /^(coordinator|raft|raftNode|log)\./.test(stage)) return false
  return insideView.storeId === undefined || insideView.storeId === nodeId
}
