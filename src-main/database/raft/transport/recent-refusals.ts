import type { Clock } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import { callRefused } from '#database/rpc/errors/grpc-status'
import type { Sentences } from '#locales/text'

/** The time after which a refusal is forgotten unless it recurs. A refused node calls again every few seconds. */
const REFUSAL_TTL_MS = 30_000
/** Unknown callers could cause any number of distinct reasons. */
const MAX_REASONS = 100

/** A stream or call that this node has refused, or that a node of another cluster has refused. */
export interface PeerRefusal {
  /** The cause of the refusal. It is the same for each attempt of a caller, unlike the error, which names the caller's port. */
  readonly reason: string
  readonly error: SandboxError
  /** The caller's node id, if the caller was refused for its protocol version. */
  readonly nodeOfOtherVersion?: number
  readonly isOtherCluster?: boolean
}

/** Creates the record of a contact with another cluster. */
export function otherClusterRefusal(reason: Sentences): PeerRefusal {
  const error = callRefused('FAILED_PRECONDITION', reason)
  return { reason: error.message, error, isOtherCluster: true }
}

/** Remembers refusals, so that a node warns once about each cause, and reports peers of another version or cluster. */
export class RecentRefusals {
  readonly #clock: Clock
  /** The latest refusal for each reason, oldest first. */
  readonly #refusalsByReason = new Map<string, PeerRefusal & { readonly atMs: number }>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** The error with which a node of another protocol version was recently refused, if any. */
  get versionMismatchError(): SandboxError | undefined {
    this.#evictOldRefusals()
    return [...this.#refusalsByReason.values()].find(({ nodeOfOtherVersion }) => nodeOfOtherVersion !== undefined)
      ?.error
  }

  /** The error of the latest recent contact with another cluster, if any. */
  get otherClusterError(): SandboxError | undefined {
    this.#evictOldRefusals()
    return [...this.#refusalsByReason.values()].findLast(({ isOtherCluster }) => isOtherCluster)?.error
  }

  /** Records a refusal, and returns whether its reason is new. */
  add(refusal: PeerRefusal): boolean {
    this.#evictOldRefusals()
    const isKnownReason = this.#refusalsByReason.delete(refusal.reason)
    this.#refusalsByReason.set(refusal.reason, { ...refusal, atMs: this.#clock.monotonicMs() })
    return !isKnownReason
  }

  /** Forgets a node's version mismatch, now that its stream has been accepted. */
  recordAccepted(nodeId: number): void {
    for (const [reason, { nodeOfOtherVersion }] of this.#refusalsByReason) {
      if (nodeOfOtherVersion === nodeId) this.#refusalsByReason.delete(reason)
    }
  }

  #evictOldRefusals(): void {
    for (const [reason, { atMs }] of this.#refusalsByReason) {
      if (this.#refusalsByReason.size < MAX_REASONS && this.#clock.monotonicMs() - atMs < REFUSAL_TTL_MS) return
      this.#refusalsByReason.delete(reason)
    }
  }
}
