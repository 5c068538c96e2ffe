import { SandboxError } from '../../shared/sandbox-error'
import { describeConfState } from '../core/describe'
import type { ConfState } from '../core/model/conf-state'
import type { EntryId } from '../core/model/entry'
import type { Message } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'
import type { Snapshot } from '../core/model/snapshot'
import type { RawNode } from '../core/raw-node'
import type { SnapshotChunkMessage, SnapshotProgressMessage } from '../transport/peer-message'
import { stage } from '../../tracing/stage'
import type { Tracer } from '../../tracing/stage'
import { jsonDatum } from '../../tracing/stage-data'
import type { ApplyQueue } from './apply-queue'
import { GROUP_START } from './node-recovery'
import type { Outbox } from './outbox'
import type { RaftNodeOptions, RaftSettings } from './raft-node-options'
import type { ReplicationTracer } from './replication-tracer'
import type { StoredSnapshot } from './snapshot/snapshot-file'
import { isSnapshot, toCoreSnapshot } from './snapshot/snapshot-file'
import { SnapshotReceiver } from './snapshot/snapshot-receiver'
import { SnapshotSender } from './snapshot/snapshot-sender'
import type { SnapshotStore } from './snapshot/snapshot-store'
import { text } from '../../shared/words/text'
import type { StateMachine, StateMachineSnapshot } from './state-machine'
import { markCovered } from '../../shared/coverage-points'

type SnapshotOptions = Pick<RaftNodeOptions<never>, 'regionId' | 'log' | 'observer' | 'onWarning'> & {
  readonly stateMachine: Pick<StateMachine<unknown>, 'persist' | 'snapshotsFrom' | 'acceptSnapshot' | 'declineSnapshot'>
}

/** The parts of a GroupDriver that snapshots need. */
export interface SnapshotDriver {
  readonly core: Pick<RawNode, 'applied'>
  readonly applyQueue: Pick<ApplyQueue<unknown>, 'confState' | 'createSnapshot'>
  readonly outbox: Pick<Outbox, 'send' | 'sendRaft'>
  readonly tracer: Pick<ReplicationTracer, 'membershipTrace'>
  committedIndex(): number
  reportSnapshot(to: NodeId, arrived: boolean): void
  fail(thrown: unknown): void
}

/** Log gaps kept after a snapshot that a member may be receiving, so that it does not need the next one at once. */
const GAPS_AFTER_SNAPSHOT = 10

/**
 * Saves, sends, receives and installs the snapshots of one replica. Cuts the log after enough entries: up to the
 * persisted state, or up to a new snapshot if the state machine cannot persist.
 */
export class GroupSnapshots {
  readonly #options: SnapshotOptions
  readonly #settings: RaftSettings
  readonly #store: SnapshotStore
  readonly #driver: SnapshotDriver
  readonly #sender: SnapshotSender
  readonly #receiver: SnapshotReceiver
  /** The log is reset for it, but the state is not restored yet. */
  #installing: Snapshot | undefined
  /** The state machine keeps a place for it. */
  #accepted: Snapshot | undefined
  #isChecking = false
  #saving: Promise<EntryId | undefined> | undefined
  #persisting: Promise<void> | undefined
  /** The last snapshot, cut or attempt. */
  #lastIndex: number
  #isStopped = false

  constructor(options: SnapshotOptions, settings: RaftSettings, store: SnapshotStore, driver: SnapshotDriver) {
    this.#options = options
    this.#settings = settings
    this.#store = store
    this.#driver = driver
    this.#lastIndex = Math.max(store.newest?.last.index ?? 0, options.log.mark.index)
    const { regionId, onWarning: warn, observer } = options
    const send = driver.outbox.send.bind(driver.outbox)
    this.#sender = new SnapshotSender(store, settings, {
      regionId,
      send,
      sendRaft: driver.outbox.sendRaft.bind(driver.outbox),
      warn,
      reportSnapshot: driver.reportSnapshot,
    })
    this.#receiver = new SnapshotReceiver(store, {
      regionId,
      send,
      warn,
      isKnown: ({ snapshot }) => snapshot.index <= driver.committedIndex(),
      isInstalling: () => this.#installing !== undefined,
      received: ({ last }) => observer?.snapshotReceived?.(last),
    })
  }

  get isSending(): boolean {
    return !this.#sender.isIdle
  }

  tick(): void {
    if (!this.#sender.isIdle) this.#sender.tick()
  }

  send(message: Message): void {
    this.#sender.begin(message)
  }

  take(from: NodeId, message: SnapshotChunkMessage | SnapshotProgressMessage): void {
    if (message.kind === 'snapshot-chunk') this.#receiver.take(from, message)
    else this.#sender.takeProgress(from, message)
  }

  /**
   * Whether the file of a MsgSnap is here and can be restored, or is not needed. The next progress message informs the
   * sender.
   *
   * @param retry called once the state machine has accepted the snapshot
   */
  mayStep({ snapshot }: Message, retry: () => void): boolean {
    if (snapshot === null || snapshot.index <= this.#driver.committedIndex()) return true
    const { newest } = this.#store
    if (this.#installing !== undefined || this.#store.isChanging || !isSnapshot(newest, snapshot)) return false
    const { stateMachine } = this.#options
    if (stateMachine.acceptSnapshot === undefined || isSame(this.#accepted, snapshot)) return true
    if (!this.#isChecking) {
      this.#isChecking = true
      stateMachine.acceptSnapshot(this.#store.read(newest)).then(
        (isAccepted) => {
          this.#isChecking = false
          if (!isAccepted || this.#isStopped) return
          this.#accepted = snapshot
          retry()
        },
        (thrown: unknown) => {
          this.#isChecking = false
          // The sender tries again.
          if (!this.#isStopped) this.#options.onWarning(SandboxError.from(thrown))
        },
      )
    }
    return false
  }

  /** Call it after the core has handled a MsgSnap. */
  stepped(): void {
    if (this.#accepted === undefined || this.#installing !== undefined) return
    // The core did not need it.
    this.#accepted = undefined
    this.#options.stateMachine.declineSnapshot?.()
  }

  /** Until the snapshot is installed, no other may replace it. */
  beginInstalling(snapshot: Snapshot): void {
    this.#installing = snapshot
  }

  /** Undefined if the file is missing. */
  stateOf(snapshot: Snapshot): AsyncIterable<Uint8Array> | undefined {
    const stored = this.#store.newest
    return isSnapshot(stored, snapshot) ? this.#store.read(stored) : undefined
  }

  installed(index: number): void {
    this.#installing = undefined
    this.#accepted = undefined
    this.#lastIndex = Math.max(this.#lastIndex, index)
  }

  /** Stops sending snapshots, which only a leader does. */
  leadershipLost(): void {
    this.#sender.stop()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#sender.stop()
    await Promise.all([this.#saving, this.#persisting, this.#receiver.stop()])
  }

  /** If none reaches the log and suits the current members, returns undefined and starts to save one. */
  newestForMembers(): Snapshot | undefined {
    const { newest } = this.#store
    const serves =
      newest !== undefined &&
      newest.last.index >= Math.max(this.#options.log.mark.index, this.#options.stateMachine.snapshotsFrom ?? 0) &&
      isSameMembership(newest.confState, this.#driver.applyQueue.confState)
    if (serves) return toCoreSnapshot(newest)
    void this.save(this.#driver.tracer.membershipTrace)
    return undefined
  }

  appliedTo(index: number): void {
    if (this.#isWithin(1, this.#lastIndex, index)) return
    const { stateMachine } = this.#options
    if (stateMachine.persist === undefined) void this.save()
    // A running snapshot cuts the log itself, and must not end before the cut.
    else if (this.#saving === undefined && this.#persisting === undefined) {
      this.#lastIndex = index
      this.#persisting = this.#persistAndCut().finally(() => {
        this.#persisting = undefined
      })
    }
  }

  /** Never rejects. Returns the newest snapshot's last entry; undefined if there is nothing to save, or it failed. */
  save(trace?: Tracer): Promise<EntryId | undefined> {
    this.#saving ??= this.#saveAsStage(trace).finally(() => {
      this.#saving = undefined
    })
    return this.#saving
  }

  async #saveAsStage(trace: Tracer | undefined): Promise<EntryId | undefined> {
    const describe = () => ({ before: [], cause: text('causes.snapshot.save') })
    const outcome = (last: EntryId | undefined) => ({
      after: last === undefined ? [] : [jsonDatum('last entry', 'meta', last)],
    })
    return stage(trace, 'snapshot.save', describe, () => this.#save(), outcome)
  }

  /** Never rejects. The log is still complete after a failure, so that is only a warning. */
  async #persistAndCut(): Promise<void> {
    const durable = await this.#persist()
    if (durable === undefined || this.#isStopped) return
    markCovered('a log is cut after its data was flushed')
    const { newest } = this.#store
    const isForMembers = newest !== undefined && this.#isWithin(GAPS_AFTER_SNAPSHOT, newest.last.index, durable.index)
    await this.#cutLog(isForMembers ? Math.min(durable.index, newest.last.index) : durable.index)
    if (!isForMembers && !this.#isStopped) await this.#discardBefore(this.#options.log.mark.index)
  }

  /** Call it while the group sleeps: all members have all entries, so the files only take space. */
  discardUnneeded(): void {
    const { newest, hasArriving } = this.#store
    if (hasArriving) void this.#discardArriving()
    const isBusy = this.#saving !== undefined || this.#persisting !== undefined
    if (newest === undefined || isBusy || this.#options.stateMachine.persist === undefined) return
    this.#persisting = this.#persistAndDiscard(newest.last.index).finally(() => {
      this.#persisting = undefined
    })
  }

  /** Never rejects. */
  async #discardArriving(): Promise<void> {
    try {
      await this.#store.discardArriving()
    } catch (error) {
      if (!this.#isStopped) this.#options.onWarning(SandboxError.from(error))
    }
  }

  /** Never rejects. */
  async #persistAndDiscard(index: number): Promise<void> {
    const durable = await this.#persist()
    // The group may have woken up.
    const isUnneeded = this.#sender.isIdle && this.#accepted === undefined && this.#installing === undefined
    if (durable === undefined || durable.index < index || !isUnneeded || this.#isStopped) return
    await this.#discardBefore(index + 1)
  }

  /** Whether the entries after `start` are few and small enough to stay in the log. */
  #isWithin(gaps: number, start: number, last: number): boolean {
    const { snapshotLogGap, snapshotLogBytes } = this.#settings
    const { log } = this.#options
    if (last - start >= snapshotLogGap * gaps) return false
    // A snapshot may have replaced them meanwhile.
    return last <= Math.max(start, log.mark.index) || log.startOfNewest(snapshotLogBytes * gaps, last) <= start
  }

  /** Never rejects. @returns undefined if it failed, or if the state machine cannot persist */
  async #persist(): Promise<EntryId | undefined> {
    try {
      return await this.#options.stateMachine.persist?.()
    } catch (error) {
      if (!this.#isStopped) this.#options.onWarning(SandboxError.from(error))
      return undefined
    }
  }

  /** Also discards a damaged snapshot, which would cause a warning at each start. */
  async #discardBefore(index: number): Promise<void> {
    try {
      await this.#store.discardBefore(index)
    } catch (error) {
      if (!this.#isStopped) this.#options.onWarning(SandboxError.from(error))
    }
  }

  async #save(): Promise<EntryId | undefined> {
    // Let the core finish its current step.
    await Promise.resolve()
    if (this.#isStopped) return undefined
    let state: StateMachineSnapshot
    try {
      state = await this.#driver.applyQueue.createSnapshot()
    } catch (error) {
      if (!this.#isStopped) this.#driver.fail(error)
      return undefined
    }
    const stored = await this.#storeState(state)
    if (stored === undefined || this.#isStopped) return undefined
    const { index } = state.applied.last
    if (stored.last.index === index) this.#options.observer?.snapshotSaved?.(stored.last)
    // The log may have entries that changed other regions, too, whose data is not in the snapshot.
    const { persist } = this.#options.stateMachine
    if (persist !== undefined && (await this.#persist()) === undefined) return stored.last
    // A received snapshot may be ahead of this node's log.
    await this.#cutLog(Math.min(index, stored.last.index))
    return stored.last
  }

  /** The log is still complete after a failure, so that is only a warning. */
  async #storeState(state: StateMachineSnapshot): Promise<StoredSnapshot | undefined> {
    const { mark } = this.#options.log
    // A founder has the data of a new group, which cannot apply its first entry while most members still need a snapshot.
    const isFounder =
      state.applied.last.index === 0 && mark.index === GROUP_START.index && this.#installing === undefined
    const applied = isFounder ? { last: mark, confState: this.#driver.applyQueue.confState } : state.applied
    this.#lastIndex = Math.max(this.#lastIndex, applied.last.index)
    try {
      if (applied.last.index === 0) return undefined
      const { newest } = this.#store
      const isThere = newest?.last.index === applied.last.index && isSameMembership(newest.confState, applied.confState)
      return isThere ? newest : await this.#store.save(applied, state.read(), () => this.#isStopped)
    } catch (error) {
      if (!this.#isStopped) this.#options.onWarning(SandboxError.from(error))
      return undefined
    } finally {
      await this.#release(state)
    }
  }

  async #release(state: StateMachineSnapshot): Promise<void> {
    try {
      await state.close()
    } catch (error) {
      this.#options.onWarning(SandboxError.from(error))
    }
  }

  /** @param index up to which the state is durable */
  async #cutLog(index: number): Promise<void> {
    const { log } = this.#options
    if (index <= log.mark.index) return
    const { keepLogEntries, snapshotLogBytes } = this.#settings
    const keptAfter = Math.max(index - keepLogEntries, log.startOfNewest(snapshotLogBytes, index))
    // The core needs entries until the whole apply order is applied.
    const lastIndexToDrop = Math.min(keptAfter, this.#driver.core.applied)
    if (lastIndexToDrop <= log.mark.index) return
    try {
      await log.cutPrefix(lastIndexToDrop)
      this.#options.observer?.logCut?.(log.mark)
    } catch (error) {
      this.#driver.fail(error)
    }
  }
}

function isSame(left: Snapshot | undefined, right: Snapshot): boolean {
  return left?.index === right.index && left.term === right.term
}

function isSameMembership(left: ConfState, right: ConfState): boolean {
  return describeConfState(left) === describeConfState(right)
}
