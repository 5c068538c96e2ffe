import { compareBytes } from '../../../base/bytes/bytes'
import { bytesToHex } from '../../../base/bytes/hex'
import { commandsOf } from '../../model/job'
import type { RegionCommand } from '../../model/region-command'
import { isIndexSplitKey } from '../../model/keys/vector-key'
import { text } from '../../../words/database/text'
import { dingoError } from '../../rpc/errors/dingo-error'
import { IdEpochType } from '../../rpc/generated/dingodb/coordinator_pb'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import type { MetaView } from '../meta/meta-table'
import { archivedJobs, jobs, regions } from '../meta/meta-table'
import { planJob } from './jobs'
import { requireBoundary } from './key-ranges'
import { requireHealthy, requireNoChange } from './region-checks'
import { requireRegion, requireRoomForRegions, requireWritable, takeRegionId } from './regions'

/**
 * Plans to split a region at a key. The new region, the child, takes the keys below it. The region map changes when a store reports the
 * split.
 *
 * @param childId 0 for the next unused region id. A split that is repeated with the same id has no effect.
 * @returns the id of the job
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND, ETASK_LIST_CONFLICT, EKEY_INVALID, ESPLIT_STATUS_ILLEGAL,
 * ESYSTEM_CLUSTER_READ_ONLY, EREGION_COUNT_EXCEED_LIMIT, EREGION_UNAVAILABLE
 */
export function planSplit(
  draft: MetaDraft,
  context: ControlContext,
  regionId: number,
  key: Uint8Array,
  childId = 0,
): number {
  const earlier = childId === 0 ? undefined : findSplit(draft, regionId, childId, key)
  if (earlier !== undefined) return earlier
  const region = requireRegion(draft, regionId)
  requireNoChange(draft, [regionId])
  const { range, epoch } = region
  const isInside = compareBytes(range.start, key) < 0 && compareBytes(key, range.end) < 0
  if (!isInside) {
    throw dingoError(Errno.EKEY_INVALID, text('regionErrors.splitKey', { region: regionId, key: bytesToHex(key) }))
  }
  requireBoundary(key)
  // DingoDB's coordinators accept such a key, and then repeat the job for ever.
  if (region.vectorIndex !== undefined && !isIndexSplitKey(key)) {
    throw dingoError(Errno.EKEY_INVALID, text('regionErrors.splitAtId', { region: regionId }))
  }
  const leaderId = requireHealthy(draft, context, region, Errno.ESPLIT_STATUS_ILLEGAL) // @stage coordinator.validateSplit
  requireWritable(draft)
  requireRoomForRegions(draft, context, 1)
  const id = takeRegionId(draft, childId)
  // No other region gets the id before the child exists.
  draft.useIdsUpTo(IdEpochType.ID_NEXT_REGION, id)
  return planJob(draft, context, 'SplitRegion', [
    [{ type: 'CMD_SPLIT', storeId: leaderId, regionId, epoch, childId: id, key }],
    [{ kind: 'entry', regionId: id, state: 'REGION_NORMAL' }],
  ])
}

/** The job that splits the region in this way, or has done so. Clients repeat requests whose answers were lost. */
function findSplit(view: MetaView, regionId: number, childId: number, key: Uint8Array): number | undefined {
  const isSame = (command: RegionCommand): boolean =>
    command.type === 'CMD_SPLIT' &&
    command.regionId === regionId &&
    command.childId === childId &&
    compareBytes(command.key, key) === 0
  const find = (table: typeof jobs) => view.list(table).find((job) => commandsOf(job).some(isSame))
  const job = find(jobs) ?? (view.get(regions, childId) && find(archivedJobs))
  return job?.id
}
