import { expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import type { Leadership } from '#database/coordinator/control/leadership'
import { WaitingCalls } from '#database/coordinator/control/waiting-calls'

async function waitingCall() {
  const { clock } = simulatedEnv({ seed: 1 })
  const leadership = {
    isLeader: true,
    readBarrier: () => Promise.resolve(),
    notLeaderError: () => new Error('not the leader'),
  }
  const calls = new WaitingCalls(leadership as unknown as Leadership, clock)
  const caller = new AbortController()
  const wait = () => calls.waitUntil(caller, () => undefined, 8_000)
  const answer = wait()
  await clock.advance(100)
  return { calls, caller, wait, answer }
}

it('a call stops waiting when its client gives up', async () => {
  const { caller, answer } = await waitingCall()
  caller.abort()
  expect(await answer).toBeUndefined()
})

it('a coordinator that is about to stop ends the waiting calls at once, and refuses new ones', async () => {
  const { calls, wait, answer } = await waitingCall()
  calls.close()
  await expect(answer).rejects.toThrow('not the leader')
  await expect(wait()).rejects.toThrow('not the leader')
})
