import { create, type DescMethodUnary } from '@bufbuild/protobuf'
import { expect, it, onTestFinished, vi } from 'vitest'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { needsSecret } from '#database/rpc/node-access'
import { isReadOnlyMethod } from '#database/rpc/reading-methods'
import { ServiceRegistry } from '#database/rpc/service-registry'
// A sample of the cases. `npm run suite -- extreme-requests` runs all of them.
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { PushService } from '#proto/dingodb/push_pb'
import { HUGE } from './extreme-values'
import { casesOf, sendCase, simulate } from './fuzz'
import { validRequests } from './valid-requests'

it('has a valid request for each method that changes something and needs no secret', async () => {
  const add = vi.spyOn(ServiceRegistry.prototype, 'add')
  onTestFinished(() => add.mockRestore())
  const missing: string[] = []
  await simulate(async (cluster) => {
    const { coordinators, stores } = cluster.host.addresses()
    const served = add.mock.calls.flatMap(([{ methods }, handlers]) =>
      methods.filter(({ localName }) => localName in handlers),
    )
    for (const method of new Set(served as DescMethodUnary[])) {
      const { parent, name, input } = method
      if (needsSecret(method) || isReadOnlyMethod(`${parent.typeName}/${name}`)) continue
      if (validRequests.some((valid) => valid.method === method)) continue
      const answers = [...coordinators, ...stores].map((to) => cluster.send(method, create(input), to).catch(errnoOf))
      if (!(await Promise.all(answers)).includes(Errno.ENOT_SUPPORT)) missing.push(name)
    }
  })
  // DropTable refuses every table, and the others only read.
  expect(missing.sort()).toEqual([
    'CallBack',
    'ComputeChecksum',
    'CountContacts',
    'DropTable',
    'GetCheckResult',
    'GetMemberState',
    'VectorSearchDebug',
  ])
})

it('restarts, writes and reads after a sample of extreme requests', async () => {
  await simulate(async (cluster) => {
    for (const [position, valid] of validRequests.filter((_, index) => index % 5 === 0).entries()) {
      const cases = (await casesOf(cluster, valid)).filter(({ value }) => !value.startsWith(HUGE))
      await sendCase(cluster, cases[(37 * position) % cases.length]!)
    }
    await cluster.expectWorking()
  })
})

const COMMAND = '.storeOperation.regionCmds'

it.each<[string, RegExp | undefined, Array<[name: string, field: string, value: string]>]>([
  [
    'the usual limits',
    undefined,
    [
      ['TxnPrewrite', '.(unknown)', 'nested 100 deep'],
      ['CreateTable', '.tableDefinition.(unknown)', 'nested 100 deep'],
      ['CreateRegion', '.indexParameter.(unknown)', 'nested'],
      ['(CMD_SPLIT)', `${COMMAND}.splitRequest.splitToRegionId`, '-1'],
      ['(CMD_MERGE)', `${COMMAND}.mergeRequest.sourceRegionId`, '0'],
      ['(CMD_MERGE)', `${COMMAND}.sandbox.merge.source.logIndex`, '0'],
      ['(CMD_MERGE)', `${COMMAND}.sandbox.merge.sourceRange.startKey`, '0 bytes'],
      ['(CMD_SNAPSHOT)', `${COMMAND}.jobId`, '-1'],
      ['StoreHeartbeat', '.storeMetrics.regionMetricsMap.regionDefinition.epoch.version', String(2 ** 40)],
      ['StoreHeartbeat', '.store.id', String(2 ** 40)],
    ],
  ],
  [
    'low limits on the coordinator and one store',
    /coordinator|store-3/,
    [
      ['KvPut', '.kv.key', '439 bytes'],
      ['KvPut', '.kv.key', '3000 bytes'],
      ['KvPut', '.kv.value', '70000 bytes'],
      ['KvBatchDelete', '.keys', '3000 bytes'],
      ['KvDeleteRange', '.range.range.endKey', '3000 bytes'],
      ['TxnCommit', '.keys', '3000 bytes'],
      ['TxnPrewrite', '.mutations.value', '70000 bytes'],
      ['TxnPrewrite', '.lockExtraDatas.extraData', '70000 bytes'],
      ['TxnPrewrite(async)', '.secondaries', '4096 times'],
      ['(CMD_SPLIT)', `${COMMAND}.splitRequest.splitWatershedKey`, '3000 bytes'],
      ['CreateTable', '.tableDefinition.comment', '70000 bytes'],
    ],
  ],
])('survives the requests that once ended a cluster with %s', async (_what, limitedNodes, cases) => {
  await simulate(async (cluster) => {
    for (const [name, field, value] of cases) await sendCase(cluster, { valid: requestNamed(name), field, value })
    await cluster.expectWorking()
  }, limitedNodes)
})

it('refuses long names and index parameters, which each region would repeat', async () => {
  await simulate(async (cluster) => {
    const refusalOf = async (name: string, field: string, value = '70000 bytes') =>
      (await sendCase(cluster, { valid: requestNamed(name), field, value }))?.message
    expect(await refusalOf('CreateSchema', '.schemaName')).toContain('65904 bytes too long')
    expect(await refusalOf('CreateTable', '.tableDefinition.name')).toContain('too long')
    expect(await refusalOf('CreateRegion', '.indexParameter.(unknown)', '1 MiB')).toContain('The index parameter has')
  })
})

it('respects the limits of an offline store only if it has replicas', async () => {
  await simulate(async (cluster) => {
    const { key } = await cluster.newRegion()
    const location = { host: '127.0.0.1', port: 1 }
    const store = {
      id: 7,
      keyring: 'TO_BE_CONTINUED',
      serverLocation: location,
      raftLocation: location,
      sandbox: { maxKeyBytes: 200, maxValueBytes: 2_000 },
    }
    await cluster.call(CoordinatorService.method.storeHeartbeat, { store })
    await cluster.host.stopNode(20003)
    await cluster.clock.sleep(15_000)
    await cluster.client.kv.put(key('a'), new Uint8Array(5_000))
    await expect(cluster.client.kv.put(key('a'), new Uint8Array(10_000))).rejects.toThrow('at most 8176')
  }, /store-3/)
})

it('believes no pushed store map, and no limits that leave no room for a row', async () => {
  await simulate(async (cluster) => {
    const { key, to, followerId = 0 } = await cluster.newRegion()
    const location = { host: '127.0.0.1', port: 1 }
    const store = { id: followerId, keyring: 'TO_BE_CONTINUED', serverLocation: location, raftLocation: location }
    const storemap = { epoch: 1_000_000, stores: [{ ...store, sandbox: { maxKeyBytes: 200, maxValueBytes: 2_000 } }] }
    await cluster.host.killNode(followerId)
    await cluster.call(PushService.method.pushHeartbeat, { heartbeatResponse: { storemap } }, to)
    await cluster.call(CoordinatorService.method.storeHeartbeat, { store: { ...store, sandbox: {} } })
    await cluster.clock.sleep(5_000)
    await cluster.client.kv.put(key('a'), new Uint8Array(5_000))
  })
})

const requestNamed = (ending: string) => validRequests.find(({ name }) => name.endsWith(ending))!
