import { expect, it } from 'vitest'
import { OpenCluster } from '#app/session/open-cluster'
import { dropTourTables } from '#app/session/start-table-job'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { tourTable } from '#tools/inspection/common/example-table'
import { findTableById } from '#tools/inspection/tables/catalogue'
import { putRow } from '#tools/operations/rows'

it("drops the table that a tour has left, but neither one with a row nor the user's table of the same name", async () => {
  const test = await TestCluster.start({ coordinators: 1, stores: 3 })
  const { client, env } = test
  const cluster = new OpenCluster(new ClusterReader({ kind: 'local', client }))
  await test.run(client.tables.create({ name: 'tour' }))
  await test.run(client.tables.create({ ...tourTable, name: 'tour_2' }))
  const { tableId } = await test.run(client.tables.create({ ...tourTable, name: 'tour_3' }))
  const table = await test.run(findTableById(cluster, tableId))
  await test.run(putRow(cluster, { table, keys: [Uint8Array.of(97)] }, Uint8Array.of(1)))

  await test.run(dropTourTables(cluster))
  await test.run(env.clock.sleep(10_000))
  expect((await test.run(cluster.catalogue(0))).tables.map(({ name }) => name).sort()).toEqual(['tour', 'tour_3'])
})
