import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import type { ChangeRegionOptions } from '#database/client/regions/region-changes'
import type { Job } from '#database/model/job'
import { storeIdsOf, type Region } from '#database/model/region'
import type { Store } from '#database/model/store'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { RaftNodeState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { readStores, runningStoreIds } from '../health/read-stores'
import { contactStore } from '../health/store-identity'
import { regionChangeOf, type RegionChangeStep, type RegionJob } from './region-change'

/** The options of {@link changeReplicas}. `timeoutMs` limits the wait for each job, and is 300,000 by default. */
export interface ChangeReplicasOptions extends Omit<ChangeRegionOptions, 'onProgress'> {
  /** Called when a job is accepted, and with each later state while waiting. The steps are those of the whole change. */
  readonly onChange: (change: RegionJob) => void
}

/**
 * How long to retry starting a job. The coordinators learn of a change from the stores' reports, which can take half a
 * minute.
 */
const START_JOB_TIMEOUT_MS = 60_000
const RETRY_INTERVAL_MS = 1_000

/** Refusals that the previous job of the same change can cause for a while. */
const transientRefusals: ReadonlySet<Errno | undefined> = new Set([
  Errno.ETASK_LIST_CONFLICT,
  Errno.ESTORE_OPERATION_CONFLICT,
  Errno.ECHANGE_PEER_STATUS_ILLEGAL,
  Errno.EREGION_SNAPSHOT_EPOCH_NOT_MATCH,
  Errno.ECHANGE_PEER_UNABLE_TO_REMOVE_LEADER,
])

/**
 * Adds a replica, removes one, or both, so that the region has one on each of these stores. To do both, DingoDB needs two jobs: this
 * function waits for the first one even without `wait`, and then starts the second one.
 *
 * @returns the steps of the jobs before the last one
 * @throws as RegionClient.setStores; INVALID_ARGUMENT if too few of the stores run; CLIENT_UNSAFE_MOVE if the new
 * replica could lack rows. If a move stops halfway, `storeToRemove` in the details names the store that still has its replica.
 */
export async function changeReplicas(
  client: ClusterClient,
  regionId: number,
  storeIds: readonly number[],
  options: ChangeReplicasOptions,
): Promise<readonly RegionChangeStep[]> {
  const { signal, onChange } = options
  if (isSandboxVersion(await client.inspection.versionTag({ signal }))) {
    const onProgress = (job: Job) => onChange(regionChangeOf(job))
    if (options.wait === true) await client.regions.setStores(regionId, storeIds, { ...options, onProgress })
    else {
      await client.regions.setStores(regionId, storeIds, { signal })
      onProgress(await client.regions.latestChange(regionId, { signal }))
    }
    return []
  }
  const { entry: region } = await client.regions.get(regionId, { signal })
  const currentStoreIds = storeIdsOf(region)
  const addedStoreIds = storeIds.filter((storeId) => !currentStoreIds.includes(storeId))
  const removedStoreIds = currentStoreIds.filter((storeId) => !storeIds.includes(storeId))
  if (addedStoreIds.length > 1 || removedStoreIds.length > 1 || addedStoreIds.length + removedStoreIds.length === 0) {
    const counts = { region: regionId, added: addedStoreIds.length, removed: removedStoreIds.length }
    throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.oneReplicaAtATime', counts))
  }
  const stores = await readStores(client, client.clock.wallTimeMs(), { signal })
  const onlineStoreIds = runningStoreIds(stores)
  const [to] = addedStoreIds
  const [from] = removedStoreIds
  requireRunningStores(regionId, storeIds, to, onlineStoreIds)
  if (to !== undefined)
    await requireCompleteCopy(
      client,
      region,
      stores.filter(({ id }) => onlineStoreIds.has(id)),
      signal,
    )
  const jobs = new PeerJobs(client, regionId, onlineStoreIds, options)
  if (to !== undefined && from !== undefined)
    return moveReplica(jobs, storeIds, { region: regionId, from, to }, options)
  await jobs.follow(await jobs.start(storeIds), options.wait, onChange)
  return []
}

/**
 * Checks that the new store and a majority of all given stores are running. DingoDB accepts a store that died less than
 * a minute ago, and a removal that costs the region its majority.
 */
function requireRunningStores(
  region: number,
  storeIds: readonly number[],
  newStoreId: number | undefined,
  onlineStoreIds: ReadonlySet<number>,
): void {
  if (newStoreId !== undefined && !onlineStoreIds.has(newStoreId)) {
    const reason = text('regionErrors.isOffline')
    throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.notTaken', { store: newStoreId, region, reason }))
  }
  const online = storeIds.filter((storeId) => onlineStoreIds.has(storeId)).length
  if (online > storeIds.length / 2) return
  const replicas = text('regionErrors.replicas', { count: storeIds.length })
  throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.noMajority', { region, replicas, online }))
}

/**
 * Checks that DingoDB would give a new replica all rows. The rows that a split or merge brought into a region are not in
 * its log, and a leader whose log still begins at index 1 sends that log instead of a snapshot. The job then succeeds,
 * and the rows vanish once the new replica leads. Each running replica is checked, because any may lead by then.
 */
async function requireCompleteCopy(
  client: ClusterClient,
  entry: Region,
  runningStores: readonly Store[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const hasFirstRange = entry.epoch.version <= 1
  if (hasFirstRange) return
  const region = entry.id
  const notChecked = (reason: Text, cause?: unknown) =>
    new SandboxError('CLIENT_UNSAFE_MOVE', [text('regionErrors.copyNotChecked', { region }), reason], {
      advice: text('advice.soon'),
      details: { regionId: region },
      cause,
    })
  const readStatus = async (store: Store) => {
    const node = await contactStore(client, store, { signal })
    return (await node.raftStatus([region], { signal }))[0]?.raftStatus
  }
  const stores = runningStores.filter(({ id }) => storeIdsOf(entry).includes(id))
  const statuses = await Promise.all(stores.map(readStatus)).catch((thrown: unknown) => {
    if (!SandboxError.is(thrown) || thrown.code === 'CANCELLED') throw thrown
    throw notChecked(text('requestErrors.lastError', { reason: thrown.fullText }), thrown)
  })
  if (!statuses.some((status) => status?.raftState === RaftNodeState.STATE_LEADER))
    throw notChecked(text('regionErrors.leaderUnknown'))
  const store = stores.find((_, position) => (statuses[position]?.firstIndex ?? 0n) <= 1n)?.id
  if (store === undefined) return
  throw new SandboxError('CLIENT_UNSAFE_MOVE', text('regionErrors.incompleteCopy', { region, store }), {
    advice: text('advice.moveAfterSnapshot'),
    details: { regionId: region, storeId: store },
  })
}

type Move = Readonly<Record<'region' | 'from' | 'to', number>>

/** Moves a replica with two jobs. It adds before it removes, so that the region never has fewer replicas than before. */
async function moveReplica(
  jobs: PeerJobs,
  storeIds: readonly number[],
  move: Move,
  { wait, onChange }: ChangeReplicasOptions,
): Promise<readonly RegionChangeStep[]> {
  const waitingStep = { regionId: move.region, otherRegionId: undefined, state: 'waiting' } as const
  const removalSteps: readonly RegionChangeStep[] = [
    { ...waitingStep, kind: 'members', storeIds },
    { ...waitingStep, kind: 'delete', storeIds: [move.from] },
  ]
  let additionSteps: readonly RegionChangeStep[] = []
  let additionJob: Job | undefined
  try {
    additionJob = await jobs.start([...storeIds, move.from])
    await jobs.follow(additionJob, true, (change) => {
      additionSteps = change.steps
      onChange({ ...change, isFinished: change.hasFailed, steps: [...additionSteps, ...removalSteps] })
    })
  } catch (thrown) {
    // The addition was refused or its job failed, so the move is not half done.
    if (errnoOf(thrown) !== undefined) throw thrown
    if (additionJob === undefined) throw incompleteMoveError(move, thrown, text('regionErrors.halfMoved.mayAdd', move))
    throw incompleteMoveError(move, thrown, text('regionErrors.halfMoved.adding', { ...move, job: additionJob.id }))
  }
  let removalJob: Job | undefined
  try {
    removalJob = await jobs.start(storeIds)
    await jobs.follow(removalJob, wait, (change) => onChange({ ...change, steps: [...additionSteps, ...change.steps] }))
  } catch (thrown) {
    // Only the waiting failed: the removal job exists, so the cluster finishes the move by itself.
    if (removalJob !== undefined && errnoOf(thrown) === undefined) throw thrown
    throw incompleteMoveError(move, thrown, text('regionErrors.halfMoved.added', move))
  }
  return additionSteps
}

function incompleteMoveError(move: Move, thrown: unknown, progressText: Text): SandboxError {
  const { code, fullText, details } = SandboxError.from(thrown)
  const stoppedWaiting = code === 'CANCELLED' || details['isUnderWay'] === true
  const reason = stoppedWaiting ? [] : [text('requestErrors.lastError', { reason: fullText })]
  return new SandboxError(code, [progressText, ...reason], {
    advice: text('advice.finishMove', move),
    details: { regionId: move.region, storeToRemove: move.from },
    cause: thrown,
  })
}

/** Starts and follows the jobs of one change in DingoDB. Each adds or removes one replica. */
class PeerJobs {
  readonly #client: ClusterClient
  readonly #regionId: number
  readonly #onlineStoreIds: ReadonlySet<number>
  readonly #options: Pick<ChangeReplicasOptions, 'signal' | 'timeoutMs'>
  #hasChangedRegion = false

  constructor(client: ClusterClient, regionId: number, running: ReadonlySet<number>, options: ChangeReplicasOptions) {
    this.#client = client
    this.#regionId = regionId
    this.#onlineStoreIds = running
    this.#options = { signal: options.signal, timeoutMs: options.timeoutMs }
  }

  /** Retries until a job exists. While DingoDB lacks a replica's report, it returns neither an error nor a job. */
  async start(storeIds: readonly number[]): Promise<Job> {
    const { clock, regions } = this.#client
    const { signal } = this.#options
    const previousJobId = (await regions.latestPeerChange(this.#regionId, { signal }))?.id ?? 0
    const deadlineMs = clock.monotonicMs() + START_JOB_TIMEOUT_MS
    let hasTransferred = false
    for (;;) {
      const refusal = await this.#requestChange(storeIds)
      const job = await regions.latestPeerChange(this.#regionId, { signal })
      // Look for the job even after a refusal: an earlier attempt, whose response was lost, may have started it.
      if (job !== undefined && job.id > previousJobId && hasTargetStores(job, storeIds)) {
        this.#hasChangedRegion = true
        return job
      }
      if (errnoOf(refusal) === Errno.ECHANGE_PEER_UNABLE_TO_REMOVE_LEADER && !hasTransferred) {
        await this.#transferLeadership(storeIds)
        hasTransferred = true
        this.#hasChangedRegion = true
      } else if (refusal !== undefined && !(this.#hasChangedRegion && transientRefusals.has(errnoOf(refusal)))) {
        throw refusal
      } else if (clock.monotonicMs() >= deadlineMs) {
        throw refusal ?? new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noJob', { region: this.#regionId }))
      }
      await clock.sleep(RETRY_INTERVAL_MS, signal)
    }
  }

  async follow(job: Job, wait: boolean | undefined, onChange: (change: RegionJob) => void): Promise<void> {
    const onProgress = (latestJob: Job) => onChange(regionChangeOf(latestJob))
    if (wait === true) await this.#client.regions.awaitJob(this.#regionId, job, { ...this.#options, onProgress })
    else onProgress(job)
  }

  /** Requests a change once. Returns DingoDB's error if it refuses, and throws all other errors. */
  async #requestChange(storeIds: readonly number[]): Promise<SandboxError | undefined> {
    try {
      await this.#client.regions.setStores(this.#regionId, storeIds, { signal: this.#options.signal })
      return undefined
    } catch (thrown) {
      if (SandboxError.is(thrown, 'DINGODB_ERROR')) return thrown
      throw thrown
    }
  }

  /**
   * Moves the leadership to one of the stores, because DingoDB removes a leader only if three replicas remain. It uses
   * `force`, or a busy region would never give up its leader.
   */
  async #transferLeadership(storeIds: readonly number[]): Promise<void> {
    const storeId = storeIds.find((each) => this.#onlineStoreIds.has(each)) ?? 0
    await this.#client.regions.planTransfer(this.#regionId, storeId, { ...this.#options, wait: true, force: true })
  }
}

function hasTargetStores(job: Job, storeIds: readonly number[]): boolean {
  const targetStoreIds = regionChangeOf(job).steps.find(({ kind }) => kind === 'members')?.storeIds ?? []
  return targetStoreIds.length === storeIds.length && targetStoreIds.every((storeId) => storeIds.includes(storeId))
}
