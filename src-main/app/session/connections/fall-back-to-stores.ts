import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { outageOf, type CoordinatorOutage } from '#database/client/common/coordinator-outage'
import { formatLocation } from '#database/client/regions/region-route'
import { StoresAlone, type StoresAloneOptions } from '#database/client/stores-alone/stores-alone'
import type { KnownStore, Store } from '#database/model/store'

/** The nodes that an earlier contact with a cluster has found. They are asked if the entered ones do not answer. */
export interface KnownNodes {
  /** The announced `host:port` of all coordinators; empty if they are not known. */
  readonly coordinators: readonly string[]
  readonly stores: readonly KnownStore[]
}

/** The {@link KnownNodes} of the last contact, as a saved connection keeps them. Each list is empty by default. */
export interface RememberedNodes {
  readonly knownCoordinators?: readonly string[]
  readonly knownStores?: readonly KnownStore[]
}

export const knownNodesOf = ({ knownCoordinators = [], knownStores = [] }: RememberedNodes = {}): KnownNodes => ({
  coordinators: knownCoordinators,
  stores: knownStores,
})

/** Returns the stores to remember. It leaves out those that have never started, and so have no address. */
export const knownStoresOf = (stores: readonly Store[]): readonly KnownStore[] =>
  stores
    .map(({ id, serverLocation }) => ({ id, address: formatLocation(serverLocation) }))
    .filter(({ address }) => address !== '')

/**
 * Returns how to read a cluster from its stores after a contact with its coordinators has failed, or undefined if the
 * failure is not an outage.
 * @param enteredAddresses the `host:port` addresses that the user has entered, of any nodes
 */
export function planFallback(
  failure: SandboxError,
  enteredAddresses: readonly string[],
  known: KnownNodes,
): StoresAloneOptions | undefined {
  if (failure.code !== 'COORDINATOR_NOT_REACHED') {
    const outage = outageOf(failure)
    const addresses = enteredAddresses.filter((address) => outage?.answering.includes(address) !== true)
    return outage && { addresses, knownStores: known.stores, outage }
  }
  const { reason, address: failedAddresses } = failure.details
  // Asking these again would only double the wait.
  const deadAddresses = reason === 'not-a-coordinator' ? [] : String(failedAddresses).split(', ')
  const knowsAll = known.coordinators.length > 0
  const silent = (knowsAll ? known.coordinators : enteredAddresses).toSorted()
  const outage: CoordinatorOutage = { kind: 'coordinator-outage', answering: [], silent, knowsAll }
  const addresses = enteredAddresses.filter((address) => !deadAddresses.includes(address))
  return { addresses, knownStores: known.stores, outage }
}

/**
 * Lets a client read from the stores alone after a contact with the coordinators has failed, and returns the stores.
 * @throws `failure` if it is not an outage, or if no store answers either; SandboxError CLIENT_TOO_LARGE
 */
export async function fallBackToStores(
  client: ClusterClient,
  failure: unknown,
  known: KnownNodes,
): Promise<readonly Store[]> {
  const options = planFallback(SandboxError.from(failure), client.coordinators, known)
  if (options === undefined) throw failure
  client.readFromStores(StoresAlone, options)
  try {
    return await client.inspection.stores()
  } catch (thrown) {
    client.readFromCoordinators()
    if (!SandboxError.is(thrown, 'RPC_FAILED')) throw thrown
    // A user who has entered a store needs that store's error, not the news that it is no coordinator.
    const isStoreEntered = SandboxError.from(failure).details['reason'] === 'not-a-coordinator'
    throw isStoreEntered && thrown.cause !== undefined ? thrown : failure
  }
}
