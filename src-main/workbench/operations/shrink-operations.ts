import { noBytes } from '../../shared/bytes'
import { batchesOf, keyOfNumber, keysIn, numberOfKey } from '../../raw-engines/operations/many-keys'
import type { DeleteMany, PutMany } from '../../raw-engines/operations/many-keys'
import type { KeyBounds } from '../../shared/model/key-range'
import type { ReadPoint, EngineOperation, OperationList } from '../../raw-engines/operations/operation'

/**
 * Finds fewer and simpler operations that still fail (ddmin, Zeller and Hildebrandt 2002).
 *
 * @param fails called one at a time
 * @param hasTime ends the search when it returns false
 */
export async function shrinkOperations(
  list: OperationList,
  fails: (list: OperationList) => Promise<boolean>,
  hasTime: () => boolean,
): Promise<{ readonly list: OperationList; readonly attempts: number }> {
  let best = list
  let attempts = 0
  const attempt = async (operations: readonly EngineOperation[]): Promise<boolean> => {
    if (!hasTime()) return false
    const candidate = { ...best, operations: withoutMissingSnapshots(operations) }
    if (candidate.operations.length === 0) return false
    attempts += 1
    if (!(await fails(candidate))) return false
    best = candidate
    return true
  }

  /** Omits halves, quarters, … and at last single items. */
  const omitFrom = async <Item>(
    items: () => readonly Item[],
    operationsWith: (left: readonly Item[]) => readonly EngineOperation[],
  ): Promise<void> => {
    for (let size = Math.ceil(items().length / 2); size >= 1 && hasTime();) {
      const before = items().length
      // The last ones first: the others do not depend on them.
      for (let end = before; end > 0; end -= size) {
        const start = Math.max(0, end - size)
        const left = items().filter((_, index) => index < start || index >= end)
        if (left.length > 0) await attempt(operationsWith(left))
      }
      if (size > 1) size = Math.ceil(size / 2)
      else if (items().length === before) break
    }
  }
  const changesOf = (index: number) => {
    const operation = best.operations[index]
    return operation?.kind === 'write' ? operation.changes : []
  }

  /** Finds the fewest keys of an operation, if more of them make no difference. */
  const omitKeys = async (index: number): Promise<void> => {
    const fewest = async (
      change: (operation: PutMany | DeleteMany, keys: number) => EngineOperation,
    ): Promise<void> => {
      const operation = best.operations[index]
      if (!isMany(operation)) return
      let [few, enough] = [0, keysIn(operation)]
      while (enough - few > 1 && hasTime()) {
        const middle = (few + enough) >> 1
        if (await attempt(best.operations.with(index, change(operation, middle)))) enough = middle
        else few = middle
      }
    }
    await fewest((operation, keys) => ({ ...operation, to: operation.from + (keys - 1) * operation.step + 1 }))
    await fewest((operation, keys) => {
      return { ...operation, from: operation.from + (keysIn(operation) - keys) * operation.step }
    })
  }

  // A slow engine leaves time for few attempts, and many operations fail without others.
  await attempt(best.operations.slice(-1))
  // Most reads change nothing.
  await attempt(best.operations.filter((each, at, { length }) => at === length - 1 || !('at' in each)))
  // Later attempts then take less time.
  while (best.operations.some(isMany) && (await attempt(best.operations.map(halved))));
  await omitFrom(
    () => best.operations,
    (operations) => operations,
  )
  await attempt(withOnePut(best.operations))
  for (let index = best.operations.length - 1; index >= 0; index -= 1) {
    await omitKeys(index)
    await omitFrom(
      () => changesOf(index),
      (changes) => best.operations.with(index, { ...(best.operations[index] as WriteOperation), changes }),
    )
    for (const simpler of simplerForms) {
      for (let changed = true; changed;) {
        changed = false
        for (const candidate of simpler(best.operations[index] as EngineOperation)) {
          changed = await attempt(best.operations.with(index, candidate))
          if (changed) break
        }
      }
    }
  }
  await attempt(best.operations.map((operation) => renamed(operation, (key) => key, 'default')))
  if (!best.operations.some(isMany)) await attempt(withPlainKeys(best.operations))
  return { list: best, attempts }
}

type WriteOperation = Extract<EngineOperation, { readonly kind: 'write' }>

const MOST_PLAIN_KEYS = 26
/** More are shorter as a single operation. */
const MOST_SINGLE_KEYS = 4
const MOST_SINGLE_BYTES = 40

/** Replaces the keys by `a`, `b`, … in the same order. */
function withPlainKeys(operations: readonly EngineOperation[]): readonly EngineOperation[] {
  const keys = new Map<string, Uint8Array>()
  const collect = (key: Uint8Array) => {
    keys.set(Buffer.from(key).toString('hex'), key)
    return key
  }
  for (const operation of operations) renamed(operation, collect)
  if (keys.size > MOST_PLAIN_KEYS) return []
  const sorted = [...keys].sort(([, left], [, right]) => Buffer.compare(left, right)).map(([hex]) => hex)
  const plainKey = (key: Uint8Array) => Uint8Array.of(0x61 + sorted.indexOf(Buffer.from(key).toString('hex')))
  return operations.map((operation) => renamed(operation, plainKey))
}

/** @param family default: the same */
function renamed(operation: EngineOperation, key: (key: Uint8Array) => Uint8Array, family?: string): EngineOperation {
  const range = ({ start, end }: KeyBounds): KeyBounds => ({ start: start && key(start), end: end && key(end) })
  const inFamily = family === undefined ? {} : { columnFamily: family }
  switch (operation.kind) {
    case 'write': {
      const changes = operation.changes.map((change) =>
        change.kind === 'delete-range'
          ? { ...change, ...inFamily, range: range(change.range) }
          : { ...change, ...inFamily, key: key(change.key) },
      )
      return { ...operation, changes }
    }
    case 'get':
      return { ...operation, ...inFamily, keys: operation.keys.map(key) }
    case 'scan':
      return { ...operation, ...inFamily, range: range(operation.range) }
    default:
      return operation
  }
}

/** Omits reads from snapshots that are not taken. */
function withoutMissingSnapshots(operations: readonly EngineOperation[]): readonly EngineOperation[] {
  const open = new Set<ReadPoint>(['now'])
  return operations.filter((operation) => {
    if (operation.kind === 'snapshot') open.add(operation.snapshot)
    if (operation.kind === 'release') return open.delete(operation.snapshot)
    return !('at' in operation) || open.has(operation.at)
  })
}

const isMany = (operation: EngineOperation | undefined): operation is PutMany | DeleteMany =>
  operation?.kind === 'put-many' || operation?.kind === 'delete-many'

/** As many keys, all written by the last `put-many`. Nothing if there is only one. */
function withOnePut(operations: readonly EngineOperation[]): readonly EngineOperation[] {
  const puts = operations.filter((operation) => operation.kind === 'put-many')
  const last = puts.at(-1)
  if (puts.length < 2 || last === undefined) return []
  const to = puts.reduce((sum, put) => sum + keysIn(put), 0)
  return operations.flatMap((operation): readonly EngineOperation[] => {
    if (operation === last) return [{ ...last, from: 0, to, step: 1 }]
    return operation.kind === 'put-many' ? [] : [operation]
  })
}

/** Half of the keys. Also those that are read, so that most of them are still there. */
function halved(operation: EngineOperation): EngineOperation {
  const half = (key: Uint8Array) => {
    const number = numberOfKey(key)
    return number === undefined ? key : keyOfNumber(number >> 1)
  }
  if (!isMany(operation)) return renamed(operation, half)
  const { from, to } = operation
  return { ...operation, from: from >> 1, to: (to + 1) >> 1 }
}

/** Each returns simpler operations to try; it is called again while one of them still fails. */
const simplerForms: ReadonlyArray<(operation: EngineOperation) => readonly EngineOperation[]> = [
  (operation) => {
    if (!isMany(operation) || keysIn(operation) > MOST_SINGLE_KEYS) return []
    if (operation.kind === 'put-many' && operation.mostBytes > MOST_SINGLE_BYTES) return []
    return [{ kind: 'write', changes: [...batchesOf(operation)].flat(), sync: false }]
  },
  (operation) => {
    if (!isMany(operation)) return []
    const { from, step, batch } = operation
    const plain = { ...operation, from: 0, to: keysIn(operation), step: 1 }
    return [...(from > 0 || step > 1 ? [plain] : []), ...(batch > 1 ? [{ ...operation, batch: 1 }] : [])]
  },
  (operation) => {
    if (operation.kind !== 'put-many' || operation.mostBytes === 0) return []
    const { leastBytes, mostBytes } = operation
    return [0, mostBytes >> 1].map((bytes) => ({
      ...operation,
      leastBytes: Math.min(leastBytes, bytes),
      mostBytes: bytes,
    }))
  },
  (operation) =>
    operation.kind === 'get' && operation.keys.length > 1
      ? operation.keys.map((_, index) => ({ ...operation, keys: operation.keys.toSpliced(index, 1) }))
      : [],
  (operation) => (operation.kind === 'write' && operation.sync ? [{ ...operation, sync: false }] : []),
  (operation) => {
    if (operation.kind !== 'write') return []
    const isLong = operation.changes.some((change) => change.kind === 'put' && change.value.length > 0)
    const changes = operation.changes.map((change) => (change.kind === 'put' ? { ...change, value: noBytes } : change))
    return isLong ? [{ ...operation, changes }] : []
  },
  (operation) => {
    if (operation.kind !== 'write') return []
    return operation.changes.flatMap((change, index) => {
      if (change.kind !== 'put' || change.value.length === 0) return []
      const shorter = [0, change.value.length >> 1].map((length) => ({
        ...change,
        value: change.value.slice(0, length),
      }))
      return shorter.map((each) => ({ ...operation, changes: operation.changes.with(index, each) }))
    })
  },
  (operation) => (operation.kind === 'scan' && operation.reverse ? [{ ...operation, reverse: false }] : []),
  (operation) => (operation.kind === 'scan' && operation.limit !== Infinity ? [{ ...operation, limit: Infinity }] : []),
]
