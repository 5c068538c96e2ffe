import { haveSameItems } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { stage, type Tracer } from '#database/tracing/stage'
import type { EntryId } from '../core/model/entry'
import type { Membership } from '../core/model/membership'
import type { InstallSnapshot } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'
import type { Snapshot } from '../core/model/snapshot'
import type { RaftCore } from '../core/raft-core'
import type { SnapshotChunkMessage, SnapshotProgressMessage } from '../transport/peer-message'
import { GROUP_START } from './node-recovery'
import type { Outbox } from './outbox'
import type { NodeContext } from './raft-node-options'
import { matchesSnapshot, toCoreSnapshot, type StoredSnapshot } from './snapshot/snapshot-file'
import { SnapshotReceiver } from './snapshot/snapshot-receiver'
import { SnapshotSender } from './snapshot/snapshot-sender'
import type { SnapshotStore } from './snapshot/snapshot-store'
import type { StateMachineSnapshot } from './state-machine'

type SnapshotContext = Pick<
  NodeContext<unknown>,
  'regionId' | 'settings' | 'log' | 'stateMachine' | 'loop' | 'probe' | 'onWarning'
>

interface SnapshotParts {
  readonly core: Pick<RaftCore, 'commitIndex' | 'lastApplied' | 'snapshotEnded'>
  readonly outbox: Pick<Outbox, 'send' | 'sendRaft'>
}

/**
 * The factor by which the log may exceed its limits after a snapshot, so that a member that is receiving it does not
 * need the next one at once.
 */
const LOG_LIMIT_FACTOR_AFTER_SNAPSHOT = 10
/** The share of `snapshotLogBytes` that a quiescent or stopped replica keeps, for users and for members that are just behind. */
const SHORT_LOG_SHARE = 1 / 64

/**
 * Saves, sends, receives and installs the snapshots of one replica. After enough entries, it compacts the log up to the
 * persisted state, or up to a new snapshot if the state machine cannot persist.
 */
export class GroupSnapshots {
  readonly #context: SnapshotContext
  readonly #parts: SnapshotParts
  readonly #store: SnapshotStore
  readonly #sender: SnapshotSender
  readonly #receiver: SnapshotReceiver
  /** The snapshot for which the log has been reset, but whose state is not restored yet. */
  #installingSnapshot: Snapshot | undefined
  /** The snapshot that the state machine has accepted, and for which it holds a reservation. */
  #acceptedSnapshot: Snapshot | undefined
  #isAcceptPending = false
  #saveTask: Promise<EntryId | undefined> | undefined
  #persistTask: Promise<void> | undefined
  /** The index of the last snapshot or compaction, or of the last attempt at one. */
  #compactedIndex: number
  /** The index up to which the log is to be compacted, without regard for slow followers. */
  #requestedCompactIndex = 0

  constructor(context: SnapshotContext, parts: SnapshotParts, store: SnapshotStore) {
    this.#context = context
    this.#parts = parts
    this.#store = store
    this.#compactedIndex = Math.max(store.newest?.last.index ?? 0, context.log.mark.index)
    const { regionId, settings, loop, onWarning: warn, probe } = context
    const { core, outbox } = parts
    const send = outbox.send.bind(outbox)
    this.#sender = new SnapshotSender(store, settings, {
      regionId,
      send,
      sendRaft: outbox.sendRaft.bind(outbox),
      warn,
      reportSnapshot: (to, hasArrived) => {
        if (!hasArrived) markCovered('a snapshot does not arrive')
        core.snapshotEnded(to)
        loop.runSoon()
      },
    })
    this.#receiver = new SnapshotReceiver(store, {
      regionId,
      send,
      warn,
      isKnown: ({ snapshot }) => snapshot.index <= core.commitIndex,
      isInstalling: () => this.isInstalling,
      received: ({ last }) => probe.report({ kind: 'snapshot-received', last }),
    })
  }

  get #isStopped(): boolean {
    return !this.#context.loop.isRunning
  }

  /** Whether a snapshot has replaced the log, but not yet the state. */
  get isInstalling(): boolean {
    return this.#installingSnapshot !== undefined
  }

  get isSending(): boolean {
    return !this.#sender.isIdle
  }

  tick(): void {
    if (!this.#sender.isIdle) this.#sender.tick()
    // The member has caught up in another way, so nobody will send the rest of that snapshot.
    const { commitIndex } = this.#parts.core
    if (this.#store.hasIncomingUpTo(commitIndex) && this.#receiver.isIdle)
      this.#store.discardIncomingUpTo(commitIndex).catch(this.#warn)
  }

  /** Begins to transfer the snapshot of an InstallSnapshot message to its receiver. */
  send(message: InstallSnapshot): void {
    this.#sender.begin(message)
  }

  /** Handles a chunk of an incoming snapshot, or a progress report about an outgoing one. */
  receive(from: NodeId, message: SnapshotChunkMessage | SnapshotProgressMessage): void {
    if (message.kind === 'snapshot-chunk') this.#receiver.receive(from, message)
    else this.#sender.onProgress(from, message)
  }

  /**
   * Whether an InstallSnapshot may go to the core: its file has arrived and can be restored, or is not needed. The next
   * progress message informs the sender.
   * @param retry called once the state machine has accepted the snapshot
   */
  mayDeliver({ snapshot }: InstallSnapshot, retry: () => void): boolean {
    if (snapshot.index <= this.#parts.core.commitIndex) return true
    const { newest } = this.#store
    if (this.#installingSnapshot !== undefined || this.#store.isChanging || !matchesSnapshot(newest, snapshot))
      return false
    const { stateMachine } = this.#context
    if (stateMachine.acceptSnapshot === undefined || isSameSnapshot(this.#acceptedSnapshot, snapshot)) return true
    if (!this.#isAcceptPending) {
      this.#isAcceptPending = true
      stateMachine.acceptSnapshot(this.#store.read(newest)).then(
        (isAccepted) => {
          this.#isAcceptPending = false
          if (!isAccepted || this.#isStopped) return
          this.#acceptedSnapshot = snapshot
          retry()
        },
        (thrown: unknown) => {
          this.#isAcceptPending = false
          // A warning is enough, because the sender tries again.
          this.#warn(thrown)
        },
      )
    }
    return false
  }

  /**
   * Releases the state machine's reservation unless the snapshot is being installed. Call it after the core has handled
   * an InstallSnapshot.
   */
  delivered(): void {
    if (this.#acceptedSnapshot === undefined || this.#installingSnapshot !== undefined) return
    // The core did not need the snapshot.
    this.#acceptedSnapshot = undefined
    this.#context.stateMachine.declineSnapshot?.()
  }

  /** Notes the snapshot that is being installed. Until it is installed, no other may replace it. */
  beginInstalling(snapshot: Snapshot): void {
    this.#installingSnapshot = snapshot
  }

  /** Restores the state from the received file. Call when the reset of the log is saved. */
  async install(snapshot: Snapshot): Promise<void> {
    const { index, term, membership } = snapshot
    const storedSnapshot = this.#store.newest
    assert(matchesSnapshot(storedSnapshot, snapshot), 'a snapshot stays while it is being installed', { index })
    const { loop, stateMachine } = this.#context
    const applied = { last: { index, term }, membership }
    await loop.callStateMachine(async () => {
      await stateMachine.restoreSnapshot(applied, this.#store.read(storedSnapshot))
      if (loop.isRunning) loop.continueAfterSnapshot(applied)
    })
    if (this.#isStopped) return
    // A later snapshot cannot have begun, because `mayDeliver` refuses it until now.
    this.#installingSnapshot = undefined
    this.#acceptedSnapshot = undefined
    this.#compactedIndex = Math.max(this.#compactedIndex, index)
  }

  /** Stops sending snapshots, which only a leader does. */
  leadershipLost(): void {
    this.#sender.stop()
  }

  async stop(): Promise<void> {
    this.#sender.stop()
    await Promise.all([this.#saveTask, this.#persistTask, this.#receiver.stop()])
  }

  /**
   * Returns the newest snapshot if it reaches the log and suits the current members. Otherwise it returns undefined and
   * starts to save one, after which the core asks again.
   */
  newestForMembers(): Snapshot | undefined {
    const snapshot = this.#usableSnapshot()
    if (snapshot !== undefined) return snapshot
    void this.save(this.#context.probe.membershipTrace).then(() => {
      // After a failure, the next attempt waits for a heartbeat.
      if (!this.#isStopped && this.#usableSnapshot() !== undefined) this.#context.loop.runSoon()
    })
    return undefined
  }

  #usableSnapshot(): Snapshot | undefined {
    const { newest } = this.#store
    const isUsable =
      newest !== undefined &&
      newest.last.index >= Math.max(this.#context.log.mark.index, this.#context.stateMachine.snapshotsFrom ?? 0) &&
      isSameMembership(newest.membership, this.#context.loop.membership)
    return isUsable ? toCoreSnapshot(newest) : undefined
  }

  /** Compacts the log if enough entries have been applied since the last time. `index` is the applied index. */
  compactLogIfDue(index: number): void {
    const start = Math.max(this.#compactedIndex, this.#context.log.mark.index)
    if (!this.#isWithinLogLimits(1, start, index)) this.#beginCompaction(index)
  }

  /** Compacts the log up to an index at the store's request; see `RaftNode.compactLogUpTo`. */
  compactLogUpTo(index: number): void {
    this.#requestedCompactIndex = index
    if (this.#installingSnapshot === undefined) this.#beginCompaction(this.#parts.core.lastApplied)
  }

  #beginCompaction(index: number): void {
    const { stateMachine } = this.#context
    if (stateMachine.persist === undefined) void this.save()
    // A running snapshot cuts the log itself, and must not end before the cut.
    else if (this.#saveTask === undefined && this.#persistTask === undefined) {
      this.#compactedIndex = index
      this.#persistTask = this.#persistAndCompact().finally(() => {
        this.#persistTask = undefined
        // A group that has quiesced meanwhile needs another tick for `discardUnneeded`.
        this.#context.loop.tickSoon()
      })
    }
  }

  /** Saves a snapshot and returns its last entry, or undefined if nothing needs saving or it fails. Never rejects. */
  save(trace?: Tracer): Promise<EntryId | undefined> {
    this.#saveTask ??= this.#saveAsStage(trace).finally(() => {
      this.#saveTask = undefined
      this.#context.loop.tickSoon()
    })
    return this.#saveTask
  }

  async #saveAsStage(trace: Tracer | undefined): Promise<EntryId | undefined> {
    return stage(trace, 'snapshot.save', {}, () => this.#saveAndCompact())
  }

  /**
   * Makes the state durable, and compacts the log up to it. It never rejects: the log is still complete if persisting
   * fails, so that is only a warning.
   */
  async #persistAndCompact(): Promise<void> {
    const durable = await this.#persist()
    if (durable === undefined || this.#isStopped) return
    markCovered('a log is cut after its data was flushed')
    const { newest } = this.#store
    const keepsSnapshot =
      newest !== undefined && this.#isWithinLogLimits(LOG_LIMIT_FACTOR_AFTER_SNAPSHOT, newest.last.index, durable.index)
    await this.#compactLog(keepsSnapshot ? Math.min(durable.index, newest.last.index) : durable.index)
    // This also discards a damaged snapshot, which would cause a warning at each start.
    if (!keepsSnapshot && !this.#isStopped)
      await this.#store.discardBefore(this.#context.log.mark.index).catch(this.#warn)
  }

  /**
   * Deletes the snapshot files, and most of a long log. Call it while the group is quiescent: all members then have all
   * entries, so both only take space, and the next start would have to check the log.
   */
  discardUnneeded(): void {
    const { log, loop, stateMachine } = this.#context
    const { newest } = this.#store
    const isBusy = this.#saveTask !== undefined || this.#persistTask !== undefined
    if (isBusy || stateMachine.persist === undefined) return
    const isLogLong = this.#requestShortLog()
    if (!isLogLong && newest === undefined) return
    const { lastIndex } = log
    this.#persistTask = this.#persistAndDiscard(newest, isLogLong).finally(() => {
      this.#persistTask = undefined
      // The group may have written and quiesced again. Without new entries, a failing flush would be repeated for ever.
      if (log.lastIndex !== lastIndex) loop.tickSoon()
    })
  }

  /**
   * Compacts most of a long log, which the next start would have to check. Call it after {@link stop}. A member that lacks
   * these entries will get a snapshot. It never rejects.
   */
  async compactAfterStop(): Promise<void> {
    if (this.#context.stateMachine.persist === undefined || !this.#requestShortLog()) return
    const durable = await this.#persist()
    if (durable !== undefined) await this.#compactLog(Math.min(durable.index, this.#requestedCompactIndex))
  }

  /** Lets the next compaction keep only the newest entries, and returns true, if at least half of the log would go. */
  #requestShortLog(): boolean {
    const { log, settings } = this.#context
    const keptBytes = settings.snapshotLogBytes * SHORT_LOG_SHARE
    if (log.startOfNewest(2 * keptBytes, log.lastIndex) <= log.mark.index) return false
    this.#requestedCompactIndex = log.startOfNewest(keptBytes, log.lastIndex)
    return true
  }

  /** Makes the state durable. Unless a snapshot is in use, it then deletes `snapshot` and compacts a long log. Never rejects. */
  async #persistAndDiscard(snapshot: StoredSnapshot | undefined, isLogLong: boolean): Promise<void> {
    const durable = await this.#persist()
    // The group may have woken up.
    const isUnneeded =
      this.#sender.isIdle && this.#acceptedSnapshot === undefined && this.#installingSnapshot === undefined
    if (durable === undefined || !isUnneeded || this.#isStopped) return
    if (snapshot !== undefined && snapshot.last.index <= durable.index)
      await this.#store.discardBefore(snapshot.last.index + 1).catch(this.#warn)
    if (isLogLong && !this.#isStopped) await this.#compactLog(Math.min(durable.index, this.#requestedCompactIndex))
  }

  /** Whether the entries in `(start, last]` are within `factor` times the log's limits on count and size. */
  #isWithinLogLimits(factor: number, start: number, last: number): boolean {
    const { snapshotLogGap, snapshotLogBytes } = this.#context.settings
    const { log } = this.#context
    if (last - start >= snapshotLogGap * factor) return false
    // A snapshot may have replaced the entries meanwhile.
    return last <= Math.max(start, log.mark.index) || log.startOfNewest(snapshotLogBytes * factor, last) <= start
  }

  /** Makes the state durable, and returns its last entry. Returns undefined if that fails or is not supported. */
  async #persist(): Promise<EntryId | undefined> {
    try {
      return await this.#context.stateMachine.persist?.()
    } catch (error) {
      this.#warn(error)
      return undefined
    }
  }

  async #saveAndCompact(): Promise<EntryId | undefined> {
    const { loop, stateMachine } = this.#context
    const state = await loop.callStateMachine(() => stateMachine.createSnapshot())
    if (state === undefined) return undefined
    const storedSnapshot = await this.#writeSnapshotFile(state) // @stage snapshot.save
    if (storedSnapshot === undefined || this.#isStopped) return undefined
    const { index } = state.applied.last
    if (storedSnapshot.last.index === index)
      this.#context.probe.report({ kind: 'snapshot-saved', last: storedSnapshot.last })
    // The log may have entries that changed other regions, too, whose data is not in the snapshot.
    if (stateMachine.persist !== undefined && (await this.#persist()) === undefined) return storedSnapshot.last
    // A received snapshot may be ahead of this node's log.
    await this.#compactLog(Math.min(index, storedSnapshot.last.index))
    return storedSnapshot.last
  }

  /** Writes the state to a snapshot file, and closes it. A failure is only a warning, because the log is still complete. */
  async #writeSnapshotFile(state: StateMachineSnapshot): Promise<StoredSnapshot | undefined> {
    const { mark } = this.#context.log
    // A new group cannot apply its first entry while most members still need a snapshot. So the founding member, which
    // has the data, saves one at the log's start.
    const isFounder =
      state.applied.last.index === 0 && mark.index === GROUP_START.index && this.#installingSnapshot === undefined
    const applied = isFounder ? { last: mark, membership: this.#context.loop.membership } : state.applied
    this.#compactedIndex = Math.max(this.#compactedIndex, applied.last.index)
    try {
      if (applied.last.index === 0) return undefined
      const { newest } = this.#store
      const isAlreadySaved =
        newest?.last.index === applied.last.index && isSameMembership(newest.membership, applied.membership)
      return isAlreadySaved ? newest : await this.#store.save(applied, state.read(), () => this.#isStopped)
    } catch (error) {
      this.#warn(error)
      return undefined
    } finally {
      await state.close().catch((error: unknown) => this.#context.onWarning(SandboxError.from(error)))
    }
  }

  /** Compacts the log up to `index`, to which the state is durable, but keeps the newest entries for slow followers. */
  async #compactLog(index: number): Promise<void> {
    const { log } = this.#context
    if (index <= log.mark.index) return
    const { keepLogEntries, snapshotLogBytes } = this.#context.settings
    const keepAfterIndex = Math.max(
      index - keepLogEntries,
      log.startOfNewest(snapshotLogBytes, index),
      this.#requestedCompactIndex,
    )
    // The core may not have heard yet that the newest entries are applied.
    const lastIndexToDrop = Math.min(keepAfterIndex, index, this.#parts.core.lastApplied)
    if (lastIndexToDrop <= log.mark.index) return
    await log.compact(lastIndexToDrop).catch((error: unknown) => this.#context.loop.fail(error))
  }

  /** Reports an error as a warning, unless the node has stopped: then errors are only a consequence of that. */
  readonly #warn = (thrown: unknown): void => {
    if (!this.#isStopped) this.#context.onWarning(SandboxError.from(thrown))
  }
}

function isSameSnapshot(left: Snapshot | undefined, right: Snapshot): boolean {
  return left?.index === right.index && left.term === right.term
}

function isSameMembership(left: Membership, right: Membership): boolean {
  return (['voters', 'oldVoters', 'learners'] as const).every((list) => haveSameItems(left[list], right[list]))
}
