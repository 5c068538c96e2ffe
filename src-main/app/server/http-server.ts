import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { isIP, type AddressInfo, type Socket } from 'node:net'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { ReadableStream as NodeReadableStream } from 'node:stream/web'
import { listenError } from '#base/env/listen-error'
import { findStranger } from '#base/env/real/client-account'
import { SandboxError } from '#base/errors/sandbox-error'
import { isLoopback } from '#base/strings/host-port'
import { text } from '#locales/app/text'
import type { Text } from '#locales/text'
import { isProcedurePath, type Api } from '../api/api'
import { unauthorizedBody } from '../api/error-shape'
import { securityHeaders } from '../api/security-headers'

/** The HTTP server that serves the page and the API to browsers. */
export interface HttpServer {
  /** The one-time URL that opens the page in a browser. It changes after each use. */
  readonly address: string
  /** The port that it listens on; never 0. */
  readonly port: number
  /** Closes the port and all connections. */
  readonly close: () => Promise<void>
}

export interface HttpOptions {
  readonly bindHost: string
  /** The port to listen on, or 0 for any free port. */
  readonly port: number
  /** Whether a port on loopback also serves other accounts than this one and root. Default false. */
  readonly allowOtherAccounts?: boolean | undefined
  /** Whether `ps` will show the first address as an argument of the browser. Other accounts can then never use it. */
  readonly isAddressExposed?: boolean
  /** Receives the next one-time address when one has been used. */
  readonly onNewAddress?: (address: string) => void
}

/**
 * Starts the HTTP server, which checks each request's access and then forwards it to the API.
 * @throws the errors of listenError
 */
export async function listenHttp(api: Pick<Api, 'handle'>, options: HttpOptions): Promise<HttpServer> {
  const { bindHost, port, allowOtherAccounts = false, onNewAddress } = options
  let { isAddressExposed = false } = options
  const server = createServer()
  const boundPort = await listen(server, bindHost, port)
  const accessControl = createAccessControl({ bindHost, port: boundPort })
  const isPrivate = !allowOtherAccounts && isLoopback((server.address() as AddressInfo).address)
  const ownSockets = new WeakSet<Socket>()
  const isOwnAccount = async (socket: Socket): Promise<boolean> => {
    if (!ownSockets.has(socket) && (await findStranger(socket)) === undefined) ownSockets.add(socket)
    return ownSockets.has(socket)
  }
  const signIn = async (incoming: IncomingMessage, outgoing: ServerResponse, useCode: () => SignInResult) => {
    const result = !isAddressExposed || (await isOwnAccount(incoming.socket)) ? useCode() : wrongAccount()
    if (result.kind === 'unauthorized') {
      sendText(outgoing, 401, unauthorizedBody(result.error))
      return
    }
    isAddressExposed = false
    sendText(outgoing, 200, result.token)
    onNewAddress?.(accessControl.address)
  }

  const answer = async (incoming: IncomingMessage, outgoing: ServerResponse) => {
    const { method = 'GET', url: target = '/', headers } = incoming
    const { host, origin, authorization } = headers
    const decision =
      isPrivate && !(await isOwnAccount(incoming.socket))
        ? refuse(text('programErrors.onlyOwnAccount'))
        : accessControl.check({ method, target, host, origin, authorization })
    switch (decision.kind) {
      case 'refused':
        sendText(outgoing, 403, `${decision.error.code}: ${decision.error.message}\n`)
        break
      case 'unauthorized':
        sendText(outgoing, 401, unauthorizedBody(decision.error))
        break
      case 'valid-code':
        await signIn(incoming, outgoing, decision.useCode)
        break
      case 'admitted':
        void forward(api, incoming, outgoing)
    }
  }
  // If the account cannot be checked now, the browser tries again.
  server.on('request', (incoming, outgoing) => void answer(incoming, outgoing).catch(() => outgoing.destroy()))

  return {
    get address(): string {
      return accessControl.address
    },
    port: boundPort,
    close: () =>
      new Promise<void>((resolve, reject) => {
        server.close((error) => (error === undefined ? resolve() : reject(error)))
        server.closeAllConnections()
      }),
  }
}

function sendText(outgoing: ServerResponse, status: number, text: string): void {
  outgoing.writeHead(status, {
    ...securityHeaders(),
    'content-type': 'text/plain; charset=utf-8',
    'cache-control': 'no-store',
  })
  outgoing.end(text)
}

function listen(server: Server, bindHost: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', (cause) => {
      reject(listenError({ host: bindHost, port }, cause))
    })
    server.listen({ host: bindHost, port }, () => resolve((server.address() as AddressInfo).port))
  })
}

/** Forwards a request to the API and streams its response back. If one side disconnects, the other is aborted. */
async function forward(api: Pick<Api, 'handle'>, incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
  const disconnectController = new AbortController()
  outgoing.once('close', () => disconnectController.abort())
  let request: Request
  try {
    request = toRequest(incoming, disconnectController.signal)
  } catch {
    // `Request` rejects some methods and headers, which pages never send.
    sendText(outgoing, 400, 'This server does not accept such requests.\n')
    return
  }
  const response = await api.handle(request)
  outgoing.writeHead(response.status, Object.fromEntries(response.headers))
  if (response.body === null || incoming.method === 'HEAD') {
    outgoing.end()
    return
  }
  try {
    await pipeline(Readable.fromWeb(response.body as NodeReadableStream<Uint8Array>), outgoing, {
      signal: disconnectController.signal,
    })
  } catch (error) {
    // An error is expected if the page has disconnected.
    if (!disconnectController.signal.aborted) outgoing.destroy(SandboxError.from(error))
  }
}

function toRequest(incoming: IncomingMessage, signal: AbortSignal): Request {
  const { method = 'GET' } = incoming
  const url = `http://${incoming.headers.host ?? 'localhost'}${incoming.url ?? '/'}`
  const headers = new Headers()
  for (const [name, value] of Object.entries(incoming.headers)) {
    if (value !== undefined) headers.set(name, Array.isArray(value) ? value.join(', ') : value)
  }
  if (method === 'GET' || method === 'HEAD') return new Request(url, { method, headers, signal })
  const body = Readable.toWeb(incoming) as ReadableStream<Uint8Array>
  return new Request(url, { method, headers, body, duplex: 'half', signal } as RequestInit)
}

/** The parts of a request before its body. The values of headers are not checked yet. */
export interface RequestHead {
  readonly method: string
  /** The path and the query. */
  readonly target: string
  readonly host: string | undefined
  readonly origin: string | undefined
  readonly authorization: string | undefined
}

/** The decision for a request from one of our pages that has no valid code or token. */
interface Unauthorized {
  readonly kind: 'unauthorized'
  readonly error: SandboxError
}

type SignInResult = { readonly kind: 'signed-in'; readonly token: string } | Unauthorized

export type AccessDecision =
  | { readonly kind: 'admitted' }
  /** The code stays valid until `useCode` is called. Only the first call for a code gets the token. */
  | { readonly kind: 'valid-code'; readonly useCode: () => SignInResult }
  | Unauthorized
  /** None of our pages sends such a request. */
  | { readonly kind: 'refused'; readonly error: SandboxError }

/** Decides which requests the HTTP server answers. */
export interface AccessControl {
  /** The URL that opens the page in a browser. Its code works once, and is then replaced. */
  readonly address: string
  readonly check: (head: RequestHead) => AccessDecision
}

/** The path at which a page exchanges the one-time code of its URL for the token. */
const TOKEN_PATH = '/token'
const LOOPBACK_NAMES = ['127.0.0.1', 'localhost', '[::1]']

/**
 * Creates the server's access control. Procedure calls need the token of this start. The page's files are public,
 * because browsers request them without our headers. Each check stops a different attack:
 * - The Host header stops DNS rebinding, where a website's name resolves to this machine.
 * - The Origin header stops cross-site requests from a form or script in the same browser.
 * - The token stops all other callers, such as other accounts. It is not a cookie, because browsers send cookies to
 *   every port of a host, and not in the URL, because the history and `ps` show URLs.
 */
export function createAccessControl({
  bindHost,
  port,
}: {
  readonly bindHost: string
  readonly port: number
}): AccessControl {
  const token = newSecret()
  let code = newSecret()
  const isCode = (authorization: string | undefined) => equalInConstantTime(authorization, `Code ${code}`)
  const useCode = (authorization: string | undefined): SignInResult => {
    if (!isCode(authorization)) return codeAlreadyUsed()
    code = newSecret()
    return { kind: 'signed-in', token }
  }

  return {
    get address(): string {
      return `http://${hostForBrowser(bindHost)}:${port}/?code=${code}`
    },
    check({ method, target, host, origin, authorization }: RequestHead): AccessDecision {
      if (host === undefined || !isOwnHost(host, bindHost, port)) {
        return refuse(text('programErrors.otherHost', { host: quote(host) }))
      }
      if (origin !== undefined && origin !== `http://${host}`) {
        return refuse(text('programErrors.otherOrigin', { origin: quote(origin) }))
      }
      if (method !== 'GET' && method !== 'HEAD' && origin === undefined) {
        return refuse(text('programErrors.noOrigin', { method }))
      }
      // Reject absolute URLs. `//x` is a path here, not another host.
      if (!target.startsWith('/')) return refuse(text('programErrors.invalidPath', { target: quote(target) }))

      // Parse with a fixed host, because an invalid Host header would throw.
      const { pathname } = new URL(`http://localhost${target}`)
      if (pathname === TOKEN_PATH && method === 'POST') {
        return isCode(authorization) ? { kind: 'valid-code', useCode: () => useCode(authorization) } : codeAlreadyUsed()
      }
      if (isProcedurePath(pathname) && !equalInConstantTime(authorization, `Bearer ${token}`)) {
        return unauthorized(text('programErrors.noToken'))
      }
      return { kind: 'admitted' }
    },
  }
}

const newSecret = () => randomBytes(32).toString('base64url')

const refuse = (message: Text): AccessDecision => ({
  kind: 'refused',
  error: new SandboxError('API_ACCESS_DENIED', message),
})

const codeAlreadyUsed = () => unauthorized(text('programErrors.addressUsed'))

function wrongAccount(): Unauthorized {
  return { kind: 'unauthorized', error: new SandboxError('API_ACCESS_DENIED', text('programErrors.otherAccount')) }
}

function unauthorized(reason: Text): Unauthorized {
  return {
    kind: 'unauthorized',
    error: new SandboxError('API_ACCESS_DENIED', text('programErrors.openLastAddress', { reason })),
  }
}

/**
 * Whether a Host header names this server. Unless the server is bound to loopback, any IP address passes: an attacker
 * can choose a name there, but not an IP address.
 */
function isOwnHost(host: string, bindHost: string, port: number): boolean {
  const [, name, headerPort = '80'] = /^(\[[0-9a-f:.]+\]|[^:[\]]+)(?::(\d+))?$/i.exec(host) ?? []
  if (name === undefined || Number(headerPort) !== port) return false
  if ([...LOOPBACK_NAMES, bindHost.toLowerCase()].includes(name.toLowerCase())) return true
  if (isLoopback(bindHost)) return false
  return name.startsWith('[') ? isIP(name.slice(1, -1)) === 6 : isIP(name) === 4
}

function hostForBrowser(bindHost: string): string {
  if (bindHost === '0.0.0.0' || bindHost === '::') return '127.0.0.1'
  return bindHost.includes(':') ? `[${bindHost}]` : bindHost
}

/** Compares a value with a secret in constant time. It hashes both, because `timingSafeEqual` needs equal lengths. */
function equalInConstantTime(candidate: string | undefined, secret: string): boolean {
  const hash = (text: string) => createHash('sha256').update(text).digest()
  return timingSafeEqual(hash(candidate ?? ''), hash(secret))
}

const quote = (text: string | undefined) => (text === undefined ? '(none)' : JSON.stringify(text.slice(0, 200)))
