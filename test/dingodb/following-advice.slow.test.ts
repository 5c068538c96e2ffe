import { describe, expect, it } from 'vitest'
import { RegionChanges } from '#app/session/region-changes'
import { english } from '#locales/app/text'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { findingsOf, followAdvice } from '../app/cli/doctor/follow-advice'
import { VECTOR_REGION_ID } from '../support/fake-dingodb/fake-indexes'
import { needsLocks, troubles } from '../support/fake-dingodb/troubles'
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

describe('the advice of doctor for DingoDB', () => {
  it.each([
    'split-failing',
    'split-cancelled',
    'lock-of-three-hours',
    'gc-off',
    'read-only-by-hand',
    'disk-nearly-full',
  ] as const)('ends the trouble %s', async (trouble) => {
    const { clock, cluster, run } = await clusterToChange(needsLocks(trouble) ? 'killed' : 'end')
    await clock.finish(Promise.resolve(troubles[trouble](cluster)))
    const done = await followAdvice(run, (step) => {
      if (step.action === 'start-gc') cluster.garbageCollection.isStopped = false
      if (step.action === 'allow-writes') cluster.forcedReadOnly = undefined
      if (step.action === 'repair-disk') for (const node of step.nodes) cluster.store(Number(node)).shortage = undefined
    })
    expect(done).not.toEqual([])
    expect(await run('region compare 1055 --rows')).toMatchObject({ status: 0 })
  })

  it('rebuilds an index that lacks a vector, but leaves it to the user to force that for an unknown owner', async () => {
    const { cluster, run } = await clusterToChange()
    cluster.region(VECTOR_REGION_ID).index!.stored += 1
    await expect(followAdvice(run)).rejects.toThrow('add --force')
    const force = (command: string) => run(command.startsWith('region') ? `${command} --force` : command)
    expect(await followAdvice(force)).toEqual([`region rebuild-index ${VECTOR_REGION_ID}`])
  })

  it('replaces a replica with another key range', async () => {
    const { cluster, region, run } = await clusterToChange()
    const { start } = region.range
    cluster.store(20_002).differences.set(region.id, { range: { start, end: Uint8Array.of(...start, 0) } })
    expect(await followAdvice(run)).toHaveLength(2)
    expect(await run('region compare 1055 --rows')).toMatchObject({ status: 0 })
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
