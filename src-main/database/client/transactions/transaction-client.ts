import { endOfPrefix } from '#base/bytes/bytes'
import { endsWithin } from '#base/env/ends-within'
import { SandboxError } from '#base/errors/sandbox-error'
import type { LockInfo } from '#proto/dingodb/store_pb'
import { RetryBackOff } from '../calls/back-off'
import type { OperationOptions } from '../calls/deadline'
import { DEFAULT_TIMEOUT_MS, type ClientCore } from '../client-core'
import type { TransactionalReads } from '../transactional-reads'
import { LockResolver } from './lock-resolver'
import { RELEASE_TIMEOUT_MS, Transaction, type TransactionOptions } from './transaction'
import { newTimestamp } from './transaction-calls'

/**
 * The number of timestamps that `begin` allocates; it uses the last. DingoDB commits other clients' transactions just
 * above a timestamp that they have used, and a rollback would erase such a commit at this client's start timestamp.
 */
const TIMESTAMPS_PER_BEGIN = 16n
/**
 * The lock TTL in `run`. If the program is killed, its locks must expire well within the time limit of the next
 * command. Losing them early does no harm, because the work then runs again.
 */
const RUN_LOCK_TTL_MS = DEFAULT_TIMEOUT_MS / 2
/** The key ranges that can have transactions: namespace `t` for DingoDB's SQL layer, and `x` for other clients. */
const transactionalRanges = ['t', 'x'].map((name) => {
  const start = new TextEncoder().encode(name)
  return { start, end: endOfPrefix(start) ?? start }
})

/** Runs Percolator transactions over rows in any regions. Keys include the namespace byte `t` or `x`. */
export class TransactionClient {
  readonly #core: ClientCore
  readonly #resolver: LockResolver
  readonly #reads: TransactionalReads

  constructor(core: ClientCore, reads: TransactionalReads) {
    this.#core = core
    this.#reads = reads
    this.#resolver = new LockResolver(core, reads)
  }

  /**
   * Begins a transaction, which the caller must commit or roll back.
   * @throws SandboxError as `KvClient`
   */
  async begin(options: TransactionOptions = {}): Promise<Transaction> {
    const startTs = await newTimestamp(this.#core, this.#core.deadline(options), TIMESTAMPS_PER_BEGIN)
    return new Transaction(this.#core, this.#resolver, startTs, options)
  }

  /**
   * Resolves the locks of transactions that began up to a timestamp, rolling back those whose client is gone.
   * @returns the timestamp up to which no lock is left, which is below the oldest transaction that still runs
   */
  async resolveLocks(maxStartTs: bigint, options: OperationOptions = {}): Promise<bigint> {
    let resolvedTs = maxStartTs
    for (const range of transactionalRanges) {
      for await (const lock of this.#reads.locks(range, options)) {
        if (lock.lockTs > resolvedTs) continue
        // Passing the transaction's own start timestamp avoids pushing its commit timestamp.
        const outcome = await this.#resolver.resolve([lock], lock.lockTs, this.#core.deadline(options))
        if (outcome !== 'gone') resolvedTs = lock.lockTs - 1n
      }
    }
    return resolvedTs
  }

  /**
   * Forces the transaction of these locks to end, even if it looks alive, and removes them. It is rolled back unless it
   * has committed.
   * @returns the commit timestamp, or 0 if the transaction was rolled back
   */
  forceResolve(locks: readonly [LockInfo, ...LockInfo[]], options: OperationOptions = {}): Promise<bigint> {
    return this.#resolver.forceResolve(locks, this.#core.deadline(options))
  }

  /**
   * Runs work in a transaction and commits it. If it conflicts with another one, the work runs again in a new transaction.
   *
   * @throws SandboxError as `Transaction.commit`; CLIENT_CONFLICT only at the end of the time limit
   */
  async run<Result>(
    work: (transaction: Transaction) => Promise<Result>,
    options: TransactionOptions = {},
  ): Promise<Result> {
    const deadline = this.#core.deadline(options)
    const backOff = new RetryBackOff(deadline, this.#core.random)
    for (;;) {
      const transaction = await this.begin({ lockLifeMs: RUN_LOCK_TTL_MS, ...options, ...deadline.callOptions() })
      try {
        const result = await work(transaction)
        await transaction.commit()
        return result
      } catch (thrown) {
        await transaction.rollback()
        // Wait for the locks to be released, because the caller may close the client next.
        await endsWithin(this.#core.clock, RELEASE_TIMEOUT_MS, transaction.finished)
        if (!SandboxError.is(thrown, 'CLIENT_CONFLICT')) throw thrown
        await backOff.pause(() => thrown)
      }
    }
  }
}
