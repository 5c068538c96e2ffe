import { SandboxError } from '../shared/sandbox-error'
import { text } from '../shared/words/text'
import type { Store } from '../shared/model/store'
import { ClusterRole } from '../rpc/generated/dingodb/common_pb'
import type { NodeInfo } from '../rpc/generated/dingodb/node_pb'
import type { ClusterClient, NodeInspection, OperationOptions } from '../client/cluster-client'
import { formatLocation } from '../client/region-route'

/** Nodes of different roles can have the same id. */
const roles: Partial<Record<Store['type'], ClusterRole>> = {
  NODE_TYPE_STORE: ClusterRole.STORE,
  NODE_TYPE_INDEX: ClusterRole.INDEX,
  NODE_TYPE_DOCUMENT: ClusterRole.DOCUMENT,
}

/** Whether a node that answers is the one that the coordinators describe. */
export const isSameStore = ({ id, type }: Store, found: NodeInfo | undefined): boolean =>
  found !== undefined && Number(found.id) === id && found.role === roles[type]

/**
 * Asks a store who it is, because another node can answer at its address.
 *
 * @throws SandboxError NODE_NOT_THE_SAME for another node; the errors of NodeInspection
 */
export async function contactStore(
  { inspection }: Pick<ClusterClient, 'inspection'>,
  store: Store,
  options: OperationOptions,
): Promise<NodeInspection> {
  const address = formatLocation(store.serverLocation)
  if (address === '') {
    throw new SandboxError('RPC_UNAVAILABLE', text('regionErrors.neverStarted', { store: String(store.id) }))
  }
  const node = inspection.node(address)
  if (isSameStore(store, await node.nodeInfo(options))) return node
  throw anotherNode(address)
}

/** @param address `host:port`, as the expected node announces it */
export function anotherNode(address: string): SandboxError {
  return new SandboxError('NODE_NOT_THE_SAME', text('sessionErrors.otherNode', { address }), {
    advice: text('error.known.NODE_NOT_THE_SAME.next'),
    details: { address },
  })
}
