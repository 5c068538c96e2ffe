import { compareBytes } from '#base/bytes/bytes'
import { groupBy } from '#base/collections'
import type { TableFileView } from '#tools/inspection/engines/engine'
import type { KeyAxis } from './key-axis'

/** A file's block in the picture. `left` and `width` are shares of the key axis; other lengths are in px. */
export interface FileBlock {
  readonly file: TableFileView
  readonly left: number
  readonly width: number
  readonly top: number
  readonly height: number
}

/** The layout of one level that has files. */
export interface LevelRow {
  readonly level: number
  /** The first of the empty levels directly above it, not counting level 0; undefined if there are none. */
  readonly emptyFrom: number | undefined
  readonly bytes: number
  /** The files' blocks, in the order of a search. */
  readonly blocks: readonly FileBlock[]
  readonly top: number
  readonly height: number
}

/** A placeholder for the level that the next flush (`first`) or the first compaction (`deeper`) will fill. */
export interface EmptyLevel {
  readonly kind: 'first' | 'deeper'
  readonly top: number
  readonly height: number
}

/** The layout of an LSM tree's levels, in px. */
export interface TreeLayout {
  readonly levels: readonly LevelRow[]
  readonly empty: readonly EmptyLevel[]
  /** The top of the button between the levels that a compaction connects; undefined if there is nothing to merge. */
  readonly compactTop: number | undefined
  readonly height: number
}

/** The top of the memtable's box. All lengths below are in px. */
export const MEMORY_TOP = 76
export const MEMORY_HEIGHT = 60
export const FLUSH_TOP = 146
const LEVELS_TOP = 192
/** The height and spacing of level-0 files. They overlap, so each has its own line. */
const LEVEL_0_FILE = { height: 48, distance: 54 }
const SORTED_HEIGHT = 48
/** The height of the placeholder before the first flush, which leaves room for a button. */
const FIRST_FLUSH_HEIGHT = 116
const EMPTY_DISTANCE = 32
const LEVEL_DISTANCE = 64
const COMPACT_DISTANCE = 18

/** Places the files of a column family below each other by level. Empty levels between others are left out. */
export function layOutTree(files: readonly TableFileView[], axis: KeyAxis): TreeLayout {
  const filesByLevel = groupBy(inSearchOrder(files), ({ level }) => level)
  const levels: LevelRow[] = []
  let compactTop: number | undefined
  let top = LEVELS_TOP
  const empty: EmptyLevel[] = []
  if (!filesByLevel.has(0)) {
    const height = files.length === 0 ? FIRST_FLUSH_HEIGHT : LEVEL_0_FILE.height
    empty.push({ kind: 'first', top, height })
    top += height + (files.length === 0 ? EMPTY_DISTANCE : LEVEL_DISTANCE)
  }
  for (const [level, levelFiles] of filesByLevel) {
    const height = level === 0 ? levelFiles.length * LEVEL_0_FILE.distance - 6 : SORTED_HEIGHT
    const blocks = levelFiles.map((file, index) => ({
      file,
      ...axis.rangeOf(file),
      top: level === 0 ? top + index * LEVEL_0_FILE.distance : top,
      height: level === 0 ? LEVEL_0_FILE.height : SORTED_HEIGHT,
    }))
    const nextLevel = (levels.at(-1)?.level ?? 0) + 1
    const emptyFrom = nextLevel < level ? nextLevel : undefined
    levels.push({ level, emptyFrom, bytes: levelFiles.reduce((sum, { bytes }) => sum + bytes, 0), blocks, top, height })
    if (levels.length === 1 && (level === 0 || filesByLevel.size > 1)) compactTop = top + height + COMPACT_DISTANCE
    top += height + LEVEL_DISTANCE
  }
  if (files.every(({ level }) => level === 0)) {
    empty.push({ kind: 'deeper', top, height: SORTED_HEIGHT })
    top += SORTED_HEIGHT + EMPTY_DISTANCE
  }
  return { levels, empty, compactTop, height: top }
}

/** Sorts files by level: the newest first in level 0, and by key in other levels, whose files do not overlap. */
export function inSearchOrder(files: readonly TableFileView[]): readonly TableFileView[] {
  return files
    .toReversed()
    .sort(
      (left, right) =>
        left.level - right.level || (left.level === 0 ? 0 : compareBytes(left.smallestKey, right.smallestKey)),
    )
}

/** Returns a file's number, such as 12 for `000012.sst`. Any other name of a user's engine stays whole. */
export const numberOfFile = ({ name }: Pick<TableFileView, 'name'>): string => /^0*(\d+)\.sst$/.exec(name)?.[1] ?? name
