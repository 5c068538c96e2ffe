import { parseSqlType, type RowColumn } from '#database/model/rows/row-columns'
import { segment } from '#test/renderer/support/key-views'
import type { TableDetail, TableNode } from '#tools/inspection/tables/table-view-types'

export const table = (tableId: number, name = `t${tableId}`): TableNode => ({
  tableId,
  name,
  schema: 'DINGO',
  source: 'coordinator',
  rowFormat: 'key-value',
  indexes: [],
  partitions: 2,
  replicas: 3,
  engine: 'raft',
})

/** With two partitions, before and from m. */
export const detail = (tableId: number): TableDetail => ({
  takenAtMs: 1,
  table: table(tableId),
  columns: [
    {
      name: 'key',
      sqlType: 'VARCHAR',
      elementType: undefined,
      precision: undefined,
      scale: undefined,
      nullable: false,
      keyPosition: 0,
      isHidden: false,
      defaultValue: undefined,
    },
  ],
  strategy: 'range',
  partitions: [0, 1].map((at) => ({
    ...segment(tableId * 100 + at),
    partitionId: tableId * 100 + at,
    userRange: at === 0 ? { from: '', to: 'm' } : { from: 'm', to: '' },
    isTransactional: false,
  })),
  sizeBytes: 2048,
  keyCount: 105,
  isTransactional: false,
  json: '{"name":"users"}',
})

export const column = (name: string, type: string, keyPosition?: number): RowColumn => ({
  name,
  ...parseSqlType(type),
  nullable: keyPosition === undefined,
  keyPosition,
  isHidden: false,
  defaultValue: undefined,
})
