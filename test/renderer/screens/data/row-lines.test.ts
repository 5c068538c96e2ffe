import { describe, expect, it } from 'vitest'
import { rangesInRegions } from '#renderer/parts/tables/key-ranges'
import type { RegionRows } from '#renderer/parts/tables/region-rows'
import { countRows } from '#renderer/screens/data/rows/row-lines'
import { tokenizeJson } from '#renderer/screens/data/values/json-tokens'
import { keyBytes, pair, segment } from '#test/renderer/support/key-views'

const regionRows = (regionId: number, rows: number, isRead: boolean): RegionRows => ({
  regionId,
  range: {},
  rows: Array.from({ length: rows }, (_, at) => pair(regionId, `k${at}`, 'v')),
  gaps: isRead ? [] : [{ start: keyBytes(regionId, 'next') }],
  error: undefined,
})

describe('number of rows', () => {
  it('is exact if all rows are read, even if the stores estimate another number', () => {
    expect(countRows([regionRows(1, 6, true), regionRows(2, 7, true)], () => 105)).toEqual({ count: 13, isExact: true })
  })

  it('keeps the estimate of a region whose rows are short of it for an unknown reason', () => {
    const check = { outcome: 'incomplete', notes: [], doubtfulRegionIds: [1] } as const
    expect(countRows([{ ...regionRows(1, 6, true), check }], () => 100)).toEqual({ count: 100, isExact: false })
  })

  it('uses the estimate only for regions that are not read completely', () => {
    expect(countRows([regionRows(1, 6, true), regionRows(2, 7, false)], () => 100)).toEqual({
      count: 106,
      isExact: false,
    })
    expect(countRows([regionRows(1, 7, false)], () => 3)).toEqual({ count: 7, isExact: false })
    expect(countRows([regionRows(1, 7, false)], () => undefined)).toBeUndefined()
  })
})

it('finds the parts of regions that have keys with a prefix', () => {
  const prefixes = [101, 100].map((partition) => ({ start: keyBytes(partition, 'a'), end: keyBytes(partition, 'b') }))
  const regions = [segment(100, '', 'aa'), segment(100, 'aa'), segment(101), segment(200)]
  expect(rangesInRegions(regions, prefixes).map(({ range }) => range)).toEqual([
    { start: keyBytes(100, 'a'), end: keyBytes(100, 'aa') },
    { start: keyBytes(100, 'aa'), end: keyBytes(100, 'b') },
    { start: keyBytes(101, 'a'), end: keyBytes(101, 'b') },
  ])
})

describe('JSON for display', () => {
  const pretty = (json: string) =>
    tokenizeJson(json, true)
      .map(({ text }) => text)
      .join('')

  it('is indented, and keeps digits and order', () => {
    expect(pretty('{"b":12345678901234567890,"a":[1,{}]}')).toBe(
      '{\n  "b": 12345678901234567890,\n  "a": [\n    1,\n    {}\n  ]\n}',
    )
  })

  it('distinguishes values from names, even if the end is missing', () => {
    const values = tokenizeJson('{"name":"Ada, \\"Countess\\"","born":"18').filter(({ isQuiet }) => !isQuiet)
    expect(values.map(({ text }) => text)).toEqual(['"Ada, \\"Countess\\""', '"18'])
  })
})
