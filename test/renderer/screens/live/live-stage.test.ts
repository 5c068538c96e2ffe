import { flushPromises, mount } from '@vue/test-utils'
import { expect, it, vi } from 'vitest'
import type { DiagramMessageView, DiagramStore } from '#renderer/parts/diagram/diagram-view'
import LiveDiagram from '#renderer/parts/diagram/LiveDiagram.vue'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'

const store = (ordinal: number): DiagramStore => ({
  storeId: 20_000 + ordinal,
  card: {
    storeId: 20_000 + ordinal,
    name: `S${ordinal}`,
    ordinal,
    replica: undefined,
    hasRaft: true,
    state: 'running',
    line: { text: '' },
    votes: undefined,
    actions: [],
  },
})

const cut = vi.fn()
function mountStage(messages: readonly DiagramMessageView[] = []) {
  cut.mockClear()
  const actions = [{ id: 'cut', label: 'Cut', run: cut }]
  const link = { from: 20_001, to: 20_002, state: 'idle' as const, label: 'S1 to S2', actions }
  return mount(LiveDiagram, {
    props: {
      stores: [store(1), store(2)],
      replicas: [],
      links: [link],
      messages,
      request: undefined,
      ownIndex: undefined,
      isSplitting: false,
    },
    global: { plugins: [new FakeApi().plugin()] },
    attachTo: document.body,
  })
}

it('is one stop of the Tab key, in which arrow keys move between links and stores', async () => {
  const stage = mountStage()
  await flushPromises()
  const all = stage.findAll<HTMLElement>('.room a, .room button, .link-hit').map(({ element }) => element)
  expect(all.map((each) => each.getAttribute('tabindex'))).toEqual(['0', '-1', '-1'])
  all[0]?.focus()
  for (const at of [1, 2, 2]) {
    document.activeElement?.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowDown', bubbles: true }))
    expect(document.activeElement).toBe(all[at])
  }
  expect(all[2]?.getAttribute('tabindex')).toBe('0')
  expect(document.querySelector('[role=menu]')).toBeNull()
  stage.unmount()
})

it.each(['click', 'keydown.enter'])('opens the menu of a link by %s', async (event) => {
  const stage = mountStage()
  await stage.get('.link-hit').trigger(event)
  const item = await vi.waitFor(
    () => {
      const found = document.querySelector<HTMLElement>('[role=menuitem]')
      if (found === null) throw new Error('The menu is not open.')
      return found
    },
    { timeout: 30_000 },
  )
  expect(item.textContent).toContain('Cut')
  item.click()
  expect(cut).toHaveBeenCalledOnce()
  stage.unmount()
})

it.each(['killed', 'starting'] as const)(
  'does not crown a store that is %s, but says which term it led',
  async (state) => {
    const stage = mountStage()
    const first = store(1)
    const second = store(2)
    const replica = { role: 'leader', term: 3, entries: [], votes: [] } as unknown as ReplicaMoment
    await stage.setProps({ stores: [{ ...first, card: { ...first.card, state, replica } }, second] })
    expect(stage.find('.crown').exists()).toBe(false)
    expect(stage.get('article').text()).toContain('led term 3')
    stage.unmount()
  },
)

it('draws no two texts of messages at one place, and keeps a text that has no room as the tooltip', () => {
  const ask = { from: 20_001, to: 20_002, share: 0.2, text: 'Vote for me?', mark: 'request', isKept: false } as const
  const stage = mountStage(['a', 'b', 'c', 'd', 'e', 'f'].map((id) => ({ ...ask, id, actions: [] })))
  const messages = stage.findAll('.message')
  const withText = messages.filter((each) => each.text() !== '').map((each) => each.attributes('style'))

  expect(withText).not.toEqual([])
  expect(new Set(withText).size).toBe(withText.length)
  expect(messages.map((each) => each.attributes('title') ?? each.text())).toEqual(Array(6).fill(ask.text))
  stage.unmount()
})

it('links the badge of each card to its store', () => {
  const stage = mountStage()
  expect(stage.findAll('article a').map((link) => link.attributes('href'))).toEqual([
    '/stores?store=20001',
    '/stores?store=20002',
  ])
  stage.unmount()
})
