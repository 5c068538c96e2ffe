import { expect, it, onTestFinished } from 'vitest'
import { requestContextOf } from '#database/client/regions/region-route'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { StoreService } from '#proto/dingodb/store_pb'
import { keyOf, putJson } from '#test/support/raft-region'
import { RealCluster, until } from './real-cluster'

// A node in a thread is killed by closing its parts. The open scan makes that take longer than the paused write needs.
it('a store that is killed does not save the write at which it was paused', { timeout: 120_000 }, async () => {
  const cluster = new RealCluster({ topology: { coordinators: 1, stores: 3 }, isolation: 'inline' })
  onTestFinished(() => cluster.remove())
  await cluster.start()
  const regionId = await cluster.createRegion()
  for (const name of ['ada', 'ben']) await cluster.put(name, 'red')
  const leaderId = await cluster.leaderOf(regionId)
  const stores = cluster.host.nodes().filter(({ role }) => role === 'store')
  const channels = new GrpcChannels({ env: cluster.env })
  onTestFinished(() => channels.close())
  await channels
    .to(stores.find(({ nodeId }) => nodeId === leaderId)!.serverAddress)
    .unary(StoreService.method.kvScanBeginV2, {
      context: requestContextOf((await cluster.client.regions.get(regionId)).entry),
      range: { range: { startKey: keyOf('a'), endKey: keyOf('z') }, withStart: true },
      scanId: 1n,
      maxFetchCnt: 1n,
    })
  const stepping = cluster.openStepping()
  onTestFinished(() => stepping.close())
  const { controller } = stepping
  const { traceId } = await stepping.run({ operation: 'KvPut', json: putJson('ada', 'blue') }, { step: 'each' })
  await until(() => controller.state.pauses.length > 0)
  while (!controller.state.pauses.some(({ stage }) => stage === 'raft.send')) await controller.advance(traceId, [])

  await cluster.host.killNode(stores.find(({ nodeId }) => nodeId !== leaderId)!.nodeId)
  await cluster.host.killNode(leaderId)
  await controller.continueAll()
  await cluster.host.startNode(leaderId)

  expect(await cluster.get('ada')).toBe('red')
})
