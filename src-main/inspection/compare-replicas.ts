import { epochText } from '../shared/model/epoch'
import { compareBytes, noBytes } from '../shared/bytes'
import { groupBy } from '../shared/collections'
import type { DifferenceKind, RegionDifference } from '../shared/region-differences'
import type { BRaftStatus, Region, RegionDefinition, Store } from '../rpc/generated/dingodb/common_pb'
import { RaftNodeState, RegionState, StoreRegionState, StoreState } from '../rpc/generated/dingodb/common_pb'
import type { Region as StoreRegion } from '../rpc/generated/dingodb/store_internal_pb'
import type { Catalogue } from './catalogue'
import { keyViewOf } from './key-view'
import { tableOfRegion } from './locks'
import { enumName } from '../rpc/messages/enums'
import type { StoreIdOfPeer } from './region-facts'
import { isPlanned, LAGGING_ENTRIES, runningLeader } from './region-facts'

/** A store's answer about its replica of a region. */
export interface ReplicaAnswer {
  readonly region: StoreRegion
  /** Undefined for a region without Raft. */
  readonly raft: BRaftStatus | undefined
}

const LAG_WARNING = BigInt(LAGGING_ENTRIES)
/** In log entries, as in DingoDB's QueryRegionPeers. */
const LAG_ERROR = 10_000n

const severities: Readonly<Record<DifferenceKind, RegionDifference['severity']>> = {
  'region-on-no-store': 'error',
  'no-leader': 'error',
  'unknown-region': 'warning',
  hole: 'error',
  overlap: 'error',
  'missing-replica': 'error',
  'other-range': 'error',
  'apply-lag': 'warning',
  'replication-lag': 'warning',
  'other-state': 'warning',
  'other-epoch': 'warning',
  'other-leader': 'warning',
  'extra-replica': 'warning',
  'orphan-region': 'warning',
}

/** States of a replica that its store is removing or has removed. */
export const removedReplica: ReadonlySet<StoreRegionState> = new Set([
  StoreRegionState.DELETING,
  StoreRegionState.DELETED,
  StoreRegionState.TOMBSTONE,
])

const { REGION_DELETE, REGION_DELETING, REGION_DELETED, REGION_TOMBSTONE } = RegionState
const removedRegion: ReadonlySet<RegionState> = new Set([
  REGION_DELETE,
  REGION_DELETING,
  REGION_DELETED,
  REGION_TOMBSTONE,
])

/** Whether the coordinators are removing or still preparing the region, so that not all stores have a replica. */
export const isIncomplete = (region: Region): boolean => removedRegion.has(region.state) || isPlanned(region)

export function difference(
  kind: DifferenceKind,
  definition: RegionDefinition | undefined,
  names: Catalogue,
  facts: Partial<RegionDifference>,
): RegionDifference {
  const { indexId = 0n, tableId = 0n } = definition ?? {}
  const table = names.table(Number(indexId === 0n ? tableId : indexId))
  return {
    kind,
    severity: severities[kind],
    regionId: definition && Number(definition.id),
    tableName: table === undefined ? tableOfRegion(definition?.name ?? '') : `${table.schema}.${table.name}`,
    storeId: undefined,
    coordinators: '',
    store: '',
    ...facts,
  }
}

/** Undefined if the region has a leader, or if it is being removed. */
export function missingLeader(region: Region, stores: ReadonlyMap<number, Store>, names: Catalogue) {
  const isRunning = (storeId: number) => stores.get(storeId)?.state === StoreState.STORE_NORMAL
  if (isIncomplete(region) || runningLeader(region, isRunning) !== undefined) return undefined
  const leader = stores.get(Number(region.leaderStoreId))
  const coordinators = leader === undefined ? '' : `${String(leader.id)} ${enumName(StoreState, leader.state)}`
  return difference('no-leader', region.definition, names, { coordinators })
}

/**
 * Compares a replica with what the coordinators say about its region.
 *
 * @param region undefined if the coordinators do not know it
 * @param replica undefined if the store answers, but does not have it
 */
export function compareReplica(
  region: Region | undefined,
  storeId: number,
  replica: ReplicaAnswer | undefined,
  { names, storeIdOf }: { readonly names: Catalogue; readonly storeIdOf: StoreIdOfPeer },
): readonly RegionDifference[] {
  if (region !== undefined && isIncomplete(region)) return []
  const own = replica === undefined || removedReplica.has(replica.region.state) ? undefined : replica
  const definition = region?.definition
  const isExpected = definition?.peers.some((peer) => Number(peer.storeId) === storeId) === true
  const expectedState = region === undefined ? '' : stateName(RegionState, region.state)
  const state = replica === undefined ? '' : stateName(StoreRegionState, replica.region.state)
  const found: RegionDifference[] = []
  const add = (kind: DifferenceKind, coordinators: string, store: string, more: Partial<RegionDifference> = {}) => {
    const about = definition ?? replica?.region.definition
    found.push(difference(kind, about, names, { storeId, coordinators, store, ...more }))
  }
  if (region === undefined || definition === undefined || !isExpected) {
    if (own !== undefined) add(region === undefined ? 'unknown-region' : 'extra-replica', peersText(definition), state)
    return found
  }
  if (own === undefined) {
    add('missing-replica', peersText(definition), state)
    return found
  }
  const { definition: ownDefinition } = own.region
  // After a split or merge, the range follows from the epoch.
  const isSameVersion = definition.epoch?.version === ownDefinition?.epoch?.version
  if (isSameVersion && !isSameRange(definition, ownDefinition)) {
    add('other-range', rangeText(definition, names), rangeText(ownDefinition, names))
  }
  const [epoch, ownEpoch] = [epochText(definition.epoch), epochText(ownDefinition?.epoch)]
  if (epoch !== ownEpoch) add('other-epoch', epoch, ownEpoch)
  if (expectedState !== state) add('other-state', expectedState, state)
  const leader = leaderOf(own, storeIdOf)
  if (leader !== undefined && leader !== Number(region.leaderStoreId)) {
    add('other-leader', leaderText(Number(region.leaderStoreId)), String(leader))
  }
  for (const { kind, entries, of } of lagsOf(own, storeId, storeIdOf)) {
    if (entries < LAG_WARNING) continue
    add(kind, '', String(entries), { storeId: of, severity: entries < LAG_ERROR ? 'warning' : 'error' })
  }
  return found
}

/**
 * Replaces differences by their common cause. A region that all its stores lack is one problem, which a change of peers cannot
 * repair. A region that the coordinators lack is an error if its table has keys without a region.
 */
export function withCauses(
  differences: readonly RegionDifference[],
  regions: ReadonlyMap<number, Region>,
  names: Catalogue,
): RegionDifference[] {
  const ofKind = (wanted: DifferenceKind) => differences.filter(({ kind }) => kind === wanted)
  const elsewhere = new Set(ofKind('extra-replica').map(({ regionId }) => regionId))
  const lost = new Map<number | undefined, RegionDifference>()
  for (const [regionId, { length }] of groupBy(ofKind('missing-replica'), (each) => each.regionId ?? 0)) {
    const definition = regions.get(regionId)?.definition
    if (length !== definition?.peers.length || elsewhere.has(regionId)) continue
    lost.set(regionId, difference('region-on-no-store', definition, names, { coordinators: peersText(definition) }))
  }
  const withHoles = new Set(ofKind('hole').map(({ tableName }) => tableName))
  const others = differences
    .filter(({ kind, regionId }) => !lost.has(regionId) || (kind !== 'missing-replica' && kind !== 'no-leader'))
    .map((each): RegionDifference =>
      each.kind === 'unknown-region' && withHoles.has(each.tableName) ? { ...each, severity: 'error' } : each,
    )
  return [...lost.values(), ...others]
}

/** The stores that should have a replica. */
const peersText = (definition: RegionDefinition | undefined): string =>
  (definition?.peers ?? []).map(({ storeId }) => String(storeId)).join(' ')

/** Coordinators and stores have the same names for these states, apart from a prefix. */
const stateName = (names: object, state: number): string => enumName(names, state).replace(/^REGION_/, '')

export function keysText(start: Uint8Array, end: Uint8Array, names: Catalogue): string {
  return `${keyViewOf(start, names).text} … ${keyViewOf(end, names).text}`
}

const isSameRange = (left: RegionDefinition, right: RegionDefinition | undefined): boolean =>
  compareBytes(left.range?.startKey ?? noBytes, right?.range?.startKey ?? noBytes) === 0 &&
  compareBytes(left.range?.endKey ?? noBytes, right?.range?.endKey ?? noBytes) === 0

const rangeText = (definition: RegionDefinition | undefined, names: Catalogue): string =>
  keysText(definition?.range?.startKey ?? noBytes, definition?.range?.endKey ?? noBytes, names)

const leaderText = (storeId: number): string => (storeId === 0 ? '' : String(storeId))

/** Undefined if the replica names none: followers of DingoDB sometimes do not, although they follow. */
function leaderOf({ region, raft }: ReplicaAnswer, storeIdOf: StoreIdOfPeer): number | undefined {
  if (raft === undefined) return region.leaderId === 0n ? undefined : Number(region.leaderId)
  // braft writes an address of zeros for none.
  if (/^(?:0\.0\.0\.0:0.*)?$/.test(raft.leaderPeerId)) return undefined
  // The peer's address can be a name that the coordinators do not use.
  return storeIdOf(raft.leaderPeerId) ?? Number(region.leaderId)
}

/** Each is measured within one answer, because busy regions get many entries between two. */
function lagsOf({ raft }: ReplicaAnswer, storeId: number, storeIdOf: StoreIdOfPeer) {
  if (raft === undefined) return []
  const own = { kind: 'apply-lag', entries: raft.lastIndex - raft.knownAppliedIndex, of: storeId } as const
  if (raft.raftState !== RaftNodeState.STATE_LEADER) return [own]
  const followers = [...Object.entries(raft.stableFollowers), ...Object.entries(raft.unstableFollowers)]
  return [
    own,
    ...followers.map(([peer, { nextIndex }]) => ({
      kind: 'replication-lag' as const,
      entries: raft.lastIndex - nextIndex + 1n,
      of: storeIdOf(peer),
    })),
  ]
}
