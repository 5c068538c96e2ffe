import type { DescMethodUnary } from '@bufbuild/protobuf'
import { beforeAll, describe, expect, it, vi } from 'vitest'
import { ClientChannels } from '#database/client/client-channels'
import { AddressMap } from '#database/rpc/address-map'
import { RawEngine, ValueType } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { DebugService } from '#proto/dingodb/debug_pb'
import { DocumentService } from '#proto/dingodb/document_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { callStore } from '#test/support/call-store'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'

const store = StoreService.method
const index = IndexService.method
const key = keyOf('a')
const full = { key: keyOf('b'), value: Uint8Array.of(1) }
const call = (method: DescMethodUnary, request: Record<string, unknown>, reason = '') => ({
  name: `${method.parent.name}.${method.name}`,
  method,
  request,
  reason,
})
const graphOf = (maxElements: number) => ({
  indexParameter: { vectorIndexParameter: { vectorIndexParameter: { case: 'hnswParameter', value: { maxElements } } } },
})
const exactSearch = (valueType: ValueType) => ({
  parameter: { useBruteForce: true },
  vectorWithIds: [{ vector: { valueType } }],
})

const atStores = [
  call(store.kvPut, { kv: { key }, ttl: 1n }, 'empty value'),
  call(store.kvPutIfAbsent, { kv: { key, value: new Uint8Array() }, ttl: 1n }, 'empty value'),
  call(store.kvBatchPut, { kvs: [full, { key }], ttl: 1n }, 'empty value'),
  call(store.kvBatchPutIfAbsent, { kvs: [full, { key }], ttl: 1n }, 'empty value'),
  ...[store, index].flatMap((methods) => [
    ...(['txnGet', 'txnBatchGet', 'txnPrewrite', 'txnCommit', 'txnBatchRollback', 'txnDump'] as const).map((name) =>
      call(methods[name], { startTs: -1n }, 'start_ts is -1'),
    ),
    call(methods.txnPessimisticLock, { startTs: 2n ** 64n - 1n }, 'start_ts is -1'),
    call(methods.txnCheckTxnStatus, { lockTs: -1n }, 'lock_ts is -1'),
    call(methods.txnDump, { endTs: -1n }, 'end_ts is -1'),
  ]),
  call(store.txnCheckSecondaryLocks, { startTs: -1n }, 'start_ts is -1'),
  call(index.txnPrewrite, { mutations: [{ key: new Uint8Array(16) }] }, 'has no vector id'),
  call(index.vectorScanQuery, { vectorIdStart: -1n }, 'vector_id_start is -1'),
  call(index.vectorSearch, exactSearch(ValueType.UINT8), 'binary vectors'),
]

const atCoordinators = [
  call(CoordinatorService.method.createRegion, { rawEngine: RawEngine.RAW_ENG_XDPROCKS }, 'raw engine 2'),
]

describe('a client', () => {
  function open(beginsReadOnly: boolean) {
    const unary = vi.fn().mockResolvedValue({})
    const network = { to: (address: string) => ({ address, unary }), close: () => Promise.resolve() }
    const channels = new ClientChannels(network, new AddressMap(), beginsReadOnly)
    channels.isReadOnly = false
    return { unary, channel: channels.to('node:1') }
  }

  it.each([
    ...atStores,
    ...atCoordinators,
    call(DocumentService.method.txnGet, { startTs: -1n }, 'start_ts is -1'),
    ...[store, index].flatMap((methods) => [
      call(methods.txnGc, {}, 'just started'),
      call(methods.txnDeleteRange, {}, 'followers'),
    ]),
    call(DebugService.method.transferLeader, { peer: { storeId: 1n } }, 'Raft address'),
    call(CoordinatorService.method.createRegion, graphOf(2 ** 31 - 1), 'max_elements'),
    call(MetaService.method.updateIndex, { newIndexDefinition: graphOf(2 ** 31 - 1) }, 'max_elements'),
    call(MetaService.method.createIndex, { indexDefinition: graphOf(2 ** 31 - 1) }, 'max_elements'),
  ])('does not send a fatal $name ($reason), although it may write', async ({ method, request, reason }) => {
    for (const { channel, unary } of [open(false), open(true)]) {
      const refusal = channel.unary(method, request)
      await expect(refusal).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
      await expect(refusal).rejects.toThrow(reason)
      expect(unary).not.toHaveBeenCalled()
    }
  })

  it.each([
    call(store.kvPut, { kv: { key } }),
    call(store.kvBatchPut, { kvs: [full], ttl: 1n }),
    call(store.kvCompareAndSet, { kv: { key }, ttl: 1n }),
    call(store.txnPrewrite, { mutations: [{ key: new Uint8Array(16) }], startTs: 1n, lockTtl: -1n }),
    call(index.txnPrewrite, { mutations: [0, 9, 17, 21].map((length) => ({ key: new Uint8Array(length) })) }),
    call(index.vectorSearch, exactSearch(ValueType.FLOAT)),
    call(MetaService.method.createIndex, { indexDefinition: graphOf(0) }),
  ])('sends a similar $name that DingoDB survives', async ({ method, request }) => {
    await expect(open(false).channel.unary(method, request)).resolves.toEqual({})
  })
})

describe('our nodes', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await TestCluster.start()
    await cluster.createRegion()
    await cluster.put('a', 'kept')
  })

  it.each(atStores)(
    'refuse a $name that would end a store of DingoDB ($reason)',
    async ({ method, request, reason }) => {
      const refusal = callStore(cluster, method, key, request)
      await expect(refusal).rejects.toMatchObject({ details: { errno: Errno.EILLEGAL_PARAMTETERS } })
      await expect(refusal).rejects.toThrow(reason)
      expect([await cluster.get('a'), await cluster.get('b')]).toEqual(['kept', undefined])
    },
  )

  it('refuse TxnDeleteRange in a region with followers', async () => {
    const start = Buffer.from('x0000001')
    const end = Buffer.from('x0000002')
    await cluster.run(cluster.client.regions.create({ name: 'rows', range: { start, end } }))
    const refusal = callStore(cluster, store.txnDeleteRange, start, { startKey: start, endKey: end })
    await expect(refusal).rejects.toThrow('would crash the followers')
  })

  it.each([...atCoordinators, call(NodeService.method.getRegionInfo, {}, 'crash a DingoDB coordinator')])(
    'refuse a fatal $name at a coordinator',
    async ({ method, request, reason }) => {
      const channel = cluster.simulated.createChannels().to(cluster.host.addresses().coordinators[0] ?? '')
      const answer = await cluster.run(channel.unary(method, request))
      expect(answer).toHaveProperty('error.errcode', Errno.EILLEGAL_PARAMTETERS)
      expect(answer).toHaveProperty('error.errmsg', expect.stringContaining(reason))
    },
  )
})
