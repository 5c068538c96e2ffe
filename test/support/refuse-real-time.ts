// Fails each file `*.slow.test.ts` that depends on real time. CI may leave such a file without a processor for many
// seconds, which only a deterministic test survives.

import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { afterAll } from 'vitest'
import { RealClock } from '#base/env/time/real-clock'
import { acceptedUses, type RealTimeUse } from './real-time'

const CHANNELS: Readonly<Record<string, RealTimeUse>> = {
  child_process: 'processes',
  worker_threads: 'processes',
  'net.client.socket': 'connections',
  'net.server.socket': 'connections',
}

/** The first use of each kind. Its stack leads to the test. */
const firstUses = new Map<RealTimeUse, Error>()
acceptedUses.clear()

function note(use: RealTimeUse): void {
  if (firstUses.has(use)) return
  firstUses.set(use, new Error(`This file uses real ${use}. Simulate them, or move the test to a file *.real.test.ts.`))
}

const listeners = Object.entries(CHANNELS).map(([name, use]) => [name, () => note(use)] as const)
for (const [name, listener] of listeners) subscribe(name, listener)

// These are no spies, because tests restore all of those.
const { setTimer, setRepeatingTimer } = RealClock.prototype
RealClock.prototype.setTimer = function (delayMs, callback) {
  if (delayMs > 0) note('timers')
  return setTimer.call(this, delayMs, callback)
}
RealClock.prototype.setRepeatingTimer = function (periodMs, callback) {
  note('timers')
  return setRepeatingTimer.call(this, periodMs, callback)
}

afterAll(() => {
  for (const [name, listener] of listeners) unsubscribe(name, listener)
  Object.assign(RealClock.prototype, { setTimer, setRepeatingTimer })
  for (const [use, error] of firstUses) if (!acceptedUses.has(use)) throw error
})
