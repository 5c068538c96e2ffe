import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { afterEach, expect, it, vi } from 'vitest'
import { WorkClock } from '#base/env/real'
import { idleMeter, createProcessorMeter } from '#base/env/real/processes/processor-meter'
import { skipIf } from '#test/support/skip'

afterEach(() => {
  vi.restoreAllMocks()
})

it.each([
  ['all of it for an engine that waits for the disk', { ranMs: 100, waitedMs: 0, mainWaitedMs: 0 }, 1_000],
  ['threads that run at the same time once', { ranMs: 1_900, waitedMs: 0, mainWaitedMs: 0 }, 1_000],
  ['no waits of an executable for a processor', { ranMs: 200, waitedMs: 700, mainWaitedMs: 0 }, 300],
  ['the processor time if many threads wait at once', { ranMs: 200, waitedMs: 3_000, mainWaitedMs: 0 }, 200],
  ['only the main thread if it never rests', { ranMs: 400, waitedMs: 1_500, mainWaitedMs: 750 }, 250],
  ['a twentieth if nothing gets a processor', { ranMs: 0, waitedMs: 1_000, mainWaitedMs: 1_000 }, 50],
])('of one second, counts %s', (_, share, countedMs) => {
  let nowMs = 5_000
  let mainMs = 300
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  const clock = new WorkClock(() => share, { monotonicMs: () => mainMs })
  const beganMs = clock.monotonicMs()
  nowMs += 1_000
  mainMs += 1_000 - share.mainWaitedMs
  expect(clock.monotonicMs() - beganMs).toBe(countedMs)
})

it('takes the time without an idle processor as waiting, on systems that report no waits', () => {
  const times = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 }
  const meter = idleMeter(() => [{ model: '', speed: 0, times }])
  expect(meter(1_000).waitedMs).toBe(0)
  Object.assign(times, { user: 800, idle: 200 })
  expect(meter(1_000).waitedMs).toBe(800)
})

it(
  'counts the processor time of a child that has ended',
  skipIf(process.platform !== 'linux' || !existsSync('/proc/self/schedstat'), 'there is no /proc/self/schedstat'),
  () => {
    const meter = createProcessorMeter()
    spawnSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 150_000);'])
    expect(meter(1).ranMs).toBeGreaterThanOrEqual(130)
  },
)
