import type { Clock } from '../../../../base/env'
import type { RaftConfig } from '../../../../database/raft/core/config'
import type { NodeId } from '../../../../database/raft/core/model/node-id'
import { RawNode } from '../../../../database/raft/core/raw-node'
import { nodeOfMember } from '../../../../database/model/member-id'
import { text } from '../../../../words/tools/text'
import type { ReportPromise } from './promise-checks'

/** Leases are safe only if no clock is faster or slower by more than this share. */
export const MOST_CLOCK_DRIFT = 0.04

interface Member {
  readonly core: RawNode
  readonly isCurrent: () => boolean
  /** When the core was last given the time, by the clock of the run. */
  timeSetAtMs: number
}

/** Checks that no leader of a group holds a lease once another one has been elected in a later term. */
export class OneLease {
  readonly #regionId: number
  readonly #report: ReportPromise
  readonly #members = new Map<NodeId, Member>()
  #newest = { id: 0, term: 0 }
  #clock: Pick<Clock, 'monotonicMs'> | undefined

  constructor(regionId: number, report: ReportPromise) {
    this.#regionId = regionId
    this.#report = report
  }

  /** Creates the core of a member, and observes its lease. @param clock the run's clock, which keeps going while machines sleep */
  createCore(config: RaftConfig, clock: Pick<Clock, 'monotonicMs'>, isCurrent: () => boolean): RawNode {
    const core = new RawNode(config)
    const member = { core, isCurrent, timeSetAtMs: 0 }
    this.#clock = clock
    this.#members.set(core.id, member)
    const leaseTimeIs = core.leaseTimeIs.bind(core)
    core.leaseTimeIs = (timeMs) => {
      member.timeSetAtMs = clock.monotonicMs()
      leaseTimeIs(timeMs)
      // The node is about to use or renew its lease. Its own clock may have missed some time.
      if (core.isLeader && core.id !== this.#newest.id) this.#check(member)
    }
    return core
  }

  elected(id: NodeId, term: number): void {
    if (term <= this.#newest.term) return
    this.#newest = { id, term }
    for (const member of this.#members.values()) if (member.core.id !== id) this.#check(member)
  }

  #check({ core, isCurrent, timeSetAtMs }: Member): void {
    if (!isCurrent() || core.leasedReadIndex() === undefined) return
    const { term, leaseTimeLeft } = core.status()
    const leftMs = Math.floor(leaseTimeLeft - ((this.#clock?.monotonicMs() ?? 0) - timeSetAtMs))
    if (term >= this.#newest.term || leftMs <= 0) return
    const node = nodeOfMember(core.id)
    const later = { other: nodeOfMember(this.#newest.id), later: this.#newest.term }
    const said = text('violations.twoLeases', { node, region: this.#regionId, term, ms: leftMs, ...later })
    this.#report('one-lease', said, node, this.#regionId)
  }
}
