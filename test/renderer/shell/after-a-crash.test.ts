import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { h, type Component } from 'vue'
import WorkbenchScreen from '#renderer/screens/workbench/WorkbenchScreen.vue'
import { CrashMark } from '#renderer/services/crash-mark'
import { useWorkbenchStore } from '#renderer/services/stores/workbench-store'
import LabGuard from '#renderer/shell/lab/LabGuard.vue'
import { FakeApi } from '../support/fake-api'

// A page that has crashed is one that never cleans up. test/window/website-workbench.real.test.ts crashes a real one.

let api: FakeApi

beforeEach(() => void (api = new FakeApi()))
afterEach(() => {
  localStorage.clear()
  sessionStorage.clear()
})

async function show(screen: Component): Promise<VueWrapper> {
  const page = mount(screen, { global: { plugins: [api.plugin()], stubs: { ExampleEditor: true } } })
  await flushPromises()
  return page
}

async function press(page: VueWrapper, name: string): Promise<void> {
  const button = page.findAll('button').find((each) => each.text() === name)
  await button?.trigger('click')
  await flushPromises()
}

const callsOf = (name: string) => api.calls.filter(({ procedure }) => procedure === name)

describe('the mark of running input', () => {
  it('stays until the last of two overlapping tests has ended', () => {
    const mark = new CrashMark('code')
    const endFirst = mark.set()
    const endSecond = mark.set()
    endSecond()
    expect(new CrashMark('code').hasCrashed.value).toBe(true)
    endFirst()
    expect(new CrashMark('code').hasCrashed.value).toBe(false)
  })
})

describe('the Lab', () => {
  const lab = () => h(LabGuard, () => h('p', 'the run'))

  it('opens its run again after the user has left the page', async () => {
    await show(lab)
    window.dispatchEvent(new Event('pagehide'))
    expect((await show(lab)).text()).toBe('the run')
  })

  it('asks before it opens its run again after a crash', async () => {
    await show(lab)
    const reloaded = await show(lab)
    expect(reloaded.text()).toContain('This page may have crashed last time')
    await press(reloaded, 'Open it anyway')
    expect(reloaded.text()).toBe('the run')
  })

  it('offers an example instead of the run of the address', async () => {
    api.answers.set('lab.examples', () => [{ exampleId: 'first' }])
    await api.router.push('/lab?run=harmful')
    await show(lab)
    await press(await show(lab), 'Open an example')
    expect(api.router.currentRoute.value.fullPath).toBe('/lab?example=first')
  })
})

describe('the Workbench', () => {
  it('does not test the saved engine of the website again after a crash, until the user asks', async () => {
    delete document.documentElement.dataset['served']
    onTestFinished(() => void (document.documentElement.dataset['served'] = ''))
    const example = { engineId: 'example', title: 'my-engine.mjs', kind: 'example', location: 'my-engine.mjs' }
    const view = { engines: [example], runs: [{ run: 'differential', state: 'waiting' }] }
    api.answers.set('workbench.get', () => ({ ...view, engine: example }))
    await show(() => h('p'))
    await useWorkbenchStore(api.pinia).load()

    api = new FakeApi()
    api.answers.set('workbench.get', () => view)
    api.answers.set('workbench.choose', () => undefined)
    api.answers.set('workbench.exampleCode', () => '')
    const page = await show(WorkbenchScreen)
    await press(page, 'Start from an example')
    expect(page.text()).toContain('The last test did not finish')
    expect(callsOf('workbench.choose')).toEqual([])
    await press(page, 'Run it unchanged')
    expect(callsOf('workbench.choose')).toHaveLength(1)
  })
})
