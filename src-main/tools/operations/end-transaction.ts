import { SandboxError } from '#base/errors/sandbox-error'
import type { EndEffect } from '#locales/tools/locks'
import { text } from '#locales/tools/text'
import type { ClusterReader } from '../inspection/cluster-reader'
import { readBlockingTransaction } from '../inspection/transactions/locks'

/** The effect of ending a transaction, which the user is asked to confirm. */
export interface EndTransactionPlan {
  /** The start timestamp, which identifies the transaction. */
  readonly startTs: bigint
  readonly effect: EndEffect
  readonly rowCount: number
  /** Whether the transaction may have locked more than `rowCount` rows. */
  readonly hasMore: boolean
}

/**
 * Previews the effect of ending the transaction that has locked a key. Changes nothing.
 * @throws SandboxError CLIENT_NOT_FOUND if the key is not locked
 */
export async function planEndTransaction(reader: ClusterReader, key: Uint8Array): Promise<EndTransactionPlan> {
  const { holder, locks, hasMore } = await readLockOwner(reader, key)
  const usesAsyncCommit = holder.state !== 'ended' && locks.some(({ useAsyncCommit }) => useAsyncCommit)
  const effect = usesAsyncCommit ? 'asynchronous' : EFFECT_BY_STATE[holder.state]
  return { startTs: holder.startTs, effect, rowCount: locks.length, hasMore }
}

const EFFECT_BY_STATE = { running: 'alive', expired: 'abandoned', unknown: 'unknown', ended: 'ended' } as const

/**
 * Ends the transaction that has locked a key, and resolves its locks. Call it only after the user has confirmed the
 * {@link planEndTransaction plan}.
 * @param startTs the start timestamp of the confirmed transaction
 * @returns whether the transaction had committed; otherwise it was rolled back
 * @throws SandboxError CLIENT_NOT_FOUND if it no longer locks the key; CLIENT_READ_ONLY, CLIENT_TIMED_OUT
 */
export async function endTransaction(reader: ClusterReader, key: Uint8Array, startTs: bigint): Promise<boolean> {
  const { client, holder, locks } = await readLockOwner(reader, key)
  if (holder.startTs !== startTs) {
    const errorText = text('tableErrors.lockedSince', { key: text.key(holder.rows[0]?.key.text ?? '') })
    throw new SandboxError('CLIENT_NOT_FOUND', errorText, { advice: text('advice.decideAgain') })
  }
  return (await client.transactions.forceResolve(locks)) > 0n
}

async function readLockOwner(reader: ClusterReader, key: Uint8Array) {
  // The window can turn to another cluster meanwhile.
  const client = reader.client
  const { regions, names } = await reader.maps()
  return { client, ...(await readBlockingTransaction(client, regions, key, names)) }
}
