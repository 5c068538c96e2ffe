import { noBytes } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeExactly } from '#base/strings/well-formed-text'
import { codecForNewRows } from '#database/client/table-description'
import { keyOfVector } from '#database/client/vectors/vector-table'
import type { RowValue } from '#database/model/rows/cells'
import { equivalentRowKeys, cellsOfKey } from '#database/model/rows/possible-keys'
import type { RowFormat } from '#database/model/rows/row-columns'
import { text } from '#locales/tools/text'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import type { ClusterReader } from '../cluster-reader'
import { type CatalogueTable, findTableById } from '../tables/catalogue'
import type { KeyView } from './key-view'
import type { RowView } from './row-view'
import { firstExistingKey } from './scan-pairs'
import { type PossibleKeys, storeKeysOf, typedKeys } from './typed-key'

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
}

/** The prefixes that select keys of a table in the store. */
export interface TableKeyPrefixes {
  readonly tableName: string
  /** The prefixes, each of which begins with the namespace and a partition id. */
  readonly prefixes: Uint8Array[]
}

/** The expiry of a written value. If neither field is set, the expiry of the replaced value is kept. */
export interface ExpiryOptions {
  /** How long the value lives from the moment of the write. With null, it never expires. */
  readonly timeToLiveMs?: number | null | undefined
  /** An alternative to the time to live: the wall time at which the key expires. */
  readonly expiresAtMs?: number | undefined
}

type KeyReader = Pick<ClusterReader, 'client' | 'catalogue'>

/**
 * Converts a key that the user entered to the full key in the store.
 * @throws as {@link possibleKeysOf}
 */
export async function resolveKeyInput(input: KeyInput, reader: KeyReader): Promise<Uint8Array> {
  const keys = storeKeysOf(reader.client, await possibleKeysOf(input, reader))
  return keys.length > 1 ? firstExistingKey(reader.client, await reader.catalogue(), keys) : (keys[0] as Uint8Array)
}

/**
 * Returns the keys that an input can mean.
 * @throws SandboxError INVALID_ARGUMENT with the input field in `details.field`; CLIENT_NOT_FOUND
 */
export async function possibleKeysOf(input: KeyInput, reader: KeyReader): Promise<PossibleKeys> {
  if (input.kind !== 'raw') {
    const bytes = input.kind === 'table' ? parseTextOrHex(input.text) : noBytes
    const table = await findTableById(reader, input.tableId)
    if (input.kind === 'row') {
      const rows = requireRowFormat(table)
      return { table, keys: equivalentRowKeys(rows, cellsOfKey(rows, input.values), codecForNewRows(table.definition)) }
    }
    if (table.vectors !== undefined)
      return { keys: [keyOfVector(table.vectors, parseVectorId(new TextDecoder().decode(bytes)))] }
    return { table, keys: typeof input.text === 'string' ? typedKeys(table, input.text) : [bytes] }
  }
  const key = parseTextOrHex(input)
  if (key.length > 0) return { keys: [key] }
  throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.emptyKey'), {
    advice: text('advice.enterHex'),
    details: { field: 'hex' },
  })
}

/** Returns a table's row format. @throws SandboxError INVALID_ARGUMENT if the table has no columns */
export function requireRowFormat({ rows, name }: CatalogueTable): RowFormat {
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
