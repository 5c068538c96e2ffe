import type { DescMessage, DescMethodUnary, Message, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import type { DecodeLimits } from './messages/decode-message'

/** The vector clock of a caller or a node; see docs/contributing/event-log.md. */
export interface CauseCarrier {
  /** Returns the causes of an outgoing message. */
  causes(): readonly number[]
  /** Takes the causes of an incoming message. Returns false if they belong to another log. */
  observe(causes: readonly number[]): boolean
}

/** The clusters that a call and its answer name; see cluster-identity.ts. */
export interface ClusterTags {
  readonly sent: string
  /** The tag of the node. The channel sets it before the call ends, if the node has answered. */
  answered?: string | undefined
}

/** The options of a single call. The decoding limits apply to its response. */
export interface CallOptions extends DecodeLimits {
  /** The timeout of the call. Default: the channel's timeout. */
  readonly timeoutMs?: number | undefined
  /** Whether the call has no deadline, because the user may pause it. The caller then ends it by its own clock. */
  readonly untimed?: boolean | undefined
  /** The id of the trace that the call belongs to; see trace-id.ts. */
  readonly traceId?: string | undefined
  /** The caller's cluster. Without it, the call reaches any cluster. */
  readonly cluster?: ClusterTags | undefined
  /** The caller's events. With them, the request and its response carry their causes. */
  readonly events?: CauseCarrier | undefined
  /** The wall time at which the values that the call writes expire; see expiry.ts. */
  readonly expiresAtMs?: number | undefined
  /** The time for which the caller has tried to reach the leader before this call; see leader-wait.ts. */
  readonly leaderWaitMs?: number | undefined
  /** A signal that fails the call with CANCELLED. */
  readonly signal?: AbortSignal | undefined
  /** Whether the user asked for this call. Read-only clients make expensive calls only then. */
  readonly isRequested?: boolean | undefined
  /** Whether the node is known to be running again, so that the channel reconnects without its back-off. */
  readonly isNodeBack?: boolean | undefined
  /** The `host:port` that the node announces, if the channel reaches it at another address. */
  readonly announcedAddress?: string | undefined
  /**
   * Called while a large response is decoded, with each message that has gained elements. The callback may replace
   * those elements with smaller ones.
   */
  readonly onSlice?: ((message: Message) => void) | undefined
}

/** A channel for calls to one node, over gRPC or within the process. */
export interface RpcChannel {
  /** The node's address, as `host:port`. */
  readonly address: string
  /**
   * Calls a method once. Errors of DingoDB's protocol are in the response; see dingo-error.ts.
   *
   * @throws SandboxError RPC_UNAVAILABLE (`details.sent` says whether the call may have reached the node),
   * RPC_DEADLINE_EXCEEDED, CANCELLED, RPC_FAILED, CLIENT_TOO_LARGE
   */
  unary<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options?: CallOptions,
  ): Promise<MessageShape<Output>>
}

/** A caller's pool of channels, one for each node. */
export interface RpcChannels {
  /** Returns the channel to the node at `host:port`. */
  to(address: string): RpcChannel
  /** Closes all channels, and fails their calls with RPC_UNAVAILABLE. */
  close(): Promise<void>
}

/** Adds an interceptor to channels: `wrap` receives each channel, and returns the function that makes its calls. */
export function wrapChannels(channels: RpcChannels, wrap: (channel: RpcChannel) => RpcChannel['unary']): RpcChannels {
  return {
    to: (address) => {
      const channel = channels.to(address)
      return { address: channel.address, unary: wrap(channel) }
    },
    close: () => channels.close(),
  }
}
