import type { RowFormat } from '#database/model/rows/row-columns'

/** The name of the key column that a new table gets if no column of its file can be the key. */
export const ROW_NUMBER_COLUMN = '_row'

/** Returns the index of the column that an import fills with row numbers if the file lacks it, or -1. */
export function rowNumberColumn({ columns, keyColumns }: RowFormat): number {
  const [index = -1] = keyColumns
  return keyColumns.length === 1 && /^_row(?:_\d+)?$/.test(columns[index]?.name ?? '') ? index : -1
}

/**
 * Turns a file's headings into valid column names. An empty heading becomes `column_3`, and a second `price` or `Price`
 * gets the suffix `_2`. All others stay as they are.
 */
export function uniqueColumnNames(headings: ReadonlyArray<string | null>): string[] {
  const fileHeadings = new Set(headings.map((heading) => heading?.toLowerCase()))
  const usedNames = new Set<string>()
  return headings.map((heading, index) => {
    const stem = heading === null || heading.trim() === '' ? `column_${index + 1}` : heading
    const isFree = (name: string) =>
      !usedNames.has(name.toLowerCase()) && (name === heading || !fileHeadings.has(name.toLowerCase()))
    let name = stem
    for (let suffix = 2; !isFree(name); suffix++) name = `${stem}_${suffix}`
    usedNames.add(name.toLowerCase())
    return name
  })
}
