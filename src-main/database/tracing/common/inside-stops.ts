import type { StepStage } from './change-steps'

/** The settings of the view "Inside a store", in which a request stops at every stage on the shown store. */
export interface InsideStops {
  /** The id of the shown store, or undefined while the view follows the request from store to store. */
  readonly storeId?: number | undefined
}

/**
 * Whether a stage runs on the shown store, and so is a stop of its own. `insideView` is undefined in the other views, which
 * stop only at steps.
 */
export function isOnShownStore({ stage, nodeId }: StepStage, insideView: InsideStops | undefined): boolean {
  if (insideView === undefined || nodeId === 0 || stage.startsWith('coordinator.')) return false
  return insideView.storeId === undefined || insideView.storeId === nodeId
}
