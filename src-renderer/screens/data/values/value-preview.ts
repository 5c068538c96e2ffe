import { truncateUtf8, decodeText, textOfBytes, visibleText } from '#base/strings/visible-text'
import { cellText, type Cell } from '#database/model/rows/cells'
import type { PairView } from '#tools/inspection/keys/pair-page'

/** A longer preview would not fit into a line of the list. */
const PREVIEW_BYTES = 160
const PREVIEW_HEX_BYTES = 48
const PREVIEW_COLUMNS = 16

/** Formats the beginning of a value: as text if possible, otherwise as hex. */
export function previewOfValue(value: Uint8Array): string {
  const head = truncateUtf8(value, PREVIEW_BYTES)
  const text = decodeText(head)
  const shownBytes = text === undefined ? head.subarray(0, PREVIEW_HEX_BYTES) : head
  const preview = text === undefined ? textOfBytes(shownBytes) : visibleText(text)
  return shownBytes.length < value.length ? `${preview}…` : preview
}

/** Formats the beginning of a cell on one line. */
export function previewOfCell(cell: Cell): string {
  const text = cellText(cell)
  return text.length > PREVIEW_BYTES ? `${visibleText(text.slice(0, PREVIEW_BYTES))}…` : visibleText(text)
}

/** Formats a preview of a row's columns, or of the value of a pair without columns. */
export const previewOfPair = ({ value, row }: Pick<PairView, 'value' | 'row'>): string =>
  row === undefined ? previewOfValue(value) : row.cells.slice(0, PREVIEW_COLUMNS).map(previewOfCell).join(', ')

/** Returns a preview of the values that the user has typed for one row. */
export const previewOfTyped = (values: Iterable<Cell>): string =>
  [...values].map((value) => (value instanceof Uint8Array ? previewOfValue(value) : previewOfCell(value))).join(', ')
