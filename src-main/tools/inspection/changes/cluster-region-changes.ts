import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import { rangeContains } from '#database/model/key-range'
import { vectorKeyIn } from '#database/model/keys/vector-key'
import type { Region, RegionEntry } from '#database/model/region'
import { peerOperation, type OperationName } from '#database/tracing/common/stages'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { ClusterReader } from '../cluster-reader'
import { parseTextOrHex, type TextOrHex } from '../keys/keyspace'
import { typedBoundary } from '../keys/typed-key'
import { dropOrphanRegion } from '../regions/orphan-regions'
import { readJob } from '../regions/read-job'
import { parseVectorId } from '../row-files/common/parse-vectors'
import { cancelJob, planCancel, type CancelPlan } from './cancel-job'
import { changeReplicas } from './change-replicas'
import { checkChange, endedWithoutDeletion, requireEqualReplicas } from './check-change'
import { KnownRangesReader } from './known-ranges-reader'
import { findMiddleKey, regionChangeOf, type RegionChangeStep, type RegionJob } from './region-change'
import { requireKnownOwner } from './region-owner'
import { requestSplit } from './request-split'
import { transferLeader } from './transfer-leader'

/** A split, merge, change of replicas or leader transfer that the user has requested. */
export type RequestedChange = { readonly regionId: number; readonly force?: boolean | undefined } & (
  | { readonly kind: 'split'; readonly key?: TextOrHex | undefined }
  | { readonly kind: 'merge'; readonly targetId: number }
  | { readonly kind: 'stores'; readonly storeIds: readonly number[] }
  | { readonly kind: 'leader'; readonly storeId: number }
)

/** A change that this program has started. A move has two jobs. */
interface StartedChange {
  /** Aborting it keeps the next job from starting. */
  readonly abortController?: AbortController
  latestJob: RegionJob
  /** The steps before the last job, from the time when that job is accepted until its result is checked. */
  earlierSteps?: readonly RegionChangeStep[] | undefined
}

/** The timeout for copying a replica: a day, because a large region takes long and the user can cancel. */
const COPY_TIMEOUT_MS = 86_400_000

/**
 * Changes regions for the screens. A change resolves with its first state when the coordinators have accepted it.
 *
 * Every method throws the errors of the client, and CLUSTER_NOT_RUNNING without a cluster. Without `force`, changes
 * also throw the errors of {@link requireKnownOwner}.
 */
export class ClusterRegionChanges {
  readonly knownRanges: KnownRangesReader
  readonly #reader: ClusterReader
  /** The changes in each cluster, by the id of each of their jobs. */
  readonly #startedChanges = new WeakMap<ClusterClient, Map<number, StartedChange>>()

  constructor(reader: ClusterReader) {
    this.#reader = reader
    this.knownRanges = new KnownRangesReader(reader)
  }

  /**
   * Starts splitting a region.
   * @param keyInput a key of the region's table, or else of the store. Default: the middle of the region's keys
   * @throws SandboxError INVALID_ARGUMENT for a key of another region, or if the middle of fewer than two keys is
   * needed
   */
  async split(regionId: number, keyInput: TextOrHex | undefined, force = false): Promise<RegionJob> {
    await requestSplit(this.#reader, await this.#chooseSplitKey(regionId, keyInput), { force })
    return this.#followLatestJob(regionId)
  }

  /** Starts merging a region into its neighbour `targetId`. */
  async merge(regionId: number, targetId: number, force = false): Promise<RegionJob> {
    await requireKnownOwner(this.#reader, [regionId, targetId], { force })
    const client = this.#reader.client()
    await requireEqualReplicas(client, [regionId, targetId], { force })
    await client.regions.merge(regionId, targetId)
    return this.#followLatestJob(regionId)
  }

  /**
   * Starts changing the stores that have a region's replicas. In DingoDB, the check of a new replica and the start
   * of a second job continue in the background; {@link get} reports on all of them.
   */
  async setStores(regionId: number, storeIds: readonly number[], force = false): Promise<RegionJob> {
    await requireKnownOwner(this.#reader, [regionId], { force })
    const client = this.#reader.client()
    const abortController = new AbortController()
    return new Promise((resolve, reject) => {
      let change: StartedChange | undefined
      let warnings: readonly Text[] | undefined
      const onChange = (job: RegionJob): void => {
        const latestJob = { ...job, ...(warnings && { warnings }) }
        change ??= { abortController, latestJob }
        change.latestJob = latestJob
        this.#changesIn(client).set(latestJob.jobId, change)
        resolve(latestJob)
      }
      changeReplicas(client, regionId, storeIds, {
        onChange,
        onUnchecked: (warning) => (warnings = warning),
        force,
        signal: abortController.signal,
        timeoutMs: COPY_TIMEOUT_MS,
      }).then(
        (earlierSteps) => {
          if (change !== undefined) change.earlierSteps = earlierSteps
        },
        (thrown: unknown) => {
          const error = SandboxError.from(thrown)
          if (change === undefined) reject(error)
          else change.latestJob = markFailed(change.latestJob, error)
        },
      )
    })
  }

  /**
   * Checks a change before {@link complete} makes it, and returns the name of its operation in traces.
   * @throws SandboxError CLIENT_NOT_FOUND
   */
  async prepare(change: RequestedChange): Promise<OperationName> {
    const regionIds = change.kind === 'merge' ? [change.regionId, change.targetId] : [change.regionId]
    await requireKnownOwner(this.#reader, regionIds, change)
    switch (change.kind) {
      case 'split':
        return 'SplitRegion'
      case 'merge':
        return 'MergeRegion'
      case 'stores': {
        const { entry } = await this.#reader.client().regions.get(change.regionId)
        return peerOperation(entry.peers.length, change.storeIds.length)
      }
      case 'leader':
        return 'TransferLeaderRegion'
    }
  }

  /** Makes a traced change and waits until it is done. The clock of `options.client` may be paused while the user steps. */
  async complete(change: RequestedChange, options: { client: ClusterClient; traceId: string }): Promise<void> {
    const { client, traceId } = options
    const { regionId } = change
    const waitOptions = { traceId, wait: true }
    switch (change.kind) {
      case 'split':
        await requestSplit(
          this.#reader,
          await this.#chooseSplitKey(regionId, change.key),
          {
            ...waitOptions,
            force: change.force,
          },
          client,
        )
        break
      case 'merge':
        await client.regions.merge(regionId, change.targetId, waitOptions)
        break
      case 'stores':
        await client.regions.setStores(regionId, change.storeIds, {
          ...waitOptions,
          isDone: async (job) => (await endedWithoutDeletion(client, job)) !== undefined,
        })
        break
      case 'leader':
        await client.regions.planTransfer(regionId, change.storeId, waitOptions)
        break
    }
    this.#reader.invalidateTables()
  }

  /**
   * Returns the current progress of a change.
   * @throws SandboxError CLIENT_NOT_FOUND
   */
  async get(jobId: number): Promise<RegionJob> {
    const change = await this.#readProgress(jobId)
    // Drop the cached tables, so that the next overview shows the new regions.
    if (change.isFinished) this.#reader.invalidateTables()
    return change
  }

  /**
   * Predicts the effects of cancelling a job.
   * @throws SandboxError CLIENT_NOT_FOUND
   */
  async planCancel(jobId: number): Promise<CancelPlan> {
    const client = this.#reader.client()
    return planCancel(client, await readJob(client, jobId))
  }

  /**
   * Cancels a change. With `cleanUp`, it also drops the region that a split leaves behind.
   * @throws SandboxError CLIENT_UNSAFE_MOVE while a new replica that lacks rows is being removed; as {@link cancelJob}
   */
  async cancel(jobId: number, cleanUp = false): Promise<RegionJob> {
    const client = this.#reader.client()
    const { latestJob, abortController } = this.#changesIn(client).get(jobId) ?? {}
    if (latestJob?.isFinished === false && latestJob.steps.some(isFailedCheck))
      throw new SandboxError('CLIENT_UNSAFE_MOVE', text('regionErrors.badCopy.beingRemoved'), { details: { jobId } })
    abortController?.abort()
    const job = await readJob(client, jobId)
    if (job.finishedAtMs !== undefined) return this.get(jobId)
    const { isUndone, orphanId } = await planCancel(client, job)
    await cancelJob(client, this.#reader.clock, { jobId, orphanId: cleanUp ? orphanId : undefined })
    if (isUndone) return this.get(jobId)
    this.#reader.invalidateTables()
    // The steps stay as they were, because nothing was undone.
    return { ...regionChangeOf(job), isFinished: true, hasFailed: true }
  }

  /**
   * Drops the empty region that a cancelled or failed split has left.
   * @throws as {@link dropOrphanRegion}
   */
  async dropOrphan(regionId: number): Promise<void> {
    await dropOrphanRegion(this.#reader.client(), regionId)
    this.#reader.invalidateTables()
  }

  /**
   * Has the coordinators transfer a region's leadership, and resolves when the store leads.
   * @returns the reasons why a forced transfer went ahead unchecked, if any
   * @throws as {@link transferLeader}
   */
  async transfer(regionId: number, storeId: number, force: boolean): Promise<readonly Text[]> {
    await requireKnownOwner(this.#reader, [regionId], { force })
    let warnings: readonly Text[] = []
    const onUnchecked = (warning: readonly Text[]) => (warnings = warning)
    await transferLeader(this.#reader.client(), regionId, storeId, { force, onUnchecked })
    return warnings
  }

  /**
   * Transfers the leadership like {@link transfer}, but asks the leader directly if it is a node of this program.
   * @throws as RegionClient.transferLeadership and {@link transferLeader}
   */
  async makeLeader(regionId: number, storeId: number, force = false): Promise<void> {
    await requireKnownOwner(this.#reader, [regionId], { force })
    const client = this.#reader.client()
    if (isSandboxVersion(await client.inspection.versionTag()))
      await client.regions.transferLeadership(regionId, storeId)
    else await transferLeader(client, regionId, storeId, { force })
  }

  #changesIn(client: ClusterClient): Map<number, StartedChange> {
    const changes = this.#startedChanges.get(client) ?? new Map<number, StartedChange>()
    this.#startedChanges.set(client, changes)
    return changes
  }

  /** A result is checked only once, and only for our own changes, because later ones can undo its effect. */
  async #readProgress(jobId: number): Promise<RegionJob> {
    const client = this.#reader.client()
    const change = this.#changesIn(client).get(jobId)
    if (change === undefined) return regionChangeOf(await readJob(client, jobId))
    const { latestJob, earlierSteps } = change
    if (earlierSteps === undefined) return latestJob
    const lastJob = await readCheckedJob(client, latestJob.jobId)
    const warnings = [...(latestJob.warnings ?? []), ...(lastJob.warnings ?? [])]
    const progress = {
      ...lastJob,
      ...(warnings.length > 0 && { warnings }),
      steps: [...earlierSteps, ...lastJob.steps],
    }
    if (progress.isFinished) {
      change.latestJob = progress
      change.earlierSteps = undefined
    }
    return progress
  }

  async #followLatestJob(regionId: number): Promise<RegionJob> {
    const client = this.#reader.client()
    const latestJob = regionChangeOf(await client.regions.latestChange(regionId))
    this.#changesIn(client).set(latestJob.jobId, { latestJob, earlierSteps: [] })
    return latestJob
  }

  async #chooseSplitKey(regionId: number, keyInput: TextOrHex | undefined): Promise<Uint8Array> {
    const client = this.#reader.client()
    const { entry: region } = await client.regions.get(regionId)
    if (keyInput !== undefined) return this.#parseKeyInRegion(region, keyInput)
    return findMiddleKey(client, await this.#reader.catalogue(), region)
  }

  async #parseKeyInRegion(region: RegionEntry, keyInput: TextOrHex): Promise<Uint8Array> {
    const { id, range, partitionId, tableId } = region
    const catalogue = await this.#reader.catalogue()
    const table = catalogue.tableOfPartition(partitionId) ?? catalogue.table(tableId)
    let candidateKeys: readonly Uint8Array[]
    if (region.type !== 'STORE_REGION') candidateKeys = [parseVectorKey(region, parseTextOrHex(keyInput))]
    else if (table === undefined) candidateKeys = [parseTextOrHex(keyInput)]
    else {
      const boundary = typeof keyInput === 'string' ? typedBoundary(table, keyInput) : parseTextOrHex(keyInput)
      candidateKeys = this.#reader.client().tables.keys(table).encodePrefix(boundary)
    }
    const key = candidateKeys.find((each) => rangeContains(range, each))
    if (key !== undefined) return key
    throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.otherKey', { region: id }), {
      advice: text('advice.keyOfRegion'),
      details: { field: 'key' },
    })
  }
}

/** Reads the state of a job. If it has succeeded, its result is checked first. */
async function readCheckedJob(client: ClusterClient, jobId: number): Promise<RegionJob> {
  const job = await readJob(client, jobId)
  const change = regionChangeOf(job)
  if (!change.isFinished) return (await endedWithoutDeletion(client, job)) ?? change
  if (change.hasFailed) return change
  try {
    const { warnings } = await checkChange(client, job)
    return warnings.length === 0 ? change : { ...change, warnings }
  } catch (thrown) {
    if (!SandboxError.is(thrown, 'DINGODB_ERROR')) throw thrown
    return markFailed(regionChangeOf({ ...job, finishedAtMs: undefined }), thrown)
  }
}

const isFailedCheck = ({ kind, state }: RegionChangeStep): boolean => kind === 'check' && state === 'failed'

function markFailed(change: RegionJob, { fullText }: SandboxError): RegionJob {
  const steps = change.steps.map((step): RegionChangeStep => {
    return step.state === 'running' ? { ...step, state: 'waiting' } : step
  })
  return { ...change, isFinished: true, hasFailed: true, steps, error: fullText }
}

/** Converts the user's input to a key. Digits are the id of a vector or document; anything else is a whole key. */
function parseVectorKey(region: Region, keyInput: Uint8Array): Uint8Array {
  const inputText = new TextDecoder().decode(keyInput)
  return /^\d+$/.test(inputText) ? vectorKeyIn(region, parseVectorId(inputText)) : keyInput
}
