import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatSourceLine, messageOfThrown, userLinesOf } from '#base/user-source'
import { text } from '#locales/database/text'
import type { Sentences, Text } from '#locales/text'

// Converts the errors of storage libraries to SandboxErrors. The libraries report most errors only as text, so this
// file matches their messages.

/** The actions at which an engine can fail, named like their texts in `engineErrors`. */
export type EngineAction =
  | ('readKey' | 'readKeys' | 'readRange' | 'writeBatch' | 'takeSnapshot' | 'releaseSnapshot')
  | ('flush' | 'compact' | 'estimateSize' | 'readProperties' | 'describeFiles' | 'close')

/** The codes for an exhausted resource. An operation that fails with one can be repeated later. */
export type ShortageCode = 'DISK_FULL' | 'DISK_OPEN_FILE_LIMIT'

/** Converts an error of a RocksDB operation. */
export function fromRocksError(thrown: unknown, action: EngineAction, directory: string): SandboxError {
  const reason = rocksReason(thrown)
  let code: ErrorCode = 'ENGINE_IO'
  if (/session is closed|Batch is destroyed/.test(reason)) code = 'ENGINE_CLOSED'
  else if (indicatesCorruption(reason, directory)) code = 'ENGINE_CORRUPTION'
  const advice = code === 'ENGINE_CORRUPTION' ? text('advice.rebuild') : undefined
  return operationError('RocksDB', thrown, reason, code, action, directory, advice)
}

const CORRUPTION_PATTERN =
  /checksum mismatch|corrupt|truncated (?:record|block)|bad block|missing start of fragmented record|bad table magic number|too short .*to be an sstable|sst file size mismatch/i

/** Whether an error message reports corruption. The directory's name is ignored, because it can contain any word. */
const indicatesCorruption = (reason: string, directory: string): boolean =>
  CORRUPTION_PATTERN.test(reason.replaceAll(directory, ''))

/** Converts an error of opening RocksDB to ENGINE_LOCKED or ENGINE_OPEN_FAILED. */
export function fromRocksOpenError(thrown: unknown, directory: string): SandboxError {
  const reason = rocksReason(thrown)
  const isLocked = /lock hold by current process|While lock file|\/LOCK: /.test(reason)
  return openError('RocksDB', thrown, reason, isLocked, directory)
}

/** Returns the names in RocksDB's error "Column families not opened", or none for any other error. */
export function familiesNotOpened(thrown: unknown): string[] {
  const familyList = /Column families not opened: (.+)$/s.exec(rocksReason(thrown))?.[1]
  return familyList === undefined ? [] : familyList.split(',').map((name) => name.trim())
}

const errorCodesByLevelCode: Readonly<Record<string, ErrorCode>> = {
  LEVEL_CORRUPTION: 'ENGINE_CORRUPTION',
  LEVEL_DATABASE_NOT_OPEN: 'ENGINE_CLOSED',
  LEVEL_ITERATOR_NOT_OPEN: 'ENGINE_HANDLE_CLOSED',
  LEVEL_SNAPSHOT_NOT_OPEN: 'ENGINE_HANDLE_CLOSED',
}

/** Converts an error of a LevelDB operation. */
export function fromLevelError(thrown: unknown, action: EngineAction, directory: string): SandboxError {
  const code = errorCodesByLevelCode[codeOf(thrown)] ?? 'ENGINE_IO'
  const advice = code === 'ENGINE_CORRUPTION' ? text('advice.findDamage') : undefined
  return operationError('LevelDB', thrown, messageOf(thrown), code, action, directory, advice)
}

/** Creates the ENGINE_CORRUPTION error for a read of keys that a damaged block of LevelDB covered. */
export const keysLostError = (directory: string): SandboxError =>
  new SandboxError('ENGINE_CORRUPTION', text('dataErrors.keysLost', { directory }), {
    advice: [text('advice.rebuild'), text('advice.acceptLoss')],
    details: { directory, isKnown: true },
  })

/** Converts an error of a user's engine, which can have the code ENGINE_CORRUPTION or one of abstract-level. */
export function fromUserEngineError(
  name: string,
  thrown: unknown,
  action: EngineAction,
  directory: string,
): SandboxError {
  const thrownCode = codeOf(thrown)
  const code = thrownCode === 'ENGINE_CORRUPTION' ? thrownCode : (errorCodesByLevelCode[thrownCode] ?? 'ENGINE_IO')
  return operationError(name, thrown, messageWithLocation(thrown), code, action, directory)
}

/** Creates the ENGINE_IO error for a user's engine that has crashed or given an invalid answer, instead of reporting an error. */
export const engineMalfunction = (errorText: Text): SandboxError =>
  new SandboxError('ENGINE_IO', errorText, { details: { isMalfunction: true } })

/** Returns whether an error comes from {@link engineMalfunction}. */
export const isEngineMalfunction = (thrown: unknown): boolean =>
  SandboxError.is(thrown) && thrown.details['isMalfunction'] === true

/** Converts an error of opening a user's engine to ENGINE_LOCKED or ENGINE_OPEN_FAILED. */
export function fromUserEngineOpenError(name: string, thrown: unknown, directory: string): SandboxError {
  // abstract-level wraps the error of the database.
  const cause = codeOf(thrown) === 'LEVEL_DATABASE_NOT_OPEN' ? ((thrown as Error).cause ?? thrown) : thrown
  const isLocked = ['ENGINE_LOCKED', 'LEVEL_LOCKED'].includes(codeOf(cause))
  return openError(name, cause, messageWithLocation(cause), isLocked, directory, text('engineErrors.correct'))
}

/** Returns an error's message with its line in the user's code, such as `(my-engine.mjs:63)`. */
function messageWithLocation(thrown: unknown): string {
  const [line] = userLinesOf(thrown)
  return line === undefined ? messageOf(thrown) : `${messageOf(thrown).replace(/\.$/, '')} (${formatSourceLine(line)})`
}

/** Converts an error of opening LevelDB to ENGINE_LOCKED or ENGINE_OPEN_FAILED. */
export function fromLevelOpenError(thrown: unknown, directory: string): SandboxError {
  // abstract-level wraps the error of the binding.
  const cause = thrown instanceof Error && !SandboxError.is(thrown) ? (thrown.cause ?? thrown) : thrown
  return openError('LevelDB', cause, messageOf(cause), codeOf(cause) === 'LEVEL_LOCKED', directory)
}

function operationError(
  library: string,
  cause: unknown,
  reason: string,
  code: ErrorCode,
  action: EngineAction,
  directory: string,
  advice?: Text,
): SandboxError {
  if (cause instanceof SandboxError) return cause
  const location = { name: library, path: directory }
  const message = text('engineErrors.failed', {
    ...location,
    doing: text(`engineErrors.${action}`),
    reason: quoteReason(reason),
  })
  return new SandboxError(shortageCodeOf(reason) ?? code, message, {
    details: { directory, doing: action },
    cause,
    advice,
  })
}

function openError(
  library: string,
  cause: unknown,
  reason: string,
  isLocked: boolean,
  directory: string,
  advice = openAdvice(reason),
): SandboxError {
  if (cause instanceof SandboxError) return cause
  const options = { details: { directory }, cause }
  const location = { name: library, path: directory }
  if (isLocked) return new SandboxError('ENGINE_LOCKED', text('engineErrors.isOpenElsewhere', location), options)
  const errorText = text('engineErrors.notOpened', { ...location, reason: quoteReason(reason) })
  const isDamaged = codeOf(cause) === 'ENGINE_CORRUPTION' || indicatesCorruption(reason, directory)
  const details = { directory, ...(isDamaged && { isDamaged: true }) }
  return new SandboxError('ENGINE_OPEN_FAILED', errorText, { details, cause, advice })
}

/** Returns advice for an engine that fails to open. It suggests a rebuild only if the cause is not recognized. */
function openAdvice(reason: string): Sentences {
  const shortage = shortageCodeOf(reason)
  if (shortage === 'DISK_FULL') return text('engineErrors.freeSpace')
  if (shortage === 'DISK_OPEN_FILE_LIMIT') return text('engineErrors.openFileLimit')
  if (/permission denied|read-only file system/i.test(reason)) return text('engineErrors.readOnly')
  return [text('engineErrors.seeLog'), text('advice.rebuild')]
}

function shortageCodeOf(reason: string): ShortageCode | undefined {
  if (/no space left on device|disk quota exceeded|not enough space on the disk/i.test(reason)) return 'DISK_FULL'
  return /too many open files/i.test(reason) ? 'DISK_OPEN_FILE_LIMIT' : undefined
}

/** Returns RocksDB's own message, which the error of a failed batch has in its cause. */
function rocksReason(thrown: unknown): string {
  return messageOf(thrown instanceof Error && thrown.cause instanceof Error ? thrown.cause : thrown)
}

function messageOf(thrown: unknown): string {
  return messageOfThrown(thrown).trim()
}

function codeOf(thrown: unknown): string {
  return thrown instanceof Error && 'code' in thrown ? String(thrown.code) : ''
}

function quoteReason(reason: string): Text {
  return text('engineErrors.quoted', { text: reason.replace(/[^.]$/, '$&.') })
}
