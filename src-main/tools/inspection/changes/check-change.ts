// A job of DingoDB succeeds even if it leaves a replica without its rows, and can end before the region map shows its effect.
// So the program checks both itself. The jobs of our own coordinators check their results.

import { compareBytes } from '#base/bytes/bytes'
import { pushAll } from '#base/collections'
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
import { countReplicas, describeLacking, describeUncounted, type ReplicaCounts } from '../comparison/count-replicas'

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
      const repair = text('rowComparison.repair', { region, store })
      pushAll(check.warnings, [text('rowComparison.count.differ', { region }), ...describeLacking(result), repair])
    } else if (uncounted.length > 0) {
      pushAll(check.warnings, [text('regionErrors.rowsNotChecked', { region }), ...uncounted])
    }
  }
  return check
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
      return region !== undefined && areSameStores(storeIdsOf(region), storeIdsOf(command.region))
    }
    default:
      return true
  }
}

/** Whether two lists have the same stores, in any order. */
export const areSameStores = (left: readonly number[], right: readonly number[]): boolean =>
  left.length === right.length && left.every((storeId) => right.includes(storeId))

/** Creates the CLIENT_UNSAFE_MOVE error that refuses a change because a replica lacks rows. */
export function lackingRowsError(regionId: number, result: ReplicaCounts): SandboxError {
  const [store = 0] = result.lackingStoreIds
  return new SandboxError(
    'CLIENT_UNSAFE_MOVE',
    [text('regionErrors.couldLoseRows', { region: regionId }), ...describeLacking(result)],
    {
      advice: text('advice.removeLacking', { store }),
      details: { regionId, storeToRemove: store },
    },
  )
}

/** Creates the CLIENT_UNSAFE_MOVE error that refuses a change because the replicas were not compared. The user can force it. */
export function uncheckedRowsError(regionId: number, { notChecked }: ReplicaCounts): SandboxError {
  return new SandboxError(
    'CLIENT_UNSAFE_MOVE',
    [text('regionErrors.refusedUnchecked', { region: regionId }), ...notChecked],
    {
      advice: text('advice.forceUnchecked'),
      details: { regionId, needsForce: true },
    },
  )
}

/**
 * Checks that no replica of these regions in DingoDB is found to lack rows. A merge could make its store their leader.
 * @throws SandboxError CLIENT_UNSAFE_MOVE; the errors of the client
 */
export async function requireSafeMerge(
  client: ClusterClient,
  regionIds: readonly number[],
  { signal }: OperationOptions = {},
): Promise<void> {
  if (isSandboxVersion(await client.inspection.versionTag({ signal }))) return
  for (const regionId of regionIds) {
    const result = await countReplicas(client, (await client.regions.get(regionId, { signal })).entry, { signal })
    if (result.lackingStoreIds.length > 0) throw lackingRowsError(regionId, result)
  }
}
