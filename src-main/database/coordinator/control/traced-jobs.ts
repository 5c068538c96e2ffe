import { toBinary } from '@bufbuild/protobuf'
import { LRUCache } from 'lru-cache'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Job } from '#database/model/job'
import { storeIdsOf, type RegionEntry } from '#database/model/region'
import type { RegionCommand } from '#database/model/region-command'
import { jobMessage } from '#database/rpc/messages/job'
import { regionCommandMessage } from '#database/rpc/messages/region-command'
import type { ReplicaReport } from '#database/rpc/messages/replica-report'
import { tableOperations } from '#database/tracing/common/stages'
import { describedStage } from '#database/tracing/stage'
import { bytesDatum, jsonDatum } from '#database/tracing/stage-data'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { JobSchema, RegionCmdSchema } from '#proto/dingodb/coordinator_pb'
import { MetaDraft } from '../meta/meta-state'
import { archivedJobs, jobs, regions } from '../meta/meta-table'
import { isFreezing } from '../model/plan-merge'
import type { ControlFunction, MetaControl } from './meta-control'
import { regionIdsOf, TracedRegions } from './traced-regions'

const MAX_TRACED_JOBS = 256

/** The effect of the next step of the jobs. */
interface PlanEffect {
  readonly changedRegions: readonly RegionEntry[]
  /** The id of a merge job whose source replicas are now all frozen, so that it can no longer be aborted. */
  readonly decidedMergeJobId: number | undefined
}

/** Traces the jobs of traced calls, until the stores have reported the effect of their commands. */
export class TracedJobs {
  readonly #control: MetaControl
  readonly #traces = new LRUCache<number, RequestTrace>({ max: MAX_TRACED_JOBS })
  readonly #regions: TracedRegions
  /** The stages of {@link advance} that are in flight, by trace id. */
  readonly #stagesInFlight = new Map<string, Promise<void>>()

  constructor(control: MetaControl) {
    this.#control = control
    this.#regions = new TracedRegions(control)
  }

  /** Returns the trace of a job, or undefined if it is not traced. */
  traceOf(jobId: number): RequestTrace | undefined {
    return this.#traces.get(jobId)
  }

  /** Associates newly planned jobs, and the regions that they create or drop, with a trace. */
  track(plannedJobs: readonly Job[], trace: RequestTrace): void {
    this.#regions.track(regionIdsOf(trace.operation, plannedJobs), trace)
    for (const { id } of plannedJobs) this.#traces.set(id, trace)
  }

  /** Applies the report of a store as {@link advance} does. It also traces what the report does to new and dropped regions. */
  applyReport(plan: ControlFunction<void>, storeId: number, replicas: readonly ReplicaReport[]): Promise<void> {
    return this.#regions.applyReport(plan, storeId, replicas, () => this.advance(plan, replicas))
  }

  /**
   * Runs a plan like `MetaControl.runIfNeeded`, and records a stage if it shows the effect of a traced job.
   * @param replicas the replicas that a store has reported
   */
  async advance(plan: ControlFunction<void>, replicas: readonly ReplicaReport[] = []): Promise<void> {
    const tracesRegionChange = [...this.#traces.values()].some(({ operation }) => !tableOperations.has(operation))
    if (!tracesRegionChange) return this.#control.runIfNeeded(plan)
    const { changedRegions, decidedMergeJobId } = this.#effectOf(plan)
    const jobId = decidedMergeJobId ?? (changedRegions.length === 0 ? undefined : this.#jobOfReport(replicas))
    const trace = jobId === undefined ? undefined : this.#traces.get(jobId)
    // The other replicas report the same change, so they wait for the first report's stage.
    const earlierStage = trace && this.#stagesInFlight.get(trace.traceId)
    if (earlierStage !== undefined) {
      await earlierStage
      return this.advance(plan, replicas)
    }
    if (trace === undefined) return this.#control.runIfNeeded(plan)
    const oldRegions = changedRegions.flatMap(({ id }) => this.#control.state.get(regions, id) ?? [])
    const data = { before: oldRegions.map(regionDatum), after: changedRegions.map(regionDatum) }
    const stageResult = describedStage(
      trace,
      decidedMergeJobId === undefined ? 'coordinator.applyReport' : 'coordinator.decideMerge',
      () => ({
        ...data,
        cause: text(
          decidedMergeJobId === undefined ? 'causes.coordinator.applyReport' : 'causes.coordinator.decideMerge',
        ),
      }),
      () => this.#control.runIfNeeded(plan),
    )
    const stagePromise = Promise.resolve(stageResult).finally(() => this.#stagesInFlight.delete(trace.traceId))
    this.#stagesInFlight.set(trace.traceId, stagePromise)
    await stagePromise
  }

  /** Ends the traces of jobs that are over. Call it after each commit. */
  onCommit(): void {
    for (const [jobId, trace] of [...this.#traces.entries()].reverse()) {
      const { state } = this.#control
      if (state.get(jobs, jobId) !== undefined) continue
      this.#traces.delete(jobId)
      const job = state.get(archivedJobs, jobId)
      // A job that creates regions ends when the stores have accepted its commands, before these are carried out.
      if (job === undefined || tableOperations.has(trace.operation)) continue
      const finalStage = trace.enter('coordinator.finishJob', () => ({
        before: [bytesDatum('job', JobSchema.typeName, toBinary(JobSchema, jobMessage(job)))],
        cause: text(job.status === 'DONE' ? 'causes.coordinator.finishJob' : 'causes.coordinator.giveUpJob', {
          status: job.status,
        }),
      }))
      const errorText = text('regionErrors.jobEnded', { job: String(jobId), status: job.status })
      const error = job.status === 'DONE' ? undefined : new SandboxError('DINGODB_ERROR', errorText)
      void Promise.resolve(finalStage.resumed).then(() => {
        finalStage.leave(() => ({ error }))
      })
    }
  }

  #jobOfReport(replicas: readonly ReplicaReport[]): number | undefined {
    for (const { lastChangeJobId: jobId } of replicas) {
      const trace = this.#traces.get(jobId)
      const job = this.#control.state.get(jobs, jobId)
      // While a merge freezes its replicas, their reports get no stage; only the decision to merge does.
      if (trace !== undefined && !tableOperations.has(trace.operation) && !(job && isFreezing(job))) return jobId
    }
    return undefined
  }

  #effectOf(plan: ControlFunction<void>): PlanEffect {
    const { state } = this.#control
    const draft = new MetaDraft(state)
    plan(draft)
    const isDecided = ({ id }: Job): boolean => {
      const updatedJob = draft.get(jobs, id)
      return updatedJob?.status === 'RUNNING' && !isFreezing(updatedJob)
    }
    return {
      changedRegions: draft.list(regions).filter((region) => state.get(regions, region.id) !== region),
      decidedMergeJobId: state.list(jobs).find((job) => isFreezing(job) && isDecided(job))?.id,
    }
  }
}

/** Records that a command is about to be pushed to a store, and waits if a breakpoint pauses it. */
export function stageOfPush(trace: RequestTrace | undefined, command: RegionCommand, storeId: number) {
  return describedStage(trace, 'coordinator.pushRegionCmd', () => ({
    before: [bytesDatum('command', RegionCmdSchema.typeName, toBinary(RegionCmdSchema, regionCommandMessage(command)))],
    cause: text('causes.coordinator.push', {
      command: command.type,
      regionId: command.regionId,
      storeId: text.node(storeId),
    }),
    peerId: storeId,
  }))
}

function regionDatum(region: RegionEntry) {
  const { id, range, epoch, state } = region
  return jsonDatum(`region ${id}`, 'meta', { range, epoch, state, peers: storeIdsOf(region) })
}
