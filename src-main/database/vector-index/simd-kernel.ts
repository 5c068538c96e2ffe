// The sums of distance.ts in WebAssembly, which computes two numbers with one instruction. The functions below are named after
// the instructions, and return their bytes: https://webassembly.github.io/spec/core/binary/

/** Node's types lack it. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object
  Instance: new (module: object) => { exports: SimdKernel }
}

/** A memory, and a function for the 32-bit floats in it. */
export interface SimdKernel {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number }
  /** Takes addresses in bytes. */
  readonly sum: (a: number, b: number, endOfA: number) => number
}

type Bytes = readonly number[]

const leb128 = (value: number): Bytes => (value < 0x80 ? [value] : [0x80 | (value & 0x7f), ...leb128(value >> 7)])
const list = (items: readonly Bytes[]): Bytes => [...leb128(items.length), ...items.flat()]
const sized = (bytes: Bytes): Bytes => [...leb128(bytes.length), ...bytes]
const name = (text: string) => sized([...new TextEncoder().encode(text)])
const section = (id: number, ...items: Bytes[]): Bytes => [id, ...sized(list(items))]

/** WebAssembly has a stack, so an instruction comes after its operands. */
const instruction =
  (...code: Bytes) =>
  (...operands: Bytes[]): Bytes => [...operands.flat(), ...code]
const simd = (code: number, ...immediates: Bytes) => instruction(0xfd, ...leb128(code), ...immediates)

const type = { i32: 0x7f, f64: 0x7c, v128: 0x7b, none: 0x40, func: 0x60 }
const END = 0x0b
/** Addresses are multiples of 2 ** 2. */
const ALIGNMENT = 2
const get = (local: number): Bytes => [0x20, local]
const set = (local: number, value: Bytes) => instruction(0x21, local)(value)
/** `constant` must be below 64. */
const i32 = { const: (constant: number): Bytes => [0x41, constant], add: instruction(0x6a), leU: instruction(0x4d) }
const f64 = {
  add: instruction(0xa0),
  sub: instruction(0xa1),
  mul: instruction(0xa2),
  /** f32.load, f64.promote_f32 */
  load: (address: Bytes) => instruction(0xbb)(instruction(0x2a, ALIGNMENT, 0)(address)),
}
const f64x2 = {
  add: simd(0xf0),
  sub: simd(0xf1),
  mul: simd(0xf2),
  /** v128.load64_zero, f64x2.promote_low_f32x4 */
  load: (address: Bytes, offset: number) => simd(0x5f)(simd(0x5d, ALIGNMENT, offset)(address)),
  extractLane: (pair: Bytes, lane: number) => simd(0x21, lane)(pair),
}
/** if, loop, br_if, end, end */
const repeatWhile = (condition: Bytes, body: Bytes): Bytes => [
  ...instruction(0x04, type.none, 0x03, type.none)(condition),
  ...instruction(0x0d, 0, END, END)(body, condition),
]

// Three parameters, which are addresses, and then the other variables. Those start at 0.
const A = 0
const B = 1
const A_END = 2
const SUM = 3
const NUMBER = 4
const PAIR = 5
const PAIR_SUMS = [6, 7, 8, 9]
const VARIABLES = list([
  [2, type.f64],
  [5, type.v128],
])

/** The term that two numbers, or two pairs, add to a sum. `spare` is a variable of their type. */
type Term = (math: typeof f64 | typeof f64x2, a: Bytes, b: Bytes, spare: number) => Bytes

const square: Term = ({ sub, mul }, a, b, spare) => [...set(spare, sub(a, b)), ...mul(get(spare), get(spare))]
const product: Term = ({ mul }, a, b) => mul(a, b)

/** Repeats the statements for each `bytes` of the two vectors, while that many are left. */
function forEach(bytes: number, ...statements: Bytes[]): Bytes {
  const next = (address: number) => i32.add(get(address), i32.const(bytes))
  return repeatWhile(i32.leU(next(A), get(A_END)), [...statements, set(A, next(A)), set(B, next(B))].flat())
}

/** Adds in the same order as distance.ts, so it rounds in the same way. */
function sumOf(term: Term): Bytes {
  const addPair = (sum: number, at: number) =>
    set(sum, f64x2.add(get(sum), term(f64x2, f64x2.load(get(A), 8 * at), f64x2.load(get(B), 8 * at), PAIR)))
  const allPairs = PAIR_SUMS.map(get).reduce((all, sum) => f64x2.add(all, sum))
  const statements = [
    forEach(32, ...PAIR_SUMS.map(addPair)),
    set(PAIR, allPairs),
    set(SUM, f64.add(f64x2.extractLane(get(PAIR), 0), f64x2.extractLane(get(PAIR), 1))),
    forEach(4, set(SUM, f64.add(get(SUM), term(f64, f64.load(get(A)), f64.load(get(B)), NUMBER)))),
    get(SUM),
  ]
  return sized([...VARIABLES, ...statements.flat(), END])
}

function assemble(term: Term): Uint8Array {
  const header = [...new TextEncoder().encode('\0asm'), 1, 0, 0, 0]
  const types = section(1, [type.func, ...sized([type.i32, type.i32, type.i32]), ...sized([type.f64])])
  const functions = section(3, [0])
  // From 0 pages to just below 4 GiB, so that no address overflows.
  const memories = section(5, [1, 0, ...leb128(0xffff)])
  const exports = section(7, [...name('sum'), 0, 0], [...name('memory'), 2, 0])
  const code = section(10, sumOf(term))
  return Uint8Array.from([header, types, functions, memories, exports, code].flat())
}

const modules: { squares?: object; products?: object } = {}

/**
 * Creates a kernel whose memory is empty.
 * @throws if the processor has no SIMD, or the address space is limited, as with `ulimit -v`
 */
export function createSimdKernel(terms: 'squares' | 'products'): SimdKernel {
  modules[terms] ??= new WebAssembly.Module(assemble(terms === 'squares' ? square : product))
  return new WebAssembly.Instance(modules[terms]).exports
}
