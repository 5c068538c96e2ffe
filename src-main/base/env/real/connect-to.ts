import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { connect, type Socket } from 'node:net'
import { parseHostPort, parseVia, type NodeLocation } from '#base/strings/host-port'

/** Converts `host:port`, or `unix:PATH` as gRPC writes a Unix socket, to the options of `connect` and `listen`. */
export const endpointOf = (address: string): NodeLocation | { readonly path: string } =>
  address.startsWith('unix:/') ? { path: address.slice('unix:'.length) } : parseHostPort(address)

/**
 * Opens a TCP connection to `host:port` or to a tunnel's entrance. `signal` also closes the connection later.
 * @throws the system's error
 */
export async function connectTo(address: string, signal: AbortSignal): Promise<Socket> {
  const { target, proxy } = parseVia(address)
  const socket = connect({ ...endpointOf(proxy ?? target), signal })
  // Errors need no handler of their own, because a 'close' event follows.
  socket.on('error', () => undefined)
  await once(socket, 'connect')
  if (proxy === undefined) return socket
  const connectRequest = request({ method: 'CONNECT', path: target, createConnection: () => socket }).end()
  const [, , head] = (await once(connectRequest, 'connect')) as [IncomingMessage, Socket, Buffer]
  socket.unshift(head)
  return socket
}
