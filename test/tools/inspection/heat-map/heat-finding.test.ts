import { describe, expect, it } from 'vitest'
import { peopleKeyHex, someHeatTotals } from '#test/support/some-heat-totals'
import { contiguousRangeOf, heatFinding } from '#tools/inspection/heat-map/common/heat-finding'
import type { HeatTotals } from '#tools/inspection/heat-map/common/heat-map'

const three = (first: number, second: number, third: number, more: Partial<HeatTotals> = {}) =>
  someHeatTotals([[first], [second], [third]], more)
const keyOf = (count: number) => ({ key: peopleKeyHex('a'), label: 'a', tableName: 'people', regionId: 80_001, count })

describe('heatFinding', () => {
  it.each([
    ['too-little', 'no load', someHeatTotals([])],
    ['too-little', '99 writes', three(99, 0, 0)],
    [
      'too-little',
      'single writes to many regions',
      three(1, 1, 1, { count: 200, regionsWithHalf: 100, regionCount: 9_000 }),
    ],
    ['even', 'half in 2 of 3 regions', three(340, 330, 330)],
    ['uneven', 'two busy regions of three', three(450, 450, 100)],
    ['uneven', 'an idle region among four', three(330, 330, 330, { regionCount: 4 })],
    ['hot-regions', 'one busy region of three', three(860, 70, 70)],
    ['hot-regions', 'one busy region of two', someHeatTotals([[900], [100]])],
    ['hot-regions', 'half in 2 of 600 regions', three(340, 330, 330, { regionCount: 600 })],
    ['single', 'the only region', someHeatTotals([[900]])],
    ['hot-key', 'a key with most writes', three(860, 70, 70, { keys: [keyOf(800)] })],
    [
      'append',
      'appends that have filled a region',
      someHeatTotals([
        [500, { isAppending: true }],
        [400, { isAppending: true }],
      ]),
    ],
    [
      'even',
      'appends to two hash partitions',
      someHeatTotals([
        [500, { isAppending: true }],
        [500, { isAppending: true, start: '72000000000000ea62' }],
      ]),
    ],
  ])('finds %s for %s', (kind, _name, totals) => {
    expect(heatFinding(totals).kind).toBe(kind)
  })

  it('does not call a load even that leaves regions nearly idle', () => {
    const counts = [2, 3, ...Array.from({ length: 8 }, () => 200)]
    expect(heatFinding(someHeatTotals(counts.map((count) => [count])))).toMatchObject({ kind: 'uneven', count: 8 })
  })

  it('names all regions that are about equally busy', () => {
    expect(heatFinding(three(440, 460, 100))).toMatchObject({ kind: 'uneven', count: 2, share: 0.9 })
    expect(heatFinding(three(510, 480, 10, { regionCount: 600 }))).toMatchObject({ kind: 'hot-regions', count: 2 })
  })

  it('names a key range only for regions that follow each other', () => {
    const { regions } = someHeatTotals([[4], [3], [2], [1]])
    expect(contiguousRangeOf(regions.slice(1, 3).reverse())).toEqual({ from: 'b', to: 'd' })
    expect(contiguousRangeOf(regions.filter(({ count }) => count !== 3))).toBeUndefined()
  })
})
