import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import TimeBar from '#renderer/screens/lab/TimeBar.vue'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { LabBranch } from '#tools/lab/lab-view'

const shown: LabBranch = {
  name: 'main',
  parent: undefined,
  fromEvent: 0,
  state: 'done',
  firstEvent: 1,
  lastEvent: 40,
  lastMs: 9,
  actions: [{ event: 10, atMs: 1, text: 'kill store-1', answer: undefined }],
  violation: undefined,
  cause: undefined,
}

it('draws no risk before the first event at which it was measured', () => {
  const curve = [20, 30].map((event) => ({ event, share: 1 }))
  const branch = { ...shown, cause: { event: 21, curve } }
  const props = { branches: [branch], shown: branch, tracks: [], event: 5 }
  const bar = mount(TimeBar, { props, global: { plugins: [new FakeApi().plugin('en')] } })
  const [start, firstPoint] =
    bar
      .get('.risk')
      .attributes('d')
      ?.match(/(?<=[ML])\S+/g) ?? []
  expect(start).toBe(firstPoint)
})

it('keeps the names of actions below the stores of any region', async () => {
  const tracksOf = (count: number) => Array.from({ length: count }, (_, at) => ({ storeId: 20_001 + at, parts: [] }))
  const props = { branches: [shown], shown, tracks: tracksOf(3), event: 5 }
  const bar = mount(TimeBar, { props, global: { plugins: [new FakeApi().plugin('en')] } })
  const top = () => Number.parseFloat((bar.get('.label').element as unknown as { style: { top: string } }).style.top)
  const before = top()
  await bar.setProps({ tracks: tracksOf(6) })
  expect(top()).toBe(2 * before)
})
