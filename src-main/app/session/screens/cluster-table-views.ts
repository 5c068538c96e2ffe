import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, VectorTableDescription } from '#database/client/cluster-client'
import {
  checkTable,
  DEFAULT_SCHEMA,
  invalidTable,
  partitionCountOf,
  type TableDescription,
} from '#database/model/rows/table-description'
import { MAX_SHOWN_REGIONS, type RequestedTable, type TableRegionKeys } from '#database/tracing/common/table-stages'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { exampleTable } from '#tools/inspection/common/example-table'
import { regionKeys } from '#tools/inspection/regions/region-keys'
import { findTableById } from '#tools/inspection/tables/catalogue'
import type {
  DropPreview,
  PlannedRegionView,
  SchemaNode,
  TableDetail,
  TablePreview,
} from '#tools/inspection/tables/table-view-types'
import {
  previewTable,
  readDropPreview,
  readTableDetail,
  readTableRegions,
  tableTree,
  type TableJob,
} from '#tools/inspection/tables/tables'
import { planCreation, planDrop } from '#tools/operations/change-table'
import { pinCluster, type OperatedCluster, withWriter, writerOf } from '#tools/operations/operated-cluster'
import { writeExampleRows } from './example-table'
import { runCreateTable, runDropTable, TableJobs, type JobDescription, type JobProgress } from './table-jobs'

/** The reasons why the list of tables may be incomplete. */
export interface TableCompleteness {
  /** The number of tables, schemas and indexes of the SQL layer that could not be read. */
  readonly unreadableEntries: number
  /** The error that left the SQL layer's tables missing, stale, or known by name only. */
  readonly sqlError: SerializedSandboxError | undefined
}

/** The stepping mode of a job. With `each`, it pauses at each stage of its trace. */
type StepMode = 'each' | false

/** The part of `ClusterStepping` that traces jobs. This layer does not know the tracer. */
export interface TableTracer {
  /** Runs the creation or drop of a table under a new trace. */
  traceTable(
    operation: 'CreateTable' | 'DropTable',
    table: RequestedTable,
    stepMode: StepMode,
    work: (traceId: string) => Promise<unknown>,
  ): Promise<{ readonly traceId: string }>
}

/** Lists, previews, creates and drops tables for the screens. */
export class ClusterTableViews {
  readonly #reader: ClusterReader
  readonly #getWriteClient: () => ClusterClient
  readonly #getTracer: () => TableTracer | undefined
  readonly #jobs: TableJobs
  /** Fires at every step of a job. */
  readonly onJob: TableJobs['onJob']

  /**
   * Creates the views.
   * @param client returns the client for changes. Its deadlines may pause, whereas the reader's must not.
   * @param getTracer returns the tracer of jobs, or undefined if the cluster's nodes cannot be traced
   */
  constructor(
    reader: ClusterReader,
    client: () => ClusterClient = () => reader.client,
    getTracer: () => TableTracer | undefined = () => undefined,
  ) {
    this.#getTracer = getTracer
    this.#reader = reader
    this.#getWriteClient = client
    this.#jobs = new TableJobs(reader.clock)
    this.onJob = this.#jobs.onJob
  }

  /** Returns all schemas with their tables. */
  async tree(): Promise<readonly SchemaNode[]> {
    return tableTree(await this.#reader.catalogue(0))
  }

  /** Reports which tables may be missing from {@link tree}. */
  async completeness(): Promise<TableCompleteness> {
    const { unreadableEntries, sqlError } = await this.#reader.catalogue()
    return { unreadableEntries, sqlError: sqlError?.serialize() }
  }

  /** Reads a table with its columns and regions. @throws SandboxError CLIENT_NOT_FOUND */
  async detail(tableId: number): Promise<TableDetail> {
    const client = this.#reader.client
    const table = await this.#reader.freshTable(tableId)
    return readTableDetail(client, table, await this.#reader.catalogue(), this.#reader)
  }

  /** Returns the request, regions and problems that creating a table would lead to. */
  async preview(description: TableDescription): Promise<TablePreview> {
    return previewTable(this.#reader.client, description)
  }

  /** Validates a table's description, and starts a job that creates the table in the background. */
  async create(description: TableDescription, stepMode: StepMode = false): Promise<TableJob> {
    const cluster = this.#cluster()
    const client = cluster.client
    const { problems, replicas, regions } = await previewTable(client, description)
    const allProblems = [...checkTable(description), ...problems]
    if (allProblems.length > 0) throw invalidTable(description.name, allProblems)
    const plan = await planCreation(cluster, { ...description, replicas })
    const table = { keys: regions.map(plannedKeys), hasRaft: (description.engine ?? 'raft') === 'raft' }
    const job = creationJob(client, description, partitionCountOf(description))
    return this.#startJob(job, table, stepMode, (progress) => runCreateTable(progress, plan))
  }

  /** Starts a job that creates a vector table in the background. */
  async createVectors(description: VectorTableDescription, stepMode: StepMode = false) {
    const cluster = this.#cluster()
    const client = cluster.client
    const { name, schema = DEFAULT_SCHEMA, boundaries = [] } = description
    // Vectors and ordinary tables can be on different nodes, so only the name is checked here.
    const problems = [...checkTable({ name }), ...(await previewTable(client, { name, schema })).problems]
    const nameProblems = problems.filter(({ path }) => path === 'name')
    if (nameProblems.length > 0) throw invalidTable(name, nameProblems)
    const plan = await planCreation(cluster, description)
    const ids = boundaries.map(String)
    const keys = ['', ...ids].map((from, index) => ({ from, to: ids[index] ?? '', areIds: true }) as const)
    const job = creationJob(client, description, keys.length)
    return this.#startJob(job, { keys }, stepMode, (progress) => runCreateTable(progress, plan))
  }

  /** Creates the table `people` with its rows, in the background. */
  createExample(): TableJob {
    const cluster = this.#cluster()
    const job = creationJob(cluster.client, exampleTable, partitionCountOf(exampleTable))
    return this.#jobs.begin(job, async (progress) => {
      const { tableId } = await runCreateTable(progress, await planCreation(cluster, exampleTable))
      // A lesson may be shown by now, and the reader has its tables then.
      const reader = new ClusterReader({ kind: 'local', client: cluster.client })
      await writeExampleRows(withWriter(reader, writerOf(cluster)), tableId)
    })
  }

  /** Returns the regions and the amount of data that dropping a table would delete. */
  async dropPreview(tableId: number): Promise<DropPreview> {
    const client = this.#reader.client
    return readDropPreview(client, await this.#reader.freshTable(tableId))
  }

  /**
   * Starts a drop, which continues in the background.
   *
   * @throws SandboxError CLIENT_NOT_FOUND, INVALID_ARGUMENT for a table of the SQL layer
   */
  async drop(tableId: number, stepMode: StepMode = false): Promise<TableJob> {
    const cluster = this.#cluster()
    const client = cluster.client
    const table = await findTableById(cluster, tableId, 0)
    const plan = planDrop(cluster, table)
    const regions = (await readTableRegions(client, table))
      .map(({ entry }) => entry)
      .sort((one, other) => one.id - other.id)
    const keys = regions.flatMap((region) => regionKeys(region, table) ?? [])
    const { schema, name } = table
    const job = { client, kind: 'drop', schema, table: name, tableId, total: regions.length } as const
    return this.#startJob(job, { keys }, stepMode, (progress) => runDropTable(progress, plan))
  }

  #cluster(): OperatedCluster {
    return pinCluster(this.#reader, this.#getWriteClient())
  }

  /** Starts a job. It is traced for later viewing, unless it is large and runs at full speed. */
  async #startJob(
    job: JobDescription,
    table: Omit<RequestedTable, 'name'>,
    step: StepMode,
    work: (progress: JobProgress) => Promise<unknown>,
  ): Promise<TableJob> {
    const tracer = this.#getTracer()
    if (tracer === undefined || (step === false && job.total > MAX_SHOWN_REGIONS)) return this.#jobs.begin(job, work)
    const progress = this.#jobs.add(job)
    const operation = job.kind === 'create' ? 'CreateTable' : 'DropTable'
    const trace = await tracer.traceTable(operation, { ...table, name: job.table }, step, (traceId) => {
      progress.update({ traceId })
      const completion = work(progress)
      progress.trackWork(completion)
      return completion
    })
    // Set the trace id here too: the callback above has not run if the trace is paused at its first stage.
    progress.update(trace)
    return progress.job
  }

  /** Returns the table jobs of the open cluster, or none if no cluster is open. */
  jobs(): readonly TableJob[] {
    try {
      return this.#jobs.list(this.#reader.client)
    } catch (thrown) {
      if (SandboxError.is(thrown, 'CLUSTER_NOT_RUNNING')) return []
      throw thrown
    }
  }

  /** Stops tracking a job, which the cluster still completes. @throws SandboxError CLIENT_NOT_FOUND */
  giveUp(jobId: string): void {
    this.#jobs.giveUp(jobId)
  }

  /** Removes the finished jobs. Call it when the cluster closes. */
  clearCache(): void {
    this.#jobs.forgetEnded()
  }
}

const creationJob = (
  client: ClusterClient,
  { schema = DEFAULT_SCHEMA, name }: Pick<TableDescription, 'schema' | 'name'>,
  total: number,
): JobDescription => ({ client, kind: 'create', schema, table: name, tableId: undefined, total })

function plannedKeys({ from, to, hashOf }: PlannedRegionView): TableRegionKeys {
  return hashOf === undefined ? { from, to } : { hashPart: hashOf.remainder, hashParts: hashOf.count }
}
