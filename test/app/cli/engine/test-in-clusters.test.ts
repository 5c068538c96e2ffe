import { expect, it } from 'vitest'
import type { CommandContext } from '#app/cli/command'
import { testInClusters } from '#app/cli/engine/test-in-clusters'
import { SimulatedClock } from '#base/env/simulated'

it.each([
  [0, 60],
  [900, 600],
])(
  'calls a silent Engine stuck after a minute of processor time (it waits %i ms of each second)',
  async (waitMs, seconds) => {
    const clock = new SimulatedClock()
    let printed = ''
    const context = {
      clock,
      signal: new AbortController().signal,
      processors: 2,
      output: { progress: () => undefined, write: (text: string) => void (printed += text) },
      startLabThread: () => ({ post: () => undefined, end: () => Promise.resolve() }),
      createProcessorWaitMeter: () => () => Promise.resolve(waitMs),
    } as unknown as CommandContext
    const options = { name: 'e', path: 'e.ts', settings: {}, words: '', firstSeed: 1, timeMs: undefined, json: false }
    await clock.finish(testInClusters(context, { ...options, isSingleSeed: true }))
    expect(printed).toContain('endless loop')
    expect(clock.monotonicMs()).toBe(seconds * 1_000)
  },
)
