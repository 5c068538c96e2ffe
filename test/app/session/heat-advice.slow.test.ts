import { expect, it, onTestFinished } from 'vitest'
import { ClusterReader } from '../../../src-main/tools/inspection/cluster-reader'
import { ClusterHeat } from '../../../src-main/app/session/cluster-heat'
import type { RecorderParts } from '../../../src-main/app/session/cluster-metrics-recorder'
import { ClusterMetricsRecorder } from '../../../src-main/app/session/cluster-metrics-recorder'
import { WriteLoad } from '../../../src-main/app/session/write-load'
import { heatAdvice } from '../../../src-main/tools/inspection/heat-map/common/heat-advice'
import type { HeatAdvice } from '../../../src-main/tools/inspection/heat-map/common/heat-advice'
import { heatFinding } from '../../../src-main/tools/inspection/heat-map/common/heat-finding'
import { hexToBytes } from '../../../src-main/base/bytes/hex'
import type { HeatTotals } from '../../../src-main/database/model/heat-map'
import type { LoadPattern } from '../../../src-main/app/session/common/write-load'
import { SteppedCluster } from '../../support/stepped-cluster'

/** A simulated cluster with the three regions of `people` on three stores, and a load. */
async function loaded(pattern: LoadPattern) {
  const cluster = await SteppedCluster.start()
  const { client, host, stepping, env } = cluster
  const { clock } = env
  const boundaries = ['g', 'm'].map((key) => new TextEncoder().encode(key))
  const { tableId } = await cluster.run(client.tables.create({ name: 'people', partitions: { boundaries } }))
  const session = {
    get view() {
      return { phase: 'running', nodes: host.nodes() }
    },
    onChange: () => () => undefined,
    running: () => ({ client }),
    showWriteLoad: () => undefined,
  }
  const hostFigures = () => ({ cpuMs: 0, memoryBytes: 0 })
  const metrics = new ClusterMetricsRecorder({ clock, session, hostFigures } as unknown as RecorderParts)
  onTestFinished(() => metrics.close())
  metrics.watch()
  const reader = new ClusterReader(() => client, clock)
  const heat = new ClusterHeat({ reader, metrics, lastHour: { logGrowth: () => undefined } })
  // Simulated time would not wait for it.
  await import('../../../src-main/tools/inspection/heat-map/heat-view')
  const load = new WriteLoad({
    clock,
    session,
    tableKeys: async () => client.tables.keys(await client.tables.get('people')),
    openClient: () => ({ client: stepping.openRetryingClient(), clock: stepping.nodeClock }),
  })
  await cluster.run(load.start(tableId, 'steady', pattern))

  /** Lets the load run, and returns the totals of that time. */
  async function measure(spanMs = 3_000): Promise<HeatTotals> {
    await cluster.simulated.simulation.clock.advance(spanMs)
    return (await cluster.run(heat.map({ measure: 'writes', spanMs, rows: 90, columns: 60 }))).totals
  }

  async function follow(advice: HeatAdvice | undefined): Promise<void> {
    if (advice === undefined || !('region' in advice)) throw new Error('The advice names no change.')
    const { regionId, middle, storeIds } = advice.region
    const { regions } = client
    if (advice.kind === 'split') await cluster.run(regions.split(hexToBytes(middle!.key)!, { wait: true }))
    else if (advice.kind === 'transfer') await cluster.run(regions.planTransfer(regionId, advice.to, { wait: true }))
    else {
      const after = storeIds.map((storeId) => (storeId === advice.from ? advice.to : storeId))
      await cluster.run(regions.setStores(regionId, after, { wait: true }))
    }
  }
  return { cluster, measure, follow }
}

const adviceFor = (totals: HeatTotals) => heatAdvice(totals, 'writes', { canServe: () => true, canChange: () => true })
const busiestLeader = ({ stores, count }: HeatTotals) => Math.max(...stores.map((store) => store.count)) / count

it.each(['hot-key', 'append'] as const)('recognizes the load %s, and advises no split', async (pattern) => {
  const totals = await (await loaded(pattern)).measure(pattern === 'append' ? 5_000 : 3_000)
  expect(heatFinding(totals).kind).toBe(pattern)
  expect(adviceFor(totals)).toEqual({ kind: pattern })
})

it('spreads a hot range over the stores if the user follows the advice', async () => {
  const { cluster, measure, follow } = await loaded('hot-range')
  let totals = await measure()
  expect(heatFinding(totals)).toMatchObject({
    kind: 'hot-regions',
    regions: [{ tableName: 'people', middle: { label: expect.stringMatching(/^[op]!load/) as string } }],
  })
  expect(busiestLeader(totals)).toBeGreaterThan(0.8)
  expect(adviceFor(totals)?.kind).toBe('split')
  await follow(adviceFor(totals))

  totals = await measure()
  for (const { count } of totals.regions.slice(0, 2)) expect(count / totals.count).toBeCloseTo(0.45, 0.7)
  // The election in the new region decides which store leads it.
  const [first, second] = totals.regions
  if (first!.leaderId !== second!.leaderId) {
    await cluster.run(cluster.client.regions.planTransfer(second!.regionId, first!.leaderId!, { wait: true }))
    totals = await measure()
  }
  expect(busiestLeader(totals)).toBeGreaterThan(0.8)
  expect(adviceFor(totals)?.kind).toBe('transfer')
  await follow(adviceFor(totals))
  expect(busiestLeader(await measure())).toBeLessThan(0.6)
})

it('gives a new store a part of the writes if the user follows the advice', async () => {
  const { cluster, measure, follow } = await loaded('even')
  await cluster.run(cluster.host.addStore())
  let totals = await measure()
  expect(heatFinding(totals).kind).toBe('even')
  if (adviceFor(totals)?.kind === 'transfer') {
    await follow(adviceFor(totals))
    totals = await measure()
  }
  const advice = adviceFor(totals)
  expect(advice).toMatchObject({ kind: 'move', to: 20_004 })
  await follow(advice)
  const { regions } = await measure()
  const busyOn = (storeId: number) => regions.filter(({ storeIds }) => storeIds.includes(storeId)).length
  expect([20_001, 20_002, 20_003, 20_004].map(busyOn).sort()).toEqual([1, 2, 3, 3])
})
