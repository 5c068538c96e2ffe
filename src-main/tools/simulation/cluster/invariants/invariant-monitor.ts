import type { Clock } from '#base/env'
import type { OpenNode } from '#database/cluster/node/node-platform'
import { MetaStateMachine } from '#database/coordinator/meta/meta-state-machine'
import { RegionStateMachine } from '#database/engine/raft-kv/region-state-machine'
import { memberIdOf } from '#database/model/member-id'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { InstrumentGroup } from '#database/raft/node/raft-node-manager'
import { StoreNode } from '#database/store/store-node'
import { AtomicCommitChecker } from './atomic-commit-checker'
import { CoordinatorInvariants } from './coordinator-invariants'
import type { ReportInvariantViolation } from './internal-invariants'
import { LeaseChecker } from './lease-checker'
import { LogCompactionChecker } from './log-compaction-checker'
import { watchReads, watchWrites } from './store-invariants'

/** A node from one start to its end, as the invariant checks see it. */
export interface MonitoredNode {
  readonly nodeId: NodeId
  /** Returns false once the node has ended. Its code may still be running, but has no effect. */
  readonly isCurrent: () => boolean
  /** The clock of the whole simulation. */
  readonly clock: Pick<Clock, 'monotonicMs'>
  /** Lists the files of a directory that would survive a power loss now. */
  readonly durableNames: (directory: string) => readonly string[]
}

export interface InvariantHooks {
  /** Instruments a node that has opened. Call it before anything else changes the node. */
  opened(node: OpenNode): void
  readonly group: InstrumentGroup
}

/** Checks the `internalInvariants`. It only observes: it never waits, draws a random number or sends a message. */
export class InvariantMonitor {
  readonly coordinators: CoordinatorInvariants
  readonly #commitChecker = new AtomicCommitChecker()
  /** The lease checker of each region, by region id. */
  readonly #leaseCheckers = new Map<number, LeaseChecker>()
  readonly #committedIndex: (regionId: number) => number
  readonly #report: ReportInvariantViolation

  /** Creates the monitor. `committedIndex` returns the greatest index that any replica of a region knows to be committed. */
  constructor(committedIndex: (regionId: number) => number, report: ReportInvariantViolation) {
    this.coordinators = new CoordinatorInvariants(report, () => this.#commitChecker.openLocks())
    this.#committedIndex = committedIndex
    this.#report = report
  }

  /** Returns the hooks that attach the checks to one node. */
  hooks({ nodeId, isCurrent, clock, durableNames }: MonitoredNode): InvariantHooks {
    const { coordinators } = this
    const report: ReportInvariantViolation = (...violation) => {
      if (isCurrent()) this.#report(...violation)
    }
    const compactionChecker = new LogCompactionChecker(nodeId, durableNames, report)
    const stateMachines = new Map<number, RegionStateMachine>()
    return {
      opened: ({ role: store, rawEngine }) => {
        compactionChecker.watchEngine(rawEngine)
        if (!(store instanceof StoreNode)) return
        const parts = {
          nodeId,
          store,
          report,
          coordinators,
          outcomes: this.#commitChecker,
          committedIndex: this.#committedIndex,
          machineOf: (regionId: number) => stateMachines.get(regionId),
        }
        watchWrites(rawEngine, parts)
        watchReads(parts)
      },
      group: (options) => {
        const { regionId, incarnation = 0 } = options
        const machine: unknown = options.stateMachine
        if (machine instanceof RegionStateMachine) stateMachines.set(regionId, machine)
        compactionChecker.watchGroup(options)
        const leaseChecker = this.#leaseCheckers.get(regionId) ?? new LeaseChecker(regionId, this.#report)
        this.#leaseCheckers.set(regionId, leaseChecker)
        return {
          ...options,
          createCore: (config) => leaseChecker.createCore(config, clock, isCurrent),
          onEvent: (event) => {
            if (event.kind === 'role-changed' && event.role === 'leader' && isCurrent())
              leaseChecker.elected(memberIdOf(nodeId, incarnation), event.term)
            if (event.kind === 'applied' && machine instanceof MetaStateMachine)
              coordinators.checkApplied(nodeId, machine)
            options.onEvent?.(event)
          },
        }
      },
    }
  }
}
