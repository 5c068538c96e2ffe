import { expect, it, onTestFinished } from 'vitest'
import { ClusterHeat } from '#app/session/cluster-heat'
import type { LoadPattern } from '#app/session/common/write-load'
import { MetricsRecorder } from '#app/session/metrics-recorder'
import { WriteLoad } from '#app/session/write-load'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { heatFinding } from '#tools/inspection/heat-map/common/heat-finding'
import type { HeatTotals } from '#tools/inspection/heat-map/common/heat-map'
import { EventLister } from '#tools/inspection/timeline/event-lister'
import { Timeline } from '#tools/inspection/timeline/timeline'

/** A simulated cluster with the three regions of `people` on three stores, and a load. */
async function loaded(pattern: LoadPattern) {
  const cluster = await SteppedCluster.start()
  const { client, host, stepping, env } = cluster
  const { clock } = env
  const boundaries = ['g', 'm'].map((key) => new TextEncoder().encode(key))
  const { tableId } = await cluster.run(client.tables.create({ name: 'people', partitions: { boundaries } }))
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
  // Simulated time would not wait for it.
  await import('#tools/inspection/heat-map/heat-view')
  const load = new WriteLoad({ reader, stepping, metrics })
  await cluster.run(load.start(tableId, 'steady', pattern))

  /** Lets the load run, and returns the totals of that time. */
  async function measure(spanMs = 3_000): Promise<HeatTotals> {
    await cluster.simulated.simulation.clock.advance(spanMs)
    return (await cluster.run(heat.map({ measure: 'writes', spanMs, rows: 90, columns: 60 }))).totals
  }

  return { measure }
}

it.each([
  ['hot-key', 'hot-key'],
  ['append', 'append'],
  ['hot-range', 'hot-regions'],
  ['even', 'even'],
] as const)('recognizes the load %s as %s', async (pattern, kind) => {
  const totals = await (await loaded(pattern)).measure(pattern === 'append' ? 5_000 : 3_000)
  expect(heatFinding(totals).kind).toBe(kind)
})
