// The program splits a batch that is above an engine's limit. A fault can come between the parts, and the engine is not to
// blame for that. So in runs with faults, each part is a write of its own in the list of operations.

import { rangeContains } from '#database/model/key-range'
import { hasBatchLimit, splitBatch } from '#database/raw-engines/batch-limits'
import { entriesOf } from '#database/raw-engines/memory/sorted-tree'
import { batchesOf, countKeys } from '#database/raw-engines/operations/bulk-operations'
import type { EngineOperation, OperationList } from '#database/raw-engines/operations/operation'
import type { RawEngineSupport } from '#database/raw-engines/raw-engine'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/tools/workbench-text'
import { ModelEngine } from '../operations/model'
import { searchForFailure } from './search'

/**
 * Searches like {@link searchForFailure}, but only with writes that reach the engine in one call. `run.attempt` gets each
 * `put-many` and `delete-many` expanded into one batch with all its keys. A saved failure keeps them as one short line.
 */
export const searchAtomicBatches: typeof searchForFailure = (context, run) => {
  const { supports } = context.engine
  const split = (list: OperationList) => (hasBatchLimit(supports.limits) ? withSplitWrites(list, supports) : list)
  return searchForFailure(context, {
    ...run,
    generate: (random, seed) => split(run.generate(random, seed)),
    refuses: (list) => {
      if (list.operations.some((each) => 'batch' in each && countKeys(each) > each.batch))
        return text('engines.severalBatches')
      const fits = split(list).operations.length === list.operations.length
      return fits ? run.refuses?.(withPlainWrites(list)) : text('engines.aboveBatchLimit')
    },
    attempt: (list, seed) => run.attempt(withPlainWrites(list), seed),
  })
}

const toPlainWrite = (operation: EngineOperation): EngineOperation =>
  'batch' in operation
    ? { kind: 'write', changes: [...batchesOf(operation)].flat(), sync: operation.sync ?? false }
    : operation

const withPlainWrites = (list: OperationList): OperationList => ({
  ...list,
  operations: list.operations.map(toPlainWrite),
})

function withSplitWrites(list: OperationList, { limits, nativeDeleteRange }: RawEngineSupport): OperationList {
  // This model tracks every key that may exist. It ignores deletes, because a fault can undo them.
  const keyModel = new ModelEngine()
  const operations = list.operations.flatMap((original): EngineOperation[] => {
    const operation = toPlainWrite(original)
    if (operation.kind !== 'write') return [operation]
    const parts = splitBatch(
      nativeDeleteRange ? operation.changes : expandRangeDeletes(operation.changes, keyModel),
      limits,
    )
    keyModel.apply(operation.changes.filter(({ kind }) => kind === 'put'))
    return parts.length === 1 ? [original] : parts.map((changes) => ({ ...operation, changes }))
  })
  return { ...list, operations }
}

/** Returns the longest batch that an engine without `nativeDeleteRange` can get for these changes. */
function expandRangeDeletes(changes: readonly RawWriteOperation[], written: ModelEngine): readonly RawWriteOperation[] {
  return changes.flatMap((change, index): RawWriteOperation[] => {
    if (change.kind !== 'delete-range') return [change]
    const { columnFamily, range } = change
    const earlierPuts = changes
      .slice(0, index)
      .filter((each) => each.kind === 'put')
      .filter((put) => put.columnFamily === columnFamily && rangeContains(range, put.key))
    const storedEntries = entriesOf(written.state().get(columnFamily), range, false)
    return [...storedEntries, ...earlierPuts].map(({ key }) => ({ kind: 'delete', columnFamily, key }))
  })
}
