import { ExactNumber, parseExactJson } from '#base/strings/exact-json'
import { cellText, isUnreadable, type Cell, type RowValue } from '#database/model/rows/cells'
import { columnTypeOf, type RowColumn } from '#database/model/rows/row-columns'
import { breaksAfterEdit, lineBreaksOf, restoreLineBreaks, normalizeLineBreaks, type LineBreaks } from './line-breaks'

/** The state of the input field for one column of a row. */
export interface CellInput {
  readonly text: string
  /** Whether an empty field means NULL. It matters only for texts, because other types have no empty value. */
  readonly isNull: boolean
  /** The text's line breaks. By default, all are `\n`. */
  readonly breaks?: LineBreaks | undefined
  /** The initial state of the field, if it was filled from an existing row. */
  readonly filled?: InitialInputState | undefined
}

interface InitialInputState {
  readonly text: string
  readonly isNull: boolean
  /** Whether the value is too long to show. The field is then empty, and typing replaces the value. */
  readonly isHidden: boolean
  /** The value's first line break, which is the default for new ones. */
  readonly lineBreak: string
}

/** A column whose value was refused. */
export interface ColumnError {
  readonly column: number
  readonly reason: string
}

/** The shortcut that switches a field between NULL and the empty text. */
export const NULL_KEY = 'Mod+Shift+L'

/** Text areas are slow with longer values. */
const MAX_EDITABLE_LENGTH = 64 * 1024

/** Returns the empty input for a column of a new row. */
export const newCellInput = ({ nullable }: RowColumn): CellInput => ({ text: '', isNull: nullable })

/** Formats a whole cell as a user would type it. NULL is empty. */
export const typeableCellText = (cell: Cell): string =>
  Array.isArray(cell) ? formatCellList(cell as readonly Cell[]) : cellText(cell ?? '')

/** Returns the input for editing an existing cell, which must be readable. */
export function inputOfCell(cell: Cell): CellInput {
  const isNull = cell === null || isUnreadable(cell)
  const text = isNull ? '' : typeableCellText(cell)
  const isHidden = text.length > MAX_EDITABLE_LENGTH
  const shownText = isHidden ? '' : text
  const breaks = lineBreaksOf(shownText)
  const initialState = { text: normalizeLineBreaks(shownText), isNull, isHidden, lineBreak: breaks[0] ?? '\n' }
  return { text: initialState.text, isNull, breaks, filled: initialState }
}

/**
 * Whether the user has left a filled field unchanged. The column then keeps its bytes, which the shown text does not
 * always capture.
 */
export const isUnchanged = (input: CellInput): boolean => input.filled !== undefined && !isEdited(input, input.filled)

const isEdited = ({ text, isNull }: CellInput, initialState: InitialInputState): boolean =>
  text !== initialState.text || isNull !== initialState.isNull

/** Returns the state of a field after the user has changed its text. */
export function withTypedText(input: CellInput, text: string, isNull: boolean): CellInput {
  const { filled } = input
  const breaks = filled && breaksAfterEdit(input.text, text, input.breaks ?? [], filled.lineBreak)
  // Once replaced, a hidden value does not come back when the field is emptied.
  return { text, isNull, breaks, filled: filled?.isHidden === true ? undefined : filled }
}

const formatCellList = (list: readonly Cell[]) =>
  `[${list.map((element) => (typeof element === 'string' ? JSON.stringify(element) : cellText(element))).join(', ')}]`

/**
 * Converts a field's input for the API, which also accepts numbers, dates and bytes as text. Returns undefined if the
 * column keeps its bytes.
 */
export function valueOfInput(input: CellInput, column: RowColumn): RowValue | undefined {
  if (isUnchanged(input)) return undefined
  const { text, isNull, breaks = [] } = input
  const type = columnTypeOf(column)
  const canBeEmpty = type?.kind === 'text' && !type.isList && column.keyPosition === undefined
  if (text === '') return canBeEmpty && !isNull ? '' : null
  if (type?.isList === true) return parseCellList(text) ?? text
  return restoreLineBreaks(text, breaks)
}

/** Parses a JSON list, or returns undefined for any other text. Numbers become strings, which keep all digits. */
function parseCellList(text: string): ReadonlyArray<string | boolean> | undefined {
  try {
    const value = parseExactJson(text)
    const list = Array.isArray(value)
      ? value.map((element: unknown) => (element instanceof ExactNumber ? element.text : element))
      : undefined
    return list?.every((element) => typeof element === 'string' || typeof element === 'boolean') ? list : undefined
  } catch {
    return undefined
  }
}
