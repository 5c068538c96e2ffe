import type { TraceView } from '../../database/tracing/tracing-views'
import { plainMessage } from '../../tools/inspection/plain-message'
import type { StageDatum, StageEvent } from '../../database/tracing/stage-event'

/** Longer data is cut; `tracing.stage` returns more. */
export const SHOWN_DATUM_BYTES = 4096

/** Cuts data to {@link SHOWN_DATUM_BYTES}, and adds protocol messages as JSON. */
export function stageForPage(event: StageEvent): StageEvent {
  const { before, after } = wholeStageForPage(event)
  return { ...event, before: before.map(cut), after: after.map(cut) }
}

/** Converts a stage like {@link stageForPage}, but does not shorten its data. */
export function wholeStageForPage(event: StageEvent): StageEvent {
  return { ...event, before: event.before.map(readable), after: event.after.map(readable) }
}

export function traceForPage(trace: TraceView): TraceView {
  return { ...trace, stages: trace.stages.map(stageForPage) }
}

const cut = (datum: StageDatum): StageDatum =>
  datum.bytes.length <= SHOWN_DATUM_BYTES ? datum : { ...datum, bytes: datum.bytes.slice(0, SHOWN_DATUM_BYTES) }

function readable(datum: StageDatum): StageDatum {
  if (datum.json !== undefined || datum.bytes.length === 0) return datum
  const message = plainMessage(datum.type, datum.bytes)
  return message === undefined ? datum : { ...datum, json: JSON.stringify(message) }
}
