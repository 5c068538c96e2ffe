import { flushPromises } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createApp } from 'vue'
import { useConnectionStore } from '#renderer/services/connection/connection-store'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useEngineCallsStore } from '#renderer/services/stores/engine-calls-store'
import { useMetricsStore } from '#renderer/services/stores/metrics-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { usePreferencesStore } from '#renderer/services/stores/preferences-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useSystemStore } from '#renderer/services/stores/system-store'
import { FakeApi, closedSession, apiError, someInfo } from '../support/fake-api'
import { remoteSession } from '../support/remote-session'

let door: FakeApi
let connection: ReturnType<typeof useConnectionStore>
let preferences: ReturnType<typeof usePreferencesStore>
let system: ReturnType<typeof useSystemStore>
let session: ReturnType<typeof useSessionStore>
let overview: ReturnType<typeof useOverviewStore>
let metrics: ReturnType<typeof useMetricsStore>

beforeEach(() => {
  door = new FakeApi()
  const app = createApp({ render: () => null })
  app.use(door.plugin())
  connection = app.runWithContext(useConnectionStore)
  preferences = app.runWithContext(usePreferencesStore)
  system = app.runWithContext(useSystemStore)
  session = app.runWithContext(useSessionStore)
  overview = app.runWithContext(useOverviewStore)
  metrics = app.runWithContext(useMetricsStore)
})

/** Also while the page is hidden. */
const always = [
  'host',
  'lab',
  'timeline',
  'preferences',
  'session',
  'tableJob',
  'tracing',
  'live',
  'lesson',
  'openedItem',
  'workbench',
  'callRecording',
]
const noError = { error: null }
const broken = { state: 'connecting', error: new Error('network') }
const change = (theme: 'light' | 'dark') => ({
  id: 'life.1',
  data: {
    events: [{ topic: 'preferences' as const, data: { theme, language: 'en' as const, finishedLessons: [] } }],
    missed: false,
  },
})

async function connected(): Promise<void> {
  await connection.connect()
  door.stream.onConnectionStateChange({ state: 'pending', ...noError })
}

describe('event stream', () => {
  it('subscribes from the cursor of the loaded state', async () => {
    await connected()
    expect([...door.stream.input.topics].sort()).toEqual([...always, 'metrics', 'overview'].sort())
    expect(door.stream.input.lastEventId).toBe('life.0')
    expect(connection.state).toBe('connected')
    expect(door.queries).toBe(1)
  })

  it('follows frequent metrics only while a screen draws them', async () => {
    await connected()
    metrics.isDrawn = true
    await flushPromises()
    expect(door.stream.input.topics).toContain('fastMetrics')
    expect(door.stream.input.topics).not.toContain('metrics')
    metrics.isDrawn = false
    await flushPromises()
    expect(door.stream.input.topics).toContain('metrics')
    expect(door.stream.input.topics).not.toContain('fastMetrics')
  })

  it('names the region that the page shows, also after a change', async () => {
    door.answers.set('inspection.liveLog', () => ({ logId: 'log', after: 0, entries: [] }))
    await connected()
    for (const regionId of [80_001, 80_002, undefined]) {
      useLiveStore().look(regionId === undefined ? undefined : { regionId, traceId: undefined })
      await flushPromises()
      expect(door.stream.input.liveRegionId).toBe(regionId)
    }
  })

  it('names the node whose engine calls the page shows', async () => {
    await connected()
    for (const nodeId of [20_001, 20_002, undefined]) {
      useEngineCallsStore().watch(nodeId)
      await flushPromises()
      expect(door.stream.input.callsNodeId).toBe(nodeId)
      expect(door.stream.input.topics.includes('engineCalls')).toBe(nodeId !== undefined)
    }
  })

  it('misses no change that happens while the state loads', async () => {
    const ready = { ...closedSession, phase: 'running' as const, clusterId: 7 }
    Object.assign(door.client.system.info, {
      query: async () => {
        await flushPromises()
        door.session = ready
        door.cursor = 'life.1'
        return someInfo
      },
    })
    door.answers.set('tracing.state', () => undefined)
    await connected()
    expect([session.view?.phase, door.stream.input.lastEventId]).toEqual(['closed', 'life.0'])
  })

  it('opens one stream even if several attempts run', async () => {
    await Promise.all([connection.connect(), connection.connect()])
    await connection.connect()
    expect(door.stream.isClosed).toBe(false)
  })

  it('passes events to the stores', async () => {
    await connected()
    door.stream.onData(change('dark'))
    expect([preferences.theme, preferences.language]).toEqual(['dark', 'en'])
  })

  it('reloads the state after missed events', async () => {
    await connected()
    door.info = { ...someInfo, preferences: { theme: 'light', language: 'zh-CN', finishedLessons: [] } }
    door.stream.onData({ id: 'life.9', data: { events: [], missed: true } })
    await flushPromises()
    expect([preferences.theme, preferences.language]).toEqual(['light', 'zh-CN'])
  })

  it('does not overwrite a newer event with an older answer', async () => {
    await connected()
    door.stream.onData({ id: 'life.8', data: { events: [], missed: true } })
    door.stream.onData(change('dark'))
    await flushPromises()
    expect(preferences.theme).toBe('dark')
  })
})

describe('hidden page', () => {
  const show = (visibility: DocumentVisibilityState) => {
    Object.defineProperty(document, 'visibilityState', { value: visibility, configurable: true })
    document.dispatchEvent(new Event('visibilitychange'))
    return flushPromises()
  }
  afterEach(() => show('visible'))

  it('unsubscribes from the overview while hidden, and continues from the same cursor', async () => {
    await connected()
    door.stream.onData(change('dark'))
    const [before] = door.streams
    await show('hidden')
    expect([...door.stream.input.topics].sort()).toEqual([...always].sort())
    expect(door.stream.input.lastEventId).toBe('life.1')
    before?.onData(change('light'))
    before?.onError(new Error('aborted'))
    expect([preferences.theme, connection.state]).toEqual(['dark', 'connected'])
    await show('visible')
    expect(door.stream.input.topics).toContain('overview')
    expect(connection.state).toBe('connected')
  })

  it('watches a remote cluster also if it opens while the page is hidden', async () => {
    await connected()
    await show('hidden')
    const opened = { topic: 'session' as const, data: remoteSession() }
    door.stream.onData({ id: 'life.1', data: { events: [opened], missed: false } })
    await flushPromises()
    expect(door.stream.input.topics).toContain('overview')
  })

  it('asks for frequent metrics only while they are on the screen', async () => {
    await connected()
    expect(door.stream.input.topics).not.toContain('fastMetrics')
    useMetricsStore().isDrawn = true
    await flushPromises()
    expect(door.stream.input.topics).toContain('fastMetrics')
    await show('hidden')
    expect(door.stream.input.topics).not.toContain('fastMetrics')
  })

  it('reloads the overview when the page becomes visible', async () => {
    door.session = { ...closedSession, phase: 'running' }
    const picture = { takenAtMs: 1, stores: [], tiles: [] }
    door.answers.set('inspection.overview', () => picture)
    door.answers.set('tracing.state', () => undefined)
    await connected()
    await show('hidden')
    expect(overview.overview).toBeUndefined()
    await show('visible')
    expect(overview.overview).toEqual(picture)
  })
})

describe('another cluster', () => {
  const cluster = (readyMs: number) => ({ ...closedSession, phase: 'running' as const, clusterId: 7, readyMs })

  it('notices another cluster even if all events between were missed', () => {
    session.receive(cluster(812.5))
    const { generation } = session
    session.receive({ ...cluster(812.5), nodes: [] })
    expect(session.generation).toBe(generation)
    session.receive(cluster(640.25))
    expect(session.generation).toBe(generation + 1)
  })
})

describe('missing server', () => {
  it('stays connected when a stream ends and reopens', async () => {
    await connected()
    door.stream.onConnectionStateChange(broken)
    await flushPromises()
    expect(connection.state).toBe('connected')
  })

  it('reports a lost server when it does not answer either, and keeps the data', async () => {
    await connected()
    door.failure = new TypeError('Failed to fetch')
    door.stream.onConnectionStateChange(broken)
    await flushPromises()
    expect(connection.state).toBe('lost')
    expect(system.info).toEqual(someInfo)
    expect(system.error?.code).toBe('API_UNREACHABLE')
  })

  it('reports a lost server when it ends before the first event', async () => {
    await connection.connect()
    expect(connection.state).toBe('connecting')
    door.failure = new TypeError('Failed to fetch')
    door.stream.onConnectionStateChange(broken)
    await flushPromises()
    expect(connection.state).toBe('lost')
  })

  it('reloads the state when the stream reconnects', async () => {
    await connected()
    door.failure = new TypeError('Failed to fetch')
    door.stream.onConnectionStateChange(broken)
    await flushPromises()
    door.failure = undefined
    door.info = { ...someInfo, workspaceDirectory: '/other' }
    door.stream.onConnectionStateChange({ state: 'pending', ...noError })
    await flushPromises()
    expect(connection.state).toBe('connected')
    expect(system.info?.workspaceDirectory).toBe('/other')
    expect(system.error).toBeUndefined()
  })

  it('reports a lost server when it refuses the stream, until the user retries', async () => {
    await connected()
    door.stream.onError(new Error('403'))
    await flushPromises()
    expect(connection.state).toBe('lost')
    await connected()
    expect(connection.state).toBe('connected')
  })

  it.each(['connected', 'stopped'])('denies access to a page that was %s when it was restarted', async (before) => {
    await connected()
    if (before === 'stopped') {
      const stopping = [{ topic: 'host' as const, data: { state: 'stopping' as const } }]
      door.stream.onData({ id: 'life.2', data: { events: stopping, missed: false } })
    }
    door.failure = apiError({ code: 'API_ACCESS_DENIED', message: 'No valid token.', details: {} })
    door.stream.onError(new Error('401'))
    await flushPromises()
    expect(connection.state).toBe('denied')
  })

  it('denies access to a new page without a token', async () => {
    door.failure = apiError({ code: 'API_ACCESS_DENIED', message: 'No valid token.', details: {} })
    await connection.connect()
    expect(connection.state).toBe('denied')
  })

  it('accepts a new page if another tab signed in during its request', async () => {
    const denied = apiError({ code: 'API_ACCESS_DENIED', message: 'No valid token.', details: {} })
    const { info } = door.client.system
    const { query } = info
    Object.assign(info, {
      query: () => {
        Object.assign(info, { query })
        window.dispatchEvent(new StorageEvent('storage', { key: 'access-token' }))
        return Promise.reject(denied)
      },
    })
    await connected()
    expect(connection.state).toBe('connected')
  })

  it('reports a stopped server, not a lost one, after it announced its end', async () => {
    await connected()
    door.stream.onData({
      id: 'life.2',
      data: { events: [{ topic: 'host', data: { state: 'stopping' } }], missed: false },
    })
    door.failure = new TypeError('Failed to fetch')
    door.stream.onConnectionStateChange(broken)
    door.stream.onError(new Error('refused'))
    await flushPromises()
    expect(connection.state).toBe('stopped')
  })

  it('reports a lost server at once if it never answered', async () => {
    door.failure = new TypeError('Failed to fetch')
    await connection.connect()
    expect(connection.state).toBe('lost')
    expect(door.streams).toEqual([])
  })
})

describe('preferences', () => {
  it('applies preferences at once and saves them', async () => {
    const told = preferences.change({ theme: 'dark' })
    expect(preferences.theme).toBe('dark')
    await told
    expect(door.changes).toEqual([{ theme: 'dark' }])
  })

  it('applies preferences to this page only if saving fails, and reports it', async () => {
    door.failure = apiError({ code: 'DISK_FULL', message: 'No space is left.', details: {} })
    await preferences.change({ theme: 'dark' })
    expect(preferences.theme).toBe('dark')
    expect(preferences.error).toEqual({ code: 'DISK_FULL', message: 'No space is left.', details: {} })
  })
})
