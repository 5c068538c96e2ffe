import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { create, fromBinary } from '@bufbuild/protobuf'
import { noBytes, type KeyValue } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { encodeVersionKey, versionKeyAt, versionTimestamp } from '#database/engine/mvcc/version-codec'
import {
  decodeLock,
  encodeWrite,
  MAX_TS,
  transactionFamilies as families,
} from '#database/engine/transactions/transaction-records'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { TableDefinitionWithIdSchema, type TableDefinitionWithId } from '#proto/dingodb/meta_pb'
import { Op, WriteInfoSchema, type LockInfo } from '#proto/dingodb/store_pb'

/** What DingoDB's SQL layer wrote; see its README.md. All scripts run in the project's directory. */
const directory = join('test', 'sql-layer', 'recorded')
/** Before all recorded transactions. */
const CATALOGUE_TS = 57_649_294_154_661_888n
/** Two days later, and so after all recorded transactions. */
export const AFTER_RECORDING_TS = CATALOGUE_TS + (172_800_000n << 18n)
/** DingoDB's max_short_value_in_write_cf. */
const MAX_SHORT_VALUE = 256
/** The first byte of transactional keys. */
export const TRANSACTIONAL = 't'.charCodeAt(0)
const RAW = 'r'.charCodeAt(0)
const HASH_ENTRY = '68'

const texts = new Map<string, string>()

export function recordedFile(name: string): string {
  const text = texts.get(name) ?? readFileSync(join(directory, name), 'utf8')
  texts.set(name, text)
  return text
}

/** Without the first line, which names the columns. */
export const recordedLines = (name: string): string[][] =>
  recordedFile(name)
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => line.split('\t'))

/** From valid hex. */
export const bytesOf = (hex = ''): Uint8Array => new Uint8Array(Buffer.from(hex, 'hex'))

/** The pairs of VersionService, by key. */
export const recordedVariables = (): KeyValue[] => catalogue().filter(({ key }) => key[8] === ':'.charCodeAt(0))

/** The catalogue of the SQL layer, in the regions `meta` and `ddl`. */
const catalogueRows = (): KeyValue[] => catalogue().filter(({ key }) => key[0] === TRANSACTIONAL && key[1] === 0)

/** Schemas that SQL statements have created, and those of the SQL layer itself. */
export function recordedSchemas(): Array<{ readonly id: number; readonly name: string }> {
  return entriesNamed('DB:').map((value) => {
    const { schemaId, name } = JSON.parse(new TextDecoder().decode(value)) as { schemaId: number; name: string }
    return { id: schemaId, name }
  })
}

/** Without indexes. */
export const recordedDefinitions = (): TableDefinitionWithId[] =>
  entriesNamed('Table:').map((value) => fromBinary(TableDefinitionWithIdSchema, value))

/** The values of all fields whose name begins so. The key has the name after the kind of the entry, `h`. */
function entriesNamed(prefix: string): Uint8Array[] {
  const marker = `00000000000000${HASH_ENTRY}${Buffer.from(prefix).toString('hex')}`
  return catalogueRows().flatMap(({ key, value }) => (bytesToHex(key).includes(marker) ? [value] : []))
}

const catalogue = (): KeyValue[] =>
  recordedLines('catalog.tsv').map(([key, value]) => ({ key: bytesOf(key), value: bytesOf(value) }))

/**
 * The recorded rows, versions and catalogue. Rows of tables without transactions are in the family `default`, under their
 * plain keys.
 *
 * @param moment `end`: all transactions have ended. `killed`: a client was just killed, and its locks are there.
 */
export async function openRecordedData(moment: 'end' | 'killed'): Promise<RawEngine> {
  const engine = await openEmptyData()
  const batch = new RawWriteBatch()
  const entries = recordedLines('txn.tsv').map(([family = '', key, value]) => {
    return { family, key: bytesOf(key), value: bytesOf(value) }
  })
  const locks = new Map<string, LockInfo>()
  if (moment === 'killed') {
    for (const { family, key, value } of entries) {
      if (family === families.lock) locks.set(bytesToHex(key), decodeLock(value))
    }
  }
  for (const { family, key, value } of entries) {
    if (family === families.lock && moment === 'end') continue
    const lock = family === families.write ? locks.get(bytesToHex(versionKeyAt(key, MAX_TS))) : undefined
    // The locked transactions, and later ones, ended after that moment.
    if (lock === undefined || versionTimestamp(key) < lock.lockTs) batch.put(key, value, family)
  }
  for (const { key, value } of catalogueRows()) putCommitted(batch, key, value, CATALOGUE_TS)
  for (const [, key, value] of recordedLines('rows.tsv')) {
    const plainKey = bytesOf(key)
    if (plainKey[0] === RAW) batch.put(plainKey, bytesOf(value))
  }
  await engine.write(batch)
  return engine
}

/** Opens an engine that has the column families of a store, and no keys. */
export const openEmptyData = (): Promise<RawEngine> => RawMemEngine.open({ columnFamilies: Object.values(families) })

/** Adds a row as a transaction would have written it; without a value, its deletion. */
export function putCommitted(
  batch: RawWriteBatch,
  key: Uint8Array,
  value: Uint8Array | undefined,
  startTs: bigint,
): void {
  const isLong = value !== undefined && value.length > MAX_SHORT_VALUE
  if (isLong) batch.put(encodeVersionKey(key, startTs), value, families.data)
  const op = value === undefined ? Op.Delete : Op.Put
  const info = create(WriteInfoSchema, { startTs, op, shortValue: isLong ? noBytes : (value ?? noBytes) })
  batch.put(encodeVersionKey(key, startTs + 1n), encodeWrite(info), families.write)
}
