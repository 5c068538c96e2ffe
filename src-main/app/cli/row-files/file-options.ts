// The options of `table import` and `table export`.

import { MAX_INTEGER, type OptionTable } from '#app/options/option-table'
import type { Options } from '#app/options/parse-options'
import { rowFileFormats } from '#tools/row-files/common/file-table'
import { clusterOptions, schemaOption, writingOptions } from '../options'
import { noCompareOption } from '../rows/read-check'
import { whereOptions } from '../rows/where-option'
import { newTableOptions } from '../tables/new-table'
import { scalarsOption } from '../tables/read-vector-table'
import { dialectOptions, NO_SQL } from './dialect-options'

export const rowOptions = {
  ...schemaOption,
  replace: { help: 'replace existing rows with the same key (default: refuse the new ones)' },
  'replace-with-short-rows': {
    help: 'with --replace: let CSV rows that may be cut off replace stored rows; missing fields become NULL',
  },
  'first-id': {
    placeholder: 'ID',
    help: 'the first number for the column _row, or for vectors without an id (default: 1)',
  },
  ...dialectOptions,
} as const satisfies OptionTable

const withCreate = <Declaration extends { help: string }>(option: Declaration): Declaration => ({
  ...option,
  help: `with --create: ${option.help}`,
})

/** The options that need `--create`. */
export const creationOptions = {
  column: withCreate({ ...newTableOptions.column, help: 'use this type instead of the inferred one' }),
  key: withCreate({ ...newTableOptions.key, help: 'the columns of the key, or _row for a row number' }),
  header: withCreate({ help: 'the first line of CSV names the columns, even if it looks like data' }),
  partitions: withCreate(newTableOptions.partitions),
  replicas: withCreate(newTableOptions.replicas),
  engine: withCreate(newTableOptions.engine),
  namespace: withCreate(newTableOptions.namespace),
}

export const importOptions = {
  create: { help: 'create the table, with columns and a key that are inferred from the file' },
  check: { help: 'check the file without writing anything' },
  'from-line': {
    placeholder: 'LINE',
    range: [1, MAX_INTEGER],
    help: 'skip the rows that begin before this line, to continue an import',
  },
  ...rowOptions,
  ...creationOptions,
  ...writingOptions,
} as const satisfies OptionTable

export type ImportOptions = Options<typeof importOptions>

export const exportOptions = {
  ...schemaOption,
  output: { placeholder: 'FILE', acceptsDash: true, help: 'write to this file (default: -, which is standard output)' },
  format: {
    choices: rowFileFormats,
    refusals: { sql: NO_SQL },
    help: 'default: from the file extension, such as .jsonl, or else csv',
  },
  exact: { help: 'write the texts of CSV unchanged; import such a file with --exact, too' },
  ...whereOptions,
  ...scalarsOption,
  ...noCompareOption,
  ...clusterOptions,
} as const satisfies OptionTable

export type ExportOptions = Options<typeof exportOptions>
