import { RaftInvariantError } from '../errors'

/**
 * The unacknowledged append messages to one follower, in order. Limits their number and bytes. A ring buffer that
 * grows on demand, because most followers need little of it.
 */
export class Inflights {
  readonly #maxMessages: number
  readonly #maxBytes: number
  #lastIndexes: number[] = []
  #sizes: number[] = []
  #start = 0
  #count = 0
  #bytes = 0

  /**
   * @param maxMessages at least 1
   * @param maxBytes NO_LIMIT for none; a single message may exceed it
   */
  constructor(maxMessages: number, maxBytes: number) {
    this.#maxMessages = maxMessages
    this.#maxBytes = maxBytes
  }

  get count(): number {
    return this.#count
  }

  get bytes(): number {
    return this.#bytes
  }

  get full(): boolean {
    return this.#count >= this.#maxMessages || this.#bytes >= this.#maxBytes
  }

  /**
   * Records a message. Messages must be in order of their last index.
   *
   * @returns false, without any effect, if the window is full
   */
  add(lastIndex: number, bytes: number): boolean {
    if (this.full) return false
    if (this.#count === this.#lastIndexes.length) this.#grow()
    const slot = (this.#start + this.#count) % this.#lastIndexes.length
    this.#lastIndexes[slot] = lastIndex
    this.#sizes[slot] = bytes
    this.#count += 1
    this.#bytes += bytes
    return true
  }

  freeUpTo(index: number): void {
    while (this.#count > 0 && (this.#lastIndexes[this.#start] ?? 0) <= index) {
      this.#bytes -= this.#sizes[this.#start] ?? 0
      this.#start = (this.#start + 1) % this.#lastIndexes.length
      this.#count -= 1
    }
  }

  reset(): void {
    this.#start = 0
    this.#count = 0
    this.#bytes = 0
  }

  clone(): Inflights {
    const copy = new Inflights(this.#maxMessages, this.#maxBytes)
    copy.#lastIndexes = this.#lastIndexes.slice()
    copy.#sizes = this.#sizes.slice()
    copy.#start = this.#start
    copy.#count = this.#count
    copy.#bytes = this.#bytes
    return copy
  }

  #grow(): void {
    const capacity = Math.min(Math.max(1, this.#lastIndexes.length * 2), this.#maxMessages)
    this.#lastIndexes = this.#inOrder(this.#lastIndexes, capacity)
    this.#sizes = this.#inOrder(this.#sizes, capacity)
    this.#start = 0
  }

  #inOrder(ring: readonly number[], capacity: number): number[] {
    const straight = new Array<number>(capacity).fill(0)
    for (let position = 0; position < this.#count; position += 1) {
      straight[position] = ring[(this.#start + position) % ring.length] ?? 0
    }
    return straight
  }
}

/**
 * How the leader replicates to a follower. Probe: finds where their logs agree, one message at a time. Replicate:
 * sends entries without waiting for responses. Snapshot: waits, because the log no longer has the follower's next
 * entry.
 */
export type ProgressState = 'StateProbe' | 'StateReplicate' | 'StateSnapshot'

export interface TraceControllerLimits {
  readonly maxInflightMessages: number
  readonly maxInflightBytes: number
}

/**
 * The leader's view of one member. Only this class changes the state.
 *
 * Invariants: 0 <= match < next; entries between match and next are in flight; during a snapshot, next is the index
 * after it.
 */
export class Progress {
  #match: number
  #next: number
  #state: ProgressState = 'StateProbe'
  #pendingSnapshot = 0
  #flowPaused = false
  /**
   * The highest commit index already sent. Effectively at most next - 1, because a follower cannot commit missing
   * entries.
   */
  #sentCommit = 0
  #leaseTime = 0
  #inflights: Inflights
  readonly #limits: TraceControllerLimits
  readonly isLearner: boolean
  /** Whether the member has responded since the last quorum check. */
  recentActive = false
  /** Whether the member has agreed to sleep since the last heartbeat. */
  isAsleep = false

  constructor(match: number, next: number, isLearner: boolean, limits: TraceControllerLimits) {
    this.#match = match
    this.#next = next
    this.isLearner = isLearner
    this.#limits = limits
    this.#inflights = new Inflights(limits.maxInflightMessages, limits.maxInflightBytes)
    this.#assertOrder()
  }

  /** The highest index up to which the member's log is known to agree with the leader's. */
  get match(): number {
    return this.#match
  }

  get next(): number {
    return this.#next
  }

  get state(): ProgressState {
    return this.#state
  }

  /** The index of the snapshot being sent in StateSnapshot, otherwise 0. */
  get pendingSnapshot(): number {
    return this.#pendingSnapshot
  }

  get inflightCount(): number {
    return this.#inflights.count
  }

  get inflightBytes(): number {
    return this.#inflights.bytes
  }

  get inflightFull(): boolean {
    return this.#inflights.full
  }

  /** The lease time of the newest acknowledged heartbeat; 0 if none. */
  get leaseTime(): number {
    return this.#leaseTime
  }

  /** Whether no append message may be sent to this member now. Heartbeats are always allowed. */
  get paused(): boolean {
    return this.#state === 'StateSnapshot' || this.#flowPaused
  }

  /** Resets everything for a new term, except whether it is a learner. */
  reset(match: number, next: number): void {
    this.#match = match
    this.#next = next
    this.#sentCommit = 0
    this.#leaseTime = 0
    this.recentActive = false
    this.isAsleep = false
    this.#enter('StateProbe')
    this.#assertOrder()
  }

  /** Starts to probe, after the pending snapshot if there is one, otherwise after match. */
  becomeProbe(): void {
    const afterSnapshot = this.#state === 'StateSnapshot' ? this.#pendingSnapshot + 1 : 0
    this.#enter('StateProbe')
    this.#next = Math.max(this.#match + 1, afterSnapshot)
    this.#sentCommit = Math.min(this.#sentCommit, this.#next - 1)
  }

  becomeReplicate(): void {
    this.#enter('StateReplicate')
    this.#next = this.#match + 1
  }

  becomeSnapshot(index: number): void {
    this.#enter('StateSnapshot')
    this.#pendingSnapshot = index
    this.#next = index + 1
    this.#sentCommit = index
    this.#assertOrder()
  }

  /** Records a failed snapshot, so that probing does not start after it. */
  snapshotFailed(): void {
    this.#pendingSnapshot = 0
  }

  pauseFlow(): void {
    this.#flowPaused = true
  }

  resumeFlow(): void {
    this.#flowPaused = false
  }

  /** Records a sent append message with that many entries, starting at next. */
  sentEntries(count: number, bytes: number): void {
    if (this.#state === 'StateReplicate') {
      if (count > 0) {
        this.#next += count
        if (!this.#inflights.add(this.#next - 1, bytes)) {
          throw new RaftInvariantError(`entries up to ${this.#next - 1} were sent although the window is full`)
        }
      }
      // The message that fills the window, or an empty one when it is full, is a probe: wait for its response.
      this.#flowPaused = this.#inflights.full
    } else if (this.#state === 'StateProbe') {
      // An empty message only carries a commit index and must not count as the probe.
      if (count > 0) this.#flowPaused = true
    } else {
      throw new RaftInvariantError('entries were sent to a member that waits for a snapshot')
    }
  }

  /** Whether sending this commit index could let the member commit more entries. */
  canBumpCommit(index: number): boolean {
    return index > this.#sentCommit && this.#sentCommit < this.#next - 1
  }

  sentCommit(index: number): void {
    this.#sentCommit = index
  }

  /**
   * Records that the member has acknowledged all entries up to an index.
   *
   * @returns false if that was already known, for example because messages arrived out of order
   */
  maybeUpdate(index: number): boolean {
    if (index <= this.#match) return false
    this.#match = index
    this.#next = Math.max(this.#next, index + 1)
    this.#flowPaused = false
    return true
  }

  freeInflightsUpTo(index: number): void {
    this.#inflights.freeUpTo(index)
  }

  /**
   * Handles a rejected append after `rejected`; the logs may agree at `matchHint`.
   *
   * @returns false, without any effect, if the rejection is outdated: messages can be repeated or arrive out of order
   */
  maybeDecreaseTo(rejected: number, matchHint: number): boolean {
    if (this.#state === 'StateReplicate') {
      if (rejected <= this.#match) return false
      this.#next = this.#match + 1
    } else {
      // While probing, only the message sent from next is in flight.
      if (this.#next - 1 !== rejected) return false
      // Never ask for acknowledged entries again.
      this.#next = Math.max(Math.min(rejected, matchHint + 1), this.#match + 1)
      this.#flowPaused = false
    }
    // Entries after next have probably not arrived, and neither has the commit index for them.
    this.#sentCommit = Math.min(this.#sentCommit, this.#next - 1)
    return true
  }

  /** Records a response to the heartbeat sent at this lease time. Responses may arrive out of order. */
  renewLease(leaseTime: number): void {
    if (leaseTime > this.#leaseTime) this.#leaseTime = leaseTime
  }

  clone(isLearner = this.isLearner): Progress {
    const copy = new Progress(this.#match, this.#next, isLearner, this.#limits)
    copy.#state = this.#state
    copy.#pendingSnapshot = this.#pendingSnapshot
    copy.#flowPaused = this.#flowPaused
    copy.#sentCommit = this.#sentCommit
    copy.#leaseTime = this.#leaseTime
    copy.#inflights = this.#inflights.clone()
    copy.recentActive = this.recentActive
    copy.isAsleep = this.isAsleep
    return copy
  }

  #enter(state: ProgressState): void {
    this.#state = state
    this.#pendingSnapshot = 0
    this.#flowPaused = false
    this.#inflights.reset()
  }

  #assertOrder(): void {
    if (this.#match < 0 || this.#match >= this.#next) {
      throw new RaftInvariantError(`progress match=${this.#match} must be below next=${this.#next}`)
    }
  }
}
