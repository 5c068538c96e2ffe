import type { Timer } from '#base/env'
import { membersOf, memberIdOfPeer } from '#database/model/peer'
import { peerOn } from '#database/model/region'
import type { StoreContext } from '../store-node-options'

/** The initial interval between campaigns, while the other stores are still starting their replicas. */
const RETRY_MS = 10
const RETRIES_BEFORE_BACKOFF = 20
/** The maximum interval between campaigns. Beyond it, the normal election timeout takes over. */
const MAX_RETRY_MS = 800
/** The delay per voter position before a replica that is not preferred campaigns, in case the preferred one has not started. */
const STAGGER_MS = 100

/** The last campaign of a replica. */
interface Attempt {
  readonly number: number
  readonly retryMs: number
  /** The replica's term before its first campaign. */
  readonly firstTerm: number
}

/** With more elections at once, they would all be slow and time out. */
const MAX_CONCURRENT_ELECTIONS = 64

/**
 * Elects the first leader of a group without waiting for an election timeout: one replica campaigns until the others
 * are ready. Pre-votes protect a group that already has a leader.
 */
export class FirstElection {
  readonly #context: StoreContext
  readonly #queuedElections = new Map<number, boolean | undefined>()
  readonly #retryTimers = new Map<number, Timer>()
  #isStopped = false

  constructor(context: StoreContext) {
    this.#context = context
  }

  /**
   * Starts the election for a region, or queues it if too many are running.
   * @param isPreferred whether this replica should become the leader. By default, the first voter is preferred
   */
  begin(regionId: number, isPreferred?: boolean): void {
    this.#retryTimers.get(regionId)?.cancel()
    this.#retryTimers.delete(regionId)
    this.#queuedElections.set(regionId, isPreferred)
    this.#startQueued()
  }

  stop(): void {
    this.#isStopped = true
    this.#queuedElections.clear()
    for (const timer of this.#retryTimers.values()) timer.cancel()
    this.#retryTimers.clear()
  }

  #startQueued(): void {
    for (const [regionId, isPreferred] of this.#queuedElections) {
      if (this.#retryTimers.size >= MAX_CONCURRENT_ELECTIONS) return
      this.#queuedElections.delete(regionId)
      this.#attempt(regionId, isPreferred, undefined)
    }
  }

  /** Campaigns once, unless this replica should wait or a leader is known, and schedules the next attempt. */
  #attempt(regionId: number, isPreferred: boolean | undefined, last: Attempt | undefined): void {
    const { env, storeId, meta, storage } = this.#context
    const region = meta.find(regionId)
    if (this.#isStopped || region === undefined) return
    const ownPeer = peerOn(region, storeId)
    const { voters } = membersOf(region)
    const position = ownPeer === undefined ? -1 : voters.indexOf(memberIdOfPeer(ownPeer))
    // Without a preference, the first voter is enough: a new group starts on all its stores.
    if (position < 0 || (isPreferred === undefined && position > 0)) return
    const status = storage.statusOf(region)
    if (status?.leaderPeerId !== 0) return
    const yieldsToPreferred = isPreferred === false && last === undefined
    // A new term means that the others are already voting. Another campaign would restart the election.
    const isElectionRunning = last !== undefined && status.term !== last.firstTerm
    if (!yieldsToPreferred && !isElectionRunning) storage.engineOf(region).replication?.campaign(regionId)
    const firstDelayMs = yieldsToPreferred ? STAGGER_MS * (position + 1) : RETRY_MS
    const attempt =
      last === undefined
        ? { number: 1, retryMs: firstDelayMs, firstTerm: status.term }
        : nextAttempt(last, isElectionRunning)
    if (attempt.retryMs > MAX_RETRY_MS) return
    const retry = (): void => {
      this.#retryTimers.delete(regionId)
      this.#attempt(regionId, isPreferred, attempt)
      this.#startQueued()
    }
    this.#retryTimers.set(regionId, env.clock.setTimer(attempt.retryMs, retry))
  }
}

function nextAttempt(last: Attempt, isElectionRunning: boolean): Attempt {
  const keepsInterval = last.retryMs === RETRY_MS && last.number < RETRIES_BEFORE_BACKOFF && !isElectionRunning
  return { ...last, number: last.number + 1, retryMs: keepsInterval ? RETRY_MS : last.retryMs * 2 }
}
