// Encodes the keys that users type, for all screens and commands. It is the inverse of row-names.ts. The results have no
// namespace and no partition id, until `storeKeysOf` adds them.

import { areSameBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { bytesOfEscapedText } from '#base/strings/visible-text'
import { encodeExactly } from '#base/strings/well-formed-text'
import type { ClusterClient } from '#database/client/cluster-client'
import { expectNoDocuments } from '#database/client/document-indexes'
import { codecForNewRows } from '#database/client/table-description'
import type { Cell } from '#database/model/rows/cells'
import { encodeReadings, rowBoundary } from '#database/model/rows/key-readings'
import { cellsOfKey, possibleKeyPrefixes, possibleRowKeys } from '#database/model/rows/possible-keys'
import { guessRowKeys } from '#database/model/rows/table-rows'
import { text } from '#locales/tools/text'
import type { CatalogueTable } from '../tables/catalogue'

/** The keys that a user's input can mean, the likeliest first: a row can have one for each version of the codec. */
export interface PossibleKeys {
  /** The table, whose prefix the keys lack. Without one, they are whole keys of the store. */
  readonly table?: CatalogueTable | undefined
  readonly keys: readonly Uint8Array[]
}

/** Adds the prefix of their table to keys. @throws SandboxError INVALID_ARGUMENT for a document index */
export function storeKeysOf(client: ClusterClient, { table, keys }: PossibleKeys): readonly Uint8Array[] {
  if (table === undefined) return keys
  expectNoDocuments(table)
  const tableKeys = client.tables.keys(table)
  return keys.map((key) => tableKeys.encode(key))
}

/**
 * Returns the keys that a row can have, beginning with that of a new row.
 * @param typed the key as one text, or the values of the key columns
 * @throws SandboxError INVALID_ARGUMENT if the table has no columns, or if the key does not fit them
 */
export function typedRowKeys(table: CatalogueTable, typed: string | readonly Cell[]): readonly Uint8Array[] {
  const { rows, schema, name, definition } = table
  if (rows === undefined) throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.noColumns', { table: name }))
  if (typeof typed === 'string') return encodeReadings(rows, typed, (values) => typedRowKeys(table, values))
  if (typed.length === rows.keyColumns.length)
    return possibleRowKeys(rows, cellsOfKey(rows, typed), codecForNewRows(definition))
  const keyColumnNames = rows.keyColumns.map((index) => rows.columns[index]?.name).join(', ')
  throw new SandboxError(
    'INVALID_ARGUMENT',
    text('tableErrors.keyColumns', { table: `${schema}.${name}`, keyColumnNames }),
    {
      advice: text('tableErrors.keyColumnsAdvice'),
    },
  )
}

/** Returns the keys that a text can mean in a table, the likeliest first. @throws SandboxError INVALID_ARGUMENT */
export function typedKeys(table: CatalogueTable, typed: string): readonly Uint8Array[] {
  const plainKey = encodeExactly(typed)
  if (table.source === 'regions') return [plainKey, ...guessRowKeys(typed)]
  if (table.rows === undefined) return [plainKey]
  if (table.source !== 'coordinator') return typedRowKeys(table, typed)
  // A table that the coordinators define can hold plain keys and values beside its rows.
  try {
    return [...typedRowKeys(table, typed), plainKey]
  } catch {
    return [plainKey]
  }
}

/**
 * Returns the prefixes of the keys that begin with a text. No key has two of them. In a table with columns, the last
 * value must be complete unless it is a text.
 * @throws SandboxError INVALID_ARGUMENT if a column cannot have its value, with its index in `details.column`
 */
export function typedKeyPrefixes({ rows, definition }: CatalogueTable, typed: string): readonly Uint8Array[] {
  const prefixes =
    rows === undefined || typed === ''
      ? [encodeExactly(typed), bytesOfEscapedText(typed)].filter((prefix) => prefix !== undefined)
      : encodeReadings(rows, typed, (values) => possibleKeyPrefixes(rows, values, codecForNewRows(definition)))
  const isCovered = (prefix: Uint8Array) =>
    prefixes.some((other) => other.length < prefix.length && areSameBytes(other, prefix.subarray(0, other.length)))
  return prefixes.filter((prefix) => !isCovered(prefix))
}

/** Returns the key at which a scan or a region begins or ends. @throws SandboxError INVALID_ARGUMENT */
export const typedBoundary = ({ rows, definition }: CatalogueTable, typed: string): Uint8Array =>
  rows === undefined ? encodeExactly(typed) : rowBoundary(rows, typed, codecForNewRows(definition))
