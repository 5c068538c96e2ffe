import { bytesToHex } from '#base/bytes/hex'
import { rangeContains, type KeyBounds } from '#database/model/key-range'
import { isSqlCatalogueKey, USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { bytesOf } from './recorded-tables'

// A recording lacks calls. This finds out what they wrote.

export const bytesFromBase64 = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'base64'))

/** In base64. Without a value, the key is missing. */
export interface RecordedPair {
  readonly key: string
  readonly value?: string | undefined
}

/** Means any value: a call only shows that the key exists. */
export const SOME_VALUE = 'AA=='

/** The values that recorded calls have shown so far. */
export class KnownValues {
  readonly #values = new Map<string, Set<string | undefined>>()

  add({ key, value }: RecordedPair): void {
    this.#values.set(key, (this.#values.get(key) ?? new Set()).add(value))
  }

  has(key: string): boolean {
    return this.#values.has(key)
  }

  /** @returns the pairs that only a call outside the recording can have written */
  unexplained(pairs: readonly RecordedPair[]): readonly RecordedPair[] {
    return pairs.filter(({ key, value }) => {
      const values = this.#values.get(key) ?? new Set()
      const hadValue = [...values].some((known) => known !== undefined && known !== SOME_VALUE)
      if (!hadValue) return value !== undefined && !values.has(value)
      // Other calls can add any key, but change only those of the catalogue.
      return isSqlCatalogueKey(bytesFromBase64(key)) && value !== SOME_VALUE && !values.has(value)
    })
  }

  /** @returns the known keys of a range that a scan did not find */
  missing(range: KeyBounds, found: readonly RecordedPair[]): readonly RecordedPair[] {
    const keys = new Set(found.map(({ key }) => key))
    const known = [...this.#values.keys()].filter((key) => rangeContains(range, bytesFromBase64(key)))
    return known.filter((key) => !keys.has(key)).map((key) => ({ key }))
  }
}

interface Version {
  readonly family: string
  readonly storedKey: Uint8Array
  readonly storedValue: Uint8Array
  readonly commitTs: bigint
}

/** The versions of rows in `txn.tsv` that transactions outside the recorded calls have written. */
export class RecordedVersions {
  /** Prefixes of the keys of all tables in the file. */
  readonly #tables = new Set<string>()
  #waiting: readonly Version[]

  /** @param isReplayed whether a recorded call writes the key in the transaction */
  constructor(lines: ReadonlyArray<readonly string[]>, isReplayed: (startTs: string, key: Uint8Array) => boolean) {
    this.#waiting = lines.flatMap(([family = '', storedKey, storedValue, meaning = '']) => {
      const { key = '', startTs = '', commitTs = startTs } = meaningIn(meaning)
      const version = { family, storedKey: bytesOf(storedKey), storedValue: bytesOf(storedValue) }
      this.#tables.add(key.slice(0, 2 * USER_KEY_OFFSET))
      const isWritten = family !== 'lock' && version.storedKey.length > 0 && !isReplayed(startTs, bytesOf(key))
      return isWritten ? { ...version, commitTs: BigInt(commitTs) } : []
    })
  }

  /** Whether the file has the table of the key, with all its rows. */
  covers(key: Uint8Array): boolean {
    return this.#tables.has(bytesToHex(key.subarray(0, USER_KEY_OFFSET)))
  }

  /** @returns those that were not returned before */
  committedUntil(ts: bigint): readonly Version[] {
    const committed = this.#waiting.filter(({ commitTs }) => commitTs <= ts)
    this.#waiting = this.#waiting.filter(({ commitTs }) => commitTs > ts)
    return committed
  }
}

/** Empty for damaged lines. {@link checkTables} reports them. */
function meaningIn(text: string): Partial<Record<'key' | 'startTs' | 'commitTs', string>> {
  try {
    return JSON.parse(text) as ReturnType<typeof meaningIn>
  } catch {
    return {}
  }
}
