import type { KeyBounds } from '#database/model/key-range'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import {
  bytes,
  fillEngine,
  getText,
  keysOf,
  conformanceFamilies,
  pairsOf,
  putAll,
  type ConformanceContext,
} from '#tools/workbench/conformance/conformance-context'

const closedError = { code: 'ENGINE_CLOSED' }
const letters = { a: '1', b: '2', c: '3', d: '4', e: '5' }

/** Calls a function and turns a synchronous throw into a rejected promise. */
export const callAsPromise = async (call: () => unknown): Promise<unknown> => call()

/** Registers the tests of what the program does around every raw engine: handles, figures and the checks of input. */
export function describeWrapper({ describe, test, testIf, open, expect }: ConformanceContext): void {
  describe('handles', () => {
    testIf({ persistent: false }, 'starts empty after a restart if the engine is not persistent', async (engine) => {
      await putAll(engine, { a: '1' })
      await engine.close()
      expect(await keysOf(await open())).toEqual([])
    })

    testIf(
      { persistent: true },
      'refuses a second engine on the same directory until the first is closed',
      async (engine) => {
        await putAll(engine, { a: '1' })
        await expect(open()).rejects.toMatchObject({ code: 'ENGINE_LOCKED' })
        expect(await pairsOf(engine)).toEqual(['a=1'])
        await engine.close()
        expect(await pairsOf(await open())).toEqual(['a=1'])
      },
    )

    test('refuses every call after the engine was closed', async (engine) => {
      const iterator = engine.iterate()
      const snapshot = engine.snapshot()
      const stream = engine.exportRange()[Symbol.asyncIterator]()
      await engine.close()
      const calls: Array<() => unknown> = [
        () => engine.get(bytes('a')),
        () => engine.getMany([bytes('a')]),
        () => engine.write(new RawWriteBatch()),
        () => engine.sync(),
        () => engine.flush(),
        () => engine.compact(),
        () => engine.approximateSize({}),
        () => engine.properties(),
        () => engine.inspect(),
        () => engine.findPlace(bytes('a')),
        () => engine.incompleteIngests(),
        () => engine.discardIncompleteIngest({ id: '1', range: {}, columnFamilies: [] }),
        () => engine.ingestRange(() => engine.exportRange()),
        () => engine.iterate(),
        () => engine.snapshot(),
        () => engine.exportRange(),
        () => stream.next(),
        () => iterator.next(),
        () => iterator.nextPage(),
        () => snapshot.get(bytes('a')),
        () => snapshot.getMany([bytes('a')]),
        () => snapshot.iterate(),
      ]
      for (const call of calls) await expect(callAsPromise(call)).rejects.toMatchObject(closedError)
      await iterator.close()
      await snapshot.close()
    })

    test('closes only once when close is called several times', async (engine) => {
      await Promise.all([engine.close(), engine.close()])
      await engine.close()
    })

    test('counts open snapshots and iterators', async (engine) => {
      const snapshot = engine.snapshot()
      const iterator = snapshot.iterate()
      expect(await engine.properties()).toMatchObject({ openSnapshots: 1, openIterators: 1 })
      await snapshot.close()
      await snapshot.close()
      expect(await engine.properties()).toMatchObject({ openSnapshots: 0, openIterators: 0 })
      await expect(iterator.next()).rejects.toMatchObject({ code: 'ENGINE_HANDLE_CLOSED' })
    })

    test('refuses to use a closed snapshot', async (engine) => {
      await fillEngine(engine, 300, 10)
      const snapshot = engine.snapshot()
      const readInFlight = snapshot.get(bytes('00000001'))
      const closePromise = snapshot.close()
      expect(await readInFlight).toHaveLength(10)
      await closePromise
      const handleClosedError = { code: 'ENGINE_HANDLE_CLOSED' }
      await expect(snapshot.get(bytes('a'))).rejects.toMatchObject(handleClosedError)
      await expect(snapshot.getMany([bytes('a')])).rejects.toMatchObject(handleClosedError)
      await expect(callAsPromise(() => snapshot.iterate())).rejects.toMatchObject(handleClosedError)
    })

    test('copies the bounds of an iterator', async (engine) => {
      await putAll(engine, letters)
      for (const encode of [bytes, (source: string) => Buffer.from(source)]) {
        const start = encode('b')
        const end = encode('d')
        const iterator = engine.iterate({ range: { start, end } })
        start.fill(0)
        end.fill(0xff)
        const keys: string[] = []
        for await (const { key } of iterator) keys.push(Buffer.from(key).toString())
        expect(keys).toEqual(['b', 'c'])
      }
    })

    test('releases an iterator when the loop is left', async (engine) => {
      await fillEngine(engine, 500, 10)
      for await (const { key } of engine.iterate()) if (key.length > 0) break
      expect((await engine.properties()).openIterators).toBe(0)
      await keysOf(engine)
      expect((await engine.properties()).openIterators).toBe(0)
    })

    test('refuses a second concurrent call of an iterator', async (engine) => {
      await fillEngine(engine, 500, 10)
      const iterator = engine.iterate()
      await Promise.all([iterator.next(), expect(iterator.next()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })])
      expect(await iterator.next()).toBeDefined()
      await iterator.close()
    })

    test('lists the default family first, then the others by name', async (engine) => {
      expect(engine.columnFamilies).toEqual(['default', ...conformanceFamilies])
    })
  })

  describe('figures', () => {
    test('reports properties of every column family', async (engine) => {
      await putAll(engine, { a: '1' })
      const properties = await engine.properties()
      expect(properties.engine).toBe(engine.name)
      expect(properties.columnFamilies.map(({ name }) => name).sort()).toEqual([...engine.columnFamilies].sort())
      expect(properties).toMatchObject({ openIterators: 0, openSnapshots: 0, operationsUnderWay: 0 })
      if (engine.supports.persistent) expect(properties.directory).toBeDefined()
    })

    test('reports levels and files for inspection, or refuses it with ENGINE_NOT_SUPPORTED', async (engine) => {
      const inspection = engine.inspect()
      if (!engine.supports.inspection && engine.supports.userMethods?.describeFiles !== true) {
        await expect(inspection).rejects.toMatchObject({ code: 'ENGINE_NOT_SUPPORTED' })
        return
      }
      const names = (await inspection).columnFamilies.map(({ name }) => name)
      expect(engine.columnFamilies.filter((name) => names.includes(name))).toEqual(engine.columnFamilies)
    })
  })

  describe('bad input', () => {
    const emptyKey = new Uint8Array(0)
    const oversizedKey = ({ supports }: RawEngine) => new Uint8Array(supports.limits.maxKeyBytes + 1)
    const invertedRange = { start: bytes('b'), end: bytes('a') }
    const notBytes = 'text' as unknown as Uint8Array
    const put = (key: Uint8Array, value: Uint8Array) => new RawWriteBatch().put(key, value)
    const deleteRange = (range: KeyBounds) => new RawWriteBatch().deleteRange(range)
    const cases: Array<[title: string, code: string, call: (engine: RawEngine) => unknown]> = [
      ['get of an empty key', 'ENGINE_INVALID_KEY', (engine) => engine.get(emptyKey)],
      ['get of a key that is too long', 'ENGINE_INVALID_KEY', (engine) => engine.get(oversizedKey(engine))],
      ['get of text', 'INVALID_ARGUMENT', (engine) => engine.get(notBytes)],
      ['one empty key among several', 'ENGINE_INVALID_KEY', (engine) => engine.getMany([bytes('a'), emptyKey])],
      ['put of an empty key', 'ENGINE_INVALID_KEY', () => put(emptyKey, bytes('x'))],
      ['put of a long key', 'ENGINE_INVALID_KEY', (engine) => engine.write(put(oversizedKey(engine), bytes('x')))],
      [
        'delete from a long bound',
        'ENGINE_INVALID_KEY',
        (engine) => engine.write(deleteRange({ start: oversizedKey(engine) })),
      ],
      ['put of a text value', 'INVALID_ARGUMENT', () => put(bytes('a'), notBytes)],
      [
        'put of a value that is too long',
        'ENGINE_INVALID_VALUE',
        (engine) => engine.write(put(bytes('a'), new Uint8Array(engine.supports.limits.maxValueBytes + 1))),
      ],
      ['delete of an empty key', 'ENGINE_INVALID_KEY', () => new RawWriteBatch().delete(emptyKey)],
      ['delete of an inverted range', 'ENGINE_INVALID_RANGE', () => deleteRange(invertedRange)],
      ['delete up to an empty bound', 'ENGINE_INVALID_KEY', () => deleteRange({ end: emptyKey })],
      ['walk over an inverted range', 'ENGINE_INVALID_RANGE', (engine) => engine.iterate({ range: invertedRange })],
      ['walk from an empty bound', 'ENGINE_INVALID_KEY', (engine) => engine.iterate({ range: { start: emptyKey } })],
      ['walk with a negative limit', 'INVALID_ARGUMENT', (engine) => engine.iterate({ limit: -1 })],
      ['walk with half a limit', 'INVALID_ARGUMENT', (engine) => engine.iterate({ limit: 1.5 })],
      ['size of an inverted range', 'ENGINE_INVALID_RANGE', (engine) => engine.approximateSize(invertedRange)],
      ['compaction of an inverted range', 'ENGINE_INVALID_RANGE', (engine) => engine.compact({ range: invertedRange })],
    ]
    const unknownFamilyCases: Array<[title: string, call: (engine: RawEngine) => unknown]> = [
      ['get', (engine) => engine.get(bytes('a'), { columnFamily: 'nope' })],
      ['get of several', (engine) => engine.getMany([], { columnFamily: 'nope' })],
      ['walk', (engine) => engine.iterate({ columnFamily: 'nope' })],
      ['write', (engine) => engine.write(new RawWriteBatch().put(bytes('a'), bytes('x'), 'nope'))],
      ['delete range', (engine) => engine.write(new RawWriteBatch().deleteRange({}, 'nope'))],
      ['size', (engine) => engine.approximateSize({}, { columnFamily: 'nope' })],
      ['compaction', (engine) => engine.compact({ columnFamily: 'nope' })],
      ['the engine’s own family', (engine) => engine.get(bytes('a'), { columnFamily: '__engine' })],
    ]
    for (const [title, call] of unknownFamilyCases) {
      cases.push([`an unknown column family: ${title}`, 'ENGINE_UNKNOWN_COLUMN_FAMILY', call])
    }

    test('refuses invalid input with a specific code and changes nothing', async (engine) => {
      await putAll(engine, { a: '1' })
      for (const [title, code, call] of cases) {
        await expect(
          callAsPromise(() => call(engine)),
          title,
        ).rejects.toMatchObject({ code })
      }
      expect(await keysOf(engine)).toEqual(['a'])
      expect(await engine.properties()).toMatchObject({ openIterators: 0, operationsUnderWay: 0 })
    })

    test('writes nothing of a batch that names an unknown column family', async (engine) => {
      const batch = put(bytes('a'), bytes('new')).put(bytes('a'), bytes('new'), 'no such family')
      await expect(engine.write(batch)).rejects.toMatchObject({ code: 'ENGINE_UNKNOWN_COLUMN_FAMILY' })
      expect(await keysOf(engine)).toEqual([])
    })

    test('supports synchronous writes, or refuses them with ENGINE_NOT_SUPPORTED', async (engine) => {
      const write = engine.write(put(bytes('a'), bytes('1')), { sync: true })
      if (engine.supports.syncWrites) await write
      else await expect(write).rejects.toMatchObject({ code: 'ENGINE_NOT_SUPPORTED' })
      expect(await keysOf(engine)).toEqual(engine.supports.syncWrites ? ['a'] : [])
    })

    test('leaves a batch unchanged when it refuses an operation', async (engine) => {
      const batch = new RawWriteBatch().put(bytes('a'), bytes('1'))
      expect(() => batch.put(emptyKey, bytes('x'))).toThrow()
      expect(() => batch.deleteRange(invertedRange)).toThrow()
      expect([batch.length, batch.byteLength, batch.deletesRanges]).toEqual([1, 2, false])
      await engine.write(batch)
      expect(await getText(engine, 'a')).toBe('1')
      batch.clear()
      expect([batch.length, batch.byteLength]).toEqual([0, 0])
    })
  })
}
