import type { Job } from '../shared/model/job'
import { SandboxError } from '../shared/sandbox-error'
import type { Sentences } from '../shared/words/text'
import { text } from '../shared/words/text'
import { fromErrorMessage } from '../rpc/dingo-error'
import { jobOf } from '../rpc/messages/job'
import { lenient } from '../rpc/messages/lenient'
import { commandErrorMessage } from '../rpc/messages/region-command'
import type { ClusterClient } from '../client/cluster-client'
import type { InspectionClient } from '../client/inspection-client'

/** Reads the running jobs, or those that the options ask for. @throws the errors of the client */
export async function listJobs(
  { inspection }: Pick<ClusterClient, 'inspection'>,
  options?: Parameters<InspectionClient['jobs']>[0],
): Promise<Job[]> {
  return (await inspection.jobs(options)).map(lenient(jobOf))
}

/** Reads a job, even one that has ended. @throws SandboxError CLIENT_NOT_FOUND; the errors of the client */
export async function readJob(client: ClusterClient, jobId: number): Promise<Job> {
  const [job] = await listJobs(client, { jobId })
  if (job !== undefined) return job
  throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noSuchJob', { job: jobId }), { details: { jobId } })
}

/** Why the last failed attempt of a job failed; undefined if none did. */
export function lastFailureOf({ steps }: Job): Sentences | string | undefined {
  const error = steps
    .flat()
    .flatMap(({ errors }) => errors)
    .findLast(({ errno }) => errno !== 0)
  return error && fromErrorMessage(commandErrorMessage(error)).words
}
