import { expect, it } from 'vitest'
import { createApp } from 'vue'
import type { HistoryEvent } from '#app/session/cluster-history'
import { useHistoryStore } from '#renderer/services/stores/history-store'
import { FakeApi } from '../support/fake-api'

const killed = (id: number): HistoryEvent => ({
  id,
  atMs: id,
  by: 'user',
  kind: 'node-killed',
  nodeId: 20001,
  links: [],
  regions: [],
})

function setUp(answer: () => readonly HistoryEvent[]) {
  const api = new FakeApi()
  createApp({}).use(api.plugin())
  api.answers.set('inspection.history', answer)
  return useHistoryStore(api.pinia)
}

it('keeps an event that arrives while an older history is on its way', async () => {
  const answers = [[killed(1)], [killed(1), killed(2)]]
  const history = setUp(() => answers.shift() ?? [])
  const loading = history.load()
  history.receive(killed(2))
  await loading
  expect(history.events.map(({ id }) => id)).toEqual([1, 2])
})

it('ignores the history of a cluster that was closed meanwhile', async () => {
  const history = setUp(() => [killed(1)])
  const loading = history.load()
  history.clear()
  await loading
  expect(history.events).toEqual([])
})
