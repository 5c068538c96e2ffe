import { describe, expect, it } from 'vitest'
import {
  layOutFittedDiagram,
  layOutDiagram,
  linkBetween,
  storesOnOneSide,
  withBadges,
  type Point,
} from '#renderer/parts/diagram/diagram-layout'

const ids = (count: number) => Array.from({ length: count }, (_none, at) => at + 1)

describe('the stage', () => {
  const sizes = [296, 366, 500, 534, 614, 684, 874, 1294, 1934].flatMap((width) =>
    [390, 560, 1100].map((height) => ({ width, height })),
  )

  it.each([1, 3, 4, 5, 7])('shows all of %i stores in a small frame', (count) => {
    for (const available of [
      { width: 464, height: 180 },
      { width: 464, height: 266 },
      { width: 900, height: 300 },
    ]) {
      const { storeBoxes, you, scale } = layOutFittedDiagram(ids(count), available)
      const boxes = [you, ...storeBoxes]
      for (const [at, { x, y, width, height }] of boxes.entries()) {
        expect((x + width) * scale).toBeLessThanOrEqual(available.width)
        expect((y + height) * scale).toBeLessThanOrEqual(available.height)
        const covered = boxes
          .slice(at + 1)
          .filter(
            (other) =>
              other.x < x + width && x < other.x + other.width && other.y < y + height && y < other.y + other.height,
          )
        expect(covered).toEqual([])
      }
    }
  })

  it.each([4, 5])('shows %i stores as large as three in the smallest frame, with no link behind a card', (count) => {
    const available = { width: 464, height: 264 }
    const { storeBoxes, scale } = layOutFittedDiagram(ids(count), available)
    expect(scale).toBe(layOutFittedDiagram(ids(3), available).scale)
    const pairs = storeBoxes.flatMap((from) => storeBoxes.filter((to) => to !== from).map((to) => [from, to] as const))
    const points = pairs.flatMap(([from, to]) => [0, 0.5, 1].map((share) => linkBetween(from, to).at(share)))
    const isBehind = ({ x, y }: Point) =>
      storeBoxes.some((card) => x > card.x && x < card.x + card.width && y > card.y && y < card.y + card.height)
    expect(points.filter(isBehind)).toEqual([])
  })

  it.each([1, 3, 4, 5, 7, 9])('places %i stores without overlap in windows of any size', (count) => {
    for (const available of sizes) {
      const { storeBoxes, ...stage } = layOutDiagram(ids(count), available)
      for (const [at, { x, y, width, height }] of storeBoxes.entries()) {
        expect(x).toBeGreaterThanOrEqual(0)
        expect(x + width).toBeLessThanOrEqual(stage.width)
        expect(y + height).toBeLessThanOrEqual(stage.height)
        for (const other of storeBoxes.slice(at + 1)) {
          expect(Math.abs(other.x - x) >= width || Math.abs(other.y - y) >= height).toBe(true)
        }
      }
    }
  })

  it('fits three stores into the smallest window that has a right column', () => {
    const available = { width: 534, height: 430 }
    expect(layOutDiagram(ids(3), available)).toMatchObject({ ...available, scale: 1 })
  })

  it('grows in large windows up to 1.4 times, and never beyond the window', () => {
    expect(layOutDiagram(ids(3), { width: 874, height: 560 }).scale).toBe(1)
    expect(layOutDiagram(ids(3), { width: 1934, height: 1100 }).scale).toBe(1.4)
    for (const count of [3, 5, 9]) {
      const { width, height, scale } = layOutDiagram(ids(count), { width: 1934, height: 900 })
      expect(Math.round(width * scale)).toBeLessThanOrEqual(1934)
      expect(Math.round(height * scale)).toBeLessThanOrEqual(900)
    }
  })

  it('moves a message from one card to the other', () => {
    const [first, second] = layOutDiagram(ids(3), { width: 900, height: 600 }).storeBoxes
    const { at } = linkBetween(first!, second!)
    expect(at(0).y).toBe(first!.y + first!.height)
    expect(at(1).y).toBe(second!.y)
    expect(linkBetween(second!, first!).at(0)).toEqual(at(1))
  })

  it('keeps messages between cards that are side by side', () => {
    const [, left, right] = layOutDiagram(ids(3), { width: 900, height: 600 }).storeBoxes
    const { at } = linkBetween(left!, right!)
    for (const share of [0, 0.2, 1]) {
      expect(at(share).x).toBeGreaterThan(left!.x + left!.width + 40)
      expect(at(share).x).toBeLessThan(right!.x - 40)
    }
  })

  it('lets messages pass above large cards that are too close for them', () => {
    const [, left, right] = layOutDiagram(ids(3), { width: 714, height: 464 }).storeBoxes
    for (const share of [0, 0.5, 1]) expect(linkBetween(left!, right!).at(share).y).toBeLessThan(left!.y - 14)
  })

  it('lets messages pass above the small cards of three stores, as in the Lab', () => {
    const [, left, right] = layOutDiagram(ids(3), { width: 534, height: 484 }).storeBoxes
    for (const share of [0, 0.5, 1]) expect(linkBetween(left!, right!).at(share).y).toBeLessThan(left!.y - 14)
  })

  it('splits the stores by a drawn line, and none if all are on one side', () => {
    const places = layOutDiagram(ids(3), { width: 900, height: 600 }).storeBoxes
    const downwards = (x: number) =>
      [
        { x, y: 0 },
        { x, y: 600 },
      ] as const
    expect(storesOnOneSide(places, downwards(700))).toHaveLength(2)
    expect(storesOnOneSide(places, downwards(5))).toEqual([])
  })

  it('does not split them by a click that slips', () => {
    const places = layOutDiagram(ids(3), { width: 900, height: 600 }).storeBoxes
    const from = { x: 650, y: 300 }
    expect(storesOnOneSide(places, [from, { x: 651, y: 304 }])).toEqual([])
    expect(storesOnOneSide(places, [from, { x: 660, y: 400 }])).not.toEqual([])
  })
})

it('ends an arrow above the badge on the upper edge of a card', () => {
  const layout = layOutDiagram([1, 2, 3], { width: 880, height: 560 })
  const [upper, lower] = withBadges(layout).storeBoxes
  const card = layout.storeBoxes[1]!
  const endY = Number(linkBetween(upper!, lower!).path.split(' ').at(-1))
  expect(endY).toBeLessThan(card.y - 10)
})
