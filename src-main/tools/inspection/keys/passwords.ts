import { areSameBytes, noBytes, type KeyValue } from '#base/bytes/bytes'
import { JSON_STRING } from '#base/strings/json-string'
import { isTransactionalKey, partitionIdOf, USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { decodeRow } from '#database/model/rows/decode-row'
import { DDL_PARTITION } from '../tables/sql-catalogue-keys'
import type { TableNames } from './key-view'

type NamedTable = NonNullable<ReturnType<TableNames['tableOfPartition']>>

const HASH_COLUMN = 'AUTHENTICATION_STRING'
const STAR = '*'.charCodeAt(0)
/** Matches the string value of a JSON field. */
const JSON_STRING_FIELD = new RegExp(String.raw`":\s*(${JSON_STRING})`, 'g')
/** Matches 16 or more characters of Base64. Here and below, `{16,}` would overflow the stack on long texts. */
const BASE64 = /^[\w+/]{16}[\w+/]*=*$/
/** Matches statements such as CREATE USER ... IDENTIFIED BY and SET PASSWORD, and JSON with a password. */
const PASSWORD_PATTERN = /\bidentified\b|\bset\s+password\b|\bpassword\b[\s"'`]*[:=(]|authentication_string/i

/** Returns the kind of secret that the SQL layer keeps at a key, if any: accounts or DDL statements. */
function secretKindOf(key: Uint8Array, table: NamedTable | undefined): 'accounts' | 'statements' | undefined {
  if (table === undefined) {
    return isTransactionalKey(key) && partitionIdOf(key) === DDL_PARTITION ? 'statements' : undefined
  }
  const { name, schema = '', source } = table
  // Every tenant has its own MYSQL schema. Without the SQL layer's catalogue, schema names are unknown.
  if (source !== 'regions' && !/^(?:.*\/)?MYSQL$/i.test(schema)) return undefined
  if (name.toUpperCase() === 'USER') return 'accounts'
  return /^DINGO_DDL_/i.test(name) ? 'statements' : undefined
}

/** Returns whether a key's value may contain passwords. `table` is the key's table, if it is known. */
export const mayHavePasswords = (key: Uint8Array, table: NamedTable | undefined): boolean =>
  secretKindOf(key, table) !== undefined

/**
 * Masks passwords with asterisks: the hash in an account row of the SQL layer, and whole statements in DDL jobs. An
 * account row whose hash cannot be located gets an empty value.
 */
export function redactPasswords(pair: KeyValue, tables: TableNames): KeyValue {
  const { key, value } = pair
  const table = tables.tableOfPartition(partitionIdOf(key) ?? 0)
  switch (secretKindOf(key, table)) {
    case 'accounts':
      return { key, value: redactHash(key, value, table) }
    case 'statements':
      return { key, value: redactStatements(value) }
    default:
      return pair
  }
}

/** Applies {@link redactPasswords} to pairs in key order. It looks up their table only once if they are of one partition. */
export function redactPage<Pair extends KeyValue>(pairs: readonly Pair[], tables: TableNames): readonly Pair[] {
  const first = pairs[0]?.key ?? noBytes
  const last = pairs.at(-1)?.key ?? noBytes
  const isOnePartition = areSameBytes(first.subarray(0, USER_KEY_OFFSET), last.subarray(0, USER_KEY_OFFSET))
  if (isOnePartition && !mayHavePasswords(first, tables.tableOfPartition(partitionIdOf(first) ?? 0))) return pairs
  return pairs.map((pair) => ({ ...pair, value: redactPasswords(pair, tables).value }))
}

function redactHash(key: Uint8Array, value: Uint8Array, table: NamedTable | undefined): Uint8Array {
  const { rows } = table ?? {}
  const hashColumnIndex = rows?.columns.findIndex(({ name }) => name.toUpperCase() === HASH_COLUMN) ?? -1
  const hash = rows && decodeRow(rows, key.subarray(USER_KEY_OFFSET), value)?.cells[hashColumnIndex]
  if (hash === null || hash === '') return value
  const hashBytes = typeof hash === 'string' ? new TextEncoder().encode(hash) : noBytes
  const start = Buffer.from(value.buffer, value.byteOffset, value.length).lastIndexOf(hashBytes)
  if (hashBytes.length === 0 || start < 0) return noBytes
  return value.slice().fill(STAR, start, start + hashBytes.length)
}

/** Masks the JSON strings that mention a password. Keeps the length, so that the row can still be decoded. */
function redactStatements(value: Uint8Array): Uint8Array {
  let hidden = value
  // Latin-1 has one character per byte, so string offsets are byte offsets.
  for (const match of Buffer.from(value).toString('latin1').matchAll(JSON_STRING_FIELD)) {
    const [matchedText, quotedText = ''] = match
    const text = quotedText.slice(1, -1)
    if (!PASSWORD_PATTERN.test(decodeJsonString(text))) continue
    if (hidden === value) hidden = value.slice()
    const end = match.index + matchedText.length - 1
    hidden.fill(STAR, end - text.length, end)
  }
  // If a password is still mentioned, the JSON is truncated or has an unexpected form: mask everything.
  return mentionsPassword(Buffer.from(hidden).toString('latin1')) ? new Uint8Array(value.length).fill(STAR) : hidden
}

/** Also decodes escapes and Base64, and does not rely on the form of the text. */
function mentionsPassword(text: string): boolean {
  const unescapedText = text
    .replace(/\\u([\da-f]{4})/gi, (_escape, code: string) => String.fromCharCode(parseInt(code, 16)))
    .replace(/\\[nrt]?/g, ' ')
  const base64Texts = (unescapedText.match(/[\w+/]{16}[\w+/]*/g) ?? []).map((part) =>
    Buffer.from(part, 'base64').toString('latin1'),
  )
  return [unescapedText, ...base64Texts].some((candidate) => PASSWORD_PATTERN.test(candidate))
}

/** Decodes the escapes of a JSON string, or its Base64: arguments of jobs are JSON in Base64. */
function decodeJsonString(json: string): string {
  if (BASE64.test(json)) return Buffer.from(json, 'base64').toString('latin1')
  try {
    return String(JSON.parse(`"${json}"`))
  } catch {
    return json
  }
}
