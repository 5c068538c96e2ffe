import { describe, expect, it } from 'vitest'
import { layOutDiagram, linkBetween, pathToClient, type LinkShape } from '#renderer/parts/diagram/diagram-layout'
import { placeMessages, clearanceBoxOf } from '#renderer/parts/diagram/message-placement'
import { labelsOverlap } from '#renderer/ui/label-box'

const WIDE = 700
const ASK = 'Vote for me in term 2?'
const down = (x: number, length: number): LinkShape => ({ path: '', at: (share) => ({ x, y: share * length }) })
const shown = (...args: Parameters<typeof placeMessages>) =>
  placeMessages(...args).map(({ text, at }) => [text, Math.round(at.y)])

describe('messages on the stage', () => {
  it('stay where they are if they cover no other one', () => {
    const messages = [0, 200].map((x) => ({ text: ASK, share: 0.23, link: down(x, 100) }))

    expect(shown(messages, WIDE)).toEqual([
      [ASK, 23],
      [ASK, 23],
    ])
  })

  it('move along their links until their texts are apart', () => {
    const messages = [0, 90].map((x) => ({ text: ASK, share: 0.2, link: down(x, 200) }))

    expect(shown(messages, WIDE)).toEqual([
      [ASK, 70],
      [ASK, 40],
    ])
  })

  it('stay side by side on a narrow stage, where their texts wrap', () => {
    const messages = [0, 130].map((x) => ({ text: ASK, share: 0.2, link: down(x, 200) }))

    expect(shown(messages, 366)).toEqual([
      [ASK, 40],
      [ASK, 40],
    ])
  })

  it('lose a text that would cover another message at any place', () => {
    const messages = [ASK, 'Yes'].map((text, rank) => ({ text, share: 0.5, link: down(rank * 60, 20) }))

    expect(shown(messages, WIDE)).toEqual([
      ['', 10],
      ['Yes', 10],
    ])
  })
})

describe.each([1, 2, 3, 4, 5])('a stage with %i stores', (count) => {
  const storeIds = Array.from({ length: count }, (_none, at) => at + 1)
  const layouts = [534, 600, 834, 1100].flatMap((width) =>
    [200, 420, 600].map((height) => layOutDiagram(storeIds, { width, height })),
  )

  it.each(['I have 3', `3: 订单 = ${'{"user":"ada"}'.repeat(9)}`])('keeps "%s" inside, and off all cards', (text) => {
    for (const layout of layouts) {
      const taken = [layout.you, ...layout.storeBoxes].map(clearanceBoxOf)
      for (const leader of layout.storeBoxes) {
        const links = layout.storeBoxes.map((to) =>
          to === leader ? pathToClient(layout, to) : linkBetween(leader, to),
        )
        const messages = links.map((link) => ({ text, link, share: 0.8 }))
        const boxes = placeMessages(messages, layout.width, { ...layout, taken }).map(({ box }) => box)
        for (const box of boxes) {
          expect([...taken, ...boxes].filter((other) => labelsOverlap(box, other))).toEqual([box])
          expect(Math.min(box.x, layout.width - box.x)).toBeGreaterThan(box.width / 2)
          expect(Math.min(box.y, layout.height - box.y)).toBeGreaterThan(box.height / 2)
        }
      }
    }
  })

  it('has no link behind a card', () => {
    for (const { storeBoxes } of layouts) {
      const links = storeBoxes.flatMap((from) =>
        storeBoxes.filter((to) => to !== from).map((to) => linkBetween(from, to)),
      )
      const behind = links
        .flatMap(({ at }) => [0.1, 0.3, 0.5, 0.7, 0.9].map(at))
        .filter(({ x, y }) =>
          storeBoxes.some((card) => x > card.x && x < card.x + card.width && y > card.y && y < card.y + card.height),
        )
      expect(behind).toEqual([])
    }
  })
})
