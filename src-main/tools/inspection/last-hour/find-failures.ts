import type { Problem } from '../diagnosis/common/problem'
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
export function findNodeFailures(
  overview: ClusterOverview,
  problems: readonly Problem[],
  stores: UnresponsiveStoreTracker,
): readonly FoundFailure[] {
  const { coordinators, leaderWithoutMajority } = overview
  return [
    ...(leaderWithoutMajority === undefined ? [] : [createFailure('coordinator-outage')]),
    ...problems.flatMap((problem) => failuresOfProblem(problem, overview)),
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

/** The kinds of problems that the last hour records under their own names. */
const recordedKinds = [
  'forced-read-only',
  'timestamps-stalled',
  'timestamps-ahead',
  'rows-differ',
  'job-stuck',
  'gc-stopped',
  'safe-point-stuck',
  'switched-off',
] as const

/** Returns the failure of a problem of the whole cluster, or one for each node whose fault makes requests fail. */
function failuresOfProblem(
  { kind, severity, title, storeIds }: Problem,
  { faults }: ClusterOverview,
): readonly FoundFailure[] {
  if (kind === 'read-only') {
    const resource = (['disk', 'memory'] as const).find((each) => title.id === `problem.read-only.lacks.${each}`)
    const subject = storeIds.slice(0, MAX_LISTED_STORES).join(', ') + (storeIds.length > MAX_LISTED_STORES ? ' …' : '')
    const count = storeIds.length
    return [createFailure(resource ? `short-of-${resource}` : kind, { key: kind, subject, count, weight: count })]
  }
  const faultyNodes = severity === 'error' ? faults.filter((fault) => fault.kind === kind) : []
  return [
    ...recordedKinds.filter((each) => each === kind).map((each) => createFailure(each)),
    ...faultyNodes.map(({ storeId, address }) =>
      createFailure(storeId === undefined ? 'coordinator-faulty' : 'store-faulty', {
        key: `fault of ${address}`,
        subject: String(storeId ?? address),
      }),
    ),
  ]
}
