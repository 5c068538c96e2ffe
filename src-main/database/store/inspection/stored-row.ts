import { MAX_TS } from '#database/engine/transactions/transaction-records'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { Replica } from '#database/model/replica'
import { storageContext, type Storage } from '../storage'

/** A row in the raw engine of one store. */
export interface StoredRow {
  /** The newest committed value, or undefined if there is no such row. */
  readonly value: Uint8Array | undefined
  /** Whether a transaction has locked the row. */
  readonly isLocked: boolean
}

/**
 * Reads a row as this store has it, even if the store does not lead.
 * @throws SandboxError the errors of {@link Storage.newReader}
 */
export async function readStoredRow(storage: Storage, region: Replica, key: Uint8Array): Promise<StoredRow> {
  const context = storageContext(region, 'local')
  if (!isTransactionalKey(key)) return { value: await (await storage.newReader(context)).kvGet(key), isLocked: false }
  return storage.transactionsOf(region).readTransactions(context, {}, async (reader) => {
    const read = (...ignoredLocks: bigint[]) =>
      reader.get(key, { startTs: MAX_TS, isolation: 'snapshot', resolvedLocks: new Set(ignoredLocks) })
    const found = await read()
    const row = found.lock === undefined ? found : await read(found.lock.lockTs)
    return { value: 'value' in row ? row.value : undefined, isLocked: found.lock !== undefined }
  })
}
