import { beforeEach, describe, expect, it } from 'vitest'
import { createApp } from 'vue'
import type { TracingState } from '#database/tracing/tracing-views'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { FakeApi } from '../support/fake-api'

let door: FakeApi
let tracing: ReturnType<typeof useTracingStore>

beforeEach(() => {
  door = new FakeApi()
  const app = createApp({ render: () => null })
  app.use(door.plugin())
  tracing = app.runWithContext(useTracingStore)
})

const state = (mode: TracingState['mode']) =>
  ({ mode, pauses: [], breakpoints: [], traces: [] }) as unknown as TracingState

describe('tracing store', () => {
  it('ignores an answer that is older than the latest event', async () => {
    let answer: (state: TracingState) => void = () => undefined
    door.answers.set('tracing.state', () => new Promise<TracingState>((resolve) => (answer = resolve)))
    const loading = tracing.load()
    tracing.receive(state('non-stop'))
    answer(state('all-stop'))
    await loading
    expect(tracing.state?.mode).toBe('non-stop')
  })
})
