import { rangeContains } from '../../model/key-range'
import type { KeyRange } from '../../model/key-range'
import { nameOfKey } from '../mvcc/newest-timestamps'

/** The keys or the range of a snapshot read. */
export interface ReadScope {
  readonly keys?: readonly Uint8Array[] | undefined
  readonly range?: KeyRange | undefined
  /** Undefined for reads of the latest data. */
  readonly startTs?: bigint | undefined
}

interface Held {
  readonly keys: ReadonlyMap<string, Uint8Array>
  minCommitTs: bigint
}

/**
 * Locks of transactions whose commit timestamp is chosen by the leader. A snapshot read at or above that timestamp must
 * wait until it can see their writes. Reads below it and other writes continue.
 */
export class MemoryLocks {
  readonly #held = new Set<Held>()
  #waiting: Array<() => void> = []

  /**
   * @param startTs the transaction commits above it
   * @returns functions to call with the commit timestamp, and when readers see the writes or there will be none
   */
  hold(keys: readonly Uint8Array[], startTs: bigint): { raise(commitTs: bigint): void; release(): void } {
    const held = { keys: new Map(keys.map((key) => [nameOfKey(key), key])), minCommitTs: startTs + 1n }
    this.#held.add(held)
    return {
      raise: (commitTs) => {
        held.minCommitTs = commitTs
        this.#wakeReaders()
      },
      release: () => {
        this.#held.delete(held)
        this.#wakeReaders()
      },
    }
  }

  async untilReadable(scope: ReadScope): Promise<void> {
    while ([...this.#held].some((held) => blocks(held, scope))) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    }
  }

  #wakeReaders(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const resolve of waiting) resolve()
  }
}

function blocks({ keys: locked, minCommitTs }: Held, { keys = [], range, startTs }: ReadScope): boolean {
  if (startTs === undefined || startTs < minCommitTs) return false
  if (keys.some((key) => locked.has(nameOfKey(key)))) return true
  return range !== undefined && [...locked.values()].some((key) => rangeContains(range, key))
}
