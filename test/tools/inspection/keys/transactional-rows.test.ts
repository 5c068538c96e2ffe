import { beforeEach, expect, it } from 'vitest'
import { keyspaceCalls, type KeyspaceCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { countRegionRows } from '#tools/inspection/keys/count-rows'
import type { KeyInput } from '#tools/inspection/keys/keyspace'

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)

let cluster: TestCluster
let keyspace: KeyspaceCalls
let row: KeyInput

beforeEach(async () => {
  cluster = await TestCluster.start()
  const { client } = cluster
  const { tableId } = await cluster.run(client.tables.create({ name: 'accounts', namespace: 'x' }))
  keyspace = keyspaceCalls(new ClusterReader({ kind: 'local', client }, cluster.env.clock))
  row = { kind: 'table', tableId, text: 'Anna' }
})

const value = async () => {
  const { value: found } = await cluster.run(keyspace.value(row))
  return found && new TextDecoder().decode(found)
}

it('adds, changes, deletes and restores rows in transactions', async () => {
  const replace = async (expected: string | undefined, next: string) => {
    const present = expected === undefined ? undefined : bytes(expected)
    return (await cluster.run(keyspace.compareAndSet(row, present, bytes(next)))).isSet
  }
  expect([await replace(undefined, '1'), await replace(undefined, '2'), await replace('1', '3')]).toEqual([
    true,
    false,
    true,
  ])
  await cluster.run(keyspace.put(row, bytes('4'), undefined))
  const { timestamp } = await cluster.run(keyspace.delete(row))
  expect(await value()).toBeUndefined()
  expect((await cluster.run(keyspace.restore(row, timestamp))).result).toBe('restored')
  expect(await value()).toBe('4')
  expect((await cluster.run(keyspace.restore(row, timestamp))).result).toBe('rewritten')
})

it.each(['x', 'r'] as const)(
  'deletes a row in the namespace %s only if it has the expected value',
  async (namespace) => {
    const { tableId } = await cluster.run(cluster.client.tables.create({ name: 'notes', namespace }))
    const key = { kind: 'table', tableId, text: 'ada' } as const
    await cluster.run(keyspace.put(key, bytes('1'), undefined))
    for (const [expected, left] of [
      ['2', bytes('1')],
      ['1', undefined],
    ] as const) {
      await cluster.run(keyspace.compareAndSet(key, bytes(expected), undefined))
      const { value: found } = await cluster.run(keyspace.value(key))
      expect(found && Uint8Array.from(found)).toEqual(left)
    }
  },
)

it('counts a new row before its store has reported it, but not in a region whose range has changed', async () => {
  await cluster.run(keyspace.put(row, bytes('4'), undefined))
  const {
    regionId,
    leaderStoreId: storeId = 0,
    startKey,
    endKey,
  } = (await cluster.run(keyspace.line())).segments.at(-1)!
  const reader = new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock)
  const count = (start: Uint8Array) =>
    cluster.run(countRegionRows(reader, [{ regionId, storeId, start, end: endKey.bytes }]))
  expect([...(await count(startKey.bytes))]).toEqual([[regionId, 1]])
  expect([...(await count(bytes('a')))]).toEqual([])
})

it('restores a long value, and refuses one that expires', async () => {
  const long = 'long '.repeat(1_000)
  await cluster.run(keyspace.put(row, bytes(long), undefined))
  const { timestamp } = await cluster.run(keyspace.delete(row))
  await cluster.run(keyspace.restore(row, timestamp))
  expect(await value()).toBe(long)
  await expect(cluster.run(keyspace.put(row, bytes('5'), 1_000))).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

it('finds rows by the beginning of their key', async () => {
  await cluster.run(keyspace.put(row, bytes('100'), undefined))
  expect(await cluster.run(keyspace.find(undefined, 'An'))).toMatchObject([{ text: 'accounts/Anna' }])
})
