// Shrinks a list of operations on which an engine fails. An engine can be slow and the time is limited, so the edits
// that may remove most come first. Each edit is kept if the list still fails.
//
// 1. Try the last operation alone, and then the list without its earlier reads.
// 2. Halve the keys of the bulk operations as often as possible.
// 3. Omit ever smaller groups of operations, and try to join the bulk puts into one. Try without a prefix that all keys
//    share, and with values that repeat one byte.
// 4. Simplify each operation, from the last to the first: fewer keys, fewer changes, shorter values, no options.
// 5. Move everything to the column family `default`, and rename the keys to `a`, `b` and so on.
// 6. Find the shortest keys and values that still fail.

import { compareBytes, noBytes } from '#base/bytes/bytes'
import type { KeyBounds } from '#database/model/key-range'
import {
  batchesOf,
  keyOfNumber,
  countKeys,
  numberOfKey,
  type DeleteMany,
  type PutMany,
} from '#database/raw-engines/operations/bulk-operations'
import type { ReadPoint, EngineOperation, OperationList } from '#database/raw-engines/operations/operation'
import { Shrinker } from '#tools/simulation/common/shrinker'
import { isOneRepeatedByte } from './format-answers'
import { abbreviateBatches, resizeBatch, resizeValues, shrinkSize, simplerBulkOptions } from './shrink-sizes'

/**
 * Finds fewer and simpler operations that still fail.
 * @param fails tests a candidate; its calls never overlap
 * @param hasTime is called after each attempt, and ends the search by returning false
 */
export async function shrinkOperations(
  list: OperationList,
  fails: (list: OperationList) => Promise<boolean>,
  hasTime: () => boolean,
): Promise<{ readonly list: OperationList; readonly attempts: number }> {
  let isOver = false
  const shrinker = new Shrinker<Operations>(list.operations, {
    attempt: async (operations) => ((await fails({ ...list, operations })) ? operations : undefined),
    isOver: () => isOver,
    onProgress: () => {
      isOver = !hasTime()
    },
  })
  const tryEdit = (edit: (best: Operations) => Operations) => shrinker.apply([(best) => runnableOperations(edit(best))])

  // A slow engine leaves time for few attempts, and the last operation often fails on its own.
  await tryEdit((best) => best.slice(-1))
  // Drop the earlier reads (the operations with a read point), because few of them affect the engine.
  await tryEdit((best) => best.filter((operation, index) => index === best.length - 1 || !('at' in operation)))
  // Reduce the keys early, so that later attempts take less time.
  const hasManyKeys = () => shrinker.best.some((operation) => isBulkOperation(operation) && countKeys(operation) > 1)
  while (hasManyKeys() && (await tryEdit((best) => best.map(halveKeys))));
  await shrinker.omit(
    (best) => best,
    (best, omittedItems) => runnableOperations(best.filter((operation) => !omittedItems.has(operation))),
  )
  await tryEdit(mergeBulkPuts)
  await shrinker.apply([withoutSharedPrefix, withRepeatedValues])
  await abbreviateBatches(shrinker)
  await shrinkSize(shrinker, resizeBatch)
  for (let index = shrinker.best.length - 1; index >= 0 && !shrinker.isOver; index -= 1) await simplify(shrinker, index)
  await tryEdit((best) => best.map((operation) => mapKeys(operation, (key) => key, 'default')))
  if (!shrinker.best.some(isBulkOperation)) await tryEdit(withPlainKeys)
  await shrinkSize(shrinker, (operation, limit) => mapKeys(operation, (key) => key.subarray(0, limit(key.length))))
  await shrinkSize(shrinker, resizeValues)
  return { list: { ...list, operations: shrinker.best }, attempts: shrinker.attempts }
}

type Operations = readonly EngineOperation[]

async function simplify(shrinker: Shrinker<Operations>, index: number): Promise<void> {
  const currentOperation = () => shrinker.best[index] as EngineOperation
  const tryReplacements = (alternatives: Operations) =>
    shrinker.applyFirst(alternatives.map((each) => (best) => best.with(index, each)))

  for (const withKeys of [withFirstKeys, withLastKeys]) {
    const operation = currentOperation()
    if (!isBulkOperation(operation)) break
    // This binary search assumes that a list which fails also fails with more keys.
    for (let passingCount = 0, failingCount = countKeys(operation); failingCount - passingCount > 1;) {
      const middleCount = (passingCount + failingCount) >> 1
      if (await tryReplacements([withKeys(operation, middleCount)])) failingCount = middleCount
      else passingCount = middleCount
    }
  }
  const write = currentOperation()
  if (write.kind === 'write') {
    const changesOf = (best: Operations) => (best[index] as WriteOperation).changes
    await shrinker.omit(
      changesOf,
      (best, omittedItems) => {
        const changes = changesOf(best).filter((each) => !omittedItems.has(each))
        return changes.length === 0 ? undefined : best.with(index, { ...write, changes })
      },
      1 / MAX_BATCH_PARTS,
    )
    // A batch that is still long needs its length, so find the threshold by omitting ever fewer changes at one place.
    const { length } = changesOf(shrinker.best)
    for (let count = length > MAX_BATCH_PARTS ? 2 ** Math.floor(Math.log2(length / 4)) : 0; count > 0; count >>= 1) {
      await tryReplacements([{ ...write, changes: changesOf(shrinker.best).toSpliced(1, count) }])
    }
  }
  for (const simplifier of simplifiers) while (await tryReplacements(simplifier(currentOperation())));
}

const withFirstKeys = (operation: PutMany | DeleteMany, keyCount: number): EngineOperation => {
  return { ...operation, to: operation.from + (keyCount - 1) * operation.step + 1 }
}
const withLastKeys = (operation: PutMany | DeleteMany, keyCount: number): EngineOperation => {
  return { ...operation, from: operation.from + (countKeys(operation) - keyCount) * operation.step }
}

type WriteOperation = Extract<EngineOperation, { readonly kind: 'write' }>

/** The number of parts into which a batch is divided at most. Trying thousands of changes one by one takes too long. */
const MAX_BATCH_PARTS = 32
const MAX_PLAIN_KEYS = 26
/** A bulk operation with up to this many keys is expanded to a plain write. With more, the bulk form is shorter. */
const MAX_EXPANDED_KEYS = 4
const MAX_EXPANDED_VALUE_BYTES = 40

/** Replaces the keys with `a`, `b`, … in the same order. Returns an empty list if there are more than 26 keys. */
function withPlainKeys(operations: readonly EngineOperation[]): readonly EngineOperation[] {
  const keysByHex = new Map<string, Uint8Array>()
  const collect = (key: Uint8Array) => {
    keysByHex.set(Buffer.from(key).toString('hex'), key)
    return key
  }
  for (const operation of operations) mapKeys(operation, collect)
  if (keysByHex.size > MAX_PLAIN_KEYS) return []
  const sortedHexKeys = [...keysByHex].sort(([, left], [, right]) => Buffer.compare(left, right)).map(([hex]) => hex)
  const plainKey = (key: Uint8Array) => Uint8Array.of(0x61 + sortedHexKeys.indexOf(Buffer.from(key).toString('hex')))
  return operations.map((operation) => mapKeys(operation, plainKey))
}

/** Removes the bytes with which all keys begin. Returns undefined if there are none. */
function withoutSharedPrefix(operations: Operations): Operations | undefined {
  // The numbered keys of bulk operations cannot follow.
  if (operations.some((operation) => 'batch' in operation)) return undefined
  const keys: Uint8Array[] = []
  for (const operation of operations) mapKeys(operation, (key) => keys[keys.push(key) - 1] as Uint8Array)
  const [first = noBytes] = keys
  const length = first.findIndex((byte, at) => keys.some((key) => key[at] !== byte || key.length === at + 1))
  return length > 0 ? operations.map((operation) => mapKeys(operation, (key) => key.subarray(length))) : undefined
}

/** Lets each value repeat one letter, which is short as text. Returns undefined if that changes nothing. */
function withRepeatedValues(operations: Operations): Operations | undefined {
  let count = 0
  const plain = (value: Uint8Array) =>
    isOneRepeatedByte(value) ? value : new Uint8Array(value.length).fill(0x61 + (count++ % 26))
  const changed = operations.map((operation) => {
    if (operation.kind !== 'write') return operation
    return {
      ...operation,
      changes: operation.changes.map((each) => ('value' in each ? { ...each, value: plain(each.value) } : each)),
    }
  })
  return count > 0 ? changed : undefined
}

/** Maps the keys of a write, get or scan, and moves it to `family` if one is given. */
function mapKeys(operation: EngineOperation, key: (key: Uint8Array) => Uint8Array, family?: string): EngineOperation {
  const mapRange = (range: KeyBounds): KeyBounds => {
    const start = range.start && key(range.start)
    const end = range.end && key(range.end)
    // Halved numbers can change their order as text, and every engine would fail on a reversed range.
    return start && end && compareBytes(start, end) > 0 ? { start: end, end: start } : { start, end }
  }
  const familyOverride = family === undefined ? {} : { columnFamily: family }
  switch (operation.kind) {
    case 'write': {
      const changes = operation.changes.map((change) =>
        change.kind === 'delete-range'
          ? { ...change, ...familyOverride, range: mapRange(change.range) }
          : { ...change, ...familyOverride, key: key(change.key) },
      )
      return { ...operation, changes }
    }
    case 'get':
      return { ...operation, ...familyOverride, keys: operation.keys.map(key) }
    case 'scan':
      return { ...operation, ...familyOverride, range: mapRange(operation.range) }
    default:
      return operation
  }
}

/** Removes the reads and releases of snapshots that are not open. Returns undefined if no operation is left. */
function runnableOperations(operations: Operations): Operations | undefined {
  const openReadPoints = new Set<ReadPoint>(['now'])
  const remainingOperations = operations.filter((operation) => {
    if (operation.kind === 'snapshot') openReadPoints.add(operation.snapshot)
    if (operation.kind === 'release') return openReadPoints.delete(operation.snapshot)
    return !('at' in operation) || openReadPoints.has(operation.at)
  })
  return remainingOperations.length === 0 ? undefined : remainingOperations
}

const isBulkOperation = (operation: EngineOperation | undefined): operation is PutMany | DeleteMany =>
  operation?.kind === 'put-many' || operation?.kind === 'delete-many'

/** Merges all `put-many` operations into the last, keeping the key count. Returns `[]` if there are fewer than two. */
function mergeBulkPuts(operations: readonly EngineOperation[]): readonly EngineOperation[] {
  const puts = operations.filter((operation) => operation.kind === 'put-many')
  const lastPut = puts.at(-1)
  if (puts.length < 2 || lastPut === undefined) return []
  const to = puts.reduce((sum, put) => sum + countKeys(put), 0)
  return operations.flatMap((operation): readonly EngineOperation[] => {
    if (operation === lastPut) return [{ ...lastPut, from: 0, to, step: 1 }]
    return operation.kind === 'put-many' ? [] : [operation]
  })
}

/** Divides an operation's key numbers by two. Reads are scaled too, so that most of their keys still exist. */
function halveKeys(operation: EngineOperation): EngineOperation {
  const halveKey = (key: Uint8Array) => {
    const number = numberOfKey(key)
    return number === undefined ? key : keyOfNumber(number >> 1)
  }
  if (!isBulkOperation(operation)) return mapKeys(operation, halveKey)
  const { from, to } = operation
  return { ...operation, from: from >> 1, to: (to + 1) >> 1 }
}

/** The simplification rules. Each returns candidates for an operation, and is applied again while one of them still fails. */
const simplifiers: ReadonlyArray<(operation: EngineOperation) => readonly EngineOperation[]> = [
  (operation) => {
    if (!isBulkOperation(operation) || countKeys(operation) > MAX_EXPANDED_KEYS) return []
    if (operation.kind === 'put-many' && operation.maxBytes > MAX_EXPANDED_VALUE_BYTES) return []
    return [{ kind: 'write', changes: [...batchesOf(operation)].flat(), sync: operation.sync ?? false }]
  },
  simplerBulkOptions,
  (operation) => {
    if (!isBulkOperation(operation)) return []
    const { from, step, batch } = operation
    const renumberedOperation = { ...operation, from: 0, to: countKeys(operation), step: 1 }
    return [...(from > 0 || step > 1 ? [renumberedOperation] : []), ...(batch > 1 ? [{ ...operation, batch: 1 }] : [])]
  },
  (operation) => {
    if (operation.kind !== 'put-many' || operation.maxBytes === 0) return []
    const { minBytes, maxBytes } = operation
    return [0, maxBytes >> 1].map((bytes) => ({
      ...operation,
      minBytes: Math.min(minBytes, bytes),
      maxBytes: bytes,
    }))
  },
  (operation) =>
    operation.kind === 'get' && operation.keys.length > 1
      ? operation.keys.map((_, index) => ({ ...operation, keys: operation.keys.toSpliced(index, 1) }))
      : [],
  (operation) => (operation.kind === 'write' && operation.sync ? [{ ...operation, sync: false }] : []),
  (operation) => {
    if (operation.kind !== 'write') return []
    const hasValues = operation.changes.some((change) => change.kind === 'put' && change.value.length > 0)
    const changes = operation.changes.map((change) => (change.kind === 'put' ? { ...change, value: noBytes } : change))
    return hasValues ? [{ ...operation, changes }] : []
  },
  (operation) => {
    if (operation.kind !== 'write' || operation.changes.length > MAX_BATCH_PARTS) return []
    return operation.changes.flatMap((change, index) => {
      if (change.kind !== 'put' || change.value.length === 0) return []
      const shorterChanges = [0, change.value.length >> 1].map((length) => ({
        ...change,
        value: change.value.slice(0, length),
      }))
      return shorterChanges.map((each) => ({ ...operation, changes: operation.changes.with(index, each) }))
    })
  },
  (operation) => (operation.kind === 'scan' && operation.compacting ? [{ ...operation, compacting: false }] : []),
  (operation) => (operation.kind === 'scan' && operation.reverse ? [{ ...operation, reverse: false }] : []),
  (operation) => (operation.kind === 'scan' && operation.limit !== Infinity ? [{ ...operation, limit: Infinity }] : []),
]
