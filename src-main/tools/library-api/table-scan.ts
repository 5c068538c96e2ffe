import { noBytes, type KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Pages } from '#base/pages'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { expectNoDocuments } from '#database/client/document-indexes'
import type { KeyRange } from '#database/model/key-range'
import { english, text } from '#locales/tools/text'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { checkListedRows } from '#tools/inspection/comparison/check-read'
import { parseConditions } from '#tools/inspection/filter/common/conditions'
import { isRemoteCluster, stoppedFilterError } from '#tools/inspection/filter/row-filter'
import { TableFilter } from '#tools/inspection/filter/table-filter'
import { scanPages } from '#tools/inspection/keys/scan-pairs'
import { typedBoundary } from '#tools/inspection/keys/typed-key'
import {
  expectDefinition,
  rangesOfTables,
  type Catalogue,
  type CatalogueTable,
} from '#tools/inspection/tables/catalogue'
import type { ScanOptions } from './library-types'
import { readBytes, readOptions, scanOptions } from './read-options'

/** Reads pages of the pairs in a range of the store. */
export type RangeReader = (range: KeyRange, required: readonly KeyRange[]) => AsyncIterable<readonly KeyValue[]>

/** One call of `scan` or `scanRows`. It yields pages of the store's pairs. */
export class TableScan {
  readonly #reader: ClusterReader
  readonly #table: CatalogueTable
  readonly #options: ScanOptions
  readonly #filter: TableFilter | undefined
  readonly #ranges: readonly KeyRange[]

  /** @throws SandboxError INVALID_ARGUMENT for wrong options; CLIENT_NOT_FOUND if the table's definition is unknown */
  constructor(reader: ClusterReader, table: CatalogueTable, options: ScanOptions = {}) {
    const { client } = reader
    const { where } = readOptions(options, 'scan', scanOptions)
    const [start = noBytes, end] = [options.start, options.end].map((key) =>
      typeof key === 'string' ? typedBoundary(table, key) : key === undefined ? undefined : readBytes(key),
    )
    expectDefinition(client, table)
    expectNoDocuments(table)
    const ranges = client.tables.keys(table).ranges(start, end)
    this.#reader = reader
    this.#table = table
    this.#options = options
    this.#filter = where === undefined ? undefined : new TableFilter(table, parseConditions(where))
    this.#ranges = this.#filter?.ranges(client, ranges) ?? ranges
  }

  /** Yields the pairs that `read` finds and the filter accepts. @throws SandboxError CLIENT_INCOMPLETE_READ */
  async *readWith(read: RangeReader): Pages<KeyValue> {
    const filter = this.#filter
    const required = rangesOfTables([this.#table])
    if (filter !== undefined && this.#options.readAll !== true && (await this.#isRemote()))
      filter.confirm = () => Promise.reject(stoppedFilterError('To read them anyway, pass readAll: true.'))
    for (const range of this.#ranges) yield* filter?.selectPages(read(range, required)) ?? read(range, required)
    const count = filter?.undecidedRows ?? 0
    if (count > 0) throw new SandboxError('CLIENT_INCOMPLETE_READ', text('filter.undecided', { count }))
  }

  /** Yields the pairs of one snapshot. At the end, it adds to `notes` what DingoDB does not guarantee for them. */
  async *readSnapshot(catalogue: Catalogue, notes: string[]): Pages<KeyValue> {
    const { client } = this.#reader
    const snapshot = client.open(ClusterSnapshot, 'copy', { ranges: this.#ranges, required: this.#ranges })
    const pace = this.#filter !== undefined && (await this.#isRemote()) ? 'gentle' : 'ahead'
    let hasFailed = false
    try {
      yield* this.readWith((range, required) => scanPages(client, catalogue, range, { snapshot, required, pace }))
    } catch (thrown) {
      hasFailed = true
      throw thrown
    } finally {
      // A caller that leaves its loop early relies on the rows so far.
      if (!hasFailed) await this.#verify(snapshot, notes)
    }
  }

  async #verify(snapshot: ClusterSnapshot, notes: string[]): Promise<void> {
    await snapshot.verify()
    const skipsComparison = this.#options.compareReplicas === false
    const check = await checkListedRows(this.#reader.client, snapshot, { skipsComparison })
    if (check?.outcome === 'incomplete')
      throw new SandboxError('CLIENT_INCOMPLETE_READ', check.notes, {
        advice: ['If rows were deleted in the last five minutes, scan again later, or with compareReplicas: false.'],
      })
    for (const note of check?.notes ?? []) notes.push(english(note))
  }

  async #isRemote(): Promise<boolean> {
    return !this.#reader.capabilities.hosted && isRemoteCluster(this.#reader.client)
  }
}
