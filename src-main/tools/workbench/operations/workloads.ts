// The generator of the keys and writes for both layers of engines. Each list draws its contents and each kind of size
// independently. The workload of its seed also stretches one size to the maximum of the run, so that no round misses it.

import { compareBytes } from '#base/bytes/bytes'
import type { Random } from '#base/env'
import type { KeyBounds } from '#database/model/key-range'
import { minLimits, type RawEngineLimits } from '#database/raw-engines/limits'
import { keyOfNumber } from '#database/raw-engines/operations/bulk-operations'
import type { EngineOperation } from '#database/raw-engines/operations/operation'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { drawContents } from './contents'
import { shuffled } from './shuffled'
import { drawSize, drawSwarm, drawWeighted, stretchedSizes, type SizeRange } from './swarm'

type ChangeKind = RawWriteOperation['kind']

export type WorkloadName = 'mixed' | 'large-batches' | 'long-values' | 'long-keys' | 'many-snapshots' | 'queue'

/** The workloads for consecutive seeds of the runs with faults. */
export const faultWorkloads: readonly WorkloadName[] = [
  'mixed',
  'large-batches',
  'mixed',
  'long-values',
  'mixed',
  'queue',
  'mixed',
  'long-keys',
]
/** The workloads for the runs under strace, which have time for few lists. */
export const tracedWorkloads = [...new Set(faultWorkloads)]

/** The sizes that a run has time for. The engine's limits can lower them. */
export interface RunSizes {
  readonly maxBatchOperations: number
  readonly maxKeyBytes: number
  /** The maximum length of a value, and of all values of a large batch together. */
  readonly maxValueBytes: number
  /** The maximum length of a value in the workloads other than `long-values`. */
  readonly usualValueBytes: number
  /** The number of keys that small batches choose from. Default: 24. */
  readonly keyCount?: number
  /** The maximum number of open snapshots in the workload `many-snapshots`. */
  readonly maxSnapshots?: number
}

export interface WorkloadOptions {
  readonly workload: WorkloadName
  readonly sizes: RunSizes
  readonly limits: RawEngineLimits
}

/** The source of a list's writes, and of the keys that it reads. */
export interface Workload {
  /** The number of first writes that have the largest sizes, and that even a short list must have. */
  readonly minWrites: number
  readonly drawFamily: () => string
  readonly drawKey: () => Uint8Array
  /** Draws one atomic batch. */
  drawWrite(sync: boolean): EngineOperation
}

/** The number of the first numbered key. All have six digits, so they sort like their numbers. */
export const FIRST_KEY = 100_000
const changeWeights = { put: 7, delete: 2, 'delete-range': 1 }
const USUAL_BATCH_OPERATIONS = 6
const USUAL_KEY_BYTES = 3
/** The probability that a size in the workload `mixed` is above the usual ones, up to a sixteenth of the maximum. */
const MEDIUM_PROBABILITY = 0.02
/** The probability that a list stretches a size that is not its workload's, also up to a sixteenth of the maximum. */
const STRETCH_PROBABILITY = 0.2
/** The longest batch for an engine that takes one operation at a time. A longer one would show nothing more. */
const MAX_SPLIT_BATCH_OPERATIONS = 32
const ONE_KIND_PROBABILITY = 0.3

/** Creates a workload. `families` are column families or regions; most writes go to the first. The caller may add more later. */
export const createWorkload = (random: Random, options: WorkloadOptions, families: readonly string[]): Workload =>
  options.workload === 'queue'
    ? queue(random, options, random.pick(families))
    : randomChanges(random, options, families)

/** Draws the range between two keys. Either side can be open. */
export function drawRange(random: Random, drawKey: () => Uint8Array): KeyBounds {
  const [start, end] = [drawKey(), drawKey()].sort(compareBytes)
  return { start: random.chance(0.2) ? undefined : start, end: random.chance(0.2) ? undefined : end }
}

const batchSizes = ({ sizes, limits }: WorkloadOptions): SizeRange => ({
  min: 1,
  usual: USUAL_BATCH_OPERATIONS,
  max: limits.maxBatchOperations === 1 ? MAX_SPLIT_BATCH_OPERATIONS : sizes.maxBatchOperations,
})

/** Returns the maximum length of each value in a batch of this size. */
const valueShare = ({ sizes, limits }: WorkloadOptions, batchSize: number): number =>
  Math.min(sizes.usualValueBytes, limits.maxValueBytes, Math.floor(sizes.maxValueBytes / batchSize))

/** Returns a workload that changes few keys at random, so that its operations often touch the same ones. */
function randomChanges(random: Random, options: WorkloadOptions, families: readonly string[]): Workload {
  const { workload, sizes, limits } = options
  const shape = random.fork('shape')
  const sizesFor = (name: WorkloadName, { min, usual, max }: SizeRange) => {
    if (name === workload) return stretchedSizes(random, { min, usual, max })
    if (shape.chance(STRETCH_PROBABILITY) && max >> 4 > usual)
      return stretchedSizes(random, { min, usual, max: drawSize(shape, usual, max >> 4) })
    return () =>
      workload === 'mixed' && random.chance(MEDIUM_PROBABILITY)
        ? drawSize(random, Math.min(usual, max), Math.min(max, usual + (max >> 4)))
        : drawSize(random, min, Math.min(usual, max))
  }
  const { maxKeyBytes, maxValueBytes } = minLimits(sizes, limits)
  const drawBatchSize = sizesFor('large-batches', batchSizes(options))
  const drawKeyLength = sizesFor('long-keys', { min: 1, usual: USUAL_KEY_BYTES, max: maxKeyBytes })
  const drawValueLength = sizesFor('long-values', { min: 0, usual: sizes.usualValueBytes, max: maxValueBytes })

  const { alphabet, withPrefix, nearlyEqualTo, drawValue } = drawContents(random.fork('contents'), maxKeyBytes)
  const keys = Array.from({ length: sizes.keyCount ?? 24 }, drawKeyLength)
    .flatMap((length) => {
      if (length <= USUAL_KEY_BYTES) return [Uint8Array.from({ length }, () => random.pick(alphabet))]
      // A repeated byte is short as text. The second key exposes an engine that compares only some of the bytes.
      const key = new Uint8Array(length).fill(random.pick(alphabet))
      return [key, nearlyEqualTo(key)]
    })
    .map(withPrefix)
  const hotKeys = keys.slice(0, 3)
  const puts: Array<{ readonly columnFamily: string; readonly key: Uint8Array }> = []
  const drawFamily = () => (random.chance(0.6) ? (families[0] as string) : random.pick(families))
  const drawKey = () =>
    puts.length > 0 && random.chance(0.2) ? random.pick(puts).key : random.pick(random.chance(0.5) ? hotKeys : keys)

  const drawPut = (key: Uint8Array, length: number, share = maxValueBytes): RawWriteOperation => {
    const target = { columnFamily: drawFamily(), key }
    puts.push(target)
    // Each limit was observed alone, and an engine may need a key and its value to fit into one page.
    const maxLength = key.length > limits.maxKeyBytes / 2 ? 1 : Math.max(0, limits.maxValueBytes - key.length + 1)
    return { kind: 'put', ...target, value: drawValue(Math.min(length, maxLength), Math.min(share, maxLength)) }
  }
  const drawChange = (kind: ChangeKind): RawWriteOperation => {
    if (kind === 'put') return drawPut(drawKey(), random.chance(0.07) ? 0 : drawValueLength())
    if (kind === 'delete-range') return { kind, columnFamily: drawFamily(), range: drawRange(random, drawKey) }
    // In a short list, a random key would rarely exist.
    const isRecent = puts.length > 0 && random.chance(0.7)
    return {
      kind,
      ...(isRecent
        ? random.pick(puts.slice(-drawSize(random, 1, puts.length)))
        : { columnFamily: drawFamily(), key: drawKey() }),
    }
  }
  const listKinds = drawSwarm(random, changeWeights, ['put'])
  // The first key and value are the largest. They get neighbours, without which their batch could not be torn.
  const drawLongest = () =>
    shuffled(
      hotKeys.map((key) => drawPut(key, drawValueLength())),
      random,
    )
  const drawChanges = (length: number): readonly RawWriteOperation[] => {
    if (length > USUAL_BATCH_OPERATIONS) {
      const maxLength = valueShare(options, length)
      // Ranges are left out, because they would delete most of the batch.
      return Array.from({ length }, () =>
        'delete' in listKinds && random.chance(0.1)
          ? drawChange('delete')
          : drawPut(
              withPrefix(keyOfNumber(FIRST_KEY + random.integer(0, 4 * length))),
              drawSize(random, 0, maxLength),
              maxLength,
            ),
      )
    }
    if (puts.length === 0) return drawLongest()
    const onlyKind = random.chance(ONE_KIND_PROBABILITY)
      ? random.pick(Object.keys(listKinds) as ChangeKind[])
      : undefined
    return Array.from({ length }, () => drawChange(onlyKind ?? drawWeighted(random, listKinds)))
  }
  return {
    minWrites: workload === 'mixed' ? 0 : 1,
    drawFamily,
    drawKey,
    drawWrite(sync) {
      const beginsLong = puts.length === 0 && (workload === 'long-keys' || workload === 'long-values')
      return { kind: 'write', changes: beginsLong ? drawLongest() : drawChanges(drawBatchSize()), sync }
    },
  }
}

/**
 * Returns a workload that appends ascending keys and deletes the oldest ones, as a queue or a Raft log does. Its reads
 * must skip long runs of tombstones, and a B-tree grows only on the right and shrinks only on the left.
 */
function queue(random: Random, options: WorkloadOptions, columnFamily: string): Workload {
  const drawBatchSize = stretchedSizes(random, batchSizes(options))
  let head = FIRST_KEY
  let tail = FIRST_KEY
  let writeCount = 0
  const append = (sync: boolean): EngineOperation => {
    // Each of the two ways to delete needs an entry.
    const batch = Math.max(2, drawBatchSize())
    const maxBytes = drawSize(random, 0, valueShare(options, batch))
    tail += batch
    const values = { minBytes: random.pick([0, maxBytes]), maxBytes, seed: writeCount }
    return { kind: 'put-many', columnFamily, from: tail - batch, to: tail, step: 1, batch, ...values, sync }
  }
  const deleteKeys = (batch: number, sync: boolean): EngineOperation => {
    head += batch
    return { kind: 'delete-many', columnFamily, from: head - batch, to: head, step: 1, batch, sync }
  }
  const deleteRange = (count: number, sync: boolean): EngineOperation => {
    const start = random.pick([undefined, keyOfNumber(head)])
    head += count
    return {
      kind: 'write',
      changes: [{ kind: 'delete-range', columnFamily, range: { start, end: keyOfNumber(head) } }],
      sync,
    }
  }
  const [deleteHalf, deleteRest] = random.chance(0.5) ? [deleteKeys, deleteRange] : [deleteRange, deleteKeys]
  return {
    minWrites: 3,
    drawFamily: () => columnFamily,
    drawKey: () => keyOfNumber(random.pick([head - 1, head, tail - 1, random.integer(FIRST_KEY, tail)])),
    drawWrite: (sync) => {
      writeCount += 1
      if (writeCount % 3 === 1) return append(sync)
      if (writeCount % 3 === 2) return deleteHalf((tail - head) >> 1, sync)
      // Some entries usually stay, so that a read must find them after the deleted ones.
      return deleteRest(tail - head - drawSize(random, 0, (tail - head) >> 4), sync)
    },
  }
}
