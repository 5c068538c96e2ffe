import { usageError } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { printableLine } from '#base/strings/visible-text'
import { formatWallTime } from '#database/model/keys/timestamp'
import { NodeNames } from '#database/model/node-names'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import { readStores } from '#tools/inspection/nodes/read-stores'
import { awaitedStores, jobDetail, missingStores, type JobDetail } from '#tools/inspection/regions/region-jobs'
import { cancelJob } from '#tools/operations/cancel-job'
import { defineCommand, printResult } from '../command'
import { withClient } from '../connection'
import { clusterOptions, writingOptions } from '../options'
import { textTable } from '../output/format'

const listCommand = defineCommand({
  details: 'Jobs of DingoDB 1.0 and older cannot be read: they have another format.',
  options: { finished: { help: 'also list finished jobs, at most 1,000' }, ...clusterOptions },
  async run(options, context) {
    options.expectPositionals()
    const finished = options.finished
    return withClient(context, options, 'reads', async (client, { reader }) => {
      const [rawJobs, stores] = await Promise.all([
        client.inspection.jobs({ finished, signal: context.signal }).catch((thrown: unknown) => {
          throw isUnknownMethod(thrown) ? unreadableJobsError(thrown) : thrown
        }),
        readStores(client, reader.nowMs, { signal: context.signal }),
      ])
      const nodeNames = new NodeNames(reader.capabilities.ownNodes, stores)
      const jobs = rawJobs
        .map((job) => ({
          ...jobDetail(job, options.json ? undefined : nodeNames),
          awaitedStoreIds: awaitedStores(job),
          missingStoreIds: reader.folders ? [] : missingStores(job, stores),
        }))
        .sort((left, right) => right.jobId - left.jobId)
      return printResult(context, options, { jobs }, (width) =>
        formatJobs(jobs, finished, nodeNames, context.program, width),
      )
    })
  },
})

const cancelCommand = defineCommand({
  details: `JOB is an id from "jobs". Clusters of this program undo what the job did, or refuse and say why.
DingoDB undoes nothing. If something would be left behind, the command says what, and needs --clean-up or --force.`,
  options: {
    'clean-up': { help: 'also drop the empty region that a split leaves behind' },
    force: { help: 'cancel it even if something is left behind' },
    ...writingOptions,
  },
  async run(options, context) {
    const [jobIdText = ''] = options.expectPositionals('JOB')
    const jobId = Number(jobIdText)
    if (!/^[1-9]\d*$/.test(jobIdText) || !Number.isSafeInteger(jobId)) {
      throw usageError(`"${jobIdText}" is not the id of a job.`, 'Give a whole number above 0; see "jobs".')
    }
    const { signal } = context
    return withClient(context, options, 'writes', async (client) => {
      const cleanUp = options['clean-up']
      const { job, orphanId } = await cancelJob(client, jobId, { cleanUp, force: options.force, signal })
      const droppedRegionId = cleanUp ? orphanId : undefined
      const orphanIdText = String(orphanId)
      const orphanNote =
        droppedRegionId === undefined
          ? ` Region ${orphanIdText} is left; see "region show ${orphanIdText}".`
          : ` Dropped region ${orphanIdText}.`
      const summary = `Cancelled job ${jobIdText} (${printableLine(job.name)}).${orphanId === undefined ? '' : orphanNote}`
      return printResult(context, options, { jobId, cancelled: true, droppedRegionId }, () => summary)
    })
  },
})

/** The commands `jobs` and `jobs cancel`. */
export const jobCommands = { list: listCommand, cancel: cancelCommand }

function unreadableJobsError(cause: unknown): SandboxError {
  return new SandboxError(
    'RPC_FAILED',
    'This cluster runs DingoDB 1.0 or older, and its jobs have another format. Read them with "dingodb_cli GetTaskList".',
    { cause },
  )
}

type ListedJob = JobDetail & Readonly<Record<'awaitedStoreIds' | 'missingStoreIds', readonly number[]>>

function formatJobs(
  jobs: readonly ListedJob[],
  includesFinished: boolean,
  nodeNames: NodeNames,
  program: string,
  width: number | undefined,
): string {
  if (jobs.length === 0)
    return includesFinished ? 'There are no jobs.' : 'No jobs are running. Add --finished for earlier ones.'
  const timeText = (ms: number | undefined) => (ms === undefined ? '' : formatWallTime(ms))
  const rows = jobs.map((job) => [
    String(job.jobId),
    job.name,
    job.status,
    job.currentTask === undefined ? '' : `${job.currentTask + 1} of ${job.tasks.length}`,
    job.regionIds.join(' '),
    job.awaitedStoreIds.map(nodeNames.short).join(' '),
    timeText(job.createdAtMs),
    timeText(job.finishedAtMs),
    job.lastError ?? '',
  ])
  const blockedJobs = jobs.filter(({ missingStoreIds }) => missingStoreIds.length > 0)
  return [
    textTable(
      ['ID', 'NAME', 'STATUS', 'TASK', 'REGIONS', 'WAITS FOR', 'CREATED (UTC)', 'FINISHED (UTC)', 'ERROR'],
      rows,
      width,
    ),
    ...(blockedJobs.length > 0 ? [''] : []),
    ...blockedJobs.map((job) => describeBlockedJob(job, nodeNames, program)),
  ].join('\n')
}

/** Names the stores that a job waits for, and the command that cancels it. */
export function describeBlockedJob(
  { jobId, name, missingStoreIds }: Pick<ListedJob, 'jobId' | 'name' | 'missingStoreIds'>,
  nodeNames: NodeNames,
  program: string,
) {
  const waitText = `Job ${jobId} waits until ${nodeNames.list(missingStoreIds)} can be reached.`
  // A deletion cannot be cancelled, because the store would then keep the replica.
  const isDeletion = name === 'DeleteReplica' || name === 'DropRegion'
  return isDeletion ? waitText : `${waitText} To cancel it: ${program} jobs cancel ${jobId}`
}
