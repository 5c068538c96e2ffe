import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { ref } from 'vue'
import type { TracingState } from '#database/tracing/tracing-views'
import { useLiveRequest } from '#renderer/screens/live/use-live-request'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { FakeApi } from '#test/renderer/support/fake-api'

let api: FakeApi
let request: ReturnType<typeof useLiveRequest>
const traceId = ref<string>()

beforeEach(() => {
  api = new FakeApi()
  traceId.value = 'a1'
  const setup = () => {
    request = useLiveRequest(() => traceId.value)
    return () => null
  }
  mount({ setup }, { global: { plugins: [api.plugin()] } })
})

const pause = (...pauseIds: readonly string[]) => {
  const pauses = pauseIds.map((pauseId) => ({ pauseId, traceId: 'a1', stage: 'raft.send', nodeId: 1, stageId: '1.1' }))
  useTracingStore(api.pinia).receive({ pauses, traces: [], breakpoints: [] } as unknown as TracingState)
}
const advances = () => api.calls.filter(({ procedure }) => procedure === 'tracing.advance').map(({ input }) => input)

describe('the request on Live', () => {
  it('names the kept messages with each step', async () => {
    api.answers.set('tracing.advance', () => undefined)
    pause('one', 'two')
    request.keep('one')
    await request.advance()
    expect(advances()).toEqual([{ traceId: 'a1', keptIds: ['one'] }])
  })

  it('runs to the end after the current step', async () => {
    let end: () => void = () => undefined
    api.answers.set('tracing.advance', () => new Promise<void>((resolve) => (end = resolve)))
    api.answers.set('tracing.continueAll', () => undefined)
    const isFinished = () => api.calls.some(({ procedure }) => procedure === 'tracing.continueAll')
    void request.advance()
    const finishing = request.finish()
    await flushPromises()
    expect(isFinished()).toBe(false)
    end()
    await finishing
    expect([isFinished(), request.isStepping.value]).toEqual([true, false])
  })

  it('does not take a second step for a key that was pressed while the request ran to its end', async () => {
    api.answers.set('tracing.advance', () => undefined)
    api.answers.set('tracing.continueAll', () => undefined)
    const finishing = request.finish()
    await request.advance()
    await finishing
    await request.advance()
    expect(advances()).toHaveLength(1)
  })
})
