import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { RegionToCreate, CreateRegionOptions } from '#database/client/regions/region-client'
import type { DeletionOptions } from '#database/client/regions/region-deletions'
import type { RegionEntry } from '#database/model/region'
import { text } from '#locales/tools/text'
import { runningSplits, probeReplicasForKeys } from '../inspection/regions/orphan-regions'
import { isPlanned } from '../inspection/regions/region-map'
import type { Catalogue } from '../inspection/tables/catalogue'
import { findRegion } from './change-region'
import { type ReplicaOptions, chooseReplicas } from './change-table'
import { fullName } from './find-table'
import { type OperatedCluster, writerOf } from './operated-cluster'
import { listedOwnerOf, describeUnknownOwner } from './region-owner'

/**
 * Creates a region that belongs to no table, and by default waits until it has a leader.
 * @throws as `RegionClient.create`
 */
export async function createRegion(
  cluster: OperatedCluster,
  description: RegionToCreate,
  options: CreateRegionOptions & ReplicaOptions = {},
): Promise<{ readonly regionId: number; readonly replicas: number }> {
  const replicas = await chooseReplicas(cluster.client, description, options)
  return { regionId: await writerOf(cluster).regions.create({ ...description, replicas }, options), replicas }
}

/**
 * Drops a region with its data, and waits for its stores as a drop of a table does. Without `force`, the region must
 * belong to no table, or be the empty one that a split has left behind.
 * @throws SandboxError CLIENT_NOT_FOUND, INVALID_ARGUMENT; CLIENT_OUTCOME_UNKNOWN if too few stores have finished in time
 */
export async function dropRegion(
  cluster: OperatedCluster,
  regionId: number,
  { force = false, wait = true, ...options }: DeletionOptions & { readonly wait?: boolean },
): Promise<void> {
  const { signal } = options
  const client = cluster.client
  const { entry: region } = await findRegion(client, regionId, signal)
  if (isPlanned(region) && !force) await dropOrphanRegion(client, regionId, { signal })
  else {
    if (isPlanned(region)) await assertNoRunningSplit(client, regionId, { signal })
    if (!force) expectNoOwner(await cluster.catalogue(), region)
    await client.regions.drop(regionId, { signal })
  }
  if (wait) await client.regions.awaitDeletion('region', [regionId], { ...options, force })
}

/** Checks that a region is known to belong to no table, index or SQL layer. */
function expectNoOwner(catalogue: Catalogue, region: RegionEntry): void {
  const table = listedOwnerOf(catalogue, region)
  if (table !== undefined) {
    const isForeign = table.tenant !== undefined || table.isDocumentIndex === true
    const ownAdvice = isForeign ? 'operations.dropWithOwner' : 'operations.dropTable'
    const message = text('operations.regionOfTable', { region: region.id, table: fullName(table) })
    throw new SandboxError('INVALID_ARGUMENT', message, {
      advice: text(table.source === 'coordinator' ? ownAdvice : 'operations.dropWithSql'),
    })
  }
  const owner = describeUnknownOwner(catalogue, region)
  if (owner !== undefined) throw new SandboxError('INVALID_ARGUMENT', owner, { advice: text('operations.forceDrop') })
}

/**
 * Checks that no running split is creating the region.
 * @throws SandboxError INVALID_ARGUMENT if one is; the errors of the client
 */
async function assertNoRunningSplit(client: ClusterClient, regionId: number, options: OperationOptions): Promise<void> {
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
