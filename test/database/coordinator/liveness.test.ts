import { beforeEach, expect, it } from 'vitest'
import { simulatedEnv, type SimulatedClock } from '#base/env/simulated'
import { PausableClock } from '#base/env/time/pausable-clock'
import { PauseGate } from '#base/env/time/pause-gate'
import { Liveness } from '#database/coordinator/liveness/liveness'

const OFFLINE_MS = 10_000

let clock: SimulatedClock
let gate: PauseGate
let silent: number[]
let liveness: Liveness
beforeEach(() => {
  clock = simulatedEnv({ seed: 1 }).clock
  gate = new PauseGate()
  silent = []
  liveness = new Liveness(new PausableClock(clock, gate), OFFLINE_MS, (storeIds) => silent.push(...storeIds))
  liveness.start([1, 2])
})

it('reports a store that was silent for the offline time', async () => {
  await clock.advance(6_000)
  liveness.recordHeartbeat(2)
  await clock.advance(3_999)
  expect(silent).toEqual([])
  await clock.advance(1)
  expect(silent).toEqual([1])
})

it('does not hold its own standstill against the stores', async () => {
  await clock.advance(5_000)
  gate.close()
  await clock.advance(60_000)
  gate.open()
  await clock.advance(500)
  expect([silent, liveness.isSilent(1)]).toEqual([[], false])
  // Store 1 continues, store 2 ended meanwhile.
  liveness.recordHeartbeat(1)
  await clock.advance(9_600)
  expect(silent).toEqual([2])
})

it('reports a timeout on time although times have fractions', async () => {
  for (const id of Array.from({ length: 50 }, (_, count) => 10 + count)) {
    await clock.advance(0.1)
    liveness.recordHeartbeat(id)
  }
  await clock.advance(OFFLINE_MS + 1)
  expect(silent.filter((id) => id >= 10)).toHaveLength(50)
})
