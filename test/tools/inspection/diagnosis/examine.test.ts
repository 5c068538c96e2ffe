import { expect, it } from 'vitest'
import { TestCluster } from '#test/support/test-cluster'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson } from '#tools/inspection/diagnosis/findings'

it('examines a simulated cluster without the command line', async () => {
  const cluster = await TestCluster.start()
  const { client } = cluster
  await cluster.run(client.tables.create({ name: 'users' }))
  expect((await cluster.run(diagnoseCluster(client).then(verdictJson))).findings).toEqual([])
  const [region] = await cluster.run(client.regions.list())
  await cluster.run(client.regions.drop(region?.entry.id ?? 0))
  expect((await cluster.run(diagnoseCluster(client).then(verdictJson))).findings).toMatchObject([{ problem: 'hole' }])
})
