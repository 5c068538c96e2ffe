import { pushAll } from '#base/collections'
import type { Random } from '#base/env'
import { keyOfNumber } from '#database/raw-engines/operations/bulk-operations'
import {
  type ReadPoint,
  type EngineOperation,
  type OperationList,
  fullScans,
} from '#database/raw-engines/operations/operation'
import type { GeneratorSupport } from './generate-large-data'
import { drawSize } from './swarm'

const families = ['default', 'a'] as const
/** The possible numbers of parts in which the keys are written. Other operations come between the parts. */
const partCounts = [1, 4, 6] as const
/** The possible ranges of value lengths. Most are short, so that writing many keys takes little time. */
const valueLengthRanges = [
  [0, 0],
  [0, 30],
  [0, 30],
  [10, 200],
  [100, 1_000],
] as const
const MAX_PART_BYTES = 8 * 1024 * 1024
/** The average size of the data that is written for a key. */
const BYTES_PER_KEY = 200
/** The lengths that overflow 16 and 24 bits, each with the number of values to write around that length. */
const longValues = [
  { border: 2 ** 16, count: 20 },
  { border: 2 ** 24, count: 1 },
] as const
/** The key count from which a list counts as large. Smaller lists exist to give a quick first result. */
const MANY_KEYS = 10_000
const GETS_PER_SAMPLE = 60
const SCANS_PER_SAMPLE = 6

/** Generates a list that writes `keyCount` different keys in a few bulk operations, and reads samples between them. */
export function generateManyKeys(
  random: Random,
  keyCount: number,
  { limits, persistent, survivesProcessDeath }: GeneratorSupport,
): OperationList {
  const drawFamily = () => (random.chance(0.85) ? 'default' : 'a')
  const operations: EngineOperation[] = []
  let writtenKeyCount = 0
  let lastSeed = 0
  let snapshotCount = 0
  const openSnapshots: number[] = []
  const bytesOfPart = Math.min(MAX_PART_BYTES, BYTES_PER_KEY * keyCount)
  const unusedLongValues = longValues.slice(0, keyCount < MANY_KEYS ? 1 : 2)

  const addPuts = (from: number, to: number, step: number, columnFamily: string) => {
    lastSeed += 1
    const [minBytes, maxLength] = random.pick(valueLengthRanges)
    const count = Math.ceil((to - from) / step)
    const maxBytes = Math.min(maxLength, limits.maxValueBytes, Math.floor(bytesOfPart / count))
    // With small batches, simple engines would spend most of the time on their log.
    const batch = random.chance(0.2) ? count : drawSize(random, count > MANY_KEYS ? 100 : 1, count)
    const values = { minBytes: Math.min(minBytes, maxBytes), maxBytes, seed: lastSeed }
    operations.push({ kind: 'put-many', columnFamily, from, to, step, batch, ...values })
  }
  /**
   * Draws some of the keys written so far. A large part leaves whole files that are mostly garbage, beside others with
   * old values.
   */
  const pickWrittenKeys = () => {
    const step = random.pick([1, 2, 3, 7])
    if (random.chance(0.3)) return { from: 0, to: writtenKeyCount, step }
    const from = random.integer(0, writtenKeyCount - 1)
    return { from, to: Math.min(writtenKeyCount, from + step * random.integer(1, Math.ceil(keyCount / 10))), step }
  }
  const drawKey = () => {
    const baseKey = keyOfNumber(random.integer(0, Math.ceil(writtenKeyCount * 1.05)))
    // Sometimes use the key's direct successor, which usually does not exist.
    return random.chance(0.1) ? Uint8Array.from([...baseKey, 0]) : baseKey
  }
  const addLongPuts = () => {
    const chosen = random.pick(longValues)
    // Each of the long lengths is used at most once per list.
    const [next] = unusedLongValues.splice(unusedLongValues.indexOf(chosen), unusedLongValues.includes(chosen) ? 1 : 0)
    if (next === undefined || next.border + 100 > limits.maxValueBytes) return
    const { border, count } = next
    lastSeed += 1
    const from = random.integer(0, writtenKeyCount - 1)
    const values = { minBytes: border - 10, maxBytes: border + 100, seed: lastSeed }
    operations.push({ kind: 'put-many', columnFamily: 'default', from, to: from + count, step: 1, batch: 1, ...values })
    operations.push({ kind: 'get', at: 'now', columnFamily: 'default', keys: [keyOfNumber(from)] })
  }
  const addReopen = () => {
    if (!persistent) return
    openSnapshots.length = 0
    if (random.chance(0.5)) operations.push({ kind: 'reopen' })
    else if (survivesProcessDeath) operations.push({ kind: 'kill' })
    else operations.push({ kind: 'flush' }, { kind: 'kill' })
  }
  const addRandomChange = () => {
    const columnFamily = drawFamily()
    random.pick([
      () => operations.push({ kind: 'flush' }),
      () => operations.push({ kind: 'compact' }),
      addReopen,
      () => {
        const { from, to, step } = pickWrittenKeys()
        addPuts(from, to, step, columnFamily)
      },
      () =>
        operations.push({
          kind: 'delete-many',
          columnFamily,
          ...pickWrittenKeys(),
          batch: drawSize(random, 1, keyCount),
        }),
      () => {
        const [start, end] = [drawKey(), drawKey()].sort(Buffer.compare)
        // Prefer a short range, because half of all keys can lie between two random ones.
        const nearEnd = random.chance(0.8) && start !== undefined ? Uint8Array.from([...start, 0x35]) : end
        const range = { start, end: nearEnd }
        operations.push({ kind: 'write', changes: [{ kind: 'delete-range', columnFamily, range }], sync: false })
      },
      () => {
        snapshotCount += 1
        openSnapshots.push(snapshotCount)
        operations.push({ kind: 'snapshot', snapshot: snapshotCount })
      },
      () => {
        const snapshot = openSnapshots.shift()
        if (snapshot !== undefined) operations.push({ kind: 'release', snapshot })
      },
      addLongPuts,
    ])()
  }
  const addSampleReads = () => {
    const pickReadPoint = (): ReadPoint =>
      openSnapshots.length > 0 && random.chance(0.3) ? random.pick(openSnapshots) : 'now'
    for (let get = 0; get < GETS_PER_SAMPLE; get += 1) {
      const count = random.chance(0.1) ? drawSize(random, 2, 100) : 1
      const keysRead = Array.from({ length: count }, drawKey)
      operations.push({ kind: 'get', at: pickReadPoint(), columnFamily: drawFamily(), keys: keysRead })
    }
    for (let scan = 0; scan < SCANS_PER_SAMPLE; scan += 1) {
      const limit = drawSize(random, 1, 5_000)
      const range = random.chance(0.5) ? { start: drawKey(), end: undefined } : { start: undefined, end: drawKey() }
      const columnFamily = drawFamily()
      const reverse = random.chance(0.5)
      operations.push({ kind: 'scan', at: pickReadPoint(), columnFamily, range, reverse, limit })
    }
  }

  const partCount = random.pick(partCounts)
  for (let part = 1; part <= partCount; part += 1) {
    const to = Math.round((keyCount * part) / partCount)
    addPuts(writtenKeyCount, to, 1, 'default')
    if (random.chance(0.3)) addPuts(writtenKeyCount, to, 5, 'a')
    writtenKeyCount = to
    for (let changesLeft = random.integer(6, 18) / partCount; changesLeft > 0; changesLeft -= 1) {
      addRandomChange()
      if (random.chance(0.5)) addSampleReads()
    }
    addSampleReads()
  }
  const list = { columnFamilies: families.slice(1), operations }
  pushAll(operations, fullScans(list))
  openSnapshots.length = 0
  if (random.chance(0.5)) operations.push({ kind: 'compact' })
  if (persistent) operations.push({ kind: 'reopen' })
  addSampleReads()
  pushAll(operations, fullScans(list))
  return list
}
