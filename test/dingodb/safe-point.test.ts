import { describe, expect, it } from 'vitest'
import { guardRequest } from '#database/rpc/request-guard'
import { Errno } from '#proto/dingodb/error_pb'
import { IsolationLevel, StoreService } from '#proto/dingodb/store_pb'
import { allOf, clusterToChange } from './cluster-to-change'

const ROWS = 'key,value\r\na,1\r\nb,2\r\nc,3\r\n'
const MINUTE = 60_000n << 18n

/** The transactional table T has the rows a, b and c in one region. */
async function setUp(moment: 'end' | 'killed' = 'end') {
  const { clock, cluster, run } = await clusterToChange(moment, { release: 'main-2026-09' })
  await run('table create T --namespace x')
  await run('table import T -', { input: ROWS })
  cluster.effects.maxAccessTs = 0n
  const region = cluster.region(70_002)
  return { clock, cluster, collection: cluster.garbageCollection, region, run }
}

describe('a DingoDB that refuses reads at its safe point', () => {
  it('is read by every command', async () => {
    const { run } = await setUp('killed')
    expect((await run('get b --table T')).stdout).toBe('2\n')
    expect(await run('scan --table T --count')).toMatchObject({ status: 0, stdout: '3\n' })
    expect(await run('table export T')).toMatchObject({ status: 0, stdout: ROWS, stderr: '' })
    expect((await run('table import T - --check --replace', { input: ROWS })).status).toBe(0)
    expect((await run('table show SHOP.ORDERS')).status).toBe(0)
    expect((await run('region split --middle 70002')).status).toBe(0)
  })

  it('is read without coordinators, and past the locks of abandoned transactions', async () => {
    const { clock, cluster, collection, run } = await setUp('killed')
    const everything = { start: Uint8Array.of(0x74), end: Uint8Array.of(0x75) }
    const readAll = () =>
      clock.finish(
        allOf(
          cluster.client({ readOnly: true }).transactionalReads.scan(everything, { onIndexRegion: () => undefined }),
        ),
      )
    const rows = await readAll()
    collection.safePoint = 0n
    expect(rows).toEqual(await readAll())
    collection.safePoint = undefined
    for (const node of cluster.coordinators) await cluster.stop(node)
    const outcome = await run(`scan --region 70002 --keys --node ${cluster.store(20_001).address}`)
    expect([outcome.status, outcome.stdout.trim().split('\n').length]).toEqual([0, 3])
  })

  it("delays no transaction, although another tenant's safe point is in the future", async () => {
    const { clock, cluster, collection, region, run } = await setUp()
    const other = cluster.region(1_055)
    other.tenantId = 7
    collection.tenantSafePoints.set(7, cluster.timestamp() + 60n * MINUTE)
    const reads = cluster.client({ readOnly: true }).transactionalReads
    await clock.finish(reads.scan(other.range).next())
    cluster.effects.maxAccessTs = 0n
    expect(await clock.finish(allOf(reads.scan(region.range)))).toHaveLength(3)
    expect(cluster.effects.maxAccessTs).toBe(collection.safePointOf() + 1n)
    expect(await run('table export T')).toMatchObject({ status: 0, stdout: ROWS })
  })

  it('is read while its safe point advances, but not at any later timestamp', async () => {
    const { clock, cluster, collection, region } = await setUp()
    const client = cluster.client({ readOnly: true })
    const readAll = async () => {
      let count = 0
      for await (const page of client.transactionalReads.scanPages(region.range, { pageSize: 1 })) {
        count += page.length
        collection.safePoint = collection.safePointOf() + MINUTE
      }
      return count
    }
    expect(await clock.finish(readAll())).toBe(3)
    const context = { regionId: 70_002n, isolationLevel: IsolationLevel.ReadCommitted }
    const known = { safePoints: new Map([[70_002, 10n]]) }
    const isAllowed = (startTs: bigint) =>
      guardRequest(`${StoreService.typeName}.TxnGet`, { context, startTs }, known).isAllowed
    expect([11n, 12n].map(isAllowed)).toEqual([true, false])
  })

  it('fails a snapshot that the safe point has passed, and says so', async () => {
    const { cluster, collection, run } = await setUp()
    collection.safePoint = cluster.timestamp() + MINUTE
    const { status, stderr } = await run('table export T')
    expect(stderr).toContain('The safe point of garbage collection has passed')
    expect(status).toBe(1)
  })

  it('passes on a refusal that names no safe point', async () => {
    const { clock, cluster, region } = await setUp()
    const error = { errcode: Errno.ETXN_LT_GC_SAFE_POINT, errmsg: 'Too old.' }
    cluster.store(region.leaderStoreId).answers['TxnScan'] = () => ({ error })
    const read = cluster.client().transactionalReads.scan(region.range).next()
    await expect(clock.finish(read)).rejects.toMatchObject({ details: { errno: error.errcode } })
  })
})
