import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { beforeEach, expect, it } from 'vitest'
import HeatSummary from '#renderer/screens/metrics/heat-map/HeatSummary.vue'
import { FakeApi } from '#test/renderer/support/fake-api'
import { someHeatTotals } from '#test/support/some-heat-totals'
import type { HeatMap, HeatTotals } from '#tools/inspection/heat-map/common/heat-map'

const hotRange = someHeatTotals([[860], [140]])
const halves = someHeatTotals([[200], [260], [260], [100], [180]], { regionCount: 600 })

let api: FakeApi
let shown: VueWrapper
beforeEach(() => {
  api = new FakeApi()
  return () => shown.unmount()
})

const judge = (totals: HeatTotals, isCurrent = true) => ({ fromMs: 0, toMs: 10_000, isCurrent, totals })

async function show(
  totals: HeatTotals,
  { isZoomed = false, ...more }: Record<string, unknown> & { isZoomed?: boolean } = {},
) {
  const map = {
    source: 'own',
    measure: 'writes',
    cells: [],
    columns: [],
    judged: judge(totals),
    ...more,
  } as unknown as HeatMap
  shown = mount(HeatSummary, { props: { map, isZoomed }, global: { plugins: [api.plugin()] }, attachTo: document.body })
  await flushPromises()
  return shown.text()
}

it('says where half of the writes go', async () => {
  const text = await show(halves)
  expect(text).toMatch(/52\s% of all writes go to 2 of 600 regions: people, keys from b to d\./)
})

it('does not call a remote cluster quiet before its first figures', async () => {
  const given = { source: 'remote', measure: 'entries' }
  expect(await show(someHeatTotals([]), given)).toContain('There are no figures for this period yet.')
})

it('says that it means only the keys in view', async () => {
  expect(await show(hotRange, { isZoomed: true })).toMatch(/86\s% of all writes in view go/s)
})

it('says which time it means', async () => {
  expect(await show(hotRange)).toMatch(/Based on the last 10\ss/)
})

it('names the times of a past load', async () => {
  expect(await show(hotRange, { judged: judge(hotRange, false) })).toMatch(/86\s%.*Based on the time from \d/s)
})

it('names the tables of more regions than the totals list', async () => {
  const totals = { ...hotRange, regionCount: 677, regionsWithHalf: 23, tablesWithHalf: ['orders'] }
  expect(await show(totals)).toContain('Half of all writes go to 23 of 677 regions: orders.')
})
