import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { useComparisonStore } from '#renderer/parts/problems/comparison-store'
import RegionTable from '#renderer/screens/regions/table/RegionTable.vue'
import type { Language } from '#renderer/services/i18n/i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview } from '#test/renderer/support/cluster-scene'
import { apiError, closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { remoteSession } from '#test/renderer/support/remote-session'
import { comparisonCoverage } from '#test/support/coverage'
import { groupDifferences, type RegionDifference } from '#tools/inspection/comparison/common/region-differences'
import type { ComparisonResult } from '#tools/inspection/comparison/read-comparison'
import { somePage } from './some-regions'

const missing: RegionDifference = {
  kind: 'missing-replica',
  severity: 'error',
  regionId: 1055,
  tableName: 'SHOP.ORDERS',
  storeId: 20_001,
  coordinators: 'NORMAL',
  store: '',
}
const epoch: RegionDifference = {
  ...missing,
  kind: 'other-epoch',
  severity: 'warning',
  regionId: 7,
  tableName: undefined,
}

let api: FakeApi
let answer: () => ComparisonResult

const comparisonOf = (differences: RegionDifference[], more: Partial<ComparisonResult> = {}): ComparisonResult => ({
  takenAtMs: 0,
  regionCount: 77,
  storeCount: 3,
  onlyMap: false,
  hasAllTables: true,
  groups: groupDifferences(differences, 1_795_385_000_000),
  differences,
  differenceCount: differences.length,
  unread: [],
  oldLocks: [],
  coverage: comparisonCoverage,
  ...more,
})

beforeEach(() => {
  api = new FakeApi()
  answer = () => comparisonOf([missing, epoch])
  api.answers.set('inspection.compare', () => answer())
})

async function open(language: Language = 'en', address = '/regions?view=compare') {
  await api.router.push(address)
  const view = mount(RegionTable, { global: { plugins: [api.plugin(language)] }, attachTo: document.body })
  await flushPromises()
  return view
}

describe('comparison of the coordinators with the stores', () => {
  it('lists differences, filters them, and opens the region', async () => {
    const view = await open()
    expect(view.text()).toContain('2 differences in 77 regions')
    const rows = () => view.findAll('[role=row]').slice(1)
    expect(rows().map((row) => row.text())).toEqual([
      expect.stringMatching(/replica missing.*1055.*SHOP\.ORDERS/),
      expect.stringMatching(/epochs differ.*7/),
    ])
    await view.get('input[type=text]').setValue('orders')
    await flushPromises()
    expect(rows()).toHaveLength(1)
    await view.get('[role=grid]').trigger('keydown', { key: 'Enter' })
    await flushPromises()
    expect(api.router.currentRoute.value.fullPath).toBe('/regions/1055')
  })

  it('is the filter "Find mismatches" of all regions, and keeps the other filters', async () => {
    api.answers.set('inspection.regionRows', () => somePage(0, 100, 77))
    api.answers.set('tables.tree', () => [])
    const view = await open('en', '/regions?view=table&text=orders')
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running' })
    await flushPromises()
    const toggle = async () => {
      await view
        .findAll('button')
        .find((button) => button.text() === 'Find mismatches')
        ?.trigger('click')
      await flushPromises()
    }
    await toggle()
    expect(
      view
        .findAll('[role=row]')
        .slice(1)
        .map((row) => row.text()),
    ).toEqual([expect.stringContaining('1055')])
    await toggle()
    expect(api.router.currentRoute.value.query).toEqual({ view: 'table', text: 'orders' })
    expect(view.text()).not.toContain('differences in')
  })

  it('says what to do about the clicked difference, and shows its region', async () => {
    const view = await open()
    useSessionStore(api.pinia).receive(remoteSession())
    await useComparisonStore(api.pinia).run()
    await flushPromises()
    expect(view.get('.explained').text()).toMatch(
      /^One region has a missing replica\. .* region move 1055 --from 20001/,
    )
    await view.findAll('[role=row]')[2]?.trigger('click')
    await flushPromises()
    expect(view.get('.explained').text()).toMatch(/^One region has a replica with another epoch\. /)
    expect(api.router.currentRoute.value.query['inspect']).toBe('region-7')
  })

  it('does not take stores that were not compared for healthy ones', async () => {
    const error = { code: 'RPC_DEADLINE_EXCEEDED', message: 'No answer.', details: {} } as const
    answer = () => comparisonOf([], { unread: [{ storeId: 20_003, address: '10.0.0.3:20003', error }] })
    const view = await open()
    expect(view.text()).toContain('No differences in what could be compared')
    expect(view.text()).not.toContain('The coordinators and the stores agree')
  })

  it('asks the stores if only the map of a large cluster was checked', async () => {
    const coverage = { ...comparisonCoverage, replicas: 'skipped', indexes: 'skipped' } as const
    api.answers.set('inspection.lastComparison', () => comparisonOf([missing, epoch], { onlyMap: true, coverage }))
    answer = () => comparisonOf([missing])
    const view = await open()
    useOverviewStore(api.pinia).receive({ ...someOverview([]), comparisonId: 2 })
    await flushPromises()
    expect(useComparisonStore(api.pinia).comparison?.onlyMap).toBe(true)
    expect(view.text()).toContain('1 difference in 77 regions')
  })

  it('says which indexes it could not compare with their vectors', async () => {
    answer = () => comparisonOf([], { uncountedIndexes: 2 })
    expect((await open()).text()).toContain('The vectors of 2 regions were not counted')
  })

  it('does not claim that regions agree which the user changes step by step', async () => {
    answer = () => ({ ...comparisonOf([]), omitsStepped: true })
    expect((await open()).text()).toMatch(/step by step are left out.*The rest is not known/)
  })

  it('compares again when the user returns to it', async () => {
    const earlier = await open()
    earlier.unmount()
    answer = () => comparisonOf([missing])
    expect((await open()).text()).toContain('1 difference in 77 regions')
  })

  it('says that everything agrees', async () => {
    answer = () => comparisonOf([])
    expect((await open()).text()).toContain('The coordinators and the stores agree')
    expect((await open('zh-CN')).text()).toContain('Coordinator 与 Store 的元数据一致')
  })

  it('keeps the last result when the next comparison fails', async () => {
    const view = await open()
    answer = () => {
      throw apiError({ code: 'RPC_UNAVAILABLE', message: 'No coordinator answers.', details: {} })
    }
    const again = view.findAll('button').find((button) => button.text() === 'Compare again')
    await again?.trigger('click')
    await flushPromises()
    expect(view.findAll('[role=row]')).toHaveLength(3)
    expect(view.text()).toContain('RPC_UNAVAILABLE')
  })

  it('no longer says that everything agrees when the next comparison fails', async () => {
    answer = () => comparisonOf([])
    const view = await open()
    answer = () => {
      throw apiError({ code: 'RPC_UNAVAILABLE', message: 'No coordinator answers.', details: {} })
    }
    await useComparisonStore(api.pinia).run()
    await flushPromises()
    expect(view.text()).toContain('RPC_UNAVAILABLE')
    expect(view.text()).not.toContain('The coordinators and the stores agree')
  })

  it('does not say that everything agrees while the next comparison waits for an answer', async () => {
    answer = () => comparisonOf([])
    const view = await open()
    api.answers.set('inspection.compare', () => new Promise(() => undefined))
    void useComparisonStore(api.pinia).run()
    await flushPromises()
    expect(view.text()).toContain('Comparing …')
    expect(view.text()).not.toContain('The coordinators and the stores agree')
  })

  it('does not say that everything agrees while the cluster does not answer', async () => {
    answer = () => comparisonOf([])
    const view = await open()
    useSessionStore(api.pinia).receive(remoteSession())
    await flushPromises()
    expect(view.text()).toContain('The coordinators and the stores agree')
    useSessionStore(api.pinia).receive(remoteSession({ state: 'reconnecting' }))
    await flushPromises()
    expect(view.text()).not.toContain('The coordinators and the stores agree')
  })
})
