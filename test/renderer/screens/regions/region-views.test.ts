import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { useRegionChangeStore } from '#renderer/parts/regions/region-change-store'
import RegionsScreen from '#renderer/screens/regions/RegionsScreen.vue'
import type { Language } from '#renderer/services/i18n/i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { judged, someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { apiError, FakeApi } from '#test/renderer/support/fake-api'
import { fakeTimeline } from '#test/renderer/support/fake-timeline'
import { someSplit } from '#test/support/timeline-events'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import { someDetail, someFields } from './some-detail'

let door: FakeApi
let detail: RegionDetail
let failure: unknown
let asked: number

beforeEach(() => {
  // In narrow windows, the right column is closed.
  ;(window as unknown as { happyDOM: { setViewport(size: object): void } }).happyDOM.setViewport({ width: 1440 })
  door = new FakeApi()
  asked = 0
  failure = undefined
  detail = someDetail({ differing: ['version'] }, [someFields(), someFields({ version: 2 }), undefined])
  door.answers.set('inspection.regionDetail', () => {
    asked += 1
    if (failure !== undefined) throw failure
    return detail
  })
})

async function open(address = '/regions/80001', language: Language = 'en') {
  await door.router.push(address)
  const screen = mount(RegionsScreen, { global: { plugins: [door.plugin(language)] }, attachTo: document.body })
  await flushPromises()
  return screen
}

function overviewAt(takenAtMs: number, leaderStoreId = 20001): JudgedOverview {
  const tile = {
    regionId: 80001,
    name: '',
    state: '',
    tableId: 1,
    tableName: '',
    keys: undefined,
    term: 1,
    hasRaft: true,
    storeIds: [],
    learnerStoreIds: [],
  }
  return judged({
    takenAtMs,
    coordinators: [],
    stores: [],
    regionCount: 1,
    tableCount: 1,
    tiles: [{ ...tile, leaderStoreId, concerns: [] }],
    faults: [],
    differingRows: [],
    leaderless: undefined,
    concerns: {
      'no-leader': 0,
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
    error: undefined,
  })
}

describe('the tabs of a region', () => {
  it('marks replicas that differ from the coordinators, also for screen readers', async () => {
    const screen = await open()
    const marked = screen.findAll('td.differs').map((cell) => cell.text())
    expect(marked).toHaveLength(1)
    expect(marked[0]).toMatch(/Differs:.*2/s)
    expect(screen.get('h2').text()).toBe('Store 20002 has not applied the new range yet')
    expect(screen.get('.silent').text()).toMatch(/Not answering.*RPC_UNAVAILABLE/s)
  })

  it.each([[[]], [['degraded']]] as const)('announces a dead store once (problems: %j)', async (concerns) => {
    detail = someDetail({}, [someFields(), someFields(), undefined])
    detail = { ...detail, row: { ...detail.row, concerns, storeIds: [20001, 20002, 20003] } }
    const screen = await open()
    for (const unseen of screen.findAll('.unseen')) unseen.element.remove()
    const announcements = /not answer|replica down|cannot be|unknown/gi
    expect(screen.get('.metadata').text().match(announcements)).toEqual(['not answer'])
    expect(screen.get('.advice').text()).toMatch(/Start|Check/)
  })

  it('shows the error with which a store answers, and does not call that store silent', async () => {
    detail = someDetail({}, [someFields(), someFields(), undefined])
    const error = { code: 'DINGODB_ERROR', message: 'The moon is full.', details: { errno: 987_654 } } as const
    detail = { ...detail, replicas: detail.replicas.map((each) => (each.fields ? each : { ...each, error })) }
    const text = (await open()).get('.metadata').text()
    expect(text).toMatch(/Store 20003 answers with an error.*The moon is full/s)
    expect(text).not.toMatch(/not answer|Start/i)
  })

  it('says once that a region has no leader', async () => {
    detail = { ...detail, row: { ...detail.row, leaderStoreId: undefined, concerns: ['no-leader'] } }
    const text = (await open()).get('.metadata').text()
    expect(text.match(/no leader|keys fail/gi)).toEqual(['no leader', 'keys fail'])
  })

  it('advises once to start the dead store of a region without a leader', async () => {
    detail = someDetail({}, [undefined])
    detail = { ...detail, row: { ...detail.row, leaderStoreId: undefined, concerns: ['no-leader'], storeIds: [20001] } }
    const screen = await open()
    const overview = someOverview([someTile(80001)])
    const stores = overview.stores.map((store) => ({ ...store, state: 'STORE_OFFLINE' }))
    useOverviewStore().receive({ ...overview, stores })
    await flushPromises()
    expect(
      screen
        .get('.advice')
        .text()
        .match(/Start.*?\./g),
    ).toEqual(['Start or resume S1, or repair the network.'])
  })

  it('shows a value once if all nodes share it, but not for a store that does not answer', async () => {
    const cellsOfEngine = async () => {
      const rows = (await open()).findAll('tbody tr')
      return rows
        .find((row) => row.get('th').text() === 'Engine')
        ?.findAll('td')
        .map((cell) => cell.text())
    }
    expect(await cellsOfEngine()).toEqual(['RaftKvEngine', 'RaftKvEngine', 'RaftKvEngine', '–'])
    detail = someDetail()
    expect(await cellsOfEngine()).toEqual([expect.stringMatching(/^RaftKvEngine\s*same on all$/)])
  })

  it('counts the rows of a small region instead of showing its last report', async () => {
    detail = someDetail({ row: { ...someDetail().row, keyCount: 6, sizeBytes: 0 } })
    door.answers.set('keyspace.countRows', () => new Map([[80001, 11_006]]))
    expect((await open()).get('.metadata footer .numbers').text()).toContain('Rows: 11,006')
  })

  it.each([
    [2, 'Rows: about 0 · Size: 0 B (the size was measured before the latest log entries)'],
    [7, 'Rows: about 0 · Size: 0 B'],
  ])('says whether a count at entry %d of 7 is old', async (metricsIndex, expected) => {
    const { row, replicas } = someDetail()
    const raft = {
      state: 'STATE_FOLLOWER',
      leaderStoreId: 20001,
      term: 1,
      firstIndex: 1,
      lastIndex: 7,
      savedIndex: 7,
      committedIndex: 7,
      appliedIndex: 7,
      pendingIndex: 0,
      pendingQueueSize: 0,
      readonly: false,
      followers: [],
    }
    detail = someDetail({
      row: { ...row, keyCount: 0, sizeBytes: 0, metricsIndex },
      replicas: replicas.map((replica) => ({ ...replica, raft })),
    })
    expect((await open()).get('.metadata footer .numbers').text()).toBe(expected)
  })

  it('names the raw engine that the cluster runs', async () => {
    const screen = await open()
    useSessionStore().receive({ ...someSession(), engine: 'level' })
    await flushPromises()
    expect(screen.text()).toContain('RaftKvEngine on LevelDB')
  })

  it("switches to all fields with DingoDB's names, and keeps that in the address", async () => {
    const screen = await open()
    expect(screen.get('table').text()).not.toContain('epoch.conf_version')
    await screen
      .findAll('button')
      .find((button) => button.text().startsWith('All fields'))
      ?.trigger('click')
    await flushPromises()
    expect(screen.get('table').text()).toContain('epoch.conf_version')
    expect(door.router.currentRoute.value.fullPath).toBe('/regions/80001?view=fields')
  })

  it('shows the record of the chosen store, and the states that it had before', async () => {
    const record = { key: 'META_REGION_80001', bytes: Uint8Array.of(8, 1), json: '{}' }
    const saved = { record, recordEpoch: 3, earlierStates: ['NEW', 'NORMAL', 'SPLITTING'] }
    detail = { ...detail, replicas: detail.replicas.map((each) => (each.fields ? { ...each, ...saved } : each)) }
    const screen = await open('/regions/80001?store=20002')
    const aside = screen.get('aside')
    expect(aside.text()).toMatch(/What 20002 has saved.*META_REGION_80001.*record epoch: 3.* epoch: \d-2/s)
    expect(aside.findAll('ol li').map((line) => line.text())).toEqual([
      'NORMALRecord epoch 3',
      'SPLITTINGRecord epoch 2',
      'NORMALRecord epoch 1',
      'NEWRecord epoch 0',
    ])
    await aside.get('input[value="20003"]').setValue()
    await flushPromises()
    expect(aside.text()).toContain('20003 has not returned its record.')
  })

  it('shows the record of the store that differs at first', async () => {
    expect((await open()).get('aside h2').text()).toBe('What 20002 reports')
  })

  it('reads the history of a region, which can be many, only to show them', async () => {
    fakeTimeline(door, [{ ...someSplit(0), regionIds: [80_001, 80_002] }])
    const calls = () => door.calls.filter(({ procedure }) => procedure === 'inspection.events')
    const screen = await open()
    useSessionStore().receive(someSession())
    await flushPromises()
    expect(calls()).toEqual([])
    await screen.get('input[value=history]').setValue()
    await flushPromises()
    expect(calls()).not.toEqual([])
    expect(screen.text()).toMatch(/split at people\/m/i)
    expect(screen.text()).toContain('80002')
  })

  it('marks the state of each store in a diagram', async () => {
    const states = (await open()).get('section[aria-label=States]')
    expect(states.findAll('li[aria-current]').map((each) => each.text())).toEqual([
      expect.stringMatching(/^NORMAL.*20001.*20002$/),
    ])
    expect(states.get('li').attributes('title')).toBe('can become NORMAL')
  })

  it('says that a merged replica has no keys', async () => {
    const merged = someDetail({}, [someFields({ state: 'TOMBSTONE' })])
    detail = { ...merged, replicas: merged.replicas.map((each) => ({ ...each, hasNoKeys: true })) }
    const screen = await open()
    expect(screen.get('.record').text()).toContain('range: no keys')
    expect(screen.get('tbody').text()).toContain('no keys')
  })

  it('draws a rare state only if a replica has it', async () => {
    const drawn = async () => (await open()).findAll('section[aria-label=States] li .state').map((each) => each.text())
    const usual = ['NEW', 'NORMAL', 'DELETING', 'DELETED', 'MERGING', 'TOMBSTONE']
    expect(await drawn()).toEqual(usual)
    detail = someDetail({}, [someFields({ state: 'SPLITTING' }), someFields({ state: 'OF_A_LATER_RELEASE' })])
    expect(await drawn()).toEqual([...usual, 'SPLITTING', 'OF_A_LATER_RELEASE'])
  })

  it('names the store of a replica that is down', async () => {
    detail = { ...detail, row: { ...detail.row, concerns: ['degraded'] } }
    expect((await open()).get('.problems li').text()).toMatch(/^replica down\s*20003/)
  })

  it('shows where each replica is in its log', async () => {
    const raft = {
      state: 'STATE_FOLLOWER',
      leaderStoreId: 20002,
      term: 4,
      pendingIndex: 0,
      pendingQueueSize: 0,
      firstIndex: 11,
      appliedIndex: 12,
      committedIndex: 13,
      savedIndex: 14,
      lastIndex: 15,
      readonly: false,
      followers: [],
    }
    const [replica] = detail.replicas
    detail = { ...detail, replicas: replica === undefined ? [] : [{ ...replica, raft }] }
    const screen = await open('/regions/80001?view=positions')
    const rows = screen.findAll('tbody tr').map((row) => `${row.get('th').text()} ${row.get('td').text()}`)
    expect(rows).toEqual(
      expect.arrayContaining(['First entry 11', 'Applied 12', 'Committed 13', 'On disk 14', 'Last entry 15']),
    )
  })

  it.each(['?view=log', '?view=positions'])(
    'explains why a region without Raft has no logs, and asks for none, at /regions/80001%s',
    async (search) => {
      detail = someDetail({ row: { ...someDetail().row, storeEngine: 'STORE_ENG_MONO_STORE', hasRaft: false } }, [
        someFields(),
      ])
      const screen = await open(`/regions/80001${search}`)
      expect(screen.text()).toContain('This region has no Raft log')
      expect(door.calls.map(({ procedure }) => procedure)).toEqual(['inspection.regionDetail'])
      await screen.get('h2 ~ button').trigger('click')
      await flushPromises()
      expect(door.router.currentRoute.value.fullPath).toBe('/stores?store=20001&view=files')
    },
  )

  it('reloads the region when the overview changes or the data becomes old', async () => {
    await open()
    const overview = useOverviewStore()
    overview.receive(overviewAt(1100))
    await flushPromises()
    expect(asked).toBe(2)
    overview.receive(overviewAt(1200))
    await flushPromises()
    expect(asked).toBe(2)
    overview.receive(overviewAt(1300, 20002))
    await flushPromises()
    expect(asked).toBe(3)
    overview.receive(overviewAt(4000, 20002))
    await flushPromises()
    expect(asked).toBe(4)
  })

  it('shows the last data of a deleted region, and stops reloading it', async () => {
    const screen = await open()
    failure = apiError({ code: 'CLIENT_NOT_FOUND', message: 'There is no region 80001.', details: {} })
    useOverviewStore().receive(overviewAt(9000))
    await flushPromises()
    expect(screen.get('[role=status]').text()).toContain('This region was deleted')
    expect(screen.get('.metadata header').text()).toBe('There is no region 80001')
    expect(screen.text()).not.toMatch(/Compare rows|What to do|Show its rows/)
    expect(screen.find('td.differs').exists()).toBe(true)
    useOverviewStore().receive(overviewAt(20_000))
    await flushPromises()
    expect(asked).toBe(2)
  })

  it('leads from a region that the user has merged to the one that has its keys', async () => {
    failure = apiError({ code: 'CLIENT_NOT_FOUND', message: 'There is no region 80001.', details: {} })
    door.answers.set('inspection.overview', () => overviewAt(9000))
    const screen = await open()
    const merge = { kind: 'merge', regionId: 80001, otherRegionId: 80002, storeIds: [], state: 'done' } as const
    const change = { jobId: 1, regionId: 80001, isFinished: true, hasFailed: false, steps: [merge], error: undefined }
    useRegionChangeStore().receive(change)
    await flushPromises()
    expect(screen.get('.empty-state').text()).toContain('Its keys are now in region 80002.')
    await screen.get('.empty-state button').trigger('click')
    await flushPromises()
    expect(door.router.currentRoute.value.fullPath).toBe('/regions/80002')
  })

  it('offers a way back if the region never existed', async () => {
    failure = apiError({ code: 'CLIENT_NOT_FOUND', message: 'There is no region 80001.', details: {} })
    const screen = await open()
    expect(screen.text()).toContain('There is no region 80001')
    await screen.get('.empty-state button').trigger('click')
    await flushPromises()
    expect(door.router.currentRoute.value.fullPath).toBe('/regions?view=table')
  })

  it('shows the states in Chinese', async () => {
    const screen = await open('/regions/80001?view=states', 'zh-CN')
    expect(screen.text()).toContain('Coordinator 中的状态')
    expect(screen.text()).not.toMatch(/Replicas|Leader\b(?!（)|State|Refresh/)
  })
})
