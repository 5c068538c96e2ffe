import type { RegionEntry } from '#database/model/region'
import { regionIdsOfCommand, type CommandType } from '#database/model/region-command'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext, ReplicaReports } from '../coordinator-node-options'
import { jobs, stores, type MetaView } from '../meta/meta-table'
import { remainingCommands } from './jobs'
import { followerStatus } from './stores'

/** The commands that change a region's range or peers. A region executes one of them at a time. */
export const REGION_CHANGE_COMMANDS: ReadonlySet<CommandType> = new Set(['CMD_SPLIT', 'CMD_MERGE', 'CMD_CHANGE_PEER'])

/** Whether only the store that leads the region can execute the command. */
export const isForLeader = (type: CommandType): boolean =>
  REGION_CHANGE_COMMANDS.has(type) || type === 'CMD_TRANSFER_LEADER'

/**
 * Checks that no job is splitting or merging one of the regions, or changing its peers.
 * @throws SandboxError DINGODB_ERROR ETASK_LIST_CONFLICT
 */
export function requireNoPendingChange(view: MetaView, regionIds: readonly number[]): void {
  for (const job of view.list(jobs)) {
    const changingRegionIds = remainingCommands(job)
      .filter(({ type }) => REGION_CHANGE_COMMANDS.has(type))
      .flatMap(regionIdsOfCommand)
    const busyRegionId = regionIds.find((regionId) => changingRegionIds.includes(regionId))
    if (busyRegionId === undefined) continue
    const jobId = job.id
    const message = text('regionErrors.beingChanged', { region: busyRegionId, job: jobId, name: job.name })
    const advice = text('advice.afterJob')
    throw dingoError(Errno.ETASK_LIST_CONFLICT, message, { advice, details: { regionId: busyRegionId, jobId } })
  }
}

/**
 * Checks that a region, its stores and its replicas are all NORMAL, as a split or merge needs. Returns the leader's
 * store id.
 * @throws SandboxError DINGODB_ERROR with `errno`
 */
export function requireHealthy(view: MetaView, { reports }: ControlContext, region: RegionEntry, errno: Errno): number {
  const leaderId = requireLeader(view, { reports }, region, errno)
  for (const peer of region.peers) {
    const { storeId } = peer
    const replica = reports.replicaOn(storeId, region.id)
    if (!isOnline(view, storeId))
      throw notReadyError(region, errno, text('regionErrors.offline', { store: text.node(storeId) }))
    if (peer.role !== 'voter') {
      throw notReadyError(region, errno, text('regionErrors.noVoter', { store: text.node(storeId) }))
    }
    if (replica?.state !== 'NORMAL') {
      throw notReadyError(region, errno, text('regionErrors.notNormal', { store: text.node(storeId) }))
    }
    if (followerStatus(reports.replicaOn(leaderId, region.id), peer)?.installingSnapshot === true) {
      throw notReadyError(region, errno, text('regionErrors.receiving', { store: text.node(storeId) }))
    }
  }
  return leaderId
}

/**
 * Returns the id of the store that leads a region.
 * @throws SandboxError DINGODB_ERROR with `errno` if the region has no leader or is not NORMAL.
 */
export function requireLeader(
  view: MetaView,
  { reports }: Pick<ControlContext, 'reports'>,
  region: RegionEntry,
  errno: Errno,
): number {
  if (region.state !== 'REGION_NORMAL') {
    throw notReadyError(region, errno, text('regionErrors.state', { state: region.state }))
  }
  const leaderId = onlineLeader(view, reports, region.id)
  if (leaderId !== 0) return leaderId
  throw notReadyError(region, errno, text('regionErrors.noLeader'))
}

/** Returns the id of the store that leads a region, or 0 if it is unknown or the last known leader is offline. */
export function onlineLeader(view: MetaView, reports: Pick<ReplicaReports, 'leaderOf'>, regionId: number): number {
  const storeId = reports.leaderOf(regionId)
  return isOnline(view, storeId) ? storeId : 0
}

/** Whether a store sends heartbeats. */
export function isOnline(view: MetaView, storeId: number): boolean {
  return view.get(stores, storeId)?.state === 'STORE_NORMAL'
}

function notReadyError({ id }: RegionEntry, errno: Errno, reason: Text) {
  const message = text('regionErrors.notNow', { region: id, reason })
  return dingoError(errno, message, { advice: text('advice.later') })
}
