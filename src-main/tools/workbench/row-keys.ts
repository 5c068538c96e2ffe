import { noBytes } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import { TIMESTAMP_BYTES, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { decodeMemcomparable } from '#database/model/keys/memcomparable'
import { formatStoreKey } from '#database/model/keys/store-key'

/** Matches a literal that begins like a table's key: with a namespace, and the first byte of a partition id. */
const KEY_LITERAL = /\b0x(7[2478]00[\da-f]+)/g

/** Adds a comment below each line that has the stored keys of rows, such as `# r/1002/ada @ 15`. */
export const withRowKeys = (lines: readonly string[]): readonly string[] =>
  lines.flatMap((line) => {
    const rowKeys = [...line.matchAll(KEY_LITERAL)].flatMap(([, hex = '']) => {
      const storedKey = hexToBytes(hex) ?? noBytes
      const key = decodeMemcomparable(storedKey.subarray(0, -TIMESTAMP_BYTES))
      return key === undefined ? [] : `${formatStoreKey(key)} @ ${versionTimestamp(storedKey)}`
    })
    return rowKeys.length === 0 ? line : [line, `    # ${rowKeys.join(', ')}`]
  })
