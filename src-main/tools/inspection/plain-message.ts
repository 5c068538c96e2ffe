import {
  createRegistry,
  toJson,
  type DescField,
  type DescMessage,
  type MessageShape,
  type Registry,
} from '@bufbuild/protobuf'
import { isReflectMessage, reflect, type ReflectMessage } from '@bufbuild/protobuf/reflect'
import { textOfBytes } from '#base/strings/visible-text'
import { decodeMessage } from '#database/rpc/messages/decode-message'
import { file_dingodb_common } from '#proto/dingodb/common_pb'
import { file_dingodb_coordinator_internal } from '#proto/dingodb/coordinator_internal_pb'
import { file_dingodb_coordinator } from '#proto/dingodb/coordinator_pb'
import { file_dingodb_meta } from '#proto/dingodb/meta_pb'
import { file_dingodb_push } from '#proto/dingodb/push_pb'
import { file_dingodb_raft } from '#proto/dingodb/raft_pb'
import { file_dingodb_store_internal } from '#proto/dingodb/store_internal_pb'
import { file_dingodb_store } from '#proto/dingodb/store_pb'

/** The maximum number of items that are shown of a repeated field. */
const MAX_LIST_ITEMS = 64

const FILES = [
  file_dingodb_common,
  file_dingodb_coordinator,
  file_dingodb_coordinator_internal,
  file_dingodb_meta,
  file_dingodb_push,
  file_dingodb_raft,
  file_dingodb_store,
  file_dingodb_store_internal,
]
/** The registry is created at its first use, because that builds many descriptors. */
let registry: Registry | undefined

/**
 * Decodes a message for display, with enums by name, 64-bit numbers as text, bytes as by {@link textOfBytes}, and no
 * default values.
 * @param typeName such as `dingodb.pb.store.KvPutRequest`
 * @returns undefined for other types and invalid bytes
 */
export function decodeForDisplay(typeName: string, bytes: Uint8Array): unknown {
  registry ??= createRegistry(...FILES)
  const schema = registry.getMessage(typeName)
  if (schema === undefined) return undefined
  try {
    return displayMessage(schema, decodeMessage(schema, bytes))
  } catch {
    // The message is truncated, or from another version.
    return undefined
  }
}

/** How a message is shown. */
interface DisplayStyle {
  /** Formats the bytes of a field such as `key`, `keys` or `start_key`. */
  readonly formatKey: (key: Uint8Array) => string
  readonly maxListItems: number
}

const displayMessage = <Schema extends DescMessage>(
  schema: Schema,
  message: MessageShape<Schema>,
  style: DisplayStyle = { formatKey: textOfBytes, maxListItems: MAX_LIST_ITEMS },
) => toPlainObject(reflect(schema, message), style)

/** Formats a whole message as {@link decodeForDisplay} does, but as JSON, and with the names of its keys. */
export const displayJson = <Schema extends DescMessage>(
  schema: Schema,
  message: MessageShape<Schema>,
  formatKey: DisplayStyle['formatKey'],
): string => JSON.stringify(displayMessage(schema, message, { formatKey, maxListItems: Infinity }))

function toPlainObject(message: ReflectMessage, style: DisplayStyle): Record<string, unknown> {
  const fields: Record<string, unknown> = {}
  for (const field of message.fields) if (message.isSet(field)) fields[field.name] = toPlainField(message, field, style)
  return fields
}

function toPlainField(message: ReflectMessage, field: DescField, style: DisplayStyle): unknown {
  switch (field.fieldKind) {
    case 'list': {
      const allItems = [...message.get(field)]
      const omittedCount = allItems.length - style.maxListItems
      const items = allItems.slice(0, style.maxListItems).map((item) => toPlainValue(field, item, style))
      return omittedCount > 0 ? [...items, `and ${omittedCount} more`] : items
    }
    case 'map':
      return Object.fromEntries(
        [...message.get(field)].map(([key, value]) => [String(key), toPlainValue(field, value, style)]),
      )
    default:
      return toPlainValue(field, message.get(field), style)
  }
}

function toPlainValue({ name, enum: enumSchema }: DescField, value: unknown, style: DisplayStyle): unknown {
  if (isReflectMessage(value)) return toPlainObject(value, style)
  if (value instanceof Uint8Array) return /(?:^|_)keys?$/.test(name) ? style.formatKey(value) : textOfBytes(value)
  if (typeof value === 'bigint') return String(value)
  if (enumSchema !== undefined && typeof value === 'number') return enumSchema.value[value]?.name ?? value
  return value
}

/**
 * Formats a message as JSON, indented, with the field names of the proto files. Omits default values, except ids that
 * are not allocated yet.
 */
export function messageJson<Schema extends DescMessage>(schema: Schema, message: MessageShape<Schema>): string {
  const json = toJson(schema, message, { useProtoFieldName: true })
  // Only DingoCommonId has the field `entity_type`.
  const emptyId = { entity_type: '', parent_entity_id: '0', entity_id: '0' }
  const withZeroIds = (value: unknown) =>
    typeof value === 'object' && value !== null && 'entity_type' in value ? { ...emptyId, ...value } : value
  return JSON.stringify(json, (_, value: unknown) => withZeroIds(value), 2)
}
