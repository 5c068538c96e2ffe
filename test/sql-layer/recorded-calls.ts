import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fromJson, toJson, type DescMethodUnary, type JsonObject, type JsonValue } from '@bufbuild/protobuf'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { differenceOf, messageOf, type Report } from './report'

const FILE = 'calls.jsonl'

const methods = new Map<string, DescMethodUnary>(
  [CoordinatorService, MetaService, StoreService].flatMap((service) =>
    Object.values(service.method).map((method) => [`${service.typeName}/${method.name}`, method] as const),
  ),
)

export interface RecordedCall {
  readonly statement: string
  /** Its position in the recording. */
  readonly no: number
  readonly method: DescMethodUnary
  readonly request: JsonObject
  readonly answer: JsonObject
  /** Lists have only their first elements. */
  readonly isShortened: boolean
}

interface Line {
  readonly statement: string
  readonly no: number
  readonly service: string
  readonly method: string
  readonly shortened?: boolean
  readonly request: JsonValue
  readonly answer: JsonValue
  readonly omitted?: Readonly<Record<string, number>>
}

/** The calls of `calls.jsonl` that got an answer. */
export function readCalls(directory: string, report: Report): readonly RecordedCall[] {
  const path = join(directory, FILE)
  const calls: RecordedCall[] = []
  if (!existsSync(path)) return calls
  for (const [index, text] of readFileSync(path, 'utf8').split('\n').entries()) {
    if (text.trim() === '') continue
    try {
      const call = readCall(text, report)
      if (call !== undefined) calls.push(call)
    } catch (error) {
      report.fail(FILE, `line ${index + 1}: ${messageOf(error)}`)
    }
  }
  return calls
}

function readCall(text: string, report: Report): RecordedCall | undefined {
  const { statement, no, shortened = false, ...line } = JSON.parse(text) as Line
  if (line.omitted !== undefined) return undefined
  const method = methods.get(`dingodb.pb.${line.service}/${line.method}`)
  if (method === undefined || line.answer === null) {
    report.skip(method === undefined ? line.method : `${line.method} without an answer`)
    return undefined
  }
  const answer = jsonOf(method.output, line.answer)
  const { errcode = '' } = (answer['error'] ?? {}) as { readonly errcode?: string }
  // The leader or the region has changed, and the client asks again.
  if (errcode.startsWith('ERAFT_') || (method.parent === StoreService && errcode.startsWith('EREGION_'))) {
    report.skip(`${line.method} refused with ${errcode}`)
    return undefined
  }
  return { statement, no, method, request: jsonOf(method.input, line.request), answer, isShortened: shortened }
}

/** With the names of the .proto files, and without fields that they lack or that have the default value. */
const jsonOf = (schema: DescMethodUnary['input'], json: JsonValue): JsonObject =>
  toJson(schema, fromJson(schema, json, { ignoreUnknownFields: true }), { useProtoFieldName: true }) as JsonObject

/** The objects in a list of a message. */
export const objectsIn = <Item>(json: JsonObject, name: string): readonly Item[] => (json[name] ?? []) as Item[]

/** Compares the fields of an answer that are not ignored, on all levels. */
export function differenceInAnswer(
  { answer, isShortened }: RecordedCall,
  found: JsonObject,
  ignored: ReadonlySet<string>,
): string | undefined {
  const error = found['error'] as { readonly errcode: string; readonly errmsg?: string } | undefined
  if (error !== undefined && answer['error'] === undefined) return `${error.errcode}: ${error.errmsg ?? ''}`
  const comparable = (json: JsonObject): unknown =>
    JSON.parse(JSON.stringify(json), (name, value: unknown) => (ignored.has(name) ? undefined : value))
  if (!isShortened) return differenceOf(comparable(answer), comparable(found))
  return differenceOf(comparable(without(answer, 'count')), comparable(without(shortenedLike(answer, found), 'count')))
}

export const nameOf = ({ no, method }: RecordedCall): string => `${no} ${method.name}`

const without = (json: JsonObject, name: string): JsonObject =>
  Object.fromEntries(Object.entries(json).filter(([each]) => each !== name))

function shortenedLike(answer: JsonObject, found: JsonObject): JsonObject {
  const entries = Object.entries(found).map(([name, value]) => {
    const recorded = answer[name]
    return [name, Array.isArray(value) && Array.isArray(recorded) ? value.slice(0, recorded.length) : value] as const
  })
  return Object.fromEntries(entries)
}
