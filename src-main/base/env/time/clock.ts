export interface Timer {
  /** Safe to call at any time. */
  cancel(): void
}

/** Used instead of `Date` and `setTimeout`, so that a simulation can control time. */
export interface Clock {
  /** Ms since 1970-01-01 UTC. May jump: use it only for display and TTLs. */
  wallTimeMs(): number
  /** Ms since an arbitrary origin, with fractions. Never goes back. */
  monotonicMs(): number
  /**
   * Calls back once after `delayMs`, never within this call.
   *
   * @throws SandboxError INVALID_ARGUMENT if negative or infinite
   */
  setTimer(delayMs: number, callback: () => void): Timer
  /** Calls back regularly; skips missed runs. */
  setRepeatingTimer(periodMs: number, callback: () => void): Timer
  /** Calls back after the events of the current event-loop turn, so that their work can be batched. */
  atEndOfTurn(callback: () => void): void
  /** @throws SandboxError CANCELLED if the signal aborts first */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>
}
