import { expect, it } from 'vitest'
import { bytes, FakeCluster } from '#test/database/client/support/fake-cluster'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyspaceCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'

it('names the keys of each region, also after a split within a partition', async () => {
  const cluster = new FakeCluster()
  const client = cluster.client()
  await client.tables.create({ name: 'people', partitions: { boundaries: [bytes('m')] } })
  const [first] = cluster.regions
  const { end } = first!
  const middle = `${first!.start}g`
  cluster.regions.push({ ...first!, id: 90_000, start: middle, end })
  Object.assign(first!, { end: middle, version: 2 })

  const reader = new ClusterReader({ kind: 'local', client }, cluster.network.clock)
  const expected = [
    [first!.id, { from: '', to: 'g' }],
    [first!.id + 1, { from: 'm', to: '' }],
    [90_000, { from: 'g', to: 'm' }],
  ]
  const { tiles } = await new QuickOverviews(reader).read()
  expect(tiles.map(({ regionId, keys }) => [regionId, keys])).toEqual(expected)
  const { segments } = await keyspaceCalls(reader).line()
  expect(new Map(segments.map(({ regionId, keys }) => [regionId, keys]))).toEqual(new Map(expected as never))
})

it('names the part of all hashes that a region of a table partitioned by hash has', async () => {
  const cluster = new FakeCluster()
  const client = cluster.client()
  await client.tables.create({ name: 'users', partitions: 2 })
  const { tiles } = await new QuickOverviews(new ClusterReader({ kind: 'local', client }, cluster.network.clock)).read()
  expect(tiles.map(({ keys }) => keys)).toEqual([
    { hashPart: 0, hashParts: 2 },
    { hashPart: 1, hashParts: 2 },
  ])
})
