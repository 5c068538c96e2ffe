import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { RealCluster } from '#test/database/cluster/real-cluster'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readComparison } from '#tools/inspection/comparison/read-comparison'
import { compactEngine, flushEngine, readEngine, readKeyLocation } from '#tools/inspection/engines/engine'
import { readLogEntry, readLogPage } from '#tools/inspection/regions/raft-log'
import { readJob } from '#tools/inspection/regions/read-job'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'
import { jobDetail } from '#tools/inspection/regions/region-jobs'
import { RegionRowsReader, type RegionRowsQuery } from '#tools/inspection/regions/region-rows'
import { jobsOfRegion } from '#tools/inspection/timeline/filter-events'
import { eventsOfJobs } from '#tools/inspection/timeline/job-events'
import { anyRegion } from './support/all-regions'

const cluster = await TestCluster.start({ coordinators: 3, stores: 3 })
const { client, env, host } = cluster
const reader = new ClusterReader({ kind: 'local', client }, env.clock)
const overviews = new QuickOverviews(reader)
const everything: RegionRowsQuery = { ...anyRegion, offset: 0, limit: 100 }
let regionId = 0
/** Returns the jobs of a region, newest first. */
const jobsOf = async (id: number) =>
  jobsOfRegion(eventsOfJobs(await cluster.run(client.inspection.jobs({ finished: true }))), id).reverse()

describe('inspection of a cluster', () => {
  beforeAll(async () => {
    await cluster.run(client.tables.create({ name: 'users', partitions: 2 }))
    regionId = await cluster.createRegion()
    await cluster.put('a', 'one')
    // Stores report terms with their heartbeats.
    await cluster.until(async () => (await overviews.read()).tiles.every(({ term }) => (term ?? 0) > 0))
  })

  it('shows coordinators, stores and regions in the overview', async () => {
    const overview = await cluster.run(overviews.read())
    expect(overview).toMatchObject({ regionCount: 3, tableCount: 1, error: undefined })
    expect(overview.coordinators.map(({ answers }) => answers)).toEqual([true, true, true])
    expect(overview.coordinators.filter(({ isLeader }) => isLeader)).toHaveLength(1)
    expect(overview.coordinators.every(({ term, raftAddress }) => (term ?? 0) > 0 && raftAddress !== '')).toBe(true)
    expect(overview.stores.map(({ ordinal, answers, state }) => [ordinal, answers, state])).toEqual(
      [1, 2, 3].map((ordinal) => [ordinal, true, 'STORE_NORMAL']),
    )
    expect(overview.tiles.map(({ tableName }) => tableName).sort()).toEqual(['users', 'users', undefined])
    expect(overview.concerns).toEqual({
      'rows-missing': 0,
      'no-leader': 0,
      degraded: 0,
      'replication-lag': 0,
      'other-epoch': 0,
      'under-replicated': 0,
      'engine-failed': 0,
      'index-failed': 0,
      'index-not-ready': 0,
      'index-incomplete': 0,
    })
  })

  it('lists regions, finds them by the name of their table, and groups them', async () => {
    const { maps } = await cluster.run(reader.mapsOrLast())
    const page = await cluster.run(
      new RegionRowsReader(env.clock).page(maps, { ...everything, text: 'USERS', groupBy: 'table' }),
    )
    expect(page).toMatchObject({ total: 2, all: 3, groups: [{ label: 'users', offset: 0, count: 2 }] })
    expect(page.rows[0]).toMatchObject({ tableName: 'users', state: 'REGION_NORMAL', raft: { state: 'STATE_LEADER' } })
  })

  it('compares the replicas of a region', async () => {
    await cluster.until(async () => (await readRegionDetail(reader, regionId)).differing.length === 0)
    const detail = await cluster.run(readRegionDetail(reader, regionId))
    expect(detail.replicas.map(({ error, fields }) => [error, fields?.state])).toEqual([
      [undefined, 'NORMAL'],
      [undefined, 'NORMAL'],
      [undefined, 'NORMAL'],
    ])
    expect(detail.differing).toEqual([])
    const { startKey, endKey, row } = detail
    expect([startKey, endKey].map(({ text, bytes }) => ({ text, hex: bytesToHex(bytes) }))).toEqual([
      row.startKey,
      row.endKey,
    ])
    expect(row.startKey.hex).toMatch(/^72/)
    const leaders = detail.replicas.filter(({ raft }) => raft?.state === 'STATE_LEADER')
    expect(leaders.map(({ raft }) => raft?.followers.length)).toEqual([2])
    // A follower may have learnt the term without voting in it.
    expect(leaders.map(({ votedFor }) => votedFor)).toEqual(leaders.map(({ storeId }) => storeId))
    for (const { record } of detail.replicas) {
      expect(record).toMatchObject({ key: `META_REGION_${regionId}` })
      expect(JSON.parse(record?.json ?? '')).toMatchObject({
        id: String(regionId),
        state: 'NORMAL',
        definition: { range: { start_key: detail.startKey.text, end_key: detail.endKey.text } },
      })
    }
    expect((await jobsOf(regionId))[0]).toMatchObject({ kind: 'region-created', job: { state: 'done' } })
    expect(detail.changes.length).toBeGreaterThan(0)
    expect(detail.changes.every(({ atMs }) => Math.abs((atMs ?? 0) - detail.takenAtMs) < 3_600_000)).toBe(true)
    expect(detail.peerStates.moves).toContainEqual({ from: 'NEW', to: 'NORMAL' })
  })

  it('finds no differences between the nodes of a healthy cluster', async () => {
    const comparison = await cluster.run(readComparison(reader, {}))
    expect(comparison).toMatchObject({ regionCount: 3, storeCount: 3, differences: [], unread: [] })
  })

  it('shows a job with its tasks, and rejects an unknown one', async () => {
    const jobId = (await jobsOf(regionId))[0]?.job.id ?? 0
    const job = await cluster.run(readJob(reader.client, jobId).then(jobDetail))
    expect(job).toMatchObject({
      jobId,
      name: 'CreateRegion',
      isFinished: true,
      currentTask: undefined,
      regionIds: [regionId],
    })
    expect(job.createdAtMs).toBeLessThanOrEqual(job.finishedAtMs ?? 0)
    expect(job.tasks[0]?.commands.map(({ type, status, error }) => [type, status, error])).toEqual(
      [1, 2, 3].map(() => ['CMD_CREATE', 'STATUS_DONE', undefined]),
    )
    await expect(cluster.run(readJob(reader.client, jobId + 1000).then(jobDetail))).rejects.toMatchObject({
      code: 'CLIENT_NOT_FOUND',
    })
  })

  it('follows the history of a region to the one that it was split from, and shows the checks of the job', async () => {
    const key = new TextEncoder().encode('r-test--m')
    const childId = await cluster.run(client.regions.split(key, { wait: true }))
    const [split, created, ...others] = await jobsOf(childId)
    expect(split).toMatchObject({ kind: 'split', regionIds: [regionId, childId], job: { state: 'done' } })
    expect(created).toMatchObject({ kind: 'region-created', regionIds: [regionId], nodeIds: [20_001, 20_002, 20_003] })
    expect(others).toEqual([])
    const { tasks } = await cluster.run(readJob(reader.client, split?.job.id ?? 0).then(jobDetail))
    expect(tasks.flatMap(({ checks }) => checks)).toEqual([
      { storeId: undefined, regionId: childId, waitsFor: 'leader', isDone: true },
    ])
    await cluster.run(client.regions.merge(childId, regionId, { wait: true }))
  })

  it('decodes the Raft log of a replica down to the bytes on disk', async () => {
    const storeId = (await cluster.run(client.regions.get(regionId))).status.lastLeaderId!
    const log = await cluster.run(readLogPage(reader, { regionId, storeId, fromIndex: 0, limit: 500 }))
    const put = log.entries.find(({ commands }) => commands.some(({ type }) => type === 'PUT'))
    expect(put).toMatchObject({ kind: 'put', key: 'r-test--a', value: 'one', commands: [{ type: 'PUT' }] })
    expect(put?.commands[0]?.summary).toMatch(/^default: 0x722d746573742d2d61 @ \d+$|^default: r-test--a @ \d+$/)
    expect(log.entries.map(({ index }) => index)).toEqual(
      Array.from({ length: log.lastIndex - log.firstIndex + 1 }, (_, position) => log.firstIndex + position),
    )
    const { recordBytes = 0 } = put ?? {}

    const entry = await cluster.run(readLogEntry(reader, { regionId, storeId, index: put?.index ?? 0 }))
    expect(entry.record?.length).toBe(recordBytes)
    expect(Buffer.from(entry.record ?? []).includes(Buffer.from(entry.data))).toBe(true)
    expect(JSON.parse(entry.json ?? '')).toMatchObject({ header: { region_id: String(regionId) } })
    const missing = readLogEntry(reader, { regionId, storeId, index: log.lastIndex + 1000 })
    await expect(cluster.run(missing)).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
  })

  it('shows the remaining data when a store and then all coordinators are down', async () => {
    const [store] = (await cluster.run(overviews.read())).stores
    const storeId = store?.storeId ?? 0
    await host.killNode(storeId)
    const overview = await cluster.run(overviews.read())
    expect(overview.stores.map(({ answers }) => answers)).toEqual([false, true, true])
    const detail = await cluster.run(readRegionDetail(reader, regionId))
    const lost = detail.replicas.find((replica) => replica.storeId === storeId)
    expect(lost).toMatchObject({ fields: undefined, raft: undefined, error: { code: 'RPC_UNAVAILABLE' } })
    expect(detail.replicas.filter(({ fields }) => fields !== undefined)).toHaveLength(2)

    const coordinators = host.nodes().filter(({ role }) => role === 'coordinator')
    await Promise.all(coordinators.map(({ nodeId }) => host.killNode(nodeId)))
    await cluster.until(async () => (await overviews.read()).error !== undefined)
    const without = await cluster.run(overviews.read())
    expect(without.coordinators.map(({ answers }) => answers)).toEqual([false, false, false])
    expect(without).toMatchObject({ regionCount: 3, tableCount: 1 })
  })
})

describe('inspection of RocksDB', () => {
  requireCapabilityOfAll('rocksdb')

  it('finds a key in the memtable, and after a flush in a file (statement 6: RawRocksEngine wraps RocksDB)', async () => {
    const real = new RealCluster({ isolation: 'inline', topology: { coordinators: 1, stores: 1 } })
    onTestFinished(() => real.remove())
    await real.start()
    const realReader = new ClusterReader({ kind: 'local', client: real.client }, real.env.clock)
    const storeId = await real.leaderOf(await real.createRegion())
    await real.put('a', 'one')
    const key = { kind: 'raw', hex: Buffer.from(keyOf('a')).toString('hex') } as const
    const before = await readKeyLocation(realReader, storeId, key)
    expect(before.storeIds).toEqual([storeId])
    expect(before.places[0]).toMatchObject({ columnFamily: 'default', isDeletion: false, valueBytes: 3 })
    expect(before.places[0]?.storedKey.parts.at(-1)?.kind).toBe('timestamp')
    expect(before.places[0]?.path).toContainEqual({ file: undefined, level: 0, hasKey: true })
    await flushEngine(realReader, storeId)
    const after = await readKeyLocation(realReader, storeId, key)
    const steps = after.places[0]?.path ?? []
    expect(steps.find(({ hasKey }) => hasKey)?.file).toMatch(/^\d{6}\.sst$/)
    const engine = await readEngine(realReader, storeId)
    expect(engine.engine).toBe('RocksDB')
    expect(engine.columnFamilies.find(({ name }) => name === 'default')?.files).not.toEqual([])
    await compactEngine(realReader, storeId, 'default')
  })
})
