import { describe, expect, it, onTestFinished } from 'vitest'
import { ClusterReader } from '../../src-main/inspection/cluster-reader'
import { ClusterHeat } from '../../src-main/session/cluster-heat'
import type { RecorderParts } from '../../src-main/session/cluster-metrics-recorder'
import { ClusterMetricsRecorder } from '../../src-main/session/cluster-metrics-recorder'
import type { HeatMeasure } from '../../src-main/shared/model/heat-map'
import { SteppedCluster } from '../support/stepped-cluster'

const bytes = (text: string) => new TextEncoder().encode(text)

/** A simulated cluster with a table of three regions. */
async function recorded() {
  const cluster = await SteppedCluster.start()
  const { client, host } = cluster
  const { clock } = cluster.env
  await cluster.run(client.tables.create({ name: 'people', partitions: { boundaries: [bytes('g'), bytes('m')] } }))
  const keys = client.tables.keys(await cluster.run(client.tables.get('people')))
  const session = {
    get view() {
      return { phase: 'running', nodes: host.nodes() }
    },
    onChange: () => () => undefined,
    running: () => ({ client }),
  }
  const hostFigures = () => ({ cpuMs: 0, memoryBytes: 0 })
  const metrics = new ClusterMetricsRecorder({ clock, session, hostFigures } as unknown as RecorderParts)
  onTestFinished(() => metrics.close())
  metrics.watch()
  const reader = new ClusterReader(() => client, clock)
  const heat = new ClusterHeat({ reader, metrics, lastHour: { logGrowth: () => undefined } })
  const advance = (timeMs: number) => cluster.simulated.simulation.clock.advance(timeMs)
  // Simulated time would not wait for it.
  await import('../../src-main/inspection/heat-map/heat-view')
  const map = (measure: HeatMeasure = 'writes') =>
    cluster.run(heat.map({ measure, spanMs: 60_000, rows: 90, columns: 60 }))
  return { cluster, keys, advance, map }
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

  it('marks an automatic split with its reason, and keeps earlier writes at their keys', async () => {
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
    expect(marks).toMatchObject([{ kind: 'split', count: 1, decision: { reason: 'too-large' } }])
    expect(`people/${rows[marks[0]!.row]?.label}`).toBe(marks[0]?.decision?.splitKey)
    expect(totals).toMatchObject({ count: 100, regionCount: 4, activeRegionCount: 2 })
  })
})
