import { expect, it } from 'vitest'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { keepLeaders } from '#tools/operations/schedulers'

it('balances no leaders while a user watches, but splits, and balances by itself afterwards', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 3 }, { schedulers: 'on' })
  const { client } = cluster
  const read = () => cluster.run(client.scheduling.read())
  await cluster.run(client.scheduling.configure({ split_policy: 'KEYS', split_keys_number: '6' }))
  const { settings } = await read()
  const stop = keepLeaders(client)

  for (const name of ['0', '1', '2']) {
    const range = { start: keyOf(`${name}/`), end: keyOf(`${name}0`) }
    await cluster.run(client.regions.create({ name, range, replicas: 3 }))
    await cluster.put(`${name}/key`, name)
  }
  const busy = cluster.host.nodes().find(({ role }) => role === 'store')?.nodeId ?? 0
  for (const { entry } of await cluster.run(client.regions.list())) {
    // It may lead already.
    await cluster.run(client.regions.transferLeadership(entry.id, busy)).catch(() => undefined)
  }
  for (let row = 0; row < 7; row += 1) await cluster.put(`0/${row}`, 'v')
  // Regions rest for a minute after a transfer.
  await cluster.simulated.simulation.clock.advance(90_000)
  const watched = await read()
  expect(watched.decisions.map(({ change }) => change)).toEqual(['split'])
  expect(watched.latest.find(({ scheduler }) => scheduler === 'balance-leaders')?.reason).toBe('watched')
  expect(watched.settings).toEqual(settings)

  stop()
  await cluster.simulated.simulation.clock.advance(18_000)
  expect((await read()).decisions.map(({ change }) => change)).toContain('transfer')
})
