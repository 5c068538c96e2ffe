import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { readSentences, text } from '#locales/database/text'
import type { Sentences } from '#locales/text'

/** Reads untrusted data field by field. Errors name the invalid field. */
export class PlainData {
  readonly #value: unknown
  /** The path of this value in the document, such as `settings.raft.tickMs`. */
  readonly #path: string
  readonly #document: string
  readonly #code: ErrorCode

  /** Wraps a value. Errors have the given `code` and name the `document`, such as `workspace.json`. */
  constructor(value: unknown, document: string, code: ErrorCode = 'INVALID_ARGUMENT', path = '') {
    this.#value = value
    this.#document = document
    this.#code = code
    this.#path = path
  }

  /**
   * Parses a JSON document for reading.
   * @throws SandboxError if the text is not JSON.
   */
  static parse(json: string, document: string, code: ErrorCode = 'INVALID_ARGUMENT'): PlainData {
    try {
      return new PlainData(JSON.parse(json), document, code)
    } catch (cause) {
      throw new SandboxError(
        code,
        text('clusterErrors.notJson', { document, reason: SandboxError.from(cause).message }),
        {
          cause,
        },
      )
    }
  }

  /** The value as it was given. */
  get value(): unknown {
    return this.#value
  }

  get exists(): boolean {
    return this.#value !== undefined
  }

  /** Returns a reader for a field of this object. The field may be missing; see {@link exists}. */
  field(name: string): PlainData {
    if (typeof this.#value !== 'object' || this.#value === null || Array.isArray(this.#value)) {
      throw this.#invalid('{…}')
    }
    const fields = this.#value as Record<string, unknown>
    const value = Object.hasOwn(fields, name) ? fields[name] : undefined
    return new PlainData(value, this.#document, this.#code, this.#path === '' ? name : `${this.#path}.${name}`)
  }

  /** Returns a reader for a field of this object, or undefined if the field is missing. */
  optional(name: string): PlainData | undefined {
    const field = this.field(name)
    return field.exists ? field : undefined
  }

  get isText(): boolean {
    return typeof this.#value === 'string'
  }

  /** Returns the names of this object's fields. */
  fieldNames(): readonly string[] {
    if (typeof this.#value !== 'object' || this.#value === null) throw this.#invalid('{…}')
    return Object.keys(this.#value)
  }

  /** Reads an object whose values are all strings. */
  texts(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.fieldNames().map((name) => [name, this.field(name).string()]))
  }

  /** Reads a string that is not empty. */
  text(): string {
    if (typeof this.#value === 'string' && this.#value !== '') return this.#value
    throw this.#invalid('"…"')
  }

  /** Reads a string, which may be empty. */
  string(): string {
    if (typeof this.#value === 'string') return this.#value
    throw this.#invalid('"…"')
  }

  /** Reads a message: a catalogue text of this program, or a plain string from another one. */
  sentences(): string | Sentences {
    const message = typeof this.#value === 'string' ? this.#value : readSentences(this.#value)
    if (message === undefined) throw this.#invalid('{ id, parameters }')
    return message
  }

  boolean(): boolean {
    if (typeof this.#value === 'boolean') return this.#value
    throw this.#invalid('true, false')
  }

  bytes(): Uint8Array {
    if (this.#value instanceof Uint8Array) return this.#value
    throw this.#invalid('bytes')
  }

  /** Reads a safe integer within the bounds, which are inclusive. */
  integer(min: number, max: number = Number.MAX_SAFE_INTEGER): number {
    const value = this.#value
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= min && value <= max) return value
    throw this.#invalid(`${min} … ${max}`)
  }

  oneOf<Choice extends string>(choices: readonly Choice[]): Choice {
    const match = choices.find((choice) => choice === this.#value)
    if (match !== undefined) return match
    throw this.#invalid(choices.join(', '))
  }

  list(): readonly PlainData[] {
    if (!Array.isArray(this.#value)) throw this.#invalid('[…]')
    return this.#value.map(
      (value, index) => new PlainData(value, this.#document, this.#code, `${this.#path}[${index}]`),
    )
  }

  /** Creates the error for an invalid value. `possible` shows the valid values as JSON, which needs no translation. */
  #invalid(possible: string): SandboxError {
    const given = this.#value === undefined ? text('clusterErrors.missing') : describeValue(this.#value).slice(0, 80)
    const wrong = { field: this.#path, document: this.#document, given, possible }
    return new SandboxError(this.#code, text('clusterErrors.wrongField', wrong), { details: { field: this.#path } })
  }
}

/** Returns a value as JSON, or its type if JSON cannot show it. The library passes any values of its users. */
function describeValue(value: unknown): string {
  if (typeof value === 'number' || typeof value === 'bigint')
    return typeof value === 'bigint' ? `${value}n` : String(value)
  try {
    return JSON.stringify(value) ?? typeof value
  } catch {
    // It has a cycle or a bigint inside.
    return typeof value
  }
}
