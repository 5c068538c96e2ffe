import { flushPromises, mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import WriteLoadMenu from '#renderer/parts/requests/WriteLoadMenu.vue'
import { useSessionStore } from '#renderer/services/stores/session-store'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import { someSession } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'

function open(props: { tableId?: number } = {}) {
  const api = new FakeApi()
  api.answers.set('tables.tree', () => [
    { tables: [{ tableId: 7, name: 'people', rowFormat: 'key-value', isExample: true }] },
  ])
  for (const name of ['tables.jobs', 'writeLoad.start', 'writeLoad.stop']) api.answers.set(name, () => [])
  const menu = mount(WriteLoadMenu, { props, global: { plugins: [api.plugin()] } })
  const session = useSessionStore(api.pinia)
  session.receive(someSession())
  async function choose(label: string) {
    const items: readonly MenuItem[] = menu.getComponent(DropdownMenu).props('items')
    items.find((item) => item.label === label)?.run()
    await flushPromises()
    return api.calls.at(-1)
  }
  return { menu, session, choose }
}

it('starts a pattern on the example table, names it, and stops it', async () => {
  const { menu, session, choose } = open()
  const input = { tableId: 7, rate: 'steady', pattern: 'hot-key' }
  expect(await choose('Hot key')).toEqual({ procedure: 'writeLoad.start', input })
  session.receive({ ...someSession(), writeLoad: input as never })
  await flushPromises()
  expect(menu.text()).toBe('Write load: Hot key')
  expect((await choose('Off'))?.procedure).toBe('writeLoad.stop')
})

it('writes to the table that Live shows', async () => {
  expect((await open({ tableId: 9 }).choose('Maximum'))?.input).toEqual({ tableId: 9, rate: 'maximum' })
})

it('keeps the table of a running load when Metrics changes its rate', async () => {
  const { session, choose } = open()
  session.receive({ ...someSession(), writeLoad: { tableId: 9, rate: 'steady' } as never })
  expect((await choose('Maximum'))?.input).toEqual({ tableId: 9, rate: 'maximum' })
})
