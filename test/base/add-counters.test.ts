import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { addCounters, COUNTERS_GLOBAL, type CountedPlace } from '#base/statement-counters/add-counters'

/** Runs code with counters, and returns its `result` and the lines of the places that did not run. */
function count(code: string) {
  let places: readonly CountedPlace[] = []
  const counts = new Uint32Array(100)
  const add = (_url: string, json: string) => {
    places = JSON.parse(json) as typeof places
    return counts
  }
  const context = {
    [COUNTERS_GLOBAL]: { add, onRounds: () => undefined },
    result: undefined,
    elsewhere: (text: string): unknown => runInNewContext(text),
  }
  runInNewContext(addCounters(code, 'file:///mine.js', 'commonjs'), context)
  const unreached = places.filter((_, at) => counts[at] === 0).map(({ start }) => start[0])
  const recursionsBegun = places.flatMap(({ loopOf }, at) => (loopOf === at ? [counts[at]] : []))
  return { result: context.result, unreached, recursionsBegun }
}

it.each([
  ['if (false) result = 1\nelse if (false) result = 2\nelse result = 3', 3, [1, 2]],
  ['let a = 1\n++a\n;[result] = [a]', 2, []],
  ['const make = () => ({ a: 1 })\nconst unused = () => 2\nresult = make().a', 1, [2]],
  ['result = 0\nouter: for (let i = 0; i < 3; i++) for (;;) { result++; continue outer }', 3, []],
  ['result = 0\ndo result++\nwhile (result < 2)\nwhile (result++ < 3);', 4, []],
  ['switch (2) { case 1:\nresult = 1; break\ncase 2: result = 2 }', 2, [2, 2]],
  ['class A { constructor() { result = 1 } }\nnew (class extends A { constructor() { super() } })()', 1, []],
  ['result = (function () { "use strict"; return this })() === undefined ?\n"strict" :\n"sloppy"', 'strict', [3]],
  ['try { throw 1\nresult = 1 } catch { result = 2 } // a comment without a line break', 2, [2]],
  [
    'const twice = (n) => { for (const _ of [0]) n *= 2\nreturn n }\nresult = elsewhere(`(${twice})(2)`)',
    4,
    [1, 1, 1, 2],
  ],
  ['function sum(n) { "use strict"\nreturn n ? n + sum(n - 1) : this ?? 0 }\nresult = sum(3)', 6, []],
  ['const odd = (n) => even(n - 1), even = (n) => n < 1 || odd(n - 1)\nresult = even(4)', true, []],
  ['class A { #down(n) { let a = n\nif (a > 0)\nthis.#down(a - 1)\nresult = n } b = this.#down(2) }\nnew A()', 2, []],
  ['let full = false\nfull &&\nString(1)\nresult = full ||\nNumber(2) ||\n3', 2, [3]],
])('keeps the meaning of %j, and finds what did not run', (code, result, unreached) => {
  expect(count(code)).toMatchObject({ result, unreached })
})

it.each([
  ['function down(n) { if (n > 0) down(n - 1) }\ndown(5); down(5)', [2]],
  ['const odd = (n) => even(n - 1), even = (n) => n < 1 || odd(n - 1)\neven(4)', [1]],
  ['class A { get(n) { return n && this.get(n - 1) } }\nclass B { get() {} }\nnew A().get(3); new B().get()', [1]],
  ['const store = { String(n) { return String(n) }, get: (n) => new Map().get(n) }\nstore.String(store.get(1))', []],
  ['class A { close() {} }\nclass B extends A { end() { this.close() } close() { super.close() } }\nnew B().end()', []],
])('counts how often a recursion begins in %j, so that a finite one is not taken for endless', (code, begun) => {
  expect(count(code).recursionsBegun).toEqual(begun)
})

it('leaves code with a syntax error as it is, so that Node reports its place', () => {
  expect(addCounters('let let = (', 'file:///mine.js', 'module')).toBe('let let = (')
})
