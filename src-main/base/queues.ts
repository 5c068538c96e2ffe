import { text } from '#locales/base/text'
import { SandboxError } from './errors/sandbox-error'

/** Runs one task at a time, in the order of the calls. */
export class SerialQueue {
  #lastTask: Promise<unknown> = Promise.resolve()

  /** Runs the task when all earlier ones have settled. */
  run<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#lastTask.then(task)
    // A failure goes to the task's caller, and must not stop later tasks.
    this.#lastTask = result.catch(() => undefined)
    return result
  }
}

/** Runs one task at a time for each key, in the order of the calls. Tasks of different keys run concurrently. */
export class KeyedQueue<Key> {
  readonly #lastTaskByKey = new Map<Key, Promise<void>>()

  /** Runs the task when all earlier ones of the key have settled. */
  run<Result>(key: Key, task: () => Promise<Result>): Promise<Result> {
    const previousTask = this.#lastTaskByKey.get(key) ?? Promise.resolve()
    const result = previousTask.then(task)
    const completion = result.then(
      () => undefined,
      () => undefined,
    )
    this.#lastTaskByKey.set(key, completion)
    void completion.then(() => {
      if (this.#lastTaskByKey.get(key) === completion) this.#lastTaskByKey.delete(key)
    })
    return result
  }

  /** Runs the task with exclusive access to all the keys. */
  runAll<Result>(keys: readonly Key[], task: () => Promise<Result>): Promise<Result> {
    // Keys are always acquired in sorted order, which prevents deadlocks.
    const sortedKeys = [...new Set(keys)].sort((left, right) => (left < right ? -1 : 1))
    return sortedKeys.reduceRight((innerTask, key) => () => this.run(key, innerTask), task)()
  }

  /** Resolves when all tasks so far have settled. */
  async idle(): Promise<void> {
    await Promise.all(this.#lastTaskByKey.values())
  }
}

/** Processes items in batches: one task handles all items that were added while the previous task ran. */
export class BatchingQueue<Item> {
  readonly #processBatch: (items: readonly Item[]) => Promise<void>
  #queuedItems: Item[] = []
  #nextBatch: Promise<void> | undefined
  #runningBatch: Promise<void> | undefined

  constructor(processBatch: (items: readonly Item[]) => Promise<void>) {
    this.#processBatch = processBatch
  }

  /** Adds an item to the next batch, and resolves or rejects with that batch's task. */
  add(item: Item): Promise<void> {
    this.#queuedItems.push(item)
    return (this.#nextBatch ??= this.#runNext())
  }

  async #runNext(): Promise<void> {
    // The caller that waits for the last task handles its failure.
    await this.#runningBatch?.catch(() => undefined)
    const items = this.#queuedItems
    this.#queuedItems = []
    this.#runningBatch = this.#nextBatch
    this.#nextBatch = undefined
    await this.#processBatch(items)
  }
}

/** Runs at most `count` tasks at a time, in the order of the calls. */
export class Semaphore {
  #permits: number
  #waiters: Array<() => void> = []

  /** Creates a semaphore with `count` permits, 1 or more. */
  constructor(count: number) {
    this.#permits = count
  }

  /**
   * Runs the task when a permit is free. The signal cancels only the wait, not the task.
   * @throws SandboxError CANCELLED if the signal aborts during the wait.
   */
  async run<Result>(task: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    if (this.#permits > 0) this.#permits -= 1
    else await this.#waitForPermit(signal)
    try {
      return await task()
    } finally {
      const nextWaiter = this.#waiters.shift()
      if (nextWaiter === undefined) this.#permits += 1
      else nextWaiter()
    }
  }

  #waitForPermit(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const grantPermit = (): void => {
        signal?.removeEventListener('abort', onAbort)
        resolve()
      }
      const onAbort = (): void => {
        this.#waiters = this.#waiters.filter((each) => each !== grantPermit)
        reject(new SandboxError('CANCELLED', text('argumentErrors.waitCancelled'), { cause: signal?.reason }))
      }
      this.#waiters.push(grantPermit)
      if (signal?.aborted === true) onAbort()
      else signal?.addEventListener('abort', onAbort, { once: true })
    })
  }
}
