import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { EventHub } from '#app/api/events/event-hub'
import { publishSandbox } from '#app/api/events/publish-sandbox'
import type { ApiEvent, Topic } from '#app/api/events/topics'
import type { OverviewPoller } from '#app/session/overview-poller'
import type { SessionView } from '#app/session/session-view'
import { TraceController } from '#database/tracing/controller/trace-controller'
import { SessionWorld } from '#test/app/session/session-world'
import { absentPart } from '#test/support/absent-part'
import { closedSession } from '#test/support/closed-session'
import { absentCluster, sessionShowing } from '#test/support/screen-calls'
import { openTestSandbox, type TestSandbox } from '#test/support/test-sandbox'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'

let world: TestSandbox
let hub: EventHub
let sessionListeners: Array<(view: SessionView) => void>
let watching: Array<(overview: JudgedOverview) => void>
let stop: () => void

beforeEach(async () => {
  world = await openTestSandbox()
  hub = new EventHub(world.env)
  sessionListeners = []
  watching = []
  const poller = absentPart<OverviewPoller>({
    onOverview: (listener) => {
      watching.push(listener)
      return () => watching.splice(watching.indexOf(listener), 1)
    },
  })
  const session = sessionShowing(absentCluster({ poller }), {
    onChange: (listener) => {
      sessionListeners.push(listener)
      return () => (sessionListeners = [])
    },
  })
  stop = publishSandbox({ ...world.sandbox, session }, hub)
})

/** Collects the events of the given topics. */
function follow(...topics: Topic[]): { readonly events: ApiEvent[]; readonly leave: () => void } {
  const leaving = new AbortController()
  const events: ApiEvent[] = []
  void (async () => {
    for await (const batch of hub.subscribe({ topics, after: undefined, signal: leaving.signal })) {
      events.push(...batch.events)
    }
  })()
  return {
    events,
    leave: () => {
      leaving.abort()
    },
  }
}

describe('publishSandbox', () => {
  it('publishes changes of the session to followers of that topic', async () => {
    const { events } = follow('session')
    for (const listener of sessionListeners) listener(closedSession)
    await world.simulation.clock.settle()
    expect(events).toEqual([{ topic: 'session', data: closedSession }])
    stop()
    expect(sessionListeners).toEqual([])
  })

  it('lets breakpoints pause only the shown cluster, and only while a page follows the debugger', async () => {
    const sessions = new SessionWorld()
    stop()
    stop = publishSandbox({ ...world.sandbox, session: sessions.session }, hub)
    const watched: string[] = []
    let directory = ''
    const spy = vi.spyOn(TraceController.prototype, 'watch').mockImplementation(() => {
      const name = directory
      watched.push(name)
      return () => void watched.splice(watched.indexOf(name), 1)
    })
    onTestFinished(() => spy.mockRestore())
    const page = follow('tracing')
    for (directory of ['/one', '/two']) {
      await sessions.cluster.run(sessions.session.close())
      await sessions.open(directory)
      await sessions.until('running')
      expect(watched).toEqual([directory])
    }
    page.leave()
    expect(watched).toEqual([])
  })

  it('reads overviews only while a page follows them', () => {
    expect(watching).toHaveLength(0)
    const session = follow('session')
    expect(watching).toHaveLength(0)
    const first = follow('overview', 'session')
    const second = follow('overview')
    expect(watching).toHaveLength(1)
    first.leave()
    expect(watching).toHaveLength(1)
    second.leave()
    second.leave()
    expect(watching).toHaveLength(0)
    session.leave()
    const third = follow('overview')
    expect(watching).toHaveLength(1)
    stop()
    expect(watching).toHaveLength(0)
    third.leave()
  })

  it('reads no overview for a follower that has already left', () => {
    const gone = new AbortController()
    gone.abort()
    void hub.subscribe({ topics: ['overview'], after: undefined, signal: gone.signal }).next()
    expect(watching).toHaveLength(0)
    expect(hub.hasSubscribers('overview')).toBe(false)
  })
})
