import type { MessageInitShape } from '@bufbuild/protobuf'
import { NewestVersions } from '#database/engine/mvcc/newest-versions'
import { decodeVersionKey, encodeRange } from '#database/engine/mvcc/version-codec'
import { versionLayoutOf } from '#database/engine/mvcc/version-layout'
import { intersectRanges, type KeyRange } from '#database/model/key-range'
import { nodeOfMember } from '#database/model/member-id'
import type { Membership } from '#database/raft/core/model/membership'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { definitionMessage } from '#database/rpc/messages/region'
import type { GetHeldRangesRequest, GetHeldRangesResponseSchema } from '#proto/sandbox/inspection_pb'
import type { InspectedStore } from './store-inspection'

const MAX_SAMPLE_KEYS = 4
const MAX_RANGES = 8
const MAX_REPLICAS = 64
/** The maximum number of pages to read for sample keys, because a range can begin with millions of deleted rows. */
const MAX_PAGES = 8

/**
 * Serves InspectionService.GetHeldRanges: describes the replicas in the requested ranges, with their first keys. It
 * waits for no paused stage.
 * @param nowMs the wall time, for rows that expire
 */
export async function inspectRanges(
  { meta, storage }: InspectedStore,
  raftManager: RaftNodeManager,
  request: GetHeldRangesRequest,
  nowMs: number,
): Promise<MessageInitShape<typeof GetHeldRangesResponseSchema>> {
  const ranges = request.ranges.slice(0, MAX_RANGES).map(({ startKey, endKey }) => ({ start: startKey, end: endKey }))
  const { storeId } = meta.server.identity
  const partsOf = (range: KeyRange) => ranges.flatMap((requestedRange) => intersectRanges(requestedRange, range) ?? [])
  const replicas = meta.regions
    .all()
    .filter(({ id, range }) => request.regionIds.includes(id) || partsOf(range).length > 0)
    .slice(0, MAX_REPLICAS)
    .map(async (region) => {
      const status = raftManager.find(region.id)?.lastStatus
      const { savedIndex = 0, committedIndex = 0, appliedIndex = 0 } = status?.log ?? {}
      const keys = partsOf(region.range).map((part) => readSampleKeys(storage.rawEngineOf(region), part, nowMs))
      return {
        definition: definitionMessage(region),
        state: region.state,
        isLeader: status ? status.role === 'leader' : region.leaderStoreId === storeId,
        isJoining: region.isJoining,
        lacksVote: status !== undefined && !hasVote(status.membership, storeId),
        savedIndex,
        committedIndex,
        appliedIndex,
        keys: (await Promise.all(keys)).flat(),
      }
    })
  return { replicas: await Promise.all(replicas) }
}

const hasVote = ({ voters, oldVoters }: Membership, storeId: number): boolean =>
  [...voters, ...oldVoters].some((memberId) => nodeOfMember(memberId) === storeId)

async function readSampleKeys(engine: RawEngine, range: KeyRange, nowMs: number): Promise<Uint8Array[]> {
  const { columnFamily, isVisible } = versionLayoutOf(range)
  const iterator = engine.iterate({ range: encodeRange(range), columnFamily, skipLargeValues: true })
  const versions = new NewestVersions(iterator)
  const keys: Uint8Array[] = []
  try {
    for (let pages = 0; pages < MAX_PAGES; pages++) {
      const page = await versions.nextPage()
      if (page.length === 0) break
      for (const version of page) {
        if (versions.isNewest(version) && isVisible(version.value, nowMs)) keys.push(decodeVersionKey(version.key))
        if (keys.length === MAX_SAMPLE_KEYS) return keys
      }
    }
    return keys
  } finally {
    await iterator.close()
  }
}
