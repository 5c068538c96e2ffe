// A read of an LSM tree merges sorted runs: the tables, and the writes that are only in the log. For each key, the write
// with the highest sequence number counts, unless a later range deletion covers it. A run is opened only when the merge
// reaches its first key. A damaged block ends the merge at the first key that it may have had, so an older write of
// another run never takes the place of a lost one.

import { compareBytes, type KeyValue } from '#base/bytes/bytes'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { EntryType, type TableEntry } from './table-file'

const PAGE_BYTES = 256 * 1024

/** A deletion of the keys in a range that were written before it. */
interface RangeDeletion extends KeyRange {
  readonly sequence: number
}

/** A part of a run whose entries are read together. */
export interface RunPart {
  readonly range: KeyRange
  /** Reads the part, or throws if it is damaged. */
  readonly read: () => Promise<RunContent>
}

/** The entries of a part in the order of their keys, or the parts and range deletions of a whole run. */
export interface RunContent {
  readonly entries?: readonly TableEntry[]
  readonly parts?: readonly RunPart[]
  readonly deletions?: readonly RangeDeletion[]
}

interface OpenPart {
  readonly entries: readonly TableEntry[]
  position: number
}

/** Returns the present pairs in `range`, in pages that are not empty. It ends with the error of a damaged part. */
export async function* mergeRuns(
  runs: readonly RunPart[],
  range: KeyRange,
  isReverse: boolean,
): AsyncGenerator<readonly KeyValue[]> {
  const direction = isReverse ? -1 : 1
  const overlaps = ({ start, end }: KeyRange) =>
    compareBytes(start, range.end) < 0 && compareBytes(range.start, end) < 0
  const beginningOf = (part: RunPart) => (isReverse ? part.range.end : part.range.start)
  /** The parts that the merge has not reached, the next one last. */
  let waiting: RunPart[] = []
  const wait = (parts: readonly RunPart[]) => {
    waiting = [...waiting, ...parts.filter((part) => overlaps(part.range))]
    waiting.sort((left, right) => direction * compareBytes(beginningOf(right), beginningOf(left)))
  }
  wait(runs)
  let open: OpenPart[] = []
  const deletions = new DeletedRanges()
  let page: KeyValue[] = []
  let pageBytes = 0
  for (;;) {
    let next: TableEntry | undefined
    for (const { entries, position } of open) {
      const entry = entries[position] as TableEntry
      if (next === undefined || direction * compareBytes(entry.key, next.key) < 0) next = entry
    }
    const part = waiting.at(-1)
    const order = part && next ? compareBytes(beginningOf(part), next.key) : undefined
    const isPartDue = part !== undefined && (order === undefined || (isReverse ? order > 0 : order <= 0))
    // The page comes before the next read, which may fail.
    if (page.length > 0 && (isPartDue || next === undefined || pageBytes >= PAGE_BYTES)) {
      yield page
      page = []
      pageBytes = 0
    }
    if (isPartDue) {
      waiting.pop()
      const { entries = [], parts, deletions: found = [] } = await part.read()
      if (parts !== undefined) wait(parts)
      deletions.add(found.filter(overlaps))
      // The index gives a key to the first block that has it, so the part's own range leaves out older writes.
      const wanted = entries.filter(({ key }) => rangeContains(range, key) && rangeContains(part.range, key))
      if (wanted.length > 0) open.push({ entries: isReverse ? wanted.reverse() : wanted, position: 0 })
      continue
    }
    if (next === undefined) return
    let newest = next
    let hasEnded = false
    for (const each of open) {
      for (let entry = each.entries[each.position]; entry !== undefined; entry = each.entries[++each.position]) {
        if (entry !== next && compareBytes(entry.key, next.key) !== 0) break
        if (entry.sequence > newest.sequence) newest = entry
      }
      hasEnded ||= each.position === each.entries.length
    }
    if (hasEnded) open = open.filter(({ entries, position }) => position < entries.length)
    if (newest.type !== EntryType.value || newest.sequence < deletions.sequenceAt(newest.key)) continue
    page.push(newest)
    pageBytes += newest.key.length + newest.value.length
  }
}

/** The range deletions of a read. Neighbouring keys have the same answer, so it is kept with the range that it holds for. */
class DeletedRanges {
  readonly #deletions: RangeDeletion[] = []
  #last: { start?: Uint8Array; end?: Uint8Array; sequence: number } | undefined

  add(deletions: readonly RangeDeletion[]): void {
    for (const deletion of deletions) this.#deletions.push(deletion)
    if (deletions.length > 0) this.#last = undefined
  }

  /** Returns the sequence number of the newest deletion that covers a key, or 0. */
  sequenceAt(key: Uint8Array): number {
    if (this.#last !== undefined && rangeContains(this.#last, key)) return this.#last.sequence
    const found: { start?: Uint8Array; end?: Uint8Array; sequence: number } = { sequence: 0 }
    for (const deletion of this.#deletions) {
      if (rangeContains(deletion, key)) found.sequence = Math.max(found.sequence, deletion.sequence)
      for (const bound of [deletion.start, deletion.end])
        if (rangeContains(found, bound)) found[compareBytes(bound, key) <= 0 ? 'start' : 'end'] = bound
    }
    this.#last = found
    return found.sequence
  }
}
