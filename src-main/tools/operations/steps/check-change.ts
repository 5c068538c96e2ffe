// A job of DingoDB succeeds even if it leaves a replica without its rows, and can end before the region map shows its effect.
// So the program checks both itself. The jobs of our own coordinators check their results.

import { compareBytes } from '#base/bytes/bytes'
import { haveSameItems, pushAll } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import { commandsOf, type Job } from '#database/model/job'
import { isEmptyRange } from '#database/model/key-range'
import { storeIdsOf, type Region } from '#database/model/region'
import type { RegionCommand } from '#database/model/region-command'
import { dingoError } from '#database/rpc/errors/dingo-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import { regionChangeOf, type RegionJob } from '#tools/inspection/changes/region-change'
import {
  countReplicas,
  describeLacking,
  describeRepair,
  describeUncounted,
  hasWholeReplica,
  type ReplicaCounts,
} from '#tools/inspection/comparison/count-replicas'
import { readStores, runningStoreIds } from '#tools/inspection/nodes/read-stores'
import type { CallerOptions } from '../operated-cluster'

/** The time within which the stores report a change to the coordinators. */
const EFFECT_TIMEOUT_MS = 30_000
const POLL_INTERVAL_MS = 500

/** The findings about the regions that a change has left. */
export interface ChangeCheck {
  readonly lacksRows: boolean
  /** Sentences about replicas that lack rows or were not checked. */
  readonly warnings: readonly Text[]
}

/**
 * Checks that the region map shows the effect of a finished job of DingoDB. After a split or merge, it also counts the
 * replicas of the resulting regions.
 *
 * @throws SandboxError DINGODB_ERROR if the effect does not appear; the errors of the client
 */
export async function checkChange(
  client: ClusterClient,
  job: Job,
  { signal }: OperationOptions = {},
): Promise<ChangeCheck> {
  const check = { lacksRows: false, warnings: [] as Text[] }
  if (isSandboxVersion(await client.inspection.versionTag({ signal }))) return check
  const { clock } = client
  const deadlineMs = clock.monotonicMs() + EFFECT_TIMEOUT_MS
  for (const command of commandsOf(job)) {
    while (!(await hasTakenEffect(client, command, signal))) {
      if (clock.monotonicMs() >= deadlineMs) {
        const message = text('regionErrors.noEffect', { job: job.id, region: command.regionId })
        throw dingoError(Errno.EINTERNAL, message, { details: { jobId: job.id } })
      }
      await clock.sleep(POLL_INTERVAL_MS, signal)
    }
  }
  for (const region of commandsOf(job).flatMap(regionsWithNewRange)) {
    const { entry } = await client.regions.get(region, { signal })
    if (entry.peers.length < 2) continue
    const result = await countReplicas(client, entry, { signal })
    const uncounted = describeUncounted(result)
    const [store] = result.lackingStoreIds
    if (store !== undefined) {
      check.lacksRows = true
      const repair = describeRepair(region, store, result)
      pushAll(check.warnings, [text('rowComparison.count.differ', { region }), ...describeLacking(result), repair])
    } else if (uncounted.length > 0) {
      pushAll(check.warnings, [text('regionErrors.rowsNotChecked', { region }), ...uncounted])
    }
  }
  return check
}

/**
 * Returns a move or removal as finished, with a warning, if the region has its new members and only a store that is down
 * has yet to delete its replica. The job stays open until that store returns, which may be never.
 *
 * @throws the errors of the client
 */
export async function endedWithoutDeletion(
  client: ClusterClient,
  job: Job,
  signal?: AbortSignal,
): Promise<RegionJob | undefined> {
  const change = regionChangeOf(job)
  const [store] = change.steps.find(({ kind, state }) => kind === 'delete' && state === 'running')?.storeIds ?? []
  const peerChange = commandsOf(job).find(({ type }) => type === 'CMD_CHANGE_PEER')
  if (store === undefined || peerChange === undefined || change.hasFailed) return undefined
  const runningIds = runningStoreIds(await readStores(client, client.clock.wallTimeMs(), { signal }))
  if (runningIds.has(store) || !(await hasTakenEffect(client, peerChange, signal))) return undefined
  const warnings = [text('regionErrors.deletionWaits', { store: text.node(store), job: job.id })]
  if (!isSandboxVersion(await client.inspection.versionTag({ signal })))
    warnings.push(text('regionErrors.deletionBlocks', { job: job.id }))
  const steps = change.steps.map((step) => (step.state === 'running' ? { ...step, state: 'waiting' as const } : step))
  return { ...change, isFinished: true, error: undefined, steps, warnings }
}

function regionsWithNewRange(command: RegionCommand): readonly number[] {
  if (command.type === 'CMD_SPLIT') return [command.childId, command.regionId]
  return command.type === 'CMD_MERGE' ? [command.targetId] : []
}

async function hasTakenEffect(client: ClusterClient, command: RegionCommand, signal: AbortSignal | undefined) {
  const findWithKeys = async (regionId: number): Promise<Region | undefined> => {
    try {
      const { entry } = await client.regions.get(regionId, { signal })
      return isEmptyRange(entry.range) ? undefined : entry
    } catch (thrown) {
      if (SandboxError.is(thrown, 'CLIENT_NOT_FOUND')) return undefined
      throw thrown
    }
  }
  switch (command.type) {
    case 'CMD_SPLIT': {
      const child = await findWithKeys(command.childId)
      return child !== undefined && compareBytes(child.range.end, command.key) === 0
    }
    case 'CMD_MERGE':
      return (await findWithKeys(command.sourceId)) === undefined
    case 'CMD_CHANGE_PEER': {
      const region = await findWithKeys(command.regionId)
      return region !== undefined && haveSameItems(storeIdsOf(region), storeIdsOf(command.region))
    }
    default:
      return true
  }
}

/** What to do if the rows of a region cannot be checked before a change. */
export interface RowCheckOptions extends CallerOptions {
  /** Whether to make the change nevertheless. It never overrides a count that has found missing rows. */
  readonly force?: boolean | undefined
}

/**
 * Applies the rule for every change in DingoDB to the counts of a region: no replica may be missing or lack rows, and only `force` excuses
 * a count that did not finish.
 *
 * @param options.onlyStoreId the only replica that must be whole
 * @throws SandboxError CLIENT_UNSAFE_MOVE, with `storeToRemove` or `needsForce` in its details
 */
export function requireEqualCounts(
  region: number,
  result: ReplicaCounts,
  options: RowCheckOptions & { readonly onlyStoreId?: number },
): void {
  const [missingId] = result.missingStoreIds.filter((id) => id === (options.onlyStoreId ?? id))
  if (missingId !== undefined) {
    throw new SandboxError(
      'CLIENT_UNSAFE_MOVE',
      text('regionErrors.replicaMissing', { region, store: text.node(missingId) }),
      {
        advice: text('regionErrors.removeMissing'),
        details: { regionId: region, storeToRemove: missingId },
      },
    )
  }
  const [store] = result.lackingStoreIds.filter((id) => id === (options.onlyStoreId ?? id))
  if (store !== undefined) {
    const mayRemove = hasWholeReplica(result)
    throw new SandboxError(
      'CLIENT_UNSAFE_MOVE',
      [text('regionErrors.couldLoseRows', { region }), ...describeLacking(result)],
      {
        advice: mayRemove
          ? text('advice.removeLacking', { store: text.node(store) })
          : text('rowComparison.count.noneWhole'),
        details: { regionId: region, ...(mayRemove && { storeToRemove: store }) },
      },
    )
  }
  if (result.notChecked.length === 0) return
  if (options.force !== true) {
    throw new SandboxError(
      'CLIENT_UNSAFE_MOVE',
      [text('regionErrors.refusedUnchecked', { region }), ...result.notChecked],
      {
        advice: text('advice.forceUnchecked'),
        details: { regionId: region, needsForce: true },
      },
    )
  }
  options.onWarning?.([text('regionErrors.rowsNotChecked', { region }), ...result.notChecked])
}

/**
 * Counts the replicas of regions in DingoDB before a split or merge, after which any of their stores could lead.
 * @throws as {@link requireEqualCounts}; the errors of the client
 */
export async function requireEqualReplicas(
  client: ClusterClient,
  regionIds: readonly number[],
  options: RowCheckOptions,
): Promise<void> {
  const { signal } = options
  if (isSandboxVersion(await client.inspection.versionTag({ signal }))) return
  for (const regionId of regionIds) {
    const { entry } = await client.regions.get(regionId, { signal })
    if (entry.peers.length > 1) requireEqualCounts(regionId, await countReplicas(client, entry, { signal }), options)
  }
}
