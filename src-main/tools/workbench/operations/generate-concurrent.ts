import { noBytes } from '#base/bytes/bytes'
import type { Random } from '#base/env'
import { hasBatchLimit, MAX_OPERATION_OVERHEAD_BYTES } from '#database/raw-engines/batch-limits'
import type { RawEngineLimits } from '#database/raw-engines/limits'
import { keyOfNumber, numberOfKey } from '#database/raw-engines/operations/bulk-operations'
import type { ReadPoint, EngineOperation, OperationList } from '#database/raw-engines/operations/operation'
import { formatOperation } from '#database/raw-engines/operations/operation-text'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { drawSwarm, drawWeighted, stretchedSizes } from './swarm'

// Each write changes all keys of a group, in two column families, to the same new value. So a read of several keys shows
// whether it saw a part of a batch, and each group behaves like a single register.

const columnFamilies = ['default', 'a'] as const
/** The number of key groups that are written all the time. Two more groups serve only to create old files. */
const HOT_GROUPS = 3
const COLD_GROUP = HOT_GROUPS
const FILLING_GROUP = HOT_GROUPS + 1
const GROUPS = HOT_GROUPS + 2
const KEYS_PER_GROUP = 3
const FIRST_GROUP_BYTE = 0x61
const FIRST_KEY_BYTE = 0x30
/** The length of long values. With it, a list writes about 30 MB, so most engines flush and compact during other operations. */
const LONG_BYTES = 250_000
/** The number of writes with long values. Together they have 4.5 MB, after which most engines begin a new file. */
const FILLING_WRITES = 3
/** The padding that makes some values longer than a disk sector. */
const PADDING_BYTES = 600
const fillerSizes = { min: 0, usual: 0, max: 5_120 }
const operationWeights = { write: 40, get: 15, scan: 15, snapshot: 8, flush: 7, compact: 15 }
/** The weights of `old-files`. Writes are rarer, so that a flush often follows a compaction with no write between them. */
const maintenanceWeights = { ...operationWeights, write: 25, flush: 20, compact: 20 }

/**
 * The kinds of list for consecutive seeds. `old-files` begins by filling a file, and then has short values, which leave
 * time for many compactions. `large-batches` has batches that an engine may apply in parts.
 */
export const concurrentWorkloads = ['mixed', 'old-files', 'large-batches', 'mixed', 'old-files', 'long-values'] as const

/** Whether a change only makes its batch longer. It deletes a numbered key, which belongs to no group and never exists. */
const isFiller = (change: RawWriteOperation): boolean =>
  change.kind === 'delete' && numberOfKey(change.key) !== undefined

const keyOf = (group: number, key: number): Uint8Array => Uint8Array.of(FIRST_GROUP_BYTE + group, FIRST_KEY_BYTE + key)
const keysOf = (group: number): Uint8Array[] => Array.from({ length: KEYS_PER_GROUP }, (_, key) => keyOf(group, key))
/** Returns the number of the group that a key belongs to. */
export const groupOf = (key: Uint8Array): number => (key[0] ?? 0) - FIRST_GROUP_BYTE

/** Returns the groups that a read covers, each with the number of its keys that are read. */
export function keyCountsByGroup(operation: EngineOperation): ReadonlyMap<number, number> {
  if (operation.kind === 'get') return new Map([[groupOf(operation.keys[0] as Uint8Array), operation.keys.length]])
  if (operation.kind !== 'scan') return new Map()
  const { start, end } = operation.range
  const firstGroup = start === undefined ? 0 : groupOf(start)
  const endGroup = end === undefined ? GROUPS : groupOf(end)
  return new Map(Array.from({ length: endGroup - firstGroup }, (_, index) => [firstGroup + index, KEYS_PER_GROUP]))
}

/** Returns the changes that apply `kind` to all keys of a group in both column families. Only puts use `value`. */
function changesOf(group: number, kind: RawWriteOperation['kind'], value: Uint8Array): readonly RawWriteOperation[] {
  const range = { start: keyOf(group, 0), end: keyOf(group + 1, 0) }
  return columnFamilies.flatMap((columnFamily): RawWriteOperation[] =>
    kind === 'delete-range'
      ? [{ kind, columnFamily, range }]
      : keysOf(group).map((key) => (kind === 'put' ? { kind, columnFamily, key, value } : { kind, columnFamily, key })),
  )
}

/** Returns gets of the first and the last key that a write changes. Other operations have none. */
export function probesOf(operation: EngineOperation): readonly EngineOperation[] {
  const firstChange = operation.kind === 'write' ? operation.changes[0] : undefined
  if (firstChange === undefined) return []
  const group = groupOf((firstChange.kind === 'delete-range' ? firstChange.range.start : firstChange.key) ?? noBytes)
  return [
    { kind: 'get', at: 'now', columnFamily: columnFamilies[0], keys: [keyOf(group, 0)] },
    { kind: 'get', at: 'now', columnFamily: columnFamilies[1], keys: [keyOf(group, KEYS_PER_GROUP - 1)] },
  ]
}

/**
 * Whether an operation changes either nothing or a whole group to one value. Other writes, such as one whose keys were
 * simplified, cannot be checked.
 */
export function isWholeGroup(operation: EngineOperation): boolean {
  if (operation.kind !== 'write') return true
  const [firstChange] = operation.changes
  if (firstChange === undefined) return false
  const key = firstChange.kind === 'delete-range' ? firstChange.range.start : firstChange.key
  const value = firstChange.kind === 'put' ? firstChange.value : noBytes
  if (firstChange.kind === 'put' && value.length === 0) return false
  const changes = changesOf(groupOf(key ?? noBytes), firstChange.kind, value)
  return (
    formatOperation({ ...operation, changes }) ===
    formatOperation({ ...operation, changes: operation.changes.filter((change) => !isFiller(change)) })
  )
}

/** Generates `count` operations on key groups, for clients that run concurrently. */
export function generateConcurrent(
  random: Random,
  count: number,
  limits: RawEngineLimits,
  workload: (typeof concurrentWorkloads)[number] = 'mixed',
): OperationList {
  const shareOfBatch = Math.floor((limits.maxBatchBytes ?? Infinity) / (KEYS_PER_GROUP * columnFamilies.length))
  const maxValueBytes = Math.min(limits.maxValueBytes, shareOfBatch - MAX_OPERATION_OVERHEAD_BYTES)
  const paddingBytes = maxValueBytes < count + PADDING_BYTES ? 0 : PADDING_BYTES
  const maxLongBytes = Math.max(0, maxValueBytes - count - PADDING_BYTES)
  const longBytes = Math.min(LONG_BYTES, maxLongBytes)
  const hasOldFiles = workload === 'old-files'
  let written = workload === 'long-values' ? longBytes : 0
  // The program would split a batch above the engine's limit, and a power loss could then tear it.
  const hasLargeBatches = !hasBatchLimit(limits) && workload === 'large-batches'
  const drawFillerCount = hasLargeBatches ? stretchedSizes(random, fillerSizes) : () => 0
  const changeKinds = drawSwarm(random, { put: 3, delete: 1, 'delete-range': 1 }, ['put'])
  const operationKinds = hasOldFiles
    ? drawSwarm(random, maintenanceWeights, ['write', 'get', 'flush', 'compact'])
    : drawSwarm(random, operationWeights, ['write', 'get', 'compact'])
  const drawWrite = (): EngineOperation => {
    written += 1
    const group = random.integer(0, HOT_GROUPS - 1)
    // Values are distinguished by their lengths.
    const value = new Uint8Array(written + random.pick([0, 0, paddingBytes])).fill(0x76)
    const groupChanges = changesOf(group, drawWeighted(random, changeKinds), value)
    const fillers = Array.from({ length: drawFillerCount() }, (_, number) => {
      return { kind: 'delete', columnFamily: 'default', key: keyOfNumber(number) } as const
    })
    const changes = [...groupChanges.slice(0, 1), ...fillers, ...groupChanges.slice(1)]
    // A sync would hide that a merge has relied on writes that were not durable.
    return { kind: 'write', changes, sync: random.chance(hasOldFiles ? 0.05 : 0.3) }
  }
  const setupWrite = (group: number, kind: 'put' | 'delete', bytes = 0): EngineOperation => {
    written += 1
    return { kind: 'write', changes: changesOf(group, kind, new Uint8Array(written + bytes).fill(0x76)), sync: true }
  }
  const setupOperations = hasOldFiles
    ? [
        ...Array.from({ length: COLD_GROUP + 1 }, (_, group) => setupWrite(group, 'put')),
        ...Array.from({ length: FILLING_WRITES }, () => setupWrite(FILLING_GROUP, 'put', longBytes)),
        setupWrite(FILLING_GROUP, 'delete'),
      ]
    : []
  const snapshots: number[] = []
  let snapshotsTaken = 0
  const pickReadPoint = (): ReadPoint => (snapshots.length > 0 && random.chance(0.4) ? random.pick(snapshots) : 'now')
  const drawOperation = (): EngineOperation => {
    const kind = drawWeighted(random, operationKinds)
    const group = random.integer(0, HOT_GROUPS - 1)
    const columnFamily = random.pick(columnFamilies)
    if (kind === 'write') return drawWrite()
    if (kind === 'get') {
      const keys = random.chance(0.3) ? [keyOf(group, random.integer(0, KEYS_PER_GROUP - 1))] : keysOf(group)
      return { kind: 'get', at: pickReadPoint(), columnFamily, keys }
    }
    if (kind === 'scan') {
      const range = random.chance(0.5) ? {} : { start: keyOf(group, 0), end: keyOf(group + 1, 0) }
      return { kind: 'scan', at: pickReadPoint(), columnFamily, range, reverse: random.chance(0.3), limit: Infinity }
    }
    if (kind === 'snapshot') {
      const oldestSnapshot = snapshots.length > 1 ? snapshots.shift() : undefined
      if (oldestSnapshot !== undefined) return { kind: 'release', snapshot: oldestSnapshot }
      snapshotsTaken += 1
      snapshots.push(snapshotsTaken)
      return { kind: 'snapshot', snapshot: snapshotsTaken }
    }
    return { kind }
  }
  const operations = [...setupOperations, ...Array.from({ length: count - setupOperations.length }, drawOperation)]
  return { columnFamilies: columnFamilies.slice(1), operations }
}
