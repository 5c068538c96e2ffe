import { flushPromises, mount } from '@vue/test-utils'
import { expect, it, onTestFinished } from 'vitest'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTourStore } from '#renderer/services/stores/tour-store'
import TourBar from '#renderer/shell/tour/TourBar.vue'
import { someSession } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'

it.each([7, 11, 12, 14, 16])('starts no request for statement %i while no store runs', async (number) => {
  const api = new FakeApi()
  const bar = mount(TourBar, { global: { plugins: [api.plugin()] } })
  onTestFinished(() => bar.unmount())
  const session = someSession()
  const nodes = session.nodes.map((node) => (node.role === 'store' ? { ...node, state: 'stopped' as const } : node))
  useSessionStore(api.pinia).receive({ ...session, nodes })
  await flushPromises()
  const callCount = api.calls.length
  useTourStore(api.pinia).show(number)
  await flushPromises()
  expect(api.calls.slice(callCount)).toEqual([])
  expect(bar.get('[role=alert]').text()).toContain('that all nodes are running')
})
