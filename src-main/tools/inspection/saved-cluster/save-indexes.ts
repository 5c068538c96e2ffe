import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { Region } from '#database/model/region'
import { epochMessage } from '#database/rpc/messages/region'
import { IndexService } from '#proto/dingodb/index_pb'
import { ignoreCallFailure } from '../coverage'
import { VectorCounter } from '../vectors/count-vectors'
import { queryIndexStates } from '../vectors/query-index-states'
import type { ResponseRecorder } from './response-recorder'
import { toSavedRequest } from './saved-request'

/**
 * Records the indexes and vector counts of the regions that a store leads, without reading any vector. Call it before
 * the store's replicas are recorded, because counting records the Raft status of a single region.
 * @param client the client whose responses `recorder` records
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function saveIndexes(
  { inspection }: ClusterClient,
  recorder: ResponseRecorder,
  address: string,
  ledRegions: readonly Region[],
  options: OperationOptions,
): Promise<void> {
  if (ledRegions.length === 0) return
  const node = inspection.node(address)
  const indexes = await queryIndexStates(node, ledRegions, options).catch(ignoreCallFailure)
  const counter = new VectorCounter(node, options)
  for (const region of ledRegions) {
    const indexedCount = indexes?.get(region.id)?.count
    if (indexedCount === undefined || (await counter.count(region, indexedCount)) !== undefined) continue
    // Drop a busy region's count: in the file the region would look idle, and its counts would disagree.
    const context = { regionId: BigInt(region.id), regionEpoch: epochMessage(region.epoch) }
    recorder.forget(toSavedRequest(address, IndexService.method.vectorCount, { context }))
  }
}
