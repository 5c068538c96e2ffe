import type { Setup } from './run-plan'
import type { ServedProgram } from './served-program'

export const rowKinds = ['columns', 'composite', 'json', 'chinese', 'binary'] as const
export type RowKind = (typeof rowKinds)[number]

/** The table begins with the rows that have an even number below this one. */
export const ROW_NUMBERS = 24

const column = (name: string, sqlType: string) => ({ name, sqlType, nullable: false })
const schemas: Partial<Record<RowKind, { columns: Array<ReturnType<typeof column>>; keyColumns: string[] }>> = {
  columns: {
    columns: [column('id', 'BIGINT'), column('name', 'VARCHAR'), column('email', 'VARCHAR')],
    keyColumns: ['id'],
  },
  composite: {
    columns: [column('city', 'VARCHAR'), column('id', 'INTEGER'), column('note', 'VARCHAR')],
    keyColumns: ['city', 'id'],
  },
}

/** Returns the number of fields that make up a key. */
export const keyFieldCount = (kind: RowKind): number => schemas[kind]?.keyColumns.length ?? 1

/** Returns what the user types into the fields of a row. A binary key is in hex. Each version has another value. */
export function fieldsOfRow(kind: RowKind, number: number, version: number): readonly string[] {
  const digits = String(number).padStart(2, '0')
  const order = { version, customer: 'Augusta Ada King', items: Array(8).fill({ article: 'punched card', count: 500 }) }
  return {
    columns: [`60${digits}`, `User ${version}, Jr`, `user${digits}@a-rather-long-domain.example.com`],
    composite: [number % 4 < 2 ? '乌鲁木齐' : 'Rio de Janeiro', `1${digits}`, `Visit ${version}`],
    json: [`order-${digits}/2026/europe/wholesale/unpaid`, JSON.stringify(order)],
    chinese: [`客户${digits}号北京市海淀区分公司`, `第${version}次修改：这是一段比较长的中文备注，用来检查标签的宽度`],
    binary: [`00ff${digits}`, `value ${version}`],
  }[kind]
}

/** Writes a row without the page. @throws the errors of the API */
export async function writeRow({ api }: ServedProgram, tableId: number, kind: RowKind, number: number): Promise<void> {
  const fields = fieldsOfRow(kind, number, 0)
  const [key = '', value = ''] = fields
  if (kind in schemas) {
    const row = await api.keyspace.encodeRow({ tableId, cells: fields })
    await api.keyspace.put({ key: { kind: 'raw', hex: Buffer.from(row.key.bytes).toString('hex') }, value: row.value })
  } else {
    const text = kind === 'binary' ? { hex: key } : key
    await api.keyspace.put({ key: { kind: 'table', tableId, text }, value: new TextEncoder().encode(value) })
  }
}

/** Creates the table `orders` with its first rows, and returns its id. */
export async function createUserTable(program: ServedProgram, { rows, replicas, engine }: Setup): Promise<number> {
  const { api, clock } = program
  await api.tables.create({ name: 'orders', replicas, engine, ...schemas[rows] })
  while ((await api.tables.jobs())[0]?.state !== 'done') await clock.sleep(100)
  const tableId = (await api.tables.jobs())[0]?.tableId ?? 0
  for (let number = 0; number < ROW_NUMBERS; number += 2) await writeRow(program, tableId, rows, number)
  return tableId
}
