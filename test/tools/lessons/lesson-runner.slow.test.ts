import { describe, expect, it, vi } from 'vitest'
import { StoreState } from '#proto/dingodb/common_pb'
import { putJson } from '#test/support/raft-region'
import { Classroom, sound } from './classroom'
import { shortLesson } from './short-lesson'

const openShort = (change: (source: string) => string = (source) => source) =>
  Classroom.open(undefined, new Map([['short.lesson', change(shortLesson)]]))

describe('LessonRunner', () => {
  it('lists lessons by number', async () => {
    const second = shortLesson.replace('number 1', 'number 2')
    const sources = new Map([
      ['a.lesson', second],
      ['b.lesson', shortLesson],
      ['notes.txt', ''],
    ])
    const { runner, cluster } = await Classroom.open(undefined, sources)
    const texts = { title: { en: 'Short', zh: '短' }, about: { en: 'About it.', zh: '关于它。' } }
    const same = { chapter: 'store', minutes: 2, stores: 3, lab: undefined, picture: 'stores', ...texts }
    expect(await cluster.run(runner.list())).toEqual([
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

  it('waits until the coordinators know that a reconnected store is online', async () => {
    const room = await openShort()
    const { cluster } = room
    const { host, client, env } = cluster
    const nodes = host.nodes()
    const store = nodes.find(({ role }) => role === 'store')
    const others = nodes.filter((node) => node !== store)
    for (const { nodeId } of others) await cluster.run(host.faults.disconnectLink(store!.nodeId, nodeId))
    const isOffline = async () =>
      (await client.inspection.storeMap())?.stores.some(({ state }) => state === StoreState.STORE_OFFLINE) === true
    while (!(await cluster.run(isOffline()))) await cluster.run(env.clock.sleep(1_000))
    await room.start('short')
    expect(await room.finish()).toMatchObject({ state: 'done' })
  })

  it('lets no region move by itself until it ends', async () => {
    const room = await openShort()
    await room.start('short')
    await room.settle()
    expect(await room.isResting()).toBe(true)
    await room.stop()
    expect(await room.isResting()).toBe(false)
  })

  it('removes its table and lets regions move when a cluster opens that was closed during a lesson', async () => {
    const room = await openShort()
    await room.start('short')
    await room.settle()
    await room.cluster.run(room.runner.abandon())
    expect(await room.isResting()).toBe(true)
    expect(await room.tableNames()).toEqual(['lesson'])
    await room.cluster.run(room.runner.clusterOpened())
    expect(await room.isResting()).toBe(false)
    expect(await room.tableNames()).toEqual([])
  })

  it('begins after the last lesson has removed its table, also if the user is just ending that one', async () => {
    const room = await openShort()
    const { host, env } = room.cluster
    await room.start('short')
    while ((await room.settle()).action === undefined) room.runner.next()
    room.runner.next()
    // Such as a store that starts slowly.
    vi.spyOn(host, 'repairAll').mockImplementationOnce(() => env.clock.sleep(2_000))
    await room.cluster.run(Promise.all([room.runner.stop(), room.runner.start('short')]))
    expect(await room.finish()).toMatchObject({ state: 'done' })
    expect(await room.tableNames()).toEqual(['lesson'])
    expect(await room.isResting()).toBe(true)
  })

  it('adds the stores that it needs', async () => {
    const room = await Classroom.open({ coordinators: 1, stores: 1 })
    await room.start('choose-a-leader')
    expect(await room.finish()).toMatchObject({ state: 'done', error: undefined })
    expect(room.cluster.host.topology.stores).toBe(3)
  })

  it('repairs the cluster if the user ends the lesson in the middle', async () => {
    const room = await Classroom.open()
    await room.start('choose-a-leader')
    await room.settle()
    expect(room.cluster.host.nodes().filter(({ state }) => state !== 'running')).toHaveLength(1)
    expect(room.cluster.controller.state.isFrozen).toBe(true)
    await room.stop()
    expect(room.told.at(-1)).toBeUndefined()
    expect(await room.state()).toEqual(sound)
  })

  it('removes its table and lets regions move also if a store does not start again', async () => {
    const room = await openShort((source) => source.replace('put lesson "two words"', 'put lesson one\nstop third'))
    const repair = vi.spyOn(room.cluster.host, 'repairAll').mockRejectedValue(new Error('The disk is full.'))
    await room.start('short')
    await room.finish()
    await room.stop().catch(() => undefined)
    expect(repair).toHaveBeenCalled()
    expect((await room.state()).rows).toEqual(sound.rows)
    expect(await room.isResting()).toBe(false)
  })

  it('ends the lesson when its cluster closes', async () => {
    const room = await Classroom.open()
    await room.start('choose-a-leader')
    await room.settle()
    const before = room.cluster.host.nodes()
    await room.cluster.run(room.runner.abandon())
    expect(room.told.at(-1)).toBeUndefined()
    await room.cluster.run(room.cluster.env.clock.sleep(1_000))
    expect(room.cluster.host.nodes()).toEqual(before)
  })

  it('stops with one sentence if an expectation fails, and repairs the cluster', async () => {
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
    await room.stop()
    expect(await room.state()).toEqual(sound)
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
    const { host, env } = room.cluster
    await room.start('short')
    while ((await room.settle()).action === undefined) room.runner.next()
    const stores = host.nodes().filter(({ role }) => role === 'store')
    const leader = stores.find((_, index) => room.runner.progress?.action?.en === `Write to S${index + 1}`)
    await room.cluster.run(host.pauseNode(leader!.nodeId))
    room.runner.next()
    await room.cluster.run(env.clock.sleep(1_500))
    await room.cluster.run(host.resumeNode(leader!.nodeId))
    expect(await room.finish()).toMatchObject({ state: 'done' })
  })

  it('fails instead of waiting for ever if a second store is missing', async () => {
    const room = await Classroom.open()
    await room.start('choose-a-leader')
    await room.settle()
    const { host } = room.cluster
    const running = host.nodes().filter(({ role, state }) => role === 'store' && state === 'running')
    await room.cluster.run(host.killNode(running[0]!.nodeId))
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
    const stores = room.cluster.host.nodes().filter(({ role }) => role === 'store')
    expect(stores.map(({ nodeId }) => nodeId)).toEqual(expect.arrayContaining(Object.values(progress.message ?? {})))
    expect(progress.message?.to).not.toBe(progress.message?.from)
    room.runner.next()
    expect((await room.settle()).message).toBeUndefined()
  })

  it('resumes requests while it waits for the user if no page is open, and then says so', async () => {
    const room = await Classroom.open()
    room.cluster.stopWatching()
    await room.start('one-write')
    await room.settle()
    expect(room.cluster.controller.state.isFrozen).toBe(true)
    expect(await room.finish(10_000)).toMatchObject({
      state: 'failed',
      error: { message: 'The request is no longer paused, so the lesson cannot continue from here.' },
    })
  })

  it('runs a lesson after another one has changed the leader', async () => {
    const room = await Classroom.open()
    for (const lessonId of ['choose-a-leader', 'stale-epochs']) {
      await room.start(lessonId)
      expect(await room.finish()).toMatchObject({ lessonId, state: 'done' })
    }
  })

  it('runs although the user has left a request paused', async () => {
    const room = await Classroom.open()
    const { cluster } = room
    const request = { operation: 'KvPut', json: putJson('ada', '1815') } as const
    const { traceId } = await cluster.run(cluster.stepping.run(request, { step: 'each' }))
    await cluster.nextPause(traceId)
    await room.start('no-stale-reads')
    expect(await room.finish()).toMatchObject({ state: 'done' })
  })

  it('keeps the tables of the user, also one with the name of its own', async () => {
    const room = await openShort()
    const { client } = room.cluster
    const own = await room.cluster.run(client.tables.create({ name: 'lesson' }))
    const key = client.tables.keys(own).encode(new TextEncoder().encode('lesson'))
    await room.cluster.run(client.kv.put(key, Uint8Array.of(1)))
    await room.start('short')
    expect(await room.finish()).toMatchObject({ state: 'done' })
    expect(await room.tableNames()).toEqual(['lesson', 'lesson-2'])
    await room.stop()
    expect(await room.tableNames()).toEqual(['lesson'])
    expect(await room.cluster.run(client.kv.get(key))).toEqual(Uint8Array.of(1))
    expect(await room.state()).toEqual({ ...sound, rows: [1] })
  })

  describe('with breakpoints of the user', () => {
    /** A breakpoint that would pause each write, and one that is off. */
    async function withBreakpoints(room: Classroom) {
      const { cluster } = room
      const any = { nodeId: undefined, regionId: undefined, operation: undefined, keys: undefined, condition: '' }
      const breakpoint = { ...any, messageType: undefined, hitCount: 1 }
      for (const isEnabled of [true, false]) {
        await cluster.run(cluster.controller.addBreakpoint({ ...breakpoint, stage: 'raftNode.propose', isEnabled }))
      }
      await cluster.run(cluster.controller.setMode('non-stop'))
      return () => {
        const { mode, breakpoints } = cluster.controller.state
        return { mode, enabled: breakpoints.map(({ isEnabled }) => isEnabled) }
      }
    }
    const asBefore = { mode: 'non-stop', enabled: [true, false] }

    it('pauses only where the lesson wants it, and restores them at the end', async () => {
      const room = await Classroom.open()
      const stateOf = await withBreakpoints(room)
      await room.start('one-write')
      expect(await room.finish()).toMatchObject({ state: 'done', error: undefined })
      expect(stateOf()).toEqual(asBefore)
    })

    it('restores them if the user ends the lesson in the middle', async () => {
      const room = await Classroom.open()
      const stateOf = await withBreakpoints(room)
      await room.start('one-write')
      await room.settle()
      expect(stateOf().mode).toBe('all-stop')
      await room.stop()
      expect(stateOf()).toEqual(asBefore)
    })

    it('restores them if the lesson fails', async () => {
      const room = await openShort((source) => source.replace('put lesson "two words"', 'expect value lesson two'))
      const stateOf = await withBreakpoints(room)
      await room.start('short')
      expect(await room.finish()).toMatchObject({ state: 'failed' })
      await room.stop()
      expect(stateOf()).toEqual(asBefore)
    })
  })

  it.each(['none', '../short', ''])('finds no lesson with the name "%s"', async (lessonId) => {
    const room = await openShort()
    await expect(room.start(lessonId)).rejects.toMatchObject({ code: 'LESSON_NOT_FOUND' })
  })
})
