/** How a node closes its parts. Unless it is orderly, they close as after a kill, with few writes. */
export interface CleanupMode {
  readonly isOrderly: boolean
}

type Cleanup = (mode: CleanupMode) => Promise<void> | void

/** Closes in reverse order. */
export class CleanupStack {
  readonly #cleanups: Cleanup[] = []

  push(cleanup: Cleanup): void {
    this.#cleanups.push(cleanup)
  }

  /** Continues after a failure. @throws the first one */
  async unwind(mode: CleanupMode): Promise<void> {
    const failures: unknown[] = []
    for (let cleanup = this.#cleanups.pop(); cleanup !== undefined; cleanup = this.#cleanups.pop()) {
      try {
        await cleanup(mode)
      } catch (thrown) {
        failures.push(thrown)
      }
    }
    if (failures.length > 0) throw failures[0]
  }
}
