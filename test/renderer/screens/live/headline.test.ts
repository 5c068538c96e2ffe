import { mount } from '@vue/test-utils'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick, ref } from 'vue'
import type { ClusterNodeState } from '#database/cluster/cluster-events'
import { useLiveHeadline } from '#renderer/screens/live/use-headline'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { FakeLiveLog, pausedAt } from '#test/renderer/support/fake-live-log'
import { someTracing } from '#test/renderer/support/some-trace'
import type { ReplicaEvent, ReplicaMoment } from '#tools/inspection/regions/live-region'

const REGION = 80_001
const { takenAtMs } = someOverview([])
const region = {
  regionId: ref(REGION),
  storeIds: ref([20_001, 20_002, 20_003]),
  name: ref('people'),
  hasRaft: ref(true),
}

let decisions: readonly object[] = []
let headline: ReturnType<typeof useLiveHeadline>
let log: FakeLiveLog
let live: ReturnType<typeof useLiveStore>
beforeEach(async () => {
  decisions = []
  vi.useFakeTimers()
  region.hasRaft.value = true
  region.storeIds.value = [20_001, 20_002, 20_003]
  const setup = () => {
    headline = useLiveHeadline(region as never)
    return () => null
  }
  const api = new FakeApi()
  api.answers.set('scheduling.decisions', () => decisions)
  log = new FakeLiveLog(api)
  mount({ setup }, { global: { plugins: [api.plugin()] } })
  useOverviewStore().receive(someOverview([someTile(REGION)]))
  live = useLiveStore()
  live.look({ regionId: REGION, traceId: 'a' })
  await vi.advanceTimersByTimeAsync(0)
})
afterEach(() => {
  vi.useRealTimers()
})

/** Until the slow motion is over. */
const settle = async () => {
  await vi.advanceTimersByTimeAsync(5_000)
  await nextTick()
}
let lastMs = takenAtMs
const report = (storeId: number, event?: object, given: Partial<ReplicaMoment> = {}) => {
  lastMs += 1
  const replica = { regionId: REGION, storeId, atMs: lastMs, event: event as ReplicaEvent, role: 'follower', term: 3 }
  log.replica({ ...replica, silentMs: 1200, votes: [], savedIndex: 9, ...given })
}
const answer = (leaderId?: number, storeIds: readonly number[] = region.storeIds.value) => {
  for (const id of storeIds) report(id, undefined, { role: id === leaderId ? 'leader' : 'follower' })
}
const nodes = (states: Readonly<Record<number, ClusterNodeState>>, cutOff?: number) => {
  const others = region.storeIds.value.filter((id) => id !== cutOff)
  const cutLinks = cutOff === undefined ? [] : others.map((to) => ({ from: cutOff, to }))
  log.cluster({ ...someSession(states), cutLinks })
}
const request: FakeLiveLog['request'] = (summary, ...rest) =>
  log.request({ traceId: 'a', key: 'people/ada', durationMs: 41, ...summary }, ...rest)
const appended = { stage: 'log.append', entry: { regionId: REGION, index: 7, term: 3 } }

it('gives the reason if the Engine of the region cannot serve a request', async () => {
  const message = 'The Engine cached has no transactions.'
  answer(20_001)
  request({ state: 'failed', error: { code: 'DINGODB_ERROR', message, details: { name: 'EENGINE_NOT_FOUND' } } })
  await settle()
  expect(headline.text.value).toBe(`The request failed: ${message}`)
})

it('says nothing before the stores have answered', async () => {
  expect([headline.text.value, headline.about.value]).toEqual(['', 'people'])
  // The third one may lead.
  answer(undefined, [20_001, 20_002])
  await settle()
  expect([headline.text.value, headline.isElection.value]).toEqual(['', false])
  answer()
  await settle()
  expect(headline.text.value).toBe('No store leads this region')
})

it('says why a store was elected', async () => {
  const lastLine = async (...events: readonly object[]) => {
    for (const event of events)
      report(20_002, event, { role: 'kind' in event && event.kind === 'elected' ? 'leader' : 'follower' })
    await settle()
    return headline.text.value
  }
  const elected = { kind: 'elected' }
  const asked = { kind: 'asked-to-lead', leader: 20_001 }
  expect(await lastLine(elected)).toBe('S2 leads term 3')
  expect(await lastLine({ kind: 'election-timeout' }, elected)).toBe('S2 leads term 3, after 1.2 s without a leader')
  // The reason of an earlier election.
  expect(await lastLine(elected)).toBe('S2 leads term 3')
  expect(await lastLine(asked, elected)).toBe('S2 leads term 3, because S1 handed over')
  const stores = { fromStoreId: 20_001, toStoreId: 20_002 }
  const figures = { from: 4, to: 2 }
  decisions = [{ change: 'transfer', reason: 'unequal-leaders', atMs: takenAtMs, figures, ...stores }]
  expect(await lastLine(asked, elected)).toBe('S2 leads term 3, because S1 had 4 leaders and S2 had 2')
  live.requestedLeader = { storeId: 20_002, atMs: takenAtMs }
  expect(await lastLine(asked, elected)).toBe('S2 leads term 3, as you asked')
})

it('does not ask a closing cluster why a store was elected', async () => {
  const elected = { change: 'transfer', reason: 'unequal-leaders', atMs: takenAtMs, figures: { from: 4, to: 2 } }
  decisions = [{ ...elected, fromStoreId: 20_001, toStoreId: 20_002 }]
  useSessionStore().receive({ ...someSession({}), phase: 'closing' })
  for (const event of [{ kind: 'asked-to-lead', leader: 20_001 }, { kind: 'elected' }]) {
    report(20_002, event, { role: event.kind === 'elected' ? 'leader' : 'follower' })
  }
  await settle()
  expect(headline.text.value).toBe('S2 leads term 3, because S1 handed over')
})

it('counts the time without a leader, and names the same time when there is one', async () => {
  answer(20_001)
  await settle()
  log.kill(20_001, takenAtMs + 900)
  await vi.advanceTimersByTimeAsync(60)
  for (const time of ['0.0', '0.7', '1.4']) {
    expect(headline.about.value).toBe(`people · no leader for ${time} s`)
    await vi.advanceTimersByTimeAsync(700)
  }
  report(20_002, { kind: 'election-timeout' }, { atMs: takenAtMs + 2_000 })
  report(20_002, { kind: 'elected' }, { atMs: takenAtMs + 3_000, role: 'leader' })
  await settle()
  expect([headline.about.value, headline.text.value]).toEqual([
    'people',
    'S2 leads term 3, after 2.1 s without a leader',
  ])
})

it('does not count time without a leader while the clocks of the nodes were stopped', async () => {
  const frozenTimes = [
    { fromMs: 200, toMs: 9_200 },
    { fromMs: 9_400, toMs: 9_500 },
    { fromMs: 11_400, toMs: undefined },
  ]
  useTracingStore().receive(someTracing({ frozenTimes }))
  answer(20_001)
  log.kill(20_001, 1_000)
  report(20_002, { kind: 'election-timeout' }, { atMs: 11_200 })
  report(20_002, { kind: 'elected' }, { atMs: 11_300, role: 'leader' })
  await settle()
  expect(headline.text.value).toBe('S2 leads term 3, after 2.0 s without a leader')
})

it('says who has the only copy of a region without Raft', async () => {
  region.hasRaft.value = false
  region.storeIds.value = [20_002]
  nodes({})
  await settle()
  expect([headline.text.value, headline.about.value]).toEqual(['S2 has the only copy of this region', 'people'])
  request({ state: 'done' })
  await settle()
  expect(headline.text.value).toBe('Written in 41.0 ms. The row is on S2.')
  live.look({ regionId: REGION, traceId: undefined })
  nodes({ 20_002: 'killed' })
  await settle()
  expect(headline.text.value).toBe('S2 is not running. It has the only copy of this region.')
})

it('calls no store up to date whose card says that it is behind', async () => {
  report(20_001, undefined, { role: 'leader', lastIndex: 9, committedIndex: 7 })
  report(20_002, undefined, { lastIndex: 9 })
  report(20_003, undefined, { lastIndex: 7, savedIndex: 7 })
  await settle()
  expect(headline.text.value).toBe('S1 leads. S3 is behind.')
  useSessionStore().receive({ ...someSession(), writeLoad: {} as never })
  await settle()
  expect(headline.text.value).toBe('S1 leads. All stores are running.')
})

it('shows no step and no envelope in a vote that happens after the step was taken', async () => {
  const stages = [pausedAt('raft.ack', 20_002, { peerId: 20_001 })]
  for (const isMoving of [false, true]) request({ state: 'held' }, stages, { isMoving })
  expect(live.shown?.request?.messages).toHaveLength(1)
  report(20_002, { kind: 'elected' }, { role: 'leader' })
  await settle()
  expect(live.shown).toMatchObject({ trigger: { kind: 'raft' }, request: { step: undefined, messages: [] } })
})

it('does not promise that a row in memory is still there', async () => {
  region.hasRaft.value = false
  useOverviewStore().receive(someOverview([someTile(REGION, { hasRaft: false, isInMemory: true })]))
  request({ state: 'done' })
  await settle()
  expect(headline.text.value).toBe('Written in 41.0 ms.')
})

it.each([
  ['KvCompareAndSet', '{"ts":"5"}', /^Nothing was written/],
  ['KvPutIfAbsent', undefined, /^Nothing was written/],
  ['KvBatchPutIfAbsent', '{"key_states":[false,false]}', /^Nothing was written/],
  ['KvBatchPutIfAbsent', '{"key_states":[false,true]}', /^Written/],
  ['KvCompareAndSet', '{"key_state":true}', /^Written/],
])('says whether %s has written if its response is %s', async (operation, json, expected) => {
  request({ operation, state: 'done' }, [
    { stage: 'client.result', before: [{ json, length: json?.length ?? 0 }], after: [] },
  ])
  await settle()
  expect(headline.text.value).toMatch(expected)
})

it('names only the stores that have saved a write, and does not say that they have applied it', async () => {
  answer(20_001)
  report(20_003, undefined, { savedIndex: 6 })
  request({ state: 'done' }, [appended])
  await settle()
  expect(headline.text.value).toBe('Written in 41.0 ms. Its log entry is saved on S1 and S2.')
})

it.each(['people/2024/ada', 'r/60002/2024/ada'])('names the whole row of the key %s', async (key) => {
  request({ operation: 'KvGet', state: 'held', key }, [pausedAt('client.kvGet', 0)])
  await settle()
  expect(headline.about.value).toBe('Read 2024/ada · step 1 of 5')
})

it('names no store for a written row if none is known to have it', async () => {
  region.storeIds.value = []
  request({ state: 'done' }, [appended])
  await settle()
  expect(headline.text.value).toBe('Written in 41.0 ms.')
})

it.each([
  ['S3 and S4', [20_004, 20_003], []],
  ['S3', [20_003], []],
  ['S4', [20_004], [20_003]],
])(
  'says that the entry goes to %s if the picture has messages to %j, after those to %j',
  async (names, receivers, sent) => {
    const overview = someOverview([someTile(REGION)])
    const fourth = { ...overview.stores[0]!, storeId: 20_004, ordinal: 4, name: 'S4' }
    useOverviewStore().receive({ ...overview, stores: [...overview.stores, fourth] })
    region.storeIds.value = [20_001, 20_003, 20_004]
    request(
      { operation: 'KvPut', state: 'held' },
      [
        ...sent.map((peerId) => ({ stage: 'raft.send', nodeId: 20_001, peerId })),
        ...receivers.map((peerId) => pausedAt('raft.send', 20_001, { peerId })),
      ],
      // The client has not heard that the replica of S2 has moved.
      { replicas: { leaderId: 20_001 } },
    )
    await settle()
    expect(headline.text.value).toBe(`S1 sends the entry to ${names}`)
  },
)

it('shows the result of a request, until something else happens', async () => {
  answer(20_001)
  request({ state: 'unknown', error: { code: 'CLIENT_OUTCOME_UNKNOWN' } })
  await settle()
  expect(headline.text.value).toMatch(/was not confirmed/)
  log.kill(20_003)
  await nextTick()
  expect(headline.text.value).toBe('You killed S3')
  // The earlier moment keeps its text.
  live.move(-1)
  await nextTick()
  expect(headline.text.value).toMatch(/was not confirmed/)
})

it('shows the result of a change although members have changed since it began', async () => {
  answer(20_001)
  report(20_002, { kind: 'snapshot-installed', index: 5 })
  await settle()
  request({ operation: 'MigratePeer', state: 'done' })
  await settle()
  expect([headline.about.value, headline.text.value]).toEqual(['Move a replica', 'Move a replica: done in 41.0 ms.'])
})

it('says that a store is cut off, once it has asked for votes', async () => {
  answer(20_001)
  nodes({}, 20_002)
  report(20_002, { kind: 'election-timeout' })
  await vi.advanceTimersByTimeAsync(100)
  expect(headline.text.value).toMatch(/^S2 has not heard from a leader/)
  log.add({ kind: 'quiet', upTo: log.stored.lastPosition })
  await settle()
  expect(headline.text.value).toBe('S2 is cut off. S1 leads, and writes continue.')
})

it.each([
  ['the value that was read', { value: 'x'.repeat(200) }, 200, /^Read in 41.0 ms: x{100}…$/],
  ['several values', { kvs: [{ value: '1' }, { value: '2' }] }, 9, /: 1, 2$/],
  ['that there is none', {}, 9, /There is no such row, or it is empty\./],
  ['the size of a value that the trace has cut', undefined, 70_000, /^Read in .*: 68.* KiB$/],
])('shows %s', async (_what, response, length, text) => {
  answer(20_001)
  const datum = { length, json: response && JSON.stringify(response) }
  request({ operation: 'KvGet', state: 'done' }, [{ stage: 'client.result', before: [datum] }])
  await settle()
  expect(headline.text.value).toMatch(text)
})

it('does not say that a deleted row is on the stores', async () => {
  answer(20_001)
  request({ operation: 'KvBatchDelete', state: 'held' }, [pausedAt('rawEngine.write')])
  await settle()
  expect(headline.text.value).toMatch(/^Next: S1 writes one batch/)
  const step = { kind: 'leader-applies', phase: 'apply', number: 10, nodeId: 20_001 } as const
  request({ operation: 'KvBatchDelete', state: 'held' }, [], {
    taken: { step, stageIds: ['20001.1'], isOneStage: false },
  })
  await settle()
  expect(headline.text.value).toBe('S1 marks the row as deleted in its raw engine')
  expect(headline.about.value).toMatch(/^Delete ada/)
  request({ operation: 'KvBatchDelete', state: 'done' })
  await settle()
  expect(headline.text.value).toMatch(/^Deleted in 41\.0.ms\.$/)
})
