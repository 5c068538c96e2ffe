import {
  create,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { simulatedEnv, type Simulation } from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'
import { RocksEngine } from '#database/engine/single-replica/single-replica-engine'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { LocalNetwork } from '#database/rpc/local/local-network'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { StoreNode } from '#database/store/store-node'
import type { CoordinatorCalls, StoreNodeOptions } from '#database/store/store-node-options'
import type { StageName } from '#database/tracing/common/stages'
import { noProbe, type OpenStage, type TraceProbe } from '#database/tracing/trace-probe'
import {
  StoreHeartbeatRequestSchema,
  StoreHeartbeatResponseSchema,
  type StoreHeartbeatRequest,
} from '#proto/dingodb/coordinator_pb'
import { TestTimestamps } from '#test/database/engine/support/test-timestamps'
import { FakeEngine, type FakeEngineFiles, type FakeEngineOptions } from '#test/support/fake-engine'
import { STORE } from './region-messages'

export const families = ['meta', 'data', 'lock', 'write']

/** Coordinators that accept and record everything. */
export class FakeCoordinators {
  readonly heartbeats: StoreHeartbeatRequest[] = []
  readonly calls: string[] = []
  /** Fails every call while set. */
  failure: Error | undefined
  /** The answer to GetGCSafePoint. */
  readonly garbage = { safePoint: 0n, gcStop: false }
  /** The answer to heartbeats. */
  answer: Parameters<typeof create<typeof StoreHeartbeatResponseSchema>>[1] = {}

  readonly call = (async (method: { readonly name: string; readonly output: never }, request: unknown) => {
    this.calls.push(method.name)
    await Promise.resolve()
    if (this.failure !== undefined) throw this.failure
    if (method.name === 'GetGCSafePoint') return create(method.output, this.garbage as never)
    if (method.name !== 'StoreHeartbeat') return create(method.output)
    this.heartbeats.push(create(StoreHeartbeatRequestSchema, request as never))
    return create(StoreHeartbeatResponseSchema, this.answer)
  }) as unknown as CoordinatorCalls['call']
}

/** A store whose surroundings are fake or in memory. A new process can start with what an old one left. */
export interface TestStore {
  readonly simulation: Simulation
  readonly node: StoreNode
  /** The fake engine for replicated regions. Regions with one replica use the real one. */
  readonly engine: FakeEngine
  readonly coordinators: FakeCoordinators
  readonly rawEngine: RawEngine
  readonly files: FakeEngineFiles
  readonly server: ServiceRegistry
  readonly failures: SandboxError[]
  readonly warnings: SandboxError[]
}

/** The parts that outlive the process. */
export type StoreRemains = Partial<Pick<TestStore, 'simulation' | 'rawEngine' | 'files' | 'coordinators'>>

export const openMemory = (): Promise<RawMemEngine> => RawMemEngine.open({ columnFamilies: families })

/** Creates a store without starting it. */
export async function newStore(
  remains: StoreRemains = {},
  options: Partial<StoreNodeOptions> & { readonly engine?: Partial<FakeEngineOptions> } = {},
): Promise<TestStore> {
  const simulation = remains.simulation ?? simulatedEnv({ seed: 1 })
  const machine = simulation.nodes[0] ?? simulation.addNode('store')
  const rawEngine = remains.rawEngine ?? (await openMemory())
  const files = remains.files ?? { logs: new Set<number>(), data: new Set<number>() }
  const coordinators = remains.coordinators ?? new FakeCoordinators()
  const failures: SandboxError[] = []
  const warnings: SandboxError[] = []
  const timestamps = new TestTimestamps(() => machine.env.clock.wallTimeMs())
  let engine: FakeEngine | undefined
  const node = new StoreNode({
    env: machine.env,
    storeId: STORE,
    serverLocation: { host: '127.0.0.1', port: 20001 },
    raftLocation: { host: '127.0.0.1', port: 20101 },
    rawEngine,
    createEngines: ({ listener }) => [
      (engine = new FakeEngine({ storeId: STORE, rawEngine, listener, files, ...options.engine })),
      new RocksEngine({ env: machine.env, rawEngine, listener, timestamps, storeId: STORE }),
    ],
    coordinators,
    onFailure: (error) => failures.push(error),
    onWarning: (error) => warnings.push(error),
    ...options,
  })
  const server = new ServiceRegistry()
  node.registerServices({ server, raft: new ServiceRegistry() })
  if (engine === undefined) throw new Error('the node makes its engines at once')
  return { simulation, node, engine, coordinators, rawEngine, files, server, failures, warnings }
}

/** Traces the steps of region commands. Each waits for `pass`. */
export const commandProbe = (pass: (regionId: number, stage: StageName) => Promise<void> | void): TraceProbe => ({
  ...noProbe,
  isOn: true,
  begin({ operation, regionId }) {
    if (regionId === undefined || !operation.endsWith('Region')) return undefined
    const enter = (stage: StageName): OpenStage => {
      const resumed = pass(regionId, stage)?.then(() => ({ kind: 'deliver' }) as const)
      return { resumed, leave: () => undefined }
    }
    return { traceId: '1', operation, pausedMs: 0, enter, linkEntry: () => undefined }
  },
})

/** Calls the store with encoded messages, like clients and coordinators. */
export function callerOf({ simulation, server }: Pick<TestStore, 'simulation' | 'server'>) {
  const network = new LocalNetwork(simulation.clock)
  network.serve('store:1', server)
  const channel = network.channels('client').to('store:1')
  return async <Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
  ): Promise<MessageShape<Output>> => {
    let isSettled = false
    const answer = channel.unary(method, request)
    answer.finally(() => (isSettled = true)).catch(() => undefined)
    await simulation.clock.runUntil(() => isSettled, { timeMs: 60_000 })
    return answer
  }
}

/** Advances virtual time until a condition holds. */
export async function until({ simulation }: Pick<TestStore, 'simulation'>, holds: () => boolean): Promise<void> {
  await simulation.clock.settle()
  if (!holds()) await simulation.clock.runUntil(holds, { timeMs: 60_000 })
  if (!holds()) throw new Error('the condition did not hold within 60 s of virtual time')
}
