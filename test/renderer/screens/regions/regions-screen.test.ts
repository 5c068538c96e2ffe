import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { defineComponent, h, KeepAlive, ref } from 'vue'
import type { DifferingRow } from '#database/client/common/differing-rows'
import { text } from '#renderer/locales/text'
import RegionsScreen from '#renderer/screens/regions/RegionsScreen.vue'
import type { Language } from '#renderer/services/i18n/i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { apiError, FakeApi } from '#test/renderer/support/fake-api'
import { fakeTimeline } from '#test/renderer/support/fake-timeline'
import { remoteSession } from '#test/renderer/support/remote-session'
import { someFault, someJob } from '#test/support/timeline-events'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import { detailWithLogs, pageOf, type SketchedLog } from './some-logs'
import { somePage } from './some-regions'

interface HappyWindow {
  readonly happyDOM: { setViewport(size: { width: number }): void }
}

let api: FakeApi
let logs: Array<SketchedLog | undefined>
let tiles: readonly RegionTile[]
const upToDate = { terms: [2, 2, 3, 3], committed: 4 }

beforeEach(() => {
  // In narrow windows, the list is a menu and the right column is closed.
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  logs = [{ ...upToDate, leads: true }, upToDate, upToDate]
  tiles = [
    someTile(80_001, { keys: { from: '', to: 'g' } }),
    someTile(80_002, { keys: { from: 'g', to: '' }, leaderStoreId: 20_002 }),
  ]
  api.answers.set('inspection.regionDetail', ({ regionId }: { regionId: number }) => {
    const detail = detailWithLogs(logs)
    return { ...detail, row: { ...detail.row, regionId } }
  })
  api.answers.set('inspection.raftLog', (input: { storeId: number; fromIndex: number; limit: number }) => {
    const log = logs[input.storeId - 20_001]
    if (log === undefined) throw new Error('The store does not answer.')
    return pageOf(input.storeId, log, input.fromIndex, input.limit)
  })
  api.answers.set('inspection.regionRows', () => somePage(0, 100, 50))
  api.answers.set('tables.tree', () => [])
})

const isInView = ref(true)
const kept = defineComponent(() => () => h(KeepAlive, () => (isInView.value ? h(RegionsScreen) : undefined)))

async function open(address = '/regions/80001?view=log', language: Language = 'en') {
  isInView.value = true
  await api.router.push(address)
  const screen = mount(kept, { global: { plugins: [api.plugin(language)] }, attachTo: document.body })
  useSessionStore(api.pinia).receive(someSession())
  useOverviewStore(api.pinia).receive(someOverview(tiles))
  await flushPromises()
  return screen
}

type Screen = Awaited<ReturnType<typeof open>>
const headline = (screen: Screen) => screen.get('h2').text()
const lane = (screen: Screen, at: number) => screen.findAll('[role=row]')[at]!
const visible = (screen: Screen) =>
  lane(screen, 0)
    .findAll('[role=gridcell]')
    .map((cell) => cell.get('span').text())
const query = () => api.router.currentRoute.value.query

describe('regions screen', () => {
  it('names the store whose entries never got a majority, and selects the first of them', async () => {
    logs[0] = { terms: [2, 2, 4, 4, 4], committed: 5, leads: true }
    logs[1] = { terms: [2, 2, 4, 4, 4], committed: 5 }
    logs[2] = { terms: [2, 2, 3, 3], committed: 2 }
    const screen = await open()
    expect(headline(screen)).toBe('S3 has two entries that never got a majority')
    expect(
      lane(screen, 2)
        .findAll('.replaced')
        .map((cell) => [cell.get('span').text(), cell.get('small').text()]),
    ).toEqual([
      ['k3', 'v3'],
      ['k4', 'v4'],
    ])
    expect(screen.get('aside h2').text()).toBe('k3 = v3')
    expect(lane(screen, 2).text()).toContain('3 behind')
    expect(screen.get('aside').text()).toMatch(/Entry 3 on S3.*never committed.*Is a write lost here\?/s)
    expect(screen.text()).toContain('S1 replaces entries 3 and 4 on S3')
    const [repair] = screen.findAll('aside button').filter((button) => button.text() === 'Watch the repair')
    await repair!.trigger('click')
    await flushPromises()
    expect(api.router.currentRoute.value.fullPath).toBe('/live?region=80001')
  })

  it('says that all replicas are up to date, and lists regions by id and keys', async () => {
    const screen = await open()
    expect(headline(screen)).toBe('The logs of all replicas are up to date')
    expect(screen.findAll('nav a').map((link) => link.text())).toEqual([
      'All regions2',
      '80001before gS1',
      '80002from gS2',
    ])
  })

  it('moves through the entries with the arrow keys, Home and End', async () => {
    const screen = await open()
    const grid = screen.get('[role=grid]')
    const press = async (key: string) => {
      await grid.trigger('keydown', { key })
      await flushPromises()
      return [query()['store'], query()['entry']]
    }
    expect(await press('ArrowLeft')).toEqual(['20001', '3'])
    expect(await press('ArrowDown')).toEqual(['20002', '3'])
    expect(await press('Home')).toEqual(['20002', '1'])
    expect(await press('End')).toEqual(['20002', '4'])
    expect(grid.attributes('aria-activedescendant')).toBe(screen.get('[aria-selected=true]').attributes('id'))
  })

  it('shows the id of a region, and scrolls the list to it', async () => {
    const scrolled = vi.spyOn(HTMLElement.prototype, 'scrollIntoView').mockImplementation(() => undefined)
    const screen = await open('/regions/80002')
    expect(screen.text()).toContain('Region 80002: users, ')
    expect(scrolled.mock.contexts.at(-1)).toBe(screen.get('nav [aria-current]').element)
    scrolled.mockRestore()
  })

  it('shows another region when the address changes', async () => {
    const screen = await open()
    await api.router.push('/regions/80002')
    await flushPromises()
    expect(screen.text()).toContain('Region 80002')
  })

  it('shows the same entries again when the user returns', async () => {
    logs = logs.map((log) => log && { ...log, terms: Array.from({ length: 100 }, () => 2), committed: 100 })
    const screen = await open()
    expect(visible(screen)).toEqual(['k97', 'k98', 'k99', 'k100'])
    await screen.get('[role=grid]').trigger('wheel', { deltaY: -2000 })
    expect(visible(screen)).toEqual(['k47', 'k48', 'k49', 'k50'])
    isInView.value = false
    await flushPromises()
    isInView.value = true
    await flushPromises()
    expect(visible(screen)).toEqual(['k47', 'k48', 'k49', 'k50'])
  })

  it('keeps the log of a store that goes down, with the age of its data', async () => {
    const screen = await open()
    logs[2] = undefined
    useSessionStore(api.pinia).receive(someSession({ 20_003: 'killed' }))
    useOverviewStore(api.pinia).receive({ ...someOverview(tiles), takenAtMs: 13_000 })
    await flushPromises()
    expect(headline(screen)).toBe('S3 does not answer')
    expect(lane(screen, 2).text()).toMatch(/Not answering\s*12 s old/)
    expect(
      lane(screen, 2)
        .findAll('.committed')
        .map((cell) => cell.get('span').text()),
    ).toEqual(['k1', 'k2', 'k3', 'k4'])
  })

  it('says which entries are in a snapshot', async () => {
    logs = logs.map((log) => log && { ...log, first: 4001 })
    const screen = await open()
    await screen.get('[role=grid]').trigger('keydown', { key: 'Home' })
    await flushPromises()
    expect(lane(screen, 0).text()).toContain('Entries 1 to 4,000 are in a snapshot')
  })

  it('begins the history of a region when it was created', async () => {
    const killed = (atMs: number, nodeId: number) => someFault('node-killed', atMs, { nodeIds: [nodeId] })
    fakeTimeline(api, [killed(4000, 20_001), someJob('region-created', 5000), killed(6000, 20_002)])
    const screen = await open('/regions/80001?view=history')
    await flushPromises()
    expect(screen.text()).toContain('You killed S2')
    expect(screen.text()).not.toContain('You killed S1')
  })

  it('has three tabs, begins with Metadata, and keeps the tab in the next region', async () => {
    const screen = await open('/regions/80001')
    expect(screen.findAll('.title-row label').map((tab) => tab.text())).toEqual(['Metadata', 'Log', 'History'])
    expect(screen.get('.title-row').text()).not.toContain('More')
    expect(headline(screen)).toBe('The coordinators and all 3 stores agree on the metadata')
    await screen.get('input[value=log]').setValue()
    await flushPromises()
    expect(screen.findAll('nav a').map((link) => link.attributes('href'))).toEqual([
      '/regions?view=table',
      '/regions/80001?view=log',
      '/regions/80002?view=log',
    ])
  })

  it.each([
    ['/regions/80001?store=20002&entry=3', 'Log'],
    ['/regions/80001?store=20002', 'Metadata'],
    ['/regions/80001?view=fields', 'Metadata'],
    ['/regions/80001?view=record', 'Metadata'],
    ['/regions/80001?view=entries', 'Log'],
    ['/regions/80001?view=peers', 'History'],
    ['/regions?view=scheduling', 'History'],
  ])('opens the saved link %s on the tab %s', async (address, tab) => {
    expect((await open(address)).get('.title-row .chosen').text()).toBe(tab)
  })

  describe.each(['/regions/80001', '/regions/80001?view=log'])('the headline of %s', (address) => {
    const lastKnown = 'This is the last known state of the region'

    it('gives no verdict after a read has failed', async () => {
      const screen = await open(address)
      api.answers.set('inspection.regionDetail', () => {
        throw apiError({ code: 'RPC_UNAVAILABLE', message: 'No coordinator answers.', details: {} })
      })
      useOverviewStore(api.pinia).receive(someOverview([someTile(80_001, { leaderStoreId: 20_003 })]))
      await flushPromises()
      expect(headline(screen)).toBe(lastKnown)
    })

    it('gives no verdict while a remote cluster does not answer', async () => {
      const screen = await open(address)
      useSessionStore(api.pinia).receive({ ...someSession(), remote: remoteSession({ state: 'reconnecting' }).remote })
      await flushPromises()
      expect(headline(screen)).toBe(lastKnown)
    })
  })

  it('begins with the table from 40 regions on', async () => {
    tiles = Array.from({ length: 40 }, (_, at) => someTile(80_001 + at))
    const screen = await open('/regions')
    expect(screen.text()).toContain('50 regions')
    expect(api.calls.map(({ procedure }) => procedure)).not.toContain('inspection.regionDetail')
  })

  it('shows the regions screen in Chinese', async () => {
    const screen = await open('/regions/80001?view=log', 'zh-CN')
    expect(headline(screen)).toBe('所有副本的日志都是最新的')
    expect(screen.text()).not.toMatch(/committed|behind|Entry|Show/)
  })
})

describe('comparing the rows of a region', () => {
  const difference: DifferingRow = {
    regionId: 80_001,
    logIndex: 9,
    foundAtMs: 1_000,
    columnFamily: 'default',
    storedKeyHex: '72ff',
    key: 'people/ada',
    timestamp: '7',
    replicas: [20_001, 20_002, 20_003].map((storeId) => ({
      storeId,
      engine: 'rocksdb',
      isSuspect: storeId === 20_003,
      version:
        storeId === 20_003
          ? text('rowComparison.version.missing')
          : text('rowComparison.version.present', { value: 'hello' }),
    })),
  }
  const section = (screen: Screen) => screen.get('section[aria-label="Rows of the replicas"]')

  it('names the replicas that were equal and the one that was left out, until the stores report a difference', async () => {
    const notCompared = [text('rowComparison.skipped.noAnswer', { store: 'S3' })]
    const result = { regionId: 80_001, outcome: 'incomplete', logIndex: 5, comparedStoreIds: [20_001, 20_002] }
    api.answers.set('regions.compareRows', () => [{ ...result, versionCount: 4, notCompared }])
    api.answers.set('inspection.overview', () => someOverview(tiles))
    const screen = await open('/regions/80001')
    expect(section(screen).text()).not.toContain('had the same rows')
    await section(screen).get('button').trigger('click')
    await flushPromises()
    expect(section(screen).text()).toMatch(/S3 was not compared.* S1 and S2 had the same rows at log entry 5/)

    useOverviewStore(api.pinia).receive({ ...someOverview(tiles), differingRows: [difference] })
    await flushPromises()
    expect(headline(screen)).toBe('The replicas have different rows')
    expect(screen.get('nav [aria-current]').text()).toContain('Rows differ')
    expect(section(screen).text()).toMatch(/people\/ada.*S1 rocksdb\s*has hello.*S3 rocksdb\s*lacks this version/s)
    expect(section(screen).text()).not.toContain('had the same rows')
    expect(
      section(screen)
        .findAll('a')
        .map((link) => link.attributes('href')),
    ).toEqual([expect.stringMatching(/workbench.*20003.*72ff/)])
  })

  it('counts the rows of a DingoDB, says that only numbers were compared, and shows a replica that lacks rows', async () => {
    const overview = { ...someOverview(tiles), hasOwnNodes: false }
    api.answers.set('inspection.overview', () => overview)
    const screen = await open('/regions/80001')
    useOverviewStore(api.pinia).receive(overview)
    const counted = { logIndex: 5, comparedStoreIds: [20_001, 20_002], notCompared: [], onlyNumbers: true }
    const compare = async (result: object) => {
      api.answers.set('regions.compareRows', () => [{ ...counted, ...result }])
      await flushPromises()
      await section(screen).get('button').trigger('click')
      await flushPromises()
      return section(screen).text()
    }
    expect(await compare({ outcome: 'equal', versionCount: 4 })).toMatch(/each had 4 stored versions.*Only the numbers/)
    const description = [
      text('rowComparison.count.lacks', { store: text.node(20_002), size: 0, other: text.node(20_001), otherSize: 4 }),
    ]
    expect(await compare({ outcome: 'different', lacking: { description } })).toMatch(/different rows.*lacks rows/s)
  })
})
