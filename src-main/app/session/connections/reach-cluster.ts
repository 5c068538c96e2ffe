import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { StoresAloneOptions } from '#database/client/stores-alone/stores-alone'
import type { Store } from '#database/model/store'
import { throwIfError } from '#database/rpc/errors/response-error'
import { lenient } from '#database/rpc/messages/lenient'
import { storeOf } from '#database/rpc/messages/store'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { explainOutage } from '#tools/inspection/nodes/explain-outage'
import { parseVersionTag } from '#tools/inspection/nodes/node-versions'
import { ClusterRoute, type RouteParts } from './cluster-route'
import type { ConnectionSettings } from './connection'
import { contactCoordinators, contactWithFallback } from './contact-coordinators'
import { clusterTooOld, emptyResponseError, isTooOld } from './explain-no-contact'
import { fallBackToStores, planFallback, type KnownNodes } from './fall-back-to-stores'

/** An open route to a cluster, with the facts from the first contact. */
export interface ReachedCluster {
  readonly route: ClusterRoute
  /** The version of the cluster, such as `DingoDB 4.0.0`. Undefined for a build without a version. */
  readonly version: string | undefined
  readonly stores: readonly Store[]
  /** The tag by which the cluster has named itself. Unlike the fingerprint, it distinguishes copies of a workspace. */
  readonly tag: string | undefined
  /** The announced `host:port` of all coordinators; empty if they are not known. */
  readonly members: readonly string[]
  /** How to read the cluster from its stores, set only if no coordinator leads or none is known. */
  readonly fallback?: StoresAloneOptions | undefined
}

/**
 * Opens a route to a cluster, and finds a coordinator that answers, or else a store. The caller closes the route.
 * @throws the errors of contactCoordinators, and SandboxError INVALID_ARGUMENT, DINGODB_ERROR
 */
export async function reachCluster(
  parts: RouteParts,
  settings: ConnectionSettings,
  known: KnownNodes,
): Promise<ReachedCluster> {
  const route = new ClusterRoute(parts, settings)
  try {
    await route.tunnel?.ready()
    return await reachCoordinators(route, settings, known.coordinators, parts.clock).catch(async (thrown: unknown) => {
      const client = route.openClient(settings.coordinators)
      const stores = await fallBackToStores(client, thrown, known)
      const version = parseVersionTag(await client.inspection.versionTag())
      const fallback = planFallback(SandboxError.from(thrown), settings.coordinators, known)
      return { route, version, stores, tag: client.identity.tag, members: known.coordinators, fallback }
    })
  } catch (thrown) {
    await route.close()
    throw thrown
  }
}

/**
 * Finds the leading coordinator over an open route.
 * @param known the `members` of an earlier contact, which are asked if the coordinators in the settings do not answer
 * @throws as {@link reachCluster}
 */
export async function reachCoordinators(
  route: ClusterRoute,
  settings: ConnectionSettings,
  known: readonly string[],
  clock: Clock,
): Promise<ReachedCluster> {
  const { address, coordinators, knowsAll } = await contactWithFallback(settings.coordinators, known, (addresses) =>
    contactCoordinators(route, addresses, clock),
  )
  const version = await readVersion(route, address)
  const members = knowsAll ? coordinators : known
  const client = route.openClient(coordinatorsOf(settings, address))
  const stores = await requireStores(client).catch(async (thrown: unknown) => {
    throw await explainOutage(client, SandboxError.from(thrown), members)
  })
  return { route, version, stores, tag: client.identity.tag, members }
}

/** Returns the coordinators in the settings, beginning with the one that answered. */
export const coordinatorsOf = (settings: ConnectionSettings, respondingAddress: string): readonly string[] => [
  respondingAddress,
  ...settings.coordinators.filter((address) => address !== respondingAddress),
]

/**
 * Reads the cluster's stores.
 * @throws the errors of the client, and RPC_FAILED for an empty response.
 */
export async function requireStores({ inspection }: Pick<ClusterClient, 'inspection'>): Promise<readonly Store[]> {
  const storeMap = await inspection.storeMap()
  if (storeMap !== undefined) return storeMap.stores.map(lenient(storeOf))
  throw emptyResponseError()
}

/**
 * Reads the cluster's version from the coordinator at `address`.
 * @throws SandboxError CLUSTER_TOO_OLD; the errors of the call
 */
export async function readVersion(route: ClusterRoute, address: string): Promise<string | undefined> {
  const { timeoutMs } = route
  const channel = route.readOnlyChannels().to(address)
  const response = await channel.unary(CoordinatorService.method.hello, { isJustVersionInfo: true }, { timeoutMs })
  throwIfError(response)
  // Use the git tag, because `major_version` is wrong in many releases.
  const tag = response.versionInfo?.gitTagName ?? ''
  if (isTooOld(tag)) throw clusterTooOld(address)
  return parseVersionTag(tag)
}
