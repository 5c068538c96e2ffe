import type { EngineOperation, OperationList } from '#database/raw-engines/operations/operation'
import type { RawEngineSupport } from '#database/raw-engines/raw-engine'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { hasStep } from '../common/tested-steps'
import type { TestedEngineView } from '../run-events'

type Support = Pick<RawEngineSupport, 'survivesProcessDeath'>

const syncOperation: EngineOperation = { kind: 'write', changes: [], sync: true }

/** Replaces each `kill` with a `reopen`, if the engine does not promise that anything survives it. */
export const withoutKills = (list: OperationList, engine: TestedEngineView): OperationList =>
  hasStep(engine, 'durable') || engine.declared.survivesProcessDeath === true
    ? list
    : { ...list, operations: list.operations.map((each) => (each.kind === 'kill' ? { kind: 'reopen' } : each)) }

/** Adds a sync before each `kill`, if the engine may otherwise lose writes. */
export function withSyncedKills(list: OperationList, { survivesProcessDeath }: Support): OperationList {
  if (survivesProcessDeath) return list
  return {
    ...list,
    operations: list.operations.flatMap((each) => (each.kind === 'kill' ? [syncOperation, each] : [each])),
  }
}

/** Returns an explanation if the list kills the engine after writes that it may lose, which makes the correct answers unknown. */
export function describeUnsyncedKill(
  { operations }: OperationList,
  { survivesProcessDeath }: Support,
): Text | undefined {
  if (survivesProcessDeath) return undefined
  let isSynced = true
  for (const operation of operations) {
    if (operation.kind === 'kill' && !isSynced) return text('engines.unsyncedKill')
    if (operation.kind === 'write') isSynced = operation.sync
    else if (operation.kind === 'put-many' || operation.kind === 'delete-many') isSynced = operation.sync ?? false
    else if (operation.kind === 'flush' || operation.kind === 'reopen') isSynced = true
  }
  return undefined
}
