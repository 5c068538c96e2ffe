import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import type { TableJob } from '#tools/inspection/tables/tables'
import { ReportedError } from '../connection/api-client'
import { useApiQuery } from '../connection/queries'

/** The jobs that create or drop tables, kept current by events. */
export const useTableJobsStore = defineStore('tableJobs', () => {
  const jobsById = shallowRef<ReadonlyMap<string, TableJob>>(new Map())
  /** The jobs, newest first. */
  const jobs = computed(() => [...jobsById.value.values()].sort((one, other) => other.startedAtMs - one.startedAtMs))

  /** The deletions that the coordinators have saved, so that their tables are gone. */
  const drops = computed(() =>
    jobs.value.filter(({ kind, state, deletion }) => kind === 'drop' && (state === 'done' || deletion !== undefined)),
  )

  /** The id of the drop job that the user waits for in a dialog. */
  const awaitedDropId = shallowRef<string>()

  /** The jobs received as events during the current request, which are newer than its response. */
  let jobsFromEvents = new Map<string, TableJob>()

  const list = useApiQuery('tables.jobs', {
    isManual: true,
    onData: (listedJobs) =>
      (jobsById.value = new Map([...listedJobs.map((job) => [job.jobId, job] as const), ...jobsFromEvents])),
  })

  function receive(job: TableJob): void {
    jobsFromEvents.set(job.jobId, job)
    jobsById.value = new Map(jobsById.value).set(job.jobId, job)
  }

  /** Loads all jobs. Throws if the API call fails. */
  async function load(): Promise<void> {
    jobsFromEvents = new Map()
    await list.load()
    if (list.error.value !== undefined) throw new ReportedError(list.error.value)
  }

  /** Drops the jobs when the cluster closes, because they report nothing more. */
  function clear(): void {
    list.data.value = undefined
    jobsById.value = new Map()
  }

  return { jobs, drops, jobsById, awaitedDropId, receive, load, clear }
})
