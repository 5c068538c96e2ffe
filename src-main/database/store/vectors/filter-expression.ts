// DingoDB's SDKs send a filter as the byte code of dingo-expr, in postfix order. `a > 50` is `71 32 00 12 32 93 02 00`:
// a filter begins, column 0 as a LONG, the LONG 50, "greater than" for LONGs, and the end. This file runs what those SDKs
// can express: comparisons of columns and constants, AND, OR and NOT.

import { compareBytes } from '#base/bytes/bytes'
import { ByteReader } from '#database/model/rows/byte-reader'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Schema_Type } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'

const { BOOL, INTEGER, LONG, FLOAT, DOUBLE, STRING } = Schema_Type

/** A value in an expression. A LONG is a bigint, and a STRING is its bytes in UTF-8. */
export type Operand = boolean | number | bigint | Uint8Array

/** One instruction, which takes its operands from the stack and returns its result. */
type Step = (stack: Operand[], row: readonly Operand[]) => Operand

const FILTER = 0x71
const END = 0x00
const NOT = 0x51
const AND = 0x52
const OR = 0x53
// An operand's instruction has one of these kinds in its upper four bits, and its type in the lower four.
const CONSTANT = 0x1
const NEGATIVE_OR_FALSE = 0x2
const COLUMN = 0x3

const typesByCode: Readonly<Partial<Record<number, Schema_Type>>> = {
  1: INTEGER,
  2: LONG,
  3: BOOL,
  4: FLOAT,
  5: DOUBLE,
  7: STRING,
}

const comparisons: Readonly<Partial<Record<number, (left: Operand, right: Operand) => boolean>>> = {
  0x91: (left, right) => left === right,
  0x92: (left, right) => left >= right,
  0x93: (left, right) => left > right,
  0x94: (left, right) => left <= right,
  0x95: (left, right) => left < right,
  0x96: (left, right) => left !== right,
}

/** Creates the error EILLEGAL_PARAMTETERS for a filter expression that cannot be run. */
export const invalidExpression = (reason: Text): Error =>
  dingoError(Errno.EILLEGAL_PARAMTETERS, text('vectorRequests.expression', { reason }))

/**
 * Compiles `rel_expr` to a predicate on rows whose columns have the given types.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if the code is damaged, or does more than the SDKs can express
 */
export function compileExpression(
  relExpr: Uint8Array,
  columnTypes: readonly Schema_Type[],
): (row: readonly Operand[]) => boolean {
  let steps: readonly Step[]
  try {
    steps = new ExpressionReader(relExpr).readFilter(columnTypes)
  } catch (thrown) {
    throw thrown instanceof RangeError ? invalidExpression(text('vectorRequests.invalidFilter.endsEarly')) : thrown
  }
  return (row) => {
    const stack: Operand[] = []
    for (const step of steps) stack.push(step(stack, row))
    return stack[0] === true
  }
}

class ExpressionReader extends ByteReader {
  /** The types of the operands that the steps so far leave on the stack. */
  readonly #types: Schema_Type[] = []
  /** The number of columns that were read since the last constant or operator. */
  #columnsInSuccession = 0

  readFilter(columnTypes: readonly Schema_Type[]): readonly Step[] {
    if (this.uint8() !== FILTER) this.#fail(text('vectorRequests.invalidFilter.notAFilter'))
    const steps: Step[] = []
    for (let instruction = this.uint8(); instruction !== END; instruction = this.uint8()) {
      steps.push(this.#readStep(instruction, columnTypes))
      this.#columnsInSuccession = instruction >> 4 === COLUMN ? this.#columnsInSuccession + 1 : 0
    }
    if (this.#types.length !== 1 || this.#types[0] !== BOOL || this.offset !== this.end) {
      this.#fail(text('vectorRequests.invalidFilter.notOneCondition'))
    }
    return steps
  }

  #readStep(instruction: number, columnTypes: readonly Schema_Type[]): Step {
    if (instruction === NOT) {
      this.#takeOperands(1, BOOL)
      return (stack) => stack.pop() !== true
    }
    if (instruction === AND) return this.#binaryStep(BOOL, (left, right) => left === true && right === true)
    if (instruction === OR) return this.#binaryStep(BOOL, (left, right) => left === true || right === true)
    const compare = comparisons[instruction]
    if (compare !== undefined) {
      const type = this.#typeOf(this.uint8())
      if (type !== STRING) return this.#binaryStep(type, compare)
      // With a constant on one side, the work for a row is limited by the length of the code.
      if (this.#columnsInSuccession > 1) this.#fail(text('vectorRequests.invalidFilter.stringComparison'))
      return this.#binaryStep(type, (left, right) => compare(compareBytes(left as Uint8Array, right as Uint8Array), 0))
    }
    const kind = instruction >> 4
    if (kind < CONSTANT || kind > COLUMN) this.#fail(text('vectorRequests.invalidFilter.instruction', { instruction }))
    const type = this.#typeOf(instruction)
    this.#types.push(type)
    if (kind === COLUMN) {
      const position = Number(this.#varint())
      if (columnTypes[position] !== type)
        this.#fail(text('vectorRequests.invalidFilter.noColumn', { position, type: Schema_Type[type] }))
      return (_stack, row) => row[position] as Operand
    }
    const constant = this.#readConstant(type, kind === NEGATIVE_OR_FALSE)
    return () => constant
  }

  #binaryStep(type: Schema_Type, test: (left: Operand, right: Operand) => boolean): Step {
    this.#takeOperands(2, type)
    return (stack) => {
      const right = stack.pop() as Operand
      return test(stack.pop() as Operand, right)
    }
  }

  /** Checks the operands of an operator, and replaces their types by that of its result. */
  #takeOperands(count: number, type: Schema_Type): void {
    const operands = this.#types.splice(-count, count, BOOL)
    if (operands.length === count && operands.every((operand) => operand === type)) return
    this.#fail(text('vectorRequests.invalidFilter.noOperand', { type: Schema_Type[type] }))
  }

  #readConstant(type: Schema_Type, isNegative: boolean): Operand {
    if (type === BOOL) return !isNegative
    if (type === INTEGER || type === LONG) {
      const value = isNegative ? -this.#varint() : this.#varint()
      return type === LONG ? BigInt.asIntN(64, value) : Number(BigInt.asIntN(32, value))
    }
    if (isNegative) this.#fail(text('vectorRequests.invalidFilter.negativeConstant', { type: Schema_Type[type] }))
    if (type === STRING) return this.take(Number(this.#varint()))
    return this.value(type === FLOAT ? 'float' : 'double') as number
  }

  #typeOf(code: number): Schema_Type {
    return typesByCode[code & 0xf] ?? this.#fail(text('vectorRequests.invalidFilter.type', { type: code & 0xf }))
  }

  /** Reads an unsigned number in groups of 7 bits, the lowest first. */
  #varint(): bigint {
    let value = 0n
    for (let shift = 0n; shift < 64n; shift += 7n) {
      const byte = this.uint8()
      value |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    return this.#fail(text('vectorRequests.invalidFilter.longNumber'))
  }

  #fail(reason: Text): never {
    throw invalidExpression(text('vectorRequests.invalidFilter.atByte', { reason, offset: this.offset - 1 }))
  }
}
