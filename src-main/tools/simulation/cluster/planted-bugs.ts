import type { OpenNode } from '#database/cluster/node/node-platform'
import type { RaftLogStore } from '#database/raft/log/raft-log-store'
import { StoreNode } from '#database/store/store-node'
import { ForwardingLog } from '../forwarding-log'

/** A defect that users can plant, to see how it shows and how a search finds it. */
export interface PlantedBug {
  /** The checks to turn off besides the `internalInvariants`. They would catch the defect before it does visible harm. */
  readonly unnoticedBy?: readonly string[]
  /** Whether the bug shows only if a deposed leader resumes. Random faults rarely do that, so each run begins with it. */
  readonly needsOldLeader?: boolean
  /** Wraps the Raft logs of all regions. */
  readonly log?: (innerLog: RaftLogStore) => RaftLogStore
  /** Plants the bug in a node. It is called before each start of the node. */
  readonly plant?: (node: OpenNode) => void
}

/** A faulty log that reports a sync as done before the data is on disk. */
export class AcknowledgesBeforeSync extends ForwardingLog {
  override sync(onWritten?: () => void): Promise<void> {
    // The sync continues in the background; its failure shows in the next append.
    super.sync(onWritten).catch(() => undefined)
    return Promise.resolve()
  }
}

/** The bugs that a run can plant, by their name in run files. */
export const plantedBugs = {
  /** Stores report entries as saved before they are on disk. */
  'early-answers': {
    unnoticedBy: ['durable-promises', 'committed-on-quorum', 'durable-recovery'],
    log: (innerLog) => new AcknowledgesBeforeSync(innerLog),
  },
  /** Stores answer writes before they have applied them. */
  'early-results': {
    // The early responses have no timestamp, which this check would notice.
    unnoticedBy: ['timestamps-grow'],
    plant: ({ role }) => {
      if (!(role instanceof StoreNode)) return
      const { storage } = role
      const originalWrite = storage.write.bind(storage)
      storage.write = (context, datum) => {
        originalWrite(context, datum).catch(() => undefined)
        return Promise.resolve({ ts: 0n, keyStates: [true] })
      }
    },
  },
  /** A leader answers reads although another one has been elected. */
  'long-leases': {
    needsOldLeader: true,
    plant: ({ role, raftManager }) => {
      if (!(role instanceof StoreNode)) return
      const originalOpen = raftManager.open.bind(raftManager)
      raftManager.open = (options) => originalOpen({ ...options, settings: { ...options.settings, leaseMs: 20_000 } })
    },
  },
  /** Stores apply each command twice. */
  'double-writes': {
    plant: ({ role, raftManager }) => {
      if (!(role instanceof StoreNode)) return
      const originalOpen = raftManager.open.bind(raftManager)
      raftManager.open = (options) => {
        const { stateMachine } = options
        const originalApply = stateMachine.onApply.bind(stateMachine)
        stateMachine.onApply = async (batch) => {
          await originalApply(batch)
          return originalApply(batch)
        }
        return originalOpen(options)
      }
    },
  },
} as const satisfies Readonly<Record<string, PlantedBug>>

export type PlantedBugName = keyof typeof plantedBugs

export const isPlantedBug = (name: string): name is PlantedBugName => Object.hasOwn(plantedBugs, name)
