import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'

/** A write of one vector. Times are positions in the history. */
interface VectorWrite {
  /** The coordinate of the one-dimensional vector; undefined for a deletion. */
  readonly point: number | undefined
  readonly calledAt: number
  /** The last position at which the write can take effect: Infinity until it ends, and -Infinity if it was refused. */
  endedAt: number
  /** The position by which the write has certainly taken effect: it was confirmed, or a search has seen it. */
  effectiveAt: number
}

/** A search for the `k` vectors nearest to a point. */
export interface PointSearch {
  readonly point: number
  readonly k: number
  /** Whether to search only among the vectors whose point is odd. */
  readonly onlyOdd?: boolean
}

/** A vector that a search has returned. `point` is its only coordinate. */
export interface FoundPoint {
  readonly id: number
  readonly distance: number
  readonly point: number | undefined
}

/** The vector that makes a search result impossible, and the reason. */
export interface ImpossibleResult {
  readonly id: number
  readonly reason: Text
}

/**
 * The writes of one vector table, to check exact searches as soon as they end. A search asks several regions at different
 * moments, so each vector is checked on its own: the answer must fit a value that it may have had during the search.
 */
export class VectorHistory {
  readonly #writesById = new Map<number, VectorWrite[]>()
  #position = 0

  /**
   * Records the start of a write, and returns callbacks for its end. Until then, it may take effect at any time.
   * @param points the new point of each id, or undefined to delete the vector
   */
  beginWrite(points: ReadonlyMap<number, number | undefined>): { confirmed(): void; refused(): void } {
    const calledAt = ++this.#position
    const writes = [...points].map(([id, point]) => {
      const write = { point, calledAt, endedAt: Infinity, effectiveAt: Infinity }
      this.#writesOf(id).push(write)
      return write
    })
    return {
      confirmed: () => {
        const endedAt = ++this.#position
        for (const write of writes) Object.assign(write, { endedAt, effectiveAt: Math.min(write.effectiveAt, endedAt) })
      },
      refused: () => {
        for (const write of writes) write.endedAt = -Infinity
      },
    }
  }

  /** Records the start of a search, and returns a function that checks its result. */
  beginSearch({
    point,
    k,
    onlyOdd = false,
  }: PointSearch): (results: readonly FoundPoint[]) => ImpossibleResult | undefined {
    const calledAt = ++this.#position
    const distanceOf = (write: VectorWrite) =>
      write.point === undefined || (onlyOdd && write.point % 2 === 0)
        ? Infinity
        : Math.fround((write.point - point) ** 2)
    return (results) => {
      const endedAt = ++this.#position
      const seen = new Set<number>()
      for (const [rank, { id, distance, point: returnedPoint }] of results.entries()) {
        if (seen.has(id) || rank >= k || distance < (results[rank - 1]?.distance ?? 0)) {
          return { id, reason: text('violations.vectorOrder', { id }) }
        }
        seen.add(id)
        const possible = this.#possiblyVisibleWrites(id, calledAt)
        const [write, other] = possible.filter((each) => each.point === returnedPoint && distanceOf(each) === distance)
        if (write === undefined) {
          return {
            id,
            reason: text('violations.vectorWrong', { id, point: String(returnedPoint), distance: String(distance) }),
          }
        }
        if (other === undefined) write.effectiveAt = Math.min(write.effectiveAt, endedAt)
      }
      const farthest = results[k - 1]?.distance ?? Infinity
      for (const id of this.#writesById.keys()) {
        if (seen.has(id) || this.#possiblyVisibleWrites(id, calledAt).some((write) => distanceOf(write) >= farthest))
          continue
        return { id, reason: text('violations.vectorMissing', { id }) }
      }
      return undefined
    }
  }

  /** Returns the writes of a vector that no other write had certainly replaced at a position. */
  #possiblyVisibleWrites(id: number, position: number): readonly VectorWrite[] {
    const writes = this.#writesOf(id)
    const replacedBefore = writes.findLast(({ effectiveAt }) => effectiveAt < position)?.calledAt ?? 0
    return writes.filter(({ endedAt }) => endedAt >= replacedBefore)
  }

  /** Returns the writes of one vector in the order of their calls. The first one represents the empty table. */
  #writesOf(id: number): VectorWrite[] {
    const writes = this.#writesById.get(id) ?? [{ point: undefined, calledAt: 0, endedAt: 0, effectiveAt: 0 }]
    this.#writesById.set(id, writes)
    return writes
  }
}
