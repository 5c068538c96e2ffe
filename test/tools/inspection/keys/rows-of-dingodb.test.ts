import { expect, it, onTestFinished } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { bytesOf } from '#test/sql-layer/recorded-tables'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { keyspaceCalls, tableCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'

it('shows tables and rows of the SQL layer as columns, without side effects', async () => {
  const { clock } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ clock })
  onTestFinished(() => cluster.close())
  const client = cluster.client()
  const reader = new ClusterReader({ kind: 'local', client }, clock)
  const run = <Result>(work: Promise<Result>): Promise<Result> => clock.finish(work)
  const schemas = await run(tableCalls(reader).tree())
  expect(schemas.find(({ name }) => name === 'SHOP')?.tables.length).toBeGreaterThan(10)
  const keyspace = keyspaceCalls(reader)
  const orders = { rangeStart: bytesOf('740000000000000452'), rangeEnd: bytesOf('740000000000000456') }
  const { pairs } = await run(keyspace.page({ from: new Uint8Array(0), ...orders, limit: 2 }))
  expect(pairs.map(({ key, row }) => [key.text, row?.cells.slice(1)])).toEqual([
    ['ORDERS/"berlin", -3, "2024-01-03"', ['2024-01-03', -3n, 'berlin', null]],
    ['ORDERS/"berlin", 1, "2024-01-01"', ['2024-01-01', 1n, 'berlin', '10.00']],
  ])
  const { key, row } = await run(keyspace.value({ kind: 'row', tableId: 1109, values: [3] }))
  expect([key.text, row?.cells]).toEqual(['MEMBERS/3', [3, 'm3@example.org', 'Porto', '2013-01-04']])
  const accounts = { rangeStart: bytesOf('74000000000000046e'), rangeEnd: bytesOf('74000000000000046f') }
  const page = await run(keyspace.page({ from: new Uint8Array(0), ...accounts, limit: 100 }))
  expect(page.pairs.map((pair) => [pair.row?.cells[0], pair.isLocked])).toEqual([
    [1, true],
    [2, undefined],
    [3, true],
    [4, undefined],
    [5, undefined],
  ])
  expect(cluster.effects.maxAccessTs).toBeLessThan(cluster.timestamp())
  expect(cluster.effects.openStreams).toBe(0)
})
