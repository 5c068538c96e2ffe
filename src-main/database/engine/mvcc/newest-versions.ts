import type { KeyValue } from '#base/bytes/bytes'
import { LARGE_VALUE_BYTES } from '#database/raw-engines/limits'
import type { IterateOptions, RawIterator, RawReader } from '#database/raw-engines/raw-engine'
import { isSameUserKey, keyAfterVersions, versionKeyAt, versionTimestamp } from './version-codec'

/** The number of versions of one key after which the rest are skipped with a seek, which costs about as much. */
const VERSIONS_BEFORE_SEEK = 32

/** Returns the size of a stored value. An empty one is a large value that was not read, and counts as `LARGE_VALUE_BYTES`. */
export function valueBytes({ value }: KeyValue): number {
  return value.length === 0 ? LARGE_VALUE_BYTES : value.length
}

/** Returns the first entry of an iteration, or undefined if the range is empty. */
export async function firstEntry(
  reader: Pick<RawReader, 'iterate'>,
  options: Omit<IterateOptions, 'limit'>,
): Promise<KeyValue | undefined> {
  const iterator = reader.iterate({ limit: 1, ...options })
  try {
    return await iterator.next()
  } finally {
    await iterator.close()
  }
}

/** Finds the newest version of each key up to a timestamp, and seeks past the others. */
export class NewestVersions {
  readonly #iterator: RawIterator
  readonly #ts: bigint | undefined
  #newestVersionKey: Uint8Array | undefined
  #lastVersionKey: Uint8Array | undefined
  #currentKeyVersions = 0
  #currentKeyBytes = 0

  /** Wraps an iterator, which must run forward, with values and without a limit. */
  constructor(iterator: RawIterator, ts?: bigint) {
    this.#iterator = iterator
    this.#ts = ts
  }

  /** Returns the next page, which is empty at the end. Pass each version to {@link isNewest} in order. */
  nextPage(): Promise<readonly KeyValue[]> {
    const last = this.#lastVersionKey
    if (
      last !== undefined &&
      (this.#currentKeyVersions >= VERSIONS_BEFORE_SEEK || this.#currentKeyBytes >= LARGE_VALUE_BYTES)
    ) {
      const isFound = this.#newestVersionKey !== undefined && isSameUserKey(this.#newestVersionKey, last)
      this.#iterator.seek(isFound || this.#ts === undefined ? keyAfterVersions(last) : versionKeyAt(last, this.#ts))
      this.#currentKeyVersions = 0
      this.#currentKeyBytes = 0
    }
    return this.#iterator.nextPage()
  }

  /** Whether the version is the newest of its key up to the timestamp. Call it once for each version, in order. */
  isNewest(version: KeyValue): boolean {
    const { key } = version
    const isFirst = this.#lastVersionKey === undefined || !isSameUserKey(this.#lastVersionKey, key)
    this.#lastVersionKey = key
    this.#currentKeyVersions = isFirst ? 1 : this.#currentKeyVersions + 1
    this.#currentKeyBytes = valueBytes(version) + (isFirst ? 0 : this.#currentKeyBytes)
    if (!isFirst && this.#newestVersionKey !== undefined && isSameUserKey(this.#newestVersionKey, key)) return false
    if (this.#ts !== undefined && versionTimestamp(key) > this.#ts) return false
    this.#newestVersionKey = key
    return true
  }
}
