// Turns the writes and keys of the generator for both layers (../operations/workloads.ts) into requests for an Engine.
// Regions take the place of column families. This file adds what only an Engine has: conditions, options and faults.

import { maxOf, pushAll } from '#base/collections'
import type { Random } from '#base/env'
import { rawEngineLimits, LARGE_VALUE_BYTES } from '#database/raw-engines/limits'
import { batchesOf } from '#database/raw-engines/operations/bulk-operations'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { burstKinds, type RegionName } from '../common/upper-words'
import { drawSize, drawSwarm, drawWeighted, itemOfSeed } from '../operations/swarm'
import { createWorkload, drawRange, faultWorkloads, type Workload, type WorkloadName } from '../operations/workloads'
import { MAX_AGO } from './region-model'
import {
  canOverlap,
  isRead,
  isRequest,
  MAX_CONCURRENT_REQUESTS,
  requestSyntax,
  toByteString,
  type ByteString,
  type UpperList,
  type UpperOperation,
  type UpperRequest,
} from './upper-operation'

/** The runs that test an Engine. They differ only in their lists. */
export const upperRunNames = ['differential', 'power-loss', 'disk-faults', 'concurrency', 'volume'] as const
export type UpperRunName = (typeof upperRunNames)[number]

/** Returns the workloads for consecutive seeds of a run. The mixed lists of `volume` are long. */
const workloadsOf = (run: UpperRunName): readonly WorkloadName[] =>
  run === 'volume' ? ['large-batches', 'long-values', 'long-keys', 'mixed', 'queue'] : faultWorkloads

/** Every eleventh list of `concurrency` has bursts. A prime takes its turns from all workloads alike. */
const BURST_PERIOD = 11
/** The requests of a burst are just above powers of two, which are the usual sizes of queues and pools. A store admits 1,024. */
const burstCounts = [300, 70, 300, 140, 300, 40, 1_024]

/** Returns the number of consecutive seeds that cover all kinds of list of a run. */
export const seedsPerRoundOf = (run: UpperRunName): number =>
  run === 'concurrency' ? BURST_PERIOD : workloadsOf(run).length

/** A store accepts 4,096 keys in a request. */
const largeSizes = { maxBatchOperations: 4_096, maxKeyBytes: 2 ** 15 + 1, maxValueBytes: 2 ** 21 }
/** The sizes of the runs that need many lists. */
const smallSizes = { maxBatchOperations: 320, maxKeyBytes: 320, maxValueBytes: 80_000 }
const OPERATIONS = { mixed: 64, large: 12, long: 8_192 }
const PROBED_KEYS = 4

const weights = { write: 17, get: 10, scan: 4, count: 1, collect: 1, wait: 2, reopen: 1, recreate: 0.5 } as const
const putWeights = { put: 8, 'put-if-absent': 2, 'compare-and-set': 3 } as const
const optionChances = {
  ttl: 0.3,
  ago: 0.2,
  page: 0.5,
  bytes: 0.4,
  limit: 0.2,
  atomic: 0.5,
  each: 0.5,
  versions: 0.3,
  'keys-only': 0.2,
}

/** Generates the list of a seed for one run. Its sizes, contents, regions and parallel requests are drawn independently. */
export function generateUpperList(
  run: UpperRunName,
  random: Random,
  seed: number,
  hasTransactions: boolean,
): UpperList {
  if (run === 'concurrency' && seed % BURST_PERIOD === 0) return generateBursts(random, seed / BURST_PERIOD)
  const hasFaults = run === 'power-loss' || run === 'disk-faults'
  const workload = itemOfSeed(workloadsOf(run), seed)
  const hasLargeSizes = hasFaults || run === 'volume'
  const isLarge = hasLargeSizes && workload !== 'mixed'
  const isLong = run === 'volume' && !isLarge
  const regions: RegionName[] = random.chance(0.6) ? ['region-1', 'region-2'] : ['region-1']
  if (hasTransactions && random.chance(0.3)) regions.push('txn-region')
  const parallel = random.pick([...(run === 'concurrency' ? [3] : [1, 1, 1, 1]), 2, MAX_CONCURRENT_REQUESTS])
  const sizes = {
    ...(hasLargeSizes ? largeSizes : smallSizes),
    usualValueBytes: random.pick([8, 256, 4_096]),
    // Requests race only if they meet at the same key.
    keyCount: isLong ? 256 : random.pick(parallel > 1 ? [2, 2, 4, 24] : [4, 24]),
  }
  const generator = new RequestGenerator(
    random,
    createWorkload(random, { workload, sizes, limits: rawEngineLimits }, regions),
  )
  // Restarts would empty the caches that a long list should fill.
  const swarm = drawSwarm(random, { ...weights, ...(isLong && { reopen: 0, recreate: 0 }) }, ['write', 'get'])
  // A read before a write fills caches, and the same read after it shows whether they were updated.
  const probeChance = isLarge ? 1 : parallel > 1 || isLong ? 0 : random.pick([0, 0.5, 1])
  const length = isLong ? OPERATIONS.long : isLarge ? OPERATIONS.large : OPERATIONS.mixed
  const operations: UpperOperation[] = []
  let groupSize = 0
  for (let index = 0, count = drawSize(random, length >> 1, length); index < count; index += 1) {
    // Large batches choose from many keys, so they would rarely meet existing rows.
    const overwrites = workload === 'large-batches' && index === generator.minWrites
    const kind = index < generator.minWrites ? 'write' : drawWeighted(random, swarm)
    for (const operation of overwrites ? generator.overwriteAll() : generator.draw(kind)) {
      const isWrite = isRequest(operation) && !isRead(operation)
      const hasFault = hasFaults && isWrite && random.chance(isLarge ? 0.9 : 0.3)
      const losesPower = hasFault && run === 'power-loss'
      const probes = isWrite && random.chance(probeChance) ? [generator.probeOf(operation)] : []
      const overlapping = { ...operation, each: false, ago: undefined, '&': true }
      const overlaps = canOverlap(overlapping) && (losesPower || groupSize + 1 < parallel) && random.chance(0.7)
      groupSize = overlaps && !losesPower && probes.length === 0 ? groupSize + 1 : 0
      const diskFull = hasFault && !losesPower ? [{ kind: 'disk-full' } as const] : []
      const powerLoss = losesPower ? [{ kind: 'power-loss' } as const] : []
      pushAll(operations, [...probes, ...diskFull, overlaps ? overlapping : operation, ...powerLoss, ...probes])
    }
  }
  // An engine rebuilds its filters and indexes when it starts, and that must meet large data, too.
  if (run === 'volume') pushAll(operations, [...generator.finalReads(), { kind: 'reopen' }])
  // Each fault has already compared all rows, and large lists are slow.
  if (!hasFaults || !isLarge) pushAll(operations, generator.finalReads())
  // They come last, because their writes would hide the mistakes of earlier ones.
  if (run === 'differential' || run === 'volume') pushAll(operations, generator.pausedScans())
  return { operations }
}

/** Generates bursts of writes and of reads. Each write is followed by a scan, or by a power loss, which compares all rows. */
function generateBursts(random: Random, round: number): UpperList {
  const region = 'region-1'
  const count = itemOfSeed(burstCounts, round)
  const kinds = [
    'put',
    'get',
    itemOfSeed(['compare-and-set', 'mixed'] as const, round),
    random.pick(burstKinds),
  ] as const
  // The largest bursts are slow, so they only put and get.
  const isLargest = count === maxOf(burstCounts)
  const losesPower = random.chance(0.3)
  const operations = kinds.slice(0, isLargest ? 2 : undefined).flatMap((of, at): readonly UpperOperation[] => {
    const burst = { kind: 'burst', region, count, of } as const
    if (of === 'get' || of === 'scan') return [burst]
    return [burst, losesPower && at > 0 ? { kind: 'power-loss' } : { kind: 'scan', region, entries: [] }]
  })
  return { operations }
}

const getOf = (region: RegionName, keys: Iterable<ByteString>): UpperRequest => ({
  kind: 'get',
  region,
  entries: [...keys].map((key) => ({ key, expected: '', value: '' })),
})
const getEach = (region: RegionName, keys: Iterable<ByteString>) => ({
  ...getOf(region, keys),
  each: region !== 'txn-region',
})

/** Draws the requests of one list. */
class RequestGenerator {
  readonly minWrites: number
  readonly #random: Random
  readonly #workload: Workload
  /** The probability of each option in this list. */
  readonly #chances: Readonly<Partial<Record<string, number>>>
  readonly #putKinds: Partial<Record<keyof typeof putWeights, number>>
  /** The last value that each key of each region was given. */
  readonly #values = new Map<RegionName, Map<ByteString, ByteString>>()
  #hasLargeValues = false

  constructor(random: Random, workload: Workload) {
    this.#random = random
    this.#workload = workload
    this.minWrites = workload.minWrites
    this.#chances = drawSwarm(random, optionChances)
    this.#putKinds = drawSwarm(random, putWeights, ['put'])
  }

  draw(kind: keyof typeof weights): readonly UpperOperation[] {
    const random = this.#random
    const { drawFamily, drawKey } = this.#workload
    const region = drawFamily() as RegionName
    if (kind === 'reopen') return [{ kind }]
    if (kind === 'recreate') return [{ kind, region }]
    if (kind === 'wait') return [{ kind, seconds: drawSize(random, 1, 16) }]
    if (kind === 'write') return this.#drawWrites().map((request) => this.#withOptions(request))
    const keys = Array.from({ length: random.chance(0.6) ? 1 : drawSize(random, 1, 16) }, () => toByteString(drawKey()))
    // `measure` may count large values that have expired.
    const isScan = kind === 'scan' || region === 'txn-region' || (kind === 'count' && this.#hasLargeValues)
    const bounds = kind === 'collect' || random.chance(0.4) ? {} : boundsOf(drawRange(random, drawKey))
    const request =
      kind === 'get' ? getOf(region, keys) : { kind: isScan ? 'scan' : kind, region, entries: [], ...bounds }
    return [this.#withOptions(request as UpperRequest)]
  }

  /** Returns puts that give each key a new value. */
  overwriteAll(): readonly UpperRequest[] {
    return [...this.#values].map(([region, values]) => {
      const entries = [...values.keys()].map((key, at) => ({ key, expected: '', value: String(at) }))
      for (const { key, value } of entries) values.set(key, value)
      return { kind: 'put', region, entries }
    })
  }

  /** Returns gets of a few keys that a write may change, including its last one. */
  probeOf({ region, entries }: UpperRequest): UpperRequest {
    const keys = entries.map(({ key }) => key)
    const drawKey = () => (keys.length > 0 ? this.#random.pick(keys) : toByteString(this.#workload.drawKey()))
    return getEach(region, new Set([...Array.from({ length: PROBED_KEYS }, drawKey), ...keys.slice(-1)]))
  }

  /** Returns reads of everything, which reveal differences that no earlier request has shown. */
  finalReads(): readonly UpperRequest[] {
    return [...this.#values].flatMap(([region, values]) => [
      ...(values.size === 0 ? [] : [getEach(region, values.keys())]),
      { kind: 'scan', region, entries: [] },
    ])
  }

  /** Returns a scan of each region, during whose pause all rows get new values, new neighbours, or are deleted. */
  pausedScans(): readonly UpperOperation[] {
    const random = this.#random
    return [...this.#values].flatMap(([region, values]): readonly UpperOperation[] => {
      if (region === 'txn-region') return []
      // An engine may store long values in another way, so the new ones are long, too.
      const entries = [...values].slice(-largeSizes.maxBatchOperations).map(([key, old]) => ({
        key,
        expected: '',
        value: (old.startsWith('n') ? 'o' : 'n') + old.slice(1, smallSizes.maxValueBytes),
      }))
      const neighbours = entries.map(({ key }) => ({ key: `${key.slice(0, 300)}n`, expected: '', value: 'new' }))
      const other = random.pick<UpperRequest>([
        { kind: 'put', region, entries: neighbours },
        {
          ...getOf(
            region,
            entries.map(({ key }) => key),
          ),
          kind: 'delete',
        },
        { kind: 'delete-range', region, entries: [] },
      ])
      return [{ kind: 'put', region, entries } as const, other].flatMap((write) => {
        const scan = { ...this.#withOptions({ kind: 'scan', region, entries: [] }), versions: false }
        const pause = scan.page === undefined && scan.bytes === undefined ? 0 : random.integer(0, 2)
        const collect = random.chance(0.3) ? [{ kind: 'collect', region, entries: [] } as const] : []
        return [{ ...scan, pause }, write, ...collect, { kind: 'resume', region } as const]
      })
    })
  }

  /** Turns a batch into requests for one region: one for its puts, one for its deletes, and one for each range. */
  #drawWrites(): readonly UpperRequest[] {
    const write = this.#workload.drawWrite(false)
    const changes: readonly RawWriteOperation[] =
      write.kind === 'write' ? write.changes : 'batch' in write ? [...batchesOf(write)].flat() : []
    const region = changes[0]?.columnFamily as RegionName
    const isTransactional = region === 'txn-region'
    const values = this.#values.get(region) ?? new Map<ByteString, ByteString>()
    // The first writes are the largest, and a condition could keep them from taking effect.
    const kind = isTransactional || values.size === 0 ? 'put' : drawWeighted(this.#random, this.#putKinds)
    const puts = changes.flatMap((change) => {
      if (change.kind !== 'put') return []
      const key = toByteString(change.key)
      const expected = kind === 'compare-and-set' && this.#random.chance(0.9) ? (values.get(key) ?? '') : ''
      this.#hasLargeValues ||= change.value.length >= LARGE_VALUE_BYTES / 2
      // A prewrite refuses an empty value.
      return [{ key, expected, value: toByteString(change.value) || (isTransactional ? '0' : '') }]
    })
    for (const { key, value } of puts) this.#values.set(region, values.set(key, value))
    const deletedKeys = changes.flatMap((change) => (change.kind === 'delete' ? toByteString(change.key) : []))
    const ranges = changes.flatMap((change) => (change.kind === 'delete-range' && !isTransactional ? change.range : []))
    return [
      ...(puts.length === 0 ? [] : [{ kind, region, entries: puts }]),
      ...(deletedKeys.length === 0 ? [] : [{ ...getOf(region, deletedKeys), kind: 'delete' } as const]),
      ...ranges.map((range) => ({ kind: 'delete-range', region, entries: [], ...boundsOf(range) }) as const),
    ]
  }

  #withOptions(request: UpperRequest): UpperRequest {
    const random = this.#random
    if (request.region === 'txn-region') return request
    const numbers = {
      ttl: drawSize(random, 1, 8),
      ago: random.integer(0, MAX_AGO),
      page: drawSize(random, 1, 16),
      bytes: drawSize(random, 1, 16_384),
      limit: drawSize(random, 1, 16),
    }
    const options = requestSyntax[request.kind].options.filter((option) => random.chance(this.#chances[option] ?? 0))
    const chosen = options.map((option) => [option, option in numbers ? numbers[option as keyof typeof numbers] : true])
    return { ...request, ...(Object.fromEntries(chosen) as Partial<UpperRequest>) }
  }
}

function boundsOf(range: ReturnType<typeof drawRange>): Pick<UpperRequest, 'start' | 'end'> {
  const [start, end] = [range.start, range.end].map((key) => key && toByteString(key))
  return { start, end: end === start ? undefined : end }
}
