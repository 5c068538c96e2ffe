import type { SandboxError } from '#base/errors/sandbox-error'
import type { CallStatement } from '../common/application-calls'
import type { GatedMessage } from './call-gates'

/** A call of the user's code with its outcome. It is the response to the action `call`. Its positions are events. */
export class ApplicationCall {
  readonly statement: CallStatement
  readonly askedAt: number
  endedAt: number | undefined
  /** The result as `encodeValue` writes it, until the user's code has it. The Lab keeps only {@link shownResult}. */
  result: string | undefined
  /** The result in a few characters, if it is worth showing. A missing row is, but a handle or the `undefined` of a put is not. */
  shownResult: string | undefined
  /** The handle of the result, if it has one. */
  handle: string | undefined
  error: SandboxError | undefined

  constructor(statement: CallStatement, askedAt: number) {
    this.statement = statement
    this.askedAt = askedAt
  }

  get isOutcomeUnknown(): boolean {
    return this.error?.code === 'CLIENT_OUTCOME_UNKNOWN'
  }
}

/** A message of the user's client that was lost or delayed. It is the response to the action that did so. */
export class MessageFault {
  readonly message: GatedMessage
  /** The event at which the client learned of the loss, or the delay ended. */
  passedAt: number | undefined
  readonly #candidates: readonly ApplicationCall[]

  /** @param candidates the calls that were in flight when the message was hit */
  constructor(message: GatedMessage, candidates: readonly ApplicationCall[]) {
    this.message = message
    this.#candidates = candidates
  }

  /**
   * The call to which the message belongs, if the run so far proves it. Calls share their client, so a message does not
   * name its call.
   */
  get call(): ApplicationCall | undefined {
    const { passedAt = Infinity, message } = this
    let calls = this.#candidates.filter(({ endedAt = Infinity }) => endedAt >= passedAt)
    // The client does not repeat a write whose answer is lost, unless it belongs to a transaction.
    if (typeof message.fate === 'string' && message.method.startsWith('Kv') && !message.isRead && calls.length > 1)
      calls = calls.filter((call) => call.isOutcomeUnknown && call.endedAt === passedAt)
    if (message.fate === 'cut-off' && message.commits !== undefined && calls.length > 1)
      calls = calls.filter((call) => call.isOutcomeUnknown && call.statement.method === 'commit')
    return calls.length === 1 ? calls[0] : undefined
  }
}
