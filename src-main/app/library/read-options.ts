// Checks what users pass to the library. JavaScript has no types, and a misspelt option must not be ignored.

import { fileURLToPath } from 'node:url'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeExactly } from '#base/strings/well-formed-text'
import { TOPOLOGY_LIMITS } from '#database/cluster/cluster-topology'
import { PlainData } from '#database/cluster/plain-data'
import { parseNodeName } from '#database/model/node-number'
import { text } from '#locales/app/text'
import type { Bytes, NodeName } from './library-types'

/** Reads an object of options. @throws SandboxError INVALID_ARGUMENT if it has another one than `names` */
export function readOptions(options: unknown, method: string, names: readonly string[]): PlainData {
  const advice = text('advice.oneOf', { names: names.join(', ') })
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new SandboxError('INVALID_ARGUMENT', text('libraryErrors.notOptions', { method }), { advice })
  const data = new PlainData(options, `${method}()`)
  const unknown = data.fieldNames().find((name) => !names.includes(name))
  if (unknown === undefined) return data
  throw new SandboxError('INVALID_ARGUMENT', text('libraryErrors.unknownOption', { method, option: unknown }), {
    advice,
    details: { field: unknown },
  })
}

/** Reads the options of `startCluster`, without looking at files. @throws SandboxError INVALID_ARGUMENT */
export function readClusterOptions(options: unknown) {
  const names = [
    'stores',
    'coordinators',
    'engine',
    'storeEngines',
    'addedEngines',
    'directory',
    'schedulers',
    'allowOtherAccounts',
    'timeoutMs',
  ]
  const data = readOptions(options, 'startCluster', names)
  const stores = data.optional('stores')?.integer(1, TOPOLOGY_LIMITS.stores)
  const coordinators = data.optional('coordinators')?.integer(1, TOPOLOGY_LIMITS.coordinators)
  const engine = data.optional('engine')
  return {
    topology: { ...(stores !== undefined && { stores }), ...(coordinators !== undefined && { coordinators }) },
    engine: engine && readRawEngine(engine),
    storeEngines: data.optional('storeEngines')?.list().map(readRawEngine) ?? [],
    addedEngines: data.optional('addedEngines')?.list().map(readPath) ?? [],
    directory: data.optional('directory')?.text(),
    schedulers: data.optional('schedulers')?.boolean() ?? false,
    allowOtherAccounts: data.optional('allowOtherAccounts')?.boolean(),
    timeoutMs: readTimeoutOption(data),
  }
}

/** The largest delay that a timer can have. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1

/** Reads the option `timeoutMs`. */
export const readTimeoutOption = (data: PlainData) => data.optional('timeoutMs')?.integer(1, MAX_TIMEOUT_MS)

function readRawEngine(data: PlainData) {
  if (data.isText || data.value instanceof URL) return { name: readPath(data), settings: {} }
  return { name: readPath(data.field('engine')), settings: data.optional('settings')?.texts() ?? {} }
}

function readPath(data: PlainData): string {
  const path = data.value instanceof URL ? data.value.href : data.text()
  return path.startsWith('file:') ? fileURLToPath(path) : path
}

/** Returns the id of a node. @throws SandboxError INVALID_ARGUMENT */
export function readNode(node: NodeName): number {
  const nodeId = parseNodeName(String(node))
  if (nodeId !== undefined) return nodeId
  throw new SandboxError('INVALID_ARGUMENT', text('libraryErrors.invalidNode', { node: String(node) }))
}

/** Refuses further nodes, which a method would ignore. @throws SandboxError INVALID_ARGUMENT */
export function expectNoNodes(method: string, extraArguments: readonly unknown[]): void {
  // `nodes.map(cluster.kill)` also passes an index and the list.
  const node = extraArguments.find((each) => typeof each === 'string')
  if (node !== undefined) throw new SandboxError('INVALID_ARGUMENT', text('libraryErrors.extraNode', { method, node }))
}

/** Reads the milliseconds of a fault. @throws SandboxError INVALID_ARGUMENT */
export const readDelay = (method: string, ms: unknown): number =>
  new PlainData({ ms }, `${method}()`).field('ms').integer(0)

/** Returns a copy of a key or value, because the caller may reuse its buffer. @throws SandboxError INVALID_ARGUMENT */
export function readBytes(given: Bytes): Uint8Array {
  if (typeof given === 'string') return encodeExactly(given)
  if (given instanceof Uint8Array) return new Uint8Array(given)
  throw new SandboxError(
    'INVALID_ARGUMENT',
    text('libraryErrors.notBytes', { type: given === null ? 'null' : typeof given }),
  )
}
