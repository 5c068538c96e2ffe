import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { commandsOf } from '#database/model/job'
import { isEmptyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { keyRangeOf } from '#database/rpc/messages/region'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import { ignoreCallFailure } from '../health/failure-coverage'
import { contactStore } from '../health/store-identity'
import { isPlanned } from './region-map'

const STORE_TIMEOUT_MS = 3_000

/** Returns the job ids of running splits, by the id of the new region. @throws the errors of the client */
export async function runningSplits(
  client: ClusterClient,
  options: OperationOptions = {},
): Promise<ReadonlyMap<number, number>> {
  const jobIdsByChild = new Map<number, number>()
  for (const job of await client.inspection.jobs(options)) {
    for (const command of commandsOf(job)) if (command.type === 'CMD_SPLIT') jobIdsByChild.set(command.childId, job.id)
  }
  return jobIdsByChild
}

/**
 * Checks that no running split is creating the region.
 * @throws SandboxError INVALID_ARGUMENT if one is; the errors of the client
 */
export async function assertNoRunningSplit(
  client: ClusterClient,
  regionId: number,
  options: OperationOptions,
): Promise<void> {
  const job = (await runningSplits(client, options)).get(regionId)
  if (job === undefined) return
  const details = { regionId }
  throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.splitRuns', { region: regionId, job }), { details })
}

/**
 * Drops a region that a split prepared but never filled. The coordinators learn of a split late, and only the leader
 * may have applied it so far, so all the region's stores must confirm that it has no keys.
 * @param options.wasNeverSplit whether the split command was never sent, in which case a majority is enough
 * @throws SandboxError INVALID_ARGUMENT if the region has or may have keys, or its split still runs; the errors of the
 * client
 */
export async function dropOrphanRegion(
  client: ClusterClient,
  regionId: number,
  { wasNeverSplit = false, ...options }: OperationOptions & { readonly wasNeverSplit?: boolean } = {},
) {
  const details = { regionId }
  await assertNoRunningSplit(client, regionId, options)
  const { entry: region } = await client.regions.get(regionId, options)
  const hasKeysByPeer = isPlanned(region) ? await probeReplicasForKeys(client, region, options) : [true]
  if (hasKeysByPeer.includes(true)) {
    throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.noOrphan', { region: regionId }), { details })
  }
  const emptyReplicaCount = hasKeysByPeer.filter((hasKeys) => hasKeys === false).length
  if (2 * emptyReplicaCount <= hasKeysByPeer.length || (!wasNeverSplit && emptyReplicaCount < hasKeysByPeer.length)) {
    throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.mayHaveKeys', { region: regionId }), { details })
  }
  await client.regions.drop(regionId, options)
}

/** Returns for each peer whether its replica has keys, or undefined if its store does not answer. */
export async function probeReplicasForKeys(client: ClusterClient, { id, peers }: Region, { signal }: OperationOptions) {
  const stores = await client.inspection.stores({ signal })
  const options = { signal, timeoutMs: STORE_TIMEOUT_MS }
  return Promise.all(
    peers.map(async ({ storeId }): Promise<boolean | undefined> => {
      const store = stores.find((each) => each.id === storeId)
      if (store === undefined) return undefined
      try {
        const [replica] = await (await contactStore(client, store, options)).regionInfo([id], options)
        const range = replica?.definition?.range
        return range && !isEmptyRange(keyRangeOf(range))
      } catch (thrown) {
        if (errnoOf(thrown) === Errno.EREGION_NOT_FOUND) return false
        ignoreCallFailure(thrown)
        return undefined
      }
    }),
  )
}
