import { describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { CoordinatorChannel } from '#database/rpc/coordinator-channel'
import { CoordinatorService, UpdateGCSafePointRequest_GcFlagType } from '#proto/dingodb/coordinator_pb'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'
import { findingsOf, followAdvice } from './follow-advice'

const S1 = 20_001
const S2 = 20_002
const S3 = 20_003

/** Starts a cluster whose table has one row, in a region on S1 to S3. */
async function clusterWithRow(coordinatorCount = 1) {
  const cluster = await TestCluster.start({ coordinators: coordinatorCount, stores: 3 })
  const { host, simulated } = cluster
  const line = new CommandLine()
  const { coordinators } = host.addresses()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...cluster.env, channels: simulated.createChannels(), readOnly, coordinators })
  const run = (command: string) => cluster.run(line.run(...command.split(' ')))
  const pass = (ms = 15_000) => cluster.run(cluster.env.clock.sleep(ms))
  await run('table create t')
  await run('put a 1 --table t')
  await pass()
  const regionId = (await cluster.run(cluster.client.regions.list()))[0]?.entry.id
  async function wipe(...nodeIds: readonly number[]) {
    cluster.stopChecks()
    for (const nodeId of nodeIds) await cluster.run(simulated.loseDisk(nodeId))
    for (const nodeId of nodeIds) await cluster.run(host.startNode(nodeId))
    await pass()
  }
  async function follow() {
    const done = await followAdvice(run, async (step) => {
      if (step.action === 'start-node') for (const node of step.nodes) await cluster.run(host.startNode(Number(node)))
      await pass()
    })
    expect((await run('get a --table t')).stdout).toBe('1\n')
    expect((await run(`region compare ${regionId} --rows`)).status).toBe(0)
    return done
  }
  return { cluster, host, regionId, run, pass, wipe, follow }
}

describe('the advice of doctor for our own cluster', () => {
  it('says how to save the rows if two of three stores have lost their folders', async () => {
    const { run, wipe } = await clusterWithRow()
    await wipe(S2, S3)
    for (const command of ['doctor', 'status']) {
      const { stdout } = await run(command)
      expect(stdout).toMatch(
        /only 1 can vote.*S2 and S3 lack their data.*cannot recover by itself.*store-1.*--folder.*--force/s,
      )
      expect(stdout).not.toMatch(/enough to elect|dingodb_cli|region move/)
    }
    expect((await findingsOf(run)).flatMap(({ steps }) => steps)).toEqual([
      { action: 'restore-backup', nodes: [S2, S3] },
    ])
  })

  it('says that no command helps if two of three coordinators have lost their folders', async () => {
    const { host, run, wipe } = await clusterWithRow(3)
    await wipe(
      ...host
        .nodes()
        .flatMap(({ role, nodeId }) => (role === 'coordinator' ? nodeId : []))
        .slice(1),
    )
    expect((await run('doctor')).stdout).toMatch(/lost their majority.*lack their data.*no command repairs this/s)
  })

  it('names a coordinator that has lost its folder and cannot rejoin', async () => {
    const { cluster, host, run, wipe } = await clusterWithRow(3)
    const [first, ...others] = host.nodes().filter(({ role }) => role === 'coordinator')
    for (const { nodeId } of others) await cluster.run(host.faults.disconnectLink(first!.nodeId, nodeId))
    await wipe(first!.nodeId)
    expect((await findingsOf(run))[0]?.steps).toEqual([{ action: 'repair-network', nodes: [first!.serverAddress] }])
  })

  it('starts the stopped store if another one has lost its folder', async () => {
    const { cluster, host, run, wipe, follow } = await clusterWithRow()
    await cluster.run(host.killNode(S1))
    await wipe(S3)
    expect((await run('doctor')).stdout).toMatch(/only 1 can vote.*S3 lacks its data.*Start or resume S1/s)
    expect(await follow()).toContain('start-node')
  })

  it('replaces a removed store instead of starting it', async () => {
    const { run, pass, follow } = await clusterWithRow()
    expect(await run('store remove S3 --force')).toMatchObject({ status: 0 })
    await pass()
    expect((await run('doctor')).stdout).not.toMatch(/\bStart\b/)
    expect((await follow()).filter((step) => step !== 'wait')).toEqual(['store add'])
  })

  it('does not start removed stores that were the majority of a region', async () => {
    const { run, pass } = await clusterWithRow()
    for (const store of ['S2', 'S3']) await run(`store remove ${store} --force`)
    await pass()
    expect((await findingsOf(run)).flatMap(({ steps }) => steps)).toEqual([
      { action: 'restore-backup', nodes: [S2, S3] },
    ])
  })

  it('drops a table whose majority was removed only by force', async () => {
    const { run, pass } = await clusterWithRow()
    for (const store of ['S2', 'S3']) await run(`store remove ${store} --force`)
    await pass()
    expect(await run('table drop t')).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('table drop t --force') as string,
    })
    for (const options of ['--no-wait', '--no-wait --force'])
      expect((await run(`table drop t ${options}`)).status).toBe(2)
    expect((await run('table list')).stdout).toMatch(/\bt\b/)
    expect(await run('table drop t --force')).toMatchObject({ status: 0 })
    await pass()
    expect(await findingsOf(run)).toEqual([])
  })

  it('ends a drop by force that waits for stores, which delete their replicas if they return', async () => {
    const { cluster, host, regionId, run, pass } = await clusterWithRow()
    for (const store of [S2, S3]) await cluster.run(host.killNode(store))
    expect(await run('table drop t')).toMatchObject({
      status: 4,
      stderr: expect.stringContaining(`region drop ${regionId} --force`) as string,
    })
    expect(await run(`region drop ${regionId} --force`)).toMatchObject({ status: 0 })
    for (const store of [S2, S3]) await cluster.run(host.startNode(store))
    await pass(120_000)
    expect((await run('store show S2')).stdout).not.toMatch(new RegExp(`${regionId} .*NORMAL +1-1`))
    expect(await findingsOf(run)).toEqual([])
  })

  it('adds a store and then a replica to a region that has too few', async () => {
    const { regionId, run, follow } = await clusterWithRow()
    await run(`region move ${regionId} --from S3`)
    await run('store remove S3')
    expect(await follow()).toEqual(['store add', `region move ${regionId} --to 20004`])
  })

  it("does not name DingoDB's tool for settings that a client has changed", async () => {
    const { cluster, host, run } = await clusterWithRow()
    const channels = cluster.simulated.createChannels()
    const channel = new CoordinatorChannel({ ...cluster.env, channels, addresses: host.addresses().coordinators })
    const { configCoordinator, updateGCSafePoint } = CoordinatorService.method
    await cluster.run(channel.call(updateGCSafePoint, { gcFlag: UpdateGCSafePointRequest_GcFlagType.GC_STOP }))
    await cluster.run(channel.call(configCoordinator, { setForceReadOnly: true, isForceReadOnly: true }))
    const { stdout } = await run('doctor')
    expect(stdout.match(/No command of this program/g)).toHaveLength(2)
    expect(stdout).not.toContain('dingodb_cli')
  })
})

describe('"region move" away from a dead store of our own cluster', () => {
  it('ends when only the deletion is left, which is no stuck job', async () => {
    const { cluster, host, regionId, run, pass, follow } = await clusterWithRow()
    await cluster.run(host.addStore())
    await cluster.run(host.killNode(S3))
    await pass()
    expect(await run(`region move ${regionId} --from S3 --to S4 --timeout 60000`)).toMatchObject({
      status: 0,
      stderr: expect.stringContaining('S3 is down'),
    })
    await pass(11 * 60_000)
    expect((await findingsOf(run)).map(({ problem }) => problem)).toEqual(['store-offline'])
    await follow()
  })
})

it('keeps a working replica of our own cluster while another one is missing', async () => {
  const { cluster, host, regionId, run, pass, wipe, follow } = await clusterWithRow()
  for (const storeId of [S1, S2]) await cluster.run(host.faults.disconnectLink(S3, storeId))
  await wipe(S3)
  const { stderr } = await run(`region move ${regionId} --from S2 --timeout 20000`)
  expect(stderr).toContain('would lose its majority')
  await cluster.run(host.faults.reconnectAll())
  await pass(60_000)
  await follow()
})
