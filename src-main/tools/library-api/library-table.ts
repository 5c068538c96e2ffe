import * as z from 'zod/mini'
import { type KeyValue, areSameBytes, largerKey, noBytes, compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { pushAll } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import { integer } from '#database/cluster/validation'
import type { MappedRegion } from '#database/model/mapped-region'
import { ownNodeNames } from '#database/model/node-names'
import { shortNodeName } from '#database/model/node-number'
import { storeIdsOf } from '#database/model/region'
import { isVisibleColumn } from '#database/model/rows/row-columns'
import type { TraceView } from '#database/tracing/tracing-views'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { type PossibleKeys, storeKeysOf } from '#tools/inspection/keys/typed-key'
import { lacksKeys } from '#tools/inspection/regions/region-map'
import { type CatalogueTable, type Catalogue } from '#tools/inspection/tables/catalogue'
import { readTableRegions } from '#tools/inspection/tables/tables'
import { splitKeyOf, planSplit, planMove, type JobOutcome } from '#tools/operations/change-region'
import { planDrop } from '#tools/operations/change-table'
import { confirmLeaders, findLeader } from '#tools/operations/find-leader'
import { shortName } from '#tools/operations/find-table'
import { readRows, replacePairAtomically, writePairs } from '#tools/operations/many-rows'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { putRow, readRow, deleteRow, findKeyToChange } from '#tools/operations/rows'
import { type TracedRowRequest, planTracedPut, planTracedGet, tracedValue } from '#tools/stepping/traced-rows'
import { throwUnchanged, whileChanging } from './call-outcome'
import type {
  Bytes,
  NodeName,
  Region,
  Row,
  RowKey,
  RowScanOptions,
  Scan,
  ScanOptions,
  Table,
  Trace,
  TypedRow,
} from './library-types'
import { readOptions, readBytes, readNode } from './read-options'
import {
  boundaryOf,
  isRowKey,
  keysOf,
  keysOfRow,
  listOf,
  rowOfPair,
  pairScanOptions,
  type Write,
  writeOfPair,
  writeOfRow,
} from './table-arguments'
import { TableScan } from './table-scan'

/** The state that all tables of one client share. */
export interface TableParts {
  readonly reader: ClusterReader
  /** The reader for scans and writes of many rows. */
  readonly jobReader: ClusterReader
  /** The tables that this client has dropped. DingoDB's stores accept their rows for up to another minute. */
  readonly droppedIds: Set<number>
  /** Runs a request with tracing. @throws the error of the request */
  readonly trace: (request: TracedRowRequest) => Promise<TraceView>
}

/** Reads the pages of a scan, from a snapshot or in a transaction. */
type ScanReader = (scan: TableScan) => AsyncIterable<readonly KeyValue[]>

/** Copies bytes into a Buffer, whose `toString` gives the text. The original would keep a whole response in memory. */
export const ownBytes = (bytes: Uint8Array | undefined): Uint8Array | undefined => bytes && Buffer.from(bytes)

/** A table of the library. It converts arguments and results, and leaves the work to `tools/operations`. */
export class LibraryTable implements Table {
  readonly name: string
  readonly columns: Table['columns']
  readonly #parts: TableParts
  readonly #reader: ClusterReader
  readonly #found: CatalogueTable
  /** The tables at the time when this one was found. */
  readonly #catalogue: Catalogue

  constructor(parts: TableParts, table: CatalogueTable, catalogue: Catalogue) {
    this.#catalogue = catalogue
    this.name = shortName(table)
    this.columns = table.rows?.columns
      .filter(isVisibleColumn)
      .map(({ name, sqlType, keyPosition }) => ({ name, type: sqlType, keyPosition }))
    this.#parts = parts
    this.#reader = parts.reader
    this.#found = table
  }

  /** Returns a table for a transaction. It must be of the same client, because another cluster can have the same ids. */
  static open(parts: TableParts, table: unknown) {
    if (!(table instanceof LibraryTable) || table.#parts !== parts)
      throw new SandboxError(
        'INVALID_ARGUMENT',
        'A transaction needs a table that the same client has found or created.',
      )
    return { definition: table.#definition, scan: table.#scanPairs.bind(table), scanRows: table.#scanRows.bind(table) }
  }

  /** The table as it was found. @throws SandboxError CLIENT_NOT_FOUND if this client has dropped it */
  get #definition(): CatalogueTable {
    if (this.#parts.droppedIds.has(this.#found.tableId)) throw this.#droppedError()
    return this.#found
  }

  async put(key: Bytes, value: Bytes, options = {}): Promise<void> {
    return this.#put(writeOfPair(this.#definition, key, value), readTtl('put', options))
  }

  async putRow(row: TypedRow, options = {}): Promise<void> {
    return this.#put(writeOfRow(this.#definition, row), readTtl('putRow', options))
  }

  async #put(write: Write, ttlMs: number | undefined): Promise<void> {
    await this.#change(putRow(this.#reader, write, write.value, { ttlMs }), write.value)
  }

  async putIfAbsent(key: Bytes, value: Bytes, options = {}): Promise<boolean> {
    const write = writeOfPair(this.#definition, key, value)
    return this.#replace(write, undefined, write.value, readTtl('putIfAbsent', options))
  }

  async putRowIfAbsent(row: TypedRow, options = {}): Promise<boolean> {
    const write = writeOfRow(this.#definition, row)
    return this.#replace(write, undefined, write.value, readTtl('putRowIfAbsent', options))
  }

  async compareAndSet(
    key: Bytes,
    expected: Bytes | null | undefined,
    value: Bytes | null,
    options = {},
  ): Promise<boolean> {
    const ttlMs = readTtl('compareAndSet', options)
    const write = value === null ? undefined : writeOfPair(this.#definition, key, value)
    // A deletion needs a value to compare.
    const old = write !== undefined && (expected ?? null) === null ? undefined : readBytes(expected as Bytes)
    return this.#replace(write ?? keysOf(this.#definition, key), old, write?.value, ttlMs)
  }

  async #replace(row: PossibleKeys, expected?: Uint8Array, value?: Uint8Array, ttlMs?: number): Promise<boolean> {
    const key = await this.#whileExisting(findKeyToChange(this.#reader, row))
    return this.#change(replacePairAtomically(this.#reader.client, key, expected, value, { ttlMs }), value ?? null)
  }

  async putMany(pairs: Iterable<readonly [Bytes, Bytes]>, options = {}): Promise<void> {
    const writes = listOf('putMany', pairs).map((pair) => {
      if (Array.isArray(pair) && pair.length === 2) return writeOfPair(this.#definition, pair[0], pair[1])
      throw new SandboxError('INVALID_ARGUMENT', 'putMany() takes a Map, or a list of pairs such as [key, value].')
    })
    return this.#putMany(writes, readTtl('putMany', options))
  }

  async putRows(rows: Iterable<TypedRow>, options = {}): Promise<void> {
    const writes = listOf('putRows', rows).map((row, index) => {
      try {
        return writeOfRow(this.#definition, row)
      } catch (thrown) {
        if (!SandboxError.is(thrown, 'INVALID_ARGUMENT')) throw thrown
        const message = text.inline`The row at index ${index} is not valid, so nothing was written. ${thrown.fullText}`
        throw new SandboxError('INVALID_ARGUMENT', message, { details: { ...thrown.details, index } })
      }
    })
    return this.#putMany(writes, readTtl('putRows', options))
  }

  async #putMany(writes: readonly Write[], ttlMs: number | undefined): Promise<void> {
    const pairs: KeyValue[] = []
    for (const write of writes)
      pairs.push({ key: await this.#whileExisting(findKeyToChange(this.#reader, write)), value: write.value })
    return this.#change(writePairs(this.#parts.jobReader.client, pairs, ttlMs))
  }

  async get(key: Bytes): Promise<Uint8Array | undefined> {
    return ownBytes((await this.#read(keysOf(this.#definition, key))).value)
  }

  async getRow(rowKey: RowKey): Promise<TypedRow | undefined> {
    const { key, value } = await this.#read(keysOfRow(this.#definition, rowKey))
    return value && rowOfPair(this.#found, { key, value })
  }

  #read(row: PossibleKeys) {
    return this.#whileExisting(readRow(this.#withKnownTables, row))
  }

  async getMany(keys: Iterable<Bytes>): Promise<Array<Uint8Array | undefined>> {
    const pairs = await this.#readMany(listOf('getMany', keys).map((key) => keysOf(this.#definition, key)))
    return pairs.map((pair) => ownBytes(pair?.value))
  }

  async getRows(keys: Iterable<RowKey>): Promise<Array<TypedRow | undefined>> {
    const pairs = await this.#readMany(listOf('getRows', keys).map((key) => keysOfRow(this.#definition, key)))
    return pairs.map((pair) => pair && rowOfPair(this.#found, pair))
  }

  #readMany(rows: readonly PossibleKeys[]) {
    return this.#whileExisting(readRows(this.#withKnownTables, this.#definition, rows))
  }

  async delete(key: Bytes): Promise<boolean> {
    return (await this.#change(deleteRow(this.#reader, keysOf(this.#definition, key)), null)).existed
  }

  async deleteRow(key: RowKey): Promise<boolean> {
    return (await this.#change(deleteRow(this.#reader, keysOfRow(this.#definition, key)), null)).existed
  }

  scan(options?: ScanOptions): Scan {
    const notes: string[] = []
    return Object.assign(
      this.#scanPairs(options, (scan) => scan.readSnapshot(this.#catalogue, notes)),
      { notes },
    )
  }

  scanRows(options?: RowScanOptions): Scan<TypedRow> {
    const notes: string[] = []
    return Object.assign(
      this.#scanRows(options, (scan) => scan.readSnapshot(this.#catalogue, notes)),
      { notes },
    )
  }

  async regions(): Promise<readonly Region[]> {
    const client = this.#reader.client
    const { short } = this.#reader.nodeNames
    const regions = await readTableRegions(client, await this.#current()).catch(throwUnchanged)
    const leaderOf = await confirmLeaders(client, regions).catch(throwUnchanged)
    const keys = client.tables.keys(this.#definition)
    const rangeOf = ({ entry }: MappedRegion) => {
      const { start, end } = entry.range
      const isInside = areSameBytes(
        start.subarray(0, PARTITION_PREFIX_LENGTH),
        end.subarray(0, PARTITION_PREFIX_LENGTH),
      )
      const index = this.#definition.partitions.findIndex(({ partitionId }) => partitionId === entry.partitionId)
      const boundaries = keys.layout.strategy === 'range' ? keys.layout.boundaries : []
      return {
        start: Buffer.from(largerKey(start.subarray(PARTITION_PREFIX_LENGTH), boundaries[index - 1] ?? noBytes)),
        end: ownBytes(isInside ? end.subarray(PARTITION_PREFIX_LENGTH) : boundaries[index]),
      }
    }
    return regions
      .filter(({ entry }) => !lacksKeys(entry))
      .toSorted((one, other) => compareBytes(one.entry.range.start, other.entry.range.start))
      .map((region) => {
        const leaderId = leaderOf(region)
        const stores = storeIdsOf(region.entry).toSorted((one, other) => one - other)
        const leader = leaderId === undefined ? undefined : short(leaderId)
        return { id: region.entry.id, ...rangeOf(region), stores: stores.map(short), leader }
      })
  }

  async leaderOf(key: RowKey): Promise<string> {
    const client = this.#reader.client
    const table = this.#definition
    const keys = isRowKey(table, key) ? keysOfRow(table, key) : keysOf(table, key as Bytes)
    const [storeKey = noBytes] = storeKeysOf(client, keys)
    return this.#reader.nodeNames.short(await this.#whileExisting(findLeader(client, storeKey)))
  }

  async split(key: RowKey): Promise<number> {
    const client = this.#reader.client
    const table = await this.#current()
    const storeKey =
      typeof key === 'string'
        ? splitKeyOf(client, table, key)
        : client.tables.keys(table).encode(isRowKey(table, key) ? boundaryOf(table, key) : readBytes(key as Bytes))
    const change = checkedChange()
    const plan = await planSplit(this.#reader, storeKey, change).catch(throwUnchanged)
    const { newRegionId, ...outcome } = await whileChanging('split', plan.run())
    change.expectAllRows(outcome)
    return newRegionId
  }

  async move(
    regionId: number,
    stores: { readonly from?: NodeName | undefined; readonly to?: NodeName | undefined },
  ): Promise<void> {
    readOptions(stores, 'move', { from: z.unknown(), to: z.unknown() })
    const [from, to] = [stores.from, stores.to].map((node) => (node === undefined ? undefined : readNode(node)))
    const regions = await readTableRegions(this.#reader.client, await this.#current()).catch(throwUnchanged)
    if (!regions.some(({ entry }) => entry.id === regionId))
      throw new SandboxError(
        'CLIENT_NOT_FOUND',
        `The table ${this.name} has no region ${regionId}. See regions() for its ids.`,
      )
    const change = checkedChange()
    const plan = await planMove(this.#reader, { regionId, from, to }, change).catch(throwUnchanged)
    change.expectAllRows(await whileChanging('move', plan.run()))
  }

  async tracePut(key: Bytes, value: Bytes): Promise<Trace> {
    const request = await planTracedPut(this.#reader, writeOfPair(this.#definition, key, value)).catch(throwUnchanged)
    return traceOf(await whileChanging('tracePut', this.#parts.trace(request)))
  }

  async traceGet(key: Bytes): Promise<Trace & { readonly value: Uint8Array | undefined }> {
    const request = await planTracedGet(this.#reader, keysOf(this.#definition, key))
    const view = await this.#parts.trace(request)
    return { ...traceOf(view), value: ownBytes(await tracedValue(this.#reader, request.key, view)) }
  }

  async drop(): Promise<void> {
    // DingoDB looks for the regions of dropped tables only once a minute.
    const plan = planDrop(this.#reader, await this.#current())
    await whileChanging('drop', plan.run({ wait: this.#reader.capabilities.ownNodes }))
    this.#parts.droppedIds.add(this.#found.tableId)
  }

  #scanPairs(options: ScanOptions | undefined, read: ScanReader): AsyncIterableIterator<Row> {
    return this.#scan(
      () => options,
      read,
      ({ key, value }) => ({ key: Buffer.from(key), value: Buffer.from(value) }),
    )
  }

  #scanRows(options: RowScanOptions | undefined, read: ScanReader): AsyncIterableIterator<TypedRow> {
    const table = this.#found
    return this.#scan(
      () => pairScanOptions(table, options),
      read,
      (pair) => rowOfPair(table, pair),
    )
  }

  /** Yields the pairs of a scan, converted and without their partition. Wrong options fail at the first row. */
  async *#scan<Item>(
    optionsOf: () => ScanOptions | undefined,
    read: ScanReader,
    convert: (pair: KeyValue) => Item,
  ): AsyncIterableIterator<Item> {
    const scan = new TableScan(this.#parts.jobReader, this.#definition, optionsOf())
    try {
      for await (const page of read(scan))
        for (const { key, value } of page) yield convert({ key: key.subarray(PARTITION_PREFIX_LENGTH), value })
    } catch (thrown) {
      await this.#explainMissingRegion(thrown)
    }
  }

  /** The cluster with the tables that are known already, so that reading a row needs no coordinator. */
  get #withKnownTables(): OperatedCluster {
    return { client: this.#reader.client, catalogue: async () => this.#catalogue }
  }

  /** Reads the table again. @throws SandboxError CLIENT_NOT_FOUND if it was dropped */
  async #current(): Promise<CatalogueTable> {
    const table = (await this.#reader.catalogue(0).catch(throwUnchanged)).table(this.#definition.tableId)
    if (table !== undefined) return table
    throw this.#droppedError()
  }

  #droppedError(): SandboxError {
    return new SandboxError('CLIENT_NOT_FOUND', text('operations.noTable', { table: this.name }))
  }

  /**
   * Waits for a write. If its outcome is unknown, the error gets what `get --versions` shows of it.
   * @param value that of a single write, or null for a deletion
   */
  #change<Result>(work: Promise<Result>, value?: Uint8Array | null): Promise<Result> {
    return this.#whileExisting(work).catch((thrown: unknown) => {
      if (!SandboxError.is(thrown, 'CLIENT_OUTCOME_UNKNOWN')) throw thrown
      const written = value === undefined ? {} : { value: value && bytesToHex(value) }
      throw SandboxError.deserialize({
        ...thrown.serialize(),
        details: { ...thrown.details, table: this.name, ...written },
      })
    })
  }

  #whileExisting<Result>(work: Promise<Result>): Promise<Result> {
    return work.catch((thrown: unknown) => this.#explainMissingRegion(thrown))
  }

  /** Throws an error again. If it is about keys without a region because the table was dropped, it says that instead. */
  async #explainMissingRegion(thrown: unknown): Promise<never> {
    if (SandboxError.is(thrown, 'CLIENT_NO_REGION') || SandboxError.is(thrown, 'CLIENT_INCOMPLETE_READ'))
      await this.#current()
    return throwUnchanged(thrown)
  }
}

const readTtl = (method: string, options: unknown) => readOptions(options, method, { ttlMs: integer(1) }).ttlMs

/** Collects the warnings of a change. A library cannot show them, so missing rows become an error. */
function checkedChange() {
  const warnings: Text[] = []
  return {
    onWarning: (warning: readonly Text[]) => pushAll(warnings, warning),
    expectAllRows({ lacksRows }: JobOutcome): void {
      if (lacksRows)
        throw new SandboxError('CLIENT_UNSAFE_MOVE', [
          'The change was made, but a replica lacks rows now.',
          ...warnings,
        ])
    },
  }
}

const traceOf = ({ summary, stages }: TraceView): Trace => ({
  stages: stages.map(({ stage, nodeId, startedAtMs, cause }) => ({
    stage,
    node: nodeId === 0 ? 'client' : shortNodeName(nodeId),
    atMs: startedAtMs - summary.startedAtMs,
    cause: ownNodeNames.english(cause),
  })),
})
