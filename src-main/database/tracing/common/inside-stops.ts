import type { StepStage } from './change-steps'

/** The view "Inside a store", in which a request stops at every stage on the shown store. */
export interface InsideStops {
  /** Undefined while the view follows the request from store to store. */
  readonly storeId?: number | undefined
}

/** Whether a stage is a stop of its own. @param inside undefined in the other views, which stop only at steps */
export function isOnShownStore({ stage, nodeId }: StepStage, inside: InsideStops | undefined): boolean {
  if (inside === undefined || nodeId === 0 || stage.startsWith('coordinator.')) return false
  return inside.storeId === undefined || inside.storeId === nodeId
}
