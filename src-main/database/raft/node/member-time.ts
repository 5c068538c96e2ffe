import { nodeOfMember } from '../../model/member-id'
import type { NodeId } from '../core/model/node-id'
import type { RawNode } from '../core/raw-node'
import type { ApplyQueue } from './apply-queue'
import type { GroupRequests } from './group-requests'
import type { GroupSnapshots } from './group-snapshots'
import { LeaseClock } from './lease-clock'
import type { DataLossGuard } from './node-recovery'
import type { Outbox } from './outbox'
import type { NodeContext } from './raft-node-options'

interface TimedParts<Result> {
  readonly core: RawNode
  readonly requests: GroupRequests<Result>
  readonly outbox: Outbox
  readonly applyQueue: ApplyQueue<Result>
  readonly snapshots: GroupSnapshots
  readonly dataLoss: DataLossGuard
}

/**
 * Lets time pass for one member: its ticks, its sleep and its lease. The schedule ticks a member only when something is
 * due, so the member catches up on the ticks in between before anything that depends on time.
 */
export class MemberTime<Result> {
  readonly #context: NodeContext<Result>
  readonly #parts: TimedParts<Result>
  /** Undefined without lease reads. */
  readonly #leaseClock: LeaseClock | undefined
  /** The schedule's `countedTicks` up to which this member has caught up. */
  #countedTicks: number

  constructor(context: NodeContext<Result>, parts: TimedParts<Result>) {
    this.#context = context
    this.#parts = parts
    this.#leaseClock = context.settings.readMode === 'lease' ? new LeaseClock(context.env.clock) : undefined
    // The new core must not count the ticks of a slow start.
    context.catchUpTicks?.()
    this.#countedTicks = context.ticks.countedTicks
  }

  /** Earlier ticks do not count for this member. */
  begin(): void {
    this.#countedTicks = this.#context.ticks.countedTicks
  }

  /** Whether {@link wake} has anything to do. */
  get isBehind(): boolean {
    return this.#parts.core.isAsleep || this.#countedTicks < this.#context.ticks.countedTicks
  }

  /** Ticks until one must be on time, at least 1; Infinity if only another event can cause that. */
  get ticksUntilUrgent(): number {
    const { core, requests, snapshots, dataLoss } = this.#parts
    if (requests.transfer.isPending) return 1
    if (this.#context.inbox.isClosed || core.isAsleep) return Infinity
    if (snapshots.isSending) return 1
    return dataLoss.lasts ? Infinity : core.ticksUntilElection
  }

  /** Processes overdue ticks, but lets a sleeping member sleep on. Call before reading the status. */
  catchUp(): void {
    const { core } = this.#parts
    const { ticks, heartbeats } = this.#context
    if (core.isAsleep) {
      core.sleepOn(ticks.countedTicks - this.#countedTicks, heartbeats?.silentTicks(nodeOfMember(core.leader)) ?? 0)
      this.begin()
    }
    while (this.#countedTicks < ticks.countedTicks) {
      this.#countedTicks += 1
      this.#tick(this.#countedTicks + ticks.droppedTicks)
    }
  }

  /** Processes overdue ticks and ends sleep. Call before anything that depends on time. */
  wake(): void {
    const { core } = this.#parts
    this.catchUp()
    if (!core.isAsleep) return
    core.wake()
    this.#context.tickSoon()
  }

  /**
   * Wakes a sleeping member if it relies on that node and it is time to do something. Followers wait for their random
   * timeout, so that only some groups hold elections at the same time.
   */
  doubt(nodeId: NodeId, hasRestarted: boolean): void {
    const { core, applyQueue } = this.#parts
    const { voters, learners } = applyQueue.confState
    const reliesOn = core.isLeader ? [...voters, ...learners] : [core.leader]
    if (!reliesOn.some((id) => nodeOfMember(id) === nodeId)) return
    this.catchUp()
    if (hasRestarted || core.isLeader || core.ticksUntilElection === 1) this.wake()
  }

  /** Call before the core uses or renews a lease: a late tick must not extend it. */
  updateLeaseTime(): void {
    if (this.#leaseClock !== undefined) this.#parts.core.leaseTimeIs(this.#leaseClock.nowMs())
  }

  /** Undefined if a quorum must confirm the read. */
  leasedReadIndex(): number | undefined {
    if (this.#leaseClock === undefined) return undefined
    this.updateLeaseTime()
    return this.#parts.core.leasedReadIndex()
  }

  #tick(tickNumber: number): void {
    const { core, outbox, snapshots, dataLoss } = this.#parts
    const { inbox, campaigns, fail } = this.#context
    if (inbox.isClosed) return
    outbox.contacts.tick()
    // While a member waits for its turn to campaign, its election timeout does not advance.
    if (core.ticksUntilElection === 1 && campaigns?.mayBegin(core, tickNumber) === false) return
    try {
      // Only leaders hold leases.
      if (core.isLeader) this.updateLeaseTime()
      // Followers campaign when they are ticked.
      if (!dataLoss.lasts) core.tick(tickNumber, outbox.sendHeartbeat)
      snapshots.tick()
      if (core.hasReady()) inbox.runSoon()
    } catch (error) {
      fail(error)
    }
  }
}
