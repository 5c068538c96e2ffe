import { mount } from '@vue/test-utils'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import NoticeCard from '#renderer/shell/NoticeCard.vue'
import { someSession } from '../support/cluster-scene'
import { FakeApi } from '../support/fake-api'

beforeEach(() => vi.useFakeTimers())
afterEach(() => {
  notice.value = undefined
  vi.useRealTimers()
})

it('offers to undo a deletion longer than it shows other notices, and as long as the pointer is over it', async () => {
  const card = mount(NoticeCard, { global: { plugins: [new FakeApi().plugin()] } })
  const isShownAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms)
    return card.find('.notice').exists()
  }
  notice.value = { kind: 'reason', title: 'Not now', text: 'No cluster is open.' }
  expect(await isShownAfter(7_000)).toBe(false)
  notice.value = { kind: 'undo', title: 'Deleted ada.', undo: () => undefined }
  expect(await isShownAfter(14_000)).toBe(true)
  await card.get('.notices').trigger('pointerenter')
  expect(await isShownAfter(60_000)).toBe(true)
  await card.get('.notices').trigger('pointerleave')
  expect(await isShownAfter(16_000)).toBe(false)
})

it('shows a notice from the start of the page for its full time, although the cluster starts meanwhile', async () => {
  notice.value = { kind: 'reason', title: 'Language', text: 'The texts could not be loaded.' }
  const api = new FakeApi()
  const card = mount(NoticeCard, { global: { plugins: [api.plugin()] } })
  useSessionStore(api.pinia).receive(someSession())
  await vi.advanceTimersByTimeAsync(5_000)
  expect(card.find('.notice').exists()).toBe(true)
  await vi.advanceTimersByTimeAsync(2_000)
  expect(card.find('.notice').exists()).toBe(false)
})

it('hides a later notice when the cluster changes', async () => {
  const api = new FakeApi()
  const card = mount(NoticeCard, { global: { plugins: [api.plugin()] } })
  notice.value = { kind: 'reason', title: 'Not now', text: 'No cluster is open.' }
  useSessionStore(api.pinia).receive(someSession())
  await vi.advanceTimersByTimeAsync(1)
  expect(card.find('.notice').exists()).toBe(false)
})

const refusal = (message: string) => ({ code: 'INVALID_ARGUMENT', message, details: {} }) as const

it('keeps each error until it is closed, and shows an error that is repeated once', async () => {
  const card = mount(NoticeCard, { global: { plugins: [new FakeApi().plugin()] } })
  const titles = () => card.findAll('.notice').map((each) => each.attributes('aria-label'))
  notice.value = { kind: 'error', title: 'Not split', error: refusal('The region is empty.') }
  notice.value = { kind: 'undo', title: 'Deleted 1 of 2 rows.', error: refusal('It is locked.'), undo: () => undefined }
  notice.value = { kind: 'error', title: 'Not split', error: refusal('The region is empty.') }
  notice.value = { kind: 'reason', title: 'Copy', text: 'Copied' }
  await vi.advanceTimersByTimeAsync(1)
  expect(titles()).toEqual(['Copy', 'Not split', 'Deleted 1 of 2 rows.'])
  await vi.advanceTimersByTimeAsync(600_000)
  expect(titles()).toEqual(['Not split', 'Deleted 1 of 2 rows.'])
  await card.get('.notice [aria-label="Close"]').trigger('click')
  expect(titles()).toEqual(['Deleted 1 of 2 rows.'])
})

it('keeps a problem without an error code until it is closed, even when the cluster changes', async () => {
  const api = new FakeApi()
  const card = mount(NoticeCard, { global: { plugins: [api.plugin()] } })
  notice.value = { kind: 'reason', title: 'The file is incomplete', text: 'S2 did not answer.', isProblem: true }
  useSessionStore(api.pinia).receive(someSession())
  await vi.advanceTimersByTimeAsync(600_000)
  expect(card.text()).toContain('S2 did not answer.')
  await card.get('.notice [aria-label="Close"]').trigger('click')
  expect(card.find('.notice').exists()).toBe(false)
})

it('keeps an error when the cluster changes, without the buttons that would act on the new cluster', async () => {
  const api = new FakeApi()
  const card = mount(NoticeCard, { global: { plugins: [api.plugin()] } })
  notice.value = { kind: 'undo', title: 'Deleted 1 of 2 rows.', error: refusal('It is locked.'), undo: () => undefined }
  notice.value = { kind: 'error', title: 'Not split', error: refusal('It has an owner.'), force: () => undefined }
  await vi.advanceTimersByTimeAsync(1)
  expect(card.text()).toMatch(/Force.*Undo/s)
  useSessionStore(api.pinia).receive(someSession())
  await vi.advanceTimersByTimeAsync(1)
  expect(card.text()).toMatch(/It has an owner.*It is locked/s)
  expect(card.text()).not.toMatch(/Force|Undo/)
})
