import { lastRecordedError, type Job, type JobCheck, type JobOperation } from '#database/model/job'
import { parseWallTime } from '#database/model/keys/timestamp'
import type { NodeNames } from '#database/model/node-names'
import { storeIdsOf } from '#database/model/region'
import type { CommandError, RegionCommand } from '#database/model/region-command'
import type { Store } from '#database/model/store'
import { fromErrorMessage } from '#database/rpc/errors/dingo-error'
import { commandErrorMessage } from '#database/rpc/messages/region-command'
import type { RegionChangeRecord } from '#proto/dingodb/store_internal_pb'

/** A job of the coordinators, in DingoDB's terms. */
export interface JobDetail {
  readonly jobId: number
  /** The job's name, such as `CreateRegion`. */
  readonly name: string
  /** The job's status: `RUNNING`, `CANCELLING`, or a result such as `DONE`. */
  readonly status: string
  readonly isFinished: boolean
  /** The wall time at which the job was created, if it is known. */
  readonly createdAtMs: number | undefined
  readonly updatedAtMs: number | undefined
  readonly finishedAtMs: number | undefined
  /** The index of the running task in `tasks`, or undefined once the job has finished. */
  readonly currentTask: number | undefined
  /** The job's tasks. Each starts when the previous one is done. */
  readonly tasks: Array<{ readonly commands: JobCommandView[]; readonly checks: JobCheckView[] }>
  /** The regions that the job's commands change, in ascending order. */
  readonly regionIds: number[]
  /** The reason why the job has failed or is being undone, or else the error of the first command that has failed. */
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
  readonly error: string | undefined
}

/** A condition that must hold before the next task starts. */
interface JobCheckView {
  /** The store to ask; undefined if the coordinators can check the condition themselves. */
  readonly storeId: number | undefined
  readonly regionId: number
  /** The awaited condition, which selects the text `inspector.check.*`. */
  readonly waitsFor: 'members' | 'leader' | 'leads' | 'frozen' | 'keys' | 'replica' | 'serves'
  readonly isDone: boolean
}

/** An event that a store has recorded while a job changed its replica. */
export interface ReplicaChangeEvent {
  readonly storeId: number
  readonly jobId: number
  /** The store's description of the event. */
  readonly event: string
  /** The store's description of the job. */
  readonly content: string
  /** The wall time of the event, or undefined if the store's timestamp cannot be parsed. */
  readonly atMs: number | undefined
}

/** Converts a job of the coordinators to the form that screens show. Without `names`, its errors have the ids of nodes. */
export function jobDetail(job: Job, names?: NodeNames): JobDetail {
  const tasks = job.steps.map((operations) => ({
    commands: operations.flatMap(({ commands }) => commands).map((command) => commandView(command, names)),
    checks: operations.flatMap(checkView),
  }))
  const commands = tasks.flatMap((task) => task.commands)
  const isFinished = job.finishedAtMs !== undefined
  // The coordinators also give up jobs of which no command has failed, and record why in the current step.
  const isGivenUp = ['FAILED', 'CANCELLING', 'CANCELLED'].includes(job.status)
  const reason = isGivenUp ? lastRecordedError(job) : undefined
  return {
    jobId: job.id,
    name: job.name,
    status: job.status,
    isFinished,
    createdAtMs: undefinedIfZero(job.createdAtMs),
    updatedAtMs: undefinedIfZero(job.updatedAtMs),
    finishedAtMs: undefinedIfZero(job.finishedAtMs),
    currentTask: isFinished ? undefined : job.nextStep,
    tasks,
    regionIds: [...new Set(commands.map(({ regionId }) => regionId))].sort((left, right) => left - right),
    lastError: (reason && messageOf(reason, names)) || commands.find(({ error }) => error !== undefined)?.error,
  }
}

const undefinedIfZero = (ms: number | undefined): number | undefined => (ms === 0 ? undefined : ms)

/** Returns the sorted ids of the stores that a job's current task is waiting for. */
export function awaitedStores({ steps, nextStep, finishedAtMs }: Job): readonly number[] {
  const currentOperations = finishedAtMs === undefined ? (steps[nextStep] ?? []) : []
  const awaitedStoreIds = currentOperations.flatMap(({ storeId, isDone, check, commands }) => {
    // DingoDB marks the operation as done, but leaves the status of its commands unchanged.
    if (isDone) return []
    if (check?.kind === 'replica') return [storeId]
    // The region has its new members only when all of them have the data.
    const memberStoreIds = storeIdsOf({ peers: check?.peers ?? [] })
    // An operation of DingoDB can have both a check and commands.
    const executingStoreIds = commands
      .filter(({ status }) => status !== 'STATUS_DONE')
      .flatMap((command) => [
        command.storeId,
        ...(command.type === 'CMD_CHANGE_PEER' ? storeIdsOf(command.region) : []),
      ])
    return [...memberStoreIds, ...executingStoreIds]
  })
  return [...new Set(awaitedStoreIds)].filter((storeId) => storeId > 0).sort((left, right) => left - right)
}

/** Returns the stores that block a job because they are not running. */
export const missingStores = (job: Job, stores: readonly Store[]): readonly number[] =>
  awaitedStores(job).filter((storeId) => stores.some(({ id, state }) => id === storeId && state !== 'STORE_NORMAL'))

const commandView = (
  { id, type, regionId, storeId, status, error }: RegionCommand,
  names?: NodeNames,
): JobCommandView => ({
  commandId: id,
  type,
  regionId,
  storeId,
  status,
  error: status === 'STATUS_FAIL' ? (error && messageOf(error, names)) || status : undefined,
})

const messageOf = (error: CommandError, names?: NodeNames): string =>
  error.message && (names?.messageOf(fromErrorMessage(commandErrorMessage(error))) ?? error.message)

function checkView({ storeId, isDone, check }: JobOperation): JobCheckView[] {
  if (check === undefined) return []
  return [{ storeId: storeId > 0 ? storeId : undefined, regionId: check.regionId, waitsFor: waitsFor(check), isDone }]
}

function waitsFor(check: JobCheck): JobCheckView['waitsFor'] {
  if (check.kind === 'entry') return check.peers === undefined ? 'leader' : 'members'
  if (check.mustLead === true) return 'leads'
  if (check.state === 'MERGING') return 'frozen'
  if (check.range !== undefined) return 'keys'
  return check.peers === undefined ? 'serves' : 'replica'
}

/** Lists the events in the change records of a store, oldest first. */
export const replicaChangeEventsOf = (storeId: number, records: readonly RegionChangeRecord[]): ReplicaChangeEvent[] =>
  records.flatMap(({ jobId, jobContent, timeline }) =>
    timeline.map(({ time, event }) => ({
      storeId,
      jobId: Number(jobId),
      event,
      content: jobContent,
      atMs: parseWallTime(time),
    })),
  )
