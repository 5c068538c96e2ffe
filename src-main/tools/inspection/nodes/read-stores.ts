import { maxOf } from '#base/collections'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import type { Store } from '#database/model/store'
import { contactStore } from './store-identity'

/** The age at which a heartbeat counts as late. A running DingoDB store sends one every 6 s. */
export const HEARTBEAT_LATE_MS = 10_000
/** The time within which a store must respond to count as reachable. */
const TIMEOUT_MS = 1_000

/**
 * Reads the stores in the order of their ids, and corrects their states. DingoDB calls a dead store NORMAL for about a minute, and a
 * new leader of the coordinators calls running stores OFFLINE for some seconds. Such a store may also be cut off, so it is marked as `isUnheard`.
 *
 * @param nowMs wall time, or when the cluster was saved
 * @throws the errors of the client
 */
export async function readStores(
  client: Pick<ClusterClient, 'inspection' | 'transactionalReads'>,
  nowMs: number,
  options: OperationOptions = {},
): Promise<Store[]> {
  const stores = await client.inspection.stores(options)
  // The clock of this machine may be behind.
  const latestMs = maxOf([nowMs, ...stores.map(({ lastSeenAtMs }) => lastSeenAtMs)])
  const probeOptions = { ...options, timeoutMs: TIMEOUT_MS }
  const correctedStates = new Map<Store, Store['state']>()
  const silentStores: Store[] = []
  await Promise.all(
    stores.map(async (store) => {
      if (store.state !== 'STORE_OFFLINE' && !isLate(store, latestMs)) return
      await contactStore(client, store, probeOptions).then(
        () => correctedStates.set(store, 'STORE_NORMAL'),
        () => silentStores.push(store),
      )
    }),
  )
  if (silentStores.some(({ state }) => state === 'STORE_NORMAL')) {
    // The clock of this machine may be ahead. Then a store that is only out of reach would look dead.
    const clusterNowMs = await client.transactionalReads.currentTimeMs(probeOptions).then(
      (timeMs) => timeMs + TIMESTAMP_EPOCH_MS,
      () => nowMs,
    )
    for (const store of silentStores) if (isLate(store, clusterNowMs)) correctedStates.set(store, 'STORE_OFFLINE')
  }
  return stores
    .map((store) => {
      const state = correctedStates.get(store) ?? store.state
      return { ...store, state, ...(store.state === 'STORE_OFFLINE' && state !== store.state && { isUnheard: true }) }
    })
    .sort((left, right) => left.id - right.id)
}

/** Returns the ids of the stores that count as running. */
export const runningStoreIds = (stores: readonly Store[]): ReadonlySet<number> =>
  new Set(stores.filter(({ state }) => state === 'STORE_NORMAL').map(({ id }) => id))

const isLate = (store: Store, nowMs: number): boolean =>
  store.state === 'STORE_NORMAL' && (heartbeatAgeMs(store, nowMs) ?? 0) > HEARTBEAT_LATE_MS

/** Returns the time since a store's last heartbeat, or undefined before the first. It is never negative, even with clock skew. */
export const heartbeatAgeMs = ({ lastSeenAtMs }: Pick<Store, 'lastSeenAtMs'>, nowMs: number): number | undefined =>
  lastSeenAtMs > 0 ? Math.max(0, nowMs - lastSeenAtMs) : undefined

/**
 * Estimates the coordinators' clock by the newest heartbeat, because this machine's can be wrong. A new leader knows no
 * heartbeat at first, and the time of the maps must do.
 */
export const clusterTimeOf = ({ stores, takenAtMs }: { stores: readonly Store[]; takenAtMs: number }): number =>
  stores.reduce((newest, { lastSeenAtMs }) => Math.max(newest, lastSeenAtMs), 0) || takenAtMs
