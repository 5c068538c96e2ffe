// Draws lists of operations for an Engine. As for raw engines (../operations/swarm.ts), each list uses a random subset of
// the operations and options, and stretches at most one size.

import { pushAll } from '#base/collections'
import type { Random } from '#base/env'
import type { RegionName, RequestKind } from '../common/upper-words'
import { drawSize, drawSwarm, drawWeighted, itemOfSeed } from '../operations/swarm'
import { MAX_AGO } from './region-model'
import {
  isRead,
  isRequest,
  MAX_CONCURRENT_REQUESTS,
  requestSyntax,
  transactionalKinds,
  type ByteString,
  type RequestEntry,
  type UpperList,
  type UpperOperation,
  type UpperRequest,
} from './upper-operation'

/** The runs that test an Engine. They differ only in their lists. */
export const upperRunNames = ['differential', 'power-loss', 'disk-faults', 'concurrency', 'volume'] as const
export type UpperRunName = (typeof upperRunNames)[number]

const usualSizes = { operations: 64, keys: 8, batch: 4, keyBytes: 1, valueBytes: 1 }
type Sizes = typeof usualSizes

/** The lists with one large size. A store accepts 4,096 keys in a request. */
const stretches: ReadonlyArray<Partial<Sizes>> = [
  { keys: 4_096, batch: 4_096, operations: 12 },
  { valueBytes: 2 ** 21, operations: 16 },
  { keyBytes: 2 ** 15 + 1, operations: 24 },
  { operations: 8_192, keys: 256 },
]

/** The number of consecutive seeds that cover all kinds of list. */
export const SEEDS_PER_ROUND = stretches.length

const weights = {
  put: 8,
  'put-if-absent': 2,
  'compare-and-set': 3,
  delete: 3,
  'delete-range': 1,
  get: 10,
  scan: 3,
  count: 1,
  collect: 1,
  wait: 2,
  reopen: 1,
  recreate: 0.5,
} as const

/** The bytes of keys. Those above 0x7f are not UTF-8, and the digits and commas confuse engines that turn keys into text. */
const KEY_CHARACTERS = ['a', 'A', 'b', '\0', '\x01', '\x0b', '1', ',', '\x80', '\xff']

/** Generates the list of a seed for one run. */
export function generateUpperList(
  run: UpperRunName,
  random: Random,
  seed: number,
  hasTransactions: boolean,
): UpperList {
  // Faults must meet large writes, too, but long lists would take all their time.
  const hasFaults = run === 'power-loss' || run === 'disk-faults'
  const stretch =
    run === 'volume'
      ? itemOfSeed(stretches, seed)
      : hasFaults
        ? stretches.slice(0, 2)[seed % SEEDS_PER_ROUND]
        : undefined
  const regions: RegionName[] = stretch === undefined && random.chance(0.3) ? ['region-1', 'region-2'] : ['region-1']
  if (hasTransactions && run !== 'concurrency' && random.chance(0.3)) regions.push('txn-region')
  // Requests race only if they meet at the same key.
  const sizes = { ...usualSizes, ...(run === 'concurrency' && { keys: random.pick([2, 2, 4]) }), ...stretch }
  const generator = new RequestGenerator(random, sizes, regions)
  const isLong = sizes.operations > usualSizes.operations
  // Restarts would empty the caches that a long list should fill. And `measure` may count large values that have expired.
  const excluded = { ...(isLong && { reopen: 0, recreate: 0 }), ...(sizes.valueBytes > 1 && { count: 0 }) }
  const swarm = drawSwarm(random, { ...weights, ...excluded }, ['put', 'get'])
  const overlap = run === 'concurrency' ? 0.7 : hasFaults && stretch === undefined ? random.pick([0, 0, 0.5]) : 0
  // A read before a write fills caches, and the same read after it shows whether they were updated.
  const probeChance = overlap > 0 || isLong ? 0 : random.pick(stretch === undefined ? [0, 0.5, 1] : [1])
  const operations: UpperOperation[] = run === 'volume' ? [generator.putAll()] : []
  let groupSize = 0
  for (let left = drawSize(random, sizes.operations >> 1, sizes.operations); left > 0; left -= 1) {
    const operation = generator.draw(drawWeighted(random, swarm))
    const isWrite = isRequest(operation) && !isRead(operation)
    const hasFault = hasFaults && isWrite && random.chance(stretch === undefined ? 0.3 : 0.9)
    const probe = isWrite && random.chance(probeChance) ? generator.probeOf(operation) : undefined
    if (probe !== undefined) operations.push(probe)
    if (hasFault && run === 'disk-faults') operations.push({ kind: 'disk-full' })
    const losesPower = hasFault && run === 'power-loss'
    const canOverlap = isRequest(operation) && operation.region !== 'txn-region' && operation.kind !== 'count'
    const overlaps = canOverlap && groupSize + 1 < MAX_CONCURRENT_REQUESTS && random.chance(losesPower ? 0.7 : overlap)
    groupSize = overlaps ? groupSize + 1 : 0
    operations.push(overlaps ? { ...operation, each: false, ago: undefined, '&': true } : operation)
    if (losesPower) operations.push({ kind: 'power-loss' })
    if (probe !== undefined) operations.push(probe)
  }
  // An engine rebuilds its filters and indexes when it starts, and that must meet large data, too.
  if (run === 'volume') pushAll(operations, [...generator.finalReads(), { kind: 'reopen' }])
  // Each fault has already compared all rows, and large lists are slow.
  return { operations: hasFaults && stretch !== undefined ? operations : [...operations, ...generator.finalReads()] }
}

const getEach = (region: RegionName, keys: readonly ByteString[]): UpperRequest => ({
  kind: 'get',
  region,
  entries: keys.map((key) => ({ key, expected: '', value: '' })),
  each: region !== 'txn-region',
})

/** Draws the requests of one list from a small set of keys, so that they meet. */
class RequestGenerator {
  readonly #random: Random
  readonly #sizes: Sizes
  readonly #regions: readonly RegionName[]
  readonly #keys: readonly ByteString[]
  /** The probability of each option in this list. */
  readonly #chances: Readonly<Partial<Record<string, number>>>
  readonly #lastValues = new Map<ByteString, ByteString>()
  #valueCount = 0

  constructor(random: Random, sizes: Sizes, regions: readonly RegionName[]) {
    this.#random = random
    this.#sizes = sizes
    this.#regions = regions
    this.#chances = drawSwarm(random, {
      ttl: 0.3,
      ago: 0.2,
      page: 0.5,
      atomic: 0.5,
      each: 0.5,
      'keys-only': 0.2,
      empty: 0.1,
    })
    const count = drawSize(random, Math.max(2, sizes.keys >> 1), sizes.keys)
    // Long keys differ only at their ends.
    const prefix = 'k'.repeat(this.#drawLarge(sizes.keyBytes) - 1)
    const drawKey = (index: number) =>
      index < usualSizes.keys
        ? Array.from({ length: random.pick([1, 1, 2, 2, 8]) }, () => random.pick(KEY_CHARACTERS)).join('')
        : String(index)
    this.#keys = Array.from({ length: count }, (_, index) => prefix + drawKey(index))
  }

  draw(kind: keyof typeof weights): UpperOperation {
    const random = this.#random
    const region = random.pick(this.#regions)
    if (kind === 'reopen') return { kind }
    if (kind === 'recreate') return { kind, region }
    if (kind === 'wait') return { kind, seconds: drawSize(random, 1, 16) }
    if (region === 'txn-region') return this.#drawPlain(transactionalKinds.includes(kind) ? kind : 'put', region)
    const values = {
      ttl: drawSize(random, 1, 8),
      ago: random.integer(0, MAX_AGO),
      page: drawSize(random, 1, this.#sizes.batch),
    }
    const options = requestSyntax[kind].options.filter((option) => random.chance(this.#chances[option] ?? 0))
    const chosen = options.map(
      (option) => [option, option in values ? values[option as keyof typeof values] : true] as const,
    )
    return { ...this.#drawPlain(kind, region), ...Object.fromEntries(chosen) }
  }

  /** Returns a put of all keys, so that the few writes of a large list meet existing rows. */
  putAll(): UpperRequest {
    return {
      kind: 'put',
      region: 'region-1',
      entries: this.#keys.map((key) => this.#drawEntry(key, ['key', 'value'], 'region-1')),
    }
  }

  /** Returns gets of a few keys that a write may change, including its last one. */
  probeOf({ region, entries }: UpperRequest): UpperRequest {
    const keys = entries.length === 0 ? this.#keys : entries.map(({ key }) => key)
    const sample = new Set([
      ...Array.from({ length: usualSizes.batch }, () => this.#random.pick(keys)),
      ...keys.slice(-1),
    ])
    return getEach(region, [...sample])
  }

  /** Returns reads of everything, which reveal differences that no earlier request has shown. */
  finalReads(): readonly UpperRequest[] {
    return this.#regions.flatMap((region) => [getEach(region, this.#keys), { kind: 'scan', region, entries: [] }])
  }

  #drawPlain(kind: RequestKind, region: RegionName): UpperRequest {
    const random = this.#random
    const keys = this.#keys
    const { fields } = requestSyntax[kind]
    if (fields === 'range') {
      const [start, end] = [random.pick(keys), random.pick(keys)]
        .sort()
        .map((key) => (random.chance(0.7) ? key : undefined))
      return { kind, region, entries: [], start, end: end === start ? undefined : end }
    }
    const isSingle = this.#sizes.batch === usualSizes.batch && random.chance(0.6)
    const length = fields.length === 0 ? 0 : isSingle ? 1 : this.#drawLarge(this.#sizes.batch)
    // Large batches take neighbouring keys, so that they have as many different ones as entries.
    const first = random.integer(0, keys.length - 1)
    const keyAt = (index: number) =>
      length > usualSizes.batch ? (keys[(first + index) % keys.length] as ByteString) : random.pick(keys)
    return {
      kind,
      region,
      entries: Array.from({ length }, (_, index) => this.#drawEntry(keyAt(index), fields, region)),
    }
  }

  #drawEntry(key: ByteString, fields: ReadonlyArray<keyof RequestEntry>, region: RegionName): RequestEntry {
    const random = this.#random
    if (!fields.includes('value')) return { key, expected: '', value: '' }
    const expected = fields.includes('expected') && random.chance(0.8) ? (this.#lastValues.get(key) ?? '') : ''
    this.#valueCount += 1
    const length = this.#drawLarge(this.#sizes.valueBytes)
    const filled = length > 1 ? (this.#valueCount % 36).toString(36).repeat(length) : String(this.#valueCount)
    // A prewrite refuses an empty value.
    const value = region !== 'txn-region' && random.chance(this.#chances['empty'] ?? 0) ? '' : filled
    this.#lastValues.set(key, value)
    return { key, expected, value }
  }

  /** Draws a size of any order of magnitude, but often one near `max`, which crosses all lower thresholds. */
  #drawLarge(max: number): number {
    return drawSize(this.#random, this.#random.chance(0.3) ? Math.ceil(max / 2) : 1, max)
  }
}
