import { flushPromises, mount } from '@vue/test-utils'
import { describe, expect, it } from 'vitest'
import { defineComponent, h } from 'vue'
import { english } from '#locales/text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useProblems } from '#renderer/shell/panel/use-problems'
import { judged, someOverview } from '../support/cluster-scene'
import { FakeApi } from '../support/fake-api'

const MIB = 1024 * 1024
/** @param free free space per store in bytes; undefined if unknown */
function overviewWith(free: ReadonlyArray<number | undefined>) {
  const overview = someOverview([])
  const stores = overview.stores.map((store, at) => ({
    ...store,
    freeBytes: free[at],
    totalBytes: free[at] === undefined ? undefined : 160 * MIB,
  }))
  return judged({ ...overview, stores })
}

describe('full disks', () => {
  it('shows a full disk as a problem until there is space', async () => {
    const door = new FakeApi()
    const page = mount(
      defineComponent({
        setup() {
          const { problems, needsAttention } = useProblems()
          const words = () => problems.value.map(({ title, why }) => `${title}: ${english(why)}`).join()
          return () => h('p', `${needsAttention.value} ${words()}`)
        },
      }),
      { global: { plugins: [door.plugin()] } },
    )
    const overview = useOverviewStore()
    overview.receive(overviewWith([0, 12 * MIB, 100 * MIB]))
    await flushPromises()
    expect(page.text()).toMatch(/^true The disks of Two stores are nearly full: .*S1 at .*: 100 % full\nS2 at /is)
    overview.receive(overviewWith([100 * MIB, 100 * MIB, undefined]))
    await flushPromises()
    expect(page.text()).toBe('false')
  })
})
