import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { addCounters, COUNTERS_GLOBAL, type CountedPlace } from '#base/env/real/user-modules/add-counters'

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
  return { result: context.result, unreached: places.filter((_, at) => counts[at] === 0).map(({ start }) => start[0]) }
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
  ['let full = false\nfull &&\nString(1)\nresult = full ||\nNumber(2) ||\n3', 2, [3]],
])('keeps the meaning of %j, and finds what did not run', (code, result, unreached) => {
  expect(count(code)).toEqual({ result, unreached })
})

it('leaves code with a syntax error as it is, so that Node reports its place', () => {
  expect(addCounters('let let = (', 'file:///mine.js', 'module')).toBe('let let = (')
})
