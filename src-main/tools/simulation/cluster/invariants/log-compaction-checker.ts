import { maxOf } from '#base/collections'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { RaftNodeOptions } from '#database/raft/node/raft-node-options'
import type { StateMachine } from '#database/raft/node/state-machine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { text } from '#locales/tools/lab-text'
import { whenDone, type ReportInvariantViolation } from './internal-invariants'

const SNAPSHOT_NAME = /^snapshot_(\d+)_\d+$/

/** Checks for one run of a node that log compaction drops only entries durable in the engine or in a snapshot. */
export class LogCompactionChecker {
  readonly #nodeId: NodeId
  readonly #report: ReportInvariantViolation
  readonly #durableNames: (directory: string) => readonly string[]
  /** For each region, the newest state machine, and its applied index when the last completed flush or sync began. */
  readonly #replicas = new Map<number, { readonly machine: StateMachine<unknown>; flushed: number }>()

  /** Creates the checker. `durableNames` lists the files of a directory that would survive a power loss now. */
  constructor(
    nodeId: NodeId,
    durableNames: (directory: string) => readonly string[],
    report: ReportInvariantViolation,
  ) {
    this.#nodeId = nodeId
    this.#durableNames = durableNames
    this.#report = report
  }

  /** Intercepts an engine's flushes and syncs, to track which applied entries are durable. */
  watchEngine(engine: RawEngine): void {
    for (const method of ['flush', 'sync'] as const) {
      const makeDurable = engine[method].bind(engine)
      engine[method] = () => {
        const covered = [...this.#replicas.values()].map((each) => [each, each.machine.applied.last.index] as const)
        return whenDone(makeDurable(), () => {
          for (const [replica, index] of covered) replica.flushed = Math.max(replica.flushed, index)
        })
      }
    }
  }

  /** Intercepts the compaction of a group's log, and checks it against the durable index. */
  watchGroup<Result>({ regionId, log, stateMachine, snapshotDirectory }: RaftNodeOptions<Result>): void {
    const replica = { machine: stateMachine, flushed: 0 }
    this.#replicas.set(regionId, replica)
    const compact = log.compact.bind(log)
    log.compact = (index) => {
      // A snapshot is not enough for an engine that keeps its data: the entries may have changed other regions, too.
      const durable =
        stateMachine.persist === undefined ? this.#newestSnapshotIndex(snapshotDirectory) : replica.flushed
      if (index > durable) {
        const message = text('violations.earlyCut', { node: text.node(this.#nodeId), region: regionId, index, durable })
        this.#report('durable-cuts', message, this.#nodeId, regionId)
      }
      return compact(index)
    }
  }

  /** Returns the index of the newest durable snapshot, or 0 if there is none. */
  #newestSnapshotIndex(directory: string): number {
    const names = this.#durableNames(directory)
    return maxOf(
      names.map((name) => Number(SNAPSHOT_NAME.exec(name)?.[1] ?? 0)),
      0,
    )
  }
}
