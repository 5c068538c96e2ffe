import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { CmdType } from '../../rpc/generated/dingodb/raft_pb'
import type { RegionChangeRequest } from '../../rpc/generated/sandbox/region_change_pb'
import { RegionChangeCommandSchema } from '../../rpc/generated/sandbox/region_change_pb'
import { epochMessage, epochOf, wireRangeOf, keyRangeOf } from '../../rpc/messages/region'
import { noBytes } from '../../shared/bytes'
import { SandboxError } from '../../shared/sandbox-error'
import { text } from '../../shared/words/text'
import type { Epoch } from '../../shared/model/epoch'
import type { RegionChange } from '../region-change'
import { freezeMessage, freezeOf } from '../../rpc/messages/freeze'

/** In log entries with these types, {@link RegionChange} is the whole command. */
export const regionChangeTypes: ReadonlySet<CmdType> = new Set([
  CmdType.SPLIT,
  CmdType.PREPARE_MERGE,
  CmdType.COMMIT_MERGE,
  CmdType.ROLLBACK_MERGE,
])

/** @param epoch the change has no effect at another one */
export function encodeRegionChange(regionId: number, epoch: Epoch, change: RegionChange): Uint8Array {
  const command = create(RegionChangeCommandSchema, {
    header: { regionId: BigInt(regionId), epoch: epochMessage(epoch) },
    request: requestOf(regionId, epoch, change),
  })
  return toBinary(RegionChangeCommandSchema, command)
}

function requestOf(regionId: number, epoch: Epoch, change: RegionChange) {
  const jobId = BigInt(change.jobId)
  switch (change.kind) {
    case 'split': {
      const regions = { fromRegionId: BigInt(regionId), toRegionId: BigInt(change.childId) }
      const value = { jobId, ...regions, splitKey: change.key, epoch: epochMessage(epoch) }
      return { cmdType: CmdType.SPLIT, change: { case: 'split', value } } as const
    }
    case 'freeze': {
      const value = { jobId, targetRegionId: BigInt(change.targetId) }
      return { cmdType: CmdType.PREPARE_MERGE, change: { case: 'prepareMerge', value } } as const
    }
    case 'unfreeze':
      return { cmdType: CmdType.ROLLBACK_MERGE, change: { case: 'rollbackMerge', value: { jobId } } } as const
    case 'merge': {
      const value = {
        jobId,
        sourceRegionId: BigInt(change.sourceId),
        sourceRegionEpoch: epochMessage(change.sourceEpoch),
        sourceRegionRange: wireRangeOf(change.sourceRange),
        prepareMergeLogId: BigInt(change.source.logIndex),
      }
      const source = freezeMessage(change.source)
      return { cmdType: CmdType.COMMIT_MERGE, change: { case: 'commitMerge', value }, source } as const
    }
  }
}

/** @throws SandboxError RAFT_STATE_MACHINE_FAILED for a damaged entry */
export function decodeRegionChange(bytes: Uint8Array): RegionChange {
  const { request } = fromBinary(RegionChangeCommandSchema, bytes)
  const change = request && changeOf(request)
  if (change !== undefined) return change
  throw new SandboxError('RAFT_STATE_MACHINE_FAILED', text('dataErrors.entryNewer', { what: 'RegionChange' }))
}

function changeOf({ change, source }: RegionChangeRequest): RegionChange | undefined {
  const jobId = Number(change.value?.jobId ?? 0n)
  switch (change.case) {
    case 'split':
      return { kind: 'split', jobId, childId: Number(change.value.toRegionId), key: change.value.splitKey }
    case 'prepareMerge':
      return { kind: 'freeze', jobId, targetId: Number(change.value.targetRegionId) }
    case 'rollbackMerge':
      return { kind: 'unfreeze', jobId }
    case 'commitMerge': {
      const { sourceRegionId, sourceRegionEpoch, sourceRegionRange } = change.value
      if (source === undefined) return undefined
      return {
        kind: 'merge',
        jobId,
        sourceId: Number(sourceRegionId),
        sourceEpoch: epochOf(sourceRegionEpoch),
        sourceRange: keyRangeOf(sourceRegionRange ?? { startKey: noBytes, endKey: noBytes }),
        source: freezeOf(source),
      }
    }
    default:
      return undefined
  }
}
