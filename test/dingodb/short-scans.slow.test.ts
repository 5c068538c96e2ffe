import { setImmediate } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { VectorTables } from '#app/session/vector-tables'
import { noBytes } from '#base/bytes/bytes'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { english } from '#locales/app/text'
import { RaftNodeState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { keyspaceCalls, openCluster, procedures } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { CommandLine } from '../app/cli/support'
import { FakeDingoDB } from '../support/fake-dingodb/fake-dingodb'
import type { Release } from '../support/fake-dingodb/releases'
import { clusterToChange } from './cluster-to-change'

const ROWS = 'key,value\r\na,1\r\nb,2\r\nx,3\r\ny,4\r\nz,5\r\n'
const EXPORT = 'table export T --output t.csv'
const COUNT = 'scan --table T --count'

/** The table T has the rows a and b in region 90001, and x, y and z in region 70002. */
async function setUp(namespace = 'r', release?: Release) {
  const { clock, cluster, run: prepare } = await clusterToChange('end', release && { release })
  await prepare(`table create T --namespace ${namespace}`)
  await prepare('table import T -', { input: ROWS })
  await prepare('region split m --table T')
  const region = cluster.region(70_002)
  const followerId = region.storeIds.find((id) => id !== region.leaderStoreId)!
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  async function run(command: string) {
    let hasEnded = false
    const outcome = line.run(...command.split(' ')).finally(() => (hasEnded = true))
    // Saving waits for real gzip, and the cluster's heartbeats are simulated meanwhile. So the steps must be short.
    while (!(await clock.runUntil(() => hasEnded, { timeMs: 1_000 }))) await setImmediate()
    return outcome
  }
  const client = cluster.client({ readOnly: true })
  const reader = new ClusterReader({ kind: 'local', client }, clock)
  const keyspace = keyspaceCalls(reader)
  return {
    clock,
    cluster,
    reader,
    region,
    followerId,
    run,
    file: () => new TextDecoder().decode(line.files.get('t.csv')),
    countCalls: () => cluster.stores.flatMap(({ calls }) => calls).filter((call) => call.includes('Debug')).length,
    exportInWindow: (skipsComparison = false) =>
      clock.finish(keyspace.exportRows(region.tableId, 'csv', undefined, [], { skipsComparison })),
    /** Reads region 70002 as Data does, and returns each page until one fails. */
    async *pages(limit: number) {
      const { start: rangeStart, end: rangeEnd } = region.range
      let rowsBefore = 0
      for (let from: Uint8Array | undefined = noBytes; from !== undefined;) {
        const page: Awaited<ReturnType<typeof keyspace.page>> = await clock.finish(
          keyspace.page({ from, rangeStart, rangeEnd, limit, rowsBefore }),
        )
        yield page
        rowsBefore += page.pairs.length
        from = page.nextKey
      }
    },
    damage(storeId = region.leaderStoreId) {
      cluster.store(storeId).damagedKey = Uint8Array.of(...region.range.start.subarray(0, -1), ...Buffer.from('y'))
    },
  }
}

describe.each(['r', 'x'])('a table of DingoDB in the namespace %s', (namespace) => {
  it('is exported and counted if its replicas agree', async () => {
    const { run, exportInWindow } = await setUp(namespace)
    const { status, stdout } = await run(`${EXPORT} --json`)
    expect([status, JSON.parse(stdout)]).toMatchObject([0, { rows: 5, replicas: 'equal' }])
    expect(await run(COUNT)).toMatchObject({ status: 0, stdout: '5\n' })
    expect(await exportInWindow()).toMatchObject({ rows: 5, check: { outcome: 'equal' } })
  })

  it('says what DingoDB does not guarantee', async () => {
    const { run, exportInWindow, pages } = await setUp(namespace, '4.0.0')
    const isRaw = namespace === 'r'
    const note = isRaw ? /^These stores have no snapshots.*$/ : /^This DingoDB can collect the old version.*$/
    for (const command of [COUNT, `${COUNT} --no-compare`, 'scan --table T', 'scan --table T --limit 1'])
      expect((await run(command)).stderr, command).toMatch(note)
    expect(JSON.parse((await run(`${EXPORT} --json`)).stdout)).toMatchObject({ isSnapshot: false })
    expect((await exportInWindow()).check?.isSnapshot).toBe(false)
    expect((await pages(10).next()).value?.check?.isSnapshot).toBe(isRaw ? false : undefined)
  })

  it('fails a list of rows that a damaged block has ended, after the rows before it', async () => {
    const { run, damage, region } = await setUp(namespace)
    if (namespace === 'r') region.reportedRows = 3
    damage()
    for (const command of ['scan --table T', 'scan --table T --keys', 'scan --region 70002']) {
      const { status, stdout, stderr } = await run(command)
      expect(stdout, command).toMatch(/^x\b/m)
      expect(stderr, command).toContain(`Store ${region.leaderStoreId} lacks rows`)
      expect(status).toBe(1)
    }
    expect(await run('scan --table T --no-compare')).toMatchObject({ status: 0 })
  })

  it('is neither exported nor counted if a damaged block ends the scan, and an older file stays', async () => {
    const { run, damage, file, region, exportInWindow } = await setUp(namespace)
    await run(EXPORT)
    damage()
    for (const command of [EXPORT, COUNT, `${COUNT} --limit 4`, 'scan --region 70002 --count']) {
      const outcome = await run(command)
      expect(outcome).toMatchObject({ status: 1, stdout: '' })
      expect(outcome.stderr).toMatch(new RegExp(`region 70002.*Store ${region.leaderStoreId} lacks rows`, 's'))
    }
    expect(file()).toBe(ROWS)
    expect(await run('table export T')).toMatchObject({ status: 1 })
    await expect(exportInWindow()).rejects.toMatchObject({ code: 'CLIENT_INCOMPLETE_READ' })
  })
})

describe('a list of rows from DingoDB', () => {
  it.each([1, 10])('never ends on Data at a damaged block, with %i rows on a page', async (limit) => {
    const { damage, region, pages } = await setUp()
    region.reportedRows = 3
    damage()
    const listing = pages(limit)
    expect((await listing.next()).value?.pairs).toHaveLength(1)
    await expect(listing.next()).rejects.toMatchObject({ details: { reason: 'replicasDiffer' } })
  })

  it('fails a filter on Data that ends at a damaged block, although it has read rows after its last match', async () => {
    const { clock, damage, reader, region, run } = await setUp()
    await run('put x1 9 --table T')
    region.reportedRows = 4
    damage()
    const { tableId, range } = region
    const request = { tableId, where: 'value <= "5"', from: noBytes, rangeStart: range.start, rangeEnd: range.end }
    const page = procedures(openCluster(reader)).keyspace.filteredPage({ ...request, limit: 10, rowsBefore: 0 })
    await expect(clock.finish(page)).rejects.toMatchObject({ details: { reason: 'replicasDiffer' } })
  })

  it('asks one follower at the end of a region, and none if a row follows or the list has reached its limit', async () => {
    const { cluster, run, region, pages, countCalls } = await setUp()
    region.reportedRows = 3
    cluster.region(90_001).reportedRows = 2
    const callsBefore = countCalls()
    for (const command of ['scan x y --table T', 'scan --table T --limit 1'])
      expect(await run(command)).toMatchObject({ status: 0 })
    expect(countCalls()).toBe(callsBefore)
    for await (const { pairs } of pages(1)) expect(pairs).toHaveLength(1)
    expect(await run('scan y --table T')).toMatchObject({ status: 0 })
    expect(countCalls()).toBe(callsBefore + 2)
  })

  it('is whole if the report is only old', async () => {
    const { run, region, pages } = await setUp()
    region.reportedRows = 5_000
    expect(await run('scan --table T')).toMatchObject({ status: 0 })
    expect((await pages(10).next()).value).toMatchObject({ nextKey: undefined, check: { doubtfulRegionIds: [] } })
  })

  it('is incomplete if it is short of the report, and no other replica can explain that', async () => {
    const { run, region, pages } = await setUp()
    region.reportedRows = 5_000
    region.storeIds = [region.leaderStoreId]
    const { status, stderr } = await run('scan --table T')
    expect(stderr).toMatch(/region 70002 has returned 3 rows, but its store last reported 5,?000/)
    expect(status).toBe(6)
    expect((await pages(10).next()).value?.check?.doubtfulRegionIds).toEqual([70_002])
  })

  it("has the matches of every region's sample in a saved cluster, and is incomplete", async () => {
    const { run } = await setUp()
    await run('snapshot save s --keys 1')
    const { status, stdout } = await run('scan --table T --keys --where value>"0" --saved s')
    expect([status, stdout]).toEqual([1, 'a\nx\n'])
  })

  it('does not fail for a damaged follower', async () => {
    const { run, damage, followerId } = await setUp('x')
    damage(followerId)
    expect(await run('scan --table T')).toMatchObject({ status: 0 })
  })

  it('releases every scan, also at the end of its rows', async () => {
    const { cluster, run } = await setUp()
    for (const command of [EXPORT, 'scan --table T', 'scan zz --table T']) await run(command)
    expect(cluster.stores.map(({ openScans }) => openScans.size)).toEqual(cluster.stores.map(() => 0))
  })
})

describe('the comparison of replicas after a read from DingoDB', () => {
  it('gives advice that leads to a whole export', async () => {
    const { run, damage, file, region } = await setUp()
    damage()
    // The export itself has just used the region.
    region.isBusy = true
    const [transfer = ''] = /region transfer [^"]+/.exec((await run(EXPORT)).stderr) ?? []
    expect(await run(transfer)).toMatchObject({ status: 0 })
    expect(await run(`${EXPORT} --no-compare`)).toMatchObject({ status: 0 })
    expect(file()).toBe(ROWS)
  })

  it('ends the advised transfer at once if the damaged leader aborts, and leaves no job', async () => {
    const { clock, cluster, run, region, followerId } = await setUp()
    const leader = cluster.store(region.leaderStoreId)
    await clock.finish(cluster.stop(leader))
    const startedMs = clock.monotonicMs()
    const { status, stderr } = await run(`region transfer 70002 ${followerId} --force`)
    expect(stderr).toContain(`store ${leader.id}, which led it, no longer answers`)
    expect(status).not.toBe(0)
    expect(clock.monotonicMs() - startedMs).toBeLessThan(30_000)
    expect(cluster.jobs.filter(({ name, finishTime }) => name === 'TransferLeader' && !finishTime)).toEqual([])
  })

  it('fails for a follower, too, which may have led during the scan', async () => {
    const { run, damage, followerId } = await setUp()
    damage(followerId)
    expect(await run(EXPORT)).toMatchObject({ status: 1 })
  })

  it('does not run with --no-compare, or for a count that has reached its limit', async () => {
    const { run, damage, countCalls, exportInWindow } = await setUp()
    damage()
    const callsBefore = countCalls()
    expect(await run(`${EXPORT} --no-compare`)).toMatchObject({ status: 0, stdout: 'Saved 3 rows to t.csv.\n' })
    expect(await run(`${COUNT} --no-compare`)).toMatchObject({ status: 0, stdout: '3\n' })
    expect(await run(`${COUNT} --limit 2`)).toMatchObject({ status: 0, stdout: '2\n' })
    expect(await run('scan --table T --no-compare')).toMatchObject({ status: 0 })
    expect(await exportInWindow(true)).toMatchObject({ rows: 3, check: { outcome: undefined } })
    expect(countCalls()).toBe(callsBefore)
  })

  it('keeps the file, and ends as incomplete, if a follower stays behind', async () => {
    const { clock, cluster, run, file, followerId, damage } = await setUp()
    cluster.store(followerId).answers['GetRaftStatus'] = () => ({
      entries: [{ raftStatus: { raftState: RaftNodeState.STATE_FOLLOWER, knownAppliedIndex: 1n } }],
    })
    await clock.advance(61_000)
    damage(followerId)
    const { status, stderr } = await run(EXPORT)
    expect(stderr).toMatch(/Rows may be missing.*region 70002.*did not settle/)
    expect([status, file()]).toEqual([6, ROWS])
    expect(await run(COUNT)).toMatchObject({ status: 6, stdout: '5\n' })
  })

  it('is incomplete if a store does not count, but still fails if the others differ', async () => {
    const { cluster, run, followerId, damage, exportInWindow } = await setUp()
    cluster.store(followerId).answers['Debug'] = () => Promise.reject(dingoError(Errno.EINTERNAL, 'Out of order.'))
    expect(await run('table export T')).toMatchObject({ status: 6, stdout: ROWS })
    expect(english((await exportInWindow()).check?.notes ?? [])).toContain(`Store ${followerId} was not counted`)
    damage()
    expect(await run(EXPORT)).toMatchObject({ status: 1 })
  })

  it('is incomplete if a region changes meanwhile', async () => {
    const { cluster, region, run } = await setUp()
    for (const { answers } of cluster.stores) {
      answers['Debug'] = () => {
        region.range = { ...region.range, start: Uint8Array.of(...region.range.start, 1) }
        return { regionActualMetrics: { regionMetricses: [{ rowCount: 1n }] } }
      }
    }
    const { status, stderr } = await run(EXPORT)
    expect(stderr).toContain('regions have changed')
    expect(status).toBe(6)
  })

  it('notes a single replica', async () => {
    const { region, run } = await setUp()
    region.storeIds = [region.leaderStoreId]
    const { status, stderr } = await run(EXPORT)
    expect(stderr).toContain('1 region has only one replica')
    expect(status).toBe(0)
  })

  it('covers vector tables', async () => {
    const { clock, cluster, run, reader } = await setUp()
    await run('table create V --vector 2')
    await run('put 1 [1,2] --table V')
    for (const { answers } of cluster.stores) answers['VectorScanQuery'] = () => ({})
    for (const { id, answers } of cluster.stores)
      answers['Debug'] = () => ({ regionActualMetrics: { regionMetricses: [{ rowCount: BigInt(id) }] } })
    for (const command of ['table export V --scalars', 'scan --table V --count'])
      expect((await run(command)).stderr).toContain('lacks rows')
    const { indexId } = await clock.finish(reader.client.vectors.table('V'))
    const lastPage = new VectorTables(reader).page(indexId, 1n, 10)
    await expect(clock.finish(lastPage)).rejects.toThrow(/lacks rows/)
  })

  it('covers the regions that "snapshot save" would store as whole', async () => {
    // Saving compresses in another thread, which a simulated clock does not wait for.
    const cluster = await FakeDingoDB.open({ moment: 'end', withWrites: true })
    onTestFinished(() => cluster.close())
    const line = new CommandLine()
    line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
    const run = (command: string) => line.run(...command.split(' '))
    await run('table create T')
    await run('put a 1 --table T')
    const { leaderStoreId, range } = cluster.region(70_002)
    const { answers } = cluster.store(leaderStoreId === 20_001 ? 20_002 : 20_001)
    answers['Debug'] = () => Promise.reject(dingoError(Errno.EINTERNAL, 'Out of order.'))
    expect(await run('snapshot save unchecked --keys 10')).toMatchObject({ status: 6 })
    expect(await run('get a --table T --saved unchecked')).toMatchObject({ status: 0 })
    expect(await run(`${COUNT} --saved unchecked`)).toMatchObject({ status: 1 })
    delete answers['Debug']
    cluster.store(leaderStoreId).damagedKey = range.start
    expect((await run('snapshot save s --keys 10')).stderr).toContain('lacks rows')
    expect(line.files.get('s')).toBeUndefined()
    expect(await run('snapshot save s --keys 10 --no-compare')).toMatchObject({ status: 0 })
    expect(await run(`${COUNT} --saved s`)).toMatchObject({ status: 0 })
  })
})
