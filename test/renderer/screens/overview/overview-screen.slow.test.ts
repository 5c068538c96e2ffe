import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { defineComponent, h } from 'vue'
import { shellQuote } from '#base/strings/shell-words'
import { regionSquareStates, type RegionConcern } from '#database/model/region-choices'
import OverviewScreen from '#renderer/screens/overview/OverviewScreen.vue'
import { layOutSquares, squarePosition, squareAt } from '#renderer/screens/overview/region-map-layout'
import { useRemoteOverviewStore } from '#renderer/screens/overview/remote-overview-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTimelineStore } from '#renderer/services/stores/timeline-store'
import { useProblems } from '#renderer/shell/panel/use-problems'
import { judged, someOverview, someSession, someTile, type MoreEvidence } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { keyBytes, keyView } from '#test/renderer/support/key-views'
import { remoteSession } from '#test/renderer/support/remote-session'
import { comparisonCoverage } from '#test/support/coverage'
import { someFailure } from '#test/support/timeline-events'
import { createTranslator } from '#test/support/translator'
import { groupDifferences, type RegionDifference } from '#tools/inspection/comparison/common/region-differences'
import type { ComparisonResult } from '#tools/inspection/comparison/read-comparison'
import { jobsCheck } from '#tools/inspection/diagnosis/checks/jobs'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import type { RemoteOverview } from '#tools/inspection/overview/remote-overview'
import type { LockedRow } from '#tools/inspection/transactions/locks'
import type { OldLockHolder } from '#tools/inspection/transactions/old-locks'

/** Three regions of one table. */
const healthy: RemoteOverview = {
  takenAtMs: 1,
  regionCount: 3,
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
  replicas: 3,
  degraded: { count: 0, replicasLeft: undefined, storeId: undefined },
  tables: [{ tableId: 7, tableName: 'orders', otherTables: 0, regionCount: 3, squareCount: 3 }],
  regionsPerSquare: 1,
  otherNames: [],
  states: new Uint8Array(3),
  regionIds: Float64Array.of(81, 82, 83),
  storeBits: new Uint8Array([7, 7, 7]),
  storeIds: [20_001, 20_002, 20_003],
}

interface HappyWindow {
  readonly happyDOM: { setViewport(size: { width: number }): void }
}

beforeEach(() => {
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
})

const agreed: ComparisonResult = {
  takenAtMs: someOverview([]).takenAtMs,
  regionCount: 3,
  storeCount: 3,
  onlyMap: false,
  hasAllTables: true,
  groups: [],
  differences: [],
  differenceCount: 0,
  unread: [],
  oldLocks: [],
  coverage: comparisonCoverage,
}

const hour = {
  sinceMs: 0,
  untilMs: 60_000,
  events: [someFailure({ kind: 'no-leader', count: 54 }, { hasVaried: true })],
}

const NOW_MS = someOverview([]).takenAtMs

/** Returns a comparison that has found a difference in some regions. */
function differingIn(
  kind: RegionDifference['kind'],
  regionIds: readonly number[],
  foundAtMs = NOW_MS,
): ComparisonResult {
  const fields = { kind, severity: 'error', tableName: 'orders', storeId: 20_001, coordinators: '', store: '' } as const
  const differences = regionIds.map((regionId) => ({ ...fields, regionId }))
  return { ...agreed, differences, groups: groupDifferences(differences, foundAtMs), differenceCount: regionIds.length }
}

/** The comparison of the page that was opened last. */
let compared = agreed
let squares = healthy

function receive(overview: ClusterOverview, evidence: MoreEvidence = {}): void {
  const regions = Array.from(squares.regionIds, (regionId, at) => {
    const state = regionSquareStates[squares.states[at] ?? 0]
    return someTile(regionId, { tableName: 'orders', concerns: state === 'healthy' ? [] : [state as RegionConcern] })
  })
  useOverviewStore().receive(judged(overview, { comparison: compared, regions, ...evidence }))
}

async function open(
  regions: RemoteOverview,
  silentStore?: number,
  comparison: () => ComparisonResult = () => agreed,
  session = remoteSession(),
) {
  const api = new FakeApi()
  compared = comparison()
  squares = regions
  api.answers.set('inspection.lastComparison', comparison)
  api.answers.set('inspection.remoteOverview', () => regions)
  api.answers.set('inspection.lastHour', () => hour)
  await api.router.push('/overview')
  const page = mount(OverviewScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  useSessionStore(api.pinia).receive(session)
  const overview = someOverview([])
  receive({
    ...overview,
    hasOwnNodes: false,
    regionCount: regions.regionCount,
    concerns: regions.concerns,
    stores: overview.stores.map((store) =>
      store.storeId === silentStore
        ? { ...store, state: 'STORE_OFFLINE', answers: false, heartbeatAgeMs: 240_000, regionCount: 3 }
        : store,
    ),
  })
  await flushPromises()
  return { api, page }
}

describe('screen Overview', () => {
  it('marks a region whose rows differ, links to it, and offers a load to a cluster with several engines', async () => {
    const own = someSession()
    const nodes = own.nodes.map((node) => (node.nodeId === 20_003 ? { ...node, engine: 'level' } : node))
    const { page } = await open(healthy, undefined, () => agreed, { ...own, nodes })
    const key = { columnFamily: 'default', storedKeyHex: '72', key: 'ada', timestamp: '7' }
    const row = { ...key, regionId: 82, logIndex: 9, foundAtMs: 0, replicas: [] }
    receive({ ...someOverview([someTile(81), someTile(82)]), differingRows: [row] })
    await flushPromises()
    expect(page.get('[data-problem="error rows-differ"] > a').attributes('href')).toContain('/regions/82')
    expect(page.findAll('.regions .problems').map((label) => label.text())).toEqual(['', 'Rows differ'])
    expect(page.get('.mixed-engines').text()).toContain('Write load')
  })

  it('names no leader on the card of a region without Raft', async () => {
    const { page } = await open(healthy, undefined, () => agreed, someSession())
    receive(someOverview([someTile(81, { hasRaft: false, storeIds: [20_001] })]))
    await flushPromises()
    expect(page.get('.replicas').text()).toMatch(/^S1\s*Only copy$/)
    expect(page.get('.replicas [role=img]').attributes('title')).toBe('S1: Only copy')
    expect(page.get('h2').text()).toBe('All 3 regions are available.')
  })

  const damage = [{ kind: 'node-damaged', storeId: 20_002, address: '127.0.0.1:20002', reason: '' }] as const

  it('marks the squares that have a replica on a damaged store', async () => {
    const { page } = await open({ ...healthy, storeBits: Uint8Array.of(5, 7, 5) })
    receive({ ...someOverview([]), faults: damage })
    await flushPromises()
    const captions = []
    for (const key of ['Home', 'ArrowRight']) {
      await page.get('canvas').trigger('keydown', { key })
      captions.push(page.get('figcaption [aria-live]').text())
    }
    expect(captions).toEqual(['Region 81 in orders', 'Region 82 in orders: a replica is on a damaged store'])
  })

  it('marks the cards that have a replica on a damaged store', async () => {
    const { page } = await open(healthy, undefined, () => agreed, someSession())
    receive({ ...someOverview([someTile(81, { storeIds: [20_001] }), someTile(82)]), faults: damage })
    await flushPromises()
    expect(page.findAll('.regions .problems').map((label) => label.text())).toEqual(['', 'Damaged store'])
  })

  it('does not call a store running whose disk hangs', async () => {
    const { page } = await open(healthy)
    receive({
      ...someOverview([]),
      faults: [{ ...damage[0], kind: 'node-disk-hangs' }],
    })
    await flushPromises()
    expect(page.findAll('.stores .condition').map((each) => each.text())).toEqual(['Running', 'Disk hangs', 'Running'])
  })

  it('knows no state of a store while it reconnects, and lets the ages grow', async () => {
    vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] })
    onTestFinished(() => void vi.useRealTimers())
    const { api, page } = await open(healthy)
    const error = { code: 'RPC_UNAVAILABLE', message: 'No answer.', details: {} } as const
    useSessionStore(api.pinia).receive(remoteSession({ state: 'reconnecting', error }))
    await vi.advanceTimersByTimeAsync(40_000)
    expect(page.get('.stores tbody tr').text()).toMatch(/Unknown.*40 s ago/)
  })

  const hashPart = (part: number) => ({ hashPart: part, hashParts: 2 })
  it.each([
    [
      'numbers',
      [
        { from: '10', to: '' },
        { from: '', to: '9' },
        { from: '9', to: '10' },
      ],
      [2, 3, 1],
    ],
    [
      'hashes',
      [{ from: 'g', to: '', within: hashPart(0) }, hashPart(1), { from: '', to: 'g', within: hashPart(0) }],
      [3, 1, 2],
    ],
  ])('sorts the regions of a table by key after a split of %s', async (_name, ranges, ids) => {
    const { page } = await open(healthy, undefined, () => agreed, someSession())
    receive(someOverview(ranges.map((keys, at) => someTile(at + 1, { keys }))))
    await flushPromises()
    expect(page.findAll('.regions li .numbers').map((label) => label.text())).toEqual(ids.map((id) => `Region ${id}`))
  })

  it('says in one sentence that a cluster is healthy', async () => {
    const { page } = await open(healthy)
    expect(page.get('h2').text()).toBe('All 3 regions have a leader and three replicas.')
    expect(page.get('aside').text()).toContain('Nothing at the moment.')
    expect(page.text()).toContain('DingoDB 4.0.0, 3 coordinators, 3 stores, 3 regions')
  })

  it('lists the problems of a local cluster after the faults that the user has caused', async () => {
    const oldLocks = [{ startTs: 5n, startedAtMs: 1, isRecent: true, rows: [] } as unknown as OldLockHolder]
    const { page } = await open(healthy, 20_003, () => ({ ...agreed, oldLocks }), someSession({ 20_003: 'killed' }))
    const ids = page.findAll('aside li[data-problem]').map((item) => item.attributes('data-problem'))
    expect(ids).toEqual(['killed', 'error store-offline', 'warning blocking-locks'])
    expect(page.get('h2').text()).toBe('S3 was killed.')
  })

  it.each([
    ['killed', /This is expected: (S3|20003) was killed\..*Repair everything/s],
    ['paused', /This is expected: (S3|20003) is paused\..*Repair everything/s],
    ['failed', /check the log for the reason/],
  ] as const)('fits the advice for a silent store to its state %s', async (state, expected) => {
    const { page } = await open(healthy, 20_003, () => agreed, someSession({ 20_003: state }))
    const text = page.get('[data-problem="error store-offline"]').text()
    expect(text).toMatch(expected)
    expect(text.includes('check the log')).toBe(state === 'failed')
  })

  it('forgets the regions when another cluster opens, also while another screen is visible', async () => {
    const { api, page } = await open(healthy)
    page.unmount()
    const store = useRemoteOverviewStore(api.pinia)
    expect(store.regions?.regionCount).toBe(3)
    useSessionStore(api.pinia).receive(remoteSession({ connectionId: 'c2' }))
    expect(store.regions).toBeUndefined()
  })

  it('does not make a saved cluster look live', async () => {
    const { page: live } = await open(healthy)
    expect(live.find('[aria-label=Refresh]').exists()).toBe(true)
    const saved = remoteSession({ savedAtMs: Date.UTC(2026, 11, 20) })
    const { page } = await open(healthy, 20_003, undefined, saved)
    expect(page.find('[aria-label=Refresh]').exists()).toBe(false)
    expect(page.get('.title-row').text()).toMatch(/Saved Dec (19|20), 2026/)
    expect(page.get('table').text()).toContain('4 min 0 s before saving')
    expect(page.text()).toContain('Locks of transactions are not saved.')
  })

  it('shows what failed in the last hour, the tables that suffer, and how the cluster was then', async () => {
    const ill = { ...healthy, concerns: { ...healthy.concerns, 'no-leader': 1 }, states: new Uint8Array([0, 2, 0]) }
    const { api, page } = await open(ill)
    expect(page.get('.tables').text()).toBe('ordersfails')
    api.answers.set('inspection.remoteOverview', () => healthy)
    receive({ ...someOverview([]), regionCount: 3, takenAtMs: 1_795_385_060_000 })
    await flushPromises()
    expect(page.get('h2').text()).toBe('All 3 regions have a leader and three replicas.')
    const bar = page.get('.hour button')
    expect(bar.text()).toBe('Up to 54 regions without a leader, about 40 s')
    api.answers.set('inspection.pastCluster', () => ({ overview: someOverview([]), regions: ill }))
    await bar.trigger('click')
    await flushPromises()
    expect(page.get('.past').text()).toContain('The cluster at')
    await page.get('.past button').trigger('click')
    expect(page.find('.past').exists()).toBe(false)
  })

  it("does not paint a past moment with today's differences", async () => {
    const { api, page } = await open(healthy, undefined, () => differingIn('other-range', [81]))
    expect(page.find('figcaption .differs').exists()).toBe(true)
    api.answers.set('inspection.pastCluster', () => ({ overview: someOverview([]), regions: healthy }))
    await page.get('.hour button').trigger('click')
    await flushPromises()
    expect(page.find('.past').exists()).toBe(true)
    expect(page.find('figcaption .differs').exists()).toBe(false)
  })

  it.each([
    ['all', false, 'all keys'],
    [[0, 2], false, 'keys in hash part 1 or 3 of 3'],
    [[0], true, 'keys in hash part 1 of 3 and other keys'],
  ] as const)('names the keys of a table that fail: %j, with others: %s', async (parts, hasOtherKeys, words) => {
    const { page } = await open(healthy)
    const keys = parts === 'all' ? parts : parts.map((hashPart) => ({ hashPart, hashParts: 3 }))
    const overview = someOverview([])
    const tables = [{ name: 'orders', state: 'fails', keys, hasOtherKeys }] as const
    useOverviewStore().receive({ ...overview, verdict: { ...overview.verdict, tables } })
    await flushPromises()
    expect(page.get('.tables').text()).toBe(`orders${words}fails`)
  })

  it('lists a table as affected if its index fails although it has a leader', async () => {
    const { page } = await open(healthy, undefined, () => differingIn('index-failed', [81]))
    expect(page.get('.tables').text()).toBe('ordersfails')
  })

  it('says why a check is incomplete', async () => {
    const locks = { id: 'overview.checks.failed', parameters: { error: 'Refused.' } } as const
    const { page } = await open(healthy, undefined, () => ({ ...agreed, coverage: { ...comparisonCoverage, locks } }))
    expect(page.get('h2').text()).toMatch(/^One check is incomplete/)
    expect(page.get('aside li').text()).toContain('Check of old locks: A call has failed. Refused.')
  })

  it('does not show an old verdict as the present one', async () => {
    vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] })
    onTestFinished(() => void vi.useRealTimers())
    const { api, page } = await open(healthy)
    await vi.advanceTimersByTimeAsync(17_000)
    expect(page.get('h2').text()).toMatch(/^This was the state at .*\. All 3 regions/)
    expect(page.get('aside').text()).not.toContain('Nothing at the moment')
    api.answers.set('inspection.refresh', () => judged({ ...someOverview([]), takenAtMs: 2 }, { comparison: agreed }))
    await page.get('[aria-label=Refresh]').trigger('click')
    await flushPromises()
    expect(page.get('h2').text()).toMatch(/^All 3 regions/)
  })

  it('lists deadlocks and different versions, as doctor does', async () => {
    const deadlocks = [5n, 6n].map((startTs) => ({ startTs, holder: 11n - startTs, key: keyView(keyBytes(100, 'a')) }))
    const versions = ['4.0.0', '3.1.0'].map((version) => ({ address: `${version}:1`, version }))
    const { page } = await open(healthy, undefined, () => ({ ...agreed, deadlocks }))
    receive(someOverview([]), { versions: { nodes: versions, coverage: 'complete' } })
    await flushPromises()
    expect(page.findAll('aside strong').map((title) => title.text())).toEqual([
      'Two transactions are in a deadlock',
      'The nodes run different versions',
    ])
  })

  it('labels the worst of many failures at the same time, and lists all in order', async () => {
    const { api, page } = await open(healthy)
    const stores = Array.from({ length: 9 }, (_, id) => someFailure({ id, nodeIds: [id] }))
    useTimelineStore(api.pinia).receive({
      lastHour: { ...hour, events: [...stores, someFailure({ id: 9, kind: 'read-only' })] },
    })
    await flushPromises()
    expect(page.findAll('.hour button')).toHaveLength(10)
    expect(page.get('.failures').text()).toContain('Writes refused')
    expect(page.get('summary').text()).toContain('no room to label 4 marks')
    expect(
      page
        .findAll('.hour ol li')
        .map((row) => /Store (\d)/.exec(row.text())?.[1])
        .join(''),
    ).toBe('012345678')
    useSessionStore(api.pinia).receive(remoteSession({ connectionId: 'c2' }))
    expect(useTimelineStore(api.pinia).hour).toBeUndefined()
  })

  it('names a store of this program in the legend as the other screens do', async () => {
    const degraded = { count: 1, replicasLeft: 2, storeId: 20_003 }
    const { api, page } = await open({ ...healthy, degraded, states: new Uint8Array([0, 1, 0]) }, 20_003)
    expect(page.get('figcaption').text()).toContain('the missing one is on store 20003')
    const overview = useOverviewStore(api.pinia)
    overview.receive({ ...overview.overview!, hasOwnNodes: true })
    await flushPromises()
    expect(page.get('figcaption').text()).toContain('the missing one is on S3')
  })

  it('lists what needs attention, worst first, with links to the regions', async () => {
    const { page } = await open(
      {
        ...healthy,
        concerns: { ...healthy.concerns, 'no-leader': 2, degraded: 1 },
        degraded: { count: 1, replicasLeft: 2, storeId: 20_003 },
        states: new Uint8Array([2, 1, 2]),
      },
      20_003,
    )
    expect(page.get('h2').text()).toBe('Store 20003 does not answer. Two regions have no leader.')
    expect(page.findAll('aside strong').map((title) => title.text())).toEqual([
      'Store 20003 does not answer',
      'Two regions have no leader',
      'One region has a replica that is down',
    ])
    expect(page.findAll('aside a').map((link) => link.attributes('href'))).toEqual([
      '/regions?view=table&store=20003',
      '/regions?view=table&concern=no-leader',
      '/regions?view=table&concern=degraded',
      '/regions?view=compare',
      '/data/all?view=locks',
    ])
    expect(page.get('tbody').text()).toContain('unknown')
  })

  it('says what to do about differences', async () => {
    const { page } = await open(healthy, undefined, () => differingIn('missing-replica', [82, 83]))
    expect(page.get('h2').text()).toBe('Two regions have missing replicas.')
    const item = page.get('aside li')
    expect(item.text()).toContain('dingo-sandbox region move 82 --from 20001')
    expect(item.get('a').attributes('href')).toBe('/regions?view=compare&problem=missing-replica')
    expect(page.get('.compared').text()).toContain('The metadata of all replicas was compared')
  })

  it('withdraws the advice to remove a replica when no newer verdict arrives', async () => {
    vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] })
    onTestFinished(() => void vi.useRealTimers())
    const { page } = await open(healthy, undefined, () => differingIn('missing-replica', [82]))
    await vi.advanceTimersByTimeAsync(32_000)
    expect(page.get('aside li details').text()).toMatch(/This was seen at .*, and may be over.*doctor$/)
  })

  it('says that it has not looked for vectors that an index lacks', async () => {
    const { page } = await open(healthy, undefined, () => ({
      ...agreed,
      uncountedIndexes: 1,
      coverage: { ...comparisonCoverage, indexes: 'skipped' },
    }))
    expect(page.get('.compared').text()).toMatch(/vector indexes were not checked.*Check the vector indexes/s)
  })

  it('does not call a problem of an index a difference between replicas', async () => {
    const { page } = await open(healthy, undefined, () => differingIn('index-incomplete', [81]))
    expect(page.get('figcaption').text()).toContain('index problem')
    expect(page.get('figcaption').text()).not.toContain('replicas differ')
  })

  it('names the rows that a transaction has locked for a long time', async () => {
    const row = { key: keyView(keyBytes(100, 'ada')), regionId: 100 } as LockedRow
    const oldLocks = [{ startTs: 5n, startedAtMs: 1, rows: [row] } as unknown as OldLockHolder]
    const { page } = await open(healthy, undefined, () => ({ ...agreed, oldLocks }))
    const item = page.get('aside li')
    expect(item.text()).toContain('One transaction has locked rows for more than 10 minutes')
    expect(item.text()).toContain(row.key.text)
    expect(item.get('a').attributes('href')).toBe('/data/all?view=locks')
  })

  it('links to the locks only once, and counts the rows that it leaves out', async () => {
    const rows = ['a', 'b', 'c', 'd'].map((key) => ({ key: keyView(keyBytes(100, key)), regionId: 100 }))
    const oldLocks = [{ startTs: 5n, startedAtMs: 1, rows } as unknown as OldLockHolder]
    const { page } = await open(healthy, undefined, () => ({ ...agreed, oldLocks }))
    expect(page.findAll('a[href="/data/all?view=locks"]')).toHaveLength(1)
    expect(page.get('aside li').text()).toContain('and 1 more')
  })

  it('marks index and document nodes, which cannot lead the regions of the other stores', async () => {
    const { page } = await open(healthy)
    const overview = someOverview([])
    const types = [{}, { type: 'NODE_TYPE_INDEX' }, { type: 'NODE_TYPE_DOCUMENT' }]
    const stores = overview.stores.map((store, at) => ({ ...store, ...types[at] }))
    receive({ ...overview, hasOwnNodes: false, stores })
    await flushPromises()
    const marks = page.findAll('.stores tbody tr').map((row) => /(index|document) node/.exec(row.text())?.[0])
    expect(marks).toEqual([undefined, 'index node', 'document node'])
  })

  it('does not call the replicas of a large cluster healthy', async () => {
    const { page } = await open({ ...healthy, regionCount: 100_000 }, undefined, () => ({
      ...agreed,
      onlyMap: true,
    }))
    expect(page.get('.compared').text()).toContain('The replicas were not compared automatically')
  })

  it('marks a store that only the coordinators reach', async () => {
    const { page } = await open(healthy)
    const overview = someOverview([])
    const stores = overview.stores.map((store, at) => ({ ...store, answers: at !== 1 }))
    receive({ ...overview, hasOwnNodes: false, stores })
    await flushPromises()
    expect(page.findAll('.stores tbody tr').map((row) => row.text().includes('Not answering'))).toEqual([
      false,
      true,
      false,
    ])
    expect(page.get('h2').text()).toBe('Store 20002 cannot be reached from here.')
    expect(page.get('aside').text()).toContain('“Edit this connection” in the menu of the cluster')
  })

  it('keeps a silent store in front after the comparison, and lists the same problems in the panel', async () => {
    const { api, page } = await open(
      { ...healthy, concerns: { ...healthy.concerns, 'no-leader': 1 }, states: new Uint8Array([2, 0, 0]) },
      undefined,
      () => differingIn('missing-replica', [82]),
    )
    const store = useOverviewStore(api.pinia)
    const voters = store.overview!.stores.map(({ storeId }, at) => ({
      storeId,
      state: at === 2 ? ('silent' as const) : ('voting' as const),
    }))
    receive({
      ...store.overview!,
      leaderless: { regionId: 81, voters },
      stores: store.overview!.stores.map((each, at) => ({ ...each, answers: at !== 2 })),
    })
    await flushPromises()
    expect(page.get('h2').text()).toBe('Store 20003 cannot be reached from here. One region has no leader.')
    const titles = page.findAll('aside strong').map((title) => title.text())
    expect(titles).toEqual([
      'Store 20003 cannot be reached from here',
      'One region has no leader',
      'One region has a missing replica',
    ])
    const leaderless = page.get('aside li:nth-child(2)').text()
    expect(leaderless).toContain('2 of the 3 replicas of region 81 can vote, which is enough to elect a leader.')
    expect(leaderless).toContain('so wait, and check again')
    const panel = mount(
      defineComponent(() => {
        const { problems } = useProblems()
        return () =>
          h(
            'ul',
            problems.value.map(({ title }) => h('li', title)),
          )
      }),
      { global: { plugins: [api.pinia!, createTranslator('en')] } },
    )
    expect(panel.findAll('li').map((item) => item.text())).toEqual(titles)
    const map = page.get('canvas')
    await map.trigger('keydown', { key: 'Home' })
    await map.trigger('keydown', { key: 'ArrowDown' })
    expect(page.get('figcaption').text()).toContain('replicas differ')
    expect(page.get('figcaption').text()).toContain('Region 82 in orders: replica missing')
  })

  it('names the table of a region also if the map joins it with others', async () => {
    const joined = { tableId: undefined, tableName: undefined, otherTables: 2, regionCount: 2, squareCount: 2 }
    const { page } = await open({
      ...healthy,
      tables: [{ ...healthy.tables[0]!, regionCount: 1, squareCount: 1 }, joined],
      otherNames: ['users', 'carts'],
    })
    await page.get('canvas').trigger('keydown', { key: 'End' })
    expect(page.get('figcaption').text()).toContain('Region 83 in carts')
  })

  it('names regions for the keyboard, and opens them', async () => {
    const { api, page } = await open({ ...healthy, states: new Uint8Array([0, 2, 0]) })
    const map = page.get('canvas')
    await map.trigger('keydown', { key: 'Home' })
    await map.trigger('keydown', { key: 'ArrowDown' })
    expect(page.get('figcaption').text()).toContain('Region 82 in orders: no leader')
    await map.trigger('keydown', { key: 'Enter' })
    await flushPromises()
    expect(api.router.currentRoute.value.path).toBe('/regions/82')
  })
})

describe('squares of regions with a problem', () => {
  it('marks an index that lacks its vectors, also if no comparison has found it', async () => {
    const states = Uint8Array.of(regionSquareStates.indexOf('index-incomplete'), 0, 0)
    const { page } = await open({ ...healthy, states, concerns: { ...healthy.concerns, 'index-incomplete': 1 } })
    expect(page.get('figcaption').text()).toContain('index problem')
    expect(page.get('.tables').text()).toBe('ordersfails')
  })
})

describe('Overview of our own cluster', () => {
  const openOwn = (session = someSession()) => open(healthy, undefined, undefined, session)

  it('does not call the cluster healthy if its state is unknown', async () => {
    const { page } = await openOwn()
    const coverage = { id: 'overview.checks.failed', parameters: { error: 'Refused.' } } as const
    receive(someOverview([someTile(81)]), { probed: new Map([[jobsCheck, { problems: [], coverage }]]) })
    await flushPromises()
    expect(page.get('h2').text()).toContain('One check is incomplete')
  })

  it('lists all nodes with their addresses and menus, and the regions with their replicas', async () => {
    const { page } = await openOwn()
    receive(someOverview([someTile(81)]))
    await flushPromises()
    const addresses = page.findAll('.address').map((address) => address.text())
    expect(addresses.toSorted()).toEqual(
      someSession()
        .nodes.map(({ serverAddress }) => serverAddress)
        .toSorted(),
    )
    expect(page.findAll('[aria-label^="Actions for"]')).toHaveLength(6)
    const replicas = page.findAll('a[href="/regions/81"] [role=img]').map((each) => each.attributes('title'))
    expect(replicas).toEqual(['S1: leader', 'S2: follower', 'S3: follower'])
    expect(page.text()).not.toContain('Comparing')
  })

  it('says how a client connects, or why it cannot', async () => {
    expect((await openOwn()).page.get('.connect code').element.textContent).toBe(
      `dingo-sandbox status --coordinators ${shellQuote('127.0.0.1:22001,127.0.0.1:22002,127.0.0.1:22003')}`,
    )
    delete document.documentElement.dataset['served']
    onTestFinished(() => void (document.documentElement.dataset['served'] = ''))
    expect((await openOwn()).page.get('.connect').text()).toContain('other programs cannot reach it')
  })

  it('lists the faults that the user has caused, and repairs them', async () => {
    const { api, page } = await openOwn({
      ...someSession({ 20_002: 'killed' }),
      cutLinks: [
        { from: 20_001, to: 20_003 },
        { from: 20_003, to: 20_001 },
      ],
      slowDisks: [{ nodeId: 20_001, delayMs: 500 }],
      needsRepair: true,
    })
    expect(page.get('h2').text()).toBe('S2 was killed. One link is cut.')
    expect(page.findAll('aside li strong').map((title) => title.text())).toEqual([
      'S2 was killed',
      'One link is cut',
      'The disk of S1 is slow',
    ])
    api.answers.set('nodes.repairAll', () => undefined)
    await page.get('.content header button').trigger('click')
    await flushPromises()
    expect(api.calls.at(-1)?.procedure).toBe('nodes.repairAll')
  })

  it('has no empty headline before the regions arrive, or if they cannot be read', async () => {
    const { api, page } = await openOwn()
    const store = useRemoteOverviewStore(api.pinia)
    store.regions = undefined
    await flushPromises()
    expect(page.get('h2').text()).toMatch(/^Reading/)
    api.answers.set('inspection.remoteOverview', () => Promise.reject(new Error('No answer.')))
    await store.load()
    await flushPromises()
    expect(page.find('h2.headline').exists()).toBe(false)
  })

  it('keeps the menus of the nodes while nothing is known about the regions', async () => {
    const { api, page } = await openOwn(someSession({ 22_001: 'killed', 22_002: 'killed' }))
    useRemoteOverviewStore(api.pinia).regions = undefined
    await flushPromises()
    expect(page.findAll('[aria-label^="Actions for"]')).toHaveLength(6)
    expect(page.get('h2').text()).toBe('C1 and C2 were killed.')
  })
})

describe('layout of the region map', () => {
  it('fits 8,000 squares of several tables into the width, and finds each by its place', () => {
    const layout = layOutSquares([5_000, 2_500, 500], 870)
    const last = layout.groups.at(-1)!
    expect(last.x + last.width).toBeLessThanOrEqual(870)
    expect(layout.pitch).toBeGreaterThan(4)
    for (const square of [0, 4_999, 5_000, 7_999]) {
      const { x, y } = squarePosition(layout, square)
      expect(squareAt(layout, x + 1, y + 1)).toBe(square)
    }
  })

  it('needs less height for few regions', () => {
    expect(layOutSquares([6], 870)).toMatchObject({ pitch: 20, height: 41 })
  })

  it('puts small tables side by side with room for their names, and a large one below them', () => {
    const layout = layOutSquares([3, 1, 61], 870, [200, 40, 100])
    const [first, second, third] = layout.groups
    expect(second!.y).toBe(first!.y)
    expect(second!.x).toBeGreaterThan(200)
    expect(third).toMatchObject({ x: 0, width: 870 })
    expect(squareAt(layout, second!.x + 1, second!.y + 1)).toBe(3)
    expect(squareAt(layout, 1, third!.y - 1)).toBeUndefined()
  })
})

it('does not claim that nothing has changed while it reads from the stores alone', async () => {
  const { api, page } = await open(healthy, undefined, undefined, remoteSession({ state: 'stores-alone' }))
  useTimelineStore(api.pinia).hour = { ...hour, events: [] }
  await flushPromises()
  expect(page.text()).not.toContain('Nothing has failed or changed')
  expect(page.text()).toContain('creating or deleting a table is not noticed')
})

it('says that the address of a silent coordinator is unknown', async () => {
  const { page } = await open(healthy)
  const overview = someOverview([])
  const silent = { ...overview.coordinators[0]!, nodeId: 2, serverAddress: '', answers: false, isLeader: false }
  receive({ ...overview, coordinators: [...overview.coordinators, silent] })
  await flushPromises()
  expect(page.get('.coordinators').text()).toContain('address unknown')
  expect(page.get('aside').text()).toContain('(address unknown)')
})
