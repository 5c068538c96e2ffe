// Arguments reach the cluster's thread as copies of their own, enumerable fields. A row can also have its values in getters
// or in a prototype, so these are read here, where the object still has them.

import { findColumnIndex } from '#database/model/rows/row-columns'
import type { Table } from '#tools/library-api/library-types'

type Columns = NonNullable<Table['columns']>

/**
 * Returns the arguments of a call, with each row of `putRow`, `putRowIfAbsent` and `putRows` as a plain object.
 * @param target the table or the transaction whose method is called
 * @throws the errors of a row's getters
 */
export function withPlainRows(target: unknown, method: string, args: readonly unknown[]): readonly unknown[] {
  if (!method.startsWith('putRow')) return args
  // A transaction takes the table first.
  const position = columnsOf(target) === undefined ? 1 : 0
  const columns = columnsOf(position === 0 ? target : args[0])
  const given = args[position]
  if (columns === undefined || typeof given !== 'object' || given === null) return args
  const isList = method === 'putRows' && Symbol.iterator in given && !ArrayBuffer.isView(given)
  const plain = (row: unknown) => plainRow(row, columns)
  return args.with(position, isList ? Array.from(given as Iterable<unknown>, plain) : plain(given))
}

const columnsOf = (table: unknown): Columns | undefined => (table as Partial<Table> | null | undefined)?.columns

/** Adds the hidden and inherited properties that have the name of a column. A class can have others, which are not read. */
function plainRow(row: unknown, columns: Columns): unknown {
  if (typeof row !== 'object' || row === null || Symbol.iterator in row) return row
  const fields = Object.entries(row)
  if (fields.length >= columns.length) return row
  const given = new Set(fields.map(([name]) => findColumnIndex(columns, name)))
  for (const name of propertyNamesOf(row)) {
    const index = findColumnIndex(columns, name)
    if (index < 0 || given.has(index)) continue
    given.add(index)
    const value: unknown = Reflect.get(row, name)
    if (typeof value !== 'function') fields.push([name, value])
  }
  return Object.fromEntries(fields)
}

/** Returns the names of all properties of an object and its prototypes, except those of `Object`. */
function propertyNamesOf(object: object): readonly string[] {
  const prototype = Object.getPrototypeOf(object) as object | null
  // Under Jest, `Object` is not ours, so its prototype is recognized by a method.
  const hasClass = prototype !== null && !Object.hasOwn(prototype, 'isPrototypeOf')
  return [...Object.getOwnPropertyNames(object), ...(hasClass ? propertyNamesOf(prototype) : [])]
}
