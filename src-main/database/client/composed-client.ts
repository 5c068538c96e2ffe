import { create, type Message } from '@bufbuild/protobuf'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { ContextSchema } from '#proto/dingodb/store_pb'
import { rangeContains } from '../model/key-range'
import type { OperationOptions } from './calls/deadline'
import type { ClientCore } from './client-core'
import type { ComposedCall } from './composed-call'
import type { KvWriteOptions } from './kv-client'
import type { RegionRoute } from './regions/region-route'

/** Sends requests that a user wrote as JSON, with the usual routing and retries. */
export class ComposedClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /**
   * Sends the request to the region of its keys. Retries replace its region id and epoch with the current ones.
   * @throws SandboxError INVALID_ARGUMENT if the keys are in different regions; the errors of KvClient
   */
  async run(call: ComposedCall, options: OperationOptions & Pick<KvWriteOptions, 'expiresAtMs'>): Promise<Message> {
    const { method, effect, keys, request } = call
    const [key] = keys
    assert(key !== undefined, 'a composed call has a key')
    let attemptCount = 0
    const { response } = await this.#core.caller.call(
      {
        method,
        key,
        effect,
        expiresAtMs: options.expiresAtMs,
        stage: effect === 'read' ? 'client.kvGet' : 'client.kvPut',
        request: (context, route) => {
          checkKeys(call, route)
          attemptCount += 1
          const userContext = attemptCount === 1 ? request.context : undefined
          const mergedContext = create(ContextSchema, context)
          if (request.context !== undefined) mergedContext.isolationLevel = request.context.isolationLevel
          if (userContext !== undefined && userContext.regionId !== 0n) mergedContext.regionId = userContext.regionId
          if (userContext?.regionEpoch !== undefined) mergedContext.regionEpoch = userContext.regionEpoch
          return { ...request, context: mergedContext } as Message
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
