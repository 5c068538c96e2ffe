import type { Finding } from '../finding'

const PICTURES = '.stage .room, .table-job, .inside, .change-picture'
const CARDS = 'article, section'
/** Line boxes are a little taller than their letters. */
const TOLERANCE_PX = 3
/** The user's own binary keys are shorter. */
const HEX = /\\x[\da-f]{8}|\b(?:7[278]|80)0{6}[\da-f]{8}/

type Box = Pick<DOMRect, 'left' | 'top' | 'right' | 'bottom'>

const intersection = (one: Box, other: Box): Box => ({
  left: Math.max(one.left, other.left),
  top: Math.max(one.top, other.top),
  right: Math.min(one.right, other.right),
  bottom: Math.min(one.bottom, other.bottom),
})
const hasArea = ({ left, top, right, bottom }: Box) => Math.min(right - left, bottom - top) > TOLERANCE_PX
const isOutside = (box: Box, outer: Box) =>
  Math.max(outer.left - box.left, box.right - outer.right, outer.top - box.top) > TOLERANCE_PX

/** Returns the texts that users can see, each with its element. */
export function visibleTexts(root: Element) {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT)
  const texts = []
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const { parentElement: element, textContent } = node
    const text = textContent?.trim() ?? ''
    if (text !== '' && element?.checkVisibility({ visibilityProperty: true }) && !element.closest('.unseen'))
      texts.push({ node, element, text })
  }
  return texts
}

/** Names an element by its nearest classes, such as `message menu-button`. */
function placeOf(element: Element): string {
  const names: string[] = []
  for (let at: Element | null = element; at !== null && names.length < 2; at = at.parentElement) {
    if (at.classList[0] !== undefined) names.unshift(at.classList[0])
  }
  return names.join(' ')
}

/** Returns what is left of a box inside the elements that cut it on purpose, up to the picture. */
function clipped(box: Box, element: Element | null, picture: Element): Box {
  if (element === null || element === picture) return box
  const isCut = getComputedStyle(element).overflowX !== 'visible'
  return clipped(isCut ? intersection(box, element.getBoundingClientRect()) : box, element.parentElement, picture)
}

/** Finds labels that leave their picture or cover a card. Pictures may scroll down, but not sideways. */
export function misplacedLabels(): readonly Finding[] {
  return [...document.querySelectorAll(PICTURES)].flatMap((picture) => {
    const { left, right, top, bottom } = picture.getBoundingClientRect()
    const frame = { left, right, top: top - picture.scrollTop, bottom }
    const cards = [...picture.querySelectorAll(CARDS)].map((card) => ({
      card,
      area: clipped(card.getBoundingClientRect(), card, picture),
    }))
    return visibleTexts(picture).flatMap(({ node, element, text }) => {
      const range = new Range()
      range.selectNodeContents(node)
      const box = clipped(range.getBoundingClientRect(), element, picture)
      if (!hasArea(box)) return []
      if (isOutside(box, frame)) return { rule: `A label leaves its picture: ${placeOf(element)}`, detail: text }
      const covers = cards.some(({ card, area }) => !card.contains(element) && hasArea(intersection(box, area)))
      return covers ? { rule: `A label covers a card: ${placeOf(element)}`, detail: text } : []
    })
  })
}

/** Finds hex outside of the elements whose purpose is to show bytes. */
export function keysInHex(): readonly Finding[] {
  return visibleTexts(document.body)
    .filter(({ element, text }) => HEX.test(text) && element.closest('[data-bytes]') === null)
    .map(({ element, text }) => ({ rule: `A key or row is in hex: ${placeOf(element)}`, detail: text.slice(0, 200) }))
}
