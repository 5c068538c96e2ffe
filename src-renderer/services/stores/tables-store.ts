import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import type { TableCompleteness } from '#app/session/screens/cluster-table-views'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { DropPreview, SchemaNode, TableDetail, TableNode } from '#tools/inspection/tables/table-view-types'
import type { TableJob } from '#tools/inspection/tables/tables'
import { toApiError, useApiClient } from '../connection/api-client'
import { LatestRequest } from '../connection/latest-request'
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
  const schemas = shallowRef<readonly SchemaNode[]>()
  const error = shallowRef<SerializedSandboxError>()
  /** Whether all tables are known. It is set only for a remote cluster, as no other has tables of DingoDB's SQL layer. */
  const completeness = shallowRef<TableCompleteness>()
  const detail = shallowRef<TableDetail>()
  const treeRequest = new LatestRequest()
  const detailRequest = new LatestRequest()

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
  const load = () => treeRequest.run(readTree)

  async function readTree(isLatest: () => boolean): Promise<void> {
    try {
      const response = await client.tables.tree.query()
      if (!isLatest()) return
      schemas.value = response
      error.value = undefined
    } catch (thrown) {
      if (isLatest()) error.value = toApiError(thrown)
      return
    }
    if (session.view?.remote === undefined) return
    // The tables are usable even if this call fails.
    const newCompleteness = await client.tables.completeness.query().catch(() => undefined)
    if (isLatest()) completeness.value = newCompleteness
  }

  /** Loads a table's detail. The old detail stays meanwhile if it is of the same table. */
  async function loadDetail(tableId: number): Promise<void> {
    if (detail.value?.table.tableId !== tableId) {
      detail.value = undefined
      detailRequest.reset()
    }
    await detailRequest.load(client.tables.detail.query({ tableId }), (response) => (detail.value = response))
  }

  /** Returns a preview of what dropping a table would delete. Throws if the API call fails. */
  function dropPreview(tableId: number): Promise<DropPreview> {
    return client.tables.dropPreview.query({ tableId })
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

  function clear(): void {
    treeRequest.reset()
    detailRequest.reset()
    schemas.value = undefined
    error.value = undefined
    completeness.value = undefined
    detail.value = undefined
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  return {
    schemas,
    tables,
    defaultTenantTables,
    tablesById,
    droppedIds,
    error,
    completeness,
    detail,
    detailError: detailRequest.error,
    load,
    loadDetail,
    dropPreview,
    drop,
    giveUp,
    clear,
  }
})
