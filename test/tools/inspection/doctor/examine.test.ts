import { expect, it } from 'vitest'
import { TestCluster } from '#test/support/test-cluster'
import { runDoctor } from '#tools/inspection/doctor/examine'

it('examines a simulated cluster without the command line', async () => {
  const cluster = await TestCluster.start()
  const { client } = cluster
  await cluster.run(client.tables.create({ name: 'users' }))
  expect(await cluster.run(runDoctor(client, client.clock))).toEqual([])
  const [region] = await cluster.run(client.regions.list())
  await cluster.run(client.regions.drop(region?.entry.id ?? 0))
  expect(await cluster.run(runDoctor(client, client.clock))).toMatchObject([{ problem: 'hole' }])
})
