import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { en } from '#locales/database/table-errors/en'
import { text } from '#locales/database/text'
import { columnTypeProblem } from './column-types'
import { MAX_TYPE_PRECISION } from './row-columns'

/** The built-in engines of regions: RaftKvEngine, RocksEngine and MemEngine. DingoDB's stores refuse `memory`. */
export const storageEngineNames = ['raft', 'rocks', 'memory'] as const
export type StorageEngineName = (typeof storageEngineNames)[number]

/** Returns the name of the engine that a user means. `mono` is `rocks`, which DingoDB's protocol calls STORE_ENG_MONO_STORE. */
export const resolveEngineAlias = (alias: string): string => (alias === 'mono' ? 'rocks' : alias)

/** Whether an engine is one of the three that every store of this program has. */
export const isBuiltInEngine = (name: string): name is StorageEngineName =>
  storageEngineNames.some((builtIn) => builtIn === name)

/** Whether an engine is known to keep one replica. Only a cluster knows that of an added Engine. */
export const hasOneReplica = (name: string): boolean => name === 'rocks' || name === 'memory'

/** Whether an added Engine may have this name: at most 32 letters, digits, `-` and `_`, and unlike those of built-in engines. */
export const isAddedEngineName = (name: string): boolean =>
  /^[a-z][\w-]{0,31}$/i.test(name) && !/^(raft|rocks|memory|mono|(RaftKv|Rocks|Mem)Engine)$/i.test(name)

/** Returns the engines that a cluster supports. `hasOwnNodes` is whether this program runs its nodes. */
export const supportedEngines = (hasOwnNodes: boolean): readonly StorageEngineName[] =>
  hasOwnNodes ? storageEngineNames : ['raft', 'rocks']

/** The memory that MemEngine may use on each store, for all its regions, in MiB. */
export const MEM_ENGINE_MEBIBYTES = 64

export interface ColumnDescription {
  readonly name: string
  /** The type as SQL writes it: `BIGINT`, `VARCHAR(40)`, `DECIMAL(10,2)`, `INTEGER ARRAY`. */
  readonly sqlType: string
  /** Whether the column may be NULL. Default: true, except for key columns. */
  readonly nullable?: boolean | undefined
}

/** A table to create, as the form, the command line and clients describe it. {@link checkTable} checks it. */
export interface TableDescription {
  readonly name: string
  /** The name of the table's schema. Default: {@link DEFAULT_SCHEMA}. */
  readonly schema?: string | undefined
  /** The table's columns. Default: a key and a value of type VARCHAR. */
  readonly columns?: readonly ColumnDescription[] | undefined
  /** The names of the key columns, in key order. Default: the first column. */
  readonly keyColumns?: readonly string[] | undefined
  /** The number of hash partitions, or the keys at which each range partition but the first begins. Default: 1. */
  readonly partitions?: number | { readonly boundaries: readonly Uint8Array[] } | undefined
  /** The number of replicas of each region. Default: 3, or the number of stores if there are fewer; 1 without Raft. */
  readonly replicas?: number | undefined
  /** The engine of the table's regions: `raft`, `rocks`, `memory`, or the name of an added one. Default: `raft`. */
  readonly engine?: string | undefined
  /** The store of a table with one replica. Default: the coordinators choose, as those of DingoDB always do. */
  readonly storeId?: number | undefined
  /** The first byte of the keys: `r` for the SQL layer, `w` for other programs. Default `r`. */
  readonly namespace?: 'r' | 'w' | 'x' | undefined
  readonly comment?: string | undefined
}

/** The table property with {@link TableDescription.storeId}. The protocol has no field for it. */
export const STORE_PROPERTY = 'dingo-sandbox.store'
/** The table property with the name of an added Engine, for which DingoDB's `StorageEngine` has no value. */
export const ENGINE_PROPERTY = 'dingo-sandbox.engine'

export const DEFAULT_SCHEMA = 'DINGO'
/** DingoDB's limit for the partitions of a table. */
export const MAX_PARTITIONS = 1_024
export const MAX_REPLICAS = 9
const MAX_NAME_LENGTH = 128
/** The characters that a table's name must not contain: white space, invisible characters, quotes and separators. */
const INVALID_NAME_CHARACTERS = /[\s\p{C}/\\.'"`]/u

/** A problem of one field of a {@link TableDescription}. */
export interface TableProblem {
  /** The path of the field, such as `name`, `columns.0.name` or `partitions.boundaries.1`. */
  readonly path: string
  /** The problem's id. Its text is in `tableErrors.problem`. */
  readonly code: Exclude<keyof typeof en.problem, `${string}Impossible`>
  /** The parameters of the text, such as `{ stores: 3 }`. */
  readonly parameters: Readonly<Record<string, string | number>>
}

export function tableProblem(
  path: string,
  code: TableProblem['code'],
  parameters: TableProblem['parameters'] = {},
): TableProblem {
  return { path, code, parameters }
}

/** Returns the error INVALID_ARGUMENT for a table, with the problems in its details. */
export function invalidTable(name: string, problems: readonly TableProblem[]): SandboxError {
  return new SandboxError('INVALID_ARGUMENT', text('tableErrors.notCreated', { table: name }), {
    advice: problems.map(({ code, parameters }) => ({ id: `tableErrors.problem.${code}`, parameters }) as const),
    details: { problems: problems.map(({ path, code, parameters }) => ({ path, code, parameters })) },
  })
}

/** Returns the described columns, or the default key and value columns. */
export function columnsOf({ columns }: TableDescription): readonly ColumnDescription[] {
  return columns ?? defaultColumns
}

const defaultColumns: readonly ColumnDescription[] = [
  { name: 'key', sqlType: 'VARCHAR' },
  { name: 'value', sqlType: 'VARCHAR' },
]

/** Returns the names of the key columns, in key order. */
export function keyColumnsOf(description: TableDescription): readonly string[] {
  return (
    description.keyColumns ??
    columnsOf(description)
      .map(({ name }) => name)
      .slice(0, 1)
  )
}

export function partitionCountOf({ partitions = 1 }: TableDescription): number {
  return typeof partitions === 'number' ? partitions : partitions.boundaries.length + 1
}

/** Returns all problems that can be found without the cluster, in the order of the fields. The coordinators check again. */
export function checkTable(description: TableDescription): TableProblem[] {
  return [
    ...nameProblems(description),
    ...columnProblems(description),
    ...partitionProblems(description),
    ...replicaProblems(description),
  ]
}

function nameProblems({ name }: TableDescription): TableProblem[] {
  if (name === '') return [tableProblem('name', 'nameEmpty')]
  if (name.length <= MAX_NAME_LENGTH && !INVALID_NAME_CHARACTERS.test(name)) return []
  return [tableProblem('name', 'nameInvalid', { longest: MAX_NAME_LENGTH })]
}

function columnProblems(description: TableDescription): TableProblem[] {
  const columns = columnsOf(description)
  if (columns.length === 0) return [tableProblem('columns', 'noColumns')]
  const problems: TableProblem[] = []
  const keyColumns = keyColumnsOf(description)
  // Column names are case-insensitive, as in SQL.
  const seenNames = new Set<string>()
  for (const [index, { name, sqlType }] of columns.entries()) {
    const path = `columns.${index}`
    if (name.trim() === '') problems.push(tableProblem(`${path}.name`, 'columnNameEmpty'))
    else if (seenNames.has(name.toLowerCase())) problems.push(tableProblem(`${path}.name`, 'columnNameTwice', { name }))
    seenNames.add(name.toLowerCase())
    const code = columnTypeProblem(sqlType, keyColumns.includes(name))
    if (code)
      problems.push(tableProblem(`${path}.sqlType`, code, { name, type: sqlType.trim(), most: MAX_TYPE_PRECISION }))
  }
  if (keyColumns.length === 0) problems.push(tableProblem('columns', 'noKeyColumn'))
  for (const name of keyColumns) {
    if (columns.some((column) => column.name === name)) continue
    problems.push(tableProblem('keyColumns', 'keyColumnUnknown', { name }))
  }
  return problems
}

function partitionProblems(description: TableDescription): TableProblem[] {
  const count = partitionCountOf(description)
  const problems: TableProblem[] = []
  if (!Number.isInteger(count) || count < 1 || count > MAX_PARTITIONS) {
    problems.push(tableProblem('partitions', 'partitionsRange', { least: 1, most: MAX_PARTITIONS, count }))
  }
  const { partitions } = description
  if (typeof partitions !== 'object') return problems
  let previousBoundary: Uint8Array | undefined
  for (const [index, boundary] of partitions.boundaries.entries()) {
    const path = `partitions.boundaries.${index}`
    if (boundary.length === 0) {
      problems.push(tableProblem(path, 'boundaryEmpty'))
      continue
    }
    if (previousBoundary !== undefined && compareBytes(previousBoundary, boundary) >= 0) {
      problems.push(tableProblem(path, 'boundaryNotAscending', { boundary: bytesToHex(boundary) }))
    }
    previousBoundary = boundary
  }
  return problems
}

function replicaProblems({ replicas, engine = 'raft' }: TableDescription): TableProblem[] {
  if (replicas === undefined) return []
  if (!Number.isInteger(replicas) || replicas < 1 || replicas > MAX_REPLICAS) {
    return [tableProblem('replicas', 'replicasRange', { least: 1, most: MAX_REPLICAS })]
  }
  return hasOneReplica(engine) && replicas > 1 ? [tableProblem('replicas', 'replicasWithoutRaft')] : []
}
