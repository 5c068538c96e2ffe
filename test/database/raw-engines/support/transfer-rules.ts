import { atomicIngestBytes } from '#database/raw-engines/range-transfer'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import {
  bytes,
  fillEngine,
  keysOf,
  numberKey,
  pairsOf,
  putAll,
  type ConformanceContext,
  type TestFunctions,
} from '#tools/workbench/conformance/conformance-context'
import { callAsPromise } from './wrapper-rules'

/** Registers the conformance tests of exporting and ingesting key ranges. */
export function describeTransfer({ describe, test, testIf, open, expect }: ConformanceContext): void {
  describe('export and ingest', () => {
    test('ingests a range of all families and changes nothing outside', async (engine) => {
      await putAll(engine, { a: '1', b: '1', c: '1', d: '1' })
      await putAll(engine, { b: 'alpha' }, 'alpha')
      const stream = await collect(engine.exportRange({ range: { start: bytes('b'), end: bytes('d') } }))
      await putAll(engine, { a: '2', b: '2', bb: '2', c: '2', d: '2' })
      await putAll(engine, { a: '2', b: '2' }, 'alpha')
      await putAll(engine, { b: '2', z: '2' }, 'beta')
      const result = await engine.ingestRange(() => inChunks(stream, 1000))
      expect(result).toMatchObject({ entries: 3, bytes: 10, atomic: true })
      expect(result.range).toEqual({ start: bytes('b'), end: bytes('d') })
      expect(await pairsOf(engine)).toEqual(['a=2', 'b=1', 'c=1', 'd=2'])
      expect(await pairsOf(engine, { columnFamily: 'alpha' })).toEqual(['a=2', 'b=alpha'])
      expect(await pairsOf(engine, { columnFamily: 'beta' })).toEqual(['z=2'])
    })

    test('exports only the requested column families', async (engine) => {
      await putAll(engine, { a: '1' })
      await putAll(engine, { a: '1' }, 'alpha')
      const stream = await collect(engine.exportRange({ columnFamilies: ['alpha'] }))
      await engine.write(
        new RawWriteBatch().deleteRange({}).deleteRange({}, 'alpha').put(bytes('b'), bytes('2'), 'alpha'),
      )
      expect(await engine.ingestRange(() => inChunks(stream, 7))).toMatchObject({ columnFamilies: ['alpha'] })
      expect(await pairsOf(engine)).toEqual([])
      expect(await pairsOf(engine, { columnFamily: 'alpha' })).toEqual(['a=1'])
    })

    test('ingests an empty range, which deletes the old data', async (engine) => {
      const stream = await collect(engine.exportRange())
      await putAll(engine, { a: '1' })
      expect(await engine.ingestRange(() => inChunks(stream, 1))).toMatchObject({ entries: 0 })
      expect(await keysOf(engine)).toEqual([])
    })

    test('exports a consistent state: that of the snapshot, or of the first chunk', async (engine) => {
      await fillEngine(engine, 2000, 50)
      const snapshot = engine.snapshot()
      await engine.write(new RawWriteBatch().put(bytes('later'), bytes('1')))
      const chunks = engine.exportRange()[Symbol.asyncIterator]()
      const chunkResults = [await chunks.next()]
      await engine.write(new RawWriteBatch().deleteRange({}))
      for (let chunk = await chunks.next(); chunk.done !== true; chunk = await chunks.next()) chunkResults.push(chunk)
      const liveExport = await collect(toAsyncIterable(chunkResults.map(({ value }) => value as Uint8Array)))
      const snapshotExport = await collect(engine.exportRange({ snapshot }))
      expect(await engine.ingestRange(() => inChunks(liveExport, 65_536))).toMatchObject({ entries: 2001 })
      expect(await engine.ingestRange(() => inChunks(snapshotExport, 65_536))).toMatchObject({ entries: 2000 })
      expect(await keysOf(snapshot)).toHaveLength(2000)
      await snapshot.close()
    })

    test('releases all resources when an export is abandoned', async (engine) => {
      await fillEngine(engine, 2000, 100)
      for await (const chunk of engine.exportRange()) if (chunk.length > 1000) break
      expect(await engine.properties()).toMatchObject({ openSnapshots: 0, openIterators: 0 })
    })

    test('exports and ingests more than one batch, in chunks of limited size', async (engine) => {
      const count = 3000
      await fillEngine(engine, count, 2000)
      let maxChunkBytes = 0
      for await (const chunk of engine.exportRange()) maxChunkBytes = Math.max(maxChunkBytes, chunk.length)
      expect(maxChunkBytes).toBeLessThan(4 * 1024 * 1024)
      const stream = await collect(engine.exportRange())
      expect(stream.length).toBeGreaterThan(atomicIngestBytes)
      await engine.write(new RawWriteBatch().deleteRange({ start: numberKey(500) }).put(bytes('extra'), bytes('1')))
      const result = await engine.ingestRange(() => inChunks(stream, 100_000))
      expect(result).toMatchObject({ entries: count, atomic: false })
      expect(await keysOf(engine)).toHaveLength(count)
      expect(await engine.incompleteIngests()).toEqual([])
    })

    test('refuses a damaged or truncated stream and changes nothing', async (engine) => {
      await putAll(engine, { a: '1', b: '2' })
      const stream = await collect(engine.exportRange())
      await putAll(engine, { a: 'kept', c: 'kept' })
      const damagedStreams: Uint8Array[] = []
      for (let offset = 0; offset < stream.length; offset++) {
        damagedStreams.push(
          stream.slice(0, offset),
          stream.map((byte, index) => (index === offset ? byte ^ 0x10 : byte)),
        )
      }
      damagedStreams.push(Buffer.concat([stream, stream]), Buffer.concat([stream, bytes('x')]))
      for (const bad of damagedStreams) {
        await expect(engine.ingestRange(() => inChunks(bad, 50))).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
      }
      expect(await pairsOf(engine)).toEqual(['a=kept', 'b=2', 'c=kept'])
      expect(await engine.incompleteIngests()).toEqual([])
    })

    test('refuses a source that returns a different stream the second time', async (engine) => {
      await putAll(engine, { a: '1' })
      const firstStream = await collect(engine.exportRange())
      await putAll(engine, { a: '1', b: '2' })
      const secondStream = await collect(engine.exportRange())
      await putAll(engine, { a: 'kept', b: 'kept' })
      let passes = 0
      const source = (): AsyncIterable<Uint8Array> => inChunks(passes++ === 0 ? firstStream : secondStream, 50)
      await expect(engine.ingestRange(source)).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
      expect(await pairsOf(engine)).toEqual(['a=kept', 'b=kept'])
    })

    test('refuses a stream with unknown column families or outside the allowed range', async (engine) => {
      await putAll(engine, { a: '1', x: '1' })
      const stream = await collect(engine.exportRange({ range: { start: bytes('a'), end: bytes('m') } }))
      const ingestWithin = (start: string, end: string): Promise<unknown> =>
        engine.ingestRange(() => inChunks(stream, 50), { within: { start: bytes(start), end: bytes(end) } })
      await expect(ingestWithin('b', 'z')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
      await expect(ingestWithin('a', 'c')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
      await ingestWithin('a', 'm')
      await expect(callAsPromise(() => engine.exportRange({ columnFamilies: ['nope'] }))).rejects.toMatchObject({
        code: 'ENGINE_UNKNOWN_COLUMN_FAMILY',
      })
      await expect(
        callAsPromise(() => engine.exportRange({ range: { start: bytes('b'), end: bytes('a') } })),
      ).rejects.toMatchObject({ code: 'ENGINE_INVALID_RANGE' })
    })

    test('records a large ingest that fails halfway, so that it can be repeated', async (engine) => {
      const { stream, range } = await failIngestHalfway(expect, engine)
      const [ingest, ...otherIngests] = await engine.incompleteIngests()
      expect(otherIngests).toEqual([])
      expect(ingest?.range).toEqual(range)
      expect(ingest?.columnFamilies).toEqual(engine.columnFamilies)
      await engine.ingestRange(() => inChunks(stream, 100_000))
      expect(await engine.incompleteIngests()).toEqual([])
      expect(await keysOf(engine, { range })).toHaveLength(3000)
      await expect(engine.discardIncompleteIngest(ingest as NonNullable<typeof ingest>)).rejects.toMatchObject({
        code: 'INVALID_ARGUMENT',
      })
      expect(await keysOf(engine, { range })).toHaveLength(3000)
    })

    test('deletes the data of a failed ingest when it is discarded', async (engine) => {
      const { range } = await failIngestHalfway(expect, engine)
      await putAll(engine, { zzz: 'outside' })
      const [ingest] = await engine.incompleteIngests()
      await engine.discardIncompleteIngest(ingest as NonNullable<typeof ingest>)
      expect(await engine.incompleteIngests()).toEqual([])
      expect(await keysOf(engine, { range })).toEqual([])
      expect(await keysOf(engine)).toEqual(['zzz'])
    })

    testIf({ persistent: true }, 'still reports a failed ingest after a restart', async (engine) => {
      const { range } = await failIngestHalfway(expect, engine)
      await engine.close()
      const reopenedEngine = await open()
      expect((await reopenedEngine.incompleteIngests()).map((ingest) => ingest.range)).toEqual([range])
    })

    test('refuses an overlapping ingest while one is running', async (engine) => {
      await fillEngine(engine, 3000, 2000)
      const stream = await collect(engine.exportRange())
      const source = (): AsyncIterable<Uint8Array> => inChunks(stream, 100_000)
      let passes = 0
      const outcomes: unknown[] = []
      await engine.ingestRange(() => {
        passes += 1
        if (passes === 1) return source()
        // An ingest reads its source twice, and replaces the range only in the second pass.
        return tap(source(), async (chunkIndex) => {
          if (chunkIndex === 5) outcomes.push(await engine.ingestRange(source).catch((error: unknown) => error))
        })
      })
      expect(outcomes[0]).toMatchObject({ code: 'INVALID_ARGUMENT' })
      expect(await keysOf(engine)).toHaveLength(3000)
    })
  })
}

/** Starts a large ingest over other data, from a source that fails in the second pass. */
async function failIngestHalfway(
  expect: TestFunctions['expect'],
  engine: RawEngine,
): Promise<{ stream: Uint8Array; range: { start: Uint8Array; end: Uint8Array } }> {
  const range = { start: numberKey(0), end: numberKey(5000) }
  await fillEngine(engine, 3000, 2000)
  const stream = await collect(engine.exportRange({ range }))
  await engine.write(new RawWriteBatch().deleteRange({}).put(numberKey(4000), bytes('old')))
  let passes = 0
  const source = (): AsyncIterable<Uint8Array> => {
    passes += 1
    return passes === 1 ? inChunks(stream, 100_000) : inChunks(stream.subarray(0, stream.length / 2), 100_000)
  }
  await expect(engine.ingestRange(source)).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
  const keyCount = (await keysOf(engine)).length
  expect(keyCount).toBeGreaterThan(0)
  expect(keyCount).toBeLessThan(3000)
  return { stream, range }
}

async function collect(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for await (const chunk of stream) chunks.push(chunk)
  return new Uint8Array(Buffer.concat(chunks))
}

async function* inChunks(stream: Uint8Array, chunkBytes: number): AsyncGenerator<Uint8Array, void> {
  for (let offset = 0; offset < stream.length; offset += chunkBytes) yield stream.slice(offset, offset + chunkBytes)
}

async function* toAsyncIterable(chunks: Uint8Array[]): AsyncGenerator<Uint8Array, void> {
  yield* chunks
}

async function* tap(
  stream: AsyncIterable<Uint8Array>,
  onChunk: (chunkIndex: number) => Promise<void>,
): AsyncGenerator<Uint8Array, void> {
  let chunkIndex = 0
  for await (const chunk of stream) {
    await onChunk(chunkIndex)
    chunkIndex += 1
    yield chunk
  }
}
