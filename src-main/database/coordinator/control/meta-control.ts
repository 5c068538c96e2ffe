import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { dingoError, errnoOf } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaDraft } from '../meta/meta-state'
import type { MetaStateMachine } from '../meta/meta-state-machine'
import type { MetaView } from '../meta/meta-table'
import { skipUsedIds, usedIdsOf } from '../model/used-ids'
import type { Leadership } from './leadership'
import type { UsedIdsFile } from './used-ids-file'

/** A function that plans changes on a draft and returns the caller's result. It is synchronous, and may run twice. */
export type ControlFunction<Result> = (draft: MetaDraft) => Result

interface QueuedCall {
  /** Runs the control function and stores its answer or error. Adds nothing to the draft if it throws. */
  readonly plan: (draft: MetaDraft) => void
  readonly settle: () => void
  readonly fail: (error: unknown) => void
}

/**
 * The only place that changes the coordinators' metadata. Control functions run on the leader, one after the other. Calls that
 * arrive while an increment is being committed are batched into the next one. Every answer waits until the increment is applied,
 * errors too: they depend on the latest state.
 */
export class MetaControl {
  readonly #leadership: Leadership
  readonly #machine: MetaStateMachine
  readonly #clock: Pick<Clock, 'atEndOfTurn'>
  readonly #usedIds: UsedIdsFile | undefined
  /** The last term in which the metadata was compared with the file of used ids. */
  #usedIdsCheckedTerm = 0
  #queuedCalls: QueuedCall[] = []
  #isDraining = false
  /** A hook that can add changes to every increment before it is proposed. It must not throw. */
  beforeCommit: ((draft: MetaDraft) => void) | undefined
  /** A hook that runs after each increment that was applied while this coordinator leads. */
  onCommit: (() => void) | undefined

  constructor(
    leadership: Leadership,
    machine: MetaStateMachine,
    clock: Pick<Clock, 'atEndOfTurn'>,
    usedIds: UsedIdsFile | undefined,
  ) {
    this.#leadership = leadership
    this.#machine = machine
    this.#clock = clock
    this.#usedIds = usedIds
  }

  /** The applied metadata, which may be stale unless this coordinator leads. */
  get state(): MetaView {
    return this.#machine.state
  }

  /**
   * Runs a control function, commits its changes through Raft, and returns its result.
   * @throws SandboxError DINGODB_ERROR: ERAFT_COMMITLOG if the change may have been made. After ERAFT_NOTLEADER,
   * ERETRY_LATER, EILLEGAL_PARAMTETERS (the change is too large) and errors of the function itself, nothing was
   * changed.
   */
  run<Answer>(controlFunction: ControlFunction<Answer>): Promise<Answer> {
    return new Promise((resolve, reject) => {
      let settle = (): void => undefined
      this.#queuedCalls.push({
        plan: (draft) => {
          const callDraft = new MetaDraft(draft)
          try {
            const result = controlFunction(callDraft)
            draft.merge(callDraft)
            settle = () => resolve(result)
          } catch (thrown) {
            settle = () => reject(SandboxError.from(thrown))
          }
        },
        settle: () => settle(),
        fail: (error) => reject(SandboxError.from(error)),
      })
      if (!this.#isDraining) void this.#drain()
    })
  }

  /** Works like {@link run}, but plans on the applied state first, and writes nothing if that changes nothing. */
  async runIfNeeded(plan: ControlFunction<void>): Promise<void> {
    const trialDraft = new MetaDraft(this.#machine.state)
    plan(trialDraft)
    if (!trialDraft.isEmpty) await this.run(plan)
  }

  /** Waits until this coordinator leads, and its counters are above all used ids. @throws the errors of {@link run} */
  async ready(): Promise<void> {
    const term = await this.#leadership.ready()
    if (this.#usedIds !== undefined && term !== this.#usedIdsCheckedTerm) await this.run(() => undefined)
  }

  /** Reads the latest metadata. @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER, and errors of the function */
  async read<Answer>(reader: (state: MetaView) => Answer): Promise<Answer> {
    await this.#leadership.readBarrier()
    return reader(this.#machine.state)
  }

  async #drain(): Promise<void> {
    this.#isDraining = true
    try {
      while (this.#queuedCalls.length > 0) {
        await this.#processBatch(undefined)
      }
    } finally {
      this.#isDraining = false
    }
  }

  /**
   * Commits a batch of calls and settles their promises. Without `batch`, it takes all waiting calls once the leader is
   * ready, so that more can join.
   */
  async #processBatch(batch: readonly QueuedCall[] | undefined): Promise<void> {
    let calls = batch ?? []
    try {
      const term = await this.#leadership.ready()
      if (this.#usedIds !== undefined && term !== this.#usedIdsCheckedTerm) await this.#skipUsedIds(this.#usedIds, term)
      if (batch === undefined) calls = this.#takeQueuedCalls()
      await this.#commit(calls, term)
      for (const { settle } of calls) settle()
    } catch (thrown) {
      if (errnoOf(thrown) === Errno.EILLEGAL_PARAMTETERS && calls.length > 1) {
        // The batch is too large for one log entry, or has an invalid row, so retry each call alone.
        for (const call of calls) await this.#processBatch([call])
        return
      }
      for (const { fail } of batch === undefined && calls.length === 0 ? this.#takeQueuedCalls() : calls) fail(thrown)
    }
  }

  /**
   * Plans the calls on one draft, and proposes it as one log entry. Errors of the calls themselves are stored, not
   * thrown.
   * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if the changes exceed a log entry, or a row cannot be stored.
   */
  async #commit(calls: ReadonlyArray<Pick<QueuedCall, 'plan'>>, term: number): Promise<void> {
    const draft = new MetaDraft(this.#machine.state)
    for (const { plan } of calls) plan(draft)
    if (draft.isEmpty) {
      await this.#leadership.readBarrier()
      return
    }
    this.beforeCommit?.(draft)
    draft.bumpEpochs()
    const node = this.#leadership.node
    if (node === undefined) throw this.#leadership.notLeaderError()
    const { lastIncrementIndex, maxValueBytes } = this.#machine
    const increment = await draft.toIncrement(term, lastIncrementIndex, this.#clock, maxValueBytes) // @stage coordinator.commitMeta
    const outcome = await node.propose(increment).catch((thrown: unknown) => {
      throw explainIfTooLarge(SandboxError.from(thrown))
    })
    if (outcome.kind === 'applied' && outcome.result === 'applied') {
      // The new ids are saved before any caller learns them.
      if (this.#usedIds !== undefined) await this.#usedIds.write(usedIdsOf(this.state))
      this.onCommit?.()
      return
    }
    if (outcome.kind === 'applied') {
      throw dingoError(Errno.ERETRY_LATER, text('regionErrors.metadataChanged'), { advice: text('advice.again') })
    }
    if (outcome.kind === 'unknown') {
      const leaderLocation = this.#leadership.leader?.serverLocation
      const advice = text('advice.checkFirst')
      throw dingoError(Errno.ERAFT_COMMITLOG, text('regionErrors.leadershipLost'), { advice, leaderLocation })
    }
    if (outcome.code === 'UNCOMMITTED_LIMIT') {
      throw dingoError(Errno.ERETRY_LATER, text('regionErrors.tooManyChanges'), { advice: text('advice.soon') })
    }
    throw this.#leadership.notLeaderError()
  }

  /** Advances the counters of metadata that was restored from an older copy, before anything is planned on it. */
  async #skipUsedIds(file: UsedIdsFile, term: number): Promise<void> {
    const usedIds = await file.read()
    const counterDraft = new MetaDraft(this.state)
    if (usedIds !== undefined) skipUsedIds(counterDraft, usedIds)
    if (!counterDraft.isEmpty) {
      await this.#commit([{ plan: (draft) => draft.merge(counterDraft) }], term)
      file.reportOutdatedMetadata()
    }
    this.#usedIdsCheckedTerm = term
  }

  #takeQueuedCalls(): QueuedCall[] {
    const calls = this.#queuedCalls
    this.#queuedCalls = []
    return calls
  }
}

function explainIfTooLarge(error: SandboxError): SandboxError {
  if (error.code !== 'INVALID_ARGUMENT') return error
  return dingoError(
    Errno.EILLEGAL_PARAMTETERS,
    text('coordinatorRequests.changeTooLarge', { message: error.fullText }),
    { cause: error },
  )
}
