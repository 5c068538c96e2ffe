import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { deleteRequest, toBase64 } from '#tools/stepping/common/composed-request'
import { insideClaims } from './inside-claims'
import { LivePlayer } from './live-player'
import { bytesOf, LOOK_MS, User } from './user'

/** A user who stays in the view inside a store. */
class InsideUser extends User {
  override async show(started: Promise<{ readonly traceId?: string | undefined }>): Promise<void> {
    const { traceId } = await this.page.run(started)
    await this.open(traceId)
  }

  open(trace?: string): Promise<void> {
    return this.do(this.page.router.replace({ name: 'live', query: { view: 'inside', trace } }))
  }

  async clickOn(selector: string): Promise<void> {
    await this.page.clickOn(selector)
    await this.page.wait(LOOK_MS)
  }

  /** The class of the violet box. */
  get marked(): string | undefined {
    return this.page.texts('.box.now > header button')[0]
  }

  /** Steps until the test passes or the request ends. @returns the violet boxes in their order, without repetitions */
  async walk(until: () => boolean = () => false): Promise<readonly string[]> {
    const boxes: string[] = []
    while (this.page.live.shown?.request?.step !== undefined && !until()) {
      const { marked } = this
      if (marked !== undefined && marked !== boxes.at(-1)) boxes.push(marked)
      this.page.click('live.next')
      await this.page.wait(LOOK_MS)
    }
    return boxes
  }
}

describe('the view inside a store', () => {
  let player: LivePlayer
  beforeAll(() => {
    player = new LivePlayer()
  })
  afterAll(() => player.close())

  /** Also checks the claims of all texts that the scene shows. */
  async function play(scene: (user: InsideUser) => Promise<void>): Promise<void> {
    const name = expect.getState().currentTestName ?? ''
    expect(await player.use(name, 3, (page) => scene(new InsideUser(page, 3)))).toBe('')
  }

  it('explains its boxes, not the cards of Cluster, while no request is shown', () =>
    play(async (user) => {
      await user.createTable()
      await user.open()
      await user.page.wait(LOOK_MS)
      expect(user.page.texts('p').join()).toContain('Each box is a part of one store.')
    }))

  it('follows a write down to its batch, and shows an earlier step as it was', () =>
    play(async (user) => {
      const { page } = user
      await user.createTable()
      await user.put('ada', 'blue')
      const boxes = await user.walk(() => user.marked === 'RawMemEngine')
      expect(boxes).toEqual(['StoreService', 'Storage', 'RaftKvEngine', 'RaftNodeManager', 'State machine'])
      const region = String(user.regionId)
      const index = String(page.live.shown?.request?.entry?.index)
      const batch = ['notes/ada: new version = blue', `META_RAFT_${region}: applied index ${index}`]
      expect(page.texts('.work dd')).toEqual(batch)
      expect(page.texts('.line.done')).toEqual(
        expect.arrayContaining(['epoch 1-1 is current, ada is in the range', `region ${region} uses RaftKvEngine`]),
      )
      await user.walk()

      page.live.show(page.live.moments.find(({ request }) => request?.stage?.stage === 'storage.kvPut')?.id)
      await page.wait(LOOK_MS)
      expect(user.marked).toBe('Storage')
      expect(page.texts('.logs').join()).not.toContain('ada')
      expect(page.texts('.work dd')).not.toEqual(batch)
    }))

  it('shows that a follower gets the entry from the leader, and not from the user', () =>
    play(async (user) => {
      const { page } = user
      await user.createTable()
      await user.put('ada', 'blue')
      await user.walk(() => page.live.shown?.request?.stage?.stage === 'raft.receive')
      expect(page.texts('.arriving').join()).toContain(`S${user.storeIds.indexOf(user.leader) + 1}`)
      expect(page.texts('.logs .own.unsaved').join()).toContain('ada = blue')
      expect(page.texts('[data-part=client]')).toEqual(['Clients'])
      await user.walk()
    }))

  it('brings the value of a read up, and shows a delete as a new version', () =>
    play(async (user) => {
      const { page } = user
      await user.createTable()
      await user.put('ada', 'blue', false)
      await user.get('ada')
      expect(await user.walk()).toEqual(['StoreService', 'Storage', 'RaftKvEngine', 'RawMemEngine', 'StoreService'])
      expect(page.texts('.work dd')).toEqual(['notes/ada = blue'])
      expect(page.texts('.arrows .up.taken')).toHaveLength(4)
      await user.send(deleteRequest(await user.key('ada')), false)
      expect(page.texts('.work dd')).toContain('notes/ada: new version, marked as deleted')
      await user.get('ada')
      await user.walk()
      expect(page.texts('.work dd')).toEqual(['notes/ada: no such row'])
    }))

  it('stays on the store that the user has chosen, and says when that is down or refuses', () =>
    play(async (user) => {
      const { page } = user
      await user.createTable()
      await user.put('ada', 'blue')
      const { leader } = user
      const chosen = `.stores button:nth-child(${user.storeIds.indexOf(leader) + 1})`
      await user.clickOn(chosen)
      await user.walk(() => page.texts('.stores .busy[aria-pressed=false]').length > 0)
      expect(user.marked).toBeUndefined()
      expect(page.texts('.line.done').at(-1)).toMatch(/^entry \d is on disk$/)
      await user.do(page.client.tracing.continueAll.mutate())
      await user.node('kill', leader)
      expect(page.texts('.edge')).toEqual([expect.stringMatching(/^S\d is not running$/)])
      await user.awaitLeader(leader)
      await user.node('start', leader)
      await page.wait(2_000)
      expect(page.texts(`${chosen}[aria-pressed=true]`)).toHaveLength(1)
      await user.put('ben', 'red')
      await user.clickOn(chosen)
      await user.walk(() => page.texts('.line.refused').length > 0)
      expect(page.texts('.line.refused')).toContain('failed with ERAFT_NOTLEADER')
      await user.do(page.client.tracing.continueAll.mutate())
    }))

  it('shows the locks of a transaction in its batches', () =>
    play(async (user) => {
      await user.createTable({ namespace: 'x', replicas: 1, engine: 'rocks' })
      const mutations = []
      for (const row of ['anna', 'ben']) {
        mutations.push({ op: 'Put', key: toBase64(await user.key(row)), value: toBase64(bytesOf('10')) })
      }
      await user.send({ operation: 'Transaction', json: JSON.stringify({ mutations }) })
      const seen = new Set<string>()
      await user.walk(() => {
        for (const line of user.page.texts('.work dd')) seen.add(line)
        return false
      })
      expect([...seen]).toEqual(
        expect.arrayContaining([
          'notes/anna: locked',
          'notes/anna: outcome of the transaction',
          'notes/anna: lock removed',
        ]),
      )
    }))

  it.each([
    ['rocks', 'RocksEngine', '.raw'],
    ['memory', 'MemEngine', '[data-part=memory]'],
  ])('repeats the write on the engine %s of the same store after "Write there"', (engine, name, rawEngine) =>
    play(async (user) => {
      const { page } = user
      await user.createTable()
      await user.put('cleo', 'green')
      await user.walk(() => user.marked === 'Storage')
      const [store = ''] = page.texts('.stores [aria-pressed=true]')
      const first = page.live.shown?.request?.summary.traceId
      await user.clickOn(`.dashed[data-part=${engine}] .link`)
      await page.until(() => ![undefined, first].includes(page.live.shown?.request?.summary.traceId))
      await page.wait(LOOK_MS)
      expect((await user.walk()).slice(0, 4)).toEqual(['StoreService', 'Storage', name, 'RawMemEngine'])
      expect(page.texts('.stores [aria-pressed=true]')).toEqual([store])
      expect(page.texts(`${rawEngine} .work dd`)[0]).toBe(
        `try_${engine}_${store.toLowerCase()}/cleo: new version = green`,
      )
      expect(page.texts(`.dashed[data-part=${engine}]`)).toEqual([])
      user.tableId =
        (await page.run(page.client.tables.jobs.query())).find(({ table }) => table !== 'notes')?.tableId ?? 0
      await user.get('cleo')
      await user.walk()
    }),
  )

  it('draws an added Engine with its own regions, rows and stages', () =>
    play(async (user) => {
      const { page } = user
      await user.createTable({ replicas: 1, engine: 'cached' })
      await user.put('ada', 'blue')
      expect((await user.walk()).slice(0, 5)).toEqual(['StoreService', 'Storage', 'cached', 'RawMemEngine', 'cached'])
      expect(page.texts('.custom-stages .name')).toEqual(['cache.count', 'cache.clear'])
      await user.get('ada')
      await user.walk()
      await user.get('ada')
      expect(await user.walk()).toEqual(['StoreService', 'Storage', 'cached', 'StoreService'])
      expect(page.texts('.lane > .dashed > header button')).toEqual(['RaftKvEngine', 'RocksEngine', 'MemEngine'])
      expect(page.texts('.used .rows, .used header p')).toEqual(['1 row', 'the only replica needs no proof'])
    }))

  it('shows statements 18, 19 and 22 without a request, with three of many regions', () =>
    play(async (user) => {
      const { page } = user
      await user.createTable({ partitions: 30 })
      await user.open()
      expect(page.texts('[data-part=meta] header button')).toEqual([
        'StoreMetaManager',
        'StoreServerMeta',
        'StoreRegionMeta',
      ])
      expect(page.texts('[data-part=serverMeta] > p')).toEqual([
        expect.stringMatching(/^S\d, id 2000\d, NORMAL$/),
        'not saved, comes from the configuration',
      ])
      expect(page.texts('.records code')).toHaveLength(3)
      expect(page.texts('.records code')).toContain(`META_REGION_${user.regionId}`)
      for (const list of ['.records', '.logs', '.ranges']) expect(page.texts(`${list} > li`).at(-1)).toBe('27 more')

      await user.clickOn('[data-part=raftNodes] button')
      expect(page.texts('.aside dd')).toContain('30 regions')
      await user.clickOn('[data-part=regionMeta] button')
      expect(page.texts('.aside dt')).toEqual(expect.arrayContaining(['Reports every', 'Last report']))
      expect(page.texts('.aside dd')).toEqual(expect.arrayContaining(['NORMAL, record epoch 1', '< 3 s ago']))
      expect(page.click('inside.open.records')).toBe(true)
      await page.until(() => page.router.currentRoute.value.path === '/stores')
      expect(page.router.currentRoute.value.query['family']).toBe('meta')
    }))

  it('shows statements 20 and 21: each new state is saved with a greater record epoch', () =>
    play(async (user) => {
      const { page } = user
      const changes = new Set<string>()
      const note = () => {
        const parts = page.texts('.records .changing :is(b, span)')
        if (parts.length > 0) changes.add(parts.join(', '))
        return false
      }
      await user.show(page.client.tables.createInSteps.mutate({ name: 'books', replicas: 1 }))
      expect(await user.walk(note)).toEqual(
        expect.arrayContaining(['Coordinators', 'RegionController', 'RaftNodeManager']),
      )
      const [created] = await page.run(page.client.tables.jobs.query())
      await user.show(page.client.tables.dropInSteps.mutate({ tableId: created?.tableId ?? 0 }))
      await user.walk(note)
      expect([...changes]).toEqual([
        'NEW, record epoch 0',
        'NEW → NORMAL, record epoch 0 → 1',
        'NORMAL → DELETING, record epoch 1 → 2',
        'DELETING → DELETED, record epoch 2 → 3',
      ])
    }))

  it.each([
    ['raft', '2 rows'],
    ['rocks', '2 rows'],
    ['memory', '0 rows'],
  ] as const)('counts the rows of the engine %s, which has %s after a restart', (engine, left) =>
    play(async (user) => {
      const { page } = user
      const counted = () => page.texts(`[data-part=${engine}] .rows`)
      await user.createTable({ replicas: 1, engine })
      for (const value of ['blue', 'red']) await user.put('ada', value, false)
      await user.put('ben', 'green')
      await user.walk(() => user.marked === 'Storage')
      expect(counted()).toEqual(['1 row'])
      await user.walk(() => user.marked === 'RawMemEngine')
      expect(counted()).toEqual(['2 rows'])
      const storeId = page.live.shown?.request?.stage?.nodeId ?? 0
      await user.walk()
      expect(counted()).toEqual(['2 rows'])
      await user.node('stop', storeId)
      await user.node('start', storeId)
      await page.wait(2_000)
      expect(counted()).toEqual([left])
    }),
  )

  it.each([
    ['raft', 3],
    ['raft', 1],
    ['rocks', 1],
    ['memory', 1],
  ] as const)('counts each press as a step, on the engine %s with %i replicas', (engine, replicas) =>
    play(async (user) => {
      await user.createTable({ replicas, engine })
      for (const send of [
        () => user.put('ada', 'blue'),
        () => user.get('ada'),
        async () => user.send(deleteRequest(await user.key('ada'))),
      ]) {
        await send()
        const announced: unknown[] = []
        await user.walk(() => {
          announced.push(user.page.texts('.about p')[0]?.split(' · ')[1])
          return false
        })
        expect(announced).toEqual(announced.map((_text, at) => `step ${at + 1}`))
      }
    }),
  )

  it('shows each box in the first lesson when the write reaches it', () =>
    play(async (user) => {
      const { page } = user
      page.context = { lesson: 1 }
      const boxesAt = async (step: number) => {
        await page.until(() => page.lesson?.step === step && page.lesson.state === 'waiting')
        await page.wait(LOOK_MS)
        return page.texts('.box:not(.ahead) > header button')
      }
      await user.open()
      await page.run(page.client.lessons.start.mutate({ lessonId: 'inside-a-store' }))
      expect(await boxesAt(1)).toEqual(['StoreService'])
      await page.run(page.client.lessons.next.mutate())
      expect(await boxesAt(2)).toEqual(['StoreService', 'Storage'])
      await page.run(page.client.lessons.next.mutate())
      expect((await boxesAt(3)).slice(2)).toEqual(['RaftKvEngine', 'RaftNodeManager', 'RocksEngine', 'MemEngine'])
    }))

  it('opens each of the seven steps of a store: an earlier one as it was, and a later one in words', () =>
    play(async (inside) => {
      const { page } = inside
      const stepKind = () => page.live.shown?.request?.step?.kind
      const { traceId } = await page.run(page.client.tables.createInSteps.mutate({ name: 'books', replicas: 1 }))
      await inside.do(page.router.replace({ name: 'live', query: { trace: traceId } }))
      await inside.walk(() => stepKind() === 'init-peer')
      const now = page.texts('.aside h2')
      await inside.clickOn('.steps li:nth-child(6) button')
      expect(page.texts('.aside h2')[0]).not.toBe(now[0])
      expect(stepKind()).toBe('init-peer')
      await inside.clickOn('.steps li:nth-child(2) button')
      expect(stepKind()).toBe('save-record')
      await inside.clickOn('.steps li:nth-child(4) button')
      expect([page.live.isNow, page.texts('.aside h2')]).toEqual([true, now])
      await inside.walk()
    }))

  it('has shown each text that has a claim', () => {
    // Only a breakpoint shows a read before its result, in another test.
    const notShown = ['inside.read.seeks']
    expect(Object.keys(insideClaims).filter((id) => !player.met.has(id) && !notShown.includes(id))).toEqual([])
  })
})
