import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import MetricsScreen from '#renderer/screens/metrics/MetricsScreen.vue'
import { useMetricsStore } from '#renderer/services/stores/metrics-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { someOverview, someTile } from '#test/renderer/support/cluster-scene'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { fakeTimeline } from '#test/renderer/support/fake-timeline'
import { someMethod, someSample, someStoreSample } from '#test/renderer/support/metrics-samples'
import { someTracing } from '#test/renderer/support/some-trace'
import { someElection, someFault, someJob, someSplit } from '#test/support/timeline-events'

// There is no canvas here; test/window tests the charts.
vi.mock('uplot', () => ({ default: vi.fn() }))

let door: FakeApi
let record: ReturnType<typeof fakeTimeline>
beforeEach(() => {
  door = new FakeApi()
  record = fakeTimeline(door)
})

const START_MS = 1_000_000
const running = {
  ...closedSession,
  phase: 'running' as const,
  nodes: [{ nodeId: 20001, role: 'store', state: 'running' } as never],
}
const sampleAt = (place: number, perSecond = 10) =>
  someSample(START_MS + place * 2000, [someStoreSample(20001, perSecond === 0 ? [] : [someMethod('KvPut', perSecond)])])

async function open(address = '/metrics', count = 3, perSecond = 10) {
  door.answers.set('inspection.metrics', () =>
    Array.from({ length: count }, (_none, place) => sampleAt(place, perSecond)),
  )
  await door.router.push(address)
  const screen = mount(MetricsScreen, { global: { plugins: [door.plugin()] } })
  useSessionStore().receive(running)
  useOverviewStore().receive(someOverview([someTile(80_001), someTile(80_002)]))
  await flushPromises()
  return screen
}
type Screen = Awaited<ReturnType<typeof open>>
const button = (screen: Screen, words: string) => screen.findAll('button').find((each) => each.text() === words)
const writes = (screen: Screen) => screen.get('.charts strong').text()

describe('metrics screen', () => {
  it('asks for frequent samples only while it is open', async () => {
    const screen = await open()
    expect(useMetricsStore().isDrawn).toBe(true)
    screen.unmount()
    expect(useMetricsStore().isDrawn).toBe(false)
  })

  it('reports that it is waiting for the first sample, and shows it', async () => {
    const screen = await open('/metrics', 0)
    expect(screen.get('[role=status]').text()).toContain('Waiting for the first sample')
    useMetricsStore().receive(sampleAt(0, 50))
    await flushPromises()
    expect(writes(screen)).toBe('50per second on average')
  })

  it('offers to write if there is nothing to measure', async () => {
    door.answers.set('tables.tree', () => [
      { tables: [{ tableId: 7, name: 'people', rowFormat: 'key-value', isExample: true }] },
    ])
    door.answers.set('writeLoad.start', () => undefined)
    const screen = await open('/metrics', 3, 0)
    expect(screen.text()).toContain('Nothing to measure yet.')
    expect(screen.findAll('.empty-state button')).toHaveLength(1)
    door.answers.set('tables.jobs', () => [])
    await button(screen, 'Write 100 rows per second')?.trigger('click')
    await flushPromises()
    expect(door.calls.at(-1)).toEqual({ procedure: 'writeLoad.start', input: { tableId: 7, rate: 'steady' } })
  })

  it('shows a few single writes, and keeps its table only for screen readers', async () => {
    const screen = await open('/metrics', 3, 0.25)
    expect(screen.get('h2').text()).toBe('0.25 rows written per second, no errors')
    expect(screen.get('.unseen table').text()).toContain('0.25')
  })

  it('counts only from the start of the write load, and says what the time means', async () => {
    const screen = await open('/metrics', 10, 0)
    const startedAtMs = START_MS + 18_000
    const writeLoad = { tableId: 7, tableName: 'people', rate: 'steady' as const, startedAtMs, writes: 0, errors: 0 }
    useSessionStore().receive({ ...running, writeLoad })
    useMetricsStore().receive(sampleAt(10, 100))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('100 rows written per second, no errors')
    expect(screen.get('header p').text()).toBe('Since the write load started, whole cluster')
    expect(screen.findAll('.phases tbody td').map((cell) => cell.text())).toEqual(['100', '0', '1.50 ms'])
    expect(screen.findAll('.charts strong')[1]?.text()).toBe('1.50 msat its highest')
  })

  it('says why the steady load makes fewer writes, and later why the average is low', async () => {
    const screen = await open('/metrics', 10, 25)
    const writeLoad = { tableId: 7, tableName: 'people', rate: 'steady' as const, startedAtMs: 0, writes: 0, errors: 0 }
    useSessionStore().receive({ ...running, writeLoad, slowDisks: [{ nodeId: 20001, delayMs: 500 }] })
    await flushPromises()
    expect(screen.get('.shortfall').text()).toMatch(/^Fewer than 100 writes per second .* The disk of S1 is slow\.$/)
    for (const place of [10, 11]) useMetricsStore().receive(sampleAt(place, 100))
    await flushPromises()
    expect(parseInt(writes(screen))).toBe(parseInt(screen.get('h2').text()))
    expect(screen.get('.shortfall').text()).toContain('Now there are 100 per second.')
    useSessionStore().receive({ ...running, writeLoad: { ...writeLoad, rate: 'maximum' } })
    await flushPromises()
    expect(screen.get('.shortfall').text()).toBe('')
  })

  it('kills a store, and repairs the cluster', async () => {
    for (const procedure of ['nodes.kill', 'nodes.repairAll']) door.answers.set(procedure, () => undefined)
    const screen = await open()
    const [kill] = screen.get('[role=toolbar]').getComponent(DropdownMenu).props('items')
    expect(kill?.label).toBe('Kill S1, the leader of 2 regions')
    kill?.run()
    useSessionStore().receive({ ...running, needsRepair: true })
    await flushPromises()
    await button(screen, 'Repair everything')?.trigger('click')
    await flushPromises()
    expect(door.calls.slice(-2).map(({ procedure }) => procedure)).toEqual(['nodes.kill', 'nodes.repairAll'])
  })

  it('names the last disturbance in the headline', async () => {
    const screen = await open()
    expect(screen.get('h2').text()).toBe('10 rows written per second, no errors')
    record(someFault('node-paused', START_MS + 1000))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Pausing S1 did not stop any writes')
    expect(screen.get('.phases').text()).toContain('Before')
  })

  it.each([
    [START_MS + 1000, 'Killing S1: no writes were measured, so the cost is unknown'],
    [START_MS - 600_000, 'No writes. Not repaired yet: You killed S1.'],
  ])('shows the charts of an idle cluster with a store that was killed at %i', async (atMs, words) => {
    const screen = await open('/metrics', 3, 0)
    useSessionStore().receive({ ...running, needsRepair: true })
    record(someFault('node-killed', atMs))
    await flushPromises()
    expect(screen.text()).not.toContain('Nothing to measure yet.')
    expect(screen.get('h2').text()).toBe(words)
  })

  it('names a fault that lasts beside the cost of a later one', async () => {
    const screen = await open('/metrics', 10, 0)
    useSessionStore().receive({ ...running, needsRepair: true })
    record(
      someFault('node-killed', START_MS + 2000, { nodeIds: [22_002] }),
      someFault('node-killed', START_MS + 4000, { nodeIds: [22_001] }),
      someFault('restarted', START_MS + 12_000, { nodeIds: [22_001] }),
    )
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing C1: no writes were measured, so the cost is unknown')
    expect(screen.get('.shortfall').text()).toBe('Not repaired yet: You killed C2.')
  })

  it('does not say that writes went on if they ceased, although every region kept its leader', async () => {
    const screen = await open('/metrics', 10)
    record(someFault('node-killed', START_MS + 18_000, { nodeIds: [22_001] }))
    for (const place of [10, 11]) useMetricsStore().receive(sampleAt(place, 0))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing C1 was followed by fewer writes: 0 per second instead of 10')
  })

  it('says that an idle region still has no leader, also while time is paused', async () => {
    const screen = await open('/metrics', 10, 0)
    const killedMs = START_MS + 8000
    record(someFault('node-killed', killedMs), someElection('leader-lost', killedMs, 20_001, 7))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 left 1 region without a leader. No new leader for 10.0 seconds.')
    useTracingStore().receive(someTracing({ frozenTimes: [{ fromMs: killedMs - 5, toMs: undefined }] }))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 left 1 region without a leader. No new leader yet.')
  })

  it('does not count a handover after a fault as its cost', async () => {
    const screen = await open('/metrics', 10)
    const atMs = START_MS + 9000
    record(
      someFault('node-killed', START_MS + 4000, { nodeIds: [20_003] }),
      someElection('leader-lost', atMs, 20_001, 80_001),
      someElection('led', atMs, 20_002, 80_001),
      someJob('led', atMs + 100, { nodeIds: [20_002] }, { fromNodeIds: [20_001] }),
    )
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S3 did not stop any writes')
  })

  it('takes no fault from before the cluster was opened again for a present one', async () => {
    const screen = await open()
    record(someFault('node-killed', START_MS + 1000), someFault('reopened', START_MS + 2000, { nodeIds: [] }))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('10 rows written per second, no errors')
  })

  it('counts a region without Raft as stopped until its store is back', async () => {
    const screen = await open('/metrics', 10)
    const alone = someTile(80_002, { hasRaft: false, storeIds: [20_001] })
    useOverviewStore().receive(someOverview([someTile(80_001), alone]))
    record(someFault('node-killed', START_MS + 8000))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 stopped writes to 1 of 2 regions. No new leader for 10.0 seconds.')
    record(someFault('restarted', START_MS + 12_000))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 stopped writes to 1 of 2 regions for 4.0 seconds')
    const later = someTile(80_003, { hasRaft: false, storeIds: [20_001], createdAtMs: START_MS + 13_000 })
    useOverviewStore().receive(someOverview([someTile(80_001), alone, later]))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 stopped writes to 1 of 3 regions for 4.0 seconds')
  })

  it('does not count a region that has elected a leader among those that wait for the repair', async () => {
    const screen = await open('/metrics', 10)
    useOverviewStore().receive(
      someOverview([someTile(80_001), someTile(80_002, { hasRaft: false, storeIds: [20_001] })]),
    )
    record(someFault('node-killed', START_MS + 8000))
    record(someElection('leader-lost', START_MS + 8100, 20_001, 80_001))
    record(someElection('led', START_MS + 9500, 20_002, 80_001))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 stopped writes to 1 of 2 regions. No new leader for 10.0 seconds.')
    record(someFault('restarted', START_MS + 16_000))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 stopped writes to 1 of 2 regions for 8.0 seconds')
  })

  it('does not say that no writes stopped if the overview leaves out regions', async () => {
    const screen = await open('/metrics', 10)
    record(someFault('node-killed', START_MS + 8000))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 did not stop any writes')
    useOverviewStore().receive({ ...someOverview([someTile(80_001)]), regionCount: 401 })
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 did not stop writes to regions with Raft')
  })

  it('says that a region has no leader, although its fault is older than the charts', async () => {
    const screen = await open()
    useOverviewStore().receive(someOverview([someTile(80_001, { concerns: ['no-leader'] })]))
    await flushPromises()
    expect(screen.get('.shortfall').text()).toMatch(/^A region has no leader\. Only answers from stores count\./)
  })

  it('marks a split in each chart, and says that the errors came with it', async () => {
    fakeTimeline(door, [someSplit(START_MS + 5000)])
    const screen = await open()
    const failing = { ...someMethod('KvPut', 10), errorsPerSecond: 3.5 }
    useMetricsStore().receive(someSample(START_MS + 6000, [someStoreSample(20001, [failing])]))
    await flushPromises()
    expect(screen.get('h2').text()).toMatch(/ errors during a split$/)
    const split = expect.stringContaining('Region 80001 was split') as string
    expect(screen.findAll('.marks .event').map((mark) => mark.attributes('title'))).toEqual([
      split,
      split,
      split,
      split,
    ])
  })

  it('says how long a region accepted no writes', async () => {
    const screen = await open('/metrics', 10)
    const killedMs = START_MS + 8000
    record(someFault('node-killed', killedMs))
    record(someElection('leader-lost', killedMs, 20_001, 7))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 stopped writes to 1 of 2 regions. No new leader for 10.0 seconds.')
    record(someElection('led', killedMs + 1600, 20_001, 7))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 stopped writes to 1 of 2 regions for 1.6 seconds')
    expect(screen.get('.shortfall').text()).toContain('Only answers from stores count.')
    // Then no store could lead.
    useTracingStore().receive(someTracing({ frozenTimes: [{ fromMs: killedMs - 5, toMs: killedMs + 1000 }] }))
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Killing S1 stopped writes to 1 of 2 regions for 0.6 seconds')
  })

  it('moves one cursor over all charts by keyboard, and freezes them while a period is selected', async () => {
    const screen = await open()
    const slider = screen.get('input[type=range]')
    await slider.trigger('keydown', { shiftKey: true, key: 'ArrowLeft' })
    await slider.setValue('0')
    expect(slider.attributes('aria-valuetext')).toMatch(/^Values at/)
    useMetricsStore().receive(sampleAt(3, 20))
    await flushPromises()
    expect(slider.attributes('max')).toBe('2')
    await button(screen, 'Return to now')?.trigger('click')
    expect(slider.attributes('max')).toBe('3')
  })

  it('opens the slow requests of the sample at the cursor, and says what the slowest waited for', async () => {
    const waits = [
      { kind: 'log', ms: 469 },
      { kind: 'majority', ms: 54 },
    ]
    const request = { storeId: 20001, endedAtMs: START_MS, durationMs: 523, method: 'KvPut', regionId: 80_001, waits }
    const requests = [{ ...request, key: 'ada', keyCount: 1, attempts: 1, outcome: 'served' }]
    const unreadStores = [{ storeId: 20002, error: { code: 'RPC_UNAVAILABLE', message: 'It is down.', details: {} } }]
    door.answers.set('inspection.slowRequests', () => ({ source: 'stores', requests, omittedCount: 0, unreadStores }))
    const screen = await open()
    await screen.get('input[type=range]').trigger('keydown.enter')
    await vi.dynamicImportSettled()
    await vi.waitFor(() => expect(screen.get('.slow h2').text()).toBe('A request took 523 ms on S1'))
    expect(door.calls.findLast(({ procedure }) => procedure === 'inspection.slowRequests')?.input).toMatchObject({
      fromMs: START_MS + 2_000,
      toMs: START_MS + 4_000,
    })
    expect(screen.get('.reason').text()).toBe(
      'Syncing the Raft log took 469 ms of that. The leader waited for its own disk.',
    )
    expect(screen.get('.slow [role=status]').text()).toBe('S2 does not answer, so its requests are missing.')
  })

  describe('with a spike on S1', () => {
    const slow = {
      storeId: 20001,
      endedAtMs: START_MS,
      durationMs: 950,
      method: 'KvPut',
      regionId: 80_001,
      keyCount: 1,
    }
    const served = { ...slow, attempts: 1, outcome: 'served', waits: [{ kind: 'log', ms: 950 }] }
    const failed = { ...served, outcome: 'failed', error: { code: 'DINGODB_ERROR', message: 'Busy.', details: {} } }

    async function explain(requests: readonly object[], filter = 'all') {
      door.answers.set('inspection.slowRequests', () => ({
        source: 'stores',
        requests,
        omittedCount: 0,
        unreadStores: [],
      }))
      const screen = await open()
      const spike = someStoreSample(20001, [someMethod('kvPut', 10, { p99Ms: 1_000, errorsPerSecond: 6 })])
      useMetricsStore().receive(
        someSample(START_MS + 6_000, [spike, someStoreSample(20002, [someMethod('kvPut', 10)])]),
      )
      await flushPromises()
      expect(screen.findAll('.charts strong')[1]?.text()).toMatch(/^(1,000 ms|1.00 s)at its highest/)
      await screen.get('input[type=range]').trigger('keydown.enter')
      await vi.dynamicImportSettled()
      await vi.waitFor(() => screen.get('.slow h2'))
      await screen.get(`.slow input[value=${filter}]`).setValue()
      await flushPromises()
      return `${screen.get('.slow h2').text()} | ${screen.get('.reason').text()}`
    }

    it.each([
      ['on another store', { storeId: 20002 }],
      ['that was much quicker', { durationMs: 127 }],
      ['with another method', { method: 'KvScanBegin' }],
    ])('does not explain it by a request %s', async (_, change) => {
      expect(await explain([{ ...served, ...change }])).toMatch(/^Why a request took about 1\.00 s on S1 is unknown/)
    })

    it('explains it by its own request, although another store has a slower one', async () => {
      const other = { ...served, storeId: 20002, durationMs: 3_000, waits: [{ kind: 'lock', ms: 3_000 }] }
      expect(await explain([other, served])).toMatch(/^A request took 950 ms on S1 \| Syncing the Raft log took 950 ms/)
    })

    it('explains its errors by an error, and not by a duration', async () => {
      expect(await explain([failed], 'failed')).toBe(
        'S1 answered with 12 errors | The most frequent failure (1 of 1 in this list): Busy.',
      )
    })

    it('does not explain its errors by those of another store', async () => {
      expect(await explain([{ ...failed, storeId: 20002 }], 'failed')).toContain('| The cause is unknown')
    })
  })

  it('says that the requests of a DingoDB are only its own calls, and how far garbage collection has got', async () => {
    door.answers.set('inspection.slowRequests', () => ({
      source: 'own-calls',
      requests: [],
      omittedCount: 0,
      unreadStores: [],
    }))
    const runs = { runCount: 12, lastRunAtMs: START_MS, scannedCount: 5_000, deletedCount: 1_200, regionCount: 2 }
    door.answers.set('inspection.garbageProgress', () => [
      { storeId: 20001, state: 'reported', ...runs, collectedUpToMs: START_MS },
      { storeId: 20002, state: 'unsupported' },
    ])
    const screen = await open('/metrics?view=slow')
    await vi.waitFor(() => expect(screen.findAll('.slow dd')).toHaveLength(2))
    expect(screen.get('.slow .say p').text()).toBe('Only this program’s own calls, last hour')
    expect(screen.findAll('.slow dd').map((each) => each.text())).toEqual([
      expect.stringMatching(
        /^12 runs, the last at .* deleted 1,200 of 5,000 scanned records. 2 regions are collected up to /,
      ),
      'Not reported by its version.',
    ])
  })

  it('keeps the time window in the URL', async () => {
    const screen = await open('/metrics?window=1', 100)
    expect(screen.get('input[type=range]').attributes('max')).toBe('29')
    await screen.get('input[type=radio][value="60"]').setValue(true)
    await flushPromises()
    expect(door.router.currentRoute.value.query['window']).toBe('60')
    expect(screen.get('input[type=range]').attributes('max')).toBe('99')
  })

  it('shows all figures, each with its unit and period', async () => {
    const screen = await open()
    await button(screen, 'All metrics')?.trigger('click')
    await flushPromises()
    const labels = screen.findAll('[role=img]').map((chart) => chart.attributes('aria-label'))
    expect(labels).toHaveLength(19)
    for (const label of labels)
      expect(label).toMatch(/, (per second|ms|bytes|count|entries|share of one core), .+ to .+/)
    expect(screen.get('[role=grid]').text()).toContain('KvPut')
  })
})
