import { bytesToHex } from '#base/bytes/hex'
import { parseQualifiedKey } from '#renderer/parts/tables/qualified-key'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import type { TableNode } from '#tools/inspection/tables/table-view-types'

/**
 * Parses `people/ada`, a whole key in hex after `0x`, or a coordinator's plain key such as `META_TABLE_7`. Returns
 * undefined if the key is incomplete or its table is unknown.
 */
export function parseSearchKey(text: string, tables: readonly TableNode[], isStore: boolean): KeyInput | undefined {
  const trimmedText = text.trim()
  const [, hex] = /^0x((?:[0-9a-f]{2})+)$/i.exec(trimmedText) ?? []
  if (hex !== undefined) return { kind: 'raw', hex: hex.toLowerCase() }
  if (trimmedText === '' || trimmedText.endsWith('/')) return undefined
  return isStore
    ? parseQualifiedKey(trimmedText, tables)[0]
    : { kind: 'raw', hex: bytesToHex(new TextEncoder().encode(trimmedText)) }
}
