// The promise of docs/reference/limits.md#reading-whole-tables on DingoDB: a read of a healthy table succeeds, also during writes
// and after compactions, and one that has missed rows never does. The truth is the list of rows that the test has written.

import { describe, expect, it, onTestFinished } from 'vitest'
import { concatBytes, keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SeededRandom } from '#base/env'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import { transactionFamilies } from '#database/engine/transactions/transaction-records'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { libraryClientOf } from '#test/app/library/library-client-of'
import { keyspaceCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { countReplicas } from '#tools/inspection/comparison/count-replicas'
import type { ExportPosition } from '#tools/row-files/export-rows'
import type { FakeStore } from '../support/fake-dingodb/fake-store'
import { putCommitted } from '../support/fake-dingodb/recorded-data'
import type { Release } from '../support/fake-dingodb/releases'
import { allOf, clusterToChange } from './cluster-to-change'

const EXPORT = 'table export T'
const NEW = 'main-2026-09' as string
const keyOf = (row: number) => `row${String(row).padStart(5, '0')}`

/** The table T has the rows in one region, each in as many versions as `imports`. Then the safe point passes them. */
async function setUp({ release = NEW, namespace = 'x', rows = 700, imports = 1, valueBytes = 1 }) {
  const { clock, cluster, run } = await clusterToChange('end', { release: release as Release })
  await run(`table create T --namespace ${namespace}`)
  const keys = Array.from({ length: rows }, (_, row) => keyOf(row))
  const input = `key,value\n${keys.map((key) => `${key},${'v'.repeat(valueBytes)}\n`).join('')}`
  for (let round = 0; round < imports; round++)
    expect((await run('table import T - --replace', { input })).status).toBe(0)
  await clock.finish(clock.sleep(700_000))
  const region = cluster.region(70_002)
  const leader = cluster.store(region.leaderStoreId)
  const followers = region.storeIds.filter((id) => id !== leader.id).map((id) => cluster.store(id)) as [
    FakeStore,
    FakeStore,
  ]
  const table = await clock.finish(
    libraryClientOf({ clock, random: new SeededRandom(1) }, cluster.client(), '4.0.0').table('T'),
  )
  const storedKey = (row: number) => concatBytes(region.range.start, Buffer.from(keyOf(row)))
  return {
    clock,
    cluster,
    run,
    region,
    leader,
    followers,
    table,
    storedKey,
    /** Returns the versions of the region as `lostKeys` names them. */
    async storedKeys() {
      const columnFamily = transactionFamilies.write
      const entries = await allOf(cluster.data.iterate({ columnFamily, range: encodeRange(region.range) }))
      return entries.map(({ key }) => columnFamily + bytesToHex(key))
    },
    /** Writes 17 times a second until the returned function is called. Calls take time, so that writes fall between them. */
    keepWriting(write: (count: number) => Promise<unknown>) {
      for (const store of cluster.stores) store.delayMs = 20 + 15 * (store.id % 4)
      let count = 0
      const pending: Array<Promise<unknown>> = []
      const timer = clock.setRepeatingTimer(60, () => pending.push(write(count++)))
      const stop = () => {
        timer.cancel()
        return clock.finish(Promise.all(pending))
      }
      onTestFinished(async () => void (await stop()))
      return async () => expect((await stop()).length).toBeGreaterThan(1)
    },
    /** Returns the outcome with the number of rows of the first import that it has, and the most passes of any store. */
    async read(command: string) {
      for (const { passes } of cluster.stores) passes.clear()
      const outcome = await run(command)
      const found = command.includes('--count')
        ? Number(outcome.stdout)
        : (outcome.stdout.match(/^row\d+\b/gm) ?? []).length
      return { ...outcome, found, passes: Math.max(...cluster.stores.map(({ passes }) => passes.get(region.id) ?? 0)) }
    },
  }
}

describe('a healthy table of DingoDB', () => {
  it.each([
    [NEW, 'x', 1],
    [NEW, 'x', 300],
    [NEW, 'r', 1],
    ['4.0.0', 'r', 1],
  ])('is read during writes with one pass of each store (%s, %s, %i bytes)', async (release, namespace, valueBytes) => {
    const { cluster, followers, keepWriting, read, table } = await setUp({
      release,
      namespace,
      rows: 700,
      imports: 2,
      valueBytes,
    })
    await cluster.garbageCollection.compact(followers[0], true)
    const value = 'w'.repeat(valueBytes)
    const workloads = {
      appends: (count: number) => table.put(`z${String(count).padStart(5, '0')}`, value),
      inserts: (count: number) => table.put(`a${(count * 7_919) % 1_000}`, value),
      // The last key of such a region is a deletion.
      ...(valueBytes === 1 && {
        passing: (count: number) => table.put(`zz${count + 100}`, value).then(() => table.delete(`zz${count + 100}`)),
      }),
      ...(namespace === 'r' && {
        deletions: (count: number) => table.delete(`z${String(40 - count).padStart(5, '0')}`),
      }),
      updates: (count: number) => table.put(keyOf((count * 97) % 700), value),
    }
    for (const [name, write] of Object.entries(workloads)) {
      const stop = keepWriting(write)
      for (const command of [EXPORT, 'scan --table T --keys', 'scan row00600 --table T --keys']) {
        const { status, found, passes, stderr } = await read(command)
        expect([status, found], `${name}: ${command}: ${stderr}`).toEqual([0, command.includes('row') ? 100 : 700])
        expect(passes, `${name}: ${command}`).toBeLessThanOrEqual(1)
      }
      await stop()
    }
  })

  it.each([1, 300])(
    'is read, compared and changed after each replica has dropped other versions (%i bytes)',
    async (valueBytes) => {
      const { clock, cluster, followers, leader, read, run, table } = await setUp({
        release: NEW,
        namespace: 'x',
        rows: 700,
        imports: 3,
        valueBytes,
      })
      await clock.finish(table.delete(keyOf(699)))
      await cluster.garbageCollection.compact(leader, true)
      await cluster.garbageCollection.compact(followers[0])
      expect(await read(EXPORT)).toMatchObject({
        status: 0,
        found: 699,
        stderr: '',
        passes: valueBytes === 1 ? 1 : expect.any(Number),
      })
      expect(await read('scan --table T --count')).toMatchObject({ status: 0, found: 699 })
      const comparison = await run('region compare --rows 70002')
      expect(comparison).toMatchObject({ status: 0, stdout: expect.stringContaining('the same first and last rows') })
      const spare = [20_001, 20_002, 20_003, 20_004].find((id) => !cluster.region(70_002).storeIds.includes(id))
      for (const change of [
        `transfer 70002 ${followers[0].id}`,
        `move 70002 --from ${followers[1].id} --to ${spare}`,
        'split --middle 70002',
      ])
        expect(await run(`region ${change}`), change).toMatchObject({
          status: 0,
          stderr: expect.not.stringContaining('lack'),
        })
    },
  )

  it.each([
    [NEW, false, 0],
    [NEW, true, 1],
    ['4.0.0', false, 1],
  ])(
    'fails an export only where the collection can take a version (%s, Berkeley DB: %s)',
    async (release, usesBdb, status) => {
      const { cluster, keepWriting, read, region, table } = await setUp({ release, namespace: 'x', rows: 700 })
      region.usesBdb = usesBdb
      const stop = keepWriting(async (count) => {
        await table.put(usesBdb ? `z${count}` : keyOf(699 - count), 'new')
        await cluster.garbageCollection.collect()
      })
      const outcome = await read(EXPORT)
      await stop()
      expect(outcome).toMatchObject(
        status === 0 ? { status, found: 700 } : { status, stderr: expect.stringContaining('dingodb_cli') },
      )
    },
  )

  it('is exported without a doubt if its partitions have only a range of keys each, as the SQL layer makes them', async () => {
    const { clock, cluster, run } = await clusterToChange('end', { release: 'main-2026-09' })
    expect(await run('table export SHOP.ORDERS')).toMatchObject({ status: 0 })
    const reader = new ClusterReader({ kind: 'remote', client: cluster.client({ readOnly: true }) }, clock)
    const exportPart = (from?: ExportPosition) =>
      clock.finish(keyspaceCalls(reader).exportRows(cluster.region(1_055).tableId, 'csv', from))
    let part = await exportPart()
    while (part.next !== undefined) part = await exportPart(part.next)
    expect(part.check).toEqual({ outcome: 'equal', notes: [] })
  })

  it('releases a scan that a split has interrupted', async () => {
    const { clock, cluster, region } = await setUp({ release: NEW, namespace: 'r', rows: 5 })
    const scan = cluster.client().kv.scanPages(region.range, { pageSize: 2 })
    await clock.finish(scan.next())
    region.version += 1
    expect((await clock.finish(allOf(scan))).flat()).toHaveLength(3)
    expect(cluster.stores.flatMap(({ openScans }) => [...openScans.keys()])).toEqual([])
  })
})

describe.each([
  [NEW, 'r', 1],
  [NEW, 'x', 300],
  ['4.0.0', 'x', 1],
])('a damaged block (%s, %s, %i bytes)', (release, namespace, valueBytes) => {
  it('fails every read that it cuts short, and no other', async () => {
    const setting = await setUp({ release, namespace, rows: 1_500, imports: 2, valueBytes })
    const { clock, cluster, followers, keepWriting, leader, read, region, storedKey, table } = setting
    await cluster.garbageCollection.compact(followers[0])
    const { storeIds } = region
    const random = new SeededRandom(valueBytes + namespace.charCodeAt(0))
    let failures = 0
    for (let round = 0; round < 8; round++) {
      const isSingle = round % 4 === 3
      // The last block is the hardest case, and only another replica can show it.
      const first = round % 4 === 0 ? 1_400 : 100 + (random.uint32() % 500)
      Object.assign(leader, { damagedKey: storedKey(first), damagedUntil: storedKey(first + 100) })
      region.storeIds = isSingle ? [leader.id] : storeIds
      // The store's own count has stopped at the block, too.
      await clock.finish(table.put('a', 'v').then(() => clock.sleep(301_000)))
      const stop = round >= 4 ? keepWriting((count) => table.put(release === NEW ? `a${count}` : 'a', 'v')) : undefined
      const from = random.uint32() % first
      const to = first + 1 + (random.uint32() % 99)
      const reads = {
        [EXPORT]: 1_500,
        'scan --table T --keys': 1_500,
        [`scan ${keyOf(from)} ${keyOf(to)} --table T --keys`]: to - from,
        [`scan ${keyOf(first + 20)} ${keyOf(first + 30)} --table T --keys`]: 10,
        [`scan ${keyOf(0)} ${keyOf(50)} --table T --keys`]: 50,
      }
      for (const [command, rows] of Object.entries(reads)) {
        const { status, found, stderr } = await read(command)
        expect(status, `round ${round}, ${found} of ${rows} rows: ${command}: ${stderr}`).toBe(found < rows ? 1 : 0)
        if (status !== 0) expect(stderr).toContain('DingoDB may have left out rows')
        failures += status
      }
      await stop?.()
    }
    expect(failures).toBe(32)
  })
})

describe('a damaged block in a table with columns and one replica', () => {
  it('fails the page of Data that begins at it, and a count if it spans a change of the first column', async () => {
    const { clock, cluster, run } = await clusterToChange()
    const rows = Array.from({ length: 2_000 }, (_, id) => `${['Aalen', 'Bonn', 'Essen', 'Kiel'][id % 4]},${id}\n`)
    await run('table import T - --create --key city,id --replicas 1 --namespace x', {
      input: `city,id\n${rows.join('')}`,
    })
    const { range, leaderStoreId } = cluster.region(70_002)
    const client = cluster.client({ readOnly: true })
    const keys = (await clock.finish(allOf(client.transactionalReads.scan(range)))).map(({ key }) => key)
    const damage = (first: number) =>
      Object.assign(cluster.store(leaderStoreId), { damagedKey: keys[first], damagedUntil: keys[first + 100] })
    damage(100)
    const request = { from: keyAfter(keys[99]!), rangeStart: range.start, rangeEnd: range.end, limit: 50 }
    const page = keyspaceCalls(new ClusterReader({ kind: 'remote', client }, clock)).page(request)
    await expect(clock.finish(page)).rejects.toMatchObject({ details: { reason: 'rowsHidden' } })
    for (const first of [450, 950]) {
      damage(first)
      expect((await run('scan --table T --count')).status).toBe(1)
    }
  })
})

describe('a leader that has changed since it ended a read at a damaged block', () => {
  it.each([
    ['r', 1, 'scan row01000 row01400 --table T --keys'],
    ['x', 300, EXPORT],
  ])('still fails that read (%s)', async (namespace, valueBytes, command) => {
    const { cluster, followers, leader, read, region, storedKey } = await setUp({
      namespace,
      rows: 1_500,
      imports: 2,
      valueBytes,
    })
    await cluster.garbageCollection.compact(followers[0])
    Object.assign(leader, { damagedKey: storedKey(1_100), damagedUntil: storedKey(1_200) })
    // The check begins by asking the coordinators for the region.
    const coordinator = cluster.leaderOf('meta')!
    const hasScanned = () => leader.calls.some((call) => /KvScanRelease|TxnScan$/.test(call))
    for (const node of cluster.nodes) node.calls.length = 0
    const { push } = coordinator.calls
    coordinator.calls.push = function (...calls) {
      if (hasScanned() && leader.calls.length > 2 && calls[0]?.endsWith('QueryRegion'))
        region.leaderStoreId = followers[0].id
      return push.apply(this, calls)
    }
    const { status, found, stderr } = await read(command)
    expect([status, found % 1_000, region.leaderStoreId], stderr).toEqual([1, 100, followers[0].id])
  })
})

describe('a replica that was copied without its rows, and has only later writes', () => {
  const histories = {
    'hot rows at both ends': [keyOf(0), keyOf(1_499)].map((key) => [key, 'v', 1_100] as const),
    'inserts at both ends': ['a', 'z'].flatMap((letter) =>
      Array.from({ length: 1_000 }, (_, row) => [letter + String(row), 'v', 1] as const),
    ),
    'deletions at the start': [
      ...Array.from({ length: 520 }, (_, row) => [keyOf(row), undefined, 1] as const),
      ['z', 'v', 1] as const,
    ],
  }

  it.each(Object.entries(histories))('is found among %s, which alone are no reason for a doubt', async (_, history) => {
    const { cluster, followers, leader, read, region, run, storedKeys } = await setUp({ rows: 1_500, imports: 2 })
    await cluster.garbageCollection.compact(followers[0])
    const inherited = await storedKeys()
    region.version = 2
    const batch = new RawWriteBatch()
    let ts = cluster.timestamp() - 100_000n
    for (const [key, value, count] of history) {
      for (let written = 0; written < count; written++)
        putCommitted(
          batch,
          concatBytes(region.range.start, Buffer.from(key)),
          value === undefined ? value : Buffer.from(value),
          (ts += 2n),
        )
    }
    await cluster.data.write(batch)
    expect(await read(EXPORT)).toMatchObject({ status: 0, stderr: '' })
    expect((await run('region compare --rows 70002')).status).toBe(0)
    for (const store of [leader, followers[1]]) {
      for (const key of inherited) store.lostKeys.add(key)
      if (store === leader) expect((await read(EXPORT)).stderr).toContain(`Store ${store.id} lacks rows`)
      expect((await run('region compare --rows 70002')).stdout).toContain(`Store ${store.id} lacks rows`)
      store.lostKeys.clear()
    }
  })

  it('is found in a raw table whose first and last rows are being written', async () => {
    const { clock, keepWriting, leader, read, storedKey, table } = await setUp({ namespace: 'r' })
    for (let row = 0; row < 700; row++) leader.lostKeys.add(bytesToHex(storedKey(row)))
    const stop = keepWriting((count) => table.put(count % 2 === 0 ? 'a' : 'z', 'v'))
    await clock.advance(500)
    expect((await read(EXPORT)).stderr).toContain(`Store ${leader.id} lacks rows`)
    await stop()
  })
})

describe('a replica of a transactional table', () => {
  it('is not called lacking after a split or a transfer that the coordinators do not know yet', async () => {
    const { clock, cluster, followers, region, storedKey } = await setUp({ rows: 1_500, imports: 2 })
    await cluster.garbageCollection.compact(followers[0])
    const client = cluster.client()
    const { entry } = await clock.finish(client.regions.get(region.id))
    cluster.regions.set(90_001, { ...region, id: 90_001, version: 2, range: { ...region.range, end: storedKey(700) } })
    Object.assign(region, { version: 2, range: { ...region.range, start: storedKey(700) } })
    for (const store of cluster.stores) store.delayMs = 10
    clock.setTimer(90, () => (region.leaderStoreId = followers[1].id))
    expect(await clock.finish(countReplicas(client, entry))).toMatchObject({ lackingStoreIds: [], notChecked: [] })
  })

  it('agrees with the others if the table has only a few hot rows', async () => {
    const { cluster, followers, read, storedKey } = await setUp({ rows: 7 })
    const batch = new RawWriteBatch()
    const ts = cluster.garbageCollection.safePointOf() - 100_000n
    for (let version = 0; version < 7 * 3_100; version++)
      putCommitted(batch, storedKey(version % 7), Uint8Array.of(49), ts + BigInt(2 * version))
    await cluster.data.write(batch)
    await cluster.garbageCollection.compact(followers[0])
    expect(await read(EXPORT)).toMatchObject({ status: 0, found: 7 })
  })

  it('is not removed if it has the only copy of some rows', async () => {
    const { followers, leader, region, run, storedKey, storedKeys } = await setUp({ rows: 300 })
    for (const key of (await storedKeys()).slice(0, 200)) for (const { lostKeys } of followers) lostKeys.add(key)
    leader.damagedKey = storedKey(290)
    expect((await run('region compare --rows 70002')).stdout).toContain('so remove none')
    expect((await run(`region move 70002 --from ${leader.id}`)).stderr).toContain('so remove none')
    expect(region.storeIds).toHaveLength(3)
  })

  it('is neither lacking nor equal if its dump is an empty answer', async () => {
    const { cluster, followers, run } = await setUp({ rows: 20, imports: 2 })
    await cluster.garbageCollection.compact(followers[0])
    followers[0].answers['DumpRegion'] = () => ({})
    const { status, stdout } = await run('region compare --rows 70002')
    expect(stdout).not.toMatch(/lacks|remove/)
    expect([status, stdout]).toEqual([5, expect.stringContaining('Not checked')])
  })

  it('does not confirm an empty read with a count that names no key', async () => {
    const { followers, leader, read, region } = await setUp({ namespace: 'r', rows: 20 })
    Object.assign(leader, { damagedKey: region.range.start, damagedUntil: region.range.end })
    for (const { answers } of followers)
      answers['Debug'] = () => ({ regionActualMetrics: { regionMetricses: [{ rowCount: 20n }] } })
    expect((await read('scan --table T --where key<"row00010"')).stderr).toContain('lacks rows')
  })

  it('is not asked for all its large values at once', async () => {
    const { cluster, followers, read, storedKey } = await setUp({ rows: 3_000, imports: 2 })
    const batch = new RawWriteBatch()
    for (let row = 0; row < 40; row++)
      putCommitted(batch, storedKey(row * 70), new Uint8Array(200_000), cluster.timestamp() - 9n)
    await cluster.data.write(batch)
    await cluster.garbageCollection.compact(followers[0])
    expect((await read('scan --table T --count')).status).toBe(0)
    expect(followers[0].mostDumpedBytes).toBeLessThan(2_000_000)
  })

  it('is not called lacking because all rows are removed during the comparison', async () => {
    const { cluster, followers, leader, run, storedKeys } = await setUp({ rows: 300, imports: 2 })
    await cluster.garbageCollection.compact(followers[0])
    const all = await storedKeys()
    for (const store of [leader, ...followers]) store.delayMs = store === leader ? 10 : 50
    for (let removeAtMs = 100; removeAtMs < 1_000; removeAtMs += 100) {
      const kept = [leader, ...followers].map(({ lostKeys }) => [lostKeys, [...lostKeys]] as const)
      const timer = cluster.clock.setTimer(removeAtMs, () => {
        for (const [lostKeys] of kept) for (const key of all) lostKeys.add(key)
        cluster.region(70_002).writeCount! += 1
      })
      expect((await run('region compare --rows 70002')).stdout).not.toContain('lacks')
      timer.cancel()
      for (const [lostKeys, before] of kept) {
        lostKeys.clear()
        for (const key of before) lostKeys.add(key)
      }
    }
  })

  it.each([NEW, '4.0.0'])('is called lacking only with a row that it lacks (%s)', async (release) => {
    const { cluster, followers, region, run, storedKey } = await setUp({
      release,
      namespace: 'x',
      rows: 1_500,
      imports: 2,
      valueBytes: 300,
    })
    const [follower, other] = followers
    await cluster.garbageCollection.compact(other)
    const compare = () => run('region compare --rows 70002')
    const lacks = {
      status: 5,
      stdout: expect.stringMatching(new RegExp(`${follower.id} lacks rows: it does not have the row .*remove`, 's')),
    }
    follower.damagedKey = storedKey(900)
    expect(await compare()).toMatchObject(lacks)
    follower.damagedKey = undefined
    region.emptyStoreIds = [follower.id]
    expect(await compare()).toMatchObject(lacks)
    region.emptyStoreIds = []
    // Between the samples, a lost row looks like a dropped version.
    other.lostKeys.clear()
    const columnFamily = transactionFamilies.write
    const range = encodeRange({ start: storedKey(750), end: storedKey(751) })
    for await (const { key } of cluster.data.iterate({ columnFamily, range }))
      follower.lostKeys.add(columnFamily + bytesToHex(key))
    const { status, stdout } = await compare()
    expect(stdout).not.toMatch(/lacks|remove/)
    expect([status, stdout]).toEqual(
      release === NEW
        ? [0, expect.stringContaining('only the first and the last rows')]
        : [5, expect.stringContaining('numbers of versions differ')],
    )
  })

  it('fails a read that has continued at a lock beyond a damaged block', async () => {
    const { clock, cluster, leader, read, region, storedKey } = await setUp({ release: NEW, rows: 251 })
    region.storeIds = [leader.id]
    const transaction = await clock.finish(cluster.client().transactions.begin({ isPessimistic: true }))
    await clock.finish(transaction.lock(storedKey(250)).then(() => clock.sleep(100)))
    Object.assign(leader, { damagedKey: storedKey(100), damagedUntil: storedKey(240) })
    const { status, found } = await read('scan --table T --keys')
    expect([status, found]).toEqual([1, 101])
  })
})
