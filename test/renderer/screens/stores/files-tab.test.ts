import { flushPromises, mount } from '@vue/test-utils'
import type { Window as HappyWindow } from 'happy-dom'
import { beforeEach, describe, expect, it } from 'vitest'
import { h, KeepAlive, ref, type App } from 'vue'
import type { ClusterNodeInfo } from '#database/cluster/cluster-events'
import StoresScreen from '#renderer/screens/stores/StoresScreen.vue'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useMetricsStore } from '#renderer/services/stores/metrics-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someEngine, someFamily, someFile, somePlace } from '#test/renderer/support/engine-views'
import { closedSession, apiError, FakeApi } from '#test/renderer/support/fake-api'
import { fakeTimeline } from '#test/renderer/support/fake-timeline'
import { someSample } from '#test/renderer/support/metrics-samples'
import { someEngineJob } from '#test/support/timeline-events'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import { newEvent } from '#tools/inspection/timeline/common/timeline-event'
import type { LessonProgress } from '#tools/lessons/lesson'

let api: FakeApi
/** The stores with the region of the key. */
let regionOn: readonly number[]
beforeEach(() => {
  // The right column is visible.
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  regionOn = [20001, 20002]
  api.answers.set('inspection.engine', ({ nodeId }: { nodeId: number }) => someEngine([family, meta], nodeId))
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'dingo', tables: [{ tableId: 7, name: 'people' }] }])
  api.answers.set('keyspace.line', () => ({ takenAtMs: 1, segments: [], regionCount: 0, keyCounts: new Map() }))
  api.answers.set('inspection.locate', ({ nodeId, key }: { nodeId: number; key: KeyInput }) => {
    const text =
      key.kind === 'raw' ? Buffer.from(key.hex, 'hex').toString() : `people/${String('text' in key && key.text)}`
    const place = somePlace(text, ['000012.sst', '000020.sst'], '000020.sst')
    return { nodeId, key: place.storedKey, storeIds: regionOn, places: text.endsWith('ada') ? [place] : [] }
  })
})

const family = someFamily('default', [someFile('000012.sst', 0, 'a', 'z'), someFile('000020.sst', 1, 'a', 'z')])
const meta = someFamily('meta', [])
const node = (nodeId: number, role: 'store' | 'coordinator', state = 'running') =>
  ({ nodeId, role, state }) as ClusterNodeInfo
const running = {
  ...closedSession,
  phase: 'running' as const,
  nodes: [node(10001, 'coordinator'), node(20001, 'store'), node(20002, 'store')],
}

/** Screens are created after the cluster has started. */
const installWith = (session: typeof running) => (app: App) => {
  api.plugin().install(app)
  app.runWithContext(() => useSessionStore(api.pinia).receive(session))
}

async function open(address: string, session = running) {
  await api.router.push(address)
  const screen = mount(StoresScreen, { global: { plugins: [{ install: installWith(session) }] } })
  await flushPromises()
  return screen
}
type Screen = Awaited<ReturnType<typeof open>>
const button = (screen: Screen, name: string) => screen.findAll('button').find((each) => each.text() === name)
const asked = () => api.calls.filter(({ procedure }) => procedure === 'inspection.engine').map(({ input }) => input)
const query = () => api.router.currentRoute.value.query

describe('the tab Files of Stores', () => {
  it('shows the first store, and another one after a click', async () => {
    const screen = await open('/stores?view=files')
    expect(asked()).toEqual([{ nodeId: 20001 }])
    await screen.findAll('nav a')[1]?.trigger('click')
    await flushPromises()
    expect(query()['store']).toBe('20002')
    expect(asked().at(-1)).toEqual({ nodeId: 20002 })
  })

  it('shows the three amplifications, and unknown for what the engine does not count', async () => {
    const values = (screen: Screen) => screen.findAll('.figure .value').map((each) => each.text())
    const counted = { ...family, flushedBytes: 1_000, compactedBytes: 1_500, liveBytes: 1_024 }
    api.answers.set('inspection.engine', ({ nodeId }: { nodeId: number }) =>
      nodeId === 20001
        ? someEngine([counted], nodeId)
        : { ...someEngine([{ ...meta, liveBytes: undefined }], nodeId), writeAheadLog: undefined },
    )
    fakeTimeline(api, [newEvent('compacted', 1, { nodeIds: [20001], engineJob: someEngineJob() })])
    const screen = await open('/stores?view=files')
    expect(values(screen)).toEqual(['2.5 ×', '3 places', '2.0 ×'])
    expect(screen.get('.event-list').text()).toContain('compacted files 18 and 20')
    await screen.findAll('nav a')[1]?.trigger('click')
    await flushPromises()
    expect(values(screen)).toEqual(['Unknown', 'Unknown', 'Unknown'])
  })

  it('names a file of a deleted table in words', async () => {
    const file = { ...someFile('000012.sst', 0, 'r/1012', 'r/1013'), endNames: [undefined, undefined] as const }
    api.answers.set('inspection.engine', () => someEngine([someFamily('default', [file])], 20001))
    const text = (await open('/stores?view=files')).text()
    expect(text).toContain('deleted or unknown table')
    expect(text).not.toContain('r/1012')
  })

  it('reads the names under the picture again with the engine', async () => {
    const screen = await open('/stores?view=files')
    const lines = () => api.calls.filter(({ procedure }) => procedure === 'keyspace.line').length
    const before = lines()
    await screen.findAll('nav a')[1]?.trigger('click')
    await flushPromises()
    expect(lines()).toBeGreaterThan(before)
  })

  it('finds a key while the user types, and explains the path', async () => {
    const screen = await open('/stores?view=files')
    const field = screen.get('input[type=text]')
    await field.setValue('people')
    await flushPromises()
    expect(screen.get('[role=search]').text()).toContain('Type a table and a key')
    await field.setValue('people/ada')
    await flushPromises()
    expect(screen.get('aside h2').text()).toBe('Found in file 20')
    expect(screen.findAll('aside li').map((step) => step.text())).toEqual([
      'Memory Not among the newest rows',
      'File 12 Not in this file',
      'File 20 Found, 2 B',
    ])
    expect(screen.get('.block.found').text()).toMatch(/^File 20 \d/)
    expect(screen.get('.search-line').text()).toBe('people/ada')
    expect(query()['key']).toBe(Buffer.from('people/ada').toString('hex'))
    await field.setValue('people/nobody')
    await flushPromises()
    expect(screen.get('aside h2').text()).toBe('S1 has no row with this key')
  })

  it('shows the row of a lesson in its store, until that store is down', async () => {
    const screen = await open('/stores?view=files')
    const text = { en: 'A', zh: '甲' }
    api.answers.set('lessons.list', () => [])
    const search = { storeId: 20002, key: Buffer.from('people/ada').toString('hex') }
    const progress = { lessonId: 'a', part: 'do', picture: 'storage', title: text, say: text, search }
    useLessonStore(api.pinia).receive(progress as LessonProgress)
    await flushPromises()
    expect(screen.get('aside h2').text()).toBe('A')
    expect(query()['store']).toBe('20002')
    expect(screen.get('[role=search]').text()).toContain('Found in file 20')
    const nodes = [node(20001, 'store'), node(20002, 'store', 'killed')]
    useSessionStore(api.pinia).receive({ ...running, nodes })
    await flushPromises()
    expect(screen.get('[role=search]').text()).not.toContain('Found')
    expect(screen.text()).toContain('none while the store is down')
  })

  it('says where a flush writes only after the user of a lesson has guessed it', async () => {
    const compacted = someFamily('default', [someFile('000020.sst', 1, 'a', 'z')])
    api.answers.set('inspection.engine', ({ nodeId }: { nodeId: number }) => someEngine([compacted], nodeId))
    api.answers.set('lessons.list', () => [])
    const screen = await open('/stores?view=files')
    const text = { en: 'A', zh: '甲' }
    const hasHintIn = async (part: LessonProgress['part']) => {
      const progress = { lessonId: 'a', part, picture: 'storage', title: text, say: text }
      useLessonStore(api.pinia).receive(progress as LessonProgress)
      await flushPromises()
      return screen.text().includes('A flush writes a new file here.')
    }
    expect([await hasHintIn('guess'), await hasHintIn('do')]).toEqual([false, true])
  })

  it('leaves the address of another screen alone while a lesson is running', async () => {
    api.answers.set('lessons.list', () => [])
    await api.router.push('/stores?view=files')
    const isShown = ref(true)
    const kept = () => h(KeepAlive, () => (isShown.value ? h(StoresScreen) : undefined))
    mount(kept, { global: { plugins: [{ install: installWith(running) }] } })
    await flushPromises()
    isShown.value = false
    await api.router.push('/data/7?view=locks')
    const text = { en: 'A', zh: '甲' }
    const search = { storeId: 20002, key: undefined }
    const progress = { lessonId: 'a', part: 'do', picture: 'storage', title: text, say: text, search }
    useLessonStore(api.pinia).receive(progress as unknown as LessonProgress)
    await flushPromises()
    expect(query()).toEqual({ view: 'locks' })
    await api.router.push('/stores?view=files')
    isShown.value = true
    await flushPromises()
    expect(query()['store']).toBe('20002')
  })

  it('names the stores with the region of a key that this store does not have', async () => {
    regionOn = [20002]
    const screen = await open('/stores?view=files')
    await screen.get('input[type=text]').setValue('people/grace')
    await flushPromises()
    expect(screen.get('aside h2').text()).toBe('S1 does not store this key. Its region is on S2.')
    await screen.findAll('nav a')[1]?.trigger('click')
    await flushPromises()
    expect(screen.get('aside h2').text()).toBe('S2 has no row with this key')
  })

  it('shows no way through the files for a row of MemEngine', async () => {
    const place = { ...somePlace('people/ada', ['000020.sst'], '000020.sst'), path: [] }
    const location = { nodeId: 20001, key: place.storedKey, storeIds: [20001], isInMemEngine: true, places: [place] }
    api.answers.set('inspection.locate', () => location)
    const aside = (await open('/stores?view=files&key=72')).get('aside')
    expect(aside.text()).toContain('Its region uses MemEngine')
    expect(aside.text()).not.toMatch(/level by level|file \d/i)
  })

  it('restores the key and the open file from the address', async () => {
    const key = Buffer.from('people/ada').toString('hex')
    const screen = await open(`/stores?view=files&store=20002&key=${key}&file=000012.sst`)
    expect((screen.get('input[type=text]').element as HTMLInputElement).value).toBe('people/ada')
    expect(screen.get('section[aria-label="File 12"]').text()).toContain('000012.sst')
    await screen.get('aside [aria-label=Close]').trigger('click')
    await flushPromises()
    expect(screen.get('aside h2').text()).toBe('Found in file 20')
  })

  it('opens a file by keyboard', async () => {
    const screen = await open('/stores?view=files')
    const files = screen.get('[role=listbox]')
    await files.trigger('keydown', { key: 'End' })
    await files.trigger('keydown', { key: 'Enter' })
    await flushPromises()
    expect(query()['file']).toBe('000020.sst')
  })

  it('shows the new file after a flush', async () => {
    api.answers.set('inspection.engine', () => someEngine([someFamily('default', [])]))
    const screen = await open('/stores?view=files')
    expect(screen.text()).toContain('Everything is in memory, and in the log on disk. Flush to create the first file.')
    expect(screen.get('.tree').text()).toMatch(/Level 0\s*no files.*Deeper levels\s*no files/s)
    api.answers.set('inspection.flush', () => {
      api.answers.set('inspection.engine', () => someEngine([family]))
    })
    await button(screen, 'Flush to a file')?.trigger('click')
    await flushPromises()
    expect(screen.text()).not.toContain('Everything is still in memory')
    expect(screen.findAll('.block')).toHaveLength(2)
  })

  it('keeps the files of a store that is not running', async () => {
    const screen = await open('/stores?view=files&store=20002')
    useSessionStore(api.pinia).receive({ ...running, nodes: [node(20001, 'store'), node(20002, 'store', 'killed')] })
    await flushPromises()
    expect(screen.text()).toContain('S2 is not running, updated')
    expect(screen.findAll('.block')).toHaveLength(2)
  })

  it('offers to start a store whose files were never read', async () => {
    api.answers.set('nodes.start', () => undefined)
    const screen = await open('/stores?view=files', {
      ...running,
      nodes: [node(20001, 'store', 'stopped')],
      capabilities: { ...running.capabilities, control: true },
    })
    expect(asked()).toEqual([])
    await button(screen, 'Start S1')?.trigger('click')
    expect(api.calls).toContainEqual({ procedure: 'nodes.start', input: { nodeId: 20001 } })
  })

  it('shows only the memory of the memory engine', async () => {
    const all = { ...someFamily('default', []), memtable: { ...meta.memtable, activeBytes: undefined } }
    api.answers.set('inspection.engine', () => ({
      ...someEngine([all]),
      engine: 'memory',
      writeAheadLog: undefined,
    }))
    const screen = await open('/stores?view=files')
    expect(screen.text()).toContain('This raw engine keeps all rows in memory.')
    expect(button(screen, 'Flush to a file')).toBeUndefined()
    expect(screen.text()).not.toMatch(/write-ahead log|flush|level 0/i)
    await screen.get('input[type=text]').setValue('people/ada')
    await flushPromises()
    expect(screen.get('aside').text()).not.toMatch(/level|newest/)
  })

  it("draws the files of a user's engine by their names, and offers only what the engine can do", async () => {
    const files = [someFile('old.dat', 0, 'a', 'z'), someFile('new.dat', 0, 'a', 'z')]
    const userEngine = { describeFiles: true, compact: false, filesError: undefined }
    api.answers.set('inspection.engine', () => ({ ...someEngine([someFamily('default', files)]), userEngine }))
    const screen = await open('/stores?view=files')
    expect(screen.findAll('.block strong').map((name) => name.text())).toEqual(['File new.dat', 'File old.dat'])
    expect([button(screen, 'Flush to a file'), button(screen, 'Compact')]).toEqual([undefined, undefined])
  })

  it.each([
    [{ describeFiles: false }, 'Give this raw engine the optional method describeFiles'],
    [{ describeFiles: true, filesError: 'It lists 1.sst twice.' }, 'It lists 1.sst twice.'],
  ])("says why a user's engine shows no files (%#)", async (userEngine, reason) => {
    api.answers.set('inspection.engine', () => ({ ...someEngine([meta]), writeAheadLog: undefined, userEngine }))
    expect((await open('/stores?view=files')).get('.tree').text()).toContain(reason)
  })

  it('has all figures under Properties', async () => {
    const oldVersions = {
      safePointMs: Date.UTC(2030, 0, 2, 12),
      removedVersions: 400_000,
      removedBytes: 48 * 1024 * 1024,
    }
    api.answers.set('inspection.engine', () => ({ ...someEngine([family, meta]), oldVersions }))
    const screen = await open('/stores?view=files')
    await button(screen, 'Properties')?.trigger('click')
    await flushPromises()
    expect(screen.text()).toMatch(
      /Old versions kept since.*2030.*Old versions removed400,000Space reclaimed \(est\.\)48\.0 MiB/,
    )
    expect(screen.text()).toContain('rocksdb.levelstats')
  })

  it('reads the engine every two seconds, but not while the screen is hidden', async () => {
    const isThere = ref(true)
    await api.router.push('/stores?view=files&store=20001')
    const tab = { render: () => h(KeepAlive, () => (isThere.value ? h(StoresScreen) : undefined)) }
    const screen = mount(tab, { global: { plugins: [{ install: installWith(running) }] } })
    await flushPromises()
    const tell = async (atMs: number) => {
      useMetricsStore(api.pinia).receive(someSample(atMs))
      await flushPromises()
    }
    await tell(1_001_900)
    expect(asked()).toHaveLength(1)
    await tell(1_002_000)
    expect(asked()).toHaveLength(2)
    isThere.value = false
    await flushPromises()
    await tell(1_006_000)
    expect(asked()).toHaveLength(2)
    screen.unmount()
  })

  it('reads the engine of a node that answers again', async () => {
    const gone = { code: 'CLIENT_NOT_FOUND' as const, message: 'Node 20001 does not answer.', details: {} }
    api.answers.set('inspection.engine', () => Promise.reject(apiError(gone)))
    const screen = await open('/stores?view=files&store=20001')
    expect(screen.get('.error-card').text()).toContain('CLIENT_NOT_FOUND')
    api.answers.set('inspection.engine', () => someEngine([family, meta]))
    useMetricsStore(api.pinia).receive(someSample(1_004_000))
    await flushPromises()
    expect(screen.find('.error-card').exists()).toBe(false)
    expect(screen.findAll('.block')).toHaveLength(2)
  })

  it('says what is wrong with a key, instead of blaming the store', async () => {
    const screen = await open('/stores?view=files')
    await screen.get('[role=search] input').setValue('people/ada')
    await flushPromises()
    const wrong = { code: 'INVALID_ARGUMENT' as const, message: 'The key must be an id.', details: {} }
    api.answers.set('inspection.locate', () => Promise.reject(apiError(wrong)))
    await screen.get('[role=search] input').setValue('people/abc')
    await flushPromises()
    expect(screen.get('[role=search]').text()).toBe('The key must be an id.')
    expect(screen.text()).not.toContain('Found in')
  })

  it('shows the numbers of a stored vector', async () => {
    const tables = [{ tableId: 7, name: 'people', vectorIndex: { type: 'flat', metric: 'l2', dimension: 2 } }]
    api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'dingo', tables }])
    const value = Uint8Array.of(...new Uint8Array(Float32Array.of(0.1, -2).buffer), 26, 0)
    const place = { ...somePlace('people/ada', ['000020.sst'], '000020.sst'), value, valueBytes: value.length }
    const key = { ...place.storedKey, tableId: 7 }
    api.answers.set('inspection.locate', () => ({ nodeId: 20001, key, storeIds: regionOn, places: [place] }))
    expect((await open('/stores?view=files&key=72')).get('details').text()).toContain('[0.1, -2]')
  })

  it('repeats the search after the store has compacted its files', async () => {
    const screen = await open(`/stores?view=files&key=${Buffer.from('people/ada').toString('hex')}`)
    expect(screen.get('aside h2').text()).toBe('Found in file 20')
    const place = somePlace('people/ada', ['000031.sst'], '000031.sst')
    api.answers.set('inspection.locate', () => ({ nodeId: 20001, key: place.storedKey, places: [place] }))
    api.answers.set('inspection.engine', () =>
      someEngine([someFamily('default', [someFile('000031.sst', 6, 'a', 'z')])]),
    )
    useMetricsStore(api.pinia).receive(someSample(1_004_000))
    await flushPromises()
    expect(screen.get('aside h2').text()).toBe('Found in file 31')
  })
})
