import { expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { fullScanOf, type OperationList } from '#database/raw-engines/operations/operation'
import { FailingCase } from '#tools/workbench/runs/failing-case'

const failure = { title: 'It is wrong' }
const listOf = (length: number): OperationList => ({
  columnFamilies: [],
  operations: Array.from({ length }, () => ({ kind: 'flush' })),
})

/** Begins with 9 operations. @param fails gets the length of a list, and the number of its attempt from 1 */
async function caseOf(fails: (length: number, attempt: number) => boolean) {
  const tried: number[] = []
  const attempt = ({ operations: { length } }: OperationList) => {
    tried.push(length)
    return Promise.resolve(fails(length, tried.filter((each) => each === length).length) ? failure : undefined)
  }
  const failing = new FailingCase(simulatedEnv({ seed: 1 }).addNode('host'), attempt, listOf(9), failure)
  await failing.measureOriginal()
  tried.length = 0
  return { failing, tried }
}

it('tries each shorter list once if the defect shows every time', async () => {
  const { failing, tried } = await caseOf((length) => length > 2)
  expect([await failing.tryList(listOf(2)), await failing.tryList(listOf(3)), tried]).toEqual([false, true, [2, 3]])
  expect(await failing.finish()).toEqual({ failures: 10, attempts: 10 })
})

it('takes a list that fails as often as the original, but not one that fails once by chance', async () => {
  const { failing } = await caseOf((length, attempt) => (length > 2 ? attempt % 3 === 0 : attempt === 1))
  expect([await failing.tryList(listOf(3)), await failing.tryList(listOf(2))]).toEqual([true, false])
  expect(await failing.finish()).toEqual({ failures: 3, attempts: 10 })
})

it('returns to the original list if the shorter one never fails again', async () => {
  const { failing } = await caseOf((length, attempt) => length === 9 || attempt === 1)
  expect(await failing.tryList(listOf(2))).toBe(true)
  expect([await failing.finish(), failing.list]).toEqual([{ failures: 10, attempts: 10 }, listOf(9)])
})

it.each([
  ['the operations up to the wrong one', 8, 8],
  ['also the operations that were in flight with the wrong one', 10, 13],
  ['only the write during which a read was wrong', 1, 1],
])('keeps %s, before the time for shrinking begins', async (_, needed, left) => {
  const list = { ...listOf(0), operations: listOf(50).operations.with(6, { kind: 'write', changes: [], sync: false }) }
  const race = { ...failure, wrong: { operations: list.operations.toSpliced(7, 0, fullScanOf('default')), at: 7 } }
  const attempt = ({ operations }: OperationList) => Promise.resolve(operations.length >= needed ? race : undefined)
  const failing = new FailingCase(simulatedEnv({ seed: 1 }).addNode('host'), attempt, list, race)
  await failing.measureOriginal()
  await failing.dropTail()
  expect(failing.list.operations).toHaveLength(left)
})
