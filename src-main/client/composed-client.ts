import type { Message, DescMessage, DescMethodUnary, JsonValue, MessageShape } from '@bufbuild/protobuf'
import { create, fromJson } from '@bufbuild/protobuf'
import { parseExactJson } from '../shared/exact-json'
import { rangeContains } from '../shared/model/key-range'
import { SandboxError } from '../shared/sandbox-error'
import { text } from '../shared/words/text'
import { ContextSchema, StoreService } from '../rpc/generated/dingodb/store_pb'
import type { CallEffect } from './region-caller'
import type { ClientCore } from './client-core'
import type { OperationOptions } from './deadline'
import type { KvWriteOptions } from './kv-client'
import type { RegionRoute } from './region-route'
import type { Context } from '../rpc/generated/dingodb/store_pb'
import type { RangeWithOptions } from '../rpc/generated/dingodb/common_pb'
import type { KeyValue } from '../shared/bytes'

export class ComposedClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /**
   * Sends the request to the region of its keys. Retries replace its region id and epoch by the current ones.
   *
   * @throws SandboxError INVALID_ARGUMENT if the keys are in different regions; the errors of KvClient
   */
  async run(call: ComposedCall, options: OperationOptions & Pick<KvWriteOptions, 'expiresAtMs'>): Promise<Message> {
    const { method, effect, keys, request } = call
    const [key] = keys
    if (key === undefined) throw new SandboxError('INTERNAL', 'A composed call has no key.')
    let tries = 0
    const { response } = await this.#core.caller.call(
      {
        method,
        key,
        effect,
        expiresAtMs: options.expiresAtMs,
        stage: effect === 'read' ? 'client.kvGet' : 'client.kvPut',
        request: (context, route) => {
          checkKeys(call, route)
          tries += 1
          const written = tries === 1 ? request.context : undefined
          const filled = create(ContextSchema, context)
          if (request.context !== undefined) filled.isolationLevel = request.context.isolationLevel
          if (written !== undefined && written.regionId !== 0n) filled.regionId = written.regionId
          if (written?.regionEpoch !== undefined) filled.regionEpoch = written.regionEpoch
          return { ...request, context: filled } as Message
        },
      },
      this.#core.deadline(options),
    )
    return response
  }
}

function checkKeys({ keys }: ComposedCall, route: RegionRoute): void {
  const regionId = route.id
  if (keys.every((key) => rangeContains(route.range, key))) return
  throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.severalRegions', { region: regionId }), {
    advice: text('advice.oneRegion'),
    details: { field: 'json', regionId },
  })
}

/** A request that a user wrote as JSON. */
export interface ComposedCall {
  readonly method: DescMethodUnary
  readonly effect: CallEffect
  /** The client completes `context`. */
  readonly request: Message & { readonly context?: Context }
  /** At least one; all in the same region. */
  readonly keys: readonly Uint8Array[]
}

/** By method name. */
const effects: Readonly<Record<string, CallEffect>> = {
  KvGet: 'read',
  KvBatchGet: 'read',
  KvPut: 'write',
  KvBatchPut: 'write',
  KvPutIfAbsent: 'conditional',
  KvBatchPutIfAbsent: 'conditional',
  KvCompareAndSet: 'conditional',
  KvBatchCompareAndSet: 'conditional',
  KvBatchDelete: 'write',
  KvDeleteRange: 'write',
}

/** The fields of these requests that contain keys. */
interface WithKeys {
  readonly key?: Uint8Array
  readonly keys?: readonly Uint8Array[]
  readonly kv?: KeyValue
  readonly kvs?: readonly KeyValue[]
  readonly range?: RangeWithOptions
}

const keysOf = ({ key, keys, kv, kvs, range }: WithKeys): ReadonlyArray<Uint8Array | undefined> =>
  keys ?? kvs?.map((pair) => pair.key) ?? [key ?? kv?.key ?? range?.range?.startKey]

/**
 * @param json protobuf JSON: bytes as base64, 64-bit numbers with or without quotes
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseComposedCall(name: string, json: string): ComposedCall {
  const method = StoreService.methods.find(
    (each): each is DescMethodUnary => each.name === name && each.methodKind === 'unary',
  )
  const effect = Object.hasOwn(effects, name) ? effects[name] : undefined
  if (effect === undefined || method === undefined) {
    throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.notComposed', { method: name }), {
      advice: text('advice.oneOf', { names: Object.keys(effects).join(', ') }),
      details: { field: 'operation' },
    })
  }
  const request = parseRequest(method.input, json)
  const keys = keysOf(request as WithKeys)
  if (keys.length === 0 || keys.some((key) => key === undefined || key.length === 0)) {
    throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.needsKey'), { details: { field: 'json' } })
  }
  return { method, effect, request, keys: keys.filter((key) => key !== undefined) }
}

/** @throws SandboxError INVALID_ARGUMENT */
export function parseRequest<Schema extends DescMessage>(schema: Schema, json: string): MessageShape<Schema> {
  try {
    // `fromJsonString` rounds 64-bit numbers without quotes.
    return fromJson(schema, JSON.parse(JSON.stringify(parseExactJson(json))) as JsonValue)
  } catch (thrown) {
    const reason = thrown instanceof Error ? thrown.message : String(thrown)
    throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.invalidJson', { type: schema.name, reason }), {
      details: { field: 'json', reason },
      cause: thrown,
    })
  }
}
