/** The place and form of the table in a CSV file. */
export interface CsvShape {
  readonly delimiter: string
  /** Whether a space follows each delimiter. It is then no part of the next field. */
  readonly isSpaced: boolean
  /** The number of lines above the table. */
  readonly skippedLines: number
}

/** The format of a text file. */
export interface Dialect extends CsvShape {
  /** The file's syntax. `json` has one row on each line, and `json-array` is one array of rows. */
  readonly format: 'csv' | 'json' | 'json-array'
  /** The encoding, by its name in the WHATWG Encoding Standard, such as `utf-8`. */
  readonly encoding: string
  /** The last character of a line break. Excel for the Mac used to write only CR. */
  readonly newline: '\n' | '\r'
  /**
   * Whether quotes enclose fields of CSV. In many TSV files, they are ordinary characters. If it is undefined, they
   * enclose fields, but reading fails where they may have joined rows.
   */
  readonly hasQuotes: boolean | undefined
  /** Whether CSV lines that begin with `#` are skipped. If it is undefined, reading fails at a row that looks like a comment. */
  readonly skipsComments: boolean | undefined
  /** Whether the first line of CSV names the columns. */
  readonly hasHeader: boolean
  /** Whether the day comes first in dates such as `01/02/2019`. If it is undefined, each column must show that. */
  readonly isDayFirst: boolean | undefined
  /** The value of {@link isDayFirst} that each column has shown, by its position in CSV, or its lower-case name in JSON. */
  readonly dayFirstByColumn: ReadonlyMap<number | string, boolean | undefined>
  /** Whether CSV fields keep the apostrophe with which an export marks texts for spreadsheets. */
  readonly isExact: boolean
  /** Words that mean NULL, such as `NA`. In CSV, a word in quotes is always text. */
  readonly nullWords: readonly string[]
}

/** The parts of a dialect that the user has chosen, or that the name of the file shows. */
export type DialectOverrides = { readonly [Part in keyof Dialect]?: Dialect[Part] | undefined } & {
  readonly isWorkbook?: boolean | undefined
}
