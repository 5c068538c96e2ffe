import type { OpenNode } from '#database/cluster/node/node-platform'
import { CoordinatorNode } from '#database/coordinator/coordinator-node'
import type { RaftKvEngine } from '#database/engine/raft-kv/raft-kv-engine'
import type { StateMachine } from '#database/raft/node/state-machine'
import { StoreNode } from '#database/store/store-node'

/** A deliberate defect above Raft, to prove that the checks notice it. */
export interface ClusterMutant {
  readonly name: string
  /** The checks that may be the first to notice; this differs between seeds. */
  readonly caughtBy: readonly string[]
  /** Actions that show the defect without depending on seeds, written as in a run file. */
  readonly actions: string
  /** Called for each run of a node before it starts. */
  readonly plant: (node: OpenNode) => void
}

/** Replaces a method of one object. */
export function replaceMethod<Target extends object, Name extends keyof Target>(
  target: Target,
  name: Name,
  replacement: (original: Target[Name]) => Target[Name],
): void {
  const original = target[name] as (...values: never[]) => unknown
  target[name] = replacement(original.bind(target) as Target[Name])
}

/** Changes the state machine of each Raft group. */
export function withStateMachines({ raftManager }: OpenNode, change: (machine: StateMachine<unknown>) => void): void {
  replaceMethod(raftManager, 'open', (open) => (options) => {
    change(options.stateMachine)
    return open(options)
  })
}

export const inStore =
  (plant: (store: StoreNode, node: OpenNode) => void) =>
  (node: OpenNode): void => {
    if (node.role instanceof StoreNode) plant(node.role, node)
  }

export const inCoordinator =
  (plant: (coordinator: CoordinatorNode, node: OpenNode) => void) =>
  (node: OpenNode): void => {
    if (node.role instanceof CoordinatorNode) plant(node.role, node)
  }

/** The replicated one. */
export const engineOf = ({ storage }: StoreNode): RaftKvEngine =>
  storage.engineOf({ id: 0, storeEngine: 'STORE_ENG_RAFT_STORE' }) as RaftKvEngine
