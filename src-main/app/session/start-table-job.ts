import type { VectorTableDescription } from '#database/client/cluster-client'
import {
  checkTable,
  DEFAULT_SCHEMA,
  invalidTable,
  partitionCountOf,
  type TableDescription,
} from '#database/model/rows/table-description'
import { MAX_SHOWN_REGIONS, type RequestedTable, type TableRegionKeys } from '#database/tracing/common/table-stages'
import { exampleTable, tourTable } from '#tools/inspection/common/example-table'
import { scanPairs } from '#tools/inspection/keys/scan-pairs'
import { regionKeys } from '#tools/inspection/regions/region-keys'
import { findTableById, type CatalogueTable } from '#tools/inspection/tables/catalogue'
import type { PlannedRegionView } from '#tools/inspection/tables/table-view-types'
import { previewTable, readTableRegions, type TableJob } from '#tools/inspection/tables/tables'
import { planCreation, planDrop } from '#tools/operations/change-table'
import { putRow } from '#tools/operations/rows'
import type { OpenCluster } from './open-cluster'
import { runCreateTable, runDropTable, type JobDescription, type JobProgress } from './table-jobs'

/** The stepping mode of a job. With `each`, it pauses at each stage of its trace. */
type StepMode = 'each' | false

/**
 * The example rows. They are short enough for a log entry to show key and value. `ada` is missing, because the first
 * step-by-step write adds her.
 */
const exampleRows = {
  alan: 'green',
  barbara: 'gold',
  donald: 'red',
  edsger: 'pink',
  frances: 'red',
  grace: 'white',
  john: 'green',
  katherine: 'tan',
  leslie: 'black',
  margaret: 'grey',
  radia: 'violet',
  tony: 'brown',
}

/** Validates a table's description, and starts a job that creates the table in the background. */
export async function createTable(cluster: OpenCluster, description: TableDescription, stepMode: StepMode) {
  const { client } = cluster
  const { problems, replicas, regions } = await previewTable(client, description)
  const allProblems = [...checkTable(description), ...problems]
  if (allProblems.length > 0) throw invalidTable(description.name, allProblems)
  const plan = await planCreation(cluster, { ...description, replicas })
  const table = { keys: regions.map(plannedKeys), hasRaft: (description.engine ?? 'raft') === 'raft' }
  const job = creationJob(description, partitionCountOf(description))
  return startJob(cluster, job, table, stepMode, (progress) => runCreateTable(client, progress, plan))
}

/** Starts a job that creates a vector table in the background. */
export async function createVectorTable(cluster: OpenCluster, description: VectorTableDescription, stepMode: StepMode) {
  const { client } = cluster
  const { name, schema = DEFAULT_SCHEMA, boundaries = [] } = description
  // Vectors and ordinary tables can be on different nodes, so only the name is checked here.
  const problems = [...checkTable({ name }), ...(await previewTable(client, { name, schema })).problems]
  const nameProblems = problems.filter(({ path }) => path === 'name')
  if (nameProblems.length > 0) throw invalidTable(name, nameProblems)
  const plan = await planCreation(cluster, description)
  const ids = boundaries.map(String)
  const keys = ['', ...ids].map((from, index) => ({ from, to: ids[index] ?? '', areIds: true }) as const)
  const job = creationJob(description, keys.length)
  return startJob(cluster, job, { keys }, stepMode, (progress) => runCreateTable(client, progress, plan))
}

/** Creates the table `people` with its rows, in the background. */
export function createExampleTable(cluster: OpenCluster): TableJob {
  const encode = (word: string) => new TextEncoder().encode(word)
  return cluster.tableJobs.begin(creationJob(exampleTable, partitionCountOf(exampleTable)), async (progress) => {
    const { tableId } = await runCreateTable(cluster.client, progress, await planCreation(cluster, exampleTable))
    const table = await findTableById(cluster, tableId)
    const rows = Object.entries(exampleRows)
    await Promise.all(rows.map(([key, value]) => putRow(cluster, { table, keys: [encode(key)] }, encode(value))))
  })
}

/**
 * Starts a drop, which continues in the background.
 * @throws SandboxError CLIENT_NOT_FOUND, INVALID_ARGUMENT for a table of the SQL layer
 */
export async function dropTable(cluster: OpenCluster, tableId: number, stepMode: StepMode): Promise<TableJob> {
  const table = await findTableById(cluster, tableId, 0)
  const plan = planDrop(cluster, table)
  const regions = (await readTableRegions(cluster.client, table))
    .map(({ entry }) => entry)
    .sort((one, other) => one.id - other.id)
  const keys = regions.flatMap((region) => regionKeys(region, table) ?? [])
  const job = { kind: 'drop', schema: table.schema, table: table.name, tableId, total: regions.length } as const
  return startJob(cluster, job, { keys }, stepMode, (progress) => runDropTable(progress, plan))
}

/**
 * Starts to drop the tables that tours have created, except those to which the user has written.
 * @throws the errors of the client
 */
export async function dropTourTables(cluster: OpenCluster): Promise<TableJob[]> {
  const { client, signal, tableJobs } = cluster
  const catalogue = await cluster.catalogue(0)
  const hasRows = async (table: CatalogueTable) => {
    for (const { range } of table.partitions)
      for await (const _pair of scanPairs(client, catalogue, range, { signal })) return true
    return false
  }
  const jobs: TableJob[] = []
  for (const table of catalogue.tables.filter(({ definition }) => definition.comment === tourTable.comment)) {
    const { tableId } = table
    const running = tableJobs
      .list()
      .find((job) => job.kind === 'drop' && job.tableId === tableId && job.state === 'running')
    if (running !== undefined) jobs.push(running)
    else if (!(await hasRows(table))) jobs.push(await dropTable(cluster, tableId, false))
  }
  return jobs
}

/** Starts a job. In a local cluster, it is traced for later viewing, unless it is large and runs at full speed. */
async function startJob(
  { local, tableJobs }: OpenCluster,
  job: JobDescription,
  table: Omit<RequestedTable, 'name'>,
  step: StepMode,
  work: (progress: JobProgress) => Promise<unknown>,
): Promise<TableJob> {
  if (local === undefined || (step === false && job.total > MAX_SHOWN_REGIONS)) return tableJobs.begin(job, work)
  const progress = tableJobs.add(job)
  const operation = job.kind === 'create' ? 'CreateTable' : 'DropTable'
  const trace = await local.stepping.traceTable(operation, { ...table, name: job.table }, step, (traceId) => {
    progress.update({ traceId })
    const completion = work(progress)
    progress.trackWork(completion)
    return completion
  })
  // Set the trace id here too: the callback above has not run if the trace is paused at its first stage.
  progress.update(trace)
  return progress.job
}

const creationJob = (
  { schema = DEFAULT_SCHEMA, name }: Pick<TableDescription, 'schema' | 'name'>,
  total: number,
): JobDescription => ({ kind: 'create', schema, table: name, tableId: undefined, total })

function plannedKeys({ from, to, hashOf }: PlannedRegionView): TableRegionKeys {
  return hashOf === undefined ? { from, to } : { hashPart: hashOf.remainder, hashParts: hashOf.count }
}
