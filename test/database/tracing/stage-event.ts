import type { StageEvent } from '#database/tracing/stage-event'
import { text } from '#locales/database/text'

/** Creates a stage of a put with default properties. */
export function stageEvent(given: Partial<StageEvent> = {}): StageEvent {
  return {
    sequence: 1,
    logicalTime: given.startedAtMs ?? 1,
    nodeId: 1,
    stage: 'log.append',
    traceId: 'a1',
    operation: 'KvPut',
    regionId: 80_001,
    entry: undefined,
    peerId: undefined,
    messageId: undefined,
    startedAtMs: 1,
    endedAtMs: 2,
    heldMs: 0,
    fate: undefined,
    before: [],
    after: [],
    cause: text('causes.log.sync'),
    error: undefined,
    ...given,
  }
}
