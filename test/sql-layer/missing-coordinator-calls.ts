import type { JsonObject, JsonValue } from '@bufbuild/protobuf'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import { objectsIn, type RecordedCall } from './recorded-calls'

const { createRegion } = CoordinatorService.method
const { createAutoIncrement, deleteAutoIncrement, updateAutoIncrement, generateAutoIncrement } = MetaService.method

export type CoordinatorCall = Pick<RecordedCall, 'method' | 'request' | 'answer'>

/** Finds the calls that a recording lacks: those that its answers presuppose. */
export class MissingCoordinatorCalls {
  readonly #regions = new Set<JsonValue | undefined>()
  /** The next values of auto-increment columns, by table. */
  readonly #counters = new Map<string, bigint>()
  /** All that the answers show of each region. */
  readonly #definitions = new Map<JsonValue | undefined, JsonObject>()

  constructor(calls: readonly RecordedCall[]) {
    for (const region of calls.flatMap(regionsIn)) {
      const id = region['region_id']
      this.#definitions.set(id, { ...this.#definitions.get(id), ...region })
    }
  }

  /** Those between the last call and this one. */
  *before(call: RecordedCall): Generator<CoordinatorCall> {
    yield* this.#regionsBefore(call)
    yield* this.#countersBefore(call)
  }

  *#regionsBefore(call: RecordedCall): Generator<CoordinatorCall> {
    if (call.method === createRegion) this.#regions.add(call.answer['region_id'])
    for (const { region_id: id } of regionsIn(call)) {
      if (this.#regions.has(id)) continue
      this.#regions.add(id)
      const { range, schema_id, table_id, index_id, part_id } = this.#definitions.get(id) ?? {}
      const definition = { region_name: 'recorded', replica_num: '3', range, schema_id, table_id, index_id, part_id }
      yield { method: createRegion, request: definition as JsonObject, answer: { region_id: id } as JsonObject }
    }
  }

  *#countersBefore({ method, request, answer }: RecordedCall): Generator<CoordinatorCall> {
    const { table_id } = request
    const table = JSON.stringify(table_id)
    if (method === createAutoIncrement) this.#counters.set(table, BigInt(request['start_id'] as string))
    if (method === deleteAutoIncrement) this.#counters.delete(table)
    const { start_id, end_id } = answer
    if (method !== generateAutoIncrement || start_id === undefined) return
    const next = this.#counters.get(table)
    const start = BigInt(start_id as string)
    if (next === undefined)
      yield { method: createAutoIncrement, request: { table_id, start_id } as JsonObject, answer: {} }
    else if (start >= next + BigInt((request['auto_increment_increment'] ?? 1) as string))
      yield { method: updateAutoIncrement, request: { table_id, start_id } as JsonObject, answer: {} }
    this.#counters.set(table, BigInt(end_id as string))
  }
}

/** With `region_id` and `range`. */
function regionsIn({ answer }: RecordedCall): readonly JsonObject[] {
  const definition = (answer['region'] as JsonObject | undefined)?.['definition'] as JsonObject | undefined
  const queried = definition === undefined ? [] : [{ ...definition, region_id: definition['id'] } as JsonObject]
  return [...objectsIn<JsonObject>(answer, 'regions'), ...queried]
}
