import { type KeyValue, keyAfter } from '#base/bytes/bytes'
import type { ClusterClient } from '#database/client/cluster-client'
import { PARTITION_PREFIX_LENGTH, codecForNewRows } from '#database/client/table-description'
import { keyOfVector } from '#database/client/vectors/vector-table'
import { isVectorId } from '#database/model/keys/vector-key'
import type { Cell } from '#database/model/rows/cells'
import { changeRow } from '#database/model/rows/change-row'
import { encodeRow } from '#database/model/rows/encode-row'
import { equivalentRowKeys } from '#database/model/rows/possible-keys'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { findKeys } from '#tools/inspection/keys/find-keys'
import { type KeyLineOptions, type KeyLine, buildKeyLine } from '#tools/inspection/keys/key-line'
import { type KeyView, keyViewOf } from '#tools/inspection/keys/key-view'
import {
  type KeyInput,
  resolveKeyInput,
  type TextOrHex,
  type TableKeyPrefixes,
  type ValueView,
  possibleKeysOf,
  requireRowFormat,
  type RestoreView,
  type ExpiryOptions,
  parseTextOrHex,
} from '#tools/inspection/keys/keyspace'
import { type PairPageRequest, readPairs } from '#tools/inspection/keys/pair-page'
import { rowView } from '#tools/inspection/keys/row-view'
import { readKeyExpiry } from '#tools/inspection/keys/scan-pairs'
import { typedKeyPrefixes } from '#tools/inspection/keys/typed-key'
import { findTableById, assertTableWritable, type CatalogueTable } from '#tools/inspection/tables/catalogue'
import { ImportRecovery } from '#tools/operations/import-recovery'
import { type ImportOptions, importRows } from '#tools/operations/import-rows'
import { writerOf, pinCluster, type OperatedCluster } from '#tools/operations/operated-cluster'
import { readRow, findKeyToChange, putRow, deleteRow, restoreRow, replaceRow } from '#tools/operations/rows'
import type { ExtraColumn } from '#tools/row-files/common/extra-columns'
import type { RowFileFormat } from '#tools/row-files/common/file-table'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import { type ExportOptions, type ExportPosition, type RowFilePart, exportRows } from '#tools/row-files/export-rows'

const MAX_IMPORTS = 16

/** Reads and writes keys for the screens. Every method throws the errors of the client, and CLUSTER_NOT_RUNNING. */
export class ClusterKeyspaceViews {
  readonly #reader: ClusterReader
  readonly #getClient: () => ClusterClient
  /** The recovery state of recent imports. It is an LRU cache, because a closed window never ends its import. */
  readonly #importRecoveries = new Map<string, ImportRecovery>()

  /** Creates the views, which read and write keys with `client`. Unlike the reader's, its deadlines may be paused. */
  constructor(reader: ClusterReader, client: () => ClusterClient = () => reader.client) {
    this.#reader = reader
    this.#getClient = client
  }

  /** Returns the regions of a table or of the cluster in key order. */
  async line(options: KeyLineOptions = {}): Promise<KeyLine> {
    return buildKeyLine(await this.#reader.maps(), options, this.#reader.clock)
  }

  /** Converts a key that the user entered to the full key in the store. */
  async resolve(input: KeyInput): Promise<KeyView> {
    return this.#toKeyView(await resolveKeyInput(input, this.#reader))
  }

  /**
   * Returns the store-level prefixes, one per partition, of a table's keys that begin with the user's input. If the
   * table has columns, a text selects the rows whose first key column has this value or, for a text column, begins with
   * it. An empty input selects all keys.
   * @throws SandboxError INVALID_ARGUMENT if the column cannot have the value, with its index in `details.column`
   */
  prefixes(tableId: number, prefix: TextOrHex): Promise<TableKeyPrefixes> {
    return keyPrefixes(tableId, prefix, this.#reader)
  }

  /**
   * Finds a few keys that begin with the typed bytes, and the vectors with that id, skipping regions that do not answer soon.
   * @param tableIds the tables to search, or undefined for all
   * @throws the error of a skipped region if no key is found
   */
  async find(tableIds: readonly number[] | undefined, prefix: TextOrHex): Promise<readonly KeyView[]> {
    const { tables, vectorTables } = await this.#reader.catalogue()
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
    return findKeys(this.#reader, searchedTables, prefixesOf, vectors)
  }

  /** Reads one page of pairs. */
  async page(request: PairPageRequest) {
    const client = this.#getClient()
    const catalogue = await this.#reader.catalogue()
    return readPairs(client, catalogue, request)
  }

  /** Reads the whole value of a key, even a large one. */
  async value(input: KeyInput): Promise<ValueView> {
    const cluster = this.#cluster()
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
   * Encodes a row as a pair, to be written with {@link compareAndSet}.
   * @param cells the values or their texts, by column; undefined keeps the bytes of the replaced row
   * @throws SandboxError INVALID_ARGUMENT for a wrong value (its column is in `details.column`), a table without
   * columns or a table of the SQL layer; CLIENT_NOT_FOUND for an unknown table
   */
  async encodeRow(tableId: number, cells: ReadonlyArray<Cell | undefined>, replacedPair?: KeyValue) {
    const table = await findTableById(this.#reader, tableId)
    assertTableWritable(table)
    const { definition } = table
    const schemaVersion = definition.version
    if (replacedPair !== undefined) {
      const row = { key: replacedPair.key.subarray(PARTITION_PREFIX_LENGTH), value: replacedPair.value }
      return {
        key: await this.#toKeyView(replacedPair.key),
        value: changeRow(requireRowFormat(table), row, cells, schemaVersion),
      }
    }
    const allCells = cells.map((cell) => cell ?? null)
    const codecVersion = codecForNewRows(definition)
    const { value } = encodeRow(requireRowFormat(table), allCells, { codecVersion, schemaVersion })
    const keys = equivalentRowKeys(requireRowFormat(table), allCells, codecVersion)
    return { key: await this.#toKeyView(await findKeyToChange(pinCluster(this.#reader), { table, keys })), value }
  }

  /** Exports the next part of a table's rows. `from` is the previous part's `next`, or undefined for the first part. */
  async exportRows(
    tableId: number,
    format: RowFileFormat,
    from: ExportPosition | undefined,
    extras?: readonly ExtraColumn[],
    { skipsComparison = false, isExact, signal }: ExportOptions = {},
  ): Promise<RowFilePart> {
    const table = await findTableById(this.#reader, tableId)
    const options = { skipsComparison, isExact, signal }
    return exportRows(this.#getClient(), await this.#reader.catalogue(), table, format, from, extras, options)
  }

  /**
   * Writes a batch of `inBatches` from a file to a table, and returns the rows that were not written.
   * @throws SandboxError INVALID_ARGUMENT for a table of the SQL layer
   */
  async importRows(
    tableId: number,
    rows: ReadonlyArray<{
      readonly line: number
      readonly cells: readonly Cell[]
      readonly isShort?: boolean | undefined
    }>,
    { importId, ...options }: ImportOptions & { readonly importId?: string },
  ) {
    const cluster = this.#cluster()
    const table = await findTableById(cluster, tableId)
    assertTableWritable(table)
    const recovery = importId === undefined || options.isDry ? new ImportRecovery() : this.#recoveryOf(importId)
    const rejectedRows = await importRows(writerOf(cluster), table, rows, { ...options, recovery })
    return rejectedRows.map(({ line, error }) => ({ line, error: error.serialize() }))
  }

  #recoveryOf(importId: string): ImportRecovery {
    const recovery = this.#importRecoveries.get(importId) ?? new ImportRecovery()
    this.#importRecoveries.delete(importId)
    this.#importRecoveries.set(importId, recovery)
    for (const old of [...this.#importRecoveries.keys()].slice(0, -MAX_IMPORTS)) this.#importRecoveries.delete(old)
    return recovery
  }

  /** Writes a value, which never expires if `timeToLiveMs` is undefined. */
  async put(input: KeyInput, value: Uint8Array, timeToLiveMs: number | undefined) {
    const cluster = this.#cluster()
    await putRow(cluster, await possibleKeysOf(input, cluster), value, { ttlMs: timeToLiveMs })
  }

  /** Returns the key's expiry as wall time in ms, null if it has none, or undefined if the cluster does not report it. */
  async expiry(input: KeyInput): Promise<number | null | undefined> {
    const client = this.#getClient()
    return readKeyExpiry(client, await resolveKeyInput(input, this.#reader))
  }

  /**
   * Deletes a key, and returns the timestamp that {@link restore} needs. DingoDB lists raw versions only by region,
   * so the result then also has a `copy` of the value, which the caller writes back to undo the deletion.
   */
  async delete(input: KeyInput) {
    const cluster = this.#cluster()
    const keepsCopy = !this.#reader.capabilities.ownNodes
    const { timestamp, copy } = await deleteRow(cluster, await possibleKeysOf(input, cluster), { keepsCopy })
    return { timestamp, ...(copy && { copy }) }
  }

  /** Undoes a deletion. @throws as {@link restoreRow} */
  async restore(input: KeyInput, deletionTs: bigint): Promise<RestoreView> {
    const cluster = this.#cluster()
    return { result: await restoreRow(cluster, await possibleKeysOf(input, cluster), deletionTs) }
  }

  /** Writes the value if the current one equals `expected`. Undefined means an absent key in both. */
  async compareAndSet(
    input: KeyInput,
    expected: Uint8Array | undefined,
    value: Uint8Array | undefined,
    expiry: ExpiryOptions = {},
  ) {
    const cluster = this.#cluster()
    return { isSet: await replaceRow(cluster, await possibleKeysOf(input, cluster), { expected, value }, expiry) }
  }

  async #toKeyView(key: Uint8Array): Promise<KeyView> {
    return keyViewOf(key, await this.#reader.catalogue())
  }

  #cluster(): OperatedCluster {
    return pinCluster(this.#reader, this.#getClient())
  }
}

/** Returns the store-level prefixes for a key prefix that the user entered. See {@link ClusterKeyspaceViews.prefixes}. */
async function keyPrefixes(tableId: number, typed: TextOrHex, reader: ClusterReader): Promise<TableKeyPrefixes> {
  const table = await findTableById(reader, tableId)
  if (table.vectors !== undefined && typeof typed === 'string' && typed !== '')
    return { tableName: table.name, prefixes: [keyOfVector(table.vectors, parseVectorId(typed))] }
  const keyEncoder = reader.client.tables.keys(table)
  const userPrefixes = userKeyPrefixes(table, typed)
  return { tableName: keyEncoder.tableName, prefixes: userPrefixes.flatMap((start) => keyEncoder.encodePrefix(start)) }
}

/**
 * Returns the possible encodings of a typed key prefix, without namespace and partition id.
 * @throws the same errors as {@link keyPrefixes}
 */
const userKeyPrefixes = (table: CatalogueTable, prefix: TextOrHex): readonly Uint8Array[] =>
  typeof prefix === 'string' ? typedKeyPrefixes(table, prefix) : [parseTextOrHex(prefix)]
