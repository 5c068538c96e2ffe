import type { Clock, Env } from '#base/env'
import type { CallLog } from '#database/raw-engines/calls/call-log'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { ServiceRegistry } from '#database/rpc/service-registry'
import { StoreNode } from '#database/store/store-node'
import { InspectionService } from '#proto/sandbox/inspection_pb'
import type { EngineJobReporter } from '../engine-job-reporter'
import type { NodeConfig } from '../node-config'
import type { OpenNode } from '../node-platform'
import type { EventLoopDelay } from '../node-status'
import { regionsWithoutRaft } from '../role-node'
import { watchEngineCalls } from './engine-call-watch'
import { inspectionHandlers } from './inspection-service'
import { NodeMetrics } from './node-metrics'
import { TracedCalls } from './traced-calls'
import { TracedLookups } from './traced-lookups'
import type { WatchStreams } from './watch-streams'

export interface ServedNode extends Omit<OpenNode, 'rawEngine'> {
  readonly rawEngine: RawEngine
  readonly callLog: CallLog | undefined
  readonly engineJobs: EngineJobReporter
  /** The node's own environment, whose clock stops while a debugger has paused the cluster. */
  readonly env: Env
  /** A clock that keeps running while the node's clock is frozen, because users then step through requests. */
  readonly runningClock: Clock
  readonly config: NodeConfig
  readonly eventLoopDelay: () => EventLoopDelay
}

/** Adds InspectionService, with its streams, to the services of a node. */
export function serveInspection(registry: ServiceRegistry, watches: WatchStreams, node: ServedNode): void {
  const { env, runningClock: clock, config, rawEngine, raftManager, role, eventLoopDelay } = node
  const sharedParts = { raftManager, rawEngine, regionsWithoutRaft: () => regionsWithoutRaft(role) }
  const heapUsedBytes = () => env.memory().heapUsedBytes
  const metrics = new NodeMetrics({ ...sharedParts, clock, calls: role.metrics, eventLoopDelay, heapUsedBytes })
  const engineWatchParts = { clock, nodeClock: env.clock, engine: rawEngine, nodeName: config.name }
  registry.add(
    InspectionService,
    inspectionHandlers({
      ...sharedParts,
      disk: env.disk,
      clock: env.clock,
      runningClock: clock,
      rawEngineOfKey: (key) => role.rawEngineOfKey?.(key) ?? rawEngine,
      callLog: node.callLog,
      engineJobs: node.engineJobs,
      tracedCalls: new TracedCalls(engineWatchParts),
      tracedLookups: new TracedLookups(rawEngine, clock),
      metrics,
      garbage: role.garbage,
      lockWaits: role.lockWaits,
      slowRequests: role.slowRequests,
      store: role instanceof StoreNode ? role : undefined,
    }),
  )
  registry.addStream(
    InspectionService.method.watchEngineCalls,
    watches.handler((_request, stream) => watchEngineCalls(engineWatchParts, stream)),
  )
}
