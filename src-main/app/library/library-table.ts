import { type KeyValue, areSameBytes, largerKey, noBytes, compareBytes } from '#base/bytes/bytes'
import { pushAll } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { expectNoDocuments } from '#database/client/document-indexes'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import type { KeyRange } from '#database/model/key-range'
import type { MappedRegion } from '#database/model/mapped-region'
import { ownNodeNames } from '#database/model/node-names'
import { shortNodeName } from '#database/model/node-number'
import { storeIdsOf } from '#database/model/region'
import type { TraceView } from '#database/tracing/tracing-views'
import { english, text } from '#locales/app/text'
import type { Text } from '#locales/text'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { checkListedRows } from '#tools/inspection/comparison/check-read'
import { scanPairs } from '#tools/inspection/keys/scan-pairs'
import { type PossibleKeys, storeKeysOf, typedKeys, typedBoundary } from '#tools/inspection/keys/typed-key'
import { lacksKeys } from '#tools/inspection/regions/region-map'
import {
  type CatalogueTable,
  type Catalogue,
  assertTableWritable,
  expectDefinition,
  rangesOfTables,
} from '#tools/inspection/tables/catalogue'
import { readTableRegions } from '#tools/inspection/tables/tables'
import { splitKeyOf, planSplit, planMove, type JobOutcome } from '#tools/operations/change-region'
import { planDrop } from '#tools/operations/change-table'
import { confirmLeaders, findLeader } from '#tools/operations/find-leader'
import { shortName } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { putRow, readRow, deleteRow, expectPairFits } from '#tools/operations/rows'
import { type TracedRowRequest, planTracedPut, planTracedGet, tracedValue } from '#tools/stepping/traced-rows'
import type { Bytes, NodeName, Region, Row, Scan, ScanOptions, Table, Trace } from './library-types'
import { readOptions, readBytes, readNode } from './read-options'

/** The state that all tables of one client share. */
export interface TableParts {
  readonly reader: ClusterReader
  /** The tables that this client has dropped. DingoDB's stores accept their rows for up to another minute. */
  readonly droppedIds: Set<number>
  /** Runs a request with tracing. @throws the error of the request */
  readonly trace: (request: TracedRowRequest) => Promise<TraceView>
}

/** Copies bytes into a Buffer, whose `toString` gives the text. The original would keep a whole response in memory. */
export const ownBytes = (bytes: Uint8Array | undefined): Uint8Array | undefined => bytes && Buffer.from(bytes)

/** A table of the library. It converts arguments and results, and leaves the work to `tools/operations`. */
export class LibraryTable implements Table {
  readonly name: string
  readonly #parts: TableParts
  readonly #reader: ClusterReader
  readonly #found: CatalogueTable
  /** The tables at the time when this one was found. */
  readonly #catalogue: Catalogue

  constructor(parts: TableParts, table: CatalogueTable, catalogue: Catalogue) {
    this.#catalogue = catalogue
    this.name = shortName(table)
    this.#parts = parts
    this.#reader = parts.reader
    this.#found = table
  }

  /** Checks that a table is of the same client, because another cluster can have the same ids. */
  static of(parts: TableParts, table: unknown): LibraryTable {
    if (table instanceof LibraryTable && table.#parts === parts) return table
    throw new SandboxError('INVALID_ARGUMENT', text('libraryErrors.otherTable'))
  }

  /** The table as it was found. @throws SandboxError CLIENT_NOT_FOUND if this client has dropped it */
  get definition(): CatalogueTable {
    if (this.#parts.droppedIds.has(this.#found.tableId)) throw this.#droppedError()
    return this.#found
  }

  async put(key: Bytes, value: Bytes, options = {}): Promise<void> {
    const ttlMs = readOptions(options, 'put', ['ttlMs']).optional('ttlMs')?.integer(1)
    const pair = this.pairOf(key, value)
    await this.#whileExisting(putRow(this.#reader, pair, pair.value, { ttlMs }))
  }

  async get(key: Bytes): Promise<Uint8Array | undefined> {
    return ownBytes((await this.#whileExisting(readRow(this.#withKnownTables, this.keysOf(key)))).value)
  }

  async delete(key: Bytes): Promise<boolean> {
    return (await this.#whileExisting(deleteRow(this.#reader, this.keysOf(key)))).existed
  }

  scan(options?: ScanOptions): Scan {
    const notes: string[] = []
    return Object.assign(this.#scanSnapshot(options, notes), { notes })
  }

  async *#scanSnapshot(options: ScanOptions | undefined, notes: string[]): AsyncIterableIterator<Row> {
    const client = this.#reader.client()
    const ranges = this.#rangesToScan(options)
    const snapshot = client.open(ClusterSnapshot, 'copy', { ranges, required: ranges })
    const verify = async () => {
      await snapshot.verify()
      const check = await checkListedRows(client, snapshot, { skipsComparison: options?.compareReplicas === false })
      if (check?.outcome === 'incomplete')
        throw new SandboxError('CLIENT_INCOMPLETE_READ', check.notes, { advice: text('libraryErrors.acceptRows') })
      for (const note of check?.notes ?? []) notes.push(english(note))
    }
    let hasFailed = false
    try {
      yield* this.scanWith(options, (range, required) =>
        scanPairs(client, this.#catalogue, range, { snapshot, required }),
      )
    } catch (thrown) {
      hasFailed = true
      throw thrown
    } finally {
      // A caller that leaves its loop early relies on the rows so far.
      if (!hasFailed) await this.#whileExisting(verify())
    }
  }

  async regions(): Promise<readonly Region[]> {
    const client = this.#reader.client()
    const { short } = this.#reader.nodeNames
    const regions = await readTableRegions(client, await this.#current())
    const leaderOf = await confirmLeaders(client, regions)
    const keys = client.tables.keys(this.definition)
    const rangeOf = ({ entry }: MappedRegion) => {
      const { start, end } = entry.range
      const isInside = areSameBytes(
        start.subarray(0, PARTITION_PREFIX_LENGTH),
        end.subarray(0, PARTITION_PREFIX_LENGTH),
      )
      const index = this.definition.partitions.findIndex(({ partitionId }) => partitionId === entry.partitionId)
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

  async leaderOf(key: Bytes): Promise<string> {
    const client = this.#reader.client()
    const [storeKey = noBytes] = storeKeysOf(client, this.keysOf(key))
    return this.#reader.nodeNames.short(await this.#whileExisting(findLeader(client, storeKey)))
  }

  async split(key: Bytes): Promise<number> {
    const client = this.#reader.client()
    const table = await this.#current()
    const storeKey =
      typeof key === 'string' ? splitKeyOf(client, table, key) : client.tables.keys(table).encode(readBytes(key))
    const change = checkedChange()
    const { newRegionId, ...outcome } = await (await planSplit(this.#reader, storeKey, change)).run()
    change.expectAllRows(outcome)
    return newRegionId
  }

  async move(
    regionId: number,
    stores: { readonly from?: NodeName | undefined; readonly to?: NodeName | undefined },
  ): Promise<void> {
    readOptions(stores, 'move', ['from', 'to'])
    const [from, to] = [stores.from, stores.to].map((node) => (node === undefined ? undefined : readNode(node)))
    const regions = await readTableRegions(this.#reader.client(), await this.#current())
    if (!regions.some(({ entry }) => entry.id === regionId))
      throw new SandboxError(
        'CLIENT_NOT_FOUND',
        text('libraryErrors.otherRegion', { table: this.name, region: String(regionId) }),
      )
    const change = checkedChange()
    change.expectAllRows(await (await planMove(this.#reader, { regionId, from, to }, change)).run())
  }

  async tracePut(key: Bytes, value: Bytes): Promise<Trace> {
    return traceOf(await this.#parts.trace(await planTracedPut(this.#reader, this.pairOf(key, value))))
  }

  async traceGet(key: Bytes): Promise<Trace & { readonly value: Uint8Array | undefined }> {
    const request = await planTracedGet(this.#reader, this.keysOf(key))
    const view = await this.#parts.trace(request)
    return { ...traceOf(view), value: ownBytes(await tracedValue(this.#reader, request.key, view)) }
  }

  async drop(): Promise<void> {
    // DingoDB looks for the regions of dropped tables only once a minute.
    await planDrop(this.#reader, await this.#current()).run({ wait: this.#reader.hasOwnNodes })
    this.#parts.droppedIds.add(this.#found.tableId)
  }

  /** Returns the keys that a user's key can mean. */
  keysOf(key: Bytes): PossibleKeys {
    return {
      table: this.definition,
      keys: typeof key === 'string' ? typedKeys(this.definition, key) : [readBytes(key)],
    }
  }

  /** Returns the pair that a user wants to write. */
  pairOf(key: Bytes, value: Bytes): PossibleKeys & { readonly value: Uint8Array } {
    const pair = { key: readBytes(key), value: readBytes(value) }
    assertTableWritable(this.definition)
    expectPairFits(this.definition, pair)
    return { table: this.definition, keys: [pair.key], value: pair.value }
  }

  /** Yields the rows that `read` finds in the ranges of the store which the options select. */
  async *scanWith(
    options: ScanOptions | undefined,
    read: (range: KeyRange, required: readonly KeyRange[]) => AsyncIterable<KeyValue>,
  ): AsyncIterableIterator<Row> {
    const ranges = this.#rangesToScan(options)
    const table = this.definition
    const keys = this.#reader.client().tables.keys(table)
    try {
      for (const range of ranges) {
        for await (const { key, value } of read(range, rangesOfTables([table])))
          yield { key: Buffer.from(keys.decode(key) ?? key), value: Buffer.from(value) }
      }
    } catch (thrown) {
      await this.#explainMissingRegion(thrown)
    }
  }

  #rangesToScan(options: ScanOptions = {}): readonly KeyRange[] {
    readOptions(options, 'scan', ['start', 'end', 'compareReplicas']).optional('compareReplicas')?.boolean()
    const [start, end] = [options.start, options.end].map((key) =>
      typeof key === 'string' ? typedBoundary(this.definition, key) : key === undefined ? undefined : readBytes(key),
    )
    const table = this.definition
    expectDefinition(this.#reader.client(), table)
    expectNoDocuments(table)
    return this.#reader
      .client()
      .tables.keys(table)
      .ranges(start ?? noBytes, end)
  }

  /** The cluster with the tables that are known already, so that reading a row needs no coordinator. */
  get #withKnownTables(): OperatedCluster {
    return { client: this.#reader.client, catalogue: async () => this.#catalogue }
  }

  /** Reads the table again. @throws SandboxError CLIENT_NOT_FOUND if it was dropped */
  async #current(): Promise<CatalogueTable> {
    const table = (await this.#reader.catalogue(0)).table(this.definition.tableId)
    if (table !== undefined) return table
    throw this.#droppedError()
  }

  #droppedError(): SandboxError {
    return new SandboxError('CLIENT_NOT_FOUND', text('operations.noTable', { table: this.name }))
  }

  #whileExisting<Result>(work: Promise<Result>): Promise<Result> {
    return work.catch((thrown: unknown) => this.#explainMissingRegion(thrown))
  }

  /** Throws an error again. If it is about keys without a region because the table was dropped, it says that instead. */
  async #explainMissingRegion(thrown: unknown): Promise<never> {
    if (SandboxError.is(thrown, 'CLIENT_NO_REGION') || SandboxError.is(thrown, 'CLIENT_INCOMPLETE_READ'))
      await this.#current()
    throw thrown
  }
}

/** Collects the warnings of a change. A library cannot show them, so missing rows become an error. */
function checkedChange() {
  const warnings: Text[] = []
  return {
    onWarning: (warning: readonly Text[]) => pushAll(warnings, warning),
    expectAllRows({ lacksRows }: JobOutcome): void {
      if (lacksRows) throw new SandboxError('CLIENT_UNSAFE_MOVE', [text('libraryErrors.changeDone'), ...warnings])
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
