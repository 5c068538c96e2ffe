import type { Random } from '#base/env'
import { countKeys } from '#database/raw-engines/operations/bulk-operations'
import type { OperationList } from '#database/raw-engines/operations/operation'
import { text } from '#locales/tools/workbench-text'
import {
  generateEqualSizedRecords,
  generateFragmentation,
  generateLongScans,
  generateLongValue,
  type GeneratorSupport,
} from '../operations/generate-large-data'
import { generateManyKeys } from '../operations/generate-many-keys'
import { generateWaves } from '../operations/generate-waves'
import { itemOfSeed } from '../operations/swarm'
import { describeUnsyncedKill, withoutKills } from '../operations/synced-kills'
import { tryOperations } from '../operations/try-operations'
import { emptyEngineLauncher } from './differential'
import type { WorkbenchRun, RunContext } from './run'
import { searchForFailure } from './search'

/** A generator for one kind of operation list in one size. */
interface WorkloadShape {
  generate(random: Random, support: GeneratorSupport): OperationList
  /** The number of keys, for shapes that run random operations on many keys. */
  readonly keys?: number
  /** Whether the engine needs its smallest settings, because the data would not fill several levels of the usual size. */
  readonly needsSmallSettings?: boolean
  /** A smaller shape, whose time predicts the time of this one. A shape without one is always tried. */
  readonly smaller?: WorkloadShape | undefined
}

const manyKeys = (keyCount: number, smaller?: WorkloadShape): WorkloadShape => ({
  keys: keyCount,
  smaller,
  generate: (random, support) => generateManyKeys(random, keyCount, support),
})
// Many engines change their structure somewhere between these sizes.
const keys8k = manyKeys(8_000)
const keys30k = manyKeys(30_000, keys8k)
const keys120k = manyKeys(120_000, keys30k)
const keys300k = manyKeys(300_000, keys120k)
const longValue: WorkloadShape = { generate: generateLongValue }
const equalRecords: WorkloadShape = { generate: generateEqualSizedRecords }
// LevelDB has a cache of 8 MiB, RocksDB one of 32 MiB.
const scans: WorkloadShape = { generate: (random, support) => generateLongScans(random, 12 * 2 ** 20, support) }
const longerScans: WorkloadShape = {
  generate: (random, support) => generateLongScans(random, 40 * 2 ** 20, support),
  smaller: scans,
}
const fragmentation: WorkloadShape = { generate: generateFragmentation, smaller: scans }
const wavesOf = (bytes: number, smaller?: WorkloadShape): WorkloadShape => ({
  smaller,
  needsSmallSettings: true,
  generate: (random, support) => generateWaves(random, bytes, support),
})
// A level is usually ten times as large as the one above it, so one of these wave heights crosses a level boundary.
const waves = wavesOf(300_000)
const lowWaves = wavesOf(100_000)
const highWaves = wavesOf(900_000, waves)

/** The shapes for successive seeds. The first result is quick, and no shape takes most of the time. */
const shapesBySeed = [
  keys8k,
  waves,
  longValue,
  equalRecords,
  scans,
  keys30k,
  fragmentation,
  keys120k,
  lowWaves,
  equalRecords,
  longerScans,
  keys8k,
  keys30k,
  highWaves,
  keys300k,
  waves,
  keys8k,
  keys30k,
  keys8k,
  keys120k,
]
/** The number of first shapes that even a slow engine gets. */
const REQUIRED_SHAPES = shapesBySeed.findIndex(({ smaller }) => smaller !== undefined)
/** The number of keys from which a finding mentions their count. Fewer are easy to see in the operations. */
const NOTEWORTHY_KEYS = 100
/** The next size is assumed to take at least this many times as long. The first also includes JIT compilation. */
const MIN_TIME_FACTOR = 3

/** Runs operations with large amounts of data on the engine and on the reference model, and compares their answers. */
export const volume: WorkbenchRun = async (context) => {
  const { engine, doing } = context
  const schedule = new ShapeSchedule(context)
  const outcome = await searchForFailure(
    { ...context, seeds: () => schedule.seeds() },
    {
      name: 'volume',
      generate: (random) => withoutKills(schedule.currentShape.generate(random, engine.supports), engine),
      refuses: (list) => describeUnsyncedKill(list, engine.supports),
      attempt: async (list) => {
        // Use no timeout, because a single operation can take long. The host ends an engine that hangs.
        const launcher = await emptyEngineLauncher(context, list.columnFamilies)
        const failure = await tryOperations(list, launcher, undefined, doing)
        const count = list.operations.reduce((sum, each) => sum + ('batch' in each ? countKeys(each) : 0), 0)
        const details = count < NOTEWORTHY_KEYS ? [] : [text('engines.withKeys', { count: count.toLocaleString('en') })]
        return {
          checks: list.operations.length,
          failure: failure && { ...failure, details: [...(failure.details ?? []), ...details] },
        }
      },
    },
  )
  if ('skipped' in outcome || schedule.maxKeys === 0) return outcome
  return { ...outcome, notes: [text('engines.upToKeys', { count: schedule.maxKeys.toLocaleString('en') })] }
}

/** Chooses the shape for each seed, and skips large shapes that would not finish in the remaining time. */
class ShapeSchedule {
  readonly #context: RunContext
  readonly #durationMsByShape = new Map<WorkloadShape | undefined, number>()
  currentShape = keys8k
  maxKeys = 0

  constructor(context: RunContext) {
    this.#context = context
  }

  *seeds(): Generator<number> {
    const { env, seeds, remainingMs } = this.#context
    // A search begins at the start of a round, because the small shapes predict the times of the large ones.
    for (const seed of seeds(REQUIRED_SHAPES, shapesBySeed.length)) {
      const shape = itemOfSeed(shapesBySeed, seed)
      if (shape.smaller !== undefined && this.#estimateDurationMs(shape) > remainingMs()) continue
      this.currentShape = shape
      if (shape.needsSmallSettings === true) this.#context.chooseFirstSettings?.()
      this.maxKeys = Math.max(this.maxKeys, shape.keys ?? 0)
      const startedMs = env.clock.monotonicMs()
      yield seed
      this.#durationMsByShape.set(shape, env.clock.monotonicMs() - startedMs)
    }
  }

  #estimateDurationMs(shape: WorkloadShape): number {
    const [measuredMs, smallerMs, smallestMs] = [shape, shape.smaller, shape.smaller?.smaller].map((each) =>
      this.#durationMsByShape.get(each),
    )
    if (measuredMs !== undefined) return measuredMs
    if (smallerMs === undefined) return Infinity
    return smallerMs * Math.max(MIN_TIME_FACTOR, smallestMs === undefined ? 0 : (1.5 * smallerMs) / smallestMs)
  }
}
