import { describe, expect, it } from 'vitest'
import { RegionChanges } from '#app/session/region-changes'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { english } from '#locales/app/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { RegionJob } from '#tools/inspection/changes/region-change'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { CHANGED_REGION_ID, clusterToChange } from './cluster-to-change'

const MOVE = 'region move 1055 --from 20003 --to 20004'
const FINISH = 'Use: dingo-sandbox region move 1055 --from 20003'
const AFTER_SPLIT_AND_SNAPSHOT = { version: 2, hasCompactedLog: true }

describe('"region move" in DingoDB', () => {
  it('adds the new replica, waits, and then removes the old one', async () => {
    const { region, run } = await clusterToChange()
    const { status, stdout, stderr } = await run(MOVE)
    expect(stderr.match(/^\d of 5: \w+/gm)).toEqual([
      '1 of 5: create',
      '2 of 5: copy',
      '3 of 5: check',
      '4 of 5: copy',
      '5 of 5: delete',
    ])
    expect(stdout).toMatch(/^Region 1055 has 3 replicas/)
    expect(status).toBe(0)
    expect(region.storeIds).toEqual([20_001, 20_002, 20_004])
  })

  it.each([
    [[20_001], [20_004]],
    [
      [20_001, 20_002],
      [20_002, 20_004],
    ],
    [
      [20_001, 20_002, 20_003],
      [20_002, 20_003, 20_004],
    ],
  ])('moves the leader of a busy region on the stores %j', async (before, after) => {
    const { region, run } = await clusterToChange()
    Object.assign(region, { storeIds: before, isBusy: true })
    expect(await run('region move 1055 --from 20001 --to 20004')).toMatchObject({ status: 0 })
    expect(region.storeIds).toEqual(after)
  })

  it('asks again while DingoDB accepts the removal without starting a job', async () => {
    const { region, run } = await clusterToChange()
    Object.assign(region, AFTER_SPLIT_AND_SNAPSHOT)
    expect(await run(MOVE)).toMatchObject({ status: 0 })
    expect(region.storeIds).toEqual([20_001, 20_002, 20_004])
  })

  it('leaves only the removal to the cluster with --no-wait', async () => {
    const { clock, region, run } = await clusterToChange()
    expect((await run(`${MOVE} --no-wait`)).stdout).toContain('will have 3 replicas')
    expect(region.storeIds).toHaveLength(4)
    await clock.advance(20_000)
    expect(region.storeIds).toEqual([20_001, 20_002, 20_004])
  })

  it.each([
    [4_000, 'job 2000 is still adding a replica of region 1055 on store 20004, but the one on store 20003 stays'],
    [14_000, 'region 1055 has its new replica on store 20004, but the one on store 20003 has not been removed'],
  ])('says how far it got when it is interrupted after %i ms, and how to finish', async (afterMs, state) => {
    const { clock, region, run } = await clusterToChange()
    Object.assign(region, AFTER_SPLIT_AND_SNAPSHOT)
    const { stderr } = await run(MOVE, { interruptAfterMs: afterMs })
    expect(stderr).toContain(state)
    expect(stderr).toContain(FINISH)
    await clock.advance(20_000)
    expect(region.storeIds).toHaveLength(4)
    expect(await run('region move 1055 --from 20003')).toMatchObject({ status: 0 })
    expect(region.storeIds).toEqual([20_001, 20_002, 20_004])
  })

  it('says that the cluster continues when it is interrupted during the removal', async () => {
    const { run } = await clusterToChange()
    const { stderr } = await run(MOVE, { interruptAfterMs: 14_000 })
    expect(stderr).toContain('by job 2001. The cluster continues.')
  })

  it('keeps the old replica if the new store dies', async () => {
    const { clock, cluster, region, run } = await clusterToChange()
    clock.setTimer(1_000, () => void cluster.stop(cluster.store(20_004)))
    const { stderr } = await run(`${MOVE} --timeout 20000`)
    expect(stderr).toContain('job 2000 is still adding')
    expect(region.storeIds).toContain(20_003)
  })

  it('says how far it got when the removal is refused', async () => {
    const { clock, cluster, run } = await clusterToChange()
    clock.setTimer(1_000, () => {
      for (const { answers } of cluster.coordinators)
        answers['ChangePeerRegion'] = () => Promise.reject(dingoError(Errno.EINTERNAL, 'Out of order.'))
    })
    const { stderr } = await run(MOVE)
    expect(stderr).toMatch(/has not been removed.*Out of order/s)
    expect(stderr).toContain(FINISH)
  })

  it.each([
    [20_004, MOVE, 'Store 20004 cannot take a replica of region 1055: it is offline.'],
    [20_002, 'region move 1055 --from 20003', 'Region 1055 would have 2 replicas, but only 1 on running stores.'],
  ])('starts no job that needs the dead store %i, which DingoDB still calls normal', async (storeId, command, said) => {
    const { clock, cluster, run } = await clusterToChange()
    await cluster.stop(cluster.store(storeId))
    await clock.advance(15_000)
    // The dead store may have the list of tables.
    expect((await run(`${command} --force`)).stderr).toContain(said)
    expect(cluster.jobs).toEqual([])
  })
})

describe('moving a replica of DingoDB in the window', () => {
  async function begun() {
    const { clock, cluster, region } = await clusterToChange()
    const client = cluster.client()
    const changes = new RegionChanges(new ClusterReader({ kind: 'local', client }, clock))
    const first = await clock.finish(
      changes.start({ kind: 'move', regionId: CHANGED_REGION_ID, from: 20_003, to: 20_004 }),
    )
    /** As the page does. */
    async function untilFinished(): Promise<RegionJob> {
      let change = first
      while (!change.isFinished) {
        await clock.advance(300)
        change = await clock.finish(changes.get(change.jobId))
      }
      return change
    }
    return { clock, client, region, changes, first, untilFinished }
  }

  it('shows the steps of both jobs from the start, and ends only with the second one', async () => {
    const { region, first, untilFinished } = await begun()
    expect(first.steps.map(({ kind }) => kind)).toEqual(['create', 'members', 'check', 'members', 'delete'])
    const { hasFailed, steps } = await untilFinished()
    expect(hasFailed).toBe(false)
    expect(steps.map(({ state }) => state)).toEqual(['done', 'done', 'done', 'done', 'done'])
    expect(region.storeIds).toEqual([20_001, 20_002, 20_004])
  })

  it('shows that the check has failed, and ends only when the empty replica is removed again', async () => {
    const { region, untilFinished } = await begun()
    region.emptyStoreIds = [20_004]
    const { hasFailed, steps, error = '' } = await untilFinished()
    expect(hasFailed).toBe(true)
    expect(steps.slice(2)).toMatchObject([
      { kind: 'check', state: 'failed' },
      { kind: 'members', state: 'done' },
      { kind: 'delete', state: 'done', storeIds: [20_004] },
    ])
    expect(english(error)).toContain('removed again')
    expect(region.storeIds).toEqual([20_001, 20_002, 20_003])
  })

  it('removes nothing after the user has cancelled between the jobs', async () => {
    const { clock, region, changes, first, untilFinished } = await begun()
    Object.assign(region, AFTER_SPLIT_AND_SNAPSHOT)
    await clock.advance(14_000)
    await clock.finish(changes.cancel(first.jobId))
    expect(await untilFinished()).toMatchObject({ hasFailed: true })
    await clock.advance(30_000)
    expect(region.storeIds).toHaveLength(4)
  })

  it('says how far it got if the connection becomes read-only', async () => {
    const { client, untilFinished } = await begun()
    client.isReadOnly = true
    const { error = '', steps } = await untilFinished()
    expect(typeof error === 'string' ? error : english(error)).toContain('the one on store 20003 has not been removed')
    expect(steps.map(({ state }) => state)).toEqual(['done', 'done', 'done', 'waiting', 'waiting'])
  })
})
