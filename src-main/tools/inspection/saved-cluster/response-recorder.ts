import { create, type DescMethodUnary, type MessageShape } from '@bufbuild/protobuf'
import type { Budget } from '#base/budget'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { errorIn } from '#database/client/regions/region-caller'
import { wrapChannels, type RpcChannel, type RpcChannels } from '#database/rpc/rpc-channel'
import { SavedAnswerSchema, type SavedAnswer } from '#proto/sandbox/saved_cluster_pb'
import { compressMessage } from './compressed-messages'
import type { KeyAnonymizer } from './key-anonymizer'
import { HIDDEN_REASON, redactMessage } from './redact-message'
import { savedRequestKey, toSavedRequest, type SavedRequest } from './saved-request'

/** Records the responses of nodes for a saved cluster, without keys, values and secrets. */
export class ResponseRecorder {
  readonly #clock: Clock
  readonly #anonymizer: KeyAnonymizer | undefined
  readonly #budget: Budget
  /** The last response to each request. */
  readonly #responses = new Map<string, SavedAnswer>()

  /**
   * Creates a recorder.
   * @param anonymizer anonymizes keys, if they are to be hidden; see {@link redactMessage}
   * @param budget the size limit of the file, beyond which calls fail with CLIENT_TOO_LARGE
   */
  constructor(clock: Clock, anonymizer: KeyAnonymizer | undefined, budget: Budget) {
    this.#budget = budget
    this.#clock = clock
    this.#anonymizer = anonymizer
  }

  get responses(): SavedAnswer[] {
    return [...this.#responses.values()]
  }

  /** Removes the recorded response to a request, if there is one. */
  forget(request: SavedRequest): void {
    this.#responses.delete(savedRequestKey(request))
  }

  /** Returns channels that forward each unary call to `channels` and record its response. */
  wrap(channels: RpcChannels): RpcChannels {
    return wrapChannels(channels, (channel) => (method, request, options) => {
      const call = channel.unary(method, request, options)
      return this.#record(channel, method, toSavedRequest(channel.address, method, request), call)
    })
  }

  async #record<Method extends DescMethodUnary>(
    { address }: RpcChannel,
    { output }: Method,
    request: SavedRequest,
    call: Promise<MessageShape<Method['output']>>,
  ): Promise<MessageShape<Method['output']>> {
    const { node, method, request: bytes } = request
    const requestFields = { node, method, request: bytes }
    // A coordinator's failure is not recorded, because the client then tries another coordinator.
    const recordsFailure = node === address
    let response: MessageShape<Method['output']>
    try {
      response = await call
    } catch (thrown) {
      const { code, message } = SandboxError.from(thrown)
      const errorMessage = this.#anonymizer === undefined ? message : HIDDEN_REASON
      if (recordsFailure)
        this.#storeResponse(create(SavedAnswerSchema, { ...requestFields, errorCode: code, errorMessage }))
      throw thrown
    }
    if (recordsFailure || errorIn(response) === undefined) {
      await redactMessage(output, response, this.#anonymizer, this.#clock)
      this.#storeResponse(
        create(SavedAnswerSchema, { ...requestFields, response: await compressMessage(output, response, this.#clock) }),
      )
    }
    return response
  }

  #storeResponse(answer: SavedAnswer): void {
    const key = savedRequestKey(answer)
    const replaced = this.#responses.get(key)
    this.#budget.take(Math.max(0, sizeOf(answer) - (replaced ? sizeOf(replaced) : 0)), replaced ? 0 : 1)
    this.#responses.set(key, answer)
  }
}

const sizeOf = ({ response, errorMessage }: SavedAnswer): number => response.length + errorMessage.length
