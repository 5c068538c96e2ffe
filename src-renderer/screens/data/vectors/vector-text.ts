import { shortFloat } from '#base/strings/short-float'
import { isBinaryIndex, type VectorIndexDefinition } from '#database/model/vector-index'
import { nameKeyOf, PREVIEW_DIMENSIONS, type ScalarCells, type VectorRow } from '#database/model/vector-row'
import { scalarCellJson } from '#tools/row-files/common/vector-json'

/** The description of a vector table that its components share. */
export interface VectorTableInfo {
  readonly tableId: number
  readonly name: string
  readonly index: VectorIndexDefinition
}

/** Whether a row has only the first numbers of its vector, as the list reads them. */
export const isPreview = ({ values }: VectorRow, index: VectorIndexDefinition): boolean =>
  values.length === PREVIEW_DIMENSIONS && values.length < index.dimension / (isBinaryIndex(index) ? 8 : 1)

/** Returns the scalar value that names a row, or undefined if the row has no string scalar. */
export function vectorNameOf({ scalars }: VectorRow): string | undefined {
  const name = scalars?.[nameKeyOf(scalars) ?? '']
  return typeof name === 'string' ? name : undefined
}

/** Returns a row's name, or else its id. */
export const vectorLabel = (row: VectorRow): string => vectorNameOf(row) || String(row.id)

/** Returns all scalar values of a row except its name. */
export function otherScalars({ scalars = {} }: VectorRow): ScalarCells {
  const nameKey = nameKeyOf(scalars)
  return Object.fromEntries(Object.entries(scalars).filter(([key]) => key !== nameKey))
}

/** Formats a scalar value. Strings are not quoted. */
export const formatScalar = (cell: ScalarCells[string] | undefined): string =>
  cell === undefined ? '' : typeof cell === 'string' ? cell : scalarCellJson(cell)

/** Formats a vector with all digits, so that it can be edited and pasted. */
export const formatVector = (values: VectorRow['values']): string => Array.from(values, shortFloat).join(', ')

const SHOWN_DIMENSIONS = 6

/** Formats the first numbers of a vector, rounded, for lists. */
export function formatVectorPreview(values: VectorRow['values']): string {
  const leadingValues = Array.from(values.subarray(0, SHOWN_DIMENSIONS), (value) => Number(value.toPrecision(4)))
  return leadingValues.join(', ') + (values.length > SHOWN_DIMENSIONS ? ', …' : '')
}

/** Formats a distance with four significant digits, or as a whole number from 100 up. */
export const formatDistance = (distance: number, locale: string): string =>
  distance.toLocaleString(
    locale,
    Math.abs(distance) >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 4 },
  )
