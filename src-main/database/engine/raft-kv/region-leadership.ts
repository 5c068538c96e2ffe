import { Emitter, rethrow } from '#base/emitter'
import type { Clock } from '#base/env'
import { nodeOfMember } from '#database/model/member-id'
import type { Entry } from '#database/raft/core/model/entry'
import type { RoleState } from '#database/raft/node/raft-node-event'
import type { EngineListener } from '../engine-listener'

export type LeadershipWaitResult = 'ready' | 'not-leader' | 'timeout'

/**
 * Tracks whether this replica leads and may serve writes. A new leader must first apply an entry of its own term.
 * Otherwise it could assign a timestamp below an earlier leader's write, and no read would ever see that version.
 */
export class RegionLeadership {
  readonly #regionId: number
  readonly #clock: Clock
  readonly #listener: EngineListener
  /** The id of the store that leads the region, or 0 if it is unknown. */
  leader = 0
  /** The term in which this replica leads; 0 if it does not. */
  term = 0
  /** Whether this replica leads and has applied an entry of its own term. */
  isReady = false
  #readyWaiters = new Set<(result: LeadershipWaitResult) => void>()
  readonly #lossEmitter = new Emitter<void>(rethrow)
  /** Fires when this replica stops leading. {@link leader} may be known already. */
  readonly onLost = this.#lossEmitter.event

  constructor(regionId: number, clock: Clock, listener: EngineListener) {
    this.#regionId = regionId
    this.#clock = clock
    this.#listener = listener
  }

  /** Waits until this replica is ready to lead, no longer leads, or the timeout has passed. */
  untilReady(timeoutMs: number): Promise<LeadershipWaitResult> {
    if (this.isReady) return Promise.resolve('ready')
    if (this.term === 0) return Promise.resolve('not-leader')
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(timeoutMs, () => {
        settle('timeout')
      })
      const settle = (result: LeadershipWaitResult) => {
        timer.cancel()
        this.#readyWaiters.delete(settle)
        resolve(result)
      }
      this.#readyWaiters.add(settle)
    })
  }

  /** Records a new role or leader that the Raft node reports, and notifies the listeners. */
  roleChanged({ leader: leaderId, role }: RoleState, currentTerm: number): void {
    const leader = nodeOfMember(leaderId)
    const term = role === 'leader' ? currentTerm : 0
    const hasLostLeadership = this.term !== 0 && term !== this.term
    if (term !== this.term) {
      this.#stopLeading()
      this.term = term
    }
    const isNewLeader = leader !== this.leader
    this.leader = leader
    if (hasLostLeadership) this.#lossEmitter.fire()
    if (isNewLeader) this.#listener.leaderChanged?.(this.#regionId, leader)
  }

  /** Marks the leader as ready once it has applied an entry of its own term. */
  applied(entries: readonly Entry[]): void {
    if (this.isReady || this.term === 0 || entries.at(-1)?.term !== this.term) return
    this.isReady = true
    this.#resolveWaiters('ready')
    this.#listener.leaderStarted?.(this.#regionId, this.term)
  }

  /** Gives up leadership and ends all waits, because the replica stops. */
  end(): void {
    this.#stopLeading()
    this.term = 0
    this.leader = 0
  }

  #stopLeading(): void {
    const wasReady = this.isReady
    this.isReady = false
    this.#resolveWaiters('not-leader')
    if (wasReady) this.#listener.leaderStopped?.(this.#regionId)
  }

  #resolveWaiters(result: LeadershipWaitResult): void {
    for (const settle of [...this.#readyWaiters]) settle(result)
  }
}
