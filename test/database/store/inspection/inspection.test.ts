import { create } from '@bufbuild/protobuf'
import { beforeEach, describe, expect, it } from 'vitest'
import { regionCommandOf } from '#database/rpc/messages/region-command'
import { createDebugService } from '#database/store/inspection/debug-service'
import { createNodeService } from '#database/store/inspection/node-service'
import { RegionMetricsSchema, StoreRegionState } from '#proto/dingodb/common_pb'
import { RegionCmdSchema } from '#proto/dingodb/coordinator_pb'
import { DebugService, DebugType, DumpRegionResponse_ValueFlag } from '#proto/dingodb/debug_pb'
import { LogLevel, NodeService } from '#proto/dingodb/node_pb'
import { RegionChangeRecordSchema } from '#proto/dingodb/store_internal_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { errorName, storeUnderTest, type StoreUnderTest } from '../service/support/store-under-test'
import { bytes, testRegion } from '../service/support/test-region'

const text = (value: Uint8Array): string => new TextDecoder().decode(value)

describe('inspection of a store', () => {
  let store: StoreUnderTest
  beforeEach(async () => {
    store = await storeUnderTest()
    const { regions, storage, server, rawEngine } = store
    const other = regions.add(testRegion(1002, 'x', 'y'))
    other.leaderStoreId = 20_002
    other.state = 'STANDBY'
    store.registry.add(
      NodeService,
      createNodeService({
        regions,
        storage,
        server,
        controller: { isCreating: (id) => id === 8 },
        consistency: { differences: { list: () => [] } },
      }),
    )
    const report = {
      regionMetrics: (id: number) => create(RegionMetricsSchema, { id: BigInt(id), rowCount: 99n }),
      storeOwnMetrics: () => ({ id: 20_001n, processUsedMemory: 7n }),
    }
    const commands = [
      create(RegionCmdSchema, { id: 1n, regionId: 1001n }),
      create(RegionCmdSchema, { id: 2n, regionId: 900n }),
    ].map(regionCommandOf)
    const changes = [create(RegionChangeRecordSchema, { regionId: 900n, jobId: 3n })]
    const meta = { changes: { list: () => changes } }
    const timestamps = {
      metrics: () => ({
        handedOut: 5,
        refused: 1,
        fetched: 2,
        dropped: 4,
        available: 6,
        lastPhysicalMs: 8,
      }),
    }
    const removal = { startedAtMs: 1, endedAtMs: 2, safePoint: 5n, versions: 3 }
    const garbage = { stats: { safePoint: 5n, versions: 7, bytes: 70 }, removals: new Map([[1001, removal]]) }
    const controller = { commands }
    const debug = { regions, storage, server, report, meta, controller, timestamps, garbage, rawEngine }
    store.registry.add(DebugService, createDebugService(debug))
  })
  const debug = (type: DebugType, regionIds: bigint[] = []) =>
    store.call(DebugService.method.debug, { type, regionIds })
  const put = (key: string, value: string, ttl = 0n) =>
    store.call(StoreService.method.kvPut, {
      context: store.context(),
      kv: { key: bytes(key), value: bytes(value) },
      ttl,
    })

  describe('NodeService', () => {
    const { method } = NodeService

    it('returns the identity of the node', async () => {
      const { nodeInfo } = await store.call(method.getNodeInfo, {})
      expect(nodeInfo).toMatchObject({ id: 20_001n, role: 2 })
      expect([nodeInfo?.serverLocation?.port, nodeInfo?.raftLocation?.port]).toEqual([20_001, 20_101])
    })

    it('returns the records of the requested regions, or of all', async () => {
      const all = await store.call(method.getRegionInfo, {})
      expect(all.regions.map(({ id }) => id)).toEqual([1001n, 1002n])
      const one = await store.call(method.getRegionInfo, { regionIds: [1002n, 1002n] })
      expect(one.regions.map(({ id, state }) => [id, state])).toEqual([[1002n, StoreRegionState.STANDBY]])
      expect(errorName(await store.call(method.getRegionInfo, { regionIds: [9n] }))).toBe('EREGION_NOT_FOUND')
    })

    it('returns the Raft status of running replicas', async () => {
      const { entries } = await store.call(method.getRaftStatus, {})
      expect(entries.map(({ regionId, raftStatus }) => [regionId, raftStatus?.peerId])).toEqual([
        [1001n, '10.0.0.1:20101:0'],
      ])
      expect(errorName(await store.call(method.getRaftStatus, { regionIds: [9n] }))).toBe('EREGION_NOT_FOUND')
    })

    it('does not deny a replica that is being created, because it may have a log', async () => {
      expect(errorName(await store.call(method.getRaftStatus, { regionIds: [8n] }))).toBe('EREGION_UNAVAILABLE')
    })

    it('stores the log level', async () => {
      expect((await store.call(method.getLogLevel, {})).logLevel).toBe(LogLevel.INFO)
      await store.call(method.changeLogLevel, { logLevel: LogLevel.DEBUG, logDetail: { verbose: 3 } })
      const told = await store.call(method.getLogLevel, {})
      expect([told.logLevel, told.logDetail?.verbose]).toEqual([LogLevel.DEBUG, 3])
    })

    it('refuses requests for failpoints', async () => {
      expect(errorName(await store.call(method.getFailPoints, {}))).toBe('ENOT_SUPPORT')
      expect(errorName(await store.call(method.getMemoryStats, {}))).toBe('OK')
      expect(errorName(await store.call(method.dingoMetrics, {}))).toBe('OK')
    })
  })

  describe('DebugService', () => {
    const { method } = DebugService

    it('counts regions by state and leadership', async () => {
      const { regionMetaStat } = await debug(DebugType.STORE_REGION_META_STAT)
      expect(regionMetaStat).toMatchObject({
        stateCounts: { NORMAL: 1, STANDBY: 1 },
        leaderCount: 1,
        leaderRegoinIds: [1001n],
        followerCount: 1,
        followerRegoinIds: [1002n],
      })
    })

    it('returns records, commands and jobs, including those of deleted regions', async () => {
      const details = await debug(DebugType.STORE_REGION_META_DETAILS, [9n, 1002n])
      expect(details.regionMetaDetails?.regions.map(({ id }) => id)).toEqual([1002n])
      const record = details.regionMetaDetails!.regions[0]!
      expect(record.historyStates.at(-1)).toBe(record.state)
      const all = await debug(DebugType.STORE_REGION_CONTROL_COMMAND)
      expect(all.regionControlCommand?.regionCmds.map(({ id }) => id)).toEqual([1n, 2n])
      const deleted = await debug(DebugType.STORE_REGION_CONTROL_COMMAND, [900n])
      expect(deleted.regionControlCommand?.regionCmds.map(({ id }) => id)).toEqual([2n])
      const jobs = await debug(DebugType.STORE_REGION_CHANGE_RECORD, [900n])
      expect(jobs.regionChangeRecord?.records.map(({ jobId }) => jobId)).toEqual([3n])
      expect((await debug(DebugType.STORE_REGION_CHANGE_RECORD)).regionChangeRecord?.records).toHaveLength(1)
      const kv = { key: bytes('wb-------'), value: bytes('1') }
      await store.call(StoreService.method.kvPut, { context: store.context(), kv })
      const metas = await debug(DebugType.STORE_RAFT_META)
      expect(metas.raftMeta?.raftMetas.map(({ appliedIndex }) => appliedIndex)).toEqual([1n])
    })

    it('returns statistics as last collected and as counted now', async () => {
      await put('wb', '1')
      await put('wd', '22')
      const collected = await debug(DebugType.STORE_REGION_METRICS, [1001n])
      expect(collected.regionMetrics?.regionMetricses.map(({ rowCount }) => rowCount)).toEqual([99n])
      const actual = await debug(DebugType.STORE_REGION_ACTUAL_METRICS, [1001n])
      const [stats] = actual.regionActualMetrics?.regionMetricses ?? []
      expect([stats?.rowCount, text(stats?.minKey ?? bytes('')), text(stats?.maxKey ?? bytes(''))]).toEqual([
        2n,
        'wb',
        'wd',
      ])
      const { storeMetrics } = await debug(DebugType.STORE_METRICS)
      expect(storeMetrics?.metrics?.storeOwnMetrics?.processUsedMemory).toBe(7n)
      expect(storeMetrics?.metrics?.regionMetricsMap).toEqual({})
    })

    it('returns timestamp metrics, and no log metadata for an engine without a log', async () => {
      const { tsProviderMetrics } = await debug(DebugType.TS_PROVIDER_METRICS)
      expect(tsProviderMetrics).toMatchObject({ getTsCount: 5n, getTsFailCount: 1n, renewEpoch: 2n, lastPhysical: 8n })
      await put('wb', '1')
      expect((await debug(DebugType.RAFT_LOG_META)).raftLogMetas).toEqual([])
    })

    it('reports removed old versions', async () => {
      const { gcMetrics } = await debug(DebugType.GC_METRICS)
      expect(gcMetrics).toMatchObject({
        totalDeleteCount: 7n,
        regionHistories: [{ regionId: 1001n, lastDeleteHistory: { deleteCount: 3n, safePointTs: 5n } }],
      })
    })

    it('refuses unsupported debug types, and measures an unknown region as empty', async () => {
      const answer = await debug(DebugType.STORE_REGION_EXECUTOR)
      expect(errorName(answer)).toBe('ENOT_SUPPORT')
      expect(answer.error?.errmsg).toContain('STORE_REGION_META_STAT')
      const { regionActualMetrics } = await debug(DebugType.STORE_REGION_ACTUAL_METRICS, [9n])
      expect(regionActualMetrics?.regionMetricses).toMatchObject([{ id: 9n, rowCount: 0n }])
      expect(errorName(await store.call(method.destroyRegion, {}))).toBe('ENOT_SUPPORT')
    })

    it('dumps the stored versions of a region, even if another store leads it', async () => {
      await put('wb', 'old')
      await put('wb', 'new', 1_000n)
      await store.call(StoreService.method.kvBatchDelete, { context: store.context(), keys: [bytes('wb')] })
      await put('wc', 'other')
      store.region.leaderStoreId = 20_002
      const dump = async (extra: { offset?: bigint; limit?: bigint; range?: object } = {}) => {
        const { data, tableId } = await store.call(method.dumpRegion, { regionId: 1001n, ...extra })
        expect(tableId).toBe(77n)
        return data?.kvs.map(({ key, value, flag }) => [text(key), text(value), DumpRegionResponse_ValueFlag[flag]])
      }
      const all = [
        ['wb', '', 'DELETE'],
        ['wb', 'new', 'PUT_WITH_TTL'],
        ['wb', 'old', 'PUT'],
        ['wc', 'other', 'PUT'],
      ]
      expect(await dump()).toEqual(all)
      expect(await dump({ offset: 1n, limit: 2n })).toEqual(all.slice(1, 3))
      expect(await dump({ range: { startKey: bytes('wc'), endKey: bytes('zz') } })).toEqual(all.slice(3))
      const { data } = await store.call(method.dumpRegion, { regionId: 1001n, offset: 1n, limit: 1n })
      expect(data?.kvs[0]?.ttl).toBe(BigInt(store.clock.wallTimeMs() + 1_000))
      expect(store.readContexts.map(({ readMode }) => readMode)).toEqual(Array(4).fill('local'))
      const negative = await store.call(method.dumpRegion, { regionId: 1001n, offset: -1n })
      expect(errorName(negative)).toBe('EILLEGAL_PARAMTETERS')
    })

    it('dumps at most 1,000 versions at a time', async () => {
      const kvs = Array.from({ length: 1_005 }, (_, i) => ({ key: bytes(`wb${i}`), value: bytes('v') }))
      await store.call(StoreService.method.kvBatchPut, { context: store.context(), kvs })
      const first = await store.call(method.dumpRegion, { regionId: 1001n, limit: 5_000n })
      expect(first.data?.kvs).toHaveLength(1_000)
      const rest = await store.call(method.dumpRegion, { regionId: 1001n, offset: 1_000n })
      expect(rest.data?.kvs).toHaveLength(5)
    })

    it('compacts a column family and saves a snapshot, or returns the reason why not', async () => {
      expect(errorName(await store.call(method.compact, { cfName: 'default' }))).toBe('OK')
      expect(errorName(await store.call(method.compact, {}))).toBe('OK')
      expect(errorName(await store.call(method.compact, { cfName: 'nope' }))).toBe('EILLEGAL_PARAMTETERS')
      expect(errorName(await store.call(method.snapshot, { regionId: 1001n }))).toBe('ERAFT_NOT_NEED_SNAPSHOT')
      expect(errorName(await store.call(method.snapshot, { regionId: 9n }))).toBe('EREGION_NOT_FOUND')
    })
  })
})
