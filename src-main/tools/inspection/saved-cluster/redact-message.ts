import { ScalarType, type DescField, type DescMessage, type DescOneof, type Message } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { ENGINE_PROPERTY } from '#database/model/rows/table-description'
import { ControlConfigVariableSchema, RangeSchema, RegionDefinitionSchema, type Range } from '#proto/dingodb/common_pb'
import { TableDefinitionSchema } from '#proto/dingodb/meta_pb'
import { RegionChangeRecord_TimePointSchema, RegionChangeRecordSchema } from '#proto/dingodb/store_internal_pb'
import type { KeyAnonymizer } from './key-anonymizer'

/** The fields that hold credentials or people's names, and are always cleared. */
const SECRET_FIELDS: ReadonlySet<string> = new Set(['keyring', 'git_commit_user', 'git_commit_mail'])
/** These names, addresses, types, times and states stay when keys are hidden. Any other string can quote a key. */
const SAFE_STRING_FIELDS: ReadonlySet<string> = new Set(
  `name key columns origin_keys origin_with_keys raw_cf_names txn_cf_names host peer_id leader_peer_id resource_tag
  sql_type element_type charset collate table_type row_format kind client_type status
  create_time finish_time update_time begin_time time
  backup_name restore_name read_only_reason cluster_read_only_reason cluster_force_read_only_reason
  git_commit_hash git_tag_name git_commit_time major_version minor_version dingo_build_type dingo_contrib_build_type`.split(
    /\s+/,
  ),
)
/** The free texts of a store's change records. */
const CHANGE_TEXT_FIELDS: ReadonlySet<DescField> = new Set([
  RegionChangeRecordSchema.field.jobContent,
  RegionChangeRecord_TimePointSchema.field.event,
])
/** The placeholder for a failure's reason. An empty reason would mean that nothing has failed. */
export const HIDDEN_REASON = 'The reason was not saved, because it can quote keys.'
/** The maximum number of nested messages to process without yielding to the event loop. */
const MAX_UNSLICED_MESSAGES = 100

/**
 * Removes keys, values, secrets and unknown fields from a message, at any depth. Region boundaries stay.
 * @param anonymizer if given, it anonymizes the boundaries, and strings that can quote keys are removed too
 */
export async function redactMessage(
  schema: DescMessage,
  message: Message,
  anonymizer: KeyAnonymizer | undefined,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<void> {
  const nestedMessages = clearFields(schema, message, anonymizer)
  if (nestedMessages.length <= MAX_UNSLICED_MESSAGES) {
    for (const child of nestedMessages) await redactMessage(child.schema, child.message, anonymizer, clock)
  } else {
    await forEachInSlices(nestedMessages, clock, (child) => {
      redactMessageSync(child.schema, child.message, anonymizer)
    })
  }
}

/** Works like {@link redactMessage}, without yielding to the event loop. */
export function redactMessageSync(schema: DescMessage, message: Message, anonymizer: KeyAnonymizer | undefined): void {
  for (const each of clearFields(schema, message, anonymizer)) redactMessageSync(each.schema, each.message, anonymizer)
}

interface NestedMessage {
  readonly schema: DescMessage
  readonly message: Message
}

/** Clears a message's own sensitive fields, and returns its nested messages. */
function clearFields(
  schema: DescMessage,
  message: Message,
  anonymizer: KeyAnonymizer | undefined,
): readonly NestedMessage[] {
  delete message.$unknown
  // This variable's value is only true or false, so it reveals nothing.
  if (schema === ControlConfigVariableSchema) return []
  if (schema === RangeSchema) {
    const range = message as Range
    if (anonymizer !== undefined) {
      range.startKey = anonymizer.anonymize(range.startKey)
      range.endKey = anonymizer.anonymize(range.endKey)
    }
    return []
  }
  const nestedMessages: NestedMessage[] = []
  for (const member of schema.members) {
    const messageFields = message as unknown as Record<string, unknown>
    const [field, container, property] =
      member.kind === 'field' ? [member, messageFields, member.localName] : selectedOneofField(member, messageFields)
    const value = container[property]
    if (field === undefined || value === undefined || value === null) continue
    const { message: innerSchema } = field
    if (innerSchema !== undefined) {
      const messages =
        field.fieldKind === 'message'
          ? [value]
          : field.fieldKind === 'list'
            ? (value as unknown[])
            : Object.values(value)
      for (const child of messages) nestedMessages.push({ schema: innerSchema, message: child as Message })
    } else if (CHANGE_TEXT_FIELDS.has(field)) {
      container[property] = redactChangeText(value as string, anonymizer !== undefined)
    } else if (field === TableDefinitionSchema.field.properties && anonymizer !== undefined) {
      container[property] = Object.fromEntries(Object.entries(value).filter(([name]) => name === ENGINE_PROPERTY))
    } else if (isSensitive(field, anonymizer !== undefined)) {
      container[property] = field.name === 'index_failure' && value !== '' ? HIDDEN_REASON : emptyValueOf(field)
    }
  }
  return nestedMessages
}

/**
 * Removes the keys from a text of a change record. DingoDB writes them in hex, as in `split_key(7200…)`. If keys are
 * hidden, the text also ends before its first argument or reason, which could quote a key in another form.
 */
function redactChangeText(changeText: string, hidesKeys: boolean): string {
  const withoutHex = changeText.replace(/(?<=key\()[^)]+|[\da-f]{16,}/gi, '…')
  return hidesKeys ? withoutHex.replace(/[^\w ,.>-].*/s, ' …') : withoutHex
}

/** Returns the field that is set in a oneof, with the object and the property that hold its value. */
function selectedOneofField(
  { fields, localName }: DescOneof,
  message: Readonly<Record<string, unknown>>,
): readonly [DescField | undefined, Record<string, unknown>, string] {
  const oneofValue = message[localName] as Record<string, unknown>
  return [fields.find((field) => field.localName === oneofValue['case']), oneofValue, 'value']
}

function isSensitive(field: DescField, hidesKeys: boolean): boolean {
  // Without the name of its added Engine, a region would look like one of RocksEngine.
  if (field === RegionDefinitionSchema.field.sandbox) return false
  const { name, scalar } = field
  return (
    scalar === ScalarType.BYTES ||
    SECRET_FIELDS.has(name) ||
    (hidesKeys && scalar === ScalarType.STRING && !SAFE_STRING_FIELDS.has(name))
  )
}

function emptyValueOf({ fieldKind, scalar }: DescField): unknown {
  if (fieldKind === 'list') return []
  if (fieldKind === 'map') return {}
  return scalar === ScalarType.BYTES ? noBytes : ''
}
