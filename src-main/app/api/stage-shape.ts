import type { StageDatum, StageEvent } from '#database/tracing/stage-event'
import type { TraceView, TracingState } from '#database/tracing/tracing-views'
import { NO_TABLES, type TableNames } from '#tools/inspection/keys/key-view'
import { decodeForDisplay } from '#tools/inspection/plain-message'
import type { LiveEntries } from '../session/live-entry'
import { errorWithKeyNames, textWithKeyNames } from './error-shape'

/** The size to which a stage's datum is truncated for the page. `tracing.stage` returns more. */
export const MAX_SHOWN_DATUM_BYTES = 4096

/**
 * Prepares a stage for the page: truncates its data to {@link MAX_SHOWN_DATUM_BYTES}, adds protocol messages as JSON, and
 * replaces raw keys in texts with readable names.
 */
export function stageForPage(event: StageEvent, tables: TableNames): StageEvent {
  const wholeStage = wholeStageForPage(event, tables)
  return { ...wholeStage, before: wholeStage.before.map(truncateDatum), after: wholeStage.after.map(truncateDatum) }
}

/** Converts a stage like {@link stageForPage}, but does not shorten its data. */
export function wholeStageForPage(event: StageEvent, tables: TableNames): StageEvent {
  return {
    ...withNamedError(event, tables),
    cause: textWithKeyNames(event.cause, tables),
    before: event.before.map(withDecodedJson),
    after: event.after.map(withDecodedJson),
  }
}

/** Prepares a trace for the page by applying {@link stageForPage} to each stage. */
export function traceForPage<Trace extends Pick<TraceView, 'summary' | 'stages'>>(
  trace: Trace,
  tables = NO_TABLES,
): Trace {
  return {
    ...trace,
    summary: withNamedError(trace.summary, tables),
    stages: trace.stages.map((stage) => stageForPage(stage, tables)),
  }
}

/** Prepares the requests in Live's log for the page. */
export function entriesForPage(log: LiveEntries, tables: TableNames): LiveEntries {
  const entries = log.entries.map((entry) =>
    entry.kind === 'request' ? { ...entry, request: traceForPage(entry.request, tables) } : entry,
  )
  return { ...log, entries }
}

/** Replaces the raw keys in the errors of all traces with readable names. */
export function tracingStateForPage(state: TracingState, tables: TableNames): TracingState {
  return { ...state, traces: state.traces.map((summary) => withNamedError(summary, tables)) }
}

const withNamedError = <Outcome extends Pick<StageEvent, 'error'>>(outcome: Outcome, tables: TableNames): Outcome =>
  outcome.error === undefined ? outcome : { ...outcome, error: errorWithKeyNames(outcome.error, tables) }

const truncateDatum = (datum: StageDatum): StageDatum =>
  datum.bytes.length <= MAX_SHOWN_DATUM_BYTES ? datum : { ...datum, bytes: datum.bytes.slice(0, MAX_SHOWN_DATUM_BYTES) }

function withDecodedJson(datum: StageDatum): StageDatum {
  if (datum.json !== undefined || datum.bytes.length === 0) return datum
  const message = decodeForDisplay(datum.type, datum.bytes)
  return message === undefined ? datum : { ...datum, json: JSON.stringify(message) }
}
