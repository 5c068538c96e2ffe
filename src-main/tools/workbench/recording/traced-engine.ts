import type { EngineOperation } from '#database/raw-engines/operations/operation'
import type { Outcome } from '../operations/outcome'

/** A request to a {@link TracedEngine}. The first one must be `open`. */
export type TracedRequest =
  | EngineOperation
  | { readonly kind: 'open' }
  | { readonly kind: 'sync' }
  | { readonly kind: 'close' }

/** An engine in another process, which runs under strace. It takes one request at a time. */
export interface TracedEngine {
  /** Sends a request, and never rejects. If the process has ended, the outcome is an error. */
  send(request: TracedRequest): Promise<Outcome>
  /** Limits all files to this size, until the next call. Only executables have this method. */
  limitFiles?(bytes: number | 'unlimited'): Promise<void>
  /** Kills all processes of the engine. Afterwards, its files no longer change, and the trace is complete. */
  kill(): Promise<void>
}
