import { expect, it } from 'vitest'
import { keyAfter } from '#base/bytes/bytes'
import { requestContextOf } from '#database/client/regions/region-route'
import { StoreService } from '#proto/dingodb/store_pb'
import { keyOf } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'

const SLOW_DISK_MS = 40

it('reports the wait for slow followers as the commit time of a put', async () => {
  const cluster = await SteppedCluster.start()
  cluster.regionId = await cluster.createRegion()
  await cluster.settle()
  await cluster.put('key', 'first')
  for (const storeId of cluster.followers) await cluster.run(cluster.host.faults.slowDisk(storeId, SLOW_DISK_MS))
  const key = keyOf('key')
  const [route] = await cluster.run(cluster.client.regions.scan({ start: key, end: keyAfter(key) }))
  const channel = cluster.simulated.createChannels().to(route!.leader!)
  const request = { context: requestContextOf(route!), kv: { key, value: Uint8Array.of(1) } }
  const { responseInfo } = await cluster.run(channel.unary(StoreService.method.kvPut, request))
  const { raftCommitTimeNs, totalRpcTimeNs } = responseInfo!.timeInfo!
  expect(Number(raftCommitTimeNs) / 1e6).toBeGreaterThanOrEqual(SLOW_DISK_MS)
  expect(Number(totalRpcTimeNs - raftCommitTimeNs) / 1e6).toBeLessThan(SLOW_DISK_MS / 2)
})
