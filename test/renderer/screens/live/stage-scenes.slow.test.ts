import { transferableAbortController } from 'node:util'
import { flushPromises, mount } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { h, nextTick } from 'vue'
import { traceForPage } from '#app/api/stage-shape'
import { storeIdsOf } from '#database/model/region'
import LiveDiagram from '#renderer/parts/diagram/LiveDiagram.vue'
import { useLiveDiagram } from '#renderer/screens/live/use-live-diagram'
import { useLiveRegion } from '#renderer/screens/live/use-live-region'
import { useTransaction } from '#renderer/screens/live/use-transaction'
import { useVote } from '#renderer/screens/live/use-vote'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { FakeLiveLog } from '#test/renderer/support/fake-live-log'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { Classroom } from '#test/tools/lessons/classroom'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'

let log: FakeLiveLog
beforeEach(() => {
  // The cluster passes signals to Node, which accepts only its own.
  vi.stubGlobal('AbortController', transferableAbortController().constructor)
})
afterEach(() => {
  vi.unstubAllGlobals()
  vi.useRealTimers()
})

function mountStage(regionId: number, storeIds: readonly number[]) {
  const api = new FakeApi()
  log = new FakeLiveLog(api)
  let parts!: {
    vote: ReturnType<typeof useVote>
    view: ReturnType<typeof useLiveDiagram>
    transaction: ReturnType<typeof useTransaction>
  }
  const setup = () => {
    useSessionStore().receive(someSession())
    useOverviewStore().receive(someOverview([someTile(regionId, { storeIds: [...storeIds] })]))
    const region = useLiveRegion(() => regionId)
    const vote = useVote(region)
    const view = useLiveDiagram(region, { act: () => Promise.resolve(), keep: () => undefined }, vote)
    parts = { vote, view, transaction: useTransaction(region) }
    return () =>
      h(LiveDiagram, {
        stores: view.stores.value,
        replicas: view.replicas.value,
        request: view.request.value,
        heartbeats: view.heartbeats.value,
        links: [],
        messages: [],
        isSplitting: false,
        ownIndex: view.ownIndex.value,
      })
  }
  const stage = mount({ setup }, { global: { plugins: [api.plugin()] } })
  useLiveStore().look({ regionId, traceId: undefined })
  log.cluster(someSession())
  return { ...parts, stage, textsOf: (selector: string) => stage.findAll(selector).map((each) => each.text()) }
}

async function showTrace(
  cluster: Pick<Classroom['shown'], 'host' | 'controller' | 'until'>,
  traceId: string | undefined,
): Promise<void> {
  const { controller, host } = cluster
  await cluster.until(() => controller.progressOf(traceId ?? '')?.isMoving !== true)
  useSessionStore().receive({ ...someSession(), nodes: host.nodes() })
  log.cluster({ ...someSession(), nodes: host.nodes() })
  const live = useLiveStore()
  live.look({ regionId: live.regionId, traceId })
  const request = controller.progressOf(traceId ?? '')
  if (request !== undefined) log.add({ kind: 'request', request: traceForPage(request), isReopened: true })
  await flushPromises()
}

/** @returns what `look` finds each time that the lesson waits */
async function play<Seen>(lessonId: string, look: (page: ReturnType<typeof mountStage>) => Seen) {
  const room = await Classroom.open()
  await room.start(lessonId)
  const { regionId = 0 } = await room.settle()
  const { entry } = await room.run(room.shown.client.regions.get(regionId))
  const storeIds = storeIdsOf(entry)
  const page = mountStage(regionId, storeIds)
  const seen: Seen[] = []
  for (let progress = await room.settle(); progress.state === 'waiting'; progress = await room.settle()) {
    // Stages are reported with a delay.
    await room.clock.advance(200)
    useLessonStore().receive(progress)
    log.add({ kind: 'lesson', lesson: progress })
    await showTrace(room.shown, progress.traceId)
    seen.push(look(page))
    room.runner.next()
  }
  return seen
}

it('says whether the client has asked the coordinator, and draws the answer only once there is one', async () => {
  const cluster = await SteppedCluster.withRegion()
  const { view, textsOf } = mountStage(cluster.regionId, [cluster.leaderId, ...cluster.followers])
  for (const [coordinator, state] of [
    [/Coordinator\s+asked/, /^learns that S\d leads$/],
    [/Coordinator\s+not asked/, /^remembers that S\d leads$/],
  ] as const) {
    const traceId = await cluster.tracePut('ada', 'blue', true)
    await cluster.nextPause(traceId)
    await showTrace(cluster, traceId)
    expect(textsOf('.coordinator').join()).toMatch(coordinator)
    expect(textsOf('.you small').join()).toMatch(state)
    expect(view.request.value?.calls).toEqual([{ storeId: cluster.leaderId }])

    await cluster.run(cluster.controller.continueAll())
    await cluster.isOver(traceId)
    await showTrace(cluster, traceId)
    expect([textsOf('.coordinator'), textsOf('.reply')]).toEqual([[], ['Answer']])
  }
})

it('draws the refusal of the former leader, and then its stale answer', async () => {
  const seen = await play('no-stale-reads', ({ view }) => view.request.value?.calls ?? [])
  const [proved = [], unproved] = seen.slice(-2)
  expect([proved[0]?.answer?.text, proved.at(-1)?.answer?.text]).toEqual([
    'Refused',
    expect.stringMatching(/ada = new$/),
  ])
  expect(unproved).toMatchObject([{ storeId: proved[0]?.storeId, answer: { text: 'ada = old' } }])
})

it('draws the versions of client and store, until both are the same', async () => {
  const seen = await play('stale-epochs', ({ textsOf }) => [...new Set(textsOf('.epoch')), ...textsOf('.reply')])
  expect(seen[0]).toEqual(['epoch 1-1', 'epoch 1-2'])
  expect(seen.slice(-2)).toEqual([
    ['epoch 1-1', 'epoch 1-2', 'Refused'],
    ['epoch 1-2', 'Answer'],
  ])
})

it('draws the second program, and whether it has committed', async () => {
  const seen = await play('two-transfers', ({ transaction }) => transaction.value?.second)
  expect([seen.at(-3), seen.at(-1)]).toEqual([
    { text: 'Transfer 50 from anna to cleo', state: 'has not committed' },
    { text: 'Transfer 50 from anna to cleo', state: 'has committed' },
  ])
})

it('keeps the refusal on the row, after the program has begun again', async () => {
  const seen = await play('two-transfers', ({ transaction }) => transaction.value?.cards.map(({ refusal }) => refusal))
  expect(seen.slice(-2)).toEqual([
    [undefined, undefined],
    [expect.stringMatching(/^S\d refused to write 70: /), undefined],
  ])
})

describe('after a fault', () => {
  const first = 20_001
  const second = 20_002
  const third = 20_003
  const regionId = 80_001
  let page: ReturnType<typeof mountStage>
  beforeEach(() => {
    vi.useFakeTimers()
    page = mountStage(regionId, [first, second, third])
  })
  async function report(storeId: number, more: object) {
    const indexes = { entries: [], firstIndex: 1, lastIndex: 1, savedIndex: 1, committedIndex: 1 }
    const replica = { regionId, storeId, atMs: 1, term: 2, role: 'follower', votes: [], followers: [], ...indexes }
    log.replica({ ...replica, ...more })
    await vi.advanceTimersByTimeAsync(100)
  }

  it('draws no request for a vote on a link that is cut', async () => {
    log.cluster({ ...someSession(), cutLinks: [{ from: first, to: second }] })
    await report(first, { role: 'candidate', event: { kind: 'votes-requested', term: 2, isPreVote: false } })
    expect(page.view.messages.value.map(({ to }) => to)).toEqual([third])
  })

  it('shows no round of voting once the election is no longer news', async () => {
    await report(first, { role: 'candidate', event: { kind: 'votes-requested', term: 2, isPreVote: true } })
    expect(page.vote.round.value?.term).toBe(2)
    log.add({ kind: 'quiet', upTo: log.stored.lastPosition })
    expect(page.vote.round.value).toBeUndefined()
  })

  it("draws no answer to a lesson's request from a store that is down", async () => {
    const scene = { read: { storeId: first, row: 'ada', value: 'old' } }
    log.add({ kind: 'lesson', lesson: { picture: 'stores', scene } as never })
    await report(first, { role: 'leader' })
    expect(page.view.request.value?.calls).toMatchObject([{ storeId: first }])
    log.cluster(someSession({ [first]: 'killed' }))
    await vi.advanceTimersByTimeAsync(100)
    expect(page.view.request.value?.calls).toEqual([])
  })

  it('keeps the entry that only the killed leader had saved, and does not mark its replacement', async () => {
    const ended = (traceId: string, stages: readonly object[]) => {
      useLiveStore().look({ regionId, traceId })
      log.request({ traceId, state: 'unknown', key: 'lesson/ada' }, stages)
      return vi.advanceTimersByTimeAsync(100)
    }
    const entries = [{ index: 1, term: 2, kind: 'put', key: 'ada', value: 'green' }]
    await report(first, { role: 'leader', entries, savedIndex: 1, committedIndex: 0 })
    log.cluster(someSession({ [first]: 'killed' }))
    await report(second, { role: 'leader', term: 3, entries: [{ index: 1, term: 3, kind: 'term-start' }] })
    await ended('write', [{ stage: 'log.append', nodeId: first, entry: { regionId, index: 1, term: 2 } }])
    expect(page.textsOf('.entry.own')).toEqual(['ada = green'])
    await ended('read', [])
    expect(page.textsOf('.down .entry')).toEqual(['ada = green'])
  })
})

it('no longer draws the answers of an earlier request once a store was killed', async () => {
  const seen = await play('stale-epochs', ({ view }) => {
    const before = view.request.value?.calls.length
    log.kill(20_001)
    return [before, view.request.value?.calls.length]
  })
  expect(seen.at(-1)).toEqual([1, 0])
})

it('draws the store to which a lesson will move a replica', async () => {
  const [roles = []] = await play('move-a-replica', ({ textsOf }) => textsOf('article strong'))
  expect([roles.length, roles.filter((role) => role === 'No replica').length]).toEqual([4, 1])
})

it('draws a heartbeat only when one arrives, and keeps no animation running', async () => {
  vi.useFakeTimers()
  const leaderId = 20_001
  const followerId = 20_002
  const regionId = 80_001
  const { stage, textsOf } = mountStage(regionId, [leaderId, followerId])
  const live = useLiveStore()
  async function report(storeId: number, more: Partial<ReplicaMoment>, thenMs = 750) {
    const replica = { regionId, storeId, leaderId, atMs: 1, role: 'follower', votes: [], followers: [], entries: [] }
    log.replica({ ...replica, ...more })
    await nextTick()
    await vi.advanceTimersByTimeAsync(thenMs)
  }
  const hearts = () => stage.findAll('.heartbeat').map((each) => (each.classes('moving') ? 'moving' : 'resting'))
  await report(leaderId, { role: 'leader' })
  await report(followerId, { heartbeats: 5 })
  expect(hearts()).toEqual([])

  const { moments } = live
  await report(followerId, { heartbeats: 6 })
  expect(hearts()).toEqual(['moving'])
  for (let heartbeats = 7; heartbeats < 30; heartbeats++) await report(followerId, { heartbeats })
  expect(hearts()).toEqual(['resting'])
  expect(live.moments).toBe(moments)

  await vi.advanceTimersByTimeAsync(750)
  expect([hearts(), textsOf('.asleep')]).toEqual([[], []])
  await report(followerId, { heartbeats: 30, isQuiescent: true }, 1_500)
  expect([hearts(), textsOf('.asleep')]).toEqual([[], ['asleep']])
  // Its silence now has other reasons.
  const cutOff = { ...someSession(), cutLinks: [{ from: leaderId, to: followerId }] }
  for (const session of [cutOff, someSession({ [leaderId]: 'killed' })]) {
    log.cluster(session)
    await vi.advanceTimersByTimeAsync(100)
    expect(textsOf('.asleep')).toEqual([])
  }
})
