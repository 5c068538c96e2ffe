import { expect, it, onTestFinished, vi } from 'vitest'
import { ClusterNode } from '#database/cluster/cluster-node'
import { TestCluster } from '#test/support/test-cluster'

it('warns of coordinators that do not answer only after the start', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  const { host, env } = cluster
  await cluster.run(host.stop())
  const warnings: string[] = []
  host.subscribe((event) => void (event.kind === 'warning' && warnings.push(event.warning.message)))
  // The coordinator is the first node.
  const start = vi.spyOn(ClusterNode.prototype, 'start').mockImplementationOnce(async function (this: ClusterNode) {
    await env.clock.sleep(15_000)
    await this.start(true)
  })
  onTestFinished(() => start.mockRestore())
  await cluster.run(host.start())
  await cluster.run(env.clock.sleep(20_000))
  expect(warnings).toEqual([])

  await cluster.run(host.killNode(host.nodes()[0]!.nodeId))
  await cluster.until(() => warnings.length > 0)
})
