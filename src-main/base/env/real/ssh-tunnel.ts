import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo, Server, Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatVia, isHostPort, parseHostPort } from '#base/strings/host-port'
import { english, text } from '#locales/base/text'
import type { Text } from '#locales/text'
import { listenError } from '../listen-error'
import { isSshHost, type Tunnel } from '../remote-access'
import { endpointOf } from './connect-to'
import { diskIoError, systemErrorName } from './disk-io-error'
import { connectThroughProxy, connectToProxy } from './socks-client'

/** The time limit for the SSH login, which may pass through jump hosts. */
const LOGIN_TIMEOUT_MS = 20_000
const LOGIN_POLL_INTERVAL_MS = 50
const MAX_OUTPUT_LENGTH = 1_000
const ANY_PORT = '127.0.0.1:0'

/**
 * A tunnel that runs `ssh -D`, a SOCKS5 proxy that resolves names on the remote side. gRPC does not speak SOCKS, so one
 * HTTP CONNECT proxy for all addresses runs in front of it. Both listen in a private folder, where other accounts cannot
 * reach them. Windows has no such sockets, and uses ports. A failed tunnel does not restart: open another one.
 */
export class SshTunnel implements Tunnel {
  readonly #sshHost: string
  readonly #sockets = new Set<Socket>()
  /** The folder of the sockets, or undefined on Windows. */
  readonly #folder: string | undefined
  /** Resolves with the address of the SOCKS proxy after the SSH login. */
  readonly #socksAddress: Promise<string>
  #httpProxy: Promise<Server> | undefined
  #process: ChildProcess | undefined
  #stderrTail = ''
  #failure: SandboxError | undefined
  #isClosed = false

  /**
   * Starts `ssh`.
   * @throws SandboxError INVALID_ARGUMENT if `sshHost` is not a valid host, DISK_* if the folder cannot be created.
   */
  constructor(sshHost: string) {
    if (!isSshHost(sshHost)) {
      throw new SandboxError('INVALID_ARGUMENT', text('addressErrors.notAnSshHost', { host: sshHost }), {
        details: { sshHost },
      })
    }
    this.#sshHost = sshHost
    this.#folder = process.platform === 'win32' ? undefined : createSocketFolder()
    process.once('exit', this.#cleanUp)
    this.#socksAddress = this.#startSsh()
    // `ready` reports the failure.
    this.#socksAddress.catch(() => undefined)
  }

  get output(): readonly string[] {
    return this.#stderrTail.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  }

  async ready(): Promise<void> {
    await this.#socksAddress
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
    return formatVia(address, addressOf(server))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#process?.kill()
    for (const socket of this.#sockets) socket.destroy()
    // If the HTTP proxy failed to start, `proxiedAddress` has already reported that.
    const server = await this.#httpProxy?.catch(() => undefined)
    server?.close()
    await this.#socksAddress.catch(() => undefined)
    this.#cleanUp()
  }

  /** Starts `ssh`, and resolves with the address of its SOCKS proxy once that accepts connections. */
  async #startSsh(): Promise<string> {
    const folder = this.#folder
    const socksAddress = folder === undefined ? await findFreePort() : `unix:${folder}/socks`
    if (this.#isClosed) throw this.#sshError(text('addressErrors.ssh.tunnelClosed'))
    const child = spawn('ssh', sshArguments(this.#sshHost, folder, socksAddress), {
      stdio: ['ignore', 'ignore', 'pipe'],
      windowsHide: true,
    })
    this.#process = child
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#stderrTail = (this.#stderrTail + text).slice(-MAX_OUTPUT_LENGTH)
    })
    child.once('error', (error) => {
      const isMissing = systemErrorName(error) === 'ENOENT'
      this.#failure = this.#sshError(isMissing ? text('addressErrors.ssh.notInstalled') : error.message)
    })
    // Unlike 'exit', 'close' fires after the last output.
    child.once('close', () => {
      this.#failure ??= this.#sshError(this.output.join('; ') || text('addressErrors.ssh.ended'))
    })
    const deadlineMs = performance.now() + LOGIN_TIMEOUT_MS
    for (;;) {
      await sleep(LOGIN_POLL_INTERVAL_MS)
      if (this.#failure !== undefined) throw this.#failure
      const probeSocket = await connectToProxy(endpointOf(socksAddress)).then(
        (socket) => socket.destroy(),
        () => undefined,
      )
      if (probeSocket !== undefined && (folder === undefined || existsSync(`${folder}/control`))) {
        if (folder !== undefined) await cancelUserForwardings(this.#sshHost, folder)
        return socksAddress
      }
      if (performance.now() > deadlineMs) {
        this.#failure = this.#sshError(this.#loginTimeoutReason())
        child.kill()
      }
    }
  }

  readonly #cleanUp = (): void => {
    process.off('exit', this.#cleanUp)
    this.#process?.kill()
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true })
  }

  async #startHttpProxy(): Promise<Server> {
    const server = createServer((_request, response) => response.destroy())
    server.on('connection', (socket) => this.#trackSocket(socket))
    server.on('connect', ({ url = '' }: IncomingMessage, socket: Socket, head: Buffer) => {
      // The caller sees a closed connection, and `output` has the reason.
      this.#forward(socket, url, head).catch(() => socket.destroy())
    })
    await listen(server, this.#folder === undefined ? ANY_PORT : `unix:${this.#folder}/http`)
    return server
  }

  async #forward(socket: Socket, address: string, head: Buffer): Promise<void> {
    if (!isHostPort(address)) throw new Error('The target is not an address.')
    // Like `ssh` itself, report success before the target is reached.
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    socket.unshift(head)
    const { host, port } = parseHostPort(address)
    const target = await connectThroughProxy(endpointOf(await this.#socksAddress), host, port)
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
  // Ends a dead connection after 30 s.
  'ServerAliveInterval=15',
  'ServerAliveCountMax=2',
  // A prompt would never be answered.
  'BatchMode=yes',
  'ConnectTimeout=10',
  // A master connection that persists would keep the proxy open after this program exits.
  'ControlPersist=no',
  // A port of the user's own forwardings may be busy.
  'ExitOnForwardFailure=no',
]

/** Returns the arguments that make `ssh` open the proxy, without a command or a terminal, and share no other connection. */
function sshArguments(sshHost: string, folder: string | undefined, socksAddress: string): readonly string[] {
  const control =
    folder === undefined
      ? ['ControlMaster=no', 'ControlPath=none']
      : ['ControlMaster=yes', `ControlPath=${folder}/control`]
  const options = [...SSH_OPTIONS, ...control].flatMap((option) => ['-o', option])
  return ['-N', '-T', '-D', socksAddress.replace(/^unix:/, ''), ...options, '--', sshHost]
}

/**
 * Closes the forwardings that the user's configuration has added to our `ssh`: every account could use their ports, and the
 * user's own `ssh` would find them busy. `ClearAllForwardings` would clear the proxy, too.
 */
async function cancelUserForwardings(sshHost: string, folder: string): Promise<void> {
  const args = ['-S', `${folder}/control`, '-O', 'cancel', '--', sshHost]
  // It reports a failure for each port that was busy, and continues with the others.
  await promisify(execFile)('ssh', args, { timeout: LOGIN_TIMEOUT_MS }).catch(() => undefined)
}

/** Creates a folder with mode 0700. The path of a socket has at most 103 bytes, and `ssh` interprets `%` and `:` in it. */
function createSocketFolder(): string {
  const parent = /^\/[\w/.-]{0,55}$/.test(tmpdir()) ? tmpdir() : '/tmp'
  try {
    return mkdtempSync(`${parent}/dingo-ssh-`)
  } catch (error) {
    throw diskIoError('create', parent, error)
  }
}

/** Returns the address of a free port, because `ssh` cannot choose one itself. */
async function findFreePort(): Promise<string> {
  const server = createServer()
  await listen(server, ANY_PORT)
  const address = addressOf(server)
  server.close()
  await once(server, 'close')
  return address
}

function addressOf(server: Server): string {
  const address = server.address() as AddressInfo | string
  return typeof address === 'string' ? `unix:${address}` : `127.0.0.1:${address.port}`
}

/**
 * Listens on `host:port` or `unix:PATH`.
 * @throws the errors of listenError or diskIoError
 */
async function listen(server: Server, address: string): Promise<void> {
  const endpoint = endpointOf(address)
  server.listen(endpoint)
  await once(server, 'listening').catch((thrown: unknown) => {
    throw 'path' in endpoint ? diskIoError('create', endpoint.path, thrown) : listenError(endpoint, thrown as Error)
  })
}
