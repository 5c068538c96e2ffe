import { MEBIBYTE } from '../../../base/budget'
import type { KeyValue } from '../../../base/bytes/bytes'
import { compareBytes } from '../../../base/bytes/bytes'
import { bytesToHex } from '../../../base/bytes/hex'
import type { FileRow } from './common/read-rows'
import { stillLocked } from '../../../database/client/transactions/transaction-errors'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { isTransactionalKey } from '../../../database/model/keys/store-key'
import { text } from '../../../words/tools/text'
import { DEFAULT_MAX_MESSAGE_BYTES } from '../../../database/rpc/errors/call-errors'
import { isOfPair, MOST_KEYS_OF_CALL, RowsPerRead } from '../../../database/client/calls/call-sizes'
import type { ClusterClient, OperationOptions } from '../../../database/client/cluster-client'
import type { CatalogueTable } from '../tables/catalogue'
import { pairOfRow } from './row-files'

export interface RefusedRow {
  /** The line of the file, from 1. */
  readonly line: number
  readonly error: SandboxError
}

export interface ImportOptions extends OperationOptions {
  /** Replaces rows with the same key. Otherwise, they are refused. */
  readonly replaces: boolean
  /** Whether the import only checks the values of the rows. */
  readonly isDry: boolean
}

/** The key and the rest of the request must fit into the same message. */
const MOST_ROW_BYTES = DEFAULT_MAX_MESSAGE_BYTES - MEBIBYTE / 4

/** `key` is that of a new row. */
interface PlacedRow extends KeyValue {
  readonly line: number
  /** All keys that the row may already have, `key` first. */
  readonly keys: readonly Uint8Array[]
}

/** Why rows were not written, by line. */
type Refusals = ReadonlyMap<number, SandboxError>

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
  { replaces, isDry, ...options }: ImportOptions,
): Promise<readonly RefusedRow[]> {
  const tableKeys = client.tables.keys(table)
  const refused: RefusedRow[] = []
  const placed: PlacedRow[] = []
  for (const { line, cells, error } of rows) {
    if (error !== undefined) {
      refused.push({ line, error })
      continue
    }
    try {
      const { keys: ownKeys, value } = pairOfRow(table, cells)
      const keys = ownKeys.map((key) => tableKeys.encode(key))
      const key = keys[0] as Uint8Array
      checkValue(key, value)
      placed.push({ line, key, keys, value })
    } catch (thrown) {
      if (!isOfPair(thrown)) throw thrown
      refused.push({ line, error: thrown })
    }
  }
  if (placed[0] !== undefined && !isDry) {
    const write = isTransactionalKey(placed[0].key) ? writeInTransaction : writePairs
    await writeOnePerKey(placed, replaces, refused, (unique) => write(client, unique, replaces, options))
  }
  return refused.sort((one, other) => one.line - other.line)
}

function checkValue(key: Uint8Array, { length: bytes }: Uint8Array): void {
  if (bytes > MOST_ROW_BYTES) {
    throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.longRow', { bytes, most: MOST_ROW_BYTES }))
  }
  if (bytes === 0 && isTransactionalKey(key)) {
    throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.emptyValue'), { advice: text('advice.oneByte') })
  }
}

/** Of the rows with the same key, writes the one that would remain: the first, or with `replaces` the last. */
async function writeOnePerKey(
  rows: readonly PlacedRow[],
  replaces: boolean,
  refused: RefusedRow[],
  write: (rows: readonly PlacedRow[]) => Promise<Refusals>,
): Promise<void> {
  let groups = groupsByKey(replaces ? rows.toReversed() : rows)
  while (groups.length > 0) {
    const refusals = await writeInHalves(
      groups.map((group) => group[0] as PlacedRow),
      write,
    )
    const unwritten: PlacedRow[][] = []
    for (const group of groups) {
      const { line } = group[0] as PlacedRow
      const error = refusals.get(line)
      if (error !== undefined) refused.push({ line, error })
      if (group.length === 1) continue
      const others = group.slice(1)
      // A store has refused this row, so the next one gets its turn.
      if (error !== undefined && error.code !== 'CLIENT_KEY_EXISTS') unwritten.push(others)
      else if (!replaces) for (const other of others) refused.push({ line: other.line, error: alreadyExists() })
    }
    groups = unwritten
  }
}

/** Groups rows by key, in the order of the keys. The rows of a group keep their order. */
function groupsByKey(rows: readonly PlacedRow[]): PlacedRow[][] {
  const groups: PlacedRow[][] = []
  let group: PlacedRow[] = []
  for (const row of rows.toSorted((one, other) => compareBytes(one.key, other.key))) {
    if (group[0] !== undefined && compareBytes(group[0].key, row.key) === 0) group.push(row)
    else {
      group = [row]
      groups.push(group)
    }
  }
  return groups
}

/** A store does not say which row it refuses. @param write must have written nothing if it throws the error of a row */
async function writeInHalves(
  rows: readonly PlacedRow[],
  write: (rows: readonly PlacedRow[]) => Promise<Refusals>,
): Promise<Refusals> {
  try {
    return await write(rows)
  } catch (thrown) {
    if (!isOfPair(thrown)) throw thrown
    if (rows.length === 1) return new Map(rows.map(({ line }) => [line, thrown]))
  }
  const half = rows.length >> 1
  const first = await writeInHalves(rows.slice(0, half), write)
  const second = await writeInHalves(rows.slice(half), write)
  return new Map([...first, ...second])
}

async function writePairs(
  { kv }: ClusterClient,
  rows: readonly PlacedRow[],
  replaces: boolean,
  options: OperationOptions,
): Promise<Refusals> {
  const inDoubt = rows.filter(({ keys }) => keys.length > 1)
  const present = await presentKeys(inDoubt, (keys) => kv.batchGet(keys, { ...options, budget: undefined }))
  const pairs = rows.map(({ line, key, value }) => ({ line, key: present.get(line) ?? key, value }))
  const unwritten = await kv.batchPut(pairs, { ...options, ifAbsent: !replaces })
  const exists = alreadyExists()
  return new Map(unwritten.map(({ pair, error }) => [pair.line, error ?? exists]))
}

async function writeInTransaction(
  client: ClusterClient,
  rows: readonly PlacedRow[],
  replaces: boolean,
  options: OperationOptions,
): Promise<Refusals> {
  // A row with only one possible key needs no look-up if it may be replaced.
  const inDoubt = rows.filter(({ keys }) => !replaces || keys.length > 1)
  const exists = alreadyExists()
  const done = await client.transactions.run(async (transaction) => {
    const present = await presentKeys(inDoubt, (keys) => transaction.batchGet(keys))
    const refusals = new Map<number, SandboxError>()
    for (const { line, key, value } of rows) {
      if (present.has(line) && !replaces) refusals.set(line, exists)
      else await transaction.put(present.get(line) ?? key, value)
    }
    return { transaction, refusals }
  }, options)
  // Otherwise the locks of the last batches would outlive the import.
  if (!(await done.transaction.finished)) throw stillLocked()
  return done.refusals
}

/** The first key of each row that has a value, by line. */
async function presentKeys(
  rows: readonly PlacedRow[],
  read: (keys: readonly Uint8Array[]) => Promise<readonly KeyValue[]>,
): Promise<ReadonlyMap<number, Uint8Array>> {
  const keys = rows.flatMap((row) => row.keys)
  const found = new Set<string>()
  const perRead = new RowsPerRead(MOST_KEYS_OF_CALL)
  for (let at = 0; at < keys.length;) {
    await perRead.read(keys.length - at, async (count) => {
      for (const { key } of await read(keys.slice(at, at + count))) found.add(bytesToHex(key))
      at += count
    })
  }
  const present = new Map<number, Uint8Array>()
  if (found.size === 0) return present
  for (const row of rows) {
    const key = row.keys.find((each) => found.has(bytesToHex(each)))
    if (key !== undefined) present.set(row.line, key)
  }
  return present
}

const alreadyExists = () => new SandboxError('CLIENT_KEY_EXISTS', text('tableErrors.keyExists'))
