import { expect, it } from 'vitest'
import { QuickOverviews } from '#test/support/quick-overviews'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'

it('keeps the last heartbeat of a dead store when the coordinators elect a leader', async () => {
  const cluster = await TestCluster.start({ coordinators: 3, stores: 3 })
  const { client, env, host } = cluster
  const newReader = () => new QuickOverviews(new ClusterReader({ kind: 'local', client }, env.clock))
  const watching = newReader()
  const readAfter = async (overviews: QuickOverviews, waitMs: number) => {
    const { stores, coordinators, takenAtMs } = await cluster.run(env.clock.sleep(waitMs).then(() => overviews.read()))
    const ageMs = stores.find(({ storeId }) => storeId === 20_003)?.heartbeatAgeMs
    const leaderId = coordinators.find(({ isLeader }) => isLeader)?.nodeId
    return { leaderId, heartbeatMs: ageMs === undefined ? undefined : Math.round(takenAtMs - ageMs) }
  }
  await cluster.run(host.killNode(20_003))
  const before = await readAfter(watching, 15_000)
  await cluster.run(host.killNode(before.leaderId!))
  const after = await readAfter(watching, 20_000)
  expect(after.leaderId).not.toBe(before.leaderId)
  expect(after.heartbeatMs).toBe(before.heartbeatMs)
  // The new leader has never heard from the store, and says so.
  expect((await readAfter(newReader(), 0)).heartbeatMs).toBeUndefined()
})
