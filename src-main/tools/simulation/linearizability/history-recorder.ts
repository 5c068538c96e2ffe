import { assert } from '#base/errors/assert'
import type { ClientOperation } from './operation'

/**
 * Records the calls and returns of client operations. Positions are sequence numbers, not times: simulated events often
 * share a timestamp, which would make their operations concurrent.
 */
export class HistoryRecorder<Input, Output> {
  private lastPosition = 0
  /** The recorded operations. A discarded one is undefined. */
  private readonly operations: Array<ClientOperation<Input, Output> | undefined> = []

  /** Reserves the next position, for an operation that is not recorded here. */
  nextPosition(): number {
    this.lastPosition += 1
    return this.lastPosition
  }

  /** Records the call of an operation, and returns the operation's number. */
  call(client: string, input: Input): number {
    this.lastPosition += 1
    this.operations.push({ outcome: 'unknown', client, input, calledAt: this.lastPosition })
    return this.operations.length - 1
  }

  /**
   * Records the return of an operation, and returns its position.
   * @throws SandboxError INTERNAL if the operation has already ended
   */
  return(operation: number, output: Output): number {
    const { client, input, calledAt } = this.requirePending(operation)
    this.lastPosition += 1
    this.operations[operation] = { outcome: 'known', client, input, calledAt, output, returnedAt: this.lastPosition }
    return this.lastPosition
  }

  /**
   * Forgets an operation that certainly had no effect and read nothing.
   * @throws SandboxError INTERNAL if the operation has already ended
   */
  discard(operation: number): void {
    this.requirePending(operation)
    this.operations[operation] = undefined
  }

  /** Returns the operations in the order of their calls. */
  history(): Array<ClientOperation<Input, Output>> {
    return this.operations.filter((operation) => operation !== undefined)
  }

  private requirePending(operationNumber: number): ClientOperation<Input, Output> {
    const operation = this.operations[operationNumber]
    assert(operation?.outcome === 'unknown', 'an operation ends once, after its call', { operation: operationNumber })
    return operation
  }
}
