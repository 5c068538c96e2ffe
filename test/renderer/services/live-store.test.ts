import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createApp } from 'vue'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import type { LessonProgress } from '#tools/lessons/lesson'
import { someSession } from '../support/cluster-scene'
import { closedSession, FakeApi } from '../support/fake-api'
import { FakeLiveLog, pausedAt, someProgress } from '../support/fake-live-log'

const REGION = 80_001
const STAGES = [pausedAt('client.kvPut', 0), pausedAt('service.validate'), pausedAt('raftNode.propose')]

let api: FakeApi
let log: FakeLiveLog
let live: ReturnType<typeof useLiveStore>

const report = (storeId: number, atMs: number, event?: object, given: Partial<ReplicaMoment> = {}) =>
  log.replica({ storeId, atMs, event, role: 'follower', term: 3, silentMs: 0, votes: [], ...given })
/** Logs that a request waits at its first, second or third step. */
const step = (number: number, traceId = 'a', isMoving = false) =>
  log.request({ traceId }, [{ ...STAGES[number - 1], sequence: number, logicalTime: number }], { isMoving })
const finish = (traceId = 'a') => log.request({ traceId, state: 'done' })
const loaded = () => vi.advanceTimersByTimeAsync(0)

async function look(traceId = 'a', regionId = REGION): Promise<void> {
  live.look({ regionId, traceId })
  await loaded()
}

/** Opens a page with new stores, as a reload does. */
async function openPage(): Promise<void> {
  const app = createApp({ render: () => null })
  app.use(api.plugin())
  live = app.runWithContext(useLiveStore)
  await look()
}

beforeEach(async () => {
  vi.useFakeTimers()
  api = new FakeApi()
  log = new FakeLiveLog(api)
  await openPage()
})
afterEach(() => {
  vi.useRealTimers()
})

const kinds = () =>
  live.moments.map(({ trigger }) => (trigger?.kind === 'raft' ? trigger.replica.event?.kind : trigger?.kind))
const isShown = (kind: string) =>
  live.shown?.trigger?.kind === 'raft' && live.shown.trigger.replica.event?.kind === kind

describe('the moments of a region', () => {
  it('returns from an earlier moment when the user begins another request', async () => {
    for (const number of [1, 2]) step(number)
    live.move(-1)
    await look('b')
    step(1, 'b')
    expect(live.shown?.request?.summary.traceId).toBe('b')
  })

  it('does not return to a vote that may have continued while Live was not watching', () => {
    report(20_002, 10, { kind: 'vote-refused', candidate: 20_003, term: 3, isPreVote: true })
    log.add({ kind: 'unknown', regionId: REGION })
    expect([kinds(), live.shown?.trigger]).toEqual([['vote-refused', undefined], undefined])
  })

  it('does not count the time without a leader from a timeout that was not the first', () => {
    report(20_002, 60_000, { kind: 'election-timeout' }, { leaderId: 0, silentMs: 1_500 })
    expect([kinds(), live.shown?.leaderlessSinceMs]).toEqual([['election-timeout'], undefined])
  })

  it('forgets the logs of a region that was not watched, because they may have grown', () => {
    report(20_001, 10)
    log.add({ kind: 'unknown', regionId: 2 })
    expect(live.shown?.replicas.size).toBe(1)
    log.add({ kind: 'unknown', regionId: REGION })
    expect(live.shown?.replicas.size).toBe(0)
  })

  it('says how far a moment has followed the log, and no longer changes it once the next has begun', () => {
    log.kill(20_001, 5)
    const begun = live.shown
    report(20_002, 10, undefined, { term: 4 })
    const updated = live.shown
    expect([updated?.id, updated?.upTo]).toEqual([begun?.id, (begun?.upTo ?? NaN) + 1])
    report(20_003, 11, { kind: 'elected' })
    report(20_002, 12, undefined, { term: 5 })
    expect(live.moments.find(({ id }) => id === begun?.id)).toBe(updated)
  })

  it('keeps the order of the log, even if the clocks of the stores disagree', () => {
    report(20_003, 11, { kind: 'elected' })
    report(20_002, 10, { kind: 'entries-replaced' })
    expect(kinds()).toEqual(['elected', 'entries-replaced'])
  })

  it('shows an election in slow motion, and everything of one moment together', () => {
    report(20_003, 10, { kind: 'votes-requested', term: 3, isPreVote: false }, { role: 'candidate' })
    report(20_003, 12, { kind: 'elected' }, { role: 'leader' })
    log.add({ kind: 'lesson', lesson: { lessonId: 'leads now' } as LessonProgress })
    expect([isShown('votes-requested'), live.isNow, live.shown?.replicas.get(20_003)?.role]).toEqual([
      true,
      false,
      'candidate',
    ])
    // The lesson is about the end of the vote.
    expect(live.shown?.lesson).toBeUndefined()
    vi.advanceTimersByTime(1_100)
    expect([isShown('elected'), live.isNow, live.shown?.replicas.get(20_003)?.role]).toEqual([true, true, 'leader'])
    expect(live.shown?.lesson?.lessonId).toBe('leads now')
  })

  it('reports how long an elected leader was missing, since the last one was lost', () => {
    report(20_001, 10, undefined, { role: 'leader' })
    log.kill(20_001, 1_000)
    expect(live.shown?.leaderlessSinceMs).toBe(1_000)
    report(20_002, 3_200, { kind: 'election-timeout' }, { silentMs: 1_200 })
    report(20_002, 3_300, { kind: 'elected' }, { role: 'leader' })
    vi.advanceTimersByTime(2_000)
    expect(live.shown?.trigger).toMatchObject({ leaderlessSinceMs: 1_000, replica: { atMs: 3_300 } })
    expect(live.shown?.leaderlessSinceMs).toBeUndefined()
  })

  it('says what has happened for a while, then how the region is, without a mark for quiet time', () => {
    log.kill(20_001)
    expect(kinds()).toEqual(['fault'])
    log.add({ kind: 'quiet', upTo: 1 })
    expect(kinds()).toEqual(['fault', undefined])
    log.kill(20_002)
    log.add({ kind: 'quiet', upTo: 1 })
    expect(kinds()).toEqual(['fault', 'fault'])
  })

  it('adds links that join an event to its moment, unless something has happened in between', () => {
    const cut = (...storeIds: number[]) => {
      const links = storeIds.map((to) => ({ from: 20_001, to, isCut: true, delayMs: 0 }))
      log.cluster(someSession(), { id: 99, kind: 'links-cut', links } as unknown as TimelineEvent)
    }
    cut(20_002)
    cut(20_002, 20_003)
    log.kill(20_002)
    cut(20_002, 20_003, 20_004)
    expect(live.moments.map(({ trigger }) => trigger?.kind === 'fault' && trigger.event.links?.length)).toEqual([
      2,
      undefined,
      3,
    ])
  })
})

describe('a request', () => {
  it('changes the picture together with its step', () => {
    step(1)
    step(1, 'a', true)
    report(20_001, 5, undefined, { lastIndex: 7 })
    expect(live.shown?.replicas.size).toBe(0)
    step(2)
    expect([live.shown?.request?.step?.number, live.shown?.replicas.get(20_001)?.lastIndex]).toEqual([2, 7])
  })

  it('leaves a step as it was when the request runs on', () => {
    step(1)
    log.request({ traceId: 'a', state: 'running' })
    expect(live.moments.map((each) => [each.trigger?.kind, each.request?.step?.number])).toEqual([
      ['step', 1],
      [undefined, undefined],
    ])
    finish()
    expect(kinds()).toEqual(['step', 'result'])
  })

  it('goes back to earlier steps, and stays there until the user returns', () => {
    for (const number of [1, 2, 3]) step(number)
    live.move(-1)
    finish()
    expect([live.shown?.request?.step?.number, live.isNow]).toEqual([2, false])
    live.show(undefined)
    expect([live.shown?.trigger?.kind, live.isNow]).toEqual(['result', true])
  })

  it('leads back through the earlier requests of its region, but not of others', async () => {
    step(1)
    finish()
    log.request({ traceId: 'elsewhere', regionId: 2, state: 'done' })
    await look('b')
    step(1, 'b')
    const seen = [0, -1, -1].map((steps) => {
      live.move(steps)
      return `${live.shown?.request?.summary.traceId} ${live.shown?.trigger?.kind}`
    })
    expect([seen, live.canGoBack]).toEqual([['b step', 'a result', 'a step'], false])
  })

  it.each([
    ['the newest moment', 0],
    ['an earlier step', -2],
  ])('shows its result when it is reopened, if the user has left it at %s', async (_where, steps) => {
    step(1)
    finish()
    log.kill(20_003)
    live.move(steps)
    await look('b')
    finish('b')
    await look('a')
    expect(api.calls.at(-1)?.input).toMatchObject({ traceId: 'a', isChosen: true })
    log.add({ kind: 'request', request: someProgress({ traceId: 'a', state: 'done' }), isReopened: true })
    expect([live.shown?.request?.summary.traceId, live.shown?.trigger?.kind]).toEqual(['a', 'result'])
  })
})

it('shows another region at once, and continues the moments of the same one', async () => {
  report(20_002, 1, { kind: 'elected' })
  live.look(undefined)
  await look()
  expect(kinds()).toEqual(['elected'])
  await look('a', 2)
  report(20_001, 5, undefined, { regionId: 2 })
  expect([...(live.shown?.replicas.keys() ?? [])]).toEqual([20_001])
  expect(kinds()).toEqual([undefined])
})

it('keeps the last state of a killed store, and forgets it when the store starts again', () => {
  report(20_001, 5)
  log.cluster(someSession({ 20_001: 'killed' }))
  expect(live.shown?.replicas.size).toBe(1)
  log.add({ kind: 'unknown', storeId: 20_001 })
  log.cluster(someSession({ 20_001: 'starting' }))
  expect(live.shown?.replicas.size).toBe(0)
})

it('knows the stores that were down before the page opened', async () => {
  log.kill(20_001)
  await openPage()
  expect(live.shown?.nodes.get(20_001)).toBe('killed')
})

it('keeps the request that has led to another region', async () => {
  step(1)
  await look('a', 2)
  expect([live.shown?.trigger?.kind, live.shown?.request?.step?.number]).toEqual(['step', 1])
})

it('does not count the time of a store that is cut off while another one leads', () => {
  const cutLinks = [20_001, 20_002].map((to) => ({ from: 20_003, to }))
  log.cluster({ ...someSession(), cutLinks })
  report(20_001, 1, undefined, { role: 'leader' })
  report(20_002, 1)
  for (const atMs of [4_000, 7_000, 10_000]) {
    report(20_003, atMs, { kind: 'election-timeout' }, { role: 'pre-candidate', silentMs: 3_000 })
    expect(live.shown?.leaderlessSinceMs).toBeUndefined()
  }
  expect(kinds()).toEqual(['election-timeout'])
})

it('keeps showing the new leader when the isolated former leader begins a pre-vote', () => {
  log.cluster({ ...someSession(), cutLinks: [20_001, 20_002].map((to) => ({ from: 20_003, to })) })
  for (const storeId of [20_002, 20_003]) report(storeId, 1)
  report(20_001, 2, { kind: 'elected', term: 4 }, { role: 'leader', term: 4 })
  report(20_003, 3, { kind: 'election-timeout' })
  report(20_003, 3, { kind: 'votes-requested', term: 4, isPreVote: true }, { role: 'pre-candidate' })
  expect(kinds()).toEqual(['elected'])
})

describe('a pre-vote that is refused because the region has a leader', () => {
  const refuse = () =>
    report(20_002, 3, { kind: 'vote-refused', candidate: 20_003, term: 4, isPreVote: true, reason: 'has-leader' })
  beforeEach(() => {
    report(20_001, 1, undefined, { role: 'leader' })
    report(20_003, 2, undefined, { role: 'pre-candidate' })
  })

  it.each([
    ['gives up', { kind: 'election-lost', isPreVote: true }],
    ['hears the leader', undefined],
  ])('is shown until the candidate %s', (_name, event) => {
    refuse()
    report(20_002, 4, undefined, { lastIndex: 7 })
    expect(isShown('vote-refused')).toBe(true)
    report(20_003, 5, event)
    expect([kinds(), live.shown?.trigger]).toEqual([['vote-refused', undefined], undefined])
  })

  it('is not shown if the candidate already follows again', () => {
    report(20_003, 2)
    refuse()
    expect(kinds()).toEqual([undefined])
  })
})

it('forgets the moments of the cluster before', async () => {
  const session = useSessionStore()
  session.receive(someSession())
  log.kill(20_001)
  log = new FakeLiveLog(api, 'other')
  session.receive(closedSession)
  session.receive({ ...someSession(), workspace: { directory: '/other', name: 'other' } })
  expect(kinds()).toEqual([])
  await loaded()
  log.cluster(someSession())
  expect(kinds()).toEqual([undefined])
})

describe("the page's copy of the log", () => {
  const missResult = () =>
    log.stored.append({ kind: 'request', request: someProgress({ traceId: 'a', state: 'done' }) }, 1)

  it('reads the entries that it lacks when it notices a gap', async () => {
    step(1)
    missResult()
    log.kill(20_001)
    log.kill(20_002)
    expect(kinds()).toEqual(['step'])
    await loaded()
    expect(api.calls.slice(1)).toMatchObject([{ input: { known: { logId: 'log', after: 1 } } }])
    expect([kinds(), live.isNow]).toEqual([['step', 'result', 'fault', 'fault'], true])
  })

  it('reads again if a gap opens while a read is in flight', async () => {
    step(1)
    void live.load()
    missResult()
    log.kill(20_001)
    await loaded()
    expect(kinds()).toEqual(['step', 'result', 'fault'])
  })

  it('gives the same moments whether it arrives entry by entry or at once', async () => {
    report(20_001, 1, undefined, { role: 'leader' })
    report(20_002, 2)
    step(1)
    step(1, 'a', true)
    for (const lastIndex of [7, 8]) report(20_002, 3, undefined, { lastIndex })
    step(2)
    log.kill(20_001, 4)
    report(20_002, 5, { kind: 'votes-requested', term: 3, isPreVote: false })
    report(20_002, 6, { kind: 'elected' }, { role: 'leader' })
    finish()
    const { moments } = live
    await openPage()
    expect(kinds()).toEqual(['step', 'step', 'fault', 'votes-requested', 'elected', 'result'])
    expect(live.moments).toEqual(moments)
  })

  it('stays at an ending that an election follows, also after a reload, until the user causes the next event', async () => {
    for (const storeId of [20_001, 20_002, 20_003]) report(storeId, 1)
    step(1)
    log.kill(20_001)
    finish()
    report(20_002, 10, { kind: 'elected' }, { role: 'leader' })
    vi.advanceTimersByTime(5_000)
    const shown = [live.shown?.trigger?.kind]
    await openPage()
    shown.push(live.shown?.trigger?.kind)
    log.kill(20_003)
    vi.advanceTimersByTime(5_000)
    expect([...shown, live.shown?.trigger?.kind]).toEqual(['result', 'result', 'fault'])
  })

  it('shows the same earlier moment after a reload, and follows again if the user had returned', async () => {
    for (const number of [1, 2, 3]) step(number)
    live.move(-1)
    await openPage()
    expect([live.shown?.request?.step?.number, live.isFollowing]).toEqual([2, false])
    live.show(undefined)
    finish()
    await openPage()
    expect([live.shown?.trigger?.kind, live.isFollowing]).toEqual(['result', true])
  })
})
