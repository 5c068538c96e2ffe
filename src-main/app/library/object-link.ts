// Lets one thread use the objects of another. RemoteCalls cannot do that: it passes no functions or iterators, and birpc
// takes its ids from `Math.random`, which tests replace. This file uses no timer, and none of the globals that jsdom has.

import { AsyncResource } from 'node:async_hooks'
import { Buffer } from 'node:buffer'
import { isDate, isUint8Array } from 'node:util/types'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { methodsOf } from '#base/methods-of'
import { withPlainRows } from './plain-rows'

type Fields = ReadonlyArray<readonly [name: string, value: Wire]>
type Methods = ReadonlyArray<readonly [name: string, isEnumerable: boolean]>
type Method = (...args: unknown[]) => unknown

/** A value in a message. With an `id`, the sender keeps the original until the receiver releases it. */
type Wire =
  | { readonly kind: 'plain'; readonly value: unknown }
  | { readonly kind: 'list'; readonly items: readonly Wire[] }
  | { readonly kind: 'data'; readonly fields: Fields }
  | { readonly kind: 'rows'; readonly names: readonly string[]; readonly cells: readonly unknown[] }
  | { readonly kind: 'object'; readonly id: number; readonly fields: Fields; readonly methods: Methods }
  | { readonly kind: 'error'; readonly id: number; readonly error: SerializedSandboxError }
  | { readonly kind: 'function' | 'returned'; readonly id: number }

export type LinkMessage =
  | { readonly kind: 'call'; readonly call: number; readonly id: number; readonly name: string; readonly args: Wire }
  | { readonly kind: 'resolve' | 'reject'; readonly call: number; readonly value: Wire }
  | { readonly kind: 'release'; readonly id: number }

/** The parts in which the two ends of a link differ. */
export interface LinkEnd {
  readonly post: (message: LinkMessage) => void
  /** The object whose methods the other end calls with {@link ObjectLink.callRoot}. */
  readonly root?: object
  /** Converts the result of a local function before it is sent. */
  readonly prepareResult: (result: unknown) => unknown
  /** Makes the local method for a remote one. */
  readonly wrapMethod?: (name: string, call: (args: unknown[], site: Error) => Promise<unknown>) => Method | undefined
  /** Receives whether any call awaits its answer. */
  readonly onBusy?: (isBusy: boolean) => void
}

const ROOT_ID = 0

/** Hides a value from the other end, which can only pass it back. */
export class Opaque {
  readonly value: unknown

  constructor(value: unknown) {
    this.value = value
  }
}

/**
 * One end of a link between two threads. Data is copied into the arrays, objects and Buffers of the receiver's realm.
 * Functions and methods become asynchronous. An object with methods, or an error, is the original again when it returns.
 */
export class ObjectLink {
  readonly #end: LinkEnd
  readonly #originals = new Map<number, unknown>()
  readonly #remoteIds = new WeakMap<object, number>()
  readonly #releases = new FinalizationRegistry<number>((id) => this.#end.post({ kind: 'release', id }))
  readonly #calls = new Map<number, (kind: 'resolve' | 'reject', value: Wire) => void>()
  #lastId = ROOT_ID
  #closeError: Wire | undefined

  constructor(end: LinkEnd) {
    this.#end = end
    this.#originals.set(ROOT_ID, end.root)
  }

  /** Calls a method of the other end's root. @param site has the stack for the error of the call */
  callRoot(name: string, args: unknown[], site: Error): Promise<unknown> {
    return this.#call(undefined, name, args, site)
  }

  readonly receive = (message: LinkMessage): void => {
    if (message.kind === 'call') void this.#answer(message)
    else if (message.kind === 'release') this.#originals.delete(message.id)
    else this.#calls.get(message.call)?.(message.kind, message.value)
  }

  /** Rejects all pending and later calls. The first error stays. */
  close(error: SandboxError): void {
    this.#closeError ??= { kind: 'error', id: ROOT_ID, error: error.serialize() }
    for (const settle of this.#calls.values()) settle('reject', this.#closeError)
  }

  #call(target: object | undefined, name: string, given: unknown[], site: Error): Promise<unknown> {
    const id = (target && this.#remoteIds.get(target)) ?? ROOT_ID
    return new Promise((resolve, reject) => {
      const call = ++this.#lastId
      try {
        const args = withPlainRows(target, name, given)
        this.#end.post({ kind: 'call', call, id, name, args: this.#encode(args) })
      } catch (cause) {
        throw new SandboxError(
          'INVALID_ARGUMENT',
          `An argument of ${name}() contains itself or a symbol, or cannot be read.`,
          { cause },
        )
      }
      this.#calls.set(call, (kind, wire) => {
        this.#calls.delete(call)
        if (this.#calls.size === 0) this.#end.onBusy?.(false)
        const value = this.#decode(wire)
        if (kind === 'resolve') resolve(value)
        else reject(wire.kind === 'error' ? withStack(value as Error, site) : value)
      })
      if (this.#closeError !== undefined) this.#calls.get(call)?.('reject', this.#closeError)
      else if (this.#calls.size === 1) this.#end.onBusy?.(true)
    })
  }

  async #answer({ call, id, name, args }: LinkMessage & { readonly kind: 'call' }): Promise<void> {
    try {
      const target = this.#originals.get(id) as Record<string, Method>
      const method = (typeof target === 'function' ? target : target[name]) as Method
      const result = await method.apply(target, this.#decode(args) as unknown[])
      this.#end.post({ kind: 'resolve', call, value: this.#encode(this.#end.prepareResult(result)) })
    } catch (thrown) {
      const error = thrown instanceof Error ? SandboxError.from(thrown) : undefined
      const value = this.#returned(thrown) ?? {
        kind: 'error',
        id: this.#keep(thrown),
        error: error?.serialize() ?? { code: 'INTERNAL', message: typeof thrown, details: {} },
      }
      this.#end.post({ kind: 'reject', call, value })
    }
  }

  #keep(original: unknown): number {
    this.#originals.set(++this.#lastId, original)
    return this.#lastId
  }

  #returned(value: unknown): Wire | undefined {
    const id = this.#remoteIds.get(value as object)
    return id === undefined ? undefined : { kind: 'returned', id }
  }

  readonly #encode = (value: unknown): Wire => {
    // A function runs in the context of the call that has passed it, which loggers read from AsyncLocalStorage.
    if (typeof value === 'function') return { kind: 'function', id: this.#keep(AsyncResource.bind(value as Method)) }
    if (typeof value !== 'object' || value === null || isDate(value)) return { kind: 'plain', value }
    // A view would be sent with all of its buffer.
    if (isUint8Array(value)) return { kind: 'plain', value: new Uint8Array(value) }
    if (value instanceof Opaque) return { kind: 'object', id: this.#keep(value.value), fields: [], methods: [] }
    if (Symbol.iterator in value) {
      const items = Array.from(value as Iterable<unknown>)
      // A stand-in looks like a row, because its methods need not be enumerable.
      const rows = items.some((item) => this.#remoteIds.has(item as object)) ? undefined : asRows(items)
      return rows ?? { kind: 'list', items: items.map(this.#encode) }
    }
    // jsdom has a URL class of its own.
    if (Object.prototype.toString.call(value) === '[object URL]') return { kind: 'plain', value: (value as URL).href }
    const returned = this.#returned(value)
    if (returned !== undefined) return returned
    const methods = methodsOf(value)
    const fields = Object.entries(value)
      .filter(([name]) => !methods.includes(name))
      .map(([name, field]) => [name, this.#encode(field)] as const)
    if (methods.length === 0) return { kind: 'data', fields }
    // The methods of a class must not become the columns of a row.
    const described = methods.map((name) => [name, Object.hasOwn(value, name)] as const)
    return { kind: 'object', id: this.#keep(value), fields, methods: described }
  }

  readonly #decode = (wire: Wire): unknown => {
    switch (wire.kind) {
      case 'plain':
        return inOwnRealm(wire.value)
      case 'list':
        return Array.from(wire.items, this.#decode)
      case 'data':
        return Object.fromEntries(wire.fields.map(([name, field]) => [name, this.#decode(field)]))
      case 'rows':
        return rowsOf(wire.names, wire.cells)
      case 'returned':
        return this.#originals.get(wire.id)
      case 'function':
        return this.#methodOf(this.#adopt(wire.id, {}), '')
      case 'error': {
        const details = this.#decode(this.#encode(wire.error.details)) as SandboxError['details']
        return this.#adopt(wire.id, SandboxError.deserialize({ ...wire.error, details }))
      }
      case 'object': {
        const object = this.#adopt(wire.id, this.#decode({ kind: 'data', fields: wire.fields }) as object)
        for (const [name, enumerable] of wire.methods)
          Object.defineProperty(object, name, {
            value: this.#methodOf(object, name),
            enumerable,
            writable: true,
            configurable: true,
          })
        return object
      }
    }
  }

  #adopt<Local extends object>(id: number, local: Local): Local {
    this.#remoteIds.set(local, id)
    this.#releases.register(local, id)
    return local
  }

  /** The method refers to its object, so the original stays while a user has only the method. */
  #methodOf(object: object, name: string): Method {
    const call = (args: unknown[], site: Error) => this.#call(object, name, args, site)
    return this.#end.wrapMethod?.(name, call) ?? ((...args) => call(args, new Error()))
  }
}

const inOwnRealm = (value: unknown): unknown => (isUint8Array(value) ? Buffer.from(value.buffer) : value)

/**
 * Encodes a list as one list of cells, if its items are plain objects with the same names and simple values. Describing
 * each row by itself would take longer than reading it from the cluster.
 */
function asRows(items: readonly unknown[]): Wire | undefined {
  const cells: unknown[] = []
  let names: readonly string[] = []
  for (const item of items) {
    const prototype: unknown = typeof item === 'object' && item !== null ? Object.getPrototypeOf(item) : null
    // The test's realm has an `Object.prototype` of its own.
    if (prototype === null || Object.getPrototypeOf(prototype) !== null || Symbol.iterator in (item as object))
      return undefined
    const ownNames = Object.keys(item as object)
    if (cells.length === 0) names = ownNames
    if (names.length === 0 || ownNames.length !== names.length) return undefined
    for (const [position, name] of ownNames.entries()) {
      const cell = (item as Record<string, unknown>)[name]
      const isSimple = typeof cell === 'object' ? cell === null || isUint8Array(cell) : typeof cell !== 'function'
      if (!isSimple || name !== names[position]) return undefined
      cells.push(typeof cell === 'object' && cell !== null ? new Uint8Array(cell as Uint8Array) : cell)
    }
  }
  return { kind: 'rows', names, cells }
}

function rowsOf(names: readonly string[], cells: readonly unknown[]): object[] {
  // A copy of this object has all names as its own properties, even `__proto__`.
  const emptyRow = Object.fromEntries(names.map((name): [string, unknown] => [name, undefined]))
  const rows: object[] = []
  for (let position = 0; position < cells.length;) {
    const row = { ...emptyRow }
    for (const name of names) row[name] = inOwnRealm(cells[position++])
    rows.push(row)
  }
  return rows
}

/** Gives an error the stack of an earlier call, which names the line of the user. */
export const withStack = (error: Error, site: Error): Error =>
  Object.assign(error, { stack: `${error.name}: ${error.message}${site.stack?.replace(/^.*/, '') ?? ''}` })
