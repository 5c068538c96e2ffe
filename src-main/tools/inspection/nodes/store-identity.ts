import { SandboxError } from '#base/errors/sandbox-error'
import { wrongNodeError } from '#database/client/checked-connections'
import type { ClusterClient, NodeInspection, OperationOptions } from '#database/client/cluster-client'
import { formatLocation } from '#database/client/regions/region-route'
import type { Store } from '#database/model/store'
import { isSameStore, type NodeIdentity } from '#database/rpc/messages/node-identity'
import { text } from '#locales/tools/text'

/**
 * Returns a client for a store after verifying its identity, because another node can respond at its address.
 * @throws SandboxError NODE_NOT_THE_SAME for another node; the errors of NodeInspection
 */
export async function contactStore(
  client: Pick<ClusterClient, 'inspection'>,
  store: Store,
  options: OperationOptions,
): Promise<NodeInspection> {
  await identifyStore(client, store, options)
  return client.inspection.node(formatLocation(store.serverLocation))
}

/** Returns what a store says about itself. @throws as {@link contactStore} */
export async function identifyStore(
  { inspection }: Pick<ClusterClient, 'inspection'>,
  store: Store,
  options: OperationOptions,
): Promise<NodeIdentity | undefined> {
  const address = formatLocation(store.serverLocation)
  if (address === '') {
    throw new SandboxError('RPC_UNAVAILABLE', text('regionErrors.neverStarted', { store: text.node(store.id) }))
  }
  const identity = await inspection.node(address).nodeInfo(options)
  if (isSameStore(store, identity)) return identity
  throw wrongNodeError(address)
}
