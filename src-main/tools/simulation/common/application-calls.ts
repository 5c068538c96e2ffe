// The calls of a user's code, as they travel between threads and stand in run files: `call queue.ts:14 jobs put ["a","1"]`.
// Arguments and results are JSON. A value that JSON lacks is an object with one tag, such as `{"$bytes":"00ff"}`.

import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import { textOfBytes, visibleText } from '#base/strings/visible-text'

/** The name of the client in the log of requests, before the number of the call's row. */
export const APPLICATION_CLIENT = 'application'

const MAX_SHOWN_CHARACTERS = 36

/** A call of a method of the cluster, the client, a table, a transaction or a scan. */
export interface CallStatement {
  /** The file and line of the call, such as `queue.ts:14`. */
  readonly site: string
  /** The handle of the object: `cluster`, `client`, the name of a table, or a name such as `transaction#2`. */
  readonly target: string
  readonly method: string
  /** The list of arguments, as {@link encodeValue} writes it. */
  readonly args: string
}

/** Whether a value is a built-in of this name. `instanceof` fails for the values of another realm, as under Jest. */
const isBuiltIn = (value: object, name: string): boolean => Object.prototype.toString.call(value) === `[object ${name}]`

/**
 * Writes a value as JSON. Any iterable becomes a list.
 * @param handleOf returns the handle of an object that has one
 * @throws RangeError if the value contains itself; the errors of its getters and iterators
 */
export function encodeValue(root: unknown, handleOf: (value: object) => string | undefined): string {
  const encode = (value: unknown): unknown => {
    if (value === undefined) return { $undefined: true }
    if (typeof value === 'bigint') return { $bigint: String(value) }
    if (Object.is(value, -0)) return { $number: '-0' }
    if (typeof value === 'number' && !Number.isFinite(value)) return { $number: String(value) }
    // No method takes a function, a symbol or a date, and each refuses an empty object in its place.
    if (typeof value === 'function' || typeof value === 'symbol') return {}
    if (typeof value !== 'object' || value === null) return value
    const handle = handleOf(value)
    if (handle !== undefined) return { $handle: handle }
    if (isBuiltIn(value, 'Uint8Array')) return { $bytes: bytesToHex(value as Uint8Array) }
    if (Symbol.iterator in value) return Array.from(value as Iterable<unknown>, encode)
    const fields = Object.entries(value).map(([name, field]) => [name, encode(field)] as const)
    return fields.some(([name]) => name.startsWith('$')) ? { $fields: fields } : Object.fromEntries(fields)
  }
  return JSON.stringify(encode(root))
}

/** The objects that a reader makes for bytes and for handles. */
export interface Revivers {
  bytes(bytes: Uint8Array): unknown
  handle(name: string): unknown
}

/** Reverses {@link encodeValue}. @throws SyntaxError, TypeError or RangeError for a text that it has not written */
export function decodeValue(json: string, revivers: Revivers): unknown {
  const decodeFields = (fields: ReadonlyArray<readonly [string, unknown]>) =>
    Object.fromEntries(fields.map(([name, field]) => [name, decode(field)]))
  const decode = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) return value.map(decode)
    if ('$undefined' in value) return undefined
    if ('$bigint' in value) return BigInt(String(value.$bigint))
    if ('$number' in value) return Number(value.$number)
    if ('$handle' in value) return revivers.handle(String(value.$handle))
    if ('$bytes' in value) return revivers.bytes(hexToBytes(String(value.$bytes)) ?? new Uint8Array())
    return decodeFields('$fields' in value ? (value.$fields as Array<[string, unknown]>) : Object.entries(value))
  }
  return decode(JSON.parse(json))
}

/** A part of a value that is already formatted. */
class Formatted {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

const decodeForDisplay = (json: string): unknown =>
  decodeValue(json, {
    bytes: (bytes) => new Formatted(`'${textOfBytes(bytes)}'`),
    handle: (name) => new Formatted(visibleText(name)),
  })

/** Returns whether a text is a list of arguments. */
export function isArgumentList(json: string): boolean {
  try {
    return Array.isArray(decodeForDisplay(json))
  } catch {
    return false
  }
}

function format(value: unknown): string {
  if (value instanceof Formatted) return value.text
  if (typeof value === 'string') return `'${visibleText(value)}'`
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return `[${value.map(format).join(', ')}]`
  const fields = Object.entries(value).map(([name, field]) => `${visibleText(name)}: ${format(field)}`)
  return `{ ${fields.join(', ')} }`
}

function abbreviate(text: string): string {
  const characters = Array.from(text.slice(0, 2 * MAX_SHOWN_CHARACTERS + 2))
  return characters.length > MAX_SHOWN_CHARACTERS ? `${characters.slice(0, MAX_SHOWN_CHARACTERS).join('')}…` : text
}

/** Formats an encoded value on one short line, much as it is written in JavaScript. */
export const formatValue = (json: string): string => abbreviate(format(decodeForDisplay(json)))

/** Formats a call on one short line, such as `jobs.put('a', '1')`. */
export function formatCall({ target, method, args }: Omit<CallStatement, 'site'>): string {
  const values = (decodeForDisplay(args) as unknown[]).map((value) => abbreviate(format(value)))
  return `${abbreviate(visibleText(target))}.${abbreviate(visibleText(method))}(${values.slice(0, 4).join(', ')})`
}

/** Formats the file and line of a call, which a run file may have replaced with any text. */
export const formatSite = (site: string): string => abbreviate(visibleText(site))
