import type { DescMessage, DescMethodUnary, Message, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import type { DecodeLimits } from './messages/decode-message'

/** The limits apply to the answer. */
export interface CallOptions extends DecodeLimits {
  /** Default: that of the channel. */
  readonly timeoutMs?: number | undefined
  /** No deadline: the user may pause the call, and the caller ends it by its own clock. */
  readonly untimed?: boolean | undefined
  /** See trace-id.ts. */
  readonly traceId?: string | undefined
  /** See expiry.ts. */
  readonly expiresAtMs?: number | undefined
  /** Cancels the call: CANCELLED. */
  readonly signal?: AbortSignal | undefined
  /** Whether the user asked for this call. Read-only clients make expensive ones only then. */
  readonly isRequested?: boolean | undefined
  /** The node is known to run again: a channel that pauses between attempts to connect tries at once. */
  readonly isNodeBack?: boolean | undefined
  /** `host:port` of the node, if the channel reaches it at another address. */
  readonly announcedAddress?: string | undefined
  /**
   * Called while a large answer is decoded, each time a message of it has got more elements, which may be replaced by
   * smaller ones.
   */
  readonly onSlice?: ((message: Message) => void) | undefined
}

export interface RpcChannel {
  /** `host:port`. */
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

export interface RpcChannels {
  /** @param address `host:port` */
  to(address: string): RpcChannel
  /** Fails all calls with RPC_UNAVAILABLE. */
  close(): Promise<void>
}

/** @param wrap returns what each call does instead */
export function wrapChannels(channels: RpcChannels, wrap: (channel: RpcChannel) => RpcChannel['unary']): RpcChannels {
  return {
    to: (address) => {
      const channel = channels.to(address)
      return { address: channel.address, unary: wrap(channel) }
    },
    close: () => channels.close(),
  }
}
