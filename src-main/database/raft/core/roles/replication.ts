// How a leader brings one follower's log up to date (§5.3).
//
// The leader first guesses that the follower has its whole log, and goes back after each failed consistency check. During
// this search, only one request is in flight. After a success, it sends entries without waiting for replies, up to a
// limit, and raises `nextIndex` as it sends them (pipelining, thesis 10.2.2). If it has to go back to compacted entries,
// it sends a snapshot instead (§7).
//
// Requests have no timers. If the follower answers a heartbeat but has made no progress, the leader repeats the
// consistency check. The reply shows what has arrived, so this repairs lost entries, replies and snapshots alike.

import { invariant } from '../errors'
import { dataBytesOf, type Entry } from '../model/entry'
import { NO_SUCH_ENTRY, type AppendFailure, type AppendSuccess } from '../model/message'
import type { NodeId } from '../model/node-id'
import type { FollowerStatus } from '../model/status'
import type { ServerState } from '../state/server-state'

/** A leader's state for one follower: `nextIndex` and `matchIndex` of figure 2, and the requests in flight. */
export class Replication {
  readonly id: NodeId
  /** The ticks since the follower's last reply. A new follower gets a full timeout for its first one. */
  silentTicks = 0
  readonly #server: ServerState
  #nextIndex: number
  #matchIndex = 0
  /** The last index that the follower can have received, from this leader or an earlier one. */
  #sentIndex: number
  /** The index up to which the follower has committed entries that it was never sent, or 0. */
  #foreignIndex = 0
  /** The term of the entry before the first guess of `nextIndex`, until the follower has answered a request. */
  #guessedTerm: number | undefined
  #isPipelined = false
  #inflight: Array<{ readonly lastIndex: number; readonly bytes: number }> = []
  #inflightBytes = 0
  /** The snapshot that the follower has not acknowledged yet. */
  #snapshot: { readonly index: number; isInTransfer: boolean } | undefined
  /** Whether a reply was outstanding at the last regular heartbeat, and none has brought progress since. */
  #isOverdue = false
  /** Whether the consistency check must be repeated. Like `#hasNewCommit`, it forces a request even without entries. */
  #needsCheck = false
  #hasNewCommit = false

  constructor(server: ServerState, id: NodeId) {
    this.id = id
    this.#server = server
    this.#nextIndex = server.log.lastIndex + 1
    this.#sentIndex = server.log.lastIndex
    this.#guessedTerm = server.log.lastTerm
  }

  /** The index up to which the follower is known to have saved the leader's log. */
  get matchIndex(): number {
    return this.#matchIndex
  }

  /** Whether the follower has replied within the shortest election timeout. */
  get isResponsive(): boolean {
    return this.silentTicks < this.#server.settings.electionTicks
  }

  /** Sends the entries from `nextIndex` on, as far as the limits allow (§5.3). */
  sendWhatIsMissing(): void {
    const { log, settings } = this.#server
    if (this.#foreignIndex > 0) {
      if (this.#needsCheck && this.#snapshot?.isInTransfer !== true) this.#denyForeignEntries()
      return
    }
    while (this.#maySendEntries || this.#needsEmptyRequest) {
      const prevLogTerm = log.termAt(this.#nextIndex - 1)
      if (prevLogTerm === undefined) {
        this.#searchFrom(this.#nextIndex)
        // A snapshot would be outdated by the time a silent follower returns.
        if (!this.isResponsive) return
        // Before a snapshot replaces the follower's log, one reply must show that it has no foreign entries.
        if (this.#guessedTerm === undefined) this.#sendInstallSnapshot()
        else this.#sendAppendEntries(this.#guessedTerm, [])
        return
      }
      const entries = this.#maySendEntries ? log.read(this.#nextIndex, settings.maxMessageBytes) : []
      if (entries === undefined) return
      this.#sendAppendEntries(prevLogTerm, entries)
    }
  }

  /** Informs the follower that this leader lacks its entries. Otherwise, later requests could match them by index and term. */
  #denyForeignEntries(): void {
    const { id: from, currentTerm: term } = this.#server
    const denial = { prevLogIndex: this.#foreignIndex, prevLogTerm: NO_SUCH_ENTRY, entries: [], leaderCommit: 0 }
    this.#server.send({ type: 'AppendEntries', from, to: this.id, term, ...denial })
    this.#needsCheck = false
  }

  get #awaitsReply(): boolean {
    return this.#inflight.length > 0 || this.#snapshot !== undefined || this.#foreignIndex > 0
  }

  get #maySendEntries(): boolean {
    const { log, settings } = this.#server
    if (!this.#isPipelined) return !this.#awaitsReply && !this.#needsCheck
    const hasRoom =
      this.#inflight.length < settings.maxInflightMessages && this.#inflightBytes < settings.maxInflightBytes
    return hasRoom && this.#nextIndex <= log.lastIndex
  }

  get #needsEmptyRequest(): boolean {
    // If entries are waiting, their request will carry the commit index.
    const lacksOnlyCommit = this.#hasNewCommit && this.#nextIndex > this.#server.log.lastIndex
    return this.#needsCheck || (this.#isPipelined && lacksOnlyCommit)
  }

  #sendAppendEntries(prevLogTerm: number, entries: readonly Entry[]): void {
    const server = this.#server
    const { id: from, currentTerm: term } = server
    const leaderCommit = server.log.commitIndex
    const prevLogIndex = this.#nextIndex - 1
    const lastIndex = prevLogIndex + entries.length
    server.send({ type: 'AppendEntries', from, to: this.id, term, prevLogIndex, prevLogTerm, entries, leaderCommit }) // @stage raft.send
    this.#needsCheck = false
    this.#sentIndex = Math.max(this.#sentIndex, lastIndex)
    // A follower commits only up to the request's last entry.
    this.#hasNewCommit = lastIndex < leaderCommit
    if (this.#isPipelined) {
      if (entries.length === 0) return
      this.#nextIndex = lastIndex + 1
    }
    const bytes = dataBytesOf(entries)
    this.#inflight.push({ lastIndex, bytes })
    this.#inflightBytes += bytes
  }

  #sendInstallSnapshot(): void {
    const server = this.#server
    const snapshot = server.storedLog.snapshot()
    if (snapshot === undefined) return
    invariant(snapshot.index >= this.#nextIndex, 'a snapshot covers the compacted entries')
    this.#sentIndex = Math.max(this.#sentIndex, snapshot.index)
    this.#snapshot = { index: snapshot.index, isInTransfer: true }
    server.send({ type: 'InstallSnapshot', from: server.id, to: this.id, term: server.currentTerm, snapshot })
    server.report({ kind: 'rare-case', name: 'snapshot-needed' })
  }

  /** Makes sure that the follower hears of the new commit index, even if no further entries come. */
  announceCommit(): void {
    this.#hasNewCommit = true
  }

  /** Updates `matchIndex` and `nextIndex` after a successful request (§5.3). */
  onSuccess({ matchIndex }: AppendSuccess): void {
    const { log, report } = this.#server
    this.#guessedTerm = undefined
    // A follower acknowledges its committed entries unseen. If it was never sent them, they come from a term that voters have forgotten.
    if (matchIndex > (this.#matchIndex === 0 ? this.#sentIndex : log.lastIndex)) {
      this.#foreignIndex = matchIndex
      this.#needsCheck = true
      return
    }
    // The reply has arrived out of order.
    if (matchIndex < this.#matchIndex) return
    if (matchIndex > this.#matchIndex) this.#isOverdue = false
    this.#matchIndex = matchIndex
    this.#nextIndex = Math.max(this.#nextIndex, matchIndex + 1)
    while (this.#inflight[0] !== undefined && this.#inflight[0].lastIndex <= matchIndex) {
      this.#inflightBytes -= this.#inflight[0].bytes
      this.#inflight.shift()
    }
    if (this.#snapshot !== undefined && this.#snapshot.index <= matchIndex) {
      this.#snapshot = undefined
      report({ kind: 'rare-case', name: 'resumed-after-snapshot' })
    }
    if (this.#nextIndex === matchIndex + 1 && !this.#awaitsReply) this.#isPipelined = true
  }

  /** Lowers `nextIndex` after a failed consistency check (§5.3). */
  onFailure({ prevLogIndex, retryIndex }: AppendFailure): void {
    this.#guessedTerm = undefined
    // A follower that had committed the denied entry would not answer.
    if (prevLogIndex === this.#foreignIndex) this.#foreignIndex = 0
    // The follower has the entries up to `matchIndex`, and will be sent those from `nextIndex` on. Only a failure
    // between the two says anything new.
    if (prevLogIndex <= this.#matchIndex || prevLogIndex >= this.#nextIndex || this.#snapshot !== undefined) return
    this.#searchFrom(Math.max(this.#matchIndex + 1, Math.min(retryIndex, prevLogIndex)))
    this.#server.report({ kind: 'rare-case', name: 'consistency-check-failed' })
  }

  /** Notes that the driver has stopped sending the snapshot. The follower's replies will show whether it arrived. */
  onSnapshotEnded(): void {
    if (this.#snapshot !== undefined) this.#snapshot.isInTransfer = false
  }

  /** Notes a regular heartbeat. The requests before it should be answered about as soon as the heartbeat is. */
  expectProgress(): void {
    // A follower that returns answers this check with the heartbeat, so that its snapshot is not delayed.
    if (this.#guessedTerm !== undefined && this.#server.log.termAt(this.#nextIndex - 1) === undefined) {
      this.#searchFrom(this.#nextIndex)
      this.#sendAppendEntries(this.#guessedTerm, [])
    }
    this.#isOverdue = this.#awaitsReply && this.#snapshot?.isInTransfer !== true
  }

  /** Repeats the consistency check if a request seems to be lost (§5.5). Call it when a heartbeat is answered. */
  retryIfOverdue(): void {
    if (!this.#isOverdue) return
    this.#isOverdue = false
    if (!this.#isPipelined) this.#searchFrom(this.#snapshot === undefined ? this.#nextIndex : this.#snapshot.index + 1)
    // The follower's disk may only be slow, so the check does not resend the data.
    this.#needsCheck = true
  }

  /** Stops waiting for the requests in flight. The next one checks the entry before `nextIndex`. */
  #searchFrom(nextIndex: number): void {
    invariant(nextIndex > this.#matchIndex, 'a leader does not go back to acknowledged entries')
    this.#nextIndex = nextIndex
    this.#isPipelined = false
    this.#inflight = []
    this.#inflightBytes = 0
    this.#snapshot = undefined
    this.#isOverdue = false
    this.#needsCheck = false
  }

  /** Returns a copy of this state. */
  status(): FollowerStatus {
    return {
      id: this.id,
      nextIndex: this.#nextIndex,
      matchIndex: this.#matchIndex,
      isPipelined: this.#isPipelined,
      isReceivingSnapshot: this.#snapshot?.isInTransfer === true,
      inflightBytes: this.#inflightBytes,
    }
  }
}
