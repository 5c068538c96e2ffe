import { nodeOfMember } from '#database/model/member-id'
import type { NodeId } from '../core/model/node-id'
import type { RaftCore } from '../core/raft-core'
import type { LeadershipTransfer } from './group-requests'
import type { GroupSnapshots } from './group-snapshots'
import { LeaseClock } from './lease-clock'
import type { DataLossGuard } from './node-recovery'
import type { Outbox } from './outbox'
import type { NodeContext } from './raft-node-options'

interface TickerParts {
  readonly core: RaftCore
  readonly transfer: LeadershipTransfer
  readonly outbox: Outbox
  readonly snapshots: GroupSnapshots
  readonly dataLoss: DataLossGuard
}

/**
 * Advances one member's time: its ticks, its quiescence and its lease. The schedule ticks a member only when something
 * is due, so the member first catches up on missed ticks whenever it needs the time.
 */
export class MemberTicker {
  readonly #context: NodeContext<unknown>
  readonly #parts: TickerParts
  /** The clock for leases, or undefined without lease reads. */
  readonly #leaseClock: LeaseClock | undefined
  /** The schedule's `countedTicks` up to which this member has caught up. */
  #countedTicks: number

  constructor(context: NodeContext<unknown>, parts: TickerParts) {
    this.#context = context
    this.#parts = parts
    this.#leaseClock = context.settings.readMode === 'lease' ? new LeaseClock(context.env.clock) : undefined
    // The new core must not count the ticks of a slow start.
    context.catchUpTicks?.()
    this.#countedTicks = context.ticks.countedTicks
  }

  /** Starts to count from now, so that earlier ticks do not apply to this member. */
  begin(): void {
    this.#countedTicks = this.#context.ticks.countedTicks
  }

  /** The ticks until this member needs a punctual tick: at least 1, and Infinity if only another event can make it need one. */
  get ticksUntilUrgent(): number {
    const { core, transfer, snapshots, dataLoss } = this.#parts
    if (transfer.isPending) return 1
    if (!this.#context.loop.isRunning || core.isQuiescent) return Infinity
    if (snapshots.isSending) return 1
    return dataLoss.isActive ? Infinity : core.ticksUntilElection
  }

  /** Processes overdue ticks, but does not wake a quiescent member. Call before reading the status. */
  catchUp(): void {
    const { core } = this.#parts
    const { ticks, heartbeats } = this.#context
    if (core.isQuiescent) {
      core.skipTicks(ticks.countedTicks - this.#countedTicks, (id) => heartbeats?.silentTicks(nodeOfMember(id)) ?? 0)
      this.begin()
    }
    while (this.#countedTicks < ticks.countedTicks) {
      this.#countedTicks += 1
      this.#tick(this.#countedTicks + ticks.droppedTicks)
    }
  }

  /** Processes overdue ticks and wakes the member. Call before anything that depends on time. */
  wake(): void {
    const { core } = this.#parts
    this.catchUp()
    if (!core.isQuiescent) return
    core.wake()
    this.#context.loop.tickSoon()
  }

  /**
   * Wakes a quiescent member if it relies on the given node, which is silent or has restarted. After silence, a
   * follower waits for its random timeout, so that only some groups hold elections at the same time.
   */
  suspectNode(nodeId: NodeId, hasRestarted: boolean): void {
    const { core } = this.#parts
    const { voters, learners } = this.#context.loop.membership
    const watchedMemberIds = core.isLeader ? [...voters, ...learners] : [core.leader]
    if (!watchedMemberIds.some((id) => nodeOfMember(id) === nodeId)) return
    this.catchUp()
    if (hasRestarted || core.isLeader || core.ticksUntilElection === 1) this.wake()
  }

  /** Returns the time for leases, in ms. It is always 0 without lease reads. */
  leaseTimeMs(): number {
    return this.#leaseClock?.nowMs() ?? 0
  }

  #tick(tickNumber: number): void {
    const { core, outbox, snapshots, dataLoss } = this.#parts
    const { loop, probe, heartbeats, campaigns } = this.#context
    if (!loop.isRunning) return
    outbox.contacts.tick()
    // While a member waits for its turn to campaign, its election timeout does not advance.
    if (core.ticksUntilElection === 1 && campaigns?.tryBegin(core, tickNumber) === false) return
    try {
      // Only leaders hold leases.
      const nowMs = core.isLeader ? this.leaseTimeMs() : 0
      // Quiescent groups rely on the batches of heartbeats, and would show a debugger none.
      const tick = { number: tickNumber, nowMs, mayQuiesce: heartbeats !== undefined && !probe.isOn }
      // A member that lost its data gets no ticks, because they would make it campaign.
      if (!dataLoss.isActive && core.tick(tick)) loop.runSoon()
      snapshots.tick()
    } catch (error) {
      loop.fail(error)
    }
  }
}
