import { checkRegionSize, limitsOfStores } from '#database/engine/cluster-limits'
import { checkOpenFileLimit } from '#database/engine/open-files'
import { isSameEpoch } from '#database/model/epoch'
import { commandsOf } from '#database/model/job'
import type { Region, RegionEntry, RegionStateName } from '#database/model/region'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { clusterFlags, deletedRegions, jobs, regions, stores, type MetaView } from '../meta/meta-table'
import type { DeletedRegion } from '../meta/row-codecs'
import { planJob } from './jobs'

/** Every replica is open in its store, and takes memory and time at each start. */
const MAX_REGIONS = 10_000

/**
 * Returns the region with this id.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND
 */
export function requireRegion(view: MetaView, regionId: number): RegionEntry {
  const region = view.get(regions, regionId)
  if (region !== undefined) return region
  throw dingoError(Errno.EREGION_NOT_FOUND, text('regionErrors.noRegion', { region: regionId }))
}

/**
 * Checks that the cluster has not been forced into read-only mode.
 * @throws SandboxError DINGODB_ERROR ESYSTEM_CLUSTER_READ_ONLY
 */
export function requireWritable(view: MetaView): void {
  const flags = view.get(clusterFlags, 0)
  if (flags?.isForceReadOnly !== true) return
  const reason = flags.forceReadOnlyReason === '' ? text('regionErrors.noReason') : flags.forceReadOnlyReason
  throw dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, text('regionErrors.readOnly', { reason }))
}

/**
 * Checks that the cluster may have `count` more regions. It also fails if this process, which may run stores, is about
 * to run out of file descriptors.
 * @throws SandboxError DINGODB_ERROR EREGION_COUNT_EXCEED_LIMIT
 */
export function requireRoomForRegions(view: MetaView, context: ControlContext, count: number): void {
  checkOpenFileLimit(context)
  if (view.list(regions).length + count <= MAX_REGIONS) return
  throw dingoError(Errno.EREGION_COUNT_EXCEED_LIMIT, text('regionErrors.tooManyRegions', { count: MAX_REGIONS }))
}

/**
 * Plans a region in state NEW with epoch 1-1, and the job that creates it on its stores. The caller has checked its range and peers.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if the definition is too large
 */
export function planRegion(
  draft: MetaDraft,
  context: ControlContext,
  definition: Omit<Region, 'epoch' | 'revision'> & Pick<RegionEntry, 'type'>,
): void {
  const region: RegionEntry = {
    ...definition,
    epoch: { confVersion: 1, version: 1 },
    revision: 0,
    state: 'REGION_NEW',
    changeCount: 0,
    createdAtMs: context.wallTimeMs(),
    deletedAtMs: 0,
  }
  checkRegionSize(region, limitsOfStores(draft.list(stores)))
  draft.put(regions, region.id, region)
  const createCommand = { type: 'CMD_CREATE', regionId: region.id, region, isJoining: false } as const
  planJob(draft, context, 'CreateRegion', [region.peers.map(({ storeId }) => ({ ...createCommand, storeId }))])
}

/** Allocates the next unused region id, skipping those that clients have chosen themselves. */
export function nextRegionId(draft: MetaDraft): number {
  let regionId = draft.nextId(IdEpochType.ID_NEXT_REGION)
  while (isKnownRegion(draft, regionId)) regionId = draft.nextId(IdEpochType.ID_NEXT_REGION)
  return regionId
}

/** Whether a region with this id exists or has existed. */
export function isKnownRegion(view: MetaView, regionId: number): boolean {
  return view.get(regions, regionId) !== undefined || view.get(deletedRegions, regionId) !== undefined
}

/**
 * Returns the id for a new region: `wantedId` if it is positive, and otherwise the next unused one.
 * @throws SandboxError DINGODB_ERROR EREGION_UNAVAILABLE if the id is or was in use.
 */
export function takeRegionId(draft: MetaDraft, { reports }: ControlContext, wantedId: number): number {
  if (wantedId <= 0) return nextRegionId(draft)
  const isOnStore = draft.list(stores).some(({ id }) => reports.replicaOn(id, wantedId) !== undefined)
  if (!isOnStore && !isKnownRegion(draft, wantedId) && !isChildOfSplit(draft, wantedId)) return wantedId
  throw dingoError(Errno.EREGION_UNAVAILABLE, text('coordinatorRequests.regionIdUsed', { wantedId }))
}

/** Whether a running split will create the region. */
function isChildOfSplit(view: MetaView, regionId: number): boolean {
  return view
    .list(jobs)
    .flatMap(commandsOf)
    .some((command) => command.type === 'CMD_SPLIT' && command.childId === regionId)
}

/** Changes the state of a region and increments its change count. Does nothing if the state is the same. */
export function setRegionState(draft: MetaDraft, region: RegionEntry, state: RegionStateName): void {
  if (region.state !== state) draft.put(regions, region.id, { ...region, state, changeCount: region.changeCount + 1 })
}

/** Returns the row that represents a region in the table of deleted regions. */
export function asDeleted(region: RegionEntry, context: ControlContext): DeletedRegion {
  return { ...region, state: 'REGION_DELETED', changeCount: region.changeCount + 1, deletedAtMs: context.wallTimeMs() }
}

/** No region changes this often between two reports. An epoch never goes back, so an absurd one would stay in the map. */
const MAX_EPOCH_STEP = 1_000_000

/** Whether a reported epoch follows a known one. Both numbers of an epoch only grow. */
export function isNewer({ epoch }: Region, { epoch: known }: Region): boolean {
  const steps = [epoch.confVersion - known.confVersion, epoch.version - known.version]
  return steps.every((step) => step >= 0 && step <= MAX_EPOCH_STEP) && !isSameEpoch(epoch, known)
}
