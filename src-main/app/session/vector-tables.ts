import { noBytes } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions, VectorTable } from '#database/client/cluster-client'
import { firstVectors } from '#database/client/vectors/vector-pages'
import { isBinaryIndex } from '#database/model/vector-index'
import { PREVIEW_DIMENSIONS, nameKeyOf, type VectorRow } from '#database/model/vector-row'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { checkListedRows } from '#tools/inspection/comparison/check-read'
import { assertTableWritable, findTableById } from '#tools/inspection/tables/catalogue'
import { readableVectors } from '#tools/inspection/vectors/readable-vectors'
import type {
  SearchSubject,
  SimilarVectors,
  VectorRowView,
  VectorPage,
  WaitingForRegion,
} from '#tools/inspection/vectors/vector-view-types'
import { withWriter, type OperatedCluster } from '#tools/operations/operated-cluster'
import { putVector, deleteVector } from '#tools/operations/rows'
import { vectorValuesOf } from '#tools/row-files/common/parse-vectors'

/** The timeout of a search in a local cluster, after which the UI shows whether it waits for a leader. */
const SEARCH_TIMEOUT_MS = 2_500

/** Earlier releases take a write with a fingerprint for one that must not replace a row. */
const FIRST_MAJOR_WITH_FINGERPRINTS = 3

type NewVectorRow = Omit<VectorRow, 'values'> & { readonly values: readonly number[] }

/**
 * Reads, searches and writes a cluster's vectors for the screens. Every method throws the errors of the client,
 * and CLIENT_NOT_FOUND for an unknown table.
 */
export class VectorTables {
  readonly #reader: ClusterReader
  /** The cluster for changes, whose requests can be paused at breakpoints. */
  readonly #writable: OperatedCluster
  /** The ids of the tables passed to {@link allowScalars}. */
  readonly #tablesWithAllowedScalars = new Set<number>()

  constructor(reader: ClusterReader, writer = reader.client) {
    this.#reader = reader
    this.#writable = withWriter(reader, writer)
  }

  /** Returns a vector table or SQL vector index, marked `withoutScalars` if reading them could crash a node. */
  async table(tableId: number): Promise<VectorTable> {
    // Lists and searches show no `table_data`.
    return { ...(await this.#findTable(tableId)), withTableData: undefined }
  }

  /** Allows a table's scalar values to be read, even if that could crash a DingoDB node, until the cluster is closed. */
  async allowScalars(tableId: number): Promise<void> {
    this.#tablesWithAllowedScalars.add((await this.table(tableId)).indexId)
  }

  /** Reads up to `limit` rows in id order, beginning at the id `from`. */
  async page(tableId: number, from: bigint | undefined, limit: number): Promise<VectorPage> {
    const table = await this.table(tableId)
    const client = this.#reader.client
    const { rows, snapshot } = await firstVectors(client, table, { start: from, limit: limit + 1 })
    // Pages go by id and not by region, so the earlier rows of a region are not known.
    const earlier = { start: noBytes, rows: from === undefined ? 0 : undefined }
    return {
      check: await checkListedRows(client, snapshot, { earlier }),
      rows: rows.slice(0, limit).map(withPreviewValues),
      next: rows[limit]?.id,
      lacksScalars: table.withoutScalars === true,
    }
  }

  /** Reads one row with all numbers of its vector, and the fingerprint with which {@link put} replaces only this state. */
  async row(tableId: number, id: bigint): Promise<VectorRowView & { readonly fingerprint?: bigint | undefined }> {
    const table = await this.#findTable(tableId)
    if (!this.#storesCompare) {
      const view = await readWholeRow(this.#reader, table, id)
      return { ...view, fingerprint: view.row && checksumOf(view.row) }
    }
    // It is read first, so a write in between causes a conflict.
    const fingerprint = await this.#reader.client.vectors.fingerprint(table, id)
    return { ...(await readWholeRow(this.#reader, table, id)), fingerprint }
  }

  /** Whether the stores compare a fingerprint as they write. DingoDB's protocol has no conditional write of a vector. */
  get #storesCompare(): boolean {
    const { capabilities, source } = this.#reader
    const major = Number(/ (\d+)\./.exec(source.version ?? '')?.[1])
    return capabilities.hosted || (capabilities.ownNodes && major >= FIRST_MAJOR_WITH_FINGERPRINTS)
  }

  /**
   * Finds the rows nearest to a row or vector.
   * @throws SandboxError CLIENT_NOT_FOUND for an unknown row, INVALID_ARGUMENT for a vector that does not fit the table
   */
  async search(tableId: number, subject: SearchSubject, count: number): Promise<SimilarVectors | WaitingForRegion> {
    const table = await this.table(tableId)
    const options = { isRequested: true, timeoutMs: !this.#reader.capabilities.hosted ? undefined : SEARCH_TIMEOUT_MS }
    try {
      const { like, values } = await this.#resolveSubject(table, subject, options)
      const lacksScalars = table.withoutScalars === true
      const { vectors } = this.#reader.client
      const matches = await vectors.search(table, values, { ...options, count, except: like?.id })
      return { values, like, rows: matches.map(withPreviewValues), lacksScalars }
    } catch (thrown) {
      const waitsFor = waitReasonOf(thrown)
      if (waitsFor === undefined) throw thrown
      return { waitsFor }
    }
  }

  /**
   * Validates and writes a row.
   * @throws the errors of {@link preparePut}; CLIENT_CONFLICT if the row no longer has the given fingerprint
   */
  async put(tableId: number, given: NewVectorRow, replaces: boolean, fingerprint?: bigint): Promise<void> {
    const { cluster, table, row, existingRow } = await this.preparePut(tableId, given, replaces)
    const isCompared = fingerprint !== undefined && this.#storesCompare
    // Otherwise the last read before the write has to do.
    if (fingerprint !== undefined && !isCompared && fingerprint !== (existingRow && checksumOf(existingRow)))
      throw new SandboxError('CLIENT_CONFLICT', text('vectorTables.changedMeanwhile', { id: String(row.id) }))
    const fingerprints = isCompared ? new Map([[row.id, fingerprint]]) : undefined
    await putVector(cluster, table, row, { ifAbsent: !replaces, fingerprints })
  }

  /**
   * Validates a put, and returns the table and row to write. DingoDB has no put-if-absent for vectors, so it reads the
   * row first. A replaced row keeps its scalar types and, unless it `isPartial`, its `table_data` and expiry.
   * @throws SandboxError CLIENT_KEY_EXISTS without `replaces`; INVALID_ARGUMENT for a vector that does not fit, for an index of the SQL layer, and for replacing a row whose scalar values are not read
   */
  async preparePut(tableId: number, row: NewVectorRow, replaces: boolean) {
    const cluster = this.#writable
    const table = await this.#writableTable(tableId, replaces)
    const { row: existingRow } = await readWholeRow(cluster, table, row.id)
    if (existingRow !== undefined && !replaces) {
      throw new SandboxError('CLIENT_KEY_EXISTS', text('vectorTables.idTaken', { id: String(row.id) }))
    }
    // Prefer the stored fields: another client may have changed them since the page read the row.
    const { scalarTypes, tableData, expiresAtMs } = existingRow ?? row
    const rowToWrite = { ...row, values: vectorValuesOf(table.index, row.values), scalarTypes, tableData, expiresAtMs }
    return { cluster, table, row: rowToWrite, existingRow }
  }

  /**
   * Deletes a row, and returns it for undo.
   * @throws SandboxError INVALID_ARGUMENT where {@link preparePut} would refuse to replace the row
   */
  async delete(tableId: number, id: bigint): Promise<VectorRowView> {
    const cluster = this.#writable
    const table = await this.#writableTable(tableId, true)
    const view = await readWholeRow(cluster, table, id)
    if (view.row !== undefined) await deleteVector(cluster, table, id)
    return view
  }

  async #findTable(tableId: number): Promise<VectorTable> {
    const { vectors, name } = await findTableById(this.#reader, tableId)
    if (vectors === undefined) throw new SandboxError('CLIENT_NOT_FOUND', text('vectorTables.noTable', { table: name }))
    const allowsScalars = this.#tablesWithAllowedScalars.has(tableId)
    return readableVectors(vectors, { isDingoDb: !this.#reader.capabilities.ownNodes, allowsScalars })
  }

  async #writableTable(tableId: number, needsScalars: boolean): Promise<VectorTable> {
    const table = await this.#findTable(tableId)
    assertTableWritable(await findTableById(this.#reader, tableId))
    if (!needsScalars || table.withoutScalars !== true) return table
    throw new SandboxError('INVALID_ARGUMENT', text('vectorTables.losesScalars', { table: table.name }))
  }

  /** Returns the query vector of a search and, if the subject names a row, that row as `like`. */
  async #resolveSubject(table: VectorTable, subject: SearchSubject, options: OperationOptions) {
    if ('values' in subject) return { like: undefined, values: vectorValuesOf(table.index, subject.values) }
    const id = 'id' in subject ? subject.id : await this.#idOfName(table, subject.name, options)
    const like = id === undefined ? undefined : await readRowById(this.#reader.client, table, id, options)
    if (like !== undefined) return { like, values: like.values }
    const errorText =
      'id' in subject
        ? text('vectorTables.noRowWithId', { table: table.name, id: String(subject.id) })
        : text('vectorTables.noRowWithName', { table: table.name, name: subject.name })
    throw new SandboxError('CLIENT_NOT_FOUND', errorText)
  }

  /**
   * Finds a row's id by its name. The stores filter, so no vectors need be read. The first row shows which scalar holds
   * the name.
   */
  async #idOfName(table: VectorTable, name: string, options: OperationOptions): Promise<bigint | undefined> {
    if (table.withoutScalars === true) {
      throw new SandboxError('CLIENT_NOT_FOUND', text('vectorTables.scalarsUnread', { table: table.name }))
    }
    const client = this.#reader.client
    const [firstRow] = (await firstVectors(client, table, { ...options, limit: 1 })).rows
    if (firstRow === undefined) return undefined
    const nameKey = nameKeyOf(firstRow.scalars) ?? 'name'
    const { index } = table
    const dummyVector = isBinaryIndex(index)
      ? new Uint8Array(index.dimension / 8)
      : new Float32Array(index.dimension).fill(1)
    for (const spelling of new Set([name, name.toLowerCase()])) {
      const where = { [nameKey]: spelling }
      const [match] = await client.vectors.search(table, dummyVector, {
        ...options,
        where,
        count: 1,
        withoutValues: true,
      })
      if (match !== undefined) return match.id
    }
    return undefined
  }
}

/** Reads one row by id. It uses a scan, which also works in a table that is partitioned by hash. */
const readRowById = async (client: ClusterClient, table: VectorTable, id: bigint, options: OperationOptions = {}) =>
  (await firstVectors(client, table, { ...options, start: id, end: id + 1n, limit: 1 })).rows[0]

const readWholeRow = async (cluster: OperatedCluster, table: VectorTable, id: bigint): Promise<VectorRowView> => ({
  row: await readRowById(cluster.client, table, id),
  isPartial: table.withTableData !== true,
})

/** Returns a number from 1 to 2^32 for a row's vector and scalar values. DingoDB sends those in any order. */
function checksumOf({ values, scalars = {} }: VectorRow): bigint {
  const cells = Object.keys(scalars)
    .sort()
    .map((key) => [key, scalars[key]])
  const json = JSON.stringify([[...values], cells], (_key, value: unknown) =>
    typeof value === 'bigint' || typeof value === 'number' ? `${typeof value} ${value}` : value,
  )
  return BigInt(crc32c(new TextEncoder().encode(json)) >>> 0) + 1n
}

const withPreviewValues = <Row extends VectorRow>(row: Row): Row => ({
  ...row,
  values: row.values.slice(0, PREVIEW_DIMENSIONS),
})

/** Returns what a timed-out search was waiting for, or undefined if it was only slow or the error is permanent. */
function waitReasonOf(thrown: unknown): WaitingForRegion['waitsFor'] | undefined {
  if (!SandboxError.is(thrown, 'CLIENT_TIMED_OUT')) return undefined
  const { cause } = thrown
  const errno = errnoOf(cause)
  if (errno === Errno.EVECTOR_INDEX_NOT_READY) return 'index'
  const lacksLeader = errno === Errno.ERAFT_NOTLEADER || errno === Errno.EREGION_NEW
  return lacksLeader || SandboxError.is(cause, 'RPC_UNAVAILABLE') ? 'leader' : undefined
}
