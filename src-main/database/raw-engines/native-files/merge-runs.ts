// A read of an LSM tree merges sorted runs: the tables, and the writes that are only in the log. For each key, the write
// with the highest sequence number counts, unless a later range deletion covers it. A run is opened only when the merge
// reaches its first key. A damaged block ends the merge at the first key that it may have had, so an older write of
// another run never takes the place of a lost one.
//
// Each page of a scan begins a new merge, so a merge must cost only as much as it reads: it finds its first part of a run
// by binary search, and looks at the next part only when it has reached the one before.

import { compareBytes, largerKey, smallerKey, type KeyValue } from '#base/bytes/bytes'
import { lowerBound } from '#base/collections'
import { isEmptyRange, rangeContains, rangesOverlap, type KeyRange } from '#database/model/key-range'
import { EntryType, type TableEntry } from './table-file'

const PAGE_BYTES = 256 * 1024

/** The value of a deleted key in a merge `withDeleted`. Only its identity distinguishes it from an empty value. */
export const DELETED = new Uint8Array(0)

/** A deletion of the keys in a range that were written before it. */
export interface RangeDeletion extends KeyRange {
  readonly sequence: number
}

/** Parts whose ranges do not overlap, in the order of their keys. */
export type Run = readonly RunPart[]

/** A part of a run whose entries are read together. */
export interface RunPart {
  readonly range: KeyRange
  /** Reads the part, or throws if it is damaged. */
  readonly read: () => Promise<RunContent>
}

/** The content of a part: entries in the order of their keys, the runs of a whole table, or a deletion of its range. */
export interface RunContent {
  readonly entries?: readonly TableEntry[]
  readonly runs?: readonly Run[]
  readonly deletion?: RangeDeletion
}

/** The options of {@link mergeRuns}. */
export interface MergeOptions {
  readonly isReverse?: boolean
  /**
   * Whether deleted keys are returned, too, with the value {@link DELETED}. A reader that walks through two column
   * families together needs them, or it would pass all deleted keys of one family to find its next pair.
   */
  readonly withDeleted?: boolean
}

interface OpenPart {
  readonly entries: readonly TableEntry[]
  position: number
}

/** Returns the pairs in `range`, in pages that are not empty. It ends with the error of a damaged part. */
export async function* mergeRuns(
  runs: readonly Run[],
  range: KeyRange,
  { isReverse = false, withDeleted = false }: MergeOptions,
): AsyncGenerator<readonly KeyValue[]> {
  const direction = isReverse ? -1 : 1
  /** The next part of each run that the merge has not reached, the nearest one last. */
  const waiting: Array<{ readonly run: Run; readonly position: number; readonly beginning: Uint8Array }> = []
  const wait = (run: Run, position: number) => {
    const part = run[position]
    if (part === undefined || !rangesOverlap(part.range, range)) return
    const beginning = isReverse ? part.range.end : part.range.start
    const place = lowerBound(waiting, (other) => direction * compareBytes(other.beginning, beginning) >= 0)
    waiting.splice(place, 0, { run, position, beginning })
  }
  const begin = (run: Run) =>
    wait(
      run,
      isReverse
        ? lowerBound(run, (part) => compareBytes(part.range.start, range.end) < 0) - 1
        : lowerBound(run, (part) => compareBytes(part.range.end, range.start) <= 0),
    )
  runs.forEach(begin)
  let open: OpenPart[] = []
  let deletions: RangeDeletion[] = []
  let page: KeyValue[] = []
  let pageBytes = 0
  for (;;) {
    let next: TableEntry | undefined
    for (const { entries, position } of open) {
      const entry = entries[position] as TableEntry
      if (next === undefined || direction * compareBytes(entry.key, next.key) < 0) next = entry
    }
    const due = waiting.at(-1)
    const order = due && next ? compareBytes(due.beginning, next.key) : undefined
    const isPartDue = due !== undefined && (order === undefined || (isReverse ? order > 0 : order <= 0))
    // The page comes before the next read, which may fail.
    if (page.length > 0 && (isPartDue || next === undefined || pageBytes >= PAGE_BYTES)) {
      yield page
      page = []
      pageBytes = 0
    }
    if (isPartDue) {
      waiting.pop()
      wait(due.run, due.position + direction)
      const part = due.run[due.position] as RunPart
      const content = await part.read()
      content.runs?.forEach(begin)
      if (content.deletion !== undefined) {
        const isAhead = ({ start, end }: KeyRange) =>
          direction * compareBytes(isReverse ? start : end, due.beginning) > 0
        deletions = [...deletions.filter(isAhead), content.deletion]
      }
      // The index gives a key to the first block that has it, so the part's own range leaves out older writes.
      const { entries = [] } = content
      const positionOf = (bound: Uint8Array) => lowerBound(entries, ({ key }) => compareBytes(key, bound) < 0)
      const wanted = entries.slice(
        positionOf(largerKey(range.start, part.range.start)),
        positionOf(smallerKey(range.end, part.range.end)),
      )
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
    const isPresent = newest.type === EntryType.value && !isCovered(newest, deletions)
    if (!isPresent && !withDeleted) continue
    page.push(isPresent ? newest : { key: newest.key, value: DELETED })
    pageBytes += newest.key.length + newest.value.length
  }
}

const isCovered = ({ key, sequence }: TableEntry, deletions: readonly RangeDeletion[]): boolean =>
  deletions.some((deletion) => deletion.sequence > sequence && rangeContains(deletion, key))

/** Cuts range deletions at all their bounds, and keeps the newest for each piece, as RocksDB's fragmented tombstones do. */
export function runOfDeletions(deletions: readonly RangeDeletion[]): Run {
  const bounds = deletions.flatMap(({ start, end }) => [start, end]).sort(compareBytes)
  const positionOf = (key: Uint8Array) => lowerBound(bounds, (bound) => compareBytes(bound, key) < 0)
  const sequences = new Float64Array(bounds.length)
  for (const { start, end, sequence } of deletions.toSorted((left, right) => left.sequence - right.sequence))
    sequences.fill(sequence, positionOf(start), positionOf(end))
  return bounds.flatMap((start, position) => {
    const deletion = { start, end: bounds[position + 1] ?? start, sequence: sequences[position] ?? 0 }
    if (deletion.sequence === 0 || isEmptyRange(deletion)) return []
    return { range: deletion, read: () => Promise.resolve({ deletion }) }
  })
}
