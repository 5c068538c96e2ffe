import { describe, expect, it } from 'vitest'
import { RegionChanges } from '#app/session/region-changes'
import { english } from '#locales/app/text'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { DoctorFinding } from '#tools/inspection/diagnosis/findings'
import { findingsOf, followAdvice } from '../app/cli/doctor/follow-advice'
import type { FakeDingoDB } from '../support/fake-dingodb/fake-dingodb'
import { VECTOR_REGION_ID } from '../support/fake-dingodb/fake-indexes'
import type { FakeStore } from '../support/fake-dingodb/fake-store'
import { finishElections, jumpIntoOutage } from '../support/fake-dingodb/outages'
import type { FakeRegion } from '../support/fake-dingodb/regions'
import { needsLocks, troubles, type Trouble } from '../support/fake-dingodb/troubles'
import { clusterToChange } from './cluster-to-change'

/** The table T has the rows a and b in region 90001, which a split has created, and z in region 70002. */
async function splitAndWipe(...storeIds: readonly number[]) {
  const opened = await clusterToChange('end', { stores: 5 })
  const { cluster, clock, run } = opened
  await run('table create T')
  await run('table import T -', { input: 'key,value\na,1\nb,2\nz,3\n' })
  await run('region split m --table T')
  // Only the table T is on the wiped stores.
  for (const region of cluster.regions.values()) {
    if (![70_002, 90_001, VECTOR_REGION_ID].includes(region.id))
      Object.assign(region, { storeIds: [20_001, 20_004, 20_005], leaderStoreId: 20_001 })
  }
  for (const storeId of storeIds) cluster.store(storeId).wipe()
  await clock.advance(15_000)
  async function expectAllRows() {
    for (const id of [70_002, 90_001]) {
      expect(cluster.region(id).storeIds).toHaveLength(3)
      expect(await run(`region compare ${id} --rows`)).toMatchObject({ status: 0 })
    }
    expect((await run('get b --table T')).stdout).toBe('2\n')
  }
  return { ...opened, expectAllRows }
}

describe('a store of DingoDB that was wiped after a split', () => {
  it('gets all rows back if the user follows the advice', async () => {
    const { run, expectAllRows } = await splitAndWipe(20_003)
    await run('put a 1 --table T')
    expect((await run('doctor')).stdout).not.toContain('dingodb_cli')
    expect(await followAdvice(run)).toEqual(
      ['from', 'to'].flatMap((option) => [70_002, 90_001].map((id) => `region move ${id} --${option} 20003`)),
    )
    await expectAllRows()
  })

  it('gets no empty replica of a region that was never written: the command asks for a write', async () => {
    const { run, expectAllRows } = await splitAndWipe(20_003)
    await expect(followAdvice(run)).rejects.toThrow('Write one row')
    await run('put a 1 --table T')
    await followAdvice(run)
    await expectAllRows()
  })

  it('gets no new replica before it has left all regions, which it could then never leave', async () => {
    const { run } = await splitAndWipe(20_003)
    await run('region move 70002 --from 20003')
    expect((await findingsOf(run)).flatMap(({ steps }) => steps)).toMatchObject([{ action: 'remove-replica' }])
    expect((await run('region move 70002 --to 20003')).stderr).toContain('region move 90001 --from 20003')
  })

  it('leaves no command to run once it has reported another replica', async () => {
    const { run } = await splitAndWipe(20_003)
    await run('table create U')
    expect(await findingsOf(run)).toMatchObject([{ advice: expect.stringContaining('No command can'), steps: [] }])
    expect((await run('region move 70002 --from 20003')).stderr).toContain('No command can')
  })

  it('can be replaced by another store in one command', async () => {
    const { run } = await splitAndWipe(20_003)
    expect(await run('region move 70002 --from 20003 --to 20004')).toMatchObject({ status: 0 })
    expect(await run('region compare 70002 --rows')).toMatchObject({ status: 0 })
  })

  it.each(['move 70002 --from 20002', 'transfer 70002 20003', 'split n --table T'])(
    'does not count as a working replica for "region %s --force"',
    async (command) => {
      const { cluster, run } = await splitAndWipe(20_003)
      expect((await run(`region ${command} --force`)).stderr).toMatch(/20003 has no replica.*--from 20003/s)
      expect(cluster.jobs).toHaveLength(1)
    },
  )

  it('leaves no command to run if a second store was wiped, too', async () => {
    const { cluster, run } = await splitAndWipe(20_002, 20_003)
    for (const id of [70_002, 90_001]) cluster.region(id).leaderStoreId = 0
    expect((await findingsOf(run)).flatMap(({ steps }) => steps)).toEqual([
      { action: 'restore-backup', nodes: [20_002, 20_003] },
    ])
  })
})

type Opened = Awaited<ReturnType<typeof clusterToChange>>
type Step = DoctorFinding['steps'][number]

/** The number of complete replicas of each region that has a leader, by the fake's own state. */
function replicasOf({ cluster }: Opened): Record<number, number> {
  const regions = [...cluster.regions.values()].filter(({ leaderStoreId }) => leaderStoreId !== 0)
  const isComplete = ({ id, emptyStoreIds = [] }: FakeRegion, store: FakeStore) =>
    store.stoppedAtMs === undefined &&
    store.reachesPeers &&
    store.behaviour === 'normal' &&
    !store.differences.has(id) &&
    !store.stoppedRegionIds.has(id) &&
    !emptyStoreIds.includes(store.id)
  return Object.fromEntries(
    regions.map((region) => [region.id, region.storeIds.filter((id) => isComplete(region, cluster.store(id))).length]),
  )
}

/** Does what an operator does for a step that is not one of our commands, and nothing else. */
async function perform({ cluster, clock }: Opened, step: Step): Promise<void> {
  if (!('nodes' in step)) {
    if (step.command === 'dingodb_cli UpdateGCFlag --gc_flag start') cluster.garbageCollection.isStopped = false
    else if (step.command?.startsWith('dingodb_cli UpdateForceReadOnly --force_read_only=false'))
      cluster.forcedReadOnly = undefined
    else expect.unreachable(`DingoDB has no command for ${step.action}`)
    return
  }
  for (const node of cluster.nodes.filter(({ id, address }) =>
    step.nodes.some((name) => name === id || name === address),
  )) {
    if (step.action === 'start-node' && node.stoppedAtMs !== undefined) {
      if (node.behaviour === 'normal') await cluster.start(node)
      Object.assign(node, { behaviour: 'normal', reachesPeers: true, stoppedAtMs: undefined })
    }
    if (step.action === 'repair-network' && node.stoppedAtMs === undefined) node.reachesPeers = true
    if (step.action === 'give-address' && node.stoppedAtMs === undefined) node.behaviour = 'normal'
    if (step.action === 'repair-disk') cluster.store(node.id).shortage = undefined
    if (step.action === 'restart-node') cluster.store(node.id).stoppedRegionIds.clear()
  }
  finishElections(cluster)
  await clock.advance(15_000)
}

/** Causes a problem, follows the advice until `doctor` finds nothing, and expects all regions to be as they were. */
async function expectRepair(opened: Opened, cause: (cluster: FakeDingoDB) => unknown): Promise<readonly string[]> {
  const before = replicasOf(opened)
  await opened.clock.finish(Promise.resolve(cause(opened.cluster)))
  await opened.clock.advance(15_000)
  const done = await followAdvice(opened.run, (step) => perform(opened, step))
  expect(done).not.toEqual([])
  expect(replicasOf(opened)).toEqual(before)
  expect(await opened.run('region compare 1055 --rows')).toMatchObject({ status: 0 })
  return done
}

/** The troubles whose advice is to investigate, or to restore a backup. A new trouble must be repaired or listed here. */
const withoutRepair: readonly Trouble[] = [
  'memory-nearly-full',
  'safe-point-stuck',
  'timestamps-stalled',
  'timestamps-without-leader',
  'region-on-no-store',
  'unknown-region',
]

const CATALOGUE_IDS = [1_001, 1_002]

describe('the advice of doctor for DingoDB', () => {
  it.each((Object.keys(troubles) as Trouble[]).filter((each) => !withoutRepair.includes(each)))(
    'ends the trouble %s',
    async (trouble) => {
      const opened = await clusterToChange(needsLocks(trouble) ? 'killed' : 'end')
      await expectRepair(opened, async (cluster) => {
        await troubles[trouble](cluster)
        // The SQL layer advances the safe point as soon as no lock holds it back.
        if (trouble === 'lock-holds-safe-point')
          cluster.clock.setTimer(16_000, () => (cluster.garbageCollection.safePoint = undefined))
      })
    },
  )

  it.each(withoutRepair)('has no step that could repair the trouble %s', async (trouble) => {
    const { clock, cluster, run } = await clusterToChange()
    await clock.finish(Promise.resolve(troubles[trouble](cluster)))
    const steps = (await findingsOf(run)).flatMap((finding) => finding.steps)
    expect(steps.filter(({ action }) => action !== 'restore-backup')).toEqual([])
  })

  it.each([
    ['store-killed', 20],
    ['raft-ports-cut', 20],
    ['index-nodes-restarted', 4],
    ['leading-coordinator-killed', 35],
    ['two-coordinators-killed', 20],
    ['two-coordinators-killed', 80],
  ] as const)('ends the outage %s from its second %i', async (outage, second) => {
    await expectRepair(await clusterToChange(), (cluster) => jumpIntoOutage(cluster, outage, second))
  })

  it.each([3, 4])('gives all regions their replicas back after one of %i stores was wiped', async (stores) => {
    const opened = await clusterToChange('end', { stores })
    await opened.run('region create plain r-plain-a r-plain-z')
    const done = await expectRepair(opened, (cluster) => {
      for (const region of cluster.regions.values())
        if (region.leaderStoreId === 20_003) region.leaderStoreId = region.storeIds.find((id) => id !== 20_003) ?? 0
      cluster.store(20_003).wipe()
    })
    for (const id of CATALOGUE_IDS) expect(done).toContainEqual(expect.stringMatching(`region move ${id} --to`))
  })

  it('gives the catalogue its replicas back if it has only one left', async () => {
    await expectRepair(await clusterToChange(), (cluster) => {
      for (const region of CATALOGUE_IDS.map((id) => cluster.region(id))) region.storeIds = [region.leaderStoreId]
    })
  })

  it('has none for regions that were created with one replica, even after a move', async () => {
    const { cluster, run } = await clusterToChange()
    await run('region create single r-single-a r-single-z --replicas 1')
    const [from = 0] = cluster.region(90_001).storeIds
    expect(await run(`region move 90001 --from ${from} --to ${from === 20_001 ? 20_002 : 20_001}`)).toMatchObject({
      status: 0,
    })
    expect(await findingsOf(run)).toEqual([])
  })

  it('replaces a missing replica in a table that the program cannot list', async () => {
    const opened = await clusterToChange()
    await opened.run('region create unknown r-other-a r-other-z')
    const region = Object.assign(opened.cluster.region(90_001), { tableId: 4_711 })
    const storeId = region.storeIds.find((id) => id !== region.leaderStoreId) ?? 0
    await expectRepair(opened, (cluster) => cluster.store(storeId).differences.set(region.id, 'missing'))
  })

  it('rebuilds an index that lacks a vector, also for an owner that the program cannot list', async () => {
    const done = await expectRepair(
      await clusterToChange(),
      (cluster) => (cluster.region(VECTOR_REGION_ID).index!.stored += 1),
    )
    expect(done).toEqual([`region rebuild-index ${VECTOR_REGION_ID}`])
  })

  it.each([1_055, 1_001])('replaces a replica of region %i with another key range', async (regionId) => {
    const done = await expectRepair(await clusterToChange(), (cluster) => {
      const { start } = cluster.region(regionId).range
      cluster.store(20_002).differences.set(regionId, { range: { start, end: Uint8Array.of(...start, 0) } })
    })
    expect(done).toHaveLength(2)
  })

  it('does not count stopped replicas as voters', async () => {
    const { cluster, region, run } = await clusterToChange()
    region.leaderStoreId = 0
    for (const storeId of [20_002, 20_003]) cluster.store(storeId).stoppedRegionIds.add(region.id)
    expect((await run('doctor')).stdout).toMatch(/only 1 can vote.*has stopped on stores 20002 and 20003/s)
  })
})

it('ends a move away from a dead store of DingoDB in the window, too', async () => {
  const { clock, cluster } = await clusterToChange()
  await cluster.stop(cluster.store(20_003))
  await clock.advance(15_000)
  const client = cluster.client()
  const changes = new RegionChanges(new ClusterReader({ kind: 'local', client }, clock))
  const { jobId } = await clock.finish(changes.start({ kind: 'move', regionId: 1_055, from: 20_003, to: 20_004 }))
  await clock.advance(60_000)
  const change = await clock.finish(changes.get(jobId))
  expect(change).toMatchObject({ isFinished: true, hasFailed: false })
  expect(english(change.warnings ?? '')).toContain('20003 is down')
})
