import { beforeEach, describe, expect, it } from 'vitest'
import type { Transaction } from '#database/client/transactions/transaction'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readSelectedLocks } from '#tools/inspection/transactions/locks'

/** A key has a namespace byte and an id of at least seven bytes. */
const key = (name: string): Uint8Array => new TextEncoder().encode(`taccount${name}`)
const value = new TextEncoder().encode('1')

let cluster: TestCluster
let reader: ClusterReader
beforeEach(async () => {
  cluster = await TestCluster.start()
  const { regions } = cluster.client
  await cluster.run(regions.create({ name: 'one', range: { start: key('A'), end: key('M') } }))
  await cluster.run(regions.create({ name: 'two', range: { start: key('M'), end: key('z') } }))
  reader = new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock)
})

const begin = () => cluster.run(cluster.client.transactions.begin({ isPessimistic: true, timeoutMs: 5_000 }))

/** Who waits for whom: the start of the holder, that of the transaction that waits, and the end of the key. */
async function waits() {
  const { holders } = await readSelectedLocks(reader, { tableId: undefined, regionId: undefined, limit: 100 })
  return holders.flatMap(({ startTs: holder, waiters }) =>
    (waiters ?? []).map(({ startTs, key: row, isDeadlock }) => ({
      holder,
      startTs,
      isDeadlock,
      row: new TextDecoder().decode(row.bytes.subarray(8)),
    })),
  )
}
const untilWaits = (count: number) => cluster.until(async () => (await waits()).length === count)

describe('transactions that wait for a lock', () => {
  it('are listed with its holder until it commits', async () => {
    const first = await begin()
    const second = await begin()
    await cluster.run(first.put(key('Anna'), value))
    const waiting = second.lock(key('Anna'))
    await untilWaits(1)
    expect(await cluster.run(waits())).toEqual([
      { holder: first.startTs, startTs: second.startTs, row: 'Anna', isDeadlock: false },
    ])
    await cluster.run(first.commit())
    expect(await cluster.run(waits())).toEqual([])
    await cluster.run(waiting)
  })

  it('are marked in a deadlock, which ends when one of them reaches its time limit', async () => {
    const first = await begin()
    const second = await begin()
    const third = await begin()
    await cluster.run(first.put(key('Anna'), value))
    await cluster.run(second.put(key('Zoe'), value))
    const attempt = async (transaction: Transaction, name: string) => {
      await transaction.lock(key(name)).catch(() => transaction.rollback())
    }
    const attempts = [attempt(first, 'Zoe'), attempt(third, 'Anna')]
    await untilWaits(2)
    attempts.push(attempt(second, 'Anna'))
    await untilWaits(3)
    const expected = [
      { holder: first.startTs, startTs: third.startTs, row: 'Anna', isDeadlock: false },
      { holder: first.startTs, startTs: second.startTs, row: 'Anna', isDeadlock: true },
      { holder: second.startTs, startTs: first.startTs, row: 'Zoe', isDeadlock: true },
    ]
    expect(await cluster.run(waits())).toEqual(expected)
    await cluster.run(Promise.all(attempts))
    expect(await cluster.run(waits())).not.toContainEqual(expect.objectContaining({ isDeadlock: true }))
  })

  it('are forgotten soon after their client has given up', async () => {
    const first = await begin()
    const second = await begin()
    await cluster.run(first.put(key('Anna'), value))
    const givesUp = second.lock(key('Anna')).catch(() => undefined)
    await untilWaits(1)
    await cluster.run(givesUp)
    await untilWaits(0)
  })
})
