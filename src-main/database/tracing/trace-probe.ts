import type { SourceExcerpt } from '#base/user-source'
import type { Text } from '#locales/text'
import type { MessageAction, MessageFate } from './breakpoint'
import type { OperationName, StageName } from './common/stages'
import type { StageDatum } from './stage-event'
import type { TracedEntry } from './traced-entries'

/** The mark of a traced request, which travels as the call metadata `x-dingo-trace-id`. */
export interface TraceMark {
  readonly traceId: string
}

/** Describes a stage when it starts. */
export interface StageDescription {
  readonly before: readonly StageDatum[]
  /** The data after the stage, if it is known before the stage runs. */
  readonly after?: readonly StageDatum[]
  readonly cause: Text
  readonly peerId?: number
  readonly messageType?: string
  readonly messageId?: string
  /** The author's code, for a stage in an added Engine. */
  readonly source?: SourceExcerpt | undefined
}

/** Describes a stage when it ends. */
export interface StageOutcome {
  readonly after?: readonly StageDatum[]
  readonly error?: unknown
  /** A cause that replaces the one given when the stage began. */
  readonly cause?: Text
  /** The fate of the message, for a stage that sends one. */
  readonly fate?: MessageFate | undefined
}

/** A stage in progress. */
export interface OpenStage {
  /** Resolves when the user resumes the stage; undefined if it is not paused. Await it before the stage takes effect. */
  readonly resumed: Promise<MessageAction> | undefined
  /** Ends the stage. It is safe to call twice. */
  leave(outcome?: () => StageOutcome | Promise<StageOutcome>): void
}

/** A request that is traced on this node. */
export interface RequestTrace {
  readonly traceId: string
  readonly operation: OperationName
  /** How long the request has been paused, measured by the node's clock. It is therefore 0 in all-stop mode. */
  readonly pausedMs: number
  /** Begins a stage of the request, which the caller must end with `leave`. */
  enter(stage: StageName, describe: () => StageDescription): OpenStage
  /** Extends the trace to the request's log entry. */
  linkEntry(entry: { readonly regionId: number; readonly term: number; readonly index: number }): void
}

/** Traces requests on one node. Callers check {@link isOn} first, so that untraced operations pay for only one check. */
export interface TraceProbe {
  readonly isOn: boolean
  /** Whether a user is stepping through operations: breakpoints are set, or requests pause at their stages. */
  readonly isStepping: boolean
  /** Whether an operation is paused on this node. */
  readonly hasPauses: boolean
  /** Whether the schedulers must wait: a breakpoint is set, all requests pause, or a stepped request has no answer yet. */
  readonly pausesSchedulers: boolean
  /** Starts to trace a request if the sender, a rule or a breakpoint asks for it. */
  begin(request: {
    readonly operation: OperationName
    /** The request's region, or undefined if it is not known yet. */
    readonly regionId: number | undefined
    readonly key: Uint8Array | undefined
    readonly mark: TraceMark | undefined
  }): RequestTrace | undefined
  /** Returns a region's traced entries in a range of log indexes, both ends included. */
  entries(regionId: number, firstIndex: number, lastIndex: number): readonly TracedEntry[]
  /** Starts tracing log entries that another node already traces. */
  follow(entries: readonly TracedEntry[]): void
  /** Begins a stage of a traced log entry. */
  enterEntry(entry: TracedEntry, stage: StageName, describe: () => StageDescription): OpenStage
  /** Reports an appended entry. If it overwrites a traced entry of an earlier term, that one is no longer traced. */
  appended(regionId: number, index: number, term: number): void
  /** Stops tracing entries up to `index`. */
  applied(regionId: number, index: number): void
  /** Drops paused operations of a removed replica. */
  endRegion(regionId: number): void
  /** Whether a breakpoint matches messages outside traced operations. */
  wantsMessage(messageType: string): boolean
  /** Begins a stage of a Raft message that belongs to no traced operation. */
  enterMessage(regionId: number, stage: StageName, describe: () => StageDescription): OpenStage
}

/** A probe that traces nothing. */
export const noProbe: TraceProbe = {
  isOn: false,
  isStepping: false,
  hasPauses: false,
  pausesSchedulers: false,
  begin: () => undefined,
  entries: () => [],
  follow: () => undefined,
  enterEntry: () => noopStage,
  appended: () => undefined,
  applied: () => undefined,
  endRegion: () => undefined,
  wantsMessage: () => false,
  enterMessage: () => noopStage,
}

const noopStage: OpenStage = { resumed: undefined, leave: () => undefined }

/**
 * The placeholder trace id of a command that a store resumes after a restart. The store has lost the real id, so the
 * tracing controller looks it up.
 */
export const RESUMED_TRACE_ID = 'resumed'
