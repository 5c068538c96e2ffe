import type { DecisionView } from '#database/model/decision-view'
import { schedulingChoice, type LimitPreset, type SchedulerMode, type SchedulerName } from '#database/model/scheduling'
import { plainOf, type Plain } from '#database/rpc/messages/plain'
import type { Decision, GetSchedulingResponse } from '#proto/sandbox/scheduling_pb'
import { keyViewOf, type TableNames } from '../keys/key-view'

/** The settings of the coordinators' schedulers, and their decisions with reasons. */
export interface SchedulingView {
  /** The mode that the settings match, or undefined if they match none. */
  readonly mode: SchedulerMode | undefined
  /** The preset of limits that the settings match, or undefined if they match none. */
  readonly limits: LimitPreset | undefined
  /** The value of each setting, by its name. */
  readonly settings: Record<string, string>
  /** Whether scheduling pauses, because a user steps through requests or has set a pause. */
  readonly isResting: boolean
  readonly stores: Array<{
    readonly storeId: number
    /** The number of replicas on the store. */
    readonly replicas: number
    /** Whether the store's replicas are being moved to other stores. */
    readonly isLeaving: boolean
  }>
  /** The newest run of each scheduler that is not off. */
  readonly latest: DecisionView[]
  /** The decisions to change something, newest first. */
  readonly decisions: DecisionView[]
}

/** Converts the coordinators' response to the form that screens and commands show. */
export function schedulingView(message: GetSchedulingResponse, tableNames: TableNames): SchedulingView {
  const response = plainOf(message)
  const settings = Object.fromEntries(response.settings.map(({ name, value }) => [name, value]))
  return {
    ...schedulingChoice(settings),
    settings,
    isResting: response.isResting,
    stores: response.stores.map(({ storeId, replicas, isLeaving }) => ({ storeId, replicas, isLeaving })),
    latest: response.latest.map((decision) => decisionView(decision, tableNames)),
    decisions: response.decisions.map((decision) => decisionView(decision, tableNames)).reverse(),
  }
}

/** Converts a scheduler's decision, as the coordinators send it, for display. */
export const decisionOf = (message: Decision, tableNames: TableNames): DecisionView =>
  decisionView(plainOf(message), tableNames)

/** Converts a scheduler's decision for display, with a readable split key. */
function decisionView(decision: Plain<Decision>, tableNames: TableNames): DecisionView {
  const { id, atMs, scheduler, change, regionId, targetRegionId, fromStoreId, toStoreId, splitKey } = decision
  return {
    jobId: id,
    atMs,
    scheduler: scheduler as SchedulerName,
    reason: decision.reason,
    change: change === '' ? undefined : (change as DecisionView['change']),
    regionId,
    targetRegionId,
    fromStoreId,
    toStoreId,
    splitKey: splitKey.length === 0 ? '' : keyViewOf(splitKey, tableNames).text,
    figures: decision.figures,
    rejections: decision.rejections,
    error: decision.error,
  }
}
