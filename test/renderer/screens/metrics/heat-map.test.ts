import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { HeatLayout } from '#renderer/screens/metrics/heat-map/heat-layout'
import { heatScaleTop } from '#renderer/screens/metrics/heat-map/heat-scale'
import HeatMapView from '#renderer/screens/metrics/heat-map/HeatMapView.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview, someSession } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { fakeTimeline } from '#test/renderer/support/fake-timeline'
import { someHeatTotals } from '#test/support/some-heat-totals'
import { someFault, someSplit } from '#test/support/timeline-events'
import type { HeatMap, HeatSpot } from '#tools/inspection/heat-map/common/heat-map'

const hex = (number: number) => number.toString(16).padStart(4, '0')
const rowsOf = (count: number) =>
  Array.from({ length: count }, (_none, row) => ({
    start: hex(row),
    end: hex(row + 1),
    label: row === 0 ? '' : `k${row}`,
    height: 1,
    isHotKey: false,
    regionId: 80_001 + row,
    regionCount: 1,
  }))
const totals = someHeatTotals([], { regionCount: 4 })
const someMap = (changes: Partial<HeatMap> = {}): HeatMap => ({
  source: 'own',
  measure: 'writes',
  fromMs: 40_000,
  untilMs: 100_000,
  ageMs: 0,
  intervalMs: 30_000,
  rows: rowsOf(4),
  endLabel: '',
  groups: [{ tableName: 'people', tableCount: 1, firstRow: 0, rowCount: 4 }],
  columns: [
    { fromMs: 40_000, toMs: 70_000 },
    { fromMs: 70_000, toMs: 100_000 },
  ],
  cells: [0, 0, -1, -1, 20, 80, 1, 1],
  most: 80,
  marks: [],
  totals,
  judged: { fromMs: 40_000, toMs: 100_000, isCurrent: true, totals },
  around: { wider: undefined, above: undefined, below: undefined },
  ...changes,
})
const spot: HeatSpot = {
  figures: [{ measure: 'writes', count: 2400, perSecond: 80, share: 0.9, busiest: undefined }],
  isEstimate: false,
  isIncomplete: false,
  regionId: 80_003,
  regionCount: 1,
  tableName: 'people',
  startLabel: 'k2',
  endLabel: 'k3',
}

let door: FakeApi
beforeEach(() => {
  door = new FakeApi()
})

async function open(map = someMap(), query = '') {
  door.answers.set('inspection.heatMap', () => map).set('inspection.heatSpot', () => spot)
  await door.router.push(`/metrics?view=keys${query}`)
  const global = { plugins: [door.plugin()] }
  const screen = mount(HeatMapView, { props: { minutes: 1 }, global, attachTo: document.body })
  onTestFinished(() => screen.unmount())
  await flushPromises()
  const cells = screen.get<HTMLElement>('[role=application]')
  vi.spyOn(cells.element, 'getBoundingClientRect').mockReturnValue(new DOMRect(0, 0, 100, 100))
  const send = async (type: string, fields: object) => {
    const event = Object.assign(new Event(type, { cancelable: true }), fields)
    cells.element.dispatchEvent(event)
    await flushPromises()
    return event
  }
  Object.assign(cells.element, { setPointerCapture: () => undefined })
  const point = (type: string, clientX: number, clientY: number, more: object = {}) =>
    send(`pointer${type}`, { clientX, clientY, button: 0, pointerId: 1, pointerType: 'mouse', ...more })
  const click = async (words: string) => {
    await screen
      .findAll('button')
      .find((each) => each.text() === words)
      ?.trigger('click')
    await flushPromises()
  }
  return { screen, cells, send, point, click }
}
const asked = (procedure: string) => door.calls.findLast((call) => call.procedure === procedure)?.input

const noAnswer = () => new Promise(() => undefined)

/** Call it before `open`. @returns lets the page ask again */
function fakePolling(): () => Promise<void> {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  return async () => {
    vi.advanceTimersByTime(1_000)
    await flushPromises()
  }
}

describe('heat map', () => {
  it('does not show the figures of a spot with the time of the next one', async () => {
    const { screen, send } = await open(someMap(), '&spot=0002-0003-70000-100000')
    const before = screen.get('.spot').text()
    door.answers.set('inspection.heatSpot', noAnswer)
    await send('keydown', { key: 'ArrowLeft' })
    expect(asked('inspection.heatSpot')).toMatchObject({ toMs: 70_000 })
    expect(screen.get('.spot').text()).toBe(before)
  })

  it.each(['', '&until=100000'])('offers the new region of a selected spot after a split%s', async (until) => {
    const poll = fakePolling()
    const { screen } = await open(someMap(), `&spot=0002-0003-70000-100000${until}`)
    door.answers.set('inspection.heatSpot', () => ({ ...spot, regionId: 80_009 }))
    await poll()
    expect(screen.get('.spot').text()).toContain('Open region 80009 as it is now')
  })

  it('does not judge a part of the keys as all of them while it waits for the whole map', async () => {
    const judged = { ...someMap().judged, totals: someHeatTotals([[900]], { regionCount: 4 }) }
    const { screen, click } = await open(someMap({ judged }), '&keys=0000-0004')
    useOverviewStore(door.pinia).receive(someOverview([]))
    door.answers.set('inspection.heatMap', noAnswer)
    await click('Show everything')
    expect(screen.get('h2.headline').text()).toMatch(/writes in view/)
  })

  it('zooms only in time if the dragged rectangle has all rows', async () => {
    const { point } = await open()
    await point('down', 50, 0)
    await point('move', 100, 100)
    await point('up', 100, 100)
    expect(door.router.currentRoute.value.query).toEqual({ view: 'keys', span: '30000' })
  })

  it('does not move in time when the wheel cannot zoom in any further', async () => {
    const { cells, send } = await open(someMap({ fromMs: 90_000 }), '&span=10000')
    cells.element.focus()
    await send('wheel', { shiftKey: true, deltaX: 0, deltaY: -100, deltaMode: 0, clientX: 20, clientY: 0 })
    expect(door.router.currentRoute.value.query).toEqual({ view: 'keys', span: '10000' })
  })

  it('does not say that the last row of a zoomed map reaches the end of its table', async () => {
    const { screen } = await open(someMap({ endLabel: 'k4' }), '&keys=0000-0004')
    await screen.get('input[value=table]').setValue()
    expect(screen.findAll('tbody th').map((keys) => keys.text())).toContain('k3 to k4')
  })

  it('keeps the order of the table while it has the focus', async () => {
    const poll = fakePolling()
    const { screen } = await open()
    await screen.get('input[value=table]').setValue()
    const first = screen.get('tbody button')
    await first.trigger('focusin')
    door.answers.set('inspection.heatMap', () => someMap({ cells: [90, 90, 0, 0, 7, 7, 1, 1] }))
    await poll()
    expect(screen.get('tbody tr').text()).toMatch(/R80003\s*7/)
    await first.trigger('focusout')
    expect(screen.get('tbody tr').text()).toContain('R80001')
  })

  it('shows the figures of a clicked spot, and opens its region', async () => {
    const { screen, point, click } = await open()
    await point('down', 80, 60)
    await point('up', 80, 60)
    expect(asked('inspection.heatSpot')).toEqual({
      keys: { start: '0002', end: '0003' },
      fromMs: 70_000,
      toMs: 100_000,
    })
    expect(screen.get('.spot').text()).toContain('80 writes per second')
    await click('Open region 80003 as it is now')
    expect(door.router.currentRoute.value.path).toBe('/regions/80003')
  })

  it('selects the busiest spot with the first arrow key, and zooms in on it with +', async () => {
    const { send, click } = await open()
    await send('keydown', { key: 'ArrowDown' })
    await send('keydown', { key: '+' })
    expect(asked('inspection.heatMap')).toMatchObject({ keys: { start: '0001', end: '0004' } })
    await click('Show everything')
    expect(asked('inspection.heatMap')).toMatchObject({ keys: undefined, spanMs: 60_000 })
  })

  it('leaves the wheel to the page unless the map has the focus and can zoom', async () => {
    const { cells, send } = await open()
    const turn = (deltaY: number) => send('wheel', { deltaX: 0, deltaY, deltaMode: 0, clientX: 0, clientY: 0 })
    expect((await turn(-100)).defaultPrevented).toBe(false)
    cells.element.focus()
    expect((await turn(100)).defaultPrevented).toBe(false)
    expect((await turn(-100)).defaultPrevented).toBe(true)
    expect(door.router.currentRoute.value.query['keys']).toBe('0000-0002')
  })

  it('zooms into a dragged rectangle', async () => {
    const { point } = await open()
    await point('down', 0, 30)
    await point('move', 50, 70)
    await point('up', 50, 70)
    expect(asked('inspection.heatMap')).toMatchObject({
      keys: { start: '0001', end: '0003' },
      spanMs: 30_000,
      untilMs: 70_000,
    })
  })

  it('zooms with two fingers, and selects nothing when they lift', async () => {
    const { point } = await open()
    const finger = (pointerId: number) => ({ pointerId, pointerType: 'touch' })
    await point('down', 50, 10, finger(1))
    await point('down', 50, 20, finger(2))
    await point('move', 50, 40, finger(2))
    await point('up', 50, 40, finger(2))
    await point('up', 50, 10, finger(1))
    expect(door.router.currentRoute.value.query).toEqual({ view: 'keys', keys: '0000-0003' })
  })

  it('reads the view from the address, and ignores invalid parts', async () => {
    await open(someMap(), '&measure=reads&keys=zz-01&span=99999999&until=x&spot=1')
    expect(asked('inspection.heatMap')).toMatchObject({
      measure: 'reads',
      keys: undefined,
      spanMs: 3_600_000,
      untilMs: undefined,
    })
    expect(asked('inspection.heatSpot')).toBeUndefined()
  })

  it('has a table, busiest first, in which unknown differs from zero', async () => {
    const { screen } = await open()
    await screen.get('input[value=table]').setValue()
    const rows = screen.findAll('tbody tr').map((row) => row.findAll('th, td').map((cell) => cell.text()))
    expect(rows.map((row) => row.slice(1, 6))).toEqual([
      ['k2 to k3', 'R80003', '80', '50', '80'],
      ['from k3', 'R80004', '1', '1', '1'],
      ['before k1', 'R80001', '0', '0', '0'],
      ['k1 to k2', 'R80002', 'Unknown', 'Unknown', 'Unknown'],
    ])
  })

  it('explains log entries and lists changes on a remote cluster', async () => {
    const marks = [{ ...someSplit(70_000), kind: 'split', id: 1, row: 2, changeCount: 1 }] as const
    fakeTimeline(door, [someSplit(70_000)])
    const { screen } = await open(someMap({ source: 'remote', measure: 'entries', ageMs: 120_000, marks }))
    useSessionStore().receive(someSession())
    await flushPromises()
    expect(screen.get('.note').text()).toMatch(/a batch of writes is one entry.*every 30 s,.*2 min old/s)
    expect(screen.find('input[value=reads]').exists()).toBe(false)
    expect(screen.get('.changes').text()).toContain('Region 80001 was split at people/m into 80003 and 80001')
    await screen.get('[aria-label="Show on the map"]').trigger('click')
    await flushPromises()
    expect(screen.get('.spot').text()).toContain('Region 80001 was split at people/m')
  })

  it('marks faults and elections with lines, and lists them', async () => {
    fakeTimeline(door, [someFault('node-paused', 1_000), someFault('node-failed', 80_000)])
    const { screen } = await open()
    useSessionStore().receive(someSession())
    useOverviewStore().receive(someOverview([]))
    await flushPromises()
    expect(screen.findAll('.marks .event').map((mark) => mark.attributes('title'))).toEqual([
      expect.stringContaining('S1 failed'),
    ])
    expect(screen.findAll('.changes .sentence').map((each) => each.text())).toEqual(['S1 failed'])
  })

  it('explains a selected mark', async () => {
    const marks = [{ ...someSplit(80_000), kind: 'split', id: 1, row: 2, changeCount: 1 }] as const
    const { screen } = await open(someMap({ marks }), '&spot=0002-0003-70000-100000')
    expect(screen.get('.spot').text()).toContain('Region 80001 was split at people/m')
  })

  it('says when the selected spot has left the map', async () => {
    const { screen } = await open(someMap(), '&spot=0002-0003-1000-2000')
    expect(screen.get('.spot').text()).toContain('outside the map')
  })

  it('says in the table which figures are those of the busiest region, and which rows have other tables', async () => {
    const rows = rowsOf(4).map((row) => ({ ...row, regionCount: 6 }))
    const groups = [{ tableName: 'people', tableCount: 2, firstRow: 0, rowCount: 4 }]
    const { screen } = await open(someMap({ rows, groups }))
    await screen.get('input[value=table]').setValue()
    const [first, second] = screen.findAll('tbody tr').map((row) => row.findAll('td').map((cell) => cell.text()))
    expect(first?.slice(0, 2)).toEqual(['people', 'the busiest of 6 regions'])
    expect(second?.[0]).toBe('people and 1 more table')
  })

  it('distinguishes rows that have several regions and no keys to name', async () => {
    const rows = rowsOf(4).map((row) => ({ ...row, label: '', regionCount: 3 }))
    const { screen } = await open(someMap({ rows }))
    await screen.get('input[value=table]').setValue()
    expect(screen.findAll('tbody th').map((cell) => cell.text())).toContain('R80002 and 2 more')
  })

  it('labels rows without a first key with their regions', () => {
    const rows = rowsOf(4).map((row) => ({ ...row, label: '' }))
    expect(new HeatLayout(someMap({ rows })).labels(400).map(({ text }) => text)).toContain('R80002')
    const spans = new HeatLayout(someMap({ rows })).regionSpans(400)
    expect(spans.at(-1)).toMatchObject({ regionId: rows.at(-1)?.regionId, bottom: 1 })
  })

  it('offers the loads while the cluster is idle', async () => {
    const { screen } = await open(someMap({ cells: Array.from({ length: 8 }, () => 0), most: 0 }))
    expect(screen.get('.empty-state').text()).toContain('Write load: Off')
  })

  it('names the busiest of many tables, and lets no labels overlap', () => {
    const groups = rowsOf(120).map((_row, firstRow) => ({ tableName: 't', tableCount: 1, firstRow, rowCount: 1 }))
    const cells = Array.from({ length: 240 }, (_none, cell) => (cell === 2 * 77 ? 80 : 0))
    const labels = new HeatLayout(someMap({ rows: rowsOf(120), groups, cells })).labels(400)
    expect(labels.map(({ group }) => group)).toContain(77)
    expect(Math.min(...labels.slice(1).map(({ y }, at) => (y - (labels[at]?.y ?? 0)) * 400))).toBeGreaterThan(17)
  })

  it('keeps the scale while the load wavers, and changes it when the load does', () => {
    const withMost = (most: number) => someMap({ cells: [0, 0, 0, 0, 1, most, 0, 0], most })
    expect([45, 110, 300, 10].map((most) => heatScaleTop(withMost(most), 100))).toEqual([100, 100, 400, 10])
  })
})
