// Columns that a file has in addition to those of its table. Their cells follow those of the table's columns.
import { SandboxError } from '#base/errors/sandbox-error'
import { DAY_MS } from '#database/model/rows/calendar'
import type { Cell } from '#database/model/rows/cells'
import { formatSqlDate, parseSqlTimestamp, splitOffset, formatSqlTime } from '#database/model/rows/date-time'
import type { RowFormat } from '#database/model/rows/row-columns'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'

/** The extra columns. `expires_at` is a row's expiry, and `hex` says which of `key` and `value` are in hex. */
export const extraColumns = ['expires_at', 'hex'] as const

export type ExtraColumn = (typeof extraColumns)[number]

type Columns = Pick<RowFormat, 'columns'>

/** Returns an extra column's name, such as `_dingo_expires_at`, with more leading underscores if it is taken. */
export function extraColumnName({ columns }: Columns, extraColumn: ExtraColumn): string {
  const isTaken = (name: string) => columns.some((column) => column.name.toLowerCase() === name)
  let name = `_dingo_${extraColumn}`
  while (isTaken(name)) name = `_${name}`
  return name
}

/** Returns the index of an extra column's cell in a row. */
export const extraColumnIndex = ({ columns }: Columns, extraColumn: ExtraColumn): number =>
  columns.length + extraColumns.indexOf(extraColumn)

/** Formats an expiry as ISO 8601, or as a number of ms if it is beyond the range of `Date`. */
function formatExpiry(expiresAtMs: number): string {
  const date = formatSqlDate(expiresAtMs)
  return date === undefined ? String(expiresAtMs) : `${date}T${formatSqlTime(expiresAtMs % DAY_MS)}Z`
}

/** Appends the expiry, given in ms since 1970, to a row's cells. */
export const withExpiry = (cells: readonly Cell[], expiresAtMs: number | undefined): readonly Cell[] =>
  expiresAtMs === undefined ? cells : [...cells, formatExpiry(expiresAtMs)]

/** Returns the expiry member of a row's JSON, if the row expires. Pass no `format` for a key-value table. */
export const expiryJson = (format: Columns | undefined, atMs: number | undefined): Readonly<Record<string, string>> =>
  atMs === undefined ? {} : { [extraColumnName(format ?? { columns: [] }, 'expires_at')]: formatExpiry(atMs) }

/** Returns when a row expires, in ms since 1970, or undefined for never. @throws SandboxError INVALID_ARGUMENT */
export function expiryOfCells(format: RowFormat, cells: readonly Cell[]): number | undefined {
  const cell = cells[extraColumnIndex(format, 'expires_at')] ?? ''
  if (cell === '') return undefined
  const cellText = typeof cell === 'string' ? cell : ''
  if (/^\d+$/.test(cellText) && Number.isSafeInteger(Number(cellText))) return Number(cellText)
  const expiresAtMs = splitOffset(cellText)[1] === '' ? undefined : parseSqlTimestamp(cellText, format.timeZone)
  if (expiresAtMs !== undefined) return expiresAtMs
  throw invalidCellError(extraColumnName(format, 'expires_at'), text('tableErrors.needs.expiry'))
}

/** Returns the error INVALID_ARGUMENT for a value in a column that only a file has. */
export const invalidCellError = (column: string, advice: Text): SandboxError =>
  new SandboxError('INVALID_ARGUMENT', text('tableErrors.wrongValue', { column }), {
    advice,
    details: { name: column },
  })
