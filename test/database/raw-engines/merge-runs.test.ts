import { describe, expect, it } from 'vitest'
import { SeededRandom } from '#base/env'
import type { KeyRange } from '#database/model/key-range'
import { mergeRuns, runOfDeletions, type Run } from '#database/raw-engines/native-files/merge-runs'
import { EntryType } from '#database/raw-engines/native-files/table-file'
import { upTo } from '#test/support/turns'

const keyOf = (number: number) => Uint8Array.of(number >> 8, number)
const rangeOf = (start: number, end: number): KeyRange => ({ start: keyOf(start), end: keyOf(end) })

/** Returns a run with one key in each part. */
const runOf = (sequences: readonly number[]): Run =>
  sequences.map((sequence, number) => {
    const entries = [{ key: keyOf(number), value: keyOf(number), sequence, type: EntryType.value }]
    return { range: rangeOf(number, number + 1), read: () => Promise.resolve({ entries }) }
  })

async function numbersIn(runs: readonly Run[], range: KeyRange, isReverse: boolean): Promise<number[]> {
  const numbers: number[] = []
  for await (const page of mergeRuns(runs, range, { isReverse }))
    numbers.push(...page.map(({ key }) => key[0]! * 256 + key[1]!))
  return isReverse ? numbers.reverse() : numbers
}

describe.each([false, true])('a merge of runs (reverse: %s)', (isReverse) => {
  it('looks at few of the blocks and range deletions outside its range', async () => {
    let lookCount = 0
    const counted = (run: Run): Run =>
      new Proxy(run, { get: (...access) => ((lookCount += 1), Reflect.get(...access)) })
    const deletions = upTo(5_000).map((half) => ({ ...rangeOf(2 * half, 2 * half + 1), sequence: 2 }))
    const runs = [runOf(upTo(10_000).map(() => 1)), runOfDeletions(deletions)].map(counted)
    expect(await numbersIn(runs, rangeOf(7_000, 7_006), isReverse)).toEqual([7_001, 7_003, 7_005])
    expect(lookCount).toBeLessThan(100)
  })

  it('leaves out exactly the keys that a later range deletion covers, if deletions overlap', async () => {
    for (let seed = 1; seed <= 100; seed += 1) {
      const random = new SeededRandom(seed)
      const sequences = upTo(40).map(() => 2 * random.integer(1, 10))
      const deletions = upTo(8).map(() => {
        const start = random.integer(0, 39)
        return { start, end: start + random.integer(0, 12), sequence: 2 * random.integer(0, 10) + 1 }
      })
      const encoded = deletions.map(({ start, end, sequence }) => ({ ...rangeOf(start, end), sequence }))
      const runs = [runOf(sequences), runOfDeletions(encoded.slice(0, 5)), runOfDeletions(encoded.slice(5))]
      const isDeleted = (number: number) =>
        deletions.some(({ start, end, sequence }) => start <= number && number < end && sequence > sequences[number]!)
      const expected = upTo(35).filter((number) => number >= 5 && !isDeleted(number))
      expect(await numbersIn(runs, rangeOf(5, 35), isReverse), `seed ${seed}`).toEqual(expected)
    }
  })
})
