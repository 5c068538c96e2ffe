import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, expect, it } from 'vitest'
import type { DecisionView } from '#database/model/decision-view'
import RegionsScreen from '#renderer/screens/regions/RegionsScreen.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { fakeTimeline } from '#test/renderer/support/fake-timeline'
import { someJob } from '#test/support/timeline-events'
import type { SchedulingView } from '#tools/inspection/changes/scheduling-view'
import { someDetail, someFields } from './some-detail'

const balance: DecisionView = {
  jobId: 9,
  atMs: 1_795_385_000_000,
  scheduler: 'balance-regions',
  reason: 'unequal-regions',
  change: 'move',
  regionId: 80_001,
  targetRegionId: 0,
  fromStoreId: 20_001,
  toStoreId: 20_003,
  splitKey: '',
  error: '',
  figures: { from: 5, to: 2 },
  rejections: [],
}
const some: SchedulingView = {
  mode: 'on',
  limits: 'sandbox',
  settings: {},
  isResting: false,
  stores: [20_001, 20_002, 20_003].map((storeId) => ({ storeId, replicas: 2, isLeaving: false })),
  latest: [],
  decisions: [],
}

let api: FakeApi
beforeEach(() => {
  api = new FakeApi()
  api.answers.set('inspection.regionDetail', () => someDetail({}, [someFields(), someFields(), someFields()]))
  const job = { id: 9, fromNodeIds: [20_001], decision: balance }
  fakeTimeline(api, [someJob('moved', balance.atMs, { nodeIds: [20_003] }, job)])
  for (const procedure of ['configure', 'run', 'setLeaving'])
    api.answers.set(`scheduling.${procedure}`, () => undefined)
  return () => (document.body.innerHTML = '')
})

async function open(view: Partial<SchedulingView>, address = '/regions?view=scheduling') {
  api.answers.set('scheduling.get', () => ({ ...some, ...view }))
  await api.router.push(address)
  const screen = mount(RegionsScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  useSessionStore(api.pinia).receive(someSession())
  useOverviewStore(api.pinia).receive(someOverview([someTile(80_001)]))
  await flushPromises()
  const click = async (text: string) => {
    await screen
      .findAll('button')
      .find((button) => button.text() === text)
      ?.trigger('click')
    await flushPromises()
    return api.calls.filter(({ procedure }) => /^(scheduling\.(?!get)|nodes)/.test(procedure)).at(-1)
  }
  return { screen, click }
}

it('says in the history of a region why it has moved', async () => {
  const { screen } = await open({}, '/regions/80001?view=history')
  expect(screen.text()).toContain(
    'A replica of region 80001 moved from S1 to S3 because S1 had 5 replicas and S3 had 2',
  )
})

it('says that nothing moves, and switches the schedulers', async () => {
  const { screen } = await open({})
  expect(screen.text()).toContain('Nothing to do: no region is too large')
  await screen.get('input[value=suggest]').setValue()
  await screen.get('input[value=dingodb]').setValue()
  expect(api.calls.flatMap(({ procedure, input }) => (procedure === 'scheduling.configure' ? [input] : []))).toEqual([
    { mode: 'suggest' },
    { limits: 'dingodb' },
  ])
})

it('carries out a suggestion', async () => {
  const { screen, click } = await open({ mode: 'suggest', latest: [{ ...balance, jobId: 0 }] })
  expect(screen.text()).toContain('Move a replica of region 80001 from S1 to S3')
  expect(await click('Apply')).toEqual({ procedure: 'scheduling.run', input: { scheduler: 'balance-regions' } })
})

it('offers another store if a drained one cannot get rid of its replicas', async () => {
  const rejections = [{ regionId: 80_001, reason: 'no-other-store' }]
  const drain: DecisionView = {
    ...balance,
    jobId: 0,
    scheduler: 'drain',
    reason: 'no-region-ready',
    change: undefined,
    rejections,
  }
  const stores = [{ storeId: 20_001, replicas: 2, isLeaving: true }]
  const { screen, click } = await open({ stores, latest: [drain] })
  expect(screen.get('.leaving').text()).toMatch(/S1 is being drained: 2 replicas left\..*Add a store/s)
  expect(screen.text()).not.toContain('Now')
  expect(await click('Keep S1')).toEqual({
    procedure: 'scheduling.setLeaving',
    input: { storeId: 20_001, isLeaving: false },
  })
})

it('removes a store that has been drained', async () => {
  api.answers.set('nodes.removeStore', () => undefined)
  const { click } = await open({ stores: [{ storeId: 20_001, replicas: 0, isLeaving: true }] })
  expect(await click('Remove S1')).toEqual({
    procedure: 'nodes.removeStore',
    input: { nodeId: 20_001, force: false },
  })
})
