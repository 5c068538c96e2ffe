import { expect, it } from 'vitest'
import '#app/cli/completion/print-completions'
import '#app/cli/completion/look-up-names'
import { formatHostPort } from '#base/strings/host-port'
import { ClusterClient } from '#database/client/cluster-client'
import { shortNodeName } from '#database/model/node-number'
import { storeIdsOf } from '#database/model/region'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

async function start(stores: number, engine?: 'rocks' | 'memory', coordinators = 1) {
  const cluster = await TestCluster.start({ coordinators, stores }, { schedulers: 'on' })
  const line = new CommandLine()
  line.connect = () =>
    new ClusterClient({
      ...cluster.simulated.env,
      channels: cluster.simulated.createChannels(),
      coordinators: cluster.host.addresses().coordinators,
    })
  const regionId = await cluster.createRegion(engine)
  await cluster.put('b', 'b')
  const run = (...words: readonly string[]) => cluster.run(line.run(...words))
  return { cluster, regionId, line, run }
}

it('drains a store, and shows why the region has moved', async () => {
  const { cluster, regionId, run } = await start(4)
  const region = await cluster.run(cluster.client.regions.get(regionId))
  const leaving = region.entry.peers[0]?.storeId ?? 0
  const drained = await run('drain', String(leaving))
  expect(drained).toEqual({
    status: 0,
    stdout: expect.stringContaining(`${shortNodeName(leaving)} is empty.`),
    stderr: `1 replica left on ${shortNodeName(leaving)}`,
  })
  expect((await run('status')).stdout).toMatch(new RegExp(`^${shortNodeName(leaving)} .* drained$`, 'm'))
  const shown = await run('schedulers', '--region', String(regionId))
  expect(shown.stdout).toMatch(
    new RegExp(
      `^[-0-9]+ [:0-9]+ {2}A replica of region ${regionId} moved from ${shortNodeName(leaving)} to S\\d because ${shortNodeName(leaving)} was leaving the cluster\\.$`,
      'm',
    ),
  )
  expect((await run('store', 'remove', String(leaving))).status).toBe(0)
})

it('calls a store S1 in all text, but keeps its id in JSON', async () => {
  const { regionId, run } = await start(3)
  await run('table', 'create', 'people')
  for (const command of ['status', 'region list', 'table show people', `region transfer ${regionId} 20001 --force`]) {
    const { stdout } = await run(...command.split(' '))
    expect(stdout).toMatch(/\bS[123]\b/)
    expect(stdout).not.toMatch(/(?<!:)2000\d|store-\d|\br\/\d/)
  }
  expect((await run('status')).stdout).toMatch(/^C1 .* leader$/m)
  expect((await run('region', 'list')).stdout).toMatch(/start of people +end of people/)
  expect(JSON.parse((await run('status', '--json')).stdout)).toMatchObject({ stores: [{ id: '20001' }, {}, {}] })
  for (const store of ['S2', 'store-2', '20002'])
    expect((await run('region', 'compare', '--store', store)).stderr).toBe('')
})

it('names stores and keys in errors as users know them', async () => {
  const { run } = await start(3)
  await run('table', 'create', 'people')
  await run('region', 'split', 'g', '--table', 'people')
  expect((await run('region', 'split', 'g', '--table', 'people')).stderr).toContain('people/g')
  expect((await run('store', 'remove', '20009')).stderr).toContain('The cluster has no S9.')
})

it('completes each of the three names of a store', async () => {
  const { run } = await start(1)
  const offered = async (typed: string) =>
    (await run('__complete', 'fish', `dingo-sandbox drain ${typed}`, '')).stdout.split(/\s/)[1]
  expect([await offered(''), await offered('st'), await offered('2')]).toEqual(['S1', 'store-1', '20001'])
})

it('says how to add a store if no other can take the replicas', async () => {
  const { run } = await start(3)
  expect(await run('drain', 'store-1')).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/S1 still has 1 replica, because no other running.*dingo-sandbox store add/),
  })
  expect((await run('status')).stdout).toMatch(/^S1 .* being drained$/m)
  expect((await run('drain', 'store-1', '--undo')).stdout).toBe('S1 can get replicas again.\n')
  const unknown = (name: string) => ({
    status: 3,
    stdout: '',
    stderr: expect.stringContaining(`The cluster has no ${name}. See "status"`) as string,
  })
  expect(await run('drain', 'store-9')).toEqual(unknown('S9'))
  expect(await run('drain', '20009')).toEqual(unknown('S9'))
})

it.each(['rocks', 'memory'] as const)(
  'names regions of the engine %s instead of waiting for them forever',
  async (engine) => {
    const { cluster, regionId, run } = await start(3, engine)
    const region = await cluster.run(cluster.client.regions.get(regionId))
    expect(await run('drain', String(region.status.lastLeaderId))).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(
        new RegExp(`still has 1 replica, because regions without a Raft group cannot move: region ${regionId}\\.`),
      ),
    })
  },
)

it('says that a store is not drained while the schedulers pause', async () => {
  const { cluster, regionId, run } = await start(4)
  const region = await cluster.run(cluster.client.regions.get(regionId))
  const leaving = shortNodeName(region.entry.peers[0]?.storeId ?? 0)
  const until = String(Math.floor(cluster.env.clock.wallTimeMs() + 20_000))
  await cluster.run(cluster.client.scheduling.configure({ schedulers_rest_until_ms: until }))
  expect((await run('drain', leaving)).stderr.split('\n')).toEqual([
    `1 replica left on ${leaving}: the schedulers pause during breakpoints and steps, or by a setting`,
    `1 replica left on ${leaving}`,
  ])
})

it('continues to drain a store when another coordinator becomes the leader', async () => {
  const { cluster, regionId, line } = await start(4, undefined, 3)
  const { host, env, client } = cluster
  const region = await cluster.run(client.regions.get(regionId))
  const until = String(Math.floor(env.clock.wallTimeMs() + 20_000))
  await cluster.run(client.scheduling.configure({ schedulers_rest_until_ms: until }))
  const killLeader = async () => {
    await env.clock.sleep(5_000)
    const anyCoordinator = cluster.simulated.createChannels().to(host.addresses().coordinators[0] ?? '')
    const { leaderLocation } = await anyCoordinator.unary(CoordinatorService.method.getCoordinatorMap, {})
    const leader = host.nodes().find(({ serverAddress }) => serverAddress === formatHostPort(leaderLocation!))
    await host.killNode(leader!.nodeId)
  }
  const [drained] = await cluster.run(
    Promise.all([line.run('drain', shortNodeName(region.entry.peers[0]?.storeId ?? 0)), killLeader()]),
  )
  expect(drained).toMatchObject({ status: 0, stdout: expect.stringContaining('is empty.') as string })
})

it('shows which changes of a region were made by a user', async () => {
  const { cluster, regionId, run } = await start(4)
  const region = String(regionId)
  const shown = async () => (await run('schedulers', '--region', region)).stdout
  expect(await shown()).toBe(`The coordinators know of no split, merge or move of region ${region}.\n`)
  await cluster.put('c', 'c')
  const split = await run('region', 'split', 'r-test--c')
  const child = /Region (\d+) gets/.exec(split.stdout)?.[1] ?? ''
  const { entry } = await cluster.run(cluster.client.regions.get(regionId))
  const stores = storeIdsOf(entry)
  const from = shortNodeName(stores[0] ?? 0)
  const to = shortNodeName([20_001, 20_002, 20_003, 20_004].find((id) => !stores.includes(id)) ?? 0)
  await run('region', 'move', region, '--from', from, '--to', to)
  await run('drain', to)
  const lines = (await shown()).split('\n').map((line) => line.slice(21).replace(/job \d+/, 'job N'))
  expect(lines.slice(0, 3)).toEqual([
    `Region ${region} was split at r-test--c into ${child} and ${region}, as a user asked (job N).`,
    `A replica of region ${region} moved from ${from} to ${to}, as a user asked (job N).`,
    expect.stringMatching(`^A replica of region ${region} moved from ${to} to ${from} because`),
  ])
  const { userChanges } = JSON.parse((await run('schedulers', '--region', region, '--json')).stdout) as {
    userChanges: object[]
  }
  const times = { jobId: expect.any(Number) as number, startedAtMs: expect.any(Number) as number }
  expect(userChanges).toMatchObject([
    { kind: 'move', regionId, state: 'done', before: { storeIds: stores.toSorted() }, ...times },
    { kind: 'split', key: 'r-test--c', before: { regionIds: [regionId] }, after: { regionIds: [+child, regionId] } },
  ])
})

it('switches the schedulers, and says why nothing moves', async () => {
  const { cluster, run } = await start(3)
  await cluster.simulated.simulation.clock.advance(20_000)
  expect((await run('schedulers')).stdout).toMatch(
    /region_max_size +268435456\n[^]*Nothing to do: no region is too large/,
  )
  const off = await run('schedulers', 'off', '--limits', 'sandbox', '--set', 'repair_after_s=60')
  expect(off.stdout).toMatch(/region_max_size +1048576\n[^]*repair_after_s +60\n[^]*The schedulers are off/)
  const { stdout } = await run('schedulers', '--json')
  expect(JSON.parse(stdout)).toMatchObject({ mode: 'off', limits: 'sandbox', decisions: [], isResting: false })
})

it('says that a number of keys splits nothing without its policy', async () => {
  const { run } = await start(3)
  const set = async (...more: string[]) => (await run('schedulers', '--set', 'split_keys_number=600', ...more)).stderr
  expect(await set()).toMatch(/split_policy is HALF.*--set split_policy=KEYS/)
  expect(await set('--set', 'split_policy=KEYS')).toBe('')
})

it.each([
  [['drain']],
  [['schedulers', 'sometimes']],
  [['schedulers', '--set', 'nothing']],
  [['schedulers', '--limits', 'huge']],
])('refuses the arguments %j', async (words) => {
  expect((await new CommandLine().run(...words)).status).toBe(2)
})
