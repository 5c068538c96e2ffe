import type { DescMethodBiDiStreaming, DescMethodUnary, DescService } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { StreamHandler } from './byte-stream'
import type { ServiceHandlers, UnaryHandler } from './call'
import type { ClusterIdentity } from './cluster-identity'
import type { CauseCarrier } from './rpc-channel'
import { UnaryMethod } from './unary-method'

/** A method with streams in both directions. Its handler gets the messages as bytes. */
export interface StreamMethod {
  readonly method: DescMethodBiDiStreaming
  /** The gRPC path of the method: `/package.Service/Method`. */
  readonly path: string
  readonly handler: StreamHandler
}

/** The services of one port, for a gRPC server or in-process channels. */
export class ServiceRegistry {
  readonly #services = new Map<string, DescService>()
  readonly #unaryMethods = new Map<string, UnaryMethod>()
  readonly #streamMethods = new Map<string, StreamMethod>()
  readonly #events: CauseCarrier | undefined
  readonly #cluster: ClusterIdentity | undefined

  /** Creates an empty registry. With the node's `events`, its calls pass on their causes. With its `cluster`, it refuses other clusters. */
  constructor(events?: CauseCarrier, cluster?: ClusterIdentity) {
    this.#cluster = cluster
    this.#events = events
  }

  /**
   * Registers the unary methods of a service. Methods without a handler return ENOT_SUPPORT.
   * @throws SandboxError INVALID_ARGUMENT if the service was already added
   */
  add<Service extends DescService>(service: Service, handlers: ServiceHandlers<Service>): this {
    const handlersByName = handlers as Readonly<Record<string, UnaryHandler<DescMethodUnary> | undefined>>
    const methods = service.methods.filter((method): method is DescMethodUnary => method.methodKind === 'unary')
    for (const method of methods) {
      const unaryMethod = new UnaryMethod(method, handlersByName[method.localName], this.#events, this.#cluster)
      if (this.#unaryMethods.has(unaryMethod.path)) throw duplicateHandlerError(unaryMethod.path)
      this.#unaryMethods.set(unaryMethod.path, unaryMethod)
    }
    this.#services.set(service.typeName, service)
    return this
  }

  /**
   * Registers a bidirectional streaming method.
   * @throws SandboxError INVALID_ARGUMENT if it was already added
   */
  addStream(method: DescMethodBiDiStreaming, handler: StreamHandler): this {
    const path = `/${method.parent.typeName}/${method.name}`
    if (this.#streamMethods.has(path)) throw duplicateHandlerError(path)
    this.#streamMethods.set(path, { method, path, handler })
    this.#services.set(method.parent.typeName, method.parent)
    return this
  }

  /** Returns the unary method at a path such as `/dingodb.pb.store.StoreService/KvGet`, if there is one. */
  findUnary(path: string): UnaryMethod | undefined {
    return this.#unaryMethods.get(path)
  }

  /** Returns the streaming method at a path of the form `/package.Service/Method`, if there is one. */
  findStream(path: string): StreamMethod | undefined {
    return this.#streamMethods.get(path)
  }

  get services(): readonly DescService[] {
    return [...this.#services.values()]
  }

  /** All unary methods of the services, including those without a handler. */
  get unaryMethods(): Iterable<UnaryMethod> {
    return this.#unaryMethods.values()
  }

  get streamMethods(): Iterable<StreamMethod> {
    return this.#streamMethods.values()
  }
}

function duplicateHandlerError(path: string): SandboxError {
  return new SandboxError('INVALID_ARGUMENT', text('nodeErrors.handlerExists', { path }), {
    details: { path },
  })
}
