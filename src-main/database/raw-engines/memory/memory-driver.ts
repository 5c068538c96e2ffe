import { copyBytes, keyAfter, noBytes, type KeyValue } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import type { CursorRequest, DriverProperties, RawCursor, RawDriver } from '../core/raw-driver'
import { LARGE_VALUE_BYTES } from '../limits'
import type { RawWriteOperation } from '../raw-write-batch'
import type { MemoryImage } from './memory-image'
import { entriesOf, getFrom, type FrozenTree, type SortedTree } from './sorted-tree'

const PAGE_ENTRIES = 256
const PAGE_BYTES = 256 * 1024

/** A frozen tree for each column family. */
export type MemorySnapshot = ReadonlyMap<string, FrozenTree>

/**
 * The driver that keeps each column family in a B-tree in memory. Writes are synchronous, so no reader sees half of
 * one. All data is copied on the way in and out.
 */
export class MemoryDriver implements RawDriver<MemorySnapshot> {
  readonly columnFamilies: readonly string[]
  readonly directory: string | undefined
  readonly #trees: ReadonlyMap<string, SortedTree>
  readonly #image: MemoryImage | undefined

  constructor(trees: ReadonlyMap<string, SortedTree>, image: MemoryImage | undefined) {
    this.#trees = trees
    this.#image = image
    this.columnFamilies = [...trees.keys()]
    this.directory = image?.directory
  }

  async get(columnFamily: string, key: Uint8Array, at: MemorySnapshot | undefined): Promise<Uint8Array | undefined> {
    const value = at === undefined ? this.#tree(columnFamily).get(key) : getFrom(at.get(columnFamily), key)
    return value && copyBytes(value)
  }

  async getMany(
    columnFamily: string,
    keys: readonly Uint8Array[],
    snapshot: MemorySnapshot | undefined,
  ): Promise<ReadonlyArray<Uint8Array | undefined>> {
    const tree = snapshot === undefined ? this.#tree(columnFamily) : undefined
    return keys.map((key) => {
      const value = tree === undefined ? getFrom(snapshot?.get(columnFamily), key) : tree.get(key)
      return value && copyBytes(value)
    })
  }

  openCursor({
    columnFamily,
    start,
    end,
    reverse,
    limit,
    keysOnly,
    skipLargeValues,
    snapshot,
  }: CursorRequest<MemorySnapshot>): RawCursor {
    const tree = snapshot === undefined ? this.#tree(columnFamily).freeze() : snapshot.get(columnFamily)
    const maxValueBytes = keysOnly ? 0 : skipLargeValues ? LARGE_VALUE_BYTES - 1 : Infinity
    // In reverse, a seek includes the key itself.
    const entriesFrom = (key: Uint8Array) =>
      entriesOf(tree, reverse ? { start, end: keyAfter(key) } : { start: key, end }, reverse)
    return new MemoryCursor(entriesOf(tree, { start, end }, reverse), entriesFrom, limit, maxValueBytes)
  }

  createSnapshot(): MemorySnapshot {
    return new Map([...this.#trees].map(([name, tree]) => [name, tree.freeze()]))
  }

  async releaseSnapshot(_snapshot: MemorySnapshot): Promise<void> {
    // The garbage collector frees snapshots.
  }

  async write(operations: readonly RawWriteOperation[]): Promise<void> {
    for (const operation of operations) {
      const tree = this.#tree(operation.columnFamily)
      if (operation.kind === 'put') tree.put(copyBytes(operation.key), copyBytes(operation.value)) // @stage driver.write:memory
      else if (operation.kind === 'delete') tree.delete(operation.key)
      else tree.deleteRange(operation.range)
    }
  }

  async flush(): Promise<void> {
    await this.#image?.save(() => this.createSnapshot())
  }

  async compact(): Promise<void> {
    // Deleted data is already freed.
  }

  async approximateSize(
    columnFamily: string,
    start: Uint8Array | undefined,
    end: Uint8Array | undefined,
  ): Promise<number> {
    const tree = this.#tree(columnFamily)
    if (start === undefined && end === undefined) return tree.bytes
    let bytes = 0
    for (const { key, value } of entriesOf(tree.freeze(), { start, end }, false)) bytes += key.length + value.length
    return bytes
  }

  async properties(): Promise<DriverProperties> {
    const columnFamilies = [...this.#trees].map(([name, tree]) => {
      return { name, estimatedEntries: tree.entries, storedBytes: tree.bytes }
    })
    const diskBytes = await this.#image?.bytes()
    return { columnFamilies, ...(diskBytes !== undefined && { diskBytes }), native: {} }
  }

  async close(): Promise<void> {
    await this.#image?.release()
  }

  #tree(columnFamily: string): SortedTree {
    const tree = this.#trees.get(columnFamily)
    assert(tree !== undefined, 'each column family has a tree', { columnFamily })
    return tree
  }
}

class MemoryCursor implements RawCursor {
  #entries: Generator<KeyValue, void>
  #remainingEntries: number
  readonly #entriesFrom: (key: Uint8Array) => Generator<KeyValue, void>
  /** The length above which a value is returned as empty. */
  readonly #maxValueBytes: number

  constructor(
    entries: Generator<KeyValue, void>,
    entriesFrom: (key: Uint8Array) => Generator<KeyValue, void>,
    limit: number,
    maxValueBytes: number,
  ) {
    this.#entries = entries
    this.#entriesFrom = entriesFrom
    this.#remainingEntries = limit
    this.#maxValueBytes = maxValueBytes
  }

  async readPage(): Promise<readonly KeyValue[]> {
    const page: KeyValue[] = []
    let bytes = 0
    while (this.#remainingEntries > 0 && page.length < PAGE_ENTRIES && bytes < PAGE_BYTES) {
      const { done, value: entry } = this.#entries.next()
      if (done === true) break
      const value = entry.value.length > this.#maxValueBytes ? noBytes : copyBytes(entry.value)
      page.push({ key: copyBytes(entry.key), value })
      bytes += entry.key.length + value.length
      this.#remainingEntries -= 1
    }
    return page
  }

  seek(key: Uint8Array): void {
    this.#entries = this.#entriesFrom(key)
  }

  async close(): Promise<void> {
    // Releases the frozen tree.
    this.#entries.return()
  }
}
