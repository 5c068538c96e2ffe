import { maxOf } from '#base/collections'
import { hasRow } from '#renderer/services/messages/entry-messages'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { LogEntrySummary } from '#tools/inspection/regions/log-entry'

/** The column for one log index, which is aligned across all cards. */
export interface LogColumn {
  readonly index: number
  /** Whether the entry changes no data. Such a column is grey and does not stretch. */
  readonly isThin: boolean
  /** The column's minimum width, in px. */
  readonly width: number
  /** Whether the column has a label. A thin one may lack the room. */
  readonly hasLabel: boolean
  /** Whether the index is printed. It is not if it would overlap that of a newer column. */
  readonly hasNumber: boolean
  /** The number of entries that are omitted between this column and the next. */
  readonly omittedCount: number
}

const GAP_PX = 4
const THIN_COLUMN_PX = 12
const LABEL_PX = { short: 42, long: 56 }
const SHORT_KINDS: ReadonlyArray<LogEntrySummary['kind']> = ['term-start', 'commit', 'split', 'merge']
/** The number of newest data entries that the labels of thin columns may never displace. */
const MIN_DATA_COLUMNS = 2
const MIN_ROW_COLUMN_PX = 78
const DIGIT_PX = 6.5
const NUMBER_GAP_PX = 3
/** Without this limit, the thin columns of many elections would fill the cards and hide the rows before them. */
const MAX_CONSECUTIVE_THIN = 5

/** Whether a log has an entry that is too old to be in its report. Drawing a gap there would look like a lost entry. */
const isUnreported = ({ firstIndex, entries }: ReplicaMoment, index: number): boolean =>
  index >= firstIndex && index < (entries[0]?.index ?? 0)

/** Returns the newest columns that fit into `availableWidth` px, with labels on as many thin ones as possible. */
export function logColumns(replicas: readonly ReplicaMoment[], availableWidth: number): readonly LogColumn[] {
  const bare = fittingColumns(replicas, availableWidth, 0)
  const oldestRequiredColumn = bare.filter(({ isThin }) => !isThin).slice(-MIN_DATA_COLUMNS)[0] ?? bare[0]
  for (let labelCount = bare.filter(({ isThin }) => isThin).length; labelCount > 0; labelCount -= 1) {
    const columns = fittingColumns(replicas, availableWidth, labelCount)
    if (columns.some(({ index }) => index === oldestRequiredColumn?.index)) return columns
  }
  return bare
}

/** Returns the newest columns that fit if the newest `labelCount` thin ones get a label. */
function fittingColumns(
  replicas: readonly ReplicaMoment[],
  availableWidth: number,
  labelCount: number,
): readonly LogColumn[] {
  const columns: LogColumn[] = []
  let remainingWidth = availableWidth + GAP_PX
  let consecutiveThinCount = 0
  /** The centre of the last column whose index is printed. */
  let lastNumberX = Infinity
  // Use the reported entries, because a leader may have appended one whose content it has not reported yet.
  const newestIndex = maxOf(
    replicas.flatMap((replica) => replica.entries.map(({ index }) => index)),
    0,
  )
  for (let index = newestIndex; index > 0; index -= 1) {
    const entries = replicas.flatMap((replica) => replica.entries.filter((entry) => entry.index === index))
    const entry = entries.find(hasRow) ?? entries[0]
    if (entry === undefined || replicas.some((replica) => isUnreported(replica, index))) break
    const isThin = !hasRow(entry)
    consecutiveThinCount = isThin ? consecutiveThinCount + 1 : 0
    if (consecutiveThinCount > MAX_CONSECUTIVE_THIN) continue
    const hasLabel = !isThin || columns.filter((column) => column.isThin).length < labelCount
    const thinWidth = hasLabel
      ? LABEL_PX[entries.every(({ kind }) => SHORT_KINDS.includes(kind)) ? 'short' : 'long']
      : THIN_COLUMN_PX
    const width = isThin ? thinWidth : MIN_ROW_COLUMN_PX
    const omittedCount = (columns[0]?.index ?? index + 1) - index - 1
    if (omittedCount > 0) remainingWidth -= THIN_COLUMN_PX + GAP_PX
    remainingWidth -= width + GAP_PX
    if (remainingWidth < 0) break
    const centreX = remainingWidth + width / 2
    const hasNumber = lastNumberX - centreX >= String(newestIndex).length * DIGIT_PX + NUMBER_GAP_PX
    if (hasNumber) lastNumberX = centreX
    columns.unshift({ index, isThin, width, hasLabel, hasNumber, omittedCount })
  }
  return columns
}
