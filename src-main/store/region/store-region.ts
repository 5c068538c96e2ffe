import { freezeOf } from '../../rpc/messages/freeze'
import type { EngineRegion, EngineRegionPeers } from '../../engine/engine-region'
import { memberIdOf } from '../../shared/member-id'
import type { Peer, RegionDefinition } from '../../rpc/generated/dingodb/common_pb'
import { PeerRole, StoreRegionState } from '../../rpc/generated/dingodb/common_pb'
import type { Region } from '../../rpc/generated/dingodb/store_internal_pb'
import { toNumber } from '../../rpc/int64'
import { keyRangeOf } from '../../rpc/messages/region'
import { compareBytes, noBytes } from '../../shared/bytes'
import type { KeyRange } from '../../shared/model/key-range'

/** A replica of a region on this store. Changes with the metadata. */
export interface StoreRegion extends EngineRegion {
  /** This replica's state. */
  readonly peerState: StoreRegionState
  readonly definition: RegionDefinition
  readonly peers: readonly Peer[]
  /** 0 if unknown. */
  readonly leaderStoreId: number
  /** For inspection. Do not change it. */
  readonly record: Region
}

export interface StoreRegions {
  find(regionId: number): StoreRegion | undefined
  /** By id, without deleted regions. */
  list(): readonly StoreRegion[]
}

const { NEW, NORMAL, SPLITTING, MERGING, DELETING, DELETED, ORPHAN, TOMBSTONE } = StoreRegionState

/** In these states, the replica runs, and starts with its store. */
export const runningStates: ReadonlySet<StoreRegionState> = new Set([NORMAL, MERGING])

/**
 * In these states, the replica applies commands. All replicas must decide the same, but stores create and delete theirs at
 * different times.
 */
export const applyingStates: ReadonlySet<StoreRegionState> = new Set([NEW, NORMAL, SPLITTING, DELETING])

/** In these states, the region is not served and cannot be again. */
export const removableStates: ReadonlySet<StoreRegionState> = new Set([NEW, DELETED, ORPHAN, TOMBSTONE])

/** `state <n>` for an unknown number. */
export function storeRegionStateName(state: StoreRegionState): string {
  return (StoreRegionState as Readonly<Record<number, string | undefined>>)[state] ?? `state ${String(state)}`
}

/** DingoDB uses ranges that end before their start for regions without data, in splits and merges. */
export const isPlaceholder = ({ start, end }: KeyRange): boolean => compareBytes(start, end) > 0

export const memberIdOfPeerMessage = ({ storeId, raftLocation }: Peer): number =>
  memberIdOf(Number(storeId), raftLocation?.index ?? 0)

export function enginePeers({ peers }: Pick<StoreRegion, 'peers'>): EngineRegionPeers {
  const idsOf = (role: PeerRole) => peers.filter((peer) => peer.role === role).map(memberIdOfPeerMessage)
  return { voters: idsOf(PeerRole.VOTER), learners: idsOf(PeerRole.LEARNER) }
}

/**
 * The members that found the group. Undefined for a replica that gets them from a group that runs already. They matter
 * only until the replica has applied an entry, so later changes do no harm.
 */
export function foundingPeers(region: Pick<StoreRegion, 'peers' | 'record'>): EngineRegionPeers | undefined {
  return region.record.sandbox?.isJoining === true ? undefined : enginePeers(region)
}

/**
 * The properties of a region that its record determines.
 *
 * @throws TypeError, SandboxError for an invalid record
 */
export function propertiesOf(record: Region) {
  const { definition, encodeRange, state } = record
  const { epoch, range, peers } = definition ?? {}
  if (definition === undefined || epoch === undefined || range === undefined || peers === undefined) {
    throw new TypeError('it lacks the definition of the region, its epoch or its range')
  }
  if (!(state in StoreRegionState)) throw new TypeError(`its state ${String(state)} is unknown`)
  return {
    record,
    definition,
    peers,
    members: enginePeers({ peers }),
    epoch: {
      confVersion: toNumber(epoch.confVersion, 'The conf_version of the region epoch'),
      version: toNumber(epoch.version, 'The version of the region epoch'),
    },
    range: keyRangeOf(range),
    encodedRange: keyRangeOf(encodeRange ?? { startKey: noBytes, endKey: noBytes }),
    peerState: state,
    state: { name: storeRegionStateName(state), mayApply: applyingStates.has(state) },
    incarnation: record.sandbox?.incarnation ?? 0,
    lastChangeJobId: Number(record.lastChangeJobId),
    frozen: record.sandbox?.frozen && freezeOf(record.sandbox.frozen),
  }
}
