import type { Tunnel } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import type { ClusterRoute } from './cluster-route'
import type { ContactFailure } from './connection'

const SNIFF_TIMEOUT_MS = 2_000

/** The part of a route that helps to explain an error. */
export type ContactRoute = Pick<ClusterRoute, 'tunnel' | 'timeoutMs' | 'addressMap' | 'access'>

/**
 * Explains why a coordinator does not answer, and what to do.
 *
 * @returns COORDINATOR_NOT_REACHED, CLUSTER_TOO_OLD or SSH_FAILED; other errors unchanged
 */
export async function explainNoContact(
  route: ContactRoute,
  address: string,
  error: SandboxError,
): Promise<SandboxError> {
  const { tunnel, timeoutMs } = route
  if (error.code === 'RPC_FAILED' && error.details['grpcCode'] === 'INTERNAL') return clusterTooOld(address, error)
  const known = classifyFailure(error)
  if (known === undefined) return error
  if (tunnel !== undefined && error.code !== 'RPC_FAILED') {
    const tunnelError = await tunnel.ready().then(
      () => undefined,
      (thrown: unknown) => SandboxError.from(thrown),
    )
    if (tunnelError !== undefined) return tunnelError
  }
  const found = known === 'other-protocol' || known === 'closed' ? await sniffProtocol(route, address, known) : known
  const reason = found === 'unreachable' && tunnel !== undefined ? 'unreachable-by-ssh' : found
  const ssh = tunnel === undefined ? '' : sshRefusalOf(tunnel)
  return notReachedError({ address, reason, seconds: Math.round(timeoutMs / 100) / 10, ssh }, error)
}

/** Combines failures into one error, which names all coordinators that failed like the first, and gives its advice once. */
export function joinFailures(failures: readonly SandboxError[]): SandboxError {
  const [firstFailure, ...otherFailures] = failures
  if (firstFailure === undefined) return new SandboxError('INVALID_ARGUMENT', text('sessionErrors.noCoordinator'))
  if (otherFailures.length === 0 || firstFailure.code !== 'COORDINATOR_NOT_REACHED') return firstFailure
  const { reason } = firstFailure.details
  const similarFailures = failures.filter(({ details }) => details['reason'] === reason)
  const address = similarFailures.map(({ details }) => String(details['address'])).join(', ')
  return notReachedError({ ...(firstFailure.details as unknown as NotReachedDetails), address }, firstFailure)
}

interface NotReachedDetails {
  /** The coordinator's `host:port`, or several separated by commas. */
  readonly address: string
  readonly reason: ContactFailure
  /** The timeout, in seconds. */
  readonly seconds: number
  /** Why the SSH host could not connect, such as `: Connection refused`. */
  readonly ssh: string
}

function notReachedError(details: NotReachedDetails, cause: SandboxError): SandboxError {
  const { address, reason, seconds, ssh } = details
  return new SandboxError(
    'COORDINATOR_NOT_REACHED',
    text(`sessionErrors.notReached.${reason}`, { address, seconds, ssh }),
    { advice: text(`sessionErrors.reach.${reason}`), details: { ...details }, cause },
  )
}

/** Returns the reason that `ssh` gives for its last failed connection, such as `: Connection refused`. */
function sshRefusalOf({ output }: Tunnel): string {
  const [, reason] = /open failed: (?:connect failed: )?(.+?)\.?$/.exec(output.at(-1) ?? '') ?? []
  return reason === undefined ? '' : `: ${reason}`
}

/** Creates the error for DingoDB before 0.8, whose protocol has different field numbers. */
export function clusterTooOld(address: string, cause?: unknown): SandboxError {
  return new SandboxError('CLUSTER_TOO_OLD', text('sessionErrors.tooOld', { address }), {
    advice: text('sessionErrors.adviceFor.CLUSTER_TOO_OLD'),
    details: { address },
    cause,
  })
}

/** Creates the error for a 0-byte response, which from DingoDB means an internal error, not an empty cluster. */
export const emptyResponseError = (): SandboxError =>
  new SandboxError('RPC_FAILED', text('sessionErrors.emptyAnswer'), { advice: text('advice.coordinatorLogs') })

/** Classifies a connection error. Returns undefined if the error is not about the connection. */
function classifyFailure({ code, details, message }: SandboxError): ContactFailure | undefined {
  switch (code) {
    case 'RPC_DEADLINE_EXCEEDED':
      return 'no-answer'
    case 'RPC_UNAVAILABLE':
      return (details['failure'] as ContactFailure | undefined) ?? 'no-answer'
    case 'RPC_FAILED':
      // gRPC has taken a web server's text for the length of a message.
      if (details['grpcCode'] === 'RESOURCE_EXHAUSTED') return 'other-protocol'
      if (details['grpcCode'] !== 'UNIMPLEMENTED') return undefined
      // An HTTP status comes from a web server that speaks HTTP/2.
      return message.includes('HTTP status') ? 'http' : 'not-a-coordinator'
    default:
      return undefined
  }
}

/**
 * Refines a failure by reading the first bytes that the server sends. Returns `initialReason` if they reveal nothing.
 */
async function sniffProtocol(
  { addressMap, tunnel, access }: ContactRoute,
  address: string,
  initialReason: ContactFailure,
): Promise<ContactFailure> {
  if (access === undefined) return initialReason
  const bytes = await access.firstBytes(await addressMap.resolve(address), SNIFF_TIMEOUT_MS)
  // Through a tunnel, no bytes mean that `ssh` has closed the connection.
  if (tunnel !== undefined && bytes.length === 0) return 'unreachable'
  return bytes.length === 0 ? initialReason : protocolOf(bytes)
}

/** Recognises a server's protocol from the first bytes that it has sent. */
export function protocolOf(bytes: Uint8Array): ContactFailure {
  const text = new TextDecoder('latin1').decode(bytes)
  // Some servers explain in plain text that the port is for HTTPS.
  if (text.startsWith('HTTP/')) return /https/i.test(text) ? 'tls' : 'http'
  // A TLS alert or handshake has the record type 21 or 22, and the version 3.x.
  if ((bytes[0] === 0x15 || bytes[0] === 0x16) && bytes[1] === 0x03) return 'tls'
  // HTTP/2 begins with a SETTINGS frame: three bytes of length, and then the type 4.
  if (bytes[3] === 4 && bytes[4] === 0) return 'http'
  if (text.startsWith('SSH-')) return 'ssh'
  // MySQL's greeting has three bytes of length, the sequence number 0, and then the protocol version 10, or 255 for an error.
  if (bytes.length > 4 && bytes[3] === 0 && (bytes[4] === 10 || bytes[4] === 255)) return 'mysql'
  return 'other-protocol'
}

/** Whether a version tag, such as `v0.7.0`, names a release of DingoDB before 0.8. */
export const isTooOld = (tag: string): boolean => /^v?0\.[0-7]\./.test(tag)

/** Creates the error for a connection that now leads to a different cluster. */
export function differentClusterError(name: string): SandboxError {
  return new SandboxError('CLUSTER_NOT_THE_SAME', text('sessionErrors.otherStores', { name }), {
    advice: text('sessionErrors.adviceFor.CLUSTER_NOT_THE_SAME'),
    details: { name },
  })
}
