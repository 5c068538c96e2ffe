import { Budget } from '#base/budget'
import { compareBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { Job } from '#database/model/job'
import type { KeyRange } from '#database/model/key-range'
import { vectorKeyIn } from '#database/model/keys/vector-key'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf, type Region } from '#database/model/region'
import type { CommandOf, RegionCommand } from '#database/model/region-command'
import type { Sentences, Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { TableNames } from '../keys/key-view'
import { scanPairs } from '../keys/scan-pairs'
import { lastFailureOf } from '../regions/read-job'

/**
 * The kind of a step of a region change:
 * - `split`: the region splits, and the new region elects a leader
 * - `freeze`, `unfreeze`: all replicas of the source of a merge refuse requests, or accept them again
 * - `merge`: the target takes the keys of the source
 * - `create`: a store creates an empty replica
 * - `members`: the new replica gets the data and a vote, and a removed one loses its vote
 * - `check`: the program checks that a new replica of DingoDB has the rows. Only this step can be `failed`
 * - `delete`: a store deletes its replica
 */
export type RegionChangeStepKind = 'split' | 'freeze' | 'unfreeze' | 'merge' | 'create' | 'members' | 'check' | 'delete'

export interface RegionChangeStep {
  readonly kind: RegionChangeStepKind
  readonly regionId: number
  /** The new region of a split, or the target of a merge. */
  readonly otherRegionId: number | undefined
  /** The stores where replicas are created, checked or deleted. For `members`, the stores of all replicas after the step. */
  readonly storeIds: readonly number[]
  readonly state: 'done' | 'running' | 'waiting' | 'failed'
}

/** A job that changes the range or the replicas of a region. */
export interface RegionJob {
  readonly jobId: number
  /** The region that is split, merged into another, or moved; 0 if the job has no steps. */
  readonly regionId: number
  readonly isFinished: boolean
  /** Whether the job has failed, was cancelled, or is being cancelled. */
  readonly hasFailed: boolean
  readonly steps: readonly RegionChangeStep[]
  /** The error of the last failed attempt, if any. */
  readonly error: Sentences | string | undefined
  /** Sentences about replicas that lack rows after the change, or were not checked. */
  readonly warnings?: readonly Text[]
}

/** Describes a job of the coordinators as the steps that users see. */
export function regionChangeOf(job: Job): RegionJob {
  const isFinished = job.finishedAtMs !== undefined
  const steps = stepsOf(job, isFinished ? job.steps.length : job.nextStep)
  return {
    jobId: job.id,
    // DingoDB's first step of a split is about the new region.
    regionId: (steps.find(({ kind }) => kind === 'split') ?? steps[0])?.regionId ?? 0,
    isFinished,
    hasFailed: job.status === 'FAILED' || job.status === 'CANCELLED' || job.status === 'CANCELLING',
    steps,
    error: lastFailureOf(job),
  }
}

/** Groups the tasks of a job into steps. A task that only checks the effect of the previous one belongs to the same step. */
function stepsOf({ steps: tasks }: Job, currentTask: number): readonly RegionChangeStep[] {
  const commandsByTask = tasks.map((operations) => operations.flatMap((operation) => operation.commands))
  return commandsByTask.flatMap((taskCommands, index) => {
    const [firstCommand] = taskCommands
    const kind = firstCommand && stepKindOf(firstCommand)
    if (firstCommand === undefined || kind === undefined) return []
    const nextCommandTask = commandsByTask.findIndex(({ length }, task) => task > index && length > 0)
    const isDone = currentTask >= (nextCommandTask < 0 ? tasks.length : nextCommandTask)
    const state = isDone ? 'done' : currentTask >= index ? 'running' : 'waiting'
    return [{ kind, regionId: firstCommand.regionId, ...subjectsOf(firstCommand, taskCommands), state }]
  })
}

function stepKindOf(command: RegionCommand): RegionChangeStepKind | undefined {
  switch (command.type) {
    case 'CMD_SPLIT':
      return 'split'
    case 'CMD_MERGE':
      // DingoDB's coordinators merge in one step. They set neither an epoch nor a phase, and a missing phase decodes as FREEZE.
      return command.epoch === undefined && command.phase === 'FREEZE' ? 'merge' : stepKindsByMergePhase[command.phase]
    case 'CMD_CREATE':
      return 'create'
    case 'CMD_CHANGE_PEER':
      return 'members'
    case 'CMD_DELETE':
      return 'delete'
    default:
      return undefined
  }
}

const stepKindsByMergePhase: Partial<Record<CommandOf<'CMD_MERGE'>['phase'], RegionChangeStepKind>> = {
  FREEZE: 'freeze',
  COMMIT: 'merge',
  ROLLBACK: 'unfreeze',
}

function subjectsOf(
  firstCommand: RegionCommand,
  commands: readonly RegionCommand[],
): Pick<RegionChangeStep, 'otherRegionId' | 'storeIds'> {
  switch (firstCommand.type) {
    case 'CMD_SPLIT':
      return { otherRegionId: firstCommand.childId, storeIds: [] }
    case 'CMD_MERGE':
      return { otherRegionId: firstCommand.targetId, storeIds: [] }
    case 'CMD_CHANGE_PEER':
      return { otherRegionId: undefined, storeIds: storeIdsOf(firstCommand.region) }
    default:
      return { otherRegionId: undefined, storeIds: commands.map(({ storeId }) => storeId) }
  }
}

/** The ids of the regions next to a region in its partition. `left` has the smaller keys. */
export interface RegionNeighbours {
  readonly left: number | undefined
  readonly right: number | undefined
}

/** Returns the regions with which a region can be merged: its neighbours in the same partition. */
export function neighboursOf(region: Region, regions: readonly MappedRegion[]): RegionNeighbours {
  const findNeighbour = (isNeighbour: (range: KeyRange) => boolean) =>
    regions.find(
      ({ entry }) =>
        isNeighbour(entry.range) &&
        entry.partitionId === region.partitionId &&
        entry.tableId === region.tableId &&
        entry.indexId === region.indexId,
    )?.entry.id
  return {
    left: findNeighbour(({ end }) => compareBytes(end, region.range.start) === 0),
    right: findNeighbour(({ start }) => compareBytes(start, region.range.end) === 0),
  }
}

const MAX_SAMPLES = 1_024
/** The number of keys after which the store is asked for an estimate. Reading five million would take half a minute. */
const MAX_KEYS_BEFORE_ESTIMATE = 20_000
/** Stores split a region long before it has this many keys. */
const MAX_SCANNED_KEYS = 50_000_000

/**
 * Returns the approximate median key of a region, by sampling its keys. With more than 20,000 keys, a store of this
 * program finds the middle of their bytes instead.
 * @throws SandboxError INVALID_ARGUMENT with fewer than two keys; CLIENT_TOO_LARGE
 */
export async function findMiddleKey(
  client: ClusterClient,
  tableNames: TableNames,
  region: Region,
  options: { readonly signal?: AbortSignal } = {},
): Promise<Uint8Array> {
  const { id } = region
  let samples: Uint8Array[] = []
  let stride = 1
  let keyCount = 0
  const budget = new Budget('rows', { entries: MAX_SCANNED_KEYS })
  for await (const { key } of scanKeys(client, tableNames, region, options)) {
    budget.take(0)
    if (keyCount === MAX_KEYS_BEFORE_ESTIMATE && region.vectorIndex === undefined) {
      const estimatedKey = await client.regions.estimateMiddle(region, options)
      if (estimatedKey !== undefined) return estimatedKey
    }
    if (keyCount++ % stride !== 0) continue
    // Copy the key, which would otherwise keep its whole response in memory.
    samples.push(key.slice())
    if (samples.length <= MAX_SAMPLES) continue
    samples = samples.filter((_, index) => index % 2 === 0)
    stride *= 2
  }
  const middleKey = samples[Math.floor(samples.length / 2)]
  if (middleKey !== undefined && keyCount > 1) return middleKey
  throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.noMiddle', { region: id }), {
    advice: text('advice.giveKey'),
    details: { regionId: id },
  })
}

async function* scanKeys(
  client: ClusterClient,
  tableNames: TableNames,
  region: Region,
  options: { readonly signal?: AbortSignal },
) {
  const { vectorIndex: index, name, indexId, schemaId, peers } = region
  if (index === undefined) {
    yield* scanPairs(client, tableNames, region.range, { ...options, required: [region.range], keysOnly: true })
    return
  }
  const table = { indexId, name, schemaId, schema: '', replicas: peers.length, index, partitions: [region] }
  for await (const { id } of client.vectors.scan(table, { ...options, idsOnly: true })) {
    yield { key: vectorKeyIn(region, id) }
  }
}
