// A store may move to another address, but two processes with one id would vote twice. So a new address counts only if the
// store does not answer at its old one. A store checks that before it starts, and the coordinators check it at its heartbeat.
// A coordinator checks it before it starts.

import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort, type NodeLocation } from '#base/strings/host-port'
import { text } from '#locales/database/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import type { Store } from '../model/store'
import type { CoordinatorChannel } from './coordinator-channel'
import { isSameStore, nodeIdentityOf, type NodeIdentity } from './messages/node-identity'
import { storeOf } from './messages/store'
import type { RpcChannels } from './rpc-channel'

const CALL_OPTIONS = { timeoutMs: 2_000 }

/** Whether a process at `location` would give a registered store another address. */
export const changesAddress = (registered: Store, location: NodeLocation): boolean =>
  registered.state !== 'STORE_NEW' && formatHostPort(registered.serverLocation) !== formatHostPort(location)

/** Returns the error NODE_ID_IN_USE if a registered store still answers, and is not the process at `location`. It never rejects. */
export async function findDuplicateStore(
  channels: RpcChannels,
  registered: Store,
  location: NodeLocation,
): Promise<SandboxError | undefined> {
  const address = formatHostPort(registered.serverLocation)
  const node = await identify(channels, address)
  if (node === undefined || !isSameStore(registered, node)) return undefined
  // The old address can be another name of the new one.
  if (formatHostPort(node.serverLocation) === formatHostPort(location)) return undefined
  return new SandboxError(
    'NODE_ID_IN_USE',
    text('nodeErrors.storeIdInUse', { store: text.node(registered.id), address }),
    {
      advice: text('nodeErrors.storeIdInUseAdvice'),
    },
  )
}

/**
 * Checks that no other process runs as this store. It waits up to two seconds for the coordinators.
 * @throws SandboxError NODE_ID_IN_USE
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

/**
 * Checks that no other process runs as this coordinator, at any address that it or another coordinator has in its configuration.
 * @param members all coordinators in this one's configuration
 * @throws SandboxError NODE_ID_IN_USE
 */
export async function checkCoordinatorIdIsFree(
  channels: RpcChannels,
  coordinatorId: number,
  location: NodeLocation,
  members: ReadonlyArray<{ readonly server: NodeLocation }>,
): Promise<void> {
  const ownAddress = formatHostPort(location)
  const othersOf = (all: readonly string[]) => [...new Set(all)].filter((address) => address !== ownAddress)
  // Coordinators start in any order, so one that does not answer is no error.
  const askForAddresses = (address: string) =>
    channels
      .to(address)
      .unary(CoordinatorService.method.getCoordinatorMap, {}, CALL_OPTIONS)
      .then(
        ({ coordinatorLocations }) => [address, ...coordinatorLocations.map(formatHostPort)],
        () => [],
      )
  const addresses = members.map(({ server }) => formatHostPort(server))
  const knownAddresses = (await Promise.all(othersOf(addresses).map(askForAddresses))).flat()
  const nodes = await Promise.all(othersOf(knownAddresses).map((address) => identify(channels, address)))
  const first = nodes.find((node) => node?.role === 'COORDINATOR' && node.id === coordinatorId)
  if (first === undefined) return
  const parameters = { coordinator: text.node(coordinatorId), address: formatHostPort(first.serverLocation) }
  throw new SandboxError('NODE_ID_IN_USE', text('nodeErrors.coordinatorIdInUse', parameters), {
    advice: text('nodeErrors.coordinatorIdInUseAdvice'),
  })
}

/** Asks the node at an address who it is. Any failure means that no node answers there. */
const identify = (channels: RpcChannels, address: string): Promise<NodeIdentity | undefined> =>
  channels
    .to(address)
    .unary(NodeService.method.getNodeInfo, {}, CALL_OPTIONS)
    .then(nodeIdentityOf, () => undefined)
