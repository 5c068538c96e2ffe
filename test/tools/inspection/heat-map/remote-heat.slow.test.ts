import { describe, expect, it } from 'vitest'
import { ClusterHeat } from '#app/session/cluster-heat'
import { bytesToHex } from '#base/bytes/hex'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import { UNKNOWN_HEAT, type HeatMap } from '#tools/inspection/heat-map/common/heat-map'
import { EventLister } from '#tools/inspection/timeline/event-lister'

/** One region gets 100 entries per second. Stores report every 18 s, and the program reads every 7 s. */
async function loaded() {
  const calls: string[] = []
  const { clock, cluster, reader, timeline, polls, overviews } = await troubledCluster('gc-off', (channels) =>
    wrapChannels(channels, (channel) => (method, request, options) => {
      calls.push(method.name)
      return channel.unary(method, request, options)
    }),
  )
  const hot = [...cluster.regions.values()][20]!
  for (const { id } of [...cluster.regions.values()].slice(24)) cluster.regions.delete(id)
  const perSecond = ({ id }: { id: number }) => (id === hot.id ? 100 : 0)
  cluster.load = { sinceMs: clock.wallTimeMs() - 60_000, reportEveryMs: 18_000, perSecond }
  const heat = new ClusterHeat({
    reader,
    metrics: undefined,
    growth: polls.growth,
    events: new EventLister(timeline, reader),
  })
  const look = async (times: number) => {
    for (let done = 0; done < times; done++) {
      await clock.finish(overviews.read())
      await clock.advance(7_000)
    }
  }
  const map = () => heat.map({ measure: 'writes', spanMs: 300_000, rows: 100, columns: 100 })
  return { clock, cluster, calls, hot, heat, look, map }
}

function cellsOf({ rows, columns, cells }: HeatMap, regionId: number) {
  const row = rows.findIndex((each) => each.regionId === regionId)
  return cells.slice(row * columns.length, (row + 1) * columns.length)
}

describe('the heat map of a remote cluster', () => {
  it('shows a steady load as steady although reports are rare, and makes no call', async () => {
    const { calls, hot, heat, look, map } = await loaded()
    await look(12)
    const before = calls.length
    const shown = await map()
    const spot = await heat.spot({ keys: shown.totals.regions[0]!, ...shown.columns.at(-1)! })
    expect(calls).toHaveLength(before)
    expect(shown).toMatchObject({ source: 'remote', measure: 'entries', totals: { activeRegionCount: 1 } })
    expect(shown.columns.length).toBeGreaterThan(2)
    for (const cell of cellsOf(shown, hot.id)) expect(Math.abs(cell - 100)).toBeLessThan(15)
    for (const { fromMs, toMs } of shown.columns) expect(toMs - fromMs).toBeGreaterThan(13_000)
    expect(shown.ageMs).toBeGreaterThanOrEqual(7_000)
    expect(spot).toMatchObject({ regionId: hot.id, isEstimate: false, figures: [{ perSecond: 100, share: 1 }] })
  })

  it('marks a split and a new leader, and takes the first index of a new region for no load', async () => {
    const { cluster, hot, look, map } = await loaded()
    await look(4)
    const key = Uint8Array.of(...hot.range.start, 0x6d)
    cluster.regions.set(99_000, { ...hot, id: 99_000, range: { start: hot.range.start, end: key } })
    hot.range = { start: key, end: hot.range.end }
    hot.leaderStoreId = hot.storeIds.find((id) => id !== hot.leaderStoreId)!
    await look(9)
    const shown = await map()
    expect(shown.marks.map(({ kind, row }) => [kind, shown.rows[row]?.start])).toEqual([
      ['split', bytesToHex(key)],
      ['led', bytesToHex(key)],
    ])
    expect(shown.most).toBeLessThan(150)
    expect(cellsOf(shown, 99_000).at(-1)).toBe(0)
    expect(cellsOf(shown, hot.id).at(-1)).toBeCloseTo(100, -1)
  })

  it('does not take a pause for the interval of its figures', async () => {
    const { clock, look, map } = await loaded()
    await look(8)
    await clock.advance(120_000)
    await look(1)
    expect((await map()).intervalMs).toBeLessThan(30_000)
  })

  it('does not call the regions of a dead store idle', async () => {
    const { cluster, hot, look, map } = await loaded()
    await look(4)
    await cluster.stop(cluster.store(hot.leaderStoreId))
    await look(8)
    expect(cellsOf(await map(), hot.id).at(-1)).toBe(UNKNOWN_HEAT)
  })
})
