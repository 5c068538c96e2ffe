import type { Clock, Tunnel } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { clusterReplacedError } from '#database/client/cluster-fingerprint'
import type { KnownStore } from '#database/model/store'
import { isOtherClusterError } from '#database/rpc/cluster-identity'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { contactWithFallback, firstSuccess } from '../session/connections/contact-coordinators'
import { clusterTooOld, explainNoContact, isTooOld } from '../session/connections/explain-no-contact'
import type { CommandContext, ConnectionOptions } from './command'

/** This timeout gives the user an answer within 5 s, including the program's startup. */
const PROBE_TIMEOUT_MS = 3_000
/** This is long enough to connect to a nearby coordinator and follow its redirect. */
const FAST_RESPONSE_MS = 300

/** Resolves with whether a promise yields a defined value within {@link FAST_RESPONSE_MS}. The caller must still await the promise. */
export function arrivesSoon(response: Promise<unknown>, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = clock.setTimer(FAST_RESPONSE_MS, () => {
      resolve(false)
    })
    const settle = (value?: unknown) => {
      timer.cancel()
      resolve(value !== undefined)
    }
    response.then(settle, () => {
      settle()
    })
  })
}

/** Lets the client learn all coordinators, so that it can continue without the given ones. Never rejects. */
export async function discoverCoordinators(client: ClusterClient, signal: AbortSignal): Promise<void> {
  if (client.knownCoordinators.length > 0 || client.outage !== undefined) return
  // The command itself reports coordinators that do not answer.
  await client.inspection.coordinatorMap({ signal, timeoutMs: PROBE_TIMEOUT_MS }).catch(() => undefined)
}

/** Reads the stores, so that later commands can continue without the coordinators. Returns undefined if these do not answer. */
export async function discoverStores(
  client: ClusterClient,
  signal: AbortSignal,
): Promise<readonly KnownStore[] | undefined> {
  const { knownStoresOf } = await import('../session/connections/fall-back-to-stores')
  return client.inspection.stores({ signal, timeoutMs: PROBE_TIMEOUT_MS }).then(knownStoresOf, () => undefined)
}

/**
 * Probes each coordinator once, and returns the version tag, which is empty if it is unknown. A client would retry a
 * wrong address until its timeout, and show a cluster that is too old as empty.
 * @throws SandboxError COORDINATOR_NOT_REACHED, CLUSTER_TOO_OLD, CLUSTER_NOT_THE_SAME, SSH_FAILED; the errors of the client
 */
export async function probeCoordinators(
  { access, signal }: Pick<CommandContext, 'access' | 'signal'>,
  client: ClusterClient,
  { addressMap, timeoutMs = PROBE_TIMEOUT_MS }: Pick<ConnectionOptions, 'addressMap' | 'timeoutMs'>,
  tunnel: Tunnel | undefined,
): Promise<string> {
  const probe = async (address: string) => {
    try {
      return await client.inspection.node(address).versionTag('coordinator', { signal, timeoutMs })
    } catch (thrown) {
      // A DingoDB error code proves that the node speaks DingoDB's protocol.
      if (errnoOf(thrown) !== undefined) return ''
      if (isOtherClusterError(thrown)) throw clusterReplacedError([address])
      throw await explainNoContact({ access, addressMap, tunnel, timeoutMs }, address, SandboxError.from(thrown))
    }
  }
  const versionTag = await contactWithFallback(client.coordinators, client.knownCoordinators, (addresses) =>
    firstSuccess(addresses.map(probe)),
  )
  if (isTooOld(versionTag)) throw clusterTooOld(client.coordinators.join(', '))
  return versionTag
}
