import { RaftError } from './errors'
import type { HardState } from './log/storage'
import { entriesSize } from './model/entry'
import type { Message } from './model/message'
import type { RaftState } from './protocol/raft-state'
import { hardStateOf } from './protocol/raft-state'
import { step } from './protocol/step'
import {
  needsStorageAppend,
  storageAppendMessage,
  storageAppendResponse,
  storageApplyMessage,
  storageApplyResponse,
} from './protocol/storage-messages'
import type { Ready, SoftState } from './ready'

/** Collects a member's pending work into Readys, and remembers what it has handed out. RawNode documents the methods. */
export class ReadySource {
  readonly #raft: RaftState
  readonly #asyncStorageWrites: boolean
  #previousSoftState: SoftState
  #previousHardState: HardState
  /** Synchronous storage: the responses of the storage threads, handled by advance(). */
  #stepsOnAdvance: readonly Message[] = []
  #awaitsAdvance = false

  constructor(raft: RaftState) {
    this.#raft = raft
    this.#asyncStorageWrites = raft.config.asyncStorageWrites
    this.#previousSoftState = { leader: raft.leader, role: raft.role }
    this.#previousHardState = hardStateOf(raft)
  }

  hasNext(): boolean {
    const raft = this.#raft
    const { log } = raft
    return (
      raft.messages.length > 0 ||
      raft.messagesAfterAppend.length > 0 ||
      log.unstable.hasNextEntries ||
      log.hasNextCommittedEntries(!this.#asyncStorageWrites) ||
      raft.readStates.length > 0 ||
      log.unstable.nextSnapshot() !== undefined ||
      this.#softStateChanged() ||
      this.#hardStateChanged()
    )
  }

  next(): Ready {
    if (this.#awaitsAdvance) {
      throw new RaftError('OUT_OF_ORDER', 'The last Ready was not advanced; call advance() before the next ready().')
    }
    const raft = this.#raft
    const { log } = raft
    const hardStateChanged = this.#hardStateChanged()
    const hardState = hardStateChanged ? hardStateOf(raft) : undefined
    const softState = this.#softStateChanged() ? { leader: raft.leader, role: raft.role } : undefined
    const entries = log.unstable.nextEntries()
    const snapshot = log.unstable.nextSnapshot()
    const committedEntries = log.nextCommittedEntries(!this.#asyncStorageWrites)
    const ready: Ready = {
      softState,
      hardState,
      readStates: raft.readStates,
      entries,
      snapshot,
      committedEntries,
      messages: raft.messages,
      mustSync:
        entries.length > 0 || raft.term !== this.#previousHardState.term || raft.vote !== this.#previousHardState.vote,
    }
    if (this.#asyncStorageWrites) this.#addStorageMessages(ready)
    else this.#addMessagesAfterAppend(ready)
    this.#accept(ready)
    return ready
  }

  /** Creates the orders to the storage threads. Messages that wait for storage are their responses. */
  #addStorageMessages(ready: Ready): void {
    const raft = this.#raft
    if (needsStorageAppend(raft, ready)) raft.messages.push(storageAppendMessage(raft, ready))
    if (ready.committedEntries.length > 0) raft.messages.push(storageApplyMessage(raft, ready.committedEntries))
  }

  /** The caller writes before it sends. Messages to this node itself wait for advance(). */
  #addMessagesAfterAppend(ready: Ready): void {
    const raft = this.#raft
    const steps: Message[] = []
    for (const message of raft.messagesAfterAppend) (message.to === raft.id ? steps : raft.messages).push(message)
    const appended = storageAppendResponse(raft, ready.snapshot)
    if (appended !== undefined) steps.push(appended)
    if (ready.committedEntries.length > 0) steps.push(storageApplyResponse(raft, ready.committedEntries))
    this.#stepsOnAdvance = steps
    this.#awaitsAdvance = true
  }

  #accept(ready: Ready): void {
    const raft = this.#raft
    if (ready.softState !== undefined) this.#previousSoftState = ready.softState
    if (ready.hardState !== undefined) this.#previousHardState = ready.hardState
    if (ready.readStates.length > 0) raft.readStates = []
    raft.messages = []
    raft.messagesAfterAppend = []
    raft.log.unstable.acceptInProgress()
    const last = ready.committedEntries.at(-1)
    if (last !== undefined) {
      raft.log.acceptApplying(last.index, entriesSize(ready.committedEntries), !this.#asyncStorageWrites)
    }
  }

  advance(): void {
    if (this.#asyncStorageWrites) {
      throw new RaftError(
        'OUT_OF_ORDER',
        'With asynchronous storage there is no advance(); step the responses instead.',
      )
    }
    if (!this.#awaitsAdvance) throw new RaftError('OUT_OF_ORDER', 'There is no Ready to advance; call ready() first.')
    const steps = this.#stepsOnAdvance
    this.#stepsOnAdvance = []
    this.#awaitsAdvance = false
    for (const message of steps) step(this.#raft, message)
  }

  #softStateChanged(): boolean {
    return this.#raft.leader !== this.#previousSoftState.leader || this.#raft.role !== this.#previousSoftState.role
  }

  #hardStateChanged(): boolean {
    const { term, vote, commit } = this.#previousHardState
    return this.#raft.term !== term || this.#raft.vote !== vote || this.#raft.log.committedIndex !== commit
  }
}
