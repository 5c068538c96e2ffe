import assert from 'node:assert/strict'
import { keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { pluralize } from '#base/strings/pluralize'
import { addressOf, type DefinedTable } from '#database/client/cluster-client'
import { storeIdsOf } from '#database/model/region'
import { bankCheck } from './bank'
import type { CheckedCluster } from './checked-cluster'
import type { Check } from './reading-checks'
import { transactionChecks } from './transaction-checks'

/** Of all tables that the suite creates. */
export const TABLE_PREFIX = 'DINGO_SANDBOX_CHECK_'

const LARGE_ROW_BYTES = 3_000_000
const LARGE_ROW_READS = 10
/** DingoDB refuses an unforced transfer for 6 s after a request, and counts whole seconds. */
const IDLE_BEFORE_TRANSFER_MS = 8_000
const ROWS = ['a', 'b', 'c', 'm', 'x', 'y', 'z']

const encode = (text: string): Uint8Array => new TextEncoder().encode(text)

/**
 * They use three tables of their own, which the first check creates.
 *
 * @param run makes the names of the tables unique
 * @param bankMs how long the bank runs
 */
export function changingChecks(
  run: string,
  bankMs: number,
): { readonly changes: readonly Check[]; readonly drop: Check } {
  const rows = `${TABLE_PREFIX}${run}`
  const accounts = `${rows}_TXN`
  const bank = `${rows}_BANK`
  const names = [rows, accounts, bank]
  let runningNodes: readonly string[] = []

  const tableOf = (cluster: CheckedCluster, name = rows): Promise<DefinedTable> =>
    cluster.client.tables.get(name, { signal: cluster.signal })
  const regionsOf = async (cluster: CheckedCluster) =>
    cluster.client.tables.regions(await tableOf(cluster), { signal: cluster.signal })
  /** The rows are all there. */
  const expectRows = async (cluster: CheckedCluster): Promise<void> => {
    const { stdout, stderr } = await cluster.run(['scan', '--table', rows])
    const expected = ROWS.map((row) => `${row}\tvalue of ${row}\n`).join('')
    assert.equal(stdout, expected, `The rows are not the same. ${stderr}`)
  }
  const firstRegionId = async (cluster: CheckedCluster): Promise<number> => {
    const key = cluster.client.tables.keys(await tableOf(cluster)).encode(encode('a'))
    const [region] = await cluster.client.regions.scan({ start: key, end: keyAfter(key) }, { signal: cluster.signal })
    return region?.id ?? 0
  }
  /** Moves a replica of the table's first region, and reads the rows through the new replica. */
  const moveAndRead = async (cluster: CheckedCluster): Promise<string> => {
    const regionId = await firstRegionId(cluster)
    const { signal, client } = cluster
    const storesOfRegion = async () => storeIdsOf((await client.regions.get(regionId, { signal })).entry)
    const move = (...stores: readonly string[]) => cluster.json('region', 'move', String(regionId), ...stores)
    const [from, ...others] = await storesOfRegion()
    const free = (await client.inspection.stores({ signal })).find(
      ({ id, type, state }) =>
        type === 'NODE_TYPE_STORE' && state === 'STORE_NORMAL' && id !== from && !others.includes(id),
    )
    const to = free?.id ?? others.at(-1)
    if (to === undefined) return 'there is only one store'
    if (free === undefined) await move('--from', String(to))
    await move('--from', String(from), '--to', String(to))
    assert.deepEqual(new Set(await storesOfRegion()), new Set([...others, to]))
    await cluster.json('region', 'transfer', String(regionId), String(to), '--force')
    await expectRows(cluster)
    // A merge needs both regions on the same stores.
    await move('--to', String(from), ...(free === undefined ? [] : ['--from', String(to)]))
    await cluster.json('region', 'compare', String(regionId), '--rows')
    return `from store ${from} to store ${to}, and back`
  }

  const changes: readonly Check[] = [
    {
      promise: 'Tables can be created',
      async run(cluster) {
        runningNodes = [
          ...(await cluster.answering(await cluster.coordinators())),
          ...(await cluster.runningStores()).values(),
        ]
        await cluster.json('table', 'create', rows)
        for (const name of [accounts, bank]) await cluster.json('table', 'create', name, '--namespace', 'x')
        return names.join(', ')
      },
    },
    {
      promise: 'Rows can be written, read, scanned and deleted',
      async run(cluster) {
        const table = ['--table', rows]
        for (const row of [...ROWS, 'deleted']) await cluster.json('put', row, `value of ${row}`, ...table)
        assert.equal((await cluster.run(['get', 'm', ...table])).stdout, 'value of m\n')
        await cluster.json('delete', 'deleted', ...table)
        assert.equal((await cluster.run(['get', 'deleted', ...table])).status, 3, 'A deleted row is still there.')
        await expectRows(cluster)
        return pluralize(ROWS.length, 'row')
      },
    },
    {
      promise: 'Compare-and-set writes only over the expected value',
      async run(cluster) {
        const { kv, tables } = cluster.client
        const { signal } = cluster
        const key = tables.keys(await tableOf(cluster)).encode(encode('counter'))
        assert.equal(await kv.compareAndSet(key, encode('1'), encode('2'), { signal }), false, 'There was no value.')
        assert.equal(await kv.compareAndSet(key, undefined, encode('1'), { signal }), true, 'The key was free.')
        assert.equal(await kv.compareAndSet(key, undefined, encode('2'), { signal }), false, 'The key was taken.')
        assert.equal(await kv.compareAndSet(key, encode('1'), encode('2'), { signal }), true, 'The value was 1.')
        assert.deepEqual(Buffer.from((await kv.get(key, { signal })) ?? []), Buffer.from('2'))
        await kv.delete(key, { signal })
        return 'four attempts'
      },
    },
    {
      promise: 'A large row can be read repeatedly',
      async run(cluster) {
        const { kv, tables } = cluster.client
        const { signal } = cluster
        const key = tables.keys(await tableOf(cluster)).encode(encode('large'))
        const value = new Uint8Array(LARGE_ROW_BYTES).map((_, at) => at % 251)
        await kv.put(key, value, { signal })
        for (let read = 1; read <= LARGE_ROW_READS; read += 1) {
          const found = Buffer.from((await kv.get(key, { signal })) ?? [])
          assert.ok(found.equals(value), `Read ${read} returned another value.`)
        }
        await kv.delete(key, { signal })
        return `${pluralize(LARGE_ROW_BYTES, 'byte')}, ${LARGE_ROW_READS} times`
      },
    },
    {
      promise: 'Transactions write all their rows or none, and their locks are listed',
      async run(cluster) {
        const { transactions, tables } = cluster.client
        const { signal } = cluster
        const keys = tables.keys(await tableOf(cluster, accounts))
        const ada = keys.encode(encode('ada'))
        const ben = keys.encode(encode('ben'))
        const writing = await transactions.begin({ signal })
        await writing.put(ada, encode('70'))
        await writing.put(ben, encode('30'))
        await writing.commit()
        await writing.finished
        const locking = await transactions.begin({ isPessimistic: true, signal })
        try {
          await locking.put(ada, encode('0'))
          const { transactions: holders } = await cluster.json<{
            readonly transactions: ReadonlyArray<{
              readonly locks: ReadonlyArray<{ readonly key: { readonly hex: string } }>
            }>
          }>('lock', 'list', '--table', accounts)
          const locked = holders.flatMap(({ locks }) => locks.map(({ key }) => key.hex))
          assert.deepEqual(locked, [bytesToHex(ada)], 'The locks are not listed.')
        } finally {
          await locking.rollback()
        }
        const script = 'begin\nget ada\nget ben\ncommit\n'
        const { status, stdout, stderr } = await cluster.run(['txn', '--table', accounts], script)
        assert.equal(status, 0, stderr)
        assert.match(stdout, /70[^]*30/, 'The rows of the transaction are missing.')
        return 'two rows, one lock'
      },
    },
    ...transactionChecks(accounts),
    bankCheck(bank, bankMs),
    { promise: 'A replica can be moved to another store, and has its rows there', run: moveAndRead },
    {
      promise: 'A region can be split, and keeps its rows',
      async run(cluster) {
        await cluster.json('region', 'split', 'm', '--table', rows)
        assert.equal((await regionsOf(cluster)).length, 2)
        await expectRows(cluster)
        return 'two regions'
      },
    },
    {
      promise: 'A new replica of a region that a split has created has its rows',
      async run(cluster) {
        // DingoDB cannot copy such a region before its first write.
        await cluster.json('put', 'a', 'value of a', '--table', rows)
        return moveAndRead(cluster)
      },
    },
    {
      promise: 'Another store can lead a region',
      async run(cluster) {
        const [first] = await regionsOf(cluster)
        const regionId = String(first?.id?.entityId)
        const leader = addressOf(first?.leader)
        const follower = (first?.voters ?? []).map(addressOf).find((address) => address !== leader)
        if (follower === undefined) return 'there is only one replica'
        const store = (await cluster.stores()).find(({ serverLocation }) => addressOf(serverLocation) === follower)
        await cluster.client.clock.sleep(IDLE_BEFORE_TRANSFER_MS, cluster.signal)
        await cluster.json('region', 'transfer', regionId, String(store?.id))
        await cluster.until(async () => {
          const { status } = await cluster.client.regions.get(Number(regionId), { signal: cluster.signal })
          return status.lastLeaderId === Number(store?.id) ? undefined : 'The coordinators still name the old leader'
        })
        await expectRows(cluster)
        return `store ${store?.id}`
      },
    },
    {
      promise: 'Two regions can be merged, and keep their rows',
      async run(cluster) {
        const regions = await regionsOf(cluster)
        assert.equal(regions.length, 2, 'The table does not have two regions.')
        await cluster.json('region', 'merge', ...regions.map(({ id }) => String(id?.entityId)))
        await cluster.until(async () => {
          return (await regionsOf(cluster)).length === 1 ? undefined : 'The table still has two regions'
        })
        await expectRows(cluster)
        return 'one region'
      },
    },
    { promise: 'A new replica of a merged region has its rows', run: moveAndRead },
    {
      promise: 'No change has ended a node',
      async run(cluster) {
        assert.notEqual(runningNodes.length, 0, 'It is not known which nodes were running before the changes.')
        const answering = await cluster.answering(runningNodes)
        const silent = runningNodes.filter((address) => !answering.includes(address))
        assert.deepEqual(silent, [], `These nodes no longer answer: ${silent.join(', ')}.`)
        return pluralize(runningNodes.length, 'node')
      },
    },
  ]
  const drop: Check = {
    promise: 'Tables can be dropped, and their regions go',
    async run(cluster) {
      const ids = (await Promise.all(names.map((name) => tableOf(cluster, name)))).map(({ tableId }) => tableId)
      for (const name of names) await cluster.json('table', 'drop', name)
      await cluster.until(async () => {
        const regions = await cluster.client.regions.list({ signal: cluster.signal })
        const left = regions.filter(({ entry }) => ids.includes(entry.tableId))
        return left.length === 0 ? undefined : `${pluralize(left.length, 'region')} of dropped tables are still there`
      })
      return 'three tables'
    },
  }
  return { changes, drop }
}

/** Drops the tables that a run has left because a check failed or was interrupted. @returns their names */
export async function dropTables(cluster: CheckedCluster, run: string): Promise<readonly string[]> {
  const { tables } = cluster.client
  const left = (await tables.list()).filter(({ name }) => name.startsWith(`${TABLE_PREFIX}${run}`))
  for (const table of left) await tables.drop(table)
  return left.map(({ name }) => name)
}
