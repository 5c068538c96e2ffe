import type { Disk } from '#base/env'
import type { RpcChannels } from '../rpc/rpc-channel'
import type { ModuleFiles } from './engines/user-code'
import type { NodeHandle, NodeIsolation, NodeHandleListener } from './node/containers/node-handle'
import type { PortReservations } from './port-reservations'

/** Creates the nodes of a host and their connections. Simulations and browsers have their own. */
export interface ClusterParts {
  /** Creates the handle that runs a node. `nodeIndex` is the node's index from 0, which selects its thread. */
  createHandle(kind: NodeIsolation, nodeIndex: number, listener: NodeHandleListener): NodeHandle
  createChannels(): RpcChannels
  /** Creates the reservations of one node's ports. */
  reservePorts?(): PortReservations
  /** Returns the disk that has the folder of a node. */
  nodeDisk(name: string): Disk
  /** The files of users' modules. Without it, their edits are not noticed. */
  readonly moduleFiles?: ModuleFiles
  /** Ends node processes that a killed host left behind, and waits for their end. */
  killLeftoverProcesses(nodeDirectories: readonly string[]): Promise<void>
}
