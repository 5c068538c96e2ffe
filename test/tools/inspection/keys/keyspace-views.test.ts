import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { crc32c } from '#base/bytes/crc32c'
import { RealClock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { KvClient } from '#database/client/kv-client'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { DumpRegionResponse_ValueFlag as Flag } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { bytes, FakeCluster, text } from '#test/database/client/support/fake-cluster'
import { keyspaceCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { VALUE_PREVIEW_BYTES } from '#tools/inspection/keys/pair-page'

const NONE = new Uint8Array(0)
const OPEN = { from: NONE, rangeStart: NONE, rangeEnd: NONE }

function setUp() {
  const cluster = new FakeCluster()
  const client = cluster.client()
  const { clock } = cluster.network
  const reader = new ClusterReader({ kind: 'local', client }, clock)
  return {
    cluster,
    client,
    reader,
    keyspace: keyspaceCalls(reader),
  }
}

/** With a gap between them. */
function withRegions() {
  const world = setUp()
  world.cluster.regions.push(
    { id: 2, start: 'w-m', end: 'w-z', version: 1, leader: 1 },
    { id: 1, start: 'w-a', end: 'w-k', version: 1, leader: 0 },
  )
  return world
}

describe('the key line', () => {
  it('lists regions in key order, with and without a table', async () => {
    const { client, keyspace } = withRegions()
    await client.tables.create({ name: 'people', partitions: 2 })
    const { segments } = await keyspace.line()
    expect(segments.map(({ regionId, tableName }) => [regionId, tableName])).toEqual([
      [80_003, 'people'],
      [80_004, 'people'],
      [1, undefined],
      [2, undefined],
    ])
    expect(segments[2]).toMatchObject({
      leaderStoreId: 20_001,
      storeIds: [20_001, 20_002, 20_003],
      sizeBytes: undefined,
    })
    expect(text(segments[2]?.startKey.bytes)).toBe('w-a')
  })

  it('returns an empty key line for a cluster without regions', async () => {
    expect((await setUp().keyspace.line()).segments).toEqual([])
  })

  it('shares one read between simultaneous callers, and reads again after a change by this program', async () => {
    const { cluster, client, reader, keyspace } = withRegions()
    await Promise.all([keyspace.line(), keyspace.line()])
    await keyspace.line()
    expect(cluster.wholeReads).toBe(1)
    await client.tables.create({ name: 'people' })
    reader.invalidateTables()
    expect((await keyspace.line()).segments.map(({ tableName }) => tableName)).toEqual(['people', undefined, undefined])
  })

  it('lists 500 regions of a large cluster: those of a table, or those from a key on', async () => {
    const { cluster, client, keyspace } = setUp()
    const keyAt = (at: number) => `w-${String(at).padStart(4, '0')}`
    for (let at = 0; at < 1_500; at++) {
      cluster.regions.push({ id: at + 1, start: keyAt(at), end: keyAt(at + 1), version: 1, leader: 0 })
    }
    const { tableId } = await client.tables.create({ name: 'people', partitions: 2 })
    const idsOf = async (choice: Parameters<typeof keyspace.line>[0]) =>
      (await keyspace.line(choice)).segments.map(({ regionId }) => regionId)
    expect(await keyspace.line()).toMatchObject({ tableId: undefined, regionCount: 1_502 })
    expect(await idsOf({})).toHaveLength(500)
    expect((await idsOf({ from: bytes(`${keyAt(42)}-ann`) }))[0]).toBe(43)
    expect((await idsOf({ regionId: 43 }))[0]).toBe(43)
    expect((await idsOf({ regionId: 1_500 })).at(-1)).toBe(1_500)
    const ofTable = await keyspace.line({ tableId })
    expect(ofTable).toMatchObject({ tableId, regionCount: 2 })
    expect(ofTable.segments.map(({ tableName }) => tableName)).toEqual(['people', 'people'])
  })

  it('omits merged regions from the key line', async () => {
    const { cluster, keyspace } = withRegions()
    cluster.regions.push({ id: 3, start: 'w-k', end: 'w-k', version: 2, leader: 0 })
    expect((await keyspace.line()).segments.map(({ regionId }) => regionId)).toEqual([1, 2])
  })

  it('shows region sizes as the leaders measured them', async () => {
    const { cluster, keyspace } = withRegions()
    cluster.metrics.push({ id: 1n, rowCount: 7n, regionSize: 700n, lastUpdateMetricsTimestamp: 1n }, { id: 2n })
    const { segments, keyCounts } = await keyspace.line()
    // Both regions belong to no table, and one has not reported.
    expect([...keyCounts]).toEqual([])
    expect(segments.map(({ keyCount, sizeBytes }) => [keyCount, sizeBytes])).toEqual([
      [7, 700],
      [undefined, undefined],
    ])
  })
})

describe('typed keys', () => {
  it('converts a typed key of a table to a key of the store', async () => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create({ name: 'people' })
    const view = await keyspace.resolve({ kind: 'table', tableId, text: 'ann' })
    expect(view).toMatchObject({ text: 'people/ann', tableName: 'people' })
    expect(text(view.bytes)).toBe('r\0\0\0\0\0\0\u0003\u00eaann')
    const inHex = await keyspace.resolve({ kind: 'table', tableId, text: { hex: '0x616e6E' } })
    expect(inHex.bytes).toEqual(view.bytes)
  })

  it('treats a typed key as text even if it looks like hex', async () => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create({ name: 'wallets' })
    const address = '0x52908400098527886E0F7030069857D2E4169EE7'
    const view = await keyspace.resolve({ kind: 'table', tableId, text: address })
    expect(text(view.bytes.subarray(9))).toBe(address)
    expect(view.text).toBe(`wallets/${address}`)
  })

  it('finds a table that was just created', async () => {
    const { client, keyspace } = setUp()
    await keyspace.resolve({ kind: 'raw', hex: '72' })
    const { tableId } = await client.tables.create({ name: 'new' })
    expect(await keyspace.resolve({ kind: 'table', tableId, text: 'a' })).toMatchObject({
      bytes: expect.any(Uint8Array),
    })
  })

  it('uses a typed key in hex as the whole key', async () => {
    const { keyspace } = setUp()
    expect((await keyspace.resolve({ kind: 'raw', hex: '0x77 2d 6D' })).bytes).toEqual(bytes('w-m'))
  })

  it.each([
    [{ kind: 'raw', hex: '0x7' }, 'hex'],
    [{ kind: 'raw', hex: 'key' }, 'hex'],
    [{ kind: 'raw', hex: '0x' }, 'hex'],
    [{ kind: 'table', tableId: 1, text: { hex: 'zz' } }, 'hex'],
  ] as const)('rejects the invalid key %o at its input field', async (input, field) => {
    await expect(setUp().keyspace.resolve(input)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      details: { field },
    })
  })

  it('returns one key prefix per partition for a typed prefix', async () => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create({ name: 'people', partitions: 3 })
    const { tableName, prefixes } = await keyspace.prefixes(tableId, 'k1')
    expect(tableName).toBe('people')
    expect(prefixes).toHaveLength(3)
    expect(new Set(prefixes.map((prefix) => text(prefix.subarray(9))))).toEqual(new Set(['k1']))
    const whole = await keyspace.resolve({ kind: 'table', tableId, text: 'k1-and-more' })
    expect(prefixes.filter((prefix) => Buffer.from(whole.bytes).indexOf(prefix) === 0)).toHaveLength(1)
    expect((await keyspace.prefixes(tableId, '')).prefixes.map(({ length }) => length)).toEqual([9, 9, 9])
    expect((await keyspace.prefixes(tableId, { hex: '6b31' })).prefixes).toEqual(prefixes)
    await expect(keyspace.prefixes(tableId, { hex: '6' })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await expect(keyspace.prefixes(9, 'a')).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
  })

  it('leaves out partitions that cannot have keys with a typed prefix', async () => {
    const { client, keyspace } = setUp()
    const boundaries = [bytes('ann'), bytes('anton'), bytes('bob')]
    const { tableId } = await client.tables.create({ name: 'people', partitions: { boundaries } })
    const countOf = async (typed: string) => (await keyspace.prefixes(tableId, typed)).prefixes.length
    expect([await countOf(''), await countOf('a'), await countOf('an'), await countOf('ant')]).toEqual([4, 3, 3, 2])
    expect([await countOf('anton'), await countOf('zoe')]).toEqual([1, 1])
  })

  it('finds keys by their beginning, in all tables or in some', async () => {
    const { cluster, client, keyspace } = setUp()
    const people = await client.tables.create({ name: 'people', partitions: 2 })
    await client.tables.create({ name: 'books' })
    for (const key of ['grace', 'gray', 'ada']) await client.kv.put(client.tables.keys(people).encode(bytes(key)), NONE)
    const [books] = (await client.tables.list()).filter(({ name }) => name === 'books')
    await client.kv.put(client.tables.keys(books!).encode(bytes('gravity')), NONE)
    const found = async (tableIds: number[] | undefined, text: string) =>
      (await keyspace.find(tableIds, text)).map((key) => key.text).sort()
    expect(await found(undefined, 'gra')).toEqual(['books/gravity', 'people/grace', 'people/gray'])
    expect(await found([people.tableId], 'gra')).toEqual(['people/grace', 'people/gray'])
    expect(await found(undefined, 'x')).toEqual([])
    cluster.stores[0]?.failures.push({ error: dingoError(Errno.EINTERNAL, 'The disk is broken.') })
    expect((await found(undefined, 'gra')).length).toBeLessThan(3)
    cluster.stores[0]?.failures.push({ error: dingoError(Errno.EINTERNAL, 'The disk is broken.') })
    await expect(found(undefined, 'x')).rejects.toThrow('The disk is broken')
  })

  it('rejects a typed key of an unknown table', async () => {
    const key = { kind: 'table', tableId: 9, text: 'a' } as const
    await expect(setUp().keyspace.resolve(key)).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
  })
})

describe('pages of pairs', () => {
  const raw = (key: string) => ({ kind: 'raw', hex: Buffer.from(key, 'latin1').toString('hex') }) as const

  it('reads a page of pairs across regions and gaps', async () => {
    const { cluster, keyspace } = withRegions()
    for (const key of ['w-b', 'w-c', 'w-n', 'w-o']) cluster.pairs.set(key, bytes(`value of ${key}`))
    const first = await keyspace.page({ ...OPEN, limit: 3 })
    expect(first.pairs.map(({ key }) => text(key.bytes))).toEqual(['w-b', 'w-c', 'w-n'])
    expect(text(first.nextKey)).toBe('w-o')
    const second = await keyspace.page({ ...OPEN, from: first.nextKey ?? NONE, limit: 3 })
    expect(second.pairs.map(({ value }) => text(value))).toEqual(['value of w-o'])
    expect(second.nextKey).toBeUndefined()
  })

  it('reports whether there are pairs after a full page', async () => {
    const { cluster, keyspace } = withRegions()
    for (const key of ['w-b', 'w-c']) cluster.pairs.set(key, bytes('x'))
    expect((await keyspace.page({ ...OPEN, limit: 2 })).nextKey).toBeUndefined()
    expect(text((await keyspace.page({ ...OPEN, limit: 1 })).nextKey)).toBe('w-c')
  })

  it('reads only pairs within the range of a page', async () => {
    const { cluster, keyspace } = withRegions()
    for (const key of ['w-b', 'w-c', 'w-d', 'w-n']) cluster.pairs.set(key, bytes('x'))
    const range = { rangeStart: bytes('w-c'), rangeEnd: bytes('w-n') }
    const page = await keyspace.page({ from: bytes('w'), ...range, limit: 10 })
    expect(page.pairs.map(({ key }) => text(key.bytes))).toEqual(['w-c', 'w-d'])
    expect((await keyspace.page({ from: bytes('w-x'), ...range, limit: 10 })).pairs).toEqual([])
  })

  it('returns an empty page for a cluster without regions', async () => {
    expect(await setUp().keyspace.page({ ...OPEN, limit: 10 })).toMatchObject({ pairs: [], nextKey: undefined })
  })

  it('shortens long values, and ends a page before it gets too large', async () => {
    const { cluster, keyspace } = withRegions()
    const long = new Uint8Array(VALUE_PREVIEW_BYTES + 1).fill(7)
    const keys = Array.from({ length: 400 }, (_, index) => `w-b${String(index).padStart(4, '0')}`)
    for (const key of keys) cluster.pairs.set(key, long)
    const { pairs, nextKey } = await keyspace.page({ ...OPEN, limit: 1_000 })
    expect(pairs[0]).toMatchObject({
      value: long.subarray(1),
      valueBytes: VALUE_PREVIEW_BYTES + 1,
      checksum: crc32c(long),
    })
    expect(pairs.length).toBeLessThanOrEqual(256)
    expect(pairs.length).toBeGreaterThan(200)
    expect(text(nextKey)).toBe(keys[pairs.length])
  })

  it('shows the readable pairs of a page, and throws for the next page', async () => {
    const { cluster, keyspace } = withRegions()
    for (const key of ['w-b', 'w-n']) cluster.pairs.set(key, bytes('x'))
    const refuse = () => cluster.stores[1]?.failures.push({ error: dingoError(Errno.EINTERNAL, 'The disk is broken.') })
    refuse()
    const page = await keyspace.page({ ...OPEN, limit: 10 })
    expect(page.pairs.map(({ key }) => text(key.bytes))).toEqual(['w-b'])
    refuse()
    const next = keyspace.page({ ...OPEN, from: page.nextKey ?? NONE, limit: 10 })
    await expect(next).rejects.toMatchObject({ code: 'DINGODB_ERROR', message: expect.stringContaining('disk') })
  })

  it('reads back what was written, and compares and sets values', async () => {
    const { keyspace } = withRegions()
    const key = raw('w-b')
    await keyspace.put(key, bytes('one'), undefined)
    expect(await keyspace.value(key)).toMatchObject({ value: bytes('one'), regionId: 1 })
    expect(await keyspace.compareAndSet(key, bytes('other'), bytes('two'))).toMatchObject({ isSet: false })
    expect(await keyspace.compareAndSet(key, bytes('one'), bytes('two'))).toMatchObject({ isSet: true })
    expect(await keyspace.compareAndSet(raw('w-c'), undefined, bytes('new'))).toMatchObject({ isSet: true })
    await keyspace.delete(key)
    expect(await keyspace.value(key)).toMatchObject({ value: undefined, regionId: 1 })
  })

  it.each([
    ['', 'a'],
    ['a', ''],
  ])('compares %j before it writes %j, which compare-and-set cannot', async (old, next) => {
    const { cluster, keyspace } = withRegions()
    cluster.pairs.set('w-b', bytes(old))
    expect(await keyspace.compareAndSet(raw('w-b'), bytes('other'), bytes(next))).toMatchObject({ isSet: false })
    expect(await keyspace.compareAndSet(raw('w-b'), bytes(old), bytes(next))).toMatchObject({ isSet: true })
    expect(text(cluster.pairs.get('w-b'))).toBe(next)
  })

  it('does not replace a value whose expiry it could not read just now', async () => {
    const { cluster, keyspace } = withRegions()
    cluster.pairs.set('w-b', bytes('old'))
    const versions = vi.spyOn(KvClient.prototype, 'versions')
    onTestFinished(() => versions.mockRestore())
    versions.mockRejectedValue(new SandboxError('CLIENT_TIMED_OUT', 'There was no leader.'))
    await expect(keyspace.compareAndSet(raw('w-b'), bytes('old'), bytes('new'))).rejects.toThrow('no leader')
    expect(text(cluster.pairs.get('w-b'))).toBe('old')
  })

  it('reads the largest values completely', async () => {
    const { cluster, keyspace } = withRegions()
    cluster.pairs.set('w-b', new Uint8Array(60 * 1024 * 1024))
    expect((await keyspace.value(raw('w-b'))).value?.length).toBe(60 * 1024 * 1024)
  })
})

describe('undoing a deletion', () => {
  const key = { kind: 'raw', hex: '772d62' } as const
  const deletion = { ts: 5n, flag: Flag.DELETE }

  function withVersions(...versions: FakeCluster['versions']) {
    const world = withRegions()
    world.cluster.versions.push(...versions.map((version) => ({ key: bytes('w-b'), ...version })))
    return world
  }

  it('restores a deleted value with its original expiry', async () => {
    const expiresAtMs = new RealClock().wallTimeMs() + 3_600_000
    const old = { ts: 4n, flag: Flag.PUT_WITH_TTL, ttl: BigInt(expiresAtMs), value: bytes('old') }
    const { cluster, keyspace } = withVersions(deletion, old)
    expect(await keyspace.restore(key, 5n)).toMatchObject({ result: 'restored' })
    expect(text(cluster.pairs.get('w-b'))).toBe('old')
    expect(cluster.lastTtlMs).toBeGreaterThan(0n)
    expect(cluster.lastTtlMs).toBeLessThanOrEqual(3_600_000n)
  })

  it('returns a copy of a deleted value only on DingoDB, which cannot list the versions of a key', async () => {
    const { cluster, client, reader, keyspace } = withRegions()
    const ofDingoDb = new ClusterReader({ kind: 'remote', client }, reader.clock)
    cluster.pairs.set('w-b', bytes('old'))
    expect(text((await keyspaceCalls(ofDingoDb).delete(key)).copy)).toBe('old')
    expect(cluster.pairs.size).toBe(0)
    cluster.pairs.set('w-b', bytes('old'))
    expect((await keyspace.delete(key)).copy).toBeUndefined()
  })

  it('restores a deleted value although a replica has not applied the deletion yet', async () => {
    const versions = [4n, 3n].map((ts) => ({ ts, value: bytes(`of ${ts}`) }))
    const { cluster, keyspace } = withVersions(...versions)
    expect(await keyspace.restore(key, 5n)).toMatchObject({ result: 'restored' })
    expect(text(cluster.pairs.get('w-b'))).toBe('of 4')
  })

  it.each([
    ['the key was written since', [{ ts: 6n, value: bytes('new') }, deletion], 'rewritten'],
    ['the old value has expired', [deletion, { ts: 4n, flag: Flag.PUT_WITH_TTL, ttl: 1n }], 'expired'],
  ])('does not restore a deleted value if %s', async (_reason, versions, result) => {
    const { cluster, keyspace } = withVersions(...versions)
    expect(await keyspace.restore(key, 5n)).toMatchObject({ result })
    expect(cluster.pairs.size).toBe(0)
  })

  it('restores no value of another key, which DingoDB returns as well', async () => {
    const { cluster, keyspace } = withVersions(deletion, { key: bytes('w-a'), ts: 4n, value: bytes('of another key') })
    await expect(keyspace.restore(key, 5n)).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
    expect(cluster.pairs.size).toBe(0)
  })

  it('cannot restore a deleted value after the old version was removed', async () => {
    const { keyspace } = withVersions(deletion)
    await expect(keyspace.restore(key, 5n)).rejects.toMatchObject({
      code: 'CLIENT_NOT_FOUND',
      message: expect.stringContaining('already removed it'),
    })
  })
})
