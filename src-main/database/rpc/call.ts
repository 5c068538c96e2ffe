import type { DescMethodUnary, DescService, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import type { SandboxError } from '#base/errors/sandbox-error'

/** The metadata of an incoming RPC, which its handler gets with the request. */
export interface CallContext {
  /** Whether the call was cancelled or its deadline passed. Cheaper than {@link signal}, which is created on demand. */
  readonly aborted: boolean
  /** A signal that aborts when the call is cancelled or its deadline passes. */
  readonly signal: AbortSignal
  /** The time until the deadline when the call arrived, or undefined without a deadline. */
  readonly remainingMs: number | undefined
  /** The id of the call's trace, or undefined if it is not traced. */
  readonly traceId: string | undefined
  /** The cluster that the caller means, if it has named one; see cluster-identity.ts. */
  readonly clusterTag?: string | undefined
  /** The node's cluster, to send with the answer. It is set only if the request had a tag. */
  responseClusterTag?: string | undefined
  /** The events that happened before the request, if the caller has sent them; see causes.ts. */
  readonly causes?: readonly number[] | undefined
  /** The causes to send with the response. They are set only if the request had some. */
  responseCauses?: readonly number[] | undefined
  /** The wall time at which the written values expire, if the caller has sent it; see expiry.ts. */
  readonly expiresAtMs?: number | undefined
  /** The time for which the caller has tried to reach the leader, if it has sent it; see leader-wait.ts. */
  readonly leaderWaitMs?: number | undefined
  /** The caller's `host:port`, or its name for a call within the process. */
  readonly peer?: string | undefined
  /** The caller's own description of its library, such as `grpc-java-netty/1.54.0`. */
  readonly userAgent?: string | undefined
  /** Whether the caller may be DingoDB's C++ SDK, or its Python SDK, which wraps it. Some valid responses crash them. */
  readonly isCppSdk?: boolean
  /** Called when the handler fails, before its error becomes a response. */
  failed?(error: SandboxError): void
}

/** Answers one request. For DingoDB's services, exceptions become the response's `error` field. */
export type UnaryHandler<Method extends DescMethodUnary> = (
  request: MessageShape<Method['input']>,
  call: CallContext,
) => Promise<MessageInitShape<Method['output']>> | MessageInitShape<Method['output']>

/** The handlers of a service, by method name. A method without one returns ENOT_SUPPORT. */
export type ServiceHandlers<Service extends DescService> = {
  readonly [Name in keyof Service['method']]?: Service['method'][Name] extends DescMethodUnary
    ? UnaryHandler<Service['method'][Name]>
    : never
}
