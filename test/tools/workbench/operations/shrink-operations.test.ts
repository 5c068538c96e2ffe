import { expect, it } from 'vitest'
import { countKeys } from '#database/raw-engines/operations/bulk-operations'
import type { OperationList } from '#database/raw-engines/operations/operation'
import { formatOperations, parseOperations } from '#database/raw-engines/operations/operation-text'
import { shrinkOperations } from '#tools/workbench/operations/shrink-operations'
import { lsmEngine } from '../planted/lsm-engine'
import { runOn, testedModule } from '../support/run-on'

const heading = '# dingo-sandbox operations 1\n'

it('leaves the operations that fail, and tries none that read from a snapshot that was not taken', async () => {
  const list = parseOperations(
    `${heading}put default 'a' 'x'; put default 'b' 'y'; sync\nsnapshot 1\nflush\nget @1 default 'a' 'b'\nrelease 1\ncompact\nget default 'a'\n`,
  )
  /** As if reads from snapshots failed after a write of `b`. */
  const fails = ({ operations }: OperationList) => {
    const taken = new Set<unknown>(['now'])
    for (const operation of operations) {
      if (operation.kind === 'snapshot') taken.add(operation.snapshot)
      if ('at' in operation) expect(taken).toContain(operation.at)
    }
    const text = formatOperations({ columnFamilies: [], operations })
    return Promise.resolve(/put default 'b'[^]*get @1/.test(text))
  }
  const shortest = await shrinkOperations(list, fails, () => true)
  expect(formatOperations(shortest.list)).toBe(`${heading}put default 'b' ''\nsnapshot 1\nget @1 default 'b'\n`)
})

it('finds how many keys are needed', async () => {
  const list = parseOperations(
    `${heading}put-many default 50..9000 step 2 batch 100 bytes 5..90 seed 1\nget default '3'\ncompact\nput-many default 1..5000 bytes 0..9 seed 2\nget default '17'\n`,
  )
  const fails = ({ operations }: OperationList) => {
    const keys = operations.reduce((sum, each) => sum + (each.kind === 'put-many' ? countKeys(each) : 0), 0)
    return Promise.resolve(keys > 6_553 && operations.at(-1)?.kind === 'get')
  }
  const shortest = await shrinkOperations(list, fails, () => true)
  expect(formatOperations(shortest.list)).toBe(
    `${heading}put-many default 0..6554 bytes 0..0 seed 2\nget default '17'\n`,
  )
})

it('ends by itself if a single key of many is enough', async () => {
  const list = parseOperations(`${heading}put-many default 0..9 bytes 99..99 seed 1\nget default '0'\n`)
  const fails = ({ operations: [first, second] }: OperationList) =>
    Promise.resolve(first?.kind === 'put-many' && first.minBytes === 99 && second !== undefined)
  let attemptsLeft = 100
  await shrinkOperations(list, fails, () => (attemptsLeft -= 1) > 0)
  expect(attemptsLeft).toBeGreaterThan(0)
})

it('omits more operations of a known defect, while the user reads about it', async () => {
  const engine = await testedModule(lsmEngine, { defect: 'delete range includes its end' })
  const text = `# dingo-sandbox operations 1
put default 'b' '1'
put default 'x' '1'
delete-range default 'a'..'b'
scan default`
  const { findings } = await runOn(engine, 'differential', [1], {
    operations: parseOperations(text),
    isShortening: true,
  })
  expect(findings).toMatchObject([{ shortened: { left: 3, all: 4 } }])
  expect(findings[0]?.operations).not.toContain("'x'")
})

it('shortens without a time limit if it is thorough, and reports each shorter list', async () => {
  const engine = await testedModule(lsmEngine, { defect: 'delete range includes its end' })
  const others = "put default 'x' '1'\n".repeat(20)
  const operations = parseOperations(
    `# dingo-sandbox operations 1\n${others}put default 'b' '1'\n${others}delete-range default 'a'..'b'\nscan default\n${others}`,
  )
  const options = { operations, isShortening: true, isThorough: true, tickMs: 60_000 }
  const { findings } = await runOn(engine, 'differential', [1], options)
  expect(findings[0]?.shortened).toEqual({ left: 63, all: 63, isUnfinished: true })
  expect(findings.at(-1)?.shortened).toEqual({ left: 3, all: 63, isUnfinished: false })
})

it.each([
  ['two of its keys', 2, (keys: readonly string[]) => keys.includes('k7') && keys.includes('k1500')],
  ['more than 1,024 deletes', 1_025, (keys: readonly string[]) => keys.length > 1_024],
])('shrinks a batch of thousands in few attempts if the defect needs %s', async (_, needed, isWrong) => {
  const list = parseOperations(
    heading + Array.from({ length: 3_000 }, (__, at) => `delete default 'k${at}'`).join('; '),
  )
  const decoder = new TextDecoder()
  const deletedKeys = ({ operations: [write] }: OperationList) =>
    write?.kind === 'write'
      ? write.changes.flatMap((change) => (change.kind === 'delete' ? decoder.decode(change.key) : []))
      : []
  const shortest = await shrinkOperations(
    list,
    (candidate) => Promise.resolve(isWrong(deletedKeys(candidate))),
    () => true,
  )
  expect(deletedKeys(shortest.list)).toHaveLength(needed)
  expect(shortest.attempts).toBeLessThan(150)
})
