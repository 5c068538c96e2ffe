import { parseWallTime } from '../shared/timestamp'
import { SandboxError } from '../shared/sandbox-error'
import { text } from '../shared/words/text'
import type { Store } from '../shared/model/store'
import type { Job, RegionCmd, StoreOperation, TaskPreCheck } from '../rpc/generated/dingodb/coordinator_pb'
import { RegionCmdStatus, RegionCmdType } from '../rpc/generated/dingodb/coordinator_pb'
import { RaftNodeState, StoreRegionState } from '../rpc/generated/dingodb/common_pb'
import type { RegionChangeRecord } from '../rpc/generated/dingodb/store_internal_pb'
import { enumName } from '../rpc/messages/enums'
import type { ClusterClient } from '../client/cluster-client'

/** A job of the coordinators, in DingoDB's terms. */
export interface JobDetail {
  readonly jobId: number
  /** Such as `CreateRegion`. */
  readonly name: string
  /** `RUNNING`, `CANCELLING`, or a result such as `DONE`. */
  readonly status: string
  readonly isFinished: boolean
  /** Wall time, like the next two; undefined if the job does not have it. */
  readonly createdAtMs: number | undefined
  readonly updatedAtMs: number | undefined
  readonly finishedAtMs: number | undefined
  /** An index into `tasks`; undefined once the job has finished. */
  readonly currentTask: number | undefined
  /** Each task starts when the previous one is done. */
  readonly tasks: Array<{ readonly commands: JobCommandView[]; readonly checks: JobCheckView[] }>
  /** The regions that its commands change, in ascending order. */
  readonly regionIds: number[]
  /** The error of the first command that has failed. */
  readonly lastError: string | undefined
}

/** One change to one region on one store. */
interface JobCommandView {
  readonly commandId: number
  /** A `RegionCmdType`, such as `CMD_SPLIT`. */
  readonly type: string
  readonly regionId: number
  readonly storeId: number
  /** A `RegionCmdStatus`, such as `STATUS_DONE`. */
  readonly status: string
  /** Undefined unless the command has failed. */
  readonly error: string | undefined
}

/** A condition that must hold before the next task starts. */
interface JobCheckView {
  /** The store to ask; undefined if the coordinators can check the condition themselves. */
  readonly storeId: number | undefined
  readonly regionId: number
  /** Selects the text `inspector.check.*`. */
  readonly waitsFor: 'members' | 'leader' | 'leads' | 'frozen' | 'keys' | 'replica' | 'serves'
  readonly isDone: boolean
}

/** An event that a store has recorded while a job changed its replica. */
export interface ReplicaChangeEvent {
  readonly storeId: number
  readonly jobId: number
  /** What happened, in the store's own words. */
  readonly event: string
  /** The store's description of the job. */
  readonly content: string
  /** Wall time; undefined if the store's text for it cannot be read. */
  readonly atMs: number | undefined
}

/** Reads a job, even one that has ended. @throws SandboxError CLIENT_NOT_FOUND; the errors of the client */
export async function readJob(client: ClusterClient, jobId: number): Promise<JobDetail> {
  const [job] = await client.inspection.jobs({ jobId })
  if (job === undefined) {
    throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noSuchJob', { job: jobId }), { details: { jobId } })
  }
  return jobDetail(job)
}

export function jobDetail(job: Job): JobDetail {
  const tasks = job.tasks.map(({ storeOperations }) => ({
    commands: storeOperations.flatMap(({ regionCmds }) => regionCmds).map(commandView),
    checks: storeOperations.filter(({ preCheck }) => preCheck !== undefined).map(checkView),
  }))
  const commands = tasks.flatMap((task) => task.commands)
  const isFinished = job.finishTime !== ''
  return {
    jobId: Number(job.id),
    name: job.name,
    status: job.status,
    isFinished,
    createdAtMs: parseWallTime(job.createTime),
    updatedAtMs: parseWallTime(job.updateTime),
    finishedAtMs: parseWallTime(job.finishTime),
    currentTask: isFinished ? undefined : Number(job.nextStep),
    tasks,
    regionIds: [...new Set(commands.map(({ regionId }) => regionId))].sort((left, right) => left - right),
    lastError: commands.find(({ error }) => error !== undefined)?.error,
  }
}

/** The stores that the current task of a job still needs, in the order of their ids. */
export function awaitedStores({ tasks, nextStep, finishTime }: Job): readonly number[] {
  const current = finishTime === '' ? (tasks[Number(nextStep)]?.storeOperations ?? []) : []
  const needed = current.flatMap(({ storeId, isSuccess, preCheck, regionCmds }) => {
    // DingoDB leaves the status of the commands unchanged.
    if (isSuccess) return []
    if (preCheck !== undefined) {
      const check = preCheck.PreCheck
      // The region has its new members only when all of them have the data.
      return check.case === 'regionCheck' ? check.value.peers.map((peer) => peer.storeId) : [storeId]
    }
    return regionCmds.flatMap(({ status, storeId: target, Request }) => {
      if (status === RegionCmdStatus.STATUS_DONE) return []
      const { peers = [] } = (Request.case === 'changePeerRequest' && Request.value.regionDefinition) || {}
      return [target, ...peers.map((peer) => peer.storeId)]
    })
  })
  return [...new Set(needed.map(Number))].filter((storeId) => storeId > 0).sort((left, right) => left - right)
}

/** The stores that do not run, and without which a job cannot continue. */
export const missingStores = (job: Job, stores: readonly Store[]): readonly number[] =>
  awaitedStores(job).filter((storeId) => stores.some(({ id, state }) => id === storeId && state !== 'STORE_NORMAL'))

const commandView = (command: RegionCmd): JobCommandView => ({
  commandId: Number(command.id),
  type: enumName(RegionCmdType, command.regionCmdType),
  regionId: Number(command.regionId),
  storeId: Number(command.storeId),
  status: enumName(RegionCmdStatus, command.status),
  error: failureOf(command),
})

/** Undefined if the command has not failed. */
function failureOf({ status, error }: RegionCmd): string | undefined {
  if (status !== RegionCmdStatus.STATUS_FAIL) return undefined
  return error?.errmsg || enumName(RegionCmdStatus, status)
}

const checkView = ({ storeId, isSuccess, preCheck }: StoreOperation): JobCheckView => ({
  storeId: storeId > 0n ? Number(storeId) : undefined,
  regionId: Number(preCheck?.PreCheck.value?.regionId ?? 0n),
  waitsFor: waitsFor(preCheck?.PreCheck),
  isDone: isSuccess,
})

function waitsFor(check: TaskPreCheck['PreCheck'] | undefined): JobCheckView['waitsFor'] {
  if (check?.case !== 'storeRegionCheck') return check?.value?.peers.length ? 'members' : 'leader'
  const { storeRegionState, range, raftNodeStatus, peers } = check.value
  if (raftNodeStatus === RaftNodeState.STATE_LEADER) return 'leads'
  if (storeRegionState === StoreRegionState.MERGING) return 'frozen'
  if (range !== undefined) return 'keys'
  return peers.length > 0 ? 'replica' : 'serves'
}

/** Lists the events in the change records of a store, oldest first. */
export const changesOf = (storeId: number, records: readonly RegionChangeRecord[]): ReplicaChangeEvent[] =>
  records.flatMap(({ jobId, jobContent, timeline }) =>
    timeline.map(({ time, event }) => ({
      storeId,
      jobId: Number(jobId),
      event,
      content: jobContent,
      atMs: parseWallTime(time),
    })),
  )
