import type { RawReader } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import {
  bytes,
  countLabels,
  fillEngine,
  getText,
  keysOf,
  pairsOf,
  putAll,
  text,
  type ConformanceContext,
} from './conformance-context'

/** Registers the conformance tests of snapshots: isolation from later writes. */
export function describeSnapshots({ describe, test, expect }: ConformanceContext): void {
  describe('snapshots', () => {
    test('keeps snapshots of all families unchanged by later writes', async (engine) => {
      await putAll(engine, { a: '1', b: '1' })
      await putAll(engine, { a: '1' }, 'alpha')
      const snapshot = engine.snapshot()
      const batch = new RawWriteBatch().put(bytes('a'), bytes('2')).delete(bytes('b')).put(bytes('c'), bytes('2'))
      await engine.write(batch.deleteRange({}, 'alpha').put(bytes('z'), bytes('2'), 'beta'))
      await engine.flush()
      await engine.compact()
      expect(await pairsOf(snapshot)).toEqual(['a=1', 'b=1'])
      expect(await pairsOf(snapshot, { reverse: true })).toEqual(['b=1', 'a=1'])
      expect(await pairsOf(snapshot, { columnFamily: 'alpha' })).toEqual(['a=1'])
      expect(await pairsOf(snapshot, { columnFamily: 'beta' })).toEqual([])
      expect(await getText(snapshot, 'a')).toBe('1')
      expect(await getText(snapshot, 'a', 'alpha')).toBe('1')
      expect(await snapshot.getMany([bytes('a'), bytes('c')])).toEqual([bytes('1'), undefined])
      expect(await pairsOf(engine)).toEqual(['a=2', 'c=2'])
      await snapshot.close()
    })

    test('reads each key from the correct state, from a snapshot and the engine in any order', async (engine) => {
      await putAll(engine, { a: '1', b: '1' })
      const snapshot = engine.snapshot()
      await putAll(engine, { a: '2', b: '2' })
      const expectBothKeys = async (reader: RawReader, value: string) => {
        expect(await getText(reader, 'a')).toBe(value)
        expect((await reader.getMany([bytes('b')])).map(text)).toEqual([value])
      }
      for (let repetition = 0; repetition < 2; repetition++) {
        await expectBothKeys(snapshot, '1')
        await expectBothKeys(engine, '2')
      }
      await putAll(engine, { a: '3', b: '3' })
      for (let repetition = 0; repetition < 2; repetition++) {
        await expectBothKeys(engine, '3')
        await expectBothKeys(snapshot, '1')
      }
      await snapshot.close()
    })

    test('reads the state of each of many snapshots', async (engine) => {
      const snapshots = []
      for (let version = 0; version < 20; version++) {
        snapshots.push(engine.snapshot())
        await putAll(engine, { [`key ${String(version).padStart(2, '0')}`]: 'x', same: String(version) })
      }
      for (const [version, snapshot] of snapshots.entries()) {
        expect(await getText(snapshot, 'same')).toBe(version === 0 ? undefined : String(version - 1))
        expect(await keysOf(snapshot)).toHaveLength(version === 0 ? 0 : version + 1)
        await snapshot.close()
      }
    })

    test('iterates over a complete snapshot while all data is replaced', async (engine) => {
      await fillEngine(engine, 3000, 20)
      const snapshot = engine.snapshot()
      const iterator = snapshot.iterate({ reverse: true })
      await iterator.next()
      await engine.write(new RawWriteBatch().deleteRange({}))
      await fillEngine(engine, 100, 5)
      let count = 1
      for await (const { value } of iterator) count += value.length === 20 ? 1 : 0
      expect(count, countLabels.keys).toBe(3000)
      await snapshot.close()
    })
  })
}
