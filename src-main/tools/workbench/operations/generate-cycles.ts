import { pushAll } from '#base/collections'
import type { Random } from '#base/env'
import type { RawEngineLimits } from '#database/raw-engines/limits'
import { type EngineOperation, type OperationList, fullScans } from '#database/raw-engines/operations/operation'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { drawSize } from './swarm'

type Step = 'flush' | 'compact' | 'reopen' | 'kill'

/** The sequences that can end a cycle. Each moves data from one kind of file to another. */
const endings: ReadonlyArray<readonly Step[]> = [
  ['compact', 'reopen'],
  ['kill'],
  ['flush', 'compact', 'kill'],
  ['reopen', 'compact'],
  ['flush', 'compact'],
  ['compact', 'kill'],
  ['reopen'],
  ['compact', 'compact', 'reopen', 'reopen'],
  ['kill', 'compact', 'reopen'],
  ['flush'],
]
const openEndings = endings.filter((steps) => !steps.includes('reopen') && !steps.includes('kill'))
/** The number of cycles that can reopen the engine. */
const CYCLES = 10
/** The share of lists that continue with large cycles. Those never reopen, because that would empty the caches. */
const LARGE_CYCLES_PROBABILITY = 0.35
/** For each large cycle, what it does to a few megabytes of other keys. Engines free their space some commits later. */
const largeCycles = ['put', 'delete', 'none', 'none', 'none', 'put'] as const
/** The number of initial cycles that only put keys and then delete them all, with the list's usual ending. */
const PLAIN_CYCLES = 2
const keys = [0x61, 0x62, 0x63, 0x64].map((byte) => Uint8Array.of(byte))
const MAX_VALUE_BYTES = 8_192

/**
 * Generates cycles that change a few keys, compact or reopen, and then read. The engine often becomes empty, which it
 * never does among random operations. An example is put, compact, reopen, delete, compact, reopen, get.
 * @param listIndex selects the ending of most cycles; consecutive numbers get all endings
 */
export function generateCycles(random: Random, listIndex: number, limits: RawEngineLimits): OperationList {
  const usualEnding = endings[listIndex % endings.length] ?? []
  const columnFamily = 'default'
  const storedKeys = new Set<Uint8Array>()
  const put = (key: Uint8Array, cycle: number): RawWriteOperation => {
    storedKeys.add(key)
    const length = random.chance(0.15) ? 0 : drawSize(random, 1, Math.min(MAX_VALUE_BYTES, limits.maxValueBytes))
    return { kind: 'put', columnFamily, key, value: new Uint8Array(length).fill(0x61 + cycle) }
  }
  const remove = (key: Uint8Array): RawWriteOperation => {
    storedKeys.delete(key)
    return { kind: 'delete', columnFamily, key }
  }
  const drawChanges = (cycle: number): readonly RawWriteOperation[] => {
    if (storedKeys.size === 0) return keys.slice(random.integer(0, keys.length - 1)).map((key) => put(key, cycle))
    if (cycle < PLAIN_CYCLES || random.chance(0.2)) return [...storedKeys].map(remove)
    if (random.chance(0.15)) {
      storedKeys.clear()
      return [{ kind: 'delete-range', columnFamily, range: {} }]
    }
    return keys.filter(() => random.chance(0.4)).map((key) => (random.chance(0.6) ? put(key, cycle) : remove(key)))
  }
  const reads: readonly EngineOperation[] = [
    { kind: 'get', at: 'now', columnFamily, keys },
    ...fullScans({ columnFamilies: [] }),
  ]
  const operations: EngineOperation[] = []
  const addCycle = (cycle: number, ending: readonly Step[]) => {
    const changes = drawChanges(cycle)
    if (changes.length > 0) operations.push({ kind: 'write', changes, sync: false })
    for (const kind of ending) operations.push({ kind })
    pushAll(operations, reads)
  }
  for (let cycle = 0; cycle < CYCLES; cycle += 1)
    addCycle(cycle, cycle < PLAIN_CYCLES || random.chance(0.5) ? usualEnding : random.pick(endings))
  if (random.chance(LARGE_CYCLES_PROBABILITY)) {
    const otherKeys = { columnFamily, from: 0, to: random.integer(1_500, 3_000), step: 1, batch: 500 }
    const maxBytes = Math.min(1_000, limits.maxValueBytes)
    for (const [index, change] of largeCycles.entries()) {
      if (change === 'put')
        operations.push({ kind: 'put-many', ...otherKeys, minBytes: maxBytes >> 1, maxBytes, seed: index })
      if (change === 'delete') operations.push({ kind: 'delete-many', ...otherKeys })
      addCycle(CYCLES + index, random.pick(openEndings))
    }
  }
  return { columnFamilies: [], operations }
}
