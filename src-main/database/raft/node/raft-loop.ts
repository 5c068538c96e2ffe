import { markCovered } from '#base/coverage-points'
import type { Membership } from '../core/model/membership'
import type { Message } from '../core/model/message'
import type { Snapshot } from '../core/model/snapshot'
import type { SaveRequest } from '../core/model/storage'
import type { Completion } from './inbox'
import type { NodeParts } from './node-parts'
import type { RoleState } from './raft-node-event'
import type { NodeContext } from './raft-node-options'

/**
 * The loop around the Raft core of one replica; see {@link run}. It never waits: the disk and the state machine work in
 * the background, and put what they have finished into the inbox, where a later round finds it.
 */
export class RaftLoop<Result> {
  readonly #context: NodeContext<Result>
  readonly #parts: NodeParts<Result>
  /** The core's commit index, membership and role as of the last round. */
  #commitIndex: number
  #membership: Membership
  #roleState: RoleState = { role: 'follower', leader: 0 }
  #isRunScheduled = false

  constructor(context: NodeContext<Result>, parts: NodeParts<Result>) {
    this.#context = context
    this.#parts = parts
    this.#commitIndex = parts.core.commitIndex
    this.#membership = parts.core.membership
  }

  /** Runs until the core has no more work. Never throws: an error stops the node. */
  readonly run = (): void => {
    const { core, requests, logWriter, applyQueue } = this.#parts
    const { inbox, probe, tickSoon, fail } = this.#context
    this.#isRunScheduled = false
    try {
      while (!inbox.isClosed) {
        if (!inbox.isEmpty) this.#reportCompletions(inbox.take())
        // Commands that arrive during a sync wait, and then share the next one.
        if (!logWriter.isSyncing) requests.proposals.proposeBatch(core)
        this.#serveReads()
        const work = core.takeWork()
        probe.report({ kind: 'changed', save: work?.save })
        this.#noteProgress(work?.save)
        if (work === undefined) break
        // Sending comes first, so that the followers' disks work at the same time as the leader's.
        for (const message of work.messages) this.#send(message)
        if (work.save !== undefined) this.#save(work.save)
        if (work.apply !== undefined) applyQueue.apply(work.apply)
      }
      // A node that has failed must not report a new role to its owner.
      if (!inbox.isClosed) this.#noteRole()
      tickSoon()
    } catch (error) {
      fail(error)
    }
  }

  /** Runs the loop at the end of this turn of the event loop, so that requests share log entries and messages. */
  runAtEndOfTurn(): void {
    if (this.#parts.ticker.isBehind) this.#parts.ticker.wake()
    if (this.#isRunScheduled) return
    this.#isRunScheduled = true
    this.#context.env.clock.atEndOfTurn(this.run)
  }

  /** Reports finished work to the core, which then releases the votes and acknowledgements that waited for the disk. */
  #reportCompletions(completions: readonly Completion[]): void {
    const { core, ticker, snapshots } = this.#parts
    ticker.wake()
    const previousAppliedIndex = core.lastApplied
    for (const completion of completions) {
      if (completion.kind === 'saved') core.saved(completion.request)
      else if (completion.kind === 'applied') core.applied(completion.request)
      else core.snapshotEnded(completion.to)
    }
    if (core.lastApplied === previousAppliedIndex) return
    this.#context.log.releaseUpTo(core.lastApplied)
    snapshots.compactLogIfDue(core.lastApplied)
  }

  /** Releases the reads that a majority has confirmed, and begins a new round for those that have arrived since. */
  #serveReads(): void {
    const { core, ticker, requests, applyQueue } = this.#parts
    const { reads } = requests
    reads.releaseConfirmed(core, applyQueue.applied.index)
    const read = reads.wantsRound ? core.beginRead(ticker.leaseTimeMs()) : undefined
    if (read === undefined) return
    markCovered('a leader without a lease asks its followers before a read')
    reads.beginRound(read)
    // A sole voter is a majority on its own.
    reads.releaseConfirmed(core, applyQueue.applied.index)
  }

  /** Reports new entries, members and commits. A breakpoint on a commit pauses the apply queue. */
  #noteProgress(save: SaveRequest | undefined): void {
    const { core, applyQueue, commits } = this.#parts
    const { probe } = this.#context
    const { commitIndex, term, membership } = core
    if (membership !== this.#membership) probe.report({ kind: 'membership-changed', membership })
    this.#membership = membership
    if (save !== undefined) probe.traceAppend(save.entries)
    commits.update(core)
    if (commitIndex === this.#commitIndex) return
    const breakpoint = core.isLeader ? probe.traceCommit(this.#commitIndex + 1, commitIndex, term) : undefined
    if (breakpoint !== undefined) applyQueue.waitFor(breakpoint)
    this.#commitIndex = commitIndex
  }

  #send(message: Message): void {
    if (message.type === 'InstallSnapshot') this.#parts.snapshots.send(message) // @stage raft.send:sendSnapshot
    else this.#parts.outbox.sendRaft(message) // @stage raft.send:message raft.send:askToLead
  }

  /** Begins to write to the log. A put now waits for the disk, in `LogWriter.#sync`. */
  #save(request: SaveRequest): void {
    if (request.snapshot !== undefined) this.#prepareForSnapshot(request.snapshot)
    this.#parts.logWriter.save(request)
  }

  /** Drops the entries that a snapshot from the leader replaces. */
  #prepareForSnapshot(snapshot: Snapshot): void {
    const { core, requests, applyQueue, snapshots, catchUpReader } = this.#parts
    snapshots.beginInstalling(snapshot)
    applyQueue.dropWaiting()
    catchUpReader.clear()
    requests.proposals.replacedBySnapshot(applyQueue.applyingIndex + 1, snapshot.index, core.leader)
  }

  /**
   * Answers the requests that depend on who leads. This cannot miss a leader that steps down and is re-elected,
   * because an election waits for the disk.
   */
  #noteRole(): void {
    const { core, requests, outbox } = this.#parts
    const { role, leader } = core
    const previousState = this.#roleState
    if (role === previousState.role && leader === previousState.leader) return
    this.#roleState = { role, leader }
    this.#context.probe.report({ kind: 'role-changed', role, leader, term: core.term })
    if (previousState.role === 'leader') this.#stopLeading()
    if (role === 'leader') outbox.contacts.restart()
    requests.transfer.onLeaderKnown(leader, core.id)
  }

  #stopLeading(): void {
    const { core, requests, outbox, snapshots, catchUpReader } = this.#parts
    requests.leadershipLost(this.#commitIndex, core.leader)
    outbox.leadershipLost()
    snapshots.leadershipLost()
    catchUpReader.clear()
  }
}
