import type { Epoch } from '../model/epoch'
import type { RequestTrace } from '../tracing/trace-probe'
import type { WaitTimer } from '../tracing/wait-timer'
import type { WriteTimings } from './write-data'

/**
 * How a read proves that it is up to date, strongest first:
 * - `read-index`: the leader confirms its leadership with a quorum.
 * - `lease`: the leader relies on its followers' promise not to elect another. Needs no message but similar clocks.
 * - `leader`: the store believes that it leads, DingoDB's default. May return stale data.
 * - `local`: any replica answers with what it has applied.
 */
export type ReadMode = 'read-index' | 'lease' | 'leader' | 'local'
export const readModes: readonly ReadMode[] = ['read-index', 'lease', 'leader', 'local']

/** The timings that an engine records for the response to a request. */
export interface EngineTimes {
  /** The timings of the request's last log entry. They are undefined for reads, and for an engine without a log. */
  write: WriteTimings | undefined
}

/** The region and options of one request to an engine. */
export interface EngineContext {
  readonly regionId: number
  /** The region epoch that the request expects. It is checked again when the command is applied. */
  readonly epoch: Epoch
  /** The read mode, by default the engine's setting. */
  readonly readMode?: ReadMode | undefined
  /** The RPC that brought the request. If it is aborted, a write continues only if it is already proposed. */
  readonly rpc?: { readonly aborted: boolean } | undefined
  /** The trace of the request, or undefined if it is not traced. */
  readonly trace?: RequestTrace | undefined
  /** An object in which the engine records its timings. */
  readonly times?: EngineTimes | undefined
  /** The timer of the request's waits, for the list of slow requests. It runs for `engine` until another wait begins. */
  readonly timer?: WaitTimer | undefined
}
