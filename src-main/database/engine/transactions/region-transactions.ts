import { encodeTransaction } from '../command/transaction-command'
import type { TimestampProvider } from '../engine'
import type { EngineContext } from '../engine-context'
import { commitModeOf } from './decide-prewrite'
import type { TransactionResponse } from './decide-transaction'
import { MemoryLocks } from './memory-locks'
import type {
  TransactionRequestOf,
  TransactionResponses,
  TransactionKind,
  TransactionRequest,
} from './transaction-request'

/** The services of a replica that {@link RegionTransactions} uses. */
export interface TransactionHost {
  readonly timestamps: Pick<TimestampProvider, 'fresh'>
  /**
   * Resolves to the term in which this replica leads.
   * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER
   */
  readonly term: (context: EngineContext) => Promise<number>
  /** Proposes an encoded request, and resolves with its response when this replica has applied it. */
  readonly propose: (context: EngineContext, command: Uint8Array) => Promise<TransactionResponse>
}

/**
 * Proposes transactional requests to a region's log; each replica decides their outcome when it applies them. For a
 * one-phase or async commit, the leader first chooses the commit timestamp.
 */
export class RegionTransactions {
  readonly locks = new MemoryLocks()
  readonly #host: TransactionHost

  constructor(host: TransactionHost) {
    this.#host = host
  }

  /**
   * Proposes a request, and returns its response once it is applied.
   * @throws SandboxError the errors of `EngineTransactions.transact`
   */
  async run<Kind extends TransactionKind>(
    context: EngineContext,
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponses[Kind]> {
    const anyRequest: TransactionRequest = request
    const response =
      anyRequest.case === 'prewrite' && commitModeOf(anyRequest.value) !== 'ordinary'
        ? await this.#commitWithTimestamp(context, anyRequest)
        : await this.#propose(context, anyRequest, { leaderTs: 0n, leaderTerm: 0 })
    return response as TransactionResponses[Kind]
  }

  async #commitWithTimestamp(
    context: EngineContext,
    request: TransactionRequestOf<'prewrite'>,
  ): Promise<TransactionResponse> {
    const { maxCommitTs } = request.value
    const leaderTerm = await this.#host.term(context)
    // Lock before fetching the timestamp, so that it is above that of every read that has already been answered.
    const memoryLock = this.locks.acquire(request.value)
    try {
      context.timer?.begin('timestamp')
      // Without a timestamp, the client commits in a second request.
      const ts = await this.#host.timestamps.fresh().catch(() => 0n)
      context.timer?.begin('engine')
      const leaderTs = maxCommitTs > 0n && ts > maxCommitTs ? 0n : ts
      if (leaderTs > 0n) memoryLock.raise(leaderTs)
      return await this.#propose(context, request, { leaderTs, leaderTerm })
    } finally {
      memoryLock.release()
    }
  }

  #propose(
    context: EngineContext,
    request: TransactionRequest,
    leader: { readonly leaderTs: bigint; readonly leaderTerm: number },
  ): Promise<TransactionResponse> {
    return this.#host.propose(context, encodeTransaction(context.regionId, context.epoch, { request, ...leader }))
  }
}
