import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { ConnectionFailure } from '../errors/call-errors'

/** The connection errors of the gRPC library, each with its category and an explanation for the user. */
const reasons: ReadonlyArray<readonly [pattern: RegExp, failure: ConnectionFailure, inWords: (part: string) => Text]> =
  [
    [/connect ECONNREFUSED (\S+?)\.?(?: |$)/, 'refused', () => text('requestErrors.nothingListens')],
    // The port of a node that is down resets connections; see ReservedPort.
    [/Last error: read ECONNRESET/, 'refused', () => text('requestErrors.nothingListens')],
    [/connect (EHOSTUNREACH|ENETUNREACH) /, 'unreachable', (code) => text('requestErrors.hostUnreachable', { code })],
    [/connect (ETIMEDOUT) /, 'no-answer', (code) => text('requestErrors.connectionTimedOut', { code })],
    [/Protocol error/, 'other-protocol', () => text('requestErrors.otherProtocol')],
    [
      /connect (EMFILE|ENFILE|EADDRNOTAVAIL|ENOBUFS|ENOMEM)\b/,
      'own-limit',
      (code) => text('requestErrors.nothingLeft', { code }),
    ],
    [/Last error: Failed to connect/, 'closed', () => text('requestErrors.closesConnection')],
    [
      /^Name resolution failed for target (?:dns:)?(\S+)/,
      'unknown-name',
      (name) => text('requestErrors.unknownName', { name }),
    ],
  ]

/** Explains why a connection failed. Returns unknown messages without the library's notes. */
export function describeConnectionError(message: string): Text | string {
  for (const [pattern, , describe] of reasons) {
    const match = pattern.exec(message)
    if (match !== null) return describe(match[1] ?? '')
  }
  return message.replace(/\.? Resolution note: ?.*$/, '').replace(/\.$/, '')
}

/** Returns the category of a gRPC error message, or undefined if it is not a known connection error. */
export function classifyConnectionError(message: string): ConnectionFailure | undefined {
  return reasons.find(([pattern]) => pattern.test(message))?.[1]
}
