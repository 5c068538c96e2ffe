import { formatEpoch } from '#database/model/epoch'
import type { RegionSortField } from '#database/model/region-choices'
import type { en } from '#renderer/locales/regions/en'
import { formatRegionBound } from '#renderer/parts/regions/region-keys-text'
import { regionFieldNames, regionFields } from '#tools/inspection/regions/common/region-fields'
import type { RegionRow } from '#tools/inspection/regions/region-row'
import type { ReplicaRaftStatus } from '#tools/inspection/regions/replica-raft'
import type { ColumnSet } from './region-query'

/** The id of a column, which is also the key of its tooltip under `hint` in locales/regions. */
export type RegionColumnId = keyof typeof en.hint

export interface RegionColumn {
  readonly id: RegionColumnId
  /** DingoDB's name of the field, if it has one. It is the heading in all views but "Basics". */
  readonly fieldName: string | undefined
  readonly width: number
  /** The width in the view "Basics", if its shorter heading needs less. */
  readonly basicWidth?: number
  readonly grow?: boolean
  readonly kind: 'text' | 'count' | 'bytes' | 'time' | 'list'
  readonly sortBy?: RegionSortField
  /** The column sets that include this column, besides "All". */
  readonly sets: ReadonlyArray<Exclude<ColumnSet, 'all'>>
  /** Returns the cell's value, or undefined if the cluster does not report it. */
  value(row: RegionRow): string | number | boolean | readonly number[] | undefined
}

/** Strips a prefix if it is present, turning `REGION_NORMAL` into `NORMAL`. */
export function withoutPrefix(name: string, prefix: string): string {
  return name.startsWith(prefix) ? name.slice(prefix.length) : name
}

export function sortedStoreIds(storeIds: readonly number[]): readonly number[] {
  return [...storeIds].sort((left, right) => left - right)
}

const followerStoreIds = ({ followers }: ReplicaRaftStatus, areStable: boolean): readonly number[] =>
  followers.filter(({ isStable }) => isStable === areStable).flatMap(({ storeId }) => storeId ?? [])

/** Formats one end of a vector id range, such as `id 100`. Returns '' for an open end, and undefined for other keys. */
const formatIdBound = (keys: RegionRow['keys'], end: 'from' | 'to'): string | undefined =>
  keys !== undefined && 'areIds' in keys ? keys[end] && `id ${keys[end]}` : undefined

/** The columns of the grid on the Regions screen, in the order shown. */
export const regionColumns: readonly RegionColumn[] = [
  {
    id: 'id',
    fieldName: 'REGION_ID',
    width: 96,
    basicWidth: 84,
    kind: 'text',
    sortBy: 'regionId',
    sets: ['basics', 'raft', 'metrics'],
    value: ({ regionId }) => String(regionId),
  },
  {
    id: 'name',
    fieldName: 'REGION_NAME',
    width: 232,
    basicWidth: 200,
    grow: true,
    kind: 'text',
    sortBy: 'name',
    sets: ['basics', 'raft', 'metrics'],
    value: ({ name }) => name,
  },
  {
    id: 'concerns',
    fieldName: undefined,
    width: 148,
    kind: 'text',
    sets: ['basics', 'raft', 'metrics'],
    value: ({ concerns }) => concerns.join(','),
  },
  {
    id: 'leader',
    fieldName: 'LEADER_ID',
    width: 104,
    basicWidth: 80,
    kind: 'text',
    sortBy: 'leaderStoreId',
    sets: ['basics', 'raft'],
    value: ({ leaderStoreId }) => leaderStoreId?.toString(),
  },
  {
    id: 'replica',
    fieldName: 'REPLICA',
    width: 132,
    kind: 'list',
    sets: ['basics'],
    value: ({ storeIds }) => sortedStoreIds(storeIds),
  },
  {
    id: 'epoch',
    fieldName: 'EPOCH',
    width: 72,
    kind: 'text',
    sets: ['basics'],
    value: ({ epoch }) => formatEpoch(epoch),
  },
  {
    id: 'type',
    fieldName: 'REGION_TYPE',
    width: 112,
    kind: 'text',
    sets: [],
    value: ({ type }) => withoutPrefix(type, 'REGION_'),
  },
  {
    id: 'state',
    fieldName: 'REGION_STATE',
    width: 120,
    basicWidth: 96,
    kind: 'text',
    sortBy: 'state',
    sets: ['basics'],
    value: ({ state }) => withoutPrefix(state, 'REGION_'),
  },
  {
    id: 'raftStatus',
    fieldName: 'BRAFT_STATUS',
    width: 120,
    kind: 'text',
    sets: ['raft'],
    value: ({ raftStatus }) => withoutPrefix(raftStatus, 'REGION_RAFT_'),
  },
  {
    id: 'startKey',
    fieldName: 'START_KEY',
    width: 184,
    grow: true,
    kind: 'text',
    sortBy: 'startKey',
    sets: [],
    value: (row) => (formatIdBound(row.keys, 'from') ?? formatRegionBound(row, 'from')) || '−∞',
  },
  {
    id: 'endKey',
    fieldName: 'END_KEY',
    width: 184,
    grow: true,
    kind: 'text',
    sets: [],
    value: (row) => (formatIdBound(row.keys, 'to') ?? formatRegionBound(row, 'to')) || '+∞',
  },
  {
    id: 'table',
    fieldName: 'TABLE_ID',
    width: 144,
    kind: 'text',
    sortBy: 'tableName',
    sets: ['metrics'],
    value: ({ tableId = 0, tableName }) => (tableName === undefined ? String(tableId) : `${tableName} ${tableId}`),
  },
  {
    id: 'engine',
    fieldName: 'ENGINE',
    width: 184,
    kind: 'text',
    sets: [],
    value: ({ storeEngine, addedEngine, rawEngine }) =>
      `${addedEngine ?? withoutPrefix(storeEngine, 'STORE_ENG_')} / ${withoutPrefix(rawEngine, 'RAW_ENG_')}`,
  },
  {
    id: 'raftState',
    fieldName: 'RAFT_STATE',
    width: 112,
    kind: 'text',
    sets: ['raft'],
    value: ({ raft }) => raft && withoutPrefix(raft.state, 'STATE_'),
  },
  {
    id: 'readonly',
    fieldName: 'READONLY',
    width: 88,
    kind: 'text',
    sets: ['raft'],
    value: ({ raft }) => raft?.readonly,
  },
  {
    id: 'term',
    fieldName: 'TERM',
    width: 72,
    kind: 'count',
    sortBy: 'term',
    sets: ['raft'],
    value: ({ term }) => term,
  },
  {
    id: 'appliedIndex',
    fieldName: 'APPLIED_INDEX',
    width: 136,
    kind: 'count',
    sortBy: 'appliedIndex',
    sets: ['raft'],
    value: ({ raft }) => raft?.appliedIndex,
  },
  {
    id: 'committedIndex',
    fieldName: 'COMMITTED_INDEX',
    width: 144,
    kind: 'count',
    sets: ['raft'],
    value: ({ raft }) => raft?.committedIndex,
  },
  {
    id: 'firstIndex',
    fieldName: 'FIRST_INDEX',
    width: 112,
    kind: 'count',
    sets: ['raft'],
    value: ({ raft }) => raft?.firstIndex,
  },
  {
    id: 'lastIndex',
    fieldName: 'LAST_INDEX',
    width: 104,
    kind: 'count',
    sets: ['raft'],
    value: ({ raft }) => raft?.lastIndex,
  },
  {
    id: 'savedIndex',
    fieldName: 'DISK_INDEX',
    width: 104,
    kind: 'count',
    sets: ['raft'],
    value: ({ raft }) => raft?.savedIndex,
  },
  {
    id: 'lag',
    fieldName: undefined,
    width: 88,
    kind: 'count',
    sortBy: 'lag',
    sets: ['raft'],
    value: ({ lag }) => lag,
  },
  {
    id: 'pendingIndex',
    fieldName: 'PENDING_INDEX',
    width: 128,
    kind: 'count',
    sets: [],
    value: ({ raft }) => raft?.pendingIndex,
  },
  {
    id: 'pendingQueueSize',
    fieldName: 'PENDING_QUEUE_SIZE',
    width: 168,
    kind: 'count',
    sets: ['raft'],
    value: ({ raft }) => raft?.pendingQueueSize,
  },
  {
    id: 'stableFollowers',
    fieldName: 'STABLE_FOLLOWERS',
    width: 152,
    kind: 'list',
    sets: ['raft'],
    value: ({ raft }) => raft && followerStoreIds(raft, true),
  },
  {
    id: 'unstableFollowers',
    fieldName: 'UNSTABLE_FOLLOWERS',
    width: 168,
    kind: 'list',
    sets: ['raft'],
    value: ({ raft }) => raft && followerStoreIds(raft, false),
  },
  {
    id: 'size',
    fieldName: 'REGION_SIZE',
    width: 144,
    basicWidth: 120,
    kind: 'bytes',
    sortBy: 'sizeBytes',
    sets: ['basics', 'metrics'],
    value: ({ sizeBytes }) => sizeBytes,
  },
  {
    id: 'keys',
    fieldName: 'ROW_COUNT',
    width: 144,
    kind: 'count',
    sortBy: 'keyCount',
    sets: ['metrics'],
    value: ({ keyCount }) => keyCount,
  },
  {
    id: 'index',
    fieldName: undefined,
    width: 180,
    kind: 'text',
    sets: ['basics', 'metrics'],
    value: ({ index }) => index?.state,
  },
  {
    id: 'metricsIndex',
    fieldName: 'METRICS_INDEX',
    width: 128,
    kind: 'count',
    sets: ['metrics'],
    value: ({ metricsIndex }) => metricsIndex,
  },
  ...regionFieldNames.map((id): RegionColumn => {
    const { heading, kind } = regionFields[id]
    const column = { id, fieldName: heading, sets: ['metrics'] } as const
    return kind === 'time'
      ? { ...column, width: 184, kind, value: (row) => row[id] }
      : { ...column, width: 96, kind: 'text', value: (row) => row[id]?.toString() }
  }),
]

export function columnsInSet(set: ColumnSet): readonly RegionColumn[] {
  return regionColumns.filter(({ sets }) => set === 'all' || sets.includes(set))
}
