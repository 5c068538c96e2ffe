import { compareBytes, noBytes } from '../shared/bytes'
import type { Clock } from '../env'
import { inSlices } from '../env/in-slices'
import type { Region, RegionMetrics, Store } from '../rpc/generated/dingodb/common_pb'
import { PeerRole, RegionState, StoreState } from '../rpc/generated/dingodb/common_pb'
import type { Voter } from '../shared/words/problems'
import type { RegionConcern } from '../shared/region-choices'
import { isEmptyRange } from '../shared/model/key-range'
import { keyRangeOf } from '../rpc/messages/region'
import { formatLocation } from '../client/region-route'
import type { ClusterMaps, ClusterReader } from './cluster-reader'
import { sortInSlices } from './sort-in-slices'

/** A follower that lacks this many log entries is lagging, as in DingoDB's QueryRegionPeers. */
export const LAGGING_ENTRIES = 1_000
/** Until then, a new region normally has no leader, and replicas that are still being created. */
const SETTLED_AFTER_MS = 10_000

/** The size of a region, as its leader last measured it. */
export interface MeasuredSize {
  /** Undefined before the first measurement. */
  readonly sizeBytes: number | undefined
  /** Undefined before the first measurement, and for transactional regions of DingoDB. */
  readonly keyCount: number | undefined
}

/** The values by which regions are sorted, searched and counted. Cheap enough to compute for every region of a cluster. */
export interface RegionFacts extends MeasuredSize {
  /** The entry in the coordinators' region map. */
  readonly region: Region
  readonly regionId: number
  readonly name: string
  /** 0 if the region belongs to no table. For a region of an index, this is the indexed table. */
  readonly tableId: number
  readonly tableName: string | undefined
  /** The id of the index if the region belongs to one, otherwise `tableId`. */
  readonly ownTableId: number
  readonly ownTableName: string | undefined
  /** Undefined unless the leader's store and a majority of the voters run. */
  readonly leaderStoreId: number | undefined
  /** The stores that have a replica, voters first. */
  readonly storeIds: number[]
  readonly learnerStoreIds: number[]
  /** The last report of the store that the coordinators name as the leader. */
  readonly report: RegionMetrics | undefined
  /** The number of log entries that the slowest follower lacks; undefined without a report. */
  readonly lag: number | undefined
  /** Empty if the region is healthy, or younger than 10 seconds. */
  readonly concerns: readonly RegionConcern[]
}

export interface FactsOfMaps {
  readonly maps: ClusterMaps
  /** In the order of ids. */
  readonly facts: readonly RegionFacts[]
  readonly concerns: Readonly<Record<RegionConcern, number>>
  /** By store: how many regions it has and leads. */
  readonly shares: ReadonlyMap<number, StoreShare>
}

interface StoreShare {
  copies: number
  leaders: number
  /** The first five regions that the store leads. */
  readonly firstLed: RegionFacts[]
}

const MOST_FIRST_LED = 5

const knownFacts = new WeakMap<ClusterMaps, Promise<FactsOfMaps>>()
const inKeyOrder = new WeakMap<FactsOfMaps, Promise<readonly RegionFacts[]>>()

/** Computes the facts of all regions, once for each reading of the maps. */
export function factsOfMaps(maps: ClusterMaps, clock: Pick<Clock, 'atEndOfTurn'>): Promise<FactsOfMaps> {
  const facts = knownFacts.get(maps) ?? readFacts(maps, clock)
  knownFacts.set(maps, facts)
  return facts
}

/** Sorts the regions by start key, once for each set of facts. */
export function factsInKeyOrder(
  known: FactsOfMaps,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<readonly RegionFacts[]> {
  const ordered =
    inKeyOrder.get(known) ??
    sortInSlices(known.facts, clock, (left, right) => compareBytes(startKeyOf(left), startKeyOf(right)))
  inKeyOrder.set(known, ordered)
  return ordered
}

export const startKeyOf = ({ region }: RegionFacts): Uint8Array => region.definition?.range?.startKey ?? noBytes

async function readFacts(maps: ClusterMaps, clock: Pick<Clock, 'atEndOfTurn'>): Promise<FactsOfMaps> {
  const normalStores = new Set(
    maps.stores.filter(({ state }) => state === StoreState.STORE_NORMAL).map(({ id }) => Number(id)),
  )
  const facts: RegionFacts[] = []
  const concerns = { 'no-leader': 0, degraded: 0, 'replication-lag': 0, 'other-epoch': 0 }
  const shares = new Map<number, StoreShare>(
    maps.stores.map(({ id }) => [Number(id), { copies: 0, leaders: 0, firstLed: [] }]),
  )
  await inSlices(maps.regions, clock, (region) => {
    if (isPlanned(region)) return
    const known = factsOf(region, maps, normalStores)
    facts.push(known)
    for (const concern of known.concerns) concerns[concern] += 1
    for (const storeId of known.storeIds) {
      const share = shares.get(storeId)
      if (share !== undefined) share.copies += 1
    }
    const led = shares.get(known.leaderStoreId ?? 0)
    if (led === undefined) return
    led.leaders += 1
    if (led.leaders <= MOST_FIRST_LED) led.firstLed.push(known)
  })
  return { maps, facts, concerns, shares }
}

function factsOf(region: Region, maps: ClusterMaps, normalStores: ReadonlySet<number>): RegionFacts {
  const { definition } = region
  const regionId = Number(region.id)
  const { storeIds, learnerStoreIds } = storesOf(definition?.peers ?? NO_PEERS)
  const lastLeaderId = Number(region.leaderStoreId)
  const report = maps.reports.get(lastLeaderId)?.regions.get(regionId)?.metrics
  const lag = lagOf(report)
  const tableId = Number(definition?.tableId ?? 0n)
  const ownTableId = Number(definition?.indexId ?? 0n) || tableId
  const isSettled = maps.takenAtMs - Number(region.createTimestamp) >= SETTLED_AFTER_MS
  const leaderStoreId = runningLeader(region, (storeId) => normalStores.has(storeId))
  const concerns: RegionConcern[] = []
  if (isSettled) {
    if (leaderStoreId === undefined) concerns.push('no-leader')
    else if (isDegraded(storeIds, normalStores, report)) concerns.push('degraded')
    if (lag !== undefined && lag >= LAGGING_ENTRIES) concerns.push('replication-lag')
    if (differsInEpoch(region, regionId, storeIds, maps)) concerns.push('other-epoch')
  }
  return {
    region,
    regionId,
    name: definition?.name ?? '',
    tableId,
    tableName: maps.names.table(tableId)?.name ?? tableNameIn(definition?.name ?? ''),
    ownTableId,
    ownTableName: maps.names.table(ownTableId)?.name ?? tableNameIn(definition?.name ?? ''),
    leaderStoreId,
    storeIds,
    learnerStoreIds,
    report,
    ...regionSizeOf(report),
    lag,
    concerns: concerns.length === 0 ? NO_CONCERNS : concerns,
  }
}

/**
 * Whether a split has only prepared the region: NEW without replicas, STANDBY with some. Its range begins above its end. If the
 * split fails or is cancelled, DingoDB keeps it like this.
 */
export const isPlanned = ({ state, definition }: Region): boolean =>
  (state === RegionState.REGION_NEW || state === RegionState.REGION_STANDBY) &&
  definition?.range !== undefined &&
  isEmptyRange(keyRangeOf(definition.range))

/** The store that leads a region. Undefined if it or half of the voters do not run: coordinators then still name the last leader. */
export function runningLeader(
  { leaderStoreId, definition }: Region,
  isRunning: (storeId: number) => boolean,
): number | undefined {
  const { storeIds, learnerStoreIds } = storesOf(definition?.peers ?? NO_PEERS)
  const voters = storeIds.length - learnerStoreIds.length
  const canElect = 2 * storeIds.slice(0, voters).filter(isRunning).length > voters
  const leader = Number(leaderStoreId)
  return isRunning(leader) && canElect ? leader : undefined
}

type Peers = NonNullable<Region['definition']>['peers']

const NO_PEERS: Peers = []
const NO_CONCERNS: readonly RegionConcern[] = []

interface PeerStores {
  /** Voters first. */
  readonly storeIds: number[]
  readonly learnerStoreIds: number[]
}

/** A cache: many regions of a large cluster share one array of peers. */
const knownStores = new WeakMap<Peers, PeerStores>()

function storesOf(peers: Peers): PeerStores {
  const known = knownStores.get(peers)
  if (known !== undefined) return known
  const isLearner = ({ role }: Peers[number]) => role === PeerRole.LEARNER
  const learnerStoreIds = peers.filter(isLearner).map(({ storeId }) => Number(storeId))
  const voters = peers.filter((peer) => !isLearner(peer)).map(({ storeId }) => Number(storeId))
  const stores = { storeIds: [...voters, ...learnerStoreIds], learnerStoreIds }
  knownStores.set(peers, stores)
  return stores
}

/** The number of log entries that the slowest follower lacks; undefined without a report of the leader. */
function lagOf(report: RegionMetrics | undefined): number | undefined {
  const status = report?.braftStatus
  if (status === undefined) return undefined
  let lag = 0
  for (const followers of [status.stableFollowers, status.unstableFollowers]) {
    for (const { nextIndex } of Object.values(followers)) lag = Math.max(lag, Number(status.lastIndex - nextIndex) + 1)
  }
  return lag
}

/** Whether a store with a replica is down, or the leader cannot reach it. */
function isDegraded(
  storeIds: readonly number[],
  normalStores: ReadonlySet<number>,
  report: RegionMetrics | undefined,
): boolean {
  if (storeIds.some((storeId) => !normalStores.has(storeId))) return true
  const unstable = Object.values(report?.braftStatus?.unstableFollowers ?? {})
  return unstable.some(({ valid, consecutiveErrorTimes }) => !valid || consecutiveErrorTimes > 0)
}

function differsInEpoch(
  { definition }: Region,
  regionId: number,
  storeIds: readonly number[],
  { reports }: ClusterMaps,
): boolean {
  const epoch = definition?.epoch
  if (epoch === undefined) return false
  return storeIds.some((storeId) => {
    const reported = reports.get(storeId)?.regions.get(regionId)?.epoch
    return reported !== undefined && (reported.version !== epoch.version || reported.confVersion !== epoch.confVersion)
  })
}

/** The stores with a replica that votes. */
export function votersOf(
  { storeIds, learnerStoreIds }: RegionFacts,
  stores: readonly Store[],
  answers: (storeId: number) => boolean,
): readonly Voter[] {
  return storeIds
    .filter((storeId) => !learnerStoreIds.includes(storeId))
    .map((storeId) => {
      const store = stores.find(({ id }) => Number(id) === storeId)
      return { storeId, raftAddress: formatLocation(store?.raftLocation), answers: answers(storeId) }
    })
}

/**
 * Reads the size from a leader's report. A zero from DingoDB means unknown: it sends one before the first measurement, for rows
 * that are still in memory, and as the number of keys of transactional regions.
 */
export function regionSizeOf(metrics: RegionMetrics | undefined): MeasuredSize {
  const isExact = metrics?.sandbox?.currentSize !== undefined
  const known = (figure = 0n) => (figure === 0n && !isExact ? undefined : Number(figure))
  return { sizeBytes: known(metrics?.regionSize), keyCount: known(metrics?.rowCount) }
}

/**
 * Names of DingoDB's regions contain the table: `T_50001_USERS_part_60003[80001]`, or of an index
 * `I_50001_USERS.BY_NAME_part_60004[80002]`. Undefined for other names.
 */
export function tableNameIn(regionName: string): string | undefined {
  const [, kind, name] = /^([TI])_\d+_(.+)_part_\d+(?:\[|$)/.exec(regionName) ?? []
  return kind === 'I' ? name?.split('.')[0] : name
}

/** Returns the store id of a peer in a Raft status; undefined for unknown stores. */
export type StoreIdOfPeer = (peer: string) => number | undefined

export function storeIdLookup(stores: readonly Store[]): StoreIdOfPeer {
  const storeIds = new Map(
    stores.map(({ id, raftLocation: at }) => [at && `${at.host}:${String(at.port)}`, Number(id)]),
  )
  return (peer) => (/^\d+$/.test(peer) ? Number(peer) : storeIds.get(addressOfPeer(peer)))
}

/**
 * The Raft address, `host:port`. DingoDB names peers `host:port:index:role`, nodes of this program without the role, or by
 * their id if the leader did not know the address.
 */
export const addressOfPeer = (peer: string): string => peer.replace(/^(.*?:\d+)(?::\d+){1,2}$/, '$1')

/** Reads the facts of all regions for a screen. @throws the errors of {@link ClusterReader.mapsOrLast} */
export async function readRegionFacts(reader: ClusterReader): Promise<FactsOfMaps> {
  const { maps } = await reader.mapsOrLast()
  return factsOfMaps(maps, reader.clock)
}
