import { expect, it } from 'vitest'
import { createTimeoutCheck } from '#tools/workbench/operations/engine-launcher'

/** @param workedMs in each tick of 100 ms */
function ticksUntilOver(workedMs: number): number {
  let ticks = 1
  const isOver = createTimeoutCheck({ monotonicMs: () => ticks * workedMs }, 3_000, 100)
  while (!isOver()) ticks += 1
  return ticks
}

it('waits three seconds for an answer on an idle machine, and longer on a busy one', () => {
  expect(ticksUntilOver(100)).toBe(30)
  expect(ticksUntilOver(10)).toBe(210)
})

it('does not end the wait for an engine that computes for long between its pauses', () => {
  expect(ticksUntilOver(5_000)).toBe(30)
})

it('begins the limit again with each answer, so that many slow calls are no hang', () => {
  let ticks = 0
  const calls = { answerCount: 0 }
  const isOver = createTimeoutCheck({ monotonicMs: () => ticks * 100 }, 3_000, 100, calls as never)
  for (ticks = 1; !isOver(); ticks += 1) if (ticks % 20 === 0 && ticks <= 200) calls.answerCount += 1
  expect(ticks).toBe(230)
})
