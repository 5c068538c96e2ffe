import type { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import type { RaftNode } from '#database/raft/node/raft-node'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { CoordinatorMember } from '../coordinator-node-options'
import type { MetaResult } from '../meta/meta-state-machine'

/** Tracks which coordinator leads, and provides read barriers. */
export class Leadership {
  readonly #members: readonly CoordinatorMember[]
  #node: RaftNode<MetaResult> | undefined
  /** The term in which this leader has applied all entries of earlier leaders, or 0 if there is none. */
  #readyTerm = 0
  #isSilenced = false

  constructor(members: readonly CoordinatorMember[]) {
    this.#members = members
  }

  /** Sets the Raft node, or undefined while it is closed. */
  attach(node: RaftNode<MetaResult> | undefined): void {
    this.#node = node
  }

  /** Hides the Raft node for good, so that a killed coordinator no longer acts as the leader. */
  silence(): void {
    this.#isSilenced = true
  }

  get node(): RaftNode<MetaResult> | undefined {
    return this.#isSilenced ? undefined : this.#node
  }

  /** The leader as far as this coordinator knows. */
  get leader(): CoordinatorMember | undefined {
    const leaderId = this.node?.leader ?? 0
    return this.#members.find(({ id }) => id === leaderId)
  }

  get isLeader(): boolean {
    return this.node?.isLeader === true
  }

  /** The term that this coordinator leads; 0 if it does not. */
  get ledTerm(): number {
    return this.node?.isLeader === true ? this.node.term : 0
  }

  /**
   * Waits until this leader has applied all entries of earlier leaders, and returns its term.
   * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER
   */
  async ready(): Promise<number> {
    const term = this.ledTerm
    if (term !== 0 && term === this.#readyTerm) return term
    const confirmedTerm = await this.readBarrier()
    // `readBarrier` does not set this itself, so that reads have no side effects.
    this.#readyTerm = confirmedTerm
    return confirmedTerm
  }

  /**
   * Confirms the leadership, waits until all writes acknowledged before the call are applied, and returns the term.
   * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER
   */
  async readBarrier(): Promise<number> {
    const node = this.node
    if (node === undefined) throw this.notLeaderError()
    const { term } = node
    const barrierResult = await node.readBarrier()
    if (barrierResult.kind !== 'readable' || this.ledTerm !== term) throw this.notLeaderError()
    return term
  }

  /** Creates an ERAFT_NOTLEADER error, with the leader's location if it is known. */
  notLeaderError(): SandboxError {
    const leader = this.leader
    if (leader === undefined || this.isLeader) {
      return dingoError(Errno.ERAFT_NOTLEADER, text('storeErrors.coordinator'), { advice: text('advice.soon') })
    }
    return dingoError(Errno.ERAFT_NOTLEADER, text('storeErrors.coordinator'), {
      advice: text('advice.askCoordinator', {
        coordinator: text.node(leader.id),
        address: formatHostPort(leader.serverLocation),
      }),
      leaderLocation: leader.serverLocation,
    })
  }
}
