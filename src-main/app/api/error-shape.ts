import type { TRPCError } from '@trpc/server'
import { ZodError } from 'zod'
import type { ErrorCode } from '../../base/errors/error-codes'
import type { ErrorDetails, SerializedSandboxError } from '../../base/errors/sandbox-error'
import { SandboxError } from '../../base/errors/sandbox-error'
import { withTableNames } from '../../database/model/keys/store-key'
import { transformer } from './common/transformer'
import type { Sentences, TextValue } from '../../words/text'

/**
 * The error that a page receives, without its stack. Unexpected errors get a general message, because theirs may
 * contain paths, addresses or code.
 *
 * @param tableOf names the table of a partition, so that keys read `people/ada`
 */
export function errorForPage(
  error: TRPCError,
  procedure: string | undefined,
  tableOf: TableOf = () => undefined,
): SerializedSandboxError {
  const serialized = toSandboxError(error, procedure).serialize()
  const { message, text } = serialized
  return {
    ...serialized,
    message: withTableNames(message, tableOf),
    ...(text && { text: namedSentences(text, tableOf) }),
  }
}

type TableOf = (partitionId: number) => string | undefined

function namedSentences(said: Sentences, tableOf: TableOf): Sentences {
  const named = (value: TextValue): TextValue => {
    if (typeof value === 'number') return value
    return typeof value === 'string' ? withTableNames(value, tableOf) : namedSentences(value, tableOf)
  }
  if (!('id' in said)) return said.map(named)
  const parameters = Object.entries(said.parameters).map(([name, value]) => [name, named(value)] as const)
  return { id: said.id, parameters: Object.fromEntries(parameters) }
}

/** tRPC's JSON-RPC code for UNAUTHORIZED. */
const UNAUTHORIZED = -32_001

/** The body of a response to a request without access. */
export function unauthorizedBody(error: SandboxError): string {
  const data = { httpStatus: 401, error: error.serialize() }
  return JSON.stringify({ error: transformer.serialize({ code: UNAUTHORIZED, message: error.message, data }) })
}

/** Whether the error must be logged, because the page does not get it. */
export function isDefect(error: TRPCError): boolean {
  return toSandboxError(error, undefined).code === 'INTERNAL'
}

function toSandboxError(error: TRPCError, procedure: string | undefined): SandboxError {
  const where = procedure ?? 'an unnamed procedure'
  const { cause } = error
  if (SandboxError.is(cause) && cause.code !== 'INTERNAL') return cause
  const failure = (code: ErrorCode, message: string, details: ErrorDetails = {}) =>
    new SandboxError(code, message, { details: { procedure: where, ...details } })
  if (cause instanceof ZodError) {
    const issues = cause.issues.map((issue) => ({ path: issue.path.map(String).join('.'), problem: issue.message }))
    return failure('INVALID_ARGUMENT', `The input of ${where} is invalid. See the details.`, { issues })
  }
  switch (error.code) {
    case 'NOT_FOUND': {
      const message = `The program has no procedure ${where}, because the page is from another version. Reload the page.`
      return failure('API_UNKNOWN_PROCEDURE', message)
    }
    case 'BAD_REQUEST':
    case 'PARSE_ERROR':
    case 'METHOD_NOT_SUPPORTED':
    case 'UNSUPPORTED_MEDIA_TYPE':
      return failure('INVALID_ARGUMENT', `The request to ${where} cannot be read. Reload the page.`, {
        reason: error.code,
      })
    default:
      return failure('INTERNAL', `The program failed unexpectedly in ${where}. Please report the details in its log.`)
  }
}
