import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo, Server, Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatVia, isHostPort, parseHostPort } from '#base/strings/host-port'
import { english, text } from '#locales/base/text'
import type { Text } from '#locales/text'
import { listenError } from '../listen-error'
import { isSshHost, type Tunnel } from '../remote-access'
import { systemErrorName } from './disk-io-error'
import { connectThroughProxy, connectToProxy } from './socks-client'

/** The time limit for the SSH login, which may pass through jump hosts. */
const LOGIN_TIMEOUT_MS = 20_000
const LOGIN_POLL_INTERVAL_MS = 50
const MAX_OUTPUT_LENGTH = 1_000

/**
 * A tunnel that runs `ssh -D`, a SOCKS5 proxy that resolves names on the remote side. gRPC does not speak SOCKS, so one
 * HTTP CONNECT proxy for all addresses runs in front of it. A failed tunnel does not restart: open another one.
 */
export class SshTunnel implements Tunnel {
  readonly #sshHost: string
  readonly #sockets = new Set<Socket>()
  /** Resolves after the SSH login. */
  readonly #socksPort: Promise<number>
  #httpProxy: Promise<Server> | undefined
  #process: ChildProcess | undefined
  #stderrTail = ''
  #failure: SandboxError | undefined
  #isClosed = false

  /**
   * Starts `ssh`.
   * @throws SandboxError INVALID_ARGUMENT if `sshHost` is not a valid host.
   */
  constructor(sshHost: string) {
    if (!isSshHost(sshHost)) {
      throw new SandboxError('INVALID_ARGUMENT', text('addressErrors.notAnSshHost', { host: sshHost }), {
        details: { sshHost },
      })
    }
    this.#sshHost = sshHost
    this.#socksPort = this.#startSsh()
    // `ready` reports the failure.
    this.#socksPort.catch(() => undefined)
  }

  get output(): readonly string[] {
    return this.#stderrTail.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  }

  async ready(): Promise<void> {
    await this.#socksPort
    if (this.#failure !== undefined) throw this.#failure
  }

  async proxiedAddress(address: string): Promise<string> {
    if (this.#isClosed) throw this.#sshError(text('addressErrors.ssh.closed'))
    if (!isHostPort(address)) {
      throw new SandboxError('INVALID_ARGUMENT', text('addressErrors.notAnAddress', { address }), {
        advice: text('advice.enterAddress'),
      })
    }
    this.#httpProxy ??= this.#startHttpProxy().catch((thrown: unknown) => {
      // The next call tries again.
      this.#httpProxy = undefined
      throw thrown
    })
    const server = await this.#httpProxy
    if (!server.listening) throw this.#sshError(text('addressErrors.ssh.closed'))
    return formatVia(address, `127.0.0.1:${(server.address() as AddressInfo).port}`)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#killSsh()
    for (const socket of this.#sockets) socket.destroy()
    // If the HTTP proxy failed to start, `proxiedAddress` has already reported that.
    const server = await this.#httpProxy?.catch(() => undefined)
    server?.close()
    await this.#socksPort.catch(() => undefined)
  }

  /** Starts `ssh`, and resolves with the port of its SOCKS proxy once that accepts connections. */
  async #startSsh(): Promise<number> {
    const port = await findFreePort()
    if (this.#isClosed) throw this.#sshError(text('addressErrors.ssh.tunnelClosed'))
    const child = spawn('ssh', sshArguments(port, this.#sshHost), {
      stdio: ['ignore', 'ignore', 'pipe'],
      windowsHide: true,
    })
    this.#process = child
    process.once('exit', this.#killSsh)
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#stderrTail = (this.#stderrTail + text).slice(-MAX_OUTPUT_LENGTH)
    })
    child.once('error', (error) => {
      const isMissing = systemErrorName(error) === 'ENOENT'
      this.#failure = this.#sshError(isMissing ? text('addressErrors.ssh.notInstalled') : error.message)
    })
    // Unlike 'exit', 'close' fires after the last output.
    child.once('close', () => {
      process.off('exit', this.#killSsh)
      this.#failure ??= this.#sshError(this.output.join('; ') || text('addressErrors.ssh.ended'))
    })
    const deadlineMs = performance.now() + LOGIN_TIMEOUT_MS
    for (;;) {
      await sleep(LOGIN_POLL_INTERVAL_MS)
      if (this.#failure !== undefined) throw this.#failure
      const probeSocket = await connectToProxy(port).then(
        (socket) => socket.destroy(),
        () => undefined,
      )
      if (probeSocket !== undefined) return port
      if (performance.now() > deadlineMs) {
        this.#failure = this.#sshError(this.#loginTimeoutReason())
        this.#killSsh()
      }
    }
  }

  readonly #killSsh = (): void => {
    this.#process?.kill()
  }

  async #startHttpProxy(): Promise<Server> {
    const server = createServer((_request, response) => response.destroy())
    server.on('connection', (socket) => this.#trackSocket(socket))
    server.on('connect', ({ url = '' }: IncomingMessage, socket: Socket, head: Buffer) => {
      // The caller sees a closed connection, and `output` has the reason.
      this.#forward(socket, url, head).catch(() => socket.destroy())
    })
    await listenOnLoopback(server)
    return server
  }

  async #forward(socket: Socket, address: string, head: Buffer): Promise<void> {
    if (!isHostPort(address)) throw new Error('The target is not an address.')
    // Like `ssh` itself, report success before the target is reached.
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    socket.unshift(head)
    const { host, port } = parseHostPort(address)
    const target = await connectThroughProxy(await this.#socksPort, host, port)
    this.#trackSocket(target)
    if (socket.destroyed) target.destroy()
    // A silent target would keep a half-closed connection open for ever.
    socket.once('end', () => socket.destroy())
    socket.once('close', () => target.destroy())
    target.once('close', () => socket.destroy())
    socket.pipe(target).pipe(socket)
  }

  #trackSocket(socket: Socket): void {
    if (this.#isClosed) socket.destroy()
    socket.setNoDelay(true)
    // A 'close' event follows each error.
    socket.on('error', () => undefined)
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
  }

  #loginTimeoutReason(): Text {
    const seconds = LOGIN_TIMEOUT_MS / 1_000
    const output = withoutFullStop(this.output.join('; '))
    return output === ''
      ? text('addressErrors.ssh.noLogin', { seconds })
      : text('addressErrors.ssh.noLoginWithOutput', { seconds, output })
  }

  /** Creates the error SSH_FAILED. A string is the message of `ssh` or of the operating system. */
  #sshError(cause: Text | string): SandboxError {
    const reason = typeof cause === 'string' ? withoutFullStop(cause) : cause
    const details = { sshHost: this.#sshHost, reason: english(reason) }
    return new SandboxError('SSH_FAILED', text('addressErrors.sshFailed', { ...details, reason }), {
      advice: text('advice.trySshInTerminal'),
      details,
    })
  }
}

const withoutFullStop = (message: string): string => message.trim().replace(/\.$/, '')

const SSH_OPTIONS = [
  'ExitOnForwardFailure=yes',
  // Ends a dead connection after 30 s.
  'ServerAliveInterval=15',
  'ServerAliveCountMax=2',
  // A prompt would never be answered.
  'BatchMode=yes',
  'ConnectTimeout=10',
  // A shared master connection would keep the proxy open after this program exits.
  'ControlMaster=no',
  'ControlPath=none',
]

/** Returns the arguments that make `ssh` open only the proxy, without a command or a terminal. */
function sshArguments(port: number, sshHost: string): readonly string[] {
  const options = SSH_OPTIONS.flatMap((option) => ['-o', option])
  return ['-N', '-T', '-D', `127.0.0.1:${port}`, ...options, '--', sshHost]
}

/** Finds a free port, because `ssh` cannot choose one itself. If another program takes it first, `ssh` ends. */
async function findFreePort(): Promise<number> {
  const server = createServer()
  await listenOnLoopback(server)
  const { port } = server.address() as AddressInfo
  server.close()
  await once(server, 'close')
  return port
}

/**
 * Listens on any free port of the loopback interface.
 * @throws the errors of listenError
 */
async function listenOnLoopback(server: Server): Promise<void> {
  const endpoint = { host: '127.0.0.1', port: 0 }
  server.listen(endpoint)
  await once(server, 'listening').catch((thrown: unknown) => {
    throw listenError(endpoint, thrown as Error)
  })
}
