import { SandboxError } from '#base/errors/sandbox-error'
import { isLocalHost, parseHostPort } from '#base/strings/host-port'
import type { ClusterClient } from '#database/client/cluster-client'
import { formatLocation } from '#database/client/regions/region-route'
import type { Store } from '#database/model/store'
import { canBeMapped, hostForRule, isLocalScope, type AddressRule } from '#database/rpc/address-map'
import { isSameStore } from '#database/rpc/messages/node-identity'
import type { ClusterRoute } from './cluster-route'
import type { NodeProblem } from './connection'
import type { CoordinatorContact } from './contact-coordinators'

const NODE_CHECK_TIMEOUT_MS = 3_000

/** Checks that the node at a store's address is that store, and returns the problem, if any. It never rejects. */
export async function checkNode(
  { inspection }: ClusterClient,
  route: ClusterRoute,
  contact: CoordinatorContact,
  store: Store,
): Promise<NodeProblem | undefined> {
  const announced = formatLocation(store.serverLocation)
  const createProblem = (reason: NodeProblem['reason']): NodeProblem => ({
    nodeId: store.id,
    announced,
    reason,
    suggestion: suggestAddressRule(announced, contact, route),
  })
  // A store without an address has never started.
  if (announced === '') return createProblem('no-answer')
  try {
    const identity = await inspection.node(announced).nodeInfo({ timeoutMs: NODE_CHECK_TIMEOUT_MS })
    return isSameStore(store, identity) ? undefined : createProblem('other-node')
  } catch (thrown) {
    const error = SandboxError.from(thrown)
    // A node has answered, so its address works.
    if (error.code === 'DINGODB_ERROR') return undefined
    if (error.details['failure'] === 'local-address') return createProblem('local-address')
    // Something answers that is not a node of DingoDB.
    if (error.code === 'RPC_FAILED' || error.details['failure'] === 'other-protocol') return createProblem('other-node')
    return createProblem(error.details['failure'] === 'unknown-name' ? 'unknown-name' : 'no-answer')
  }
}

/** Returns a problem only if the error says that the coordinators' leader is unreachable at its announced address. */
export function leaderProblem(
  thrown: unknown,
  contact: CoordinatorContact,
  route: ClusterRoute,
): NodeProblem | undefined {
  const { leader } = SandboxError.from(thrown).details
  if (typeof leader !== 'string') return undefined
  return { nodeId: 0, announced: leader, reason: 'no-answer', suggestion: suggestAddressRule(leader, contact, route) }
}

/**
 * Suggests a rule that maps a node's host to the one at which the coordinator was reached. It does so only if the node
 * announces a name for its own machine, or the same host as that coordinator.
 */
export function suggestAddressRule(
  announcedAddress: string,
  { address, coordinators }: Pick<CoordinatorContact, 'address' | 'coordinators'>,
  { tunnel }: Pick<ClusterRoute, 'tunnel'>,
): AddressRule | undefined {
  const from = hostOf(announcedAddress)
  const to = hostOf(address)
  // Rules that lead to this machine bypass the tunnel.
  if (from === to || !canBeMapped(announcedAddress) || (tunnel !== undefined && isLocalHost(to))) return undefined
  const { port } = parseHostPort(address)
  const isSameHost = coordinators.map(parseHostPort).some((each) => each.host === from && each.port === port)
  const isLikelyFix = isLocalScope(from) || from === 'host.docker.internal' || isSameHost
  return isLikelyFix ? { from: hostForRule(announcedAddress), to: hostForRule(address) } : undefined
}

const hostOf = (address: string): string => parseHostPort(address).host
