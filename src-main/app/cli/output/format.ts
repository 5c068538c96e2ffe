import { maxOf } from '#base/collections'
import type { NodeLocation } from '#base/strings/host-port'
import { truncateUtf8, printableLine } from '#base/strings/visible-text'
import { addressOf } from '#database/client/cluster-client'
import type { Epoch } from '#database/model/epoch'
import type { KeyRange } from '#database/model/key-range'
import type { RegionStateName } from '#database/model/region'
import type { Store } from '#database/model/store'
import type { RangeDistribution } from '#proto/dingodb/meta_pb'
import { keyViewOf, type TableNames } from '#tools/inspection/keys/key-view'
import { formatTableRange } from '#tools/inspection/regions/region-keys'
import type { Catalogue } from '#tools/inspection/tables/catalogue'
import { bytesJson } from '#tools/row-files/common/cell-json'
import { wrapWords } from '../common/wrap-words'
import { textWidth } from './text-width'
import { MIN_COLUMN_WIDTH } from './wrap-lines'

const MAX_SHOWN_KEY_BYTES = 48

// The output of `--json` (docs/reference/commands.md). Ids and other 64-bit fields are strings there.

export const rangeJson = (range: KeyRange | undefined) =>
  range === undefined ? null : { start: bytesJson(range.start), end: bytesJson(range.end) }

export const epochJson = (epoch: Epoch | undefined) =>
  epoch === undefined ? null : { confVersion: String(epoch.confVersion), version: String(epoch.version) }

export const addressJson = (location: NodeLocation | undefined): string | null => addressOf(location) ?? null

/** Returns a state without its prefix: `NORMAL` for REGION_NORMAL. */
export const stateName = (state: RegionStateName): string => state.replace('REGION_', '')

/** Returns the regions without the leaders whose stores are down, which the coordinators still report. */
export function withoutOfflineLeaders(
  regions: readonly RangeDistribution[],
  stores: readonly Store[],
): readonly RangeDistribution[] {
  const onlineAddresses = new Set(
    stores.filter(({ state }) => state === 'STORE_NORMAL').map(({ serverLocation }) => addressOf(serverLocation)),
  )
  return regions.map(({ leader, ...region }) =>
    leader !== undefined && onlineAddresses.has(addressOf(leader)) ? { ...region, leader } : region,
  )
}

/** Formats the start and end of a key range in the notation of all screens and commands. */
export function rangeTexts(range: KeyRange | undefined, names: Catalogue): readonly [start: string, end: string] {
  if (range === undefined) return ['', '']
  const [start, end] = formatTableRange(range, names) ?? []
  const formatBound = (key: Uint8Array, text: string | undefined) =>
    text === undefined || key.length > MAX_SHOWN_KEY_BYTES ? keyText(key, names) : text
  return [formatBound(range.start, start), formatBound(range.end, end)]
}

function keyText(key: Uint8Array, names: TableNames): string {
  const truncatedKey = truncateUtf8(key, MAX_SHOWN_KEY_BYTES)
  return `${keyViewOf(truncatedKey, names).text}${truncatedKey.length < key.length ? '…' : ''}`
}

const COLUMN_GAP = '  '
const OVERFLOW_INDENT = '    '

/**
 * Formats rows as a table with headings. Numbers are aligned to the right. In a narrow terminal, the last column wraps
 * if it has room. Otherwise, the columns that do not fit go below each row, each value with its heading.
 * @param terminalWidth undefined keeps each row on one line
 */
export function textTable(
  headings: readonly string[],
  rawRows: ReadonlyArray<readonly string[]>,
  terminalWidth: number | undefined,
): string {
  const limit = terminalWidth ?? Infinity
  // Escape the cells before their widths are measured.
  const rows = rawRows.map((row) => row.map(printableLine))
  const formatters: Array<(cell: string) => string> = []
  let nextStart = 0
  for (const [column, heading] of headings.entries()) {
    const start = nextStart
    const cells = rows.map((row) => row[column] ?? '')
    const width = maxOf([heading, ...cells].map(textWidth))
    if (column > 0 && start + width > limit) {
      const minWidth = maxOf(cells.flatMap((cell) => cell.split(' ')).map(textWidth), MIN_COLUMN_WIDTH)
      if (column === headings.length - 1 && start + minWidth <= limit)
        formatters.push((cell) => wrapCell(cell, start, limit))
      break
    }
    const isNumeric = cells.length > 0 && cells.every((cell) => /^[\d.,-]+$/.test(cell))
    formatters.push((cell) => {
      const padding = ' '.repeat(width - textWidth(cell))
      return isNumeric ? padding + cell : cell + padding
    })
    nextStart += width + COLUMN_GAP.length
  }
  const lineOf = (row: readonly string[]) =>
    formatters
      .map((format, column) => format(row[column] ?? ''))
      .join(COLUMN_GAP)
      .trimEnd()
  const overflowOf = (row: readonly string[]) => {
    const values = headings.flatMap((heading, column) =>
      column < formatters.length || !row[column] ? [] : `${COLUMN_GAP}${heading && `${heading}: `}${row[column]}`,
    )
    return values.length === 0
      ? []
      : [wrapWords(values, limit - OVERFLOW_INDENT.length, 0, textWidth).replace(/^ */gm, OVERFLOW_INDENT)]
  }
  return [lineOf(headings), ...rows.flatMap((row) => [lineOf(row), ...overflowOf(row)])].join('\n')
}

const wrapCell = (cell: string, start: number, limit: number): string =>
  wrapWords(cell.match(/ *[^ ]+/g) ?? [], limit - start, 0, textWidth).replaceAll('\n', `\n${' '.repeat(start)}`)
