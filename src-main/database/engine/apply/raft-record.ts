import { fromBinary } from '@bufbuild/protobuf'
import { bytesFieldSize, numberFieldSize, ProtobufWriter, tagSize, varint64Size } from '#base/bytes/protobuf-writer'
import { rangeCovers, rangesOverlap } from '#database/model/key-range'
import type { Replica, VersionBounds } from '#database/model/replica'
import {
  fromStoredMembership,
  storedMembershipSize,
  toStoredMembership,
  writeStoredMembership,
} from '#database/raft/common/stored-membership'
import type { AppliedState } from '#database/raft/node/state-machine'
import type { RawEngine, RawReader } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { RaftMetaSchema } from '#proto/sandbox/storage_pb'
import { dataFamilies } from '../data-families'
import type { MvccStore } from '../mvcc/mvcc-store'
import { encodeRange } from '../mvcc/version-codec'

export const META_FAMILY = 'meta'

// Field numbers of the RaftMeta message.
const MEMBERSHIP_FIELD = 1000
const MAX_APPLIED_TS_FIELD = 1001
const MAX_ENDING_TS_FIELD = 1003
const SAFE_POINT_FIELD = 1004
const HISTORY_START_TS_FIELD = 1005
const TIMESTAMP_TAG_BYTES = tagSize(SAFE_POINT_FIELD)

/** A replica's apply position, written in the same batch as its data. */
export interface RaftRecord extends VersionBounds {
  readonly applied: AppliedState
}

export const EMPTY_RAFT_RECORD: RaftRecord = {
  applied: {
    last: { index: 0, term: 0 },
    membership: { voters: [], oldVoters: [], learners: [] },
  },
  maxAppliedTs: 0n,
  maxEndingTs: 0n,
  safePoint: 0n,
}

/** Returns the key of a replica's Raft record: `META_RAFT_<id>`. */
export function raftRecordKey(regionId: number): Uint8Array {
  return new TextEncoder().encode(`META_RAFT_${regionId}`)
}

/** Reads a region's Raft record. Returns {@link EMPTY_RAFT_RECORD} if there is none. */
export async function readRaftRecord(reader: RawReader, regionId: number): Promise<RaftRecord> {
  const bytes = await reader.get(raftRecordKey(regionId), { columnFamily: META_FAMILY })
  return bytes === undefined ? EMPTY_RAFT_RECORD : decodeRaftRecord(bytes)
}

/**
 * Encodes a record as RaftMeta of proto/sandbox/storage.proto. It builds no message object, because it runs for each
 * batch of applied entries.
 */
export function encodeRaftRecord(regionId: number, record: RaftRecord): Uint8Array {
  const { maxAppliedTs, maxEndingTs, safePoint, historyStartTs = 0n } = record
  const { last } = record.applied
  const membership = toStoredMembership(record.applied.membership)
  const membershipSize = storedMembershipSize(membership)
  const writer = new ProtobufWriter(
    new Uint8Array(
      numberFieldSize(regionId) +
        numberFieldSize(last.term) +
        numberFieldSize(last.index) +
        bytesFieldSize(membershipSize, MEMBERSHIP_FIELD) +
        timestampSize(maxAppliedTs) +
        timestampSize(maxEndingTs) +
        timestampSize(safePoint) +
        timestampSize(historyStartTs),
    ),
  )
  writer.number(1, regionId)
  writer.number(2, last.term)
  writer.number(3, last.index)
  writer.begin(MEMBERSHIP_FIELD, membershipSize)
  writeStoredMembership(writer, membership)
  writer.bigint(MAX_APPLIED_TS_FIELD, maxAppliedTs)
  writer.bigint(MAX_ENDING_TS_FIELD, maxEndingTs)
  writer.bigint(SAFE_POINT_FIELD, safePoint)
  writer.bigint(HISTORY_START_TS_FIELD, historyStartTs)
  return writer.bytes
}

const timestampSize = (ts: bigint): number => (ts === 0n ? 0 : TIMESTAMP_TAG_BYTES + varint64Size(ts))

/** Decodes the result of {@link encodeRaftRecord}. */
export function decodeRaftRecord(bytes: Uint8Array): RaftRecord {
  const record = fromBinary(RaftMetaSchema, bytes)
  const { term, appliedIndex, membership } = record
  const last = { index: Number(appliedIndex), term: Number(term) }
  const { maxAppliedTs, maxEndingTs, safePoint, historyStartTs } = record
  const applied = { last, membership: fromStoredMembership(membership) }
  return { applied, maxAppliedTs, maxEndingTs, safePoint, historyStartTs }
}

/** Deletes a region's data and its Raft record in one batch. It also discards the rest of an interrupted snapshot. */
export async function deleteRegionData(store: MvccStore, region: Replica): Promise<void> {
  const { rawEngine } = store
  await store.replace(() => discardIncompleteIngests(rawEngine, region))
  const range = encodeRange(region.range)
  const batch = new RawWriteBatch()
  for (const family of dataFamilies(rawEngine)) batch.deleteRange(range, family)
  await store.write(batch.delete(raftRecordKey(region.id), META_FAMILY))
}

/** Deletes the data of interrupted ingests into the region's range. */
export async function discardIncompleteIngests(rawEngine: RawEngine, region: Replica): Promise<void> {
  const range = encodeRange(region.range)
  for (const ingest of await rawEngine.incompleteIngests()) {
    if (rangeCovers(range, ingest.range)) await rawEngine.discardIncompleteIngest(ingest)
  }
}

/** Whether an interrupted ingest has left a part of the region's range incomplete. */
export async function hasIncompleteIngest(rawEngine: RawEngine, region: Replica): Promise<boolean> {
  const range = encodeRange(region.range)
  return (await rawEngine.incompleteIngests()).some((ingest) => rangesOverlap(range, ingest.range))
}
