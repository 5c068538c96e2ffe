import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { RequestOutcome, WaitKind } from '#database/tracing/common/waits'

/**
 * The phases of a call to DingoDB, in their order. All but the last two come from the answer's `time_info`
 * (common/tracker.h in dingo-store). `store` is the rest of the store's total, such as a read itself, and `network` is the
 * rest of the time that this program has measured.
 */
export const phaseKinds = ['queue', 'prepare', 'commit', 'applyQueue', 'apply', 'store', 'network'] as const
export type PhaseKind = (typeof phaseKinds)[number]

/** One part of a request's duration. */
export interface Wait {
  readonly kind: WaitKind | PhaseKind
  readonly ms: number
}

/** A slow or failed request, as screens and commands show it. */
export interface SlowRequest {
  /** The store that has answered, or undefined if the map has no store at the called address. */
  readonly storeId: number | undefined
  /** The wall time of the last answer. */
  readonly endedAtMs: number
  readonly durationMs: number
  readonly method: string
  readonly regionId: number
  readonly table: string | undefined
  /** The first key or the start of the range, without the table. */
  readonly key: string | undefined
  readonly keyCount: number
  /** The caller's address, and its own description of its library. Calls of this program to DingoDB have neither. */
  readonly client: string | undefined
  readonly userAgent: string | undefined
  /** How often the client has asked this store. Only a lock or a missing leader makes it more than 1. */
  readonly attempts: number
  readonly outcome: RequestOutcome
  readonly error: SerializedSandboxError | undefined
  /** The waits that have taken time, in the order of a write. They add up to the duration. It is empty if they are unknown. */
  readonly waits: readonly Wait[]
}

/** Selects requests. The wall times select those that were in flight at any time between them. */
export interface SlowRequestQuery {
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
  /** The length of a period that ends now, in place of `fromMs`. */
  readonly lastMs?: number | undefined
  readonly onlyFailed?: boolean | undefined
  readonly limit: number
}

export interface SlowRequestList {
  /** `stores` keep the requests of all clients. DingoDB keeps none, so its list has only this program's `own-calls`. */
  readonly source: 'stores' | 'own-calls'
  /** The selected requests, slowest first. */
  readonly requests: readonly SlowRequest[]
  /** The number of selected requests beyond the limit. */
  readonly omittedCount: number
  /** The stores whose requests are missing, because they could not be asked. */
  readonly unreadStores: ReadonlyArray<{ readonly storeId: number; readonly error: SerializedSandboxError }>
}

/** Returns the wait that has taken most of a request's time, if its waits are known. */
export const longestWaitOf = ({ waits }: SlowRequest): Wait | undefined =>
  waits.toSorted((one, other) => other.ms - one.ms)[0]

/** Whether a store has not answered at all, so that the error's details add nothing. */
export const isSilence = ({ code }: SerializedSandboxError): boolean =>
  code === 'RPC_UNAVAILABLE' || code === 'RPC_DEADLINE_EXCEEDED'
