import { noBytes } from '#base/bytes/bytes'
import type { SimulatedDisk } from '#base/env/simulated'
import type { RawEngine, RawSnapshot } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { isEngineFile } from '../operations/engine-launcher'
import type { EngineSession } from '../operations/engine-session'
import { putInParts } from './overwrite-values'

/** One round of a workload. It changes the same keys each time, and has the engine flush and compact them. */
export type WorkloadRound = (session: EngineSession, round: number, valueBytes?: number) => Promise<void>

const KEYS = 100
const VALUE_BYTES = 1_000
/** The number of keys that get an empty value, which makes their records short. */
const EMPTY_VALUE_COUNT = 1_000

const keyOf = (number: number): Uint8Array => Uint8Array.of(0x61, number >> 8, number & 0xff)

function overwrite(engine: RawEngine, round: number, valueBytes = VALUE_BYTES): Promise<void> {
  const batch = new RawWriteBatch()
  for (let key = 0; key < KEYS; key += 1) putInParts(engine, batch, keyOf(key), new Uint8Array(valueBytes).fill(round))
  return engine.write(batch)
}

const startReads = (engine: RawEngine): Array<Promise<unknown>> => [0, 7, KEYS].map((key) => engine.get(keyOf(key)))

/** The factories of workloads whose rounds are repeated to find resource leaks. Each starts on an empty engine. */
export const leakWorkloads = {
  readMeanwhile: (): WorkloadRound => async (session, round, valueBytes) => {
    const { engine } = session
    const iterator = engine.iterate()
    await iterator.next()
    await Promise.all([overwrite(engine, round, valueBytes), ...startReads(engine)])
    await Promise.all([engine.flush(), iterator.next(), ...startReads(engine)])
    await Promise.all([engine.compact(), iterator.next(), ...startReads(engine)])
    await iterator.close()
  },

  useSnapshots: (): WorkloadRound => {
    let openSnapshot: RawSnapshot | undefined
    return async ({ engine }, round, valueBytes) => {
      const nextSnapshot = engine.snapshot()
      await nextSnapshot.get(keyOf(0))
      await overwrite(engine, round, valueBytes)
      await engine.flush()
      await openSnapshot?.close()
      openSnapshot = nextSnapshot
      await engine.compact()
      await openSnapshot.get(keyOf(1))
    }
  },

  writeEmpty:
    (): WorkloadRound =>
    async ({ engine }) => {
      const batch = new RawWriteBatch()
      for (let key = 0; key < EMPTY_VALUE_COUNT; key += 1) batch.put(keyOf(key), noBytes)
      await engine.write(batch)
      await engine.flush()
      batch.clear()
      for (let key = 0; key < EMPTY_VALUE_COUNT; key += 2) batch.delete(keyOf(key))
      await engine.write(batch)
      await engine.flush()
      await engine.compact()
    },

  reopenOften: (): WorkloadRound => async (session, round, valueBytes) => {
    await overwrite(session.engine, round, valueBytes)
    await session.run({ kind: 'reopen' })
    await Promise.all(startReads(session.engine))
    await session.engine.compact()
  },
} as const satisfies Record<string, () => WorkloadRound>

export type LeakWorkloadName = keyof typeof leakWorkloads

const DELETED_KEYS = 300

/** Writes and deletes keys that were never used before. They are long, so that their tombstones soon take much space. */
export const deleteNewKeys: WorkloadRound = async ({ engine }, round) => {
  const keys = Array.from({ length: DELETED_KEYS }, (_, number) => {
    const key = new Uint8Array(100).fill(round)
    key.set(keyOf(number))
    return key
  })
  await engine.write(keys.reduce((batch, key) => batch.put(key, noBytes), new RawWriteBatch()))
  await engine.write(keys.reduce((batch, key) => batch.delete(key), new RawWriteBatch()))
  await engine.flush()
  await engine.compact()
}

const failingOperations = ['write', 'sync', 'create', 'rename', 'remove'] as const

/** Returns a workload in which one disk operation fails in each round. The next process must clean up after the failed one. */
export const continueAfterErrors =
  (disk: SimulatedDisk): WorkloadRound =>
  async (session, round) => {
    const operation = failingOperations[round % failingOperations.length] ?? 'write'
    disk.faults.add({ operations: [operation], fault: { kind: 'fail' }, path: isEngineFile, skip: round % 4, count: 1 })
    const calls = [() => overwrite(session.engine, round), () => session.engine.flush(), () => session.engine.compact()]
    // Errors are ignored here, because the `disk-faults` run checks them.
    for (const call of calls) await call().catch(() => undefined)
    disk.faults.clear()
    await session.run({ kind: 'kill' })
    await overwrite(session.engine, round)
    await session.engine.flush()
    await session.engine.compact()
  }

/** Returns a batch that always puts the same keys. Their values depend on `version`. */
export function overwriteBatch(engine: RawEngine, keys: number, valueBytes: number, version: number): RawWriteBatch {
  const batch = new RawWriteBatch()
  for (let key = 0; key < keys; key += 1) {
    putInParts(engine, batch, Uint8Array.of(0x61, key), new Uint8Array(valueBytes).fill(version + key))
  }
  return batch
}
