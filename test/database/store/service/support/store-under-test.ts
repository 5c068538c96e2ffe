import {
  create,
  fromBinary,
  toBinary,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedClock } from '#base/env/simulated/simulated-clock'
import type { Engine } from '#database/engine/engine'
import type { EngineContext } from '#database/engine/engine-context'
import { MemEngine } from '#database/engine/single-replica/single-replica-engine'
import type { WriteTimings } from '#database/engine/write-data'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { SlowRequests } from '#database/store/inspection/slow-requests'
import { StoreMetrics } from '#database/store/inspection/store-metrics'
import { LockWaits } from '#database/store/service/lock-waits'
import { defaultServiceSettings, type ServiceSettings } from '#database/store/service/request-checks'
import { ReadThrottle, RequestsInFlight } from '#database/store/service/requests-in-flight'
import { ScanSessions, type ScanLimits } from '#database/store/service/scan-sessions'
import { createStoreService } from '#database/store/service/store-service'
import { TransactionStreams } from '#database/store/service/transaction-streams'
import { Storage } from '#database/store/storage'
import { noProbe } from '#database/tracing/trace-probe'
import { Errno, type Error as WireError } from '#proto/dingodb/error_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { TestTimestamps } from '#test/database/engine/support/test-timestamps'
import { testRegion, TestRegions } from './test-region'

export const STORE_ID = 20_001
export const REGION_ID = 1001

/** Errors and delays for the engine's next calls. */
interface EngineFault {
  write?: unknown
  newReader?: unknown
  /** Awaited before a reader is returned. */
  beforeReader?: () => void | Promise<void>
  /** Called after transactions were read. */
  afterTransactionRead?: () => void
  /** The times that a write returns. */
  timings?: WriteTimings
  /** Awaited before a write completes. */
  beforeWrite?: () => void | Promise<void>
}

/**
 * The services of a store on an in-memory engine, called with encoded messages. Region 1001 has the keys `wa` to `wz`;
 * stores 20001 to 20003 are at 10.0.0.1.
 */
export async function storeUnderTest(
  options: {
    readonly settings?: Partial<ServiceSettings>
    readonly limits?: Partial<ScanLimits>
    /** Of the region. */
    readonly keys?: readonly [start: string, end: string]
  } = {},
) {
  const clock = new SimulatedClock()
  const rawEngine = await RawMemEngine.open({ columnFamilies: ['meta', 'data', 'lock', 'write'] })
  const timestamps = new TestTimestamps(() => 0)
  const engine = new MemEngine({
    env: { clock },
    rawEngine,
    storeId: STORE_ID,
    timestamps,
  })
  const regions = new TestRegions()
  const region = regions.add(testRegion(REGION_ID, ...(options.keys ?? ['wa', 'wz'])))
  await engine.addRegion(region, { voters: [STORE_ID], learners: [] })

  const fault: EngineFault = {}
  const readContexts: EngineContext[] = []
  const served = Object.create(engine, {
    asyncWrite: {
      value: async (...args: Parameters<Engine['asyncWrite']>) => {
        await fault.beforeWrite?.()
        if (fault.write !== undefined) throw fault.write
        const [{ times }] = args
        if (times !== undefined) times.write = fault.timings
        return engine.asyncWrite(...args)
      },
    },
    newReader: {
      value: async (context: EngineContext) => {
        readContexts.push(context)
        await fault.beforeReader?.()
        if (fault.newReader !== undefined) throw fault.newReader
        return engine.newReader(context)
      },
    },
    transactions: {
      value: {
        transact: engine.transact.bind(engine),
        readTransactions: async (...args: Parameters<MemEngine['readTransactions']>) => {
          const found = await engine.readTransactions(...args)
          fault.afterTransactionRead?.()
          return found
        },
      },
    },
    status: { value: (regionId: number) => engine.status(regionId) },
    collector: { value: (regionId: number) => engine.collector(regionId) },
  }) as MemEngine

  const state = { isReadOnly: false }
  const server = {
    limits: rawEngineLimits,
    storeId: STORE_ID,
    serverLocationOf: (id: number) => (id > 20_000 && id < 20_010 ? { host: '10.0.0.1', port: id } : undefined),
    raftLocationOf: (id: number) => (id > 20_000 && id < 20_010 ? { host: '10.0.0.1', port: id + 100 } : undefined),
    get isClusterReadOnly() {
      return state.isReadOnly
    },
  }
  const report = { regionMetrics: () => undefined, storeOwnMetrics: () => ({ id: BigInt(STORE_ID) }) }
  const storage = new Storage([served])
  const scans = new ScanSessions({ clock, random: new SeededRandom(7), limits: options.limits ?? {} })
  const requests = new RequestsInFlight()
  const metrics = new StoreMetrics()
  const settings: ServiceSettings = { ...defaultServiceSettings, ...options.settings }
  const service = createStoreService({
    probe: noProbe,
    regions,
    storage,
    server,
    clock,
    scans,
    streams: new TransactionStreams({ clock, random: new SeededRandom(8) }),
    lockWaits: new LockWaits(clock),
    slowRequests: new SlowRequests(clock),
    requests,
    reads: new ReadThrottle(clock),
    metrics,
    report,
    settings,
  })
  const registry = new ServiceRegistry().add(StoreService, service)

  /** Calls a method with encoded messages. */
  async function call<Method extends DescMethodUnary>(
    method: Method,
    request: MessageInitShape<Method['input']>,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<MessageShape<Method['output']>> {
    const served = registry.findUnary(`/${method.parent.typeName}/${method.name}`)
    if (served === undefined) throw new Error(`${method.name} is not served`)
    const sent = toBinary(method.input, create(method.input, request as never))
    const context = {
      signal,
      aborted: signal.aborted,
      remainingMs: undefined,
      traceId: undefined,
    }
    return fromBinary(method.output, await served.handle(sent, context, clock)) as MessageShape<Method['output']>
  }

  const context = (epoch = region.epoch) => ({
    regionId: BigInt(region.id),
    regionEpoch: { confVersion: BigInt(epoch.confVersion), version: BigInt(epoch.version) },
  })

  return {
    clock,
    timestamps,
    rawEngine,
    engine,
    fault,
    readContexts,
    regions,
    region,
    server,
    storage,
    scans,
    requests,
    metrics,
    settings,
    state,
    registry,
    call,
    context,
  }
}

export type StoreUnderTest = Awaited<ReturnType<typeof storeUnderTest>>

/** The name of a response's error code; `OK` without one. */
export function errorName(answer: { readonly error?: WireError | undefined }): string {
  return Errno[answer.error?.errcode ?? Errno.OK]
}
