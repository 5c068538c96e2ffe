import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import type { DifferingRow } from '#database/client/common/differing-rows'
import RegionTable from '#renderer/screens/regions/table/RegionTable.vue'
import type { Language } from '#renderer/services/i18n/i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview } from '#test/renderer/support/cluster-scene'
import { closedSession, apiError, FakeApi } from '#test/renderer/support/fake-api'
import type { RegionRowsPage, RegionRowsQuery } from '#tools/inspection/regions/region-rows'
import { somePage, someRegion } from './some-regions'

let door: FakeApi
let page: RegionRowsPage
let failure: unknown
let queries: RegionRowsQuery[]

beforeEach(() => {
  door = new FakeApi()
  queries = []
  failure = undefined
  page = somePage(0, 200, 2, {
    rows: [someRegion(80001), someRegion(80002, { leaderStoreId: undefined, concerns: ['no-leader'] })],
    concerns: {
      'no-leader': 1,
      degraded: 0,
      'replication-lag': 0,
      'other-epoch': 0,
      'under-replicated': 0,
      'engine-failed': 0,
      'rows-missing': 0,
      'index-failed': 0,
      'index-not-ready': 0,
      'index-incomplete': 0,
    },
  })
  door.answers.set('inspection.regionRows', (query: RegionRowsQuery) => {
    queries.push(query)
    if (failure !== undefined) throw failure
    return page
  })
  door.answers.set('tables.tree', () => [])
})

async function open(address = '/regions', language: Language = 'en') {
  await door.router.push(address)
  const screen = mount(RegionTable, { global: { plugins: [door.plugin(language)] }, attachTo: document.body })
  useSessionStore().receive({ ...closedSession, phase: 'running' })
  await flushPromises()
  return screen
}

const cells = (row: { findAll(selector: string): Array<{ text(): string }> }) =>
  row.findAll('[role=gridcell]').map((cell) => cell.text())

describe('table of regions', () => {
  it('shows a few columns with plain headings at first', async () => {
    const screen = await open()
    const titles = screen.findAll('[role=columnheader]').map((title) => title.text().replace(/[↑↓]$/, ''))
    expect(titles).toEqual(['Region', 'Name', 'Problems', 'Leader', 'Replicas', 'Epoch', 'State', 'Size'])
  })

  it.each([{ answers: false }, { state: 'STORE_OFFLINE' }])(
    'marks and names a store that is down: %o',
    async (down) => {
      page = { ...page, rows: [someRegion(80001, { concerns: ['degraded'], storeIds: [20001, 20002, 20003] })] }
      const screen = await open()
      const overview = someOverview([])
      const stores = overview.stores.map((store) => (store.storeId === 20003 ? { ...store, ...down } : store))
      useOverviewStore().receive({ ...overview, stores })
      await flushPromises()
      expect(screen.findAll('.replicas .down').map((badge) => badge.text())).toEqual(['S3'])
      expect(screen.get('[role=gridcell] .concern').text()).toBe('S3 down')
    },
  )

  it('marks the region whose replicas have different rows', async () => {
    page = { ...page, rows: [someRegion(80001), someRegion(80002)] }
    const screen = await open()
    const differences = [{ regionId: 80002 } as DifferingRow] as const
    useOverviewStore().receive({
      ...someOverview([]),
      differingRows: differences,
    })
    await flushPromises()
    const marked = screen.findAll('[role=row]').filter((row) => row.text().includes('Rows differ'))
    expect(marked.map((row) => row.text())).toEqual([expect.stringContaining('80002')])
  })

  it('names all columns like DingoDB', async () => {
    const screen = await open('/regions?columns=all')
    const titles = screen.findAll('[role=columnheader]').map((title) => title.text().replace(/[↑↓]$/, ''))
    expect(titles).toEqual(expect.arrayContaining(['REGION_ID', 'REGION_NAME', 'EPOCH', 'LEADER_ID', 'START_KEY']))
    const [first, second] = screen.findAll('[role=row][aria-rowindex]').slice(1)
    expect(cells(first!).slice(0, 3)).toEqual(['80001', 'region_80001', ''])
    // Leader and replicas come first.
    expect(cells(first!).slice(5, 8)).toEqual(['1-2', expect.any(String), 'NORMAL'])
    expect(cells(second!)).toContain('no leader')
    const key = first!.findAll('[role=gridcell]').find((cell) => cell.text() === 'users/a')
    expect(key?.attributes('title')).toBe('75736572732f61')
    expect(screen.text()).toContain('2 regions')
  })

  it('loads the regions that the URL selects, and keeps changes in the URL', async () => {
    const screen = await open('/regions?concern=no-leader&group=table&sort=lag&order=down&text=users')
    expect(queries.at(-1)).toMatchObject({
      concerns: ['no-leader'],
      groupBy: 'table',
      sortBy: 'lag',
      descending: true,
      text: 'users',
      offset: 0,
      limit: 100,
    })
    await screen.get('button[aria-pressed=true]').trigger('click')
    await flushPromises()
    expect(door.router.currentRoute.value.query['concern']).toBeUndefined()
    expect(queries.at(-1)?.concerns).toEqual([])
  })

  it('opens a region by Enter in the grid, or by typing its id', async () => {
    const screen = await open('/regions')
    await screen.get('[role=grid]').trigger('keydown', { key: 'ArrowDown' })
    await screen.get('[role=grid]').trigger('keydown', { key: 'Enter' })
    await flushPromises()
    expect(door.router.currentRoute.value.path).toBe('/regions/80002')
    screen.unmount()
    const again = await open('/regions?text=80001')
    await again.get('input[type=text]').trigger('keydown', { key: 'Enter' })
    await flushPromises()
    expect(door.router.currentRoute.value.path).toBe('/regions/80001')
  })

  it('shows the clicked region in the inspector', async () => {
    const screen = await open('/regions?columns=raft')
    await screen.findAll('[role=row][aria-rowindex]')[1]!.trigger('click')
    await flushPromises()
    expect(door.router.currentRoute.value.query).toEqual({ columns: 'raft', inspect: 'region-80001' })
    expect(screen.get('[aria-selected=true]').text()).toContain('80001')
  })

  it('shows a heading for each group', async () => {
    page = { ...page, groups: [{ key: '60001', label: 'users', offset: 0, count: 2 }] }
    const screen = await open('/regions?group=table')
    expect(
      screen
        .findAll('[role=row][aria-rowindex]')
        .slice(1)
        .map((row) => cells(row)[0]),
    ).toEqual(['users (2)', '80001', '80002'])
  })

  it('offers to create a table if there are no regions, and to reset a filter without matches', async () => {
    page = somePage(0, 200, 0)
    const empty = await open()
    expect(empty.text()).toContain('No regions yet')
    await empty.get('button:last-of-type').trigger('click')
    empty.unmount()
    page = { ...page, all: 5 }
    const filtered = await open('/regions?text=nothing')
    expect(filtered.text()).toContain('None of the regions passes all filters')
  })

  it('reports why the coordinators did not answer, and retries', async () => {
    failure = apiError({ code: 'RPC_UNAVAILABLE', message: 'No coordinator answers.', details: {} })
    const screen = await open()
    expect(screen.get('article').text()).toContain('RPC_UNAVAILABLE')
    failure = undefined
    await screen.get('article footer button').trigger('click')
    await flushPromises()
    expect(screen.find('article').exists()).toBe(false)
    expect(screen.text()).toContain('80001')
  })

  it('shows the table in Chinese', async () => {
    const screen = await open('/regions', 'zh-CN')
    expect(screen.text()).toContain('2 个 Region')
    expect(screen.text()).not.toMatch(/regions|Refresh|Columns|Needs/)
  })
})
