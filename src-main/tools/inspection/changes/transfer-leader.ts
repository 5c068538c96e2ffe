import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import { text } from '#locales/tools/text'
import { countReplicas } from '../comparison/count-replicas'
import { ignoreCallFailure } from '../health/read-conditions'
import { readStores } from '../health/read-stores'
import { contactStore } from '../health/store-identity'
import { lackingRowsError, uncheckedRowsError } from './check-change'

const PROBE_TIMEOUT_MS = 1_000

/**
 * Has the coordinators transfer a region's leadership, and resolves when the store leads. In DingoDB, it first checks
 * that the store has the region's rows.
 *
 * @param options.force transfers even if the region is busy or the rows cannot be checked, but not if the store lacks rows
 * @throws SandboxError RPC_UNAVAILABLE if the store is down; CLIENT_UNSAFE_MOVE; as RegionClient.planTransfer
 */
export async function transferLeader(
  client: ClusterClient,
  regionId: number,
  storeId: number,
  { force, signal }: { readonly force: boolean; readonly signal?: AbortSignal },
): Promise<void> {
  const store = (await readStores(client, client.clock.wallTimeMs(), { signal })).find(({ id }) => id === storeId)
  const storeDownError = (cause?: unknown) =>
    new SandboxError('RPC_UNAVAILABLE', text('regionErrors.newLeaderDown', { store: storeId, region: regionId }), {
      advice: text('advice.startOrOtherStore'),
      details: { regionId, storeId },
      cause,
    })
  if (store !== undefined && store.state !== 'STORE_NORMAL') throw storeDownError()
  // A store that has just died counts as running until its heartbeat is late.
  const explain = async (error: SandboxError): Promise<SandboxError> => {
    if (store === undefined) return error
    const node = await contactStore(client, store, { signal, timeoutMs: PROBE_TIMEOUT_MS }).catch(ignoreCallFailure)
    return node === undefined ? storeDownError(error) : error
  }
  if (!isSandboxVersion(await client.inspection.versionTag({ signal }))) {
    const { entry } = await client.regions.get(regionId, { signal })
    // A forced transfer is meant for a busy region, whose numbers are not worth waiting for.
    const result = await countReplicas(client, entry, { signal, timeoutMs: force ? 0 : undefined })
    if (result.lackingStoreIds.includes(storeId)) throw lackingRowsError(regionId, result)
    if (result.notChecked.length > 0 && !force) throw await explain(uncheckedRowsError(regionId, result))
  }
  try {
    await client.regions.planTransfer(regionId, storeId, { signal, wait: true, force })
  } catch (thrown) {
    throw SandboxError.is(thrown, 'DINGODB_ERROR') ? await explain(thrown) : thrown
  }
}
