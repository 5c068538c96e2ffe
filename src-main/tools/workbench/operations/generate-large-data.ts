import { pushAll } from '#base/collections'
import type { Random } from '#base/env'
import { keyOfNumber } from '#database/raw-engines/operations/bulk-operations'
import type { EngineOperation, OperationList, ReadPoint } from '#database/raw-engines/operations/operation'
import type { RawEngineSupport } from '#database/raw-engines/raw-engine'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { boundarySizes } from './swarm'
import { FIRST_KEY } from './workloads'

// These generators target defects that need data of a certain shape, which random operations hardly ever write.

/** The capabilities of an engine that generated operations must respect. */
export type GeneratorSupport = Pick<RawEngineSupport, 'limits' | 'persistent' | 'survivesProcessDeath'>

const columnFamily = 'default'
/** A length that needs more than 24 bits, and more than many logs and buffers allow. */
const LONG_VALUE_BYTES = 2 ** 24
/** The value lengths for equal-sized records. Together with their keys, some of them divide a block evenly. */
const equalLengths = [10, 58, 100, 250, 1_000] as const
const KEYS_PER_ROUND = 2_000
const EQUAL_ROUNDS = 4
const GETS_PER_ROUND = 20
/** A value length of more than half a 4 KiB page, so that no two values share a page. */
const PAGE_VALUE_BYTES = 2_100
/** The number of values to delete. At 8 bytes for each, their free list needs more than 64 KiB. */
const HOLES = 10_000

/** Builds a list of operations on keys of equal length. Its methods address keys by number, from 0. */
class OperationListBuilder {
  readonly #operations: EngineOperation[] = []
  readonly #random: Random
  readonly #support: GeneratorSupport

  constructor(random: Random, support: GeneratorSupport) {
    this.#random = random
    this.#support = support
  }

  get list(): OperationList {
    return { columnFamilies: [], operations: this.#operations }
  }

  add(...operations: readonly EngineOperation[]): void {
    pushAll(this.#operations, operations)
  }

  /** Writes new values of this length, or of the greatest length that the engine accepts. */
  put(firstKey: number, count: number, bytes: number, { step = 1, batch = 100 } = {}): void {
    const length = Math.min(bytes, this.#support.limits.maxValueBytes)
    const keyRange = { columnFamily, from: FIRST_KEY + firstKey, to: FIRST_KEY + firstKey + count, step, batch }
    this.add({ kind: 'put-many', ...keyRange, minBytes: length, maxBytes: length, seed: this.#operations.length })
  }

  delete(firstKey: number, count: number, step: number): void {
    const keyRange = { columnFamily, from: FIRST_KEY + firstKey, to: FIRST_KEY + firstKey + count, step, batch: 1_000 }
    this.add({ kind: 'delete-many', ...keyRange })
  }

  get(keyNumber: number, at: ReadPoint = 'now'): void {
    this.add({ kind: 'get', at, columnFamily, keys: [keyOfNumber(FIRST_KEY + keyNumber)] })
  }

  scan({ at = 'now', reverse = false, compacting = false }: ScanOptions = {}): void {
    this.add({ kind: 'scan', at, columnFamily, range: {}, reverse, limit: Infinity, compacting })
  }

  /** Adds a reopening or a kill, by default chosen at random. Does nothing if the engine is not persistent. */
  reopen(kind = this.#random.pick(['reopen', 'kill'] as const)): void {
    const { persistent, survivesProcessDeath } = this.#support
    if (!persistent) return
    if (kind === 'kill' && !survivesProcessDeath) this.add({ kind: 'flush' })
    this.add({ kind })
  }
}

interface ScanOptions {
  readonly at?: ReadPoint
  readonly reverse?: boolean
  readonly compacting?: boolean
}

/**
 * Generates a list with one value of at least 16 MiB among a few small ones. It reopens the engine while the value is
 * in the WAL, and again when it is in a table file.
 */
export function generateLongValue(random: Random, support: GeneratorSupport): OperationList {
  const builder = new OperationListBuilder(random, support)
  builder.put(0, 5, 20)
  builder.put(2, 1, LONG_VALUE_BYTES + random.integer(0, 100))
  // Kill the engine at once, because the next write would make most engines flush the value.
  builder.reopen('kill')
  builder.scan()
  // Entries after the long value begin at offsets of more than 24 bits.
  builder.put(3, 5, 20)
  builder.reopen('reopen')
  builder.get(2)
  builder.add({ kind: 'compact' })
  builder.reopen()
  builder.scan({ reverse: random.chance(0.5) })
  return builder.list
}

/**
 * Generates a key, a value, a batch and a read of each size around the powers of two, and reads them
 * from memory, from the WAL and from table files. Random lists would need long to hit a defect of one exact size.
 */
export function generateBoundarySizes(random: Random, support: GeneratorSupport): OperationList {
  const builder = new OperationListBuilder(random, support)
  const write = (change: RawWriteOperation) => {
    builder.add({ kind: 'write', changes: [change], sync: false })
  }
  const keysOf = (firstKey: number, length: number) =>
    Array.from({ length }, (_, index) => keyOfNumber(FIRST_KEY + firstKey + index))
  const readAfterKill = () => {
    builder.scan()
    builder.reopen('kill')
    builder.scan({ reverse: true })
  }
  const byte = random.pick([0x00, 0x61, 0xff])
  const keys = boundarySizes(support.limits.maxKeyBytes).map((length) => new Uint8Array(length).fill(byte))
  for (const key of keys) write({ kind: 'put', columnFamily, key, value: Uint8Array.of(0x76) })
  readAfterKill()
  let nextKey = 0
  for (const count of boundarySizes(2 ** 10 + 1)) {
    builder.put(nextKey, count, 1, { batch: count })
    builder.add({ kind: 'get', at: 'now', columnFamily, keys: keysOf(nextKey, count) })
    nextKey += count
  }
  readAfterKill()
  write({
    kind: 'delete-range',
    columnFamily,
    range: { start: keyOfNumber(FIRST_KEY), end: keyOfNumber(FIRST_KEY + nextKey) },
  })
  for (const [index, bytes] of boundarySizes(Math.min(2 ** 20 + 1, support.limits.maxValueBytes)).entries()) {
    builder.put(nextKey + index, 1, bytes)
    // The longer values would make the engine flush the earlier ones before it recovers them from its WAL.
    if (bytes === 2 ** 16 + 1) readAfterKill()
  }
  readAfterKill()
  builder.add({ kind: 'flush' }, { kind: 'compact' })
  builder.reopen('reopen')
  builder.add({ kind: 'get', at: 'now', columnFamily, keys })
  builder.scan()
  return builder.list
}

/**
 * Generates records of exactly one length, so that the blocks of different files have the same offsets and sizes. A
 * cache that confuses two files then returns a block that looks right.
 */
export function generateEqualSizedRecords(random: Random, support: GeneratorSupport): OperationList {
  const builder = new OperationListBuilder(random, support)
  const bytes = random.pick(equalLengths)
  const batch = random.pick([10, 100, KEYS_PER_ROUND])
  let keyCount = 0
  for (let round = 0; round < EQUAL_ROUNDS; round += 1) {
    const hasSnapshot = round > 0 && random.chance(0.3)
    if (hasSnapshot) builder.add({ kind: 'snapshot', snapshot: round })
    // Write either the same keys again, or new keys in the same layout.
    const firstKey = round === 1 ? 0 : random.pick([0, keyCount])
    builder.put(firstKey, KEYS_PER_ROUND, bytes, { batch })
    keyCount = Math.max(keyCount, firstKey + KEYS_PER_ROUND)
    // Engines differ in which of these begins a new file. The first two files must exist at the same time.
    builder.add({ kind: 'flush' })
    if (hasSnapshot) builder.scan({ at: round })
    if (round > 1 && random.chance(0.5)) builder.add({ kind: 'compact' })
    else builder.reopen('reopen')
    for (let getIndex = 0; getIndex < GETS_PER_ROUND; getIndex += 1) {
      // Read the same position in each file.
      for (let key = random.integer(0, KEYS_PER_ROUND - 1); key < keyCount; key += KEYS_PER_ROUND) builder.get(key)
    }
    builder.scan({ reverse: round > 1 && random.chance(0.5) })
  }
  return builder.list
}

/**
 * Generates a list that deletes every second of many values, so that the engine must track thousands of free pages, and
 * then refills some of them.
 */
export function generateFragmentation(random: Random, support: GeneratorSupport): OperationList {
  const builder = new OperationListBuilder(random, support)
  const keyCount = 2 * HOLES
  builder.put(0, keyCount, PAGE_VALUE_BYTES)
  builder.add({ kind: 'flush' })
  builder.delete(random.integer(0, 1), keyCount, 2)
  builder.add({ kind: 'flush' })
  builder.reopen('reopen')
  builder.put(keyCount, HOLES / 10, PAGE_VALUE_BYTES)
  builder.reopen()
  builder.scan()
  return builder.list
}

/**
 * Generates scans that run while compactions replace the files that they read.
 * @param bytes the total size of the values. It should exceed the engine's cache, so that the scans need the files.
 */
export function generateLongScans(random: Random, bytes: number, support: GeneratorSupport): OperationList {
  const builder = new OperationListBuilder(random, support)
  const length = random.integer(4_000, 12_000)
  const keyCount = Math.ceil(bytes / length)
  builder.put(0, keyCount, length)
  // Overwrite some keys, so that each file has garbage to compact.
  builder.put(0, keyCount, length, { step: random.pick([2, 3, 7]) })
  builder.scan({ compacting: true, reverse: random.chance(0.3) })
  builder.add({ kind: 'snapshot', snapshot: 1 })
  builder.put(0, keyCount, length, { step: 5 })
  builder.scan({ compacting: true, at: random.pick(['now', 1]), reverse: random.chance(0.5) })
  builder.add({ kind: 'release', snapshot: 1 })
  builder.scan({ compacting: true })
  return builder.list
}
