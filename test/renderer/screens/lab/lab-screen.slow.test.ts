import { DOMWrapper, flushPromises, mount } from '@vue/test-utils'
import type { Window as HappyWindow } from 'happy-dom'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { h, KeepAlive, nextTick, ref } from 'vue'
import type { LabView } from '#app/session/lab/lab-state'
import { text } from '#renderer/locales/text'
import LiveDiagram from '#renderer/parts/diagram/LiveDiagram.vue'
import LabScreen from '#renderer/screens/lab/LabScreen.vue'
import OpenRunDialog from '#renderer/screens/lab/OpenRunDialog.vue'
import type { Language } from '#renderer/services/i18n/i18n'
import { notice } from '#renderer/services/notice'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import KeptScreen from '#renderer/shell/KeptScreen.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { apiError, FakeApi } from '#test/renderer/support/fake-api'
import type { LinkedPosition } from '#tools/lab/common/links'
import type { LabBranch } from '#tools/lab/lab-view'
import type { RecordedReplica } from '#tools/lab/recording'
import type { LessonProgress } from '#tools/lessons/lesson'
import { replica } from './recorded-replica'

const title = { en: 'A power cut after a write', zh: '写入之后断电' }
let api: FakeApi
let view: LabView

const main: LabBranch = {
  name: 'main',
  parent: undefined,
  fromEvent: 0,
  state: 'done',
  firstEvent: 10,
  lastEvent: 40,
  lastMs: 30,
  actions: [
    {
      event: 20,
      atMs: 10,
      text: 'put people/ada 1',
      answer: { event: 25, value: undefined, isRefused: false, storeId: 20_001 },
    },
    { event: 30, atMs: 20, text: 'power-loss store-1 keeps none', answer: undefined },
  ],
  violation: {
    event: 40,
    check: 'leader-completeness',
    nodeId: 20_002,
    regionId: 1001,
    isWriteLost: true,
    message: '',
    text: text('violations.secondLeader', { node: text.node(20_002), term: 3, peer: text.node(20_001) }),
  },
  cause: { event: 30, curve: [] },
}
const stores = [20_001, 20_002, 20_003]
const replicas: RecordedReplica[] = [
  ...stores.map((storeId) => replica(10, { storeId, role: storeId === 20_001 ? 'leader' : 'follower' })),
  replica(40, { storeId: 20_002, role: 'leader', term: 3 }),
]

beforeEach(() => {
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  view = {
    runId: 1,
    exampleId: undefined,
    title,
    previous: undefined,
    isFinding: false,
    search: undefined,
    error: undefined,
    run: { bug: 'early-answers', branches: [main] },
  }
  const clusters = [10, 30].map((at) => ({
    at,
    cutLinks: [],
    delayedLinks: [],
    slowDisks: at === 30 ? [{ nodeId: 20_003, delayMs: 500 }] : [],
    brokenDisks: at === 30 ? [{ nodeId: 20_002, fault: 'hang' as const }] : [],
    nodes: stores.map((nodeId, place) => ({
      nodeId,
      name: `store-${place + 1}`,
      state: at === 30 && place === 0 ? ('killed' as const) : ('running' as const),
    })),
  }))
  api.answers.set('lab.get', () => view)
  api.answers.set('lab.examples', () => [{ exampleId: 'power-cut', title }])
  api.answers.set('lab.recording', () => ({
    firstEvent: 10,
    timesMs: Float64Array.from({ length: 31 }, (_, at) => at),
    clusters,
    epochMs: 0,
    requests: [],
    coordinators: ['c:1'],
    regions: [{ regionId: 1001, tableName: 'people' }],
  }))
  api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas, messages: [] }))
  api.answers.set('lab.act', () => 'kill store-2')
  api.answers.set('lab.search', () => undefined)
  api.answers.set('lab.open', ({ text: link }: { text: string }) => {
    const query = new URLSearchParams(link.split('?')[1])
    return { runId: view.runId, position: { branch: query.get('branch'), event: Number(query.get('event')) } }
  })
  api.answers.set('lab.address', ({ position: { branch, event, sight } }: { position: LinkedPosition }) => {
    const parameters = {
      run: `run${view.runId}`,
      branch,
      event: String(event),
      ...(sight && { see: sight.what }),
    }
    return `/lab?${String(new URLSearchParams(parameters))}`
  })
})

async function open(language: Language = 'en', address = '/lab') {
  await api.router.push(address)
  const screen = mount(LabScreen, { global: { plugins: [api.plugin(language)] } })
  await flushPromises()
  return screen
}
const called = (name: string) => api.calls.filter(({ procedure }) => procedure === name).map(({ input }) => input)
const menuOf = (screen: Awaited<ReturnType<typeof open>>, label: string) =>
  screen
    .findAllComponents(DropdownMenu)
    .find((each) => each.props('label') === label)!
    .props('items')

describe('lab screen', () => {
  it('opens an example at its start with its title and what to do, and lets its story grow', async () => {
    const story = [
      { event: 20, step: 1, text: 'Write.' },
      { event: 30, step: 2, text: 'Power cut.' },
      { event: 40, text: 'Lost.', broken: 'explained' as const },
    ]
    view = { ...view, exampleId: 'power-cut', run: { ...view.run!, branches: [{ ...main, story }] } }
    const screen = await open()
    const lab = useLabStore(api.pinia)
    const texts = (selector: string) => screen.findAll(selector).map((each) => each.text())
    expect(lab.position.event).toBe(20)
    expect(texts('[role=tab], .tab button, button.primary')).toEqual([
      'What happened',
      'Branches',
      'Play the recording',
    ])
    expect(screen.get('h2').text()).toBe(title.en)
    const storyAt = async (event: number) => {
      lab.goTo({ event })
      await flushPromises()
      return texts('.sentence, .result').join(' ')
    }
    expect(await storyAt(30)).toBe('Write. Power cut.')
    expect(texts('.sentence-row .number')).toEqual(['Step 1', 'Step 2'])
    expect(await storyAt(10)).toBe('Write. Power cut.')
    expect(await storyAt(40)).toBe('Write. Power cut. Lost. Go to the cause')
    lab.receive({ ...view, runId: 2 })
    await flushPromises()
    expect(texts('.tab h3, .sentence')).toEqual(['Watch what happens', 'Change the past', 'Compare the endings'])
    await screen.get('.tab button').trigger('click')
    expect(screen.get('.step-header').text()).toContain('Pause')
    screen.unmount()
  })

  it('explains two entries with the same index from the event at which the second appears', async () => {
    const withEntries = replicas.map((each) => ({
      ...each,
      entries: [{ index: 2, term: each.term, kind: 'put', key: 'ada', value: '1' }],
    }))
    api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas: withEntries, messages: [] }))
    const screen = await open()
    expect(screen.text()).toContain('can have the same number')
    useLabStore(api.pinia).goTo({ event: 39 })
    await flushPromises()
    expect(screen.text()).not.toContain('can have the same number')
  })

  it('shows the stores in the timeline only on request', async () => {
    const screen = await open()
    expect(screen.find('.time-bar .badge, .time-tools').exists()).toBe(false)
    await screen.get('.controls [aria-expanded=false]').trigger('click')
    expect(screen.findAll('.time-bar .badge')).toHaveLength(3)
  })

  it('opens a run of the user at the event at which a rule breaks, and leads to its cause', async () => {
    const screen = await open()
    expect(screen.get('h2').text()).toBe('A confirmed write is lost')
    expect(screen.text()).toContain('event 40 of 40')
    expect(screen.text()).toContain('Node S2 leads term 3, which node S1 already led.')
    await screen
      .findAll('button')
      .find((each) => each.text() === 'Go to the cause')
      ?.trigger('click')
    expect(screen.get('h2').text()).toBe('You: cut the power to S1')
    expect(screen.text()).toContain('event 30 of 40')
  })

  it('lists what happened, goes to a sentence, and offers to shorten a long run', async () => {
    const story = [
      { event: 30, step: 31, text: text('story.fault.powerLoss', { node: 'S1' }) },
      { event: 40, text: 'Lost.', broken: 'unexplained' as const },
    ]
    view = { ...view, run: { ...view.run!, branches: [{ ...main, story }] } }
    api.answers.set('lab.shorten', () => undefined)
    const screen = await open()
    const lines = screen.findAll('aside ol button')
    expect(lines[0]!.text()).toMatch(/^Step 31\s*S1 loses power\.$/)
    expect(screen.get('aside .alarm').text()).toContain('Node S2 leads term 3')
    await lines[0]!.trigger('click')
    expect([screen.get('h2').text(), lines[0]!.attributes('aria-current')]).toEqual([
      'You: cut the power to S1',
      'step',
    ])
    await screen.get('.long button').trigger('click')
    expect(called('lab.shorten')).toEqual([{ branch: 'main' }])
    const search = {
      bug: undefined,
      runs: 0,
      events: 0,
      broken: 'leader-completeness',
      actions: 31,
      isDone: false,
    } as const
    useLabStore(api.pinia).receive({ ...view, search: { ...search, opened: 'shortest' } })
    await flushPromises()
    expect(screen.get('.long').text()).toBe('This run is long, and is being shortened.')
  })

  it('folds a long story to its reasons and its last faults, and unfolds it', async () => {
    const many = (name: string, isMinor: boolean) =>
      Array.from({ length: 20 }, (_, place) => ({ event: 30, text: `${name} ${place}`, isMinor }))
    const reason = { event: 25, text: 'Reason', isReason: true }
    const end = { event: 40, text: 'Lost.', broken: 'explained' as const }
    const story = [reason, ...many('Fault', false), ...many('Clock', true), end]
    view = { ...view, run: { ...view.run!, branches: [{ ...main, story }] } }
    const screen = await open()
    const lines = () => screen.findAll('aside .sentence').map((each) => each.text())
    expect(lines()).toEqual([reason, ...many('Fault', false).slice(-12), end].map((each) => each.text))
    await screen.get('aside .fold').trigger('click')
    expect(lines()).toEqual(story.map((each) => each.text))
  })

  it('shows the request that the heading names on the card of the client', async () => {
    const batch = { event: 27, atMs: 17, text: 'batch delete people/bob and people/cal', answer: undefined }
    view = { ...view, run: { ...view.run!, branches: [{ ...main, actions: [main.actions[0]!, batch] }] } }
    const screen = await open()
    useLabStore(api.pinia).goTo({ event: 27 })
    await flushPromises()
    expect(screen.get('h2').text()).toBe('You: change bob and another key together')
    expect(screen.get('.stage .you').text()).toMatch(/change bob and another key together\s*waiting/)
  })

  it('shows no other row on the stores beside a wrong answer', async () => {
    const withRows = replicas.map((each) => ({ ...each, row: { key: 'bob', value: 'v20' } }))
    api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas: withRows, messages: [] }))
    const recording = api.answers.get('lab.recording')?.(undefined as never) as object
    const scan = { client: 'client 1', kind: 'scan', key: 'a', askedAt: 26, endedAt: 28, outcome: 'done' }
    const requests = [{ ...scan, mark: 'wrong', wrongRow: { key: 'ada', value: 'v11' } }]
    api.answers.set('lab.recording', () => ({ ...recording, requests }))
    const screen = await open()
    const stageAt = async (event: number) => {
      useLabStore(api.pinia).goTo({ event })
      await flushPromises()
      return screen.get('.stage').text()
    }
    expect(await stageAt(27)).toContain('bob = v20')
    expect(await stageAt(28)).not.toContain('bob = v20')
  })

  it('opens a finding at its wrong answer, which only the final check has noticed', async () => {
    const why = 'S2 answers 0 for people/ada.'
    const violation = { ...main.violation!, check: 'linearizability' as const, isWriteLost: false }
    const story = [{ event: 28, text: 'Wrong.', broken: 'explained' as const, why }]
    view = { ...view, isFinding: true, run: { ...view.run!, branches: [{ ...main, violation, story }] } }
    const recording = api.answers.get('lab.recording')?.(undefined as never) as object
    const read = { client: 'the extra client', kind: 'get', key: 'ada', value: '0', askedAt: 26, endedAt: 28 }
    const requests = [{ ...read, outcome: 'done', mark: 'wrong', storeId: 20_002 }]
    api.answers.set('lab.recording', () => ({ ...recording, requests }))
    const screen = await open()
    expect(screen.get('[role=slider]').attributes('aria-valuenow')).toBe('28')
    expect([screen.get('h2').text(), screen.get('.subline').text()]).toEqual(['A client got a wrong answer', why])
    expect(screen.get('.stage .you').text()).toMatch(/read ada\s*wrong answer: 0/)
    useLabStore(api.pinia).goTo({ event: 25 })
    await flushPromises()
    expect(screen.get('.stage .you').text()).toMatch(/write ada = 1\s*answer: written/)
    expect(screen.get('.subline').text()).toMatch(/^This run has a planted bug: /)
  })

  it('informs the program when the user comes and goes', async () => {
    api.answers.set('lab.setShown', () => undefined)
    await api.router.push('/lab')
    const isShown = ref(true)
    mount(() => h(KeepAlive, [isShown.value ? h(LabScreen) : h('p')]), { global: { plugins: [api.plugin()] } })
    await flushPromises()
    isShown.value = false
    await flushPromises()
    expect(called('lab.setShown')).toEqual([{ isShown: true }, { isShown: false }])
  })

  it('leaves the address of another screen alone if the user has left right after a step', async () => {
    await api.router.push('/lab')
    const route = api.router.currentRoute.value
    mount(() => h(KeptScreen, { route }, () => h(LabScreen)), { global: { plugins: [api.plugin()] } })
    await flushPromises()
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    useLabStore(api.pinia).goTo({ event: 30 })
    await nextTick()
    await api.router.push('/data/7?view=locks')
    await vi.runAllTimersAsync()
    vi.useRealTimers()
    expect(api.router.currentRoute.value.fullPath).toBe('/data/7?view=locks')
  })

  it('does not offer to copy a run before one is open', async () => {
    api.answers.set('lab.get', () => new Promise(() => undefined))
    const copies = (await open()).findAll('button').filter((each) => each.text().startsWith('Copy'))
    expect(copies.map(({ element }) => element.matches(':disabled, [aria-disabled=true]'))).toEqual([true])
  })

  it('shows which entries are lost after a power cut', async () => {
    const entries = ['bob', 'ada'].map((key, at) => ({ index: at + 2, term: 2, kind: 'put' as const, key, value: 'x' }))
    const lost = replica(30, { role: 'leader', lastIndex: 3, savedIndex: 2, entries })
    api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas: [...replicas, lost], messages: [] }))
    const screen = await open('en', '/lab?run=run1&branch=main&event=30')
    const [card] = screen.findAll('article').filter((each) => each.text().includes('No power'))
    expect(card?.text()).toContain('ada was not on its disk')
    expect(card?.findAll('.entry').map((entry) => entry.text())).toEqual(['bob = x', ''])
  })

  it('marks the entry that the headline names, and says that it is committed although it is not saved', async () => {
    const entries = [3, 4].map((index) => ({ index, term: 2, kind: 'put' as const, key: `k${index}`, value: 'x' }))
    const states = [2, 3].map((committedIndex) =>
      replica(20 + committedIndex, { role: 'leader', lastIndex: 4, savedIndex: 2, committedIndex, entries }),
    )
    api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas: states, messages: [] }))
    const screen = await open('en', '/lab?run=run1&branch=main&event=23')
    expect(screen.get('h2').text()).toBe('S1 committed entry 3')
    expect(screen.findAll('[data-marked], [data-state=committed]').map((each) => each.text())).toEqual(['k3 = x', '3'])
  })

  it('marks the snapshot that the headline names', async () => {
    const entries = [3, 4].map((index) => ({ index, term: 2, kind: 'put' as const, key: `k${index}`, value: 'x' }))
    const leader = replica(20, { role: 'leader', lastIndex: 4, entries })
    const event = { kind: 'snapshot-installed', index: 3 } as const
    const follower = replica(23, { storeId: 20_002, firstIndex: 4, lastIndex: 4, entries: entries.slice(1), event })
    api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas: [leader, follower], messages: [] }))
    const screen = await open('en', '/lab?run=run1&branch=main&event=23')
    expect(screen.get('h2').text()).toBe('S2 got a snapshot up to entry 3')
    expect(screen.findAll('[data-marked]').map((each) => each.classes('snapshot'))).toEqual([true])
  })

  it('says which confirmed entry is only in memory, and what an envelope really carries', async () => {
    const entries = [{ index: 3, term: 2, kind: 'put' as const, key: 'ada', value: 'x' }]
    const early = replica(20, { role: 'leader', lastIndex: 3, claimedIndex: 3, entries })
    const sent = { kind: 'entries', from: 20_002, index: 3, term: 3, isRefusal: false, sentAt: 20, arrivedAt: 25 }
    const messages = [
      { ...sent, to: 20_003, entry: { index: 3, term: 3, kind: 'term-start' } },
      { ...sent, to: 20_001, entry: entries[0], lastIndex: 5 },
    ]
    api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas: [...replicas, early], messages }))
    const screen = await open('en', '/lab?run=run1&branch=main&event=20')
    expect(screen.text()).toContain('Entry 3 is only in memory')
    expect(screen.findAll('.stage .message').map((each) => each.text())).toEqual(['entries 3–5', '3: empty entry'])
    useLabStore(api.pinia).goTo({ event: 30 })
    await flushPromises()
    // The entry is lost with the power of S1.
    expect(screen.text()).not.toContain('behind')
  })

  it('marks a slow or hanging disk on its card, and offers to repair it', async () => {
    const screen = await open('en', '/lab?run=run1&branch=main&event=20')
    expect(screen.find('.slow-disk').exists()).toBe(false)
    useLabStore(api.pinia).goTo({ event: 30 })
    await flushPromises()
    expect(screen.findAll('.slow-disk').map((each) => each.text())).toEqual(['Disk hangs', 'Slow disk: +500 ms'])
    expect(screen.getComponent(LiveDiagram).props('stores')[1]?.card.actions.at(-1)?.label).toBe('Repair the disk')
    expect(screen.getComponent(LiveDiagram).props('stores')[2]?.card.actions.at(-1)?.label).toBe('Repair the disk')
  })

  it('answers a try at a challenge, and starts again before it', async () => {
    const answer = { event: 36, value: 'London', isRefused: false, storeId: 20_001 }
    const run = { ...main, violation: undefined, actions: [{ event: 35, atMs: 25, text: 'get people/ada', answer }] }
    const kill = { event: 15, atMs: 5, text: 'kill store-3', answer: undefined }
    const tried = { ...run, name: 'try', parent: 'main', fromEvent: 15, actions: [kill, ...run.actions] }
    view = { ...view, exampleId: '3-figure-8', run: { ...view.run!, branches: [run, tried] } }
    const card = (await open('en', '/lab?run=run1&branch=try&event=30')).get('.challenge')
    expect(card.get('[role=status]').text()).toMatch(/reads “London”, not “Paris”.*1 used, 1 allowed/)
    await card.get('button').trigger('click')
    expect(useLabStore(api.pinia).position).toEqual({ branch: 'main', event: 15 })
    expect(card.find('[role=status], button').exists()).toBe(false)
  })

  it('opens a challenge at its write, and offers the hint again after it was solved', async () => {
    const answer = { event: 36, value: 'Paris', isRefused: false, storeId: 20_001 }
    const put = { event: 15, atMs: 5, text: 'put people/ada Paris', answer }
    const get = { event: 35, atMs: 25, text: 'get people/ada', answer }
    const run = { ...main, violation: undefined, actions: [put, get] }
    const actions = [put, { ...put, text: 'reconnect' }, get]
    const tried = { ...run, name: 'try', parent: 'main', fromEvent: 15, actions }
    view = { ...view, exampleId: '3-figure-8', run: { ...view.run!, branches: [run, tried] } }
    const card = (await open('en', '/lab')).get('.challenge')
    const lab = useLabStore(api.pinia)
    expect(lab.position).toEqual({ branch: 'main', event: 15 })
    lab.goTo({ branch: 'try', event: 30 })
    await flushPromises()
    expect(card.text()).toContain('Solved')
    await card.get('button').trigger('click')
    expect(card.text()).not.toContain('Solved')
    expect(card.text()).toContain('Hint')
  })

  it('knows which store a power cut of "the leader" has hit', async () => {
    const [put, cut] = main.actions
    const actions = [put!, { ...cut!, text: 'power-loss leader of people/ada keeps none' }]
    view = { ...view, run: { ...view.run!, branches: [{ ...main, actions }] } }
    const screen = await open('en', '/lab?run=run1&branch=main&event=30')
    expect(screen.findAll('article').filter((each) => each.text().includes('No power'))).toHaveLength(1)
  })

  it('forgets the votes for a leader that was killed later', async () => {
    const asks = { kind: 'votes-requested', term: 2, isPreVote: false } as const
    const grants = { kind: 'vote-granted', term: 2, candidate: 20_001, isPreVote: false } as const
    const vote = [
      replica(11, { role: 'candidate', event: asks }),
      replica(12, { storeId: 20_002, event: grants }),
      replica(13, { role: 'leader', event: { kind: 'elected', term: 2 } as RecordedReplica['event'] }),
    ]
    api.answers.set('lab.region', () =>
      JSON.stringify({ regionId: 1001, replicas: [...replicas.slice(0, 3), ...vote], messages: [] }),
    )
    const cardsAt = async (event: number) => {
      const screen = await open('en', `/lab?run=run1&branch=main&event=${event}`)
      return screen.findAll('article').map((each) => each.text())
    }
    expect((await cardsAt(12)).join()).toContain('Votes for S1')
    expect((await cardsAt(30)).join()).not.toContain('Votes for S1')
  })

  it('does not quote the network error of a request with an unknown outcome', async () => {
    const error = {
      name: 'SandboxError',
      code: 'CLIENT_OUTCOME_UNKNOWN',
      message: 'No answer from 127.0.0.1',
      details: {},
    }
    const put = { event: 20, atMs: 10, text: 'put people/ada 5', answer: undefined, failure: { event: 21, error } }
    view = { ...view, run: { ...view.run!, branches: [{ ...main, actions: [put as LabBranch['actions'][number]] }] } }
    const screen = await open('en', '/lab?run=run1&branch=main&event=40')
    // An arrow to the next leader would look like a second attempt.
    expect(screen.getComponent(LiveDiagram).props('request')?.calls).toEqual([])
    const text = screen.text()
    expect(text).toContain('got no answer')
    expect(text).not.toContain('127.0.0.1')
  })

  it('says why a request has no answer', async () => {
    const error = {
      name: 'SandboxError' as const,
      code: 'CLIENT_NOT_FOUND' as const,
      message: 'There is no table peple.',
      details: {},
    }
    const put = { event: 20, atMs: 10, text: 'put peple/ada 5', answer: undefined, failure: { event: 21, error } }
    view = { ...view, run: { ...view.run!, branches: [{ ...main, actions: [put] }] } }
    expect((await open('en', '/lab?run=run1&branch=main&event=30')).text()).toContain(
      'no answer: There is no table peple.',
    )
  })

  it('compares two branches until one of them is gone', async () => {
    const other: LabBranch = { ...main, name: 'kill store-3', parent: 'main', fromEvent: 15 }
    view = { ...view, run: { ...view.run!, branches: [main, other] } }
    const screen = await open()
    const lab = useLabStore(api.pinia)
    await lab.compare(other.name)
    await flushPromises()
    // Equal stores need one line.
    const titles = screen.findAll('.compare .title').map((each) => each.text())
    expect(new Set(titles)).toEqual(new Set(['Both']))
    expect(screen.get('h2').text()).toBe('Both branches are equal so far')
    await lab.compare(other.name)
    lab.receive({ ...view, run: { ...view.run!, branches: [main] } })
    expect(lab.comparedBranch).toBeUndefined()
  })

  it('shows the lines of a store that differ, and leads to each difference', async () => {
    const kill = { event: 16, atMs: 6, text: 'kill store-3', answer: undefined }
    const other: LabBranch = { ...main, name: 'kill store-3', parent: 'main', fromEvent: 15, actions: [kill] }
    view = { ...view, run: { ...view.run!, branches: [main, other] } }
    const screen = await open('en', '/lab?run=run1&branch=main&event=30')
    const lost = replica(30, { role: 'leader', lastIndex: 9, entries: [] })
    api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas: [...replicas, lost], messages: [] }))
    await useLabStore(api.pinia).compare(other.name)
    await flushPromises()
    expect(screen.findAll('.compare .title').map((each) => each.text())).toContain('kill S3')
    const difference = screen.findAll('ol .difference').map((each) => each.text())
    expect(difference.join()).toContain('Only in “kill S3”: You: kill S3')
    await screen.get('.lab').trigger('keydown', { key: 'Escape' })
    expect(screen.find('.compare').exists()).toBe(false)
  })

  it('says that the compared branch ended before the cursor', async () => {
    view = { ...view, run: { ...view.run!, branches: [main, { ...main, name: 'kill store-3', parent: 'main' }] } }
    const screen = await open()
    const recording = api.answers.get('lab.recording')?.(undefined as never) as object
    api.answers.set('lab.recording', () => ({ ...recording, timesMs: Float64Array.from([0, 1, 2]) }))
    await useLabStore(api.pinia).compare('kill store-3')
    await flushPromises()
    expect(screen.get('header p').text()).toContain('Comparing “Main” with “kill S3 (ended)”')
  })

  it('removes messages of one event from the stage once they have arrived', async () => {
    const sent = (sentAt: number, arrivedAt: number, kind = 'entries') => ({
      kind,
      from: 20_001,
      to: 20_002,
      index: 2,
      term: 2,
      isRefusal: false,
      sentAt,
      arrivedAt,
    })
    const messages = [sent(18, 25, 'ask'), sent(20, 25), sent(20, 30), sent(25, 30)]
    api.answers.set('lab.region', () => JSON.stringify({ regionId: 1001, replicas, messages }))
    const screen = await open('en', '/lab?run=run1&branch=main&event=20')
    expect(screen.findAll('.stage .message')).toHaveLength(3)
    // An action would change the first of the two.
    expect(screen.findAll('.stage .message button')).toHaveLength(2)
    useLabStore(api.pinia).goTo({ event: 25 })
    await flushPromises()
    expect(screen.findAll('.stage .message')).toHaveLength(2)
  })

  it('says that repairing one link repairs all', async () => {
    const recording = api.answers.get('lab.recording')?.(undefined as never) as { clusters: readonly object[] }
    const clusters = recording.clusters.map((each) => ({ ...each, cutLinks: [{ from: 20_001, to: 20_002 }] }))
    api.answers.set('lab.recording', () => ({ ...recording, clusters }))
    const screen = await open()
    const [link] = screen.getComponent(LiveDiagram).props('links')
    expect(link?.actions.map(({ label }) => label)).toEqual([
      'Slow down by 250 ms',
      'Slow down by 2,000 ms: votes arrive too late',
      'Repair all links',
    ])
  })

  it('goes to the events before and after with the arrow keys', async () => {
    const screen = await open()
    const press = (key: string, shiftKey = false) => screen.get('[role=slider]').trigger('keydown', { key, shiftKey })
    const event = () => screen.get('[role=slider]').attributes('aria-valuenow')
    await press('ArrowLeft')
    expect(event()).toBe('30')
    await press('ArrowLeft', true)
    expect(event()).toBe('29')
    await press('ArrowRight')
    expect(event()).toBe('30')
    await press('Home')
    expect(event()).toBe('10')
    expect(screen.get('h2').text()).toBe('The cluster has started')
  })

  it('follows the arrow keys after a click on a button, too', async () => {
    const screen = await open()
    const back = screen.get('[aria-label=Back]')
    await back.trigger('click')
    await back.trigger('keydown', { key: 'ArrowLeft' })
    expect(screen.get('[role=slider]').attributes('aria-valuenow')).toBe('25')
  })

  it.each([
    ['Kill a store', 'Kill S2', 'kill store-2'],
    ['Split the network', 'Isolate S3', 'disconnect store-3'],
    ['Slow a disk', 'Slow the disk of S2 by 500 ms', 'disk store-2 slow 500'],
    ['Slow a disk', 'Make the disk of S3 fast again', 'disk store-3 sound'],
    ['Leave out', 'cut the power to S1', 'without power-loss store-1 keeps none'],
    ['Actions for S3', 'Cut the power', 'power-loss store-3 keeps none'],
  ])('changes the past at the cursor with "%s" and "%s"', async (menu, item, action) => {
    const screen = await open('en', '/lab?run=run1&branch=main&event=30')
    menuOf(screen, menu)
      .find(({ label }) => label === item)
      ?.run()
    await flushPromises()
    expect(called('lab.act')).toEqual([{ position: { branch: 'main', event: 30 }, actions: [action] }])
  })

  it('repairs only what is broken at the cursor', async () => {
    const screen = await open('en', '/lab?run=run1&branch=main&event=20')
    expect(screen.get('.repair').attributes()).toHaveProperty('disabled')
    useLabStore(api.pinia).goTo({ event: 30 })
    await flushPromises()
    await screen.get('.repair').trigger('click')
    expect(called('lab.act')).toMatchObject([
      { actions: ['disk store-3 sound', 'disk store-2 sound', 'start store-1'] },
    ])
  })

  it('keeps the cursor if the answer to an action arrives before the event about its branch', async () => {
    const longer: LabBranch = { ...main, name: 'reconnect', parent: 'main', fromEvent: 15, lastEvent: 60 }
    view = { ...view, run: { ...view.run!, branches: [main, longer] } }
    await open('en', '/lab?run=run1&branch=reconnect&event=50')
    const lab = useLabStore(api.pinia)
    await lab.act(['kill store-2'])
    await flushPromises()
    const added: LabBranch = { ...longer, name: 'kill store-2', parent: 'reconnect', fromEvent: 50, state: 'running' }
    lab.receive({ ...view, run: { ...view.run!, branches: [main, longer, added] } })
    await flushPromises()
    expect(lab.position).toEqual({ branch: 'kill store-2', event: 50 })
  })

  it('does not show a branch as its parent while it is being simulated', async () => {
    const screen = await open()
    const added: LabBranch = { ...main, name: 'kill store-2', parent: 'main', state: 'running', violation: undefined }
    useLabStore(api.pinia).receive({ ...view, run: { ...view.run!, branches: [main, added] } })
    useLabStore(api.pinia).goTo({ branch: added.name, event: 30 })
    await flushPromises()
    expect(screen.get('h2').text()).toBe('Simulating the run … 40 events so far')
    expect(screen.get('.stage').attributes()).toHaveProperty('inert')
    expect(screen.text()).not.toContain('No broken rule')
  })

  it('offers to leave an action out, except at the first event', async () => {
    const actions = [10, 20].map((event) => ({ event, atMs: event, text: 'kill store-2', answer: undefined }))
    view = { ...view, run: { ...view.run!, branches: [{ ...main, actions }] } }
    const screen = await open()
    const isOffered = async (event: number) => {
      useLabStore(api.pinia).goTo({ event })
      await flushPromises()
      return menuOf(screen, 'Leave out').length > 0
    }
    expect([await isOffered(10), await isOffered(20)]).toEqual([false, true])
  })

  it('says what to do while there is no action to leave out', async () => {
    const screen = await open()
    useLabStore(api.pinia).goTo({ event: main.firstEvent })
    await flushPromises()
    expect(screen.get('button[aria-label="Leave out"]:disabled').attributes('title')).toContain('click an action')
  })

  it('opens at the event in the address', async () => {
    const screen = await open('en', '/lab?run=run1&branch=main&event=30')
    expect(screen.get('[role=slider]').attributes('aria-valuenow')).toBe('30')
  })

  it('does not take the event of an address without a run for one of the open run', async () => {
    const screen = await open('en', '/lab?event=30')
    expect(screen.get('[role=slider]').attributes('aria-valuenow')).toBe('40')
    expect(screen.get('[role=status]').text()).toContain('The link does not contain the run')
  })

  it('opens the run of a link, and goes to its event once that is recorded', async () => {
    const other: LabBranch = { ...main, name: 'kill store-3', parent: 'main', fromEvent: 15 }
    const next: LabView = { ...view, runId: 2 }
    const running: LabBranch = { ...other, state: 'running', lastEvent: 16 }
    const receive = (...branches: readonly LabBranch[]) => {
      view = { ...next, run: { ...view.run!, branches } }
      useLabStore(api.pinia).receive(view)
    }
    api.answers.set('lab.open', () => {
      receive({ ...main, state: 'running', lastEvent: 5 }, running)
      return { runId: 2, position: { branch: other.name, event: 30 } }
    })
    const screen = await open()
    const link = '/lab?run=abc&branch=kill+store-3&event=30'
    await api.router.push(link)
    await flushPromises()
    expect(called('lab.open')).toEqual([{ text: `#${link}` }])
    expect(api.router.currentRoute.value.query).toEqual({ run: 'run2', branch: other.name, event: '30' })
    receive(main, running)
    await flushPromises()
    receive(main, other)
    await flushPromises()
    expect(screen.get('[role=slider]').attributes('aria-valuenow')).toBe('30')
    expect(useLabStore(api.pinia).position).toEqual({ branch: 'kill store-3', event: 30 })
  })

  it('keeps the run and the moment of the cursor in the address, without opening it again', async () => {
    await open()
    const query = () => api.router.currentRoute.value.query
    useLabStore(api.pinia).goTo({ event: 39 })
    await expect.poll(query).toMatchObject({ run: 'run1', event: '39', see: 'violation.writes' })
    view = { ...view, runId: 2 }
    useLabStore(api.pinia).receive(view)
    await expect.poll(query).toMatchObject({ run: 'run2', event: '40' })
    expect(called('lab.open')).toEqual([])
  })

  it('offers a file if the run is too long for an address', async () => {
    api.answers.set('lab.address', () => '/lab?long=0123456789abcdef&event=40')
    expect((await open()).get('[role=status]').text()).toMatch(/too long for an address.*Save run as file/)
  })

  it('goes to what a link has shown, although another version has counted its events', async () => {
    const screen = await open()
    const lab = useLabStore(api.pinia)
    for (const event of [10, 20, 22, 25, 30, 39, 40]) {
      lab.goTo({ event })
      await flushPromises()
      const position = { ...lab.linkPosition, event: event === 10 ? event : event - 7 }
      lab.goTo({ event: 15 })
      api.answers.set('lab.open', () => ({ runId: 1, position }))
      await lab.openText('a link')
      await flushPromises()
      expect([lab.position.event, screen.find('[role=status]').exists()]).toEqual([event, false])
    }
  })

  it.each([
    ['violation.leaders', '“Each term has at most one leader”. In this version, no check of that rule fails'],
    ['vote-refused.20003_2', '“S3 does not vote”'],
    ['of-a-later-version', 'may now point to a different event'],
  ])('says at the top that %s no longer happens, and keeps it in the address', async (what, said) => {
    const position = { branch: 'main', event: 30, sight: { what, atMs: 20, after: 0 } }
    api.answers.set('lab.open', () => ({ runId: 1, position }))
    const screen = await open('en', '/lab?run=abc')
    expect(screen.get('[role=status]').text()).toContain(said)
    expect(api.router.currentRoute.value.query).toMatchObject({ event: '30', see: what })
  })

  it.each([
    ['en', 'recorded by another version'],
    ['zh-CN', '由其他版本记录'],
  ] as const)(
    'warns at the top in %s that a run differs from its recording, until the user closes the warning',
    async (language, said) => {
      view = { ...view, run: { ...view.run!, branches: [{ ...main, isDifferent: true }] } }
      const screen = await open(language)
      expect(screen.get('[role=status]').text()).toContain(said)
      await screen.get('[role=status] button').trigger('click')
      expect(screen.find('[role=status]').exists()).toBe(false)
    },
  )

  it('says why a link cannot be opened, and keeps the open run or begins with an example', async () => {
    const error = { code: 'LINK_INVALID', message: 'The link is damaged.', details: {} } as const
    api.answers.set('lab.open', () => Promise.reject(apiError(error)))
    api.answers.set('lab.openExample', () => undefined)
    const screen = await open('en', '/lab?run=abc')
    expect(screen.get('[role=status]').text()).toContain('This is not the run from your link. The link is damaged.')
    expect(screen.get('h2').text()).toBe('A confirmed write is lost')
    expect(called('lab.openExample')).toEqual([])
    view = { ...view, runId: 0, run: undefined }
    await api.router.push('/lab?run=other')
    await flushPromises()
    expect(called('lab.openExample')).toEqual([{ exampleId: 'power-cut' }])
  })

  it('opens at the nearest event if the address has none of the run', async () => {
    const at = async (event: string) => {
      const screen = await open('en', `/lab?run=run1&branch=main&event=${event}`)
      return screen.get('[role=slider]').attributes('aria-valuenow')
    }
    expect([await at('20000'), await at('3'), await at('0')]).toEqual(['40', '10', '10'])
  })

  it('explains in the language of the user why the text of a run is not valid', async () => {
    const error = { code: 'RUN_FILE_INVALID', message: 'Line 2 of the run is invalid.', details: {} } as const
    api.answers.set('lab.open', () => Promise.reject(apiError(error)))
    mount(OpenRunDialog, { props: { open: true }, global: { plugins: [api.plugin('zh-CN')] } })
    await flushPromises()
    const dialog = new DOMWrapper(document.body).get('[role=dialog]')
    await dialog.get('textarea').setValue('dingo-lab 1')
    await dialog.findAll('footer button').at(-1)?.trigger('click')
    await flushPromises()
    expect(dialog.get('[role=alert]').text()).toContain('运行文件无效')
  })

  it('opens the first example in an empty Lab', async () => {
    const opened = view
    view = { ...view, runId: 0, run: undefined }
    api.answers.set('lab.openExample', () => {
      view = opened
      useLabStore(api.pinia).receive(opened)
    })
    const screen = await open('en', '/lab?branch=main&event=20')
    expect(called('lab.openExample')).toEqual([{ exampleId: 'power-cut' }])
    expect(screen.get('[role=slider]').attributes('aria-valuenow')).toBe('40')
    expect(screen.get('[role=status]').text()).toContain('The link does not contain the run')
  })

  it('opens the first example if the last run cannot be opened, and says why', async () => {
    view = { ...view, runId: 0, run: undefined, previous: title }
    const words = 'This version has no action "vanish".'
    api.answers.set('lab.openPrevious', () => {
      throw apiError({ code: 'RUN_FILE_INVALID', message: words, details: {} })
    })
    api.answers.set('lab.openExample', () => undefined)
    await open()
    expect(called('lab.openExample')).toEqual([{ exampleId: 'power-cut' }])
    expect(notice.value).toMatchObject({ error: { message: words } })
  })

  it('shows what a lesson is about, instead of its tools', async () => {
    const text = { en: 'Look here.', zh: '看这里。' }
    const position = { branch: 'main', event: 20 }
    api.answers.set('lessons.list', () => [])
    const progress: LessonProgress = {
      step: 1,
      lessonId: 'x',
      number: 13,
      title: text,
      lab: '1-power-cut',
      picture: 'lab',
      part: 'see',
      say: text,
      position,
      question: undefined,
      action: undefined,
      regionId: undefined,
      search: undefined,
      message: undefined,
      traceId: undefined,
      state: 'waiting',
      error: undefined,
    }
    const screen = await open()
    useLessonStore(api.pinia).receive(progress)
    await flushPromises()
    const event = () => screen.get('[role=slider]').attributes('aria-valuenow')
    expect(event()).toBe('20')
    expect(screen.text()).toContain('Look here.')
    // These would give the answer away.
    expect(screen.text()).not.toContain(title.en)
    expect([screen.find('.time-bar.hidden').exists(), screen.find('.time-tools').exists()]).toEqual([true, false])
    expect(screen.find('[role=tab]').exists()).toBe(false)
    useLessonStore(api.pinia).receive({ ...progress, position: { branch: 'main', event: 30 } })
    await flushPromises()
    expect(event()).toBe('30')
  })

  it('asks before it simulates more events of a long run', async () => {
    view = { ...view, run: { ...view.run!, pausedAfter: 2_000_000 } }
    api.answers.set('lab.resume', () => undefined)
    const question = (await open()).get('[role=status]')
    expect([question.text(), called('lab.resume')]).toEqual([expect.stringContaining('2,000,000 events'), []])
    await question.get('button').trigger('click')
    expect(called('lab.resume')).toHaveLength(1)
  })

  it('repeats a search that has failed', async () => {
    const screen = await open()
    const lab = useLabStore(api.pinia)
    await lab.search('double-writes')
    lab.receive({ ...view, error: { code: 'INTERNAL', message: 'The thread ended.', details: {} } })
    await flushPromises()
    const retry = screen.findAll('.error button').find((each) => each.text() === 'Try again')
    await retry?.trigger('click')
    expect(called('lab.search')).toEqual([{ bug: 'double-writes' }, { bug: 'double-writes' }])
  })

  it('says that the shortening continues, and offers a simpler run', async () => {
    api.answers.set('lab.openFinding', () => undefined)
    const search = {
      bug: undefined,
      runs: 1,
      events: 9,
      broken: 'leader-completeness',
      actions: 7,
      isDone: false,
    } as const
    view = { ...view, search: { ...search, opened: 'earlier' } }
    const note = (await open()).get('[role=status]')
    expect(note.text()).toContain('Shortened to 7 actions so far')
    expect(note.text()).toContain('1 run tried')
    expect(note.findAll('button').map((button) => button.text())).toEqual(['Open the shorter run', 'Stop'])
    await note.get('button').trigger('click')
    expect(called('lab.openFinding')).toHaveLength(1)
  })

  it('hides the earlier run during a search, and offers a finding before it is shortened', async () => {
    const found = { runs: 1, events: 9, broken: 'leader-completeness', actions: undefined, isDone: false } as const
    view = { ...view, isRunBeforeSearch: true, search: { ...found, bug: 'double-writes' } }
    const screen = await open()
    expect(screen.find('.stage').exists()).toBe(false)
    expect(screen.text()).toContain('stores apply each write twice')
    expect(screen.findAll('[role=status] button').map((button) => button.text())).toEqual(['Open it now', 'Stop'])
    useLabStore(api.pinia).receive({ ...view, search: undefined })
    await flushPromises()
    expect(screen.find('.stage').exists()).toBe(true)
  })

  it('shows the progress of a search above the open run', async () => {
    const search = { bug: undefined, runs: 12, events: 120_000, broken: undefined, actions: undefined, isDone: false }
    view = { ...view, search }
    const screen = await open('zh-CN')
    expect(screen.get('[role=status]').text()).toContain('已完成 12 次运行')
    expect(screen.text()).toContain('写入之后断电')
  })
})
