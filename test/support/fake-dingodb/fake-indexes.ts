import { dingoError } from '../../../src-main/rpc/dingo-error'
import { RegionType } from '../../../src-main/rpc/generated/dingodb/common_pb'
import { Errno } from '../../../src-main/rpc/generated/dingodb/error_pb'
import type { Context } from '../../../src-main/rpc/generated/dingodb/store_pb'
import { indexParameterMessage } from '../../../src-main/rpc/messages/vector-index'
import { partitionRange } from '../../../src-main/client/table-description'
import type { FakeStore } from './fake-store'
import type { FakeRegion } from './regions'

// The indexes of DingoDB 4.0.0, as its recorded answers show them. Only their regions exist: no call of GetIndexes was recorded, so
// the fake lacks it, and Data and `table list` do not show them.

/** The vectors of a region, and the index of its leader. */
export interface FakeIndex {
  /** What VectorCount answers. */
  stored: number
  /** With the deleted ones. */
  indexed: number
  deleted: number
  /** `shared`: after a split, the index of the parent answers, while the region's own one is empty. */
  state: 'ready' | 'not-ready' | 'shared'
  /** The last report, which can be a minute late. `empty`: before the first index. `dropped`: only the log ids of an earlier one. */
  reported: 'ready' | 'empty' | 'dropped'
  /** The stores whose last build has failed. */
  failedOn: readonly number[]
}

export const VECTOR_REGION_ID = 80_025

export const fakeIndexParameter = () =>
  indexParameterMessage({
    type: 'hnsw',
    metric: 'l2',
    dimension: 2,
    hnsw: { nlinks: 32, efConstruction: 40, maxElements: 20_648_881 },
    scalarSchema: [],
  })

/** A healthy region with 19 vectors, after 6 were deleted. */
export const fakeVectorRegion = (storeIds: readonly number[]): FakeRegion & { readonly index: FakeIndex } => ({
  ...{ id: VECTOR_REGION_ID, name: 'I_2_hs2_part_60041[80025]', type: RegionType.INDEX_REGION },
  ...{ schemaId: 2, tableId: 0, indexId: 60_040, partitionId: 60_041, range: partitionRange('r', 60_041) },
  ...{ confVersion: 1, version: 1, storeIds, leaderStoreId: storeIds[0] ?? 0 },
  index: { stored: 19, indexed: 25, deleted: 6, state: 'ready', reported: 'ready', failedOn: [] },
})

/** The fields of `RegionMetrics`. The counts are still those from before the store had an index. */
export function indexReportOf({ index, leaderStoreId, version }: FakeRegion, storeId: number) {
  if (index === undefined) return {}
  const reported = leaderStoreId === storeId ? index.reported : 'dropped'
  const isReady = reported === 'ready'
  const lastBuildEpochVersion = index.state === 'shared' ? 0n : BigInt(version)
  const status = { isReady, isOwnReady: isReady, isHoldVectorIndex: isReady, applyLogId: 9n, lastBuildEpochVersion }
  return {
    vectorIndexStatus: reported === 'empty' ? {} : { ...status, isRebuildError: index.failedOn.includes(storeId) },
    vectorIndexMetrics: {},
  }
}

/** For INDEX_VECTOR_INDEX_METRICS: only the indexes that are ready. */
export const readyIndexesOf = (regions: readonly FakeRegion[], storeId: number) =>
  regions.flatMap(({ id, index, leaderStoreId, version }) => {
    if (index === undefined || index.state === 'not-ready' || leaderStoreId !== storeId) return []
    const comments = index.state === 'shared' ? ['own index', 'share index'] : ['own index']
    return {
      id: BigInt(id),
      keyCount: index.state === 'shared' ? 0n : BigInt(index.indexed),
      deletedKeyCount: index.state === 'shared' ? 0n : BigInt(index.deleted),
      entries: comments.map((comment) => ({ comment, epoch: { confVersion: 1n, version: BigInt(version) } })),
    }
  })

interface Request {
  readonly context?: Context | undefined
}

/** The methods of IndexService that count. */
export const indexCounts = (store: FakeStore) => ({
  vectorCount: ({ context }: Request) => ({ count: BigInt(store.regionFor(context, []).index?.stored ?? 0) }),
  vectorGetRegionMetrics({ context }: Request) {
    const { id, index } = store.regionFor(context, [])
    if (index === undefined || index.state === 'not-ready') {
      throw dingoError(Errno.EVECTOR_INDEX_NOT_READY, `Vector index ${String(id)} not ready, please retry.`)
    }
    if (index.state === 'shared') return { metrics: {} }
    return { metrics: { currentCount: BigInt(index.indexed), deletedCount: BigInt(index.deleted) } }
  },
})
