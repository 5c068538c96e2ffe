import { Readable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import type { SilenceWatchdog } from '#tools/workbench/process/silence-watchdog'
import { supervise, type UserCodeProcess } from '#tools/workbench/process/supervise'
import type { ProcessEvent } from '#tools/workbench/run-events'

/** A process without events, which runs until it is killed. It ends one turn of the event loop later. */
class PretendedProcess implements UserCodeProcess {
  hasEnded = false
  kill: () => void = () => undefined
  readonly killed = new Promise<void>((resolve) => (this.kill = resolve))
  readonly ended = this.killed.then(nextTurn).then(() => {
    this.hasEnded = true
    return 'SIGKILL'
  })
  readonly events: AsyncIterable<ProcessEvent> = Readable.from([])
  readonly proceed = () => undefined
  readonly waitedMs = () => Promise.resolve(0)
}

const nextTurn = () => new Promise((resolve) => setImmediate(resolve))
const never = new AbortController().signal

/** Lets up to 100 seconds pass in which the process says nothing. */
async function superviseSilent(setLimit: (silence: SilenceWatchdog) => void) {
  const clock = new SimulatedClock()
  const child = new PretendedProcess()
  let seconds = 0
  let killedInSecond: number | undefined
  clock.setRepeatingTimer(1_000, () => (seconds += 1))
  void child.killed.then(() => (killedInSecond = seconds))
  const status = await supervise(child, clock, never, async (silence) => {
    setLimit(silence)
    while (killedInSecond === undefined && seconds < 100) {
      clock.step()
      await nextTurn()
    }
  })
  return { status, killedInSecond }
}

describe('the supervisor of a process', () => {
  it('gives it a minute to start', async () => {
    expect(await superviseSilent(() => undefined)).toEqual({ status: undefined, killedInSecond: 60 })
  })

  it('kills it after the silence that the caller allows, and reports no status', async () => {
    expect(await superviseSilent((silence) => silence.begin(3_000))).toEqual({ status: undefined, killedInSecond: 3 })
  })

  it('lets it run without a limit until the caller is done, and reports its status', async () => {
    expect(await superviseSilent((silence) => silence.end())).toEqual({ status: 'SIGKILL', killedInSecond: 100 })
  })

  it.each(['before', 'after'])('kills it if the signal aborts %s its start', async (when) => {
    const child = new PretendedProcess()
    const cancelling = new AbortController()
    if (when === 'before') cancelling.abort()
    const status = supervise(child, new SimulatedClock(), cancelling.signal, () => child.killed)
    cancelling.abort()
    expect(await status).toBe('SIGKILL')
  })

  it('waits for its end before it passes on an error of the caller', async () => {
    const child = new PretendedProcess()
    const failure = new Error('No space is left.')
    await expect(supervise(child, new SimulatedClock(), never, () => Promise.reject(failure))).rejects.toBe(failure)
    expect(child.hasEnded).toBe(true)
  })
})
