// What the screens do with keys and rows as users enter them. Every function throws the errors of the client.

import { type KeyValue, keyAfter } from '#base/bytes/bytes'
import { PARTITION_PREFIX_LENGTH, codecForNewRows } from '#database/client/table-description'
import { keyOfVector } from '#database/client/vectors/vector-table'
import { isVectorId } from '#database/model/keys/vector-key'
import type { Cell } from '#database/model/rows/cells'
import { changeRow } from '#database/model/rows/change-row'
import { encodeRow } from '#database/model/rows/encode-row'
import { equivalentRowKeys } from '#database/model/rows/possible-keys'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { findKeys } from '#tools/inspection/keys/find-keys'
import { type KeyView, keyViewOf } from '#tools/inspection/keys/key-view'
import {
  type KeyInput,
  type TextOrHex,
  type TableKeyPrefixes,
  type ValueView,
  possibleKeysOf,
  requireRowFormat,
  parseTextOrHex,
} from '#tools/inspection/keys/keyspace'
import { rowView } from '#tools/inspection/keys/row-view'
import { typedKeyPrefixes } from '#tools/inspection/keys/typed-key'
import { findTableById, assertTableWritable, type CatalogueTable } from '#tools/inspection/tables/catalogue'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import { writerOf, type OperatedCluster } from './operated-cluster'
import { readRow, findKeyToChange } from './rows'

/**
 * Returns the store-level prefixes, one per partition, of a table's keys that begin with the user's input. If the
 * table has columns, a text selects the rows whose first key column has this value or, for a text column, begins with
 * it. An empty input selects all keys.
 * @throws SandboxError INVALID_ARGUMENT if the column cannot have the value, with its index in `details.column`
 */
export async function keyPrefixes(reader: ClusterReader, tableId: number, typed: TextOrHex): Promise<TableKeyPrefixes> {
  const table = await findTableById(reader, tableId)
  if (table.vectors !== undefined && typeof typed === 'string' && typed !== '')
    return { tableName: table.name, prefixes: [keyOfVector(table.vectors, parseVectorId(typed))] }
  const keyEncoder = reader.client.tables.keys(table)
  const userPrefixes = userKeyPrefixes(table, typed)
  return { tableName: keyEncoder.tableName, prefixes: userPrefixes.flatMap((start) => keyEncoder.encodePrefix(start)) }
}

/**
 * Finds a few keys that begin with the typed bytes, and the vectors with that id, skipping regions that do not answer soon.
 * @param tableIds the tables to search, or undefined for all
 * @throws the error of a skipped region if no key is found
 */
export async function findEnteredKeys(
  reader: ClusterReader,
  tableIds: readonly number[] | undefined,
  prefix: TextOrHex,
): Promise<readonly KeyView[]> {
  const { tables, vectorTables } = await reader.catalogue()
  const isSearched = (tableId: number) => tableIds?.includes(tableId) ?? true
  const prefixesOf = (table: CatalogueTable) => {
    try {
      return userKeyPrefixes(table, prefix)
    } catch (thrown) {
      // The text may not fit the type of this table's key column.
      if (typeof prefix === 'string') return []
      throw thrown
    }
  }
  const id = typeof prefix === 'string' && /^\d{1,19}$/.test(prefix) ? BigInt(prefix) : 0n
  const vectors = vectorTables.flatMap((table) => (isVectorId(id) && isSearched(table.indexId) ? { table, id } : []))
  const searchedTables = tables.filter(({ tableId }) => isSearched(tableId))
  return findKeys(reader, searchedTables, prefixesOf, vectors)
}

/** Reads the whole value of a key, even a large one. */
export async function readWholeValue(cluster: OperatedCluster, input: KeyInput): Promise<ValueView> {
  const { storeKey: key, value } = await readRow(cluster, await possibleKeysOf(input, cluster))
  const [region] = await writerOf(cluster).regions.scan({ start: key, end: keyAfter(key) })
  const catalogue = await cluster.catalogue()
  const view = keyViewOf(key, catalogue)
  const table = view.tableId === undefined ? undefined : catalogue.table(view.tableId)
  return {
    key: view,
    value,
    regionId: region?.id,
    row: value && rowView(table, key, value),
  }
}

/**
 * Encodes a row as a pair, to be written with `replaceRow`.
 * @param cells the values or their texts, by column; undefined keeps the bytes of the replaced row
 * @throws SandboxError INVALID_ARGUMENT for a wrong value (its column is in `details.column`), a table without
 * columns or a table of the SQL layer; CLIENT_NOT_FOUND for an unknown table
 */
export async function encodeEnteredRow(
  reader: ClusterReader,
  tableId: number,
  cells: ReadonlyArray<Cell | undefined>,
  replacedPair?: KeyValue,
) {
  const table = await findTableById(reader, tableId)
  assertTableWritable(table)
  const { definition } = table
  const schemaVersion = definition.version
  if (replacedPair !== undefined) {
    const row = { key: replacedPair.key.subarray(PARTITION_PREFIX_LENGTH), value: replacedPair.value }
    return {
      key: keyViewOf(replacedPair.key, await reader.catalogue()),
      value: changeRow(requireRowFormat(table), row, cells, schemaVersion),
    }
  }
  const allCells = cells.map((cell) => cell ?? null)
  const codecVersion = codecForNewRows(definition)
  const { value } = encodeRow(requireRowFormat(table), allCells, { codecVersion, schemaVersion })
  const keys = equivalentRowKeys(requireRowFormat(table), allCells, codecVersion)
  return { key: keyViewOf(await findKeyToChange(reader, { table, keys }), await reader.catalogue()), value }
}

/**
 * Returns the possible encodings of a typed key prefix, without namespace and partition id.
 * @throws the same errors as {@link keyPrefixes}
 */
const userKeyPrefixes = (table: CatalogueTable, prefix: TextOrHex): readonly Uint8Array[] =>
  typeof prefix === 'string' ? typedKeyPrefixes(table, prefix) : [parseTextOrHex(prefix)]
