import { describe, expect, it, vi } from 'vitest'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { createRegion, keyOf, putJson } from '#test/support/raft-region'
import { keyspaceCalls } from '#test/support/screen-calls'
import { Classroom } from './classroom'
import { shortLesson } from './short-lesson'

const openShort = (change: (source: string) => string = (source) => source) =>
  Classroom.open(new Map([['short.lesson', change(shortLesson)]]))

describe('LessonRunner', () => {
  it('lists lessons by number', async () => {
    const second = shortLesson.replace('number 1', 'number 2')
    const sources = new Map([
      ['a.lesson', second],
      ['b.lesson', shortLesson],
      ['notes.txt', ''],
    ])
    const room = await Classroom.open(sources)
    const texts = { title: { en: 'Short', zh: '短' }, about: { en: 'About it.', zh: '关于它。' } }
    const same = { chapter: 'store', minutes: 2, stores: 3, lab: undefined, picture: 'stores', ...texts }
    expect(await room.run(room.runner.list())).toEqual([
      { lessonId: 'b', number: 1, ...same },
      { lessonId: 'a', number: 2, ...same },
    ])
  })

  it('goes from part to part, and names the stores as the screen does', async () => {
    const room = await openShort()
    await room.start('short')
    expect(await room.finish()).toMatchObject({ state: 'done' })
    const shown = room.told.map((each) =>
      [each?.part, each?.state, each?.say.en, each?.question?.answers[0]?.text.en, each?.action?.en].join(' | '),
    )
    expect(shown).toEqual([
      'see | working | About it. |  | ',
      'see | working | S1 leads. |  | ',
      'see | waiting | S1 leads. |  | ',
      'see | working | S1 leads. |  | ',
      'guess | working | Look. | S1 | ',
      'guess | waiting | Look. | S1 | ',
      'guess | working | Look. | S1 | ',
      'do | working | Write. |  | ',
      'do | waiting | Write. |  | Write to S1',
      'do | working | Write. |  | Write to S1',
      'do | working | Written. |  | ',
      'do | waiting | Written. |  | ',
      'do | working | Written. |  | ',
      'keep | working | Keep this. |  | ',
      'keep | done | Keep this. |  | ',
    ])
  })

  it('does not show the last request while it asks a store directly', async () => {
    const room = await openShort((source) =>
      source.replace('put lesson "two words"', 'trace put lesson new\nask leader for lesson expecting new'),
    )
    await room.start('short')
    expect(await room.finish()).toMatchObject({ state: 'done', traceId: undefined })
    expect(room.told.some((each) => each?.traceId !== undefined)).toBe(true)
  })

  it('lets no region move by itself', async () => {
    const room = await openShort()
    await room.start('short')
    const { settings } = await room.run(room.shown.client.scheduling.read())
    const switches = settings.filter(({ name }) => name.startsWith('enable_'))
    expect(new Set(switches.map(({ value }) => value))).toEqual(new Set(['off']))
  })

  it('logs its replicas without a page, and does not begin with the election of its table', async () => {
    const room = await openShort()
    // The second run finds the region already watched.
    for (let run = 1; run <= 2; run++) {
      await room.start('short')
      await room.finish(100)
      const kinds = room.shown.liveLog.read(undefined).entries.map(({ kind }) => kind)
      expect(kinds).toContain('replicas')
      expect(kinds).not.toContain('raft')
    }
  })

  it('has only one temporary cluster if lessons start and stop at the same time', async () => {
    const room = await openShort()
    const { runner } = room
    await room.run(Promise.all([runner.start('short'), runner.stop(), runner.start('short'), runner.start('short')]))
    expect(await room.finish()).toMatchObject({ state: 'done' })
    expect(room.sandbox.session.runningNodes).toHaveLength(8)
  })

  it('stops its cluster if the user ends the lesson while time is paused', async () => {
    const room = await Classroom.open()
    await room.start('choose-a-leader')
    await room.settle()
    const { host, controller } = room.shown
    expect(controller.state.isFrozen).toBe(true)
    await room.stop()
    expect(room.told.at(-1)).toBeUndefined()
    expect(host.nodes().filter(({ state }) => state === 'running')).toEqual([])
    expect(room.sandbox.session.view).toMatchObject({ phase: 'running', needsRepair: false })
  })

  it('ends when the session closes, and starts without a cluster of the user', async () => {
    const room = await openShort()
    const { session } = room.sandbox
    await room.start('short')
    await room.run(session.close())
    expect([room.told.at(-1), session.runningNodes]).toEqual([undefined, []])
    await room.start('short')
    expect(await room.finish()).toMatchObject({ state: 'done' })
    await room.stop()
    expect(session.view.phase).toBe('closed')
  })

  it('stops with one sentence if an expectation fails', async () => {
    const room = await openShort((source) =>
      source.replace('put lesson "two words"', 'put lesson one\nstop third\nexpect value lesson two'),
    )
    await room.start('short')
    const sentence = 'The row does not have the value that this lesson expects.'
    expect(await room.finish()).toMatchObject({
      state: 'failed',
      part: 'do',
      action: undefined,
      error: { code: 'LESSON_FAILED', message: sentence },
    })
    expect(() => {
      room.runner.next()
    }).toThrow(expect.objectContaining({ code: 'LESSON_NOT_WAITING' }) as Error)
  })

  it('says that the cluster did not answer in time if a write times out', async () => {
    const room = await openShort((source) =>
      source.replace('put lesson "two words"', 'stop other\nstop third\nput lesson one'),
    )
    await room.start('short')
    expect(await room.finish()).toMatchObject({ error: { message: 'The cluster did not answer in time.' } })
  })

  it('waits for the copies also if the leader does not answer at first', async () => {
    const room = await openShort((source) =>
      source
        .replace('say zh: {leader} 是 leader。', '$&\nput lesson one')
        .replace('put lesson "two words"', 'wait copies'),
    )
    await room.start('short')
    const { host } = room.shown
    while ((await room.settle()).action === undefined) room.runner.next()
    const stores = host.nodes().filter(({ role }) => role === 'store')
    const leader = stores.find((_, index) => room.runner.progress?.action?.en === `Write to S${index + 1}`)
    await room.run(host.pauseNode(leader!.nodeId))
    room.runner.next()
    await room.clock.advance(1_500)
    await room.run(host.resumeNode(leader!.nodeId))
    expect(await room.finish()).toMatchObject({ state: 'done' })
  })

  it('fails instead of waiting for ever if a second store is missing', async () => {
    const room = await Classroom.open()
    await room.start('choose-a-leader')
    await room.settle()
    const { host } = room.shown
    const running = host.nodes().filter(({ role, state }) => role === 'store' && state === 'running')
    await room.run(host.killNode(running[0]!.nodeId))
    expect(await room.finish()).toMatchObject({ error: { message: 'The stores have not chosen a leader.' } })
  })

  it('reports the message that it has paused, until it is delivered', async () => {
    const room = await Classroom.open()
    await room.start('catch-up')
    let progress = await room.settle()
    while (progress.action?.en !== 'Deliver the message') {
      expect(progress.message).toBeUndefined()
      room.runner.next()
      progress = await room.settle()
    }
    const stores = room.shown.host.nodes().filter(({ role }) => role === 'store')
    expect(stores.map(({ nodeId }) => nodeId)).toEqual(expect.arrayContaining(Object.values(progress.message ?? {})))
    expect(progress.message?.to).not.toBe(progress.message?.from)
    room.runner.next()
    expect((await room.settle()).message).toBeUndefined()
  })

  it('keeps its request paused while the page is away, and continues afterwards', async () => {
    const room = await Classroom.open()
    room.closePage()
    await room.start('one-write')
    await room.settle()
    await room.clock.advance(60_000)
    expect(room.shown.controller.state.isFrozen).toBe(true)
    expect(await room.finish(12_000)).toMatchObject({ state: 'done' })
  })

  describe('and the user’s cluster', () => {
    it('keeps the rows of a table on MemEngine while the lesson restarts its store', async () => {
      const room = await Classroom.open()
      const { client } = room.shown
      await room.run(createRegion(room.userHost, client, 'memory'))
      await room.run(client.kv.put(keyOf('ada'), Uint8Array.of(1)))
      await room.start('three-engines')
      expect(await room.finish()).toMatchObject({ state: 'done' })
      await room.stop()
      expect(await room.run(room.shown.client.kv.get(keyOf('ada')))).toEqual(Uint8Array.of(1))
    })

    it('serves the user’s clients despite a pause and a breakpoint, which is back afterwards', async () => {
      const room = await Classroom.open()
      const { client, controller } = room.shown
      await room.run(createRegion(room.userHost, client))
      await room.run(controller.addBreakpoint(newBreakpoint({ stage: 'raftNode.propose' })))
      const request = { operation: 'KvPut', json: putJson('ada', '1815') } as const
      const pausesWrite = async () => {
        await room.run(room.shown.controller.run(request, { step: false }))
        return room.clock.runUntil(() => controller.state.isFrozen, { timeMs: 5_000 })
      }
      expect(await pausesWrite()).toBe(true)
      await room.start('one-write')
      await room.settle()
      expect(room.shown.controller.state.isFrozen).toBe(true)
      await room.run(client.kv.put(keyOf('ben'), Uint8Array.of(1), { timeoutMs: 500 }))
      expect(await room.finish(10_000)).toMatchObject({ state: 'done' })
      await room.stop()
      expect(controller.state.isFrozen).toBe(false)
      expect(await pausesWrite()).toBe(true)
    })

    it('writes an import to its own cluster, even if a lesson starts while its table is looked up', async () => {
      const room = await openShort()
      const cluster = room.sandbox.session.requireShown()
      const { reader } = cluster
      const keyspace = keyspaceCalls(cluster)
      const { client } = room.shown
      const table = await room.run(client.tables.create({ name: 'mine' }))
      const found = await room.run(reader.freshTable(table.tableId))
      vi.spyOn(reader, 'catalogue').mockImplementationOnce(async () => {
        await room.runner.start('short')
        return { table: () => found } as unknown as Awaited<ReturnType<typeof reader.catalogue>>
      })
      const rows = [{ line: 1, cells: ['ada', 'red'] }]
      await room.run(keyspace.importRows(table.tableId, rows, { replaces: true, isDry: false }))
      const key = client.tables.keys(table).encode(new TextEncoder().encode('ada'))
      expect(await room.run(client.kv.get(key))).toHaveLength(3)
    })

    it('keeps the lesson if a saved cluster cannot be opened', async () => {
      const room = await openShort()
      await room.start('short')
      await room.settle()
      const damaged = new TextEncoder().encode('DINGOCLU')
      await expect(room.run(room.sandbox.files.open('a.dingo-cluster', damaged))).rejects.toThrow()
      expect(await room.finish()).toMatchObject({ state: 'done' })
    })

    it('keeps the faults and events of both clusters apart', async () => {
      const room = await Classroom.open()
      const { session } = room.sandbox
      const { host } = room.shown
      const [first, second] = host.nodes().flatMap(({ role, nodeId }) => (role === 'store' ? nodeId : []))
      const killedIds = () =>
        session.requireShown().timeline.events.flatMap(({ kind, nodeIds }) => (kind === 'node-killed' ? nodeIds : []))
      await room.run(host.killNode(first!))
      const { logId } = room.shown.liveLog.read(undefined)
      await room.start('two-of-three')
      const sentLogIds = new Set<string>()
      room.shown.liveLog.onEntries((entries) => sentLogIds.add(entries.logId))
      await room.run(host.killNode(second!))
      expect(await room.finish()).toMatchObject({ state: 'done' })
      expect([killedIds(), sentLogIds.size, sentLogIds.has(logId)]).toEqual([[], 1, false])
      await room.stop()
      expect([killedIds(), room.shown.liveLog.read(undefined).logId]).toEqual([[first, second], logId])
      expect(session.view.nodes.map(({ state }) => state)).toEqual(['running', 'killed', 'killed', 'running'])
    })
  })

  it.each(['none', '../short', ''])('finds no lesson with the name "%s"', async (lessonId) => {
    const room = await openShort()
    await expect(room.start(lessonId)).rejects.toMatchObject({ code: 'LESSON_NOT_FOUND' })
  })
})
