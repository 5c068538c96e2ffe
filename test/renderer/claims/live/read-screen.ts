import type { DiagramMessageView } from '#renderer/parts/diagram/diagram-view'
import type { useLiveStore } from '#renderer/services/live/live-store'
import type { MomentEvent } from '#renderer/services/live/moment'
import type { Place, Sentence, Sentences } from '../sentences'
import { idOf } from '../truth'

/** The state shown in the picture next to a text. */
export interface LivePlace extends Place {
  /** The store of a line in the table of votes, and the store that asks for them. */
  readonly voter?: number
  readonly candidate?: number
  /** The stores whose chips have a tick, and a cross. */
  readonly ticked?: readonly number[]
  readonly crossed?: readonly number[]
  /** The row on a card of a transaction, with its old and new value. */
  readonly rowKey?: string
  readonly before?: string | undefined
  readonly after?: string | undefined
  /** The values in a column of "Other clients read", by row; only in the column that is marked as the present. */
  readonly column?: Readonly<Record<string, string>>
  /** The values and the sum of each column. */
  readonly sums?: ReadonlyArray<{ readonly values: readonly string[]; readonly sum: string }>
  /** The entry of the request, which all logs mark. */
  readonly ownIndex?: number | undefined
  /** The number of the lesson, and whether the user has chosen its right answer. */
  readonly lesson?: number
  readonly isRight?: boolean
  /** When the screen has shown an earlier moment. */
  readonly shownAt?: number
  /** The region in the picture of a table that is created or deleted, or on one of its marks. */
  readonly jobRegion?: number
  /** Whether the picture of a change marks a node's bar as an earlier answer. */
  readonly isOutdated?: boolean
  /** Whether the text describes the code of a stage, which the request may have left. */
  readonly isAboutCode?: boolean
}

export interface ShownSentence {
  readonly sentence: Sentence
  readonly place: LivePlace
}

/** Only these can give their texts a place. Envelopes have a class instead. */
const PLACE_TAGS = new Set(['ARTICLE', 'P', 'LI', 'TABLE', 'TH', 'TR'])

const isNamed = (element: Element) =>
  ['data-region', 'data-store', 'data-outdated'].some((name) => element.hasAttribute(name))
const textIn = (element: Element, selector: string) => element.querySelector(selector)?.textContent.trim()
const storesIn = (element: Element, selector: string) =>
  [...element.querySelectorAll(selector)].map((each) => idOf(each.textContent.trim()))

/** Whether the stores or the user did something at a moment. The page knows the time of other moments only roughly. */
export const isReported = (news: MomentEvent | undefined): boolean => news?.kind === 'raft' || news?.kind === 'fault'

/** Returns the wall times in ms between which the shown moment was, or undefined if it is the present. */
export function shownSpan({
  shown,
  moments,
  isNow,
}: ReturnType<typeof useLiveStore>): readonly [number, number] | undefined {
  if (isNow || shown === undefined) return undefined
  const next = moments.find(({ id, trigger }) => id > shown.id && isReported(trigger))
  return [shown.atMs, next?.atMs ?? Number.MAX_SAFE_INTEGER]
}

/** Returns the wall time in ms at which the shown step began to run, or undefined if its stages are still paused. */
export function stepTakenAtMs({ shown }: ReturnType<typeof useLiveStore>): number | undefined {
  const { isTaken, stages: [first] = [] } = shown?.request?.step ?? {}
  return isTaken === true && first !== undefined ? first.startedAtMs + first.heldMs : undefined
}

/** All texts on Live, each with its place. */
export function readScreen(
  root: Element,
  sentences: Pick<Sentences, 'in'>,
  messages: readonly DiagramMessageView[],
  everywhere: LivePlace,
): readonly ShownSentence[] {
  const shown: ShownSentence[] = []
  const envelopes = [...messages]

  function placeOf(element: Element): LivePlace {
    const { tagName, classList, parentElement: parent } = element
    if (element.hasAttribute('data-outdated')) return { isOutdated: true }
    if (element.hasAttribute('data-region')) return { jobRegion: Number(element.getAttribute('data-region')) }
    if (element.hasAttribute('data-store')) return { card: idOf(element.getAttribute('data-store')) }
    const card = tagName === 'ARTICLE' ? /S\d+/.exec(textIn(element, 'header .badge, header .ring') ?? '') : null
    if (card !== null) return { card: idOf(card[0]) }
    if (classList.contains('message') && !classList.contains('reply')) {
      const { from = 0, to = 0 } = envelopes.shift() ?? {}
      return { sender: from, receiver: to }
    }
    if (element.matches('.code-tab > p')) return { isAboutCode: true }
    if (tagName === 'P' && element.querySelector('.chip') !== null) {
      return { ticked: storesIn(element, '.chip.yes'), crossed: storesIn(element, '.chip.no') }
    }
    if (tagName === 'LI' && element.hasAttribute('aria-label')) {
      return { index: indexOf(element) }
    }
    if (tagName === 'LI' && element.querySelector('.amounts') !== null) {
      return {
        rowKey: textIn(element, 'b') ?? '',
        before: textIn(element, '.before'),
        after: textIn(element, '.after'),
      }
    }
    if (tagName === 'TABLE') return classList.contains('numbers') ? { sums: sumsIn(element) } : candidateIn(element)
    if (tagName === 'TH' && classList.contains('now')) return { column: presentColumn(element.closest('table')) }
    const voter = tagName === 'TR' && parent?.closest('.numbers') === null ? textIn(element, 'th') : undefined
    return voter === undefined ? {} : { voter: idOf(voter) }
  }

  /** The text of a missing entry has no index. Its tile may have one, or another log has the entry at the same place. */
  function indexOf(tile: Element): number {
    const own = (each: Element | undefined) =>
      sentences.in(each?.getAttribute('aria-label') ?? '')[0]?.parameters['index']
    const tilesOf = (log: Element | null) => [...(log?.children ?? [])].reverse()
    if (own(tile) !== undefined) return Number(own(tile))
    const place = tilesOf(tile.parentElement).indexOf(tile)
    const number = Number(tile.lastElementChild?.textContent) || 0
    return Math.max(number, ...[...root.querySelectorAll('.log')].map((log) => Number(own(tilesOf(log)[place]) ?? 0)))
  }

  function candidateIn(table: Element): LivePlace {
    const isOwn = (line: Element) =>
      sentences.in(textIn(line, 'td:last-child') ?? '').some(({ id }) => id === 'live.ballot.own')
    const line = [...table.querySelectorAll('tr')].find(isOwn)
    return line === undefined ? {} : { candidate: idOf(textIn(line, 'th')) }
  }

  function read(element: Element, outer: LivePlace): void {
    // Lines and arrows have no texts.
    if (element.tagName.toLowerCase() === 'svg') return
    // The answers "Yes" and "No" of a lesson read like votes, and a name in source code can read like any short text.
    if (element.matches('.lesson .answers, .code-lines')) return
    const hasPlace = PLACE_TAGS.has(element.tagName) || element.className.includes('message') || isNamed(element)
    const place = hasPlace ? { ...outer, ...placeOf(element) } : outer
    let text = element.getAttribute('aria-label') ?? element.getAttribute('title') ?? ''
    for (const child of element.childNodes) {
      if (child instanceof Element) read(child, place)
      else if (child.nodeType === Node.TEXT_NODE) text += `\n${child.textContent ?? ''}`
    }
    if (text !== '') for (const sentence of sentences.in(text)) shown.push({ sentence, place })
  }

  read(root, everywhere)
  return shown
}

function presentColumn(table: Element | null): Readonly<Record<string, string>> {
  const lines = [...(table?.querySelectorAll('tbody tr:not(.quiet)') ?? [])]
  return Object.fromEntries(lines.map((line) => [textIn(line, 'th') ?? '', textIn(line, '.now') ?? '']))
}

function sumsIn(table: Element): NonNullable<LivePlace['sums']> {
  const cellsOf = (line: Element) => [...line.querySelectorAll('td')].map((cell) => cell.textContent.trim())
  const lines = [...table.querySelectorAll('tbody tr')].map(cellsOf)
  return (lines.pop() ?? []).map((sum, column) => ({ sum, values: lines.map((line) => line[column] ?? '') }))
}
