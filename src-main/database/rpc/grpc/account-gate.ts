/* eslint-disable no-restricted-imports -- simulated nodes have no gRPC server */
import { createServer } from 'node:http2'
import type { Socket } from 'node:net'
import { findStranger } from '#base/env/real/client-account'
import { isLoopback } from '#base/strings/host-port'
import { english, text } from '#locales/database/text'
import { callRefused, grpcStatusCodes } from '../errors/grpc-status'
import type { RpcServeOptions } from '../rpc-transport'

/** Keeps the other accounts of this machine away from a port on loopback. */
export class AccountGate {
  readonly #options: RpcServeOptions
  readonly #reportedAccounts = new Set<number>()

  constructor(options: RpcServeOptions) {
    this.#options = options
  }

  /**
   * Returns whether a new connection may be served, and warns once of each account that it refuses.
   * @throws the errors of findStranger
   */
  async admits(socket: Socket): Promise<boolean> {
    const { allowOtherAccounts = false, onWarning } = this.#options
    // A connection that was reset has no address, but may still have a request in its buffer.
    if (allowOtherAccounts || !isLoopback(socket.localAddress ?? 'localhost')) return true
    const stranger = await findStranger(socket)
    if (stranger?.account !== undefined && !this.#reportedAccounts.has(stranger.account)) {
      this.#reportedAccounts.add(stranger.account)
      const refusal = text('nodeErrors.refusedAccount', { account: String(stranger.account) })
      onWarning?.(callRefused('PERMISSION_DENIED', [refusal, text('nodeErrors.allowOtherAccounts')]))
    }
    return stranger === undefined
  }
}

/** Answers every gRPC call on a connection with PERMISSION_DENIED. The server that does so has no services. */
export function refuseGrpcCalls(socket: Socket): void {
  const message = `${english(text('nodeErrors.onlyOwnAccount'))} ${english(text('nodeErrors.allowOtherAccounts'))}`
  const status = { 'grpc-status': grpcStatusCodes.PERMISSION_DENIED, 'grpc-message': encodeURI(message) }
  const server = createServer().on('stream', (stream) => {
    stream.on('error', () => undefined)
    if (!stream.closed) stream.respond({ 'content-type': 'application/grpc', ...status }, { endStream: true })
  })
  server.emit('connection', socket)
}
