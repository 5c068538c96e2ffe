import { SimulatedClock } from '#base/env/simulated'
import type { RegisteredEngine } from '#database/engine/engine'
import type { SingleReplicaEngineOptions } from '#database/engine/single-replica/single-replica-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { EngineFixture } from '../conformance/engine-conformance'
import { TestTimestamps } from './test-timestamps'

const STORE_ID = 20001

/** One store over a raw engine that may use the machine's own disk; only wall time is simulated. */
export async function singleReplicaFixture(
  create: (options: SingleReplicaEngineOptions) => RegisteredEngine,
  openRawEngine: () => Promise<RawEngine>,
  removeData: () => Promise<void>,
): Promise<EngineFixture> {
  const clock = new SimulatedClock()
  const open = async () => {
    const rawEngine = await openRawEngine()
    const timestamps = new TestTimestamps(() => clock.wallTimeMs())
    return { rawEngine, timestamps, engine: create({ env: { clock }, rawEngine, timestamps, storeId: STORE_ID }) }
  }
  let running = await open()
  const close = async () => {
    await running.engine.close()
    await running.rawEngine.close()
  }
  return {
    storeIds: [STORE_ID],
    engine: () => running.engine,
    nowMs: () => clock.wallTimeMs(),
    advance: async (ms) => {
      clock.setTimer(ms, () => undefined)
      await clock.runUntil(() => false, { timeMs: ms })
    },
    settle: (work) => work,
    until: async (condition) => {
      if (!condition()) throw new Error('The condition is false, and nothing is running that could change it.')
    },
    skewTimestamps: (_storeId, ms) => {
      running.timestamps.skewMs = ms
    },
    restart: async () => {
      await close()
      running = await open()
    },
    cutOff: () => undefined,
    heal: () => undefined,
    dispose: async () => {
      await close()
      await removeData()
    },
  }
}
