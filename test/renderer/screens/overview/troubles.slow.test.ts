import { flushPromises, mount } from '@vue/test-utils'
import { describe, expect, it } from 'vitest'
import { nodeUnavailable } from '#database/rpc/errors/call-errors'
import { wrapChannels, type RpcChannels } from '#database/rpc/rpc-channel'
import OverviewScreen from '#renderer/screens/overview/OverviewScreen.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatTime } from '#renderer/ui/format'
import { judged } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { remoteSession } from '#test/renderer/support/remote-session'
import { jumpIntoOutage } from '#test/support/fake-dingodb/outages'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import type { Trouble } from '#test/support/fake-dingodb/troubles'
import { verdicts } from '#test/support/fake-dingodb/verdicts'
import { readComparison, type ComparisonResult } from '#tools/inspection/comparison/read-comparison'
import type { Reading } from '#tools/inspection/diagnosis/check'
import { readRemoteOverview } from '#tools/inspection/overview/remote-overview'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'

/** Opens Overview on a healthy cluster. Then the trouble begins. */
async function watch(trouble: Trouble, wrap?: (channels: RpcChannels) => RpcChannels) {
  const { clock, cluster, reader, overviews, begin } = await troubledCluster(trouble, wrap)
  const api = new FakeApi()
  // The tests compare when they need it.
  let comparison: ComparisonResult | undefined
  api.answers.set('inspection.lastComparison', () => comparison)
  await api.router.push('/overview')
  ;(window as unknown as { happyDOM: { setViewport(size: object): void } }).happyDOM.setViewport({ width: 1440 })
  const page = mount(OverviewScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  useSessionStore(api.pinia).receive(remoteSession())
  let reading: Reading
  const look = async (afterMs: number) => {
    await clock.advance(afterMs)
    reading = await clock.finish(overviews.evidence.read())
    const regions = await clock.finish(readRegionFacts(reader).then((facts) => readRemoteOverview(facts, clock)))
    api.answers.set('inspection.remoteOverview', () => regions)
    useOverviewStore(api.pinia).receive(judged(reading.overview, { ...reading, comparison }))
    await flushPromises()
    return page.get('h2').text()
  }
  const compare = async () => {
    comparison = await clock.finish(readComparison(reader, {}))
    await judgeAgain({ comparison })
  }
  const judgeAgain = async (evidence: Parameters<typeof judged>[1]) => {
    const store = useOverviewStore(api.pinia)
    store.receive(judged(reading.overview, { ...reading, ...evidence }))
    await flushPromises()
  }
  expect(await look(0)).toMatch(/^All \d+ regions have a leader/)
  const lastHealthyMs = clock.wallTimeMs()
  await begin()
  return { api, clock, cluster, page, look, compare, judgeAgain, lastHealthyMs }
}

const firstSentences: Record<Trouble, string> = {
  'store-down': 'Store 20003 does not answer: its process has ended.',
  'store-suspended': 'Store 20003 does not answer: it hangs, or its machine or network is down.',
  'two-stores-down': 'Stores 20002 and 20003 do not answer.',
  'leading-coordinator-down': 'The leading coordinator 10.0.0.2:22002 stopped answering.',
  'store-unreachable': 'Store 20003 cannot be reached from here.',
  'disk-nearly-full': 'The whole cluster refuses writes, because store 20002 is short of disk space.',
  'memory-nearly-full': 'The whole cluster refuses writes, because store 20002 is short of memory.',
  'read-only-by-hand': 'The whole cluster refuses writes, because an operator has made it read-only.',
  'gc-off': 'Garbage collection is switched off.',
  'safe-point-stuck': 'Garbage collection has made no progress for more than an hour.',
  'timestamps-stalled': 'The timestamps of the coordinators do not advance.',
  'timestamps-without-leader': 'No coordinator hands out timestamps.',
  'lock-of-three-hours': 'Three transactions have locked rows for more than 10 minutes.',
  'lock-holds-safe-point': 'Three old transactions hold back garbage collection with their locks.',
  'split-failing': 'Job 1098 (SplitRegion) of region 1055 keeps failing.',
  'split-cancelled': 'One empty region is left over from a split that was cancelled or failed.',
  'region-on-no-store': 'One region is known to the coordinators, but no store has it.',
  'unknown-region': 'One region is on a store, but the coordinators do not know it.',
}

describe('Overview, for an operator who is called at night', () => {
  it.each(Object.entries(firstSentences))('names the cause of %s in the first sentence', async (trouble, sentence) => {
    const { look, compare, judgeAgain, page } = await watch(trouble as Trouble)
    await look(5_000)
    await compare()
    expect((await look(20_000)).slice(0, sentence.length)).toBe(sentence)
    expect(sentence).toBe(`${page.get('aside strong').text()}.`)

    // The command line and the assistant are held to the same verdicts.
    const { all, atOnce = all } = verdicts[trouble as Trouble]
    const listed = () => page.findAll('aside li[data-problem]').map((item) => item.attributes('data-problem'))
    await compare()
    expect(listed()).toEqual(all)
    await judgeAgain({})
    expect(listed()).toEqual(atOnce)
  })

  it('says that all keys of a table fail if all its regions have no leader', async () => {
    const { look, page } = await watch('two-stores-down')
    await look(25_000)
    expect(page.get('.tables li').text()).toMatch(/^\S+all keysfails$/)
  })

  it('says that a store has stopped answering, since when and what it led, before its heartbeat is late', async () => {
    const { look, page, lastHealthyMs } = await watch('store-down')
    expect(await look(1_000)).toBe('Store 20003 stopped answering.')
    const first = page.get('aside li').text()
    expect(first).toContain(`It last answered at ${formatTime(lastHealthyMs, 'en')}.`)
    expect(first).toMatch(/It led \d+ regions: \d+ \(/)
    expect(page.get('aside').text()).not.toContain('tunnel')
  })

  it.each([3_000, 70_000])('asks a store as soon as its heartbeats resume after %d ms', async (downMs) => {
    // Like gRPC, which pauses between attempts to connect.
    const paused = new Set<string>()
    let attempts = 0
    const { look, cluster } = await watch('store-down', (channels) =>
      wrapChannels(channels, (channel) => async (method, request, options) => {
        if (options?.isNodeBack === true) attempts += 1
        else if (paused.has(channel.address)) throw nodeUnavailable(channel.address, method.name, false, 'paused')
        paused.delete(channel.address)
        return channel.unary(method, request, options)
      }),
    )
    const store = cluster.store(20_003)
    paused.add(store.address)
    await look(downMs)
    await look(5_000)
    expect(attempts).toBe(0)
    await cluster.start(store)
    expect(await look(10_000)).toMatch(/^All /)
    await look(10_000)
    expect(attempts).toBe(1)
  })

  it('notices a safe point that stays for an hour, however young it is', async () => {
    const { look, cluster } = await watch('gc-off')
    Object.assign(cluster.garbageCollection, { isStopped: false, safePoint: cluster.timestamp() })
    await look(5_000)
    expect(await look(59 * 60_000)).toMatch(/^All /)
    expect(await look(2 * 60_000)).toMatch(/^Garbage collection has made no progress/)
  })

  it.each([20, 80])('says who answers and what fails %d s after two coordinators died', async (second) => {
    const { cluster, look, page } = await watch('gc-off')
    await jumpIntoOutage(cluster, 'two-coordinators-killed', second)
    expect(await look(5_000)).toMatch(/^The coordinators have lost their majority\./)
    const first = page.get('aside li.urgent').text()
    expect(first).toContain('10.0.0.2:22002 answers. 10.0.0.1:22001, 10.0.0.3:22003 do not answer.')
    expect(first).toContain('New transactions fail')
    expect(page.get('aside').text()).not.toMatch(/The others continue|Nothing at the moment/)
  })

  it('says what fails if no coordinator answers', async () => {
    const { api, page, judgeAgain } = await watch('gc-off')
    const details = { address: 'a:1, b:2', reason: 'refused' }
    const error = { code: 'COORDINATOR_NOT_REACHED', message: 'Nothing listens.', details } as const
    useSessionStore(api.pinia).receive(remoteSession({ state: 'reconnecting', error }))
    await judgeAgain({ connectionError: error })
    expect(page.get('h2').text()).toBe('No coordinator answers.')
    expect(page.get('aside li').text()).toContain('a:1, b:2 do not answer. If all coordinators are down,')
    expect(page.get('table.coordinators').text()).not.toMatch(/Running|Leader/)
  })

  it('does not call a cluster healthy whose coordinators no longer answer', async () => {
    const { api, page, judgeAgain } = await watch('gc-off')
    const error = { code: 'RPC_UNAVAILABLE', message: 'No answer.', details: {} } as const
    useSessionStore(api.pinia).receive(remoteSession({ state: 'reconnecting', error }))
    await judgeAgain({ connectionError: error })
    expect(page.get('h2').text()).toMatch(/^The coordinators do not answer/)
    expect(page.get('aside strong').text()).toMatch(/^The coordinators do not answer/)
  })
})
