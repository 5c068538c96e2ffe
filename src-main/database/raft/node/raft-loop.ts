// The life of a write on one replica.
//
// The Raft core only decides: it has no disk, network or clock. This loop does its work, in six steps:
//
//   step                                                                       the step waits for
//   1. STAMP          the leader gives the write a timestamp                   usually nothing
//   2. PROPOSE        it joins a queue, whose writes become log entries        the end of this turn, and a running sync
//   3. SEND AND SAVE  the entries go to the followers and to the disk          the disk
//   4. COMMIT         the core finds that a majority has saved them            the replies of the followers
//   5. APPLY          the state machine writes them to the raw engine          this replica's own save, and the raw engine
//   6. ANSWER         each caller gets the result of its entry
//
// A follower runs the same loop. Its entries come from the leader, and it has no caller to answer.
//
// The loop is in `run`. A round of it has no `await`, so nothing changes the core in the middle of it. Saving and applying
// continue in the background. When either ends, it reports to the core and asks for another round, as a message or a tick does.
// So a write takes several rounds, and shares each with other writes. A comment with WAIT marks each wait in this file.
//
// A write passes three queues, each of which lets many writes share one slow call:
//
//   `#waitingWrites`, below                    the writes of one region share a batch of entries
//   `StoreLog.sync`, in ../log/store-log.ts    all regions of the store share a sync of the Raft log
//   `write`, in rocks-driver.ts                all regions of the store share a call to RocksDB
//
// Committed entries need no queue: they stay in the log until it is their turn to be applied.
//
// `probe` records the stages of a traced request, and can pause it. Otherwise it only calls the functions that it is given,
// so you need not open it. `timer` measures each wait of a request, for the store's list of slow requests.

import { markCovered } from '#base/coverage-points'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { enterStage, type OnAppended } from '#database/tracing/stage'
import type { WaitTimer } from '#database/tracing/wait-timer'
import { text } from '#locales/database/text'
import type { Entry, EntryId } from '../core/model/entry'
import type { Membership } from '../core/model/membership'
import type { Message } from '../core/model/message'
import type { Snapshot } from '../core/model/snapshot'
import type { ApplyRequest, SaveRequest } from '../core/model/storage'
import { MAX_PAYLOAD_BYTES } from '../log/log-record'
import { createNodeParts, type NodeParts } from './node-parts'
import { refused, toStateMachineError, type ProposalResult, type Refused } from './outcome'
import type { RoleState } from './raft-node-event'
import type { RaftNodeOptions } from './raft-node-options'
import type { SnapshotStore } from './snapshot/snapshot-store'
import type { AppliedState } from './state-machine'

/** A command that contains a timestamp; see {@link RaftLoop.stamp}. */
export interface StampedCommand {
  readonly kind: 'stamped'
  readonly data: Uint8Array
  readonly ts: bigint
  /** The term of the leader that chose the timestamp. */
  readonly term: number
  readonly encode: (ts: bigint) => Uint8Array
}

/** A command that is not in the log yet. */
interface WaitingWrite<Result> {
  readonly data: Uint8Array
  readonly onAppended: OnAppended | undefined
  readonly timer: WaitTimer | undefined
  readonly answer: (outcome: ProposalResult<Result>) => void
}

/** An entry of the log whose caller waits for the result. */
interface ProposedEntry<Result> {
  readonly term: number
  readonly answer: (outcome: ProposalResult<Result>) => void
  readonly timer: WaitTimer | undefined
  committedMs: number | undefined
}

/**
 * Takes writes from their proposal to their answer, and answers each exactly once. `RaftNode` adds the rest of a member:
 * starting and stopping, messages, ticks, reads and changes of the group.
 */
export abstract class RaftLoop<Result> {
  protected readonly parts: NodeParts<Result>
  /** The queue of writes. Each moves from here to `#proposedByIndex`, and leaves that when it is answered. */
  readonly #waitingWrites: Array<WaitingWrite<Result>> = []
  readonly #proposedByIndex = new Map<number, ProposedEntry<Result>>()
  #waitingBytes = 0
  /** This group's share of the store's backlog. */
  #backlogBytes = 0
  /** The timestamp of the newest write that has joined the queue. */
  #lastTs = 0n
  #timestampFetch: Promise<bigint | undefined> | undefined
  readonly #leadershipWaiters = new Set<(changed: undefined) => void>()

  #savesInFlight = 0
  /** The ends of the last save and of the last call of the state machine. Neither promise rejects. */
  #lastSave: Promise<void> | undefined
  #lastMachineCall: Promise<unknown> = Promise.resolve()

  /** The state that the state machine has, and the one that it will have after the running batch. */
  #applied: AppliedState
  #applying: AppliedState
  /** The core's state as of the last round. `applicableIndex` is both committed and saved here. */
  readonly #seen: {
    commitIndex: number
    savedIndex: number
    applicableIndex: number
    membership: Membership
    roleState: RoleState
  }
  #isDueSoon = false
  #isDueAtEndOfTurn = false

  protected constructor(options: RaftNodeOptions<Result>, snapshotStore: SnapshotStore, applied: AppliedState) {
    this.parts = createNodeParts(options, this, snapshotStore, applied)
    this.#applied = applied
    this.#applying = applied
    const { commitIndex, savedIndex, membership } = this.parts.core
    const roleState = { role: 'follower', leader: 0 } as const
    this.#seen = { commitIndex, savedIndex, applicableIndex: commitIndex, membership, roleState }
    this.runSoon()
  }

  /** Runs rounds until the core has no more work. It never throws: an error stops the node. */
  protected readonly run = (): void => {
    const { core, probe } = this.parts
    this.#isDueAtEndOfTurn = false
    try {
      while (this.isRunning) {
        // WAIT: writes that arrive during a sync stay in the queue, and then share the next one.
        if (this.#savesInFlight === 0) this.#proposeWaitingWrites()
        this.serveReads()
        const work = core.takeWork()
        probe.report({ kind: 'changed', save: work?.save })
        this.#noteMembership()
        if (work?.save !== undefined) probe.traceAppend(work.save.entries)
        // A commit belongs to the writes of an earlier round. It is noted before a message announces it.
        this.#noteCommit()
        if (work === undefined) break
        // Sending comes first, so that the followers' disks work at the same time as the leader's.
        for (const message of work.messages) this.#send(message)
        if (work.save !== undefined) this.#save(work.save)
        if (work.apply !== undefined) this.#scheduleApply(work.apply)
      }
      if (this.isRunning) this.#noteRole()
      this.#updateBacklog()
      this.tickSoon()
    } catch (error) {
      this.fail(error)
    }
  }

  // 1. STAMP

  /**
   * Encodes a command with a timestamp above those of all earlier entries, because a later entry must be a newer version of
   * its keys. Pass the result to {@link propose}. Commands without versions, such as a split, skip this step.
   *
   * @throws SandboxError the errors of the option `nextTimestamp`
   */
  async stamp(encode: (ts: bigint) => Uint8Array, timer?: WaitTimer): Promise<StampedCommand | Refused> {
    const { core, nextTimestamp } = this.parts
    assert(nextTimestamp !== undefined, 'a group with stamped commands has a source of timestamps')
    // WAIT, after an election: a new leader knows the timestamps of its predecessors only once it has applied their entries.
    if (!this.isReady) await this.untilReady(timer)
    // WAIT, rarely: the store has run out of timestamps. One write fetches more, and later ones share its wait and its error.
    while (this.#timestampFetch !== undefined) {
      timer?.begin('timestamp')
      await this.#timestampFetch
    }
    if (!this.isReady) return this.refusal()
    const { term } = core
    const floorTs = this.#lastTs
    const next = nextTimestamp(floorTs)
    const ts = typeof next === 'bigint' ? next : await this.#waitForTimestamp(next, timer)
    if (ts === undefined) {
      markCovered('the leader changes while a write waits for its timestamp')
      return this.refusal()
    }
    assert(ts > floorTs, 'timestamps grow')
    return { kind: 'stamped', data: encode(ts), ts, term, encode }
  }

  // 2. PROPOSE

  /**
   * Queues a command for the log, and resolves when this replica has applied it. Only the leader accepts commands. The
   * comment at the top of this file lists the steps in between.
   *
   * @param command its bytes must not change afterwards
   * @param onAppended is called when the command has a log entry
   * @throws SandboxError INVALID_ARGUMENT if the command is too long for the log or the transport, and those of {@link stamp}
   */
  async propose(
    command: Uint8Array | StampedCommand,
    onAppended?: OnAppended,
    timer?: WaitTimer,
  ): Promise<ProposalResult<Result>> {
    const { core, settings } = this.parts
    const isStamped = 'ts' in command
    const data = isStamped ? command.data : command
    this.#checkLength(data)
    if (!this.isLeader) return this.refusal()
    const isQueueFull = this.#waitingWrites.length > 0 && this.#waitingBytes + data.length > settings.maxWaitingBytes
    if (isQueueFull || (this.#backlogBytes > 0 && this.#isBacklogFull)) return refused('UNCOMMITTED_LIMIT', core.leader)
    if (isStamped) {
      // Another write or another leader can overtake this write, mostly while a debugger pauses it. It then begins again.
      if (command.ts <= this.#lastTs || command.term !== core.term) {
        const again = await this.stamp(command.encode, timer)
        return again.kind === 'refused' ? again : this.propose(again, onAppended, timer)
      }
      assert(this.isReady, 'a leader stays ready for the rest of its term')
      this.#lastTs = command.ts
    }
    timer?.begin(this.#savesInFlight > 0 ? 'log' : 'thread')
    // WAIT: the caller stays here until `#answer` is called. The write itself continues in `run`.
    return await new Promise((answer) => {
      this.#waitingWrites.push({ data, onAppended, timer, answer }) // @stage raftNode.propose
      this.#waitingBytes += data.length
      this.#updateBacklog()
      this.runAtEndOfTurn()
    })
  }

  /** Gives a batch of waiting writes to the core. After a refusal it tries the next, because no further round would follow. */
  #proposeWaitingWrites(): void {
    const { core, env } = this.parts
    while (this.#waitingWrites.length > 0) {
      const commands = this.#nextBatch()
      const first = core.propose(commands)
      const writes = this.#waitingWrites.splice(0, commands.length)
      for (const { data } of writes) this.#waitingBytes -= data.length
      assert(this.#waitingWrites.length > 0 || this.#waitingBytes === 0, 'an empty queue has no bytes')
      if (typeof first === 'string') {
        for (const { answer } of writes) answer(refused(first, core.leader))
        continue
      }
      const nowMs = env.clock.monotonicMs()
      for (const [position, { data, onAppended, timer, answer }] of writes.entries()) {
        const entry = { index: first.index + position, term: first.term }
        timer?.begin('log', nowMs)
        this.answerWhenApplied(entry, answer, timer)
        onAppended?.(entry, data)
      }
      return
    }
  }

  /** Returns the commands of the oldest waiting writes that fit into a batch. It returns at least one. */
  #nextBatch(): readonly Uint8Array[] {
    const { maxBatchEntries, maxBatchBytes } = this.parts.settings
    const commands: Uint8Array[] = []
    let bytes = 0
    for (const { data } of this.#waitingWrites) {
      bytes += data.length
      if (commands.length > 0 && (commands.length >= maxBatchEntries || bytes > maxBatchBytes)) break
      commands.push(data)
    }
    return commands
  }

  /** Remembers the caller of a new entry, for `#answer`. */
  protected answerWhenApplied(
    { index, term }: EntryId,
    answer: ProposedEntry<Result>['answer'],
    timer?: WaitTimer,
  ): void {
    assert(index > this.#seen.commitIndex, 'a new entry comes after the committed ones')
    assert(!this.#proposedByIndex.has(index), 'the uncommitted entries of an earlier term have been answered')
    this.#proposedByIndex.set(index, { term, answer, timer, committedMs: undefined })
  }

  // 3. SEND AND SAVE

  /** Sends a message without waiting. `RaftNode.receive` will pass the reply to the core, and ask for another round. */
  #send(message: Message): void {
    if (message.type === 'InstallSnapshot') this.parts.snapshots.send(message) // @stage raft.send:sendSnapshot
    else this.parts.outbox.sendRaft(message) // @stage raft.send:message raft.send:askToLead
  }

  /** Appends to the log, and begins to sync it. A request with only a new commit index needs no sync. */
  #save(request: SaveRequest): void {
    const { log, probe } = this.parts
    const { hardState, snapshot, entries, needsSync } = request
    assert(needsSync || (entries.length === 0 && snapshot === undefined), 'entries and snapshots are synced')
    if (snapshot !== undefined) this.#prepareForSnapshot(snapshot)
    const reset = snapshot && { index: snapshot.index, term: snapshot.term }
    // The probe calls both functions at once, unless a breakpoint pauses them. An error of either stops the node.
    const synced = probe.save(request, this, {
      append: () => log.append({ hardState, reset, entries: entries.length > 0 ? entries : undefined }), // @stage log.append
      sync: () => (needsSync ? log.sync() : undefined), // @stage log.sync
    })
    if (needsSync) this.#lastSave = this.#finishSave(request, synced).catch((error: unknown) => this.fail(error))
  }

  /** Reports a save to the core once it is durable. A leader then counts its own copy, and a follower acknowledges. */
  async #finishSave(request: SaveRequest, synced: Promise<void>): Promise<void> {
    const earlierSave = this.#lastSave
    this.#savesInFlight += 1
    // WAIT for the disk. All regions of the store share the sync.
    await synced
    // WAIT, rarely: the core needs the reports in order, and an earlier save may still be installing a snapshot.
    await earlierSave
    if (request.snapshot !== undefined && this.isRunning) await this.parts.snapshots.install(request.snapshot)
    this.#savesInFlight -= 1
    this.changeCore((core) => core.saved(request))
  }

  // 4. COMMIT
  //
  // WAIT for a majority. This step is the core's: `Leader.advanceCommitIndex` commits an entry in the round after the deciding
  // save or reply. The core's work in that round, or after this replica's own save, then has the entry in `apply`.

  /** Records for traces which entries are committed, and for the timings of their requests which are saved or can be applied. */
  #noteCommit(): void {
    const { core, probe, env } = this.parts
    const seen = this.#seen
    const { commitIndex, savedIndex } = core
    assert(commitIndex >= seen.commitIndex, 'a commit is never taken back')
    if (core.isLeader && commitIndex > seen.commitIndex) {
      const pause = probe.traceCommit(seen.commitIndex + 1, commitIndex, core.term)
      if (pause !== undefined) void this.callStateMachine(() => pause)
    }
    // The followers can be a majority by themselves, but the leader applies only what it has saved.
    const applicableIndex = Math.min(commitIndex, savedIndex)
    if (core.isLeader && (savedIndex > seen.savedIndex || applicableIndex > seen.applicableIndex)) {
      const nowMs = env.clock.monotonicMs()
      for (let index = seen.savedIndex + 1; index <= savedIndex; index++)
        this.#proposedByIndex.get(index)?.timer?.begin('majority', nowMs)
      for (let index = seen.applicableIndex + 1; index <= applicableIndex; index++) {
        const proposed = this.#proposedByIndex.get(index)
        if (proposed === undefined) continue
        proposed.committedMs = nowMs
        proposed.timer?.begin('engine', nowMs)
      }
    }
    seen.commitIndex = commitIndex
    seen.savedIndex = savedIndex
    seen.applicableIndex = applicableIndex
  }

  // 5. APPLY

  /**
   * Applies a batch in the background. WAIT for the batch before, and for this replica's own save: until both have ended, the
   * core keeps committed entries in its log. A snapshot that is being taken also comes first.
   */
  #scheduleApply(request: ApplyRequest): void {
    const { core, env, snapshots } = this.parts
    void this.callStateMachine(async () => {
      // A follower first saves what has just arrived, because clients wait for its log, but not for its state machine.
      if (!core.isLeader) await endOfTurn(env.clock)
      // A snapshot from the leader may have replaced the entries meanwhile.
      if (snapshots.isInstalling) this.changeCore(() => core.applied(request))
      else if (this.isRunning) await this.#apply(request)
    })
  }

  async #apply(request: ApplyRequest): Promise<void> {
    const { core, log, stateMachine, probe, snapshots } = this.parts
    const { entries, membership } = request
    const last = entries.at(-1)
    assert(
      last !== undefined && entries[0]?.index === this.applied.index + 1,
      'entries are applied in order, each once',
    )
    assert(last.index <= core.commitIndex, 'only committed entries are applied')
    assert(last.index <= core.savedIndex, 'the state machine is never ahead of the log on disk')

    const trace = probe.entriesOf(entries)
    const applyStage = trace && enterStage(trace, 'stateMachine.onApply', { entries })
    if (applyStage?.resumed !== undefined) await applyStage.resumed
    if (!this.isRunning) return
    assert(this.#applying === this.#applied, 'the state machine gets one batch at a time')
    this.#applying = { last: { index: last.index, term: last.term }, membership }
    // WAIT for the raw engine. A put continues in `RegionStateMachine.onApply`, in engine/raft-kv.
    const results = await stateMachine.onApply(request) // @stage stateMachine.onApply
    if (results.length !== entries.length) throw wrongResultCount(entries.length, results.length)
    if (!this.isRunning) return
    applyStage?.leave()
    probe.applied(last.index)

    const wasReady = this.isReady
    this.#applied = this.#applying
    // The core must know that a membership change is applied before a listener proposes the next one.
    this.changeCore(() => core.applied(request))
    if (!this.isRunning) return
    probe.report({ kind: 'applied', entries, results })
    if (this.isReady && !wasReady) this.#beginServing()
    this.#answer(entries, results)
    log.releaseUpTo(core.lastApplied)
    snapshots.compactLogIfDue(core.lastApplied)
  }

  // 6. ANSWER

  /** Answers the writes of applied entries, and the reads that have waited for them. */
  #answer(entries: readonly Entry[], results: readonly Result[]): void {
    for (const [position, { index, term }] of entries.entries()) {
      const proposed = this.#proposedByIndex.get(index)
      if (proposed === undefined) continue
      assert(position in results, 'there is a result for every entry')
      this.#proposedByIndex.delete(index)
      const { answer, committedMs } = proposed
      // If the entry has another term, a new leader has replaced ours, which can then never be committed.
      if (term !== proposed.term) answer(refused('NO_LEADER', 0))
      else answer({ kind: 'applied', index, term, result: results[position] as Result, committedMs }) // @stage closure.run
    }
    this.parts.reads.appliedTo(this.applied.index)
  }

  // That was the life of a write that succeeds. One that is interrupted is REFUSED if it has no entry yet. Otherwise its
  // outcome is UNKNOWN, because another leader may still commit the entry.

  /** Reacts to a new role. It cannot miss a leader that steps down and is re-elected, because an election waits for the disk. */
  #noteRole(): void {
    const { core, probe, outbox, transfer } = this.parts
    const { role, leader } = core
    const before = this.#seen.roleState
    if (role === before.role && leader === before.leader) return
    this.#seen.roleState = { role, leader }
    probe.report({ kind: 'role-changed', role, leader, term: core.term })
    if (before.role === 'leader') this.#stopLeading()
    if (role === 'leader') outbox.contacts.restart()
    transfer.onLeaderKnown(leader, core.id)
  }

  #stopLeading(): void {
    const { core, reads, outbox, snapshots, catchUpReader } = this.parts
    this.#refuseWaitingWrites()
    // Committed entries will still be applied here, so their callers keep waiting.
    this.#answerUnknown(core.commitIndex + 1, Infinity)
    reads.leadershipLost(this.refusal())
    outbox.leadershipLost()
    snapshots.leadershipLost()
    catchUpReader.clear()
  }

  #prepareForSnapshot(snapshot: Snapshot): void {
    this.parts.snapshots.beginInstalling(snapshot)
    this.parts.catchUpReader.clear()
    this.#answerUnknown(this.applyingIndex + 1, snapshot.index)
  }

  /** Answers all requests, unless this node leads. Call it if the node stops, or a hanging disk keeps it from applying entries. */
  abandonRequests(): void {
    if (this.isLeader) return
    this.#refuseWaitingWrites()
    this.#updateBacklog()
    this.#answerUnknown(0, Infinity)
    this.parts.reads.end(this.refusal())
    this.parts.transfer.end(this.refusal())
  }

  #refuseWaitingWrites(): void {
    assert(!this.isLeader, 'a leader keeps its waiting writes')
    for (const { answer } of this.#waitingWrites.splice(0)) answer(this.refusal())
    this.#waitingBytes = 0
    for (const resume of this.#leadershipWaiters) resume(undefined)
  }

  #answerUnknown(firstIndex: number, lastIndex: number): void {
    for (const [index, { answer }] of this.#proposedByIndex) {
      if (index < firstIndex || index > lastIndex) continue
      this.#proposedByIndex.delete(index)
      answer({ kind: 'unknown', leader: this.parts.core.leader })
    }
  }

  /** Returns the reason why this node cannot serve a request that needs a ready leader. */
  protected refusal(): Refused {
    const { isLeader, leader } = this.parts.core
    if (!this.isRunning) return refused('NODE_STOPPED', leader)
    return refused(isLeader ? 'NOT_READY' : 'NOT_LEADER', leader)
  }

  /**
   * Whether a follower must take no more entries for now. That is only so while it saves or applies earlier ones: uncommitted
   * entries may need later ones before they leave the backlog.
   */
  protected get isOverloaded(): boolean {
    const { core } = this.parts
    return this.#isBacklogFull && (this.#savesInFlight > 0 || core.commitIndex > core.lastApplied)
  }

  get #isBacklogFull(): boolean {
    return this.parts.backlog.bytes > this.parts.settings.maxBacklogBytes
  }

  #updateBacklog(): void {
    const bytes = this.isRunning ? this.#waitingBytes + this.parts.core.unappliedBytes : 0
    this.parts.backlog.bytes += bytes - this.#backlogBytes
    this.#backlogBytes = bytes
  }

  #checkLength({ length: bytes }: Uint8Array): void {
    const { regionId, transport } = this.parts
    const maxBytes = Math.min(MAX_PAYLOAD_BYTES, transport.maxCommandBytes ?? Infinity)
    if (bytes <= maxBytes) return
    throw new SandboxError('INVALID_ARGUMENT', text('dataErrors.longCommand', { bytes, most: maxBytes }), {
      details: { regionId },
    })
  }

  // The rare waits of `stamp`

  /** Waits until this node {@link isReady} or no longer leads, for at most `leaderWaitMs`. */
  async untilReady(timer?: WaitTimer): Promise<void> {
    if (!this.isLeader || this.isReady) return
    const { env, settings } = this.parts
    const timeout = new AbortController()
    timer?.begin('leader')
    await this.#unlessLeadershipChanges(env.clock.sleep(settings.leaderWaitMs, timeout.signal))
    timeout.abort()
  }

  #waitForTimestamp(next: Promise<bigint>, timer: WaitTimer | undefined): Promise<bigint | undefined> {
    timer?.begin('timestamp')
    this.#timestampFetch = this.#unlessLeadershipChanges(next).finally(() => (this.#timestampFetch = undefined))
    return this.#timestampFetch
  }

  /** Returns the result of a promise, or undefined as soon as this leader becomes ready or stops leading. */
  #unlessLeadershipChanges<Value>(promise: Promise<Value>): Promise<Value | undefined> {
    return new Promise((resolve, reject) => {
      this.#leadershipWaiters.add(resolve)
      void promise.then(resolve, reject).finally(() => this.#leadershipWaiters.delete(resolve))
    })
  }

  #beginServing(): void {
    for (const resume of this.#leadershipWaiters) resume(undefined)
    this.parts.probe.report({ kind: 'leader-ready', term: this.applied.term })
  }

  // Asking for a round

  /** Passes an event to the core, and asks for a round. It never throws: an error stops the node. */
  protected changeCore(change: (core: NodeParts<Result>['core']) => void): void {
    this.parts.ticker.wake()
    if (!this.isRunning) return
    try {
      change(this.parts.core)
      this.runSoon()
    } catch (error) {
      this.fail(error)
    }
  }

  /** Runs the loop at the end of this turn of the event loop, so that the requests of one turn share a sync and messages. */
  protected runAtEndOfTurn(): void {
    this.parts.ticker.wake()
    if (this.#isDueAtEndOfTurn) return
    this.#isDueAtEndOfTurn = true
    this.parts.env.clock.atEndOfTurn(this.run)
  }

  /** Runs the loop in a microtask. */
  runSoon(): void {
    if (this.#isDueSoon) return
    this.#isDueSoon = true
    queueMicrotask(this.runIfDue)
  }

  /** Runs the loop now if {@link runSoon} has asked for it, so that heartbeats and their replies can join a batch. */
  readonly runIfDue = (): void => {
    if (!this.#isDueSoon) return
    this.#isDueSoon = false
    this.run()
  }

  // Sharing the state machine with snapshots

  /**
   * Calls the state machine after all earlier calls have ended. It never rejects: an error stops the node, and the result for a
   * stopped node is undefined.
   */
  callStateMachine<Value>(call: () => Promise<Value>): Promise<Value | undefined> {
    const result = this.#lastMachineCall.then(async () => {
      try {
        return this.isRunning ? await call() : undefined
      } catch (error) {
        this.fail(toStateMachineError(error))
        return undefined
      }
    })
    this.#lastMachineCall = result
    return result
  }

  /** Continues after a snapshot that the state machine has restored. */
  continueAfterSnapshot(restored: AppliedState): void {
    assert(restored.last.index > this.applied.index, 'a snapshot is ahead of the state that it replaces')
    this.#applied = restored
    this.#applying = restored
    this.parts.probe.report({ kind: 'snapshot-installed', last: restored.last })
    this.parts.reads.appliedTo(restored.last.index)
  }

  // State

  #noteMembership(): void {
    const { membership } = this.parts.core
    if (membership !== this.#seen.membership) this.parts.probe.report({ kind: 'membership-changed', membership })
    this.#seen.membership = membership
  }

  /** Whether this node believes that it leads. A newer leader may exist, so reads need `readBarrier`. */
  get isLeader(): boolean {
    return this.isRunning && this.parts.core.isLeader
  }

  /** Whether this node leads and has applied an entry of its own term, and therefore all entries of its predecessors. */
  get isReady(): boolean {
    return this.isLeader && this.applied.term === this.parts.core.term
  }

  /** The last entry that the state machine has applied. */
  get applied(): EntryId {
    return this.#applied.last
  }

  /** The last index that was passed to the state machine. */
  protected get applyingIndex(): number {
    return this.#applying.last.index
  }

  /** The members as of the last entry that was passed to the state machine. */
  get membership(): Membership {
    return this.#applying.membership
  }

  protected get unansweredCount(): number {
    return this.#waitingWrites.length + this.#proposedByIndex.size
  }

  /** A promise that resolves when the calls of the state machine so far have ended. */
  protected get stateMachineIdle(): Promise<unknown> {
    return this.#lastMachineCall
  }

  /** Whether the node has neither stopped nor failed. */
  abstract readonly isRunning: boolean
  /** Stops the node with this error, unless it has stopped already. */
  abstract fail(thrown: unknown): void
  /** Asks the schedule for the next tick, because something may have become due. */
  abstract tickSoon(): void
  protected abstract serveReads(): void
}

function wrongResultCount(expected: number, found: number): SandboxError {
  const details = { expected, found }
  return new SandboxError('RAFT_STATE_MACHINE_FAILED', text('dataErrors.wrongResultCount', details), { details })
}
