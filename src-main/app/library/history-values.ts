// Turns a user's data into texts that `===` can compare. Under Jest, `instanceof` fails for values of another realm.

import { Buffer, isUtf8 } from 'node:buffer'
import { isDate, isMap, isSet, isUint8Array } from 'node:util/types'
import { SandboxError } from '#base/errors/sandbox-error'

const MAX_DEPTH = 100

/**
 * Returns a text that is equal for equal results. Bytes equal their UTF-8 text, undefined equals null, 7n equals 7, and
 * the order of fields, Maps and Sets does not count.
 * @throws SandboxError INVALID_ARGUMENT for a function, a symbol, an instance of a class, or a value that contains itself
 */
export const showValue = (value: unknown): string => textOf(value, false, 0)

/** Returns a text that is equal only for states which no model can distinguish. @throws as {@link showValue} */
export const stateKey = (state: unknown): string => textOf(state, true, 0)

function textOf(value: unknown, isExact: boolean, depth: number): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'number' || typeof value === 'boolean') return String(value)
  if (typeof value === 'bigint') return isExact ? `${value}n` : String(value)
  if (value === undefined || value === null) return isExact ? String(value) : 'null'
  if (depth > MAX_DEPTH) throw notData('a value that contains itself')
  const inner = (each: unknown) => textOf(each, isExact, depth + 1)
  const list = (texts: string[]) => (isExact ? texts : texts.toSorted()).join(', ')
  if (Array.isArray(value)) return `[${Array.from(value, inner).join(', ')}]`
  if (isUint8Array(value)) {
    const bytes = Buffer.from(value)
    return !isExact && isUtf8(bytes) ? JSON.stringify(bytes.toString()) : `<${bytes.toString('hex')}>`
  }
  if (isDate(value)) return `Date(${value.toJSON()})`
  if (isSet(value)) return `Set {${list(Array.from(value, inner))}}`
  if (isMap(value)) return `Map {${list(Array.from(value, inner))}}`
  if (typeof value !== 'object') throw notData(`a ${typeof value}`)
  const prototype = Object.getPrototypeOf(value) as object | null
  // Its private fields could differ without a trace.
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null)
    throw notData(`an instance of ${prototype.constructor.name}`)
  const nameOf = (name: string) => (/^\w+$/.test(name) ? name : JSON.stringify(name))
  return `{${list(Object.entries(value).map(([name, field]) => `${nameOf(name)}: ${inner(field)}`))}}`
}

const notData = (what: string): SandboxError =>
  new SandboxError(
    'INVALID_ARGUMENT',
    `A history cannot compare ${what}. Use primitives, bytes, dates, arrays, plain objects, Maps and Sets as inputs, results and states.`,
  )
