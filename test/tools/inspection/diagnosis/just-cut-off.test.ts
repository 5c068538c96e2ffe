import { expect, it } from 'vitest'
import { TestCluster } from '#test/support/test-cluster'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson } from '#tools/inspection/diagnosis/findings'

it('does not call a cluster healthy whose store was cut off a moment ago', async () => {
  const cluster = await TestCluster.start()
  expect((await cluster.run(diagnoseCluster(cluster.client).then(verdictJson))).verdict).toBe('healthy')
  await cluster.run(cluster.host.isolateNode(20_002))
  const { verdict, findings } = await cluster.run(diagnoseCluster(cluster.client).then(verdictJson))
  expect([verdict, findings[0]?.problem]).toEqual(['problems', 'node-cut-off'])
})
