import fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  conditionOfField,
  fieldValueOf,
  formatConditions,
  operators,
  parseConditions,
  takesValue,
} from '#tools/inspection/filter/common/conditions'

const parsed = (filter: string, options = {}) =>
  parseConditions(filter, options).map(({ column, operator, value }) => [column, operator, value].join('|'))

it.each([
  ['city=Ulm', ['city|=|Ulm']],
  [' age >= 30 AND city<>New York ', ['age|>=|30', 'city|!=|New York']],
  ['first name contains da and born IS NOT NULL', ['first name|contains|da', 'born|is not null|']],
  ['country = "Trinidad and Tobago" and age is null', ['country|=|Trinidad and Tobago', 'age|is null|']],
  ['url == "http://a/?b=c"', ['url|=|http://a/?b=c']],
  ['state = OR', ['state|=|OR']],
  ["name = O'Brien and note = 'it''s'", ["name|=|O'Brien", "note|=|it's"]],
  ['"a=b" = "c and d = ""e""" and f = ""', ['a=b|=|c and d = "e"', 'f|=|']],
  ['name contains "NULL"', ['name|contains|NULL']],
])('parses the filter %s', (filter, conditions) => {
  expect(parsed(filter)).toEqual(conditions)
})

it.each([
  ['', 'no operator'],
  ['city like Ulm', 'no operator in "city like Ulm"'],
  ['city = Ulm and age between 1 and 50', 'no operator in "age between 1 and 50"'],
  ['city != Ulm and age 40', 'no operator in "age 40"'],
  ['city = Ulm or Bonn', 'with "or"'],
  ...['Ulm && age', 'Ulm, age = 30', 'Ulm age is null', '> Ulm', 'Ulm;', '“Ulm”'].map((value) => [
    `city =${value}`,
    `value ${value} of the condition on city`,
  ]),
  ['city =', 'city has no value'],
  ['city = Ulm or city = Bonn', 'with "or"'],
  ['city = Ulm and', '"and" after the condition on city'],
  ['city = "Ulm', 'no closing quote'],
  ['city = "Ulm" Bonn', '"Bonn" after'],
  ['city != null', 'Use "is null"'],
  [`city = ${'x'.repeat(5_000)}`, 'at most'],
])('refuses the filter %.40s', (filter, reason) => {
  expect(() => parseConditions(filter)).toThrow(
    expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(reason) as string }),
  )
})

it('keeps all that follows NAME= as the value in a search', () => {
  const inSearch = (filter: string) => parsed(filter, { hasPlainEquality: true })
  expect(['a=1 and b=2', "a='x'", 'a= x', 'a=', 'a=null', 'a==x', 'a b="c""d"'].flatMap(inSearch)).toEqual([
    ...['a|=|1 and b=2', "a|=|'x'", 'a|=| x', 'a|=|', 'a|=|null', 'a|=|=x', 'a b|=|c""d'],
  ])
  expect(['a>=1 and b=2', 'a != 1', 'a contains "b=c"'].flatMap(inSearch)).toEqual([
    ...['a|>=|1', 'b|=|2', 'a|!=|1', 'a|contains|b=c'],
  ])
})

it('parses what it has formatted, whatever the names and values are', () => {
  const word = fc.string({
    unit: fc.constantFrom(' ', '"', "'", '=', '<', '!', 'a', '1', '\n', 'and', 'or', 'null', 'is', 'contains'),
  })
  const condition = fc
    .record({ column: word, operator: fc.constantFrom(...operators), value: word })
    .map((each) => ({ ...each, value: takesValue(each.operator) ? each.value : '' }))
  const property = fc.property(fc.array(condition, { minLength: 1, maxLength: 3 }), (conditions) => {
    expect(parseConditions(formatConditions(conditions))).toMatchObject(conditions)
  })
  fc.assert(property, { seed: 1, numRuns: 500 })
})

it.each([
  ['>', ' 50', 'v > 50', '50'],
  ['>', '"50"', 'v > "50"', '"50"'],
  ['<=', '25/03/2019', 'v <= 25/03/2019', '25/03/2019'],
  ['>', '$50', 'v > $50', '$50'],
  ['>', 'Dec 15, 2019', 'v > Dec 15, 2019', 'Dec 15, 2019'],
  ['=', '"50"', 'v = """50"""', '"50"'],
] as const)('lets a form say whether a number is meant as a text: %s %s', (operator, value, filter, shown) => {
  expect(formatConditions([conditionOfField({ column: 'v', operator, value })])).toBe(filter)
  expect(parseConditions(filter).map(fieldValueOf)).toEqual([shown])
})
