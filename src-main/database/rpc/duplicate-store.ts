// A store may move to another address, but two processes with one id would vote twice. So a new address counts only if the
// store does not answer at its old one. A store checks that before it starts, and the coordinators check it at its heartbeat.

import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort, type NodeLocation } from '#base/strings/host-port'
import { text } from '#locales/database/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import type { Store } from '../model/store'
import type { CoordinatorChannel } from './coordinator-channel'
import { isSameStore, nodeIdentityOf } from './messages/node-identity'
import { storeOf } from './messages/store'
import type { RpcChannels } from './rpc-channel'

const CALL_OPTIONS = { timeoutMs: 2_000 }

/** Whether a process at `location` would give a registered store another address. */
export const changesAddress = (registered: Store, location: NodeLocation): boolean =>
  registered.state !== 'STORE_NEW' && formatHostPort(registered.serverLocation) !== formatHostPort(location)

/** Returns the error STORE_ID_IN_USE if a registered store still answers, and is not the process at `location`. It never rejects. */
export async function findDuplicateStore(
  channels: RpcChannels,
  registered: Store,
  location: NodeLocation,
): Promise<SandboxError | undefined> {
  const address = formatHostPort(registered.serverLocation)
  // Any failure means that the store does not answer there.
  const node = await channels
    .to(address)
    .unary(NodeService.method.getNodeInfo, {}, CALL_OPTIONS)
    .then(nodeIdentityOf, () => undefined)
  if (node === undefined || !isSameStore(registered, node)) return undefined
  // The old address can be another name of the new one.
  if (formatHostPort(node.serverLocation) === formatHostPort(location)) return undefined
  return new SandboxError(
    'STORE_ID_IN_USE',
    text('nodeErrors.storeIdInUse', { store: String(registered.id), address }),
    {
      advice: text('nodeErrors.storeIdInUseAdvice'),
    },
  )
}

/**
 * Checks that no other process runs as this store. It waits up to two seconds for the coordinators.
 * @throws SandboxError STORE_ID_IN_USE
 */
export async function checkStoreIdIsFree(
  { channels, coordinators }: { readonly channels: RpcChannels; readonly coordinators: CoordinatorChannel },
  storeId: number,
  location: NodeLocation,
): Promise<void> {
  // A store must be able to start before the coordinators. They then check its first heartbeat.
  const response = await coordinators
    .call(CoordinatorService.method.getStoreMap, {}, CALL_OPTIONS)
    .catch(() => undefined)
  const registered = response?.storemap?.stores.map(storeOf).find(({ id }) => id === storeId)
  if (registered === undefined || !changesAddress(registered, location)) return
  const error = await findDuplicateStore(channels, registered, location)
  if (error !== undefined) throw error
}
