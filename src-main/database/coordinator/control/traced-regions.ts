import { isDeepStrictEqual } from 'node:util'
import { LRUCache } from 'lru-cache'
import { KeyedQueue } from '#base/queues'
import { commandsOf, type Job } from '#database/model/job'
import { storeIdsOf } from '#database/model/region'
import type { ReplicaReport } from '#database/rpc/messages/replica-report'
import { tableOperations, type OperationName } from '#database/tracing/common/stages'
import { MAX_SHOWN_REGIONS, type RegionInMap } from '#database/tracing/common/table-stages'
import { describedStage } from '#database/tracing/stage'
import type { StageDatum } from '#database/tracing/stage-event'
import { tableDatum } from '#database/tracing/table-request'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { MetaDraft } from '../meta/meta-state'
import { deletedRegions, jobs, regions } from '../meta/meta-table'
import { isPending } from '../model/jobs'
import type { ControlFunction, MetaControl } from './meta-control'

/** The maximum number of regions that are traced at once. The least recently used are forgotten first. */
const MAX_TRACED_REGIONS = 256

/** Traces regions that are created until they have a leader, and dropped ones until all their stores have deleted them. */
export class TracedRegions {
  readonly #control: MetaControl
  readonly #traces = new LRUCache<number, RequestTrace>({ max: MAX_TRACED_REGIONS })
  /** Serializes the reports of each trace. Otherwise two stores could both be counted as the first. */
  readonly #reportQueue = new KeyedQueue<string>()

  constructor(control: MetaControl) {
    this.#control = control
  }

  track(regionIds: readonly number[], trace: RequestTrace): void {
    for (const regionId of regionIds) this.#traces.set(regionId, trace)
  }

  /**
   * Records a stage for each traced region that a store's report changes, and then applies the report.
   *
   * @param apply commits `plan`
   */
  async applyReport(
    plan: ControlFunction<void>,
    storeId: number,
    replicas: readonly ReplicaReport[],
    apply: () => Promise<void>,
  ): Promise<void> {
    const regionIds = replicas.map(({ regionId }) => regionId).filter((regionId) => this.#traces.has(regionId))
    const [firstChange] = regionIds.length === 0 ? [] : this.#previewChanges(plan, regionIds)
    if (firstChange === undefined) return apply()
    await this.#reportQueue.run(firstChange.trace.traceId, async () => {
      const changes = this.#previewChanges(plan, regionIds)
      for (const { trace, before, after } of changes) {
        const isCreated = after.state === 'REGION_NORMAL'
        const report = { regionId: after.regionId, storeId }
        const describe = () => ({
          before: regionMapData([before]),
          after: regionMapData([isCreated ? { ...after, leaderStoreId: storeId } : after]),
          cause: text(isCreated ? 'causes.coordinator.leaderReported' : 'causes.coordinator.deletionReported', report),
          peerId: storeId,
        })
        await describedStage(trace, 'coordinator.applyReport', describe)
      }
      await apply()
      for (const { trace, after } of changes) {
        const isFinished = after.state === 'REGION_NORMAL' || after.deletedOn.length === after.storeIds.length
        // The region may meanwhile belong to the trace of a drop, which must stay.
        if (isFinished && this.#traces.get(after.regionId) === trace) this.#traces.delete(after.regionId)
      }
    })
  }

  #previewChanges(plan: ControlFunction<void>, regionIds: readonly number[]) {
    const draft = new MetaDraft(this.#control.state)
    const currentRegions = regionsInMap(draft, regionIds)
    plan(draft)
    return regionsInMap(draft, regionIds).flatMap((after) => {
      const before = currentRegions.find(({ regionId }) => regionId === after.regionId)
      const trace = this.#traces.get(after.regionId)
      if (before === undefined || trace === undefined || isDeepStrictEqual(before, after)) return []
      // Another client can drop a new region without a trace. That is not a step of its creation.
      const isCreation = trace.operation === 'CreateTable' || trace.operation === 'CreateRegion'
      return isCreation && after.state !== 'REGION_NORMAL' ? [] : { trace, before, after }
    })
  }
}

/** Returns the first 64 regions that the jobs of an operation create or drop, in the order of their ids; none for other operations. */
export function regionIdsOf(operation: OperationName, plannedJobs: readonly Job[]): number[] {
  if (!tableOperations.has(operation)) return []
  const regionIds = new Set(plannedJobs.flatMap(commandsOf).map(({ regionId }) => regionId))
  return [...regionIds].sort((one, other) => one - other).slice(0, MAX_SHOWN_REGIONS)
}

/** Describes regions as the metadata has them. It leaves out those that do not exist yet. */
export function regionsInMap(draft: MetaDraft, regionIds: readonly number[]): RegionInMap[] {
  if (regionIds.length === 0) return []
  const pendingDeletions = draft
    .list(jobs)
    .flatMap(commandsOf)
    .filter((command) => command.type === 'CMD_DELETE' && isPending(command))
  return regionIds.flatMap((regionId) => {
    const region = draft.get(regions, regionId) ?? draft.get(deletedRegions, regionId)
    if (region === undefined) return []
    const { state, storeEngine, addedEngine } = region
    const storeIds = storeIdsOf(region)
    const isDropped = state === 'REGION_DELETING' || state === 'REGION_DELETED'
    const hasDeleted = (storeId: number) =>
      !pendingDeletions.some((command) => command.regionId === regionId && command.storeId === storeId)
    return {
      regionId,
      storeIds,
      storeEngine,
      addedEngine,
      state,
      deletedOn: isDropped ? storeIds.filter(hasDeleted) : [],
    }
  })
}

/** Turns regions into the data of a stage, which is empty if there are none. */
export const regionMapData = (map: readonly RegionInMap[]): StageDatum[] =>
  map.length === 0 ? [] : [tableDatum('region map', map)]
