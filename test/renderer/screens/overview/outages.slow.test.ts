import { mount } from '@vue/test-utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '../../../../src-main/base/env'
import type { SimulatedClock } from '../../../../src-main/base/env/simulated'
import { ClusterReader } from '../../../../src-main/tools/inspection/cluster-reader'
import { readComparison } from '../../../../src-main/tools/inspection/comparison/comparison-view'
import { OverviewReader } from '../../../../src-main/tools/inspection/health/overview-reader'
import { readRegionFacts } from '../../../../src-main/tools/inspection/regions/region-facts'
import { readRemoteOverview } from '../../../../src-main/tools/inspection/health/remote-overview'
import { RemoteCluster } from '../../../../src-main/app/session/connections/remote-cluster'
import OverviewScreen from '../../../../src-renderer/screens/overview/OverviewScreen.vue'
import { useOverviewStore } from '../../../../src-renderer/services/stores/overview-store'
import { useSessionStore } from '../../../../src-renderer/services/stores/session-store'
import type { FakeDingoDB } from '../../../support/fake-dingodb/fake-dingodb'
import type { Outage } from '../../../support/fake-dingodb/outages'
import { outages } from '../../../support/fake-dingodb/outages'
import type { Said } from '../../../support/fake-dingodb/watch-outage'
import { expectTrueVerdicts, smallCluster } from '../../../support/fake-dingodb/watch-outage'
import { FakeApi } from '../../support/fake-api'
import { remoteSession } from '../../support/remote-session'

/** Enough for the page's own requests to a cluster that answers. */
const DRAWING_MS = 100

async function connect(cluster: FakeDingoDB): Promise<RemoteCluster> {
  const remote = await RemoteCluster.connect(
    {
      clock: cluster.clock,
      random: new SeededRandom(1),
      disk: { readFile: () => Promise.resolve(new Uint8Array()) },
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
  const reader = new ClusterReader(
    () => remote.client,
    clock,
    () => remote.view,
  )
  const overviews = new OverviewReader(reader)
  const api = new FakeApi()
  api.answers.set('inspection.remoteOverview', async () => readRemoteOverview(await readRegionFacts(reader), clock))
  api.answers.set('inspection.compare', (options) => readComparison(reader, options))
  await api.router.push('/overview')
  ;(window as unknown as { happyDOM: { setViewport(size: object): void } }).happyDOM.setViewport({ width: 1440 })
  const page = mount(OverviewScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const showSession = () => useSessionStore(api.pinia).receive(remoteSession(remote.view))
  showSession()
  remote.onChange(showSession)

  async function poll(): Promise<Said> {
    if (await remote.check()) useOverviewStore(api.pinia).receive(await overviews.read())
    await clock.sleep(DRAWING_MS)
    const text = page.get('h2').text()
    const isHealthy = text.startsWith('All ')
    expect(page.find('aside .nothing').exists(), `${text} ${page.get('aside').text()}`).toBe(isHealthy)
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
