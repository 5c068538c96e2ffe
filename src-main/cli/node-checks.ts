import { SandboxError } from '../shared/sandbox-error'
import type { NodeFault } from '../shared/model/node-fault'
import type { NodeIdentity } from '../rpc/messages/node-identity'
import type { Store } from '../shared/model/store'
import type { ClusterClient } from '../client/cluster-client'
import { addressOf } from '../client/cluster-client'
import type { Silence } from '../inspection/node-silence'
import { silenceOf, timeoutForAllMs } from '../inspection/node-silence'
import { identifyStore } from '../inspection/store-identity'
import { versionOf } from '../session/connections/reach-cluster'

/** Slower nodes count as away. */
const CALL_TIMEOUT_MS = 2_000

export interface NodeCheck {
  /** Whether it cannot be reached from here. */
  readonly away: boolean
  readonly silence: Silence | undefined
  /** Whether another node answers at its address. */
  readonly otherNode: boolean
  /** Such as `DingoDB 4.0.0`; undefined if it does not say. */
  readonly version: string | undefined
  /** The faults that it reports about itself; undefined if there are none. */
  readonly faults: readonly NodeFault[] | undefined
}

/** @throws SandboxError CANCELLED */
export async function checkCoordinator(
  { inspection }: ClusterClient,
  address: string,
  signal: AbortSignal,
): Promise<NodeCheck> {
  const options = { signal, timeoutMs: CALL_TIMEOUT_MS }
  const node = inspection.node(address)
  return checkNode(node.nodeInfo(options), node.versionTag('coordinator', options))
}

/** @param storeCount how many are checked at once @throws SandboxError CANCELLED */
export async function checkStore(
  client: ClusterClient,
  store: Store,
  storeCount: number,
  signal: AbortSignal,
): Promise<NodeCheck> {
  const options = { signal, timeoutMs: timeoutForAllMs(CALL_TIMEOUT_MS, storeCount) }
  const version = client.inspection.node(addressOf(store.serverLocation) ?? '').versionTag('store', options)
  return checkNode(identifyStore(client, store, options), version)
}

async function checkNode(contact: Promise<NodeIdentity | undefined>, version: Promise<string>): Promise<NodeCheck> {
  const [answer, tag] = await Promise.allSettled([contact, version])
  const error = answer.status === 'rejected' ? SandboxError.from(answer.reason) : undefined
  if (error?.code === 'CANCELLED') throw error
  return {
    // Other errors are answers, too.
    away: error?.code === 'RPC_UNAVAILABLE' || error?.code === 'RPC_DEADLINE_EXCEEDED',
    silence: error && silenceOf(error),
    otherNode: error?.code === 'NODE_NOT_THE_SAME',
    version: tag.status === 'fulfilled' ? versionOf(tag.value) : undefined,
    faults: answer.status === 'fulfilled' ? answer.value?.faults : undefined,
  }
}
