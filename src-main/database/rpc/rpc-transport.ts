import type { DescMethodBiDiStreaming } from '@bufbuild/protobuf'
import type { Clock, Env, NodeSecrets } from '#base/env'
import type { PauseGate } from '#base/env/time/pause-gate'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { ByteStream } from './byte-stream'
import type { NodeAccess } from './node-access'
import type { RpcChannels } from './rpc-channel'
import type { ServiceRegistry } from './service-registry'

export interface RpcServeOptions extends NodeAccess {
  readonly registry: ServiceRegistry
  /** The host to listen on. Default 127.0.0.1. */
  readonly host?: string
  /** The port to listen on. 0 selects a free port. */
  readonly port: number
  /** Whether a port on loopback also serves other accounts than this one and root. Default false. */
  readonly allowOtherAccounts?: boolean | undefined
  /** The size limit for requests and responses. Default 64 MiB. */
  readonly maxMessageBytes?: number
  readonly env: Pick<Env, 'clock' | 'openFiles'>
  /** Called when the server runs short of resources, such as file descriptors, or refuses an account. */
  readonly onWarning?: (error: SandboxError) => void
  /** The gate that queues requests and responses while the node is paused. */
  readonly gate?: PauseGate
}

/** A server that listens on one port of a node. */
export interface RpcServer {
  /** Refuses new calls, and cancels those that are still in flight after `graceMs` (default 500). */
  close(options?: { readonly graceMs?: number }): Promise<void>
  /** Breaks all connections synchronously, like a killed node. Resolves when the port is free. */
  closeNow(): Promise<void>
}

/** The keepalive and reconnect timing of a client's connections. */
export interface ConnectionTuning {
  /**
   * The keepalive interval. A silent connection with calls in flight is closed after twice this time; TCP alone would
   * notice a lost machine only after 15 minutes. Default 10 s.
   */
  readonly keepAliveMs?: number
  /** The maximum back-off between connection attempts, which continue even without calls. Default 1 s. */
  readonly reconnectPauseMs?: number
}

/**
 * The tuning for remote clusters, which can be far away. DingoDB's servers may close connections that ping more often,
 * and firewalls may mistake frequent attempts for an attack.
 */
export const remoteClusterTuning: ConnectionTuning = {
  keepAliveMs: 30_000,
  reconnectPauseMs: 15_000,
}

export interface ChannelOptions extends ConnectionTuning {
  /** The clock, and the secrets for services that need one, found by the address at which the node is called. */
  readonly env: { readonly clock: Clock; readonly secrets?: Pick<NodeSecrets, 'find'> | undefined }
  /** The timeout of calls that set none. Default 30 s. */
  readonly timeoutMs?: number
  /** The size limit of a message in both directions. Default 64 MiB. */
  readonly maxMessageBytes?: number
  /**
   * Whether a channel reconnects. Default true. If false, it refuses all calls after its first connection has ended,
   * because the next one might reach another node.
   */
  readonly reconnects?: boolean | undefined
}

/** Carries the calls and streams of a node: over gRPC, or within a simulation. */
export interface RpcTransport {
  /**
   * Starts a server on a port.
   * @throws SandboxError NETWORK_ADDRESS_IN_USE
   */
  serve(options: RpcServeOptions): Promise<RpcServer>
  createChannels(options: ChannelOptions): RpcChannels
  /**
   * Opens a bidirectional stream and returns at once. If the node cannot be reached, the stream ends with
   * RPC_UNAVAILABLE.
   * @param secret the node's secret, for services that need it
   * @throws SandboxError INVALID_ARGUMENT if the address is not `host:port`
   */
  openStream(address: string, method: DescMethodBiDiStreaming, maxMessageBytes: number, secret?: string): ByteStream
}
