import { looksLikeNumberOrDate, mayMeanNull } from './infer-type'

const isPresent = (field: string | null | undefined): field is string =>
  typeof field === 'string' && !mayMeanNull(field)
const isNumberOrDate = (field: string) => looksLikeNumberOrDate(field.replace(',', '.'))
/** Returns whether a field looks numeric, even if no type fits it, like `1/31/2012` or numbers with spaces. */
const isNumeric = (field: string) => isNumberOrDate(field) || /^[-+.\s]*\d[-+.,:/e\d\s]*$/i.test(field)
const beginsWithYear = (field: string) => /^(?:1[5-9]|2[01])\d\d(?:$|-)/.test(field)

type Fields = ReadonlyArray<string | null>

/** Returns the columns that have a value in the first row, and only numbers or dates below it. */
const numericColumns = (firstRow: Fields, rows: readonly Fields[]) =>
  firstRow.flatMap((top, index) => {
    const below = rows.map((fields) => fields[index]).filter(isPresent)
    return isPresent(top) && below.length > 0 && below.every(isNumeric) ? [{ top, below }] : []
  })

/** Returns whether the first row is surely a header: the table has columns of numbers or dates, and a word is above each. */
export function beginsWithHeader([firstRow = [], ...rows]: readonly Fields[]): boolean {
  const numeric = numericColumns(firstRow, rows)
  return numeric.length > 0 && !numeric.some(({ top }) => isNumeric(top))
}

/**
 * Guesses whether the first row of a table is data. It is if it has a number or date above each column of such
 * values, and these are not column numbers or years. When in doubt, it counts as data, because a row that is mistaken
 * for the header is lost.
 */
export function beginsWithData([firstRow = [], ...rows]: readonly Fields[]): boolean {
  if (rows.length === 0) return firstRow.filter(isPresent).some(isNumeric)
  const numeric = numericColumns(firstRow, rows)
  // `0,1` alone is often a graph's first edge. Column numbers need a third one, or pandas' empty index heading.
  const isNumbering = (numeric.length > 2 || firstRow[0] === null) && numeric.every(({ top }, at) => top === String(at))
  const hasYearHeadings =
    numeric.length > 1 &&
    numeric.every(({ top }, index) => beginsWithYear(top) && top > (numeric[index - 1]?.top ?? '')) &&
    !numeric.every(({ below }) => below.every(beginsWithYear))
  // Above plain numbers, a word such as `0-14` is a heading.
  const fits = numeric.every(({ top, below }) => (below.every(isNumberOrDate) ? isNumberOrDate(top) : isNumeric(top)))
  return numeric.length > 0 && fits && !isNumbering && !hasYearHeadings
}
