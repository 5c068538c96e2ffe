import { SandboxError } from '#base/errors/sandbox-error'
import { shellQuote } from '#base/strings/shell-words'
import type { ClusterClient, OperationOptions, VectorTableDescription } from '#database/client/cluster-client'
import { DEFAULT_REPLICAS } from '#database/client/regions/region-client'
import type { DeletionOptions } from '#database/client/regions/region-deletions'
import { formatLocation } from '#database/client/regions/region-route'
import { type RegionProgress, creationTimeoutMs, tableWait, regionIdIn } from '#database/client/table-calls'
import type { DefinedTable } from '#database/client/table-client'
import { type TableDescription, DEFAULT_SCHEMA } from '#database/model/rows/table-description'
import { text } from '#locales/tools/text'
import { RegionState } from '#proto/dingodb/common_pb'
import type { RangeDistribution } from '#proto/dingodb/meta_pb'
import { type CatalogueTable, definedVectorTable, assertTableWritable } from '../inspection/tables/catalogue'
import { readRangesOfTable } from '../inspection/tables/tables'
import { shortName } from './find-table'
import { type CallerOptions, type OperatedCluster, writerOf } from './operated-cluster'

/** A table of either kind, as far as reading its regions needs it. */
export type CreatedTable = DefinedTable & Pick<CatalogueTable, 'vectors'>

/** The options of a planned creation or drop. `timeoutMs` limits the request, and then the wait. */
export interface TableRunOptions extends Pick<OperationOptions, 'timeoutMs' | 'traceId' | 'signal'> {
  /** Whether to wait for the stores. The default is true. After an interrupted wait, the cluster continues. */
  readonly wait?: boolean | undefined
  /** Receives the error that delays the wait, if there is one. */
  readonly onObstacle?: ((obstacle: SandboxError | undefined) => void) | undefined
}

/** A checked creation or drop of a table. */
export interface TableChangePlan<Options = TableRunOptions, Result = unknown> {
  run(options?: Options): Promise<Result>
}

/** The options of a planned creation. */
export interface CreationRunOptions extends TableRunOptions {
  readonly onProgress?: ((progress: RegionProgress) => void) | undefined
  /** Runs with each poll of the wait, for callers that show more than numbers. */
  readonly onPoll?: ((table: CreatedTable) => Promise<void>) | undefined
}

/** The options for choosing a number of replicas. */
export interface ReplicaOptions extends CallerOptions {
  /** Called once if the stores of a new cluster have to be waited for, which takes at most 5 s. */
  readonly onWait?: () => void
}

/**
 * Checks a new table or vector table, and chooses its number of replicas. `run` creates it, and waits until each region
 * has a leader.
 *
 * @throws SandboxError INVALID_ARGUMENT if a table of the other kind has the name. `run` throws as `TableClient.create`,
 * and CLIENT_NOT_FOUND if the table is dropped meanwhile.
 */
export async function planCreation(
  cluster: OperatedCluster,
  description: TableDescription | VectorTableDescription,
  options: ReplicaOptions = {},
): Promise<TableChangePlan<CreationRunOptions, CreatedTable>> {
  const client = cluster.client
  const writer = writerOf(cluster)
  const replicas = await chooseReplicas(client, description, options)
  // The coordinators allow one name for a table of each kind, but users could then name only one of them.
  const otherKind = 'dimension' in description ? client.tables : client.vectors
  const others = await otherKind.list({ schema: description.schema ?? DEFAULT_SCHEMA, signal: options.signal })
  const taken = others.find(({ name }) => name === description.name)
  if (taken !== undefined) {
    throw new SandboxError('INVALID_ARGUMENT', text('operations.tableExists', { table: shortName(taken) }), {
      advice: text('operations.otherName'),
    })
  }
  const create = async (call: OperationOptions): Promise<CreatedTable> => {
    if (!('dimension' in description))
      return writer.tables.create({ ...description, replicas }, { ...call, wait: false })
    const vectors = await writer.vectors.create({ ...description, replicas }, { ...call, wait: false })
    return { ...definedVectorTable(vectors), vectors }
  }
  return {
    async run({ wait = true, timeoutMs, traceId, ...waitOptions } = {}) {
      const table = await create({ signal: waitOptions.signal, traceId })
      cluster.invalidateTables?.()
      if (wait) await awaitRegions(client, table, { ...waitOptions, timeoutMs }) // @stage client.result:CreateTable
      cluster.invalidateTables?.()
      return table
    },
  }
}

/** Returns the given number of replicas, or else the default, with a warning if too few nodes have lowered that. */
export async function chooseReplicas(
  { regions, inspection }: ClusterClient,
  given: Pick<TableDescription, 'replicas' | 'engine'> | VectorTableDescription,
  { signal, onWarning, ...options }: ReplicaOptions,
): Promise<number> {
  if (given.replicas !== undefined) return given.replicas
  const engine = 'dimension' in given ? 'raft' : (given.engine ?? 'raft')
  const onIndexNodes = 'dimension' in given ? await regions.replicasOnIndexNodes({ signal }) : undefined
  const count = onIndexNodes ?? (await regions.replicasToCreate(engine, { ...options, signal }))
  if (count < DEFAULT_REPLICAS && (await inspection.isReplicatedEngine(engine, { signal }))) {
    const id = onIndexNodes === undefined ? 'operations.fewerStores' : 'operations.fewerIndexNodes'
    onWarning?.([text(id, { count, usual: DEFAULT_REPLICAS })])
  }
  return count
}

const DELETED_STATES: ReadonlySet<RegionState | undefined> = new Set([
  RegionState.REGION_DELETE,
  RegionState.REGION_DELETING,
  RegionState.REGION_DELETED,
])

async function awaitRegions(client: ClusterClient, table: CreatedTable, options: CreationRunOptions): Promise<void> {
  const { name, schema, tableId, definition } = table
  const total = definition.tablePartition?.partitions.length ?? 0
  const { signal, timeoutMs = creationTimeoutMs(total), onObstacle = () => undefined } = options
  const read = async () => {
    const regions = await readRangesOfTable(client, table, { signal })
    if (regions === undefined || regions.some(({ status }) => DELETED_STATES.has(status?.state))) {
      throw new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.deletedMeanwhile', { schema, table: name }), {
        details: { tableId },
      })
    }
    await options.onPoll?.(table)
    return regions
  }
  await client.regions.awaitLeaders(
    { ...tableWait({ name, total, read }, options.onProgress), onObstacle },
    { signal, timeoutMs },
  )
}

/**
 * Checks that a table or vector table may be dropped. `run` drops it, and waits until more than half of the stores of
 * each region have deleted it.
 *
 * @throws SandboxError INVALID_ARGUMENT as {@link assertTableWritable}. `run` throws as `TableClient.drop`, and
 * CLIENT_OUTCOME_UNKNOWN if too few stores have finished in time. Without `force`, it throws INVALID_ARGUMENT and drops
 * nothing if half of the stores of a region have left. It checks that if it waits, or if `isOwnCluster` is set.
 */
export function planDrop(
  cluster: OperatedCluster,
  table: CatalogueTable,
): TableChangePlan<
  TableRunOptions & Pick<DeletionOptions, 'onProgress' | 'force'> & { readonly isOwnCluster?: boolean },
  void
> {
  assertTableWritable(table)
  const client = cluster.client
  const writer = writerOf(cluster)
  return {
    async run({ wait = true, isOwnCluster = wait, traceId, ...options } = {}) {
      const { signal } = options
      // After the drop, the coordinators no longer list the regions for the table.
      const regions = isOwnCluster ? await readRangesOfTable(client, table, { signal }) : undefined
      if (regions !== undefined && options.force !== true) await expectMajorities(client, table, regions, signal)
      await (table.vectors
        ? writer.vectors.drop(table.vectors, { signal, traceId })
        : writer.tables.drop(table, { signal, traceId }))
      cluster.invalidateTables?.()
      const awaitedIds = wait ? (regions?.map(regionIdIn) ?? []) : []
      await client.regions.awaitDeletion('table', awaitedIds, options) // @stage client.result:DropTable
      cluster.invalidateTables?.()
    },
  }
}

/** Refuses a drop that could never end, and would delete the last copy of rows that their user may still want. */
async function expectMajorities(
  client: ClusterClient,
  table: CatalogueTable,
  regions: readonly RangeDistribution[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const gone = (await client.inspection.stores({ signal }))
    .filter(({ inState, state }) => inState === 'STORE_OUT' && state !== 'STORE_NORMAL')
    .map(({ serverLocation }) => formatLocation(serverLocation))
  const lost = regions.find(({ voters }) => {
    const goneCount = voters.filter((location) => gone.includes(formatLocation(location))).length
    return goneCount > 0 && 2 * goneCount >= voters.length
  })
  if (lost === undefined) return
  throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.majorityLeft', { region: String(regionIdIn(lost)) }), {
    advice: text('tableErrors.dropByForce', { name: shellQuote(shortName(table)) }),
  })
}
