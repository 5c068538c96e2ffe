import { describe, expect, it } from 'vitest'
import { RegionChanges } from '#app/session/region-changes'
import { bytesToHex } from '#base/bytes/hex'
import { SeededRandom } from '#base/env/seeded-random'
import { libraryClientOf } from '#test/app/library/library-client-of'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { buildCatalogue, tablesOfRegions } from '#tools/inspection/tables/catalogue'
import { describeUnknownOwner } from '#tools/operations/region-owner'
import { DOCUMENT_REGION_ID } from '../support/fake-dingodb/fake-documents'
import { VECTOR_REGION_ID } from '../support/fake-dingodb/fake-indexes'
import { CHANGED_REGION_ID, clusterToChange } from './cluster-to-change'

async function open() {
  const opened = await clusterToChange('end', { withDocuments: true })
  const { cluster, clock } = opened
  const client = cluster.client()
  return {
    ...opened,
    changes: new RegionChanges(new ClusterReader({ kind: 'local', client }, clock)),
    endedNodes: () => cluster.nodes.filter(({ stoppedAtMs }) => stoppedAtMs !== undefined).map(({ id }) => id),
  }
}

it('does not put an empty value with a time to live, whose reads would end the store', async () => {
  const { run, endedNodes } = await open()
  await run('table create pairs')
  const { stderr } = await run(['put', 'k', '', '--ttl', '3600000', '--table', 'pairs'].join(' '))
  await run('get k --table pairs')
  expect(endedNodes()).toEqual([])
  expect(stderr).toContain('would crash a DingoDB store')
})

it('creates no region without keys, which DingoDB would accept', async () => {
  const { run } = await open()
  expect((await run('region create none r-other-a r-other-a')).stderr).toContain('cannot hold any keys')
})

describe.each([
  ['documents', DOCUMENT_REGION_ID],
  ['vectors', VECTOR_REGION_ID],
])('a region with %s', (_, regionId) => {
  it('is split only at an id, also with --force', async () => {
    const { cluster, run, endedNodes } = await open()
    const partition = bytesToHex(cluster.region(regionId).range.start.subarray(0, 9))
    const split = (id: string) => run(`region split --hex ${partition}${id} --force`)
    for (const id of ['81', '80000000000001', '800000000000000500', '0000000000000005', 'ffffffffffffffff']) {
      const { stderr } = await split(id)
      expect(endedNodes()).toEqual([])
      expect(stderr, id).toContain('can only be split at the id')
    }
    expect(cluster.jobs).toEqual([])
    expect(await split('8000000000000005')).toMatchObject({ status: 0 })
  })

  it('is split only at an id in the window', async () => {
    const { cluster, clock, changes } = await open()
    const key = { hex: `${bytesToHex(cluster.region(regionId).range.start.subarray(0, 9))}81` }
    await expect(clock.finish(changes.start({ kind: 'split', regionId, key, force: true }))).rejects.toThrow(
      'can only be split at the id',
    )
    await expect(
      clock.finish(changes.start({ kind: 'split', regionId, key: '5', force: true })),
    ).resolves.toMatchObject({ hasFailed: false })
  })
})

describe('a region of a table that the program cannot list', () => {
  /** Region 90001 is unknown. Its neighbour 90002 belongs to no table. */
  async function withUnknownRegion() {
    const opened = await open()
    await opened.run('region create unknown r-other-a r-other-m')
    await opened.run('region create plain r-other-m r-other-z')
    Object.assign(opened.cluster.region(90_001), { tableId: 4_711 })
    Object.assign(opened.cluster.region(VECTOR_REGION_ID), { indexId: 4_711 })
    return opened
  }

  it.each([
    'split r-other-c',
    'merge 90001 90002',
    'merge 90002 90001',
    'move 90001 --to 20004',
    'transfer 90001 20002',
    `rebuild-index ${VECTOR_REGION_ID} --no-wait`,
    'drop 90001',
  ])('is changed by "region %s" only with --force', async (command) => {
    const { cluster, run } = await withUnknownRegion()
    const { status, stderr } = await run(`region ${command}`)
    expect(stderr).toMatch(/with the id 4711, which this program cannot list.*add --force/s)
    expect(status).not.toBe(0)
    expect(cluster.jobs).toEqual([])
    expect(await run(`region ${command} --force`)).toMatchObject({ status: 0 })
  })

  it('loses a replica that lacks rows without --force, as the comparison advises', async () => {
    const { cluster, run } = await withUnknownRegion()
    await run('put r-other-b 1')
    const remove = async () => (await run('region move 90001 --from 20003')).status
    expect(await remove()).not.toBe(0)
    cluster.region(90_001).emptyStoreIds = [20_003]
    expect(await remove()).toBe(0)
  })

  it('stays unknown if only its name gives away that of its table', async () => {
    const { cluster, clock } = await open()
    const { entry } = await clock.finish(cluster.client().regions.get(CHANGED_REGION_ID))
    const names = buildCatalogue([tablesOfRegions([entry], () => false)], 'UTC', {
      unreadableEntries: 0,
      sqlError: undefined,
    })
    expect(names.table(entry.tableId)).toBeDefined()
    expect(describeUnknownOwner(names, entry)).toBeDefined()
  })

  it('needs --force if only its partition shows that it has an owner', async () => {
    const { cluster, run } = await withUnknownRegion()
    Object.assign(cluster.region(90_002), { partitionId: 4_711 })
    expect((await run('region transfer 90002 20002')).stderr).toMatch(/does not know.*add --force/s)
  })

  it('is changed in the window only with force', async () => {
    const { cluster, clock, changes } = await withUnknownRegion()
    const attempts: Array<() => Promise<unknown>> = [
      () => changes.start({ kind: 'split', regionId: 90_001, key: 'r-other-c' }),
      () => changes.start({ kind: 'merge', regionId: 90_002, targetId: 90_001 }),
      () => changes.start({ kind: 'move', regionId: 90_001, from: 20_003 }),
      () => changes.transfer({ regionId: 90_001, storeId: 20_002 }),
      () => changes.plan({ kind: 'merge', regionId: 90_002, targetId: 90_001 }),
    ]
    for (const attempt of attempts) {
      await expect(clock.finish(attempt())).rejects.toMatchObject({ details: { regionId: 90_001, needsForce: true } })
    }
    expect(cluster.jobs).toEqual([])
    await expect(
      clock.finish(changes.start({ kind: 'merge', regionId: 90_002, targetId: 90_001, force: true })),
    ).resolves.toMatchObject({ hasFailed: false })
  })

  it('is not mistaken for one of a table that was just created', async () => {
    const { clock, changes, run } = await withUnknownRegion()
    await clock.finish(changes.plan({ kind: 'move', regionId: 90_002, to: 20_004 }))
    await run('table create pairs')
    await expect(clock.finish(changes.plan({ kind: 'move', regionId: 70_002, to: 20_004 }))).resolves.toMatchObject({
      regionId: 70_002,
    })
  })
})

it("takes no healthy replica from the SQL layer's catalogue without --force", async () => {
  const { cluster, run } = await open()
  const [, from] = cluster.region(1_001).storeIds
  expect((await run(`region move 1001 --from ${from}`)).stderr).toContain('--force')
  expect(cluster.region(1_001).storeIds).toHaveLength(3)
})

it('keeps the library from harming DingoDB, as it does the commands', async () => {
  const { cluster, clock, run, endedNodes } = await open()
  await run('table create pairs')
  const remote = { client: cluster.client(), version: 'DingoDB 4.0.0' }
  const library = libraryClientOf({ clock, random: new SeededRandom(1) }, remote.client, remote.version)
  const table = await clock.finish(library.table('pairs'))
  await expect(clock.finish(table.put('k', '', { ttlMs: 3_600_000 }))).rejects.toThrow('would crash a DingoDB store')
  for (const key of ['a', 'z']) await clock.finish(table.put(key, '1'))
  const [region] = await clock.finish(table.regions())
  expect(region?.stores).toEqual(['20001', '20002', '20003'])
  cluster.region(region!.id).emptyStoreIds = [20_002]
  await expect(clock.finish(table.split('k'))).rejects.toMatchObject({ code: 'CLIENT_UNSAFE_MOVE' })
  await expect(clock.finish(table.move(region!.id, { from: 20_003 }))).rejects.toMatchObject({
    code: 'CLIENT_UNSAFE_MOVE',
  })
  await expect(clock.finish(table.tracePut('a', '2'))).rejects.toThrow('Only clusters of this program')
  expect(endedNodes()).toEqual([])
})
