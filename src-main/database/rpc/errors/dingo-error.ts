import type { MessageInitShape } from '@bufbuild/protobuf'
import { SandboxError, type ErrorDetails } from '#base/errors/sandbox-error'
import { readSentences, text } from '#locales/database/text'
import type { Sentences } from '#locales/text'
import type { LocationSchema } from '#proto/dingodb/common_pb'
import {
  Errno,
  type Error as ErrorMessage,
  type ErrorSchema,
  type StoreRegionInfoSchema,
} from '#proto/dingodb/error_pb'
import type { TxnResultInfoSchema } from '#proto/dingodb/store_pb'

/** The details of an error that help a client to retry (message `Error` in error.proto). */
export interface DingoErrorHints {
  readonly leaderLocation?: MessageInitShape<typeof LocationSchema> | undefined
  readonly storeRegionInfo?: MessageInitShape<typeof StoreRegionInfoSchema> | undefined
  /** The id of the leader's store, for ERAFT_NOTLEADER. Coordinators leave it empty, as in DingoDB. */
  readonly storeId?: number | undefined
  /** The conflicting lock, for ETXN_MEMORY_LOCK_CONFLICT. The response carries it beside the error. */
  readonly txnResult?: MessageInitShape<typeof TxnResultInfoSchema> | undefined
}

const hintsByError = new WeakMap<SandboxError, DingoErrorHints>()

interface DingoErrorOptions extends DingoErrorHints {
  readonly details?: ErrorDetails
  readonly cause?: unknown
  readonly advice?: Sentences | undefined
  readonly message?: string | undefined
}

/**
 * Creates a SandboxError DINGODB_ERROR with one of DingoDB's error numbers.
 * @param description the text for users, which clients never parse
 * @param options the options of SandboxError, and the hints
 */
export function dingoError(
  errno: Errno,
  description: Sentences | string,
  options: DingoErrorOptions = {},
): SandboxError {
  const { details, cause, advice, message } = options
  const error = new SandboxError('DINGODB_ERROR', description, {
    details: { errno, name: Errno[errno], ...details },
    cause,
    advice,
    message,
  })
  hintsByError.set(error, options)
  return error
}

/** Returns DingoDB's error number of a DINGODB_ERROR, or undefined for any other error. */
export function errnoOf(thrown: unknown): Errno | undefined {
  if (!SandboxError.is(thrown, 'DINGODB_ERROR')) return undefined
  const { errno } = thrown.details
  return typeof errno === 'number' ? (errno as Errno) : undefined
}

/** Returns the name of an error number, or its digits if only a newer DingoDB has it. */
export const errnoName = (errno: Errno): string => Errno[errno] ?? String(errno)

/** Whether a store has refused a timestamp because of its safe point. Stores of our version 2 show that only by their text. */
export function isBelowSafePoint(thrown: unknown): boolean {
  if (errnoOf(thrown) === Errno.ETXN_LT_GC_SAFE_POINT) return true
  const reason = SandboxError.from(thrown).text
  return reason !== undefined && 'id' in reason && reason.id === 'storeErrors.versionsRemoved'
}

/** Whether an error says that the node lacks the called method, because it has another role or is an older release. */
export function isUnknownMethod(thrown: unknown): boolean {
  if (errnoOf(thrown) === Errno.ENOT_SUPPORT) return true
  return SandboxError.is(thrown, 'RPC_FAILED') && thrown.details['grpcCode'] === 'UNIMPLEMENTED'
}

/** Whether a call failed because the node lacks the method, or because a saved cluster or a folder has no answer to it. */
export const isNotServed = (thrown: unknown): boolean => SandboxError.is(thrown, 'NOT_SAVED') || isUnknownMethod(thrown)

/** Returns the hints that came with a DingoDB error. Other errors have none. */
export function dingoErrorHints(thrown: unknown): DingoErrorHints {
  return (thrown instanceof SandboxError ? hintsByError.get(thrown) : undefined) ?? {}
}

/** Converts anything thrown to DingoDB's `Error` message. An error without a DingoDB number becomes EINTERNAL. */
export function toErrorMessage(thrown: unknown): MessageInitShape<typeof ErrorSchema> {
  const error = SandboxError.from(thrown)
  const { leaderLocation, storeRegionInfo, storeId } = dingoErrorHints(error)
  return {
    errcode: errnoOf(error) ?? Errno.EINTERNAL,
    errmsg: error.message,
    ...(error.text !== undefined && { sandbox: JSON.stringify({ text: error.text, advice: error.advice }) }),
    ...(leaderLocation === undefined ? {} : { leaderLocation }),
    ...(storeRegionInfo === undefined ? {} : { storeRegionInfo }),
    ...(storeId === undefined ? {} : { storeId: BigInt(storeId) }),
  }
}

const MAX_MESSAGE_LENGTH = 20_000

/** Converts the `Error` message of a response, job or command to a SandboxError. The message can come from any program. */
export function fromErrorMessage(error: ErrorMessage): SandboxError {
  const message = error.errmsg === '' ? undefined : truncateMessage(error.errmsg)
  const localized = parseLocalizedError(error.sandbox)
  const ownText = readSentences(localized.text)
  const explanation = ownText === undefined ? explainErrno(error.errcode, message) : undefined
  const description =
    ownText ?? explanation?.text ?? message ?? text('nodeErrors.onlyErrno', { errno: errnoName(error.errcode) })
  return dingoError(error.errcode, description, {
    message: explanation === undefined ? message : undefined,
    advice: explanation?.advice ?? readSentences(localized.advice),
    leaderLocation: error.leaderLocation,
    storeRegionInfo: error.storeRegionInfo,
    storeId: error.storeId === 0n ? undefined : Number(error.storeId),
  })
}

/** The error numbers that have a single cause, but whose message in DingoDB does not say what to do. */
const EXPLAINED_ERRNOS = ['ECHANGE_PEER_FAILURE_DOMAIN_WORSE', 'EREGION_NOT_ORPHAN', 'ETXN_LT_GC_SAFE_POINT'] as const

/** Words an error with one of these numbers, or with an unknown one. The text quotes the node's message. */
function explainErrno(
  errno: Errno,
  message: string | undefined,
): { readonly text: Sentences; readonly advice?: Sentences } | undefined {
  const quote = message === undefined ? [] : [text('nodeErrors.nodeSays', { message })]
  if (!(errno in Errno)) return { text: [text('nodeErrors.unknownErrno', { errno: errnoName(errno) }), ...quote] }
  const name = EXPLAINED_ERRNOS.find((each) => Errno[each] === errno)
  return name && { text: [text(`nodeErrors.${name}.what`), ...quote], advice: text(`nodeErrors.${name}.advice`) }
}

/** The errors of many regions are kept together. The text is copied, because a slice would retain the whole message. */
const truncateMessage = (message: string): string =>
  message.length <= MAX_MESSAGE_LENGTH ? message : [...message.slice(0, MAX_MESSAGE_LENGTH), '…'].join('')

function parseLocalizedError(json: string): { readonly text?: unknown; readonly advice?: unknown } {
  if (json === '' || json.length > MAX_MESSAGE_LENGTH) return {}
  try {
    return (JSON.parse(json) as object | null) ?? {}
  } catch {
    return {}
  }
}
