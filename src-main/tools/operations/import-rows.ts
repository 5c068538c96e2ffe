import { compareBytes, type KeyValue } from '#base/bytes/bytes'
import { BytesMap } from '#base/bytes/bytes-map'
import { bytesToHex } from '#base/bytes/hex'
import { pushAll } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { isInvalidPairError, MAX_KEYS_PER_CALL, AdaptivePageSize } from '#database/client/calls/call-sizes'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { storageEngineName } from '#database/client/table-description'
import { stillLockedError } from '#database/client/transactions/transaction-errors'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { DEFAULT_MAX_MESSAGE_BYTES } from '#database/rpc/errors/call-errors'
import { text } from '#locales/tools/text'
import type { CatalogueTable } from '../inspection/tables/catalogue'
import type { DuplicateKeyDetector } from '../row-files/common/duplicate-key-detector'
import type { FileRow } from '../row-files/common/read-rows'
import { pairOfRow } from '../row-files/row-files'
import { checkExpiry } from './check-expiry'
import { cutsValueShort } from './cut-values'
import { ImportRecovery, isNodeOutage } from './import-recovery'

/** A row of a file that was not imported, with the reason. */
export interface RefusedRow {
  /** The line of the file, from 1. */
  readonly line: number
  readonly error: SandboxError
}

export interface ImportOptions extends OperationOptions {
  /** Whether a row replaces an existing one with the same key. Otherwise it is refused. */
  readonly replaces: boolean
  /** Whether `replaces` also holds for short rows, whose missing fields then overwrite stored values with NULL. */
  readonly replacesWithShortRows?: boolean | undefined
  /** Whether this is a dry run, which only checks the values of the rows. */
  readonly isDry: boolean
  /** A detector, shared by all batches, with which a dry run also refuses keys that the table or file already has. */
  readonly checkedKeys?: DuplicateKeyDetector | undefined
  /** The recovery state, which all batches of an import must share. */
  readonly recovery?: ImportRecovery
}

/** Returns whether a row of a file may replace a stored row. */
export const mayReplace = (
  { isShort }: Pick<FileRow, 'isShort'>,
  { replaces, replacesWithShortRows }: Pick<ImportOptions, 'replaces' | 'replacesWithShortRows'>,
): boolean => replaces && (isShort !== true || replacesWithShortRows === true)

/** Explains why an import that replaces rows has refused some for their existing keys: they are short. */
export function explainShortRows(refusedRows: readonly RefusedRow[]): RefusedRow[] {
  const error = new SandboxError('CLIENT_KEY_EXISTS', text('rowFiles.shortRowRefused'))
  return refusedRows.map((row) => (row.error.code === 'CLIENT_KEY_EXISTS' ? { line: row.line, error } : row))
}

interface WriteContext {
  readonly client: ClusterClient
  readonly replaces: boolean
  readonly recovery: ImportRecovery
  readonly options: OperationOptions
}

/** The size limit of a row's key and value: that of a log entry, which also leaves room in the request. */
const MAX_ROW_BYTES = DEFAULT_MAX_MESSAGE_BYTES - 1_024

/** A row of a file, encoded as a pair. `key` is the key that it gets if it is new. */
interface EncodedRow extends ExpiringPair {
  readonly line: number
  readonly replaces: boolean
  /** All keys that the row may already have, `key` first. */
  readonly keys: readonly Uint8Array[]
}

/** The errors of the rows that were not written, by line. */
type ErrorsByLine = ReadonlyMap<number, SandboxError>

/**
 * Writes rows with one call for each region, or in one transaction. The result is as if they were written in the order of the file.
 *
 * @param rows a batch of `inBatches`
 * @returns the rows that were not written, in their order
 * @throws errors that are not caused by a row, after all writes have ended
 */
export async function importRows(
  client: ClusterClient,
  table: CatalogueTable,
  rows: readonly FileRow[],
  { replaces, replacesWithShortRows, isDry, checkedKeys, recovery = new ImportRecovery(), ...options }: ImportOptions,
): Promise<readonly RefusedRow[]> {
  const tableKeys = client.tables.keys(table)
  const refusedRows: RefusedRow[] = []
  const encodedRows: EncodedRow[] = []
  const context = { client, replaces, recovery, options }
  for (const { line, cells, isShort, openColumn, error } of rows) {
    if (error !== undefined) {
      refusedRows.push({ line, error })
      continue
    }
    try {
      const { keys: userKeys, value, expiresAtMs } = pairOfRow(table, cells)
      const keys = userKeys.map((key) => tableKeys.encode(key))
      const key = keys[0] as Uint8Array
      checkValue(key, value)
      checkExpiry(client, { key, value, expiresAtMs })
      const row = { line, key, keys, value, expiresAtMs, replaces }
      let isCut = isShort
      if (replaces && openColumn !== undefined) {
        const earlierRow = encodedRows.findLast((other) => compareBytes(other.key, key) === 0)
        const replaced = earlierRow ?? (await readWithoutTransaction([row], context)).get(line)
        isCut = replaced !== undefined && cutsValueShort(table, [replaced, row], openColumn, cells[openColumn] ?? null)
      }
      row.replaces = mayReplace({ isShort: isCut }, { replaces, replacesWithShortRows })
      encodedRows.push(row)
    } catch (thrown) {
      if (!isInvalidPairError(thrown)) throw thrown
      refusedRows.push({ line, error: thrown })
    }
  }
  if (checkedKeys !== undefined) pushAll(refusedRows, await rowsWithTakenKeys(encodedRows, checkedKeys, context))
  for (const part of isDry ? [] : splitByWriteMode(encodedRows)) {
    const engine = storageEngineName(table.definition.storeEngine)
    const partContext = { ...context, replaces: part[0]?.replaces === true }
    await writeOnePerKey(part, partContext.replaces, refusedRows, (uniqueRows) =>
      engine === 'rocks' || engine === 'memory'
        ? writeUnreplicated(uniqueRows, engine, partContext)
        : writeUnique(uniqueRows, partContext),
    )
  }
  refusedRows.sort((left, right) => left.line - right.line)
  return replaces ? explainShortRows(refusedRows) : refusedRows
}

function checkValue(key: Uint8Array, value: Uint8Array): void {
  const bytes = key.length + value.length
  if (bytes > MAX_ROW_BYTES) {
    throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.longRow', { bytes, most: MAX_ROW_BYTES }))
  }
  if (value.length === 0 && isTransactionalKey(key)) {
    throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.emptyValue'), { advice: text('advice.oneByte') })
  }
}

async function rowsWithTakenKeys(
  rows: readonly EncodedRow[],
  duplicateKeys: DuplicateKeyDetector,
  context: WriteContext,
): Promise<RefusedRow[]> {
  const rowsToInsert = rows.filter(({ replaces }) => !replaces)
  const existingPairs = await readWithoutTransaction(rowsToInsert, context)
  const existsError = alreadyExists()
  return rows.flatMap(({ line, key, replaces }) => {
    const error = existingPairs.has(line) ? existsError : duplicateKeys.add(bytesToHex(key), line)
    return error === undefined || replaces ? [] : [{ line, error }]
  })
}

/** Splits a batch into parts that either insert or replace. Writing them in turn has the effect of the file's order. */
function splitByWriteMode(rows: readonly EncodedRow[]): ReadonlyArray<readonly EncodedRow[]> {
  if (rows.every(({ replaces }) => replaces === rows[0]?.replaces)) return [rows]
  const replacedKeys = new Set<string>()
  const earlyInserts: EncodedRow[] = []
  const lateInserts: EncodedRow[] = []
  for (const row of rows) {
    const key = bytesToHex(row.key)
    if (row.replaces) replacedKeys.add(key)
    else if (replacedKeys.has(key)) lateInserts.push(row)
    else earlyInserts.push(row)
  }
  return [earlyInserts, rows.filter(({ replaces }) => replaces), lateInserts]
}

/** Writes, for each key, only the row that would remain: the first, or the last if `replaces` is set. */
async function writeOnePerKey(
  rows: readonly EncodedRow[],
  replaces: boolean,
  refusedRows: RefusedRow[],
  write: (rows: readonly EncodedRow[]) => Promise<ErrorsByLine>,
): Promise<void> {
  let groups = groupsByKey(replaces ? rows.toReversed() : rows)
  while (groups.length > 0) {
    const refusals = await writeWithBisection(
      groups.map((group) => group[0] as EncodedRow),
      write,
    )
    const retryGroups: EncodedRow[][] = []
    for (const group of groups) {
      const { line } = group[0] as EncodedRow
      const error = refusals.get(line)
      if (error !== undefined) refusedRows.push({ line, error })
      if (group.length === 1) continue
      const others = group.slice(1)
      // A store has refused this row, so try the next one with the same key.
      if (error !== undefined && error.code !== 'CLIENT_KEY_EXISTS') retryGroups.push(others)
      else if (!replaces) for (const other of others) refusedRows.push({ line: other.line, error: alreadyExists() })
    }
    groups = retryGroups
  }
}

/** Groups rows by key, in the order of the keys. The rows of a group keep their order. */
function groupsByKey(rows: readonly EncodedRow[]): EncodedRow[][] {
  const groups: EncodedRow[][] = []
  let group: EncodedRow[] = []
  for (const row of rows.toSorted((left, right) => compareBytes(left.key, right.key))) {
    if (group[0] !== undefined && compareBytes(group[0].key, row.key) === 0) group.push(row)
    else {
      group = [row]
      groups.push(group)
    }
  }
  return groups
}

/**
 * Writes rows, and bisects them after an error, because a store does not say which row it refuses.
 * @param write must have written nothing if it throws the error of a row
 */
async function writeWithBisection(
  rows: readonly EncodedRow[],
  write: (rows: readonly EncodedRow[]) => Promise<ErrorsByLine>,
): Promise<ErrorsByLine> {
  try {
    return await write(rows)
  } catch (thrown) {
    if (!isInvalidPairError(thrown)) throw thrown
    if (rows.length === 1) return new Map(rows.map(({ line }) => [line, thrown]))
  }
  const half = rows.length >> 1
  const firstHalfErrors = await writeWithBisection(rows.slice(0, half), write)
  const secondHalfErrors = await writeWithBisection(rows.slice(half), write)
  return new Map([...firstHalfErrors, ...secondHalfErrors])
}

function writeUnique(rows: readonly EncodedRow[], context: WriteContext): Promise<ErrorsByLine> {
  if (areTransactional(rows)) return writeInTransaction(rows, context)
  return context.replaces ? replacePairs(rows, context) : insertPairs(rows, context)
}

/**
 * Writes to an unreplicated table, then checks that earlier rows still exist. The store may have restarted between two
 * calls, which a successful write does not reveal.
 */
async function writeUnreplicated(
  rows: readonly EncodedRow[],
  engine: 'rocks' | 'memory',
  context: WriteContext,
): Promise<ErrorsByLine> {
  const { lostWrites } = context.recovery
  try {
    if (context.replaces) lostWrites.forget(rows)
    const refusals = await writeUnique(rows, context)
    lostWrites.add(rows.filter(({ line }) => !refusals.has(line)))
    await lostWrites.check(context.client.clock, (sampledRows) => readStored(sampledRows, context))
    return refusals
  } catch (thrown) {
    if (!isNodeOutage(thrown)) throw thrown
    const code = engine === 'memory' ? 'CLIENT_ROWS_LOST' : thrown.code
    const message = text(`tableErrors.mayLoseRows.${engine}`, { reason: thrown.fullText })
    throw new SandboxError(code, message, { details: thrown.details, cause: thrown })
  }
}

async function replacePairs(rows: readonly EncodedRow[], context: WriteContext): Promise<ErrorsByLine> {
  const { client, recovery, options } = context
  const existingPairs = await readStored(
    rows.filter(({ keys }) => keys.length > 1),
    context,
  )
  const pairs = rows.map((row) => {
    const key = existingPairs.get(row.line)?.key
    return key === undefined ? row : { ...row, key }
  })
  const unwrittenPairs = await recovery.retryOverwrite(client, rows, () => client.kv.batchPut(pairs, options))
  return new Map(unwrittenPairs.map(({ pair, error }) => [pair.line, error ?? alreadyExists()]))
}

async function insertPairs(rows: readonly EncodedRow[], context: WriteContext): Promise<ErrorsByLine> {
  const { client, recovery, options } = context
  // Read first: after a lost response, older rows could not be distinguished from those of the import.
  const existingPairs = await readStored(rows, context)
  const newRows = rows.filter(({ line }) => !existingPairs.has(line))
  const unwrittenPairs = await recovery.retry(client, async (failure) => {
    const skippedPairs = await client.kv.batchPut(newRows, { ...options, ifAbsent: true })
    if (failure === undefined) return skippedPairs
    const pairsByLine = await readStored(
      skippedPairs.map(({ pair }) => pair),
      context,
    )
    return skippedPairs.filter(({ pair }) => !isStored(pair, pairsByLine))
  })
  const existsError = alreadyExists()
  const refusals = new Map(unwrittenPairs.map(({ pair, error }) => [pair.line, error ?? existsError]))
  for (const line of existingPairs.keys()) refusals.set(line, existsError)
  return refusals
}

/** Writes rows in one transaction. A retry does not refuse rows that an earlier attempt may have committed. */
function writeInTransaction(
  rows: readonly EncodedRow[],
  { client, replaces, recovery, options }: WriteContext,
): Promise<ErrorsByLine> {
  // A row with only one possible key needs no look-up if it may be replaced.
  const rowsToLookUp = rows.filter(({ keys }) => !replaces || keys.length > 1)
  const existsError = alreadyExists()
  const mayBeOwn = new Set<EncodedRow>()
  let sentRows: EncodedRow[] = []
  return recovery.retry(client, async () => {
    for (const row of sentRows) mayBeOwn.add(row)
    const result = await client.transactions.run(async (transaction) => {
      const present = await lookUpPairs(rowsToLookUp, (keys) => transaction.batchGet(keys))
      const refusals = new Map<number, SandboxError>()
      sentRows = []
      for (const row of rows) {
        if (replaces || !present.has(row.line) || (mayBeOwn.has(row) && isStored(row, present))) sentRows.push(row)
        else refusals.set(row.line, existsError)
      }
      for (const { line, key, value } of sentRows) await transaction.put(present.get(line)?.key ?? key, value)
      return { transaction, refusals }
    }, options)
    // Wait for the secondary keys to commit, or the locks of the last batches would outlive the import.
    if (!(await result.transaction.finished)) throw stillLockedError()
    return result.refusals
  })
}

type RowKeys = Pick<EncodedRow, 'line' | 'key' | 'keys'>

/** The pairs that a table has for some rows, by line. */
type StoredPairs = ReadonlyMap<number, KeyValue>

const areTransactional = ([first]: readonly RowKeys[]) => first !== undefined && isTransactionalKey(first.key)

function isStored({ line, value }: EncodedRow, pairsByLine: StoredPairs): boolean {
  const pair = pairsByLine.get(line)
  return pair !== undefined && compareBytes(pair.value, value) === 0
}

function readStored(rows: readonly RowKeys[], { client, recovery, options }: WriteContext): Promise<StoredPairs> {
  const read = (keys: readonly Uint8Array[]) =>
    areTransactional(rows)
      ? client.transactions.run((transaction) => transaction.batchGet(keys), options)
      : client.kv.batchGet(keys, { ...options, budget: undefined })
  return recovery.retry(client, () => lookUpPairs(rows, read))
}

/** Works like {@link readStored}, but also in a dry run, which is read-only and so cannot begin a transaction. */
const readWithoutTransaction = (rows: readonly RowKeys[], context: WriteContext): Promise<StoredPairs> =>
  areTransactional(rows)
    ? lookUpPairs(rows, (keys) => context.client.transactionalReads.get(keys, context.options))
    : readStored(rows, context)

/** Returns the stored pair of each row that exists, under the first of its possible keys that has a value. */
async function lookUpPairs(
  rows: readonly RowKeys[],
  read: (keys: readonly Uint8Array[]) => Promise<readonly KeyValue[]>,
): Promise<StoredPairs> {
  const keys: Uint8Array[] = []
  for (const row of rows) pushAll(keys, row.keys)
  const pairsByKey = new BytesMap<KeyValue>()
  const pageSize = new AdaptivePageSize(MAX_KEYS_PER_CALL)
  for (let offset = 0; offset < keys.length;) {
    await pageSize.read(keys.length - offset, async (count) => {
      for (const pair of await read(keys.slice(offset, offset + count))) pairsByKey.set(pair.key, pair)
      offset += count
    })
  }
  const existingPairs = new Map<number, KeyValue>()
  if (pairsByKey.size === 0) return existingPairs
  for (const row of rows) {
    const pair = row.keys.map((key) => pairsByKey.get(key)).find((candidate) => candidate !== undefined)
    if (pair !== undefined) existingPairs.set(row.line, pair)
  }
  return existingPairs
}

const alreadyExists = () => new SandboxError('CLIENT_KEY_EXISTS', text('tableErrors.keyExists'))
