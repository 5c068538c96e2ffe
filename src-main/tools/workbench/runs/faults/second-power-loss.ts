import type { EngineOperation } from '#database/raw-engines/operations/operation'
import { formatOperation } from '#database/raw-engines/operations/operation-text'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'

const numberedPut = (number: number, sync = false): EngineOperation => {
  const value = new Uint8Array(300 * number).fill(0x30 + number)
  const change = { kind: 'put', columnFamily: 'default', key: Uint8Array.of(0x61, 0x30 + number), value } as const
  return { kind: 'write', changes: [change], sync }
}

/** The alternative lists of writes that follow a recovery, before the second power loss. */
export const writesAfterRecovery: ReadonlyArray<readonly EngineOperation[]> = [
  [numberedPut(1), numberedPut(2), { kind: 'flush' }, numberedPut(3)],
  // This list has no flush, which could replace the log that the recovery has left and so hide its defects.
  [numberedPut(1), numberedPut(2, true), numberedPut(3)],
]

/** Describes the recovery, and the operations that follow it. */
export const describeWritesAfterRecovery = (operations: readonly EngineOperation[]): readonly TextValue[] => [
  text('engines.openedAgain'),
  ...operations.map((operation) => `  ${formatOperation(operation)}`),
]
