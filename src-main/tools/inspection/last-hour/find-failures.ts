import {
  conditionSeverity,
  resourceOf,
  type ClusterCondition,
  type FolderCondition,
  type NodeFaultCondition,
} from '#database/client/common/cluster-conditions'
import type { ClusterOverview, StoreView } from '../overview/overview'
import type { FailureKind, HourFinding } from './common/last-hour'

/** A failure in one overview. */
export interface FoundFailure extends HourFinding<FailureKind> {
  /** The failure's identity, which stays the same across overviews even if its kind changes. */
  readonly key: string
  /** The severity. Among findings with the same key, the one with the highest weight is kept. */
  readonly weight: number
}

const MAX_LISTED_STORES = 3
/** The time allowed for reconnecting to a store. The program retries at least every 15 s ± 20 % (`remoteClusterTuning`). */
const RECONNECT_GRACE_MS = 20_000

/** Creates a failure that, by default, concerns the whole cluster. */
export const createFailure = (kind: FailureKind, overrides: Partial<FoundFailure> = {}): FoundFailure => ({
  kind,
  key: kind,
  subject: '',
  count: 1,
  weight: 0,
  ...overrides,
})

/** Returns a failure for each condition of the whole cluster and each node that does not answer or has a fault. */
export function findNodeFailures(overview: ClusterOverview, stores: UnresponsiveStoreTracker): readonly FoundFailure[] {
  const { conditions, coordinators, leaderWithoutMajority } = overview
  return [
    ...(leaderWithoutMajority === undefined ? [] : [createFailure('coordinator-outage')]),
    ...conditions.flatMap((condition) =>
      'nodes' in condition ? failuresOfNodes(condition) : 'lines' in condition ? [] : failureOfCondition(condition),
    ),
    ...stores.update(overview),
    ...coordinators
      .filter(({ answers }) => !answers && overview.outage === undefined)
      .map(({ serverAddress }) => createFailure('coordinator-silent', { key: serverAddress, subject: serverAddress })),
  ]
}

/** Returns one failure that counts the regions without a leader, if there are any. */
export function findRegionFailures({ concerns }: ClusterOverview): readonly FoundFailure[] {
  const count = concerns['no-leader']
  return count === 0 ? [] : [createFailure('no-leader', { count, weight: count })]
}

interface UnresponsiveStore {
  readonly wasOffline: boolean
  /** The wall time since which the store's heartbeats show that it is running. */
  readonly runningSinceMs: number | undefined
}

/**
 * Classifies stores that do not answer as down, stopped or unreachable. Heartbeats decide whether a store is back,
 * because this program's own connection to it may recover later.
 */
export class UnresponsiveStoreTracker {
  #unresponsiveStores = new Map<number, UnresponsiveStore>()

  /** Updates the state from an overview, and returns the failures of the stores that do not answer. */
  update({ stores, takenAtMs }: ClusterOverview): readonly FoundFailure[] {
    const previousStores = this.#unresponsiveStores
    this.#unresponsiveStores = new Map()
    return stores.flatMap((store) =>
      store.answers ? [] : this.#classifyStore(store, previousStores.get(store.storeId), takenAtMs),
    )
  }

  /** Records an unresponsive store and returns its failure. One that is back online first gets time to reconnect. */
  #classifyStore(
    { storeId, state, lastAnswer }: StoreView,
    previousState: UnresponsiveStore | undefined,
    nowMs: number,
  ): FoundFailure[] {
    const isOffline = state === 'STORE_OFFLINE'
    const wasOffline = isOffline || previousState?.wasOffline === true
    const isRunning = !isOffline && (wasOffline || lastAnswer?.hasHeartbeats === true)
    const runningSinceMs = isRunning ? (previousState?.runningSinceMs ?? nowMs) : undefined
    this.#unresponsiveStores.set(storeId, { wasOffline, runningSinceMs })
    const store = { key: `store ${storeId}`, subject: String(storeId) }
    if (isOffline) return [createFailure('store-down', { ...store, weight: 2 })]
    const isUnreachable = nowMs - (runningSinceMs ?? nowMs) >= RECONNECT_GRACE_MS
    if (wasOffline)
      return isUnreachable ? [createFailure('store-unreachable', { ...store, key: `way to ${store.key}` })] : []
    if (isUnreachable || lastAnswer === undefined) return [createFailure('store-unreachable', { ...store, weight: 1 })]
    return [createFailure('store-stopped', store)]
  }
}

/** Returns a failure for each node that answers, but whose fault makes requests fail. */
function failuresOfNodes({ kind, nodes }: NodeFaultCondition): readonly FoundFailure[] {
  if (conditionSeverity[kind] !== 'error') return []
  return nodes.map(({ storeId, address }) =>
    createFailure(storeId === undefined ? 'coordinator-faulty' : 'store-faulty', {
      key: `fault of ${address}`,
      subject: String(storeId ?? address),
    }),
  )
}

function failureOfCondition(condition: Exclude<ClusterCondition, NodeFaultCondition | FolderCondition>): FoundFailure {
  if (condition.kind !== 'read-only') return createFailure(condition.kind)
  const { shortages } = condition
  const resources = new Set(shortages.map(resourceOf))
  const [resource = 'other'] = resources.size === 1 ? resources : []
  const storeIds = shortages.slice(0, MAX_LISTED_STORES).map(({ storeId }) => String(storeId))
  return createFailure(resource === 'other' ? 'read-only' : `short-of-${resource}`, {
    key: 'read-only',
    subject: storeIds.join(', ') + (shortages.length > MAX_LISTED_STORES ? ' …' : ''),
    count: shortages.length,
    weight: shortages.length,
  })
}
