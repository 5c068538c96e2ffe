import { create, toBinary } from '@bufbuild/protobuf'
import { groupBy } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { DEFAULT_SCHEMA } from '#database/model/rows/table-description'
import {
  checkVectorRowId,
  checkVectorRowValues,
  MAX_VECTOR_WRITE_BYTES,
  maxVectorRowBytes,
  type VectorMatch,
  type VectorRow,
} from '#database/model/vector-row'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { vectorFingerprint } from '#database/rpc/messages/vector-fingerprint'
import { scalarDataMessage, vectorRowMessage, vectorRowOf } from '#database/rpc/messages/vector-row'
import { text } from '#locales/database/text'
import { VectorWithIdSchema } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { EntityType, MetaService, type RangeDistribution } from '#proto/dingodb/meta_pb'
import { isResponseTooLarge, AdaptivePageSize } from '../calls/call-sizes'
import type { Deadline, OperationOptions } from '../calls/deadline'
import type { ClientCore } from '../client-core'
import { documentIndexOf } from '../document-indexes'
import { InspectionClient, isSandboxVersion } from '../inspection-client'
import { forEachRegion, requestTtl, type BatchSender } from '../kv-client'
import { replicasOnIndexNodes, replicasToCreate } from '../regions/region-client'
import { awaitLeaders } from '../regions/region-creations'
import {
  undefinedOnErrno,
  creationTimeoutMs,
  listInSchemas,
  schemaIdOf,
  getSchemaByName,
  type NamedSchema,
  tableWait,
} from '../table-calls'
import type { CreateTableOptions, DefinedTable } from '../table-client'
import { commonId } from '../table-description'
import { expectDefaultTenant } from '../tenants'
import {
  countVectors,
  omittedParts,
  scanVectors,
  searchVectors,
  vectorsPerCall,
  type NearestOptions,
  type VectorIdBounds,
  type VectorListOptions,
} from './vector-reads'
import {
  checkVectorTable,
  createIndexRequest,
  keyOfVector,
  vectorTableOf,
  type VectorTable,
  type VectorTableDescription,
} from './vector-table'

type SchemaOptions = OperationOptions & { readonly schema?: string | undefined }

/** The condition of a put. DingoDB ignores it. */
export interface VectorCondition {
  /** Whether rows that exist are kept. */
  readonly ifAbsent?: boolean
  /** The fingerprint that each row must still have, by id. A row without one must not exist. */
  readonly fingerprints?: ReadonlyMap<bigint, bigint> | undefined
}

/**
 * Manages vector tables, and reads, writes and searches their vectors. While DingoDB builds an index, calls
 * wait up to their time limit. Methods throw the errors of `TableClient` and `KvClient`.
 */
export class VectorClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /**
   * Creates a vector table. By default, it waits until each region has a leader and is no longer NEW.
   * @throws SandboxError INVALID_ARGUMENT; DINGODB_ERROR: EINDEX_EXISTS, ENOT_SUPPORT
   */
  async create(description: VectorTableDescription, options: CreateTableOptions = {}): Promise<VectorTable> {
    checkVectorTable(description)
    const core = this.#core
    const { name, boundaries = [] } = description
    const total = boundaries.length + 1
    const deadline = core.deadline(options, creationTimeoutMs(total))
    const schema = await getSchemaByName(core, description.schema ?? DEFAULT_SCHEMA, deadline)
    const idRequest = { schemaId: schemaIdOf(schema.id), count: total + 1 }
    const { tableIds } = await core.callCoordinator(MetaService.method.createTableIds, idRequest, deadline)
    const [indexId = 0, ...partitionIds] = tableIds.map(({ entityId }) => toNumber(entityId, 'The id of an index'))
    const onIndexNodes = description.replicas === undefined ? await replicasOnIndexNodes(core, deadline) : undefined
    const replicas = onIndexNodes ?? (await replicasToCreate(core, description, deadline))
    const request = createIndexRequest(description, { schemaId: schema.id, indexId, partitionIds }, replicas)
    try {
      await core.sendChange(MetaService.method.createIndex, request, deadline)
    } catch (thrown) {
      // An earlier attempt may have created the table.
      if (errnoOf(thrown) !== Errno.EINDEX_EXISTS) throw thrown
      if ((await this.#findByName(name, schema, deadline))?.indexId !== indexId) throw thrown
    }
    const table = await this.#getByName(name, schema, deadline)
    const read = () => this.#fetchRegions(table, deadline)
    if (options.wait ?? true) await awaitLeaders(core, deadline, tableWait({ name, total, read }, options.onProgress))
    return table
  }

  /** Returns the vector tables that the coordinators list. DingoDB's SQL layer keeps a list of its own. */
  async list(options: SchemaOptions = {}): Promise<VectorTable[]> {
    return (await this.listWithDocuments(options)).vectorTables
  }

  /** Returns the vector tables and the document indexes that the coordinators list. */
  async listWithDocuments(options: SchemaOptions = {}): Promise<ListedIndexes> {
    const indexes = await listInSchemas(
      this.#core,
      options,
      async (schema, deadline) => {
        const request = { schemaId: schemaIdOf(schema.id) }
        const { indexDefinitionWithIds } = await this.#core.callCoordinator(
          MetaService.method.getIndexes,
          request,
          deadline,
        )
        return indexDefinitionWithIds.map((found) => ({ schema, found }))
      },
      ({ hasIndexes }) => hasIndexes,
    )
    return {
      vectorTables: indexes.flatMap(({ schema, found }) => vectorTableOf(schema, found) ?? []),
      documentIndexes: indexes.flatMap(({ schema, found }) => documentIndexOf(schema, found) ?? []),
    }
  }

  /**
   * Returns the vector table with this name.
   * @throws SandboxError CLIENT_NOT_FOUND
   */
  async table(name: string, options: SchemaOptions = {}): Promise<VectorTable> {
    const deadline = this.#core.deadline(options)
    return this.#getByName(
      name,
      await getSchemaByName(this.#core, options.schema ?? DEFAULT_SCHEMA, deadline),
      deadline,
    )
  }

  /** Drops a vector table. The cluster deletes the regions afterwards. */
  async drop(table: VectorTable, options: OperationOptions = {}): Promise<void> {
    expectDefaultTenant(table)
    // An earlier attempt may have dropped the table.
    await undefinedOnErrno(Errno.EINDEX_NOT_FOUND, () =>
      this.#core.sendChange(MetaService.method.dropIndex, idOf(table), this.#core.deadline(options)),
    )
  }

  async regions(table: VectorTable, options: OperationOptions = {}): Promise<RangeDistribution[]> {
    return this.#fetchRegions(table, this.#core.deadline(options))
  }

  /**
   * Returns the store key of a vector, for example to split its region there.
   * @throws SandboxError INVALID_ARGUMENT
   */
  key(table: VectorTable, id: bigint): Uint8Array {
    return keyOfVector(table, id)
  }

  /** Checks a row for {@link put} without a call, and refuses one that has expired. @throws SandboxError INVALID_ARGUMENT */
  check(table: VectorTable, row: VectorRow): void {
    checkVectorRowId(row.id)
    checkVectorRowValues(table, row.values)
    scalarDataMessage(table.index, row)
    checkVectorSize(table, row)
    if ((row.expiresAtMs ?? Infinity) > this.#core.clock.wallTimeMs()) return
    throw new SandboxError('INVALID_ARGUMENT', text('vectorTables.expired'))
  }

  /**
   * Adds or replaces vectors. All are checked first. The write is atomic only if they have the same region and expiry time, and
   * fit into one call.
   *
   * @param options.ifAbsent keeps the vectors that exist. DingoDB cannot do that, and replaces them.
   * @returns the ids whose vectors were kept
   * @throws SandboxError INVALID_ARGUMENT
   */
  async put(
    table: VectorTable,
    rows: readonly VectorRow[],
    { ifAbsent = false, fingerprints, ...options }: OperationOptions & VectorCondition = {},
  ): Promise<ReadonlySet<bigint>> {
    const keptIds = new Set<bigint>()
    const isConditional = ifAbsent || fingerprints !== undefined
    expectDefaultTenant(table)
    const ids = new Set<bigint>()
    const items = rows.map((row) => {
      const { id, expiresAtMs } = row
      checkVectorRowId(id)
      checkVectorRowValues(table, row.values)
      checkVectorSize(table, row)
      if (ids.has(id)) throw new SandboxError('INVALID_ARGUMENT', text('vectorTables.idTwice', { id: String(id) }))
      ids.add(id)
      const message = { ...vectorRowMessage(table.index, row), sandbox: fingerprints?.get(id) ?? 0n }
      return { id, expiresAtMs, bytes: maxVectorRowBytes(row), message }
    })
    const unsafeRow = rows.find(crashesDingoDb)
    if (unsafeRow !== undefined && !isSandboxVersion(await new InspectionClient(this.#core).versionTag(options))) {
      throw new SandboxError('INVALID_ARGUMENT', text('vectorTables.unsafeExpiry', { id: String(unsafeRow.id) }))
    }
    // A request has only one ttl.
    for (const [expiresAtMs, group] of groupBy(items, (item) => item.expiresAtMs)) {
      await this.#forEachRegion(table, group, options, async (take, key, deadline) => {
        let sent: typeof group = []
        const { response } = await this.#core.caller.call(
          {
            method: IndexService.method.vectorAdd,
            key,
            effect: isConditional ? 'conditional' : 'write',
            stage: 'client.kvPut',
            expiresAtMs,
            request: (context, route) => ({
              context,
              isUpdate: true,
              ttl: requestTtl(this.#core.clock, { expiresAtMs }),
              vectors: (sent = take(route)).map(({ message }) => message),
              sandbox: isConditional,
            }),
          },
          deadline,
        )
        for (const [index, { id }] of sent.entries()) if (response.keyStates[index] === false) keptIds.add(id)
      })
    }
    return keptIds
  }

  /** Returns the rows in the order of the ids, with undefined for each id that has no vector. */
  async get(
    table: VectorTable,
    ids: readonly bigint[],
    options: OperationOptions & Pick<VectorListOptions, 'idsOnly'> = {},
  ): Promise<Array<VectorRow | undefined>> {
    return this.#read(table, ids, options, vectorRowOf)
  }

  /** Returns the fingerprint with which {@link put} replaces a row only as it is now, or undefined if there is no row. */
  async fingerprint(table: VectorTable, id: bigint, options: OperationOptions = {}): Promise<bigint | undefined> {
    const [fingerprint] = await this.#read(table, [id], options, (vector) =>
      vectorFingerprint(new Uint8Array(vectorRowOf(vector).values.slice().buffer), vector),
    )
    return fingerprint
  }

  async #read<Row>(
    table: VectorTable,
    ids: readonly bigint[],
    { idsOnly = false, ...options }: OperationOptions & Pick<VectorListOptions, 'idsOnly'>,
    convert: (vector: Parameters<typeof vectorRowOf>[0]) => Row,
  ): Promise<Array<Row | undefined>> {
    const rowsById = new Map<bigint, Row>()
    const pageSize = new AdaptivePageSize(Infinity)
    const sendBatch: BatchSender<{ readonly id: bigint }> = async (take, key, deadline) => {
      const { response } = await pageSize.read(Math.min(ids.length, vectorsPerCall(table)), (rows) =>
        this.#core.caller.call(
          {
            method: IndexService.method.vectorBatchQuery,
            key,
            effect: 'read',
            request: (context, route) => ({
              context,
              ...omittedParts(table, idsOnly),
              vectorIds: take(route, rows).map(({ id }) => id),
            }),
          },
          deadline,
        ),
      )
      for (const vector of response.vectors) rowsById.set(vector.id, convert(vector))
    }
    await this.#forEachRegion(table, itemsOf(ids), options, sendBatch)
    return ids.map((id) => rowsById.get(id))
  }

  /** Deletes vectors, and returns for each id whether it existed. That can be wrong after a retry with `retryUnknown`. */
  async delete(table: VectorTable, ids: readonly bigint[], options: OperationOptions = {}): Promise<boolean[]> {
    expectDefaultTenant(table)
    const existingIds = new Set<bigint>()
    await this.#forEachRegion(table, itemsOf(ids), options, async (take, key, deadline) => {
      let sentIds: bigint[] = []
      const { response } = await this.#core.caller.call(
        {
          method: IndexService.method.vectorDelete,
          key,
          effect: 'write',
          request: (context, route) => {
            sentIds = take(route).map(({ id }) => id)
            return { context, ids: sentIds }
          },
        },
        deadline,
      )
      for (const [index, id] of sentIds.entries()) if (response.keyStates[index] === true) existingIds.add(id)
    })
    return ids.map((id) => existingIds.has(id))
  }

  /** Yields the vectors in the order of their ids. Continues when regions move or split. */
  scan(table: VectorTable, options: VectorListOptions = {}): AsyncGenerator<VectorRow, void, undefined> {
    return scanVectors(this.#core, table, options)
  }

  /** Counts the vectors within the bounds, for which the stores scan their keys. A read-only client needs `isRequested`. */
  async count(table: VectorTable, options: OperationOptions & VectorIdBounds = {}): Promise<number> {
    return countVectors(this.#core, table, options)
  }

  /** Searches every region for the nearest neighbors, and returns them nearest first. A read-only client needs `isRequested`. */
  async search(table: VectorTable, values: VectorRow['values'], options: NearestOptions = {}): Promise<VectorMatch[]> {
    try {
      return await searchVectors(this.#core, table, values, options)
    } catch (thrown) {
      if (!isResponseTooLarge(thrown)) throw thrown
    }
    // A search has no pages, so it asks only for the ids, whose rows can be read in several calls.
    const matches = await searchVectors(this.#core, { ...table, withoutScalars: true }, values, {
      ...options,
      withoutValues: true,
    })
    const rows = await this.get(
      table,
      matches.map(({ id }) => id),
      options,
    )
    return matches.flatMap((match, index) => {
      const row = rows[index]
      // The row was deleted after the search.
      if (row === undefined) return []
      return { ...row, values: options.withoutValues === true ? match.values : row.values, distance: match.distance }
    })
  }

  #forEachRegion<Item extends { readonly id: bigint; readonly bytes?: number }>(
    table: VectorTable,
    items: readonly Item[],
    options: OperationOptions,
    sendBatch: BatchSender<Item & { readonly key: Uint8Array }>,
  ): Promise<void> {
    const keyedItems = items.map((item) => ({ ...item, key: keyOfVector(table, item.id) }))
    return forEachRegion(
      this.#core,
      keyedItems,
      ({ key }) => key,
      options,
      sendBatch,
      vectorsPerCall(table),
      ({ bytes = 0 }) => bytes,
    )
  }

  async #fetchRegions(table: VectorTable, deadline: Deadline): Promise<RangeDistribution[]> {
    const { indexRange } = await this.#core.callCoordinator(MetaService.method.getIndexRange, idOf(table), deadline)
    return indexRange?.rangeDistribution ?? []
  }

  async #getByName(name: string, schema: NamedSchema, deadline: Deadline): Promise<VectorTable> {
    const table = await this.#findByName(name, schema, deadline)
    if (table !== undefined) return table
    const details = { table: name, schema: schema.name }
    throw new SandboxError('CLIENT_NOT_FOUND', text('vectorTables.noTable', { table: name }), { details })
  }

  async #findByName(name: string, schema: NamedSchema, deadline: Deadline): Promise<VectorTable | undefined> {
    const request = { schemaId: schemaIdOf(schema.id), indexName: name }
    return undefinedOnErrno(Errno.EINDEX_NOT_FOUND, async () => {
      const response = await this.#core.callCoordinator(MetaService.method.getIndexByName, request, deadline)
      return vectorTableOf(schema, response.indexDefinitionWithId)
    })
  }
}

/** The indexes that the coordinators list. */
export interface ListedIndexes {
  readonly vectorTables: VectorTable[]
  readonly documentIndexes: DefinedTable[]
}

/** Throws SandboxError INVALID_ARGUMENT if the row is too large for any request. */
function checkVectorSize({ index }: VectorTable, row: VectorRow): void {
  const most = MAX_VECTOR_WRITE_BYTES
  if (maxVectorRowBytes(row) <= most) return
  const bytes = toBinary(VectorWithIdSchema, create(VectorWithIdSchema, vectorRowMessage(index, row))).length
  if (bytes > most) throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.longRow', { bytes, most }))
}

const idOf = ({ schemaId, indexId }: VectorTable) => ({ indexId: commonId(EntityType.INDEX, schemaId, indexId) })

/** Whether a later read of the row's missing data would crash a DingoDB node; see `neverExpires`. */
const crashesDingoDb = ({ expiresAtMs, scalars = {}, tableData }: VectorRow): boolean =>
  expiresAtMs !== undefined &&
  (Object.keys(scalars).length === 0 || !(tableData?.tableKey.length || tableData?.tableValue.length))

const itemsOf = (ids: readonly bigint[]) => [...new Set(ids)].map((id) => ({ id }))
