import { expect, it } from 'vitest'
import type { Leadership } from '../../../src-main/database/coordinator/control/leadership'
import type { MetaControl } from '../../../src-main/database/coordinator/control/meta-control'
import { MetaDraft, MetaState } from '../../../src-main/database/coordinator/meta/meta-state'
import { TimestampOracle } from '../../../src-main/database/coordinator/control/timestamp-oracle'
import { SimulatedClock } from '../../../src-main/base/env/simulated/simulated-clock'

it('hands out timestamps while the log writes a large change', async () => {
  const clock = new SimulatedClock()
  const state = new MetaState()
  let isLogBusy = false
  const control = {
    state,
    run: (plan: (draft: MetaDraft) => unknown) =>
      isLogBusy ? new Promise(() => undefined) : Promise.resolve(plan(new MetaDraft(state))),
  } as unknown as MetaControl
  const leadership = { barrier: () => Promise.resolve(1), ledTerm: 1 } as unknown as Leadership
  const oracle = new TimestampOracle(leadership, control, clock)
  const first = await oracle.generate(1)
  for (let second = 0; second < 10; second += 1) {
    await clock.advance(1_000)
    await oracle.generate(1)
  }
  isLogBusy = true
  await clock.advance(1_000)
  expect((await oracle.generate(1)).physical - first.physical).toBe(11_000)
})
