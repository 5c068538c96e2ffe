import { SandboxError } from '#base/errors/sandbox-error'
import type { NodeInspection } from '#database/client/inspection-client'
import { formatLocation } from '#database/client/regions/region-route'
import { text } from '#locales/tools/text'
import type { ClusterMaps, ClusterReader } from '../cluster-reader'

/**
 * Finds a store or coordinator by its id. Returns a client for inspecting it, and the maps that list it.
 * @throws SandboxError CLIENT_NOT_FOUND; the errors of {@link ClusterReader.mapsOrLast}
 */
export async function inspectNode(
  reader: ClusterReader,
  nodeId: number,
): Promise<{ node: NodeInspection; maps: ClusterMaps }> {
  const client = reader.client
  const { maps } = await reader.mapsOrLast()
  const store = maps.stores.find(({ id }) => id === nodeId)
  const coordinator = maps.coordinators.nodes.find(({ id }) => id === nodeId)
  const address = formatLocation(store?.serverLocation) || (coordinator?.address ?? '')
  if (address !== '') return { node: client.inspection.node(address), maps }
  throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noNode', { node: text.node(nodeId) }), {
    details: { nodeId },
  })
}
