/** The limit for detecting duplicates. A longer column can only be the key if it has ascending numbers. */
const MAX_TRACKED_VALUES = 1_000_000
/** Longer values are content rather than identifiers. */
const MAX_KEY_CHARACTERS = 100
const KEY_TYPES: ReadonlySet<string> = new Set(['INTEGER', 'BIGINT', 'VARCHAR', 'DATE'])

/**
 * Ranks a column as a key by its name and position; the lowest rank is the best. Returns undefined for a column whose values
 * would only be distinct by chance, such as a population.
 */
export function keyRank(name: string, position: number): number | undefined {
  if (/^(?:_?id|_row)$/i.test(name)) return 0
  if (position === 0) return 1
  return /(?:^|[\s_.-])(?:id|key|code|uuid)$/i.test(name) || /[a-z](?:Id|ID)$/.test(name) ? 2 : undefined
}

/** Finds out whether a column has a different value in each row. */
export class KeyCandidate {
  /** The values seen so far, or undefined after a duplicate or too many values. */
  #seenValues: Set<string> | undefined = new Set()
  /** The last value while all are ascending numbers, and NaN afterwards. */
  #lastNumber = -Infinity
  #valueCount = 0

  /** Records a value. A blank text, a long one, nested JSON and a fraction count as missing. */
  add(value: string): void {
    if (/^(?:\s*$|[[{]|-?\d*[.,]\d+(?:e[+-]\d+)?$)/i.test(value) || value.length > MAX_KEY_CHARACTERS) return
    this.#valueCount += 1
    this.#lastNumber = Number(value) > this.#lastNumber ? Number(value) : NaN
    if (this.#valueCount > MAX_TRACKED_VALUES || this.#seenValues?.add(value.trim()).size !== this.#valueCount)
      this.#seenValues = undefined
  }

  /** Returns whether the type suits a key, and each row of the file has a distinct value. */
  canBeKey(sqlType: string, rowCount: number): boolean {
    return (
      KEY_TYPES.has(sqlType) &&
      this.#valueCount === rowCount &&
      (this.#seenValues !== undefined || !Number.isNaN(this.#lastNumber))
    )
  }
}
