import type { NodeId } from './model/node-id'

/** Stable codes. The core has its own error class because it imports nothing; its driver converts the errors. */
export const raftErrorCodes = {
  INVALID_CONFIG: 'the configuration is never valid',
  INVALID_ARGUMENT: 'the argument is never valid',
  /** A second Ready before advance(), or advance() with asynchronous storage. */
  OUT_OF_ORDER: 'the call is not allowed now',
  MALFORMED_CONF_CHANGE: 'the configuration change cannot be decoded',
  /** The change is not allowed in the current configuration. Nothing was changed. */
  CONF_CHANGE_REFUSED: 'the configuration change is not allowed now',
  INVALID_CONF_STATE: 'the membership is inconsistent',
  /** An invariant of Raft does not hold, because of a bug or damaged storage. The node must stop. */
  INVARIANT_VIOLATED: 'an invariant does not hold',
} as const

export type RaftErrorCode = keyof typeof raftErrorCodes

/** An error of the core. Refusals in normal operation are returned as values instead, see {@link Refusal}. */
export class RaftError extends Error {
  override readonly name: string = 'RaftError'
  readonly code: RaftErrorCode

  constructor(code: RaftErrorCode, message: string) {
    super(message)
    this.code = code
  }
}

/** A bug or damaged storage. The driver must stop the node without writing its last output. */
export class RaftInvariantError extends RaftError {
  override readonly name = 'RaftInvariantError'

  constructor(message: string) {
    super('INVARIANT_VIOLATED', message)
  }
}

/** Why a message or proposal had no effect. Refusals are values, because a healthy cluster has them, too. */
export const refusalCodes = {
  NO_LEADER: 'no leader is known',
  /** The proposal was dropped: this node is not the leader and does not forward. The leader is the hint. */
  NOT_LEADER: 'this node is not the leader',
  NOT_A_MEMBER: 'this node is no longer a member',
  TRANSFER_IN_PROGRESS: 'leadership is being transferred',
  UNCOMMITTED_LIMIT: 'too much is uncommitted',
  INDEX_EXHAUSTED: 'indexes are used up',
  /** An internal message type arrived from another node. */
  LOCAL_MESSAGE: 'a local message came from outside',
  /** A response came from a node that is not a member, such as one removed meanwhile. */
  UNKNOWN_PEER: 'the sender is not a member',
  WRONG_RECEIVER: 'the message is for another node',
  UNKNOWN_MESSAGE_TYPE: 'the message type is not known',
  /** A field of the message is missing, of the wrong kind, negative, or beyond 2^53 - 1. */
  MALFORMED_MESSAGE: 'the message is malformed',
} as const

export type RefusalCode = keyof typeof refusalCodes

export interface Refusal {
  readonly code: RefusalCode
  readonly message: string
  /** The leader as far as this node knows, 0 if unknown. */
  readonly leader: NodeId
}

/** Receives the node's log lines, without line breaks. Transcripts compare them word for word. */
export interface RaftLogger {
  /** Detail that matters when a single follower is looked at. */
  debug(line: string): void
  /** Changes of role, term, vote and membership. */
  info(line: string): void
  /** Something was refused or given up, and an operator may want to know. */
  warning(line: string): void
  /** A request that this configuration cannot serve safely. */
  error(line: string): void
  /** The last line before a {@link RaftInvariantError} is thrown. */
  fatal(line: string): void
}

const ignore = (): void => undefined

export const silentLogger: RaftLogger = { debug: ignore, info: ignore, warning: ignore, error: ignore, fatal: ignore }

/** Logs a violated invariant. @throws RaftInvariantError always */
export function violated(logger: RaftLogger, sentence: string): never {
  logger.fatal(sentence)
  throw new RaftInvariantError(sentence)
}
