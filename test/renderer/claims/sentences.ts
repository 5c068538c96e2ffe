import type { createTranslator } from '#test/support/translator'

/** The place of a sentence on the screen, if it gives the sentence its subject. */
export interface Place {
  /** The store of a card. */
  readonly card?: number
  /** Of a tile in a log. */
  readonly index?: number
  /** Of an envelope. */
  readonly sender?: number
  readonly receiver?: number
}

/** A text as a screen has used it. */
export interface Sentence {
  readonly id: string
  /** Those that are texts or nodes are in English. */
  readonly parameters: Readonly<Record<string, unknown>>
  readonly english: string
  /** The texts in its parameters. */
  readonly parts: readonly Sentence[]
}

/** Returns the parameters of a text with its nodes as the screen names them, such as `S1`, which is how claims read them. */
export function withNodeNames(
  parameters: Record<string, unknown>,
  translate: (id: string, parameters: Record<string, unknown>) => string,
): Record<string, unknown> {
  const named = Object.entries(parameters).map(([name, value]) => {
    const isNode = name !== '$rendering' && typeof value === 'object' && value !== null && 'nodes' in value
    return [name, isNode ? translate('value', { ...parameters, value }) : value] as const
  })
  return Object.fromEntries(named)
}

const MARK = /⟦(\d+)⟧/g

/** Makes a translator write numbered marks instead of texts, so that any screen shows which texts it uses, and where. */
export class Sentences {
  readonly #all: Sentence[] = []
  readonly #found = new Map<string, readonly Sentence[]>()
  readonly #marks = new Map<string, string>()

  /** Call it before a component uses the translator. */
  constructor({ global }: ReturnType<typeof createTranslator>) {
    const translate = global.t as (id: string, ...rest: unknown[]) => string
    const t = (id: string, given?: Record<string, unknown>, count?: number): string => {
      const key = given === undefined ? id : id + JSON.stringify(given)
      const known = this.#marks.get(key)
      if (known !== undefined) return known
      const values = Object.entries(given ?? {})
      const parameters = Object.fromEntries(
        values.map(([name, value]) => [name, typeof value === 'string' ? this.english(value) : value]),
      )
      const english = count === undefined ? translate(id, parameters) : translate(id, parameters, count)
      const parts = values.flatMap(([, value]) => (typeof value === 'string' ? this.in(value) : []))
      const mark = `⟦${this.#all.push({ id, parameters: withNodeNames(parameters, translate), english, parts }) - 1}⟧`
      this.#marks.set(key, mark)
      return mark
    }
    Object.assign(global, { t })
  }

  /** Those of a text from the screen. */
  in(text: string): readonly Sentence[] {
    const found =
      this.#found.get(text) ?? [...text.matchAll(MARK)].flatMap(([, number]) => this.#all[Number(number)] ?? [])
    this.#found.set(text, found)
    return found
  }

  /** A text from the screen, as users would read it. */
  english(text: string): string {
    return text.replaceAll(MARK, (_mark, number: string) => this.#all[Number(number)]?.english ?? '')
  }
}
