import { mount } from '@vue/test-utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { RemoteCluster } from '#app/session/connections/remote-cluster'
import { SeededRandom } from '#base/env'
import type { SimulatedClock } from '#base/env/simulated'
import OverviewScreen from '#renderer/screens/overview/OverviewScreen.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { FakeApi } from '#test/renderer/support/fake-api'
import { remoteSession } from '#test/renderer/support/remote-session'
import type { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { outages, type Outage } from '#test/support/fake-dingodb/outages'
import { expectTrueVerdicts, smallCluster, type Said } from '#test/support/fake-dingodb/watch-outage'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { HealthMonitor } from '#tools/inspection/diagnosis/health-monitor'
import { readRemoteOverview } from '#tools/inspection/overview/remote-overview'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'

/** Enough for the page's own requests to a cluster that answers. */
const DRAWING_MS = 100

async function connect(cluster: FakeDingoDB): Promise<RemoteCluster> {
  const remote = await RemoteCluster.connect(
    {
      clock: cluster.clock,
      random: new SeededRandom(1),
      disk: { status: () => Promise.resolve(undefined), readFile: () => Promise.resolve(new Uint8Array()) },
      access: undefined,
      createChannels: () => cluster.channels(),
    },
    {
      connectionId: 'c1',
      name: 'Production',
      colour: 'red',
      coordinators: cluster.coordinators.map(({ address }) => address),
      fingerprint: [],
      addressRules: [],
      sshHost: undefined,
      secretFile: undefined,
      timeoutMs: undefined,
      timeZone: undefined,
    },
  )
  onTestFinished(() => remote.close())
  return remote
}

/** Opens Overview. @returns a function that polls as the server does, but without its pauses, and reads the screen */
async function openOverview(clock: SimulatedClock, cluster: FakeDingoDB): Promise<() => Promise<Said>> {
  const remote = await clock.finish(connect(cluster))
  const reader = new ClusterReader(remote, clock)
  const overviews = new HealthMonitor(reader, new AbortController().signal)
  const api = new FakeApi()
  api.answers.set('inspection.remoteOverview', async () => readRemoteOverview(await readRegionFacts(reader), clock))
  api.answers.set('inspection.lastComparison', () => overviews.lastComparison())
  await api.router.push('/overview')
  ;(window as unknown as { happyDOM: { setViewport(size: object): void } }).happyDOM.setViewport({ width: 1440 })
  const page = mount(OverviewScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const show = () => {
    useSessionStore(api.pinia).receive(remoteSession(remote.view))
    const latest = overviews.latest()
    if (latest !== undefined) useOverviewStore(api.pinia).receive(latest)
  }
  show()
  remote.onChange(show)
  overviews.onVerdict(show)

  async function poll(): Promise<Said> {
    if (await remote.check()) useOverviewStore(api.pinia).receive(await overviews.read())
    await clock.sleep(DRAWING_MS)
    const text = page.get('h2').text()
    const isHealthy = text.startsWith('All ')
    const isSettled = isHealthy && !text.includes('still being compared')
    expect(page.find('aside .nothing').exists(), `${text} ${page.get('aside').text()}`).toBe(isSettled)
    if (isHealthy) return { verdict: 'healthy', text }
    return { verdict: page.get('aside li').classes('urgent') ? 'error' : 'warning', text }
  }

  let polling: Promise<Said> | undefined
  return () => (polling ??= poll().finally(() => (polling = undefined)))
}

describe('Overview, at every second of an outage', () => {
  it.each(Object.keys(outages) as Outage[])('shows an error while requests fail: %s', async (outage) => {
    const simulated = await smallCluster(outage)
    await expectTrueVerdicts(simulated, outage, { Overview: await openOverview(simulated.clock, simulated.cluster) })
  })
})
