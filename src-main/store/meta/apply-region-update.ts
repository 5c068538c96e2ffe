import { clone, create } from '@bufbuild/protobuf'
import { encodeRange } from '../../engine/mvcc/version-codec'
import { freezeMessage } from '../../rpc/messages/freeze'
import type { RegionUpdate } from '../../engine/region-update'
import { epochText } from '../../shared/model/epoch'
import { incarnationOf, nodeOfMember } from '../../shared/member-id'
import type { Location, Peer, RegionDefinition } from '../../rpc/generated/dingodb/common_pb'
import {
  LocationSchema,
  PeerRole,
  PeerSchema,
  RangeSchema,
  RegionDefinitionSchema,
  RegionEpochSchema,
  StoreRegionState,
} from '../../rpc/generated/dingodb/common_pb'
import type { Region } from '../../rpc/generated/dingodb/store_internal_pb'
import { RegionSchema } from '../../rpc/generated/dingodb/store_internal_pb'
import { FrozenRegionSchema } from '../../rpc/generated/sandbox/replica_report_pb'
import { RegionDetailsSchema } from '../../rpc/generated/sandbox/storage_pb'
import { childRegionName } from '../../rpc/region-name'
import { wireRangeOf } from '../../rpc/messages/region'
import { assert } from '../../shared/assert'
import { compareBytes } from '../../shared/bytes'
import { isPlaceholder } from '../region/store-region'

/** The current addresses of a store, as far as they are known. */
export type LocatePeer = (storeId: number) => {
  readonly server?: Pick<Location, 'host' | 'port'> | undefined
  readonly raft?: Pick<Location, 'host' | 'port'> | undefined
}

const states = {
  normal: StoreRegionState.NORMAL,
  frozen: StoreRegionState.MERGING,
  merged: StoreRegionState.TOMBSTONE,
} as const

/** @param base the region's record, or that of its parent for a new region */
export function applyRegionUpdate(base: Region, update: RegionUpdate, locate: LocatePeer): Region {
  const { regionId, parentId, range, epoch, members, state, frozen, jobId } = update
  const record = clone(RegionSchema, base)
  const definition = (record.definition ??= create(RegionDefinitionSchema))
  const details = (record.sandbox ??= create(RegionDetailsSchema))
  if (parentId !== undefined) becomeChild(record, definition, regionId, parentId)
  else checkProgress(definition, update, details.isJoining)
  if (range !== undefined) {
    definition.range = create(RangeSchema, wireRangeOf(range))
    record.encodeRange = create(RangeSchema, wireRangeOf(isPlaceholder(range) ? range : encodeRange(range)))
  }
  if (epoch !== undefined) {
    const { confVersion, version } = epoch
    definition.epoch = create(RegionEpochSchema, { confVersion: BigInt(confVersion), version: BigInt(version) })
  }
  if (members !== undefined) definition.peers = peersOf(definition.peers, members, locate)
  if (state !== undefined) {
    // A store that is deleting its replica continues, unless its keys belong to another region now.
    const isLeaving = parentId === undefined && record.state === StoreRegionState.DELETING && state !== 'merged'
    const next = isLeaving ? record.state : states[state]
    if (parentId === undefined && record.state !== next) record.historyStates.push(record.state)
    record.state = next
    details.isJoining = false
    if (frozen === undefined) delete details.frozen
    else details.frozen = create(FrozenRegionSchema, freezeMessage(frozen))
  }
  if (jobId !== undefined) record.lastChangeJobId = BigInt(jobId)
  return record
}

function becomeChild(record: Region, definition: RegionDefinition, regionId: number, parentId: number): void {
  record.id = BigInt(regionId)
  record.parentId = BigInt(parentId)
  record.historyStates = []
  record.leaderId = 0n
  definition.id = BigInt(regionId)
  definition.name = childRegionName(definition.name, regionId)
}

/** @param isJoining the replica takes members and range from a snapshot, which may be older than its membership here */
function checkProgress(
  { id, epoch, range: before }: RegionDefinition,
  { range, epoch: next }: RegionUpdate,
  isJoining: boolean,
): void {
  if (next === undefined) return
  const { confVersion = 0n, version = 0n } = epoch ?? {}
  const details = { regionId: id, confVersion, version, next: epochText(next) }
  const isBack = (!isJoining && next.confVersion < Number(confVersion)) || next.version < Number(version)
  assert(!isBack, 'the epoch of a region never goes back', details)
  const hasNone = isJoining && before !== undefined && compareBytes(before.startKey, before.endKey) > 0
  const isSameRange =
    range === undefined ||
    hasNone ||
    (before !== undefined &&
      compareBytes(range.start, before.startKey) === 0 &&
      compareBytes(range.end, before.endKey) === 0)
  assert(isSameRange || next.version > Number(version), 'the range of a region changes only with its version', details)
}

function peersOf(known: readonly Peer[], members: NonNullable<RegionUpdate['members']>, locate: LocatePeer): Peer[] {
  const peerOf = (role: PeerRole) => (memberId: number) => {
    const storeId = nodeOfMember(memberId)
    const before = known.find((peer) => Number(peer.storeId) === storeId)
    const { server = before?.serverLocation, raft = before?.raftLocation } = locate(storeId)
    const raftLocation = create(LocationSchema, { ...address(raft), index: incarnationOf(memberId) })
    const serverLocation = server && create(LocationSchema, address(server))
    return create(PeerSchema, {
      storeId: BigInt(storeId),
      role,
      raftLocation,
      ...(serverLocation && { serverLocation }),
    })
  }
  return [...members.voters.map(peerOf(PeerRole.VOTER)), ...members.learners.map(peerOf(PeerRole.LEARNER))]
}

const address = (location: Pick<Location, 'host' | 'port'> | undefined) => ({
  host: location?.host ?? '',
  port: location?.port ?? 0,
})
