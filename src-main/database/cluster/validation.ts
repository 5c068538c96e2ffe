// Validates files, messages and options with zod, and words its first issue as one of our errors. These schemas use
// `zod/mini`, of which the bundler keeps only the parts in use, because every node loads them.

import * as z from 'zod/mini'
import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'

/** A safe integer within the bounds, which are inclusive. */
export const integer = (min: number, max = Number.MAX_SAFE_INTEGER) =>
  z.custom<number>(
    (value) => Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max,
    `${min} … ${max}`,
  )

export const nonEmptyString = z.string().check(z.minLength(1, '"…"'))
export const stringRecord = z.record(z.string(), z.string())

/** A field that may be missing, for types that always have the field. */
export const orUndefined = <Schema extends z.ZodMiniType>(schema: Schema) =>
  z.pipe(
    z.optional(schema),
    z.transform((value) => value),
  )

/**
 * Returns a value as its schema reads it.
 * @param document the name of the whole in errors, such as `workspace.json`
 * @throws SandboxError with `code`, which names the first invalid field and its possible values
 */
export function validate<Schema extends z.ZodMiniType>(
  schema: Schema,
  value: unknown,
  document: string,
  code: ErrorCode = 'INVALID_ARGUMENT',
): z.output<Schema> {
  const result = schema.safeParse(value, { reportInput: true, error: possibleValues })
  if (result.success) return result.data
  const { path = [], input, message: possible = '' } = innermostIssue(result.error.issues[0]) ?? {}
  const field = z.core.toDotPath(path)
  const given = input === undefined ? text('clusterErrors.missing') : describeValue(input).slice(0, 80)
  const errorText = text('clusterErrors.wrongField', { field, document, given, possible })
  throw new SandboxError(code, errorText, { details: { field } })
}

/** Parses JSON, and validates it as {@link validate} does. */
export function parseJson<Schema extends z.ZodMiniType>(
  schema: Schema,
  json: string | Uint8Array,
  document: string,
  code: ErrorCode = 'INVALID_ARGUMENT',
): z.output<Schema> {
  let value: unknown
  try {
    value = JSON.parse(typeof json === 'string' ? json : new TextDecoder().decode(json))
  } catch (cause) {
    const reason = SandboxError.from(cause).message
    throw new SandboxError(code, text('clusterErrors.notJson', { document, reason }), { cause })
  }
  return validate(schema, value, document, code)
}

const EXAMPLES: Readonly<Record<string, string>> = {
  string: '"…"',
  boolean: 'true, false',
  array: '[…]',
  object: '{…}',
  record: '{…}',
}

/** Shows the valid values as JSON, which needs no translation. */
function possibleValues(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code === 'invalid_value') return issue.values.join(', ')
  return issue.code === 'invalid_type' ? (EXAMPLES[issue.expected] ?? issue.expected) : undefined
}

type Issue = Pick<z.core.$ZodIssue, 'path' | 'input' | 'message'>

/** For a union, returns the issue of the alternative that the value comes closest to; among equals, the last. */
function innermostIssue(issue: z.core.$ZodIssue | undefined): Issue | undefined {
  if (issue?.code !== 'invalid_union') return issue
  const closeness = ({ path, input }: Issue) => 2 * path.length + Number(input !== undefined)
  const alternatives = issue.errors.flatMap(([first]) => innermostIssue(first) ?? [])
  const closest = alternatives.sort((one, other) => closeness(one) - closeness(other)).at(-1)
  return closest === undefined ? issue : { ...closest, path: [...issue.path, ...closest.path] }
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
