import { groupBy } from '#base/collections'
import { formatEpoch, isSameEpoch } from '#database/model/epoch'
import { isSameRange, type KeyRange } from '#database/model/key-range'
import type { MappedRegion } from '#database/model/mapped-region'
import { hasSucceeded, peerOn, storeIdsOf, type Region } from '#database/model/region'
import type { Store } from '#database/model/store'
import { LAG_THRESHOLD_ENTRIES } from '../regions/common/region-metadata'
import type { LeaderProbeResult } from '../regions/probe-leaders'
import { runningLeader } from '../regions/region-facts'
import { formatRangeForComparison } from '../regions/region-keys'
import { isIncomplete, lacksKeys, ownTableIdOf } from '../regions/region-map'
import { isRemovedState, type ReplicaInfo } from '../regions/replica-info'
import type { Catalogue } from '../tables/catalogue'
import { tableOfRegion } from '../transactions/locks'
import { showsUnrecordedChange, type DifferenceKind, type RegionDifference } from './common/region-differences'

/** The lag in log entries from which a replica counts as an error, as in DingoDB's QueryRegionPeers. */
const MIN_ERROR_LAG = 10_000

const severities: Readonly<Record<DifferenceKind, RegionDifference['severity']>> = {
  'region-on-no-store': 'error',
  'region-replaced': 'error',
  'no-leader': 'error',
  'unknown-region': 'warning',
  hole: 'error',
  overlap: 'error',
  'missing-replica': 'error',
  'other-range': 'error',
  'index-failed': 'error',
  'index-not-ready': 'error',
  'index-incomplete': 'error',
  'apply-lag': 'warning',
  'replication-lag': 'warning',
  'other-state': 'warning',
  'other-epoch': 'warning',
  'other-leader': 'warning',
  'extra-replica': 'warning',
  'orphan-region': 'warning',
}

/** Creates a difference with the default severity of its kind. `overrides` override the defaults. */
export function createDifference(
  kind: DifferenceKind,
  region: Region | undefined,
  names: Catalogue,
  overrides: Partial<RegionDifference>,
): RegionDifference {
  return {
    kind,
    severity: severities[kind],
    regionId: region?.id,
    tableName: region && qualifiedTableNameOf(region, names),
    storeId: undefined,
    coordinators: '',
    store: '',
    ...overrides,
  }
}

export interface ComparisonContext {
  readonly stores: ReadonlyMap<number, Store>
  /** The ids of the running stores. */
  readonly running: ReadonlySet<number>
  readonly names: Catalogue
  readonly leaders: LeaderProbeResult | undefined
}

/** Returns the `no-leader` difference of a region, or undefined if it has a leader, or is being prepared or removed. */
export function findMissingLeader(region: MappedRegion, { stores, running, names, leaders }: ComparisonContext) {
  if (isIncomplete(region.entry) || runningLeader(region, running, leaders) !== undefined) return undefined
  const leader = stores.get(region.status.lastLeaderId ?? 0)
  const coordinators = leader === undefined ? '' : `${leader.id} ${leader.state}`
  return createDifference('no-leader', region.entry, names, { coordinators })
}

/**
 * Compares a replica with what the coordinators say about its region.
 *
 * @param region undefined if the coordinators do not know it
 * @param replica undefined if the store answers, but does not have it
 */
export function compareReplica(
  region: MappedRegion | undefined,
  storeId: number,
  replica: ReplicaInfo | undefined,
  names: Catalogue,
): readonly RegionDifference[] {
  if (region !== undefined && isIncomplete(region.entry)) return []
  const liveReplica = replica === undefined || isRemovedState(replica.state) ? undefined : replica
  const state = replica?.state ?? ''
  const differences: RegionDifference[] = []
  const add = (kind: DifferenceKind, coordinators: string, store: string, more: Partial<RegionDifference> = {}) => {
    differences.push(
      createDifference(kind, region?.entry ?? replica?.region, names, { storeId, coordinators, store, ...more }),
    )
  }
  if (region === undefined || peerOn(region.entry, storeId) === undefined) {
    if (liveReplica !== undefined)
      add(region === undefined ? 'unknown-region' : 'extra-replica', formatPeers(region?.entry), state)
    return differences
  }
  const { entry, status } = region
  // A replica has no keys until its first snapshot arrives.
  if (
    liveReplica === undefined ||
    (liveReplica.raft?.state === 'STATE_UNINITIALIZED' && lacksKeys(liveReplica.region))
  ) {
    add('missing-replica', formatPeers(entry), state)
    return differences
  }
  const { epoch, range } = liveReplica.region
  // Ranges are compared only within one epoch version, because a split or merge changes both.
  if (entry.epoch.version === epoch.version && !isSameRange(entry.range, range)) {
    add('other-range', formatKeyRange(entry.range, names), formatKeyRange(range, names))
  }
  if (!isSameEpoch(entry.epoch, epoch)) add('other-epoch', formatEpoch(entry.epoch), formatEpoch(epoch))
  // Coordinators and stores have the same names for these states, apart from a prefix.
  const expectedState = entry.state.replace(/^REGION_/, '')
  if (expectedState !== state) add('other-state', expectedState, state)
  // The address in the Raft state can be a name that the coordinators do not use.
  const leader = liveReplica.namesLeader ? (liveReplica.raft?.leaderStoreId ?? liveReplica.recordedLeaderId) : undefined
  if (leader !== undefined && leader !== status.lastLeaderId) {
    add('other-leader', String(status.lastLeaderId ?? ''), String(leader))
  }
  for (const { kind, entries, of } of lagsOf(liveReplica, storeId)) {
    if (entries < LAG_THRESHOLD_ENTRIES) continue
    add(kind, '', String(entries), { storeId: of, severity: entries < MIN_ERROR_LAG ? 'warning' : 'error' })
  }
  return differences
}

/**
 * Replaces differences by their common cause. A region that all its stores lack is one problem, which a change of peers cannot
 * repair. A region that the coordinators lack is an error if its table has keys without a region.
 * @param unknownRegions the regions that stores have and the coordinators lack
 */
export function collapseToCauses(
  differences: readonly RegionDifference[],
  regions: ReadonlyMap<number, MappedRegion>,
  names: Catalogue,
  unknownRegions: readonly Region[] = [],
): RegionDifference[] {
  const ofKind = (wantedKind: DifferenceKind) => differences.filter(({ kind }) => kind === wantedKind)
  const idsWithExtraReplicas = new Set(ofKind('extra-replica').map(({ regionId }) => regionId))
  const lost = new Map<number | undefined, RegionDifference>()
  for (const [regionId, { length }] of groupBy(ofKind('missing-replica'), (difference) => difference.regionId ?? 0)) {
    const entry = regions.get(regionId)?.entry
    if (length !== entry?.peers.length || idsWithExtraReplicas.has(regionId)) continue
    if (entry.state === 'REGION_MERGING' && showsUnrecordedChange(differences, storeIdsOf(entry))) continue
    const ids = new Set(unknownRegions.flatMap((each) => (hasSucceeded(each, entry) ? each.id : [])))
    const kind = ids.size > 0 ? 'region-replaced' : 'region-on-no-store'
    lost.set(
      regionId,
      createDifference(kind, entry, names, { coordinators: formatPeers(entry), store: [...ids].join(', ') }),
    )
  }
  const tablesWithHoles = new Set(ofKind('hole').map(({ tableName }) => tableName))
  const otherDifferences = differences
    .filter(({ kind, regionId }) => !lost.has(regionId) || (kind !== 'missing-replica' && kind !== 'no-leader'))
    .map((each): RegionDifference =>
      each.kind === 'unknown-region' && tablesWithHoles.has(each.tableName) ? { ...each, severity: 'error' } : each,
    )
  return [...lost.values(), ...otherDifferences]
}

/** Formats the ids of the stores that should have a replica of a region. */
const formatPeers = (region: Region | undefined): string => (region === undefined ? '' : storeIdsOf(region).join(' '))

export function formatKeyRange(range: KeyRange, names: Catalogue): string {
  return formatRangeForComparison(range, names).join(' … ')
}

/**
 * Returns a replica's apply lag and, for a leader, each follower's replication lag. Each lag comes from a single
 * response, because a busy region gets many entries between two responses.
 */
function lagsOf({ raft }: ReplicaInfo, storeId: number) {
  if (raft === undefined) return []
  const applyLag = { kind: 'apply-lag', entries: raft.lastIndex - raft.appliedIndex, of: storeId } as const
  if (raft.state !== 'STATE_LEADER') return [applyLag]
  return [
    applyLag,
    ...raft.followers.map((follower) => ({
      kind: 'replication-lag' as const,
      entries: raft.lastIndex - follower.nextIndex + 1,
      of: follower.storeId,
    })),
  ]
}

/** Returns the table or index of a region as all findings name it, such as `SHOP.ORDERS`; undefined outside of tables. */
export function qualifiedTableNameOf(region: Region, names: Catalogue): string | undefined {
  const table = names.table(ownTableIdOf(region))
  return table === undefined ? tableOfRegion(region.name) : `${table.schema}.${table.name}`
}
