import { backOffMs } from '#base/back-off'
import { bytesToHex } from '#base/bytes/hex'
import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { describeLastError, isUnanswered } from '#database/client/calls/deadline'
import type { ClusterClient } from '#database/client/cluster-client'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import { LostWriteDetector } from './steps/lost-write-detector'

/** The time for retrying a batch, in multiples of the client's timeout: an attempt can spend one on a node that hangs. */
const RETRY_TIMEOUT_MULTIPLIER = 2
const INITIAL_BACK_OFF_MS = 100
const MAX_BACK_OFF_MS = 1_000
const PROBE_TIMEOUT_MS = 1_000

const MAYBE_WRITTEN_CODES: ReadonlySet<ErrorCode> = new Set(['CLIENT_OUTCOME_UNKNOWN', 'CLIENT_STILL_LOCKED'])

/** Returns whether the loss of a node may have caused an error. */
export const isNodeOutage = (thrown: unknown): thrown is SandboxError =>
  isUnanswered(thrown) || (SandboxError.is(thrown) && MAYBE_WRITTEN_CODES.has(thrown.code))

/** Lets an import continue after the loss of a node. All batches of the import share one instance. */
export class ImportRecovery {
  readonly lostWrites = new LostWriteDetector()
  /** The keys of requests that got no answer and may still arrive, in hex. */
  readonly #lateKeys = new Set<string>()
  readonly #signal: AbortSignal | undefined

  /** Creates the state for one import. `signal` prevents further attempts, but does not cancel a running one. */
  constructor(signal?: AbortSignal) {
    this.#signal = signal
  }

  /**
   * Retries work that fails because a node is lost.
   *
   * @param attempt gets the error of the previous attempt, if there was one
   * @throws SandboxError CLIENT_OUTCOME_UNKNOWN or CLIENT_STILL_LOCKED if any attempt threw it, and otherwise the last error
   */
  async retry<Result>(
    client: ClusterClient,
    attempt: (failure: SandboxError | undefined) => Promise<Result>,
  ): Promise<Result> {
    const { clock } = client
    const startedMs = clock.monotonicMs()
    const deadline = client.deadline(client.timeoutMs * RETRY_TIMEOUT_MULTIPLIER)
    const failures: SandboxError[] = []
    for (;;) {
      try {
        return await attempt(failures.at(-1))
      } catch (thrown) {
        if (!isNodeOutage(thrown)) throw thrown
        failures.push(thrown)
        const elapsedMs = clock.monotonicMs() - startedMs
        if (deadline.remainingMs <= 0 || this.#signal?.aborted === true) {
          const reason = failures.find((failure) => failure.code === 'CLIENT_STILL_LOCKED') ?? thrown
          const { code } = failures.find((failure) => MAYBE_WRITTEN_CODES.has(failure.code)) ?? thrown
          const gaveUpMessage = text('tableErrors.importGaveUp', { seconds: Math.ceil(elapsedMs / 1_000) })
          throw new SandboxError(code, [gaveUpMessage, ...describeLastError(reason)], {
            details: thrown.details,
            cause: thrown,
          })
        }
      }
      await clock.sleep(backOffMs(failures.length, INITIAL_BACK_OFF_MS, MAX_BACK_OFF_MS))
    }
  }

  /**
   * Retries an unconditional write like {@link retry}, and tracks attempts that may still arrive: a store would apply
   * them even after newer writes.
   * @throws SandboxError CLIENT_OUTCOME_UNKNOWN, before it writes, if an attempt of an earlier batch could overwrite
   * one of the rows
   */
  async retryOverwrite<Result>(
    client: ClusterClient,
    rows: ReadonlyArray<{ readonly line: number; readonly key: Uint8Array }>,
    write: (failure: SandboxError | undefined) => Promise<Result>,
  ): Promise<Result> {
    const lateKeys = this.#lateKeys
    const endangered = lateKeys.size === 0 ? undefined : rows.find(({ key }) => lateKeys.has(bytesToHex(key)))
    if (endangered !== undefined) {
      throw new SandboxError('CLIENT_OUTCOME_UNKNOWN', text('tableErrors.lateRow', { line: String(endangered.line) }))
    }
    return this.retry(client, async (failure) => {
      if (await mayStillArrive(client, failure)) for (const { key } of rows) lateKeys.add(bytesToHex(key))
      return write(failure)
    })
  }
}

/**
 * Returns whether a failed write may still reach its store. Once the store has answered or exited, the request is
 * either gone or in the Raft log, before all newer ones.
 */
async function mayStillArrive(client: ClusterClient, failure: SandboxError | undefined): Promise<boolean> {
  if (failure?.code !== 'CLIENT_OUTCOME_UNKNOWN' || errnoOf(failure.cause) === Errno.ERAFT_COMMITLOG) return false
  const { address } = SandboxError.from(failure.cause).details
  if (typeof address !== 'string') return true
  try {
    await client.inspection.node(address).nodeInfo({ timeoutMs: PROBE_TIMEOUT_MS, isNodeBack: true })
    return true
  } catch (thrown) {
    return !SandboxError.is(thrown, 'RPC_UNAVAILABLE') || thrown.details['sent'] !== false
  }
}
