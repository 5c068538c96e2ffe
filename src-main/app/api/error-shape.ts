import type { TRPCError } from '@trpc/server'
import { ZodError } from 'zod'
import type { ErrorCode } from '#base/errors/error-codes'
import { errorMessage, SandboxError, type ErrorDetails, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import { mapParameters, type Sentences, type Text } from '#locales/text'
import { keyNameOf, NO_TABLES, type TableNames } from '#tools/inspection/keys/key-view'
import { transformer } from './common/transformer'

/**
 * Serializes an error for the page, without its stack. An unexpected error gets a general message, because its own may
 * contain paths, addresses or code.
 * @param tables used to show keys by name, such as `people/ada`
 */
export function errorForPage(
  error: TRPCError,
  procedure: string | undefined,
  tables = NO_TABLES,
): SerializedSandboxError {
  return errorWithKeyNames(toSandboxError(error, procedure).serialize(), tables)
}

/** Labels the keys in an error with the names of their tables, which the page may not know. */
export function errorWithKeyNames(error: SerializedSandboxError, tables: TableNames): SerializedSandboxError {
  const message = errorMessage(error, { key: (key) => keyNameOf(key, tables) })
  return { ...error, message, ...(error.text && { text: textWithKeyNames(error.text, tables) }) }
}

/** Labels the keys in a text with the names of their tables. */
export const textWithKeyNames = <Content extends Sentences>(content: Content, tables: TableNames): Content =>
  mapParameters(content, (each) => ('key' in each ? { key: keyNameOf(each, tables) } : each))

/** tRPC's JSON-RPC code for UNAUTHORIZED. */
const UNAUTHORIZED = -32_001

/** Returns the body of a 401 response, in tRPC's error format. */
export function unauthorizedBody(error: SandboxError): string {
  const data = { httpStatus: 401, error: error.serialize() }
  return JSON.stringify({ error: transformer.serialize({ code: UNAUTHORIZED, message: error.message, data }) })
}

/** Whether the error is unexpected. Such an error must be logged, because the page does not get its details. */
export function isInternalError(error: TRPCError): boolean {
  return toSandboxError(error, undefined).code === 'INTERNAL'
}

/** Whether a procedure accepted its input and then failed with an expected error. */
export function isExpectedError(error: TRPCError): boolean {
  return error.code === 'INTERNAL_SERVER_ERROR' && !isInternalError(error)
}

/** Converts a tRPC error into a SandboxError that is safe to send to the page. */
function toSandboxError(error: TRPCError, procedure: string | undefined): SandboxError {
  const where = procedure ?? 'an unnamed procedure'
  const { cause } = error
  if (SandboxError.is(cause) && cause.code !== 'INTERNAL') return cause
  const failure = (code: ErrorCode, message: Text, details: ErrorDetails = {}) =>
    new SandboxError(code, message, { details: { procedure: where, ...details } })
  if (cause instanceof ZodError) {
    const issues = cause.issues.map((issue) => ({ path: issue.path.map(String).join('.'), problem: issue.message }))
    return failure('INVALID_ARGUMENT', text('programErrors.invalidInput', { where }), { issues })
  }
  switch (error.code) {
    case 'NOT_FOUND': {
      return failure('API_UNKNOWN_PROCEDURE', text('programErrors.noProcedure', { where }))
    }
    case 'BAD_REQUEST':
    case 'PARSE_ERROR':
    case 'METHOD_NOT_SUPPORTED':
    case 'UNSUPPORTED_MEDIA_TYPE':
      return failure('INVALID_ARGUMENT', text('programErrors.unreadableRequest', { where }), {
        reason: error.code,
      })
    default:
      return failure('INTERNAL', text('programErrors.unexpected', { where }))
  }
}
