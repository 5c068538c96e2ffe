import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { foldStory } from '#renderer/screens/lab/tabs/fold-story'
import StoryTab from '#renderer/screens/lab/tabs/StoryTab.vue'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { LabBranch } from '#tools/lab/lab-view'

const branch: LabBranch = {
  name: 'main',
  parent: undefined,
  fromEvent: 0,
  state: 'done',
  firstEvent: 1,
  lastEvent: 40,
  lastMs: 9,
  actions: [],
  violation: undefined,
  cause: undefined,
}

it('says that all rules held only after the final check, and offers that check', async () => {
  const api = new FakeApi()
  api.answers.set('lab.act', () => 'finish')
  const props = { branch, event: 1, until: Infinity }
  const tab = mount(StoryTab, { props, global: { plugins: [api.plugin('en')] } })
  expect(tab.text()).toContain('No broken rule was found. But only the final check')
  await tab.get('button').trigger('click')
  expect(api.calls).toMatchObject([{ procedure: 'lab.act', input: { position: { event: 40 }, actions: ['finish'] } }])

  await tab.setProps({ branch: { ...branch, actions: [{ event: 30, atMs: 8, text: 'finish', answer: undefined }] } })
  expect(tab.text()).toContain('All rules held in this run.')
  expect(tab.findAll('button')).toEqual([])
})

it('lists every write of a short run, and shows an answer only once it has arrived', async () => {
  const story = Array.from({ length: 20 }, (_, place) => ({
    event: 10 * place,
    step: place + 1,
    isMinor: true,
    text: 'Write. Confirmed.',
    pending: { text: 'Write.', until: 10 * place + 5 },
  }))
  const props = { branch: { ...branch, story }, event: 14, until: 14 }
  const tab = mount(StoryTab, { props, global: { plugins: [new FakeApi().plugin('en')] } })
  const lines = () => tab.findAll('.sentence').map((each) => each.text())
  expect(lines()).toEqual(['Write. Confirmed.', 'Write.'])
  await tab.setProps({ until: 15 })
  expect(lines()).toEqual(['Write. Confirmed.', 'Write. Confirmed.'])
})

it('keeps the kill before a restart when it folds a story', () => {
  const story = Array.from({ length: 30 }, (_, place) => ({ event: place, step: place + 1, text: 'A fault.' }))
  const folded = foldStory([...story, { event: 30, step: 31, text: 'S1 starts again.', faultStep: 2 }])
  expect([folded.length, folded[0]?.step]).toEqual([14, 2])
})
