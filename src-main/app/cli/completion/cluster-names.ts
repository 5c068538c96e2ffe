import { compareBytes, endOfPrefix } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { decodeText } from '#base/strings/visible-text'
import { addressOf } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import type { KeyRange } from '#database/model/key-range'
import { nodeNameOf, shortNodeName } from '#database/model/node-number'
import { cellText } from '#database/model/rows/cells'
import { roleOfReplicas, roleOfStore, storeRoleNouns } from '#database/model/store'
import { typedKeyPrefixes } from '#tools/inspection/keys/typed-key'
import { lacksKeys, readRegionMap } from '#tools/inspection/regions/region-map'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { findTable, fullName, shortName } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { resolveKeyCodec } from '../rows/byte-arguments'
import { readByRegion } from '../rows/pairs-by-region'
import { decodeNamedCells } from '../tables/table-rows'
import type { CompletionCandidate, NameQuery } from './complete-words'

const MAX_SUGGESTED_KEYS = 100
/** The maximum number of keys with other prefixes that {@link sampleKeys} adds. */
const MAX_EXTRA_KEYS = 8

/**
 * Reads the names that `completeWords` asks for from a cluster. It has no timeout of its own.
 * @throws the errors of the client
 */
export async function clusterNames(
  reader: OperatedCluster,
  query: NameQuery,
  signal: AbortSignal,
): Promise<readonly CompletionCandidate[]> {
  switch (query.kind) {
    case 'table':
      return tableNames(reader, query)
    case 'schema':
      return (await reader.catalogue()).schemas.map(({ name }) => ({ word: name, description: 'schema' }))
    case 'region':
      return (await readRegionMap(reader.client, { signal }))
        .filter(({ entry }) => !lacksKeys(entry) && !entry.state.startsWith('REGION_DELET'))
        .map(({ entry }) => ({ word: String(entry.id), description: entry.name }))
    case 'store':
      return storeNames(reader, query, signal)
    case 'key':
      return keyNames(reader, query, signal)
    case 'connection':
      return []
  }
}

async function tableNames(
  reader: OperatedCluster,
  { typed, options }: NameQuery,
): Promise<readonly CompletionCandidate[]> {
  const { tables, vectorTables } = await reader.catalogue()
  const schema = options.schema
  const toCandidates = (description: string) => (table: Pick<CatalogueTable, 'schema' | 'name'>) => {
    if (schema !== undefined) return table.schema === schema ? [{ word: table.name, description }] : []
    return [{ word: typed.includes('.') ? fullName(table) : shortName(table), description }]
  }
  return [
    ...tables.flatMap((table) => toCandidates(table.isDocumentIndex === true ? 'document index' : 'table')(table)),
    ...vectorTables.flatMap(toCandidates('vector table')),
  ]
}

/** Suggests stores. If the line names a region, it suggests only the nodes whose role can host that region. */
async function storeNames(
  reader: OperatedCluster,
  { typed, region = '' }: NameQuery,
  signal: AbortSignal,
): Promise<readonly CompletionCandidate[]> {
  const { inspection, regions } = reader.client
  const [stores, versionTag] = await Promise.all([inspection.stores({ signal }), inspection.versionTag({ signal })])
  const hasRoles = stores.some((store) => roleOfStore(store) !== 'store')
  const namedRegion = hasRoles && /^\d+$/.test(region) ? await regions.get(Number(region), { signal }) : undefined
  const requiredRole = namedRegion && roleOfReplicas(namedRegion.entry, stores)
  return stores.flatMap((store) => {
    const role = roleOfStore(store)
    if (requiredRole !== undefined && role !== requiredRole) return []
    const names = isSandboxVersion(versionTag) ? [shortNodeName(store.id), nodeNameOf(store.id)] : []
    const address = addressOf(store.serverLocation) ?? ''
    return {
      word: names.find((name) => name.startsWith(typed)) ?? String(store.id),
      description: hasRoles ? `${storeRoleNouns[role]}, ${address}` : address,
    }
  })
}

/** Suggests keys. For a table with columns, it suggests the values of the first key column. */
async function keyNames(
  reader: OperatedCluster,
  { typed, options }: NameQuery,
  signal: AbortSignal,
): Promise<readonly CompletionCandidate[]> {
  const isHex = options.has('hex')
  const { keys, table, decode } = await resolveKeyCodec(reader, options, findTable)
  const tableWithColumns = isHex || table?.rows === undefined ? undefined : table
  const ranges = keyPrefixes(typed, isHex, tableWithColumns).flatMap((start): readonly KeyRange[] => {
    const end = endOfPrefix(start)
    if (keys !== undefined) return keys.ranges(start, end)
    return end === undefined ? [] : [{ start, end }]
  })
  const textOf = (key: Uint8Array): string | undefined => {
    if (tableWithColumns === undefined) return isHex ? bytesToHex(decode(key)) : decodeText(decode(key))
    const cell = decodeNamedCells(tableWithColumns, key, undefined)?.[0]?.[1]
    return cell === undefined ? undefined : cellText(cell)
  }
  const found = await Promise.all(ranges.slice(0, MAX_SUGGESTED_KEYS).map((range) => sampleKeys(reader, range, signal)))
  return found.flat().map((key) => ({ word: textOf(key) ?? '', description: '' }))
}

/** Returns the key prefixes to read, without the table prefix. */
function keyPrefixes(typed: string, isHex: boolean, table: CatalogueTable | undefined): readonly Uint8Array[] {
  if (table?.rows === undefined) return [Buffer.from(typed, isHex ? 'hex' : 'utf8')]
  const { rows } = table
  // A typed prefix helps only for text: the number 12 is not stored beside 1.
  const isText = rows.types[rows.keyColumns[0] ?? 0]?.kind === 'text'
  return typedKeyPrefixes(table, isText ? typed : '')
}

/**
 * Returns the first keys of a range and, if it has more, some with other prefixes. Tab inserts the candidates' common
 * prefix, which must not be `user0` if there is a `user1`.
 */
async function sampleKeys(
  reader: OperatedCluster,
  range: KeyRange,
  signal: AbortSignal,
): Promise<readonly Uint8Array[]> {
  const catalogue = await reader.catalogue()
  const keys: Uint8Array[] = []
  const readKeys = (start: Uint8Array, limit: number) => {
    const readOptions = { limit, keysOnly: true, signal, onRegion: () => undefined }
    return readByRegion(reader.client, catalogue, [{ start, end: range.end }], readOptions, (page) => {
      for (const { key } of page) keys.push(key)
      return Promise.resolve()
    })
  }
  await readKeys(range.start, MAX_SUGGESTED_KEYS)
  for (let count = MAX_SUGGESTED_KEYS; keys.length === count && count < MAX_SUGGESTED_KEYS + MAX_EXTRA_KEYS; count++) {
    const firstKey = keys[0] ?? range.start
    const lastKey = keys.at(-1) ?? range.start
    const commonPrefixLength = lastKey.findIndex((byte, index) => byte !== firstKey[index])
    const start = endOfPrefix(lastKey.subarray(0, Math.max(0, commonPrefixLength)))
    if (start === undefined || compareBytes(start, range.end) >= 0) break
    await readKeys(start, 1)
  }
  return keys
}
