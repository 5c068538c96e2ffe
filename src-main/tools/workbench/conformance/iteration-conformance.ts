import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { prefixRange } from '#database/model/key-range'
import type { RawEngine, RawIterator } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import {
  bytes,
  countLabels,
  fillEngine,
  keysOf,
  numberKey,
  pairsOf,
  putAll,
  text,
  type ConformanceContext,
  type TestFunctions,
} from './conformance-context'

const letters = { a: '1', b: '2', c: '3', d: '4', e: '5' }

/** Registers the conformance tests of iterators: order, bounds, limits, paging and seeking. */
export function describeIteration({ describe, open, test, expect }: ConformanceContext): void {
  const reopen = async (engine: RawEngine): Promise<RawEngine> => {
    await engine.close()
    return open()
  }

  describe('iteration', () => {
    test('iterates in order of unsigned bytes, with prefixes first', async (engine) => {
      const sortedHexKeys = ['00', '0000', '0001', '01', '7f', '7fff', '80', 'c3a4', 'ff', 'ff00', 'ffff']
      const keys = sortedHexKeys.map((hex) => new Uint8Array(Buffer.from(hex, 'hex')))
      const batch = new RawWriteBatch()
      for (const key of [...keys].reverse()) batch.put(key, bytes('x'))
      await engine.write(batch)
      const iteratedEntries: Uint8Array[] = []
      for await (const { key } of engine.iterate()) iteratedEntries.push(key)
      expect(iteratedEntries).toEqual(keys)
      expect([...keys].sort(compareBytes)).toEqual(keys)
    })

    test('returns no entries when it iterates over an empty engine', async (engine) => {
      expect(await keysOf(engine)).toEqual([])
      expect(await keysOf(engine, { reverse: true })).toEqual([])
      expect(await engine.iterate().next()).toBeUndefined()
    })

    test('iterates only over the keys of a range, in both directions', async (engine) => {
      await putAll(engine, letters)
      const cases: Array<[start: string | undefined, end: string | undefined, expected: string]> = [
        ['b', 'd', 'bc'],
        [undefined, 'c', 'ab'],
        ['c', undefined, 'cde'],
        ['aa', 'cc', 'bc'],
        ['b', 'b', ''],
        ['x', 'z', ''],
        [undefined, 'a', ''],
      ]
      for (const [start, end, expected] of cases) {
        const bound = (key: string | undefined): Uint8Array | undefined => (key === undefined ? undefined : bytes(key))
        const options = { range: { start: bound(start), end: bound(end) } }
        expect(await keysOf(engine, options)).toEqual([...expected])
        expect(await keysOf(engine, { ...options, reverse: true })).toEqual([...expected].reverse())
      }
    })

    test('iterates over all keys with a prefix, including 0xff', async (engine) => {
      const batch = new RawWriteBatch()
      for (const key of [[1], [1, 0xff], [1, 0xff, 7], [2], [0xff], [0xff, 0xff], [0xff, 0xff, 1]]) {
        batch.put(Uint8Array.from(key), bytes('x'))
      }
      await engine.write(batch)
      const count = async (...prefix: number[]): Promise<number> =>
        (await keysOf(engine, { range: prefixRange(Uint8Array.from(prefix)) })).length
      expect(await count(1), countLabels.keys).toBe(3)
      expect(await count(1, 0xff), countLabels.keys).toBe(2)
      expect(await count(0xff), countLabels.keys).toBe(3)
      expect(await count(0xff, 0xff), countLabels.keys).toBe(2)
      expect(await count(), countLabels.keys).toBe(7)
      expect(await keysOf(engine, { range: { start: keyAfter(Uint8Array.from([0xff, 0xff])) } })).toHaveLength(1)
    })

    test('stops an iteration at its limit, in both directions', async (engine) => {
      await putAll(engine, letters)
      expect(await keysOf(engine, { limit: 0 })).toEqual([])
      expect(await keysOf(engine, { limit: 2 })).toEqual(['a', 'b'])
      expect(await keysOf(engine, { limit: 2, reverse: true })).toEqual(['e', 'd'])
      expect(await keysOf(engine, { limit: 5 })).toHaveLength(5)
      expect(await keysOf(engine, { limit: 50, range: { start: bytes('d') } })).toEqual(['d', 'e'])
    })

    test('iterates with empty values if only keys are requested', async (engine) => {
      await putAll(engine, letters)
      expect(await pairsOf(engine, { keysOnly: true, limit: 2 })).toEqual(['a=', 'b='])
    })

    for (const reverse of [false, true]) {
      for (const [count, valueBytes] of [
        [5000, 10],
        [200, 40_000],
      ] as const) {
        const direction = reverse ? 'backwards' : 'forwards'
        test(`iterates ${direction} over ${count} entries of ${valueBytes} bytes without gaps or duplicates`, async (engine) => {
          await fillEngine(engine, count, valueBytes)
          const expected = Array.from({ length: count }, (_, index) =>
            text(numberKey(reverse ? count - 1 - index : index)),
          )
          const iteratedEntries: Array<string | undefined> = []
          for await (const { key, value } of engine.iterate({ reverse })) {
            iteratedEntries.push(text(key))
            const expectedValue = new Uint8Array(valueBytes).fill(Number(text(key)))
            if (Buffer.compare(value, expectedValue) !== 0) expect(value).toEqual(expectedValue)
          }
          expect(iteratedEntries).toEqual(expected)
          const limitedKeys = await keysOf(engine, { reverse, limit: count - 7 })
          expect(limitedKeys).toHaveLength(count - 7)
        })
      }
    }

    test('iterates over small entries that are followed by large ones', async (engine) => {
      await fillEngine(engine, 1000, 10)
      const batch = new RawWriteBatch()
      for (let number = 1000; number < 1020; number++) batch.put(numberKey(number), new Uint8Array(512 * 1024))
      await engine.write(batch)
      expect(await keysOf(engine)).toHaveLength(1020)
      expect(await keysOf(engine, { reverse: true })).toHaveLength(1020)
    })

    test('returns pages of at most 4 MiB or one entry, for any mix of sizes', async (engine) => {
      const valueSizes = await fillWithMixedSizes(engine)
      await expectBoundedPages(expect, engine, valueSizes)
      const reopenedEngine = engine.supports.persistent ? await reopen(engine) : engine
      await expectBoundedPages(expect, reopenedEngine, valueSizes)
    })

    test('limits pages correctly after large values were deleted or replaced by small ones', async (engine) => {
      const valueSizes = await fillWithMixedSizes(engine)
      const batch = new RawWriteBatch().put(numberKey(300), bytes('small')).delete(numberKey(301))
      await engine.write(batch.deleteRange({ start: numberKey(303), end: numberKey(400) }))
      valueSizes.set(300, 5).delete(301)
      for (let number = 303; number < 400; number += 1) valueSizes.delete(number)
      await expectBoundedPages(expect, engine, valueSizes)
    })

    test('omits only large values if an iteration skips them', async (engine) => {
      const valueSizes = await fillWithMixedSizes(engine)
      for (const reverse of [false, true]) {
        const iteratedEntries: KeySize[] = []
        for await (const { key, value } of engine.iterate({ reverse, skipLargeValues: true })) {
          iteratedEntries.push({ key: text(key), bytes: value.length || (valueSizes.get(Number(text(key))) ?? 0) })
        }
        expect(iteratedEntries).toEqual(reverse ? keySizes(valueSizes).toReversed() : keySizes(valueSizes))
      }
    })

    test('seeks an iterator forward in both directions, within its range and snapshot', async (engine) => {
      await fillEngine(engine, 1000, 10)
      const range = { start: numberKey(100), end: numberKey(900) }
      const forwardIterator = engine.iterate({ range })
      const backwardIterator = engine.iterate({ range, reverse: true })
      const nextKey = async (iterator: RawIterator) => text((await iterator.next())?.key)
      expect(await nextKey(forwardIterator)).toBe('00000100')
      expect(await nextKey(backwardIterator)).toBe('00000899')
      await engine.write(new RawWriteBatch().deleteRange({}))
      forwardIterator.seek(numberKey(500))
      backwardIterator.seek(numberKey(500))
      expect([await nextKey(forwardIterator), await nextKey(forwardIterator)]).toEqual(['00000500', '00000501'])
      expect([await nextKey(backwardIterator), await nextKey(backwardIterator)]).toEqual(['00000500', '00000499'])
      forwardIterator.seek(bytes('00000600x'))
      backwardIterator.seek(bytes('00000400x'))
      expect(await nextKey(forwardIterator)).toBe('00000601')
      expect(await nextKey(backwardIterator)).toBe('00000400')
      forwardIterator.seek(numberKey(950))
      backwardIterator.seek(numberKey(50))
      expect(await nextKey(forwardIterator)).toBeUndefined()
      expect(await nextKey(backwardIterator)).toBeUndefined()
      await forwardIterator.close()
      await backwardIterator.close()
    })

    test('returns each entry once when an iterator reads single entries and pages', async (engine) => {
      await fillEngine(engine, 1000, 10)
      const iterator = engine.iterate()
      const keys: string[] = []
      const addKeys = (...entries: ReadonlyArray<{ key: Uint8Array }>): void => {
        for (const { key } of entries) keys.push(Buffer.from(key).toString())
      }
      for (let page = await iterator.nextPage(); page.length > 0; page = await iterator.nextPage()) {
        for (const entry of page) addKeys(entry)
        const singleEntry = await iterator.next()
        if (singleEntry !== undefined) addKeys(singleEntry)
      }
      expect(keys).toEqual(Array.from({ length: 1000 }, (_, number) => Buffer.from(numberKey(number)).toString()))
      expect(await iterator.next()).toBeUndefined()
      expect(await iterator.nextPage()).toEqual([])
    })

    test('iterates over the state at its creation, despite later writes', async (engine) => {
      await fillEngine(engine, 2000, 10)
      const iterator = engine.iterate()
      const firstEntry = await iterator.next()
      await engine.write(new RawWriteBatch().deleteRange({}).put(bytes('0000new'), bytes('x')))
      let count = firstEntry === undefined ? 0 : 1
      for await (const { value } of iterator) count += value.length / 10
      expect(count, countLabels.keys).toBe(2000)
      expect(await keysOf(engine)).toEqual(['0000new'])
    })
  })
}

interface KeySize {
  readonly key: string | undefined
  readonly bytes: number
}

const keySizes = (valueSizes: ReadonlyMap<number, number>): readonly KeySize[] =>
  [...valueSizes].map(([number, bytes]) => ({ key: text(numberKey(number)), bytes }))

/** Writes 600 entries, a few with values above 1 MiB, and returns each value's size by key number. */
async function fillWithMixedSizes(engine: RawEngine): Promise<Map<number, number>> {
  await fillEngine(engine, 600, 10)
  const valueSizes = new Map(Array.from({ length: 600 }, (_, number) => [number, 10]))
  for (const number of [0, 300, 301, 302, 303, 304, 450, 599]) {
    const size = (number % 2 === 0 ? 1.5 : 4.5) * 1024 * 1024
    await engine.write(new RawWriteBatch().put(numberKey(number), new Uint8Array(size)))
    valueSizes.set(number, size)
  }
  return valueSizes
}

async function expectBoundedPages(
  expect: TestFunctions['expect'],
  engine: RawEngine,
  valueSizes: ReadonlyMap<number, number>,
): Promise<void> {
  for (const reverse of [false, true]) {
    const iteratedEntries: KeySize[] = []
    const iterator = engine.iterate({ reverse })
    for (let page = await iterator.nextPage(); page.length > 0; page = await iterator.nextPage()) {
      const pageBytes = page.reduce((sum, { key, value }) => sum + key.length + value.length, 0)
      if (page.length > 1) expect(pageBytes, countLabels.pieceBytes).toBeLessThanOrEqual(4 * 1024 * 1024)
      for (const { key, value } of page) iteratedEntries.push({ key: text(key), bytes: value.length })
    }
    expect(iteratedEntries).toEqual(reverse ? keySizes(valueSizes).toReversed() : keySizes(valueSizes))
  }
}
