import type { OperationName, StageName } from './common/stages'

/** Selects keys by prefix. */
export interface KeyScope {
  /** A key is selected if it begins with any of these. */
  readonly prefixes: readonly Uint8Array[]
  /**
   * Undefined for raw store keys. `prefix` is within the table's keys: each partition has its own prefix in the store.
   */
  readonly table: { readonly tableId: number; readonly name: string; readonly prefix: Uint8Array } | undefined
}

/** A breakpoint. Undefined properties match everything. */
export interface Breakpoint {
  readonly breakpointId: string
  readonly isEnabled: boolean
  readonly stage: StageName | undefined
  readonly nodeId: number | undefined
  readonly regionId: number | undefined
  readonly operation: OperationName | undefined
  readonly keys: KeyScope | undefined
  /** The type of a Raft message, such as `AppendEntries` or `AppendEntriesReply`. */
  readonly messageType: string | undefined
  /** See condition.ts; empty for none. */
  readonly condition: string
  /** Pauses from the n-th match on; each node counts its own. */
  readonly hitCount: number
}

export interface BreakpointView extends Breakpoint {
  /** How often it was hit, on all nodes together. */
  readonly hits: number
}

/** Traces some operations automatically. */
export interface TraceRule {
  /** Trace one in n; 0 for none. */
  readonly oneIn: number
  readonly regionId: number | undefined
  readonly keys: KeyScope | undefined
  readonly operation: OperationName | undefined
}

/** `all-stop` pauses the clocks of all nodes, `non-stop` only the operation. */
export const stopModes = ['all-stop', 'non-stop'] as const
export type StopMode = (typeof stopModes)[number]

export const stepKinds = ['over', 'into', 'out', 'continue', 'to-commit', 'to-apply', 'to-response'] as const
export type StepKind = (typeof stepKinds)[number]

/** The fate of a paused message that was not simply delivered. */
export type MessageFate = 'dropped' | 'duplicated' | 'delayed'

export type MessageAction =
  | { readonly kind: 'deliver' }
  | { readonly kind: 'drop' }
  | { readonly kind: 'duplicate' }
  | { readonly kind: 'delay'; readonly delayMs: number }
