import { compareBytes, type KeyValue } from '#base/bytes/bytes'
import type { CallCause, RawIterator, RawReader } from '#database/raw-engines/raw-engine'
import { versionRange } from './version-codec'

/** This many iterators keep the thread pool busy. */
const MAX_CONCURRENT_ITERATORS = 8
/** The threshold for seeking: if a page had more entries than this per wanted key, a seek beats reading the next page. */
const MAX_ENTRIES_PER_KEY = 8
/** A shared iterator seeks for at most one in this many keys. A seek reads a whole page, so scattered keys are read faster alone. */
const MIN_KEYS_PER_SEEK = 16
/** Iterators over a single key do little work for each trip to the thread pool, so more of them run at once. */
const MAX_CONCURRENT_SINGLE_KEYS = 32

/** A key whose versions {@link visitVersions} reads, with the callback that receives them. */
export interface VersionVisitor {
  readonly key: Uint8Array
  /** The timestamp above which versions are skipped. By default, none are. */
  readonly newestTs?: bigint | undefined
  /** Receives each version, newest first, and returns whether to continue with older ones. */
  readonly visit: (version: KeyValue) => boolean
}

/**
 * Reads the versions of several different keys. Opening an iterator takes longer than reading hundreds of versions, so
 * neighbours share one.
 *
 * @throws SandboxError the errors of the engine and of `visit`
 */
export async function visitVersions(
  reader: RawReader,
  columnFamily: string,
  visitors: readonly VersionVisitor[],
  cause?: CallCause,
): Promise<void> {
  const sorted = visitors.toSorted((one, other) => compareBytes(one.key, other.key))
  const partSize = Math.ceil(sorted.length / MAX_CONCURRENT_ITERATORS)
  const scattered: VersionVisitor[] = []
  const readPart = async (part: readonly VersionVisitor[]): Promise<void> => {
    const ranges = part.map(({ key, newestTs }) => versionRange(key, newestTs))
    const range = { start: ranges[0]?.start, end: ranges.at(-1)?.end }
    const cursor = new ForwardCursor(reader.iterate({ columnFamily, range, ...cause }))
    try {
      for (const [index, visitor] of part.entries()) {
        if ((cursor.seekCount - 1) * MIN_KEYS_PER_SEEK > index) {
          scattered.push(visitor)
          continue
        }
        const { visit } = visitor
        const { start, end } = ranges[index] as { readonly start: Uint8Array; readonly end: Uint8Array }
        let entry = await cursor.advanceTo(start)
        if (entry === undefined) return
        while (entry !== undefined && compareBytes(entry.key, end) < 0 && visit(entry)) entry = await cursor.next()
      }
    } finally {
      await cursor.close()
    }
  }
  const parts: Array<Promise<void>> = []
  for (let from = 0; from < sorted.length; from += partSize) parts.push(readPart(sorted.slice(from, from + partSize)))
  await awaitAllReads(parts)
  const remaining = scattered.values()
  const readRemaining = async () => {
    for (const visitor of remaining) await readPart([visitor])
  }
  await awaitAllReads(Array.from({ length: Math.min(MAX_CONCURRENT_SINGLE_KEYS, scattered.length) }, readRemaining))
}

/** Throws the first error only when all reads have ended, because their reader may be closed then. */
export async function awaitAllReads(reads: ReadonlyArray<Promise<void>>): Promise<void> {
  const failedRead = (await Promise.allSettled(reads)).find((read) => read.status === 'rejected')
  if (failedRead !== undefined) throw failedRead.reason
}

/** A cursor that finds keys in ascending order, and seeks only where they are far apart. */
class ForwardCursor {
  seekCount = 0
  readonly #iterator: RawIterator
  #page: readonly KeyValue[] = []
  #position = 0
  #keysFoundInPage = 0

  constructor(iterator: RawIterator) {
    this.#iterator = iterator
  }

  /** Advances to the first entry at or after the key, and returns it. */
  async advanceTo(key: Uint8Array): Promise<KeyValue | undefined> {
    for (;;) {
      for (; this.#position < this.#page.length; this.#position += 1) {
        const entry = this.#page[this.#position] as KeyValue
        if (compareBytes(entry.key, key) < 0) continue
        this.#keysFoundInPage += 1
        return entry
      }
      if (this.#page.length > MAX_ENTRIES_PER_KEY * this.#keysFoundInPage) {
        this.#iterator.seek(key)
        this.seekCount += 1
      }
      if (!(await this.#readPage())) return undefined
    }
  }

  /** Advances by one entry and returns it, or undefined at the end. */
  async next(): Promise<KeyValue | undefined> {
    this.#position += 1
    if (this.#position < this.#page.length || (await this.#readPage())) return this.#page[this.#position]
    return undefined
  }

  close(): Promise<void> {
    return this.#iterator.close()
  }

  async #readPage(): Promise<boolean> {
    this.#page = await this.#iterator.nextPage()
    this.#position = 0
    this.#keysFoundInPage = 0
    return this.#page.length > 0
  }
}
