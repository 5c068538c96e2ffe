import { once } from 'node:events'
import { connect, type NetConnectOpts, type Socket } from 'node:net'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'

/** The SOCKS greeting (RFC 1928): version 5, one method, no authentication. */
const GREETING = Buffer.from([5, 1, 0])
const VERSION_AND_METHOD_BYTES = 2
/** The length of a reply with an IPv4 address, which is what `ssh` sends. */
const REPLY_BYTES = 10
const MAX_NAME_BYTES = 255

/**
 * Connects to a SOCKS5 proxy on this machine and exchanges the greeting.
 * @throws SandboxError SSH_FAILED if the server is not a SOCKS5 proxy without authentication.
 */
export async function connectToProxy(proxy: NetConnectOpts): Promise<Socket> {
  const socket = connect(proxy)
  // `readBytes` reports socket errors.
  socket.on('error', () => undefined)
  socket.write(GREETING)
  const reply = await readBytes(socket, VERSION_AND_METHOD_BYTES)
  if (reply[0] === 5 && reply[1] === 0) return socket
  socket.destroy()
  throw new SandboxError('SSH_FAILED', text('addressErrors.proxy.otherProtocol'))
}

/**
 * Connects to `host:targetPort` through a SOCKS5 proxy on this machine. The proxy resolves the name.
 * @throws SandboxError SSH_FAILED if the proxy refuses the connection.
 */
export async function connectThroughProxy(proxy: NetConnectOpts, host: string, targetPort: number): Promise<Socket> {
  const name = Buffer.from(host)
  // The proxy would take the rest of a longer name for data, and send it on.
  assert(name.length <= MAX_NAME_BYTES, 'the length fits into one byte')
  const socket = await connectToProxy(proxy)
  // Address type 3 is a domain name. `ssh` also accepts IP addresses in this form.
  const target = [Buffer.from([5, 1, 0, 3, name.length]), name, Buffer.from([targetPort >> 8, targetPort & 0xff])]
  socket.write(Buffer.concat(target))
  const reply = await readBytes(socket, REPLY_BYTES)
  if (reply[1] === 0) return socket
  socket.destroy()
  throw new SandboxError('SSH_FAILED', text('addressErrors.proxy.refused', { code: String(reply[1]) }))
}

async function readBytes(socket: Socket, count: number): Promise<Buffer> {
  for (;;) {
    const bytes = socket.read(count) as Buffer | null
    if (bytes?.length === count) return bytes
    const isOpen = await Promise.race([
      once(socket, 'readable').then(() => true),
      once(socket, 'close').then(() => false),
    ])
    if (!isOpen) throw new SandboxError('SSH_FAILED', text('addressErrors.proxy.closed'))
  }
}
