import { create } from '@bufbuild/protobuf'
import { requestContextOf } from '#database/client/regions/region-route'
import type { StepKind } from '#database/tracing/breakpoint'
import type { InsideStops } from '#database/tracing/common/inside-stops'
import type { StageName } from '#database/tracing/common/stages'
import type { PausedOperation, TraceView } from '#database/tracing/tracing-views'
import { ContextSchema, StoreService } from '#proto/dingodb/store_pb'
import { shownStep, type ShownStep } from '#renderer/services/live/shown-step'
import type { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { ClusterStepping } from '#tools/stepping/cluster-stepping'
import { keyOf, putJson, raftStates } from './raft-region'
import { TestCluster } from './test-cluster'

/** With a debugger. */
export class SteppedCluster extends TestCluster {
  readonly stepping: ClusterStepping
  /** Detaches the debugger. */
  readonly stopWatching: () => void
  readonly channels = this.simulated.createChannels()
  regionId = 0
  /** See {@link settle}. */
  leaderId = 0
  term = 0
  #traces = 0

  constructor(simulated: SimulatedCluster) {
    super(simulated)
    this.stepping = new ClusterStepping({
      ...this.env,
      nodes: this.host,
      coordinators: this.host.addresses().coordinators,
      createChannels: () => simulated.createChannels(),
      describeKey: (key) => new TextDecoder().decode(key),
    })
    this.stopWatching = this.controller.watch()
  }

  static async withRegion(): Promise<SteppedCluster> {
    const cluster = await SteppedCluster.start()
    cluster.regionId = await cluster.createRegion()
    await cluster.settle()
    return cluster
  }

  get controller() {
    return this.stepping.controller
  }

  /** Until all replicas have applied the same entry and agree on a running leader. */
  async settle(): Promise<void> {
    await this.until(async () => {
      const states = await raftStates(this.host, this.client, this.regionId).catch(() => [])
      const [term, committed, applied, raftAddress = ''] = states[0]?.split(' ') ?? []
      if (states.length < 2 || states.some((state) => state !== states[0]) || committed !== applied) return false
      const leader = this.host.nodes().find((node) => raftAddress.startsWith(node.raftAddress))
      this.leaderId = leader?.nodeId ?? 0
      this.term = Number(term)
      return leader?.state === 'running'
    })
  }

  /** The stores that do not lead. */
  get followers(): readonly number[] {
    const stores = this.host.nodes().filter(({ role, nodeId }) => role === 'store' && nodeId !== this.leaderId)
    return stores.map(({ nodeId }) => nodeId)
  }

  /** Composes a put, as the tracing screen does. @returns its trace id */
  async tracePut(name: string, value: string, step = false): Promise<string> {
    const request = { operation: 'KvPut', json: putJson(name, value) } as const
    return (await this.run(this.stepping.run(request, { step }))).traceId
  }

  newTraceId(): string {
    this.#traces += 1
    return this.#traces.toString(16).padStart(32, '0')
  }

  get leaderChannel() {
    const leader = this.host.nodes().find(({ nodeId }) => nodeId === this.leaderId)
    return this.channels.to(leader?.serverAddress ?? '')
  }

  /** The request context with the region's current epoch. */
  async context() {
    const { entry } = await this.client.regions.get(this.regionId)
    return create(ContextSchema, requestContextOf(entry))
  }

  /** Sends a traced put directly to the leader; time passes elsewhere. */
  async putAtLeader(traceId: string, name: string) {
    const kv = { key: keyOf(name), value: new TextEncoder().encode(`value of ${name}`) }
    const request = { context: await this.context(), kv }
    return this.leaderChannel.unary(StoreService.method.kvPut, request, { traceId, untimed: true })
  }

  /** Until the client has its answer. */
  async isOver(traceId: string): Promise<void> {
    await this.until(() => !['running', 'held'].includes(this.controller.trace(traceId).summary.state))
  }

  /** Once the trace has `count` stages with this name. */
  async traceWith(traceId: string, stage: StageName, count: number): Promise<TraceView> {
    const isKnown = () => this.controller.state.traces.some((trace) => trace.traceId === traceId)
    const isStage = (event: TraceView['stages'][number]) => event.stage === stage && event.endedAtMs > 0
    await this.until(() => isKnown() && this.controller.trace(traceId).stages.filter(isStage).length >= count)
    return this.controller.trace(traceId)
  }

  /** Returns the step that the user sees. */
  shownStep(traceId: string): ShownStep | undefined {
    const progress = this.controller.progressOf(traceId)
    return progress && shownStep({ ...progress, ...this.controller.trace(traceId) })
  }

  /** Presses "Next step" until a paused request shows its result, and returns the steps that the user has seen. */
  async stepThrough(traceId: string, inside?: InsideStops): Promise<readonly ShownStep[]> {
    await this.nextPause(traceId)
    const steps: ShownStep[] = []
    for (let step = this.shownStep(traceId); step !== undefined; step = this.shownStep(traceId)) {
      if (steps.push(step) > 200) throw new Error(`The request stays at ${step.kind}.`)
      await this.run(this.controller.advance(traceId, [], undefined, inside))
    }
    return steps
  }

  /** Waits for the next paused stage. */
  async nextPause(traceId?: string): Promise<PausedOperation> {
    const find = () => this.controller.state.pauses.find((pause) => traceId === undefined || pause.traceId === traceId)
    await this.until(() => find() !== undefined)
    return find()!
  }

  /** The next stage at which a stepped request is paused; undefined once it is done. */
  async nextStage(traceId: string): Promise<PausedOperation | undefined> {
    const { controller } = this
    await this.until(() => controller.state.pauses.length > 0 || controller.trace(traceId).summary.state === 'done')
    return controller.state.pauses[0]
  }

  /** Until the request has left the stage. */
  async step({ pauseId }: PausedOperation, kind: StepKind): Promise<void> {
    await this.run(this.controller.step(pauseId, kind))
    await this.until(() => this.controller.state.pauses.every((pause) => pause.pauseId !== pauseId))
  }

  /** Until nothing is paused. */
  async released(): Promise<void> {
    await this.until(() => this.controller.state.pauses.length === 0 && !this.controller.state.isFrozen)
  }
}
