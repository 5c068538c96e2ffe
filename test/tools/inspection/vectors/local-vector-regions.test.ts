import { expect, it } from 'vitest'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { compareCluster } from '#tools/inspection/comparison/compare-cluster'
import { readLogPage } from '#tools/inspection/regions/raft-log'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'

it('claims no index for a local region with vectors, and shows their numbers in its log', async () => {
  const cluster = await TestCluster.start()
  const { client, env } = cluster
  const table = await cluster.run(client.vectors.create({ name: 'points', dimension: 2, type: 'hnsw' }))
  await cluster.run(client.vectors.put(table, [{ id: 7n, values: Float32Array.of(0.5, 2), scalars: { name: 'a' } }]))
  const regionId = Number((await cluster.run(client.vectors.regions(table)))[0]?.id?.entityId)
  const reader = new ClusterReader({ kind: 'local', client }, env.clock)

  const { row, replicas } = await cluster.run(readRegionDetail(reader, regionId))
  expect(row.hasVectors).toBe(true)
  expect([row, ...replicas].flatMap(({ index }) => index ?? [])).toEqual([])
  const { differences, uncountedIndexes } = await cluster.run(compareCluster(reader, { withCounts: true }))
  expect([differences, uncountedIndexes]).toEqual([[], undefined])
  const page = { regionId, storeId: row.leaderStoreId ?? 0, fromIndex: 1, limit: 10 }
  const { entries } = await cluster.run(readLogPage(reader, page))
  expect(entries.at(-1)).toMatchObject({ kind: 'put', key: '7', value: '[0.5, 2]' })
})
