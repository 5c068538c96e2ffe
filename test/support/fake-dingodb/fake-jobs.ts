import { formatWallTime } from '#database/model/keys/timestamp'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { RegionState } from '#proto/dingodb/common_pb'
import { RegionCmdStatus, RegionCmdType, type CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { changeHandlers } from './fake-changes'
import type { FakeDingoDB } from './fake-dingodb'
import type { FakeRegion } from './regions'

export const SPLIT = { jobId: 1_098, regionId: 1_055, newRegionId: 80_060, awaitedStoreId: 20_002 } as const

/** Adds the job {@link SPLIT}. Its new region is on all stores but one, and the job waits for that store. */
export function beginSplit(cluster: FakeDingoDB): void {
  const parent = cluster.region(SPLIT.regionId)
  const { newRegionId: id, awaitedStoreId } = SPLIT
  const name = parent.name.replace(/\[\d+\]$/, `[${id}]`)
  const range = { start: new Uint8Array(9).fill(0xff), end: parent.range.start }
  cluster.regions.set(id, { ...parent, id, name, range, leaderStoreId: 20_001, isStandby: true })
  cluster.store(awaitedStoreId).differences.set(id, 'missing')
  const creations = parent.storeIds.map((storeId) => ({
    storeId: BigInt(storeId),
    regionCmds: [
      {
        regionId: BigInt(id),
        regionCmdType: RegionCmdType.CMD_CREATE,
        createTimestamp: BigInt(Math.round(cluster.nowMs())),
      },
    ],
    isSuccess: storeId !== awaitedStoreId,
  }))
  const value = { splitFromRegionId: BigInt(parent.id), splitToRegionId: BigInt(id) }
  const Request = { case: 'splitRequest', value } as const
  const regionCmds = [{ regionId: BigInt(parent.id), regionCmdType: RegionCmdType.CMD_SPLIT, Request }]
  const PreCheck = { case: 'regionCheck', value: { regionId: BigInt(id), state: RegionState.REGION_STANDBY } } as const
  const split = { storeId: BigInt(parent.leaderStoreId), regionCmds, preCheck: { PreCheck } }
  const tasks = [{ storeOperations: creations }, { storeOperations: [split] }]
  cluster.jobs.push({ id: BigInt(SPLIT.jobId), name: 'SplitRegion', tasks, createTime: localTimeText(cluster.nowMs()) })
}

/** The fake coordinators run in China, and write local times like the real ones. */
const localTimeText = (wallTimeMs: number): string => formatWallTime(wallTimeMs + 8 * 3_600_000)

/** Adds the job {@link SPLIT}, whose key the leader has refused once a second. DingoDB never gives up such a job. */
export function beginFailingSplit(cluster: FakeDingoDB, retryCount: number): void {
  beginSplit(cluster)
  cluster.store(SPLIT.awaitedStoreId).differences.delete(SPLIT.newRegionId)
  const job = cluster.jobs.at(-1)!
  const split = job.tasks![1]!.storeOperations![0]!
  const error = { errcode: Errno.EKEY_INVALID, errmsg: 'no vector id in 7200ff' }
  Object.assign(job, { nextStep: 1n, updateTime: localTimeText(cluster.nowMs()) })
  Object.assign(split, { retryCount, errors: [error] })
  Object.assign(split.regionCmds![0]!, { status: RegionCmdStatus.STATUS_FAIL, error })
}

/** Undoes nothing, and calls the job a success. */
export function cancelJob(cluster: FakeDingoDB, jobId: number): void {
  const job = cluster.jobs.find(({ id }) => id === BigInt(jobId))
  if (job !== undefined) Object.assign(job, { status: 'success', finishTime: localTimeText(cluster.nowMs()) })
}

function requireTransferable(cluster: FakeDingoDB, region: FakeRegion, storeId: number): void {
  if (region.leaderStoreId === storeId)
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, 'new_leader_store_id == old_leader_store_id')
  if (region.leaderStoreId === 0) throw dingoError(Errno.ECHANGE_PEER_STATUS_ILLEGAL, 'region.leader_store_id == 0')
  if (!region.storeIds.includes(storeId)) throw dingoError(Errno.ESTORE_NOT_FOUND, 'new_leader_store_id not in region')
  if (cluster.store(storeId).isOffline)
    throw dingoError(Errno.ESTORE_NOT_FOUND, 'new_leader_store_id state is not normal')
}

/** The changes that the fake coordinators accept. */
export const jobHandlers = (
  cluster: FakeDingoDB,
  requireLeader: () => void,
): ServiceHandlers<typeof CoordinatorService> => ({
  cleanJobList: ({ jobId }) => {
    requireLeader()
    cancelJob(cluster, Number(jobId))
    return {}
  },
  ...changeHandlers(cluster, requireLeader),
  // The coordinators accept it. Only the job shows that the store refuses.
  transferLeaderRegion: ({ regionId, leaderStoreId, isForce }) => {
    requireLeader()
    const region = cluster.region(Number(regionId))
    requireTransferable(cluster, region, Number(leaderStoreId))
    const isRefused = region.isBusy === true && !isForce
    const operation = {
      storeId: BigInt(region.leaderStoreId),
      regionCmds: [{ regionId, regionCmdType: RegionCmdType.CMD_TRANSFER_LEADER }],
      errors: isRefused ? [{ errcode: Errno.EREGION_BUSY, errmsg: 'Region is busy, has serving recently.' }] : [],
    }
    const job = {
      id: BigInt(2_000 + cluster.jobs.length),
      name: 'TransferLeader',
      tasks: [{ storeOperations: [operation] }],
    }
    // The coordinators never give up on a leader that does not answer.
    if (cluster.store(region.leaderStoreId).stoppedAtMs !== undefined) {
      cluster.jobs.push(job)
      return {}
    }
    cluster.jobs.push({
      ...job,
      status: isRefused ? 'failed' : 'success',
      finishTime: formatWallTime(cluster.nowMs()),
      nextStep: isRefused ? 0n : 1n,
    })
    if (!isRefused && region.keepsLeader !== true) region.leaderStoreId = Number(leaderStoreId)
    return {}
  },
})
