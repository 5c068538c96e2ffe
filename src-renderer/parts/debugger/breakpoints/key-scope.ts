import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { textOfBytes } from '#base/strings/visible-text'
import type { KeyScope } from '#database/tracing/breakpoint'
import { bytesOfInput, inputOfBytes, NO_INPUT, toTypedBytes, type BytesInput } from '#renderer/ui/fields/typed-bytes'
import type { TableKeyPrefixes, TextOrHex } from '#tools/inspection/keys/keyspace'

/** The form values that select the keys of a breakpoint. */
export interface KeyScopeForm {
  /** The table that the keys belong to, or {@link RAW_KEYS} for raw keys. */
  tableId: number
  /** The prefix of the keys. An empty one matches all keys. */
  prefix: BytesInput
}

/** The `tableId` that applies the prefix to raw keys instead of the keys of a table. */
export const RAW_KEYS = 0

/** Returns the form values for a key scope. */
export function formOfKeys(keys: KeyScope | undefined): KeyScopeForm {
  if (keys?.table !== undefined) return { tableId: keys.table.tableId, prefix: inputOfBytes(keys.table.prefix) }
  const [prefix] = keys?.prefixes ?? []
  return { tableId: RAW_KEYS, prefix: prefix === undefined ? NO_INPUT : inputOfBytes(prefix) }
}

/** Whether the prefix is entered as hex but cannot be parsed. */
export function hasInvalidHex({ prefix }: KeyScopeForm): boolean {
  return bytesOfInput(prefix) === undefined
}

/**
 * Converts a valid form to a key scope, or to undefined if it matches all keys.
 * @param prefixesOf returns a table's encoded prefixes; its errors are passed on
 */
export async function keysOfForm(
  { tableId, prefix }: KeyScopeForm,
  prefixesOf: (tableId: number, prefixInput: TextOrHex) => Promise<TableKeyPrefixes>,
): Promise<KeyScope | undefined> {
  const bytes = bytesOfInput(prefix) ?? noBytes
  if (tableId !== RAW_KEYS) {
    // A prefilled text is sent as text, too: in a table with columns, it means other bytes than its own.
    const { tableName, prefixes } = await prefixesOf(
      tableId,
      prefix.form === 'text' ? prefix.text : toTypedBytes(prefix),
    )
    return { prefixes, table: { tableId, name: tableName, prefix: bytes } }
  }
  return bytes.length === 0 ? undefined : { prefixes: [bytes], table: undefined }
}

/** Formats a scope, such as `users/k1…` or `0x7200…`. */
export function formatKeyScope({ prefixes, table }: KeyScope): string {
  if (table !== undefined) return `${table.name}/${textOfBytes(table.prefix)}…`
  return prefixes.map((prefix) => `0x${bytesToHex(prefix)}…`).join(' ')
}
