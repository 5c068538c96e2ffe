import { SandboxError } from '#base/errors/sandbox-error'
import { encodeExactly } from '#base/strings/well-formed-text'
import type { VectorTable } from '#database/client/cluster-client'
import type { ValueKind } from '#database/model/rows/row-columns'
import type { ScalarItem, VectorRow } from '#database/model/vector-row'
import { text } from '#locales/tools/text'
import { pairFormat } from '#tools/row-files/common/file-table'
import { cellTestOf, type CellTest } from './cell-test'
import { invalidFilter, type Condition } from './common/conditions'
import { RowFilter } from './row-filter'

const kindsByType: Readonly<Record<string, ValueKind>> = {
  boolean: 'boolean',
  bigint: 'long',
  number: 'double',
  string: 'text',
  object: 'bytes',
}

/** A condition on a scalar value. Vectors have no schema, so it has a test for each type that it has met. */
interface ScalarCondition {
  readonly condition: Condition
  /** The tests by type, or the reason why the condition does not suit that type. */
  readonly tests: Map<string, CellTest | SandboxError>
}

/** A filter for vectors, by their scalar values and `id`. A vector that lacks a value has NULL there. */
export class VectorFilter extends RowFilter<VectorRow> {
  readonly #table: VectorTable
  readonly #conditions: readonly ScalarCondition[]

  constructor(table: VectorTable, conditions: readonly Condition[]) {
    super()
    this.#table = table
    this.#conditions = conditions.map((condition) => ({ condition, tests: new Map() }))
  }

  /**
   * Checks the conditions against the vectors that were read, because only these show which names and types there are.
   * @param warn receives the error instead, if other vectors may yet suit the conditions
   * @throws SandboxError INVALID_ARGUMENT if no vector had a name, or if a value suits none of the types of its name
   */
  checkConditions(warn?: (error: SandboxError) => void): void {
    const table = `${this.#table.schema}.${this.#table.name}`
    for (const { condition, tests } of this.rowsRead > 0 ? this.#conditions : []) {
      if (![...tests.values()].every((test) => test instanceof SandboxError)) continue
      const [error = invalidFilter(text('tableErrors.noColumn', { table, column: condition.column }))] = tests.values()
      if (warn === undefined) throw error as SandboxError
      warn(error as SandboxError)
    }
  }

  protected test({ id, scalars = {} }: VectorRow): boolean | undefined {
    // Every condition sees every vector, so that `checkConditions` knows all types.
    const results = this.#conditions.map(({ condition, tests }) => {
      const { column, operator } = condition
      const cell = Object.hasOwn(scalars, column) ? scalars[column] : column === 'id' ? id : undefined
      if (cell === undefined) return operator === 'is null'
      const isList = Array.isArray(cell)
      const items = (isList ? cell : [cell]) as readonly ScalarItem[]
      const kind = kindsByType[typeof (items[0] ?? '')] ?? 'text'
      const typeName = `${kind} ${isList}`
      if (!tests.has(typeName)) tests.set(typeName, testOrError(condition, kind, isList))
      const test = tests.get(typeName)
      const stored = items.map((item) => (typeof item === 'string' ? encodeExactly(item) : item))
      return typeof test === 'function' ? test(isList ? stored : (stored[0] ?? null)) : operator === '!=' && !isList
    })
    return results.every(Boolean)
  }
}

function testOrError(condition: Condition, kind: ValueKind, isList: boolean): CellTest | SandboxError {
  try {
    return cellTestOf(condition, { sqlType: kind, type: { kind, isList }, format: pairFormat })
  } catch (thrown) {
    if (SandboxError.is(thrown, 'INVALID_ARGUMENT')) return thrown
    throw thrown
  }
}
