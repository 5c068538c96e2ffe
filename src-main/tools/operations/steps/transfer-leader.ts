import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import type { Job } from '#database/model/job'
import type { MappedRegion } from '#database/model/mapped-region'
import type { Store } from '#database/model/store'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import { countReplicas } from '#tools/inspection/comparison/count-replicas'
import { ignoreCallFailure } from '#tools/inspection/coverage'
import { readStores } from '#tools/inspection/nodes/read-stores'
import { contactStore, identifyStore } from '#tools/inspection/nodes/store-identity'
import { confirmLeaders } from '../find-leader'
import { type OperatedCluster, writerOf } from '../operated-cluster'
import { requireEqualCounts, type RowCheckOptions } from './check-change'
import { type FollowOptions, requestOptions } from './follow-job'

const PROBE_TIMEOUT_MS = 1_000

/**
 * Has the coordinators transfer a region's leadership, and resolves when the store leads. In DingoDB, it first checks
 * that the store has the region's rows.
 *
 * @param options.force overrides recent requests and a count that cannot finish, but not missing rows
 * @throws SandboxError RPC_UNAVAILABLE if the store is down, its disk hangs, or the old leader has gone down; CLIENT_UNSAFE_MOVE; as RegionClient.planTransfer
 */
export async function transferLeader(
  cluster: OperatedCluster,
  regionId: number,
  storeId: number,
  options: RowCheckOptions & FollowOptions,
): Promise<void> {
  const client = cluster.client
  const { force = false, signal } = options
  const store = (await readStores(client, client.clock.wallTimeMs(), { signal })).find(({ id }) => id === storeId)
  const storeDownError = (cause?: unknown) =>
    new SandboxError(
      'RPC_UNAVAILABLE',
      text('regionErrors.newLeaderDown', { store: text.node(storeId), region: regionId }),
      {
        advice: text('advice.startOrOtherStore'),
        details: { regionId, storeId },
        cause,
      },
    )
  if (store !== undefined && store.state !== 'STORE_NORMAL') throw storeDownError()
  try {
    const isDingoDb = !isSandboxVersion(await client.inspection.versionTag({ signal }))
    if (isDingoDb) {
      const { entry } = await client.regions.get(regionId, { signal })
      // A forced transfer is meant for a busy region, whose numbers are not worth waiting for.
      const result = await countReplicas(client, entry, { signal, timeoutMs: force ? 0 : undefined })
      // Other replicas may lack rows: a transfer away from one of them is a repair.
      requireEqualCounts(regionId, result, { ...options, onlyStoreId: storeId })
    } else if (store !== undefined) await requireWorkingDisk(client, store, regionId, signal)
    const isDone = isDingoDb ? (job: Job) => hasLostItsStore(cluster, job, regionId, storeId, signal) : undefined
    await writerOf(cluster).regions.planTransfer(regionId, storeId, {
      ...requestOptions(options),
      wait: true,
      force,
      isDone,
    })
    cluster.invalidateTables?.()
  } catch (thrown) {
    const isRefusal = SandboxError.is(thrown, 'DINGODB_ERROR') || SandboxError.is(thrown, 'CLIENT_UNSAFE_MOVE')
    if (!isRefusal || store === undefined) throw thrown
    // A store that has just died counts as running until its heartbeat is late.
    const answers = await contactStore(client, store, { signal, timeoutMs: PROBE_TIMEOUT_MS }).then(
      () => true,
      (failure: unknown) => SandboxError.is(failure, 'DINGODB_ERROR') || ignoreCallFailure(failure),
    )
    throw answers === true ? thrown : storeDownError(thrown)
  }
}

/**
 * Cancels a transfer whose old leader is gone. DingoDB would send it the command for ever, and refuse other changes of the region.
 * @returns true if it has cancelled the job, and the wanted store has won the election
 * @throws SandboxError RPC_UNAVAILABLE if it has cancelled the job, and that store does not lead
 */
async function hasLostItsStore(
  cluster: OperatedCluster,
  job: Job,
  regionId: number,
  storeId: number,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const client = cluster.client
  const oldId = job.steps[job.nextStep]?.[0]?.storeId
  const old = (await readStores(client, client.clock.wallTimeMs(), { signal })).find(({ id }) => id === oldId)
  if (old === undefined) return false
  // A store that is only slow still has its heartbeats.
  const isRefusing = () =>
    contactStore(client, old, { signal, timeoutMs: PROBE_TIMEOUT_MS }).then(
      () => false,
      (thrown: unknown) => SandboxError.is(thrown, 'RPC_UNAVAILABLE'),
    )
  if (old.state === 'STORE_NORMAL' && !(await isRefusing())) return false
  await writerOf(cluster).regions.cancelJob(job.id, { signal })
  if ((await client.regions.get(regionId, { signal })).status.lastLeaderId === storeId) return true
  throw new SandboxError(
    'RPC_UNAVAILABLE',
    text('regionErrors.oldLeaderDown', { store: text.node(old.id), region: regionId }),
    {
      details: { regionId, storeId: old.id },
    },
  )
}

/**
 * Checks that the stores confirm a region's leader. The coordinators keep naming a dead one until a new one reports.
 * @throws SandboxError DINGODB_ERROR ERAFT_TRANSFER_LEADER
 */
export async function confirmLeader(
  client: ClusterClient,
  region: MappedRegion,
  storeId: number,
  signal?: AbortSignal,
) {
  const regionId = region.entry.id
  if ((await confirmLeaders(client, [region], signal))(region) === storeId) return
  const message = text('operations.leaderNotConfirmed', { store: text.node(storeId), region: regionId })
  throw dingoError(Errno.ERAFT_TRANSFER_LEADER, message, { details: { regionId, storeId } })
}

/** The coordinators notice a hanging disk only later, and each attempt to transfer would pause the region's writes. */
async function requireWorkingDisk(
  client: ClusterClient,
  store: Store,
  regionId: number,
  signal?: AbortSignal,
): Promise<void> {
  // The transfer itself reports a store that does not answer.
  const identity = await identifyStore(client, store, { signal, timeoutMs: PROBE_TIMEOUT_MS }).catch(ignoreCallFailure)
  if (identity?.faults?.some(({ kind }) => kind === 'node-disk-hangs') !== true) return
  throw new SandboxError(
    'RPC_UNAVAILABLE',
    text('regionErrors.newLeaderHangs', { store: text.node(store.id), region: regionId }),
  )
}
