import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { formatLocation } from '#database/client/regions/region-route'
import { formatEpoch } from '#database/model/epoch'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf } from '#database/model/region'
import type { Store } from '#database/model/store'
import { ClusterReader, type ClusterMaps } from '../cluster-reader'
import { keyViewOf, NO_TABLES } from '../keys/key-view'
import { formatRangeForComparison } from '../regions/region-keys'
import type { CatalogueTable } from '../tables/catalogue'
import type { OpenedSavedCluster } from './open-saved-cluster'

export type EntityKind = 'coordinator' | 'store' | 'region' | 'table'

/** A node, table or region that was added or removed, or one of its fields that has changed. */
export interface ClusterDifference {
  readonly thing: EntityKind
  /** The entity's id, or the address of a coordinator. */
  readonly id: string
  /** The name of a region or table; empty for others. */
  readonly name: string
  /** The changed field, or undefined if the whole entity was added or removed. */
  readonly field: string | undefined
  /** The old value, or undefined if the entity did not exist or the field had no value. */
  readonly before: string | undefined
  readonly after: string | undefined
}

/** The values to compare, as texts by field name. A field without a value is undefined. */
type Fields = Readonly<Record<string, string | undefined>>
type EntitiesById = ReadonlyMap<string, Entity>

interface Entity {
  readonly name: string
  readonly fields: Fields
  /** The display texts of fields that are compared in another form. */
  readonly shown?: Fields
}

/**
 * Lists the differences between two saved clusters: nodes first, then tables and regions. Ignores key ranges if either
 * file hides keys.
 * @throws the errors of the clients
 */
export async function compareClusters(
  oldCluster: ComparedCluster,
  newCluster: ComparedCluster,
  clock: Clock,
): Promise<readonly ClusterDifference[]> {
  const hidesKeys = oldCluster.hidesKeys || newCluster.hidesKeys
  const oldEntities = await readEntities(oldCluster, hidesKeys, clock)
  const newEntities = await readEntities(newCluster, hidesKeys, clock)
  return (['coordinator', 'store', 'table', 'region'] as const).flatMap((entityKind) =>
    diffEntities(entityKind, oldEntities[entityKind], newEntities[entityKind]),
  )
}

type ComparedCluster = Pick<OpenedSavedCluster, 'client' | 'savedAtMs' | 'hidesKeys'>

async function readEntities(
  { client, savedAtMs }: ComparedCluster,
  hidesKeys: boolean,
  clock: Clock,
): Promise<Record<EntityKind, EntitiesById>> {
  const reader = new ClusterReader({ kind: 'saved', client, savedAtMs }, clock)
  const maps = await reader.maps()
  const regions = new Map<string, Entity>()
  await forEachInSlices(maps.regions, clock, (region) => {
    const { id, name, range } = region.entry
    const [start, end] = formatRangeForComparison(range, maps.names)
    const displayFields = { 'start key': start, 'end key': end }
    regions.set(String(id), { name, fields: regionFields(region, hidesKeys), shown: displayFields })
  })
  return {
    coordinator: coordinatorsOf(maps),
    store: new Map(maps.stores.map((store) => [String(store.id), { name: '', fields: storeFields(store) }])),
    table: new Map([
      ...maps.names.tables.map((table) => tableEntity(table.tableId, table, tableFields(table))),
      ...maps.names.vectorTables.map((table) => tableEntity(table.indexId, table, {})),
    ]),
    region: regions,
  }
}

const tableEntity = (id: number, { schema, name }: { schema: string; name: string }, fields: Fields) =>
  [String(id), { name: `${schema}.${name}`, fields }] as const

function coordinatorsOf({ coordinators }: ClusterMaps): EntitiesById {
  const roleOf = (address: string) => (address === coordinators.leaderAddress ? 'leader' : 'follower')
  return new Map(coordinators.addresses.map((address) => [address, { name: '', fields: { role: roleOf(address) } }]))
}

const storeFields = ({ state, serverLocation }: Store): Fields => ({
  state,
  address: formatLocation(serverLocation),
})

const regionFields = ({ entry, status }: MappedRegion, hidesKeys: boolean): Fields => ({
  state: entry.state,
  leader: status.lastLeaderId === undefined ? undefined : `store ${status.lastLeaderId}`,
  replicas: storeIdsOf(entry).map(String).sort().join(', '),
  epoch: formatEpoch(entry.epoch),
  // Compare keys without table names, so that renaming a table does not change its regions.
  ...(!hidesKeys && {
    'start key': keyViewOf(entry.range.start, NO_TABLES).text,
    'end key': keyViewOf(entry.range.end, NO_TABLES).text,
  }),
})

const tableFields = ({ name, schema, definition, indexes }: CatalogueTable): Fields => ({
  name: `${schema}.${name}`,
  columns: definition.columns.map((column) => `${column.name} ${column.sqlType}`).join(', '),
  partitions: String(definition.tablePartition?.partitions.length ?? 0),
  indexes: indexes.map((index) => index.name).join(', '),
})

function diffEntities(thing: EntityKind, oldEntities: EntitiesById, newEntities: EntitiesById): ClusterDifference[] {
  const found: ClusterDifference[] = []
  for (const [id, { name, fields, shown }] of oldEntities) {
    const newEntity = newEntities.get(id)
    if (newEntity === undefined) {
      found.push({ thing, id, name, field: undefined, before: name || id, after: undefined })
      continue
    }
    for (const [field, value] of Object.entries(fields)) {
      if (value !== newEntity.fields[field]) {
        found.push({
          thing,
          id,
          name: newEntity.name,
          field,
          before: shown?.[field] ?? value,
          after: newEntity.shown?.[field] ?? newEntity.fields[field],
        })
      }
    }
  }
  for (const [id, { name }] of newEntities) {
    if (!oldEntities.has(id)) found.push({ thing, id, name, field: undefined, before: undefined, after: name || id })
  }
  return found
}
