import { describe, expect } from 'vitest'
import { Errno } from '#proto/dingodb/error_pb'
import {
  compareAndSet,
  deleteKeys,
  deleteRange,
  expectErrno,
  put,
  putIfAbsent,
  type ConformanceTest,
} from './conformance-context'

export function describeWrites(test: ConformanceTest): void {
  describe('writes', () => {
    test('sets and replaces values with growing timestamps', async (context) => {
      const region = await context.addRegion()
      const first = await context.write(region, put({ b: '1', c: '1' }))
      const second = await context.write(region, put({ b: '2' }))
      expect(second.ts).toBeGreaterThan(first.ts)
      expect(first.keyStates).toEqual([])
      expect(await context.pairs(region)).toEqual(['b=2', 'c=1'])
      expect(await context.get(region, 'd')).toBeUndefined()
    })

    test('stores an empty value', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: '' }))
      expect(await context.get(region, 'b')).toBe('')
    })

    test('accepts a write without changes', async (context) => {
      const region = await context.addRegion()
      expect(await context.write(region, put({}))).toMatchObject({ keyStates: [] })
    })

    test('sets only missing keys in a put-if-absent', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: 'old' }))
      expect((await context.write(region, putIfAbsent({ b: 'new', c: 'new' }, false))).keyStates).toEqual([false, true])
      expect(await context.pairs(region)).toEqual(['b=old', 'c=new'])
    })

    test('sets all keys or none in an atomic put-if-absent', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: 'old' }))
      const refused = await context.write(region, putIfAbsent({ c: 'new', b: 'new' }, true))
      expect(refused.keyStates).toEqual([false, false])
      expect(await context.pairs(region)).toEqual(['b=old'])
      expect((await context.write(region, putIfAbsent({ c: 'new', d: 'new' }, true))).keyStates).toEqual([true, true])
      expect(await context.pairs(region)).toEqual(['b=old', 'c=new', 'd=new'])
    })

    test('treats deleted and expired keys as missing in a put-if-absent', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: 'old' }))
      await context.write(region, put({ c: 'old' }, context.fixture.nowMs() + 1000))
      await context.write(region, deleteKeys('b'))
      expect((await context.write(region, putIfAbsent({ c: 'new' }, false))).keyStates).toEqual([false])
      await context.fixture.advance(1001)
      expect((await context.write(region, putIfAbsent({ b: 'new', c: 'new' }, true))).keyStates).toEqual([true, true])
      expect(await context.pairs(region)).toEqual(['b=new', 'c=new'])
    })

    test('compares each key on its own in a compare-and-set', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: '1', c: '1', d: '1', e: '' }))
      const changes = { b: ['1', '2'], c: ['x', '2'], d: ['1', ''], e: ['', '2'], f: ['', '2'], g: ['x', '2'] } as const
      const { keyStates } = await context.write(region, compareAndSet(changes, false))
      // An empty expected value matches a missing key and an empty value. An empty new value deletes the key.
      expect(keyStates).toEqual([true, false, true, true, true, false])
      expect(await context.pairs(region)).toEqual(['b=2', 'c=1', 'e=2', 'f=2'])
    })

    test('sets all keys or none in an atomic compare-and-set', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: '1', c: '1' }))
      const refused = await context.write(region, compareAndSet({ b: ['1', '2'], c: ['x', '2'] }, true))
      expect(refused.keyStates).toEqual([false, false])
      expect(await context.pairs(region)).toEqual(['b=1', 'c=1'])
      const set = await context.write(region, compareAndSet({ b: ['1', '2'], c: ['1', ''], d: ['', '3'] }, true))
      expect(set.keyStates).toEqual([true, true, true])
      expect(await context.pairs(region)).toEqual(['b=2', 'd=3'])
    })

    test('refuses the whole write when an atomic compare-and-set expects a value of a missing key', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: '1' }))
      const missing = compareAndSet({ b: ['1', '2'], c: ['x', '2'] }, true)
      await expectErrno(context.write(region, missing), Errno.EKEY_NOT_FOUND)
      expect(await context.pairs(region)).toEqual(['b=1'])
      await context.write(region, put({ c: '1' }))
      expect(await context.pairs(region)).toEqual(['b=1', 'c=1'])
    })

    test('returns which keys existed when it deletes them', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: '1', c: '1' }))
      expect((await context.write(region, deleteKeys('b', 'd', 'b'))).keyStates).toEqual([true, false, true])
      expect((await context.write(region, deleteKeys('b'))).keyStates).toEqual([false])
      expect(await context.pairs(region)).toEqual(['c=1'])
    })

    test('removes all versions of the keys in a delete range', async (context) => {
      const region = await context.addRegion()
      const { ts } = await context.write(region, put({ b: '1', c: '1', d: '1' }))
      await context.write(region, put({ c: '2' }))
      await context.write(region, deleteKeys('d'))
      await context.write(region, deleteRange('b', 'c~'))
      expect(await context.pairs(region)).toEqual([])
      expect(await context.pairs(region, region.range, ts)).toEqual(['d=1'])
      const versions = await (await context.reader(region)).versions(region.range)
      expect(versions.map(({ kind }) => kind)).toEqual(['delete', 'put'])
    })

    test('applies concurrent writes of different kinds in order', async (context) => {
      const region = await context.addRegion()
      const writes = [
        put({ b: '1' }),
        putIfAbsent({ b: '2', c: '2' }, false),
        compareAndSet({ c: ['2', '3'] }, false),
        deleteKeys('b'),
        deleteRange('x', 'y'),
      ]
      const results = await Promise.all(writes.map((datum) => context.write(region, datum)))
      expect(results.flatMap(({ keyStates }) => keyStates)).toEqual([false, true, true, true])
      expect(await context.pairs(region)).toEqual(['c=3'])
    })

    test('applies each concurrent write to the result of the earlier ones', async (context) => {
      const region = await context.addRegion()
      const writes = Array.from({ length: 40 }, (_, number) =>
        context.write(region, compareAndSet({ b: [number === 0 ? '' : String(number), String(number + 1)] }, false)),
      )
      const results = await Promise.all(writes)
      expect(results.every(({ keyStates }) => keyStates[0])).toBe(true)
      expect(await context.get(region, 'b')).toBe('40')
      const contenders = Array.from({ length: 20 }, () => context.write(region, putIfAbsent({ c: 'x' }, false)))
      const won = (await Promise.all(contenders)).filter(({ keyStates }) => keyStates[0])
      expect(won).toHaveLength(1)
    })

    test('applies a concurrent write to the result of an earlier delete range', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: '1' }))
      const [, , last] = await Promise.all([
        context.write(region, putIfAbsent({ c: '1' }, false)),
        context.write(region, deleteRange('b', 'd')),
        context.write(region, putIfAbsent({ b: '2', c: '2' }, true)),
      ])
      expect(last.keyStates).toEqual([true, true])
      expect(await context.pairs(region)).toEqual(['b=2', 'c=2'])
    })
  })
}
