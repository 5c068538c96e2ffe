import { pushAll } from '../shared/collections'
import { MEBIBYTE } from '../shared/budget'
import { bytesToHex } from '../shared/hex'
import { KeyedQueue } from '../shared/queues'
import type { FileRow } from '../shared/row-files/read-rows'
import { SandboxError } from '../shared/sandbox-error'
import { isTransactionalKey } from '../shared/store-key'
import { text } from '../shared/words/text'
import { DEFAULT_MAX_MESSAGE_BYTES } from '../rpc/call-errors'
import { errnoOf } from '../rpc/dingo-error'
import { Errno } from '../rpc/generated/dingodb/error_pb'
import type { ClusterClient, OperationOptions } from '../client/cluster-client'
import type { Transaction } from '../client/transactions/transaction'
import type { Catalogue, CatalogueTable } from './catalogue'
import type { RowPair } from './row-files'
import { pairOfRow } from './row-files'
import { keyWithValue } from './scan-pairs'

export interface RefusedRow {
  /** The line of the file, from 1. */
  readonly line: number
  readonly error: SandboxError
}

export interface ImportOptions extends OperationOptions {
  /** Replaces rows with the same key. Otherwise, they are refused. */
  readonly replaces: boolean
  /** Only checks the values of the rows. */
  readonly isDry: boolean
}

/** The key and the rest of the request must fit into the same message. */
const MOST_ROW_BYTES = DEFAULT_MAX_MESSAGE_BYTES - MEBIBYTE / 4

interface PlacedRow extends RowPair {
  readonly line: number
}

/**
 * Writes rows concurrently, or in one transaction. Rows with the same key are written in the order of the file.
 *
 * @param rows a batch of `inBatches`
 * @returns the rows that were not written, in their order
 * @throws errors that are not caused by a row, after all writes have ended
 */
export async function importRows(
  client: ClusterClient,
  names: Catalogue,
  table: CatalogueTable,
  rows: readonly FileRow[],
  { replaces, isDry, ...options }: ImportOptions,
): Promise<readonly RefusedRow[]> {
  const keys = client.tables.keys(table)
  const refused: RefusedRow[] = []
  const placed: PlacedRow[] = []
  for (const { line, cells, error } of rows) {
    if (error !== undefined) refused.push({ line, error })
    else {
      await refusing(line, refused, () => {
        const pair = pairOfRow(table, cells)
        const bytes = pair.value.length
        if (bytes > MOST_ROW_BYTES) {
          throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.longRow', { bytes, most: MOST_ROW_BYTES }))
        }
        placed.push({ line, keys: pair.keys.map((key) => keys.encode(key)), value: pair.value })
      })
    }
  }
  const firstKey = placed[0]?.keys[0]
  if (firstKey !== undefined && !isDry) {
    const existing = isTransactionalKey(firstKey)
      ? await writeTogether(client, placed, replaces, options)
      : await writeEach(client, names, placed, replaces, options)
    pushAll(refused, existing)
  }
  return refused.sort((one, other) => one.line - other.line)
}

async function writeEach(
  client: ClusterClient,
  names: Catalogue,
  rows: readonly PlacedRow[],
  replaces: boolean,
  options: OperationOptions,
): Promise<readonly RefusedRow[]> {
  const refused: RefusedRow[] = []
  const queue = new KeyedQueue<string>()
  const writes = rows.map(({ line, keys, value }) =>
    queue.run(bytesToHex(keys[0] as Uint8Array), () =>
      refusing(line, refused, async () => {
        const key = await keyWithValue(client, names, keys, options)
        if (replaces) await client.kv.put(key, value, options)
        else if (!(await client.kv.putIfAbsent(key, value, options))) throw alreadyExists()
      }),
    ),
  )
  for (const outcome of await Promise.allSettled(writes)) if (outcome.status === 'rejected') throw outcome.reason
  return refused
}

async function writeTogether(
  client: ClusterClient,
  rows: readonly PlacedRow[],
  replaces: boolean,
  options: OperationOptions,
): Promise<readonly RefusedRow[]> {
  try {
    return await writeInTransaction(client, rows, replaces, options)
  } catch (thrown) {
    const error = SandboxError.from(thrown)
    if (!isOfRow(error)) throw thrown
    const [row, ...others] = rows
    if (row !== undefined && others.length === 0) return [{ line: row.line, error }]
  }
  // The store does not say which row it refuses.
  const refused: RefusedRow[] = []
  for (const row of rows) pushAll(refused, await writeTogether(client, [row], replaces, options))
  return refused
}

function writeInTransaction(
  client: ClusterClient,
  rows: readonly PlacedRow[],
  replaces: boolean,
  options: OperationOptions,
): Promise<readonly RefusedRow[]> {
  return client.transactions.run(async (transaction) => {
    const refused: RefusedRow[] = []
    for (const { line, keys, value } of rows) {
      await refusing(line, refused, async () => {
        // The key of a new row needs no look-up if it may be replaced.
        const present = replaces && keys.length === 1 ? undefined : await presentKey(transaction, keys)
        if (present !== undefined && !replaces) throw alreadyExists()
        await transaction.put(present ?? (keys[0] as Uint8Array), value)
      })
    }
    return refused
  }, options)
}

async function presentKey(transaction: Transaction, keys: readonly Uint8Array[]): Promise<Uint8Array | undefined> {
  for (const key of keys) if ((await transaction.get(key)) !== undefined) return key
  return undefined
}

const alreadyExists = () => new SandboxError('CLIENT_KEY_EXISTS', text('data.form.conflict.exists'))

/** Of stores, such as for a key or value that is too long. */
const rowErrors: ReadonlySet<Errno | undefined> = new Set([Errno.EKEY_INVALID, Errno.EILLEGAL_PARAMTETERS])

const isOfRow = (error: SandboxError): boolean =>
  error.code === 'INVALID_ARGUMENT' || error.code === 'CLIENT_KEY_EXISTS' || rowErrors.has(errnoOf(error))

/** Collects the errors of a row. @throws other errors */
async function refusing(line: number, refused: RefusedRow[], work: () => void | Promise<void>): Promise<void> {
  try {
    await work()
  } catch (thrown) {
    const error = SandboxError.from(thrown)
    if (!isOfRow(error)) throw thrown
    refused.push({ line, error })
  }
}
