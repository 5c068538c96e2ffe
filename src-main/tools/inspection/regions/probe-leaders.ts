// DingoDB's coordinators keep naming the last leader of a region that has none, and call every region HEALTHY. So a region
// counts as working only if a replica confirms that it leads. Each store is asked which regions it leads, and for the Raft
// state of a sample of them: a leader without a majority steps down only after its election timeout, 15 s or more.

import { Budget, MEBIBYTE, MAX_REGIONS } from '#base/budget'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, NodeInspection, OperationOptions } from '#database/client/cluster-client'
import type { MappedRegion } from '#database/model/mapped-region'
import { usesRaft, type Region } from '#database/model/region'
import type { Store } from '#database/model/store'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import { DebugType } from '#proto/dingodb/debug_pb'
import { failureReason, worstCoverage, type Coverage } from '../coverage'
import { fanOutTimeoutMs } from '../nodes/node-reachability'
import { runningStoreIds } from '../nodes/read-stores'
import { contactStore } from '../nodes/store-identity'
import { isIncomplete } from './region-map'
import { replicaRaftOf, storeIdLookup, type FollowerView, type StoreIdOfPeer } from './replica-raft'

/** The regions on which the stores disagree with the coordinators, by id. All others have the leader of the map. */
export interface LeaderProbeResult {
  /** The actual leader's store, by region, where the coordinators name another one or none. */
  readonly elected: ReadonlyMap<number, number>
  /** The regions in which no replica claims to lead, or the one that does reaches no majority. */
  readonly leaderless: ReadonlySet<number>
  /** The regions whose leader reaches a majority, but not all replicas. */
  readonly degraded: ReadonlySet<number>
  /** The regions whose leader was asked which followers it reaches. Its answer is newer than its last report. */
  readonly sampled?: ReadonlySet<number>
  /** The leader's store according to the coordinators, by region, where it seems to run but did not answer. */
  readonly unconfirmed: ReadonlyMap<number, number>
  /** Whether the stores that answer have said what they lead, and which followers they reach. */
  readonly coverage: Coverage
}

export interface LeaderProbeRequest {
  readonly stores: readonly Store[]
  readonly regions: readonly MappedRegion[]
  /** Whether to ask which followers the leaders reach. */
  readonly withFollowers: boolean
  /** The time limit for the first call to each store, in ms. */
  readonly timeoutMs: number
}

/** A store's answer about all its replicas. */
interface StoreClaims {
  readonly ledRegionIds: ReadonlySet<number>
  /** The followers of a sample of the regions that the store leads, by region. */
  readonly followers: ReadonlyMap<number, readonly FollowerView[]>
  /** For each store, whether any leader of the sample reaches it. */
  readonly isReachedByStore: ReadonlyMap<number, boolean>
  readonly coverage: Coverage
}

/** The outcome of probing a store. `unsupported` means that an old release or a saved cluster lacks the call. */
type StoreReply = StoreClaims | 'unsupported' | 'silent'

/** The time limit for listing a store's replicas, once it has answered a first call. 100,000 ids take 300 KB. */
const LIST_TIMEOUT_MS = 10_000
const LIMITS = { bytes: 64 * MEBIBYTE, entries: 10 * MAX_REGIONS }
const MIN_SAMPLED_REGIONS = 32
/** The regions sampled for each pair of stores. With fewer, one broken replica would look like a broken link. */
const SAMPLES_PER_LINK = 3

/**
 * Asks each running store which regions it leads now, with three small calls. The coordinators of DingoDB keep naming the last
 * leader of a region that has none, and a new leader of the coordinators learns the leaders only from the next reports.
 * Never rejects.
 */
export async function probeLeaders(
  client: Pick<ClusterClient, 'inspection'>,
  clock: Pick<Clock, 'atEndOfTurn'>,
  request: LeaderProbeRequest,
): Promise<LeaderProbeResult> {
  const regions = request.regions.filter(({ entry }) => entry.state !== 'REGION_NEW' && !isIncomplete(entry))
  const replies = await probeStores(client, request, new Map(regions.map(({ entry }) => [entry.id, entry])))
  const runningIds = confirmRunningStores(replies)
  const elected = new Map<number, number>()
  const leaderless = new Set<number>()
  const degraded = new Set<number>()
  const unconfirmed = new Map<number, number>()
  await forEachInSlices(regions, clock, ({ entry, status: { lastLeaderId = 0 } }) => {
    const leader = findLeaderWithQuorum(entry, replies, runningIds)
    const named = replies.get(lastLeaderId)
    if (leader !== undefined) {
      if (leader.storeId !== lastLeaderId) elected.set(entry.id, leader.storeId)
      if (leader.isDegraded) degraded.add(entry.id)
    } else if (named === undefined || !runningIds.has(lastLeaderId)) leaderless.add(entry.id)
    else if (named === 'silent') unconfirmed.set(entry.id, lastLeaderId)
    else if (named !== 'unsupported') leaderless.add(entry.id)
  })
  const answers = [...replies.values()].filter((reply) => reply !== 'silent')
  const coverage = worstCoverage(answers.map((reply) => (reply === 'unsupported' ? reply : reply.coverage)))
  const sampled = new Set(answers.flatMap((reply) => (reply === 'unsupported' ? [] : [...reply.followers.keys()])))
  return { elected, leaderless, degraded, sampled, unconfirmed, coverage }
}

/** Returns whether two probes found the same leaderless, degraded and unconfirmed regions, and both or neither had a failed call. */
export function haveSameProblems(left: LeaderProbeResult, right: LeaderProbeResult): boolean {
  if (typeof left.coverage !== typeof right.coverage) return false
  return (['leaderless', 'degraded', 'unconfirmed'] as const).every(
    (kind) => left[kind].size === right[kind].size && [...left[kind].keys()].every((id) => right[kind].has(id)),
  )
}

/** Fills in the leaders that the coordinators do not know. */
export function withElectedLeaders(
  regions: readonly MappedRegion[],
  { elected }: LeaderProbeResult,
): readonly MappedRegion[] {
  return regions.map((region) => {
    const lastLeaderId = region.status.lastLeaderId ?? elected.get(region.entry.id)
    return lastLeaderId === region.status.lastLeaderId
      ? region
      : { ...region, status: { ...region.status, lastLeaderId } }
  })
}

/** Returns the replies of the running stores, by id. */
async function probeStores(
  client: Pick<ClusterClient, 'inspection'>,
  { stores, withFollowers, timeoutMs }: LeaderProbeRequest,
  regions: ReadonlyMap<number, Region>,
): Promise<ReadonlyMap<number, StoreReply>> {
  const runningIds = runningStoreIds(stores)
  const storeIdOf = storeIdLookup(stores)
  const first = { timeoutMs: fanOutTimeoutMs(timeoutMs, runningIds.size), budget: new Budget('replicas', LIMITS) }
  const listOptions = { ...first, timeoutMs: LIST_TIMEOUT_MS }
  const probeStore = async (store: Store): Promise<StoreReply> => {
    try {
      const node = await contactStore(client, store, first)
      const { regionMetaStat } = await node.debug(DebugType.STORE_REGION_META_STAT, [], listOptions)
      if (regionMetaStat === undefined) return 'silent'
      const ledRegionIds = new Set(regionMetaStat.leaderRegoinIds.map(Number).filter((id) => regions.has(id)))
      const sampledIds = withFollowers ? sampleRegions(ledRegionIds, regions) : []
      let coverage: Coverage = 'complete'
      const followers = await readFollowers(node, sampledIds, storeIdOf, first, ledRegionIds).catch(
        (thrown: unknown) => {
          // The call fails if the store has removed a region meanwhile. Its claim to lead the others still holds.
          coverage = isUnknownMethod(thrown) ? 'unsupported' : failureReason(SandboxError.from(thrown))
          return new Map<number, readonly FollowerView[]>()
        },
      )
      return {
        coverage,
        ledRegionIds,
        followers,
        isReachedByStore: linksOf(followers),
      }
    } catch (thrown) {
      // The error is dropped here, because other checks report why a store does not respond.
      return isUnknownMethod(thrown) || SandboxError.is(thrown, 'NOT_SAVED') ? 'unsupported' : 'silent'
    }
  }
  const runningStores = stores.filter(({ id }) => runningIds.has(id))
  return new Map(await Promise.all(runningStores.map(async (store) => [store.id, await probeStore(store)] as const)))
}

/**
 * Samples the regions that a store leads: the first 32, and a few shared with each other store. That is enough because
 * all regions of two stores use the same connection.
 */
function sampleRegions(ledRegionIds: ReadonlySet<number>, regions: ReadonlyMap<number, Region>): readonly number[] {
  const sampledIds: number[] = []
  const samplesByStore = new Map<number, number>()
  for (const regionId of ledRegionIds) {
    const region = regions.get(regionId)
    // In DingoDB, one region without Raft fails the whole call.
    if (region === undefined || !usesRaft(region)) continue
    const isNeeded = region.peers.some(({ storeId }) => (samplesByStore.get(storeId) ?? 0) < SAMPLES_PER_LINK)
    if (!isNeeded && sampledIds.length >= MIN_SAMPLED_REGIONS) continue
    sampledIds.push(regionId)
    for (const { storeId } of region.peers) samplesByStore.set(storeId, (samplesByStore.get(storeId) ?? 0) + 1)
  }
  return sampledIds
}

/** Reads the followers of some regions. It removes those that the store no longer leads from `ledRegionIds`, which is older. */
async function readFollowers(
  node: NodeInspection,
  regionIds: readonly number[],
  storeIdOf: StoreIdOfPeer,
  options: OperationOptions,
  ledRegionIds: Set<number>,
): Promise<StoreClaims['followers']> {
  const statuses = regionIds.length === 0 ? [] : await node.raftStatus(regionIds, options)
  const followers = new Map<number, readonly FollowerView[]>()
  for (const { regionId, raftStatus } of statuses.slice(0, regionIds.length)) {
    const status = raftStatus && replicaRaftOf(raftStatus, storeIdOf)
    if (status?.state === 'STATE_FOLLOWER' || status?.state === 'STATE_CANDIDATE') ledRegionIds.delete(Number(regionId))
    else if (status !== undefined) followers.set(Number(regionId), status.followers)
  }
  return followers
}

function linksOf(followers: StoreClaims['followers']): StoreClaims['isReachedByStore'] {
  const links = new Map<number, boolean>()
  for (const { storeId, isReached } of [...followers.values()].flat()) {
    if (storeId !== undefined) links.set(storeId, isReached || links.get(storeId) === true)
  }
  return links
}

/**
 * Returns the ids of the running stores. One that answers neither this program nor the other stores is down, even if no
 * heartbeat is late yet.
 */
function confirmRunningStores(replies: ReadonlyMap<number, StoreReply>): ReadonlySet<number> {
  const isReachedByStore = new Map<number, boolean>()
  for (const reply of replies.values()) {
    if (typeof reply === 'string') continue
    for (const [storeId, isLinkUp] of reply.isReachedByStore)
      isReachedByStore.set(storeId, isLinkUp || isReachedByStore.get(storeId) === true)
  }
  return new Set([...replies.keys()].filter((id) => replies.get(id) !== 'silent' || isReachedByStore.get(id) !== false))
}

/**
 * Finds the replica that claims to lead and reaches a majority. The claim alone is not enough: a leader without a
 * majority keeps it until its election timeout, in DingoDB for 15 s or more.
 */
function findLeaderWithQuorum(
  { id, peers }: Region,
  replies: ReadonlyMap<number, StoreReply>,
  runningIds: ReadonlySet<number>,
) {
  for (const { storeId } of peers) {
    const reply = replies.get(storeId)
    if (typeof reply !== 'object' || !reply.ledRegionIds.has(id)) continue
    const followers = reply.followers.get(id)
    const isReached = (peerId: number) =>
      followers === undefined
        ? reply.isReachedByStore.get(peerId)
        : followers.find((follower) => follower.storeId === peerId)?.isReached
    const lost = peers.filter((peer) => !runningIds.has(peer.storeId) || isReached(peer.storeId) === false)
    // Raft can know a store by a name that the coordinators do not use.
    const lostUnnamed = followers?.filter((each) => each.storeId === undefined && !each.isReached).length ?? 0
    const lostVoterCount = Math.max(lostUnnamed, lost.filter(isVoter).length)
    if (2 * lostVoterCount < peers.filter(isVoter).length) return { storeId, isDegraded: lost.length + lostUnnamed > 0 }
  }
  return undefined
}

const isVoter = ({ role }: Region['peers'][number]): boolean => role === 'voter'

/** Whether a majority of the region's voters is running. */
export function hasQuorum({ peers }: Region, runningIds: ReadonlySet<number>): boolean {
  const voters = peers.filter(({ role }) => role === 'voter')
  return 2 * voters.filter(({ storeId }) => runningIds.has(storeId)).length > voters.length
}
