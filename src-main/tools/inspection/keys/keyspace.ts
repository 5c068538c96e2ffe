import { keyAfter, type KeyValue, noBytes } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeExactly } from '#base/strings/well-formed-text'
import type { ClusterClient } from '#database/client/cluster-client'
import { codecForNewRows, PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import { keyOfVector } from '#database/client/vectors/vector-table'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { Cell, RowValue } from '#database/model/rows/cells'
import { changeRow } from '#database/model/rows/change-row'
import { encodeRow } from '#database/model/rows/encode-row'
import { equivalentRowKeys, cellsOfKey } from '#database/model/rows/possible-keys'
import type { CodecVersion, RowFormat } from '#database/model/rows/row-columns'
import { text } from '#locales/tools/text'
import type { ClusterReader } from '../cluster-reader'
import type { ReadCheckOptions } from '../comparison/check-read'
import type { ExtraColumn } from '../row-files/common/extra-columns'
import type { RowFileFormat } from '../row-files/common/file-table'
import { parseVectorId } from '../row-files/common/parse-vectors'
import { exportRows, type ExportPosition, type RowFilePart } from '../row-files/export-rows'
import { ImportRecovery } from '../row-files/import-recovery'
import { importRows, type ImportOptions } from '../row-files/import-rows'
import { assertTableWritable, type CatalogueTable } from '../tables/catalogue'
import { checkMayChange } from './changeable-key'
import { findKeys } from './find-keys'
import { buildKeyLine, type KeyLine, type KeyLineOptions } from './key-line'
import { keyViewOf, type KeyView } from './key-view'
import { readPairs, type PairPageRequest } from './pair-page'
import { rowTable, rowView, type RowTable, type RowView } from './row-view'
import { firstExistingKey, readValue } from './scan-pairs'
import { typedKeyPrefixes, typedKeys } from './typed-key'
import { deletePair, readKeyExpiry, replacePair, restoreRow, writePair } from './write-pair'

const MAX_IMPORTS = 16

/** Bytes as a user enters them: text or hex. Text is encoded as UTF-8, even if it begins with `0x`. */
export type TextOrHex = string | { readonly hex: string }

/**
 * A key as a user enters it.
 * - `table`: a key without the table's prefix. A text names a row by its key columns, and a vector by its id.
 * - `raw`: a whole key of the store.
 * - `row`: the values of a table's key columns, or their texts, in key order.
 */
export type KeyInput =
  | { readonly kind: 'table'; readonly tableId: number; readonly text: TextOrHex }
  | { readonly kind: 'raw'; readonly hex: string }
  | { readonly kind: 'row'; readonly tableId: number; readonly values: readonly RowValue[] }

/** A key with its whole value. */
export interface ValueView {
  readonly key: KeyView
  /** The value, or undefined if the key does not exist. */
  readonly value: Uint8Array | undefined
  /** The region that contains the key, if any does. */
  readonly regionId: number | undefined
  /** The decoded row, or undefined if there is no value or the pair has no columns. */
  readonly row: RowView | undefined
  readonly table: RowTable | undefined
}

/** The outcome of undoing a deletion. */
export interface RestoreView {
  /** The outcome. Nothing is restored if the key was `rewritten` since, or the old value has `expired`. */
  readonly result: 'restored' | 'rewritten' | 'expired'
}

/** The prefixes that select keys of a table in the store. */
export interface TableKeyPrefixes {
  readonly tableName: string
  /** The prefixes, each of which begins with the namespace and a partition id. */
  readonly prefixes: Uint8Array[]
}

/** Reads and writes keys for the screens. Every method throws the errors of the client, and CLUSTER_NOT_RUNNING. */
export class ClusterKeyspaceViews {
  readonly #reader: ClusterReader
  readonly #getClient: () => ClusterClient
  /** The recovery state of recent imports. It is an LRU cache, because a closed window never ends its import. */
  readonly #importRecoveries = new Map<string, ImportRecovery>()

  /** Creates the views, which read and write keys with `client`. Unlike the reader's, its deadlines may be paused. */
  constructor(reader: ClusterReader, client: () => ClusterClient = reader.client) {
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
   * Finds a few keys that begin with the typed bytes, skipping regions that do not answer soon.
   * @param tableIds the tables to search, or undefined for all
   * @throws the error of a skipped region if no key is found
   */
  async find(tableIds: readonly number[] | undefined, prefix: TextOrHex): Promise<readonly KeyView[]> {
    const { tables } = await this.#reader.catalogue()
    const searchedTables = tables.filter(({ tableId }) => tableIds?.includes(tableId) ?? true)
    return findKeys(this.#reader, searchedTables, (table) => {
      try {
        return userKeyPrefixes(table, prefix)
      } catch (thrown) {
        // The text may not fit the type of this table's key column.
        if (typeof prefix === 'string') return []
        throw thrown
      }
    })
  }

  /** Reads one page of pairs. */
  async page(request: PairPageRequest) {
    const client = this.#getClient()
    const catalogue = await this.#reader.catalogue()
    return readPairs(client, catalogue, request)
  }

  /** Reads the whole value of a key, even a large one. */
  async value(input: KeyInput): Promise<ValueView> {
    const client = this.#getClient()
    const key = await resolveKeyInput(input, this.#reader)
    const catalogue = await this.#reader.catalogue()
    const [value, [region]] = await Promise.all([
      readValue(client, catalogue, key),
      client.regions.scan({ start: key, end: keyAfter(key) }),
    ])
    const view = keyViewOf(key, catalogue)
    const table = view.tableId === undefined ? undefined : catalogue.table(view.tableId)
    return {
      key: view,
      value,
      regionId: region?.id,
      row: value && rowView(table, key, value),
      table: table && rowTable(table),
    }
  }

  /**
   * Encodes a row as a pair, to be written with {@link compareAndSet}.
   * @param cells the values or their texts, by column; undefined keeps the bytes of the replaced row
   * @throws SandboxError INVALID_ARGUMENT for a wrong value (its column is in `details.column`), a table without
   * columns or a table of the SQL layer; CLIENT_NOT_FOUND for an unknown table
   */
  async encodeRow(tableId: number, cells: ReadonlyArray<Cell | undefined>, replacedPair?: KeyValue) {
    const table = await tableOf(tableId, this.#reader)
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
    return { key: await this.#toKeyView(await keyOfRow(table, allCells, codecVersion, this.#reader)), value }
  }

  /** Exports the next part of a table's rows. `from` is the previous part's `next`, or undefined for the first part. */
  async exportRows(
    tableId: number,
    format: RowFileFormat,
    from: ExportPosition | undefined,
    extras?: readonly ExtraColumn[],
    { skipsComparison = false, signal }: ReadCheckOptions = {},
  ): Promise<RowFilePart> {
    const table = await tableOf(tableId, this.#reader)
    const checkOptions = { skipsComparison: skipsComparison || this.#reader.isSaved, signal }
    return exportRows(this.#getClient(), await this.#reader.catalogue(), table, format, from, extras, checkOptions)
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
    // The session can show another cluster with the same ids by the time that the table is found.
    const client = this.#getClient()
    const table = await tableOf(tableId, this.#reader)
    assertTableWritable(table)
    const recovery = importId === undefined || options.isDry ? new ImportRecovery() : this.#recoveryOf(importId)
    const rejectedRows = await importRows(client, table, rows, { ...options, recovery })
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
    const { client, key } = await this.#prepareWrite(input)
    await writePair(client, key, value, { ttlMs: timeToLiveMs })
  }

  /** Returns the key's expiry as wall time in ms, null if it has none, or undefined if the cluster does not report it. */
  async expiry(input: KeyInput): Promise<number | null | undefined> {
    const client = this.#getClient()
    return readKeyExpiry(client, await resolveKeyInput(input, this.#reader))
  }

  /**
   * Deletes a key, and returns the timestamp that {@link restore} needs. DingoDB cannot list the versions of a raw key,
   * so the result then also has a `copy` of the value, which the caller writes back to undo the deletion.
   */
  async delete(input: KeyInput) {
    const { client, key } = await this.#prepareWrite(input)
    const needsCopy = !this.#reader.hasOwnNodes && !isTransactionalKey(key) && !client.isReadOnly
    const copy = needsCopy ? await client.kv.get(key) : undefined
    const { timestamp } = await deletePair(client, key)
    return { timestamp, ...(copy && { copy }) }
  }

  /**
   * Undoes a deletion unless the key was written since (`rewritten`) or the old value has expired. The value keeps its
   * time of expiry. It is read from the old version in the store, so deleting a large value needs no copy.
   *
   * @throws also CLIENT_NOT_FOUND if the store has removed the old version
   */
  async restore(input: KeyInput, deletionTs: bigint): Promise<RestoreView> {
    const { client, key } = await this.#prepareWrite(input)
    return { result: await this.#restoreValue(client, key, deletionTs) }
  }

  async #restoreValue(client: ClusterClient, key: Uint8Array, deletionTs: bigint): Promise<RestoreView['result']> {
    const valueRemovedError = async () => {
      const { text: keyText } = await this.#toKeyView(key)
      return new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.valueRemoved', { key: keyText }))
    }
    if (isTransactionalKey(key)) {
      const result = await restoreRow(client, key, deletionTs)
      if (result === undefined) throw await valueRemovedError()
      return result
    }
    const versions = await client.kv.versions(key, 2)
    if (versions.some(({ timestamp }) => timestamp > deletionTs)) return 'rewritten'
    const oldVersion = versions.find(({ timestamp }) => timestamp < deletionTs)
    if (oldVersion?.value === undefined) throw await valueRemovedError()
    const { expiresAtMs } = oldVersion
    if (expiresAtMs !== undefined && expiresAtMs <= this.#reader.clock.wallTimeMs()) return 'expired'
    return (await client.kv.putIfAbsent(key, oldVersion.value, { expiresAtMs })) ? 'restored' : 'rewritten'
  }

  /** Writes the value if the current one equals `expected`. Pass undefined to expect that the key is absent. */
  async compareAndSet(
    input: KeyInput,
    expected: Uint8Array | undefined,
    value: Uint8Array,
    expiry: ExpiryOptions = {},
  ) {
    const { timeToLiveMs, expiresAtMs } = expiry
    const { client, key } = await this.#prepareWrite(input)
    const keepsExpiry = timeToLiveMs === undefined && expected !== undefined
    const newExpiresAtMs = expiresAtMs ?? (keepsExpiry ? await readKeyExpiry(client, key) : undefined)
    const options = { ttlMs: timeToLiveMs ?? undefined, expiresAtMs: newExpiresAtMs ?? undefined }
    return { isSet: await replacePair(client, key, expected, value, options) }
  }

  async #toKeyView(key: Uint8Array): Promise<KeyView> {
    return keyViewOf(key, await this.#reader.catalogue())
  }

  async #prepareWrite(input: KeyInput) {
    const client = this.#getClient()
    const key = await resolveKeyInput(input, this.#reader)
    // A read-only client needs no check, because it refuses every change itself.
    if (this.#reader.isRemote && !client.isReadOnly) await checkMayChange(this.#reader, key)
    return { client, key }
  }
}

/** The expiry of a written value. If neither field is set, the expiry of the replaced value is kept. */
export interface ExpiryOptions {
  /** How long the value lives from the moment of the write. With null, it never expires. */
  readonly timeToLiveMs?: number | null | undefined
  /** An alternative to the time to live: the wall time at which the key expires. */
  readonly expiresAtMs?: number | undefined
}

/** Returns the store-level prefixes for a key prefix that the user entered. See {@link ClusterKeyspaceViews.prefixes}. */
async function keyPrefixes(tableId: number, typed: TextOrHex, reader: ClusterReader): Promise<TableKeyPrefixes> {
  const table = await tableOf(tableId, reader)
  if (table.vectors !== undefined && typeof typed === 'string' && typed !== '')
    return { tableName: table.name, prefixes: [keyOfVector(table.vectors, parseVectorId(typed))] }
  const keyEncoder = reader.client().tables.keys(table)
  const userPrefixes = userKeyPrefixes(table, typed)
  return { tableName: keyEncoder.tableName, prefixes: userPrefixes.flatMap((start) => keyEncoder.encodePrefix(start)) }
}

/**
 * Returns the possible encodings of a typed key prefix, without namespace and partition id.
 * @throws the same errors as {@link keyPrefixes}
 */
const userKeyPrefixes = (table: CatalogueTable, prefix: TextOrHex): readonly Uint8Array[] =>
  typeof prefix === 'string' ? typedKeyPrefixes(table, prefix) : [parseTextOrHex(prefix)]

/**
 * Converts a key that the user entered to the full key in the store.
 * @throws SandboxError INVALID_ARGUMENT with the input field in `details.field`; CLIENT_NOT_FOUND
 */
export async function resolveKeyInput(input: KeyInput, reader: ClusterReader): Promise<Uint8Array> {
  const keys = await possibleStoreKeys(input, reader)
  return keys.length > 1 ? firstExistingKey(reader.client(), await reader.catalogue(), keys) : (keys[0] as Uint8Array)
}

/** Returns the keys in the store that an input can mean, the likeliest first. It throws as {@link resolveKeyInput} does. */
export async function possibleStoreKeys(input: KeyInput, reader: ClusterReader): Promise<readonly Uint8Array[]> {
  if (input.kind !== 'raw') {
    const bytes = input.kind === 'table' ? parseTextOrHex(input.text) : noBytes
    const table = await tableOf(input.tableId, reader)
    const inStore = (key: Uint8Array) => reader.client().tables.keys(table).encode(key)
    if (input.kind === 'row') {
      const rows = requireRowFormat(table)
      return equivalentRowKeys(rows, cellsOfKey(rows, input.values), codecForNewRows(table.definition)).map(inStore)
    }
    if (table.vectors !== undefined) return [keyOfVector(table.vectors, parseVectorId(new TextDecoder().decode(bytes)))]
    return (typeof input.text === 'string' ? typedKeys(table, input.text) : [bytes]).map(inStore)
  }
  const key = parseTextOrHex(input)
  if (key.length > 0) return [key]
  throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.emptyKey'), {
    advice: text('advice.enterHex'),
    details: { field: 'hex' },
  })
}

/** Returns the key of the row with these values in its key columns, or the key for a new row. */
async function keyOfRow(
  table: CatalogueTable,
  cells: readonly Cell[],
  codecVersion: CodecVersion,
  reader: ClusterReader,
): Promise<Uint8Array> {
  const client = reader.client()
  const keys = client.tables.keys(table)
  const candidateKeys = equivalentRowKeys(requireRowFormat(table), cells, codecVersion).map((key) => keys.encode(key))
  return firstExistingKey(client, await reader.catalogue(), candidateKeys)
}

const tableOf = async (tableId: number, reader: ClusterReader): Promise<CatalogueTable> =>
  (await reader.catalogue()).table(tableId) ?? reader.freshTable(tableId)

/** Returns a table's row format. @throws SandboxError INVALID_ARGUMENT if the table has no columns */
function requireRowFormat({ rows, name }: CatalogueTable): RowFormat {
  if (rows !== undefined) return rows
  throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.noColumns', { table: name }))
}

const MAX_QUOTE_LENGTH = 64

/** Converts text or hex that the user entered to bytes. @throws SandboxError INVALID_ARGUMENT */
export function parseTextOrHex(input: TextOrHex): Uint8Array {
  if (typeof input === 'string') return encodeExactly(input)
  const bytes = hexToBytes(input.hex)
  if (bytes !== undefined) return bytes
  const excerpt = input.hex.length <= MAX_QUOTE_LENGTH ? input.hex : `${input.hex.slice(0, MAX_QUOTE_LENGTH)}…`
  throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.notHex', { words: excerpt }), {
    advice: text('advice.enterHex'),
    details: { field: 'hex' },
  })
}
