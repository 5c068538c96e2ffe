import { computed, ref, shallowRef, watch, type ComputedRef, type Ref } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import type { RegionDetail, ReplicaView } from '#tools/inspection/regions/region-detail'
import type { ReplicaRaftStatus } from '#tools/inspection/regions/replica-raft'
import { useRegionDetail } from '../region-detail'
import {
  compareLogs,
  MAX_CHECKED_UNCOMMITTED,
  type FindEntry,
  type IndexRange,
  type LogComparison,
  type ReplicaWithLog,
} from './compare-logs'
import { useRaftLogs, type LogRange } from './raft-logs'

/** A region with the logs of its replicas. */
export interface RegionLogs {
  /** The region. Its replicas are in the order of store ids, so that stores keep their places. */
  readonly detail: Readonly<Ref<RegionDetail | undefined>>
  readonly error: Readonly<Ref<SerializedSandboxError | undefined>>
  readonly isGone: Readonly<Ref<boolean>>
  /** Whether the region cannot be read at the moment, so that `detail` is its last known state. */
  readonly isOutdated: Readonly<Ref<boolean>>
  readonly load: () => Promise<void>
  /** Whether the stores hide their logs, as DingoDB's do. Only this program's stores expose them. */
  readonly hidesLogs: ComputedRef<boolean>
  readonly entryAt: FindEntry
  readonly replicas: ComputedRef<readonly ReplicaWithLog[]>
  readonly comparison: ComputedRef<LogComparison>
  /** The commit index when the region was last read. A replica that lacks entries up to it is behind. */
  readonly settledIndex: Ref<number>
  /** Wall time at which the region last had a leader; undefined if it is not known. */
  readonly leaderSeenAtMs: Ref<number | undefined>
  /** Loads the visible entries, and keeps them current. */
  readonly showRange: (range: IndexRange) => void
}

/** Loads a region and compares its replicas' logs. Loads nothing while `regionId` returns undefined. */
export function useRegionLogs(regionId: () => number | undefined): RegionLogs {
  const session = useSessionStore()
  const overview = useOverviewStore()
  const { detail: reported, error, isGone, isOutdated, load } = useRegionDetail(regionId)
  const detail = computed(
    () => reported.value && { ...reported.value, replicas: reported.value.replicas.toSorted(byStoreId) },
  )
  const isDingoDb = () => session.remote !== undefined && !session.capabilities.inspect
  // Do not even try on DingoDB, which logs every failed call.
  const { logs, entryAt, show, refresh } = useRaftLogs(() => (isDingoDb() ? undefined : regionId()))
  const hidesLogs = computed(
    () =>
      isDingoDb() || [...logs.values()].some(({ error: refusal }) => refusal?.details['grpcCode'] === 'UNIMPLEMENTED'),
  )
  const lastSeen = shallowRef<ReadonlyMap<number, { readonly raft: ReplicaRaftStatus; readonly atMs: number }>>(
    new Map(),
  )
  const settledIndex = ref(0)
  const leaderSeenAtMs = ref<number>()
  const visibleRange = shallowRef<IndexRange>()

  const isDown = (storeId: number) => {
    const node = session.view?.nodes.find(({ nodeId }) => nodeId === storeId)
    return node !== undefined && node.state !== 'running'
  }

  const replicas = computed<readonly ReplicaWithLog[]>(() =>
    (detail.value?.replicas ?? []).map(({ storeId, role, raft }) => {
      const lastStatus = lastSeen.value.get(storeId)
      const raftStatus = raft ?? lastStatus?.raft
      const { firstIndex = 1, lastIndex = 0, committedIndex = 0 } = logs.get(storeId)?.head ?? raftStatus ?? {}
      return {
        storeId,
        name: overview.storeName(storeId),
        role: session.folders ? 'stopped' : role === 'learner' ? role : roleOf(raftStatus),
        term: raftStatus?.term ?? 0,
        firstIndex,
        lastIndex,
        committedIndex,
        silentSinceMs: raft === undefined || isDown(storeId) ? (lastStatus?.atMs ?? 0) : undefined,
      }
    }),
  )
  const comparison = computed(() => compareLogs(replicas.value, entryAt))

  /** Returns the entries to load from each responding replica: the visible ones, and the uncommitted tails. */
  function neededRanges(): readonly LogRange[] {
    const respondingReplicas = replicas.value.filter(({ silentSinceMs }) => silentSinceMs === undefined)
    const ranges = respondingReplicas
      .filter(({ lastIndex, committedIndex }) => lastIndex > committedIndex)
      .map(({ lastIndex, committedIndex }) => ({
        first: committedIndex + 1,
        last: Math.min(lastIndex, committedIndex + MAX_CHECKED_UNCOMMITTED),
      }))
    if (visibleRange.value !== undefined) ranges.push(visibleRange.value)
    return respondingReplicas.flatMap(({ storeId, firstIndex, lastIndex }) =>
      ranges
        .map(({ first, last }) => ({
          storeId,
          fromIndex: Math.max(first, firstIndex),
          toIndex: Math.min(last, lastIndex),
        }))
        .filter(({ fromIndex, toIndex }) => fromIndex <= toIndex),
    )
  }

  watch(detail, (newDetail) => {
    if (newDetail === undefined) {
      lastSeen.value = new Map()
      leaderSeenAtMs.value = undefined
      return
    }
    const newStatuses = newDetail.replicas.flatMap(({ storeId, raft }) =>
      raft === undefined ? [] : [[storeId, { raft, atMs: newDetail.takenAtMs }] as const],
    )
    lastSeen.value = new Map([...lastSeen.value, ...newStatuses])
    settledIndex.value = comparison.value.committedIndex
    if (comparison.value.leader !== undefined) leaderSeenAtMs.value = newDetail.takenAtMs
  })
  pauseWhenHidden(watch(detail, (newDetail) => newDetail && refresh(neededRanges())))
  function showRange(range: IndexRange): void {
    visibleRange.value = range
  }

  pauseWhenHidden(watch(neededRanges, show))

  return {
    detail,
    error,
    isGone,
    isOutdated,
    load,
    hidesLogs,
    entryAt,
    replicas,
    comparison,
    settledIndex,
    leaderSeenAtMs,
    showRange,
  }
}

const byStoreId = (one: ReplicaView, other: ReplicaView) => one.storeId - other.storeId

function roleOf(raft: ReplicaRaftStatus | undefined): ReplicaWithLog['role'] {
  if (raft?.state === 'STATE_LEADER') return 'leader'
  return raft?.state === 'STATE_CANDIDATE' ? 'candidate' : 'follower'
}
