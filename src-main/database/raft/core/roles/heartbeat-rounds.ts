// How a leader proves that it has not been replaced, so that it can answer reads without the log (§8).
//
// It numbers its rounds of heartbeats. When a majority has answered a round, the leader knows two things:
// - No later leader existed when the round began. That confirms the reads from before it (read index, thesis 6.4).
// - That majority ignores candidates for an election timeout. Until shortly before then, reads need no further proof
//   (lease, thesis 6.4.1). The lease counts from the start of the round, because a reply may have been delayed.

import { reachedByMajority } from '../model/membership'
import type { NodeId } from '../model/node-id'
import type { ServerState } from '../state/server-state'

/** The time from which a round counts as slow if no majority has answered it. */
const SLOW_ROUND_MS = 2_000

/** The rounds of heartbeats of one leader, and the lease that they give it. */
export class HeartbeatRounds {
  readonly #server: ServerState
  #lastRound = 0
  /** The highest round that each member has answered. */
  readonly #answered = new Map<NodeId, number>()
  /** The rounds that would extend the lease if a majority answered them, oldest first. */
  #renewals: Array<{ readonly round: number; readonly leaseEndMs: number }> = []
  #leaseEndMs = 0
  #hasGivenUpLease = false
  /** The round whose duration is being measured, and how many of those before it were slow in a row. */
  #timed = { round: 0, beganMs: 0, isSlow: false, slowBefore: 0 }

  constructor(server: ServerState) {
    this.#server = server
  }

  /** The highest round that a majority has answered. */
  get confirmedRound(): number {
    return reachedByMajority(this.#server.membership, (voter) => this.#answered.get(voter) ?? 0)
  }

  /** The time on the driver's clock before which no other leader can be elected, or 0 without a lease. */
  get leaseEndMs(): number {
    return this.#hasGivenUpLease ? 0 : this.#leaseEndMs
  }

  /** Whether the majority keeps answering slowly. A single slow round can come from a short outage. */
  get areSlow(): boolean {
    return this.#timed.slowBefore >= 2
  }

  /** Begins a round, and returns its number. */
  begin(nowMs: number): number {
    const { id, settings } = this.#server
    const round = ++this.#lastRound
    const timed = this.#timed
    if (timed.round > this.confirmedRound) timed.isSlow = nowMs - timed.beganMs >= SLOW_ROUND_MS
    else this.#timed = { round, beganMs: nowMs, isSlow: false, slowBefore: timed.isSlow ? timed.slowBefore + 1 : 0 }
    this.#renewals.push({ round, leaseEndMs: nowMs + settings.leaseMs })
    this.#renewals = this.#renewals.filter(({ leaseEndMs }) => leaseEndMs > nowMs)
    this.recordReply(id, round)
    return round
  }

  /** Notes a member's reply, and renews the lease if that completes a majority. */
  recordReply(id: NodeId, round: number): void {
    if (round > this.#lastRound || round <= (this.#answered.get(id) ?? 0)) return
    this.#answered.set(id, round)
    while (this.#renewals[0] !== undefined && this.#renewals[0].round <= this.confirmedRound) {
      this.#leaseEndMs = this.#renewals[0].leaseEndMs
      this.#renewals.shift()
    }
  }

  /** Ends the lease for the rest of the term. A TimeoutNow overrides the voters' promises, however late it arrives. */
  giveUpLease(): void {
    this.#hasGivenUpLease = true
  }
}
