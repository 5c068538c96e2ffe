import type { DescMethodUnary } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import { IsolationLevel, StoreService } from '#proto/dingodb/store_pb'
import { VersionService } from '#proto/dingodb/version_pb'
import { TestCluster } from '#test/support/test-cluster'
import { errorName, storeUnderTest } from '../store/service/support/store-under-test'
import { bytes } from '../store/service/support/test-region'

const coordinator = CoordinatorService.method
const meta = MetaService.method
const { kvScanBegin, kvScanBeginV2, txnScan } = StoreService.method

it('coordinators refuse the calls of the SQL layer with the reason, and the cluster works after a restart', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  await cluster.createRegion()
  const channel = cluster.simulated.createChannels().to(cluster.host.addresses().coordinators[0] ?? '')
  const methods: readonly DescMethodUnary[] = [
    ...[coordinator.executorHeartbeat, coordinator.getExecutorMap, coordinator.createExecutorUser],
    ...[coordinator.createIds, meta.createTenant, meta.getTenants, meta.watch],
    ...Object.values(VersionService.method),
  ]
  for (const method of methods) {
    // No raw engine could store a key with this name.
    const request: Record<string, unknown> = { executorUser: { user: 'u'.repeat(70_000) } }
    const errmsg = expect.stringContaining(`${method.name}, which belongs to DingoDB's SQL layer`) as string
    expect(await cluster.run(channel.unary(method, request))).toMatchObject({
      error: { errcode: Errno.ENOT_SUPPORT, errmsg },
    })
  }
  for (const { nodeId } of cluster.host.nodes()) await cluster.run(cluster.host.restartNode(nodeId))
  await cluster.put('a', '1')
  expect(await cluster.get('a')).toBe('1')
})

it.each([
  ['KvScanBegin', kvScanBegin, 'w'],
  ['KvScanBeginV2', kvScanBeginV2, 'w'],
  ['TxnScan', txnScan, 't'],
] as const)('%s refuses a coprocessor, unless it is empty', async (_, method: DescMethodUnary, namespace) => {
  const store = await storeUnderTest({ keys: [namespace, `${namespace}z`] })
  const range = { range: { startKey: bytes(`${namespace}a`), endKey: bytes(`${namespace}b`) }, withStart: true }
  const context = { ...store.context(), isolationLevel: IsolationLevel.SnapshotIsolation }
  const scan = (coprocessor: object) =>
    store.call(method, { context, range, limit: 9, startTs: 9n, scanId: 1n, coprocessor })
  const errmsg = expect.stringContaining('Scan without a coprocessor') as string
  expect(await scan({ selectionColumns: [0] })).toMatchObject({
    kvs: [],
    error: { errcode: Errno.ENOT_SUPPORT, errmsg },
  })
  expect(errorName((await scan({})) as object)).toBe('OK')
})
