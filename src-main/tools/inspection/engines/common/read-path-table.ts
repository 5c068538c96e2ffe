import { formatCount } from '#base/strings/number-format'
import type { ReadOutcome, ReadPath, ReadPlace, ReadWay } from '#database/model/raw-engine-work'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/read-path-text'

/** The path of a traced get in a raw engine. It has no places if the engine does not report them. */
export interface ReadPathView extends Omit<ReadPath, 'key'> {
  readonly engine: string
  /** The way that the get took, or undefined if the store has no record of it. */
  readonly way: ReadWay | undefined
  /** Whether the files or the key changed between the get and its repetition, which the places describe. */
  readonly hasChanged: boolean
}

/** One way's work in one place, and how that is known. */
export interface ReadPathCell {
  readonly outcome: ReadOutcome
  readonly sentence: Text
  readonly source: Text | undefined
  readonly readsBlock: boolean
}

/** The column of one way. Without `cells`, that way is not possible. */
export interface ReadPathColumn {
  readonly way: ReadWay
  readonly isTaken: boolean
  readonly name: Text
  readonly about: Text
  /** One cell for each place. */
  readonly cells: readonly ReadPathCell[] | undefined
  /** The measured number of blocks. */
  readonly blocks: number | undefined
}

/** The path in words, for the page and the terminal: the places are the rows, and the two ways the columns. */
export interface ReadPathTable {
  readonly title: Text
  readonly summary: readonly Text[]
  readonly places: ReadonlyArray<{ readonly name: Text; readonly level: Text | undefined }>
  readonly columns: readonly ReadPathColumn[]
  readonly legend: Text
}

export function readPathTable(view: ReadPathView): ReadPathTable {
  const { engine, way, places, hasChanged } = view
  const namedBlocks = places.filter(({ block }) => block !== undefined).length
  const column = (each: ReadWay, blocks: number | undefined): ReadPathColumn => {
    const isPossible = each === 'seek' || places[0]?.pointRead !== undefined
    return {
      way: each,
      isTaken: each === way,
      name: text(`readPath.way.${each}`),
      about: text(`readPath.about.${each}`),
      cells: isPossible ? places.map((place) => cellOf(place, each)) : undefined,
      blocks,
    }
  }
  return {
    title: text('readPath.title', { engine }),
    summary: [
      way === undefined ? text('readPath.notRecorded') : text(`readPath.took.${way}`),
      ...(way !== undefined && places.length === 0 ? [text('readPath.notKnown', { engine })] : []),
      ...(hasChanged ? [text('readPath.changed')] : []),
      ...((view.seekBlocks ?? 0) > namedBlocks ? [text('readPath.moreBlocks')] : []),
      ...(places.length === 1 ? [text('readPath.noFiles')] : []),
    ],
    places: places.map(({ file, level }) =>
      file === undefined
        ? { name: text('readPath.memtable'), level: undefined }
        : { name: text('readPath.file', { file: String(file) }), level: text('readPath.level', { level }) },
    ),
    columns: [column('point-read', view.pointReadBlocks), column('seek', view.seekBlocks)],
    legend: text('readPath.sources', { engine }),
  }
}

function cellOf({ file, block, pointRead = 'unknown', seek }: ReadPlace, way: ReadWay): ReadPathCell {
  const outcome = way === 'seek' ? seek : pointRead
  const readsBlock = file !== undefined && ['found', 'read', 'false-positive'].includes(outcome)
  // The statistics count a seek only as a whole. They say which file has ended a point read, but not which block.
  const isFromFiles = file !== undefined && (way === 'seek' || outcome === 'out-of-range')
  const source = outcome === 'unknown' ? undefined : text(`readPath.source.${isFromFiles ? 'files' : 'measured'}`)
  let sentence: Text = text(`readPath.outcome.${outcome}`)
  if (block !== undefined && way === 'seek') {
    const position = { number: formatCount(block.number, 'en'), all: formatCount(block.count, 'en') }
    sentence = outcome === 'found' ? text('readPath.foundInBlock', position) : text('readPath.readBlock', position)
  }
  return { outcome, sentence, source, readsBlock }
}
