import { expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { PollBackOff } from '#database/client/calls/back-off'
import { Deadline } from '#database/client/calls/deadline'
import { text } from '#locales/database/text'

/** Polls with the given durations. @returns the start of each poll, in ms */
async function startsOf(...pollsMs: readonly number[]) {
  const clock = new SimulatedClock()
  const pace = new PollBackOff(new Deadline(clock, 600_000), text('requestErrors.waitingForStores'))
  const starts: number[] = []
  const polling = (async () => {
    for (const pollMs of pollsMs) {
      starts.push(clock.monotonicMs())
      await clock.sleep(pollMs)
      await pace.pause()
    }
  })()
  await clock.runUntil(() => starts.length === pollsMs.length, { timeMs: 600_000 })
  void polling
  return starts.map((startMs) => startMs - (starts[0] ?? 0))
}

it('polls for at most a fifth of the time', async () => {
  expect(await startsOf(100, 200, 1)).toEqual([0, 500, 1_500])
})

it('polls again soon after a poll that hung', async () => {
  expect(await startsOf(5_000, 1)).toEqual([0, 7_000])
})
