import type { SandboxError } from '#base/errors/sandbox-error'
import { commandsOf, type Job } from '#database/model/job'
import type { Peer } from '#database/model/peer'
import type { RegionEntry } from '#database/model/region'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { jobs } from '../meta/meta-table'
import { archiveJob, currentOperations, planJob } from './jobs'
import { requireReplicated } from './plan-peer-change'
import { requireRegion } from './regions'
import { followerStatus, requireStore, withCurrentLocations } from './stores'

const TRANSFER_DEADLINE_MS = 10_000

/**
 * Plans to make another store lead a region. Replaces an earlier transfer of the region that has not ended.
 * @param isForced whether to allow a region in STANDBY. Unlike in DingoDB, a busy region needs no force.
 * @returns the id of the job
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND, EREGION_STATE, ESTORE_NOT_FOUND, EILLEGAL_PARAMTETERS,
 * EREGION_BUSY, ERETRY_LATER, ECHANGE_PEER_STORE_ENGINE_NOT_MATCH
 */
export function planTransfer(
  draft: MetaDraft,
  context: ControlContext,
  regionId: number,
  storeId: number,
  isForced = false,
): number {
  const region = requireRegion(draft, regionId)
  requireTransferableState(region, isForced)
  requireReplicated(region)
  const leaderId = context.reports.leaderOf(regionId)
  const peer = requireTarget(draft, context, region, storeId, leaderId) // @stage coordinator.validateTransfer
  if (leaderId === 0) {
    const message = text('regionErrors.unknownLeader', { region: regionId })
    throw dingoError(Errno.ERETRY_LATER, message, { advice: text('advice.again') })
  }
  for (const job of draft.list(jobs)) {
    const isEarlierTransfer = commandsOf(job).some(
      (command) => command.type === 'CMD_TRANSFER_LEADER' && command.regionId === regionId,
    )
    if (isEarlierTransfer) archiveJob(draft, context, job, 'CANCELLED')
  }
  return planJob(draft, context, 'TransferLeader', [
    [{ type: 'CMD_TRANSFER_LEADER', storeId: leaderId, regionId, peer, isForced }],
    [{ kind: 'replica', storeId, regionId, mustLead: true }],
  ])
}

/** Returns an error if a leadership transfer has missed its deadline. Another election may have deposed the target before it reported. */
export function findTransferFailure(context: ControlContext, job: Job): SandboxError | undefined {
  const isWaiting = job.name === 'TransferLeader' && job.nextStep > 0
  if (!isWaiting || context.jobWaits.elapsedMs(job.id) <= TRANSFER_DEADLINE_MS) return undefined
  const store = text.node(currentOperations(job)[0]?.storeId ?? 0)
  const message = text('regionErrors.notLeadingInTime', { store, seconds: TRANSFER_DEADLINE_MS / 1_000 })
  return dingoError(Errno.ERETRY_LATER, message, { advice: text('advice.again') })
}

function requireTransferableState({ id, state }: RegionEntry, isForced: boolean): void {
  if (state === 'REGION_NORMAL' || (isForced && state === 'REGION_STANDBY')) return
  const message = text('regionErrors.notTransferred', { region: id, state })
  throw dingoError(Errno.EREGION_STATE, message)
}

function requireTarget(
  draft: MetaDraft,
  { reports }: ControlContext,
  { id, peers }: RegionEntry,
  storeId: number,
  leaderId: number,
): Peer {
  const illegalArgument = (reason: Text) => dingoError(Errno.EILLEGAL_PARAMTETERS, reason)
  const textValues = { region: id, store: text.node(storeId) }
  const peer = withCurrentLocations(draft, peers).find((candidate) => candidate.storeId === storeId)
  if (peer === undefined) throw dingoError(Errno.ESTORE_NOT_FOUND, text('regionErrors.noReplica', textValues))
  if (storeId === leaderId) throw illegalArgument(text('regionErrors.leadsAlready', textValues))
  if (peer.role !== 'voter') throw illegalArgument(text('regionErrors.learner', textValues))
  if (requireStore(draft, storeId).state !== 'STORE_NORMAL') {
    throw dingoError(Errno.ESTORE_NOT_FOUND, text('regionErrors.cannotLead', { store: text.node(storeId) }))
  }
  if (followerStatus(reports.replicaOn(leaderId, id), peer)?.installingSnapshot !== true) return peer
  throw dingoError(Errno.EREGION_BUSY, text('regionErrors.installing', textValues), { advice: text('advice.later') })
}
