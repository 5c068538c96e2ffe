import { namesCoordinators } from '#database/client/common/coordinator-outage'
import type { ClusterMaps } from '../cluster-reader'
import type { CheckName } from '../diagnosis/check'
import type { Problem } from '../diagnosis/common/problem'
import type { Verdict } from '../diagnosis/verdict'
import type { ClusterOverview, StoreStatus } from '../overview/overview'
import type { FailureKind, TimelineEvent } from './common/timeline-event'

/** The ids of the coordinators by their addresses. Only this program's coordinators have ids that users know. */
type CoordinatorIds = ReadonlyMap<string, number>

/** The result of one poll. */
export interface Poll {
  readonly overview: ClusterOverview
  readonly maps: Pick<ClusterMaps, 'stores'>
  readonly verdict: Pick<Verdict, 'problems' | 'checks'>
  readonly coordinatorIds: CoordinatorIds
}

/** A failure in one poll. */
export interface Failure extends Partial<Pick<TimelineEvent, 'nodeIds' | 'name' | 'count'>> {
  readonly kind: FailureKind
  /** The failure's identity, which stays the same across polls even if its kind changes. By default, it is the kind. */
  readonly identity?: string
  /** The severity, 0 by default. The event shows the finding with the highest weight. */
  readonly weight?: number
  /**
   * Returns whether a later poll, which has not found the failure, proves that it is over. It is not enough that the
   * failure is missing: the poll may have been unable to look for it.
   */
  readonly isOver: (poll: Poll) => boolean
}

/** The time allowed for reconnecting to a store. The program retries at least every 15 s ± 20 % (`remoteClusterTuning`). */
const RECONNECT_GRACE_MS = 20_000

const leaderAnswers = ({ overview }: Poll): boolean =>
  overview.outage === undefined && overview.coordinators.some(({ isLeader, answers }) => isLeader && answers)

const allStoresAnswer = ({ overview }: Poll): boolean => overview.stores.every(({ answers }) => answers)

/** Whether a store answers, or the coordinators have removed it. Without them, a silent store may just be unlisted. */
function isStoreBack(storeId: number, { overview }: Poll): boolean {
  const store = overview.stores.find((each) => each.storeId === storeId)
  return store === undefined ? overview.outage === undefined : store.answers && store.isOtherNode !== true
}

/** A new leader of DingoDB's coordinators lists one that it has never reached without an address. */
function isCoordinatorBack(address: string, { overview: { coordinators, outage } }: Poll): boolean {
  if (address === '') return outage === undefined && coordinators.every(({ answers }) => answers)
  return coordinators.some(({ serverAddress, answers }) => serverAddress === address && answers)
}

/** Names a coordinator by its address, and by its id if that is known. */
export function coordinatorAt(address: string, ids: CoordinatorIds): Pick<Failure, 'name' | 'nodeIds'> {
  const nodeId = ids.get(address)
  return { name: address || undefined, nodeIds: nodeId === undefined ? [] : [nodeId] }
}

const lastHeartbeatMs = (storeId: number, { maps }: Poll): number =>
  maps.stores.find(({ id }) => id === storeId)?.lastSeenAtMs ?? 0

/** The failure of the connection. If the user has entered only stores, it ends when these answer again. */
export const noCoordinator: Failure = {
  kind: 'no-coordinator',
  isOver: (poll) =>
    leaderAnswers(poll) || (poll.overview.outage !== undefined && !namesCoordinators(poll.overview.outage)),
}

/** Returns a failure for each problem of the whole cluster, each store that does not answer, and each node with a fault. */
export function findNodeFailures(poll: Poll, silentStores: SilentStoreTracker): readonly Failure[] {
  const { leaderWithoutMajority } = poll.overview
  return [
    ...(leaderWithoutMajority === undefined ? [] : [{ kind: 'coordinator-outage', isOver: leaderAnswers } as const]),
    ...poll.verdict.problems.flatMap((problem) => failureOfProblem(problem) ?? failuresOfNodes(problem, poll)),
    ...poll.overview.stores.flatMap((store) => silentStores.update(store, poll) ?? []),
  ]
}

/** Returns a failure for each coordinator that does not answer, by the overview if one could be read, and the outage. */
export function findSilentCoordinators(
  { coordinators = [], outage }: Partial<Pick<ClusterOverview, 'coordinators'>> & Pick<ClusterOverview, 'outage'>,
  ids: CoordinatorIds,
): readonly Failure[] {
  const addressesOf = (answers: boolean) =>
    coordinators.flatMap((each) => (each.answers === answers ? each.serverAddress : []))
  // Without the whole list, the silent addresses may be those of stores. If none answers, this machine may be cut off.
  const silentInOutage = outage?.knowsAll === true && outage.answering.length > 0 ? outage.silent : []
  const silent =
    outage === undefined ? addressesOf(false) : silentInOutage.filter((address) => !addressesOf(true).includes(address))
  return silent.map((address) => ({
    kind: 'coordinator-silent',
    identity: `coordinator ${address}`,
    ...coordinatorAt(address, ids),
    isOver: (later) => isCoordinatorBack(address, later),
  }))
}

/** Returns one failure that counts the regions without a leader, if there are any. */
export function findRegionFailures({ overview }: Poll): readonly Failure[] {
  const count = overview.concerns['no-leader']
  // Without the coordinators, the regions of silent stores are missing. A silent store may also still be named as a leader.
  const isOver = (poll: Poll) =>
    (poll.overview.outage === undefined || allStoresAnswer(poll)) &&
    !poll.overview.stores.some(({ hasUnconfirmedLeaders }) => hasUnconfirmedLeaders)
  return count === 0 ? [] : [{ kind: 'no-leader', count, weight: count, isOver }]
}

interface SilentStore {
  /** The time of the store's last heartbeat before it was down, or undefined if it has not been down. */
  readonly downSinceMs: number | undefined
  /** The wall time since which the store's heartbeats show that it is running. */
  readonly runningSinceMs: number | undefined
}

/**
 * Classifies stores that do not answer as down, stopped or unreachable. A new heartbeat proves that a store is back,
 * although this program's own connection to it may recover later.
 */
export class SilentStoreTracker {
  readonly #stores = new Map<number, SilentStore>()

  /** Records the state of a store, and returns its failure. A store that is back first gets time to reconnect. */
  update({ storeId, state, answers, lastAnswer }: StoreStatus, poll: Poll): Failure | undefined {
    const previous = this.#stores.get(storeId)
    this.#stores.delete(storeId)
    if (answers) return undefined
    const { takenAtMs: nowMs } = poll.overview
    const store = {
      identity: `store ${storeId}`,
      nodeIds: [storeId],
      isOver: (later: Poll) => isStoreBack(storeId, later),
    }
    const heartbeatMs = lastHeartbeatMs(storeId, poll)
    // A new leader of the coordinators may call a store NORMAL that it has never heard from.
    if (state === 'STORE_OFFLINE' || heartbeatMs <= (previous?.downSinceMs ?? -1)) {
      const downSinceMs = Math.max(heartbeatMs, previous?.downSinceMs ?? 0)
      this.#stores.set(storeId, { downSinceMs, runningSinceMs: undefined })
      const isOver = (later: Poll) => store.isOver(later) || lastHeartbeatMs(storeId, later) > downSinceMs
      return { ...store, kind: 'store-down', weight: 2, isOver }
    }
    const wasDown = previous?.downSinceMs !== undefined
    const isRunning = wasDown || lastAnswer?.hasHeartbeats === true
    const runningSinceMs = isRunning ? (previous?.runningSinceMs ?? nowMs) : undefined
    this.#stores.set(storeId, { downSinceMs: previous?.downSinceMs, runningSinceMs })
    const isUnreachable = nowMs - (runningSinceMs ?? nowMs) >= RECONNECT_GRACE_MS
    if (wasDown)
      return isUnreachable ? { ...store, kind: 'store-unreachable', identity: `way to ${storeId}` } : undefined
    if (isUnreachable || lastAnswer === undefined) return { ...store, kind: 'store-unreachable', weight: 1 }
    return { ...store, kind: 'store-stopped' }
  }
}

/** Returns a failure for each node that answers, but whose fault makes requests fail. Only that node can end it. */
function failuresOfNodes({ kind, severity }: Problem, found: Poll): readonly Failure[] {
  const faults = severity === 'error' ? found.overview.faults.filter((fault) => fault.kind === kind) : []
  return faults.map(({ storeId, address }): Failure => {
    const isOver = (poll: Poll) =>
      (storeId === undefined ? isCoordinatorBack(address, poll) : isStoreBack(storeId, poll)) &&
      !poll.overview.faults.some((fault) => fault.kind === kind && fault.address === address) &&
      // No store counts as cut off while the coordinators cannot serve, or their new leader still waits for it.
      (kind !== 'node-cut-off' || (leaderAnswers(poll) && lastHeartbeatMs(storeId ?? 0, poll) > 0))
    const failure = { identity: `fault of ${address}`, isOver }
    return storeId === undefined
      ? { ...failure, kind: 'coordinator-faulty', ...coordinatorAt(address, found.coordinatorIds) }
      : { ...failure, kind: 'store-faulty', nodeIds: [storeId] }
  })
}

const isChecked = (check: CheckName) => (poll: Poll) =>
  leaderAnswers(poll) && poll.verdict.checks.some(({ name, reason }) => name === check && reason === undefined)

/** The problems of the whole cluster that are failures, each with the evidence that ends it. */
const clusterProblems = {
  'read-only': isChecked('writes'),
  'forced-read-only': isChecked('writes'),
  'timestamps-stalled': isChecked('timestamps'),
  'timestamps-ahead': isChecked('timestamps'),
  'job-stuck': isChecked('jobs'),
  'gc-stopped': isChecked('gc'),
  'safe-point-stuck': isChecked('gc'),
  'switched-off': isChecked('switches'),
  'rows-differ': allStoresAnswer,
} satisfies Partial<Record<FailureKind & Problem['kind'], Failure['isOver']>>

const isClusterProblem = (kind: string): kind is keyof typeof clusterProblems => Object.hasOwn(clusterProblems, kind)

function failureOfProblem({ kind, title, storeIds }: Problem): Failure | undefined {
  if (!isClusterProblem(kind)) return undefined
  const failure = { kind, identity: kind, isOver: clusterProblems[kind] }
  if (kind !== 'read-only') return failure
  const resource = (['disk', 'memory'] as const).find((each) => title.id === `problem.read-only.lacks.${each}`)
  const count = storeIds.length
  return { ...failure, kind: resource ? `short-of-${resource}` : kind, nodeIds: storeIds, count, weight: count }
}
