import { visibleTexts } from './label-checks'
import type { UsedTexts } from './used-texts'

/** Something that a screen says about the cluster's present state. */
export interface ShownFact {
  /** The id of a text, or the name of a sign. */
  readonly id: string
  readonly parameters: Readonly<Record<string, unknown>>
  readonly text: string
  /** The store and the region of its row, card or page. */
  readonly store: string | undefined
  readonly regionId: number | undefined
}

/** These have claims of their own, and can show the past. */
const OTHER_PARTS = '.live-frame, .lab'

/** The elements that state something without words. */
const signs = {
  'sign.leaderInList': 'main nav a[href^="#/regions/"] > :last-child',
  'sign.leaderOnPage': 'main th .node:has(> svg)',
  // Data marks a remote leader that does not answer, because it may still serve other clients.
  'sign.leaderOfRange': '.data .bar button > :first-child:not(.down)',
}

const storeIn = (element: Element | null | undefined) =>
  /^S\d+$/.exec((element && visibleTexts(element)[0]?.text) ?? '')?.[0]

function regionOf(element: Element): number | undefined {
  const address = element.closest('a[href^="#/regions/"]')?.getAttribute('href') ?? location.hash
  return Number(/^#\/regions\/(\d+)/.exec(address)?.[1]) || undefined
}

/** Reads the texts and signs of the sidebar and of every screen but Live and the Lab. */
export function readFacts(texts: UsedTexts): readonly ShownFact[] {
  const ofTexts = visibleTexts(document.body).flatMap(({ element, text }) => {
    if (element.closest(OTHER_PARTS)) return []
    const place = { store: storeIn(element.closest('tr, nav a')), regionId: regionOf(element) }
    if (text === 'CLIENT_NOT_FOUND') return { id: 'sign.notFound', parameters: {}, text, ...place }
    const sentences = texts.in(text).flatMap((sentence) => [sentence, ...sentence.parts, ...sentence.homonyms])
    return sentences.map(({ id, parameters, english }) => ({ id, parameters, text: english, ...place }))
  })
  const ofSigns = Object.entries(signs).flatMap(([id, selector]) =>
    [...document.querySelectorAll(selector)].flatMap((element) => {
      const store = storeIn(element)
      return store === undefined
        ? []
        : { id, parameters: {}, text: `${store} leads`, store, regionId: regionOf(element) }
    }),
  )
  return [...ofTexts, ...ofSigns]
}
