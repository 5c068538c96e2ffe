import type { Env } from '#base/env'
import type { InstrumentGroup, RaftNodeManager, RaftNodeManagerOptions } from '#database/raft/node/raft-node-manager'
import type { RaftTransport } from '#database/raft/transport/raft-transport'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { RpcTransport } from '#database/rpc/rpc-transport'
import type { UserModules } from '../engines/added-engines'
import type { openRawEngine } from '../engines/open-raw-engine'
import type { claimFolder } from './claim-folder'
import type { FileCheckParts, FileChecks } from './file-checks'
import type { RoleNode, RoleNodeParts } from './role-node'

/** The parts of a node that a simulation inspects. */
export interface OpenNode {
  readonly role: RoleNode
  readonly rawEngine: RawEngine
  readonly raftManager: RaftNodeManager
}

/** The hooks with which a simulation observes a node and injects faults. */
export interface NodeHooks {
  readonly transport: (transport: RaftTransport) => RaftTransport
  readonly group: InstrumentGroup
  readonly log?: RaftNodeManagerOptions['log']
  /** Whether all replicas report to the log of events, as if their regions were watched. */
  readonly reportsAllReplicas?: boolean
  /** Receives the node's parts after they are opened, and before the node starts. */
  opened(parts: OpenNode): void
}

/** The dependencies of a node that differ between a real machine, a simulation and a browser. */
export interface NodePlatform {
  readonly env: Env
  readonly rpc: RpcTransport
  /** Opens the raw engine. Simulations and browsers have only the memory engine. */
  readonly openRawEngine: typeof openRawEngine
  /** Loads the modules of added Engines. It is absent in browsers, which have no files. */
  readonly userModules?: UserModules
  /** Creates the checks for damaged files. It is absent if there is only the memory engine, which checks its own files. */
  readonly checkFiles?: (parts: FileCheckParts) => FileChecks
  /** Checks that the node owns its folder, and finds its format. It is absent in simulations, whose folders are new. */
  readonly claimFolder?: typeof claimFolder
  /** It is absent in simulations and browsers, where users cannot restore folders. */
  readonly openUsedIds?: RoleNodeParts['openUsedIds']
  /** Whether the node measures stalls of its thread. Simulations do not: the timer would change their recorded runs. */
  readonly watchesStalls?: boolean
  readonly hooks?: NodeHooks | undefined
}
