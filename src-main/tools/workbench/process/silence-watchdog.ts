import type { Clock, Timer } from '#base/env'

const TICK_MS = 1_000

/**
 * Detects a process that has stopped responding.
 *
 * It counts timer ticks instead of wall-clock time, and subtracts the time that the process has waited for a CPU. So a
 * machine that is busy or has slept causes no false alarm.
 */
export class SilenceWatchdog {
  readonly #clock: Pick<Clock, 'setRepeatingTimer'>
  readonly #readCpuWaitMs: () => Promise<number>
  readonly #onTimeout: () => void
  #timer: Timer | undefined

  /**
   * Creates a watchdog that is not running yet.
   * @param readCpuWaitMs returns how long the process has waited for a CPU since the last call
   * @param onTimeout called at most once after each {@link begin}
   */
  constructor(clock: Pick<Clock, 'setRepeatingTimer'>, readCpuWaitMs: () => Promise<number>, onTimeout: () => void) {
    this.#clock = clock
    this.#readCpuWaitMs = readCpuWaitMs
    this.#onTimeout = onTimeout
  }

  /** Restarts the watchdog with a new time limit. */
  begin(timeoutMs: number): void {
    this.end()
    let silentMs = 0
    const timer = this.#clock.setRepeatingTimer(TICK_MS, () => {
      void this.#readCpuWaitMs().then((cpuWaitMs) => {
        silentMs += Math.max(0, TICK_MS - cpuWaitMs)
        if (timer !== this.#timer || silentMs < timeoutMs) return
        this.end()
        this.#onTimeout()
      })
    })
    this.#timer = timer
  }

  end(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }
}
