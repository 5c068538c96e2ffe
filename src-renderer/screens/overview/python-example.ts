import { bytesToHex } from '#base/bytes/hex'
import type { TableDetail } from '#tools/inspection/tables/table-view-types'

/** Returns a program that writes and reads a key of a table with the `RawKV` of DingoDB's Python SDK. */
export function pythonExample(addresses: string, prefixes: NonNullable<TableDetail['rawPrefixes']>): string {
  return [
    'import dingosdk as sdk',
    `status, client = sdk.Client.BuildAndInitLog(${JSON.stringify(addresses)})`,
    'status, kv = client.NewRawKV()',
    'prefixes = {',
    ...prefixes.map(({ start, prefix }) => `  ${bytesLiteral(start)}: "${bytesToHex(prefix)}",`),
    '}',
    'def key(name):',
    '  start = max(s for s in prefixes if s <= name)',
    '  return bytes.fromhex(prefixes[start]) + name',
    'print(kv.Put(key(b"hello"), b"world").ToString())',
    'print(kv.Get(key(b"hello"))[1])',
  ].join('\n')
}

function bytesLiteral(bytes: Uint8Array): string {
  const characters = Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte)
    return /[\w-]/.test(character) ? character : `\\x${bytesToHex(Uint8Array.of(byte))}`
  })
  return `b"${characters.join('')}"`
}
