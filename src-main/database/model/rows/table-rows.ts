import { SandboxError } from '#base/errors/sandbox-error'
import { encodeExactly } from '#base/strings/well-formed-text'
import { cellText, type Cell } from './cells'
import { rowBoundary } from './key-readings'
import { possibleRowKeys } from './possible-keys'
import { newTableCodec, parseSqlType, rowFormatOf, type RowColumn, type RowFormat } from './row-columns'
import { columnsOf, keyColumnsOf, type TableDescription } from './table-description'
import { TimeZone } from './time-zone'

/** Returns the row format of the table that a description creates, or undefined for a key-value table. */
export function describedRowFormat(description: TableDescription): RowFormat | undefined {
  if (description.columns === undefined) return undefined
  const keyColumns = keyColumnsOf(description)
  const columns = columnsOf(description).map(({ name, sqlType, nullable }): RowColumn => {
    const position = keyColumns.indexOf(name)
    return {
      name,
      ...parseSqlType(sqlType),
      nullable: nullable ?? position < 0,
      keyPosition: position < 0 ? undefined : position,
      isHidden: false,
      defaultValue: undefined,
    }
  })
  return rowFormatOf(columns, new TimeZone('UTC'))
}

/**
 * Returns the boundary before the first row whose first key column has this value, for `partitions.boundaries`.
 * @param value a value, its text, or a list such as `"berlin", 7`; for a key-value table, a prefix of keys
 * @throws SandboxError INVALID_ARGUMENT if the column cannot have the value
 */
export function partitionBoundary(description: TableDescription, value: Cell): Uint8Array {
  const format = describedRowFormat(description)
  return format === undefined
    ? encodeExactly(String(value))
    : rowBoundary(format, cellText(value), newTableCodec(format))
}

/** Returns the keys that a row has if its table's key is one INTEGER, BIGINT or VARCHAR column with this value. */
export function guessRowKeys(value: string): readonly Uint8Array[] {
  return ['INTEGER', 'BIGINT', 'VARCHAR'].flatMap((sqlType) => {
    const format = describedRowFormat({ name: '', columns: [{ name: 'key', sqlType }] })
    try {
      return format === undefined ? [] : possibleRowKeys(format, [value], 1)
    } catch (thrown) {
      // The value does not fit this type.
      if (SandboxError.is(thrown, 'INVALID_ARGUMENT')) return []
      throw thrown
    }
  })
}
