import { endOfTurn } from '../../../base/env/time/end-of-turn'
import { assert } from '../../../base/errors/assert'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { decodeConfChange } from '../core/model/conf-change'
import type { ConfState } from '../core/model/conf-state'
import type { Entry, EntryId } from '../core/model/entry'
import type { Message } from '../core/model/message'
import type { RawNode } from '../core/raw-node'
import type { GroupRequests } from './group-requests'
import type { NodeContext } from './raft-node-options'
import { entryData } from './replication-tracer'
import { text } from '../../../words/database/text'
import type { AppliedState, StateMachineSnapshot } from './state-machine'

/** Commands, or one membership change. */
interface Batch {
  readonly kind: 'batch'
  /** None if a snapshot has replaced them. */
  entries: Entry[]
  /** The messages that the core gets when these entries and all before them are applied. */
  readonly responses: Message[]
}

/** Other work, during which no entries are applied. */
interface ExclusiveWork {
  readonly kind: 'exclusive'
  readonly run: () => Promise<unknown>
  readonly cancel?: () => void
}

type Task = Batch | ExclusiveWork

const MAX_BATCH_ENTRIES = 4096

/**
 * Calls the state machine, one call at a time. After each batch, it answers the requests that waited for these entries
 * and puts the responses for the core into the inbox.
 */
export class ApplyQueue<Result> {
  readonly #context: NodeContext<Result>
  readonly #core: RawNode
  readonly #requests: GroupRequests<Result>
  #applied: EntryId
  #applyingIndex: number
  #confState: ConfState
  /** The tasks that have not begun. */
  readonly #tasks: Task[] = []
  #running: Promise<void> | undefined

  constructor(context: NodeContext<Result>, core: RawNode, requests: GroupRequests<Result>, applied: AppliedState) {
    this.#context = context
    this.#core = core
    this.#requests = requests
    this.#applied = applied.last
    this.#applyingIndex = applied.last.index
    this.#confState = applied.confState
  }

  /** The last entry that the state machine has applied. */
  get applied(): EntryId {
    return this.#applied
  }

  /** Last index passed to the state machine. */
  get applyingIndex(): number {
    return this.#applyingIndex
  }

  /** The members as of {@link applyingIndex}. */
  get confState(): ConfState {
    return this.#confState
  }

  /** @param entries at least one */
  apply(entries: readonly Entry[], responses: readonly Message[]): void {
    let batch: Batch | undefined
    for (const entry of entries) {
      batch = this.#batchFor(entry)
      batch.entries.push(entry)
    }
    for (const response of responses) batch?.responses.push(response)
  }

  /** Pauses the queue. The promise must not reject. */
  waitFor(promise: Promise<unknown>): void {
    this.#add({ kind: 'exclusive', run: () => promise })
  }

  /** Drops entries that a snapshot replaces. The core already uses the snapshot's membership. */
  dropWaiting(): void {
    for (const task of this.#tasks) if (task.kind === 'batch') task.entries = []
  }

  /** @throws SandboxError RAFT_NODE_STOPPED, also if an error of the state machine has stopped the node */
  createSnapshot(): Promise<StateMachineSnapshot> {
    return this.#exclusively(() => this.#context.stateMachine.createSnapshot())
  }

  /** Replaces the state with that of a snapshot. @throws as {@link createSnapshot} */
  restore(applied: AppliedState, state: AsyncIterable<Uint8Array>): Promise<void> {
    const { stateMachine, inbox, observer } = this.#context
    return this.#exclusively(async () => {
      await stateMachine.restoreSnapshot(applied, state)
      if (inbox.isClosed) return
      this.#applied = applied.last
      this.#applyingIndex = applied.last.index
      this.#confState = applied.confState
      observer?.snapshotInstalled?.(applied.last)
      this.#requests.reads.appliedTo(applied.last.index)
    })
  }

  /** Call when the inbox is closed. Resolves when the state machine is no longer in use. */
  async stop(): Promise<void> {
    for (const task of this.#tasks.splice(0)) cancel(task)
    await this.#running
  }

  /** A command joins the commands that wait before it. */
  #batchFor(entry: Entry): Batch {
    const last = this.#tasks.at(-1)
    const isOpen = last?.kind === 'batch' && isCommand(last.entries[0]) && last.entries.length < MAX_BATCH_ENTRIES
    if (isOpen && isCommand(entry)) return last
    const batch: Batch = { kind: 'batch', entries: [], responses: [] }
    this.#add(batch)
    return batch
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#add({
        kind: 'exclusive',
        run: () => work().then(resolve),
        cancel: () => reject(new SandboxError('RAFT_NODE_STOPPED', text('dataErrors.stopped'))),
      })
    })
  }

  #add(task: Task): void {
    if (this.#context.inbox.isClosed) {
      cancel(task)
      return
    }
    this.#tasks.push(task)
    this.#running ??= this.#run()
  }

  /** Never rejects. */
  async #run(): Promise<void> {
    // Clients wait for the leader to apply, but for followers to write. Never within the call that adds the task.
    await (this.#core.isLeader ? undefined : endOfTurn(this.#context.env.clock))
    for (let task = this.#tasks.shift(); task !== undefined; task = this.#tasks.shift()) {
      try {
        await (task.kind === 'batch' ? this.#applyBatch(task) : task.run())
      } catch (error) {
        // This stops the queue, too.
        this.#context.fail(toStateMachineError(error))
        cancel(task)
      }
    }
    this.#running = undefined
  }

  async #applyBatch({ entries, responses }: Batch): Promise<void> {
    const { stateMachine, inbox, tracer, observer } = this.#context
    const [first] = entries
    const last = entries.at(-1)
    if (first === undefined || last === undefined) {
      inbox.put(responses)
      return
    }
    const applying = tracer.entriesOf(entries)?.enter('stateMachine.onApply', ({ index }) => ({
      before: entryData(entries, index),
      cause: text('causes.stateMachine.apply', { index }),
    }))
    if (applying?.held !== undefined) {
      await applying.held
      if (inbox.isClosed) return
    }
    const changeContext = isCommand(first) ? undefined : this.#changeMembership(first)
    this.#applyingIndex = last.index
    const results = await stateMachine.apply({ entries, confState: this.#confState, changeContext }) // @stage stateMachine.onApply
    if (results.length !== entries.length) throw wrongResultCount(entries.length, results.length)
    if (inbox.isClosed) return
    applying?.leave()
    if (tracer.isOn) tracer.applied(last.index)
    this.#applied = { index: last.index, term: last.term }
    // First the core: it must know that a membership change is applied before the owner proposes the next one.
    inbox.put(responses)
    observer?.applied?.(entries, results)
    this.#requests.applied(entries, results, this.#confState)
  }

  /** @returns its context */
  #changeMembership(entry: Entry): Uint8Array {
    const change = decodeConfChange(entry)
    // Undefined only for changes that a snapshot replaced.
    const confState = this.#core.applyConfChange(change, entry.index)
    assert(confState !== undefined, 'a membership change that is applied is news to the core', { index: entry.index })
    this.#context.observer?.membershipChanged?.(confState)
    this.#confState = confState
    return change.context
  }
}

function cancel(task: Task): void {
  if (task.kind === 'exclusive') task.cancel?.()
}

function isCommand(entry: Entry | undefined): boolean {
  return entry?.type === 'EntryNormal'
}

function wrongResultCount(expected: number, found: number): SandboxError {
  const reason = `It returned ${String(found)} results for ${String(expected)} entries.`
  return new SandboxError('RAFT_STATE_MACHINE_FAILED', text('dataErrors.stateMachineFailed', { reason }), {
    details: { expected, found },
  })
}

function toStateMachineError(thrown: unknown): SandboxError {
  if (SandboxError.is(thrown)) return thrown
  const reason = thrown instanceof Error ? thrown.message : String(thrown)
  return new SandboxError('RAFT_STATE_MACHINE_FAILED', text('dataErrors.stateMachineFailed', { reason }), {
    cause: thrown,
  })
}
