// The store trusts the types of an engine's answers, and puts some of them into its heartbeat. But no compiler has checked
// an added engine, so a missing `return` must be caught here, where the error can still name the method.

import type { WriteDatum } from '../write-data'

/** Returns whether an answer has the type that its method declares. */
export type Shape = (answer: unknown) => boolean

const typed =
  (type: string): Shape =>
  (answer) =>
    typeof answer === type
const bytes: Shape = (answer) => answer instanceof Uint8Array
const optional =
  (shape: Shape): Shape =>
  (answer) =>
    answer === undefined || shape(answer)
const listOf =
  (shape: Shape, length?: number): Shape =>
  (answer) =>
    Array.isArray(answer) && answer.length === (length ?? answer.length) && answer.every(shape)
const objectWith =
  (fields: Readonly<Record<string, Shape>>): Shape =>
  (answer) =>
    typeof answer === 'object' &&
    answer !== null &&
    Object.entries(fields).every(([name, shape]) => shape(Reflect.get(answer, name)))
const size: Shape = (answer) => Number.isSafeInteger(answer) && Number(answer) >= 0

/** The shapes of the answers of `Engine` and `EngineReader`, by method. */
export const answerShapes = {
  asyncWrite: (datum: WriteDatum) =>
    objectWith({ ts: typed('bigint'), keyStates: listOf(typed('boolean'), countKeyStates(datum)) }),
  newReader: objectWith({}),
  kvGet: optional(bytes),
  kvBatchGet: (keyCount: number) => listOf(optional(bytes), keyCount),
  next: listOf(objectWith({ key: bytes, value: bytes })),
  versions: listOf(objectWith({ key: bytes, value: bytes, ts: typed('bigint') })),
  measure: objectWith({
    keyCount: size,
    currentBytes: size,
    minKey: optional(bytes),
    maxKey: optional(bytes),
  }),
  findSplitKey: optional(bytes),
}

function countKeyStates(datum: WriteDatum): number | undefined {
  if (datum.kind === 'delete-batch') return datum.keys.length
  return 'isAtomic' in datum ? datum.entries.length : undefined
}
