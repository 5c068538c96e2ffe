// A file that ends without a line break may be cut off within its last value. If that value could be the beginning of the
// stored one, an import must not replace it. The file may spell the value in another way than an export does.

import type { KeyValue } from '#base/bytes/bytes'
import { dateToEpochDay } from '#database/model/rows/calendar'
import { cellText, type Cell } from '#database/model/rows/cells'
import type { ValueKind } from '#database/model/rows/row-columns'
import type { CatalogueTable } from '../inspection/tables/catalogue'
import { rowOfPair } from '../row-files/row-files'

/** Whether a row would replace the value of a column by its beginning, as 67890 by 67. `given` is the text in the file. */
export function cutsValueShort(
  table: CatalogueTable,
  [stored, row]: readonly [stored: KeyValue, row: KeyValue],
  column: number,
  given: Cell,
): boolean {
  const before = rowOfPair(table, stored)?.[column] ?? null
  const after = rowOfPair(table, row)?.[column] ?? null
  if (before === null || cellText(before) === cellText(after)) return false
  const kind = table.rows?.types[column]?.kind
  return [given, after].some((start) => start !== null && mayContinueAs(cellText(start), cellText(before), kind))
}

function mayContinueAs(start: string, whole: string, kind: ValueKind | undefined): boolean {
  switch (kind) {
    case 'float':
    case 'double':
    case 'decimal': {
      // A lost exponent changes the size of a number, so only its sign and its digits count.
      const digits = significantDigits(start)
      if (start.trim().startsWith('-') !== whole.startsWith('-')) return false
      return digits === ''
        ? Math.abs(Number(whole)) < 1
        : significantDigits(whole).padEnd(digits.length, '0').startsWith(digits)
    }
    case 'timestamp':
      // The time of day may be lost, and with it the offset of the time zone.
      return Math.abs(dayOf(start) - dayOf(whole)) <= 1 || numbersOf(whole).startsWith(numbersOf(start))
    case 'date':
    case 'time':
      return numbersOf(whole).startsWith(numbersOf(start))
    default:
      // An export marks some texts with an apostrophe, which an import removes only before a whole such text.
      return whole.startsWith(start) || whole.startsWith(start.replace(/^'/, ''))
  }
}

const significantDigits = (number: string): string => number.replace(/e.*|\D/gi, '').replace(/^0+/, '')

/** Returns the numbers in a date or a time without their leading zeros, so that 2019/3/25 and 2019-03-25 are alike. */
const numbersOf = (value: string): string => value.trim().replace(/\D+0*(?=\d)/g, ' ')

function dayOf(timestamp: string): number {
  const [year = NaN, month = NaN, day = NaN] = numbersOf(timestamp).split(' ').map(Number)
  return dateToEpochDay({ year, month, day }, 'gregorian')
}
