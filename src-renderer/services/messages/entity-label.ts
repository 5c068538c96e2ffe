import { nodeNamesOf } from '#database/model/node-names'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import type { Entity } from '../entity'

/** The number of hex digits after which a key's label is truncated. */
const MAX_HEX_LENGTH = 24

/**
 * Returns an entity's untranslated label, such as `S1`, `C1`, `R80001`, `#7` or a table's name. Without an overview, it
 * falls back to ids.
 */
export function entityLabel(entity: Entity, overview: ClusterOverview | undefined): string {
  switch (entity.kind) {
    case 'store': {
      const store = overview?.stores.find(({ storeId }) => storeId === entity.storeId)
      return store?.name ?? nodeNamesOf(overview).short(entity.storeId)
    }
    case 'coordinator': {
      const index = overview?.coordinators.findIndex(({ nodeId }) => nodeId === entity.nodeId) ?? -1
      return index === -1 ? nodeNamesOf(overview).short(entity.nodeId) : `C${index + 1}`
    }
    case 'region':
      return `R${entity.regionId}`
    case 'table':
      return overview?.tiles.find(({ tableId }) => tableId === entity.tableId)?.tableName ?? `T${entity.tableId}`
    case 'key':
      return entity.hex.length > MAX_HEX_LENGTH ? `0x${entity.hex.slice(0, MAX_HEX_LENGTH)}…` : `0x${entity.hex}`
    case 'entry':
      return `#${entity.index}`
    case 'job':
      return `J${entity.jobId}`
  }
}
