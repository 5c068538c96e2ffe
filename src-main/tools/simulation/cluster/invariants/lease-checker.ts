import type { Clock } from '#base/env'
import { nodeOfMember } from '#database/model/member-id'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { CoreOptions } from '#database/raft/core/options'
import { RaftCore, type Tick } from '#database/raft/core/raft-core'
import { text } from '#locales/tools/lab-text'
import type { ReportInvariantViolation } from './internal-invariants'

/** The largest deviation of a clock's rate, as a fraction, at which leases are still safe. */
export const MAX_CLOCK_DRIFT = 0.04

interface Member {
  readonly core: RaftCore
  readonly isCurrent: () => boolean
  /** The moment, by the run's clock, at which the core was last given the time. */
  timeSetAtMs: number
  /** The time that the core was last given, by its node's clock. */
  leaseTimeMs: number
}

/** A Raft core that reports every clock reading that its driver passes to it. */
class TimedCore extends RaftCore {
  readonly #onTime: (nowMs: number) => void

  constructor(options: CoreOptions, onTime: (nowMs: number) => void) {
    super(options)
    this.#onTime = onTime
  }

  override tick(tick: Tick): boolean {
    this.#onTime(tick.nowMs)
    return super.tick(tick)
  }

  override beginRead(nowMs: number) {
    this.#onTime(nowMs)
    return super.beginRead(nowMs)
  }

  override readOnLease(nowMs: number): number | undefined {
    this.#onTime(nowMs)
    return super.readOnLease(nowMs)
  }
}

/** Checks that no leader of a group holds a lease once another one has been elected in a later term. */
export class LeaseChecker {
  readonly #regionId: number
  readonly #report: ReportInvariantViolation
  readonly #members = new Map<NodeId, Member>()
  #newestLeader = { id: 0, term: 0 }
  #clock: Pick<Clock, 'monotonicMs'> | undefined

  constructor(regionId: number, report: ReportInvariantViolation) {
    this.#regionId = regionId
    this.#report = report
  }

  /** Creates a member's core, and observes its lease. `clock` is the run's, which keeps going while machines sleep. */
  createCore(options: CoreOptions, clock: Pick<Clock, 'monotonicMs'>, isCurrent: () => boolean): RaftCore {
    const core: RaftCore = new TimedCore(options, (nowMs) => noteTime(nowMs))
    const member = { core, isCurrent, timeSetAtMs: 0, leaseTimeMs: 0 }
    this.#clock = clock
    this.#members.set(core.id, member)
    const noteTime = (nowMs: number): void => {
      if (!core.isLeader) return
      member.timeSetAtMs = clock.monotonicMs()
      member.leaseTimeMs = nowMs
      // The node is about to use or renew its lease. Its own clock may have missed some time.
      if (core.id !== this.#newestLeader.id) this.#checkLeaseExpired(member)
    }
    return core
  }

  /** Records a new leader, and checks that no earlier one still holds a lease. */
  elected(id: NodeId, term: number): void {
    if (term <= this.#newestLeader.term) return
    this.#newestLeader = { id, term }
    for (const member of this.#members.values()) if (member.core.id !== id) this.#checkLeaseExpired(member)
  }

  #checkLeaseExpired({ core, isCurrent, timeSetAtMs, leaseTimeMs }: Member): void {
    const { term, leaseEndMs } = core.status()
    if (!isCurrent() || leaseEndMs === 0) return
    const remainingMs = Math.floor(leaseEndMs - leaseTimeMs - ((this.#clock?.monotonicMs() ?? 0) - timeSetAtMs))
    if (term >= this.#newestLeader.term || remainingMs <= 0) return
    const node = nodeOfMember(core.id)
    const later = { other: text.node(nodeOfMember(this.#newestLeader.id)), later: this.#newestLeader.term }
    const message = text('violations.twoLeases', {
      node: text.node(node),
      region: this.#regionId,
      term,
      ms: remainingMs,
      ...later,
    })
    this.#report('one-lease', message, node, this.#regionId)
  }
}
