import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import { libraryClientOf } from '#test/app/library/library-client-of'
import { TestCluster } from '#test/support/test-cluster'
import type { Client, Table } from '#tools/library-api/library-types'

const COORDINATOR = 22_001
const TIMEOUT_MS = 2_000

/** Each write of the library. Its table has the rows `a` and `z` in two regions. */
const writes: Record<string, (parts: { client: Client; table: Table }) => Promise<unknown>> = {
  put: ({ table }) => table.put('a', 'new'),
  putIfAbsent: ({ table }) => table.putIfAbsent('b', 'new'),
  compareAndSet: ({ table }) => table.compareAndSet('a', 'old', 'new'),
  putMany: ({ table }) => table.putMany(new Map(['a', 'z'].map((key) => [key, 'new']))),
  delete: ({ table }) => table.delete('a'),
  transaction: ({ client, table }) =>
    client.transaction(async (transaction) => {
      for (const key of ['a', 'z']) await transaction.put(table, key, `${await transaction.get(table, key)}!`)
    }),
  split: ({ table }) => table.split('c'),
  drop: ({ table }) => table.drop(),
  createTable: ({ client, table }) => client.createTable(`${table.name}2`),
}

it.each([false, true])(
  'says of each write that fails without coordinators whether it may have happened (transactional: %s)',
  async (transactional) => {
    const cluster = await TestCluster.start()
    const { host, simulated, env } = cluster
    const { clock } = cluster.client
    const { coordinators } = host.addresses()
    const connect = () =>
      libraryClientOf(
        env,
        new ClusterClient({
          ...env,
          channels: simulated.createChannels(),
          coordinators,
          readOnly: false,
          timeoutMs: TIMEOUT_MS,
        }),
      )
    const stateOf = async (name: string) => {
      const client = libraryClientOf(env, cluster.client)
      const names = (await client.tables()).filter((each) => each.startsWith(name))
      const table = names.includes(name) ? await client.table(name) : undefined
      return [names, String(await table?.getMany(['a', 'b', 'z'])), (await table?.regions())?.length]
    }
    const random = new SeededRandom(String(transactional))
    const codes = new Set()
    for (const [method, write] of Object.entries(writes)) {
      if (method === 'transaction' && !transactional) continue
      const name = `${method}_`
      const created = await cluster.run(connect().createTable(name, { transactional, splitAt: ['m'] }))
      for (const isDuringWrite of [false, true]) {
        await cluster.run(created.putMany(new Map(['a', 'z'].map((key) => [key, 'old']))))
        const before = await cluster.run(stateOf(name))
        const client = connect()
        const table = await cluster.run(client.table(name))
        // The client then knows one region, or both.
        await cluster.run(table.getMany(isDuringWrite ? ['a', 'z'] : ['a']))
        const outage = clock.sleep(isDuringWrite ? random.integer(1, 10) : 0).then(() => host.killNode(COORDINATOR))
        if (!isDuringWrite) await cluster.run(outage)
        const error = await cluster.run(
          write({ client, table }).then(
            () => undefined,
            (thrown: SandboxError) => thrown,
          ),
        )
        await cluster.run(outage.then(() => host.startNode(COORDINATOR)).then(() => clock.sleep(6_000)))
        const after = await cluster.run(stateOf(name))
        codes.add(error?.code)
        const situation = `${method}, ${isDuringWrite ? 'during' : 'after'} the kill: ${error?.message}`
        if (error === undefined) expect.soft(after, situation).not.toEqual(before)
        else if (error.code === 'CLIENT_TIMED_OUT') expect.soft(after, situation).toEqual(before)
        else expect.soft(error.code, situation).toBe('CLIENT_OUTCOME_UNKNOWN')
        if (String(after) !== String(before)) break
      }
    }
    expect([...codes]).toEqual(expect.arrayContaining(['CLIENT_TIMED_OUT', 'CLIENT_OUTCOME_UNKNOWN']))
  },
)

it('does not say that nothing was written if only one region of a putMany has no leader', async () => {
  const cluster = await TestCluster.start()
  const table = await cluster.run(
    libraryClientOf(cluster.env, cluster.client).createTable('t', { splitAt: ['m'], replicas: 1 }),
  )
  const { id, stores } = (await cluster.run(table.regions()))[1]!
  await cluster.run(table.move(id, { from: stores[0], to: 'S2' }))
  await cluster.run(cluster.host.killNode(20_002))
  const writing = table.putMany(new Map(['a', 'z'].map((key) => [key, 'new'])))
  await expect(cluster.run(writing)).rejects.toMatchObject({ code: 'CLIENT_OUTCOME_UNKNOWN' })
  expect(String(await cluster.run(table.get('a')))).toBe('new')
})
