import { beforeEach, describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { shortNodeName } from '#database/model/node-number'
import { storeIdsOf } from '#database/model/region'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine, type Outcome } from '../support'

let cluster: TestCluster
let line: CommandLine
let regionId: number

async function start(stores: number): Promise<void> {
  cluster = await TestCluster.start({ coordinators: 1, stores })
  line = new CommandLine()
  line.connect = () =>
    new ClusterClient({
      ...cluster.simulated.env,
      channels: cluster.simulated.createChannels(),
      coordinators: cluster.host.addresses().coordinators,
    })
  regionId = await cluster.createRegion()
  for (const name of ['b', 'c', 'x', 'y']) await cluster.put(name, name)
}

const run = (...words: readonly string[]): Promise<Outcome> => cluster.run(line.run('region', ...words))
const regions = async () =>
  (await cluster.run(cluster.client.regions.list())).map(({ entry }) => ({ id: entry.id, stores: storeIdsOf(entry) }))

describe('with three stores', () => {
  beforeEach(() => start(3))

  it('splits a region in the middle, and merges both parts again', async () => {
    const split = await run('split', '--middle', String(regionId))
    expect(split).toMatchObject({ status: 0, stderr: expect.stringMatching(/^1 of 1: split region \d+, and choose/) })
    const [, newId = ''] = /Split the region at .*x\. Region (\d+) gets the keys before it/.exec(split.stdout) ?? []
    expect((await regions()).map(({ id }) => id)).toEqual([regionId, Number(newId)])
    expect(await cluster.get('b')).toBe('b')

    expect(await run('merge', newId)).toEqual({
      status: 0,
      stdout: `Merged region ${newId} into region ${regionId}.\n`,
      stderr: `1 of 2: stop requests to region ${newId} on all its stores\n2 of 2: give the keys to region ${regionId}`,
    })
    expect((await regions()).map(({ id }) => id)).toEqual([regionId])
    expect(await cluster.get('b')).toBe('b')
  })

  it('shows both states and the epoch of a region, and the saved record only with --record', async () => {
    const { stdout } = await run('show', String(regionId))
    expect(stdout).toContain('The coordinators and all 3 stores agree on the metadata.')
    expect(stdout).toMatch(
      /^ +COORDINATORS +S1 +S2 +S3\nState( +NORMAL){4}\nTerm +-( +\d+){3}\nLog: saved · applied +-/m,
    )
    expect(stdout).toMatch(/^The same on all nodes that answer:\n {2}Epoch +1-1$/m)
    expect(stdout).toMatch(new RegExp(`^Region ${regionId}: NORMAL, epoch 1-1\n`))
    expect(stdout).toContain('The epoch counts changes of the peers (conf_version), then of the range (version).')
    expect(stdout).not.toContain('META_REGION')
    const { stdout: withRecord } = await run('show', String(regionId), '--record')
    expect(withRecord).toMatch(new RegExp(`^META_REGION_${regionId} on S1.*\\(record epoch \\d+, \\d+ bytes\\):$`, 'm'))
    expect(withRecord).toMatch(/^ {2}state: NORMAL$/m)
    expect(withRecord).toMatch(/^ +start_key: r-test/m)
    expect(JSON.parse((await run('show', String(regionId), '--record', '--json')).stdout)).toMatchObject({
      agrees: true,
      replicas: Array(3).fill({ state: 'NORMAL', differs: [], record: { key: `META_REGION_${regionId}` } }),
    })
  })

  it('shows which store has not applied a split', async () => {
    const { status } = await cluster.run(cluster.client.regions.get(regionId))
    const cutOff = status.lastLeaderId === 20_003 ? 20_002 : 20_003
    for (const other of [20_001, 20_002, 20_003].filter((storeId) => storeId !== cutOff))
      await cluster.run(cluster.host.faults.disconnectLink(cutOff, other))
    await run('split', 'r-test--m', '--no-wait')
    await cluster.run(cluster.simulated.env.clock.sleep(10_000))
    const { stdout } = await run('show', String(regionId))
    expect(stdout).toContain(`S${cutOff - 20_000} has not applied the split yet.`)
    expect(stdout).toMatch(/^Keys on S\d and S\d: r-test--m to .*\nKeys on S\d: r-test-- to .* \*$/m)
    expect(stdout).toMatch(/^Epoch +1-2 +1-2 .*1-1 \*/m)
  })

  it('refuses a split at the first key of a range partition', async () => {
    await cluster.run(line.run('table', 'create', 'T', '--split-at', 'm'))
    const before = await regions()
    const { status, stderr } = await run('split', 'm', '--table', 'T')
    expect([status, stderr]).toEqual([2, expect.stringMatching(/Region \d+ already begins at the key T\/m\./)])
    expect(await regions()).toEqual(before)
  })

  it('names the hash part of both halves of a split region, and lists stores in order', async () => {
    await cluster.run(line.run('table', 'create', 'P', '--partitions', '3'))
    await run('split', 'ada', '--table', 'P')
    await cluster.until(async () => (await cluster.client.regions.list()).length === 5)
    await cluster.run(cluster.simulated.env.clock.sleep(10_000))
    const { stdout } = await run('list')
    expect(stdout).toMatch(/start of P, (hash part \d of 3) +P\/ada, \1$/m)
    expect(stdout).toMatch(/P\/ada, (hash part \d of 3) +end of P, \1$/m)
    for (const { id } of await regions())
      expect((await run('show', String(id))).stdout).toMatch(/COORDINATORS +S1 +S2 +S3\n.*\nS1 .*\nS2 .*\nS3 /s)
  })

  it('names the end of a table where the keys of stores differ', async () => {
    await cluster.run(line.run('table', 'create', 'T'))
    const id = Math.max(...(await regions()).map((region) => region.id))
    const { status } = await cluster.run(cluster.client.regions.get(id))
    const cutOff = status.lastLeaderId === 20_003 ? 20_002 : 20_003
    for (const other of [20_001, 20_002, 20_003].filter((storeId) => storeId !== cutOff))
      await cluster.run(cluster.host.faults.disconnectLink(cutOff, other))
    await run('split', 'w', '--table', 'T', '--no-wait')
    await cluster.run(cluster.simulated.env.clock.sleep(10_000))
    expect((await run('show', String(id))).stdout).toMatch(
      /^Keys on S\d and S\d: T\/w to end of T\nKeys on S\d: start of T to end of T \*$/m,
    )
  })

  it('splits at a key, and returns at once with --no-wait', async () => {
    const { stdout, stderr } = await run('split', 'r-test--m', '--no-wait', '--json')
    expect(stderr).toBe('')
    expect(JSON.parse(stdout)).toMatchObject({ key: { text: 'r-test--m' }, done: false })
    await cluster.until(async () => (await cluster.client.regions.list()).length === 2)
  })

  it.each([
    [['region', 'split', 'r-test--m'], /^Region \d+ is still being changed, by job \d+\. The cluster continues\./],
    [['table', 'create', 'people', '--partitions', '9'], /^\d of 9 regions .* are ready\. The cluster continues/],
  ])('says that the cluster continues when the user interrupts %j', async (words, sentences) => {
    const running = line.run(...words)
    await cluster.until(() => line.progress.length > 0)
    line.interrupt.abort()
    const { status, stderr } = await cluster.run(running)
    const last = stderr.split('\n').at(-1)?.replace('CANCELLED: ', '')
    expect([status, last]).toEqual([130, expect.stringMatching(sentences)])
    expect(last).toMatch(/See its progress with: dingo-sandbox jobs$/)
  })

  it('takes the id of a region for the middle of it', async () => {
    const { status, stderr } = await run('split', '1002')
    expect(status).toBe(2)
    expect(stderr).toContain('No region contains the key 1002. To split region 1002, write --middle 1002.')
  })

  it('transfers the leadership', async () => {
    for (const [store, name] of [
      ['store-1', 'S1'],
      ['20002', 'S2'],
      ['S3', 'S3'],
    ] as const) {
      expect(await run('transfer', String(regionId), store)).toMatchObject({
        status: 0,
        stdout: `${name} leads region ${regionId}.\n`,
      })
    }
  })

  describe('after a transfer to S3', () => {
    const transfer = () => run('transfer', String(regionId), 'S3')
    beforeEach(async () => {
      expect((await transfer()).status).toBe(0)
    })

    it('accepts another transfer to S3', async () => {
      expect(await transfer()).toMatchObject({ status: 0, stdout: `S3 leads region ${regionId}.\n` })
    })

    it('does not say that S3 leads if it has died but the coordinators still name it as the leader', async () => {
      await cluster.run(cluster.host.killNode(20_003))
      const { status, stdout, stderr } = await transfer()
      expect({ status, stdout }).toEqual({ status: 1, stdout: '' })
      expect(stderr).toMatch(/The coordinators name S3 as the leader of region \d+, but the stores do not confirm it/)
    })

    it('does not say that S3 leads if it has died and another store has taken over', async () => {
      await cluster.run(cluster.host.killNode(20_003))
      await cluster.until(async () => (await cluster.client.regions.get(regionId)).status.lastLeaderId !== 20_003)
      const { status, stdout, stderr } = await transfer()
      expect({ status, stdout }).toEqual({ status: 1, stdout: '' })
      expect(stderr).toContain('S3 cannot lead region 1001, because it does not answer. Start it')
    })
  })

  it('says how to list the regions if there is none with this id', async () => {
    const unknown = {
      status: 3,
      stderr: expect.stringContaining('The cluster has no region 9. See "region list".') as string,
    }
    expect(await run('move', '9', '--to', 'store-1')).toMatchObject(unknown)
    expect(await run('merge', String(regionId), '9')).toMatchObject(unknown)
    expect(await run('transfer', '9', 'store-1')).toMatchObject(unknown)
  })

  it('says on which stores a region is if the leader cannot be on another one', async () => {
    expect(await run('transfer', String(regionId), 'store-9')).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/The cluster has no S9\. The replicas of region \d+ are on S1, /) as string,
    })
  })

  it('says how to get a fourth store when a replica has nowhere to go', async () => {
    const move = await run('move', String(regionId), '--from', 'store-1', '--to', 'store-4')
    expect(move).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/The cluster has no S4\. .* Add one with: dingo-sandbox store add/),
    })
  })

  it('says that a region without a neighbour cannot be merged', async () => {
    expect(await run('merge', String(regionId))).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('has no neighbour in its partition'),
    })
  })
})

it('moves a replica to another store step by step, and adds and removes one', async () => {
  await start(4)
  const [{ stores = [] } = {}] = await regions()
  const [first = 0, ...others] = stores
  const free = [20_001, 20_002, 20_003, 20_004].find((storeId) => !stores.includes(storeId)) ?? 0
  const moved = await run('move', String(regionId), '--from', String(first), '--to', String(free))
  expect(moved.status).toBe(0)
  expect(moved.stderr.split('\n').map((step) => step.slice(0, 20))).toEqual([
    '1 of 3: create an em',
    '2 of 3: copy missing',
    '3 of 3: delete the r',
  ])
  expect((await regions())[0]?.stores.sort()).toEqual([...others, free].sort())

  expect((await run('move', String(regionId), '--to', String(first))).stdout).toContain('has 4 replicas')
  expect((await run('move', String(regionId), '--from', String(free))).stdout).toContain('has 3 replicas')
  expect((await regions())[0]?.stores.sort()).toEqual([...stores].sort())
})

it('cancels a change, and says which store still has to delete its replica', async () => {
  await start(4)
  const [{ stores = [] } = {}] = await regions()
  const free = [20_001, 20_002, 20_003, 20_004].find((storeId) => !stores.includes(storeId)) ?? 0
  await cluster.run(cluster.host.faults.slowDisk(free, 1_000))
  await run('move', String(regionId), '--to', String(free), '--no-wait')
  const command = (...words: readonly string[]) => cluster.run(line.run(...words))
  const jobId = /^ *(\d+) +ChangePeerRegion/m.exec((await command('jobs')).stdout)?.[1] ?? ''
  const cancelled = { status: 0, stdout: `Cancelled job ${jobId} (ChangePeerRegion).\n` }
  expect(await command('jobs', 'cancel', jobId)).toMatchObject(cancelled)
  await cluster.run(cluster.host.killNode(free))
  // The coordinators notice that its heartbeats are missing.
  await cluster.simulated.simulation.clock.advance(60_000)
  const { stdout } = await command('jobs')
  expect((await command('status')).stdout).toContain(stdout.split('\n').at(-2))
  expect(stdout).toMatch(new RegExp(`waits until ${shortNodeName(free)} can be reached\\.\n$`))
  expect(await command('jobs', 'cancel', jobId)).toMatchObject({
    status: 3,
    stderr: expect.stringContaining('has ended') as string,
  })
})

it.each([
  [['split']],
  [['split', 'r-test--m', '--middle', '7']],
  [['merge', 'people']],
  [['move', '7']],
  [['transfer', '7']],
])('refuses the arguments %j', async (words) => {
  expect((await new CommandLine().run('region', ...words)).status).toBe(2)
})
