import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { defineComponent, effectScope, h, ref } from 'vue'
import DiscardDialog from '#renderer/shell/DiscardDialog.vue'
import {
  discardQuestion,
  mayDiscardAll,
  protectStoredInput,
  useUnsavedInput,
  type UnsavedInput,
} from '#renderer/ui/fields/unsaved-input'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import { FakeApi } from '../support/fake-api'

const text = ref('')
const open = ref(true)
let api: FakeApi
let mounted: VueWrapper | undefined
let unsaved: UnsavedInput

beforeEach(async () => {
  text.value = 'as opened'
  open.value = true
  api = new FakeApi()
  await api.router.push('/data/1?key=72')
})
afterEach(() => mounted?.unmount())

function show(isDialog = false): void {
  const form = defineComponent(() => {
    unsaved = useUnsavedInput(() => text.value, isDialog ? open : undefined)
    if (!isDialog) return () => null
    return () =>
      h(ModalDialog, { open: open.value, title: 'Form', 'onUpdate:open': (is: boolean) => (open.value = is) })
  })
  mounted = mount(form, { global: { plugins: [api.plugin()] }, attachTo: document.body })
}

/** Whether the page may be closed. */
const mayUnload = () => window.dispatchEvent(new Event('beforeunload', { cancelable: true }))

it('lets the page close until something is typed, and after it was saved or typed back', () => {
  show()
  expect(mayUnload()).toBe(true)
  text.value = 'typed'
  expect(mayUnload()).toBe(false)
  text.value = 'as opened'
  expect(mayUnload()).toBe(true)
  text.value = 'typed'
  unsaved.markSaved()
  expect(mayUnload()).toBe(true)
})

it.each([
  ['/data/1?key=73', true],
  ['/data/2', true],
  ['/data/1?key=72&inspect=region', false],
  // Other screens stay in memory.
  ['/live', false],
])('before it leaves for %s, it asks: %s', async (address, asks) => {
  show()
  text.value = 'typed'
  const leaving = api.router.push(address)
  await Promise.race([leaving, vi.waitUntil(() => discardQuestion.value !== undefined, { timeout: 30_000 })])
  expect(discardQuestion.value !== undefined).toBe(asks)
  discardQuestion.value?.answer(false)
  await leaving
  expect(api.router.currentRoute.value.fullPath).toBe(asks ? '/data/1?key=72' : address)
})

it('asks once for all forms before another cluster opens', async () => {
  show()
  text.value = 'typed'
  const opening = mayDiscardAll()
  discardQuestion.value?.answer(true)
  expect(await opening).toBe(true)
  expect(await mayDiscardAll()).toBe(true)
})

it('keeps text in a store while another cluster opens, but asks before the page closes', async () => {
  const store = effectScope()
  const input = store.run(() => protectStoredInput(() => text.value))
  text.value = 'typed'
  expect(await mayDiscardAll()).toBe(true)
  expect(mayUnload()).toBe(false)
  input?.markSaved()
  expect(mayUnload()).toBe(true)
  store.stop()
})

/** Forms that take longer than a moment to fill in again. */
it('is used by every component with a form', () => {
  const files: Record<string, string> = import.meta.glob('../../../src-renderer/**/*.vue', {
    query: '?raw',
    import: 'default',
    eager: true,
  })
  const forgetful = Object.entries(files).filter(
    ([, source]) =>
      /<form\b/.test(source) && !/useUnsavedInput\(|protectStoredInput\(|useTableDraftStore\(/.test(source),
  )
  expect(forgetful.map(([path]) => path)).toEqual([])
})

it('asks one question for all forms of a screen', async () => {
  const other = ref('')
  const form = defineComponent(() => {
    useUnsavedInput(() => text.value)
    useUnsavedInput(() => other.value)
    return () => null
  })
  mounted = mount(form, { global: { plugins: [api.plugin()] } })
  text.value = other.value = 'typed'
  const leaving = api.router.push('/data/2')
  await expect.poll(() => discardQuestion.value !== undefined).toBe(true)
  discardQuestion.value?.answer(true)
  await leaving
  expect(api.router.currentRoute.value.path).toBe('/data/2')
})

it('answers an older question with no when a newer one replaces it', async () => {
  show()
  text.value = 'typed'
  const older = mayDiscardAll()
  const newer = mayDiscardAll()
  expect(await older).toBe(false)
  discardQuestion.value?.answer(true)
  expect(await newer).toBe(true)
})

it('asks for a second start of the program, which waits for the answer', async () => {
  show()
  text.value = 'typed'
  const answer = new Promise((resolve) => {
    const event = new CustomEvent('beforeclusterchange', { cancelable: true, detail: resolve })
    expect(window.dispatchEvent(event)).toBe(false)
  })
  discardQuestion.value?.answer(false)
  expect(await answer).toBe(false)
})

it('asks above the dialog with the typed text', async () => {
  mount(DiscardDialog, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  show(true)
  await flushPromises()
  text.value = 'typed'
  const closing = unsaved.mayClose()
  await flushPromises()
  const titles = [...document.querySelectorAll('[role=dialog] h2')].map((title) => title.textContent)
  expect(titles).toEqual(['Form', 'Discard your changes?'])
  discardQuestion.value?.answer(false)
  expect(await closing).toBe(false)
})

it('keeps a dialog open until the user discards what was typed', async () => {
  show(true)
  await flushPromises()
  const close = async () => {
    document.querySelector<HTMLElement>('[role=dialog] [aria-label=Close]')?.click()
    await flushPromises()
  }
  text.value = 'typed'
  await close()
  discardQuestion.value?.answer(false)
  await flushPromises()
  expect(open.value).toBe(true)
  await close()
  discardQuestion.value?.answer(true)
  await flushPromises()
  expect(open.value).toBe(false)
})
