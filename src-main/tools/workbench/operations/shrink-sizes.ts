// Many defects begin at a threshold, such as 129 operations in a batch. Omitting items one by one would need thousands of
// attempts to find it, so these steps use binary search. They assume that a list which fails also fails with larger sizes.

import { countKeys } from '#database/raw-engines/operations/bulk-operations'
import type { EngineOperation } from '#database/raw-engines/operations/operation'
import type { Shrinker } from '#tools/simulation/common/shrinker'

type Operations = readonly EngineOperation[]
/** Returns an operation in which `limit` has replaced each size of one kind. */
type Resize = (operation: EngineOperation, limit: (size: number) => number) => EngineOperation

/** The size up to which the other steps of shrinking are quick enough. */
const SMALL_SIZE = 12

/** Finds the lowest limit for one kind of size with which the list still fails. */
export async function shrinkSize(shrinker: Shrinker<Operations>, resize: Resize): Promise<void> {
  let failingSize = 0
  for (const operation of shrinker.best) resize(operation, (size) => (failingSize = Math.max(failingSize, size)))
  const failsWith = (max: number) =>
    shrinker.apply([(best) => best.map((operation) => resize(operation, (size) => Math.min(size, max)))])
  if (failingSize <= SMALL_SIZE || (await failsWith(SMALL_SIZE))) return
  for (let passingSize = SMALL_SIZE; failingSize - passingSize > 1;) {
    // The geometric mean tries small sizes first, whose attempts are quicker.
    const size = Math.ceil(Math.sqrt(passingSize * failingSize))
    if (await failsWith(size)) failingSize = size
    else passingSize = size
  }
}

/** Resizes batches, and gets of several keys. */
export const resizeBatch: Resize = (operation, limit) => {
  // Both ends stay, because they show that a batch was applied in part.
  const withoutMiddle = <Item>(items: readonly Item[]) =>
    items.toSpliced(limit(items.length) >> 1, items.length - limit(items.length))
  if (operation.kind === 'get') return { ...operation, keys: withoutMiddle(operation.keys) }
  return operation.kind === 'write' ? { ...operation, changes: withoutMiddle(operation.changes) } : operation
}

/** Resizes the values of puts. */
export const resizeValues: Resize = (operation, limit) => {
  if (operation.kind === 'put-many')
    return { ...operation, minBytes: limit(operation.minBytes), maxBytes: limit(operation.maxBytes) }
  if (operation.kind !== 'write') return operation
  const changes = operation.changes.map((change) =>
    change.kind === 'put' ? { ...change, value: change.value.subarray(0, limit(change.value.length)) } : change,
  )
  return { ...operation, changes }
}

/** Tries to replace each long batch with a `put-many` of the same size, which is one short line. */
export async function abbreviateBatches(shrinker: Shrinker<Operations>): Promise<void> {
  for (const [index, operation] of shrinker.best.entries()) {
    if (operation.kind !== 'write' || operation.changes.length <= SMALL_SIZE) continue
    const { changes, sync } = operation
    const batch = changes.length
    const bytes = Math.ceil(changes.reduce((sum, each) => sum + ('value' in each ? each.value.length : 0), 0) / batch)
    const numbers = { from: 0, to: batch, step: 1, batch, minBytes: bytes, maxBytes: bytes, seed: 0 }
    const families = [...new Set(changes.map(({ columnFamily }) => columnFamily))]
    await shrinker.applyFirst(
      families.map((columnFamily) => (best) => best.with(index, { kind: 'put-many', columnFamily, ...numbers, sync })),
    )
  }
}

/** Returns simpler forms of a bulk operation: without its sync, and with a batch size that is not above its keys. */
export function simplerBulkOptions(operation: EngineOperation): Operations {
  if (!('batch' in operation)) return []
  const batch = Math.max(1, countKeys(operation))
  if (operation.batch > batch) return [{ ...operation, batch }]
  return operation.sync === true ? [{ ...operation, sync: false }] : []
}
