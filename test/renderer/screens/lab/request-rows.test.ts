import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { nextTick, ref } from 'vue'
import { english } from '#renderer/locales/text'
import { placeRequests } from '#renderer/screens/lab/requests/place-requests'
import { requestChartOf } from '#renderer/screens/lab/requests/request-chart'
import RequestRows from '#renderer/screens/lab/requests/RequestRows.vue'
import { useTimeView } from '#renderer/screens/lab/requests/use-time-view'
import { timeAxis } from '#renderer/screens/lab/time-axis'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { RecordedCluster } from '#tools/lab/recording'
import type { LoggedRequest } from '#tools/simulation/cluster/clients/request-log'

const request = (client: number, askedAt: number, more: Partial<LoggedRequest> = {}): LoggedRequest => ({
  client: `client ${client}`,
  kind: 'get',
  key: 'ada',
  value: 'London',
  askedAt,
  endedAt: askedAt + 3,
  outcome: 'done',
  ...more,
})
const cluster = (at: number, state: RecordedCluster['nodes'][number]['state']): RecordedCluster => ({
  at,
  nodes: [{ nodeId: 20_001, name: 'store-1', state }],
  cutLinks: [],
  delayedLinks: [],
  slowDisks: [],
  brokenDisks: [],
})
const clusters = [cluster(0, 'starting'), cluster(5, 'running'), cluster(40, 'paused'), cluster(60, 'running')]
const few = [
  request(1, 10, { kind: 'put', value: 'Paris' }),
  request(2, 10, { kind: 'put-if', outcome: 'refused' }),
  request(2, 50, { endedAt: 200 }),
]
/** Both marked requests are of one client, a few events long. */
const thousands = Array.from({ length: 5_000 }, (_, place) =>
  request(1 + (place % 3), 4 * place, {
    ...(place === 30 && { kind: 'put', value: 'Paris', mark: 'missed' }),
    ...(place === 33 && { mark: 'wrong' }),
  }),
)

it('says how each request has ended, and knows no answer from after the end of the recording', () => {
  const { bars, rows, bands } = requestChartOf(few, clusters, 100)
  expect(rows.map(english)).toEqual(['Client 1', 'Client 2'])
  expect(bars.map(({ from, to, text }) => [from, to, english(text())])).toEqual([
    [10, 13, 'write ada = Paris'],
    [10, 13, 'write ada = London on a condition: refused'],
    [50, 100, 'read ada: no answer'],
  ])
  expect(bands.map(({ from, to, faults }) => [from, to, english(faults)])).toEqual([[40, 60, 'S1 is paused']])
})

it('labels the wrong answer and its write among thousands of requests, without covering either', () => {
  const axis = timeAxis({ from: 0, to: 20_000 }, 600)
  const { bars, labels } = placeRequests(requestChartOf(thousands, [], 20_000), axis, english)
  expect(bars.length).toBeLessThan(600)
  const marked = bars.slice(-2)
  expect(marked.map(({ bar }) => [bar.mark, bar.row])).toEqual([
    ['missed', 0],
    ['wrong', 1],
  ])
  for (const [place, words] of ['Confirmed before: write ada = Paris', 'Impossible: read ada → London'].entries()) {
    const { left, width, bar } = marked[place]!
    expect(labels[place]).toMatchObject({ text: words, row: bar.row })
    expect(labels[place]!.left - left - width).toBeGreaterThan(0)
    expect(labels[place]!.left - left - width).toBeLessThan(10)
  }
})

it('zooms to the wrong answer, follows the cursor, and shows all of the next run', async () => {
  const event = ref(20_000)
  const run = ref(1)
  const view = useTimeView({
    run: () => run.value,
    whole: () => ({ from: 0, to: 20_000 }),
    event: () => event.value,
    chart: () => requestChartOf(thousands, [], 20_000),
    focus: () => undefined,
    seek: (to: number) => (event.value = to),
  })
  view.showWrong()
  await nextTick()
  expect([view.zoomed, event.value]).toEqual([{ from: 113, to: 143 }, 135])
  event.value = 1_000
  await nextTick()
  expect(view.zoomed).toEqual({ from: 985, to: 1_015 })
  run.value = 2
  await nextTick()
  expect(view.zoomed).toBeUndefined()
})

it('opens a long run near its mistake, with rows for the marked requests only', () => {
  const view = useTimeView({
    run: () => 1,
    whole: () => ({ from: 0, to: 20_000 }),
    event: () => 135,
    chart: () => requestChartOf(thousands, [], 20_000),
    focus: () => ({ from: 120, to: 135 }),
    seek: () => undefined,
  })
  expect(view.zoomed).toEqual({ from: 80, to: 200 })
  expect(view.chart?.rows.map(english)).toEqual(['Client 1', 'Client 1', 'Others'])
  view.showAll()
  expect(view.chart?.rows).toHaveLength(4)
})

function mountRows() {
  const props = {
    chart: requestChartOf(few, clusters, 100),
    axis: timeAxis({ from: 0, to: 100 }, 1_018),
    event: 0,
    hasRows: true,
  }
  const rows = mount(RequestRows, { props, global: { plugins: [new FakeApi().plugin('en')] } })
  const sought = () => rows.emitted<[number]>('seek')?.at(-1)?.[0] ?? -1
  return { rows, sought, list: rows.get('[role=listbox]') }
}

it('does not repeat the name of a client that has two rows', async () => {
  const { rows } = mountRows()
  await rows.setProps({ chart: requestChartOf(thousands, [], 20_000) })
  const names = rows.findAll('.names span').map((name) => name.text())
  expect(names.slice(0, 2)).toEqual(['Client 1', 'same client'])
})

it('goes from request to request with the arrow keys, also at one event, and says each with its faults', async () => {
  const { rows, sought, list } = mountRows()
  const heard: unknown[] = []
  for (const key of ['ArrowRight', 'ArrowRight', 'ArrowRight', 'ArrowLeft']) {
    await list.trigger('keydown', { key })
    await rows.setProps({ event: sought() })
    heard.push([sought(), rows.get(`[id="${list.attributes('aria-activedescendant')}"]`).text()])
  }
  expect(heard).toEqual([
    [13, 'Client 1: write ada = Paris'],
    [13, 'Client 2: write ada = London on a condition: refused'],
    [50, 'Client 2: read ada: no answer. Meanwhile: S1 is paused'],
    [13, 'Client 2: write ada = London on a condition: refused'],
  ])
})

it('goes to the answer of a clicked bar, and elsewhere to the clicked event', async () => {
  const { sought, list } = mountRows()
  await list.trigger('click', { clientX: 112, clientY: 5 })
  expect(sought()).toBe(13)
  await list.trigger('click', { clientX: 809, clientY: 5 })
  expect(sought()).toBe(80)
})
