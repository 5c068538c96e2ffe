import type { StageName } from '#database/tracing/common/stages'
import type { StageDatum, StageEvent } from '#database/tracing/stage-event'
import type { TracingState, PausedOperation, TraceSummary, TraceView } from '#database/tracing/tracing-views'
import { text } from '#renderer/locales/text'
import { stageEvent } from '#test/database/tracing/stage-event'

export const TRACE_ID = 'abcd'
export const LEADER = 20_002
export const FOLLOWERS = [20_001, 20_003] as const
const BEGAN_MS = 1_795_385_000_000

const sequences = new Map<number, number>()

/** Adds stages, one per ms, each lasting half of it. */
export class SomeTrace {
  readonly stages: StageEvent[] = []

  constructor() {
    sequences.clear()
  }

  pass(stage: StageName, nodeId: number, given: Partial<StageEvent> = {}): StageEvent {
    const sequence = (sequences.get(nodeId) ?? 0) + 1
    sequences.set(nodeId, sequence)
    const startedAtMs = BEGAN_MS + this.stages.length
    const event = stageEvent({
      sequence,
      nodeId,
      stage,
      traceId: TRACE_ID,
      startedAtMs,
      endedAtMs: startedAtMs + 0.5,
      cause: text('causes.log.append', { index: this.stages.length }),
      ...given,
    })
    this.stages.push(event)
    return event
  }

  view(given: Partial<TraceView> = {}): TraceView {
    return {
      summary: someSummary(),
      stages: this.stages,
      criticalPath: [],
      replicas: { leaderId: undefined },
      ...given,
    }
  }
}

export function someSummary(given: Partial<TraceSummary> = {}): TraceSummary {
  return {
    traceId: TRACE_ID,
    operation: 'KvPut',
    regionId: 80_001,
    key: 'users/ada',
    startedAtMs: BEGAN_MS,
    durationMs: undefined,
    state: 'held',
    error: undefined,
    stageCount: 2,
    ...given,
  }
}

export function someHold(event: StageEvent, isMessage = false): PausedOperation {
  const stageId = `${event.nodeId}.${event.sequence}`
  return {
    pauseId: stageId,
    traceId: TRACE_ID,
    stageId,
    stage: event.stage,
    nodeId: event.nodeId,
    regionId: event.regionId,
    sinceMs: event.startedAtMs,
    breakpointId: undefined,
    isMessage,
  }
}

export function someTracing(given: Partial<TracingState> = {}): TracingState {
  return {
    mode: 'all-stop',
    isFrozen: false,
    frozenTimes: [],
    breakpoints: [],
    pauses: [],
    rule: { oneIn: 0, regionId: undefined, keys: undefined, operation: undefined },
    traces: [],
    ...given,
  }
}

export function datum(name: string, type: string, bytes: Uint8Array, json?: string): StageDatum {
  return { name, type, bytes, length: bytes.length, json }
}

/** A put until the leader's commit. One follower has answered, the other's message is in flight. */
export function replicatedPut(): SomeTrace {
  const [near, far] = FOLLOWERS
  const trace = new SomeTrace()
  const entry = { regionId: 80_001, term: 2, index: 7 }
  trace.pass('client.kvPut', 0)
  trace.pass('service.validate', LEADER)
  trace.pass('raftNode.propose', LEADER, { entry })
  trace.pass('raft.send', LEADER, { entry, peerId: near, messageId: 'm1' })
  trace.pass('raft.send', LEADER, { entry, peerId: far, messageId: 'm2' })
  trace.pass('log.append', LEADER, { entry })
  trace.pass('log.record', LEADER, { entry })
  trace.pass('raft.receive', near, { entry, peerId: LEADER, messageId: 'm1' })
  trace.pass('log.append', near, { entry })
  trace.pass('raft.ack', near, { entry, peerId: LEADER })
  trace.pass('raftNode.commit', LEADER, { entry })
  return trace
}
