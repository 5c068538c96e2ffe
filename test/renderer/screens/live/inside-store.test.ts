import { flushPromises, mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { createApp } from 'vue'
import { useInsideStore } from '#renderer/screens/live/inside/inside-store'
import { useLiveStore } from '#renderer/services/live/live-store'
import { FakeApi } from '#test/renderer/support/fake-api'
import { FakeLiveLog } from '#test/renderer/support/fake-live-log'

const STORE = 20_001

it('shows no answer of a store that is newer than the end of an earlier moment', async () => {
  const api = new FakeApi()
  const setup = () => {
    useInsideStore()
    return () => null
  }
  mount({ setup }, { global: { plugins: [api.plugin()] } })
  await flushPromises()
  const inside = useInsideStore()
  const live = useLiveStore()
  const log = new FakeLiveLog(api)
  log.kill(20_002, 100)
  for (const atMs of [150, 210]) {
    api.answers.set('inspection.storeContents', () => ({ atMs }))
    await inside.record(STORE, () => false)
  }
  log.kill(20_003, 200)

  live.show(1)
  expect(inside.shownSampleOf(STORE)?.contents).toEqual({ atMs: 150 })
  live.show(2)
  expect(inside.shownSampleOf(STORE)?.contents).toEqual({ atMs: 210 })
})

it('keeps the answers for earlier moments after a reload', async () => {
  const api = new FakeApi()
  const log = new FakeLiveLog(api)
  async function openPage() {
    const app = createApp({ render: () => null }).use(api.plugin())
    const live = app.runWithContext(useLiveStore)
    const inside = app.runWithContext(useInsideStore)
    live.look({ regionId: 80_001, traceId: undefined })
    await flushPromises()
    return { live, inside }
  }
  const { live, inside } = await openPage()
  log.kill(20_002, 100)
  api.answers.set('inspection.storeContents', () => ({ atMs: 150 }))
  await inside.record(STORE, () => false)
  log.kill(20_003, 200)
  live.move(-1)
  window.dispatchEvent(new Event('pagehide'))

  expect((await openPage()).inside.shownSampleOf(STORE)?.contents).toEqual({ atMs: 150 })
})
