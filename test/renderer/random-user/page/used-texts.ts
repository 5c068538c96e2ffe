import { withNodeNames, type Sentence } from '#test/renderer/claims/sentences'

export type Translate = (id: string, parameters?: Record<string, unknown> | number, options?: object | number) => string

/** Several texts can read the same, such as "Answer" as a phase and on an arrow. */
export interface UsedSentence extends Sentence {
  /** The others that the page has used earlier. */
  readonly homonyms: readonly Sentence[]
}

/** The page joins texts with these. */
const SEPARATOR = /(\n| · |, |: |(?<=[.。]) )/

/** Remembers what the page has translated. Unlike `Sentences`, it leaves the texts as they are, so they keep their width. */
export class UsedTexts {
  /** Translates without remembering. */
  readonly translate: Translate
  /** The one that was used last comes first. */
  readonly #byText = new Map<string, ReadonlyArray<{ readonly id: string; readonly read: () => Sentence }>>()

  /** Call it before a component uses the translator. */
  constructor(translator: { t: Translate }) {
    this.translate = translator.t
    translator.t = (id, given, count) => {
      const text = this.translate(id, given, count)
      // A number alone could be anything.
      if (!/\p{L}/u.test(text)) return text
      const values = Object.entries(typeof given === 'object' ? given : {})
      // A guess comes from the file of a lesson, even if it reads like a vote. A store's state can read like a region's.
      const inner = values.map(([name, value]) =>
        typeof value === 'string' && name !== 'guess' && id !== 'inside.server'
          ? this.#byText.get(value)?.[0]
          : undefined,
      )
      const read = () => {
        const parts = inner.map((part) => part?.read())
        const parameters = Object.fromEntries(
          values.map(([name, value], at) => [name, parts[at]?.english ?? this.#english(value)]),
        )
        const english = this.translate(id, parameters, {
          locale: 'en',
          plural: typeof given === 'number' ? given : count,
        })
        return {
          id,
          parameters: withNodeNames(parameters, this.translate),
          english,
          parts: parts.filter((part) => part !== undefined),
        }
      }
      const others = this.#byText.get(text.trim())?.filter((each) => each.id !== id) ?? []
      this.#byText.set(text.trim(), [{ id, read }, ...others])
      return text
    }
  }

  /** Returns the sentences of a text on the screen: from the left, always the longest that is known. */
  in(text: string): readonly UsedSentence[] {
    const pieces = text.split(SEPARATOR)
    const found: UsedSentence[] = []
    for (let start = 0; start < pieces.length; start++) {
      const upTo = (end: number) =>
        this.#byText.get(
          pieces
            .slice(start, end + 1)
            .join('')
            .trim(),
        )
      const end = pieces.findLastIndex((_piece, at) => at >= start && upTo(at) !== undefined)
      const [last, ...homonyms] = upTo(end)?.map(({ read }) => read()) ?? []
      if (last === undefined) continue
      found.push({ ...last, homonyms })
      start = end
    }
    return found
  }

  /** Returns the ids that a text on the screen may have, with those of its parts. */
  idsIn(text: string): readonly string[] {
    return this.in(text).flatMap((sentence) => [sentence, ...sentence.parts, ...sentence.homonyms].map(({ id }) => id))
  }

  /** Claims read English, and the page names a request by a verb and a row. */
  #english(value: unknown): unknown {
    if (typeof value !== 'string') return value
    const verb = ['live.write', 'live.read', 'live.delete'].find((id) => value.startsWith(`${this.translate(id)} `))
    return verb ? value.replace(this.translate(verb), this.translate(verb, {}, { locale: 'en' })) : value
  }
}
