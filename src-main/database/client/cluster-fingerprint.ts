import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Store } from '../model/store'

/**
 * The identity of a cluster: its stores with their creation times, as in `1001@1718000000000`. Ids and addresses alone
 * are the same in many setups.
 */
export type Fingerprint = readonly string[]

/** Returns the fingerprint of a cluster with these stores. Stores without a creation time are left out. */
export const fingerprintOf = (stores: ReadonlyArray<Pick<Store, 'id' | 'createdAtMs'>>): Fingerprint =>
  stores.filter(({ createdAtMs }) => createdAtMs > 0).map(({ id, createdAtMs }) => `${id}@${createdAtMs}`)

/**
 * Whether two fingerprints match closely enough to allow writes. Unlike {@link mayBeSameCluster}, it rejects a cluster that
 * has lost all its stores.
 */
export const isSameCluster = (expected: Fingerprint, actual: Fingerprint): boolean =>
  mayBeSameCluster(expected, actual) && (expected.length === 0 || actual.length > 0)

/**
 * Whether two fingerprints may belong to one cluster. One common store is enough, because stores come and go. An empty
 * fingerprint matches any.
 */
export const mayBeSameCluster = (expected: Fingerprint, actual: Fingerprint): boolean =>
  expected.length === 0 || actual.length === 0 || actual.some((store) => expected.includes(store))

/** Creates the error CLUSTER_NOT_THE_SAME for a client whose `addresses` have begun to lead to another cluster. */
export const clusterReplacedError = (addresses: readonly string[]): SandboxError =>
  new SandboxError('CLUSTER_NOT_THE_SAME', text('requestErrors.clusterReplaced', { addresses: addresses.join(', ') }), {
    advice: text('requestErrors.clusterReplacedAdvice'),
  })
