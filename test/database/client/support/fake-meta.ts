import { create } from '@bufbuild/protobuf'
import { dingoError } from '#database/rpc/errors/dingo-error'
import type { ServiceRegistry } from '#database/rpc/service-registry'
import { RegionState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaService, TableDefinitionWithIdSchema, type TableDefinitionWithId } from '#proto/dingodb/meta_pb'
import type { FakeCluster, FakeRegion } from './fake-cluster'
import { keyOf } from './fake-store'

const SCHEMA = { id: { entityId: 2n }, name: 'DINGO' }

/** The tables of one schema. Each partition gets its region immediately. */
export class FakeMeta {
  readonly #cluster: FakeCluster
  readonly tables: TableDefinitionWithId[] = []
  /** This many polls of a table's regions return no leader. */
  looksWithoutLeader = 0
  /** Loses the answer to the next CreateTable. */
  loseAnswer: (() => void) | undefined
  /** Overrides for the regions of new tables. */
  newRegion: Partial<FakeRegion> = {}
  #nextId = 1_001

  constructor(cluster: FakeCluster) {
    this.#cluster = cluster
  }

  addTo(registry: ServiceRegistry): void {
    registry.add(MetaService, {
      getSchemas: () => ({ schemas: [SCHEMA] }),
      getSchemaByName: ({ schemaName }) => {
        if (schemaName !== SCHEMA.name) throw dingoError(Errno.ESCHEMA_NOT_FOUND, 'Unknown schema.')
        return { schema: SCHEMA }
      },
      getTablesBySchema: () => ({ tableDefinitionWithIds: this.tables }),
      getTableByName: ({ tableName }) => ({ tableDefinitionWithId: this.#find(tableName) }),
      generateTableIds: ({ count }) => ({
        ids: [
          {
            tableId: { entityId: BigInt(this.#nextId++) },
            partIds: Array.from({ length: count?.tablePartCount ?? 0 }, () => ({ entityId: BigInt(this.#nextId++) })),
          },
        ],
      }),
      createTables: ({ tableDefinitionWithIds: [{ tableId, tableDefinition } = {}] }) => {
        if (this.tables.some((table) => table.tableDefinition?.name === tableDefinition?.name)) {
          throw dingoError(Errno.ETABLE_EXISTS, 'The table exists.')
        }
        const table = create(TableDefinitionWithIdSchema, {})
        if (tableId !== undefined) table.tableId = tableId
        if (tableDefinition !== undefined) table.tableDefinition = tableDefinition
        this.tables.push(table)
        for (const { id, range } of tableDefinition?.tablePartition?.partitions ?? []) {
          this.#cluster.regions.push({
            id: 80_001 + this.#cluster.regions.length,
            start: keyOf(range?.startKey ?? new Uint8Array()),
            end: keyOf(range?.endKey ?? new Uint8Array()),
            version: 1,
            leader: 0,
            tableId: Number(tableId?.entityId ?? 0n),
            partitionId: Number(id?.entityId ?? 0n),
            ...this.newRegion,
          })
        }
        this.loseAnswer?.()
        return { tableIds: [{ entityId: table.tableId?.entityId ?? 0n }] }
      },
      dropTables: ({ tableIds: [tableId] }) => {
        const index = this.tables.findIndex((table) => table.tableId?.entityId === tableId?.entityId)
        if (index < 0) throw dingoError(Errno.ETABLE_NOT_FOUND, 'Unknown table.')
        this.tables.splice(index, 1)
        for (const region of this.#cluster.regions) {
          if (region.tableId === Number(tableId?.entityId)) region.state = RegionState.REGION_DELETING
        }
        return {}
      },
      getTableRange: ({ tableId }) => {
        const table = this.tables.find((each) => each.tableId?.entityId === tableId?.entityId)
        if (table === undefined) throw dingoError(Errno.ETABLE_NOT_FOUND, 'Unknown table.')
        const mayLead = this.looksWithoutLeader-- <= 0
        const partitions = table.tableDefinition?.tablePartition?.partitions ?? []
        const rangeDistribution = partitions.map(({ id, range }, index) => {
          const region = this.#cluster.regions.find(({ partitionId }) => partitionId === Number(id?.entityId))
          return {
            id: { entityId: BigInt(80_001 + index), parentEntityId: id?.entityId ?? 0n },
            ...(range && { range }),
            ...(mayLead && region?.leader !== -1 && { leader: { host: 'store-0', port: 1 } }),
          }
        })
        return { tableRange: { rangeDistribution } }
      },
    })
  }

  #find(name: string): TableDefinitionWithId {
    const table = this.tables.find((each) => each.tableDefinition?.name === name)
    if (table === undefined) throw dingoError(Errno.ETABLE_NOT_FOUND, 'Unknown table.')
    return table
  }
}
