import { describe, expect, it, onTestFinished } from 'vitest'
import { ClusterHeat } from '#app/session/cluster-heat'
import { MetricsRecorder } from '#app/session/metrics-recorder'
import { storeIdsOf } from '#database/model/region'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { upTo } from '#test/support/turns'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { heatFinding } from '#tools/inspection/heat-map/common/heat-finding'
import type { HeatMap, HeatMeasure } from '#tools/inspection/heat-map/common/heat-map'
import { HOUR_MS } from '#tools/inspection/timeline/common/last-hour'
import { EventLister } from '#tools/inspection/timeline/event-lister'
import { Timeline } from '#tools/inspection/timeline/timeline'

const bytes = (text: string) => new TextEncoder().encode(text)

/** A simulated cluster with a table of three regions. */
async function placementOf({ client }: SteppedCluster, regionId: number) {
  const { entry, status } = await client.regions.get(regionId)
  return { storeIds: storeIdsOf(entry), leaderId: status.lastLeaderId }
}

async function recorded(stores = 3) {
  const cluster = await SteppedCluster.start({ coordinators: 1, stores })
  const { client, host } = cluster
  const { clock } = cluster.env
  await cluster.run(client.tables.create({ name: 'people', partitions: { boundaries: [bytes('g'), bytes('m')] } }))
  const keys = client.tables.keys(await cluster.run(client.tables.get('people')))
  const hostMetrics = () => ({ cpuMs: 0, residentBytes: 0, heapUsedBytes: 0 })
  const metrics = new MetricsRecorder({ clock, client, host, hostMetrics })
  onTestFinished(() => metrics.close())
  metrics.watch()
  const reader = new ClusterReader({ kind: 'local', client }, clock)
  const heat = new ClusterHeat({
    reader,
    metrics,
    growth: undefined,
    events: new EventLister(new Timeline(new AbortController().signal), reader),
  })
  const advance = (timeMs: number) => cluster.simulated.simulation.clock.advance(timeMs)
  // Simulated time would not wait for it.
  await import('#tools/inspection/heat-map/heat-view')
  const map = (measure: HeatMeasure = 'writes', spanMs = 60_000) =>
    cluster.run(heat.map({ measure, spanMs, rows: 90, columns: 60 }))
  return { cluster, keys, advance, map, heat }
}

describe('the heat map of an own cluster', () => {
  it('counts each key once, and not the reads for screens', async () => {
    const { cluster, keys, advance, map } = await recorded()
    const key = keys.encode(bytes('ada'))
    await cluster.run(cluster.client.kv.put(key, bytes('1')))
    await cluster.run(cluster.client.kv.get(key))
    await cluster.run(cluster.stepping.client.kv.get(key))
    await advance(2_000)
    for (const measure of ['writes', 'reads'] as const) {
      expect((await map(measure)).totals).toMatchObject({ count: 1, keys: [{ label: 'ada', tableName: 'people' }] })
    }
  })

  it('counts the keys of transactions, scans and vectors', async () => {
    const { cluster, keys, advance, map } = await recorded()
    const { kv, tables, transactions, vectors } = cluster.client
    const accounts = tables.keys(await cluster.run(tables.create({ name: 'accounts', namespace: 'x' })))
    const points = await cluster.run(vectors.create({ name: 'points', dimension: 1 }))
    const ann = accounts.encode(bytes('ann'))
    const ben = accounts.encode(bytes('ben'))
    const use = async () => {
      for (const name of ['a', 'b', 'c']) await kv.put(keys.encode(bytes(name)), bytes('1'))
      for await (const pair of kv.scan({ start: keys.encode(bytes('a')), end: keys.encode(bytes('c')) })) void pair
      await transactions.run(
        async (each) => {
          await each.get(ann)
          await each.put(ann, bytes('1'))
          await each.put(ben, bytes('1'))
        },
        { isPessimistic: true },
      )
      await vectors.put(
        points,
        [1n, 2n, 3n].map((id) => ({ id, values: Float32Array.of(1), scalars: {} })),
      )
      await vectors.delete(points, [3n])
      await vectors.get(points, [1n])
      for await (const row of vectors.scan(points)) void row
    }
    await cluster.run(use())
    await advance(2_000)
    const ofTables = ({ totals }: HeatMap) =>
      Object.fromEntries(totals.regions.map((each) => [each.tableName, each.count]))
    expect(ofTables(await map('writes'))).toEqual({ people: 3, accounts: 2, points: 4 })
    expect(ofTables(await map('reads'))).toEqual({ people: 2, accounts: 1, points: 3 })
    expect((await map()).totals.keys.map(({ label }) => label)).toContain('3')
  })

  it('does not count keys that a conflict, a lock or a condition has refused', async () => {
    const { cluster, keys, advance, map } = await recorded()
    const { kv, tables, transactions } = cluster.client
    const ann = tables.keys(await cluster.run(tables.create({ name: 'accounts', namespace: 'x' }))).encode(bytes('ann'))
    const ada = keys.encode(bytes('ada'))
    const use = async () => {
      const late = await transactions.begin()
      await transactions.run((each) => each.put(ann, bytes('1')))
      await late.put(ann, bytes('2'))
      const insertion = () => transactions.run((each) => each.insert(ann, bytes('3')))
      const refused = [await late.commit().catch(() => 'conflict'), await insertion().catch(() => 'exists')]
      return [...refused, await kv.putIfAbsent(ada, bytes('1')), await kv.putIfAbsent(ada, bytes('2'))]
    }
    expect(await cluster.run(use())).toEqual(['conflict', 'exists', true, false])
    await advance(2_000)
    expect((await map()).totals.regions.map(({ count }) => count)).toEqual([1, 1])
  })

  it('marks the changes that a user makes, each once and at its key', async () => {
    const { cluster, keys, advance, map } = await recorded(4)
    const { kv, regions } = cluster.client
    const wait = { wait: true }
    const key = keys.encode(bytes('t'))
    const marked = async (change: Promise<unknown>) => {
      await cluster.run(change)
      await advance(3_000)
      // The page gets the changes of the last look at once.
      await map()
      await advance(1_000)
      return map('writes', HOUR_MS)
    }
    const { regionId } = (await marked(kv.put(key, bytes('1')))).totals.regions[0]!
    const { storeIds, leaderId } = await cluster.run(placementOf(cluster, regionId))
    const [first = 0, second = 0] = storeIds.filter((storeId) => storeId !== leaderId)
    const free = [20_001, 20_002, 20_003, 20_004].find((storeId) => !storeIds.includes(storeId))!
    const childId = await cluster.run(regions.split(key, wait))
    const split = await marked(regions.planTransfer(childId, first, wait))
    expect(split.rows[split.marks[0]?.row ?? -1]?.label).toBe('t')
    await marked(regions.merge(childId, regionId, wait))
    await marked(regions.planTransfer(regionId, second, wait))
    const { marks } = await marked(regions.setStores(regionId, [leaderId!, second, free], wait))
    expect(
      marks.map((mark) => [mark.kind, mark.regionIds[0], mark.nodeIds[0], mark.changeCount, mark.job?.decision]),
    ).toEqual([
      ['split', regionId, undefined, 1, undefined],
      ['led', childId, first, 1, undefined],
      ['merged', childId, undefined, 1, undefined],
      ['led', regionId, second, 1, undefined],
      ['moved', regionId, free, 1, undefined],
    ])
    expect(marks[2]?.row).toBe(marks[0]?.row)
  })

  it('does not take searches for reads of the only vector that was read by its id', async () => {
    const { cluster, advance, map } = await recorded()
    const { vectors } = cluster.client
    const points = await cluster.run(vectors.create({ name: 'points', dimension: 1 }))
    const values = Float32Array.of(1)
    await cluster.run(vectors.put(points, [{ id: 7n, values, scalars: {} }]))
    await cluster.run(Promise.all([vectors.get(points, [7n]), ...upTo(110).map(() => vectors.search(points, values))]))
    await advance(2_000)
    const { totals, rows, cells, columns, most } = await map('reads')
    expect(totals).toMatchObject({ count: 111, keys: [{ count: 1 }] })
    expect(heatFinding(totals).kind).toBe('hot-regions')
    const bright = rows.filter((_, row) =>
      cells.slice(row * columns.length, (row + 1) * columns.length).some((cell) => cell > most / 2),
    )
    expect(bright).toEqual(rows.filter(({ regionId }) => regionId === totals.regions[0]?.regionId))
  })

  it('keeps counting after a new leader and a restart, and forgets a dropped table', async () => {
    const { cluster, keys, advance, map } = await recorded()
    const { kv, regions, tables } = cluster.client
    const put = async () => {
      await cluster.run(kv.put(keys.encode(bytes('ada')), bytes('1')))
      await advance(3_000)
      return (await map()).totals
    }
    const { regionId } = (await put()).regions[0]!
    const { storeIds, leaderId } = await cluster.run(placementOf(cluster, regionId))
    const next = storeIds.find((storeId) => storeId !== leaderId)!
    await cluster.run(regions.transferLeadership(regionId, next))
    expect(await put()).toMatchObject({ count: 2, regions: [{ regionId }] })
    await cluster.run(cluster.host.restartNode(next))
    await advance(3_000)
    expect(await put()).toMatchObject({ count: 3, keys: [{ label: 'ada', count: 3 }] })
    await cluster.run(tables.drop(await cluster.run(tables.get('people'))))
    await advance(3_000)
    expect(await map()).toMatchObject({ rows: [], cells: [], marks: [], totals: { count: 0, keys: [] } })
  })

  it.each([
    ['moved', 4, 'replicas'],
    ['led', 3, 'leaders'],
  ] as const)('marks an automatic %s in the row of its region', async (kind, stores, left) => {
    const { cluster, advance, map } = await recorded(stores)
    const { scheduling } = cluster.client
    const loads = async () => (await scheduling.read()).stores
    const leaving = Number((await cluster.run(loads())).find(({ leaders }) => leaders > 0)?.storeId)
    await cluster.run(scheduling.setLeaving(leaving, true))
    await cluster.until(async () =>
      (await loads()).some((store) => Number(store.storeId) === leaving && store[left] === 0),
    )
    await advance(3_000)
    const { marks, rows } = await map('writes', HOUR_MS)
    expect(marks.map((mark) => mark.kind)).toContain(kind)
    for (const { row, regionIds, job, nodeIds } of marks) {
      expect(rows[row]?.regionId).toBe(regionIds[0])
      expect(job?.decision).toMatchObject({ scheduler: 'drain', fromStoreId: leaving, toStoreId: nodeIds[0] })
    }
  })

  it('marks an automatic split and merge with their reasons, and keeps earlier writes at their keys', async () => {
    const { cluster, keys, advance, map } = await recorded()
    const { kv, scheduling } = cluster.client
    const pairs = Array.from({ length: 100 }, (_, at) => ({
      key: keys.encode(bytes(`n${100 + at}`)),
      value: new Uint8Array(1_000),
    }))
    await cluster.run(Promise.all(pairs.map(({ key, value }) => kv.put(key, value))))
    await cluster.run(scheduling.configure({ region_max_size: '80000', region_enable_auto_split: 'on' }))
    await cluster.until(async () => (await cluster.client.inspection.regionCount()) === 4)
    await advance(3_000)
    const { marks, rows, totals } = await map()
    expect(marks).toMatchObject([{ kind: 'split', changeCount: 1, job: { decision: { reason: 'too-large' } } }])
    expect(`people/${rows[marks[0]!.row]?.label}`).toBe(marks[0]?.keyLabel)
    expect(totals).toMatchObject({ count: 100, regionCount: 4, activeRegionCount: 2 })

    await cluster.run(Promise.all(pairs.slice(1, -1).map(({ key }) => kv.delete(key))))
    await cluster.run(scheduling.configure({ region_enable_auto_merge: 'on', split_merge_interval: '1' }))
    await cluster.until(async () => (await cluster.client.inspection.regionCount()) === 3)
    await advance(3_000)
    const [split, merge] = (await map('writes', HOUR_MS)).marks
    expect(merge).toMatchObject({ kind: 'merged', row: split?.row, job: { decision: { scheduler: 'merge' } } })
  })
})
