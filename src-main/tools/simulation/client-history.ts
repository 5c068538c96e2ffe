import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { checkHistory } from './linearizability/check'
import { HistoryRecorder } from './linearizability/history-recorder'
import {
  keyValueModel,
  formatKeyValueOperation,
  type KeyValueInput,
  type KeyValueOutput,
} from './linearizability/models/key-value'
import type { ClientOperation } from './linearizability/operation'

/** The memory limit for checking one key. It is enough for every history of a simulation. */
const MEMORY_LIMIT_BYTES = 64 * 1024 * 1024

/** The reason why a history is not linearizable, or could not be checked. */
export interface HistoryViolation {
  readonly text: Text
  /** The operation as the model describes it, such as `get("people/ada") → nothing`. */
  readonly operation?: string
  /** The operation whose result no order explains, or undefined if the check ran out of memory. */
  readonly blocked?: KeyValueOperation
  /** The last write of the same key that was confirmed before the `blocked` operation was called. */
  readonly lastWrite?: KeyValueOperation & { readonly outcome: 'known' }
}

export type KeyValueOperation = ClientOperation<KeyValueInput, KeyValueOutput>

/** The history of client requests and responses. An operation without a response may take effect at any time. */
export class ClientHistory extends HistoryRecorder<KeyValueInput, KeyValueOutput> {
  /** Checks the history, together with `extraOperations`, for linearizability. Returns the violation if there is one. */
  findViolation(extraOperations: readonly KeyValueOperation[] = []): HistoryViolation | undefined {
    const operations = [...this.history(), ...extraOperations]
    const { verdict, partitions } = checkHistory(keyValueModel, operations, { memoryBytes: MEMORY_LIMIT_BYTES })
    if (verdict === 'linearizable') return undefined
    for (const partition of partitions) {
      if (partition.verdict !== 'not-linearizable') continue
      const { blocked } = partition
      const operation = formatKeyValueOperation(blocked)
      const lastWrite = partition.operations.reduce<HistoryViolation['lastWrite']>((latestWrite, each) => {
        const isEarlierWrite = each.outcome === 'known' && each.returnedAt < blocked.calledAt && hasWritten(each)
        return isEarlierWrite && each.returnedAt > (latestWrite?.returnedAt ?? 0) ? each : latestWrite
      }, undefined)
      const message = text('violations.noOrder', { client: blocked.client, operation })
      return { text: message, operation, blocked, ...(lastWrite && { lastWrite }) }
    }
    const undecidedPartition = partitions.find((partition) => partition.verdict === 'unknown')
    return undecidedPartition && { text: text('violations.tooLong', { key: undecidedPartition.partition }) }
  }
}

const hasWritten = ({ input, output }: KeyValueOperation & { readonly outcome: 'known' }): boolean =>
  input.kind !== 'get' && output !== false
