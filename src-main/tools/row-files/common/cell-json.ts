import { bytesToHex } from '#base/bytes/hex'
import { decodeText } from '#base/strings/visible-text'
import { cellText, isUnreadable, type Cell } from '#database/model/rows/cells'
import type { RowFormat } from '#database/model/rows/row-columns'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'

// How bytes and cells are written as JSON. row-json.ts reads them, with a parser that most commands need not load.

/** The JSON form of bytes: always hex, and also text unless the data is binary. */
export interface BytesJson {
  readonly hex: string
  readonly text?: string
}

export function bytesJson(bytes: Uint8Array): BytesJson {
  const hex = bytesToHex(bytes)
  const decodedText = decodeText(bytes)
  return decodedText === undefined ? { hex } : { hex, text: decodedText }
}

/** Converts a cell to a JSON value. 64-bit integers become strings, because many parsers lose their digits. */
export function cellJson(cell: Cell): unknown {
  if (cell === null) return null
  if (isUnreadable(cell)) return { problem: cell.problem, ...bytesJson(cell.bytes) }
  if (cell instanceof Uint8Array) return bytesJson(cell)
  if (typeof cell === 'object') return cell.map(cellJson)
  if (typeof cell === 'bigint') return String(cell)
  // JSON has only finite numbers, and `JSON.stringify` writes -0 as 0.
  return typeof cell === 'number' && (!Number.isFinite(cell) || Object.is(cell, -0)) ? cellText(cell) : cell
}

/** Returns the advice to enter a row as JSON, with an example. */
export function rowJsonAdvice({ columns }: RowFormat): Text {
  const exampleMembers = columns.filter(({ isHidden }) => !isHidden).map(({ name }) => `${JSON.stringify(name)}: …`)
  return text('advice.giveRow', { example: `'{${exampleMembers.join(', ')}}'` })
}
