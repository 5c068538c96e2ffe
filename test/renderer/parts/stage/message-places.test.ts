import { describe, expect, it } from 'vitest'
import { placeMessages } from '../../../../src-renderer/parts/stage/message-places'
import type { LinkShape } from '../../../../src-renderer/parts/stage/stage-layout'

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
