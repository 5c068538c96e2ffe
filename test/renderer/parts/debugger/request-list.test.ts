import { flushPromises, mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import { summaryOf, TraceStore } from '#database/tracing/controller/trace-store'
import RequestList from '#renderer/parts/debugger/RequestList.vue'
import { stageEvent } from '#test/database/tracing/stage-event'
import { FakeApi } from '#test/renderer/support/fake-api'

it("shows each request's key, hides the schedulers' jobs until asked, and sorts by duration", async () => {
  const store = new TraceStore()
  for (const [traceId, endedAtMs] of Object.entries({ slow: 500, quick: 2 })) {
    const request = { traceId, operation: 'KvPut', startedAtMs: 0 } as const
    store.add(
      stageEvent({ ...request, sequence: 1, stage: 'service.validate', key: new TextEncoder().encode(traceId) }),
    )
    store.add(stageEvent({ ...request, sequence: 2, stage: 'service.respond', endedAtMs }))
  }
  store.add(stageEvent({ traceId: 'scheduler', operation: 'TransferLeaderRegion', stage: 'raft.handOver' }))
  store.add(stageEvent({ traceId: 'user', operation: 'SplitRegion', stage: 'coordinator.commitMeta' }))
  const traces = store.traces.map((trace) =>
    summaryOf(trace, false, (key) => `people/${new TextDecoder().decode(key)}`),
  )
  const list = mount(RequestList, {
    props: { traces, traceId: undefined },
    global: { plugins: [new FakeApi().plugin()] },
  })
  await flushPromises()
  const titles = () => {
    const { rows } = list.getComponent({ name: 'DataGrid' }).props() as { rows: typeof traces }
    return rows.map(({ operation, key }) => `${operation} ${key}`.trim())
  }
  expect(titles()).toEqual(['SplitRegion', 'KvPut people/quick', 'KvPut people/slow'])
  await list.get('input[value=slowest]').setValue(true)
  expect(titles()).toEqual(['KvPut people/slow', 'KvPut people/quick', 'SplitRegion'])
  await list.findAll('input[type=checkbox]')[1]!.setValue(true)
  expect(titles()).toContain('TransferLeaderRegion')
})
