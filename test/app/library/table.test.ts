import { describe, expect, it } from 'vitest'
import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { libraryClientOf } from '#test/app/library/library-client-of'
import { RemoteWorld } from '#test/app/session/connections/remote-world'

/** Opens a client of a simulated cluster. The answers to the methods in `lost` do not arrive. */
function clientOf(world: RemoteWorld, { readOnly = false, lost = [] as string[] } = {}) {
  const { coordinators } = world.host.addresses()
  const channels = wrapChannels(world.simulated.createChannels(), (channel) => async (method, request, options) => {
    const answer = await channel.unary(method, request, options)
    if (lost.includes(method.name)) throw new SandboxError('RPC_UNAVAILABLE', 'The answer was lost.')
    return answer
  })
  const client = new ClusterClient({ ...world.env, channels, readOnly, coordinators })
  return { inner: client, client: libraryClientOf(world.env, client) }
}

/** Returns a test that runs `work` in a new simulated cluster. */
const inCluster = (work: (world: RemoteWorld) => Promise<void>) => async () => {
  const world = await RemoteWorld.start({ coordinators: 1, stores: 3 })
  await world.run(work(world))
}

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = []
  for await (const item of items) list.push(item)
  return list
}

const texts = (values: ReadonlyArray<Uint8Array | undefined>) => values.map((value) => value && String(value))
const invalid = { code: 'INVALID_ARGUMENT' }

describe.each([false, true])('a table with transactional: %s', (transactional) => {
  it(
    'lets one of several conditional writes win, and reads and writes many keys in several regions',
    inCluster(async (world) => {
      const table = await clientOf(world).client.createTable('t', { transactional, splitAt: ['m'] })
      const winners = async (write: (value: string) => Promise<boolean>) =>
        (await Promise.all(['1', '2', '3'].map(write))).filter(Boolean).length
      expect(await winners((value) => table.putIfAbsent('a', value))).toBe(1)
      const first = await table.get('a')
      expect(await winners((value) => table.compareAndSet('a', first, `new ${value}`))).toBe(1)
      expect(await winners((value) => table.compareAndSet('b', undefined, value))).toBe(1)
      expect(await table.compareAndSet('none', 'old', 'new')).toBe(false)
      expect(await table.compareAndSet('b', await table.get('b'), null)).toBe(true)
      await table.putMany([
        ['z', '1'],
        ['a', '2'],
        ['z', '3'],
      ])
      expect(texts(await table.getMany(['z', 'b', 'a', 'z']))).toEqual(['3', undefined, '2', '3'])
      expect([await table.putMany(new Map()), await table.getMany([])]).toEqual([undefined, []])
      const wrong = [
        () => table.compareAndSet('a', '2', ''),
        () => table.compareAndSet('a', '2', undefined as never),
        () => table.compareAndSet('a', undefined, null),
        () => table.putMany(['ab'] as never),
        () => table.getMany('ab'),
        () => table.putRow({ key: 'a' }),
      ]
      for (const call of wrong) await expect(call()).rejects.toMatchObject(invalid)

      const readable = await clientOf(world, { readOnly: true }).client.table('t')
      expect(texts(await readable.getMany(['a', 'z']))).toEqual(['2', '3'])
      const changes = [
        () => readable.putIfAbsent('a', '1'),
        () => readable.compareAndSet('a', 'x', 'y'),
        () => readable.putMany([['a', '1']]),
      ]
      for (const change of changes) await expect(change()).rejects.toMatchObject({ code: 'CLIENT_READ_ONLY' })
    }),
  )

  it(
    'reads and writes typed rows',
    inCluster(async (world) => {
      const { client } = clientOf(world)
      const columns = { city: 'VARCHAR', id: 'BIGINT', born: 'DATE', scores: 'INTEGER ARRAY' }
      const table = await client.createTable('t', { transactional, columns, key: ['city', 'id'], splitAt: ['m'] })
      const ada = { city: 'london', id: 7n, born: '1815-12-10', scores: [1, 2] }
      const bob = { city: 'paris', id: 1n, born: null, scores: null }
      await table.putRows([ada, { CITY: 'paris', id: 1 }])
      expect([await table.putRowIfAbsent(bob), await table.getRow(['london', 7])]).toEqual([false, ada])
      expect(
        await table.getRows([
          ['paris', '1'],
          ['paris', 2],
        ]),
      ).toEqual([bob, undefined])
      expect(await all(table.scanRows({ start: 'm' }))).toEqual([bob])
      expect(await all(table.scanRows({ end: ['paris', 1] }))).toEqual([ada])
      for (const row of [
        { ...ada, name: 'x' },
        { ...ada, id: 0.5 },
        { ...ada, born: new Date() },
        { city: 'rome' },
        null,
      ])
        await expect(table.putRow(row as never)).rejects.toMatchObject(invalid)
      await expect(table.getRow('london')).rejects.toMatchObject(invalid)
      await expect(table.putRows([ada, { city: 'rome' }])).rejects.toMatchObject({ ...invalid, details: { index: 1 } })
      await table.split(['london', 9])
      expect(await table.regions()).toHaveLength(3)
      expect(await table.leaderOf(['london', 7])).toBe((await table.regions())[0]?.leader)
      expect(await table.deleteRow(['paris', 1])).toBe(true)
      if (!transactional) return
      const seen = await client.transaction(async (transaction) => {
        await transaction.putRow(table, { ...(await transaction.getRow(table, ['london', 7])), id: 8 })
        await transaction.deleteRow(table, ['london', 7])
        return all(transaction.scanRows(table))
      })
      expect(seen).toEqual([{ ...ada, id: 8n }])
    }),
  )

  it(
    'identifies the version of a write whose answer is lost',
    inCluster(async (world) => {
      const { client, inner } = clientOf(world, { lost: ['KvPutIfAbsent', 'TxnPrewrite'] })
      const table = await client.createTable('t', { transactional })
      const { code, details } = (await table.putIfAbsent('a', '1').catch((thrown: unknown) => thrown)) as SandboxError
      expect({ code, details }).toMatchObject({ code: 'CLIENT_OUTCOME_UNKNOWN', details: { table: 't', value: '31' } })
      const key = hexToBytes(details['key'] as string)!
      if (transactional) {
        const { writes } = await inner.transactionalReads.versions(key)
        expect(writes.map(({ info }) => String(info.startTs))).toEqual([details['startTs']])
      } else expect(await inner.kv.versions(key, 2)).toMatchObject([{ value: { 0: 0x31 } }])
    }),
  )
})

it(
  'gives a TIMESTAMP its offset, so that Date reads it in every time zone',
  inCluster(async (world) => {
    const columns = { id: 'INTEGER', at: 'TIMESTAMP' }
    const table = await clientOf(world).client.createTable<{ id: number; at: string }>('t', { columns })
    await table.putRow({ id: 1, at: '2024-08-15 12:34:56+08:00' })
    expect(await table.getRow(1)).toEqual({ id: 1, at: '2024-08-15 04:34:56+00:00' })
  }),
)
