import type { Epoch } from '../shared/model/epoch'
import type { RequestTrace } from '../tracing/trace-probe'

/**
 * How a read proves that it is up to date, strongest first:
 * - `read-index`: the leader confirms its leadership with a quorum.
 * - `lease`: the leader relies on its followers' promise not to elect another. Needs no message but similar clocks.
 * - `leader`: the store believes that it leads, DingoDB's default. May return stale data.
 * - `local`: any replica answers with what it has applied.
 */
export type ReadMode = 'read-index' | 'lease' | 'leader' | 'local'
export const readModes: readonly ReadMode[] = ['read-index', 'lease', 'leader', 'local']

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
}
