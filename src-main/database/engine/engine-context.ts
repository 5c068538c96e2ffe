import type { Epoch } from '../model/epoch'
import type { RequestTrace } from '../tracing/trace-probe'
import type { WriteMoments } from './write-data'

/**
 * How a read proves that it is up to date, strongest first:
 * - `read-index`: the leader confirms its leadership with a quorum.
 * - `lease`: the leader relies on its followers' promise not to elect another. Needs no message but similar clocks.
 * - `leader`: the store believes that it leads, DingoDB's default. May return stale data.
 * - `local`: any replica answers with what it has applied.
 */
export type ReadMode = 'read-index' | 'lease' | 'leader' | 'local'
export const readModes: readonly ReadMode[] = ['read-index', 'lease', 'leader', 'local']

/** Where a request spent its time in the engine. */
export interface EngineTimes {
  /** The moments of the request's last log entry. Undefined for reads, and for an engine without a log. */
  write: WriteMoments | undefined
  /** How long it waited for the proof that the replica is up to date. */
  confirmMs: number
}

export interface EngineContext {
  readonly regionId: number
  /** Checked again when the command is applied. */
  readonly epoch: Epoch
  /** Default: the engine's setting. */
  readonly readMode?: ReadMode | undefined
  /** Cancels the request. A write that is already proposed continues. */
  readonly signal?: { readonly aborted: boolean } | undefined
  /** Undefined if not traced. */
  readonly trace?: RequestTrace | undefined
  /** The engine fills it in. */
  readonly times?: EngineTimes | undefined
}
