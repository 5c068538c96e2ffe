import { invariant } from '../errors'
import type { RaftEvent, RareCaseEvent } from '../model/event'
import { hasVote, type Membership } from '../model/membership'
import { decodeMembershipChange, membershipAfter } from '../model/membership-change'
import type { Message } from '../model/message'
import { NO_NODE, type NodeId } from '../model/node-id'
import type { ApplyRequest, SaveRequest, StoredLog } from '../model/storage'
import type { CoreOptions, CoreSettings } from '../options'
import { Durability } from './durability'
import { ElectionTimer } from './election-timer'
import { ReplicatedLog } from './replicated-log'

/** The state that a member has in every role: the "State" box in figure 2, without the part for leaders. */
export class ServerState {
  readonly id: NodeId
  readonly settings: CoreSettings
  readonly log: ReplicatedLog
  readonly storedLog: Pick<StoredLog, 'snapshot'>
  readonly durability: Durability
  readonly timer: ElectionTimer
  readonly report: (event: RaftEvent | RareCaseEvent) => void
  /** The membership after the last applied change, or that of the snapshot which is being installed. */
  membership: Membership
  /** Whether the member has stopped its timers because the group is idle; see `roles/quiescence.ts`. */
  isQuiescent = false
  #currentTerm: number
  #votedFor: NodeId
  #outgoing: Message[] = []
  #applying: ApplyRequest | undefined

  constructor(options: CoreOptions) {
    const { hardState } = options.storedLog
    this.id = options.id
    this.settings = options.settings
    this.storedLog = options.storedLog
    this.log = new ReplicatedLog(options.storedLog, options.appliedIndex)
    this.durability = new Durability(this.log, hardState, (message) => this.send(message))
    this.timer = new ElectionTimer(options)
    this.report = options.onEvent
    this.membership = options.membership
    this.#currentTerm = hardState.term
    this.#votedFor = hardState.vote
  }

  /** The highest term that this member has seen. */
  get currentTerm(): number {
    return this.#currentTerm
  }

  /** The candidate that has this member's vote in the current term, or 0. */
  get votedFor(): NodeId {
    return this.#votedFor
  }

  get isVoter(): boolean {
    return hasVote(this.membership, this.id)
  }

  /** Moves to a later term, in which the member has not voted yet (§5.1). */
  enterTerm(term: number): void {
    invariant(term > this.#currentTerm, 'terms only grow')
    this.#currentTerm = term
    this.#votedFor = NO_NODE
  }

  /** Gives this term's vote to a candidate (§5.2). */
  voteFor(candidate: NodeId): void {
    invariant(this.#votedFor === NO_NODE || this.#votedFor === candidate, 'a member votes once in a term')
    this.#votedFor = candidate
  }

  /**
   * Commits the membership changes that the log proves to be committed. Then it returns whether this member can campaign: it
   * is a voter, and its membership is recent enough to count votes; see `membership.ts`.
   */
  prepareCampaign(): boolean {
    const { log } = this
    const changes = log.unappliedChanges()
    // A change in the log proves that the one before it is committed, even if a crash has lost that commit index.
    log.commitUpTo(changes.at(-2)?.index ?? 0)
    if (log.isInstallingSnapshot || changes.some(({ index }) => index <= log.commitIndex)) {
      this.report({ kind: 'rare-case', name: 'campaign-postponed' })
      return false
    }
    return this.isVoter && Math.max(this.#currentTerm, log.lastIndex) < Number.MAX_SAFE_INTEGER
  }

  /** Sends a message that does not depend on the disk. For the others, see {@link Durability.sendWhenSaved}. */
  send(message: Message): void {
    this.#outgoing.push(message)
  }

  /** Returns the messages that may leave now, and forgets them. */
  takeMessages(): readonly Message[] {
    const messages = this.#outgoing
    this.#outgoing = []
    return messages
  }

  /** Returns a request to save the persistent state, if that has changed. */
  takeSaveRequest(): SaveRequest | undefined {
    return this.durability.takeRequest({ term: this.#currentTerm, vote: this.#votedFor, commit: this.log.commitIndex })
  }

  /** Returns the next entries for the state machine if `commitIndex > lastApplied` (§5.3). */
  takeApplyRequest(): ApplyRequest | undefined {
    const { log } = this
    // After a crash, the state machine must not be ahead of the log.
    const last = Math.min(log.commitIndex, this.durability.savedIndex)
    if (last <= log.lastApplied || this.#applying !== undefined) return undefined
    const entries = log.nextToApply(last, this.settings.maxApplyingBytes)
    const change = entries[0]?.type === 'membership' ? decodeMembershipChange(entries[0].data) : undefined
    // No leader appends an invalid change. If one is in the log nevertheless, all members skip it.
    const after = change && membershipAfter(this.membership, change)
    this.#applying = { entries, membership: after ?? this.membership, changeContext: after && change?.context }
    return this.#applying
  }

  /** Records that the driver has applied the entries from {@link takeApplyRequest}. A membership change counts from now on. */
  applied(request: ApplyRequest): void {
    const last = request.entries.at(-1)
    invariant(request === this.#applying && last !== undefined, 'a request to apply is answered once')
    this.#applying = undefined
    if (this.log.markApplied(last)) this.membership = request.membership
  }
}
