// The slowest and the failed requests of a store.
//
// A store queues no request behind a lock or an election. It answers at once, and the client asks again. Each of these
// attempts is quick, although the client waits for seconds. So attempts of the same request are joined into one entry,
// and the time between them counts as the wait for the lock or the leader. This program's own client looks for a leader
// without sending its request, and reports that time in a header.
//
// A follower never learns what became of a request that it has redirected. If the leader that it named is alive, the
// client was served there, and its next attempt is a new request. So only redirects to a silent leader are joined.

import { copyBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { Clock } from '#base/env/time/clock'
import { SandboxError } from '#base/errors/sandbox-error'
import { MAX_SAMPLED_KEY_LENGTH } from '#database/model/key-range'
import type { CallContext } from '#database/rpc/call'
import { dingoErrorHints, errnoOf } from '#database/rpc/errors/dingo-error'
import { keyCountOf, type RequestKeys } from '#database/rpc/messages/request-keys'
import { outcomeOfResponse } from '#database/rpc/messages/request-outcome'
import { SlowestList } from '#database/tracing/common/slowest-list'
import { waitKinds, type RequestOutcome, type Waits } from '#database/tracing/common/waits'
import { Errno } from '#proto/dingodb/error_pb'
import type { Context } from '#proto/dingodb/store_pb'
import { MAX_RETRY_GAP_MS } from '../service/lock-waits'

/** The maximum number of requests whose next attempt is expected. */
const MAX_RETRIED = 200

/** The silence of a leader that no election follows. It is longer than the time between two heartbeats. */
const NORMAL_SILENCE_MS = 1_000

/** The duration from which a scan for locks is kept. Collectors and this program's screens send them all the time. */
const MIN_LOCK_SCAN_MS = 100

/** One call to a store that has ended. Its times are on the monotonic clock. */
export interface Attempt {
  readonly method: string
  readonly request: RequestKeys & { readonly context?: Context | undefined; readonly startTs?: bigint }
  readonly rpc: Pick<CallContext, 'aborted' | 'peer' | 'userAgent' | 'leaderWaitMs'>
  readonly firstKeyOf: (request: Attempt['request']) => Uint8Array | undefined
  /** The response, or undefined if the call has failed with `thrown`. */
  readonly response: object | undefined
  readonly thrown: unknown
  readonly arrivedMs: number
  readonly endedMs: number
  readonly waits: Waits
}

/** A request that a store has kept, with all its attempts there. */
export interface KeptRequest {
  readonly method: string
  readonly regionId: number
  /** The first key, or the start of the range. A long key is cut. */
  readonly key: Uint8Array | undefined
  readonly keyCount: number
  readonly client: string | undefined
  readonly userAgent: string | undefined
  /** The wall time of the last answer. */
  readonly endedAtMs: number
  readonly attempts: number
  readonly waits: Waits
  readonly outcome: RequestOutcome
  readonly error: SandboxError | undefined
}

/** A request whose client will probably ask again. */
interface Retried extends Pick<KeptRequest, 'attempts' | 'waits'> {
  readonly waitsFor: 'leader' | 'lock'
  /** The leader that the last answer has named, if any. */
  readonly redirectedTo: number | undefined
  readonly endedMs: number
  /** Its entry among the failed requests, which the next attempt replaces. */
  readonly kept: KeptRequest | undefined
}

/** Keeps the slowest served and the slowest failed requests of a store; {@link SlowestList} has the limits. */
export class SlowRequests {
  readonly #clock: Pick<Clock, 'wallTimeMs' | 'monotonicMs'>
  readonly #heardAtMs: (storeId: number) => number
  readonly #served = new SlowestList<KeptRequest>()
  readonly #failed = new SlowestList<KeptRequest>()
  /** The requests by {@link identityOf}, least recently tried first. */
  readonly #retried = new Map<string, Retried>()

  /** @param heardAtMs returns the monotonic time of the last Raft message from another store */
  constructor(
    clock: Pick<Clock, 'wallTimeMs' | 'monotonicMs'>,
    heardAtMs: (storeId: number) => number = () => -Infinity,
  ) {
    this.#clock = clock
    this.#heardAtMs = heardAtMs
  }

  /** Returns the kept requests of the last hour. */
  list(): readonly KeptRequest[] {
    const nowMs = this.#clock.monotonicMs()
    return [...this.#served.list(nowMs), ...this.#failed.list(nowMs)]
  }

  /**
   * Call it at the end of every request. Most need only a few comparisons.
   * @returns the ms for which a request that is now served has waited before this attempt, otherwise 0
   */
  record(attempt: Attempt): number {
    const { request, rpc, response, thrown, arrivedMs, endedMs } = attempt
    if (attempt.method === 'TxnScanLock' && endedMs - arrivedMs < MIN_LOCK_SCAN_MS) return 0
    const outcome = outcomeOf(attempt)
    const waitsFor = outcome === 'locked' ? 'lock' : lacksLeader(thrown) ? 'leader' : undefined
    const redirectedTo = waitsFor === 'leader' ? namedLeader(thrown) : undefined
    const identity = waitsFor !== undefined || this.#retried.size > 0 ? identityOf(attempt) : undefined
    const earlier = identity === undefined ? undefined : this.#takeEarlier(identity, attempt, redirectedTo)
    const attempts = (earlier?.attempts ?? 0) + 1
    const joinedWaits = joinWaits(earlier, attempt)
    // The leader that a follower names may be dead or alive. So this time is a wait only once the follower knows more.
    const isRedirect = redirectedTo !== undefined
    const waits = isRedirect ? attempt.waits : joinedWaits
    const durationMs = waits === attempt.waits ? endedMs - arrivedMs : totalOf(waits)
    // Quick redirects are routine, and must not push out other errors.
    const rankMs = isRedirect && durationMs < 1 ? -1 : durationMs
    const list = outcome === 'served' ? this.#served : this.#failed
    let kept: KeptRequest | undefined
    if (list.accepts(rankMs, endedMs)) {
      const key = attempt.firstKeyOf(request)
      kept = {
        method: attempt.method,
        regionId: Number(request.context?.regionId ?? 0n),
        // The key is a view of the whole request, which must not stay in memory.
        key: key && copyBytes(key.subarray(0, MAX_SAMPLED_KEY_LENGTH)),
        keyCount: keyCountOf(request),
        client: rpc.peer,
        userAgent: rpc.userAgent,
        endedAtMs: this.#clock.wallTimeMs(),
        attempts,
        waits,
        outcome,
        error: response === undefined ? SandboxError.from(thrown) : undefined,
      }
      list.add(kept, rankMs, endedMs)
    }
    if (identity !== undefined && waitsFor !== undefined && this.#retried.size < MAX_RETRIED)
      this.#retried.set(identity, { waitsFor, redirectedTo, attempts, waits: joinedWaits, endedMs, kept })
    return outcome === 'served' ? Math.max(0, durationMs - (endedMs - arrivedMs)) : 0
  }

  /** Removes and returns the earlier attempts of a request, and forgets the requests whose clients have given up. */
  #takeEarlier(identity: string, { arrivedMs }: Attempt, redirectedTo: number | undefined): Retried | undefined {
    for (const [other, { endedMs }] of this.#retried) {
      if (arrivedMs - endedMs <= MAX_RETRY_GAP_MS) break
      this.#retried.delete(other)
    }
    const earlier = this.#retried.get(identity)
    this.#retried.delete(identity)
    // Calls that overlap are two requests.
    if (earlier === undefined || earlier.endedMs > arrivedMs) return undefined
    if (earlier.redirectedTo !== undefined) {
      const heardAtMs = this.#heardAtMs(earlier.redirectedTo)
      const hasHandedOver = redirectedTo !== earlier.redirectedTo && arrivedMs - heardAtMs < NORMAL_SILENCE_MS
      if (heardAtMs > earlier.endedMs || hasHandedOver) return undefined
    }
    if (earlier.kept !== undefined) this.#failed.delete(earlier.kept)
    return earlier
  }
}

function outcomeOf({ request, rpc, response, thrown }: Attempt): RequestOutcome {
  if (response === undefined) return errnoOf(thrown) === Errno.ETXN_MEMORY_LOCK_CONFLICT ? 'locked' : 'failed'
  const outcome = outcomeOfResponse(request, response)
  return outcome === 'served' && rpc.aborted ? 'abandoned' : outcome
}

function lacksLeader(thrown: unknown): boolean {
  const errno = errnoOf(thrown)
  return errno === Errno.ERAFT_NOTLEADER || errno === Errno.ERAFT_NOT_CONSISTENT_READ
}

/** Returns the store to which an error redirects the client. Only a known leader has an address; an id is always there. */
function namedLeader(thrown: unknown): number | undefined {
  const { leaderLocation, storeId } = dingoErrorHints(thrown)
  return leaderLocation && storeId
}

/** Returns what the attempts of one request share. The protocol has no id that clients keep when they retry. */
function identityOf({ method, request, rpc, firstKeyOf }: Attempt): string {
  const key = firstKeyOf(request)?.subarray(0, MAX_SAMPLED_KEY_LENGTH)
  return [rpc.peer, method, request.context?.regionId, request.startTs, key && bytesToHex(key)].join(' ')
}

/** Returns the waits of all attempts so far. */
function joinWaits(earlier: Retried | undefined, attempt: Attempt): Waits {
  const { leaderWaitMs = 0 } = attempt.rpc
  if (earlier === undefined && leaderWaitMs === 0) return attempt.waits
  const waits = { ...attempt.waits }
  // The client's own figure includes its earlier attempts here.
  if (earlier === undefined || (leaderWaitMs > 0 && earlier.waitsFor === 'leader')) waits.leader += leaderWaitMs
  else {
    for (const kind of waitKinds) waits[kind] += earlier.waits[kind]
    waits[earlier.waitsFor] += attempt.arrivedMs - earlier.endedMs
  }
  return waits
}

const totalOf = (waits: Waits): number => waitKinds.reduce((totalMs, kind) => totalMs + waits[kind], 0)
