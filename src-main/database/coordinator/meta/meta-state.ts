import { toBinary } from '@bufbuild/protobuf'
import { lowerBound, getOrInsert } from '#base/collections'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { SandboxError } from '#base/errors/sandbox-error'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { messageOf, type PlainFields } from '#database/rpc/messages/plain'
import { text } from '#locales/database/text'
import type { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaIncrementSchema, type MetaIncrement } from '#proto/sandbox/coordinator_meta_pb'
import { counterOf, idEpochs, lastIdOf, metaTables, type MetaTable, type MetaView } from './meta-table'

/** The number of changes without a read after which a table's cached sorted list is dropped. */
const MAX_UNLISTED_CHANGES = 10_000

/** The applied metadata, in memory. Only the state machine changes it. */
export class MetaState implements MetaView {
  readonly #rowsByTable = new Map<string, Map<number, unknown>>()
  /** Sorted rows as of the last read, and the changes since. */
  readonly #listCache = new Map<string, { readonly rows: readonly unknown[]; readonly changes: Map<number, unknown> }>()

  constructor() {
    for (const { prefix } of metaTables) this.#rowsByTable.set(prefix, new Map())
  }

  get<Row>(table: MetaTable<Row>, key: number): Row | undefined {
    return this.#table(table.prefix).get(key) as Row | undefined
  }

  list<Row>(table: MetaTable<Row>): readonly Row[] {
    const known = this.#listCache.get(table.prefix)
    if (known?.changes.size === 0) return known.rows as readonly Row[]
    const rows = known === undefined ? this.#sortedRows(table.prefix) : mergeRows(table, known.rows, known.changes)
    this.#listCache.set(table.prefix, { rows, changes: new Map() })
    return rows as readonly Row[]
  }

  /** Returns the number of rows in a table. */
  count(table: MetaTable<unknown>): number {
    return this.#table(table.prefix).size
  }

  put(prefix: string, key: number, row: unknown): void {
    this.#table(prefix).set(key, row)
    this.#recordChange(prefix, key, row)
  }

  delete(prefix: string, key: number): void {
    this.#table(prefix).delete(key)
    this.#recordChange(prefix, key, REMOVED)
  }

  clear(): void {
    for (const rows of this.#rowsByTable.values()) rows.clear()
    this.#listCache.clear()
  }

  #sortedRows(prefix: string): readonly unknown[] {
    return [...this.#table(prefix)].sort(([left], [right]) => compareKeys(left, right)).map(([, row]) => row)
  }

  #recordChange(prefix: string, key: number, row: unknown): void {
    const changes = this.#listCache.get(prefix)?.changes
    if (changes?.set(key, row) !== undefined && changes.size > MAX_UNLISTED_CHANGES) this.#listCache.delete(prefix)
  }

  #table(prefix: string): Map<number, unknown> {
    const rows = this.#rowsByTable.get(prefix)
    if (rows !== undefined) return rows
    throw new RangeError(`There is no table ${prefix} in the coordinators' metadata.`)
  }
}

const compareKeys = (left: number, right: number): number => left - right

/** The tombstone that marks a deleted row in a set of changes. */
export const REMOVED = Symbol('removed')

/**
 * Merges changes into a sorted list of rows. It costs one binary search per change and one copy of the list. That matters, because
 * lists are read after nearly every change and can have tens of thousands of rows.
 *
 * @param rows sorted by key
 * @param changes by key; {@link REMOVED} for a row that is gone
 */
export function mergeRows(
  { keyOf }: Pick<MetaTable<unknown>, 'keyOf'>,
  rows: readonly unknown[],
  changes: ReadonlyMap<number, unknown>,
): readonly unknown[] {
  const mergedRows: unknown[] = []
  let nextRowIndex = 0
  const copyUpTo = (end: number): void => {
    for (; nextRowIndex < end; nextRowIndex += 1) mergedRows.push(rows[nextRowIndex])
  }
  for (const key of [...changes.keys()].sort(compareKeys)) {
    const position = lowerBound(rows, (row) => keyOf(row) < key, nextRowIndex)
    copyUpTo(position)
    if (position < rows.length && keyOf(rows[position]) === key) nextRowIndex += 1
    const row = changes.get(key)
    if (row !== REMOVED) mergedRows.push(row)
  }
  copyUpTo(rows.length)
  return mergedRows
}

/** The number of rows to encode or decode before yielding to the event loop, which is one or two ms of work. */
export const ROWS_PER_SLICE = 20

/** The highest reserved id. As in DingoDB, every counter starts at 1001. */
export const MAX_RESERVED_ID = 1000

/** Planned changes on top of a view. Readers of the draft see them. They become one increment. */
export class MetaDraft implements MetaView {
  readonly #base: MetaView
  readonly #changes = new Map<string, Map<number, unknown>>()
  /** Cached results of {@link list} for changed tables, until the next change. */
  readonly #listCache = new Map<string, readonly unknown[]>()

  constructor(base: MetaView) {
    this.#base = base
  }

  get isEmpty(): boolean {
    return this.#changes.size === 0
  }

  get<Row>(table: MetaTable<Row>, key: number): Row | undefined {
    const changes = this.#changes.get(table.prefix)
    if (changes?.has(key) !== true) return this.#base.get(table, key)
    const row = changes.get(key)
    return row === REMOVED ? undefined : (row as Row)
  }

  list<Row>(table: MetaTable<Row>): readonly Row[] {
    const changes = this.#changes.get(table.prefix)
    if (changes === undefined) return this.#base.list(table)
    const list = getOrInsert(this.#listCache, table.prefix, () => mergeRows(table, this.#base.list(table), changes))
    return list as readonly Row[]
  }

  put<Row>(table: MetaTable<Row>, key: number, row: Row): void {
    this.#changesOf(table.prefix).set(key, row)
  }

  delete(table: MetaTable<unknown>, key: number): void {
    this.#changesOf(table.prefix).set(key, REMOVED)
  }

  /** Allocates the next id of a counter. */
  nextId(type: IdEpochType): number {
    const id = Math.max(MAX_RESERVED_ID, lastIdOf(this, type)) + 1
    this.setCounter(type, BigInt(id))
    return id
  }

  setCounter(type: IdEpochType, value: bigint): void {
    this.put(idEpochs, type, { id: type, value })
  }

  /** Adds the changes of a draft that is based on this one. */
  merge(innerDraft: MetaDraft): void {
    for (const [prefix, changes] of innerDraft.#changes) {
      const ownChanges = this.#changesOf(prefix)
      for (const [key, row] of changes) ownChanges.set(key, row)
    }
  }

  /** Increments the epochs of changed tables. Call it once, after planning. */
  bumpEpochs(): void {
    for (const { prefix, epoch } of metaTables) {
      if (epoch === undefined || !this.#changes.has(prefix)) continue
      this.setCounter(epoch, counterOf(this, epoch) + 1n)
    }
  }

  /**
   * Encodes the planned changes as one log entry. It yields between rows, so do not plan changes meanwhile.
   * @param maxValueBytes the limit of the raw engine
   * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if the entry could not be applied
   */
  async toIncrement(
    term: number,
    baseIndex: number,
    clock: Pick<Clock, 'atEndOfTurn'>,
    maxValueBytes = Infinity,
  ): Promise<Uint8Array<ArrayBuffer>> {
    type Change = NonNullable<PlainFields<MetaIncrement>['changes']>[number]
    const changes: Change[] = []
    for (const table of metaTables) {
      const { prefix } = table
      const encode = ([key, row]: readonly [number, unknown]): void => {
        const change =
          row === REMOVED
            ? ({ case: 'delete', value: true } as const)
            : ({ case: 'put', value: encodeRow(table, row, Math.min(maxValueBytes, MAX_ROW_BYTES)) } as const)
        changes.push({ table: prefix, key, change })
      }
      await forEachInSlices([...(this.#changes.get(prefix) ?? [])], clock, encode, ROWS_PER_SLICE)
    }
    return toBinary(MetaIncrementSchema, messageOf(MetaIncrementSchema, { term, baseIndex, changes }))
  }

  /** Returns the mutable change set of a table, and invalidates its cached list. */
  #changesOf(prefix: string): Map<number, unknown> {
    this.#listCache.delete(prefix)
    return getOrInsert(this.#changes, prefix, () => new Map())
  }
}

/** Responses list many rows, so one row must not come near the limit of a message. */
const MAX_ROW_BYTES = 4 * 1024 * 1024

/** Encodes a row, and proves that it can be stored and decoded. Once it is committed, it can no longer be refused. */
function encodeRow(table: MetaTable<unknown>, row: unknown, maxBytes: number): Uint8Array {
  let bytes: Uint8Array
  try {
    bytes = table.encode(row)
    table.decode(bytes)
  } catch (thrown) {
    const cause = SandboxError.from(thrown)
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.invalidRecord', { reason: cause.fullText }), {
      cause,
    })
  }
  if (bytes.length <= maxBytes) return bytes
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.longRecord', { bytes: bytes.length, most: maxBytes }))
}
