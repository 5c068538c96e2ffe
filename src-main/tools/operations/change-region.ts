// Splits, merges, moves and leader transfers. Each has two parts: its plan finds the region and checks the request, and
// the plan's `run` checks the rows, acts, and checks the result. A caller that steps needs the plan before it begins.

import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { DEFAULT_REPLICAS } from '#database/client/regions/region-client'
import { formatLocation } from '#database/client/regions/region-route'
import { isSameRange, rangeContains } from '#database/model/key-range'
import { isSqlCatalogueKey } from '#database/model/keys/store-key'
import { vectorKeyIn } from '#database/model/keys/vector-key'
import type { MappedRegion } from '#database/model/mapped-region'
import { type RegionEntry, storeIdsOf } from '#database/model/region'
import { roleOfReplicas, roleOfStore } from '#database/model/store'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { keyRangeOf } from '#database/rpc/messages/region'
import { type OperationName, peerOperation } from '#database/tracing/common/stages'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import { findMiddleKey, neighboursOf } from '../inspection/changes/region-change'
import { countReplicas } from '../inspection/comparison/count-replicas'
import { ignoreCallFailure } from '../inspection/coverage'
import { keyViewOf } from '../inspection/keys/key-view'
import { type TextOrHex, parseTextOrHex } from '../inspection/keys/keyspace'
import { typedKeys, typedBoundary } from '../inspection/keys/typed-key'
import { beginsPartition } from '../inspection/regions/region-keys'
import { readRegionMap, lacksKeys } from '../inspection/regions/region-map'
import { hasEvenVoters } from '../inspection/regions/wanted-replicas'
import type { CatalogueTable, Catalogue } from '../inspection/tables/catalogue'
import { parseVectorId } from '../row-files/common/parse-vectors'
import { type CallerOptions, type OperatedCluster, writerOf } from './operated-cluster'
import { requireKnownOwner } from './region-owner'
import { changeReplicas } from './steps/change-replicas'
import { requireEqualReplicas } from './steps/check-change'
import { type JobOutcome, type FollowOptions, requestOptions, followLatestJob } from './steps/follow-job'
import { confirmLeader, transferLeader } from './steps/transfer-leader'

export type { JobOutcome }

/** The options of a change of regions. */
export interface ChangeOptions extends CallerOptions {
  /**
   * Whether to change a region of a table that this program cannot list, or one whose rows cannot be counted. It never
   * overrides a count that has found missing rows.
   */
  readonly force?: boolean | undefined
}

/** A checked change of regions. */
export interface RegionChangePlan<Result = JobOutcome> {
  readonly regionId: number
  /** The name of the change in traces. */
  readonly operation: OperationName
  /** Makes the change. @throws SandboxError CLIENT_UNSAFE_MOVE if it could lose rows; the errors of the client */
  run(options?: FollowOptions): Promise<Result>
}

/**
 * Reads a region from the coordinators.
 * @throws SandboxError CLIENT_NOT_FOUND
 */
export async function findRegion(client: ClusterClient, regionId: number, signal?: AbortSignal): Promise<MappedRegion> {
  try {
    return await client.regions.get(regionId, { signal })
  } catch (thrown) {
    throw SandboxError.is(thrown, 'CLIENT_NOT_FOUND') ? regionNotFound(client, regionId, thrown) : thrown
  }
}

/** Creates the error for a missing region. Without the coordinators, a store that is down may still have it. */
export function regionNotFound({ outage }: ClusterClient, regionId: number, cause?: SandboxError): SandboxError {
  const message = text(outage ? 'operations.noRegionOnStores' : 'regionErrors.noRegion', { region: regionId })
  return new SandboxError('CLIENT_NOT_FOUND', message, { details: { regionId }, cause })
}

/**
 * The place of a split: a whole key of the store, or a region and a key of its table. Without a key, the region is split
 * in the middle.
 */
export type SplitPlace = Uint8Array | { readonly regionId: number; readonly key?: TextOrHex | undefined }

/**
 * Plans a split. The region keeps the keys from `key` on, and a new region gets those before.
 *
 * @throws SandboxError INVALID_ARGUMENT for a key of another region, if the middle of fewer than two keys is needed, and
 * at the first key of a partition, which would leave a region that can never have a row; CLIENT_NO_REGION; as
 * {@link requireKnownOwner}
 */
export async function planSplit(
  cluster: OperatedCluster,
  place: SplitPlace,
  options: ChangeOptions = {},
): Promise<RegionChangePlan<JobOutcome & { readonly newRegionId: number }> & { readonly key: Uint8Array }> {
  const { signal } = options
  const client = cluster.client
  const catalogue = await cluster.catalogue()
  let key: Uint8Array
  if (place instanceof Uint8Array) key = place
  else {
    const { entry } = await findRegion(client, place.regionId, signal)
    key =
      place.key === undefined
        ? await findMiddleKey(client, catalogue, entry, { ...(signal && { signal }) })
        : keyInRegion(client, catalogue, entry, place.key)
  }
  const regionId = await client.regions.regionToSplit(key, { signal })
  if (beginsPartition(key, catalogue)) {
    const message = text('regionErrors.firstKey', { region: regionId, key: text.key(keyViewOf(key, catalogue).text) })
    throw refusal(message, text('advice.laterKey'), { key: bytesToHex(key), regionId })
  }
  await requireKnownOwner(cluster, [regionId], options)
  return {
    regionId,
    key,
    operation: 'SplitRegion',
    async run(runOptions) {
      const all = { ...options, ...runOptions }
      await requireEqualReplicas(client, [regionId], all)
      const newRegionId = await writerOf(cluster).regions.split(key, requestOptions(all))
      return { newRegionId, ...(await followLatestJob(cluster, regionId, all)) }
    },
  }
}

/**
 * Returns the key of the store at which a table is split for a key that the user has typed. In a table with columns, the
 * value of the first key column is enough, unless the whole key selects a hash partition.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function splitKeyOf({ tables }: ClusterClient, table: CatalogueTable, typed: string): Uint8Array {
  const keys = tables.keys(table)
  const [key = noBytes] = keys.layout.strategy === 'hash' ? typedKeys(table, typed) : [typedBoundary(table, typed)]
  return keys.encode(key)
}

function keyInRegion(client: ClusterClient, catalogue: Catalogue, region: RegionEntry, input: TextOrHex): Uint8Array {
  const table = catalogue.tableOfPartition(region.partitionId) ?? catalogue.table(region.tableId)
  let candidates: readonly Uint8Array[] = [parseTextOrHex(input)]
  if (region.type !== 'STORE_REGION') {
    // Digits are the id of a vector or document; anything else is a whole key.
    const id = new TextDecoder().decode(parseTextOrHex(input))
    if (/^\d+$/.test(id)) candidates = [vectorKeyIn(region, parseVectorId(id))]
  } else if (table !== undefined) {
    const boundary = typeof input === 'string' ? typedBoundary(table, input) : parseTextOrHex(input)
    candidates = client.tables.keys(table).encodePrefix(boundary)
  }
  const key = candidates.find((each) => rangeContains(region.range, each))
  if (key !== undefined) return key
  throw refusal(text('regionErrors.otherKey', { region: region.id }), text('advice.keyOfRegion'), { field: 'key' })
}

/**
 * Plans to merge a region into its neighbour. By default, that is the one with the next greater keys, or else the one
 * before.
 * @throws SandboxError CLIENT_NOT_FOUND, INVALID_ARGUMENT without a neighbour; as {@link requireKnownOwner}
 */
export async function planMerge(
  cluster: OperatedCluster,
  { regionId, targetId: givenId }: { readonly regionId: number; readonly targetId?: number | undefined },
  options: ChangeOptions = {},
): Promise<RegionChangePlan & { readonly targetId: number }> {
  const { signal } = options
  const client = cluster.client
  const { entry } = await findRegion(client, regionId, signal)
  const targetId =
    givenId === undefined
      ? await findNeighbour(client, entry, signal)
      : (await findRegion(client, givenId, signal)).entry.id
  await requireKnownOwner(cluster, [regionId, targetId], options)
  return {
    regionId,
    targetId,
    operation: 'MergeRegion',
    async run(runOptions) {
      const all = { ...options, ...runOptions }
      await requireEqualReplicas(client, [regionId, targetId], all)
      await writerOf(cluster).regions.merge(regionId, targetId, requestOptions(all))
      return followLatestJob(cluster, regionId, all)
    },
  }
}

async function findNeighbour(client: ClusterClient, region: RegionEntry, signal?: AbortSignal): Promise<number> {
  const regions = (await readRegionMap(client, { signal })).filter(({ entry }) => !lacksKeys(entry))
  const { left, right } = neighboursOf(region, regions)
  const neighbour = right ?? left
  if (neighbour !== undefined) return neighbour
  throw refusal(text('operations.noNeighbour', { region: region.id }), text('operations.mergeAfterSplit'))
}

/**
 * Plans to move a replica from one store to another. With `to` alone, the region gets one more; with `from` alone, one
 * fewer. `storeIds` are the stores that will have replicas.
 * @throws SandboxError CLIENT_NOT_FOUND; INVALID_ARGUMENT if `from` has no replica or the only one, or `to` cannot take
 * one; as {@link requireKnownOwner}. `run` throws as {@link changeReplicas}.
 */
export async function planMove(
  cluster: OperatedCluster,
  {
    regionId,
    from,
    to,
  }: { readonly regionId: number; readonly from?: number | undefined; readonly to?: number | undefined },
  options: ChangeOptions = {},
): Promise<RegionChangePlan & { readonly storeIds: readonly number[] }> {
  if (from === undefined && to === undefined) throw refusal(text('operations.fromOrTo'))
  const { signal } = options
  const client = cluster.client
  const { entry } = await findRegion(client, regionId, signal)
  const present = storeIdsOf(entry)
  if (from !== undefined && !present.includes(from)) throw noReplicaError(entry, from)
  if (to !== undefined) {
    const free = (await storesForRegion(client, entry, to, signal)).filter((storeId) => !present.includes(storeId))
    if (!free.includes(to)) {
      throw refusal(
        present.includes(to)
          ? text('operations.hasReplica', { store: text.node(to), region: regionId })
          : text('regionErrors.noStore', { store: text.node(to) }),
        free.length === 0 ? text('operations.noFreeStore') : text('operations.freeStores', storeList(free)),
      )
    }
  } else if (present.length === 1) {
    const message = text('operations.onlyReplica', { store: text.node(from ?? 0), region: regionId })
    throw refusal(message, text('operations.addReplicaFirst'))
  }
  // The SQL layer does not depend on the places of its catalogue, and `force` would also excuse rows that were not checked.
  const isRepair = async () =>
    (isSqlCatalogueKey(entry.range.start) && (to !== undefined || present.length > DEFAULT_REPLICAS)) ||
    (from === undefined ? hasEvenVoters(entry) : await hasBrokenReplica(client, entry, from, signal))
  await requireKnownOwner(cluster, [regionId], { ...options, isRepair })
  const storeIds = [...present.filter((storeId) => storeId !== from), ...(to === undefined ? [] : [to])]
  return {
    regionId,
    storeIds,
    operation: peerOperation(present.length, storeIds.length),
    run: (runOptions) => changeReplicas(cluster, regionId, storeIds, { ...options, ...runOptions }),
  }
}

/** Whether a store says that it lacks its replica of a region, has it with other keys, or lacks rows of it. @throws SandboxError CANCELLED, CLIENT_CLOSED */
async function hasBrokenReplica(
  client: ClusterClient,
  entry: RegionEntry,
  storeId: number,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const address = formatLocation(entry.peers.find((peer) => peer.storeId === storeId)?.serverLocation)
  try {
    const [record] = await client.inspection.node(address).regionInfo([entry.id], { signal })
    if (record === undefined || !isSameRange(keyRangeOf(record.definition?.range), entry.range)) return true
    if (await client.inspection.isSandbox({ signal })) return false
    return (await countReplicas(client, entry, { signal })).lackingStoreIds.includes(storeId)
  } catch (thrown) {
    ignoreCallFailure(thrown)
    return errnoOf(thrown) === Errno.EREGION_NOT_FOUND
  }
}

/**
 * Plans to make a store the leader of a region. `run` always waits until the store leads. In DingoDB, `force` also
 * transfers a region that has had a request in the last 6 s.
 * @throws SandboxError CLIENT_NOT_FOUND; INVALID_ARGUMENT if the store has no replica; as {@link requireKnownOwner}.
 * `run` throws as {@link transferLeader}.
 */
export async function planTransfer(
  cluster: OperatedCluster,
  { regionId, storeId }: { readonly regionId: number; readonly storeId: number },
  options: ChangeOptions = {},
): Promise<RegionChangePlan<void>> {
  const { signal } = options
  const client = cluster.client
  const region = await findRegion(client, regionId, signal)
  if (!storeIdsOf(region.entry).includes(storeId)) {
    const isKnown = (await storesForRegion(client, region.entry, storeId, signal)).includes(storeId)
    throw noReplicaError(region.entry, storeId, isKnown)
  }
  const leadsAlready = region.status.lastLeaderId === storeId
  if (!leadsAlready) await requireKnownOwner(cluster, [regionId], options)
  return {
    regionId,
    operation: 'TransferLeaderRegion',
    run: (runOptions) =>
      leadsAlready
        ? confirmLeader(client, region, storeId, signal)
        : transferLeader(cluster, regionId, storeId, { ...options, ...runOptions }),
  }
}

/**
 * Returns the ids of the nodes whose role lets them host the region.
 * @throws SandboxError INVALID_ARGUMENT if the wanted node has another role
 */
async function storesForRegion(client: ClusterClient, region: RegionEntry, wantedId: number, signal?: AbortSignal) {
  const nodes = await client.inspection.stores({ signal })
  const role = roleOfReplicas(region, nodes)
  const wantedNode = nodes.find(({ id }) => id === wantedId)
  const actual = wantedNode === undefined ? role : roleOfStore(wantedNode)
  if (actual === role) return nodes.filter((node) => roleOfStore(node) === role).map(({ id }) => id)
  const roles = { role: text(`operations.aNode.${actual}`), wanted: text(`operations.nodes.${role}`) }
  throw refusal(text('operations.otherRole', { node: text.node(wantedId), region: region.id, ...roles }))
}

const storeList = (ids: readonly number[]) => ({
  stores: text.node(ids.toSorted((one, other) => one - other)),
  count: ids.length,
})

const noReplicaError = (region: RegionEntry, store: number, isKnown = true): SandboxError =>
  refusal(
    isKnown
      ? text('regionErrors.noReplica', { store: text.node(store), region: region.id })
      : text('regionErrors.noStore', { store: text.node(store) }),
    text('operations.replicasAreOn', { ...storeList(storeIdsOf(region)), region: region.id }),
  )

const refusal = (message: Text, advice?: Text, details = {}): SandboxError =>
  new SandboxError('INVALID_ARGUMENT', message, { advice, details })
