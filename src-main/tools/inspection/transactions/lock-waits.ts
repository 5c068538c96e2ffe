import { Budget, MEBIBYTE } from '#base/budget'
import { groupBy } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { formatLocation } from '#database/client/regions/region-route'
import type { MappedRegion } from '#database/model/mapped-region'
import { peerOn } from '#database/model/region'
import type { LockWait } from '#proto/sandbox/inspection_pb'
import { failureReason, type Coverage } from '../coverage'
import { keyViewOf, type KeyView, type TableNames } from '../keys/key-view'

const CALL_TIMEOUT_MS = 3_000

/** Returns the limits for {@link readLockWaits}. The search for deadlocks takes quadratic time. */
export const createLockWaitBudget = (): Budget => new Budget('locks', { bytes: 16 * MEBIBYTE, entries: 10_000 })

/** A transaction that waits for another one. */
export interface LockWaiter {
  /** The start timestamp of the waiting transaction. */
  readonly startTs: bigint
  /** The key of a locked row that the transaction needs. */
  readonly key: KeyView
  readonly waitingMs: number
  /** Whether the lock's holder in turn waits for this transaction, directly or through others. */
  readonly isDeadlock: boolean
}

/**
 * Asks the stores which transactions wait for locks, and marks deadlocks. Never rejects.
 * @param regions the regions with transactional keys
 * @param budget the size limit; stores that answer after it is used up are left out
 * @returns the waiters by the holder's start timestamp, longest wait first; undefined if no store tracks waits, which
 * only this program's stores do
 */
export async function readLockWaits(
  client: ClusterClient,
  regions: readonly MappedRegion[],
  tableNames: TableNames,
  budget = createLockWaitBudget(),
): Promise<{ readonly byHolder: ReadonlyMap<bigint, readonly LockWaiter[]> | undefined; readonly coverage: Coverage }> {
  const addressesByLeaderId = new Map<number, string>()
  for (const { entry, status } of regions) {
    const { lastLeaderId } = status
    if (lastLeaderId === undefined || addressesByLeaderId.has(lastLeaderId)) continue
    const address = formatLocation(peerOn(entry, lastLeaderId)?.serverLocation)
    if (address !== '') addressesByLeaderId.set(lastLeaderId, address)
  }
  let coverage: Coverage = 'complete'
  const responses = await Promise.all(
    [...addressesByLeaderId.values()].map((address) =>
      client.inspection
        .node(address)
        .lockWaits({ timeoutMs: CALL_TIMEOUT_MS, budget })
        .catch((thrown: unknown): undefined => {
          coverage = failureReason(SandboxError.from(thrown))
        }),
    ),
  )
  if (responses.every((waits) => waits === undefined)) return { byHolder: undefined, coverage }
  const sortedWaits = responses.flatMap((waits) => waits ?? []).sort((one, other) => other.waitingMs - one.waitingMs)
  // Several stores can report the same two transactions.
  const waits = new Map<string, LockWait>()
  for (const wait of sortedWaits) {
    const edgeKey = `${wait.startTs} ${wait.lockTs}`
    if (!waits.has(edgeKey)) waits.set(edgeKey, wait)
  }
  const waitsByWaiter = groupBy(waits.values(), ({ startTs }) => startTs)
  const waiterOf = ({ startTs, lockTs, key, waitingMs }: LockWait): LockWaiter => ({
    startTs,
    key: keyViewOf(key, tableNames),
    waitingMs,
    isDeadlock: waitsFor(lockTs, startTs, waitsByWaiter),
  })
  const waitsByHolder = groupBy(waits.values(), ({ lockTs }) => lockTs)
  const byHolder = new Map([...waitsByHolder].map(([lockTs, holderWaits]) => [lockTs, holderWaits.map(waiterOf)]))
  return { byHolder, coverage }
}

/** Returns whether the first transaction waits for the second, directly or through others in the wait-for graph. */
function waitsFor(startTs: bigint, targetTs: bigint, waitsByWaiter: ReadonlyMap<bigint, readonly LockWait[]>): boolean {
  const reached = new Set([startTs])
  // This is a breadth-first search: iterating over a Set also visits elements added meanwhile.
  for (const waiterTs of reached) for (const { lockTs } of waitsByWaiter.get(waiterTs) ?? []) reached.add(lockTs)
  return reached.has(targetTs)
}
