import { create, fromBinary, toBinary, type DescMethodUnary } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { Errno, ErrorSchema } from '#proto/dingodb/error_pb'
import type { CallContext, UnaryHandler } from './call'
import type { ClusterIdentity } from './cluster-identity'
import { dingoError, dingoErrorHints, toErrorMessage } from './errors/dingo-error'
import { callRefused, grpcStatusOf } from './errors/grpc-status'
import { ElementCounter, MAX_OBJECTS } from './messages/decode-message'
import { encodeInSlices } from './messages/encode-in-slices'
import { MAX_UNCHECKED_BYTES } from './messages/list-limits'
import type { CauseCarrier } from './rpc-channel'

/**
 * How deeply a request may nest messages and unknown groups. Log entries and responses wrap parts of requests in further
 * messages, and must stay within the depth of 100 that decoders accept.
 */
export const MAX_REQUEST_DEPTH = 50
const DECODE_OPTIONS = { recursionLimit: MAX_REQUEST_DEPTH }

/**
 * Decodes a request, calls its handler and encodes the response. Only this class turns exceptions of handlers into the
 * response's `error` field.
 */
export class UnaryMethod {
  readonly method: DescMethodUnary
  /** The gRPC path of the method, such as `/dingodb.pb.store.StoreService/KvGet`. */
  readonly path: string
  /** The full name of the method, as in `CallContext`: the path without its leading slash. */
  readonly name: string
  readonly #handler: UnaryHandler<DescMethodUnary> | undefined
  readonly #events: CauseCarrier | undefined
  readonly #cluster: ClusterIdentity | undefined
  #objectsInFlight = 0

  constructor(
    method: DescMethodUnary,
    handler: UnaryHandler<DescMethodUnary> | undefined,
    events?: CauseCarrier,
    cluster?: ClusterIdentity,
  ) {
    this.#cluster = cluster
    this.method = method
    this.#events = events
    this.name = `${method.parent.typeName}/${method.name}`
    this.path = `/${this.name}`
    this.#handler = handler
  }

  /** Whether the response can carry an error. The constructor does not ask, because that builds the response's descriptor. */
  get #hasErrorField(): boolean {
    const errorField = this.method.output.field['error']
    return errorField?.fieldKind === 'message' && errorField.message.typeName === ErrorSchema.typeName
  }

  /**
   * Handles an encoded request, and returns the encoded response with any error in its `error` field.
   * @param request must not change, because decoded `bytes` fields are views of it
   * @param clock yields while a long response is encoded
   * @throws SandboxError RPC_FAILED for an invalid request, for a call of another cluster, and for every error if the response has no `error` field
   */
  async handle(request: Uint8Array, call: CallContext, clock: Pick<Clock, 'atEndOfTurn'>): Promise<Uint8Array> {
    const { clusterTag } = call
    if (clusterTag !== undefined) call.responseClusterTag = this.#cluster?.tag
    this.#cluster?.checkCaller(this.method, clusterTag)
    const objectCount = this.#countObjects(request)
    const requestMessage = this.#decodeOrRefuse(request, () => fromBinary(this.method.input, request, DECODE_OPTIONS))
    this.#objectsInFlight += objectCount
    const { causes } = call
    const hasCauses = causes !== undefined && this.#events?.observe(causes) === true
    try {
      if (this.#handler === undefined) throw this.#unimplementedError()
      const response = create(this.method.output, await this.#handler(requestMessage, call))
      return await encodeInSlices(this.method.output, response, clock)
    } catch (thrown) {
      const error = asSandboxError(thrown, this.name)
      call.failed?.(error)
      return this.#encodeError(error)
    } finally {
      this.#objectsInFlight -= objectCount
      if (hasCauses) call.responseCauses = this.#events?.causes()
    }
  }

  /** Counts the objects that decoding would create, and refuses too many: 2 bytes on the wire can take 150 in memory. */
  #countObjects(request: Uint8Array): number {
    if (request.length <= MAX_UNCHECKED_BYTES) return 0
    const counter = new ElementCounter(this.method.input, request)
    this.#decodeOrRefuse(request, () => {
      while (!counter.countSlice());
      counter.accept()
    })
    const { objects } = counter
    if (objects > MAX_OBJECTS) {
      throw callRefused(
        'INVALID_ARGUMENT',
        text('nodeErrors.tooManyElements', { method: this.name, max: MAX_OBJECTS }),
        { method: this.name },
      )
    }
    if (this.#objectsInFlight + objects > MAX_OBJECTS) {
      throw callRefused(
        'RESOURCE_EXHAUSTED',
        text('nodeErrors.tooManyInFlight', { method: this.name, max: MAX_OBJECTS }),
        { method: this.name },
      )
    }
    return objects
  }

  #decodeOrRefuse<Result>(request: Uint8Array, decode: () => Result): Result {
    try {
      return decode()
    } catch (thrown) {
      const reason = thrown instanceof Error ? thrown.message : text('nodeErrors.unknownReason')
      throw callRefused(
        'INVALID_ARGUMENT',
        text('nodeErrors.invalidRequest', {
          name: this.name,
          bytes: request.length,
          typeName: this.method.input.typeName,
          reason,
        }),
        { method: this.name },
      )
    }
  }

  #encodeError(error: SandboxError): Uint8Array {
    if (this.#hasErrorField) {
      const response = { error: toErrorMessage(error), txnResult: dingoErrorHints(error).txnResult }
      return toBinary(this.method.output, create(this.method.output, response))
    }
    if (error.code === 'RPC_FAILED') throw error
    throw callRefused(grpcStatusOf(error), error.message, { method: this.name, code: error.code })
  }

  #unimplementedError(): SandboxError {
    const message = text('nodeErrors.notServed', { name: this.name })
    return this.#hasErrorField
      ? dingoError(Errno.ENOT_SUPPORT, message, { details: { method: this.name } })
      : callRefused('UNIMPLEMENTED', message, { method: this.name })
  }
}

/** Converts any thrown value to a SandboxError, even one whose conversion to a string throws. */
function asSandboxError(thrown: unknown, method: string): SandboxError {
  try {
    return SandboxError.from(thrown)
  } catch (conversionError) {
    return new SandboxError('INTERNAL', text('nodeErrors.unprintableError', { method }), {
      cause: conversionError,
    })
  }
}
