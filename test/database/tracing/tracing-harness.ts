import { simulatedEnv, type Simulation } from '#base/env/simulated'
import { FreezableClock } from '#base/env/time/freezable-clock'
import { isTracingEvent, type TracingEvent } from '#database/tracing/agent-messages'
import type { Breakpoint, MessageAction } from '#database/tracing/breakpoint'
import { TraceController, type TraceControllerOptions } from '#database/tracing/controller/trace-controller'
import { EventLog, type LogEvent } from '#database/tracing/events/event-log'
import { EventSource } from '#database/tracing/events/event-source'
import type { StageDatum } from '#database/tracing/stage-event'
import { TraceAgent } from '#database/tracing/trace-agent'
import type { StageDescription } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'

export function described(more: Partial<StageDescription> = {}): () => StageDescription {
  return () => ({ before: [], cause: text('causes.log.sync'), ...more })
}

export function datum(length: number): StageDatum {
  return { name: 'bytes', type: 'bytes', bytes: new Uint8Array(length), length, json: undefined }
}

/** A breakpoint that matches everything except for the given fields. */
export function newBreakpoint(fields: Partial<Breakpoint> = {}): Omit<Breakpoint, 'breakpointId'> {
  return {
    isEnabled: true,
    stage: undefined,
    nodeId: undefined,
    regionId: undefined,
    operation: undefined,
    keys: undefined,
    messageType: undefined,
    condition: '',
    hitCount: 1,
    ...fields,
  }
}

/** A node controlled by a test. */
export interface TestNode {
  readonly agent: TraceAgent
  readonly clock: FreezableClock
  readonly events: EventSource<TracingEvent | LogEvent>
  readonly kill: () => void
}

/** A controller with a client and simulated nodes, on virtual time. */
export class TracingHarness {
  readonly simulation: Simulation = simulatedEnv({ seed: 11 })
  readonly env = this.simulation.addNode('host').env
  readonly clientClock = new FreezableClock(this.env.clock)
  readonly nodes = new Map<number, TestNode>()
  readonly log = new EventLog<TracingEvent>({
    clock: this.env.clock,
    program: { key: 0, nodeId: 0, incarnation: 1 },
    askForMarks: (causes) => {
      for (const { events } of this.nodes.values()) {
        events.observe(causes)
        events.reportNow({ kind: 'mark' })
      }
    },
  })
  #incarnation = 0
  readonly controller: TraceController
  /** Runs composed requests. */
  execute: TraceControllerOptions['execute'] = () => Promise.resolve()

  constructor(options: Partial<TraceControllerOptions> = {}) {
    const { clock, random } = this.env
    this.controller = new TraceController({
      clock,
      random,
      clientClock: this.clientClock,
      execute: (request, trace, onRouted) => this.execute(request, trace, onRouted),
      log: this.log,
      ...options,
    })
    this.log.onEvent(({ body, ...event }) => {
      if (isTracingEvent(body) || body.kind === 'closed') this.controller.receive({ ...event, body })
    })
  }

  addNode(nodeId: number): TestNode {
    const { clock, random } = this.env
    const nodeClock = new FreezableClock(clock)
    const run = { nodeId, incarnation: (this.#incarnation += 1) }
    const channel = this.log.openChannel({ ...run, sequence: 0 })
    const events: TestNode['events'] = new EventSource({ ...run, key: 0, clock, send: channel.receive })
    const kill = () => {
      events.close()
      channel.close()
      this.controller.detach(nodeId)
    }
    const agent = new TraceAgent({
      nodeId,
      nodeName: `store-${nodeId}`,
      nameOf: (other) => `store-${other}`,
      clock,
      random,
      nodeClock,
      events,
      onPauses: (hasPauses) => this.controller.setHasPauses(nodeId, hasPauses),
    })
    const node = { agent, clock: nodeClock, events, kill }
    this.nodes.set(nodeId, node)
    this.controller.attach({
      nodeId,
      name: `store-${nodeId}`,
      send: (command) => {
        agent.receive(command)
        return Promise.resolve()
      },
    })
    return node
  }

  /** Delivers all reports. */
  async settle(): Promise<void> {
    await this.simulation.clock.advance(100)
  }

  get heldStages(): string[] {
    return this.controller.state.pauses.map(({ nodeId, stage }) => `${nodeId} ${stage}`)
  }
}

/** Records the result of a promise once it has settled. */
export function watched(held: Promise<MessageAction> | undefined): { action: MessageAction | undefined } {
  const outcome: { action: MessageAction | undefined } = { action: undefined }
  void held?.then((action) => (outcome.action = action))
  return outcome
}
