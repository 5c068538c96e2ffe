import type { MessageInitShape } from '@bufbuild/protobuf'
import { compareBytes, noBytes } from '#base/bytes/bytes'
import { groupBy } from '#base/collections'
import { rangesOverlap } from '#database/model/key-range'
import { formatWallTime } from '#database/model/keys/timestamp'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { keyRangeOf } from '#database/rpc/messages/region'
import { ClusterRole, RegionType } from '#proto/dingodb/common_pb'
import { RegionCmdType, type CoordinatorService, type RegionCmdSchema } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { FakeDingoDB } from './fake-dingodb'
import { FAILURE_DOMAIN_GUARD, FAILURE_DOMAIN_PLACEMENT } from './fake-switches'
import type { FakeRegion } from './regions'
import { isBefore } from './releases'

// The checks and their order follow coordinator_control_coor.cc of DingoDB 3.1.0, 4.0.0 and the main branch of 2026. The error
// messages are the ones that DingoDB sends, or shorter.

/** A step of a job. It waits while its store is stopped. */
interface FakeTask {
  readonly storeId: number
  /** Absent in a step that only waits for a report. */
  readonly command?: MessageInitShape<typeof RegionCmdSchema>
  readonly end?: () => void
}

const TASK_MS = 3_000
/** A store's first report of a new replica can come after the job has ended. */
const FIRST_REPORT_MS = 8_000
const FIRST_NEW_REGION_ID = 90_001
const MIN_BOUND_LENGTH = 8
const DOCUMENT_KEY_BYTES = 17

const illegal = (message: string) => dingoError(Errno.EILLEGAL_PARAMTETERS, message)

/** The calls that create, split, merge, move and drop regions. They refuse what DingoDB refuses. */
export function changeHandlers(
  cluster: FakeDingoDB,
  requireLeader: () => void,
): ServiceHandlers<typeof CoordinatorService> {
  let lastId = FIRST_NEW_REGION_ID - 1
  const nextId = (): number => {
    do lastId += 1
    while (cluster.regions.has(lastId))
    return lastId
  }
  return {
    createRegionId: () => {
      requireLeader()
      return { regionIds: [BigInt(nextId())] }
    },
    createRegion: ({ regionId, regionName, range, replicaNum }) => {
      requireLeader()
      if (range === undefined) throw illegal('This api can only create …')
      const id = regionId > 0n ? Number(regionId) : nextId()
      createRegion(cluster, { id, name: regionName, range: keyRangeOf(range) }, Number(replicaNum))
      return { regionId: BigInt(id) }
    },
    dropRegion: ({ regionId }) => {
      requireLeader()
      requireNoJob(cluster, Number(regionId))
      const region = cluster.regions.get(Number(regionId))
      if (region === undefined) throw dingoError(Errno.EREGION_NOT_FOUND, 'drop region id not exists')
      cluster.regions.delete(region.id)
      for (const storeId of region.storeIds) {
        const { undeletedRegionIds } = cluster.store(storeId)
        undeletedRegionIds.add(region.id)
        const command = { regionId, regionCmdType: RegionCmdType.CMD_DELETE }
        runJob(cluster, 'DropRegion', [{ storeId, command, end: () => undeletedRegionIds.delete(region.id) }])
      }
      return {}
    },
    // The job ends, and its store never gets the command.
    updateRegionCmdStatus: ({ jobId }) => {
      requireLeader()
      const job = cluster.jobs.find(({ id }) => id === jobId)
      if (job !== undefined) Object.assign(job, { status: 'success', finishTime: formatWallTime(cluster.nowMs()) })
      return {}
    },
    splitRegion: ({ splitRequest }) => {
      requireLeader()
      if (splitRequest?.splitToRegionId !== 0n)
        throw dingoError(Errno.EREGION_NOT_FOUND, 'SplitRegion to region not exists')
      const region = idleRegion(cluster, Number(splitRequest.splitFromRegionId))
      split(cluster, region, splitRequest.splitWatershedKey, nextId())
      return {}
    },
    mergeRegion: ({ mergeRequest }) => {
      requireLeader()
      const source = idleRegion(cluster, Number(mergeRequest?.sourceRegionId))
      merge(cluster, source, idleRegion(cluster, Number(mergeRequest?.targetRegionId)))
      return {}
    },
    changePeerRegion: ({ changePeerRequest }) => {
      requireLeader()
      const { id = 0n, peers = [] } = changePeerRequest?.regionDefinition ?? {}
      if (peers.length === 0) throw illegal('')
      const storeIds = peers.map(({ storeId }) => Number(storeId))
      changePeers(cluster, idleRegion(cluster, Number(id)), storeIds)
      return {}
    },
    // With all its arguments, it would only keep new regions away from the store.
    updateStore: ({ clusterId, storeId, keyring }) => {
      requireLeader()
      if (clusterId > 0n && storeId > 0n && keyring !== '') return {}
      throw illegal('cluster_id <= 0 || store_id <= 0 || keyring.length() <= 0')
    },
  }
}

/** @param replicas 0 for the default @throws SandboxError DINGODB_ERROR */
export function createRegion(
  cluster: FakeDingoDB,
  region: Pick<FakeRegion, 'id' | 'name' | 'range'> & Partial<FakeRegion>,
  replicas: number,
): void {
  const { start, end } = region.range
  if (start.length < MIN_BOUND_LENGTH || end.length < MIN_BOUND_LENGTH || start[0] !== end[0])
    throw illegal('region range illegal')
  if ([...cluster.regions.values()].some(({ range }) => rangesOverlap(range, region.range)))
    throw illegal('region range is overlaping exist region')
  requireWritable(cluster)
  const role = region.type === RegionType.INDEX_REGION ? ClusterRole.INDEX : ClusterRole.STORE
  const count = replicas > 0 ? replicas : 3
  const candidates = cluster.stores.filter((store) => store.role === role && !store.isOffline)
  if (candidates.length < count) throw dingoError(Errno.EREGION_UNAVAILABLE, 'Not enough stores for create …')
  const candidateIds = candidates.map(({ id }) => id)
  const storeIds = (
    isOn(cluster, FAILURE_DOMAIN_PLACEMENT) ? spreadOverHosts(cluster, candidateIds) : candidateIds
  ).slice(0, count)
  cluster.regions.set(region.id, {
    confVersion: 1,
    version: 1,
    type: RegionType.STORE_REGION,
    schemaId: 0,
    tableId: 0,
    indexId: 0,
    partitionId: 0,
    ...region,
    name: `${region.name}[${region.id}]`,
    storeIds,
    leaderStoreId: storeIds[0] ?? 0,
  })
}

const isMainBranch = ({ coordinators }: FakeDingoDB): boolean =>
  coordinators.every(({ release }) => !isBefore(release, 'main-2026-09'))

/** Whether the leading coordinator has this switch of September 2026, and it is on. */
const isOn = (cluster: FakeDingoDB, name: string): boolean =>
  isMainBranch(cluster) && cluster.leaderOf('meta')?.switches.off.has(name) !== true

/** Helper::FailureDomainKey: the failure domain of a store is the host that it announces. */
const hostOf = (cluster: FakeDingoDB, storeId: number): string => cluster.store(storeId).location.host ?? ''

/** CoordinatorControl::PickStoresAcrossFailureDomains: each host gets a replica before any host gets another. */
function spreadOverHosts(cluster: FakeDingoDB, storeIds: readonly number[]): number[] {
  const turnOf = (storeId: number): number =>
    storeIds.filter((id) => hostOf(cluster, id) === hostOf(cluster, storeId)).indexOf(storeId)
  return storeIds.toSorted((left, right) => turnOf(left) - turnOf(right))
}

/**
 * CoordinatorControl::ValidateFailureDomainNoWorse and CheckFailureDomainQuota: the host with the most replicas may get
 * another one only within its even share. A removal always passes.
 */
function requireSpread(cluster: FakeDingoDB, region: FakeRegion, storeIds: readonly number[]): void {
  if (!isOn(cluster, FAILURE_DOMAIN_GUARD)) return
  const maxPerHost = (ids: readonly number[]): number =>
    Math.max(...[...groupBy(ids, (id) => hostOf(cluster, id)).values()].map(({ length }) => length))
  const { role } = cluster.store(region.leaderStoreId)
  const onlineStores = cluster.stores.filter((store) => store.role === role && !store.isOffline)
  const hostCount = new Set(onlineStores.map(({ id }) => hostOf(cluster, id))).size
  const quota = Math.ceil(storeIds.length / hostCount)
  const packed = maxPerHost(storeIds)
  if (packed <= Math.max(quota, maxPerHost(region.storeIds))) return
  const message = `region_id:${region.id}, ${packed} replicas in one failure domain (quota ${quota} over ${hostCount} domains)`
  throw dingoError(Errno.ECHANGE_PEER_FAILURE_DOMAIN_WORSE, message)
}

function requireWritable({ forcedReadOnly }: FakeDingoDB): void {
  if (forcedReadOnly === undefined) return
  throw dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, `cluster is force read only, reason: ${forcedReadOnly}`)
}

function requireNoJob({ jobs }: FakeDingoDB, regionId: number): void {
  const commands = jobs
    .filter(({ finishTime = '' }) => finishTime === '')
    .flatMap(({ tasks = [] }) => tasks)
    .flatMap(({ storeOperations = [] }) => storeOperations)
    .flatMap(({ regionCmds = [] }) => regionCmds)
  if (!commands.some((command) => command.regionId === BigInt(regionId))) return
  throw dingoError(Errno.ETASK_LIST_CONFLICT, `ValidateJobConflict job conflict, region_id = ${regionId}`)
}

function idleRegion(cluster: FakeDingoDB, regionId: number): FakeRegion {
  requireNoJob(cluster, regionId)
  const region = cluster.regions.get(regionId)
  if (region !== undefined) return region
  throw dingoError(Errno.EREGION_NOT_FOUND, `region:${regionId} not exists`)
}

const isReady = (region: FakeRegion): boolean => region.isStandby !== true && region.leaderStoreId !== 0

const hasOfflineStore = (cluster: FakeDingoDB, { storeIds }: FakeRegion): boolean =>
  storeIds.some((storeId) => cluster.store(storeId).isOffline)

function split(cluster: FakeDingoDB, region: FakeRegion, key: Uint8Array, newId: number): void {
  const { start, end } = region.range
  if (compareBytes(start, key) >= 0 || compareBytes(end, key) <= 0)
    throw dingoError(Errno.EKEY_INVALID, 'split_watershed_key is illegal')
  if (!isReady(region)) throw dingoError(Errno.ESPLIT_STATUS_ILLEGAL, 'SplitRegion split_from_region is not ready')
  // CheckReplicaStatusForSplit: the leader must reach all followers. Earlier versions notice only an offline store.
  const followers = region.storeIds.filter((id) => id !== region.leaderStoreId).map((id) => cluster.store(id))
  if (isMainBranch(cluster) && followers.some((store) => store.stoppedAtMs !== undefined || !store.reachesPeers))
    throw dingoError(Errno.ESPLIT_STATUS_ILLEGAL, `split_from_region:${region.id} is not REPLICA_NORMAL`)
  if (hasOfflineStore(cluster, region))
    throw dingoError(Errno.ESPLIT_STATUS_ILLEGAL, 'check region all peer online failed')
  requireWritable(cluster)
  const regionId = BigInt(region.id)
  const value = { splitFromRegionId: regionId, splitToRegionId: BigInt(newId), splitWatershedKey: key }
  runJob(cluster, 'SplitRegion', [
    {
      storeId: region.leaderStoreId,
      command: { regionId, regionCmdType: RegionCmdType.CMD_SPLIT, Request: { case: 'splitRequest', value } },
      end: () => {
        region.version += 1
        cluster.regions.set(newId, {
          ...region,
          id: newId,
          range: { start, end: key },
          hasCompactedLog: false,
          isNeverWritten: true,
        })
        region.isNeverWritten = false
        region.range = { start: key, end }
        // A document node applies the split, and then cannot decode the border.
        if (region.type !== RegionType.DOCUMENT_REGION || key.length >= DOCUMENT_KEY_BYTES) return
        for (const storeId of region.storeIds) void cluster.stop(cluster.store(storeId))
      },
    },
  ])
}

function merge(cluster: FakeDingoDB, source: FakeRegion, target: FakeRegion): void {
  if ([source, target].some((region) => !isReady(region) || hasOfflineStore(cluster, region)))
    throw dingoError(Errno.EMERGE_STATUS_ILLEGAL, 'MergeRegion merge_from_region is not ready for merge')
  if (source === target) throw illegal('MergeRegion merge_from_region_id == merge_to_region_id')
  if (String(source.storeIds.toSorted()) !== String(target.storeIds.toSorted()))
    throw dingoError(Errno.EMERGE_PEER_NOT_MATCH, 'Peers is differencce.')
  const both = 'MergeRegion merge_from_region and merge_to_region'
  if (source.partitionId !== target.partitionId)
    throw dingoError(Errno.EMERGE_PART_NOT_MATCH, `${both} has different part_id`)
  const [first, second] = [source.range, target.range].sort((left, right) => compareBytes(left.start, right.start))
  if (first === undefined || compareBytes(first.end, second?.start ?? noBytes) !== 0)
    throw dingoError(Errno.EMERGE_RANGE_NOT_MATCH, `${both} has not continuous range`)
  const regionId = BigInt(source.id)
  const value = { sourceRegionId: regionId, targetRegionId: BigInt(target.id) }
  runJob(cluster, 'MergeRegion', [
    {
      storeId: source.leaderStoreId,
      command: { regionId, regionCmdType: RegionCmdType.CMD_MERGE, Request: { case: 'mergeRequest', value } },
      end: () => {
        target.version += 1
        target.isNeverWritten = false
        target.range = { start: first.start, end: second?.end ?? noBytes }
        cluster.regions.delete(source.id)
      },
    },
  ])
}

function changePeers(cluster: FakeDingoDB, region: FakeRegion, storeIds: readonly number[]): void {
  const { leaderStoreId } = region
  if (!isReady(region) || cluster.store(leaderStoreId).isOffline)
    throw dingoError(Errno.ECHANGE_PEER_STATUS_ILLEGAL, 'The region is not ready.')
  if (Math.abs(storeIds.length - region.storeIds.length) !== 1)
    throw illegal('ChangePeerRegion new_store_ids size not match')
  const added = storeIds.filter((storeId) => !region.storeIds.includes(storeId))
  const removed = region.storeIds.filter((storeId) => !storeIds.includes(storeId))
  const [storeId = 0, ...more] = [...added, ...removed]
  if (more.length > 0) throw illegal('ChangePeerRegion new_store_ids can only has one diff store')
  const store = cluster.stores.find(({ id }) => id === storeId)
  if (store === undefined) throw dingoError(Errno.EINTERNAL, 'store_map_.Get failed')
  if (added.length > 0 && store.isOffline) throw dingoError(Errno.EINTERNAL, 'store state is not STORE_NORMAL')
  requireSpread(cluster, region, storeIds)
  // After a split or merge, DingoDB answers without an error and without a job until each store has reported its replica.
  const isReported = region.storeIds.every((peerId) =>
    cluster.store(peerId).reportedReplicas.some(({ id }) => id === region.id),
  )
  if (region.version > 1 && (!isReported || cluster.nowMs() < (region.reportedFromMs ?? 0))) return
  if (storeId === leaderStoreId && storeIds.length < 3) {
    const reason = 'region.leader_store_id() == new_store_ids_diff_less.at(0) and new_store_ids.size() < 3'
    throw dingoError(Errno.ECHANGE_PEER_UNABLE_TO_REMOVE_LEADER, `ChangePeerRegion ${reason}`)
  }
  if (store.role !== cluster.store(leaderStoreId).role) {
    const reason = 'old_store_ids and new_store_ids_diff_more has different store_type'
    throw dingoError(Errno.ESTORE_NOT_FOUND, `ChangePeerRegion ${reason}`)
  }
  const regionId = BigInt(region.id)
  const value = { regionDefinition: cluster.definitionOf({ ...region, storeIds }) }
  const members: FakeTask = {
    storeId: leaderStoreId,
    command: { regionId, regionCmdType: RegionCmdType.CMD_CHANGE_PEER, Request: { case: 'changePeerRequest', value } },
    end: () => {
      const emptyStoreIds = [...(region.emptyStoreIds ?? []), ...(copiesRows(cluster, region) ? [] : added)]
      region.emptyStoreIds = emptyStoreIds.filter((id) => storeIds.includes(id))
      // SmConfigurationCommittedEventListener::OnEvent passes the old conf_version on, so the epoch stays as it is.
      region.storeIds = storeIds
      if (added.length > 0) region.reportedFromMs = cluster.nowMs() + FIRST_REPORT_MS
      if (storeId === region.leaderStoreId) region.leaderStoreId = storeIds[0] ?? 0
    },
  }
  const create = { storeId, command: { regionId, regionCmdType: RegionCmdType.CMD_CREATE } }
  const remove = {
    storeId,
    command: { regionId, regionCmdType: RegionCmdType.CMD_DELETE },
    end: () => store.differences.delete(region.id),
  }
  const result = { storeId: added.length > 0 ? storeId : (storeIds[0] ?? 0) }
  runJob(cluster, 'ChangePeer', added.length > 0 ? [create, { storeId }, members, result] : [members, remove, result])
}

/** Whether a new replica gets the rows. After a split or merge, that takes a snapshot which it does not ignore. */
function copiesRows(cluster: FakeDingoDB, region: FakeRegion): boolean {
  const { leaderStoreId, version, isNeverWritten = false, emptyStoreIds = [] } = region
  if (emptyStoreIds.includes(leaderStoreId)) return false
  return version === 1 || (cluster.store(leaderStoreId).hasCompactedLog(region) && !isNeverWritten)
}

function runJob(cluster: FakeDingoDB, name: string, tasks: readonly FakeTask[]): void {
  const job = {
    id: BigInt(2_000 + cluster.jobs.length),
    name,
    nextStep: 0n,
    status: '',
    finishTime: '',
    tasks: tasks.map(({ storeId, command }) => ({
      storeOperations: [{ storeId: BigInt(storeId), regionCmds: command === undefined ? [] : [command] }],
    })),
  }
  cluster.jobs.push(job)
  const advance = (): void => {
    const task = tasks[Number(job.nextStep)]
    const isClosed = cluster.nodes.every(({ stoppedAtMs }) => stoppedAtMs !== undefined)
    if (task === undefined || job.finishTime !== '' || isClosed) return
    if (cluster.store(task.storeId).stoppedAtMs === undefined) {
      task.end?.()
      job.nextStep += 1n
    }
    if (job.nextStep < tasks.length) cluster.clock.setTimer(TASK_MS, advance)
    else Object.assign(job, { status: 'success', finishTime: formatWallTime(cluster.nowMs()) })
  }
  cluster.clock.setTimer(TASK_MS, advance)
}
