import { parseSqlType, type RowColumn } from '#database/model/rows/row-columns'
import { keyBytes, segment } from '#test/renderer/support/key-views'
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
  newRows: { tableId, prefixes: [keyBytes(tableId * 100, '')], boundaries: [], codecVersion: 1, rowTable: undefined },
  sizeBytes: 2048,
  keyCount: 105,
  isTransactional: false,
  json: '{"name":"users"}',
})

/** Table 1 with these columns. */
export const detailWithColumns = (node: TableNode, columns: readonly RowColumn[]): TableDetail => ({
  ...detail(1),
  table: node,
  columns,
  newRows: {
    tableId: 1,
    prefixes: [keyBytes(100, '')],
    boundaries: [],
    codecVersion: 1,
    rowTable: { tableId: 1, name: 't1', columns, schemaVersion: 1, timeZone: 'UTC', isSortedAsText: false },
  },
})

export const column = (name: string, type: string, keyPosition?: number): RowColumn => ({
  name,
  ...parseSqlType(type),
  nullable: keyPosition === undefined,
  keyPosition,
  isHidden: false,
  defaultValue: undefined,
})
