import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { dingoError } from '../errors/dingo-error'

/**
 * Converts an id, epoch or count to a number. Timestamps need more than 53 bits and stay bigints.
 * @param fieldName names the field in the error
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if it is too large
 */
export function toNumber(value: bigint, fieldName: string): number {
  const number = Number(value)
  if (Number.isSafeInteger(number)) return number
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('nodeErrors.numberTooLarge', { fieldName, value: String(value) }))
}

/** Returns whether a number, once rounded down, can be sent in a 64-bit field and read with {@link toNumber}. */
export const isInSafeRange = (value: number): boolean => Number.isSafeInteger(Math.floor(value))

/**
 * Checks a field of our own services that is a double, but represents an id, an index or a count.
 *
 * @param field names it in the error
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS unless it is a whole number from 0 to 2^53 - 1
 */
export function checkNonNegativeInteger(value: number, field: string): number {
  if (Number.isSafeInteger(value) && value >= 0) return value
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('nodeErrors.invalidNumber', { field, value }))
}
