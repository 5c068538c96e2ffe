import { valueAt } from '../true-run'
import type { LiveTruth } from './live-truth'

/** The coordinators' map, by region. */
export const mapOf = ({ program, event }: LiveTruth) => valueAt(program.map, event) ?? {}

export const storesOf = (truth: LiveTruth) => [...truth.program.regions.keys()]
export const recordOn = (truth: LiveTruth, store: unknown) => truth.regions(store)[truth.regionId]

/** The region's stores in the last map that has it. A store that is down can still have a replica that was moved away. */
export function holdersOf({ program, event, regionId }: LiveTruth): readonly number[] {
  return program.map.findLast(({ at, value }) => at <= event && regionId in value)?.value[regionId]?.storeIds ?? []
}

export const goneOn = (truth: LiveTruth) => holdersOf(truth).filter((id) => recordOn(truth, id) === undefined)
export const isGoneOnMost = (truth: LiveTruth) => goneOn(truth).length * 2 > holdersOf(truth).length

/** Whether the store has started again since the request began. */
export const hasRestarted = (truth: LiveTruth, store: unknown) =>
  truth.node(store)?.life !== truth.atRequest.node(store)?.life

/** Whether the test has passed at some time since the request began. */
export const duringRequest = (truth: LiveTruth, test: (then: LiveTruth) => boolean) =>
  truth.between(truth.atRequest.event, truth.event, test)

/** Whether a store is down, a link is cut, or another request is open. */
function hasObstacle(truth: LiveTruth): boolean {
  const { program, event } = truth
  const open = [...program.requests.values()]
    .flatMap((history) => valueAt(history, event) ?? [])
    .filter(({ durationMs }) => durationMs === undefined)
  const { cut = [] } = valueAt(program.links, event) ?? {}
  return open.length > 1 || cut.length > 0 || storesOf(truth).some((id) => !truth.isRunning(id))
}

/** Whether the request meets an obstacle at any time before its end, so that a step may not have its effect. */
export function isDisturbed(truth: LiveTruth): boolean {
  const traceId = truth.request?.traceId
  return truth.atRequest.will((then) => then.request?.traceId === traceId && !then.isOver && hasObstacle(then))
}
