import { assert } from '#base/errors/assert'
import type { Entry, EntryId } from '../core/model/entry'
import type { Membership } from '../core/model/membership'
import type { NodeId } from '../core/model/node-id'
import type { RaftCore } from '../core/raft-core'
import { refusalOfProposal, type ProposalResult, type Refused, type UnknownOutcome } from './outcome'

const coreFailedOutcome: UnknownOutcome = {
  kind: 'unknown',
  message:
    'The Raft core failed while it handled the command. Read the key elsewhere to find out whether it was written.',
  leader: 0,
}

interface WaitingCommand<Result> {
  readonly data: Uint8Array
  readonly onAppended: ((entry: EntryId) => void) | undefined
  readonly resolve: (result: ProposalResult<Result>) => void
}

/** The limits on one batch of proposals, and on all that wait for the core. */
export interface ProposalLimits {
  readonly maxBatchEntries: number
  readonly maxBatchBytes: number
  readonly maxWaitingBytes: number
}

interface InFlightProposal<Result> {
  readonly term: number
  readonly resolve: (result: ProposalResult<Result>) => void
}

interface InFlightMembershipChange extends InFlightProposal<Membership> {
  readonly index: number
}

/** The unanswered proposals of one node. Code that removes one must answer it, so each is answered exactly once. */
export class PendingProposals<Result> {
  readonly #limits: ProposalLimits
  #waitingCommands: Array<WaitingCommand<Result>> = []
  #waitingBytes = 0
  readonly #inFlightByIndex = new Map<number, InFlightProposal<Result>>()
  #membershipChange: InFlightMembershipChange | undefined

  constructor(limits: ProposalLimits) {
    this.#limits = limits
  }

  get count(): number {
    return this.#waitingCommands.length + this.#inFlightByIndex.size + (this.#membershipChange === undefined ? 0 : 1)
  }

  /** Whether a command of this size fits into the queue. An empty queue accepts any size. */
  hasRoomFor(bytes: number): boolean {
    return this.#waitingCommands.length === 0 || this.#waitingBytes + bytes <= this.#limits.maxWaitingBytes
  }

  /**
   * Queues a command for {@link proposeBatch}, which passes its index and term to `onAppended`. If all goes well,
   * {@link resolveApplied} resolves the promise.
   */
  add(data: Uint8Array, onAppended?: WaitingCommand<Result>['onAppended']): Promise<ProposalResult<Result>> {
    return new Promise((resolve) => {
      this.#waitingCommands.push({ data, onAppended, resolve })
      this.#waitingBytes += data.length
    })
  }

  /**
   * Proposes the next batch of waiting commands. If the core refuses it, this tries the next batch too, because a
   * refusal gives the loop no reason to run again.
   */
  proposeBatch(core: RaftCore): void {
    while (this.#waitingCommands.length > 0) {
      const batch = this.#waitingCommands.splice(0, batchLength(this.#waitingCommands, this.#limits))
      for (const { data } of batch) this.#waitingBytes -= data.length
      let outcome
      try {
        outcome = core.propose(batch.map(({ data }) => data))
      } catch (error) {
        for (const { resolve } of batch) resolve(coreFailedOutcome)
        throw error
      }
      if (typeof outcome !== 'string') {
        this.#trackAppended(batch, outcome)
        return
      }
      const refusal = refusalOfProposal(outcome, core.leader)
      for (const { resolve } of batch) resolve(refusal)
    }
  }

  #trackAppended(batch: ReadonlyArray<WaitingCommand<Result>>, firstEntry: EntryId): void {
    const { term } = firstEntry
    for (const [position, { onAppended, resolve }] of batch.entries()) {
      const index = firstEntry.index + position
      onAppended?.({ index, term })
      // An earlier proposal that still waits at this index was replaced by another leader's entry.
      this.#inFlightByIndex.get(index)?.resolve(entryReplaced())
      this.#inFlightByIndex.set(index, { term, resolve })
    }
  }

  /** Tracks a membership change that the core has appended, and resolves with its outcome. */
  recordMembershipChange({ index, term }: EntryId): Promise<ProposalResult<Membership>> {
    this.#membershipChange?.resolve(entryReplaced())
    return new Promise((resolve) => {
      this.#membershipChange = { index, term, resolve }
    })
  }

  /** Resolves the proposals at the indexes of applied entries. One from another term was replaced, and is refused. */
  resolveApplied(entries: readonly Entry[], results: readonly Result[]): void {
    if (this.#inFlightByIndex.size === 0) return
    for (const [position, entry] of entries.entries()) {
      const { index, term } = entry
      const proposal = this.#inFlightByIndex.get(index)
      if (proposal === undefined) continue
      this.#inFlightByIndex.delete(index)
      assert(position in results, 'there is a result for every entry', { index })
      const result = results[position] as Result
      proposal.resolve(proposal.term === term ? { kind: 'applied', index, term, result } : entryReplaced()) // @stage closure.run
    }
  }

  /** Resolves the pending membership change if this applied entry is at its index. */
  resolveMembershipChange({ index, term }: Entry, membership: Membership): void {
    const change = this.#membershipChange
    if (change?.index !== index) return
    this.#membershipChange = undefined
    change.resolve(change.term === term ? { kind: 'applied', index, term, result: membership } : entryReplaced())
  }

  /**
   * Refuses waiting commands, and reports the outcome of uncommitted ones as unknown. Committed ones will still be
   * applied here.
   */
  leadershipLost(committedIndex: number, refusal: Refused): void {
    this.#refuseWaiting(refusal)
    this.#resolveAsUnknown(committedIndex + 1, Infinity, {
      kind: 'unknown',
      message:
        'This node lost leadership before the entry was committed; the next leader may still commit it. Read the data to check.',
      leader: refusal.leader,
    })
  }

  /** Reports the outcome of proposals as unknown, because a snapshot has replaced their entries. */
  replacedBySnapshot(firstIndex: number, lastIndex: number, leader: NodeId): void {
    const message = 'A snapshot replaced the entry, so its result is unknown. Read the data to check.'
    this.#resolveAsUnknown(firstIndex, lastIndex, { kind: 'unknown', message, leader })
  }

  /** Refuses waiting commands, and reports the outcome of all others as unknown, because the node stops. */
  end(refusal: Refused): void {
    this.#refuseWaiting(refusal)
    const message = 'This Raft node stopped before the result was known. Read from another member to check.'
    this.#resolveAsUnknown(0, Infinity, { kind: 'unknown', message, leader: refusal.leader })
  }

  #resolveAsUnknown(firstIndex: number, lastIndex: number, outcome: UnknownOutcome): void {
    for (const [index, proposal] of this.#inFlightByIndex) {
      if (index < firstIndex || index > lastIndex) continue
      this.#inFlightByIndex.delete(index)
      proposal.resolve(outcome)
    }
    const change = this.#membershipChange
    if (change === undefined || change.index < firstIndex || change.index > lastIndex) return
    this.#membershipChange = undefined
    change.resolve(outcome)
  }

  #refuseWaiting(refusal: Refused): void {
    const waitingCommands = this.#waitingCommands
    this.#waitingCommands = []
    this.#waitingBytes = 0
    for (const { resolve } of waitingCommands) resolve(refusal)
  }
}

/** Returns how many of the waiting commands fit into a batch; at least one. */
function batchLength(waitingCommands: ReadonlyArray<{ readonly data: Uint8Array }>, limits: ProposalLimits): number {
  let bytes = 0
  let count = 0
  for (const { data } of waitingCommands) {
    bytes += data.length
    if (count > 0 && (count >= limits.maxBatchEntries || bytes > limits.maxBatchBytes)) break
    count += 1
  }
  return count
}

/** Returns the refusal for a proposal whose entry was replaced, and so can never be committed. */
function entryReplaced(): Refused {
  return {
    kind: 'refused',
    code: 'NO_LEADER',
    message: 'A new leader replaced this entry, so it was not applied. Try again.',
    leader: 0,
  }
}
