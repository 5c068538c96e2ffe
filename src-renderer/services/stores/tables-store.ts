import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import type { TableNode } from '#tools/inspection/tables/table-view-types'
import type { TableJob } from '#tools/inspection/tables/tables'
import { useApiClient } from '../connection/api-client'
import { useApiQuery, useCustomQuery } from '../connection/queries'
import { useSessionStore } from './session-store'
import { useTableJobsStore } from './table-jobs-store'

const systemSchemas: ReadonlySet<string> = new Set(['META', 'MYSQL', 'INFORMATION_SCHEMA'])
const sortKeyOf = ({ schema, name, tenant }: TableNode) =>
  `${systemSchemas.has(schema) ? 2 : Number(tenant !== undefined)} ${schema} ${name}`

/** The schemas and tables of the open cluster, and the detail of one table. */
export const useTablesStore = defineStore('tables', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const jobs = useTableJobsStore()
  const tree = useApiQuery('tables.tree', { isManual: true })
  const schemas = tree.data
  /** Whether all tables are known. It is set only for a remote cluster, as no other has tables of DingoDB's SQL layer. */
  const completeness = useCustomQuery(
    ['tables.completeness'],
    // The tables are usable even if this call fails.
    () => client.tables.completeness.query().catch(() => undefined),
    { isManual: true },
  )
  const detailInput = shallowRef<{ readonly tableId: number }>()
  const detail = useApiQuery('tables.detail', { input: () => detailInput.value, isManual: true })

  /** The tables that this program has deleted. The loaded list may still have them. */
  const droppedIds = computed<ReadonlySet<number | undefined>>((last) => {
    const ids = new Set(jobs.drops.flatMap(({ tableId }) => tableId ?? []))
    return last?.size === ids.size && [...ids].every((id) => last.has(id)) ? last : ids
  })
  /** The tables, sorted by schema and name: first those of the default tenant, and those of the system last. */
  const tables = computed<readonly TableNode[]>(() => {
    const keyedTables = (schemas.value ?? []).flatMap((schema) =>
      schema.tables
        .filter(({ tableId }) => !droppedIds.value.has(tableId))
        .map((table) => ({ table, place: sortKeyOf(table) })),
    )
    return keyedTables.sort((one, other) => (one.place < other.place ? -1 : 1)).map(({ table }) => table)
  })
  /** The default tenant's tables, without document indexes. Examples look for their table here, by its name. */
  const defaultTenantTables = computed(() =>
    tables.value.filter(({ tenant, rowFormat }) => tenant === undefined && rowFormat !== 'documents'),
  )
  const tablesById = computed(() => new Map(tables.value.map((table) => [table.tableId, table])))

  /** Loads the schemas and their tables, keeping the old data meanwhile. */
  async function load(): Promise<void> {
    await tree.load()
    if (session.remote !== undefined && tree.error.value === undefined) await completeness.refresh()
  }

  /** Loads a table's detail. The old detail stays meanwhile if it is of the same table. */
  async function loadDetail(tableId: number): Promise<void> {
    detailInput.value = { tableId }
    await detail.load()
  }

  /** Starts dropping a table, and returns the job. Throws if the API call fails. */
  async function drop(tableId: number): Promise<TableJob> {
    const job = await client.tables.drop.mutate({ tableId })
    addJobIfUnknown(job)
    jobs.awaitedDropId = job.jobId
    return job
  }

  /** Stores a job from a response, unless an event has already delivered it, possibly in a newer state. */
  function addJobIfUnknown(job: TableJob): void {
    if (!jobs.jobsById.has(job.jobId)) jobs.receive(job)
  }

  /** Stops waiting for a job, which continues in the cluster. Throws if the API call fails. */
  async function giveUp(jobId: string): Promise<void> {
    await client.tables.giveUp.mutate({ jobId })
  }

  return {
    schemas,
    tables,
    defaultTenantTables,
    tablesById,
    droppedIds,
    error: tree.error,
    completeness: completeness.data,
    detail: detail.data,
    detailError: detail.error,
    load,
    loadDetail,
    drop,
    giveUp,
  }
})
