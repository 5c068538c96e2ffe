import { expect, it } from 'vitest'
import { storeIdsOf } from '#database/model/region'
import type { TableDescription } from '#database/model/rows/table-description'
import { schedulingSettings } from '#database/model/scheduling'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { keyOf } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { TestCluster } from '#test/support/test-cluster'
import { exampleTable } from '#tools/inspection/common/example-table'

const value = 'v'.repeat(10_000)

/** Regions with their own keys, which are split at 1 MiB. */
async function start(stores: number, regionCount: number, replicas = 3) {
  const cluster = await TestCluster.start({ coordinators: 1, stores }, { schedulers: 'on' })
  const { client } = cluster
  await cluster.run(client.scheduling.configure(schedulingSettings({ limits: 'sandbox' })))
  for (let place = 0; place < regionCount; place += 1) {
    const range = { start: keyOf(`${place}/`), end: keyOf(`${place}0`) }
    await cluster.run(client.regions.create({ name: String(place), range, replicas }))
    await cluster.put(`${place}/key`, String(place))
  }
  const storeIds = cluster.host
    .nodes()
    .filter(({ role }) => role === 'store')
    .map(({ nodeId }) => nodeId)
  const loads = async () => {
    const { stores: known } = await client.scheduling.read()
    return new Map(known.map((store) => [Number(store.storeId), store]))
  }
  const readAll = async () => {
    for (let place = 0; place < regionCount; place += 1) {
      expect(await cluster.get(`${place}/key`)).toBe(String(place))
    }
  }
  const decisions = async () => (await cluster.run(client.scheduling.read())).decisions
  const pass = (ms: number) => cluster.simulated.simulation.clock.advance(ms)
  return { cluster, client, storeIds, loads, readAll, decisions, pass }
}

it('by default splits the example table at 1 MiB, and leaves a table of the user whole', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 3 }, { schedulers: 'on' })
  const { client } = cluster
  const fill = async (description: TableDescription) => {
    const table = await cluster.run(client.tables.create(description))
    const keys = client.tables.keys(table)
    const bytes = (text: string) => new TextEncoder().encode(text)
    for (let row = 100; row < 250; row += 1)
      await cluster.run(client.kv.put(keys.encode(bytes(`${row}`)), bytes(value)))
    return async () => (await client.regions.list()).filter(({ entry }) => entry.tableId === table.tableId).length
  }
  const countOwn = await fill({ name: 'orders' })
  const countExample = await fill({ name: exampleTable.name, comment: exampleTable.comment })
  await cluster.until(async () => (await countExample()) > 1)
  await cluster.simulated.simulation.clock.advance(30_000)
  expect(await cluster.run(countOwn())).toBe(1)
})

it('splits a region within seconds after more than two megabytes were written', async () => {
  const { cluster, client, decisions } = await start(3, 1)
  for (let place = 0; place < 240; place += 1) await cluster.put(`0/${1_000 + place}`, value)
  const { clock } = cluster.simulated.simulation
  const writtenMs = clock.monotonicMs()
  await cluster.until(async () => (await client.regions.list()).length > 1)
  expect(clock.monotonicMs() - writtenMs).toBeLessThan(15_000)
  const [first] = await decisions()
  expect(first).toMatchObject({ scheduler: 'split', reason: 'too-large', change: 'split' })
  expect(Number(first?.figures['regionSize'])).toBeGreaterThan(Number(first?.figures['regionMaxSize']))
  await cluster.until(async () => (await client.regions.list()).length === 4)
})

it('splits a table whose transactions have written two megabytes in long values', async () => {
  const { cluster, client } = await start(3, 0)
  const keys = client.tables.keys(await cluster.run(client.tables.create({ name: 'accounts', namespace: 'x' })))
  await cluster.run(
    client.transactions.run(async (transaction) => {
      for (let row = 100; row < 300; row += 1) {
        await transaction.put(keys.encode(new TextEncoder().encode(String(row))), new TextEncoder().encode(value))
      }
    }),
  )
  await cluster.until(async () => (await client.regions.list()).length > 1)
})

it('splits a region although larger ones cannot be split, and says why', async () => {
  const { cluster, client, decisions, pass } = await start(3, 3)
  await cluster.run(client.scheduling.configure({ region_enable_auto_split: 'off' }))
  for (const name of ['0/key', '1/key']) await cluster.put(name, 'v'.repeat(2_000_000))
  for (let place = 0; place < 120; place += 1) await cluster.put(`2/${1_000 + place}`, value)
  await pass(90_000)
  await cluster.run(client.scheduling.configure({ region_enable_auto_split: 'on' }))
  await pass(6_000)
  expect((await decisions()).filter(({ change }) => change === 'split')).toHaveLength(1)
  const { latest } = await cluster.run(client.scheduling.read())
  const rejections = latest.find(({ scheduler }) => scheduler === 'split')?.rejections
  expect(rejections?.filter(({ reason }) => reason === 'no-split-key')).toHaveLength(2)
})

it('merges what it has split when little is left, but no regions of the user', async () => {
  const { cluster, client, decisions, pass } = await start(3, 1)
  const range = { start: keyOf('00'), end: keyOf('01') }
  await cluster.run(client.regions.create({ name: 'neighbour', range, replicas: 3 }))
  await cluster.run(client.scheduling.configure({ split_policy: 'KEYS', split_keys_number: '40' }))
  const names = Array.from({ length: 50 }, (_, place) => `0/${100 + place}`)
  for (const name of names) await cluster.put(name, name)
  await cluster.until(async () => (await client.regions.list()).length === 3)
  for (const name of names) await cluster.run(client.kv.delete(keyOf(name)))
  await pass(300_000)
  expect(await cluster.run(client.regions.list())).toHaveLength(2)
  expect((await decisions()).map(({ change }) => change).filter((change) => change !== 'transfer')).toEqual([
    'split',
    'merge',
  ])
  expect(await cluster.get('0/key')).toBe('0')
})

it('empties a store that is leaving, and gives it nothing new', async () => {
  const { cluster, client, storeIds, loads, readAll, pass } = await start(4, 4)
  const [leaving = 0] = storeIds
  await cluster.run(client.scheduling.setLeaving(leaving, true))
  await cluster.until(async () => (await loads()).get(leaving)?.replicas === 0)
  await pass(60_000)
  expect((await cluster.run(loads())).get(leaving)).toMatchObject({ replicas: 0, leaders: 0, isLeaving: true })
  await readAll()
  await cluster.run(cluster.host.removeStore(leaving))
})

it('balances regions with one replica, and then empties the store with which the cluster began', async () => {
  const { cluster, client, storeIds, loads, readAll } = await start(1, 4, 1)
  const [first = 0] = storeIds
  await cluster.run(cluster.host.addStore())
  await cluster.until(async () => (await loads()).get(first)?.replicas === 2)
  await cluster.run(client.scheduling.setLeaving(first, true))
  await cluster.until(async () => (await loads()).get(first)?.replicas === 0)
  await readAll()
  await cluster.run(cluster.host.removeStore(first))
})

it('moves the leaders away from a store that is leaving, if no other store can take its replicas', async () => {
  const { cluster, client, storeIds, loads } = await start(3, 3)
  const [leaving = 0] = storeIds
  await cluster.run(client.scheduling.setLeaving(leaving, true))
  await cluster.until(async () => (await loads()).get(leaving)?.leaders === 0)
  const { latest } = await cluster.run(client.scheduling.read())
  await cluster.until(async () => {
    const drain = (await client.scheduling.read()).latest.find(({ scheduler }) => scheduler === 'drain')
    return drain?.rejections.every(({ reason }) => reason === 'no-other-store') === true
  })
  expect(latest).not.toEqual([])
})

it('replaces the replicas of a store that is lost for good', async () => {
  const { cluster, client, storeIds, loads, readAll, decisions, pass } = await start(4, 4)
  await cluster.run(client.scheduling.configure({ repair_after_s: '60' }))
  const [lost = 0] = storeIds
  await cluster.run(cluster.host.killNode(lost))
  await pass(50_000)
  expect((await cluster.run(loads())).get(lost)?.replicas).toBeGreaterThan(0)
  await cluster.until(async () => (await loads()).get(lost)?.replicas === 0)
  expect((await decisions()).filter(({ reason }) => reason === 'store-lost')).not.toEqual([])
  await readAll()
  await cluster.run(cluster.host.startNode(lost))
  await cluster.until(async () => (await loads()).get(lost)?.isOnline === true)
  await pass(300_000)
  expect([...(await cluster.run(loads())).values()].map(({ replicas }) => replicas)).toEqual([3, 3, 3, 3])
  await readAll()
})

it('leaves regions without a majority alone, and repairs the others', async () => {
  const { cluster, client, storeIds, decisions, pass } = await start(3, 4)
  await cluster.run(client.scheduling.configure({ repair_after_s: '60', enable_balance_region: 'off' }))
  for (let added = 0; added < 2; added += 1) await cluster.run(cluster.host.addStore())
  const range = { start: keyOf('4'), end: keyOf('5') }
  const id = await cluster.run(client.regions.create({ name: 'sound', range, replicas: 3 }))
  const lost = storeIds.slice(0, 2)
  await pass(10_000)
  await cluster.run(Promise.all(lost.map((storeId) => cluster.host.killNode(storeId))))
  await pass(300_000)
  const repairs = (await decisions()).filter(({ scheduler }) => scheduler === 'repair')
  expect(repairs.map(({ change, regionId }) => [change, Number(regionId)])).toEqual([['move', id]])
})

it.each([false, true])(
  'replaces a replica that a lost store has never created (removed by force: %s)',
  async (isForced) => {
    const { cluster, client, storeIds, loads, pass } = await start(4, 0)
    await cluster.run(client.scheduling.configure({ repair_after_s: '60' }))
    await pass(5_000)
    const [lost = 0] = storeIds
    await cluster.run(cluster.host.killNode(lost))
    const id = await cluster.run(
      client.regions.create({ name: 'late', range: { start: keyOf('0'), end: keyOf('1') }, replicas: 3 }),
    )
    expect(await cluster.run(storesOf(cluster, id))).toContain(lost)
    if (isForced) await cluster.run(cluster.host.removeStore(lost, { force: true }))
    await pass(300_000)
    expect(await cluster.run(storesOf(cluster, id))).not.toContain(lost)
    expect((await cluster.run(loads())).has(lost)).toBe(!isForced)
    const open = await cluster.run(client.inspection.jobs())
    expect(open.filter(({ name }) => name === 'CreateRegion')).toEqual([])
  },
)

it('gives regions and leaders to a new store, and then rests', async () => {
  const { cluster, loads, readAll, decisions, pass } = await start(3, 6)
  const { nodeId } = await cluster.run(cluster.host.addStore())
  await pass(300_000)
  const after = await cluster.run(loads())
  expect(after.get(nodeId)?.replicas).toBeGreaterThanOrEqual(4)
  const counts = (of: 'replicas' | 'leaders') => [...after.values()].map((store) => store[of])
  expect(Math.max(...counts('replicas')) - Math.min(...counts('replicas'))).toBeLessThan(2)
  expect(Math.max(...counts('leaders')) - Math.min(...counts('leaders'))).toBeLessThan(2)
  const settled = (await decisions()).length
  await pass(600_000)
  expect((await decisions()).length).toBe(settled)
  await readAll()
})

it('does not mistake a change of the clock for time that has passed', async () => {
  const { cluster, client, storeIds, loads, pass } = await start(4, 4)
  const coordinatorId = cluster.host.nodes().find(({ role }) => role === 'coordinator')?.nodeId ?? 0
  const { clock } = cluster.simulated.machine(coordinatorId)
  const [silent = 0] = storeIds
  await cluster.run(cluster.host.killNode(silent))
  await pass(20_000)
  clock.setWallOffset(3_600_000)
  await pass(20_000)
  expect((await cluster.run(loads())).get(silent)?.replicas).toBe(3)
  await cluster.run(cluster.host.startNode(silent))
  for (const { entry } of await cluster.run(client.regions.list())) {
    await cluster.run(client.regions.transferLeadership(entry.id, silent)).catch(() => undefined)
  }
  clock.setWallOffset(0)
  await cluster.until(async () => (await loads()).get(silent)?.leaders === 1)
})

it('changes nothing before the time until which it should rest', async () => {
  const { cluster, client, decisions, pass } = await start(3, 6)
  const until = cluster.env.clock.wallTimeMs() + 120_000
  await cluster.run(client.scheduling.configure({ schedulers_rest_until_ms: String(Math.floor(until)) }))
  const before = (await decisions()).length
  await cluster.run(cluster.host.addStore())
  await pass(60_000)
  expect((await decisions()).length).toBe(before)
  await pass(120_000)
  expect((await decisions()).length).toBeGreaterThan(before)
})

it.each([
  { schedulers_rest_until_ms: '99999999999999' },
  { region_enable_auto_split: 'off' },
  { region_enable_auto_split: 'suggest' },
])('ends a round that has begun when it gets the setting %j', async (setting) => {
  const { cluster, client, storeIds, decisions, pass } = await start(1, 2, 1)
  await cluster.run(client.scheduling.configure({ region_enable_auto_split: 'off', enable_balance_leader: 'suggest' }))
  for (const name of ['0/a', '0/b', '1/a', '1/b']) await cluster.put(name, 'v'.repeat(600_000))
  await pass(90_000)
  // The round waits until the store names a key for the first split.
  const [storeId = 0] = storeIds
  await cluster.run(cluster.host.pauseNode(storeId))
  await cluster.run(client.scheduling.configure({ region_enable_auto_split: 'on' }))
  await pass(5_500)
  await cluster.run(client.scheduling.configure(setting))
  await cluster.run(cluster.host.resumeNode(storeId))
  await pass(20_000)
  expect(await decisions()).toEqual([])
})

it('does not split a region that mostly has old versions', async () => {
  const { cluster, client, pass } = await start(3, 1)
  for (let place = 0; place < 1_200; place += 1) await cluster.put(`0/${place % 5}`, 'v'.repeat(2_000))
  await pass(90_000)
  expect(await cluster.run(client.regions.list())).toHaveLength(1)
})

it('only suggests changes if the user wants that', async () => {
  const { cluster, client, pass } = await start(3, 6)
  await cluster.run(client.scheduling.configure({ enable_balance_region: 'suggest', enable_balance_leader: 'off' }))
  await cluster.run(cluster.host.addStore())
  await pass(60_000)
  const { latest, decisions } = await cluster.run(client.scheduling.read())
  expect(decisions).toEqual([])
  expect(latest.find(({ scheduler }) => scheduler === 'balance-regions')).toMatchObject({
    id: 0n,
    change: 'move',
    reason: 'unequal-regions',
  })
})

it('runs a scheduler that is off when the user asks for it', async () => {
  const { cluster, client, storeIds, loads } = await start(3, 3)
  await cluster.run(client.scheduling.configure({ enable_balance_leader: 'off' }))
  const [busy = 0] = storeIds
  for (const { entry } of await cluster.run(client.regions.list())) {
    await cluster.run(client.regions.transferLeadership(entry.id, busy)).catch(() => undefined)
  }
  await cluster.until(async () => (await loads()).get(busy)?.leaders === 3)
  const run = (isDryRun: boolean) => cluster.run(client.scheduling.run('balance-leaders', { isDryRun }))
  expect(await run(true)).toMatchObject({ id: 0n, reason: 'unequal-leaders', change: 'transfer' })
  expect((await cluster.run(client.scheduling.read())).decisions).toEqual([])
  const made = await run(false)
  await cluster.until(async () => (await loads()).get(busy)?.leaders === 2)
  const { decisions } = await cluster.run(client.scheduling.read({ regionId: Number(made?.regionId) }))
  expect(decisions).toEqual([made])
})

it('moves nothing while a user has breakpoints', async () => {
  const cluster = await SteppedCluster.start({ coordinators: 1, stores: 4 })
  const regionId = await cluster.createRegion()
  const [leaving = 0] = await cluster.run(storesOf(cluster, regionId))
  const { breakpointId } = await cluster.controller.addBreakpoint(newBreakpoint({ operation: 'KvPut' }))
  await cluster.run(cluster.client.scheduling.setLeaving(leaving, true))
  await cluster.simulated.simulation.clock.advance(60_000)
  expect(await cluster.run(storesOf(cluster, regionId))).toContain(leaving)
  await cluster.controller.removeBreakpoint(breakpointId)
  await cluster.until(async () => !(await storesOf(cluster, regionId)).includes(leaving))
})

async function storesOf({ client }: TestCluster, regionId: number): Promise<readonly number[]> {
  const region = (await client.regions.list()).find(({ entry }) => entry.id === regionId)
  return region === undefined ? [] : storeIdsOf(region.entry)
}
