import { expect, it } from 'vitest'
import { keyspaceCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'

it('finds a vector by its id, in the searched tables only', async () => {
  const cluster = await TestCluster.start()
  const { client } = cluster
  const points = await cluster.run(client.vectors.create({ name: 'points', dimension: 1 }))
  await cluster.run(client.vectors.put(points, [{ id: 7n, values: Float32Array.of(1) }]))
  const keyspace = keyspaceCalls(new ClusterReader({ kind: 'local', client }, cluster.env.clock))
  const find = async (tableIds: number[] | undefined, text: string) =>
    (await cluster.run(keyspace.find(tableIds, text))).map((key) => key.text)
  expect(await find(undefined, '7')).toEqual(['points/7'])
  expect(await find([points.indexId], '7')).toEqual(['points/7'])
  expect(await find([points.indexId + 1], '7')).toEqual([])
  for (const other of ['8', '0', 'seven', '9999999999999999999']) expect(await find(undefined, other)).toEqual([])
})
