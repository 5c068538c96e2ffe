import type { ComposerTranslation } from 'vue-i18n'
import type { ErrorCode } from '#base/errors/error-codes'
import { withoutRepeatedAdvice } from '#base/errors/repeated-advice'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { NodeNames } from '#database/model/node-names'
import type { TextValue } from '#locales/text'
import type { Messages } from '#renderer/locales/messages'
import { readSentences } from '#renderer/locales/text'
import { inBrowser, onWebsite } from '../commands/platform'
import { namingNodes, translateText } from './translate-text'

/** An error as users read it: what failed, where, why, and what to do next. */
export interface ErrorDescription<Sentence = string> {
  readonly what: string
  readonly where: string
  readonly why: Sentence
  readonly next: Sentence
}

type Translate = ComposerTranslation<{ en: Messages }>
type KnownErrorMessages = Messages['error']['known']
type KnownCode = keyof KnownErrorMessages
/** The error codes whose messages are outside `error.known`. */
type SpecialCode = 'API_UNREACHABLE' | 'API_ACCESS_DENIED' | 'API_UNKNOWN_PROCEDURE' | 'DINGODB_ERROR'
type ProtocolErrorKind = keyof Messages['error']['dingodb']

type ErrorOrigin = 'page' | 'host' | 'cluster'
const originsByCode: Readonly<Record<KnownCode | Exclude<ErrorCode, UntranslatedCode | SpecialCode>, ErrorOrigin>> = {
  COORDINATOR_NOT_REACHED: 'cluster',
  CLUSTER_NOT_THE_SAME: 'cluster',
  CLUSTER_IS_OWN: 'cluster',
  COORDINATORS_DIFFER: 'cluster',
  NODE_NOT_THE_SAME: 'cluster',
  CLUSTER_TOO_OLD: 'cluster',
  SSH_FAILED: 'cluster',
  TRACE_NOT_FOUND: 'host',
  PAUSED_REQUEST_NOT_FOUND: 'host',
  BREAKPOINT_NOT_FOUND: 'host',
  BREAKPOINT_CONDITION_INVALID: 'host',
  CLUSTER_NOT_RUNNING: 'host',
  CLUSTER_ALREADY_OPEN: 'host',
  CLUSTER_OF_TEST: 'host',
  CLUSTER_IS_REMOTE: 'cluster',
  SECRETS_NOT_ENCRYPTED: 'host',
  CONNECTION_NOT_FOUND: 'host',
  CONNECTIONS_DAMAGED: 'host',
  FILE_UNKNOWN: 'host',
  SAVED_CLUSTER_UNKNOWN: 'host',
  SAVED_CLUSTER_DAMAGED: 'host',
  SAVED_CLUSTER_VERSION: 'host',
  NOT_SAVED: 'cluster',
  FOLDER_UNKNOWN: 'host',
  FOLDER_IN_USE: 'host',
  FOLDER_CHANGED: 'host',
  FOLDERS_DIFFER: 'host',
  FOLDER_ROWS_MISSING: 'cluster',
  FOLDER_MAY_BE_OLD: 'cluster',
  DISK_LOCKED: 'host',
  DISK_FULL: 'host',
  DISK_OPEN_FILE_LIMIT: 'host',
  DISK_IO: 'host',
  NETWORK_ADDRESS_IN_USE: 'host',
  ENGINE_OPEN_FAILED: 'host',
  ENGINE_LOCKED: 'host',
  ENGINE_NOT_SUPPORTED: 'host',
  ENGINE_CORRUPTION: 'host',
  RAFT_LOG_DAMAGED: 'host',
  RAFT_LOG_FAILED: 'host',
  BROWSER_DATA_IN_USE: 'page',
  BROWSER_DATA_NOT_KEPT: 'page',
  BROWSER_DATA_UNREADABLE: 'page',
  WORKSPACE_NOT_USABLE: 'host',
  WORKSPACE_VERSION: 'host',
  WORKSPACE_DAMAGED: 'host',
  WORKSPACE_MISMATCH: 'host',
  WORKSPACE_RUNS_CODE: 'host',
  NODE_NOT_FOUND: 'host',
  NODE_WRONG_STATE: 'host',
  NODE_FAILED: 'host',
  NODE_NOT_SUPPORTED: 'host',
  STORE_IN_USE: 'cluster',
  STORE_LIMIT: 'cluster',
  CLUSTER_NOT_READY: 'cluster',
  CLUSTER_NOT_STOPPED: 'cluster',
  CLUSTER_LOCAL_ONLY: 'cluster',
  NOT_SUPPORTED_IN_BROWSER: 'host',
  RPC_UNAVAILABLE: 'cluster',
  RPC_DEADLINE_EXCEEDED: 'cluster',
  RPC_FAILED: 'cluster',
  RPC_UNAUTHENTICATED: 'cluster',
  CLIENT_OUTCOME_UNKNOWN: 'cluster',
  CLIENT_NEEDS_COORDINATORS: 'host',
  CLIENT_READ_ONLY: 'host',
  CLIENT_INCOMPLETE_READ: 'cluster',
  CLIENT_NO_REGION: 'cluster',
  CLIENT_NOT_FOUND: 'cluster',
  CLIENT_TIMED_OUT: 'cluster',
  CLIENT_TOO_LARGE: 'cluster',
  CLIENT_CONFLICT: 'cluster',
  CLIENT_KEY_EXISTS: 'cluster',
  CLIENT_STILL_LOCKED: 'host',
  CLIENT_ROWS_LOST: 'host',
  CLIENT_UNSAFE_MOVE: 'host',
  CLIENT_TRANSACTION_ENDED: 'host',
  CLIENT_CLOSED: 'host',
  INVALID_ARGUMENT: 'host',
  WORKSPACE_GONE: 'host',
  CANCELLED: 'host',
  DISK_NOT_FOUND: 'host',
  DISK_ALREADY_EXISTS: 'host',
  ENGINE_ACCESS_DENIED: 'host',
  ENGINE_NOT_AVAILABLE: 'host',
  ENGINE_INVALID_KEY: 'host',
  ENGINE_INVALID_VALUE: 'host',
  ENGINE_IO: 'cluster',
  RAFT_LOG_COMPACTED: 'cluster',
  RAFT_SNAPSHOT_DAMAGED: 'cluster',
  RAFT_SNAPSHOT_MISSING: 'cluster',
  RAFT_STATE_AHEAD_OF_LOG: 'cluster',
  RAFT_STATE_MACHINE_FAILED: 'cluster',
  RAFT_INVARIANT_VIOLATED: 'cluster',
  RAFT_NODE_NOT_FOUND: 'cluster',
  RAFT_NODE_STOPPED: 'cluster',
  NODE_ID_IN_USE: 'cluster',
  NODE_FOLDER_OUTDATED: 'cluster',
  NODE_DATA_LOST: 'cluster',
  NODE_FOLDER_MISMATCH: 'cluster',
  METADATA_OUTDATED: 'cluster',
  REPLICAS_DIFFER: 'cluster',
  REPLICA_LOST: 'cluster',
  STORE_RECORD_DAMAGED: 'cluster',
  TRACE_STAGE_NOT_FOUND: 'host',
  TRACING_BUSY: 'host',
  LESSON_SYNTAX: 'host',
  LESSON_FAILED: 'cluster',
  LESSON_NOT_FOUND: 'host',
  LESSON_NOT_WAITING: 'host',
  RUN_IS_OVER: 'host',
  RUN_FILE_INVALID: 'host',
  LINK_INVALID: 'host',
  INTERNAL: 'host',
}

/** The error codes without translated messages: internal ones, and those of the command line. */
export type UntranslatedCode =
  | 'HISTORY_NOT_LINEARIZABLE'
  | 'HISTORY_NOT_CHECKED'
  | 'SIMULATION_FAILED'
  | 'SIMULATION_STUCK'
  | 'SIMULATION_NOT_REPEATABLE'
  | 'DISK_CLOSED'
  | 'NETWORK_MESSAGE_TOO_LARGE'
  | 'ENGINE_CLOSED'
  | 'ENGINE_UNKNOWN_COLUMN_FAMILY'
  | 'ENGINE_INVALID_RANGE'
  | 'ENGINE_HANDLE_CLOSED'
  | 'RAFT_LOG_OUT_OF_RANGE'
  | 'RAFT_LOG_CLOSED'
  | 'RAFT_NODE_EXISTS'

/** The explanations of DingoDB errors that are a normal part of the protocol, by errno name. */
const protocolErrors: Readonly<Record<string, ProtocolErrorKind>> = {
  ERAFT_NOTLEADER: 'notLeader',
  EREGION_VERSION: 'regionVersion',
  EREGION_NOT_FOUND: 'regionNotFound',
  EKEY_OUT_OF_RANGE: 'outOfRange',
  EREGION_UNAVAILABLE: 'regionUnavailable',
  EKEY_NOT_FOUND: 'keyNotFound',
  ERAFT_COMMITLOG: 'unconfirmed',
}

/** Whether an error is a normal part of the protocol, such as a write to a follower. Screens show it quietly. */
export function isExpectedProtocolError(error: SerializedSandboxError): boolean {
  return error.code === 'DINGODB_ERROR' && protocolErrors[errnoOf(error)] !== undefined
}

const errnoOf = ({ details }: SerializedSandboxError): string => String(details['name'] ?? details['errno'] ?? '')

/** Returns the message key of the advice for when the program does not respond. */
export const unreachableAdviceKey = () =>
  inBrowser()
    ? onWebsite()
      ? 'error.unreachable.nextOnWebsite'
      : 'error.unreachable.nextInBrowser'
    : 'error.unreachable.nextInWindow'

const isKnownCode = (code: string): code is KnownCode => Object.hasOwn(originsByCode, code)

/**
 * Describes an error in the user's language. `why` is the error's text, or else its raw message, which another program
 * wrote. `next` is its advice, or else the default advice for its code.
 * @param nodeNames The node names of the affected cluster. Without them, nodes appear as ids.
 */
export function describeError(
  t: Translate,
  error: SerializedSandboxError,
  nodeNames = new NodeNames(false),
): ErrorDescription {
  const namingT = namingNodes(t, () => nodeNames)
  const { why, next, ...heading } = explainError(t, error, nodeNames)
  return { ...heading, why: translateText(namingT, why), next: translateText(namingT, next) }
}

/** Describes an error as {@link describeError} does, but leaves the reason and the advice to `AdviceText`. */
export function explainError(
  t: Translate,
  error: SerializedSandboxError,
  nodeNames: NodeNames,
): ErrorDescription<TextValue> {
  const { why, next, ...heading } = explainByCode(t, error, nodeNames)
  // A message without a text can end with the advice, which is shown separately.
  return { ...heading, why: typeof why === 'string' ? withoutRepeatedAdvice([why], [next]) : why, next }
}

function explainByCode(t: Translate, error: SerializedSandboxError, nodeNames: NodeNames): ErrorDescription<TextValue> {
  const { code } = error
  if (code === 'API_ACCESS_DENIED') {
    return {
      what: t('error.accessDenied.what'),
      where: t('error.betweenPageAndHost'),
      why: t('error.accessDenied.why'),
      next: t('error.accessDenied.next'),
    }
  }
  if (code === 'API_UNREACHABLE') {
    return {
      what: t('error.unreachable.what'),
      where: t('error.betweenPageAndHost'),
      why: t('error.unreachable.why'),
      next: t(unreachableAdviceKey()),
    }
  }
  if (code === 'API_UNKNOWN_PROCEDURE') {
    return {
      what: t('error.versionMismatch.what'),
      where: t('error.betweenPageAndHost'),
      why: reasonOf(error),
      next: t('error.versionMismatch.next'),
    }
  }
  if (code === 'DINGODB_ERROR') {
    const kind = protocolErrors[errnoOf(error)] ?? 'other'
    const why = reasonOf(error)
    return {
      what: t(`error.dingodb.${kind}.what`),
      where: whereOf(t, error, 'cluster', nodeNames),
      why: kind === 'other' ? why : [t(`error.dingodb.${kind}.why`), why],
      next: adviceOf(error, t(`error.dingodb.${kind}.next`)),
    }
  }
  if (isKnownCode(code)) {
    return {
      what: t(`error.known.${code}.what`),
      where: whereOf(t, error, originsByCode[code], nodeNames),
      why: reasonOf(error),
      next: adviceOf(error, t(`error.known.${code}.next`)),
    }
  }
  return {
    what: t('error.other.what'),
    where: t('error.onHost'),
    why: reasonOf(error),
    next: adviceOf(error, t('error.other.next')),
  }
}

/** Translates an error's message with its own advice, for places that show it in one line. */
export function errorMessageOf(t: Translate, { message, text, advice }: SerializedSandboxError): string {
  const sentences = readSentences(text)
  const adviceSentences = readSentences(advice)
  if (sentences === undefined) return message
  return translateText(t, adviceSentences === undefined ? sentences : [sentences, adviceSentences])
}

/** Returns an error's text, or else its message, as another version may send a text unknown to this one. */
const reasonOf = ({ message, text }: SerializedSandboxError): TextValue => readSentences(text) ?? message

const adviceOf = ({ advice }: SerializedSandboxError, defaultAdvice: string): TextValue =>
  readSentences(advice) ?? defaultAdvice

function whereOf(t: Translate, { details }: SerializedSandboxError, origin: ErrorOrigin, nodeNames: NodeNames): string {
  const shown = (name: string) => (name === 'nodeId' ? nodeNames.short(Number(details[name])) : String(details[name]))
  const locationDetails = ['directory', 'path', 'endpoint', 'address', 'nodeId', 'regionId']
    .flatMap((name) => (details[name] === undefined ? [] : [shown(name)]))
    .slice(0, 2)
  const base = origin === 'cluster' ? t('error.inCluster') : origin === 'page' ? t('error.onPage') : t('error.onHost')
  return [base, ...locationDetails].join(' · ')
}
