import { until } from '@vueuse/core'
import { SandboxError } from '#base/errors/sandbox-error'
import type { TableDescription } from '#database/model/rows/table-description'
import { text } from '#renderer/locales/text'
import { ReportedError, useApiClient } from '#renderer/services/connection/api-client'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'

/** Returns functions that create a table and wait for its job. Both throw CLIENT_CLOSED if the cluster closes meanwhile. */
export function useTableCreation() {
  const client = useApiClient()
  const session = useSessionStore()
  const tables = useTablesStore()
  const jobs = useTableJobsStore()

  /** Waits until a job ends or the timeout passes. It throws if the cluster closes, because jobs then stop reporting. */
  async function waitForJob(table: string, isRunning: () => boolean, timeout?: number): Promise<void> {
    const { generation } = session
    const isClosed = () => !session.isRunning || session.generation !== generation
    await until(() => isClosed() || !isRunning()).toBe(true, timeout === undefined ? {} : { timeout })
    if (!isClosed()) return
    throw new ReportedError(new SandboxError('CLIENT_CLOSED', text('newTable.clusterClosed', { table })).serialize())
  }

  /**
   * Creates a table, and returns its id once it is usable.
   * @throws API errors
   */
  async function create(description: TableDescription): Promise<number> {
    const { name } = description
    const { jobId } = await client.tables.create.mutate(description)
    await waitForJob(name, () => (jobs.jobsById.get(jobId)?.state ?? 'running') === 'running')
    const job = jobs.jobsById.get(jobId)
    if (job?.error !== undefined) throw new ReportedError(job.error)
    if (job?.tableId === undefined || job.state !== 'done')
      throw new SandboxError('INTERNAL', text('newTable.wasNotCreated', { name }))
    await tables.load()
    return job.tableId
  }

  return { waitForJob, create }
}

/** Returns `wanted`, with a number if a table has that name. */
export function freeTableName(wanted: string, tables: ReadonlyArray<{ readonly name: string }>): string {
  const takenNames = new Set(tables.map(({ name }) => name.toLowerCase()))
  let name = wanted
  for (let suffix = 2; takenNames.has(name); suffix++) name = `${wanted}${suffix}`
  return name
}
