import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

const cluster = await TestCluster.start()
const { env, simulated, host, client } = cluster
let line: CommandLine

beforeEach(() => {
  line = new CommandLine()
  line.clock = env.clock
  line.environment['DINGO_SANDBOX_COORDINATORS'] = host.addresses().coordinators.join()
  line.connect = (options) => new ClusterClient({ ...env, ...options, channels: simulated.createChannels() })
})

afterEach(async () => {
  for (const { nodeId, state } of host.nodes()) if (state !== 'running') await cluster.run(host.startNode(nodeId))
  await cluster.until(async () => (await client.inspection.jobs()).length === 0)
  await cluster.until(async () => (await client.inspection.stores()).every(({ state }) => state === 'STORE_NORMAL'))
})

const run = (words: string) => cluster.run(line.run(...words.split(' ')))
const regionCount = async () => (await cluster.run(client.regions.list())).length

async function kill(...storeIds: readonly number[]): Promise<void> {
  for (const storeId of storeIds) await cluster.run(host.killNode(storeId))
}

describe('command table drop', () => {
  it('returns when more than half of the stores have deleted each region', async () => {
    await run('table create people --partitions 3')
    await kill(20_003)
    expect(await run('table drop people')).toEqual({ status: 0, stdout: 'Dropped table people.\n', stderr: '' })
    expect(await regionCount()).toBe(0)
  })

  it.each([
    ['--partitions 2', '2 regions are left. In the slowest, '],
    ['--vector 2', ''],
  ])('shows the count, and ends with status 4 without a majority (%s)', async (kind, regions) => {
    await run(`table create people ${kind}`)
    await kill(20_002, 20_003)
    const shown: Array<string | undefined> = []
    line.onProgress = (text) => shown.push(text)
    const { status, stdout, stderr } = await run('table drop people --timeout 3000')
    expect([status, stdout]).toEqual([4, ''])
    expect(stderr).toContain('The table is being deleted: 1 of 3 stores has finished; 2 are needed.')
    expect(shown).toContain(`${regions}1 of 3 stores has finished; 2 are needed`)
  })

  it('ends as soon as a second store returns', async () => {
    await run('table create people')
    await kill(20_002, 20_003)
    let hasEnded = false
    const dropping = line.json('table', 'drop', 'people').finally(() => (hasEnded = true))
    await cluster.run(cluster.env.clock.sleep(5_000))
    expect(hasEnded).toBe(false)
    await cluster.run(host.startNode(20_002))
    expect(await cluster.run(dropping)).toEqual({ table: 'people', dropped: true, confirmed: true })
  })

  it('says that the deletion continues when the user interrupts the wait', async () => {
    await run('table create people')
    await kill(20_002, 20_003)
    const dropping = line.run('table', 'drop', 'people')
    await cluster.until(() => line.progress.includes('1 of 3 stores has finished; 2 are needed'))
    line.interrupt.abort()
    const { status, stderr } = await cluster.run(dropping)
    expect([status, stderr]).toEqual([130, expect.stringContaining('The table is being deleted: 1 of 3')])
  })

  it('only begins the deletion with --no-wait', async () => {
    await run('table create people')
    await kill(20_002, 20_003)
    expect(await run('table drop people --no-wait')).toMatchObject({
      status: 0,
      stdout: 'Started deleting table people.\n',
    })
    expect(await regionCount()).toBe(1)
  })

  it('does not wait on DingoDB, and says so', async () => {
    const dingoDb = new CommandLine()
    await dingoDb.run('table', 'create', 'PEOPLE')
    const { status, stderr } = await dingoDb.run('table', 'drop', 'PEOPLE')
    expect([status, stderr]).toEqual([0, expect.stringContaining('does not wait for its stores')])
  })
})

describe('command region drop', () => {
  it('waits for the majority, too', async () => {
    const regionId = await cluster.createRegion()
    await kill(20_002, 20_003)
    const { status, stderr } = await run(`region drop ${regionId} --timeout 3000`)
    expect([status, stderr]).toEqual([4, expect.stringContaining('The region is being deleted: 1 of 3 stores has')])
  })
})
