import { backOffMs } from '#base/back-off'
import type { Random } from '#base/env'
import { Errno } from '#proto/dingodb/error_pb'

/**
 * How to react to an error of a region:
 * - `redirect`: call the leader, which the error may name;
 * - `replace`: use the region in the error, if any;
 * - `look-up`: look up the region again;
 * - `moving`: the same, but a split or merge may leave the key without a region for a moment;
 * - `wait`: retry later;
 * - `unknown`: a write may have been committed;
 * - `fail-here`: report the error, and look up the region for the next operation, because another store may take over;
 * - `fail`: report the error.
 */
export type RetryAction = 'redirect' | 'replace' | 'look-up' | 'moving' | 'wait' | 'unknown' | 'fail-here' | 'fail'

const retryActions: ReadonlyMap<Errno, RetryAction> = new Map([
  [Errno.ERAFT_NOTLEADER, 'redirect'],
  [Errno.EREGION_VERSION, 'replace'],
  [Errno.EREGION_NOT_FOUND, 'look-up'],
  [Errno.EKEY_OUT_OF_RANGE, 'look-up'],
  [Errno.EREGION_REDIRECT, 'look-up'],
  [Errno.ERAFT_NOT_FOUND, 'look-up'],
  [Errno.EREGION_DELETING, 'look-up'],
  [Errno.EREGION_DELETED, 'look-up'],
  [Errno.EREGION_ORPHAN, 'look-up'],
  [Errno.EREGION_UNAVAILABLE, 'look-up'],
  [Errno.EREGION_MERGEING, 'moving'],
  [Errno.EREGION_SPLITING, 'moving'],
  [Errno.EREGION_TOMBSTONE, 'moving'],
  [Errno.EREGION_NEW, 'wait'],
  [Errno.EREGION_STANDBY, 'wait'],
  [Errno.EREGION_STATE, 'wait'],
  [Errno.EREGION_BUSY, 'wait'],
  [Errno.EREGION_PEER_CHANGEING, 'wait'],
  [Errno.ERAFT_INIT, 'wait'],
  [Errno.ERAFT_NOT_CONSISTENT_READ, 'wait'],
  [Errno.EREQUEST_FULL, 'wait'],
  [Errno.ETSO_NOT_AVAILABLE, 'wait'],
  [Errno.ERETRY_LATER, 'wait'],
  [Errno.EVECTOR_INDEX_NOT_READY, 'wait'],
  [Errno.ETXN_MEMORY_LOCK_CONFLICT, 'wait'],
  [Errno.ERAFT_COMMITLOG, 'unknown'],
  [Errno.ESYSTEM_DISK_CAPACITY_FULL, 'fail-here'],
])

/** Returns how the client handles a region's error number. Numbers without a rule fail the operation. */
export const retryActionFor = (errno: Errno): RetryAction => retryActions.get(errno) ?? 'fail'

/** Returns the back-off before the next attempt of an operation that has failed `failures` times, 1 or more. */
export const retryBackOffMs = (failures: number, random: Random): number => backOffMs(failures, 10, 500, random)
