import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import { drawSize, drawSwarm, drawWeighted, itemOfSeed, stretchedSizes } from '#tools/workbench/operations/swarm'

it('draws each power of two with its neighbours, and no size outside the range', () => {
  const random = new SeededRandom(1)
  const sizes = Array.from({ length: 2_000 }, () => drawSize(random, 0, 70_000))
  for (let power = 1; power < 70_000; power *= 2)
    expect(sizes).toEqual(expect.arrayContaining([power - 1, power, power + 1]))
  expect([Math.min(...sizes), Math.max(...sizes)]).toEqual([0, 70_000])
})

it('begins stretched sizes near the maximum, and limits the sum of the large ones', () => {
  const sizes = Array.from({ length: 500 }, stretchedSizes(new SeededRandom(1), { min: 1, usual: 4, max: 5_000 }))
  expect(sizes[0]).toBeGreaterThan(4_096)
  expect(sizes.filter((size) => size > 4).reduce((sum, size) => sum + size)).toBeLessThanOrEqual(12_500)
})

it('draws every subset of the kinds that has the required ones', () => {
  const random = new SeededRandom(1)
  const subsets = Array.from({ length: 100 }, () => {
    const swarm = drawSwarm(random, { a: 1, b: 2, c: 1, never: 0 }, ['a'])
    return [...new Set(Array.from({ length: 100 }, () => drawWeighted(random, swarm)))].sort().join('')
  })
  expect(new Set(subsets)).toEqual(new Set(['a', 'ab', 'ac', 'abc']))
})

it('gives all items to consecutive seeds, from any first seed', () => {
  for (const first of [0, 1, 2 ** 32 - 1])
    expect([0, 1, 2].map((offset) => itemOfSeed(['a', 'b', 'c'], first + offset)).sort()).toEqual(['a', 'b', 'c'])
})
