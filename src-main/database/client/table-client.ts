import { memoize } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import {
  EntityType,
  MetaService,
  ReservedSchemaIds,
  type RangeDistribution,
  type TableDefinition,
} from '#proto/dingodb/meta_pb'
import {
  checkTable,
  DEFAULT_SCHEMA,
  invalidTable,
  partitionCountOf,
  type TableDescription,
  type TableProblem,
} from '../model/rows/table-description'
import { dingoError, errnoOf } from '../rpc/errors/dingo-error'
import { toNumber } from '../rpc/messages/int64'
import type { Deadline, OperationOptions } from './calls/deadline'
import type { ClientCore } from './client-core'
import { replicasToCreate, requireServedEngine } from './regions/region-client'
import { awaitLeaders } from './regions/region-creations'
import {
  undefinedOnErrno,
  creationTimeoutMs,
  listInSchemas,
  readSchemas,
  schemaIdOf,
  getSchemaByName,
  type ClusterSchema,
  type NamedSchema,
  type RegionProgress,
  tableWait,
} from './table-calls'
import { commonId, createTablesRequest, layoutOf, PARTITION_PREFIX_LENGTH, TableKeys } from './table-description'
import { expectDefaultTenant } from './tenants'

/** A table with its whole definition, as the coordinators keep it. */
export interface DefinedTable {
  readonly tableId: number
  readonly name: string
  readonly schemaId: number
  /** The name of the schema, as `TENANT/SCHEMA` if the table has a `tenant`. */
  readonly schema: string
  /** The name of the tenant, or undefined for the default tenant. */
  readonly tenant?: string | undefined
  readonly definition: TableDefinition
  /** Whether this is a document index, of which only the regions can be read. */
  readonly isDocumentIndex?: boolean
}

/** Options for creating a table. `timeoutMs` includes the wait, and defaults to 30 s plus 0.1 s per partition. */
export interface CreateTableOptions extends OperationOptions {
  /** Whether to wait until every region has a leader and is no longer NEW. The default is true. */
  readonly wait?: boolean | undefined
  readonly onProgress?: ((progress: RegionProgress) => void) | undefined
}

/** Problems that only some clusters refuse: the coordinators decide. */
const CLUSTER_DEPENDENT_PROBLEMS: ReadonlySet<TableProblem['code']> = new Set([
  'nameInvalid',
  'replicasRange',
  'replicasWithoutRaft',
])

/**
 * Lists, creates and drops tables through the coordinators.
 *
 * Every method throws SandboxError CLIENT_NOT_FOUND, CLIENT_CLOSED, CANCELLED, RPC_UNAVAILABLE, RPC_DEADLINE_EXCEEDED,
 * DINGODB_ERROR, CLIENT_TOO_LARGE.
 */
export class TableClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  async schemas(options: OperationOptions = {}): Promise<ClusterSchema[]> {
    return readSchemas(this.#core, this.#core.deadline(options))
  }

  /** Lists the tables of one schema, or by default of all schemas. */
  async list(options: OperationOptions & { readonly schema?: string | undefined } = {}): Promise<DefinedTable[]> {
    return listInSchemas(this.#core, options, async (schema, deadline) => {
      const request = { schemaId: schemaIdOf(schema.id) }
      const { tableDefinitionWithIds } = await this.#core.callCoordinator(
        MetaService.method.getTablesBySchema,
        request,
        deadline,
      )
      return tableDefinitionWithIds.map(({ tableId, tableDefinition }) => asTable(schema, tableId, tableDefinition))
    })
  }

  async get(
    name: string,
    options: OperationOptions & { readonly schema?: string | undefined } = {},
  ): Promise<DefinedTable> {
    return this.#getByNameOrThrow(name, options.schema, this.#core.deadline(options))
  }

  /** Returns a table of the schema DINGO, or undefined if there is none. One call suffices, because that schema's id is fixed. */
  async findInDefaultSchema(name: string, options: OperationOptions = {}): Promise<DefinedTable | undefined> {
    const schema = { id: ReservedSchemaIds.DINGO_SCHEMA, name: DEFAULT_SCHEMA }
    return this.#findInSchema(name, schema, this.#core.deadline(options))
  }

  /**
   * Creates a table. After a cancelled wait or a timeout, the cluster continues to create the regions.
   * @throws SandboxError INVALID_ARGUMENT for an invalid description; DINGODB_ERROR: ETABLE_EXISTS, or the stores'
   * error if too many of them refuse a region
   */
  async create(description: TableDescription, options: CreateTableOptions = {}): Promise<DefinedTable> {
    const problems = checkTable(description).filter(({ code }) => !CLUSTER_DEPENDENT_PROBLEMS.has(code))
    if (problems.length > 0) throw invalidTable(description.name, problems)
    const { isReplicated } = await requireServedEngine(this.#core, description.engine ?? 'raft', options)
    const partitionCount = partitionCountOf(description)
    const deadline = this.#core.deadline(options, creationTimeoutMs(partitionCount))
    const schema = await getSchemaByName(this.#core, description.schema ?? DEFAULT_SCHEMA, deadline)
    const schemaId = schemaIdOf(schema.id)
    const { ids } = await this.#core.callCoordinator(
      MetaService.method.generateTableIds,
      { schemaId, count: { hasTable: true, tablePartCount: partitionCount } },
      deadline,
    )
    const tableId = toNumber(ids[0]?.tableId?.entityId ?? 0n, 'The id of a table')
    const partitionIds = (ids[0]?.partIds ?? []).map((id) => toNumber(id.entityId, 'The id of a partition'))
    const replicas = await replicasToCreate(this.#core, description, deadline)
    const request = createTablesRequest(
      description,
      { schemaId: schema.id, tableId, partitionIds },
      { replicas, isReplicated },
    )
    try {
      await this.#core.sendChange(MetaService.method.createTables, request, deadline) // @stage client.askCoordinator
    } catch (thrown) {
      // An earlier attempt may have created the table.
      if (errnoOf(thrown) !== Errno.ETABLE_EXISTS) throw thrown
      if ((await this.#findInSchema(description.name, schema, deadline))?.tableId !== tableId) throw thrown
    }
    const table = await this.#findInSchema(description.name, schema, deadline)
    if (table === undefined) throw tableNotFoundError(description.name, schema.name)
    if (options.wait ?? true) {
      const pendingTable = { name: table.name, total: partitionCount, read: () => this.#fetchRegions(table, deadline) }
      await awaitLeaders(this.#core, deadline, tableWait(pendingTable, options.onProgress))
    }
    return table
  }

  /**
   * Drops a table. The cluster deletes the regions afterwards.
   * @param tableOrName a name; or a table, so that a newer one with the same name is kept
   */
  async drop(
    tableOrName: string | DefinedTable,
    options: OperationOptions & { readonly schema?: string | undefined } = {},
  ): Promise<void> {
    const deadline = this.#core.deadline(options)
    const table =
      typeof tableOrName === 'string'
        ? await this.#getByNameOrThrow(tableOrName, options.schema, deadline)
        : tableOrName
    expectDefaultTenant(table)
    const request = { tableIds: [tableIdOf(table.schemaId, table.tableId)] }
    try {
      await this.#core.sendChange(MetaService.method.dropTables, request, deadline) // @stage client.askCoordinator:DropTable
    } catch (thrown) {
      // An earlier attempt may have dropped the table.
      if (errnoOf(thrown) === Errno.ETABLE_NOT_FOUND) return
      if (errnoOf(thrown) !== Errno.EILLEGAL_PARAMTETERS) throw thrown
      const schema = { id: table.schemaId, name: table.schema }
      if ((await this.#findInSchema(table.name, schema, deadline))?.tableId !== table.tableId) return
      throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.notDropped', { table: table.name }), {
        advice: text('advice.deleteRows'),
        details: { table: table.name },
        cause: thrown,
      })
    }
  }

  async regions(table: DefinedTable, options: OperationOptions = {}): Promise<RangeDistribution[]> {
    return this.#fetchRegions(table, this.#core.deadline(options))
  }

  /** Returns the converter between the table's user keys and store keys. */
  keys(table: DefinedTable): TableKeys {
    return tableKeysOf(table)
  }

  async #fetchRegions(table: DefinedTable, deadline: Deadline): Promise<RangeDistribution[]> {
    if (table.isDocumentIndex === true) {
      const indexId = commonId(EntityType.INDEX, table.schemaId, table.tableId)
      const { indexRange } = await this.#core.callCoordinator(MetaService.method.getIndexRange, { indexId }, deadline)
      return indexRange?.rangeDistribution ?? []
    }
    const request = { tableId: tableIdOf(table.schemaId, table.tableId) }
    const { tableRange } = await this.#core.callCoordinator(MetaService.method.getTableRange, request, deadline)
    return tableRange?.rangeDistribution ?? []
  }

  async #getByNameOrThrow(name: string, schemaName: string | undefined, deadline: Deadline): Promise<DefinedTable> {
    const schema = await getSchemaByName(this.#core, schemaName ?? DEFAULT_SCHEMA, deadline)
    const table = await this.#findInSchema(name, schema, deadline)
    if (table === undefined) throw tableNotFoundError(name, schema.name)
    return table
  }

  async #findInSchema(name: string, schema: NamedSchema, deadline: Deadline): Promise<DefinedTable | undefined> {
    const request = { schemaId: schemaIdOf(schema.id), tableName: name }
    return undefinedOnErrno(Errno.ETABLE_NOT_FOUND, async () => {
      const response = await this.#core.callCoordinator(MetaService.method.getTableByName, request, deadline)
      const tableWithId = response.tableDefinitionWithId
      return asTable(schema, tableWithId?.tableId, tableWithId?.tableDefinition)
    })
  }
}

function asTable(
  schema: NamedSchema,
  tableId: { readonly entityId: bigint } | undefined,
  definition: TableDefinition | undefined,
): DefinedTable | undefined {
  // Some coordinators return an empty table for an unknown name.
  if (tableId === undefined || tableId.entityId === 0n || definition === undefined) return undefined
  return {
    tableId: toNumber(tableId.entityId, 'The id of a table'),
    name: definition.name,
    schemaId: schema.id,
    schema: schema.name,
    tenant: schema.tenant,
    definition,
  }
}

const tableIdOf = (schemaId: number, tableId: number) => commonId(EntityType.TABLE, schemaId, tableId)

function tableNotFoundError(name: string, schema: string): SandboxError {
  return new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.noTableInSchema', { schema, table: name }), {
    details: { table: name, schema },
  })
}

/** Builds the converter once for each table, because `putRows` and `getRows` ask for it with each row. */
const tableKeysOf = memoize((table: DefinedTable): TableKeys => {
  const partitions = table.definition.tablePartition?.partitions ?? []
  const prefixes = partitions.flatMap(({ range }) =>
    range === undefined ? [] : [range.startKey.subarray(0, PARTITION_PREFIX_LENGTH)],
  )
  if (prefixes.length === 0) {
    throw new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.withoutPartitions', { table: table.name }))
  }
  return new TableKeys(table.name, prefixes, layoutOf(table.definition))
}, new WeakMap())
