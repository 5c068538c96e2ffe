import { flushPromises, mount } from '@vue/test-utils'
import type { Window as HappyWindow } from 'happy-dom'
import { beforeEach, describe, expect, it } from 'vitest'
import type { RecordingView } from '#app/session/workbench/call-recorder'
import type { WorkbenchView } from '#app/session/workbench/workbench-view'
import WorkbenchScreen from '#renderer/screens/workbench/WorkbenchScreen.vue'
import type { Language } from '#renderer/services/i18n/i18n'
import { keyCallsLink } from '#renderer/services/key-calls-link'
import { useEngineCallsStore } from '#renderer/services/stores/engine-calls-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someSession } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { EngineCallView } from '#tools/inspection/engines/engine-call'

let api: FakeApi
let recording: RecordingView | undefined

const own = {
  engineId: 'own-0',
  title: 'mine.mjs',
  kind: 'own',
  location: '/home/me/mine.mjs',
  isModule: true,
} as const
const workbench: WorkbenchView = {
  engines: [own],
  engine: own,
  observed: undefined,
  needed: {},
  error: undefined,
  fileSystem: 'ext4',
  file: undefined,
  runs: [{ run: 'conformance', state: 'waiting', progress: undefined, result: undefined, isOutdated: false }],
}
const put = (key: string, tookUs = 100): EngineCallView => ({
  atMs: 1_795_385_000_000,
  tookUs,
  kind: 'write',
  keyCount: 2,
  valueBytes: 12,
  answer: '',
  hasFailed: false,
  traceIds: [],
  keys: [
    { kind: 'put', columnFamily: 'default', key, end: undefined, valueBytes: 10 },
    { kind: 'put', columnFamily: 'meta', key: 'applied', end: undefined, valueBytes: 2 },
  ],
  line: `put default '${key}' 'x'`,
})
const recorded: RecordingView = { nodeId: 20_001, isRunning: false, calls: 7, characters: 700, replay: undefined }

beforeEach(() => {
  // The right column is visible.
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  recording = undefined
  api.answers.set('workbench.get', () => workbench)
  api.answers.set('workbench.recording', () => recording)
  for (const name of ['recordCalls', 'stopRecording', 'replayRecording']) {
    api.answers.set(`workbench.${name}`, () => undefined)
  }
})

async function open(language: Language = 'en', query = '') {
  await api.router.push(`/workbench?view=calls${query}`)
  const screen = mount(WorkbenchScreen, { global: { plugins: [api.plugin(language)] } })
  useSessionStore(api.pinia).receive(someSession())
  await flushPromises()
  return screen
}
type Screen = Awaited<ReturnType<typeof open>>
async function press(screen: Screen, name: string): Promise<void> {
  await screen
    .findAll('button')
    .find((each) => each.text().includes(name))
    ?.trigger('click')
  await flushPromises()
}
async function receive(last: number, ...calls: readonly EngineCallView[]): Promise<void> {
  useEngineCallsStore(api.pinia).receive({ nodeId: 20_001, calls, last })
  await flushPromises()
}
const shown = (screen: Screen) =>
  screen
    .findAll('[role=row]')
    .slice(1)
    .map((row) => row.findAll('[role=gridcell]')[1]?.text())

describe('engine calls', () => {
  it('shows the calls of the first store, newest first, and counts those that are left out', async () => {
    const screen = await open()
    expect(useEngineCallsStore(api.pinia).nodeId).toBe(20_001)
    expect(screen.get('h2').text()).toBe('S1 is not calling its raw engine')
    await receive(1, put('people/ada'))
    await receive(5, put('people/bob'))
    expect(shown(screen)).toEqual(['put people/bob and 1 more', 'put people/ada and 1 more'])
    expect(screen.get('h2').text()).toBe('S1 called its raw engine 5 times')
  })

  it('filters by key, sorts by duration, and does not change while it is paused', async () => {
    const screen = await open()
    await receive(3, put('people/ada', 100), put('people/bob', 900), put('orders/1', 200))
    await screen.get('input[type=search]').setValue('PEOPLE')
    await press(screen, 'Duration')
    await press(screen, 'Duration')
    expect(shown(screen)).toEqual(['put people/bob and 1 more', 'put people/ada and 1 more'])
    await press(screen, 'Pause')
    await receive(4, put('people/cy', 500))
    expect(shown(screen)).toHaveLength(2)
    await press(screen, 'Resume')
    expect(shown(screen)).toHaveLength(3)
  })

  it('shows all keys of a call, and watches nothing when the screen is closed', async () => {
    const screen = await open()
    await receive(1, put('people/ada'))
    await screen.findAll('[role=row]')[1]?.trigger('click')
    await flushPromises()
    expect(screen.findAll('aside li').map((each) => each.text())).toEqual([
      expect.stringMatching(/^put people\/ada\s*family default, 10 B$/),
      expect.stringMatching(/^put applied\s*family meta, 2 B$/),
    ])
    screen.unmount()
    expect(useEngineCallsStore(api.pinia).nodeId).toBeUndefined()
  })

  it('records the calls of the store, and replays them on the engine that is tested', async () => {
    const screen = await open()
    await press(screen, 'Record')
    expect(api.calls).toContainEqual({ procedure: 'workbench.recordCalls', input: { nodeId: 20_001 } })
    useEngineCallsStore(api.pinia).receiveRecording(recorded)
    await flushPromises()
    expect(screen.text()).toContain('Recorded 7 calls of S1')
    await press(screen, 'Replay on mine.mjs')
    expect(api.calls.at(-1)?.procedure).toBe('workbench.replayRecording')
    const finding = { title: 'A wrong answer to: get default', expected: "'x'", actual: 'nothing' }
    const result = { findings: [finding], checks: 7, skipped: undefined, notes: [], tookMs: 1 }
    useEngineCallsStore(api.pinia).receiveRecording({
      ...recorded,
      replay: { title: 'mine.mjs', result, error: undefined },
    })
    await flushPromises()
    expect(screen.text()).toMatch(/mine\.mjs gave a wrong answer.*Expected: 'x'.*Returned: nothing/s)
  })

  it('shows only the calls of a traced request, and leads to their stage', async () => {
    const call = { ...put('people/ada'), traceIds: ['a1'] }
    api.answers.set('inspection.tracedCalls', () => [call])
    const stages = [
      { stage: 'rawEngine.write', nodeId: 20_002, sequence: 5 },
      { stage: 'rawEngine.write', nodeId: 20_001, sequence: 7 },
    ]
    api.answers.set('tracing.trace', () => ({ stages }))
    const screen = await open('en', '&trace=a1')
    await receive(1, put('people/bob'))
    expect(shown(screen)).toEqual(['put people/ada and 1 more'])
    expect(screen.get('h2').text()).toBe('S1 called its raw engine once for this request')
    await screen.findAll('[role=row]')[1]?.trigger('click')
    await flushPromises()
    await press(screen, 'Show the stages of the request')
    expect(api.router.currentRoute.value.fullPath).toBe('/live?view=stages&trace=a1&stage=20001.7')
  })

  it('speaks Chinese', async () => {
    const screen = await open('zh-CN')
    await receive(1, put('people/ada'))
    expect(shown(screen)).toEqual(['写入 people/ada，另有 1 项'])
  })
})

describe('the calls that touched a key', () => {
  const key = Uint8Array.of(0x72, 0xff)
  async function follow(id: string, answer: object) {
    const headline = { id: `engines.keyCalls.${id}`, parameters: { node: 'S3', key: 'people/ada' } }
    const asked: unknown[] = []
    api.answers.set('workbench.keyCalls', (input) => {
      asked.push(input)
      return { headline, calls: [], values: [], notes: [], ...answer }
    })
    const screen = await open()
    await api.router.push(keyCallsLink(20_003, 'write', Buffer.from(key).toString('hex')))
    await flushPromises()
    expect(asked).toEqual([{ nodeId: 20_003, columnFamily: 'write', key }])
    return screen
  }

  it('name the write, and lead back to all calls of the store', async () => {
    const calls = [{ kind: 'put', atMs: 1, write: 1_000, operation: "put write 0x72ff 'x'", answer: '' }]
    const screen = await follow('found', { isRecorded: true, calls })
    expect(screen.get('.headline').text()).toBe('These calls of S3 touched people/ada')
    expect(screen.text()).toMatch(/Write 1,000.*Save for a replay/s)
    await press(screen, 'Show all calls')
    expect(api.router.currentRoute.value.fullPath).toBe('/workbench?view=calls&node=20003')
  })

  it('cannot be saved if the store has not recorded them', async () => {
    const screen = await follow('notRecorded', { isRecorded: false })
    expect(screen.text()).toContain('S3 has not recorded')
    expect(screen.text()).not.toContain('Save for a replay')
  })
})

it('names the engine of the chosen store if it differs from that of the cluster', async () => {
  const screen = await open('en', '&node=20003')
  const session = someSession()
  const nodes = session.nodes.map((node) => (node.nodeId === 20_003 ? { ...node, engine: 'level' } : node))
  useSessionStore(api.pinia).receive({ ...session, nodes })
  await flushPromises()
  expect(screen.text()).toContain('Raw engine calls, LevelDB')
})
