import { SandboxError } from '../shared/sandbox-error'
import type { Store } from '../shared/model/store'
import type { ClusterClient } from '../client/cluster-client'
import { addressOf } from '../client/cluster-client'
import type { Silence } from '../inspection/node-silence'
import { silenceOf, timeoutForAllMs } from '../inspection/node-silence'
import { contactStore } from '../inspection/store-identity'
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
  return checkNode(contactStore(client, store, options), version)
}

async function checkNode(contact: Promise<unknown>, version: Promise<string>): Promise<NodeCheck> {
  const [answer, tag] = await Promise.allSettled([contact, version])
  const error = answer.status === 'rejected' ? SandboxError.from(answer.reason) : undefined
  if (error?.code === 'CANCELLED') throw error
  return {
    // Other errors are answers, too.
    away: error?.code === 'RPC_UNAVAILABLE' || error?.code === 'RPC_DEADLINE_EXCEEDED',
    silence: error && silenceOf(error),
    otherNode: error?.code === 'NODE_NOT_THE_SAME',
    version: tag.status === 'fulfilled' ? versionOf(tag.value) : undefined,
  }
}
