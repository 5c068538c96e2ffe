import { expect, it } from 'vitest'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { quickCheckCluster } from '#tools/inspection/diagnosis/examine'
import { verdictJson } from '#tools/inspection/diagnosis/findings'

it('does not call a cluster healthy whose store was cut off a moment ago', async () => {
  const cluster = await TestCluster.start()
  expect((await cluster.run(diagnoseCluster(cluster.client).then(verdictJson))).verdict).toBe('healthy')
  await cluster.run(cluster.host.isolateNode(20_002))
  const { verdict, findings } = await cluster.run(diagnoseCluster(cluster.client).then(verdictJson))
  expect([verdict, findings[0]?.problem]).toEqual(['problems', 'node-cut-off'])
})

it('does not say that a table works when its leader has just stepped down without a majority', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 3 })
  const { client, host, env } = cluster
  await cluster.run(client.tables.create({ name: 'orders' }))
  await cluster.run(host.killNode(20_003).then(() => env.clock.sleep(15_000)))
  await cluster.run(host.faults.disconnectLink(20_001, 20_002))
  const states: string[] = []
  for (let poll = 0; poll < 60; poll++) {
    const reader = new ClusterReader({ kind: 'remote', client, version: 'DingoDB Store Sandbox 2.0.0' })
    const { verdict } = await cluster.run(env.clock.sleep(100).then(() => quickCheckCluster(reader)))
    states.push(verdict.tables[0]?.state ?? 'unlisted')
  }
  expect(new Set(states.slice(states.indexOf('fails')))).toEqual(new Set(['fails']))
})

it('does not say that a dead store has never sent a heartbeat after the coordinators have elected a leader', async () => {
  const cluster = await TestCluster.start({ coordinators: 3, stores: 3 })
  const { client, host, env } = cluster
  await cluster.run(host.killNode(20_003))
  for (const nodeId of [22_001, 22_002, 22_003])
    await cluster.run(host.restartNode(nodeId).then(() => env.clock.sleep(15_000)))
  const { findings } = await cluster.run(diagnoseCluster(client).then(verdictJson))
  expect(JSON.stringify(findings)).toContain('no heartbeat has reached the leading coordinator')
})
