import type { RaftLogEntryView, RaftLogPage } from '#tools/inspection/regions/raft-log'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import type { ReplicaRaftStatus } from '#tools/inspection/regions/replica-raft'
import { someDetail, someFields } from './some-detail'

/** Terms of the entries from index `first`, and how many of them are committed. */
export interface SketchedLog {
  readonly first?: number
  readonly terms: readonly number[]
  readonly committed: number
  readonly leads?: boolean
}

/** Keys are `k` and the index, values `v` and the index. */
export function entryOf(index: number, term: number): RaftLogEntryView {
  return {
    index,
    term,
    kind: 'put',
    key: `k${index}`,
    value: `v${index}`,
    commands: [{ type: 'PUT', summary: `default: users/k${index} @ 57659729573838848` }],
    dataBytes: 58,
    segment: undefined,
    offset: undefined,
    recordBytes: undefined,
  }
}

const endsOf = ({ first = 1, terms, committed }: SketchedLog) => ({
  firstIndex: first,
  lastIndex: first + terms.length - 1,
  savedIndex: first + terms.length - 1,
  committedIndex: first + committed - 1,
  appliedIndex: first + committed - 1,
})

function raftOf(log: SketchedLog): ReplicaRaftStatus {
  return {
    state: log.leads === true ? 'STATE_LEADER' : 'STATE_FOLLOWER',
    leaderStoreId: undefined,
    term: log.terms.at(-1) ?? 0,
    pendingIndex: 0,
    pendingQueueSize: 0,
    readonly: false,
    followers: [],
    ...endsOf(log),
  }
}

/** Stores 20001, 20002 … with these logs; undefined for a store that does not answer. */
export function detailWithLogs(logs: ReadonlyArray<SketchedLog | undefined>, takenAtMs = 1000): RegionDetail {
  const detail = someDetail(
    { takenAtMs },
    logs.map((log) => log && someFields()),
  )
  return { ...detail, replicas: detail.replicas.map((each, at) => ({ ...each, raft: logs[at] && raftOf(logs[at]) })) }
}

export function pageOf(storeId: number, log: SketchedLog, fromIndex: number, limit: number): RaftLogPage {
  const entries = log.terms.map((term, at) => entryOf((log.first ?? 1) + at, term))
  const shown = entries.filter(({ index }) => index >= fromIndex).slice(0, limit)
  return { storeId, ...endsOf(log), entries: shown }
}
