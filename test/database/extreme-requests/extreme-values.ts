import {
  create,
  fromBinary,
  ScalarType,
  toBinary,
  type DescField,
  type DescMessage,
  type Message,
} from '@bufbuild/protobuf'
import { reflect, type ReflectMessage } from '@bufbuild/protobuf/reflect'
import { WireType } from '@bufbuild/protobuf/wire'
import { MAX_KEY_LENGTH } from '#database/model/key-range'
import { MAX_REQUEST_DEPTH } from '#database/rpc/unary-method'

/** A change that makes one field of a request extreme. */
export interface Mutation {
  /** The path of the field, such as `.kv.key`. */
  readonly field: string
  readonly value: string
  readonly apply: () => void
}

/** The beginning of the names of values that take seconds each: they almost fill a message, or have too many elements for a spread. */
export const HUGE = 'huge'
const HUGE_COUNT = 150_000

type Extremes = Record<string, () => unknown>

const constants = (...values: ReadonlyArray<number | bigint | boolean>): Extremes =>
  Object.fromEntries(values.map((value) => [String(value), () => value]))

/** Two that engines with low limits just accept or refuse, the longest key, one above it, and a large value. */
const LENGTHS = [0, 439, 3_000, MAX_KEY_LENGTH, 70_000, 1_100_000]
const ofEachLength = (make: (length: number) => unknown): Extremes => ({
  ...Object.fromEntries(LENGTHS.map((length) => [`${length} bytes`, () => make(length)])),
  [HUGE]: () => make(64 * 1024 * 1024 - 2_000),
})

/** Long values begin with the valid one, so that a key stays in its region. An enum has no scalar type. */
function extremesOf({ scalar }: DescField, valid: unknown): Extremes {
  switch (scalar) {
    case ScalarType.BOOL:
      return constants(valid !== true)
    case ScalarType.STRING:
      return ofEachLength((length) => ((valid ?? '') as string).padEnd(length, 'a').slice(0, length))
    case ScalarType.BYTES:
      return ofEachLength((length) =>
        Buffer.concat([(valid ?? Buffer.of()) as Buffer, Buffer.alloc(length, 0xff)], length),
      )
    case ScalarType.FLOAT:
    case ScalarType.DOUBLE:
      return constants(NaN, -Infinity, 3e38)
    case ScalarType.INT64:
      return constants(0n, -1n, -(2n ** 63n), 2n ** 40n, 2n ** 53n - 1n, 2n ** 63n - 1n)
    case ScalarType.UINT64:
      return constants(0n, 2n ** 53n - 1n, 2n ** 63n - 1n, 2n ** 64n - 1n)
    case ScalarType.UINT32:
      return constants(0, 2 ** 32 - 1)
    default:
      return constants(0, 1, 2, -1, 2 ** 31 - 1)
  }
}

/** Lists the mutations of all fields of a request, and of the messages that it contains. They change it in place. */
export function mutationsOf(schema: DescMessage, request: Message): readonly Mutation[] {
  const mutations: Mutation[] = []
  visit(reflect(schema, request), '')
  return mutations

  function visit(message: ReflectMessage, path: string): void {
    const setUnknown = (wireType: WireType, data: Uint8Array) => message.setUnknown([{ no: 2_047, wireType, data }])
    // A log entry can wrap the message in others, so the worst depth is the greatest that a server still decodes.
    const nest = (limit: number) => () => {
      for (let depth = limit; depth > 0; depth -= 1) {
        setUnknown(WireType.StartGroup, Buffer.from('fb7f'.repeat(depth - 1) + 'fc7f'.repeat(depth), 'hex'))
        if (canDecode(schema, request, limit)) return
      }
    }
    const pad = () => setUnknown(WireType.LengthDelimited, Buffer.concat([Buffer.of(0x80, 0x80, 0x40)], 3 + 2 ** 20))
    const field = `${path}.(unknown)`
    mutations.push(
      { field, value: 'nested', apply: nest(MAX_REQUEST_DEPTH) },
      { field, value: 'nested 100 deep', apply: nest(100) },
      { field, value: '1 MiB', apply: pad },
    )
    for (const each of message.fields) visitField(message, each, `${path}.${each.localName}`)
  }

  function visitField(message: ReflectMessage, field: DescField, path: string): void {
    const add = (value: string, apply: () => void) => mutations.push({ field: path, value, apply })
    const visitValue = (valid: unknown, set: (value: never) => void) => {
      const type = field.message
      const extremes = type ? { empty: () => reflect(type, create(type)) } : extremesOf(field, valid)
      for (const [name, make] of Object.entries(extremes)) add(name, () => set(make() as never))
      if (type && valid !== undefined) visit(valid as ReflectMessage, path)
    }
    if (field.fieldKind !== 'scalar' && message.isSet(field)) add('missing', () => message.clear(field))
    if (field.fieldKind === 'list') {
      const list = message.get(field)
      const first = list.get(0)
      for (const count of first === undefined ? [] : [2, 4_096, HUGE_COUNT]) {
        add(count === HUGE_COUNT ? `${HUGE} list` : `${count} times`, () => {
          while (list.size < count) list.add(first)
        })
      }
      visitValue(first, (value) => (first === undefined ? list.add(value) : list.set(0, value)))
    } else if (field.fieldKind === 'map') {
      const map = message.get(field)
      const [[key, first] = [field.mapKey === ScalarType.STRING ? 'a' : 1]] = map
      visitValue(first, (value) => map.set(key, value))
    } else {
      visitValue(message.isSet(field) ? message.get(field) : undefined, (value) => message.set(field, value))
    }
  }
}

function canDecode(schema: DescMessage, request: Message, recursionLimit: number): boolean {
  try {
    fromBinary(schema, toBinary(schema, request), { recursionLimit })
    return true
  } catch {
    // The decoder limits the depth.
    return false
  }
}
