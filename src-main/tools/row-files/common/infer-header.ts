import { looksLikeNumberOrDate, mayMeanNull } from './infer-type'

const isPresent = (field: string | null | undefined): field is string =>
  typeof field === 'string' && /\S/.test(field) && !mayMeanNull(field)
const isNumberOrDate = (field: string) =>
  looksLikeNumberOrDate(field.replace(',', '.')) || /^(?:true|false)$/i.test(field)
/** Returns whether a field looks numeric, even if no type fits it, like `1/31/2012` or numbers with spaces. */
const isNumeric = (field: string) => isNumberOrDate(field) || /^[-+.\s]*\d[-+.,:/e\d\s]*$/i.test(field)
const beginsWithYear = (field: string) => /^(?:1[5-9]|2[01])\d\d(?:$|-)/.test(field)

/**
 * Judges the first row of a table by the columns that mostly have numbers or dates: words and years above them are
 * headings, and other numbers are data. Returns `text` if there is no such column, and `unclear` if the signs disagree.
 */
export function judgeFirstRow([firstRow = [], ...rows]: ReadonlyArray<ReadonlyArray<string | null>>) {
  if (rows.length === 0) return firstRow.filter(isPresent).some(isNumeric) ? 'data' : 'text'
  const numeric = firstRow.flatMap((top, index) => {
    const values = rows.map((fields) => fields[index]).filter(isPresent)
    const below = values.filter(isNumeric)
    return isPresent(top) && below.length > values.length / 2 ? [{ top: top.trim(), below, index }] : []
  })
  if (numeric.length === 0) return 'text'
  // Above plain numbers, a word such as `0-14` is a heading.
  const alike = numeric.filter(({ top, below }) => (below.every(isNumberOrDate) ? isNumberOrDate(top) : isNumeric(top)))
  const tops = alike.map(({ top }) => top)
  // `0,1` alone is often a graph's first edge. Column numbers need a third one, or pandas' empty index heading.
  if (tops.every((top, at) => top === String(at)) && (tops.length === 0 || tops.length > 2 || firstRow[0] === null))
    return 'header'
  const hasWords = alike.length < numeric.length
  const steps = tops.slice(1).map((top, at) => top.localeCompare(tops[at] ?? ''))
  if (!tops.every(beginsWithYear) || steps.some((step) => step === 0 || step !== steps[0]))
    return hasWords ? 'unclear' : 'data'
  if (hasWords) return 'header'
  const below = alike.flatMap((column) => column.below)
  const isSeries = tops.length > 1 && tops.every((top, at) => Math.abs(Number(top) - Number(tops[0])) === at)
  if (below.every(beginsWithYear)) return isSeries ? 'unclear' : 'data'
  if (isSeries || tops.length > 2) return 'header'
  // One or two such numbers may also be prices or sizes.
  const hasSimilarValue = below.some((value) => /^(?:[4-9]\d\d|\d{4})\b/.test(value))
  return hasSimilarValue || (tops.length === 1 && alike[0]?.index === 0) ? 'unclear' : 'header'
}

/** Matches a mail address, a URL, and a path from the root. */
const ADDRESS = /^\s*(?:[^\s@]+@\S+\.\w|\w+:\/\/|\/[^\s/]+\/|[a-z]:\\)/i

/**
 * Whether a field of the first row has the form of most values below it: an address above addresses, or one with digits,
 * as `A001` above `A002`, or `$5` above `$12`.
 */
export function hasFormOfData([firstRow = [], ...rows]: ReadonlyArray<ReadonlyArray<string | null>>): boolean {
  const formOf = (field: string) =>
    ADDRESS.test(field)
      ? 'address'
      : field
          .trim()
          .replace(/\p{L}+/gu, 'a')
          .replace(/\d+/g, '0')
  return firstRow.some((top, index) => {
    if (!isPresent(top) || !(/\d/.test(top) || ADDRESS.test(top))) return false
    const values = rows.map((fields) => fields[index]).filter(isPresent)
    return values.filter((value) => formOf(value) === formOf(top)).length > values.length / 2
  })
}
