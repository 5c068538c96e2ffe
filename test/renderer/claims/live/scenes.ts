import { isDeepStrictEqual } from 'node:util'
import { expect } from 'vitest'
import { stageTitle } from '#database/tracing/common/stages'
import { FATAL_VALUE } from '#test/support/staged-engine'
import type { LessonProgress } from '#tools/lessons/lesson'
import type { Lesson } from '#tools/lessons/lesson-file'
import { deleteRequest, replaceRequest, toBase64 } from '#tools/stepping/common/composed-request'
import { disturbedScenes } from './disturbed-scenes'
import type { LivePage } from './live-page'
import { tableScenes } from './table-scenes'
import { bytesOf, LOOK_MS, User } from './user'

/** Until the headline says how the region is, instead of what has happened. */
const NEWS_MS = 8_500

const scenesOfUser = {
  ...tableScenes,
  ...disturbedScenes,

  async 'a store that is added'(user: User) {
    await user.createTable()
    await user.do(user.page.client.nodes.addStore.mutate())
    expect(user.page.headline).toBe('You added S4')
  },

  async 'a write and a read'(user: User) {
    await user.createTable()
    await user.put('ada', 'blue')
    await user.stepTo('commit')
    await user.selectStage()
    await user.stepTo()
    for (const row of ['ada', 'ben']) {
      await user.get(row)
      await user.stepTo()
    }
  },

  async 'a write that a former leader refuses'(user: User) {
    await user.createTable()
    await user.put('ada', 'blue', false)
    const { leader } = user
    await user.node('kill', leader)
    await user.awaitLeader(leader)
    expect(user.page.texts('.you')).toEqual([])
    await user.repair()
    await user.put('ben', 'red')
    await user.stepTo('refuse')
    await user.stepTo()
  },

  async 'a write load on sound stores'(user: User) {
    const { page } = user
    await user.createTable()
    await user.do(page.client.writeLoad.start.mutate({ tableId: user.tableId, rate: 'steady' }))
    await page.until(() => page.headline.endsWith('All stores are running.'))
    await user.do(page.client.writeLoad.stop.mutate())
  },

  async 'a deletion'(user: User) {
    await user.createTable()
    await user.put('ada', 'blue', false)
    await user.send({ operation: 'KvBatchDelete', json: JSON.stringify({ keys: [toBase64(await user.key('ada'))] }) })
    await user.stepTo()
  },

  async 'a write whose message is lost, with a slow disk and a slow link'(user: User) {
    const { page } = user
    await user.createTable()
    await user.put('ada', 'blue')
    await user.stepTo('send-entry')
    page.click('live.suggest.lose')
    await page.wait(LOOK_MS)
    await user.stepTo()
    const [first = 0, second = 0] = user.followers
    await user.do(page.client.nodes.slowDisk.mutate({ nodeId: first, delayMs: 500 }))
    await user.do(
      page.client.nodes.delayLink.mutate({ from: user.leader, to: second, direction: 'both', delayMs: 700 }),
    )
    await user.put('ben', 'red', false)
    await page.wait(1_000)
    await user.do(page.router.replace({ name: 'live' }))
    await user.do(page.client.writeLoad.start.mutate({ tableId: user.tableId, rate: 'steady' }), 1_000)
    await user.do(page.client.writeLoad.stop.mutate())
  },

  async 'a write whose entry is lost after the answer, and one that outlasts its leader'(user: User) {
    const { page } = user
    await user.createTable()
    await user.put('ada', 'blue')
    await user.stepTo('answer')
    page.click('live.suggest.lose')
    await page.wait(LOOK_MS)
    await user.stepTo()
    const { leader, regionId, followers } = user
    await user.do(page.client.tracing.setMode.mutate({ mode: 'non-stop' }))
    await user.put('ben', 'red')
    await user.stepTo('check')
    await user.do(page.client.regions.transfer.mutate({ regionId, storeId: followers[0] ?? 0 }))
    await user.awaitLeader(leader)
    await user.stepTo('cannot-continue')
    expect(page.headline).toMatch(/cannot carry out the request/)
  },

  async 'a leader that is killed during a write'(user: User) {
    await user.createTable()
    const { leader } = user
    await user.put('ada', 'blue')
    await user.stepTo('follower-confirms')
    await user.node('kill', leader)
    await user.stepTo('no-answer')
    user.page.click('live.finish')
    await user.awaitLeader(leader)
    await user.page.wait(NEWS_MS)
    await user.node('start', leader)
    await user.get('ada')
    await user.stepTo()
  },

  async 'a write that the next leader commits'(user: User) {
    const { page } = user
    await user.createTable()
    await user.put('ada', 'blue')
    await user.stepTo('follower-appends')
    await user.node('kill', user.leader)
    await user.stepTo()
    await page.until(() => page.live.isNow && page.live.shown?.request?.step?.kind === 'commit')
    await page.wait(LOOK_MS)
    expect(page.headline).toMatch(/commits an entry of its own term, and yours with it/)
    expect(page.texts('header').join()).not.toContain('of 16')
    expect(page.live.shown?.request?.phase).toBe('commit')
    await user.selectStage()
    await user.stepTo()
    expect(page.headline).toMatch(/your entry is committed/)
  },

  async 'a leader that is cut off, and votes with a longer but older log'(user: User) {
    const { page } = user
    await user.createTable()
    const { leader } = user
    await user.put('ada', 'blue', false)
    await user.cutOff(leader)
    await user.do(page.router.replace({ name: 'live' }))
    for (const row of ['ben', 'cleo']) await user.put(row, 'lost', false)
    await user.awaitLeader(leader)
    await page.wait(NEWS_MS)
    const { leader: second } = user
    // The first leader is needed for the next majority.
    const others = user.followers.filter((id) => id !== leader)
    for (const storeId of [second, ...others.slice(2)]) await user.node('kill', storeId)
    await user.do(page.client.nodes.reconnectAll.mutate())
    await user.awaitLeader(second)
  },

  async 'a store that refuses its vote because it has just started'(user: User) {
    await user.createTable()
    const { leader, followers } = user
    await user.put('ada', 'blue', false)
    await user.node('kill', leader)
    await user.page.wait(1_200)
    await user.do(user.page.client.nodes.stop.mutate({ nodeId: followers[0] ?? 0 }), 0)
    await user.node('start', followers[0])
    await user.awaitLeader(leader)
    expect(JSON.stringify(user.page.screens)).toContain('live.event.refused.awaits-leader')
  },

  async 'a region without a majority'(user: User) {
    const { page } = user
    await user.createTable()
    const [first = 0, ...others] = user.followers
    await user.node('pause', first)
    for (const storeId of others.slice(1)) await user.node('stop', storeId)
    await user.cutOff(others[0] ?? 0)
    await user.put('ada', 'blue', false)
    await user.stepTo()
    await user.get('ada')
    page.click('live.finish')
    await page.until(() => page.live.shown?.request?.summary.error !== undefined)
    await page.wait(LOOK_MS)
    await user.repair()
  },

  async 'the news of a commit for a follower that is cut off'(user: User) {
    await user.createTable()
    await user.put('ada', 'blue')
    await user.stepTo('others-finish')
    await user.cutOff(user.followers[0] ?? 0)
    await user.stepTo('futile-message')
    expect(user.page.headline).toMatch(/changes nothing/)
    await user.stepTo()
  },

  async 'a write whose leader has lost its followers'(user: User) {
    await user.createTable()
    await user.put('ada', 'blue')
    for (const storeId of user.followers) await user.node('kill', storeId)
    await user.stepTo('refuse')
    await user.page.wait(NEWS_MS)
    expect(user.page.headline).toMatch(/cannot confirm the request/)
    await user.stepTo()
  },

  async 'a read whose store is killed during a long pause'(user: User) {
    await user.createTable()
    await user.get('ada')
    await user.stepTo('read')
    await user.page.wait(3_000)
    await user.node('kill', user.leader)
    await user.stepTo()
  },

  async 'a leader that hands over'(user: User) {
    await user.createTable()
    await user.put('ada', 'blue', false)
    const { leader, regionId, followers } = user
    await user.change({ kind: 'leader', regionId, storeId: followers[0] ?? 0 })
    await user.awaitLeader(leader)
    // Its client still knows the first leader.
    user.page.live.requestedLeader = { storeId: followers[1] ?? 0, atMs: user.page.live.shown?.atMs ?? 0 }
    await user.do(user.page.client.regions.transfer.mutate({ regionId, storeId: followers[1] ?? 0 }))
    await user.awaitLeader(followers[0] ?? 0)
    await user.put('ben', 'red')
    await user.stepTo()
  },

  async 'a transaction'(user: User) {
    await user.createTable({ namespace: 'x' })
    const mutations = []
    for (const row of ['anna', 'ben']) {
      mutations.push({ op: 'Put', key: toBase64(await user.key(row)), value: toBase64(bytesOf('10')) })
    }
    await user.send({ operation: 'Transaction', json: JSON.stringify({ mutations }) })
    await user.stepTo()
  },

  async 'a transfer, in which each step marks its store and changes no other'(user: User) {
    const { page } = user
    await user.createTable({ namespace: 'x' })
    for (const row of ['anna', 'ben']) await user.put(row, '100', false)
    await user.show(
      page.client.tracing.transfer.mutate({ from: await user.key('anna'), to: await user.key('ben'), amount: 30 }),
    )
    const stores = () => page.texts('.call-progress .store')
    while (page.live.shown?.request?.step !== undefined) {
      const before = stores()
      page.click('live.next')
      await page.wait(LOOK_MS)
      if (page.live.shown?.request?.step === undefined) break
      expect(page.texts('[data-marked]'), page.headline).not.toEqual([])
      // The client's next call begins with stores that wait.
      if (page.headline.includes('our program')) continue
      const changed = stores().filter((text) => !before.includes(text))
      expect(changed, page.headline).toEqual(page.texts('.store[data-marked]'))
      for (const text of changed) expect(page.headline).toContain(text.slice(0, 2))
    }
    expect(page.headline).toMatch(/^Committed in/)
  },

  async 'a deletion in a transaction'(user: User) {
    await user.createTable({ namespace: 'x' })
    await user.put('ada', 'blue', false)
    await user.send(deleteRequest(await user.key('ada')))
    await user.stepTo()
  },

  async 'the steps of writes whose condition fails, or is met'(user: User) {
    await user.createTable()
    await user.put('ada', 'blue', false)
    for (const [expected, value] of [
      [bytesOf('blue'), 'red'],
      [bytesOf('blue'), 'green'],
      [undefined, 'green'],
    ] as const) {
      await user.send(replaceRequest({ key: await user.key('ada'), expected, value: bytesOf(value) }))
      await user.stepTo()
    }
    expect(user.page.headline).toBe('Committed without effect, because the row was not as the request expected.')
    await user.send(replaceRequest({ key: await user.key('ben'), expected: bytesOf('red'), value: bytesOf('blue') }))
    await user.stepTo()
    expect(user.page.headline).toBe('Committed without effect, because the row does not exist.')
  },

  async 'writes that are lost with their leader'(user: User) {
    await user.createTable()
    for (const step of ['append-entry', 'leader-saves']) {
      const { leader, page } = user
      await user.put(step, 'blue')
      await user.stepTo('append-entry')
      await user.cutOff(leader)
      await user.stepTo(step)
      await user.node('kill', leader)
      await user.stepTo()
      await user.awaitLeader(leader)
      await page.until(() => page.live.moments.at(-1)?.request?.ending === 'replaced')
      await user.goBackTo(/^Lost with its leader/)
      page.live.show(undefined)
      await user.repair()
    }
  },

  async 'a transaction that is rolled back'(user: User) {
    await user.createTable({ namespace: 'x' })
    await user.put('ada', 'blue', false)
    const mutation = { op: 'PutIfAbsent', key: toBase64(await user.key('ada')), value: toBase64(bytesOf('red')) }
    await user.send({ operation: 'Transaction', json: JSON.stringify({ mutations: [mutation] }) })
    await user.stepTo()
  },

  async 'short faults and their repairs'(user: User) {
    const { nodes } = user.page.client
    await user.createTable()
    const [nodeId = 0] = user.followers
    for (const action of ['pause', 'resume', 'stop', 'start'] as const) await user.node(action, nodeId)
    for (const delayMs of [100, 0]) await user.do(nodes.slowDisk.mutate({ nodeId, delayMs }))
    const link = { from: user.leader, to: nodeId, direction: 'both' } as const
    for (const delayMs of [100, 0]) await user.do(nodes.delayLink.mutate({ ...link, delayMs }))
    const links = user.storeIds.flatMap((from) =>
      user.storeIds.filter((to) => to > from).map((to) => ({ ...link, from, to })),
    )
    const ownLinks = links.filter(({ from, to }) => from === nodeId || to === nodeId)
    for (const delayMs of [50, 0])
      await user.do(Promise.all(ownLinks.map((each) => nodes.delayLink.mutate({ ...each, delayMs }))))
    await user.do(Promise.all(links.map((each) => nodes.delayLink.mutate({ ...each, delayMs: 50 }))))
    await user.do(nodes.repairAll.mutate())
    await user.do(Promise.all(links.map((each) => nodes.disconnectLink.mutate(each))))
    await user.do(nodes.reconnectAll.mutate())
  },

  async 'a replica that is removed and added again'(user: User) {
    await user.createTable()
    const { regionId, followers } = user
    await user.change({ kind: 'move', regionId, from: followers[0] })
    await user.change({ kind: 'move', regionId, to: followers[0] })
  },

  async 'a merge that is cancelled, because its leader is killed'(user: User) {
    const { page } = user
    await user.createTable()
    const { regionId, leader } = user
    await user.show(page.client.regions.step.mutate({ kind: 'split', regionId, key: 'm' }))
    await user.do(page.client.tracing.continueAll.mutate(), 3_000)
    await user.show(page.client.regions.step.mutate({ kind: 'merge', regionId, targetId: regionId + 1 }))
    await user.stepTo('freeze')
    await user.node('kill', leader)
    await user.stepTo()
    const steps = page.live.moments.flatMap(({ trigger, request }) =>
      trigger?.kind === 'step' ? request?.step?.kind : [],
    )
    expect(steps.slice(steps.lastIndexOf('check-command') + 1).join(' ')).toBe(
      'replicate-change save-change commit announce-commit others-learn unfreeze report-change update-map give-up-change',
    )
  },

  async 'a table that is created and deleted'(user: User) {
    await user.createTable()
    for (const operation of ['CreateTable', 'DropTable'] as const) {
      await user.send({ operation, json: JSON.stringify({ name: 'other' }) }, false)
      await user.stepTo()
    }
  },

  async 'a split and a merge'(user: User) {
    const { page } = user
    await user.createTable()
    const { regionId } = user
    await user.change({ kind: 'split', regionId, key: 'm' })
    expect(page.headline).toContain(`keys before m went to the new region ${regionId + 1}.`)
    const { tiles } = await page.run(page.client.inspection.overview.query())
    const targetId = tiles.find((tile) => tile.regionId !== regionId)?.regionId ?? 0
    await user.change({ kind: 'merge', regionId, targetId })
    await user.cutOff(user.followers[0] ?? 0)
    page.click('changePicture.showLogs')
    await page.wait(2_000)
  },

  async 'a write by a client that has missed two splits'(user: User) {
    await user.createTable()
    await user.put('ada', 'blue', false)
    const { regionId } = user
    for (const key of ['m', 't']) await user.change({ kind: 'split', regionId, key })
    await user.put('ben', 'red')
    await user.stepTo()
  },

  async 'a leader that moves'(user: User) {
    await user.createTable({ replicas: user.storeIds.length - 1 })
    const to = user.storeIds.find((id) => user.page.live.shown?.replicas.has(id) !== true)
    await user.change({ kind: 'move', regionId: user.regionId, from: user.leader, to })
  },

  async 'a replica that moves'(user: User) {
    await user.createTable({ replicas: user.storeIds.length - 1 })
    await user.put('ada', 'blue', false)
    const holders = [...(user.page.live.shown?.replicas.keys() ?? [])]
    const from = holders.find((id) => id !== user.leader)
    const to = user.storeIds.find((id) => !holders.includes(id))
    await user.show(user.page.client.regions.step.mutate({ kind: 'move', regionId: user.regionId, from, to }))
    await user.page.until(() => user.page.click('changePicture.showLogs'))
    for (const round of [/without a vote/, /new voters: S\d and S\d$/, /ends the transition/, /confirms the members/]) {
      await user.stepTo('replicate-change')
      expect(user.page.headline).toMatch(round)
      await user.stepTo('members')
    }
    await user.stepTo()
  },

  async 'a write inside a store'(user: User) {
    const { router } = user.page
    await user.createTable()
    await user.put('ada', 'blue')
    await user.do(router.replace({ query: { ...router.currentRoute.value.query, view: 'inside' } }))
    await user.stepTo()
  },

  async 'a Raft group with one replica'(user: User) {
    await user.createTable({ replicas: 1 })
    await user.stepThroughRow()
  },

  async 'a region in memory'(user: User) {
    await user.createTable({ replicas: 1, engine: 'memory' })
    await user.stepThroughRow()
    await user.send(replaceRequest({ key: await user.key('ada'), expected: bytesOf('red'), value: bytesOf('blue') }))
    await user.stepTo()
  },

  async 'reads from a region whose only store is down'(user: User) {
    await user.createTable({ replicas: 1, engine: 'memory' })
    const { tiles } = await user.page.run(user.page.client.inspection.overview.query())
    await user.node('kill', tiles[0]?.storeIds[0])
    // The second read makes no call, because the client has forgotten the store.
    for (const row of ['ada', 'ben']) {
      await user.get(row)
      await user.stepTo()
    }
    expect(user.page.live.shown?.request?.keeping).toBe('memory')
  },

  async 'a transaction without Raft'(user: User) {
    await user.createTable({ replicas: 1, engine: 'rocks', namespace: 'x' })
    await user.stepThroughRow()
  },

  async 'an added Engine'(user: User) {
    const { page } = user
    const stepsOnStore = async () => {
      const steps: string[] = []
      for (let at = page.live.shown?.request; at?.step && at.stage; at = page.live.shown?.request) {
        if (at.step.nodeId !== 0) steps.push(at.step.kind === 'engine-stage' ? stageTitle(at.stage) : at.step.kind)
        page.click('live.next')
        await page.wait(LOOK_MS)
      }
      return steps
    }
    await user.createTable({ replicas: 1, engine: 'cached' })
    await user.put('ada', 'blue')
    expect(await stepsOnStore()).toEqual(['check', 'call-engine', 'leader-applies', 'cache.count', 'cache.clear'])
    await user.get('ada')
    expect(await stepsOnStore()).toEqual(['check', 'call-engine', 'cache.lookup', 'read'])
    await user.get('ada')
    expect(await stepsOnStore()).toEqual(['check', 'call-engine', 'cache.lookup'])
    await user.put('ada', FATAL_VALUE)
    await stepsOnStore()
    await user.get('ada')
    await stepsOnStore()
  },

  async 'a region without Raft'(user: User) {
    await user.createTable({ replicas: 1, engine: 'rocks' })
    await user.stepThroughRow()
    await user.do(user.page.router.replace({ name: 'live' }))
    const { tiles } = await user.page.run(user.page.client.inspection.overview.query())
    await user.node('kill', tiles[0]?.storeIds[0])
    await user.page.wait(NEWS_MS)
  },
}

export type SceneName = keyof typeof scenesOfUser
export const sceneNames = Object.keys(scenesOfUser) as readonly SceneName[]

/** Makes the requests and faults of a scene, as a user of Live would. */
export const playScene = (name: SceneName, page: LivePage, stores: number): Promise<void> =>
  scenesOfUser[name](new User(page, stores))

/** The lesson waits for the user, or has ended. */
export interface LessonStop {
  /** Since the stop before. The last one is shown. */
  readonly told: readonly LessonProgress[]
  /** When the user begins to read, and right before the click. */
  readonly events: readonly number[]
}

/** Takes a lesson to its end. Odd lessons get the right answer. @throws if it fails */
export async function takeLesson(page: LivePage, { lessonId, number }: Lesson, readingMs: number) {
  const stops: LessonStop[] = []
  const isRight = number % 2 === 1
  page.context = { lesson: number, isRight }
  // The page gets the state of the lesson as soon as it has connected.
  await page.wait(LOOK_MS)
  await page.run(page.client.lessons.start.mutate({ lessonId }))
  // The earlier screens showed the user's cluster.
  page.screens.length = 0
  for (;;) {
    const isShown = () => page.live.isNow && isDeepStrictEqual(page.live.shown?.lesson, page.lesson)
    await page.until(() => page.told.length > 0 && page.lesson?.state !== 'working' && isShown())
    const since = page.event
    await page.wait(readingMs)
    stops.push({ told: page.told.splice(0), events: [since, page.event - 1] })
    const { state, question, error } = page.lesson ?? {}
    if (state === 'failed') throw new Error(`The lesson ${lessonId} has failed: ${error?.message ?? ''}`)
    if (state === 'done') return stops
    const answer = question?.answers.find((each) => each.isRight === isRight)
    if (answer === undefined || !page.click(answer.text.en)) await page.run(page.client.lessons.next.mutate())
  }
}
