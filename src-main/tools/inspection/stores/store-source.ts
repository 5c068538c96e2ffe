import { Budget, MAX_REGIONS, MEBIBYTE, tooManyEntries } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import type { NodeInspection, OperationOptions } from '#database/client/cluster-client'
import type { Store } from '#database/model/store'
import { text } from '#locales/tools/text'
import { DebugType } from '#proto/dingodb/debug_pb'
import type { ClusterMaps, ClusterReader } from '../cluster-reader'
import { contactStore } from '../nodes/store-identity'

/** A store to read, with the maps that list it. */
export interface StoreSource {
  readonly reader: ClusterReader
  readonly store: Store
  readonly maps: ClusterMaps
  /** Whether the maps are the coordinators' present ones. If not, nothing is concluded from them. */
  readonly hasCoordinators: boolean
  /** The options of each call to the store. */
  readonly options: OperationOptions
}

const FIRST_CALL_TIMEOUT_MS = 3_000
const CALL_TIMEOUT_MS = 30_000

/**
 * Finds a store in the maps. With `error`, they are the last ones that could be read.
 * @throws SandboxError CLIENT_NOT_FOUND
 */
export function storeSource(
  reader: ClusterReader,
  { maps, error }: { readonly maps: ClusterMaps; readonly error?: SandboxError | undefined },
  storeId: number,
  { signal, timeoutMs = CALL_TIMEOUT_MS }: OperationOptions = {},
): StoreSource {
  const hasCoordinators = error === undefined && maps.outage === undefined && reader.folders?.hasCoordinator !== false
  const store = maps.stores.find(({ id }) => id === storeId)
  if (store !== undefined) return { reader, store, maps, hasCoordinators, options: { signal, timeoutMs } }
  const textId = hasCoordinators ? 'regionErrors.noStore' : 'storeView.notFound'
  throw new SandboxError('CLIENT_NOT_FOUND', text(textId, { store: text.node(storeId) }), { details: { storeId } })
}

/** Returns a client for the store, and fails soon if the store is silent. @throws as {@link contactStore} */
export const contactSource = ({ reader, store, options }: StoreSource): Promise<NodeInspection> =>
  contactStore(reader.client, store, { ...options, timeoutMs: FIRST_CALL_TIMEOUT_MS })

/**
 * Reads the ids of all regions of which a store has a record, in ascending order, and counts those that it leads.
 * @throws SandboxError RPC_FAILED, CLIENT_TOO_LARGE; the errors of NodeInspection
 */
export async function readRecordIds(node: NodeInspection, options: OperationOptions) {
  const budget = new Budget('regions', { bytes: 8 * MEBIBYTE })
  const { regionMetaStat } = await node.debug(DebugType.STORE_REGION_META_STAT, [], { ...options, budget })
  if (regionMetaStat === undefined) {
    throw new SandboxError('RPC_FAILED', text('requestErrors.emptyAnswer', { address: node.address }))
  }
  const { leaderRegoinIds, followerRegoinIds } = regionMetaStat
  if (leaderRegoinIds.length + followerRegoinIds.length > MAX_REGIONS) throw tooManyEntries('regions', MAX_REGIONS)
  const ids = [...leaderRegoinIds, ...followerRegoinIds].map(Number).sort((left, right) => left - right)
  return { ids, leaderIds: leaderRegoinIds.map(Number) }
}
