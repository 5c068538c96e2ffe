// Checks what users pass to the library. JavaScript has no types, and a misspelt option must not be ignored.

import * as z from 'zod/mini'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeExactly } from '#base/strings/well-formed-text'
import { integer, validate } from '#database/cluster/validation'
import { parseNodeName } from '#database/model/node-number'
import { text } from '#locales/tools/text'
import type { Bytes, NodeName } from './library-types'

/**
 * Reads an object of options, each of which may be missing.
 * @throws SandboxError INVALID_ARGUMENT if one is invalid, or is not in `shape`
 */
export function readOptions<Shape extends Record<string, z.ZodMiniType>>(
  options: unknown,
  method: string,
  shape: Shape,
) {
  const advice = text('advice.oneOf', { names: Object.keys(shape).join(', ') })
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new SandboxError('INVALID_ARGUMENT', `${method}() takes its options as an object.`, { advice })
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(shape, name))
  if (unknown === undefined) return validate(z.partial(z.object(shape)), options, `${method}()`)
  throw new SandboxError('INVALID_ARGUMENT', `${method}() has no option ${unknown}.`, {
    advice,
    details: { field: unknown },
  })
}

/** The option `timeoutMs`, up to the largest delay that a timer can have. */
export const timeoutSchema = integer(1, 2 ** 31 - 1)

/** The options of `scan` and `scanRows`. Their table decides which boundaries are valid. */
export const scanOptions = {
  start: z.unknown(),
  end: z.unknown(),
  where: z.string(),
  readAll: z.boolean(),
  compareReplicas: z.boolean(),
}

/** Returns the id of a node. @throws SandboxError INVALID_ARGUMENT */
export function readNode(node: NodeName): number {
  const nodeId = parseNodeName(String(node))
  if (nodeId !== undefined) return nodeId
  throw new SandboxError(
    'INVALID_ARGUMENT',
    `"${node}" is not a node. Give a name such as S1 or C1, or an id such as 20001.`,
  )
}

/** Refuses further nodes, which a method would ignore. @throws SandboxError INVALID_ARGUMENT */
export function expectNoNodes(method: string, extraArguments: readonly unknown[]): void {
  // `nodes.map(cluster.kill)` also passes an index and the list.
  const node = extraArguments.find((each) => typeof each === 'string')
  if (node !== undefined)
    throw new SandboxError('INVALID_ARGUMENT', `${method}() would ignore the argument "${node}", so nothing was done.`)
}

/** Reads the milliseconds of a fault. @throws SandboxError INVALID_ARGUMENT */
export const readDelay = (method: string, ms: unknown): number =>
  validate(z.object({ ms: integer(0) }), { ms }, `${method}()`).ms

/** Returns a copy of a key or value, because the caller may reuse its buffer. @throws SandboxError INVALID_ARGUMENT */
export function readBytes(given: Bytes): Uint8Array {
  if (typeof given === 'string') return encodeExactly(given)
  if (given instanceof Uint8Array) return new Uint8Array(given)
  throw new SandboxError(
    'INVALID_ARGUMENT',
    `A key or value must be a string or a Uint8Array, not ${given === null ? 'null' : typeof given}.`,
  )
}
