import { expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { SilenceWatchdog } from '#tools/workbench/process/silence-watchdog'

/** @param waitedMs in each second. @returns the second in which the silence is too long */
async function secondOfEnd(waitedMs: number, longestMs: number): Promise<number> {
  const clock = new SimulatedClock()
  let endedAtMs: number | undefined
  const silence = new SilenceWatchdog(
    clock,
    () => Promise.resolve(waitedMs),
    () => {
      endedAtMs = clock.monotonicMs()
    },
  )
  const beganAtMs = clock.monotonicMs()
  silence.begin(longestMs)
  while (endedAtMs === undefined) {
    clock.step()
    await Promise.resolve()
    await Promise.resolve()
  }
  return (endedAtMs - beganAtMs) / 1000
}

it('ends the wait for a process that is stuck after ten seconds', async () => {
  expect(await secondOfEnd(0, 10_000)).toBe(10)
})

it('does not count the time in which a process waits for a processor', async () => {
  expect(await secondOfEnd(800, 10_000)).toBe(50)
})
