import { assert } from '../../../base/errors/assert'
import type { Message } from '../core/model/message'
import { APPEND_THREAD, APPLY_THREAD } from '../core/model/node-id'
import type { Snapshot } from '../core/model/snapshot'
import type { Ready } from '../core/ready'
import type { NodeParts } from './node-parts'
import type { NodeContext } from './raft-node-options'

/**
 * The loop around the Raft core of one replica; see {@link run}. It never waits: the disk and the state machine work in
 * the background, and put their responses into the inbox, where a later round finds them.
 *
 * A {@link Ready} is the work that the core has for the loop. `APPEND_THREAD` and `APPLY_THREAD` are not threads: as in etcd, they
 * are the addresses of the core's messages for the log and for the state machine.
 */
export class RaftLoop<Result> {
  readonly #context: NodeContext<Result>
  readonly #parts: NodeParts<Result>
  /** The commit index as of the last Ready. */
  #committedIndex: number
  /** The term in which this node led at the last Ready; 0 if it did not lead. */
  #ledTerm = 0
  #isGathering = false

  constructor(context: NodeContext<Result>, parts: NodeParts<Result>) {
    this.#context = context
    this.#parts = parts
    this.#committedIndex = parts.core.committedIndex
  }

  /** Runs until the core has no more work. Never throws: an error stops the node. */
  readonly run = (): void => {
    const { core, requests, logWriter } = this.#parts
    const { inbox, tickSoon, onChange, fail } = this.#context
    this.#isGathering = false
    try {
      while (!inbox.isClosed) {
        if (!inbox.isEmpty) this.#advance(inbox.take())
        // Commands that arrive during a sync wait, and then share the next one.
        if (!logWriter.isSyncing) requests.proposals.proposeBatch(core)
        this.#beginReads()
        if (!core.hasReady()) break
        const ready = core.ready()
        this.#noteProgress(ready)
        // Sending comes first, so that the followers' disks work at the same time as the leader's.
        this.#send(ready)
        this.#save(ready)
        // The log may have refused the update, and the owner of a failed node must not hear of a new role.
        if (inbox.isClosed) break
        this.#apply(ready)
        this.#answer(ready)
      }
      tickSoon()
      onChange?.()
    } catch (error) {
      fail(error)
    }
  }

  /** Runs the loop at the end of this turn of the event loop, so that requests share log entries and messages. */
  gather(): void {
    if (this.#parts.time.isBehind) this.#parts.time.wake()
    if (this.#isGathering) return
    this.#isGathering = true
    this.#context.env.clock.atEndOfTurn(this.run)
  }

  /** Reports finished work to the core, and sends the votes and acknowledgements that waited for the disk. */
  #advance(responses: readonly Message[]): void {
    const { core, time, snapshots, commits } = this.#parts
    time.wake()
    const appliedBefore = core.appliedIndex
    for (const response of responses) {
      if (response.to !== core.id) this.#sendToMember(response) // @stage raft.ack
      else if (response.type === 'MsgSnapStatus') core.reportSnapshot(response.from, !response.reject)
      else {
        core.step(response)
        commits.stepped(response, core)
      }
    }
    if (core.appliedIndex === appliedBefore) return
    this.#context.log.releaseUpTo(core.appliedIndex)
    snapshots.cutLogIfDue(core.appliedIndex)
  }

  /** Asks the quorum whether this node still leads, once for all reads that wait. */
  #beginReads(): void {
    const { core, time, requests, applyQueue } = this.#parts
    // Before applying an entry of its own term, a leader may not know all committed entries (Ongaro's thesis, 6.4).
    if (!requests.reads.wantsRound || !core.isLeader || applyQueue.applied.term !== core.term) return
    time.updateLeaseTime()
    core.readIndex(requests.reads.beginRound(), 'safe')
  }

  /** Reports new entries and commits to the tracer and the observer. A breakpoint on a commit pauses the apply queue. */
  #noteProgress({ entries, hardState }: Ready): void {
    const { core, applyQueue } = this.#parts
    const { tracer, observer } = this.#context
    tracer.appending(entries)
    if (hardState === undefined || hardState.commit <= this.#committedIndex) return
    const { commit, term } = hardState
    const breakpoint = core.isLeader ? tracer.committing(this.#committedIndex + 1, commit, term) : undefined
    if (breakpoint !== undefined) applyQueue.waitFor(breakpoint)
    this.#committedIndex = commit
    observer?.committed?.(commit, term)
  }

  /** Sends the messages that need not wait for the disk. */
  #send({ messages }: Ready): void {
    for (const message of messages) {
      const isForStorage = message.to === APPEND_THREAD || message.to === APPLY_THREAD
      if (!isForStorage && !isVoteRequest(message)) this.#sendToMember(message)
    }
  }

  #sendToMember(message: Message): void {
    if (message.type === 'MsgSnap') this.#parts.snapshots.send(message) // @stage raft.send:sendSnapshot
    else this.#parts.outbox.sendRaft(message) // @stage raft.send:message raft.send:askToLead
  }

  /** Begins to write to the log. A put now waits for the disk, in `LogWriter.#sync`. */
  #save({ messages, hardState, entries, snapshot }: Ready): void {
    const order = messages.find(({ to }) => to === APPEND_THREAD)
    const voteRequests = messages.filter(isVoteRequest)
    assert(order !== undefined || voteRequests.length === 0, 'a term that votes are asked for is written first')
    if (order === undefined) return
    if (snapshot !== undefined) this.#giveWayTo(snapshot)
    const { logWriter, snapshots } = this.#parts
    logWriter.save({
      update: {
        hardState,
        reset: snapshot && { index: snapshot.index, term: snapshot.term },
        entries: entries.length > 0 ? entries : undefined,
      },
      afterSync: snapshot && (() => snapshots.install(snapshot)),
      responses: [...order.responses, ...voteRequests],
    })
  }

  /** Drops the entries that a snapshot from the leader replaces. */
  #giveWayTo(snapshot: Snapshot): void {
    const { core, requests, applyQueue, snapshots, catchUpReader } = this.#parts
    snapshots.beginInstalling(snapshot)
    applyQueue.dropWaiting()
    catchUpReader.forget()
    this.#context.observer?.membershipChanged?.(snapshot.confState)
    requests.proposals.skipped(applyQueue.applyingIndex + 1, snapshot.index, core.leader)
  }

  /** Begins to apply committed entries. The queue answers their proposals. */
  #apply({ messages }: Ready): void {
    const order = messages.find(({ to }) => to === APPLY_THREAD)
    if (order !== undefined) this.#parts.applyQueue.apply(order.entries, order.responses)
  }

  /** Answers the requests that depend on who leads. */
  #answer({ readStates, softState, hardState }: Ready): void {
    const { core, requests, applyQueue, outbox } = this.#parts
    for (const { index, context } of readStates) requests.reads.confirmed(context, index, applyQueue.applied.index)
    if (softState === undefined && hardState === undefined) return
    if (softState !== undefined) this.#context.observer?.roleChanged?.(softState, core.term)
    const ledTerm = core.isLeader ? core.term : 0
    if (ledTerm !== this.#ledTerm) {
      if (this.#ledTerm !== 0) this.#stopLeading()
      if (ledTerm !== 0) outbox.contacts.restart()
      this.#ledTerm = ledTerm
    }
    requests.transfer.leaderIs(core.leader, core.id)
  }

  #stopLeading(): void {
    const { core, requests, outbox, snapshots, catchUpReader } = this.#parts
    requests.leadershipLost(this.#committedIndex, core.leader)
    outbox.leadershipLost()
    snapshots.leadershipLost()
    catchUpReader.forget()
  }
}

/** Vote requests wait until the candidate's own vote is saved. Otherwise, after a power loss, it could win the same term twice. */
function isVoteRequest({ type }: Message): boolean {
  return type === 'MsgVote'
}
