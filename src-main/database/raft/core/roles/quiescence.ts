// Most of a store's thousands of groups are idle, and their heartbeats would keep it busy. The paper does not cover this.
//
// After some heartbeats without a request, the leader offers to quiesce. A follower that has applied everything accepts,
// and stops its election timer. When all have accepted, the leader stops its heartbeats. A message or a request wakes a
// member. So does the driver, when the node of another member falls silent.
//
// Safety does not depend on any of this: to Raft, a quiescent member is just one with a slow clock.

import type { HeartbeatReply } from '../model/message'
import type { NodeId } from '../model/node-id'

/** A leader's progress towards stopping its heartbeats. */
export class Quiescence {
  readonly #afterHeartbeats: number
  #idleHeartbeats = 0
  #offer: { readonly firstRound: number; readonly awaited: Set<NodeId> } | undefined

  constructor(afterHeartbeats: number) {
    this.#afterHeartbeats = afterHeartbeats
  }

  get isOffered(): boolean {
    return this.#offer !== undefined
  }

  /** Whether all followers have accepted the offer. */
  get isAgreed(): boolean {
    return this.#offer?.awaited.size === 0
  }

  /** Withdraws the offer and restarts the count, because the group has something to do. */
  postpone(): void {
    this.#idleHeartbeats = 0
    this.#offer = undefined
  }

  /** Counts a regular round of heartbeats during which the group had nothing to do. */
  countIdleRound(round: number, followers: Iterable<NodeId>): void {
    this.#idleHeartbeats += 1
    if (this.#idleHeartbeats >= this.#afterHeartbeats)
      this.#offer ??= { firstRound: round, awaited: new Set(followers) }
  }

  /** Notes whether a follower accepts. Replies to an earlier offer do not count. */
  onReply({ from, round, isQuiescent }: HeartbeatReply): void {
    if (this.#offer === undefined || round < this.#offer.firstRound) return
    if (isQuiescent) this.#offer.awaited.delete(from)
    else this.#offer.awaited.add(from)
  }
}
