import type { VectorChange } from './running-index'

/** A write becomes visible in the engine shortly before the index gets it. This lets a search read both at a moment when they agree. */
export class IndexWrites {
  #isWriting = false
  #waiting: Array<() => void> = []
  readonly #collectors = new Set<Set<bigint>>()

  /** The engine may show the next write from now on. */
  begin(): void {
    this.#isWriting = true
  }

  /** The index has that write in its queue, or was dropped. */
  end(changes: readonly VectorChange[]): void {
    this.#isWriting = false
    for (const ids of this.#collectors) for (const { id } of changes) ids.add(id)
    const waiting = this.#waiting
    this.#waiting = []
    for (const start of waiting) start()
  }

  /** @param start runs between two writes, up to its first `await`. Must not throw synchronously */
  between<Result>(start: () => Promise<Result>): Promise<Result> {
    if (!this.#isWriting) return start()
    return new Promise((resolve) => this.#waiting.push(() => resolve(start())))
  }

  /** @param work gets a set that collects the ids that are written while it runs */
  async collecting<Result>(work: (writtenIds: ReadonlySet<bigint>) => Promise<Result>): Promise<Result> {
    const ids = new Set<bigint>()
    this.#collectors.add(ids)
    try {
      return await work(ids)
    } finally {
      this.#collectors.delete(ids)
    }
  }
}
