import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import {
  bytes,
  countLabels,
  getText,
  fillEngine,
  keysOf,
  numberKey,
  yieldToEventLoop,
  pairsOf,
  putAll,
  text,
  type ConformanceContext,
} from './conformance-context'

/** Registers the conformance tests of reads, writes, column families, batches, compaction and range deletes. */
export function describeReadsAndWrites({ describe, test, testIf, open, expect }: ConformanceContext): void {
  describe('reads and writes', () => {
    test('returns the value of a written key, and undefined for other keys', async (engine) => {
      await putAll(engine, { a: '1', b: '2' })
      expect(await getText(engine, 'a')).toBe('1')
      expect(await engine.get(bytes('c'))).toBeUndefined()
    })

    test('replaces and deletes stored values', async (engine) => {
      await putAll(engine, { a: '1', b: '2' })
      await engine.write(new RawWriteBatch().put(bytes('a'), bytes('3')).delete(bytes('b')).delete(bytes('never was')))
      expect(await pairsOf(engine)).toEqual(['a=3'])
    })

    test('returns the value of the last write, however often a key was read before', async (engine) => {
      const cases: Array<[string, RawWriteBatch]> = [
        ['1', new RawWriteBatch().put(bytes('a'), bytes('1')).put(bytes('a'), bytes('other'), 'alpha')],
        ['2', new RawWriteBatch().put(bytes('a'), bytes('2'))],
        ['', new RawWriteBatch().delete(bytes('a'))],
        ['3', new RawWriteBatch().put(bytes('a'), bytes('3'))],
        ['', new RawWriteBatch().deleteRange({ start: bytes('a'), end: bytes('b') })],
        ['4', new RawWriteBatch().put(bytes('a'), bytes('4'))],
        ['', new RawWriteBatch().deleteRange({})],
      ]
      for (const [remainingData, batch] of cases) {
        await engine.write(batch)
        const expected = remainingData === '' ? undefined : remainingData
        for (let repetition = 0; repetition < 2; repetition++) {
          expect(await getText(engine, 'a')).toBe(expected)
          expect((await engine.getMany([bytes('a')])).map(text)).toEqual([expected])
          expect(await getText(engine, 'a', 'alpha')).toBe('other')
        }
      }
    })

    test('reads several keys in the requested order, including missing and repeated ones', async (engine) => {
      await putAll(engine, { a: '1', c: '' })
      const values = await engine.getMany([bytes('c'), bytes('b'), bytes('a'), bytes('c')])
      expect(values).toEqual([new Uint8Array(0), undefined, bytes('1'), new Uint8Array(0)])
      expect(await engine.getMany([])).toEqual([])
    })

    test('distinguishes an empty value from a missing one', async (engine) => {
      await engine.write(new RawWriteBatch().put(bytes('empty'), new Uint8Array(0)))
      expect(await engine.get(bytes('empty'))).toEqual(new Uint8Array(0))
      expect(await pairsOf(engine)).toEqual(['empty='])
    })

    test('stores a value of 1 MiB', async (engine) => {
      const value = new Uint8Array(1024 * 1024).map((_, index) => index * 31)
      await engine.write(new RawWriteBatch().put(bytes('large'), value))
      const storedValue = await engine.get(bytes('large'))
      expect(storedValue?.length, countLabels.valueBytes).toBe(value.length)
      if (Buffer.compare(storedValue ?? bytes(''), value) !== 0) expect(storedValue).toEqual(value)
    })

    test('distinguishes the longest keys by their last byte', async (engine) => {
      const longestKey = new Uint8Array(engine.supports.limits.maxKeyBytes).fill(0xff)
      const precedingKey = longestKey.slice()
      precedingKey[precedingKey.length - 1] = 0xfe
      await engine.write(new RawWriteBatch().put(longestKey, bytes('long')).put(precedingKey, bytes('almost')))
      expect(await engine.get(longestKey)).toEqual(bytes('long'))
      expect(await pairsOf(engine, { range: { start: longestKey } })).toHaveLength(1)
      await engine.write(new RawWriteBatch().deleteRange({ start: precedingKey }))
      expect(await pairsOf(engine)).toEqual([])
    })

    test('returns plain arrays that belong to the caller', async (engine) => {
      await putAll(engine, { a: '123' })
      const first = await engine.get(bytes('a'))
      expect(first?.constructor.name).toBe('Uint8Array')
      first?.fill(0)
      const [entry] = await engine.iterate().nextPage()
      entry?.key.fill(0)
      entry?.value.fill(0)
      expect(await pairsOf(engine)).toEqual(['a=123'])
    })

    test('copies keys and values of a write, including Buffers', async (engine) => {
      for (const encode of [bytes, (source: string) => Buffer.from(source)]) {
        const key = encode('key')
        const value = encode('value')
        await engine.write(new RawWriteBatch().put(key, value))
        key.fill(0)
        value.fill(0)
        expect(await pairsOf(engine)).toEqual(['key=value'])
      }
    })

    test('accepts keys and values that are parts of larger arrays', async (engine) => {
      const backingArray = bytes('..key..value..')
      await engine.write(new RawWriteBatch().put(backingArray.subarray(2, 5), backingArray.subarray(7, 12)))
      expect(await getText(engine, 'key')).toBe('value')
    })
  })

  describe('column families', () => {
    test('stores the same key separately in each column family', async (engine) => {
      await putAll(engine, { a: 'default' })
      await putAll(engine, { a: 'alpha', b: 'alpha' }, 'alpha')
      await putAll(engine, { a: 'beta' }, 'beta')
      await engine.write(new RawWriteBatch().deleteRange({}, 'alpha'))
      expect(await pairsOf(engine)).toEqual(['a=default'])
      expect(await pairsOf(engine, { columnFamily: 'alpha' })).toEqual([])
      expect(await pairsOf(engine, { columnFamily: 'beta', reverse: true })).toEqual(['a=beta'])
      expect(await engine.getMany([bytes('a')], { columnFamily: 'beta' })).toEqual([bytes('beta')])
    })

    test('separates column families at their smallest and greatest keys', async (engine) => {
      const first = new Uint8Array([0])
      const greatestKey = new Uint8Array(300).fill(0xff)
      const batch = new RawWriteBatch()
      for (const family of engine.columnFamilies)
        batch.put(first, bytes(family), family).put(greatestKey, bytes(family), family)
      await engine.write(batch)
      for (const columnFamily of engine.columnFamilies) {
        for (const reverse of [false, true]) {
          const values = []
          for await (const { value } of engine.iterate({ columnFamily, reverse })) values.push(value)
          expect(values).toEqual([bytes(columnFamily), bytes(columnFamily)])
        }
      }
    })

    testIf(
      { persistent: true },
      'opens existing column families that were not requested, and creates new ones',
      async (engine) => {
        await putAll(engine, { a: 'alpha' }, 'alpha')
        await engine.close()
        const secondEngine = await open(['beta', 'gamma'])
        expect(secondEngine.columnFamilies).toEqual(['default', 'alpha', 'beta', 'gamma'])
        expect(await getText(secondEngine, 'a', 'alpha')).toBe('alpha')
        await putAll(secondEngine, { g: 'gamma' }, 'gamma')
        await secondEngine.close()
        const thirdEngine = await open([])
        expect(await getText(thirdEngine, 'g', 'gamma')).toBe('gamma')
      },
    )
  })

  describe('batches', () => {
    test('applies operations on one key in order', async (engine) => {
      await putAll(engine, { a: 'before', b: 'before' })
      const batch = new RawWriteBatch()
      batch.put(bytes('a'), bytes('1')).delete(bytes('a')).put(bytes('a'), bytes('2'))
      batch.put(bytes('b'), bytes('1')).delete(bytes('b'))
      await engine.write(batch)
      expect(await pairsOf(engine)).toEqual(['a=2'])
    })

    test('applies a delete range to earlier operations of a batch, not to later ones', async (engine) => {
      await putAll(engine, { b: 'stored', c: 'stored' })
      const batch = new RawWriteBatch()
      batch.put(bytes('a'), bytes('early')).put(bytes('b'), bytes('early')).put(bytes('b'), bytes('early'), 'alpha')
      batch.deleteRange({ start: bytes('a'), end: bytes('d') })
      batch.put(bytes('c'), bytes('late'))
      await engine.write(batch)
      expect(await pairsOf(engine)).toEqual(['c=late'])
      expect(await pairsOf(engine, { columnFamily: 'alpha' })).toEqual(['b=early'])
    })

    test('writes a batch with several column families atomically', async (engine) => {
      await putAll(engine, { a: 'old' })
      const batch = new RawWriteBatch().put(bytes('a'), bytes('new')).put(bytes('a'), bytes('new'), 'alpha')
      await engine.write(batch.delete(bytes('a'), 'beta'))
      expect(await getText(engine, 'a')).toBe('new')
      expect(await getText(engine, 'a', 'alpha')).toBe('new')
    })

    test('shows concurrent readers all of a batch or nothing', async (engine) => {
      let isWriting = true
      const writer = (async () => {
        for (let round = 0; round < 100 && isWriting; round++) {
          const value = bytes(String(round))
          const batch = new RawWriteBatch().put(bytes('a'), value).put(bytes('b'), value, 'alpha')
          await engine.write(batch)
        }
      })().finally(() => {
        isWriting = false
      })
      const reader = (async () => {
        while (isWriting) {
          const snapshot = engine.snapshot()
          const defaultFamilyValue = await getText(snapshot, 'a')
          expect(await getText(snapshot, 'b', 'alpha')).toBe(defaultFamilyValue)
          await snapshot.close()
          await yieldToEventLoop()
        }
      })().finally(() => {
        isWriting = false
      })
      await Promise.all([writer, reader])
    })

    test('writes an empty batch, and the same batch twice', async (engine) => {
      await engine.write(new RawWriteBatch())
      const batch = new RawWriteBatch().put(bytes('a'), bytes('1'))
      await engine.write(batch)
      await engine.write(new RawWriteBatch().delete(bytes('a')))
      await engine.write(batch)
      expect(await pairsOf(engine)).toEqual(['a=1'])
    })

    test('applies many concurrent writes', async (engine) => {
      const writes = Array.from({ length: 200 }, (_, number) => putAll(engine, { [`key ${number}`]: String(number) }))
      await Promise.all(writes)
      expect(await keysOf(engine)).toHaveLength(200)
    })

    test('applies a write with sync, if it supports that', async (engine) => {
      await engine.write(new RawWriteBatch().put(bytes('a'), bytes('1')), { sync: engine.supports.syncWrites })
      expect(await keysOf(engine)).toEqual(['a'])
    })
  })

  describe('space', () => {
    test('estimates the size of a range after a flush', async (engine) => {
      await fillEngine(engine, 2000, 500)
      await engine.flush()
      const totalBytes = await engine.approximateSize({})
      // The values repeat one byte, so engines with compression need only a fraction.
      expect(totalBytes, countLabels.rangeBytes).toBeGreaterThan(20_000)
      expect(totalBytes, countLabels.rangeBytes).toBeLessThan(4_000_000)
      const share = (fraction: number) => Math.ceil(totalBytes * fraction)
      expect(await engine.approximateSize({ start: numberKey(1000) }), countLabels.rangeBytes).toBeLessThan(share(0.75))
      expect(await engine.approximateSize({ start: bytes('x') }), countLabels.rangeBytes).toBeLessThan(share(0.1))
      expect(await engine.approximateSize({}, { columnFamily: 'alpha' }), countLabels.rangeBytes).toBeLessThan(
        share(0.1),
      )
    })

    test('keeps all data during a compaction', async (engine) => {
      await fillEngine(engine, 1000, 100)
      await engine.flush()
      await engine.write(new RawWriteBatch().deleteRange({ start: numberKey(500) }))
      await engine.compact({ range: { start: numberKey(100), end: numberKey(900) } })
      await engine.compact()
      await engine.compact({ columnFamily: 'beta' })
      expect(await keysOf(engine)).toHaveLength(500)
    })
  })

  describe('delete range', () => {
    const letters = { a: '1', b: '2', c: '3', d: '4' }

    test('deletes the start of a delete range, but not its end', async (engine) => {
      await putAll(engine, letters)
      await engine.write(new RawWriteBatch().deleteRange({ start: bytes('b'), end: bytes('d') }))
      expect(await keysOf(engine)).toEqual(['a', 'd'])
    })

    test('deletes all keys on the open side of a delete range without start or end', async (engine) => {
      await putAll(engine, letters)
      await engine.write(new RawWriteBatch().deleteRange({ end: bytes('b') }))
      expect(await keysOf(engine)).toEqual(['b', 'c', 'd'])
      await engine.write(new RawWriteBatch().deleteRange({ start: bytes('c') }))
      expect(await keysOf(engine)).toEqual(['b'])
      await engine.write(new RawWriteBatch().deleteRange({}))
      expect(await keysOf(engine)).toEqual([])
    })

    test('deletes nothing in an empty delete range', async (engine) => {
      await putAll(engine, letters)
      await engine.write(new RawWriteBatch().deleteRange({ start: bytes('b'), end: bytes('b') }))
      expect(await keysOf(engine)).toHaveLength(4)
    })

    test('deletes all or nothing of a batch written at the same time as a delete range', async (engine) => {
      const range = { start: bytes('b'), end: bytes('c') }
      for (let round = 0; round < 20; round++) {
        const initialBatch = new RawWriteBatch()
        for (let number = 0; number < 500; number++) initialBatch.put(bytes(`b${number}`), bytes('old'))
        await engine.write(initialBatch)
        const rangeDeletion = engine.write(new RawWriteBatch().deleteRange(range))
        // Each round delays the write a little more, so that it hits every phase of the range delete.
        for (let turn = 0; turn < round; turn++) await engine.get(bytes('b'))
        const concurrentWrite = engine.write(
          new RawWriteBatch().put(bytes('b1'), bytes('new')).put(bytes('b new'), bytes('new')),
        )
        await Promise.all([rangeDeletion, concurrentWrite])
        const remainingData = await pairsOf(engine, { range })
        expect(remainingData).toEqual(remainingData.length === 0 ? [] : ['b new=new', 'b1=new'])
      }
    })
  })
}
