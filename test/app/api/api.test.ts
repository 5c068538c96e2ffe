import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createApi, type Api } from '#app/api/api'
import { assetsOnDisk } from '#app/api/assets'
import { transformer } from '#app/api/common/transformer'
import { contentSecurityPolicy } from '#app/api/security-headers'
import type { LiveLog } from '#app/session/live-log'
import type { LocalNodes } from '#app/session/local-nodes'
import type { Sandbox } from '#app/session/open-sandbox'
import type { EngineCalls } from '#app/session/workbench/engine-calls'
import { SandboxError } from '#base/errors/sandbox-error'
import { absentPart } from '#test/support/absent-part'
import { absentCluster, sessionShowing } from '#test/support/screen-calls'
import { openTestSandbox, type TestSandbox } from '#test/support/test-sandbox'

const ORIGIN = 'app://sandbox'

let world: TestSandbox
let api: Api
let reports: unknown[]

async function open(change: Partial<Sandbox> = {}): Promise<void> {
  world = await openTestSandbox()
  const { disk } = world.env
  await disk.makeDirectory('/renderer')
  const page = '<!doctype html>\n<html lang="en">\n  <body></body>\n</html>'
  await disk.replaceFile('/renderer/index.html', new TextEncoder().encode(page))
  reports = []
  api = createApi({
    sandbox: { ...world.sandbox, ...change },
    assets: assetsOnDisk(disk, '/renderer'),
    report: (error) => reports.push(error),
  })
}

beforeEach(() => open())
afterEach(() => api.close())

const get = (path: string, init?: RequestInit) => api.handle(new Request(ORIGIN + path, init))

async function call(procedure: string, input?: unknown) {
  const body = input === undefined ? {} : { body: JSON.stringify(transformer.serialize(input)) }
  const headers = { 'content-type': 'application/json' }
  const response = await get(`/api/${procedure}`, { method: 'POST', headers, ...body })
  const answer = (await response.json()) as { result?: { data: string }; error?: string }
  return {
    status: response.status,
    text: JSON.stringify(answer),
    data: answer.result && transformer.deserialize(answer.result.data),
    error:
      answer.error === undefined
        ? undefined
        : (transformer.deserialize(answer.error) as { message: string; data: { error: unknown } }),
  }
}

describe('response headers', () => {
  it.each([
    ['the page', '/', 'GET', 200],
    ['a missing file', '/none.js', 'GET', 404],
    ['an unsupported method', '/', 'DELETE', 405],
    ['an unknown procedure', '/api/system.nothing', 'GET', 404],
  ])('sends the security headers with %s', async (_what, path, method, status) => {
    const response = await get(path, { method })
    expect(response.status).toBe(status)
    expect(response.headers.get('content-security-policy')).toBe(contentSecurityPolicy)
    expect(response.headers.get('x-content-type-options')).toBe('nosniff')
    expect(response.headers.get('cross-origin-resource-policy')).toBe('same-origin')
  })

  it.each(['/index.html', '/engine-frame.html'])('does not let %s be in a frame', async (path) => {
    expect((await get(path)).headers.get('content-security-policy')).toContain("frame-ancestors 'none'")
  })

  it('allows no inline code, no eval and no other origin in the content security policy', () => {
    expect(contentSecurityPolicy).toContain("default-src 'none'")
    expect(contentSecurityPolicy).not.toMatch(/unsafe|\*|https?:|data:/)
  })
})

describe('the page', () => {
  it('writes the chosen theme and language into the root element of the page', async () => {
    expect(await (await get('/')).text()).toContain('<html lang="en" data-served>')
    await world.sandbox.preferences.change({ theme: 'dark', language: 'zh-CN' })
    expect(await (await get('/')).text()).toContain(
      '<html lang="en" data-served data-theme="dark" data-language="zh-CN">',
    )
  })
})

describe('procedures', () => {
  it('returns the versions of the program and its runtime', async () => {
    const { data } = await call('system.info')
    expect(data).toMatchObject({
      host: 'headless',
      workspaceDirectory: '/home/workspace',
      engines: [{ name: 'memory', package: null, version: '1.2.3', error: null }],
      preferences: { theme: 'system', language: 'system' },
    })
  })

  it('asks for a folder if the program has a dialog, and refuses otherwise', async () => {
    expect((await call('system.chooseDirectory')).error?.data.error).toMatchObject({ code: 'NOT_SUPPORTED_IN_BROWSER' })
    const answers = ['/chosen', undefined]
    api = createApi({
      sandbox: world.sandbox,
      assets: () => Promise.resolve(undefined),
      report: (error) => reports.push(error),
      chooseDirectory: () => Promise.resolve(answers.shift()),
    })
    expect((await call('system.chooseDirectory')).data).toBe('/chosen')
    expect(await call('system.chooseDirectory')).toMatchObject({ status: 200, data: undefined })
  })

  it('accepts queries by GET', async () => {
    expect((await get('/api/system.info')).status).toBe(200)
  })

  it('changes preferences and saves them to disk', async () => {
    const changed = { theme: 'dark', language: 'system', finishedLessons: [] }
    expect((await call('preferences.change', { theme: 'dark' })).data).toEqual(changed)
    const file = new TextDecoder().decode(await world.env.disk.readFile('/home/settings/preferences.json'))
    expect(JSON.parse(file)).toEqual({ version: 1, ...changed })
  })

  it.each([
    ['an invalid value', { theme: 'pink' }],
    ['an unknown field', { colour: 'dark' }],
    ['input of another type', 42],
  ])('rejects %s with the name of the procedure', async (_what, input) => {
    const { error } = await call('preferences.change', input)
    expect(error?.data.error).toMatchObject({
      code: 'INVALID_ARGUMENT',
      details: { procedure: 'preferences.change', issues: [expect.anything()] },
    })
    expect(reports).toEqual([])
  })

  it('rejects an unknown procedure and an unreadable request', async () => {
    expect((await call('system.nothing')).error?.data.error).toMatchObject({ code: 'API_UNKNOWN_PROCEDURE' })
    const headers = { 'content-type': 'application/json' }
    const unreadable = await get('/api/preferences.change', { method: 'POST', headers, body: '{' })
    expect(unreadable.status).toBe(400)
    expect(await unreadable.text()).not.toContain('JSON at position')
  })
})

describe('errors', () => {
  const failingWith = (error: unknown) => ({ engines: { statuses: () => Promise.reject(error) } }) as Partial<Sandbox>

  it('sends the code, message and details of an error to the page, including 64-bit integers', async () => {
    const details = { path: '/d', size: 2n ** 60n }
    await open(failingWith(new SandboxError('DISK_FULL', 'No space is left on /d.', { details })))
    const { error } = await call('system.info')
    expect(error?.data.error).toEqual({ code: 'DISK_FULL', message: 'No space is left on /d.', details })
    expect(error?.message).toBe('No space is left on /d.')
    expect(reports).toEqual([])
  })

  it.each([
    ['an error of a library', new TypeError('x is undefined in /home/me/secret.ts')],
    ['a broken invariant', new SandboxError('INTERNAL', 'The invariant about /home/me/secret.ts does not hold.')],
    ['a thrown value that is not an Error', '/home/me/secret.ts'],
  ])('hides %s from the page and logs it', async (_what, thrown) => {
    await open(failingWith(thrown))
    const { error, text } = await call('system.info')
    expect(error?.data.error).toMatchObject({ code: 'INTERNAL', details: { procedure: 'system.info' } })
    expect(text).not.toContain('secret')
    expect(text).not.toContain('stack')
    expect(reports).toHaveLength(1)
  })

  it.each([
    [
      '200 for a refusal, which a browser would otherwise log as an error',
      new SandboxError('CLIENT_NOT_FOUND', 'No table.'),
      200,
    ],
    ['500 for a defect', new Error('Oops'), 500],
  ])('answers with the status %s', async (_what, error, status) => {
    await open(failingWith(error))
    expect(await call('system.info')).toMatchObject({ status, error: expect.anything() as unknown })
  })

  it.each([new Error('/home/me/secret.ts'), new SandboxError('DISK_IO', 'Cannot read /home/me/secret.ts')])(
    'names no path when a file of the page cannot be read: %s',
    async (failure) => {
      const assets = () => Promise.reject(failure)
      api = createApi({ sandbox: world.sandbox, assets, report: (error) => reports.push(error) })
      const response = await get('/')
      expect(response.status).toBe(500)
      expect(await response.text()).not.toContain('secret')
      expect(reports).toHaveLength(1)
    },
  )
})

describe('the event stream', () => {
  /** Reads an event stream as a browser would. */
  async function openStream(input: unknown, init: RequestInit = {}) {
    const query = encodeURIComponent(JSON.stringify(transformer.serialize(input)))
    const headers = { accept: 'text/event-stream', ...(init.headers as Record<string, string> | undefined) }
    const response = await get(`/api/events.follow?input=${query}`, { ...init, headers })
    const stream = { text: '', ended: false, response }
    const reading = (async () => {
      const decoder = new TextDecoder()
      for await (const chunk of response.body as unknown as AsyncIterable<Uint8Array>) {
        stream.text += decoder.decode(chunk)
      }
    })()
    // An aborted stream has ended, too.
    void reading.catch(() => undefined).then(() => (stream.ended = true))
    return stream
  }
  const until = async (condition: () => boolean) => {
    // Web streams deliver their chunks over several turns of the event loop, without the simulated clock.
    for (let turn = 0; turn < 200 && !condition(); turn++) await new Promise((resolve) => setImmediate(resolve))
    expect(condition()).toBe(true)
  }
  const eventsIn = (text: string) =>
    [...text.matchAll(/^data: (.+)\nid: (.+)$/gm)].map(([, data = '', id = '']) => ({
      id,
      batch: transformer.deserialize(JSON.parse(data) as string),
    }))
  const cursorNow = async () => (await call('events.cursor')).data as string

  it('sends the reconnection delay and the events after the cursor', async () => {
    const cursor = await cursorNow()
    await call('preferences.change', { theme: 'dark' })
    const stream = await openStream({ topics: ['preferences'], lastEventId: cursor })
    await until(() => eventsIn(stream.text).length === 1)
    expect(stream.text.startsWith('retry: 500\n\n')).toBe(true)
    expect(eventsIn(stream.text)[0]?.batch).toEqual({
      events: [{ topic: 'preferences', data: { theme: 'dark', language: 'system', finishedLessons: [] } }],
      missed: false,
    })
  })

  it('continues at the cursor of a page that reconnects', async () => {
    const connection = new AbortController()
    const first = await openStream(
      { topics: ['preferences'], lastEventId: await cursorNow() },
      { signal: connection.signal },
    )
    await call('preferences.change', { theme: 'dark' })
    await until(() => eventsIn(first.text).length === 1)
    connection.abort()
    await until(() => first.ended)
    expect(first.text).not.toContain('event: return')

    await call('preferences.change', { theme: 'light' })
    const id = eventsIn(first.text)[0]?.id ?? ''
    const second = await openStream(
      { topics: ['preferences'], lastEventId: 'stale' },
      // Browsers send it when they reconnect; it overrides the input.
      { headers: { 'last-event-id': id } },
    )
    await until(() => eventsIn(second.text).length === 1)
    expect(eventsIn(second.text)[0]?.batch).toEqual({
      events: [{ topic: 'preferences', data: { theme: 'light', language: 'system', finishedLessons: [] } }],
      missed: false,
    })
  })

  it('ends a stream when the page disconnects', async () => {
    const leaving = new AbortController()
    const stream = await openStream({ topics: ['host'] }, { signal: leaving.signal })
    await until(() => stream.text.includes('connected'))
    leaving.abort()
    await until(() => stream.ended)
  })

  it('notices that the page disconnects, even if the garbage collector has run since its request', async () => {
    setFlagsFromString('--expose-gc')
    const collectGarbage = runInNewContext('gc') as () => void
    const leaving = new AbortController()
    const stream = await openStream({ topics: ['host'] }, { signal: leaving.signal })
    await until(() => stream.text.includes('connected'))
    await nextTurn()
    collectGarbage()
    leaving.abort()
    await until(() => stream.ended)
  })

  it('watches the region and the engine that a page shows until the page disconnects', async () => {
    const watched = new Set<number>()
    const subscribe = (id: number) => {
      watched.add(id)
      return () => void watched.delete(id)
    }
    const configure = vi.fn(() => Promise.resolve())
    const client = { clock: world.env.clock, scheduling: { configure } }
    const local = absentPart<LocalNodes>({
      liveLog: absentPart<LiveLog>({ subscribe }),
      engineCalls: absentPart<EngineCalls>({ subscribe }),
      reader: { client } as unknown as LocalNodes['reader'],
      metrics: absentPart(),
      stepping: absentPart<LocalNodes['stepping']>({ controller: absentPart() }),
    })
    await open({ session: sessionShowing(absentCluster({ local })) })
    const leaving = new AbortController()
    const input = { topics: ['live', 'engineCalls'], liveRegionId: 80_001, callsNodeId: 20_001 }
    await openStream(input, { signal: leaving.signal })
    await until(() => watched.has(80_001) && watched.has(20_001) && configure.mock.calls.length === 1)
    leaving.abort()
    await until(() => watched.size === 0)
    await world.simulation.clock.advance(5_000)
    expect(configure).toHaveBeenCalledTimes(1)
  })

  it('announces the end of the program to pages', async () => {
    const stream = await openStream({ topics: ['host'] })
    await until(() => stream.text.includes('connected'))
    await world.simulation.clock.settle()
    api.announceStop()
    await until(() => eventsIn(stream.text).length === 1)
    expect(eventsIn(stream.text)[0]?.batch).toMatchObject({ events: [{ topic: 'host', data: { state: 'stopping' } }] })
  })

  it('rejects unknown topics', async () => {
    const stream = await openStream({ topics: ['gossip'] })
    await until(() => stream.text.includes('serialized-error'))
    expect(stream.text).toContain('INVALID_ARGUMENT')
  })

  it('frees a HEAD request for the event stream, which has no body', async () => {
    const headers = { accept: 'text/event-stream' }
    const request = new Request(`${ORIGIN}/api/system.info`, { method: 'HEAD', headers })
    const letGo = vi.spyOn(request.signal, 'removeEventListener')
    expect((await api.handle(request)).body).toBeNull()
    expect(letGo).toHaveBeenCalledWith('abort', expect.anything())
  })
})

it('refuses to store a text with half of a surrogate pair', async () => {
  expect((await call('tables.create', { name: 't', columns: [{ name: 'a\ud800', sqlType: 'INT' }] })).text).toContain(
    'not valid UTF-8',
  )
  expect((await call('system.reportFailure', { message: 'a\ud800', stack: '' })).status).toBe(200)
})

describe('system.openSource', () => {
  const opened: unknown[] = []
  beforeEach(async () => {
    opened.length = 0
    api.close()
    api = createApi({
      sandbox: world.sandbox,
      assets: assetsOnDisk(world.env.disk, '/renderer'),
      report: (error) => reports.push(error),
      checkout: '/repository',
      openCode: (path, line) => Promise.resolve(void opened.push([path, line])),
    })
  })

  it('opens a line of a source in the checkout', async () => {
    await call('system.openSource', { file: 'src-main/database/store/storage.ts', line: 7 })
    expect(opened).toEqual([['/repository/src-main/database/store/storage.ts', 7]])
  })

  it.each([
    'src-main/../../a.ts',
    '/etc/a.ts',
    'src-main/app/launcher/start.mjs',
    'src-main/a\\b.ts',
    'src-main/a.ts\n',
  ])('refuses the file %j', async (file) => {
    expect((await call('system.openSource', { file, line: 1 })).status).toBe(400)
    expect(opened).toEqual([])
  })
})
