import { haveSameItems } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import type { Job } from '#database/model/job'
import { storeIdsOf, type Region } from '#database/model/region'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/problem-text'
import { Errno } from '#proto/dingodb/error_pb'
import { mayHaveInheritedRows, prepareCopy } from '#tools/inspection/changes/prepare-copy'
import { regionChangeOf, type RegionChangeStep, type RegionJob } from '#tools/inspection/changes/region-change'
import { requireNoLostMembership } from '#tools/inspection/changes/wiped-store'
import {
  countReplicas,
  describeLacking,
  describeUncounted,
  hasWholeReplica,
  type ReplicaCounts,
} from '#tools/inspection/comparison/count-replicas'
import { readStores, runningStoreIds } from '#tools/inspection/nodes/read-stores'
import { type OperatedCluster, writerOf } from '../operated-cluster'
import { requireEqualCounts, type RowCheckOptions } from './check-change'
import { type FollowOptions, type JobOutcome, requestOptions, followLatestJob, followJob } from './follow-job'

type ChangeReplicasOptions = FollowOptions & RowCheckOptions

/**
 * How long to retry starting a job. The coordinators learn of a change from the stores' reports, which can take half a
 * minute.
 */
const START_JOB_TIMEOUT_MS = 60_000
const RETRY_INTERVAL_MS = 1_000
/** How long the numbers of a new replica may take to settle. It can still be applying its log when its job ends. */
const NEW_REPLICA_TIMEOUT_MS = 30_000

/** Refusals that the previous job of the same change can cause for a while. */
const transientRefusals: ReadonlySet<Errno | undefined> = new Set([
  Errno.ETASK_LIST_CONFLICT,
  Errno.ESTORE_OPERATION_CONFLICT,
  Errno.ECHANGE_PEER_STATUS_ILLEGAL,
  Errno.EREGION_SNAPSHOT_EPOCH_NOT_MATCH,
  Errno.ECHANGE_PEER_UNABLE_TO_REMOVE_LEADER,
])

/**
 * Adds a replica, removes one, or both, so that the region has one on each of these stores. In DingoDB, it waits for an addition
 * even without `wait`, and checks the rows of the new replica. Only then does a second job remove the old one,
 * even with `force`.
 *
 * @throws as RegionClient.setStores; INVALID_ARGUMENT if too few of the stores run; CLIENT_UNSAFE_MOVE if the change could
 * lose rows. `storeToRemove` in the details names a store whose replica the user should remove next.
 */
export async function changeReplicas(
  cluster: OperatedCluster,
  regionId: number,
  storeIds: readonly number[],
  options: ChangeReplicasOptions,
): Promise<JobOutcome> {
  const client = cluster.client
  if (isSandboxVersion(await client.inspection.versionTag({ signal: options.signal }))) {
    await writerOf(cluster).regions.setStores(regionId, storeIds, requestOptions(options))
    return followLatestJob(cluster, regionId, options)
  }
  await changeReplicasOfDingoDb(client, regionId, storeIds, options)
  cluster.invalidateTables?.()
  return { lacksRows: false }
}

async function changeReplicasOfDingoDb(
  client: ClusterClient,
  regionId: number,
  storeIds: readonly number[],
  options: ChangeReplicasOptions,
): Promise<void> {
  const { signal } = options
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
  const firstResult = await countBeforeChange(client, region, from, signal)
  const { missingStoreIds, lackingStoreIds } = firstResult
  const workingStoreIds = new Set([...onlineStoreIds].filter((id) => !missingStoreIds.includes(id)))
  const jobs = new PeerJobs(client, regionId, workingStoreIds, options)
  const removesMissing = from !== undefined && missingStoreIds.includes(from)
  const removesLacking = from !== undefined && lackingStoreIds.includes(from) && hasWholeReplica(firstResult)
  const isRepair = to === undefined && (removesMissing || removesLacking)
  // A missing replica has no rows to lose, so only the others must agree.
  const result =
    removesMissing && !isRepair ? await countReplicas(client, withoutStore(region, from), { signal }) : firstResult
  if (!isRepair) requireEqualCounts(regionId, result, options)
  requireRunningStores(regionId, storeIds, to, workingStoreIds)
  if (to !== undefined) {
    const runningStores = stores.filter(({ id }) => workingStoreIds.has(id))
    const newStore = stores.find(({ id }) => id === to)
    if (newStore !== undefined) await requireNoLostMembership(client, newStore, signal)
    await prepareCopy(client, region, result, runningStores, signal)
    return addReplica(jobs, currentStoreIds, { region: regionId, from, to }, options)
  }
  await jobs.follow(await jobs.start(storeIds, result), options.wait, options.onChange)
}

const withoutStore = (region: Region, storeId: number | undefined): Region => ({
  ...region,
  peers: region.peers.filter((peer) => peer.storeId !== storeId),
})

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
    throw new SandboxError(
      'INVALID_ARGUMENT',
      text('regionErrors.notTaken', { store: text.node(newStoreId), region, reason }),
    )
  }
  const online = storeIds.filter((storeId) => onlineStoreIds.has(storeId)).length
  if (online > storeIds.length / 2) return
  const replicas = text('regionErrors.replicas', { count: storeIds.length })
  throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.noMajority', { region, replicas, online }))
}

/** Counts the replicas. If the one to remove is down, it is not checked, because it could have the only copy of inherited rows. */
async function countBeforeChange(
  client: ClusterClient,
  region: Region,
  from: number | undefined,
  signal: AbortSignal | undefined,
): Promise<ReplicaCounts> {
  const result = await countReplicas(client, region, { signal })
  const removesUncounted = from !== undefined && result.downStoreIds.includes(from)
  return removesUncounted && mayHaveInheritedRows(region)
    ? { ...result, notChecked: describeUncounted(result) }
    : result
}

/** A new replica on the store `to`. In a move, it replaces the one on `from`. */
interface Addition {
  readonly region: number
  readonly from: number | undefined
  readonly to: number
}

/** Adds a replica, and checks its rows. If they are right, it removes the old replica of a move; if not, the new one. */
async function addReplica(
  jobs: PeerJobs,
  oldStoreIds: readonly number[],
  addition: Addition,
  { wait, onChange = () => undefined }: ChangeReplicasOptions,
): Promise<void> {
  const { region, from, to } = addition
  const finalStoreIds = [...oldStoreIds.filter((storeId) => storeId !== from), to]
  const waitingStep = { regionId: region, otherRegionId: undefined, state: 'waiting' } as const
  const checkStep = (state: RegionChangeStep['state']): RegionChangeStep => ({
    ...waitingStep,
    kind: 'check',
    storeIds: [to],
    state,
  })
  const removalSteps: readonly RegionChangeStep[] =
    from === undefined
      ? []
      : [
          { ...waitingStep, kind: 'members', storeIds: finalStoreIds },
          { ...waitingStep, kind: 'delete', storeIds: [from] },
        ]

  let additionJob: Job | undefined
  let added: RegionJob
  try {
    additionJob = await jobs.start([...oldStoreIds, to])
    added = await jobs.follow(additionJob, true, (change) => {
      onChange({
        ...change,
        isFinished: change.hasFailed,
        steps: [...change.steps, checkStep('waiting'), ...removalSteps],
      })
    })
  } catch (thrown) {
    // The addition was refused or its job failed, so nothing is half done.
    if (errnoOf(thrown) !== undefined) throw thrown
    if (from === undefined) throw additionJob === undefined ? thrown : uncheckedError(addition, thrown)
    const move = { region, from, to }
    const parameters = { region, from: text.node(from), to: text.node(to) }
    if (additionJob === undefined)
      throw unfinishedError(move, thrown, text('regionErrors.halfMoved.mayAdd', parameters))
    throw unfinishedError(move, thrown, text('regionErrors.halfMoved.adding', { ...parameters, job: additionJob.id }))
  }

  onChange({
    ...added,
    isFinished: false,
    steps: [...added.steps, checkStep('running'), ...removalSteps],
  })
  const result = await jobs.countWithNewReplica(addition).catch((thrown: unknown) => {
    throw uncheckedError(addition, thrown)
  })
  const earlierSteps = [...added.steps, checkStep(result.lackingStoreIds.length > 0 ? 'failed' : 'done')]
  const onRemoval = (change: RegionJob) => onChange({ ...change, steps: [...earlierSteps, ...change.steps] })
  if (result.lackingStoreIds.length > 0) {
    onChange({ ...added, isFinished: false, steps: earlierSteps })
    return undoAddition(jobs, oldStoreIds, addition, result, onRemoval)
  }
  onChange({ ...added, isFinished: from === undefined, steps: [...earlierSteps, ...removalSteps] })
  if (from === undefined) return

  let removalJob: Job | undefined
  try {
    removalJob = await jobs.start(finalStoreIds)
    await jobs.follow(removalJob, wait, onRemoval)
  } catch (thrown) {
    // Only the waiting failed: the removal job exists, so the cluster finishes the move by itself.
    if (removalJob !== undefined && errnoOf(thrown) === undefined) throw thrown
    throw unfinishedError(
      addition,
      thrown,
      text('regionErrors.halfMoved.added', { region, from: text.node(from), to: text.node(to) }),
    )
  }
}

/** Removes a new replica that differs from the others, before a failover can elect it. Then it throws CLIENT_UNSAFE_MOVE. */
async function undoAddition(
  jobs: PeerJobs,
  oldStoreIds: readonly number[],
  { region, to }: Addition,
  result: ReplicaCounts,
  onChange: (change: RegionJob) => void,
): Promise<never> {
  const findings = describeLacking(result)
  try {
    const job = await jobs.start(oldStoreIds, result)
    await jobs.follow(job, true, (change) => onChange({ ...change, isFinished: false }))
  } catch (thrown) {
    throw new SandboxError(
      'CLIENT_UNSAFE_MOVE',
      [text('regionErrors.badCopy.stays', { region, to: text.node(to) }), ...findings, ...reasonOf(thrown)],
      {
        advice: text('advice.removeLacking', { store: text.node(to) }),
        details: { regionId: region, storeToRemove: to },
        cause: thrown,
      },
    )
  }
  throw new SandboxError(
    'CLIENT_UNSAFE_MOVE',
    [text('regionErrors.badCopy.removed', { region, to: text.node(to) }), ...findings],
    {
      advice: text('advice.readStoreLog', { store: text.node(to) }),
      details: { regionId: region, storeId: to },
    },
  )
}

const uncheckedError = (addition: Addition, thrown: unknown): SandboxError =>
  unfinishedError(
    addition,
    thrown,
    text('regionErrors.newReplicaNotChecked', { region: addition.region, to: text.node(addition.to) }),
  )

function unfinishedError({ region, from, to }: Addition, thrown: unknown, progressText: Text): SandboxError {
  return new SandboxError(SandboxError.from(thrown).code, [progressText, ...reasonOf(thrown)], {
    advice:
      from === undefined
        ? text('advice.compareRows', { region })
        : text('advice.finishMove', { from: text.node(from), to: text.node(to) }),
    details: { regionId: region, ...(from !== undefined && { storeToRemove: from }) },
    cause: thrown,
  })
}

function reasonOf(thrown: unknown): readonly Text[] {
  const { code, fullText, details } = SandboxError.from(thrown)
  const stoppedWaiting = code === 'CANCELLED' || details['isUnderWay'] === true
  return stoppedWaiting ? [] : [text('requestErrors.lastError', { reason: fullText })]
}

/** Starts and follows the jobs of one change in DingoDB. Each adds or removes one replica. */
class PeerJobs {
  readonly #client: ClusterClient
  readonly #regionId: number
  readonly #onlineStoreIds: ReadonlySet<number>
  readonly #options: Pick<ChangeReplicasOptions, 'signal' | 'timeoutMs' | 'onWarning'>
  #hasChangedRegion = false

  constructor(client: ClusterClient, regionId: number, running: ReadonlySet<number>, options: ChangeReplicasOptions) {
    this.#client = client
    this.#regionId = regionId
    this.#onlineStoreIds = running
    this.#options = { signal: options.signal, timeoutMs: options.timeoutMs, onWarning: options.onWarning }
  }

  /**
   * Retries until a job exists. While DingoDB lacks a replica's report, it returns neither an error nor a job.
   * @param result the counts, by which it chooses the successor of a leader that is removed
   */
  async start(storeIds: readonly number[], result?: ReplicaCounts): Promise<Job> {
    const { clock, regions } = this.#client
    const { signal } = this.#options
    const previousJobId = (await regions.latestPeerChange(this.#regionId, { signal }))?.id ?? 0
    const { counts = [], lackingStoreIds = [] } = result ?? {}
    const fullStoreIds = storeIds.filter(
      (id) => counts.some(({ storeId }) => storeId === id) && !lackingStoreIds.includes(id),
    )
    const successorIds = fullStoreIds.length > 0 ? fullStoreIds : storeIds
    const removesLeader = counts.some(({ storeId, isLeader }) => isLeader && !storeIds.includes(storeId))
    // An election could choose a replica that lacks rows.
    let hasTransferred = removesLeader && successorIds.length < storeIds.length
    if (hasTransferred) await this.#transferLeadership(successorIds)
    const deadlineMs = clock.monotonicMs() + START_JOB_TIMEOUT_MS
    for (;;) {
      const refusal = await this.#requestChange(storeIds)
      const job = await regions.latestPeerChange(this.#regionId, { signal })
      // Look for the job even after a refusal: an earlier attempt, whose response was lost, may have started it.
      if (job !== undefined && job.id > previousJobId && hasTargetStores(job, storeIds)) {
        this.#hasChangedRegion = true
        return job
      }
      if (errnoOf(refusal) === Errno.ECHANGE_PEER_UNABLE_TO_REMOVE_LEADER && !hasTransferred) {
        await this.#transferLeadership(successorIds)
        hasTransferred = true
      } else if (refusal !== undefined && !(this.#hasChangedRegion && transientRefusals.has(errnoOf(refusal)))) {
        throw refusal
      } else if (clock.monotonicMs() >= deadlineMs) {
        const advice = result?.missingStoreIds.length
          ? text('repairs.irremovable', { region: this.#regionId })
          : undefined
        throw (
          refusal ??
          new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noJob', { region: this.#regionId }), { advice })
        )
      }
      await clock.sleep(RETRY_INTERVAL_MS, signal)
    }
  }

  /** Reports a job's state, and returns the last one. With `wait`, it continues until the map shows the job's effect. */
  async follow(job: Job, wait: boolean | undefined, onChange: FollowOptions['onChange']): Promise<RegionJob> {
    let change = regionChangeOf(job)
    const report = (latest: RegionJob) => {
      change = latest
      onChange?.(latest)
    }
    await followJob(this.#client, this.#regionId, job, { ...this.#options, wait, onChange: report })
    return change
  }

  /** Counts the region's replicas. @throws SandboxError CLIENT_UNSAFE_MOVE unless they differ or the new one equals the others */
  async countWithNewReplica({ from, to: store }: Addition): Promise<ReplicaCounts> {
    const { signal } = this.#options
    const { entry } = await this.#client.regions.get(this.#regionId, { signal })
    const region = from === undefined || this.#onlineStoreIds.has(from) ? entry : withoutStore(entry, from)
    const result = await countReplicas(this.#client, region, { signal, timeoutMs: NEW_REPLICA_TIMEOUT_MS })
    const { counts, lackingStoreIds, notChecked } = result
    const isCompared = notChecked.length === 0 && counts.length > 1 && counts.some(({ storeId }) => storeId === store)
    if (isCompared || lackingStoreIds.length > 0) return result
    throw new SandboxError('CLIENT_UNSAFE_MOVE', describeUncounted(result))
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
    this.#hasChangedRegion = true
  }
}

function hasTargetStores(job: Job, storeIds: readonly number[]): boolean {
  const targetStoreIds = regionChangeOf(job).steps.find(({ kind }) => kind === 'members')?.storeIds ?? []
  return haveSameItems(targetStoreIds, storeIds)
}
