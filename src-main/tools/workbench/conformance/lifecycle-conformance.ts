import { SandboxError } from '#base/errors/sandbox-error'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { bytes, countLabels, fillEngine, keysOf, pairsOf, putAll, type ConformanceContext } from './conformance-context'

/** The group of the rules that apply only to an engine with the step `durable`. */
export const DURABILITY_RULES = 'durability'

/** Throws an error of the engine itself. The program refuses the calls that come after `close`. */
function ignoreClosed(thrown: unknown): void {
  if (!SandboxError.is(thrown, 'ENGINE_CLOSED')) throw thrown
}

/** Registers the conformance tests of closing and reopening an engine. */
export function describeLifecycle({ describe, test, testIf, open, expect }: ConformanceContext): void {
  describe('closing and reopening', () => {
    testIf({ persistent: true }, 'keeps all data after it was closed and reopened', async (engine) => {
      await fillEngine(engine, 1000, 100)
      await putAll(engine, { a: '1' }, 'alpha')
      await engine.write(new RawWriteBatch().deleteRange({ start: bytes('00000100') }))
      await engine.close()
      const reopenedEngine = await open()
      expect(await keysOf(reopenedEngine), countLabels.keysAfterOpening).toHaveLength(100)
      expect(await pairsOf(reopenedEngine, { columnFamily: 'alpha' })).toEqual(['a=1'])
    })

    testIf({ persistent: true }, 'keeps flushed data after a close without flush', async (engine) => {
      await putAll(engine, { a: 'flushed' })
      await engine.flush()
      await putAll(engine, { b: 'not flushed' })
      await engine.close({ flush: false })
      const reopenedEngine = await open()
      const keys = await keysOf(reopenedEngine)
      // An engine that does not declare `survivesProcessDeath` may still keep the unflushed key.
      expect(keys).toEqual(reopenedEngine.supports.survivesProcessDeath || keys.length > 1 ? ['a', 'b'] : ['a'])
    })

    test('describes its files before and after it was reopened, if it has describeFiles', async (engine) => {
      if (engine.supports.userMethods?.describeFiles !== true) return
      // `inspect` throws if the answer cannot be drawn.
      await engine.inspect()
      await fillEngine(engine, 1000, 100)
      await putAll(engine, { a: '1' }, 'alpha')
      await engine.flush()
      await engine.inspect()
      await engine.close()
      if (engine.supports.persistent) await (await open()).inspect()
    })

    test('closes the engine while iterators and snapshots are open, even during reads', async (engine) => {
      await fillEngine(engine, 2000, 100)
      const iterators = [engine.iterate(), engine.iterate({ reverse: true }), engine.snapshot().iterate()]
      await iterators[0]?.next()
      const reads = iterators.map((iterator) => iterator.nextPage())
      // This one is never read.
      engine.iterate()
      const outcomes = Promise.allSettled(reads)
      await engine.close()
      for (const outcome of await outcomes) {
        if (outcome.status === 'rejected') ignoreClosed(outcome.reason)
        else expect(outcome.value.length).toBeGreaterThan(0)
      }
    })

    test('completes running calls before the engine closes', async (engine) => {
      const calls = startMixedCalls(engine)
      const closePromise = engine.close()
      const outcomes = await Promise.allSettled(calls)
      for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
      await closePromise
      if (!engine.supports.persistent) return
      expect(await keysOf(await open()), countLabels.keysAfterOpening).toHaveLength(100)
    })

    test('closes without an error under continuous load', async (engine) => {
      await fillEngine(engine, 500, 50)
      const workerLoops = Array.from({ length: 8 }, async (_, worker) => {
        for (let round = 0; ; round++) {
          await Promise.all([...startMixedCalls(engine, worker), keysOf(engine), keysOf(engine, { reverse: true })])
        }
      })
      const outcomes = Promise.allSettled(workerLoops)
      await engine.iterate().nextPage()
      await engine.close()
      await outcomes
      for (const workerLoop of workerLoops) await workerLoop.catch(ignoreClosed)
    })
  })

  describe(DURABILITY_RULES, () => {
    testIf({ persistent: true }, 'has its data on disk after a flush', async (engine) => {
      await putAll(engine, { a: '1' })
      await engine.flush()
      expect((await engine.properties()).diskBytes, countLabels.diskBytes).toBeGreaterThan(0)
    })
  })
}

function startMixedCalls(engine: RawEngine, worker = 0): Array<Promise<unknown>> {
  const calls: Array<Promise<unknown>> = []
  for (let number = 0; number < 100; number++) {
    const key = bytes(`${worker} ${number}`)
    calls.push(
      engine.write(new RawWriteBatch().put(key, new Uint8Array(1000))),
      engine.get(key),
      engine.getMany([key, key]),
    )
  }
  calls.push(engine.sync(), engine.flush(), engine.compact(), engine.approximateSize({}), engine.properties())
  return calls
}
