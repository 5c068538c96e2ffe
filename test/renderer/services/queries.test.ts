import { useQueryCache } from '@pinia/colada'
import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { defineComponent, h, KeepAlive, ref, shallowRef } from 'vue'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { apiError, closedSession, FakeApi } from '../support/fake-api'

const refusal = { code: 'CLIENT_TIMED_OUT', message: 'No answer.', details: {} } as const
const isShown = ref(true)
const id = shallowRef(1n)
let api: FakeApi
let stored: string

beforeEach(() => {
  api = new FakeApi()
  isShown.value = true
  id.value = 1n
  stored = 'old'
  api.answers.set('vectors.row', (input: { id: bigint }) => `${stored} ${input.id}`)
  api.answers.set('vectors.delete', () => void (stored = 'new'))
})

async function mountWith<Result>(setup: () => Result) {
  let result!: Result
  const screen = defineComponent(() => {
    result = setup()
    return () => null
  })
  const page = mount(() => h(KeepAlive, [isShown.value ? h(screen) : h('p')]), { global: { plugins: [api.plugin()] } })
  await flushPromises()
  return { ...result, page }
}

const mountQuery = (keepsData = false) =>
  mountWith(() => {
    const client = useApiClient()
    return {
      ...useApiQuery('vectors.row', { input: () => ({ tableId: 1, id: id.value }), keepsData }),
      change: () => client.vectors.delete.mutate({ tableId: 1, id: 1n }),
    }
  })
const readCount = () => api.calls.filter(({ procedure }) => procedure === 'vectors.row').length
const cachedReadCount = () => useQueryCache(api.pinia).getEntries({ key: [['vectors.row']] }).length

describe('a query', () => {
  it('reads again for a new input, and caches only the present one', async () => {
    const { data, page } = await mountQuery()
    id.value = 2n
    expect(data.value).toBeUndefined()
    await flushPromises()
    expect([data.value, cachedReadCount()]).toEqual(['old 2', 1])
    page.unmount()
    expect(cachedReadCount()).toBe(0)
  })

  it('tells inputs apart that differ only in their bytes', async () => {
    const key = shallowRef(Uint8Array.of(1))
    api.answers.set('workbench.keyCalls', (input: { key: Uint8Array }) => input.key[0])
    const input = () => ({ nodeId: 1, columnFamily: 'default', key: key.value })
    const { data } = await mountWith(() => useApiQuery('workbench.keyCalls', { input }))
    key.value = Uint8Array.of(2)
    await flushPromises()
    expect(data.value).toBe(2)
  })

  it('keeps old data beside an error, and does not retry by itself', async () => {
    const { data, error } = await mountQuery(true)
    api.answers.set('vectors.row', () => Promise.reject(apiError(refusal)))
    id.value = 2n
    await flushPromises()
    for (const event of ['focus', 'online']) window.dispatchEvent(new Event(event))
    await flushPromises()
    expect([data.value, error.value, readCount()]).toEqual(['old 1', refusal, 2])
  })

  it.for([false, true])('never shows the data of another cluster (lesson: %s)', async (isLesson) => {
    const { data, load } = await mountQuery(true)
    const deliver = api.delayNextResponse('vectors.row')
    void load()
    stored = 'other'
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', ...(isLesson && { isLesson }) })
    expect(data.value).toBeUndefined()
    await flushPromises()
    deliver()
    await flushPromises()
    expect(data.value).toBe('other 1')
  })
})

describe('a mutation', () => {
  it('wins over a read that began before it', async () => {
    const { data, load, change } = await mountQuery()
    const deliver = api.delayNextResponse('vectors.row')
    void load()
    await change()
    await flushPromises()
    deliver()
    await flushPromises()
    expect(data.value).toBe('new 1')
  })

  it('invalidates even if it fails, because it may have had an effect', async () => {
    const { data, change } = await mountQuery()
    api.answers.set('vectors.delete', () => {
      stored = 'new'
      throw apiError(refusal)
    })
    await expect(change()).rejects.toThrow('No answer.')
    await flushPromises()
    expect(data.value).toBe('new 1')
  })

  it('shares one read with those that end together with it', async () => {
    const { change } = await mountQuery()
    await Promise.all([change(), change(), change()])
    await flushPromises()
    expect(readCount()).toBe(2)
  })

  it('lets a hidden screen read only when the user returns', async () => {
    const { data, change } = await mountQuery()
    isShown.value = false
    await flushPromises()
    await change()
    await flushPromises()
    expect(readCount()).toBe(1)
    isShown.value = true
    await flushPromises()
    expect(data.value).toBe('new 1')
  })
})
