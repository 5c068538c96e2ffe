import { SlicedText } from '#base/strings/slices'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { isUnreadable } from '#database/model/rows/cells'
import type { CatalogueTable } from '../inspection/tables/catalogue'
import type { ExtraColumn } from './common/extra-columns'
import type { FileTable, RowFileFormat } from './common/file-table'
import { createRowWriter, hasHeaderLine, missingExtraColumns, type RowWriter } from './common/write-rows'
import { fileTableOf, rowOfPair } from './row-files'

/** The form of an exported file. */
export interface ExportForm {
  readonly format: RowFileFormat
  /** Whether CSV has the texts unchanged, and not marked for spreadsheets. */
  readonly isExact?: boolean | undefined
  /** The extra columns of the header. The default is none. */
  readonly extras?: readonly ExtraColumn[] | undefined
}

/** Turns the pairs of a table into the text of its export, for the command line and the window alike. */
export class TableText {
  /** The rows that were added, and not yet taken. */
  readonly text = new SlicedText()
  /** The text before the first row. */
  readonly head: string
  rows = 0
  /** The number of pairs that were skipped because they are not rows. */
  skipped = 0
  /** The number of rows with values that cannot be decoded, which are written as bytes. */
  damaged = 0
  readonly #table: CatalogueTable
  readonly #fileTable: FileTable
  readonly #writer: RowWriter
  /** The extra columns of the header, or undefined if the format has none. */
  readonly #extras: readonly ExtraColumn[] | undefined

  constructor(table: CatalogueTable, { format, isExact, extras = [] }: ExportForm) {
    this.#table = table
    this.#fileTable = fileTableOf(table)
    this.#writer = createRowWriter(format, this.#fileTable, extras, isExact)
    this.#extras = hasHeaderLine(format) ? extras : undefined
    this.head = this.#writer.head
  }

  /**
   * Adds the rows of a page.
   * @returns the `extras` with which the export must restart, if a row needs a column that the header lacks
   */
  add(page: readonly ExpiringPair[]): readonly ExtraColumn[] | undefined {
    const extras = this.#extras
    for (const pair of page) {
      const cells = rowOfPair(this.#table, pair)
      if (cells === undefined) {
        this.skipped += 1
        continue
      }
      const missingExtras = extras && missingExtraColumns(this.#fileTable, cells, extras)
      if (missingExtras?.length) return [...(extras ?? []), ...missingExtras]
      this.#writer.add(this.text, cells)
      this.rows += 1
      if (cells.some(isUnreadable)) this.damaged += 1
    }
    return undefined
  }
}
