import type { Env } from '#base/env'
import { simulatedEnv, type SimulatedDisk } from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { ReadMode } from '#database/engine/engine-context'
import type { EngineListener } from '#database/engine/engine-listener'
import { RaftKvEngine } from '#database/engine/raft-kv/raft-kv-engine'
import { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { RaftSettings } from '#database/raft/node/raft-node-options'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { InProcessNetwork } from '#test/database/raft/support/in-process-transport'
import type { EngineFixture } from '../conformance/engine-conformance'
import { SimulatedTime } from './simulated-time'
import { TestRecords } from './test-records'
import { TestTimestamps } from './test-timestamps'

export interface ReplicatedFixtureOptions {
  readonly storeIds?: readonly number[]
  readonly readMode?: ReadMode
  readonly seed?: number
  readonly listener?: (storeId: number) => EngineListener
  readonly settings?: Partial<RaftSettings>
}

interface RunningStore {
  readonly env: Env
  readonly engine: RaftKvEngine
  readonly manager: RaftNodeManager
  readonly rawEngine: RawMemEngine
  readonly timestamps: TestTimestamps
}

/** Stores on simulated machines: real logs and snapshots on simulated disks, raw engines in memory that crashes empty. */
export interface ReplicatedFixture extends EngineFixture {
  store(storeId: number): RunningStore
  disk(storeId: number): SimulatedDisk
  readonly failures: readonly SandboxError[]
}

export async function replicatedFixture(options: ReplicatedFixtureOptions = {}): Promise<ReplicatedFixture> {
  const { storeIds = [20001, 20002, 20003], readMode, seed = 1, listener, settings } = options
  const simulation = simulatedEnv({ seed })
  const time = new SimulatedTime(simulation.clock)
  const network = new InProcessNetwork(simulation.clock, simulation.random.fork('network'))
  network.setAllLinks({ minDelayMs: 1, maxDelayMs: 2 })
  const failures: SandboxError[] = []
  const stores = new Map<number, RunningStore>()

  const open = async (storeId: number, env: Env): Promise<void> => {
    const storage = { disk: env.disk, directory: '/store/data' }
    const rawEngine = await RawMemEngine.open({ columnFamilies: ['meta', 'data', 'lock', 'write'], storage })
    const manager = new RaftNodeManager({
      env,
      transport: network.join(storeId),
      directory: '/store',
      timing: { tickMs: 100, electionTimeoutMs: 1000, heartbeatMs: 200 },
      ...(settings !== undefined && { settings }),
      onFailure: (_regionId, error) => failures.push(error),
      onWarning: (_regionId, error) => failures.push(error),
    })
    const timestamps = new TestTimestamps(() => env.clock.wallTimeMs())
    const engine = new RaftKvEngine({
      env,
      rawEngine,
      raftManager: manager,
      records: new TestRecords(),
      timestamps,
      ...(readMode !== undefined && { readMode }),
      ...(listener !== undefined && { listener: listener(storeId) }),
    })
    stores.set(storeId, { env, engine, manager, rawEngine, timestamps })
  }
  const store = (storeId: number): RunningStore => {
    const running = stores.get(storeId)
    if (running === undefined) throw new Error(`Store ${storeId} does not run.`)
    return running
  }
  const close = async ({ engine, manager, rawEngine }: RunningStore): Promise<void> => {
    await engine.close()
    await manager.close()
    await rawEngine.close()
  }

  for (const storeId of storeIds) await time.settle(open(storeId, simulation.addNode(String(storeId)).env))
  return {
    storeIds,
    store,
    disk: (storeId) => simulation.node(String(storeId)).disk,
    failures,
    engine: (storeId) => store(storeId).engine,
    nowMs: () => simulation.clock.wallTimeMs(),
    advance: (ms) => time.advance(ms),
    settle: (work) => time.settle(work),
    until: (condition) => time.until(condition),
    skewTimestamps: (storeId, ms) => {
      store(storeId).timestamps.skewMs = ms
    },
    restart: async (storeId, how) => {
      const machine = simulation.node(String(storeId))
      if (how === 'crash') machine.crash()
      else {
        await time.settle(close(store(storeId)))
        machine.kill()
      }
      await time.settle(open(storeId, machine.start()))
    },
    cutOff: (...cut) => {
      network.partition(
        cut,
        storeIds.filter((storeId) => !cut.includes(storeId)),
      )
    },
    heal: () => {
      network.reconnectAll()
    },
    dispose: async () => {
      for (const running of stores.values()) await time.settle(close(running))
    },
  }
}
