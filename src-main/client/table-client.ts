import { Slots } from '../shared/queues'
import { Budget } from '../shared/budget'
import { SandboxError } from '../shared/sandbox-error'
import type { TableDescription, TableProblem } from '../shared/table-description'
import { checkTable, DEFAULT_SCHEMA, invalidTable, partitionCountOf } from '../shared/table-description'
import { text } from '../shared/words/text'
import { dingoError, errnoOf } from '../rpc/dingo-error'
import { Errno } from '../rpc/generated/dingodb/error_pb'
import type { RangeDistribution, Schema, TableDefinition } from '../rpc/generated/dingodb/meta_pb'
import { EntityType, MetaService, ReservedSchemaIds } from '../rpc/generated/dingodb/meta_pb'
import { toNumber } from '../rpc/int64'
import type { ClientCore } from './client-core'
import type { Deadline, OperationOptions } from './deadline'
import { replicasToCreate } from './region-client'
import { awaitLeaders } from './region-creations'
import { addressOf } from './region-route'
import { commonId, createTablesRequest, layoutOf, PARTITION_PREFIX_LENGTH, TableKeys } from './table-description'

/** A table with its whole definition, as the coordinators keep it. */
export interface DefinedTable {
  readonly tableId: number
  readonly name: string
  readonly schemaId: number
  readonly schema: string
  readonly definition: TableDefinition
}

export interface RegionProgress {
  readonly ready: number
  readonly total: number
}

/** `timeoutMs` includes the wait; default 30,000. */
export interface CreateTableOptions extends OperationOptions {
  /** Waits until every region has a leader. Default true. */
  readonly wait?: boolean | undefined
  readonly onProgress?: ((progress: RegionProgress) => void) | undefined
}

const SCHEMAS_AT_ONCE = 8
const CREATE_TIMEOUT_MS = 30_000
/** A busy machine creates ten a second. */
const CREATE_TIMEOUT_PER_PARTITION_MS = 100

/** Problems that only some clusters refuse: the coordinators decide. */
const LEFT_TO_THE_CLUSTER: ReadonlySet<TableProblem['code']> = new Set([
  'nameInvalid',
  'replicasRange',
  'replicasOfMono',
  'engineRefused',
])

/**
 * Every method throws SandboxError CLIENT_NOT_FOUND, CLIENT_CLOSED, CANCELLED, RPC_UNAVAILABLE, RPC_DEADLINE_EXCEEDED,
 * DINGODB_ERROR, CLIENT_TOO_LARGE.
 */
export class TableClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  async schemas(options: OperationOptions = {}): Promise<Schema[]> {
    return this.#schemas(this.#core.deadline(options))
  }

  async list(options: OperationOptions & { readonly schema?: string | undefined } = {}): Promise<DefinedTable[]> {
    const budget = new Budget('tables')
    const deadline = this.#core.deadline({ budget, ...options })
    const slots = new Slots(SCHEMAS_AT_ONCE)
    const schemas =
      options.schema === undefined
        ? (await this.#schemas(deadline)).map(namedSchemaOf)
        : [await this.#schema(options.schema, deadline)]
    const method = MetaService.method.getTablesBySchema
    const lists = await Promise.all(
      schemas
        .filter((schema) => schema.id !== (ReservedSchemaIds.ROOT_SCHEMA as number))
        .map(async (schema) => {
          const request = { schemaId: schemaIdOf(schema.id) }
          const { tableDefinitionWithIds } = await slots.run(() => {
            budget.check()
            return this.#core.ask(method, request, deadline)
          })
          return tableDefinitionWithIds.map(({ tableId, tableDefinition }) => asTable(schema, tableId, tableDefinition))
        }),
    )
    return lists.flat().filter((table) => table !== undefined)
  }

  async get(
    name: string,
    options: OperationOptions & { readonly schema?: string | undefined } = {},
  ): Promise<DefinedTable> {
    return this.#named(name, options.schema, this.#core.deadline(options))
  }

  /** With a single call, because the schema DINGO has a fixed id. Undefined if it has no table with this name. */
  async findInDefaultSchema(name: string, options: OperationOptions = {}): Promise<DefinedTable | undefined> {
    const schema = { id: ReservedSchemaIds.DINGO_SCHEMA, name: DEFAULT_SCHEMA }
    return this.#find(name, schema, this.#core.deadline(options))
  }

  /**
   * After a cancelled wait or a timeout, the cluster continues to create the regions.
   *
   * @throws SandboxError INVALID_ARGUMENT for an invalid description; DINGODB_ERROR: ETABLE_EXISTS, or the stores'
   * error if too many of them refuse a region
   */
  async create(description: TableDescription, options: CreateTableOptions = {}): Promise<DefinedTable> {
    const problems = checkTable(description).filter(({ code }) => !LEFT_TO_THE_CLUSTER.has(code))
    if (problems.length > 0) throw invalidTable(description.name, problems)
    const partitionCount = partitionCountOf(description)
    const deadline = this.#core.deadline(options, CREATE_TIMEOUT_MS + partitionCount * CREATE_TIMEOUT_PER_PARTITION_MS)
    const schema = await this.#schema(description.schema ?? DEFAULT_SCHEMA, deadline)
    const schemaId = schemaIdOf(schema.id)
    const { ids } = await this.#core.ask(
      MetaService.method.generateTableIds,
      { schemaId, count: { hasTable: true, tablePartCount: partitionCount } },
      deadline,
    )
    const tableId = toNumber(ids[0]?.tableId?.entityId ?? 0n, 'The id of a table')
    const partitionIds = (ids[0]?.partIds ?? []).map((id) => toNumber(id.entityId, 'The id of a partition'))
    const replicas = await replicasToCreate(this.#core, description, deadline)
    const request = createTablesRequest(description, { schemaId: schema.id, tableId, partitionIds }, replicas)
    try {
      await this.#core.change(MetaService.method.createTables, request, deadline)
    } catch (thrown) {
      // The first attempt may have created it.
      if (errnoOf(thrown) !== Errno.ETABLE_EXISTS) throw thrown
      if ((await this.#find(description.name, schema, deadline))?.tableId !== tableId) throw thrown
    }
    const table = await this.#find(description.name, schema, deadline)
    if (table === undefined) throw noTable(description.name, schema.name)
    if (options.wait ?? true) await this.#waitForRegions(table, partitionCount, options, deadline)
    return table
  }

  /**
   * The cluster deletes the regions afterwards.
   *
   * @param which a name; or a table, so that a newer one with the same name is kept
   */
  async drop(
    which: string | DefinedTable,
    options: OperationOptions & { readonly schema?: string | undefined } = {},
  ): Promise<void> {
    const deadline = this.#core.deadline(options)
    const table = typeof which === 'string' ? await this.#named(which, options.schema, deadline) : which
    const request = { tableIds: [tableIdOf(table.schemaId, table.tableId)] }
    try {
      await this.#core.change(MetaService.method.dropTables, request, deadline)
    } catch (thrown) {
      // The first attempt may have dropped it.
      if (errnoOf(thrown) === Errno.ETABLE_NOT_FOUND) return
      if (errnoOf(thrown) !== Errno.EILLEGAL_PARAMTETERS) throw thrown
      const schema = { id: table.schemaId, name: table.schema }
      if ((await this.#find(table.name, schema, deadline))?.tableId !== table.tableId) return
      throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.notDropped', { table: table.name }), {
        advice: text('advice.deleteRows'),
        details: { table: table.name },
        cause: thrown,
      })
    }
  }

  async regions(table: DefinedTable, options: OperationOptions = {}): Promise<RangeDistribution[]> {
    return this.#regions(table, this.#core.deadline(options))
  }

  keys(table: DefinedTable): TableKeys {
    const partitions = table.definition.tablePartition?.partitions ?? []
    const prefixes = partitions.flatMap(({ range }) =>
      range === undefined ? [] : [range.startKey.subarray(0, PARTITION_PREFIX_LENGTH)],
    )
    if (prefixes.length === 0) {
      throw new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.withoutPartitions', { table: table.name }))
    }
    return new TableKeys(table.name, prefixes, layoutOf(table.definition))
  }

  async #waitForRegions(
    table: DefinedTable,
    total: number,
    { onProgress }: CreateTableOptions,
    deadline: Deadline,
  ): Promise<void> {
    let before = -1
    await awaitLeaders(this.#core, deadline, {
      look: async () => {
        const regions = await this.#regions(table, deadline)
        const waiting = regions.filter((region) => addressOf(region.leader) === undefined)
        const ready = regions.length - waiting.length
        if (ready !== before) onProgress?.({ ready, total })
        before = ready
        return ready >= total ? undefined : waiting.map(({ id }) => toNumber(id?.entityId ?? 0n, 'The id of a region'))
      },
      progress: () => text('regionErrors.regionsWithLeader', { ready: Math.max(0, before), total, table: table.name }),
    })
  }

  async #regions(table: DefinedTable, deadline: Deadline): Promise<RangeDistribution[]> {
    const request = { tableId: tableIdOf(table.schemaId, table.tableId) }
    const { tableRange } = await this.#core.ask(MetaService.method.getTableRange, request, deadline)
    return tableRange?.rangeDistribution ?? []
  }

  async #schemas(deadline: Deadline): Promise<Schema[]> {
    const request = { schemaId: schemaIdOf(ReservedSchemaIds.ROOT_SCHEMA) }
    return (await this.#core.ask(MetaService.method.getSchemas, request, deadline)).schemas
  }

  async #schema(name: string, deadline: Deadline): Promise<NamedSchema> {
    const request = { schemaName: name }
    const schema = await absentAs(Errno.ESCHEMA_NOT_FOUND, async () => {
      return (await this.#core.ask(MetaService.method.getSchemaByName, request, deadline)).schema
    })
    if (schema?.id === undefined) {
      throw new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.noSchema', { schema: name }), {
        details: { schema: name },
      })
    }
    return namedSchemaOf(schema)
  }

  async #named(name: string, schemaName: string | undefined, deadline: Deadline): Promise<DefinedTable> {
    const schema = await this.#schema(schemaName ?? DEFAULT_SCHEMA, deadline)
    const table = await this.#find(name, schema, deadline)
    if (table === undefined) throw noTable(name, schema.name)
    return table
  }

  async #find(name: string, schema: NamedSchema, deadline: Deadline): Promise<DefinedTable | undefined> {
    const request = { schemaId: schemaIdOf(schema.id), tableName: name }
    return absentAs(Errno.ETABLE_NOT_FOUND, async () => {
      const answer = await this.#core.ask(MetaService.method.getTableByName, request, deadline)
      const found = answer.tableDefinitionWithId
      return asTable(schema, found?.tableId, found?.tableDefinition)
    })
  }
}

async function absentAs<Found>(errno: Errno, find: () => Promise<Found | undefined>): Promise<Found | undefined> {
  try {
    return await find()
  } catch (thrown) {
    if (errnoOf(thrown) === errno) return undefined
    throw thrown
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
    definition,
  }
}

interface NamedSchema {
  readonly id: number
  readonly name: string
}

const namedSchemaOf = ({ id, name }: Schema): NamedSchema => ({
  id: toNumber(id?.entityId ?? 0n, 'The id of a schema'),
  name,
})
const schemaIdOf = (schemaId: number) => commonId(EntityType.SCHEMA, ReservedSchemaIds.ROOT_SCHEMA, schemaId)
const tableIdOf = (schemaId: number, tableId: number) => commonId(EntityType.TABLE, schemaId, tableId)

function noTable(name: string, schema: string): SandboxError {
  return new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.noTableInSchema', { schema, table: name }), {
    details: { table: name, schema },
  })
}
