import { endOfTurn } from '#base/env/time/end-of-turn'
import { SandboxError } from '#base/errors/sandbox-error'
import { enterStage } from '#database/tracing/stage'
import { text } from '#locales/database/text'
import type { EntryId } from '../core/model/entry'
import type { Membership } from '../core/model/membership'
import type { ApplyRequest } from '../core/model/storage'
import type { RaftCore } from '../core/raft-core'
import type { GroupRequests } from './group-requests'
import type { NodeContext } from './raft-node-options'
import type { AppliedState, StateMachineSnapshot } from './state-machine'

/** A task that applies some commands, or one membership change. */
interface Batch {
  readonly kind: 'batch'
  readonly request: ApplyRequest
  /** Whether a snapshot has replaced the entries. */
  isDropped: boolean
}

/** A task other than applying, such as a snapshot, during which no entries are applied. */
interface ExclusiveWork {
  readonly kind: 'exclusive'
  readonly run: () => Promise<unknown>
  readonly cancel?: () => void
}

type Task = Batch | ExclusiveWork

/**
 * Calls the state machine, one call at a time. After each batch, it answers the requests that waited for these entries
 * and puts the core's request into the inbox.
 */
export class ApplyQueue<Result> {
  readonly #context: NodeContext<Result>
  readonly #core: RaftCore
  readonly #requests: GroupRequests<Result>
  #lastApplied: EntryId
  #applyingIndex: number
  #membership: Membership
  /** The tasks that have not begun. */
  readonly #tasks: Task[] = []
  #drainPromise: Promise<void> | undefined

  constructor(context: NodeContext<Result>, core: RaftCore, requests: GroupRequests<Result>, applied: AppliedState) {
    this.#context = context
    this.#core = core
    this.#requests = requests
    this.#lastApplied = applied.last
    this.#applyingIndex = applied.last.index
    this.#membership = applied.membership
  }

  /** The last entry that the state machine has applied. */
  get applied(): EntryId {
    return this.#lastApplied
  }

  /** The last index that was passed to the state machine. */
  get applyingIndex(): number {
    return this.#applyingIndex
  }

  /** The members as of {@link applyingIndex}. */
  get membership(): Membership {
    return this.#membership
  }

  /** Queues committed entries for the state machine. */
  apply(request: ApplyRequest): void {
    this.#enqueue({ kind: 'batch', request, isDropped: false })
  }

  /** Pauses the queue after its current tasks until a promise resolves. The promise must not reject. */
  waitFor(promise: Promise<unknown>): void {
    this.#enqueue({ kind: 'exclusive', run: () => promise })
  }

  /** Drops entries that a snapshot replaces. The core already uses the snapshot's membership. */
  dropWaiting(): void {
    for (const task of this.#tasks) if (task.kind === 'batch') task.isDropped = true
  }

  /**
   * Takes a snapshot of the state machine between two batches.
   * @throws SandboxError RAFT_NODE_STOPPED, also if an error of the state machine has stopped the node
   */
  createSnapshot(): Promise<StateMachineSnapshot> {
    return this.#runExclusively(() => this.#context.stateMachine.createSnapshot())
  }

  /**
   * Replaces the state with that of a snapshot.
   * @throws SandboxError the errors of {@link createSnapshot}
   */
  restore(applied: AppliedState, state: AsyncIterable<Uint8Array>): Promise<void> {
    const { stateMachine, inbox, probe } = this.#context
    return this.#runExclusively(async () => {
      await stateMachine.restoreSnapshot(applied, state)
      if (inbox.isClosed) return
      this.#lastApplied = applied.last
      this.#applyingIndex = applied.last.index
      this.#membership = applied.membership
      probe.report({ kind: 'snapshot-installed', last: applied.last })
      this.#requests.reads.appliedTo(applied.last.index)
    })
  }

  /** Cancels the waiting tasks, and resolves when the state machine is no longer in use. Close the inbox first. */
  async stop(): Promise<void> {
    for (const task of this.#tasks.splice(0)) cancel(task)
    await this.#drainPromise
  }

  #runExclusively<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#enqueue({
        kind: 'exclusive',
        run: () => work().then(resolve),
        cancel: () => reject(new SandboxError('RAFT_NODE_STOPPED', text('dataErrors.stopped'))),
      })
    })
  }

  #enqueue(task: Task): void {
    if (this.#context.inbox.isClosed) {
      cancel(task)
      return
    }
    this.#tasks.push(task)
    this.#drainPromise ??= this.#drain()
  }

  /** Runs tasks until the queue is empty. It never rejects: an error stops the node. */
  async #drain(): Promise<void> {
    // Never apply within the call that adds the task. A follower yields longer, because clients wait for its log write,
    // not for its state machine.
    await (this.#core.isLeader ? undefined : endOfTurn(this.#context.env.clock))
    for (let task = this.#tasks.shift(); task !== undefined; task = this.#tasks.shift()) {
      try {
        await (task.kind === 'batch' ? this.#applyBatch(task) : task.run())
      } catch (error) {
        // Failing the node also stops this queue.
        this.#context.fail(toStateMachineError(error))
        cancel(task)
      }
    }
    this.#drainPromise = undefined
  }

  async #applyBatch({ request, isDropped }: Batch): Promise<void> {
    const { stateMachine, inbox, probe } = this.#context
    const { entries } = request
    const lastEntry = entries.at(-1)
    if (isDropped || lastEntry === undefined) {
      inbox.put({ kind: 'applied', request })
      return
    }
    const trace = probe.entriesOf(entries)
    const applyStage = trace && enterStage(trace, 'stateMachine.onApply', { entries })
    if (applyStage?.resumed !== undefined) {
      await applyStage.resumed
      if (inbox.isClosed) return
    }
    this.#membership = request.membership
    this.#applyingIndex = lastEntry.index
    const results = await stateMachine.onApply(request) // @stage stateMachine.onApply
    if (results.length !== entries.length) throw wrongResultCount(entries.length, results.length)
    if (inbox.isClosed) return
    applyStage?.leave()
    probe.applied(lastEntry.index)
    this.#lastApplied = { index: lastEntry.index, term: lastEntry.term }
    // Notify the core first: it must know that a membership change is applied before the owner proposes the next one.
    inbox.put({ kind: 'applied', request })
    probe.report({ kind: 'applied', entries, results })
    this.#requests.applied(entries, results, this.#membership)
  }
}

function cancel(task: Task): void {
  if (task.kind === 'exclusive') task.cancel?.()
}

function wrongResultCount(expected: number, found: number): SandboxError {
  const reason = `It returned ${found} results for ${expected} entries.`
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
