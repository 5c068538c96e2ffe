import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { EventHub, type CursoredBatch } from '#app/api/events/event-hub'
import type { ApiEvent, Topic } from '#app/api/events/topics'
import type { Preferences } from '#app/session/preferences'
import { simulatedEnv } from '#base/env/simulated'
import type { TracingState } from '#database/tracing/tracing-views'

const themes: ReadonlyArray<Preferences['theme']> = ['light', 'dark']
const event = (number: number) =>
  ({
    topic: 'preferences',
    data: { theme: themes[number % 2] ?? 'system', language: 'en', number },
  }) as unknown as ApiEvent & { readonly data: { readonly number: number } }
const numbersIn = (batches: readonly CursoredBatch[]) =>
  batches.flatMap(({ events }) => events.map((each) => (each as ReturnType<typeof event>).data.number))

function newHub(options: { capacity?: number; batchIntervalMs?: number; batchSize?: number } = {}, seed = 1) {
  const simulation = simulatedEnv({ seed })
  return { hub: new EventHub(simulation.addNode('host').env, options), clock: simulation.clock }
}

function follow(hub: EventHub, after?: string, topics: readonly Topic[] = ['preferences']) {
  const batches: CursoredBatch[] = []
  const ending = new AbortController()
  const done = (async () => {
    for await (const batch of hub.subscribe({ topics, after, signal: ending.signal })) batches.push(batch)
  })()
  return {
    batches,
    async end() {
      ending.abort()
      await done
    },
  }
}

describe('EventHub.follow', () => {
  it('sends the first event after a pause at once, and batches later ones', async () => {
    const { hub, clock } = newHub({ batchIntervalMs: 40 })
    const follower = follow(hub)
    await clock.settle()
    hub.publish(event(1))
    await clock.settle()
    expect(numbersIn(follower.batches)).toEqual([1])
    hub.publish(event(2))
    hub.publish(event(3))
    await clock.advance(39)
    expect(follower.batches).toHaveLength(1)
    await clock.advance(2)
    expect(follower.batches).toHaveLength(2)
    expect(numbersIn(follower.batches)).toEqual([1, 2, 3])
    await follower.end()
  })

  it('sends events of stepping without waiting for the next batch', async () => {
    const { hub, clock } = newHub({ batchIntervalMs: 40 })
    const follower = follow(hub, undefined, ['preferences', 'tracing'])
    await clock.settle()
    hub.publish(event(1))
    await clock.settle()
    hub.publish(event(2))
    await clock.settle()
    expect(follower.batches).toHaveLength(1)
    hub.publish({ topic: 'tracing', data: {} as TracingState })
    await clock.settle()
    expect(follower.batches.map(({ events }) => events.map(({ topic }) => topic))).toEqual([
      ['preferences'],
      ['preferences', 'tracing'],
    ])
    hub.publish(event(3))
    await clock.advance(39)
    expect(follower.batches).toHaveLength(2)
    await clock.advance(2)
    expect(follower.batches).toHaveLength(3)
    await follower.end()
  })

  it('splits a burst of events into batches of the maximum size', async () => {
    const { hub, clock } = newHub({ batchSize: 2, batchIntervalMs: 10 })
    const follower = follow(hub)
    await clock.settle()
    for (let number = 1; number <= 5; number++) hub.publish(event(number))
    await clock.advance(100)
    expect(follower.batches.map(({ events }) => events.length)).toEqual([2, 2, 1])
    await follower.end()
  })

  it('sends only events of the requested topics', async () => {
    const { hub, clock } = newHub()
    const follower = follow(hub, undefined, ['host'])
    await clock.settle()
    hub.publish(event(1))
    hub.publish({ topic: 'host', data: { state: 'stopping' } })
    await clock.advance(100)
    expect(follower.batches.flatMap(({ events }) => events)).toEqual([{ topic: 'host', data: { state: 'stopping' } }])
    await follower.end()
  })

  it('sends only new events to a follower without a cursor', async () => {
    const { hub, clock } = newHub()
    hub.publish(event(1))
    const follower = follow(hub)
    await clock.settle()
    hub.publish(event(2))
    await clock.advance(100)
    expect(numbersIn(follower.batches)).toEqual([2])
    await follower.end()
  })

  it('stops following while it waits for an event or for the next batch', async () => {
    const { hub, clock } = newHub()
    const idle = follow(hub)
    const gathering = follow(hub)
    await clock.settle()
    await idle.end()
    hub.publish(event(1))
    await clock.settle()
    hub.publish(event(2))
    await clock.settle()
    await gathering.end()
    expect(numbersIn(gathering.batches)).toEqual([1])
  })
})

describe('EventHub cursors', () => {
  it('sends each event exactly once, also if the stream breaks', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.record({ publish: fc.integer({ min: 0, max: 6 }), waitMs: fc.integer({ min: 0, max: 60 }) }), {
          maxLength: 12,
        }),
        fc.integer({ min: 1, max: 4 }),
        async (steps, batchSize) => {
          const { hub, clock } = newHub({ batchSize, batchIntervalMs: 20 })
          let cursor = hub.cursor
          let published = 0
          const received: number[] = []
          for (const { publish, waitMs } of steps) {
            const follower = follow(hub, cursor)
            for (let index = 0; index < publish; index++) hub.publish(event(++published))
            await clock.advance(waitMs)
            await follower.end()
            received.push(...numbersIn(follower.batches))
            cursor = follower.batches.at(-1)?.cursor ?? cursor
          }
          const last = follow(hub, cursor)
          await clock.advance(10_000)
          await last.end()
          received.push(...numbersIn(last.batches))
          expect(received).toEqual(Array.from({ length: published }, (_, index) => index + 1))
        },
      ),
      { numRuns: 60 },
    )
  })

  it('reports missed events when the ring has dropped them, and continues from there', async () => {
    const { hub, clock } = newHub({ capacity: 3 })
    const { cursor } = hub
    for (let number = 1; number <= 5; number++) hub.publish(event(number))
    const follower = follow(hub, cursor)
    await clock.settle()
    expect(follower.batches).toMatchObject([{ missed: true, events: [] }])
    hub.publish(event(6))
    await clock.advance(100)
    expect(follower.batches.at(-1)).toMatchObject({ missed: false })
    expect(numbersIn(follower.batches)).toEqual([6])
    await follower.end()
  })

  it('reports missed events to a follower that is too slow for the ring', async () => {
    const { hub, clock } = newHub({ capacity: 3, batchIntervalMs: 40 })
    const follower = follow(hub)
    await clock.settle()
    hub.publish(event(1))
    await clock.settle()
    for (let number = 2; number <= 9; number++) hub.publish(event(number))
    await clock.advance(100)
    expect(follower.batches.at(-1)).toMatchObject({ missed: true })
    expect(numbersIn(follower.batches)).toEqual([1, 7, 8, 9])
    await follower.end()
  })

  it.each([
    ['of an earlier start', () => newHub({}, 2).hub.cursor],
    ['from the future', () => newHub().hub.cursor.replace(/\d+$/, '99')],
    ['that is invalid', () => 'nonsense'],
  ])('reports missed events for a cursor %s', async (_what, cursor) => {
    const { hub, clock } = newHub()
    const follower = follow(hub, cursor())
    await clock.settle()
    expect(follower.batches).toMatchObject([{ missed: true, events: [] }])
    await follower.end()
  })

  it('sends a reconnecting follower only the newest overview and job, but all other events', async () => {
    const { hub, clock } = newHub()
    const picture = (regionCount: number) => ({ topic: 'overview', data: { regionCount } }) as unknown as ApiEvent
    const step = (jobId: string, ready: number) =>
      ({ topic: 'tableJob', data: { jobId, ready } }) as unknown as ApiEvent
    const { cursor } = hub
    const events = [picture(1), step('a', 1), event(1), step('b', 1), picture(2), step('a', 2), event(2), picture(3)]
    for (const each of events) hub.publish(each)
    const follower = follow(hub, cursor, ['preferences', 'overview', 'tableJob'])
    await clock.settle()
    expect(follower.batches.flatMap((batch) => batch.events)).toEqual([
      event(1),
      step('b', 1),
      step('a', 2),
      event(2),
      picture(3),
    ])
    await follower.end()
  })

  it.each(['session', 'workbench', 'lab'] as const)('keeps only the newest state of the topic %s', async (topic) => {
    const { hub, clock } = newHub()
    const state = (number: number) => ({ topic, data: { number } }) as unknown as ApiEvent
    const { cursor } = hub
    for (const number of [1, 2, 3]) hub.publish(state(number))
    const follower = follow(hub, cursor, [topic])
    await clock.settle()
    expect(follower.batches.flatMap((batch) => batch.events)).toEqual([state(3)])
    await follower.end()
  })
})

it("keeps only the newest entries of Live's log, which a page can read again", async () => {
  const { hub, clock } = newHub()
  const { cursor } = hub
  for (let after = 0; after < 300; after++) hub.publish({ topic: 'live', data: { logId: 'a', after, entries: [] } })
  const late = follow(hub, cursor, ['live'])
  await clock.settle()
  expect(late.batches.flatMap(({ events }) => events)).toMatchObject(
    Array.from({ length: 200 }, (_, at) => ({ data: { after: 100 + at } })),
  )
  await late.end()
})
