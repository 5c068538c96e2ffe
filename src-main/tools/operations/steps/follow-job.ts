import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { CHANGE_TIMEOUT_MS } from '#database/client/regions/region-changes'
import type { Job } from '#database/model/job'
import { type RegionJob, regionChangeOf } from '#tools/inspection/changes/region-change'
import { type OperatedCluster, type CallerOptions, writerOf } from '../operated-cluster'
import { endedWithoutDeletion, checkChange } from './check-change'

/** The options for running a change of regions. `timeoutMs` limits the wait for each job, and is 300,000 by default. */
export interface FollowOptions extends Pick<OperationOptions, 'signal' | 'timeoutMs' | 'traceId'> {
  /** Whether to wait until the stores have made the change, and to check its result. The default is true. */
  readonly wait?: boolean | undefined
  /** Called when a job is accepted, and with each later state while waiting. The steps are those of the whole change. */
  readonly onChange?: ((change: RegionJob) => void) | undefined
}

/** The result of a split, merge or move. */
export interface JobOutcome {
  /** Whether a replica was found to lack rows afterwards. A warning has said which. */
  readonly lacksRows: boolean
}

const RETRY_INTERVAL_MS = 1_000

/** Returns the options for the request that starts a job. */
export const requestOptions = ({ signal, traceId }: FollowOptions): OperationOptions => ({ signal, traceId })

/** Follows the job that a request for this region has just started. @throws as {@link followJob} */
export async function followLatestJob(
  cluster: OperatedCluster,
  regionId: number,
  options: FollowOptions & CallerOptions,
): Promise<JobOutcome> {
  const client = options.traceId === undefined ? cluster.client : writerOf(cluster)
  const job = await client.regions.latestChange(regionId, requestOptions(options))
  const outcome = await followJob(client, regionId, job, options)
  cluster.invalidateTables?.()
  return outcome
}

/**
 * Reports each state of a job until it has ended, and then checks its result. It does not wait for a dead store to
 * delete its replica.
 * @throws as `RegionClient.awaitJob` and {@link checkChange}
 */
export async function followJob(
  client: ClusterClient,
  regionId: number,
  job: Job,
  { wait = true, onChange, onWarning, ...options }: FollowOptions & CallerOptions,
): Promise<JobOutcome> {
  if (!wait) {
    onChange?.(regionChangeOf(job))
    return { lacksRows: false }
  }
  const { signal, timeoutMs = CHANGE_TIMEOUT_MS, traceId } = options
  const endsAtMs = client.clock.monotonicMs() + timeoutMs
  let lastJob = job
  const onProgress = (current: Job) => onChange?.(regionChangeOf((lastJob = current)))
  const isDone = async (current: Job) => {
    const ended = await endedWithoutDeletion(client, current, signal)
    if (ended === undefined) return false
    onChange?.(ended)
    onWarning?.(ended.warnings ?? [])
    return true
  }
  for (;;) {
    try {
      await client.regions.awaitJob(regionId, lastJob, { signal, timeoutMs, traceId, onProgress, isDone })
      const { lacksRows, warnings } = await checkChange(client, lastJob, { signal })
      if (warnings.length > 0) onWarning?.(warnings)
      return { lacksRows }
    } catch (thrown) {
      // The job outlasts an outage of the coordinators, so it has not failed.
      if (!OUTAGE_CODES.has(SandboxError.from(thrown).code) || client.clock.monotonicMs() >= endsAtMs) throw thrown
      await client.clock.sleep(RETRY_INTERVAL_MS, signal)
    }
  }
}

const OUTAGE_CODES: ReadonlySet<ErrorCode> = new Set([
  'RPC_UNAVAILABLE',
  'RPC_DEADLINE_EXCEEDED',
  'CLIENT_NEEDS_COORDINATORS',
])
