import { compareBytes } from '#base/bytes/bytes'
import { checkBoundary, limitsOfStores } from '#database/engine/cluster-limits'
import { isIndexSplitKey } from '#database/model/keys/vector-key'
import { usesRaft } from '#database/model/region'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { stores } from '../meta/meta-table'
import { planJob } from './jobs'
import { requireHealthy, requireNoPendingChange } from './region-checks'
import { nextRegionId, requireRegion, requireRoomForRegions, requireWritable } from './regions'

/**
 * Plans to split a region at a key, and returns the job's id. The new region, the child, takes the keys below that key.
 * The region map changes when a store reports the split.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND, ETASK_LIST_CONFLICT, EKEY_INVALID, ESPLIT_STATUS_ILLEGAL,
 * ESYSTEM_CLUSTER_READ_ONLY, EREGION_COUNT_EXCEED_LIMIT, EREGION_DISABLE_SPLIT, EILLEGAL_PARAMTETERS
 */
export function planSplit(draft: MetaDraft, context: ControlContext, regionId: number, key: Uint8Array): number {
  const region = requireRegion(draft, regionId)
  requireNoPendingChange(draft, [regionId])
  if (!usesRaft(region)) {
    throw dingoError(Errno.EREGION_DISABLE_SPLIT, text('storeErrors.withoutRaft', { region: regionId }))
  }
  const { range, epoch } = region
  const isInside = compareBytes(range.start, key) < 0 && compareBytes(key, range.end) < 0
  if (!isInside) {
    const errno = key.length === 0 ? Errno.EILLEGAL_PARAMTETERS : Errno.EKEY_INVALID
    throw dingoError(errno, text('regionErrors.splitKey', { region: regionId, key: text.key(key) }))
  }
  checkBoundary(key, limitsOfStores(draft.list(stores)))
  // DingoDB's coordinators accept such a key, and then repeat the job for ever.
  if (region.vectorIndex !== undefined && !isIndexSplitKey(key)) {
    throw dingoError(Errno.EKEY_INVALID, text('regionErrors.splitAtId', { region: regionId }))
  }
  const leaderId = requireHealthy(draft, context, region, Errno.ESPLIT_STATUS_ILLEGAL) // @stage coordinator.validateSplit
  requireWritable(draft)
  requireRoomForRegions(draft, context, 1)
  const childId = nextRegionId(draft)
  return planJob(draft, context, 'SplitRegion', [
    [{ type: 'CMD_SPLIT', storeId: leaderId, regionId, epoch, childId, key }],
    [{ kind: 'entry', regionId: childId, state: 'REGION_NORMAL' }],
  ])
}
