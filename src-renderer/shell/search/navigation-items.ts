import { bytesToHex } from '#base/bytes/hex'
import { nodeNameOf } from '#database/model/node-number'
import { entityAddress, type Entity } from '#renderer/services/entity'
import { entityLabel } from '#renderer/services/messages/entity-label'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import type { TableNode } from '#tools/inspection/tables/table-view-types'
import type { PickItem } from './pick'

/** A search item that navigates to a route. */
export interface NavigationItem extends PickItem {
  readonly address: string
}

export type NavigationKind = 'store' | 'coordinator' | 'region' | 'table' | 'key'

/** Returns the search item for a key. `detail` is a text such as "Key" or "No such key". */
export function keyItem(key: KeyView, detail: string): NavigationItem {
  const hex = bytesToHex(key.bytes)
  return {
    id: `key-${hex}`,
    label: key.text,
    detail,
    mono: true,
    address: entityAddress({ kind: 'key', hex }),
  }
}

/** Returns search items for the cluster's tables, nodes and regions. */
export function clusterItems(
  overview: ClusterOverview | undefined,
  tables: readonly TableNode[],
  kindName: (kind: NavigationKind) => string,
): readonly NavigationItem[] {
  const createItem = (entity: Entity, kind: NavigationKind, label: string, detail: string): NavigationItem => ({
    id: `${kind}-${label}`,
    label,
    detail: `${kindName(kind)} · ${detail}`,
    mono: true,
    address: entityAddress(entity),
  })
  const nodeKeywordsOf = (nodeId: number) => (overview?.hasOwnNodes === false ? '' : nodeNameOf(nodeId))
  return [
    ...tables.map(({ tableId, name, schema }) =>
      createItem({ kind: 'table', tableId }, 'table', name, `${schema} ${tableId}`),
    ),
    ...(overview?.stores ?? []).map(({ storeId, name, serverAddress }) => ({
      ...createItem({ kind: 'store', storeId }, 'store', name, `${storeId} ${serverAddress}`),
      keywords: nodeKeywordsOf(storeId),
    })),
    ...(overview?.coordinators ?? []).map(({ nodeId, serverAddress }) => ({
      ...createItem(
        { kind: 'coordinator', nodeId },
        'coordinator',
        entityLabel({ kind: 'coordinator', nodeId }, overview),
        `${nodeId} ${serverAddress}`,
      ),
      keywords: nodeKeywordsOf(nodeId),
    })),
    ...(overview?.tiles ?? []).map(({ regionId, name }) =>
      createItem({ kind: 'region', regionId }, 'region', `R${regionId}`, name),
    ),
  ]
}

/** Returns an item for a typed region id that the truncated overview of a large cluster lacks. */
export function unlistedRegionItems(
  query: string,
  overview: ClusterOverview | undefined,
  detail: string,
): readonly NavigationItem[] {
  const regionId = Number(/^r?(\d{1,15})$/i.exec(query.trim())?.[1] ?? 0)
  if (regionId === 0 || overview === undefined || overview.tiles.length === overview.regionCount) return []
  if (overview.tiles.some((tile) => tile.regionId === regionId)) return []
  const address = entityAddress({ kind: 'region', regionId })
  return [{ id: `region-R${regionId}`, label: `R${regionId}`, detail, mono: true, address }]
}
