/** Lets one of several workers continue at a time, one after another. */
export class Turns {
  #running: number
  readonly #waiting = new Map<number, () => void>()
  #last = -1

  constructor(workers: number) {
    this.#running = workers
  }

  /** Ends the turn of a worker. Resolves when it has its next one: after all others have stopped. */
  next(worker: number): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.set(worker, resolve)
      this.#stopped()
    })
  }

  /** Call this when a worker has no more turns. Do not call it while the worker waits. */
  leave(): void {
    this.#stopped()
  }

  #stopped(): void {
    this.#running -= 1
    if (this.#running > 0 || this.#waiting.size === 0) return
    const workers = [...this.#waiting.keys()].sort((left, right) => left - right)
    const worker = workers.find((each) => each > this.#last) ?? workers[0] ?? 0
    const resume = this.#waiting.get(worker)
    this.#waiting.delete(worker)
    this.#last = worker
    this.#running = 1
    resume?.()
  }
}
