import type { Clock } from '../../env'
import { inSlices } from '../../env/in-slices'
import type { Region, Store } from '../../rpc/generated/dingodb/common_pb'
import { RegionState, StoreState } from '../../rpc/generated/dingodb/common_pb'
import { formatLocation } from '../../client/region-route'
import { epochText } from '../../shared/model/epoch'
import { noBytes } from '../../shared/bytes'
import type { CatalogueTable } from '../catalogue'
import type { ClusterMaps } from '../cluster-reader'
import { ClusterReader } from '../cluster-reader'
import { keyViewOf, NO_TABLES } from '../key-view'
import { enumName } from '../../rpc/messages/enums'
import type { OpenedFile } from './open-saved-cluster'

export type ComparedThing = 'coordinator' | 'store' | 'region' | 'table'

/** One thing that is new, gone, or has another value. */
export interface ClusterDifference {
  readonly thing: ComparedThing
  /** The id; the address of a coordinator. */
  readonly id: string
  /** Of a region or table; empty for others. */
  readonly name: string
  /** Undefined if the whole thing is new or gone. */
  readonly field: string | undefined
  /** Undefined if it did not exist, or had no value. */
  readonly before: string | undefined
  readonly after: string | undefined
}

/** By name: texts that can be compared. Undefined for no value. */
type Fields = Readonly<Record<string, string | undefined>>
type Things = ReadonlyMap<string, { readonly name: string; readonly fields: Fields }>

/** Nodes first, then tables and regions. Leaves out ranges if a file hides keys. @throws the errors of the clients */
export async function compareClusters(
  before: ComparedCluster,
  after: ComparedCluster,
  clock: Clock,
): Promise<readonly ClusterDifference[]> {
  const hidesKeys = before.hidesKeys || after.hidesKeys
  const [old, current] = [await read(before, hidesKeys, clock), await read(after, hidesKeys, clock)]
  return (['coordinator', 'store', 'table', 'region'] as const).flatMap((thing) =>
    differences(thing, old[thing], current[thing]),
  )
}

type ComparedCluster = Pick<OpenedFile, 'client' | 'savedAtMs' | 'hidesKeys'>

async function read(
  { client, savedAtMs }: ComparedCluster,
  hidesKeys: boolean,
  clock: Clock,
): Promise<Record<ComparedThing, Things>> {
  const reader = new ClusterReader(
    () => client,
    clock,
    () => ({ timeZone: undefined, savedAtMs }),
  )
  const maps = await reader.maps()
  const regions = new Map<string, { name: string; fields: Fields }>()
  await inSlices(maps.regions, clock, (region) => {
    const name = region.definition?.name ?? ''
    regions.set(String(region.id), { name, fields: regionFields(region, hidesKeys) })
  })
  return {
    coordinator: coordinatorsOf(maps),
    store: new Map(maps.stores.map((store) => [String(store.id), { name: '', fields: storeFields(store) }])),
    table: new Map(
      maps.names.tables.map((table) => [
        String(table.tableId),
        { name: `${table.schema}.${table.name}`, fields: tableFields(table) },
      ]),
    ),
    region: regions,
  }
}

function coordinatorsOf({ coordinators }: ClusterMaps): Things {
  const leader = formatLocation(coordinators.leaderLocation)
  return new Map(
    coordinators.coordinatorLocations.map(formatLocation).map((address) => {
      return [address, { name: '', fields: { role: address === leader ? 'leader' : 'follower' } }]
    }),
  )
}

const storeFields = ({ state, serverLocation }: Store): Fields => ({
  state: enumName(StoreState, state),
  address: formatLocation(serverLocation),
})

const regionFields = ({ state, leaderStoreId, definition }: Region, hidesKeys: boolean): Fields => ({
  state: enumName(RegionState, state),
  leader: leaderStoreId > 0n ? `store ${String(leaderStoreId)}` : undefined,
  replicas: (definition?.peers ?? [])
    .map(({ storeId }) => String(storeId))
    .sort()
    .join(', '),
  epoch: epochText(definition?.epoch),
  // Without names of tables, so that a renamed one does not change its regions.
  ...(!hidesKeys && {
    'start key': keyViewOf(definition?.range?.startKey ?? noBytes, NO_TABLES).text,
    'end key': keyViewOf(definition?.range?.endKey ?? noBytes, NO_TABLES).text,
  }),
})

const tableFields = ({ name, schema, definition, indexes }: CatalogueTable): Fields => ({
  name: `${schema}.${name}`,
  columns: definition.columns.map((column) => `${column.name} ${column.sqlType}`).join(', '),
  partitions: String(definition.tablePartition?.partitions.length ?? 0),
  indexes: indexes.map((index) => index.name).join(', '),
})

function differences(thing: ComparedThing, before: Things, after: Things): ClusterDifference[] {
  const found: ClusterDifference[] = []
  for (const [id, { name, fields }] of before) {
    const current = after.get(id)
    if (current === undefined) {
      found.push({ thing, id, name, field: undefined, before: name || id, after: undefined })
      continue
    }
    for (const [field, value] of Object.entries(fields)) {
      if (value !== current.fields[field]) {
        found.push({ thing, id, name: current.name, field, before: value, after: current.fields[field] })
      }
    }
  }
  for (const [id, { name }] of after) {
    if (!before.has(id)) found.push({ thing, id, name, field: undefined, before: undefined, after: name || id })
  }
  return found
}
