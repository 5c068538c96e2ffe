import { describe, expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '#base/env'
import { formatWallTime } from '#database/model/keys/timestamp'
import { wrapChannels, type RpcChannels } from '#database/rpc/rpc-channel'
import { RegionCmdType } from '#proto/dingodb/coordinator_pb'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'

const REGION_ID = 1_055

/** Adds an open job with a command for the region on each store. */
function beginJob(cluster: FakeDingoDB, name: string, regionCmdType: RegionCmdType, ...storeIds: number[]): void {
  const commandOn = (storeId: number) => ({
    regionId: BigInt(REGION_ID),
    storeId: BigInt(storeId),
    regionCmdType,
    createTimestamp: BigInt(Math.round(cluster.nowMs())),
  })
  const tasks = [{ storeOperations: storeIds.map((id) => ({ storeId: BigInt(id), regionCmds: [commandOn(id)] })) }]
  cluster.jobs.push({ id: 2_000n, name, tasks, createTime: formatWallTime(cluster.nowMs()) })
}

async function setUp(wrap = (channels: RpcChannels) => channels) {
  const cluster = await FakeDingoDB.open({ moment: 'end' })
  onTestFinished(() => cluster.close())
  const { clock } = cluster
  const client = cluster.client({ channels: wrap(cluster.channels()) })
  const region = cluster.region(REGION_ID)
  const kindsIn = async (reader: ClusterReader) =>
    (await diagnoseCluster(reader.client, { reader })).problems.flatMap((each) =>
      each.isMissingEvidence ? [] : each.kind,
    )
  return {
    clock,
    cluster,
    region,
    followerIds: region.storeIds.filter((id) => id !== region.leaderStoreId),
    doctor: () => kindsIn(new ClusterReader({ kind: 'remote', client })),
    async doctorOfFile() {
      const { bytes } = await saveCluster(client, clock, { name: 'a', keysPerRegion: 0, hideKeys: true })
      return kindsIn(new ClusterReader(openSavedCluster(bytes, { clock, random: new SeededRandom(1) })))
    },
  }
}

describe('a move', () => {
  it('is no problem while its new replica is missing, until the job is stuck', async () => {
    const { clock, cluster, followerIds, doctor, doctorOfFile } = await setUp()
    cluster.store(followerIds[0]!).differences.set(REGION_ID, 'missing')
    beginJob(cluster, 'ChangePeer', RegionCmdType.CMD_CREATE, followerIds[0]!)
    expect([await doctor(), await doctorOfFile()]).toEqual([[], []])
    await clock.sleep(3_600_000)
    expect(await doctor()).toEqual(expect.arrayContaining(['missing-replica', 'job-stuck']))
  })

  it('explains its new replica while it waits for a store, but not that this store is down', async () => {
    const { clock, cluster, followerIds, doctor } = await setUp()
    const [targetId = 0, downId = 0] = followerIds
    cluster.store(targetId).differences.set(REGION_ID, 'missing')
    beginJob(cluster, 'ChangePeer', RegionCmdType.CMD_CREATE, downId, targetId)
    await cluster.stop(cluster.store(downId))
    await clock.sleep(90_000)
    const kinds = await doctor()
    expect(kinds).toContain('store-offline')
    expect(kinds).not.toContain('missing-replica')
    await clock.sleep(600_000)
    expect(await doctor()).toEqual(expect.arrayContaining(['missing-replica', 'job-stuck']))
  })

  it('does not hide that another store has lost its replica', async () => {
    const { cluster, followerIds, doctor } = await setUp()
    cluster.store(followerIds[1]!).differences.set(REGION_ID, 'missing')
    beginJob(cluster, 'ChangePeer', RegionCmdType.CMD_CREATE, followerIds[0]!)
    expect(await doctor()).toContain('missing-replica')
  })
})

describe('a file that is saved during a handover', () => {
  it('has the new leader if the handover falls between the answers of the nodes', async () => {
    let calls = 0
    const { region, followerIds, doctorOfFile } = await setUp((channels) =>
      wrapChannels(channels, (channel) => (method, request, options) => {
        // For the first calls to the stores, none of them leads.
        if (method.name === 'Debug') region.leaderStoreId = ++calls < 20 ? 0 : followerIds[0]!
        return channel.unary(method, request, options)
      }),
    )
    expect(await doctorOfFile()).toEqual([])
  })

  it('has no problem if the stores agree on a leader that the map does not have yet', async () => {
    const { region, followerIds, doctorOfFile } = await setUp((channels) =>
      wrapChannels(channels, (channel) => (method, request, options) => {
        if (method.name === 'GetRegionMap') region.leaderStoreId = followerIds[0]!
        if (method.name === 'Debug') region.leaderStoreId = followerIds[1]!
        return channel.unary(method, request, options)
      }),
    )
    expect(await doctorOfFile()).toEqual([])
  })

  it('has no problem while the job is young, and a region without a leader afterwards', async () => {
    const { clock, cluster, region, doctorOfFile } = await setUp()
    beginJob(cluster, 'TransferLeader', RegionCmdType.CMD_TRANSFER_LEADER, region.leaderStoreId)
    region.leaderStoreId = 0
    expect(await doctorOfFile()).toEqual([])
    await clock.sleep(30_000)
    expect(await doctorOfFile()).toEqual(['no-leader'])
  })
})
