import { assert } from '../../shared/assert'
import { compareBytes } from '../../shared/bytes'
import type { KeyRange } from '../../shared/model/key-range'
import type { SandboxError } from '../../shared/sandbox-error'
import { dingoError } from '../../rpc/dingo-error'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import type { Epoch } from '../../shared/model/epoch'
import type { EngineRegion, EngineRegionPeers } from '../engine-region'
import { PLACEHOLDER } from '../region-change'
import type { MergeChange, RegionChange, RegionEvent, SplitChange } from '../region-change'
import type { RegionRecords, RegionUpdate } from '../region-update'
import { regionRefusalOf, wrongEpoch } from './apply-commands'
import type { VersionBounds } from '../../shared/model/replica'
import { shortHex } from '../../shared/hex'
import { text } from '../../shared/words/text'
import { markCovered } from '../../shared/coverage-points'

export interface DecidedChange {
  readonly updates: readonly RegionUpdate[]
  readonly event: RegionEvent
  /** Of the region, after the change. */
  readonly bounds: VersionBounds
  /** A region that begins with these bounds, and without an applied entry. */
  readonly childId?: number
  /** Keys that no replica here owns any more. */
  readonly deletedRange?: KeyRange
}

interface ChangeContext {
  readonly region: EngineRegion
  readonly records: RegionRecords
  readonly bounds: VersionBounds
  readonly members: EngineRegionPeers
  /** Of the log entry. */
  readonly index: number
}

/**
 * Decides what a log entry changes. The decision depends only on the entry and the region's own state, so that it is the
 * same on every replica.
 *
 * @param epoch for which the change was planned
 * @returns or the error that refuses it everywhere
 */
export function decideChange(change: RegionChange, epoch: Epoch, context: ChangeContext): DecidedChange | SandboxError {
  const { region, bounds, index } = context
  const { id: regionId } = region
  const { jobId } = change
  const isOwnFreeze = change.kind === 'unfreeze' && region.frozen !== undefined && region.lastChangeJobId === jobId
  const refusal = isOwnFreeze ? undefined : regionRefusalOf(epoch, region)
  if (refusal !== undefined) return refusal
  if (!isOwnFreeze && epoch.confVersion !== region.epoch.confVersion) return wrongEpoch(epoch, region)
  const next = { confVersion: region.epoch.confVersion, version: region.epoch.version + 1 }
  const event: RegionEvent = { kind: 'changed', regionId }
  switch (change.kind) {
    case 'split':
      return decideSplit(change, next, context)
    case 'freeze': {
      const frozen = { ...onlyVersionBounds(bounds), logIndex: index }
      return { updates: [{ regionId, jobId, epoch: next, state: 'frozen', frozen }], event, bounds }
    }
    case 'unfreeze':
      return { updates: [{ regionId, jobId, epoch: next, state: 'normal' }], event, bounds }
    case 'merge':
      return decideMerge(change, context)
  }
}

function decideSplit(
  { jobId, childId, key }: SplitChange,
  epoch: Epoch,
  { region, records, bounds, members }: ChangeContext,
): DecidedChange | SandboxError {
  const { id: regionId, range } = region
  if (compareBytes(range.start, key) >= 0 || compareBytes(key, range.end) >= 0) {
    const refused = text('regionErrors.splitKey', { region: regionId, key: shortHex(key) })
    return dingoError(Errno.EKEY_INVALID, refused, { details: { regionId } })
  }
  const childRange = { start: range.start, end: key }
  const parent: RegionUpdate = { regionId, jobId, epoch, range: { start: key, end: range.end } }
  const isHere = records.isUnknown(childId)
  const event: RegionEvent = { kind: 'split', regionId, childId, isHere }
  // The child was deleted here, or already waits for a snapshot from its group.
  if (!isHere) {
    markCovered('a replica splits after its new region was deleted or got a snapshot')
    return { updates: [parent], event, bounds, deletedRange: childRange }
  }
  const child: RegionUpdate = {
    regionId: childId,
    parentId: regionId,
    jobId,
    epoch: { confVersion: 1, version: epoch.version },
    range: childRange,
    members,
    state: 'normal',
  }
  return { updates: [parent, child], event, bounds, childId }
}

function decideMerge(
  { jobId, sourceId, sourceRange, sourceEpoch, source }: MergeChange,
  { region, records, bounds }: ChangeContext,
): DecidedChange | SandboxError {
  const { id: regionId, range, epoch } = region
  const isBefore = compareBytes(sourceRange.end, range.start) === 0
  if (!isBefore && compareBytes(range.end, sourceRange.start) !== 0) {
    const regions = { source: sourceId, target: regionId }
    const refused = text('regionErrors.notMerged', { ...regions, reason: text('regionErrors.notNeighbours') })
    return dingoError(Errno.EREGION_NOT_NEIGHBOR, refused, { details: { regionId, sourceId } })
  }
  const union = isBefore ? { start: sourceRange.start, end: range.end } : { start: range.start, end: sourceRange.end }
  const [local, another] = records.regionsIn(sourceRange, regionId)
  const isFrozenSource = local?.id === sourceId && local.frozen?.logIndex === source.logIndex
  // A replica without the source's keys would silently lack them from now on.
  assert(isFrozenSource && another === undefined, 'a replica that merges has the frozen source beside it', {
    regionId,
    sourceId,
  })
  const version = Math.max(epoch.version, sourceEpoch.version) + 1
  const target: RegionUpdate = { regionId, jobId, epoch: { confVersion: epoch.confVersion, version }, range: union }
  return {
    updates: [target, mergedUpdate(sourceId, jobId)],
    event: { kind: 'merged', regionId, sourceIds: [sourceId] },
    bounds: greaterBounds(bounds, source),
  }
}

/** For a region whose keys another one has taken. */
export const mergedUpdate = (regionId: number, jobId: number): RegionUpdate => ({
  regionId,
  jobId,
  state: 'merged',
  range: PLACEHOLDER,
})

export const onlyVersionBounds = ({ maxAppliedTs, maxEndingTs, safePoint }: VersionBounds): VersionBounds => ({
  maxAppliedTs,
  maxEndingTs,
  safePoint,
})

const greater = (left: bigint, right: bigint): bigint => (left > right ? left : right)

const greaterBounds = (left: VersionBounds, right: VersionBounds): VersionBounds => ({
  maxAppliedTs: greater(left.maxAppliedTs, right.maxAppliedTs),
  maxEndingTs: greater(left.maxEndingTs, right.maxEndingTs),
  safePoint: greater(left.safePoint, right.safePoint),
})
