import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import type { RemoteClusterView } from '#app/session/connections/connection'
import MetricsScreen from '#renderer/screens/metrics/MetricsScreen.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { remoteSession } from '#test/renderer/support/remote-session'
import type { NodeRequestMetrics } from '#tools/inspection/metrics/brpc-metrics'

// There is no canvas here.
vi.mock('uplot', () => ({ default: vi.fn() }))

let api: FakeApi
beforeEach(() => {
  api = new FakeApi()
  api.answers.set('inspection.metrics', () => [])
})

async function open(locale: 'en' | 'zh-CN' = 'en', remote: Partial<RemoteClusterView> = {}) {
  await api.router.push('/metrics')
  const screen = mount(MetricsScreen, { global: { plugins: [api.plugin(locale)] } })
  useSessionStore().receive(remoteSession(remote))
  const overview = someOverview([])
  const [first, second, third] = overview.stores
  if (first === undefined || second === undefined || third === undefined) throw new Error('There are three stores.')
  const measured = { ...first, totalBytes: 1000, freeBytes: 250, peakMemoryBytes: 110_400 * 1024 }
  useOverviewStore().receive({
    ...overview,
    hasOwnNodes: false,
    stores: [measured, second, { ...measured, storeId: third.storeId, state: 'STORE_OFFLINE' }],
  })
  await flushPromises()
  return screen
}

describe('the metrics of a remote cluster', () => {
  it('distinguish figures that are not reported yet from those of a store that is down', async () => {
    const cells = (await open()).findAll('tbody tr').map((row) => row.findAll('td').map((cell) => cell.text()))
    expect(cells.map((row) => row.slice(3, 5))).toEqual([
      ['75.0 % of 1,000 B', '108 MiB'],
      ['not reported yet', 'not reported yet'],
      ['unknown', 'unknown'],
    ])
  })

  it('are translated', async () => {
    expect((await open('zh-CN')).get('tbody').text()).toContain('尚未上报')
  })
})

describe('the requests of a remote cluster', () => {
  const answered = (nodeId: number, perSecond: number): NodeRequestMetrics => ({
    nodeId,
    role: 'store',
    failure: undefined,
    methods: [
      { method: 'StoreService.KvGet', perSecond, errorsPerSecond: 1, averageMs: 0.5, p50Ms: undefined, p99Ms: 4 },
      { method: 'braft_raft_service', perSecond, errorsPerSecond: 0, averageMs: 9, p50Ms: undefined, p99Ms: 9 },
    ],
  })
  const click = async (screen: Awaited<ReturnType<typeof open>>, words: string) => {
    await screen
      .findAll('button')
      .find((each) => each.text() === words)
      ?.trigger('click')
    await flushPromises()
  }

  it('are only read after the user has tried one store and switched them on', async () => {
    api.answers.set('connections.requests', () => [answered(20_001, 20)])
    api.answers.set('connections.readRequests', () => undefined)
    const screen = await open('en', { readsRequests: false })
    expect(api.calls.map(({ procedure }) => procedure)).not.toContain('connections.requests')
    expect(screen.text()).toContain('try one store first')
    expect(screen.text()).not.toContain('Read from all nodes')
    await click(screen, 'Try store 20001')
    expect(api.calls.at(-1)).toEqual({ procedure: 'connections.requests', input: { storeId: 20_001 } })
    await click(screen, 'Read from all nodes')
    expect(api.calls.at(-1)).toEqual({ procedure: 'connections.readRequests', input: { isOn: true } })
  })

  it('are added up without the messages between replicas', async () => {
    api.answers.set('connections.requests', () => [answered(20_001, 20), answered(20_002, 30)])
    const screen = await open('en', { readsRequests: true })
    expect(screen.get('h2').text()).toBe('50 requests and 2 errors per second')
  })

  it.each([
    'DebugService.Debug',
    'NodeService.GetRaftStatus',
    'StoreService.TxnScanLock',
    'brpc_metrics_default_method',
  ])('leave %s, which this program calls itself, out of the rate and the latency', async (method) => {
    const node = answered(20_001, 20)
    const own = { method, perSecond: 1, errorsPerSecond: 0, averageMs: 300, p50Ms: undefined, p99Ms: 910 }
    api.answers.set('connections.requests', () => [{ ...node, methods: [...node.methods, own] }])
    const screen = await open('en', { readsRequests: true })
    expect(screen.get('.charts').text()).not.toContain('910')
    expect(screen.get('.charts').text()).toMatch(/4(\.0+)?\s?ms/)
    expect(screen.get('h2').text()).toBe('20 requests and 1 error per second')
  })

  it('are read at once after they were switched on', async () => {
    api.answers.set('connections.requests', () => [answered(20_001, 20)])
    // The event arrives before the answer.
    api.answers.set('connections.readRequests', () => useSessionStore().receive(remoteSession({ readsRequests: true })))
    const screen = await open('en', { readsRequests: false })
    await click(screen, 'Try store 20001')
    await click(screen, 'Read from all nodes')
    expect(screen.get('h2').text()).toBe('20 requests and 1 error per second')
  })

  it('are the same in the headline and above the chart', async () => {
    let perSecond = 1
    api.answers.set('connections.requests', () => [answered(20_001, perSecond)])
    const screen = await open('en', { readsRequests: true })
    expect(screen.get('h2').text()).toBe('1 request and 1 error per second')
    perSecond = 40
    const overview = useOverviewStore()
    if (overview.overview) overview.receive({ ...overview.overview, takenAtMs: overview.overview.takenAtMs + 5_000 })
    await flushPromises()
    expect(screen.get('h2').text()).toMatch(/^40 requests/)
    expect(screen.get('.charts strong').text()).toBe('40per second')
  })

  it('say which node may have crashed', async () => {
    api.answers.set('connections.requests', () => [{ ...answered(20_001, 0), methods: [], failure: 'closed' }])
    const screen = await open('en', { readsRequests: true })
    expect(screen.get('li').text()).toMatch(/^Store 20001 closed the connection and may have crashed/)
  })
})
