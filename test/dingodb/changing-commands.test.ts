import { describe, expect, it } from 'vitest'
import { commands } from '#app/cli/command-list'
import { RegionChanges } from '#app/session/region-changes'
import { bytesToHex } from '#base/bytes/hex'
import { openCluster, procedures } from '#test/support/screen-calls'
import type { RegionJob } from '#tools/inspection/changes/region-change'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { VECTOR_REGION_ID } from '../support/fake-dingodb/fake-indexes'
import { beginSplit } from '../support/fake-dingodb/fake-jobs'
import { clusterToChange } from './cluster-to-change'

/** In this order, each with a part of its output, and with its input. The ids are those that the fake gives out. */
const working: ReadonlyArray<readonly [command: string, output: string, input?: string]> = [
  ['table create pairs', 'Created'],
  ['put a 1 --table pairs', ''],
  ['table import pairs -', '2 rows', 'key,value\nm,2\nz,3\n'],
  ['delete z --table pairs', ''],
  ['region move 70002 --from 20001 --to 20004', 'has 3 replicas'],
  ['region move 70002 --to 20001', 'has 4 replicas'],
  ['region move 70002 --from 20003', 'has 3 replicas'],
  ['region split m --table pairs', 'Region 90001 gets the keys before it'],
  ['region transfer 90001 20002', 'leads region 90001'],
  ['region merge 90001', 'Merged region 90001 into region 70002'],
  ['scan --table pairs', 'a\t1\nm\t2\n'],
  ['slow', 'These are its own reads'],
  ['table fill pairs --rows 2', 'Wrote 2 rows'],
  ['table drop pairs', 'Dropped'],
  ['table create accounts --namespace x --partitions 2', 'Created'],
  ['txn --table accounts', '', 'begin\nput ada 70\nput ben 30\ncommit\n'],
  ['table import accounts -', '1 row', 'key,value\ncleo,5\n'],
  ['get ada --table accounts', '70'],
  ['table create points --vector 2', 'Created'],
  ['table import points - --format json --replace', '1 row', '{"id":1,"vector":[1,2]}\n'],
  ['delete 1 --table points', ''],
  ['table drop points', 'Dropped'],
  ['region create other r-other-a r-other-z', 'Created region 90002'],
  ['region drop 90002', 'Dropped region 90002'],
  ['lock resolve --hex LOCKED --yes', 'Its locks are removed'],
  [`region rebuild-index ${VECTOR_REGION_ID} --no-wait --force`, 'Rebuilding'],
  ['jobs cancel 1098 --clean-up', 'Cancelled job 1098'],
]

const ONLY_OURS = 'works only with clusters that this program runs'

const impossible: ReadonlyArray<readonly [command: string, said: string]> = [
  ['drain 20001', 'DingoDB cannot drain a store, so nothing was changed'],
  ['drain 20001 --undo', 'DingoDB cannot drain a store, so there is nothing to undo.'],
  ['schedulers off', 'cannot configure the schedulers of DingoDB'],
  ['schedulers --set FLAGS_raft_sync=false', 'cannot configure the schedulers of DingoDB'],
  ['store add', ONLY_OURS],
  ['store add --engine level', ONLY_OURS],
  ['store remove 20004 --force', ONLY_OURS],
  ['trace put a 1', ONLY_OURS],
  ['trace get a', ONLY_OURS],
  ['trace create traced', ONLY_OURS],
  ['trace drop traced', ONLY_OURS],
]

describe('the commands that change a cluster, in DingoDB', () => {
  it('are all tried here', async () => {
    const tried = [...working, ...impossible].map(([command]) => `${command} `)
    const missing: string[] = []
    for (const listed of commands) {
      const names = (await listed.load()).options.map(({ name }) => name)
      // Only commands that read can open a saved cluster.
      const isChanging = names.includes('coordinators') && names.includes('timeout') && !names.includes('saved')
      const path = listed.path.join(' ')
      if (isChanging && !tried.some((command) => command.startsWith(`${path} `))) missing.push(path)
    }
    // They change only a file.
    expect(missing).toEqual(['engine calls', 'snapshot save'])
  })

  it('work', async () => {
    const { cluster, run } = await clusterToChange('killed')
    beginSplit(cluster)
    const { stdout: locks } = await run('lock list --json')
    const [, lockedKey = ''] = /"key": ?\{[^}]*"hex": ?"(\w+)"/.exec(locks) ?? []
    for (const [command, output, input = ''] of working) {
      const { status, stdout, stderr } = await run(command.replace('LOCKED', lockedKey), { input })
      expect.soft(status, `${command}: ${stderr}`).toBe(0)
      expect.soft(stdout + stderr, command).toContain(output)
    }
  })

  it('do not advise moving replicas to a user who undoes a drain', async () => {
    const { run } = await clusterToChange()
    expect((await run('drain 20001')).stderr).toContain('region move')
    expect((await run('drain 20001 --undo')).stderr).not.toMatch(/move/i)
  })

  it.each(impossible)('"%s" says that it cannot work there, and sends no change', async (command, said) => {
    const { cluster, run } = await clusterToChange()
    const { status, stderr } = await run(command)
    expect(stderr).toContain(said)
    expect(status).not.toBe(0)
    expect(cluster.nodes.flatMap(({ calls }) => calls).filter((call) => !/\/(Get|Hello)\w*$/.test(call))).toEqual([])
  })

  it('explain what DingoDB refuses in sentences', async () => {
    const { clock, cluster, region, run } = await clusterToChange()
    const refuses = async (command: string, said: string) => {
      expect.soft((await run(command)).stderr, command).toContain(said)
    }
    await run('table create pairs --partitions 2')
    await refuses('table create pairs', 'already has a table of this name')
    await refuses('region merge 70002 70003', 'they belong to different partitions')
    await refuses('region merge 70002 70002', 'cannot be merged with itself')
    await refuses('region create short r1 r2', 'at least 8 bytes')
    await refuses(
      `region create taken --hex ${bytesToHex(region.range.start)} ${bytesToHex(region.range.end)}`,
      'overlaps',
    )
    await run('region move 70002 --to 20004', { interruptAfterMs: 1_000 })
    await refuses('region move 70002 --from 20003', 'Region 70002 is being changed by job')
    await refuses('region drop 70002 --force', 'Region 70002 is being changed by job')
    await clock.advance(20_000)
    await refuses('region merge 70002 70003', 'their replicas are on different stores. Move replicas first')
    await cluster.stop(cluster.store(20_003))
    await clock.advance(70_000)
    await refuses('region transfer 70002 20003', 'it does not answer')
    await refuses('region split m --table pairs', 'needs a store that is offline')
    await refuses('region create wide r-other-a r-other-z --replicas 4', 'too few running nodes')
  })
})

describe('the actions of the window, in DingoDB', () => {
  it('split, transfer, merge, add and remove, and refuse to drain or to configure schedulers', async () => {
    const { clock, cluster, run } = await clusterToChange()
    await run('table create pairs')
    await run('table import pairs -', { input: 'key,value\na,1\nz,2\n' })
    const client = cluster.client()
    const reader = new ClusterReader({ kind: 'local', client }, clock)
    const changes = new RegionChanges(reader)
    async function expectDone(begun: Promise<RegionJob>): Promise<void> {
      const { jobId } = await clock.finish(begun)
      await clock.advance(30_000)
      expect(await clock.finish(changes.get(jobId))).toMatchObject({ isFinished: true, hasFailed: false })
    }
    await expectDone(changes.start({ kind: 'split', regionId: 70_002 }))
    await expectDone(changes.start({ kind: 'merge', regionId: 90_001, targetId: 70_002 }))
    await clock.finish(changes.transfer({ regionId: 70_002, storeId: 20_002 }))
    await expectDone(changes.start({ kind: 'move', regionId: 70_002, to: 20_004 }))
    await expectDone(changes.start({ kind: 'move', regionId: 70_002, from: 20_001 }))
    expect(cluster.region(70_002)).toMatchObject({
      version: 3,
      leaderStoreId: 20_002,
      storeIds: [20_002, 20_003, 20_004],
    })
    await expect(
      clock.finish(procedures(openCluster(reader)).scheduling.setLeaving({ storeId: 20_001, isLeaving: true })),
    ).rejects.toThrow('cannot drain')
    const configured = procedures(openCluster(reader)).scheduling.configure({ mode: 'off' })
    await expect(clock.finish(configured)).rejects.toThrow('nothing was changed')
    expect(cluster.nodes.flatMap(({ calls }) => calls).filter((call) => call.endsWith('/ControlConfig'))).toEqual([])
  })
})

it('lists the locks of a table although a table that is not listed has a hole', async () => {
  const { cluster, run } = await clusterToChange('end', { extraRegions: 3 })
  cluster.regions.delete(100_001)
  Object.assign(cluster.region(100_002), { partitionId: 100_000 })
  expect(await run('lock list --table ACCOUNTS')).toMatchObject({ status: 0 })
  expect((await run('lock list')).stderr).toContain('Some keys of a table have no region')
})
