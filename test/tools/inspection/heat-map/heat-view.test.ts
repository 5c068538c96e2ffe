import { describe, expect, it } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { someFailure } from '#test/support/timeline-events'
import { upTo } from '#test/support/turns'
import { UNKNOWN_HEAT, type HeatMap } from '#tools/inspection/heat-map/common/heat-map'
import { heatMarks } from '#tools/inspection/heat-map/heat-marks'
import { NO_TABLES } from '#tools/inspection/keys/key-view'
import { heatKey, HeatWorld } from './heat-world'

const LETTERS = 'abcdefghijklmnopqrstuvwxyz'
const anyKey = (n: number) => `${LETTERS[(n * 7) % 26]}${(n * 31) % 97}`
const mostly = (keyOf: (n: number) => string) => (n: number) => (n % 5 === 0 ? anyKey(n / 5) : keyOf(n))

/** 400 writes per second to three regions. */
async function run(keyOf: (n: number) => string, seconds = 10, world = new HeatWorld(['i', 'r'])): Promise<HeatWorld> {
  for (let second = 0; second < seconds; second++) {
    for (const key of upTo(400, 0.4 * world.nowMs).map(keyOf))
      world.write(key < 'i' ? 0 : key < 'r' ? 1 : 2, heatKey(key))
    await world.pass()
  }
  return world
}

/** The rows that have a third of the largest value in a column, and their share of the height. */
function bright({ rows, columns, cells, most }: HeatMap, column = columns.length - 1) {
  const found = rows.filter((_, row) => cells[row * columns.length + column]! > most / 3)
  return { rows: found, share: found.reduce((sum, { height }) => sum + height, 0) / 90 }
}

describe('idle tables', () => {
  it.each([
    [3, 1],
    [3, 20],
    [40, 2],
    [400, 1],
  ])('leave most of the height to the busy one, if there are %d tables of %d regions', async (tables, perTable) => {
    const world = new HeatWorld([])
    const boundaries = upTo(tables * perTable - 1).map((n) => `k${String(n).padStart(3, '0')}`)
    world.divideAt(boundaries, perTable)
    for (const n of upTo(200)) world.write(perTable, heatKey(`${boundaries[perTable - 1]}-${n}`))
    world.write(0, heatKey('a'))
    await world.pass()
    const { rows, groups } = await world.map()
    const { firstRow, rowCount } = groups.find(({ tableName }) => tableName === 'table-1')!
    const heightOf = (some: HeatMap['rows']) => some.reduce((sum, { height }) => sum + height, 0)
    expect(heightOf(rows.slice(firstRow, firstRow + rowCount)) / heightOf(rows)).toBeGreaterThan(0.8)
    expect(heightOf(rows)).toBeLessThanOrEqual(90)
    expect(rows.at(-1)?.end).toBe(bytesToHex(heatKey('\x7f')))
  })
})

describe('the rows within a region', () => {
  it('show an even load as a wash, and stay where they are', async () => {
    const world = await run(anyKey)
    const shown = await world.map()
    expect(bright(shown).share).toBeGreaterThan(0.9)
    expect((await (await run(anyKey, 3, world)).map()).rows).toEqual(shown.rows)
  })

  it('show a hot key as a thin line with its name', async () => {
    const { rows } = bright(await (await run(mostly(() => 'donald'))).map())
    expect(rows).toMatchObject([{ label: 'donald', isHotKey: true, height: 1 }])
  })

  it.each([86, 87, 88, 96, 1_000])('show a hot key of %d bytes as a thin line, and name it', async (length) => {
    const shown = await (await run(mostly(() => 'd'.repeat(length)))).map()
    expect(bright(shown).rows).toMatchObject([{ label: expect.stringMatching(/^d+…?$/) as string, isHotKey: true }])
    expect(shown.totals.keys[0]?.count).toBeGreaterThan(2_500)
  })

  it('do not take long keys that begin alike for one key, or split between them', async () => {
    const { rows, totals } = await (await run((n) => `${'d'.repeat(100)}${n % 500}`)).map()
    expect(rows.filter(({ isHotKey }) => isHotKey)).toEqual([])
    expect(totals.keys[0]?.count).toBeLessThan(200)
    expect(totals.regions).toMatchObject([{ isAppending: false }])
  })

  it('show a lone key as a thin line, too', async () => {
    expect(bright(await (await run(() => 'i')).map()).rows).toMatchObject([{ label: 'i', isHotKey: true, height: 1 }])
  })

  it('show a hot range as a band, even if it has most keys', async () => {
    const { rows, share } = bright(await (await run(mostly((n) => `m${(n * 7_919) % 10_007}`))).map())
    expect(rows.every(({ label }) => label.startsWith('m'))).toBe(true)
    expect(share).toBeGreaterThan(0.08)
    expect(share).toBeLessThan(0.25)
  })

  it('show appended keys as a diagonal', async () => {
    const shown = await (await run((n) => `z${10_000 + n}`)).map()
    const path = [0, 3, 6, 9].map((column) => shown.rows.indexOf(bright(shown, column).rows[0]!))
    for (const step of [1, 2, 3]) expect(path[step]).toBeGreaterThan(path[step - 1]! + 1)
    expect(shown.totals.regions).toMatchObject([{ regionId: 3, count: 4_000, isAppending: true }])
  })
})

describe('the heat map', () => {
  it('keeps the load at its keys after a split, and names the region that has them now', async () => {
    const world = await run(mostly(() => 'donald'))
    world.divideAt(['c', 'i', 'r'])
    const shown = await world.map()
    const spot = await world.view.spot(world.recording, { keys: bright(shown).rows[0]!, fromMs: 0, toMs: 10_000 })
    expect(spot).toMatchObject({ regionId: 2, isEstimate: true, startLabel: 'donald' })
    expect(spot.figures[0]?.share).toBeCloseTo(0.8, 1)
    expect(shown.totals).toMatchObject({ count: 4_000, regionsWithHalf: 1 })
  })

  it('does not take a silent store for an idle one', async () => {
    const world = new HeatWorld([])
    await world.pass()
    await world.pass(1_000, false)
    await world.pass()
    expect((await world.map()).cells).toEqual([0, UNKNOWN_HEAT, 0])
  })

  it('shows one hot region among thousands, gives the sum of its row, and zooms in', async () => {
    const world = new HeatWorld(upTo(2_999, 1_001).map(String))
    for (const region of upTo(3_000)) world.write(region, world.ranges[region]!.start)
    for (let done = 0; done < 9; done++) world.write(1_234, world.ranges[1_234]!.start)
    await world.pass()
    const shown = await world.map()
    const [row, ...others] = bright(shown).rows
    expect([shown.most, others, shown.rows.length <= 90]).toEqual([10, [], true])
    expect(shown.groups.map(({ tableName }) => tableName)).toEqual(['table-0', 'table-1', 'table-2'])
    const spot = await world.view.spot(world.recording, { keys: row!, fromMs: 0, toMs: 1_000 })
    expect(spot).toMatchObject({ regionId: 1_235, isEstimate: false, figures: [{ count: row!.regionCount + 9 }] })
    expect(bright(await world.map({ keys: row })).rows).toMatchObject([{ regionId: 1_235, regionCount: 1 }])
  })

  it('keeps an hour in few columns without losing a write, and the last seconds one by one', async () => {
    const world = new HeatWorld([])
    for (const spanMs of [...upTo(400).map(() => 10_000), ...upTo(100).map(() => 1_000)]) {
      for (let doneMs = 0; doneMs < spanMs; doneMs += 1_000) world.write(0, heatKey('a'))
      await world.pass(spanMs)
    }
    const hour = await world.map({ spanMs: 3_600_000 })
    expect(world.recording.columns.length).toBeLessThanOrEqual(300)
    expect([hour.totals.count, hour.most, hour.columns.length <= 60]).toEqual([3_600, 1, true])
    expect((await world.map({ spanMs: 30_000 })).columns).toHaveLength(30)
  })

  it('marks no change from before the recording, for which the map has no place', async () => {
    const world = new HeatWorld(['m'])
    await world.pass()
    const change = { kind: 'split', key: bytesToHex(heatKey('m')), regionIds: [1] } as const
    const changes = [-30_000, 500].map((atMs) => someFailure({ ...change, atMs }))
    const window = { measure: 'writes', spanMs: 60_000, rows: 90, columns: 60 } as const
    expect((await world.view.map(world.recording, window, changes)).marks).toMatchObject([{ atMs: 500 }])
  })

  it('names the key at which a zoomed map ends', async () => {
    const world = new HeatWorld(['g', 'm'])
    const keys = { start: bytesToHex(heatKey('g')), end: bytesToHex(heatKey('m')) }
    expect((await world.map({ keys })).endLabel).toBe('m')
  })

  it('groups thousands of changes, and counts them all', async () => {
    const world = new HeatWorld(upTo(89, 10).map(String))
    const changes = upTo(5_000).map((at) => {
      const key = bytesToHex(world.ranges[(at * 7) % 90]!.start)
      return someFailure({ kind: 'moved', atMs: at * 10, key, regionIds: [1] })
    })
    const marks = heatMarks(changes, { axis: [], rows: (await world.map()).rows, fromMs: 0, spanMs: 60_000 }, NO_TABLES)
    expect(marks.length).toBeLessThanOrEqual(200)
    expect(marks.reduce((sum, { changeCount }) => sum + changeCount, 0)).toBe(5_000)
  })
})
