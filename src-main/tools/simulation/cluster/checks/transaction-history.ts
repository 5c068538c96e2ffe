import { maxOf } from '#base/collections'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'

/** A transaction that appended its value to the lists of some keys, or only read them. */
export interface RecordedTransaction {
  /** The value that the transaction appends, or undefined if it only reads. */
  readonly value: string | undefined
  readonly startTs: bigint
  /** Whether the transaction read the newest state under locks, rather than its snapshot. */
  readonly readsNewest: boolean
  /** The keys that the transaction wants to write. */
  readonly keys: readonly string[]
  /** The list that the transaction read under each key, before it appended its own value. */
  readonly lists: ReadonlyMap<string, readonly string[]>
  /** The position of the transaction's beginning in the order of all beginnings and ends. `endedAt` is that of its end. */
  readonly beganAt: number
  endedAt: number
  end: 'committed' | 'aborted' | 'unknown'
  /** The commit timestamp, if the client knows it. */
  commitTs: bigint | undefined
  /** The position from which the transaction holds no locks. */
  releasedAt: number
  /** Whether the transaction has failed because of another one. */
  hasConflicted: boolean
}

/**
 * Checks snapshot isolation on a list-append history (Kingsbury and Alvaro, "Elle", 2020). Each transaction appends a
 * unique value to several lists or to none, so the lists reveal the order in which transactions took effect, and what
 * each of them saw.
 */
export class TransactionHistory {
  readonly #transactions: RecordedTransaction[] = []
  #position = 0

  /** Returns the next position in the order of all beginnings and ends. */
  nextPosition(): number {
    this.#position += 1
    return this.#position
  }

  /** Records a new transaction. Take `beganAt` before requesting `startTs`: others may commit until the response arrives. */
  begin(
    initialFields: Pick<RecordedTransaction, 'beganAt' | 'value' | 'startTs' | 'readsNewest' | 'keys'>,
  ): RecordedTransaction & { readonly lists: Map<string, readonly string[]> } {
    const lists = new Map<string, readonly string[]>()
    const pendingFields = { endedAt: Infinity, end: 'unknown', releasedAt: Infinity, hasConflicted: false } as const
    const transaction = { ...initialFields, lists, ...pendingFields, commitTs: undefined }
    this.#transactions.push(transaction)
    return transaction
  }

  /** Records a transaction's outcome. One with an unknown outcome never counts as ended. */
  recordEnd(transaction: RecordedTransaction, outcome: RecordedTransaction['end']): void {
    transaction.end = outcome
    if (outcome !== 'unknown') transaction.endedAt = this.nextPosition()
  }

  /** Records that a transaction holds no more locks. */
  recordRelease(transaction: RecordedTransaction): void {
    if (transaction.end !== 'unknown') transaction.releasedAt = this.nextPosition()
  }

  /** Counts the committed and the other transactions. */
  counts(): Readonly<Record<string, number>> {
    const committedCount = this.#transactions.filter(({ end }) => end === 'committed').length
    const otherCount = this.#transactions.length - committedCount
    return {
      ...(committedCount > 0 && { 'committed transactions': committedCount }),
      ...(otherCount > 0 && { 'other transactions': otherCount }),
    }
  }

  /** Describes the first violation of snapshot isolation, if any, given the lists after all transactions have ended. */
  findViolation(finalLists: ReadonlyMap<string, readonly string[]>): Text | undefined {
    return (
      this.#findTornWrite(finalLists) ??
      this.#findWrongRead(finalLists) ??
      this.#findStaleRead() ??
      this.#findTimestampAnomaly(finalLists)
    )
  }

  /** Finds a transaction that failed with a conflict although no concurrent one wrote any of its keys. */
  findNeedlessConflict(): Text | undefined {
    const writers = this.#transactions.filter(({ value }) => value !== undefined)
    for (const transaction of writers) {
      const { hasConflicted, startTs, keys, beganAt, endedAt } = transaction
      const couldConflict = (otherWriter: RecordedTransaction) =>
        otherWriter !== transaction &&
        otherWriter.releasedAt > beganAt &&
        otherWriter.beganAt < endedAt &&
        otherWriter.keys.some((key) => keys.includes(key))
      if (!hasConflicted || writers.some(couldConflict)) continue
      return text('violations.needlessConflict', { start: String(startTs), keys: keys.join(', ') })
    }
    return undefined
  }

  /** Finds a transaction of which some writes took effect, but not all. */
  #findTornWrite(finalLists: ReadonlyMap<string, readonly string[]>): Text | undefined {
    for (const { value, lists, end } of this.#transactions) {
      if (value === undefined) continue
      const keys = [...lists.keys()].filter((key) => finalLists.has(key))
      const occurrences = keys.map((key) => finalLists.get(key)?.filter((each) => each === value).length ?? 0)
      const [firstCount = 0] = occurrences
      const parameters = { value, keys: keys.join(', ') }
      const times = maxOf(occurrences, 0)
      if (times > 1) return text('violations.repeatedWrite', { ...parameters, times })
      if (occurrences.some((count) => count !== firstCount)) return text('violations.tornWrite', parameters)
      if (firstCount === 0 && end === 'committed' && keys.length > 0) return text('violations.lostWrite', parameters)
      if (firstCount === 1 && end === 'aborted') return text('violations.refusedWrite', parameters)
    }
    return undefined
  }

  /** Checks that each list that was read is a prefix of the final one, and that later snapshots never see less. */
  #findWrongRead(finalLists: ReadonlyMap<string, readonly string[]>): Text | undefined {
    const longestReads = new Map<string, { readonly length: number; readonly startTs: bigint }>()
    const transactionsByStartTs = this.#transactions.toSorted((left, right) => (left.startTs < right.startTs ? -1 : 1))
    for (const { startTs, lists, readsNewest } of transactionsByStartTs) {
      for (const [key, list] of lists) {
        const finalList = finalLists.get(key)
        const mismatchIndex = list.findIndex((value, position) => value !== finalList?.[position])
        if (finalList !== undefined && mismatchIndex >= 0) {
          return text('violations.readUncommitted', { start: String(startTs), value: String(list[mismatchIndex]), key })
        }
        if (readsNewest) continue
        const before = longestReads.get(key)
        if (before !== undefined && list.length < before.length) {
          const counts = { count: list.length, before: before.length }
          return text('violations.readLess', { start: String(startTs), key, ...counts, other: String(before.startTs) })
        }
        longestReads.set(key, { length: list.length, startTs })
      }
    }
    return this.#findTornRead(transactionsByStartTs)
  }

  /** Finds a snapshot that saw some writes of a transaction, but not all. */
  #findTornRead(transactionsByStartTs: readonly RecordedTransaction[]): Text | undefined {
    const writersByValue = new Map(
      this.#transactions.flatMap((each) => (each.value === undefined ? [] : [[each.value, each] as const])),
    )
    for (const { startTs, lists, readsNewest } of transactionsByStartTs) {
      if (readsNewest) continue
      for (const [key, list] of lists) {
        for (const value of list) {
          const writtenKeys = writersByValue.get(value)?.lists.keys() ?? []
          const missedKey = [...writtenKeys].find((otherKey) => lists.get(otherKey)?.includes(value) === false)
          if (missedKey === undefined) continue
          return text('violations.tornRead', { start: String(startTs), value, key, other: missedKey })
        }
      }
    }
    return undefined
  }

  /** Checks that a snapshot sees exactly the commits up to its timestamp, and that lists grow in commit order. */
  #findTimestampAnomaly(finalLists: ReadonlyMap<string, readonly string[]>): Text | undefined {
    const commitTsByValue = new Map(this.#transactions.map(({ value, commitTs }) => [value, commitTs]))
    for (const [key, list] of finalLists) {
      let last: { readonly value: string; readonly commitTs: bigint } | undefined
      for (const value of list) {
        const commitTs = commitTsByValue.get(value)
        if (commitTs === undefined) continue
        if (last !== undefined && commitTs <= last.commitTs) {
          const parameters = { value, commit: String(commitTs), other: last.value, before: String(last.commitTs), key }
          return text('violations.commitsBack', parameters)
        }
        last = { value, commitTs }
      }
    }
    for (const { startTs, lists, readsNewest } of this.#transactions) {
      if (readsNewest) continue
      for (const [key, { length }] of lists) {
        const finalList = finalLists.get(key) ?? []
        for (const [position, value] of finalList.entries()) {
          const commitTs = commitTsByValue.get(value)
          if (commitTs === undefined || commitTs <= startTs === position < length) continue
          const parameters = { start: String(startTs), value, key, commit: String(commitTs) }
          return text(position < length ? 'violations.readsFuture' : 'violations.missesPast', parameters)
        }
      }
    }
    return undefined
  }

  /** Finds a transaction that missed a commit which was acknowledged before it began. */
  #findStaleRead(): Text | undefined {
    const committedWriters = this.#transactions.filter(({ value, end }) => value !== undefined && end === 'committed')
    for (const { beganAt, startTs, lists } of this.#transactions) {
      for (const { value = '', endedAt, lists: writtenLists } of committedWriters) {
        if (endedAt > beganAt) continue
        const missedKey = [...writtenLists.keys()].find((key) => lists.get(key)?.includes(value) === false)
        if (missedKey === undefined) continue
        return text('violations.staleRead', { start: String(startTs), value, key: missedKey })
      }
    }
    return undefined
  }
}
