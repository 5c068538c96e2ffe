import { expect, it } from 'vitest'
import { ownNodeNames } from '#database/model/node-names'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { Problem } from '#tools/inspection/diagnosis/common/problem'
import { HealthMonitor } from '#tools/inspection/diagnosis/health-monitor'

const effectsOf = (problems: readonly Problem[]): string =>
  problems.flatMap(({ effect }) => effect.map(ownNodeNames.english)).join(' ')
const seenSinceOf = (problems: readonly Problem[]) => problems.map(({ kind, seenSinceMs }) => [kind, seenSinceMs])

it.each([
  [22_001, 'C3 answers. C1 and C2 do not answer.'],
  [22_003, 'C1 answers. C2 and C3 do not answer.'],
])('names the coordinators, and keeps the age of other problems while %d is down, too', async (nodeId, sentences) => {
  const cluster = await TestCluster.start({ coordinators: 3, stores: 4 })
  const { client, host, env } = cluster
  await cluster.run(client.tables.create({ name: 'orders' }).then(() => env.clock.sleep(15_000)))
  const monitor = new HealthMonitor(new ClusterReader({ kind: 'local', client }), new AbortController().signal)
  const watch = async (seconds: number) => {
    for (let second = 0; second < seconds; second++)
      await cluster.run(env.clock.sleep(1_000).then(() => monitor.read()))
    return monitor.latest()!.verdict.problems
  }
  await watch(1)
  await cluster.run(Promise.all([host.killNode(20_003), host.isolateNode(20_004), host.killNode(22_002)]))
  const before = await watch(20)
  expect.soft(effectsOf(before)).toMatch(/C[13] leads now/)
  await cluster.run(host.killNode(nodeId))
  expect.soft(effectsOf(await watch(10))).toContain(sentences)
  await cluster.run(host.startNode(nodeId))
  expect(seenSinceOf(await watch(30))).toEqual(seenSinceOf(before))
})
