import { readSentences } from '#locales/base/text'
import { render, type Rendering, type Sentences } from '#locales/text'
import { errorCodes, type ErrorCode } from './error-codes'
import { withoutRepeatedAdvice } from './repeated-advice'

/** A value in the details of an error. It is plain data, which survives serialization. */
export type ErrorDetail =
  | string
  | number
  | bigint
  | boolean
  | null
  | readonly ErrorDetail[]
  | { readonly [name: string]: ErrorDetail }

export type ErrorDetails = Readonly<Record<string, ErrorDetail>>

/** An error as sent to another process, without its stack. */
export interface SerializedSandboxError {
  readonly code: ErrorCode
  readonly message: string
  readonly details: ErrorDetails
  /** The translatable form of the message. It is absent if the message comes from another program. */
  readonly text?: Sentences | undefined
  readonly advice?: Sentences | undefined
}

/** The only error class. Its message says what failed, where, and what to do; code compares `code`. */
export class SandboxError extends Error {
  override readonly name = 'SandboxError'
  readonly code: ErrorCode
  readonly details: ErrorDetails
  readonly text: Sentences | undefined
  readonly advice: Sentences | undefined

  /**
   * Creates an error.
   * @param description what failed and where: a text of the catalogue, or the message of another program
   * @param options.advice what to do, if `description` is a catalogue text; it appears once, at the end of the message
   * @param options.message the message as another process sent it; by default the text in English
   */
  constructor(
    code: ErrorCode,
    description: Sentences | string,
    options: {
      readonly details?: ErrorDetails | undefined
      readonly cause?: unknown
      readonly advice?: Sentences | undefined
      readonly message?: string | undefined
    } = {},
  ) {
    const { details = {}, cause, advice, message } = options
    const deduplicatedText = typeof description === 'string' ? description : withoutRepeatedAdvice(description, advice)
    super(message ?? formatMessage(deduplicatedText, advice), cause === undefined ? undefined : { cause })
    this.code = code
    this.details = details
    this.text = typeof deduplicatedText === 'string' ? undefined : deduplicatedText
    this.advice = advice
  }

  /** The message with its advice, in translatable form if it has one, for quoting in another text. */
  get fullText(): Sentences | string {
    if (this.text === undefined) return this.message
    return this.advice === undefined ? this.text : [this.text, this.advice]
  }

  static is(value: unknown, code?: ErrorCode): value is SandboxError {
    return value instanceof SandboxError && (code === undefined || value.code === code)
  }

  /** Returns a SandboxError unchanged, and wraps any other thrown value in one with this code. */
  static from(thrown: unknown, code: ErrorCode = 'INTERNAL'): SandboxError {
    if (thrown instanceof SandboxError) return thrown
    const message = thrown instanceof Error ? thrown.message : String(thrown)
    return new SandboxError(code, message, { cause: thrown })
  }

  serialize(): SerializedSandboxError {
    const { code, message, details, text, advice } = this
    return { code, message, details, ...(text !== undefined && { text }), ...(advice !== undefined && { advice }) }
  }

  /** Rebuilds a serialized error. An unknown code becomes INTERNAL, and an unknown text falls back to the plain message. */
  static deserialize(data: SerializedSandboxError): SandboxError {
    const isKnownCode = Object.hasOwn(errorCodes, data.code)
    const details = isKnownCode ? data.details : { ...data.details, unknownCode: data.code }
    return new SandboxError(isKnownCode ? data.code : 'INTERNAL', readSentences(data.text) ?? data.message, {
      details,
      advice: readSentences(data.advice),
      message: data.message,
    })
  }
}

function formatMessage(
  description: Sentences | string,
  advice: Sentences | undefined,
  rendering: Rendering = {},
): string {
  return render(advice === undefined ? description : [description, advice], rendering)
}

/**
 * Renders an error's English message for one reader. A message that is not made from the error's text stays as it is, so
 * this cannot hide keys.
 */
export function errorMessage(error: Omit<SerializedSandboxError, 'code' | 'details'>, rendering: Rendering): string {
  const { text, advice } =
    error instanceof SandboxError ? error : { text: readSentences(error.text), advice: readSentences(error.advice) }
  const isFromText = text !== undefined && formatMessage(text, advice) === error.message
  return isFromText ? formatMessage(text, advice, rendering) : error.message
}
