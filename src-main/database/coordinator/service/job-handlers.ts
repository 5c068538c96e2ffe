import { create } from '@bufbuild/protobuf'
import { groupBy } from '#base/collections'
import { commandsOf, type Job } from '#database/model/job'
import type { CommandError } from '#database/model/region-command'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { enumName } from '#database/rpc/messages/enums'
import { toNumber } from '#database/rpc/messages/int64'
import { jobMessage } from '#database/rpc/messages/job'
import { commandErrorOf, regionCommandMessage } from '#database/rpc/messages/region-command'
import { text } from '#locales/database/text'
import { RegionCmdStatus, type CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno, ErrorSchema } from '#proto/dingodb/error_pb'
import { archivedJobs, jobs, type MetaView } from '../meta/meta-table'
import { applyCommandResults, NO_ERROR, withStatus } from '../model/apply-command-results'
import { cancelAndUndoJob, findCancelObstacle } from '../model/job-cancel'
import { advanceJobs } from '../model/job-progress'
import { activeOperations, reopenJob, updateJob } from '../model/jobs'
import { cleanStoreOperations } from '../model/plan-drop'
import { settleDrops } from '../model/replica-deletions'
import { requestFields } from './request-fields'
import type { GetServiceContext } from './service-context'

const DEFAULT_ARCHIVE_PAGE_SIZE = 1000

/** Creates the CoordinatorService handlers for jobs, and for store operations and region commands, which are views of jobs. */
export function jobHandlers(service: GetServiceContext): ServiceHandlers<typeof CoordinatorService> {
  return {
    getJobList(request) {
      // The start stays a bigint: it is a bound, which a client may set to 2^63-1.
      const { archiveStartId, ...otherFields } = request
      const { jobId } = requestFields(otherFields)
      return service().control.read((state) => {
        const openJobs = state.list(jobs)
        const archivedPage =
          request.includeArchive || jobId !== 0 ? archivePage(state, archiveStartId, request.archiveLimit) : []
        const wanted =
          jobId === 0
            ? [...openJobs, ...archivedPage]
            : [state.get(jobs, jobId) ?? state.get(archivedJobs, jobId)].flatMap(listIfDefined)
        return { jobList: request.getJobIdOnly ? wanted.map(({ id }) => ({ id: BigInt(id) })) : wanted.map(jobMessage) }
      })
    },

    cleanJobList(request) {
      const { control, context } = service()
      const { jobId } = requestFields(request)
      return control.run((draft) => {
        if (jobId === 0) {
          for (const job of draft.list(jobs))
            if (findCancelObstacle(draft, job) === undefined) cancelAndUndoJob(draft, context, job)
        } else {
          for (const job of [draft.get(jobs, jobId)].flatMap(listIfDefined)) cancelAndUndoJob(draft, context, job)
        }
        return {}
      })
    },

    getStoreOperation(request) {
      const { storeId } = requestFields(request)
      return service().control.read((state) => ({ storeOperations: operationsByStore(state, storeId) }))
    },

    cleanStoreOperation(request) {
      const { control, context } = service()
      const { storeId } = requestFields(request)
      return control.run((draft) => {
        cleanStoreOperations(draft, context, storeId)
        return {}
      })
    },

    getRegionCmd(request) {
      // The bounds stay bigints: a client may ask for all commands up to 2^63-1.
      const { startRegionCmdId, endRegionCmdId } = request
      const storeId = toNumber(request.storeId, 'The store id')
      return service().control.read((state) => {
        const regionCmds = [...state.list(archivedJobs), ...state.list(jobs)]
          .flatMap(commandsOf)
          .filter((command) => storeId === 0 || command.storeId === storeId)
          .filter(({ id }) => id >= startRegionCmdId && (endRegionCmdId === 0n || id <= endRegionCmdId))
          .sort((left, right) => left.id - right.id)
          .map(regionCommandMessage)
        const regionCmdErrors = regionCmds.map(({ error }) => error ?? create(ErrorSchema))
        return { regionCmds, regionCmdErrors }
      })
    },

    updateRegionCmdStatus(request) {
      const { control, context } = service()
      const { jobId, regionCmdId: commandId } = requestFields(request)
      const status = enumName(RegionCmdStatus, request.status)
      const error = request.error && commandErrorOf(request.error)
      return control.run((draft) => {
        if (status !== 'STATUS_DONE' && status !== 'STATUS_FAIL') {
          throw dingoError(
            Errno.EILLEGAL_PARAMTETERS,
            text('coordinatorRequests.invalidStatus', { status: request.status }),
          )
        }
        const hasFailed = status === 'STATUS_FAIL'
        const job = draft.get(jobs, jobId) ?? (hasFailed ? reopenJob(draft, jobId, commandId) : undefined)
        const command = job && commandsOf(job).find(({ id }) => id === commandId)
        if (job === undefined || command === undefined) {
          throw dingoError(Errno.EREGION_CMD_NOT_FOUND, text('coordinatorRequests.noOpenJob', { jobId, commandId }))
        }
        if (hasFailed) {
          applyCommandResults(draft, context, [{ command, error: failureOf(error) }])
        } else {
          updateJob(draft, context, job, (operation) => withStatus(operation, commandId, status, error))
          advanceJobs(draft, context)
          settleDrops(draft, context, [job])
        }
        return {}
      })
    },
  }
}

/** Returns the error of a failed command, or a generic one, because some stores report a failure without its reason. */
function failureOf(error: CommandError | undefined): CommandError {
  if (error !== undefined && error.errno !== NO_ERROR.errno) return error
  return { ...NO_ERROR, errno: Errno.EINTERNAL, message: 'The store did not report the reason.' }
}

function archivePage(view: MetaView, startId: bigint, limit: number): readonly Job[] {
  return view
    .list(archivedJobs)
    .filter(({ id }) => id >= startId)
    .slice(0, limit > 0 ? limit : DEFAULT_ARCHIVE_PAGE_SIZE)
}

/** Returns the open commands grouped by store: those of one store, or of all if its id is 0. */
function operationsByStore(view: MetaView, requestedStoreId: number) {
  const openOperations = view
    .list(jobs)
    .flatMap(activeOperations)
    .filter(({ isDone, storeId }) => !isDone && (requestedStoreId === 0 || storeId === requestedStoreId))
  return [...groupBy(openOperations, ({ storeId }) => storeId)].map(([storeId, operations]) => ({
    storeId: BigInt(storeId),
    regionCmds: operations.flatMap(({ commands }) => commands).map(regionCommandMessage),
  }))
}

function listIfDefined<T>(value: T | undefined): readonly T[] {
  return value === undefined ? [] : [value]
}
