import { pushAll } from '#base/collections'
import type { Random } from '#base/env'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { keyOfNumber } from '#database/raw-engines/operations/bulk-operations'
import {
  type ReadPoint,
  type EngineOperation,
  type OperationList,
  fullScanOf,
  fullScans,
} from '#database/raw-engines/operations/operation'
import type { GeneratorSupport } from './generate-large-data'
import { shuffled } from './shuffled'
import { drawSize, drawSwarm, drawWeighted, stretchedSizes, type Weights } from './swarm'
import { createWorkload, drawRange, type WorkloadName, type WorkloadOptions } from './workloads'

/** The first column families. The keys of `a` and `aa` collide in an engine that just concatenates family and key. */
const initialFamilies = ['default', 'a', 'aa'] as const
/** The column families that a reopening can add. They sort before, between and after the first ones. */
const laterFamilies = ['B', 'ab', 'z'] as const
const USUAL_SNAPSHOTS = 4

/**
 * The kinds of operation to generate. `sync` means a write, followed by an empty batch that makes it durable.
 * `add-family` means a reopening with a new column family. `burst` means a batch with nearly the run's maximum of bytes.
 */
type GeneratedKind = Exclude<EngineOperation['kind'], 'put-many' | 'delete-many'> | 'sync' | 'add-family' | 'burst'

export interface GenerateOptions extends WorkloadOptions {
  readonly count: number
  /** The relative weight of each kind of operation. A list uses a random subset of them. */
  readonly mix: Weights<GeneratedKind>
  /** The probability that a write is synced, from 0 to 1. */
  readonly syncProbability: number
}

/** Generates a list of at least `count` random operations. */
export function generateOperations(random: Random, options: GenerateOptions): OperationList {
  const { count, mix, sizes, syncProbability } = options
  const families: string[] = [...initialFamilies]
  const unusedFamilies = [...shuffled(laterFamilies, random)]
  const { minWrites, drawFamily, drawKey, drawWrite } = createWorkload(random, options, families)
  const drawReadCount = () => drawSize(random, 1, random.chance(0.9) ? 4 : Math.min(sizes.maxBatchOperations, 300))

  /** The keys of the last get. Reading them again exposes stale caches. */
  let lastRead = { columnFamily: 'default', keys: [drawKey()] }
  const snapshots: number[] = []
  let snapshotsTaken = 0
  const hasManySnapshots = options.workload === 'many-snapshots'
  const drawSnapshotCount = stretchedSizes(random, {
    min: 1,
    usual: USUAL_SNAPSHOTS,
    max: sizes.maxSnapshots ?? USUAL_SNAPSHOTS,
  })
  const takeSnapshot = (): EngineOperation => {
    snapshotsTaken += 1
    snapshots.push(snapshotsTaken)
    return { kind: 'snapshot', snapshot: snapshotsTaken }
  }
  /** Opens snapshots of different states, and reads each of them after the engine could have dropped old versions. */
  const takeManySnapshots = (): EngineOperation[] => {
    const length = drawSnapshotCount() - snapshots.length
    if (length <= 0) return []
    // In the first set, the versions of one key fill more than a table file.
    const bytes =
      snapshotsTaken === 0 ? Math.min(options.limits.maxValueBytes, Math.floor(sizes.maxValueBytes / length)) : 1
    const hotKey = { columnFamily: 'default', from: 0, to: 1, step: 1, batch: 1, minBytes: bytes >> 1, maxBytes: bytes }
    const drawVersion = (seed: number): EngineOperation[] => [
      drawWrite(false),
      { kind: 'put-many', ...hotKey, seed },
      takeSnapshot(),
    ]
    return [
      ...Array.from({ length }, (_, index) => drawVersion(index)).flat(),
      drawWrite(false),
      { kind: 'flush' },
      { kind: 'compact' },
      ...snapshots.flatMap((at): EngineOperation[] => [
        { kind: 'get', at, columnFamily: 'default', keys: [keyOfNumber(0)] },
        // A scan would have to pass all versions of that key for each snapshot.
        {
          kind: 'scan',
          at,
          columnFamily: 'default',
          range: { start: keyOfNumber(1) },
          reverse: false,
          limit: Infinity,
        },
      ]),
    ]
  }
  /** Makes the engine begin new files between small operations. Usually it deletes the data again, which leaves garbage. */
  const drawBurst = (): EngineOperation[] => {
    const batch = drawSize(random, 4, 64)
    const maxBytes = Math.min(options.limits.maxValueBytes, Math.floor(sizes.maxValueBytes / batch))
    const keys = { columnFamily: drawFamily(), from: 0, to: batch, step: 1, batch }
    return [
      { kind: 'put-many', ...keys, minBytes: Math.floor(0.8 * maxBytes), maxBytes, seed: random.integer(0, 999) },
      ...drawOperations(random.pick(['write', 'flush', 'compact', 'kill' in kinds ? 'kill' : 'flush'] as const)),
      fullScanOf(keys.columnFamily, random.chance(0.5)),
      ...(random.chance(0.9) ? [{ kind: 'delete-many', ...keys } as const, ...drawCleanup()] : []),
    ]
  }
  /** Sometimes lets the engine drop its garbage at once. Only a reopening shows whether that has revived deleted keys. */
  const drawCleanup = (): EngineOperation[] =>
    'compact' in kinds && 'reopen' in kinds && random.chance(0.5)
      ? [{ kind: 'compact' }, ...drawOperations('reopen'), ...families.map((family) => fullScanOf(family))]
      : []
  const pickReadPoint = (): ReadPoint => (snapshots.length > 0 && random.chance(0.4) ? random.pick(snapshots) : 'now')
  const drawOperations = (kind: GeneratedKind): EngineOperation[] => {
    switch (kind) {
      case 'write':
        return [drawWrite(random.chance(syncProbability))]
      case 'sync':
        return [drawWrite(false), { kind: 'write', changes: [], sync: true }]
      case 'burst':
        return drawBurst()
      case 'get':
        if (random.chance(0.6))
          lastRead = { columnFamily: drawFamily(), keys: Array.from({ length: drawReadCount() }, drawKey) }
        return [{ kind, at: pickReadPoint(), ...lastRead }]
      case 'scan': {
        const limit = random.chance(0.2) ? drawReadCount() : Infinity
        const range = random.chance(0.5) ? {} : drawRange(random, drawKey)
        return [{ kind, at: pickReadPoint(), columnFamily: drawFamily(), range, reverse: random.chance(0.3), limit }]
      }
      case 'snapshot':
        if (hasManySnapshots) return takeManySnapshots()
        return snapshots.length < USUAL_SNAPSHOTS ? [takeSnapshot()] : []
      case 'release':
        return snapshots
          .splice(random.integer(0, Math.max(0, snapshots.length - 1)), 1)
          .map((snapshot) => ({ kind, snapshot }))
      case 'flush':
        // Where durability is tested, a flush needs an unsynced write before it to show anything.
        return 'sync' in mix ? [drawWrite(false), { kind }] : [{ kind }]
      case 'compact':
        return [{ kind }]
      case 'add-family': {
        const adding = unusedFamilies.pop()
        if (adding === undefined) return []
        families.push(adding)
        snapshots.length = 0
        return [{ kind: 'reopen', adding }]
      }
      case 'reopen':
      case 'kill':
        snapshots.length = 0
        // Sometimes restart twice, so that the second recovery reads what the first one wrote.
        return random.chance(0.3) ? [{ kind }, { kind }] : [{ kind }]
    }
  }
  const kinds = drawSwarm(random, mix, hasManySnapshots ? ['write', 'scan', 'snapshot'] : ['write', 'scan'])
  const operations: EngineOperation[] = []
  for (let writes = 0; operations.length < count;) {
    const mustWrite = writes < minWrites && (writes === 0 || count - operations.length <= minWrites - writes)
    const kind = mustWrite ? 'write' : drawWeighted(random, kinds)
    pushAll(operations, drawOperations(kind))
    if (kind !== 'write' && kind !== 'sync') continue
    writes += 1
    // Read the result of the largest writes before later ones replace it.
    if (writes <= minWrites && 'scan' in kinds) operations.push(fullScanOf(drawFamily()))
  }
  return { columnFamilies: families.slice(1), operations }
}

const OPERATIONS_PER_LIST = 400
/**
 * The list length and the frequency factors for engines on the real disk. There, an opening, flush or synced write
 * takes as long as hundreds of other operations, so they are rarer. One list in four has many, which leave many small
 * files.
 */
const realDiskMix = { operations: 4 * OPERATIONS_PER_LIST, shares: [0.005, 0.005, 0.005, 0.08] } as const
/** The frequency factors on a simulated disk. With the higher ones, each file has only a few changes. */
const simulatedDiskShares = [1, 1, 4] as const
/** The length of a list with large sizes, whose reads take longer. */
const OPERATIONS_PER_LARGE_LIST = 100

/**
 * Generates a mix of the operations that the engine supports, followed by scans of all data. `usesDisk` says whether
 * the engine runs on a simulated disk.
 */
export function generateAllKinds(
  random: Random,
  { limits, persistent, survivesProcessDeath, usesDisk }: GeneratorSupport & { readonly usesDisk: boolean },
  workload: WorkloadName = 'mixed',
): OperationList {
  const isLarge = workload !== 'mixed' && workload !== 'many-snapshots'
  const count = isLarge ? OPERATIONS_PER_LARGE_LIST : usesDisk ? OPERATIONS_PER_LIST : realDiskMix.operations
  const weight = isLarge ? 1 : random.pick(usesDisk ? simulatedDiskShares : realDiskMix.shares)
  const openings = { reopen: 2 * weight, 'add-family': 2 * weight, kill: survivesProcessDeath ? 2 * weight : 0 }
  const mix = {
    write: 42,
    // The weights add up to about 100, so a list has one or two bursts.
    burst: workload === 'mixed' ? 150 / count : 0,
    get: 28,
    scan: 14,
    snapshot: 5,
    release: 3,
    flush: 3 * weight,
    compact: 2 * weight,
    ...(persistent && openings),
  }
  const sizes = {
    maxBatchOperations: 10_240,
    maxKeyBytes: rawEngineLimits.maxKeyBytes,
    // This makes most engines flush.
    maxValueBytes: 5 * 2 ** 20,
    usualValueBytes: random.pick([64, 512, 4_096, 4_096, 32_768]),
    // A native engine may need a file or a reader slot for each snapshot. LMDB has 126 by default.
    maxSnapshots: usesDisk ? 300 : 120,
  }
  const list = generateOperations(random, { workload, count, sizes, limits, mix, syncProbability: 0.1 * weight })
  return { ...list, operations: [...list.operations, ...fullScans(list)] }
}
