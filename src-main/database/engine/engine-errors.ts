import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { nodeOfMember } from '../model/member-id'
import type { Refused } from '../raft/node/outcome'
import type { ShortageCode } from '../raw-engines/native-errors'
import { dingoError } from '../rpc/errors/dingo-error'

/** Creates the ERAFT_NOT_FOUND error for a region that has no replica on this store. */
export function replicaNotFound(regionId: number): SandboxError {
  return dingoError(Errno.ERAFT_NOT_FOUND, text('dataErrors.noReplica', { region: regionId }), {
    advice: text('advice.lookUp'),
    details: { regionId },
  })
}

/** Creates an ERAFT_NOTLEADER error that names the leader's store. `leaderId` is a Raft member id, or 0 if unknown. */
export function notLeader(regionId: number, leaderId: number): SandboxError {
  const leader = nodeOfMember(leaderId)
  if (leader === 0) {
    return dingoError(Errno.ERAFT_NOTLEADER, text('storeErrors.unknownLeader', { region: regionId }), {
      advice: text('advice.soonOrOther'),
      details: { regionId },
    })
  }
  return dingoError(
    Errno.ERAFT_NOTLEADER,
    text('storeErrors.otherLeader', { region: regionId, store: text.node(leader) }),
    {
      storeId: leader,
      details: { regionId, leader },
    },
  )
}

export function regionExists(regionId: number): SandboxError {
  return dingoError(Errno.EREGION_EXIST, text('storeErrors.exists', { region: regionId }), { details: { regionId } })
}

/** Creates the error for a read below the safe point, whose versions may have been garbage-collected. */
export function versionsRemoved(ts: bigint, safePoint: bigint): SandboxError {
  return dingoError(
    Errno.ETXN_LT_GC_SAFE_POINT,
    text('storeErrors.versionsRemoved', { timestamp: String(ts), safePoint: String(safePoint) }),
    { advice: text('advice.laterTimestamp'), details: { ts, safePoint } },
  )
}

/** Creates the error for a transaction that tries to lock keys although it began at or before the safe point. */
export function transactionTooOld(startTs: bigint, safePoint: bigint): SandboxError {
  return dingoError(
    Errno.ETXN_LT_GC_SAFE_POINT,
    text('storeErrors.tooOld', { timestamp: String(startTs), safePoint: String(safePoint) }),
    { advice: text('advice.beginAgain'), details: { startTs, safePoint } },
  )
}

/**
 * Creates the error for a commit or status check whose records may have been garbage-collected. The transaction may have
 * committed, so its client must not simply repeat it, as it would after ETXN_LT_GC_SAFE_POINT.
 */
export function commitForgotten(startTs: bigint, safePoint: bigint): SandboxError {
  return dingoError(
    Errno.EILLEGAL_PARAMTETERS,
    text('storeErrors.commitForgotten', { timestamp: String(startTs), safePoint: String(safePoint) }),
    { advice: text('advice.readToSee'), details: { startTs, safePoint } },
  )
}

/** Creates the CANCELLED error for a request that its caller has abandoned. */
export function requestCancelled(regionId: number): SandboxError {
  return new SandboxError('CANCELLED', text('requestErrors.givenUp', { region: regionId }), { details: { regionId } })
}

export function engineClosed(): SandboxError {
  return dingoError(Errno.ERAFT_NOT_FOUND, text('storeErrors.closed'), { advice: text('advice.soonOrOther') })
}

/** Creates the error for a write that is refused for lack of disk space or file descriptors. */
export const writesRefused = (regionId: number, shortage: ShortageCode, cause: unknown): SandboxError =>
  dingoError(
    shortage === 'DISK_FULL' ? Errno.ESYSTEM_DISK_CAPACITY_FULL : Errno.EREGION_UNAVAILABLE,
    text(`storeErrors.${shortage}`, { region: regionId }),
    { details: { regionId }, cause },
  )

/** Returns the shortage that caused an error, directly or through its `cause`. */
export function shortageOf(thrown: unknown): ShortageCode | undefined {
  for (let error = thrown; error instanceof Error; error = error.cause) {
    if (SandboxError.is(error, 'DISK_FULL')) return 'DISK_FULL'
    if (SandboxError.is(error, 'DISK_OPEN_FILE_LIMIT')) return 'DISK_OPEN_FILE_LIMIT'
  }
  return undefined
}

/** Creates the error for a request to a stopped replica. `failure` is the error that stopped it, if any. */
export function replicaStopped(regionId: number, failure: SandboxError | undefined): SandboxError {
  const shortage = shortageOf(failure)
  return shortage === undefined ? replicaNotFound(regionId) : writesRefused(regionId, shortage, failure)
}

/** Converts a refusal by the Raft node to the DingoDB error that the client gets. */
export function refusalError(
  regionId: number,
  { code, leader }: Refused,
  failure: SandboxError | undefined,
): SandboxError {
  switch (code) {
    case 'UNCOMMITTED_LIMIT':
      return dingoError(Errno.EREQUEST_FULL, text('storeErrors.full', { region: regionId }), {
        advice: text('advice.soon'),
        details: { regionId },
      })
    case 'NOT_READY':
      return dingoError(Errno.ERAFT_NOTLEADER, text('storeErrors.applying', { region: regionId }), {
        advice: text('advice.soon'),
        details: { regionId },
      })
    case 'NODE_STOPPED':
      return replicaStopped(regionId, failure)
    default:
      return notLeader(regionId, leader)
  }
}

/** Returns the error for a region that is busy with another split, merge or membership change. */
export function changeRefused(regionId: number): SandboxError {
  return dingoError(Errno.EREGION_PEER_CHANGEING, text('storeErrors.changing', { region: regionId }), {
    advice: text('advice.soon'),
    details: { regionId },
  })
}

/** Creates the ERAFT_COMMITLOG error for a write that another leader may still commit. */
export function outcomeUnknown(regionId: number, failure: SandboxError | undefined): SandboxError {
  const shortage = shortageOf(failure)
  const reason = shortage === undefined ? failure?.fullText : text(`storeErrors.${shortage}`, { region: regionId })
  const message = text('storeErrors.outcomeUnknown', { region: regionId })
  return dingoError(Errno.ERAFT_COMMITLOG, reason === undefined ? message : [message, reason], {
    advice: text('advice.readKey'),
    details: { regionId },
  })
}
