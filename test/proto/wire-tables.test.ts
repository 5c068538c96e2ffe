import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ScalarType, type DescField, type DescFile, type DescMessage } from '@bufbuild/protobuf'
import { describe, expect, test } from 'vitest'
import { file_dingodb_common } from '#proto/dingodb/common_pb'
import { file_dingodb_coordinator_internal } from '#proto/dingodb/coordinator_internal_pb'
import { file_dingodb_coordinator } from '#proto/dingodb/coordinator_pb'
import { file_dingodb_debug } from '#proto/dingodb/debug_pb'
import { file_dingodb_error } from '#proto/dingodb/error_pb'
import { file_dingodb_index } from '#proto/dingodb/index_pb'
import { file_dingodb_meta } from '#proto/dingodb/meta_pb'
import { file_dingodb_node } from '#proto/dingodb/node_pb'
import { file_dingodb_push } from '#proto/dingodb/push_pb'
import { file_dingodb_raft } from '#proto/dingodb/raft_pb'
import { file_dingodb_store_internal } from '#proto/dingodb/store_internal_pb'
import { file_dingodb_store } from '#proto/dingodb/store_pb'
import { file_dingodb_stream } from '#proto/dingodb/stream_pb'
import { file_dingodb_version } from '#proto/dingodb/version_pb'
import { projectDirectory } from '../support/capabilities'
import { skipWithout } from '../support/skip'
import { laterTables } from './later-tables'
import { vectorTables } from './vector-tables'
import { readWireTables } from './wire-tables'

const directory = join(projectDirectory, '..', 'shared', 'reference')
const references = ['dingodb.md', 'transactions.md', 'vector.md'].map((name) => join(directory, name))
const files: readonly DescFile[] = [
  file_dingodb_common,
  file_dingodb_error,
  file_dingodb_store,
  file_dingodb_coordinator,
  file_dingodb_meta,
  file_dingodb_node,
  file_dingodb_debug,
  file_dingodb_push,
  file_dingodb_store_internal,
  file_dingodb_raft,
  file_dingodb_coordinator_internal,
  file_dingodb_stream,
  file_dingodb_version,
  file_dingodb_index,
]

/** What this program adds to messages of DingoDB. */
const OWN_FIELD = 'sandbox'

/** The fields of messages that the tables know by name only, as methods or as types of fields. */
const COMMON_FIELDS: ReadonlySet<string> = new Set(['', 'request_info=1', 'response_info=1,error=2'])

/** The tables know them by name only; compared with DingoDB's meta.proto instead. */
const COMPARED_ELSEWHERE: ReadonlySet<string> = new Set([
  'TableIncrement',
  'GetAutoIncrementsResponse',
  'DeleteAutoIncrementRequest',
  'IndexMetrics',
  'IndexMetricsWithId',
  'GetIndexesRequest',
  'GetIndexesResponse',
  'GetIndexesCountRequest',
  'GetIndexesCountResponse',
  'GetIndexRequest',
  'GetIndexResponse',
  'GetIndexByNameRequest',
  'GetIndexByNameResponse',
  'GetIndexRangeRequest',
  'GetIndexRangeResponse',
  'GetIndexMetricsRequest',
  'GetIndexMetricsResponse',
  'CreateIndexIdRequest',
  'CreateIndexIdResponse',
  'CreateIndexRequest',
  'CreateIndexResponse',
  'UpdateIndexRequest',
  'DropIndexRequest',
])

const isThere = existsSync(directory)
const [general = '', transactions = '', vectors] = isThere ? references.map((path) => readFileSync(path, 'utf8')) : []
const packages = readWireTables(
  [general, transactions, vectors === undefined ? '' : vectorTables(vectors), laterTables].join('\n'),
)

describe('the protocol is what the tables of the reference say', () => {
  if (!isThere) {
    test('every message, enum and method', (context) => skipWithout(context, directory))
    return
  }
  test('the tables are read', () => {
    expect(packages.map(({ name }) => name)).toEqual(expect.arrayContaining(files.map(({ proto }) => proto.package)))
    expect(packages.reduce((sum, { messages }) => sum + messages.size, 0)).toBeGreaterThan(450)
    expect(packages.reduce((sum, { methods }) => sum + methods.size, 0)).toBeGreaterThan(100)
  })

  for (const file of files) {
    const name = file.proto.package
    const tables = packages.find((each) => each.name === name)
    describe(name, () => {
      const described = new Map(allMessages(file).map((message) => [message.typeName.slice(name.length + 1), message]))

      test('has every message of the tables, field by field', () => {
        const expected = new Map(
          [...(tables?.messages ?? [])].map(([message, fields]) => [
            message,
            fields.map((field) => ({ ...field, type: qualified(field.type, name, message) })),
          ]),
        )
        for (const [message, fields] of expected) {
          const found = described.get(message)
          expect(
            found?.fields.filter(({ name: field }) => field !== OWN_FIELD).map((field) => fieldOf(field)),
            message,
          ).toEqual(fields)
        }
      })

      test('has nothing that the tables do not name but what every request and response carries', () => {
        const unnamed = [...described].filter(
          ([message]) => tables?.messages.has(message) !== true && !COMPARED_ELSEWHERE.has(message),
        )
        const more = unnamed.filter(
          ([, { fields }]) => !COMMON_FIELDS.has(fields.map((field) => `${field.name}=${field.number}`).join()),
        )
        expect(more.map(([message]) => message)).toEqual([])
      })

      test('has every enum of the tables, value by value', () => {
        const enums = new Map(
          allEnums(file).map((each) => [
            each.typeName.slice(name.length + 1),
            // The tables leave out the error numbers of the operating system.
            Object.fromEntries(
              each.values.filter((value) => value.name !== 'EBRAFT_EINVAL').map((value) => [value.name, value.number]),
            ),
          ]),
        )
        for (const [each, values] of tables?.enums ?? [])
          expect(enums.get(each), each).toEqual(Object.fromEntries(values))
      })

      test('has every method of the tables, and no other', () => {
        const methods = file.services.flatMap((service) =>
          service.methods.map((method) => [
            method.name,
            `${short(method.input.typeName, name)} -> ${short(method.output.typeName, name)}`,
          ]),
        )
        expect(Object.fromEntries(methods)).toEqual(Object.fromEntries(tables?.methods ?? []))
        expect(file.services.flatMap(({ methods: all }) => all).every(({ methodKind }) => methodKind === 'unary')).toBe(
          true,
        )
      })
    })
  }
})

function allMessages(file: DescFile): readonly DescMessage[] {
  const withNested = (message: DescMessage): readonly DescMessage[] => [
    message,
    ...message.nestedMessages.flatMap(withNested),
  ]
  return file.messages.flatMap(withNested)
}

function allEnums(file: DescFile) {
  return [...file.enums, ...allMessages(file).flatMap(({ nestedEnums }) => nestedEnums)]
}

function fieldOf(field: DescField) {
  return {
    name: field.name,
    number: field.number,
    type: typeOf(field),
    isRepeated: field.fieldKind === 'list',
    oneof: field.oneof?.name,
  }
}

/** As the tables write types, with full names. */
function typeOf(field: DescField): string {
  const scalar = (type: ScalarType) => ScalarType[type].toLowerCase()
  if (field.message !== undefined) {
    return field.fieldKind === 'map' ? `map<${scalar(field.mapKey)},${field.message.typeName}>` : field.message.typeName
  }
  const value = field.enum !== undefined ? field.enum.typeName : scalar(field.scalar)
  return field.fieldKind === 'map' ? `map<${scalar(field.mapKey)},${value}>` : value
}

const scalars = new Set(
  Object.values(ScalarType)
    .filter((name): name is string => typeof name === 'string')
    .map((name) => name.toLowerCase()),
)

/** A type of the tables with its full name, sought from the message outwards as protobuf does. */
function qualified(type: string, packageName: string, message: string): string {
  const map = /^map<(\w+),([\w.]+)>$/.exec(type)
  if (map !== null) return `map<${map[1] ?? ''},${qualified(map[2] ?? '', packageName, message)}>`
  if (scalars.has(type)) return type
  const tables = packages.find(({ name }) => name === packageName)
  for (let scope = message; scope !== ''; scope = scope.slice(0, Math.max(0, scope.lastIndexOf('.')))) {
    const nested = `${scope}.${type}`
    if (tables?.messages.has(nested) === true || tables?.enums.has(nested) === true) return `${packageName}.${nested}`
  }
  const packageNames = files.map(({ proto }) => proto.package)
  const isOfOther = packageNames.some((each) => type.startsWith(`${each.split('.').at(-1) ?? ''}.`))
  return isOfOther ? `dingodb.pb.${type}` : `${packageName}.${type}`
}

function short(typeName: string, packageName: string): string {
  return typeName.startsWith(`${packageName}.`)
    ? typeName.slice(packageName.length + 1)
    : typeName.replace('dingodb.pb.', '')
}
