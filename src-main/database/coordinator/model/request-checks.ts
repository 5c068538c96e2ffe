import type { SandboxError } from '#base/errors/sandbox-error'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { StorageEngine } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'

const DEFAULT_REPLICAS = 3
/** The maximum number of ids or other values that one call allocates, unless it has its own limit. */
const MAX_COUNT = 100_000

/**
 * Refuses a number that is not in the generated enum `names`, since proto3 accepts any. `what` names the field.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function requireKnown(names: Readonly<Record<number, string | undefined>>, value: number, what: Text): void {
  if (names[value] === undefined) throw unknownValue(what, value)
}

/** Creates the EILLEGAL_PARAMTETERS error for a number that is not in its enum. */
export function unknownValue(fieldName: Text, value: number): SandboxError {
  return dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.unknownEnum', { fieldName, value }))
}

/**
 * Returns `count` if it is from 1 to `max`. `pluralNoun` is the plural noun for the error message.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function requireCount(count: number, pluralNoun: Text, max = MAX_COUNT): number {
  if (count >= 1 && count <= max) return count
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.invalidCount', { count, pluralNoun, max }))
}

/**
 * Returns the number of replicas for a new region: `requestedCount`, or the engine's default if that is 0 or less.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for several replicas with an engine that does not replicate
 */
export function replicaCount(engine: StorageEngine, requestedCount: number): number {
  if (engine === StorageEngine.STORE_ENG_RAFT_STORE) return requestedCount < 1 ? DEFAULT_REPLICAS : requestedCount
  if (requestedCount <= 1) return 1
  const message = text('coordinatorRequests.singleReplica', { engine: StorageEngine[engine], requestedCount })
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, message, { details: { replicas: requestedCount } })
}
