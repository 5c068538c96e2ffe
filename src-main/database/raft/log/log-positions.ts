import type { EntryId } from '../core/model/entry'

export interface EntryPosition {
  readonly term: number
  /** The sequence number of the segment. */
  readonly segment: number
  readonly offset: number
  /** Includes header and padding. */
  readonly length: number
}

/** The places of all entries after `mark`, in flat arrays: a log can have millions. */
export class LogPositions {
  #mark: EntryId = { index: 0, term: 0 }
  /** Dropped elements before it are removed in bulk. */
  #start = 0
  readonly #terms: number[] = []
  readonly #segments: number[] = []
  readonly #offsets: number[] = []
  /** The bytes of all entries up to this one. */
  readonly #totals: number[] = []
  /** The same for the entry before the first element. */
  #totalBefore = 0

  get mark(): EntryId {
    return this.#mark
  }

  get lastIndex(): number {
    return this.#mark.index + this.#terms.length - this.#start
  }

  /** @param index from the mark to the last index */
  term(index: number): number {
    return index === this.#mark.index ? this.#mark.term : (this.#terms[this.#at(index)] as number)
  }

  position(index: number): EntryPosition {
    const at = this.#at(index)
    return {
      term: this.#terms[at] as number,
      segment: this.#segments[at] as number,
      offset: this.#offsets[at] as number,
      length: this.#totalAt(at) - this.#totalAt(at - 1),
    }
  }

  /** See RaftLogStore.startOfNewest. */
  startOfNewest(maxBytes: number, lastIndex: number): number {
    const total = this.#totalAt(this.#at(lastIndex))
    let low = this.#mark.index
    let high = lastIndex
    while (low < high) {
      const middle = Math.floor((low + high) / 2)
      if (total - this.#totalAt(this.#at(middle)) <= maxBytes) high = middle
      else low = middle + 1
    }
    return low
  }

  /** The last index before the entries in this segment and later ones. */
  lastIndexBefore(segment: number): number {
    return (this.segments().find((share) => share.segment >= segment)?.firstIndex ?? this.lastIndex + 1) - 1
  }

  push(term: number, segment: number, offset: number, length: number): void {
    this.#terms.push(term)
    this.#segments.push(segment)
    this.#offsets.push(offset)
    this.#totals.push(this.#totalAt(this.#totals.length - 1) + length)
  }

  /** @param lastIndexToKeep not below the mark */
  cutSuffix(lastIndexToKeep: number): void {
    const kept = this.#start + Math.max(0, lastIndexToKeep - this.#mark.index)
    if (kept >= this.#terms.length) return
    this.#terms.length = kept
    this.#segments.length = kept
    this.#offsets.length = kept
    this.#totals.length = kept
  }

  /** @param mark the last dropped entry */
  cutPrefix(mark: EntryId): void {
    this.#start += mark.index - this.#mark.index
    this.#mark = mark
    if (this.#start < 4096 || this.#start * 2 < this.#terms.length) return
    this.#totalBefore = this.#totalAt(this.#start - 1)
    for (const column of [this.#terms, this.#segments, this.#offsets, this.#totals]) column.splice(0, this.#start)
    this.#start = 0
  }

  reset(mark: EntryId): void {
    this.#mark = mark
    this.#start = 0
    this.#totalBefore = 0
    for (const column of [this.#terms, this.#segments, this.#offsets, this.#totals]) column.length = 0
  }

  /** The total length of all entries after the mark, in bytes. */
  get length(): number {
    return this.#totalAt(this.#totals.length - 1) - this.#totalAt(this.#start - 1)
  }

  /** The segments that contain entries, oldest first. */
  segments(): ReadonlyArray<{ readonly segment: number; readonly firstIndex: number; readonly bytes: number }> {
    const starts = this.#segments.flatMap((segment, at) =>
      at >= this.#start && (at === this.#start || segment !== this.#segments[at - 1]) ? [at] : [],
    )
    return starts.map((at, position) => {
      const end = starts[position + 1] ?? this.#segments.length
      return {
        segment: this.#segments[at] as number,
        firstIndex: this.#mark.index + 1 + at - this.#start,
        bytes: this.#totalAt(end - 1) - this.#totalAt(at - 1),
      }
    })
  }

  #at(index: number): number {
    return this.#start + index - this.#mark.index - 1
  }

  #totalAt(at: number): number {
    return at < 0 ? this.#totalBefore : (this.#totals[at] as number)
  }
}
