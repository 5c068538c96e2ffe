// Checks whether one order of the operations in a history explains all their answers; chapter 11 of the guide has the idea.
//
// Like Porcupine, it uses the algorithm of Wing and Gong with Lowe's cache, and checks each key alone, as Horn and Kroening
// describe. The problem is NP-complete. A history is hard to check if it has few distinct values and many unknown outcomes
// on one key. A workload that writes each value only once is easy to check, and finds more errors.
//
// The package's entry loads this whole folder for `createHistory`, so the folder must import little.

import { groupBy } from '#base/collections'
import { assert } from '#base/errors/assert'
import type { ModelValue, SequentialModel } from './model'
import type { ClientOperation } from './operation'
import { searchPartition, type LimitCheck, type SearchLimit } from './search'

/** The result of a linearizability check. `unknown` means that a limit ended the search. */
export type LinearizabilityVerdict = 'linearizable' | 'not-linearizable' | 'unknown'

/** The limits on the time and memory of a linearizability check. By default, only memory is limited. */
interface CheckLimits {
  /**
   * The time limit, which is divided between the partitions. The clock is read every 1,024 steps. The search does not
   * yield, so a simulated clock never ends it: use `memoryBytes` there.
   */
  readonly time?: { readonly limitMs: number; readonly monotonicMs: () => number }
  /**
   * The memory limit for a partition's visited configurations, without model states. Usage is calculated rather than
   * measured, so results are reproducible. Default 256 MiB.
   */
  readonly memoryBytes?: number
}

interface PartitionResultBase<Input, Output> {
  /** The partition's name, or empty if the model has only one partition. */
  readonly partition: string
  readonly operations: ReadonlyArray<ClientOperation<Input, Output>>
  /** An order that respects real time and explains the responses, or else the longest linearizable prefix found. */
  readonly linearization: ReadonlyArray<ClientOperation<Input, Output>>
}

export type PartitionResult<Input, Output> = PartitionResultBase<Input, Output> &
  (
    | { readonly verdict: 'linearizable' }
    | {
        readonly verdict: 'not-linearizable'
        /** The first operation whose response no order explains. */
        readonly blocked: ClientOperation<Input, Output>
      }
    | { readonly verdict: 'unknown'; readonly limit: SearchLimit }
  )

export interface LinearizabilityResult<Input, Output> {
  /** The overall verdict: `not-linearizable` if any partition is, otherwise `unknown` if any is. */
  readonly verdict: LinearizabilityVerdict
  readonly partitions: ReadonlyArray<PartitionResult<Input, Output>>
}

const DEFAULT_MEMORY_BYTES = 256 * 1024 * 1024
/**
 * Limits the work of all partitions together, in multiples of the memory limit. A search draws on this reserve only beyond
 * a small amount for each operation, so easy histories are still judged after hard ones have used it up.
 */
const PARTITIONS_IN_RESERVE = 4
/** The memory per operation that is not charged to the reserve. It holds about five configurations. */
const FREE_BYTES_PER_OPERATION = 400

/**
 * Checks a history for linearizability: whether each operation can take effect at one moment between its call and
 * return, such that the model gives the recorded responses. An operation with an unknown outcome may take effect at any
 * time after its call, or never.
 * @throws SandboxError INTERNAL if an operation returns before its call, or a position is not finite
 */
export function checkHistory<State extends ModelValue, Input, Output extends ModelValue>(
  model: SequentialModel<State, Input, Output>,
  operations: ReadonlyArray<ClientOperation<Input, Output>>,
  limits: CheckLimits = {},
): LinearizabilityResult<Input, Output> {
  operations.forEach(validateOperation)
  const partitions = [...partitionsOf(model, operations)]
  const deadlineMs = limits.time === undefined ? Infinity : limits.time.monotonicMs() + limits.time.limitMs
  const { memoryBytes = DEFAULT_MEMORY_BYTES } = limits
  let reserveBytes = PARTITIONS_IN_RESERVE * memoryBytes
  const results = partitions.map(([partition, partitionOperations], index) => {
    const freeBytes = FREE_BYTES_PER_OPERATION * partitionOperations.length
    const maxBytes = Math.min(memoryBytes, freeBytes + reserveBytes)
    const checkLimit = createLimitCheck(limits, maxBytes, deadlineMs, partitions.length - index)
    let usedBytes = freeBytes
    const { order, ...searchResult } = searchPartition(model, partitionOperations, (bytes) => {
      usedBytes = Math.max(usedBytes, bytes)
      return checkLimit(bytes)
    })
    reserveBytes = Math.max(0, reserveBytes - (usedBytes - freeBytes))
    return { partition, operations: partitionOperations, linearization: order, ...searchResult }
  })
  return { verdict: verdictOf(results), partitions: results }
}

function validateOperation(operation: ClientOperation<unknown, unknown>): void {
  const { client, calledAt } = operation
  const returnedAt = operation.outcome === 'known' ? operation.returnedAt : calledAt
  const isInOrder = Number.isFinite(calledAt) && Number.isFinite(returnedAt) && calledAt <= returnedAt
  assert(isInOrder, 'an operation returns at a finite position after its call', { client, calledAt, returnedAt })
}

function partitionsOf<Input, Output>(
  model: Pick<SequentialModel<never, Input, never>, 'partitionOf'>,
  operations: ReadonlyArray<ClientOperation<Input, Output>>,
): Map<string, Array<ClientOperation<Input, Output>>> {
  const sortedOperations = [...operations].sort((left, right) => left.calledAt - right.calledAt)
  return groupBy(sortedOperations, ({ input }) => model.partitionOf?.(input) ?? '')
}

/** Creates the limit check for one partition, which gets an equal share of the remaining time. */
function createLimitCheck(
  limits: CheckLimits,
  memoryLimitBytes: number,
  deadlineMs: number,
  partitionsLeft: number,
): LimitCheck {
  const monotonicMs = limits.time?.monotonicMs ?? (() => 0)
  const nowMs = monotonicMs()
  const partitionDeadlineMs = nowMs + Math.max(0, deadlineMs - nowMs) / partitionsLeft
  return (memoryBytes) => {
    if (memoryBytes > memoryLimitBytes) return 'memory'
    return monotonicMs() >= partitionDeadlineMs ? 'time' : undefined
  }
}

function verdictOf(results: ReadonlyArray<{ readonly verdict: LinearizabilityVerdict }>): LinearizabilityVerdict {
  if (results.some(({ verdict }) => verdict === 'not-linearizable')) return 'not-linearizable'
  return results.some(({ verdict }) => verdict === 'unknown') ? 'unknown' : 'linearizable'
}
