import { flushPromises, mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import type { LabView } from '#app/session/lab/lab-state'
import BranchList from '#renderer/screens/lab/tabs/BranchList.vue'
import type { Language } from '#renderer/services/i18n/i18n'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { LabBranch } from '#tools/lab/lab-view'
import { actionForms } from '#tools/simulation/cluster/actions'

const branch = (name: string, parent?: string): LabBranch => ({
  name,
  parent,
  fromEvent: 0,
  state: 'running',
  firstEvent: 1,
  lastEvent: 40,
  lastMs: 9,
  actions: [],
  violation: undefined,
  cause: undefined,
})

async function open(branches: readonly LabBranch[], language: Language = 'en') {
  const api = new FakeApi()
  const props = { shown: 'main', compared: undefined, differences: [], atMs: 0 }
  const tab = mount(BranchList, { props, global: { plugins: [api.plugin(language)] } })
  useLabStore(api.pinia).receive({
    runId: 1,
    exampleId: undefined,
    title: undefined,
    previous: undefined,
    isFinding: false,
    search: undefined,
    error: undefined,
    run: { bug: undefined, branches },
  } satisfies LabView)
  await flushPromises()
  return { api, tab }
}

it('names branches that begin with the same action differently', async () => {
  const message = 'message store-1 to store-2 of 1001 lost'
  const names = ['main', 'kill store-1', 'kill store-1 (2)', message, `${message} (2)`, 'slow-apply store-1 0 (3)']
  const labels = async (language: Language) => {
    const { tab } = await open(
      names.map((name) => branch(name)),
      language,
    )
    return tab.findAll('strong').map((each) => each.text())
  }
  expect(await labels('en')).toEqual([
    ...['Main', 'kill S1', 'kill S1 (2)', 'drop a message from S1', 'drop a message from S1 (2)'],
    'make S1 apply entries at once again (3)',
  ])
  expect((await labels('zh-CN')).slice(1, 3)).toEqual(['终止 S1', '终止 S1（2）'])
})

it('names all vectors of a write', async () => {
  const names = ['put-vector v/3 at 7', 'put-vector v/3 at 7 5', 'delete-vector v/3 1', 'delete-vector v/3 2']
  const { tab } = await open(names.map((name) => branch(name)))
  expect(tab.findAll('strong').map((each) => each.text())).toEqual([
    ...['write the vector 3', 'write vectors 3–7', 'delete the vector 3', 'delete vectors 3–4'],
  ])
})

it('names the filter of a search', async () => {
  const { tab } = await open([branch('search v for 3 odd near 7')])
  expect(tab.get('strong').text()).toBe('search v for odd vectors near [7]')
})

it('names all actions of runs in the language of the user', async () => {
  const names = actionForms.map((form) => form.replace('FATE', 'lost').replace('ARGUMENTS', '[]'))
  const { tab } = await open(
    names.map((name) => branch(name)),
    'zh-CN',
  )
  const labels = tab.findAll('strong').map((each) => each.text())
  expect(labels).toHaveLength(actionForms.length)
  expect(labels.filter((label) => !/\p{Script=Han}/u.test(label))).toEqual([])
})

it('asks before it removes a branch with others that start in it', async () => {
  const { api, tab } = await open([branch('main'), branch('a', 'main'), branch('b', 'a'), branch('c', 'b')])
  api.answers.set('lab.removeBranch', () => undefined)
  const removed = () => api.calls.filter(({ procedure }) => procedure === 'lab.removeBranch').map(({ input }) => input)
  const [first, , last] = tab.findAll('[aria-label="Remove branch"]')
  await last?.trigger('click')
  await first?.trigger('click')
  expect(removed()).toEqual([{ branch: 'c' }])
  expect(document.body.textContent).toContain('2 branches start in “a”, and are removed with it.')
  const buttons = [...document.querySelectorAll<HTMLElement>('[role=dialog] button')]
  buttons.find((each) => each.textContent?.trim() === 'Remove branch')?.click()
  expect(removed()).toEqual([{ branch: 'c' }, { branch: 'a' }])
})
