import { describe, expect, it } from 'vitest'
import { RegionChanges } from '#app/session/region-changes'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { english } from '#locales/app/text'
import { RaftNodeState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { compareReplicaRows } from '#tools/inspection/comparison/compare-replica-rows'
import type { FakeDingoDB } from '../support/fake-dingodb/fake-dingodb'
import { cancelJob } from '../support/fake-dingodb/fake-jobs'
import { clusterToChange } from './cluster-to-change'

const MOVE = 'region move 1055 --from 20003 --to 20004'
const COMPARE = 'region compare 1055 --rows'
const OLD_STORES = [20_001, 20_002, 20_003]
const outOfOrder = () => Promise.reject(dingoError(Errno.EINTERNAL, 'Out of order.'))

/** The table T has the rows a and b in region 90001, which a split has created, and z in region 70002. */
async function splitTable(namespace = 'r') {
  const opened = await clusterToChange()
  await opened.run(`table create T --namespace ${namespace}`)
  await opened.run('table import T -', { input: 'key,value\na,1\nb,2\nz,3\n' })
  expect(await opened.run('region split m --table T')).toMatchObject({ status: 0 })
  return opened
}

function windowChanges(cluster: FakeDingoDB): RegionChanges {
  const client = cluster.client()
  return new RegionChanges(new ClusterReader({ kind: 'local', client }, cluster.clock))
}

/** Gives region 1055 the keys of a table without transactions, whose replicas must have equal numbers. */
function makeRaw(cluster: FakeDingoDB): void {
  const region = cluster.region(1_055)
  region.range = { start: region.range.start.with(0, 0x72), end: region.range.end.with(0, 0x72) }
}

/** Adds a raw row and a log entry at each interval. Followers are one entry behind, and each count takes 10 ms. */
function keepWriting(cluster: FakeDingoDB, intervalMs: number, lackingStoreId?: number): void {
  const { clock, stores } = cluster
  makeRaw(cluster)
  for (const { id, answers } of stores) {
    const isLeader = id === 20_001
    const index = () => BigInt(Math.floor(clock.monotonicMs() / intervalMs) + (isLeader ? 2 : 1))
    const raftState = isLeader ? RaftNodeState.STATE_LEADER : RaftNodeState.STATE_FOLLOWER
    answers['GetRaftStatus'] = () => ({
      entries: [{ regionId: 1055n, raftStatus: { raftState, committedIndex: index(), knownAppliedIndex: index() } }],
    })
    answers['Debug'] = async () => {
      await clock.sleep(10)
      return {
        regionActualMetrics: { regionMetricses: [{ rowCount: index() + (id === lackingStoreId ? 0n : 2_499n) }] },
      }
    }
  }
}

describe.each(['r', 'x'])('a new replica in DingoDB, in the namespace %s', (namespace) => {
  it('is empty after a split if another program adds it, which "region compare --rows" finds', async () => {
    const { clock, cluster, run } = await splitTable(namespace)
    await clock.finish(cluster.client().regions.setStores(90_001, [...OLD_STORES, 20_004], { wait: true }))
    cluster.region(90_001).leaderStoreId = 20_004
    expect(await run('get b --table T')).toMatchObject({ status: 3 })
    const { status, stdout } = await run('region compare 90001 --rows')
    expect(stdout).toMatch(/Store 20004 lacks rows.*( 0 stored versions.* 2 stored|the row T\/a).*--from 20004/s)
    expect(status).toBe(5)
  })

  it('is refused after a split until the user has written a row, and then has all rows', async () => {
    const { cluster, run } = await splitTable(namespace)
    expect((await run('region move 90001 --to 20004 --force')).stderr).toMatch(/would lack rows.*Write one row/s)
    expect(cluster.jobs).toHaveLength(1)
    await run('put a 1 --table T')
    expect(await run('region move 90001 --to 20004')).toMatchObject({ status: 0 })
    expect(await run('region transfer 90001 20004')).toMatchObject({ status: 0 })
    expect((await run('get b --table T')).stdout).toBe('2\n')
  })

  it('has all rows after a merge', async () => {
    const { run } = await splitTable(namespace)
    for (const command of ['merge 90001', 'move 70002 --from 20003 --to 20004', 'transfer 70002 20004'])
      expect(await run(`region ${command}`)).toMatchObject({ status: 0 })
    expect((await run('get b --table T')).stdout).toBe('2\n')
  })
})

describe('adding a replica in DingoDB', () => {
  it.each([
    ['does not compact its log', () => ({}), /could lack rows.*on store 20002/],
    ['refuses a snapshot', outOfOrder, /Cannot check that a new replica.*Out of order/s],
  ])(
    'is refused after a split if a follower %s, since it may lead by the time of the copy',
    async (_, answer, said) => {
      const { cluster, region, run } = await clusterToChange()
      region.version = 2
      cluster.store(20_002).answers['Snapshot'] = answer
      expect((await run(MOVE)).stderr).toMatch(said)
      expect(cluster.jobs).toEqual([])
    },
  )

  it('needs no write if the split has created an empty region', async () => {
    const { run } = await splitTable()
    await run('region split n --table T')
    expect(await run('region move 90002 --to 20004')).toMatchObject({ status: 0 })
  })

  it.each([MOVE, 'region move 1055 --to 20004 --no-wait'])('is undone if the copy lacks rows: %s', async (command) => {
    const { region, run } = await clusterToChange()
    region.emptyStoreIds = [20_004]
    expect(await run(command)).toMatchObject({ status: 1, stderr: expect.stringContaining('removed again') })
    expect(region.storeIds).toEqual(OLD_STORES)
  })

  it('names the command that removes an empty replica if its own attempt fails', async () => {
    const { clock, cluster, region, run } = await clusterToChange()
    region.emptyStoreIds = [20_004]
    clock.setTimer(1_000, () => {
      for (const { answers } of cluster.coordinators) answers['ChangePeerRegion'] = outOfOrder
    })
    expect((await run(MOVE)).stderr).toMatch(/removal has not finished.*region move 1055 --from 20004/s)
  })

  it.each([
    ['the new store does not count', (cluster: FakeDingoDB) => (cluster.store(20_004).answers['Debug'] = () => ({}))],
    ['the numbers never settle', (cluster: FakeDingoDB) => keepWriting(cluster, 1)],
  ])('keeps the old replica if %s, until the user forces its removal', async (_, prepare) => {
    const { cluster, region, run } = await clusterToChange()
    prepare(cluster)
    expect((await run(`${MOVE} --force`)).stderr).toMatch(/was not checked.*All old replicas stay/s)
    for (const command of ['region move 1055 --from 20003', 'region transfer 1055 20004'])
      expect((await run(command)).stderr).toMatch(/could not be checked.*add --force/s)
    expect(region.storeIds).toHaveLength(4)
    expect(await run('region move 1055 --from 20003 --force')).toMatchObject({ status: 0 })
  })
})

const changesOfRegion = [
  'move 70002 --from 20003',
  'move 70002 --to 20004',
  'transfer 70002 20002',
  'merge 90001 70002',
  'split n --table T',
]

it.each(changesOfRegion)('needs --force for "region %s" if a store does not count, and then warns', async (command) => {
  const { cluster, run } = await splitTable()
  cluster.store(20_002).answers['GetRegionInfo'] = outOfOrder
  expect((await run(`region ${command}`)).stderr).toMatch(/could not be checked.*add --force/s)
  expect(cluster.jobs).toHaveLength(1)
  expect((await run(`region ${command} --force`)).stderr).toMatch(/rows of region 70002 were not checked.*20002/s)
  expect(cluster.jobs).toHaveLength(2)
})

describe('a region of DingoDB with a replica that lacks rows', () => {
  it.each(changesOfRegion)(
    'refuses "region %s", even with --force, and says which replica to remove',
    async (command) => {
      const { cluster, run } = await splitTable()
      cluster.region(70_002).emptyStoreIds = [20_002]
      expect((await run(`region ${command} --force`)).stderr).toMatch(/20002 lacks rows.*move 70002 --from 20002/s)
      expect(cluster.jobs).toHaveLength(1)
    },
  )

  it.each([3, 4])('gets a leader that has the rows when the empty leader of %i is removed', async (replicaCount) => {
    const { region, run } = await clusterToChange()
    region.storeIds = [...OLD_STORES, 20_004].slice(0, replicaCount)
    region.emptyStoreIds = [20_001, 20_002]
    expect(await run('region move 1055 --from 20001')).toMatchObject({ status: 0 })
    expect(region.leaderStoreId).toBe(20_003)
  })

  it('is not made the leader by force if only the followers can count', async () => {
    const { clock, cluster, region, run } = await clusterToChange()
    region.emptyStoreIds = [20_002]
    cluster.store(20_001).answers['Debug'] = outOfOrder
    expect((await run('region transfer 1055 20002 --force')).stderr).toContain('20002 lacks rows')
    expect(region.leaderStoreId).toBe(20_001)
    const warnings = await clock.finish(
      windowChanges(cluster).transfer({ regionId: 1_055, storeId: 20_003, force: true }),
    )
    expect(english(warnings)).toContain('20001 was not counted')
  })

  it('is reported if it appears during a split', async () => {
    const { clock, cluster, run } = await splitTable()
    clock.setTimer(500, () => (cluster.region(90_001).emptyStoreIds = [20_002]))
    expect(await run('region split b --table T')).toMatchObject({
      status: 5,
      stderr: expect.stringContaining('20002 lacks rows'),
    })
  })

  it('is checked in the window, too', async () => {
    const { clock, cluster } = await splitTable()
    const changes = windowChanges(cluster)
    const { jobId } = await clock.finish(changes.start({ kind: 'split', regionId: 90_001 }))
    cluster.region(90_001).emptyStoreIds = [20_002]
    await clock.advance(10_000)
    expect(english((await clock.finish(changes.get(jobId))).warnings ?? '')).toContain('20002 lacks rows')
    await expect(clock.finish(changes.transfer({ regionId: 90_001, storeId: 20_002, force: true }))).rejects.toThrow(
      '20002 lacks rows',
    )
    await expect(clock.finish(changes.start({ kind: 'merge', regionId: 90_001, targetId: 70_002 }))).rejects.toThrow(
      '20002 lacks rows',
    )
  })

  it('loses a new empty replica even if the user cancels its removal in the window', async () => {
    const { clock, cluster, region } = await clusterToChange()
    region.emptyStoreIds = [20_004]
    const changes = windowChanges(cluster)
    const { jobId } = await clock.finish(changes.start({ kind: 'move', regionId: 1_055, to: 20_004 }))
    while (cluster.jobs.length < 2) await clock.advance(100)
    await expect(clock.finish(changes.cancel(jobId))).rejects.toThrow('cannot be cancelled')
    await clock.advance(60_000)
    expect(region.storeIds).toEqual(OLD_STORES)
  })
})

it('does not call an old split failed in the window because its regions have been merged since', async () => {
  const { clock, cluster, run } = await splitTable()
  await run('region merge 90001')
  expect(await clock.finish(windowChanges(cluster).get(2_000))).toMatchObject({ isFinished: true, hasFailed: false })
})

it.each(['split b --table T', 'merge 90001', 'move 70002 --from 20003', 'move 70002 --from 20003 --to 20004'])(
  'fails "region %s" if its job succeeds without an effect',
  async (command) => {
    const { clock, cluster, run } = await splitTable()
    clock.setTimer(2_500, () => {
      const job = cluster.jobs[1]!
      job.nextStep = BigInt(job.tasks!.length)
      cancelJob(cluster, 2_001)
    })
    expect((await run(`region ${command}`)).stderr).toContain('Job 2001 has ended, but the coordinators do not show')
    expect(cluster.region(70_002).storeIds).toEqual(OLD_STORES)
  },
)

describe('"region compare --rows" in DingoDB', () => {
  it.each([
    [300, undefined, 0, /same number of rows.*Only the numbers/s],
    [1, undefined, 5, /Not checked.*did not settle/],
    [1, 20_003, 5, /Store 20003 lacks rows/],
  ])('compares during a write every %i ms, with rows lacking on %s', async (intervalMs, lackingId, status, said) => {
    const { cluster, run } = await clusterToChange()
    keepWriting(cluster, intervalMs, lackingId)
    expect(await run(COMPARE)).toMatchObject({ status, stdout: expect.stringMatching(said) })
  })

  it('finds a replica that has as many versions, but fewer bytes', async () => {
    const { cluster, run } = await clusterToChange()
    makeRaw(cluster)
    for (const { id, answers } of cluster.stores) {
      const regionMetricses = [{ rowCount: 5n, regionSize: id === 20_002 ? 90n : 100n }]
      answers['Debug'] = () => ({ regionActualMetrics: { regionMetricses } })
    }
    expect((await run(COMPARE)).stdout).toContain('Store 20002 lacks rows')
  })

  it('works on a read-only connection', async () => {
    const { clock, cluster } = await clusterToChange()
    const client = cluster.client({ readOnly: true })
    const reader = new ClusterReader({ kind: 'remote', client }, clock)
    expect(await clock.finish(compareReplicaRows(reader, { regionId: 1_055 }))).toMatchObject([{ outcome: 'equal' }])
  })
})

describe('a dead store of DingoDB', () => {
  async function withDeadStore(deadForMs = 15_000) {
    const opened = await clusterToChange()
    await opened.cluster.stop(opened.cluster.store(20_003))
    await opened.clock.advance(deadForMs)
    return opened
  }

  it('makes a comparison of rows incomplete', async () => {
    const { run } = await withDeadStore()
    expect(await run(COMPARE)).toMatchObject({ status: 5, stdout: expect.stringContaining('20003 was not counted') })
  })

  it('can lose its replica, and the command ends without waiting for the store', async () => {
    const { region, run } = await withDeadStore()
    const { status, stderr } = await run(`${MOVE} --timeout 30000`)
    expect(stderr).toMatch(/20003 is down, so job 2001 deletes.*jobs cancel 2001/s)
    expect(status).toBe(0)
    expect(await run(/"dingo-sandbox (.*)"/.exec(stderr)?.[1] ?? '')).toMatchObject({ status: 0 })
    expect(region.storeIds).toEqual([20_001, 20_002, 20_004])
  })

  it.each([
    ['--from 20003', /could not be checked.*20003.*add --force/s],
    ['--from 20003 --to 20004', /could not be checked.*20003.*add --force/s],
    ['--to 20004', /would lack rows/],
  ])('may have the only copy of inherited rows, so "region move %s" is refused', async (options, said) => {
    const { clock, cluster, run } = await splitTable()
    cluster.region(90_001).emptyStoreIds = [20_001, 20_002]
    await cluster.stop(cluster.store(20_003))
    await clock.advance(15_000)
    expect((await run(`region move 90001 ${options}`)).stderr).toMatch(said)
    expect(cluster.jobs).toHaveLength(1)
  })

  it.each([0, 15_000])('is named as the reason why a transfer fails %i ms after its death', async (deadForMs) => {
    const { region, run } = await withDeadStore(deadForMs)
    region.keepsLeader = true
    for (const command of ['region transfer 1055 20003', 'region transfer 1055 20003 --force'])
      expect((await run(command)).stderr).toContain('does not answer. Start it, or choose')
  })
})
