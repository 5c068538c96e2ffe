import { beforeAll, describe, expect, it } from 'vitest'
import { RegionChanges } from '#app/session/region-changes'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyspaceCalls, tableCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readKeyLocation } from '#tools/inspection/engines/engine'
import { WHOLE_KEY_SPACE } from '#tools/inspection/keys/scan-pairs'
import { readLogPage } from '#tools/inspection/regions/raft-log'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'

let cluster: TestCluster
let reader: ClusterReader
const regionId = 1_001

beforeAll(async () => {
  cluster = await TestCluster.start()
  const { client } = cluster
  reader = new ClusterReader({ kind: 'local', client }, cluster.env.clock)
  const table = await cluster.run(client.vectors.create({ name: 'points', dimension: 1 }))
  const rows = [1n, 2n, 3n].map((id) => ({ id, values: Float32Array.of(1) }))
  await cluster.run(client.vectors.put(table, rows))
})

describe('the screens, in a cluster with a vector table', () => {
  it('list it, and refuse its name for a new table', async () => {
    const tables = tableCalls(reader)
    const listed = (await cluster.run(tables.tree())).flatMap((schema) => schema.tables)
    expect(listed).toMatchObject([{ name: 'points', rowFormat: 'vectors', vectorIndex: { dimension: 1 } }])
    expect((await cluster.run(tables.preview({ name: 'points' }))).problems).toMatchObject([{ code: 'nameTaken' }])
  })

  it('show its region with the name of the table, and without a problem', async () => {
    const overview = await cluster.run(new QuickOverviews(reader).read())
    expect(overview).toMatchObject({ tableCount: 1, tiles: [{ regionId, tableName: 'points', concerns: [] }] })
    expect(await cluster.run(readRegionDetail(reader, regionId))).toMatchObject({ row: { regionId } })
    const log = await cluster.run(readLogPage(reader, { regionId, storeId: 20_001, fromIndex: 1, limit: 10 }))
    expect(log.entries.length).toBeGreaterThan(0)
  })

  it('name its keys by their ids', async () => {
    const { start, end } = WHOLE_KEY_SPACE
    const request = { from: start, rangeStart: start, rangeEnd: end, limit: 10 }
    const { pairs } = await cluster.run(keyspaceCalls(reader).page(request))
    expect(pairs.map(({ key }) => key.text)).toEqual(['points/1', 'points/2', 'points/3'])
  })

  it('find a vector in the raw engine', async () => {
    const { vectorTables } = await cluster.run(reader.catalogue())
    const key = { kind: 'table', tableId: vectorTables[0]?.indexId ?? 0, text: '2' } as const
    const { places } = await cluster.run(readKeyLocation(reader, 20_001, key))
    expect(
      places.map(({ columnFamily, storedKey }) => `${columnFamily} ${storedKey.text.split(' @')[0] ?? ''}`),
    ).toEqual(['default points/2'])
  })

  it('split its region at an id', async () => {
    await cluster.run(new RegionChanges(reader).start({ kind: 'split', regionId, key: '2' }))
    await cluster.until(async () => (await cluster.client.regions.list()).length === 2)
  })
})
