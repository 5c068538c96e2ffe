import { programTexts } from './program-texts'

/** Such as `region` and `job` of `Region {region} is being changed by job {job}.` */
type ParametersIn<Words extends string> = string extends Words
  ? string
  : Words extends `${string}{${infer Name}}${infer Rest}`
    ? Name | ParametersIn<Rest>
    : never

type IdsIn<Texts> = {
  [Key in keyof Texts & string]: Texts[Key] extends string ? Key : `${Key}.${IdsIn<Texts[Key]>}`
}[keyof Texts & string]

type WordsAt<Texts, Id extends string> = Id extends keyof Texts
  ? Texts[Id]
  : Id extends `${infer Key}.${infer Rest}`
    ? Key extends keyof Texts
      ? WordsAt<Texts[Key], Rest>
      : never
    : never

/** The place of a text in the catalogue, such as `regionChange.beingChanged`. */
export type TextId = IdsIn<typeof programTexts>

/** A string is the words of another program. Several sentences follow each other. */
export type TextValue = string | number | Sentences
export type Sentences = Text | readonly TextValue[]

/** A text of the catalogue, which every language has, with the values of its parameters. Plain data. */
export interface Text {
  readonly id: TextId
  readonly parameters: Readonly<Record<string, TextValue>>
}

type Values<Id extends TextId> = Readonly<Record<ParametersIn<WordsAt<typeof programTexts, Id> & string>, TextValue>>

/** The compiler checks the id and the names of the parameters. */
export function text<const Id extends TextId>(
  id: Id,
  ...[parameters]: keyof Values<Id> extends never ? [] : [Values<Id>]
): Text {
  return { id, parameters: parameters ?? {} }
}

/** In English, for the command line, files and logs. `{count}` chooses between singular and plural, which ` | ` separates. */
export function english(said: TextValue): string {
  if (typeof said !== 'object') return String(said)
  if (!('id' in said)) return said.map(english).join(' ')
  const { id, parameters } = said
  const { singular, plural } = formsAt(id) ?? formsOf(id)
  const parts = parameters['count'] === 1 || parameters['count'] === '1' ? singular : plural
  return parts.reduce((words, part, position) => {
    if (position % 2 === 0) return words + part
    const value = parameters[part]
    return words + (value === undefined ? `{${part}}` : english(value))
  })
}

/** In both forms, literal text alternates with parameter names. */
interface Forms {
  readonly singular: readonly string[]
  readonly plural: readonly string[]
  readonly names: readonly string[]
}

function formsOf(words: string): Forms {
  const forms = words.split(' | ').map((form) => form.split(/\{(\w+)\}/))
  const [singular = [''], plural = singular] = forms
  return { singular, plural, names: forms.flatMap((parts) => parts.filter((_, position) => position % 2 === 1)) }
}

/** Cached because nodes refuse many requests, each with a text. Holds only catalogue ids: any program can send other ids. */
const knownForms = new Map<string, Forms>()

function formsAt(id: string): Forms | undefined {
  if (!knownForms.has(id)) {
    const words = wordsAt(id)
    if (words !== undefined) knownForms.set(id, formsOf(words))
  }
  return knownForms.get(id)
}

function wordsAt(id: string): string | undefined {
  const words = id
    .split('.')
    .reduce<unknown>(
      (texts, key) => (isObject(texts) && Object.hasOwn(texts, key) ? texts[key] : undefined),
      programTexts,
    )
  return typeof words === 'string' ? words : undefined
}

const MOST_CHARACTERS = 4_000
const MOST_SENTENCES = 20
const DEEPEST = 6

/** Checks what another program or version sent. Undefined if this version does not have a text, or its parameters are not valid. */
export function readSentences(value: unknown, depth = 1): Sentences | undefined {
  if (!isObject(value) || depth > DEEPEST) return undefined
  if (Array.isArray(value)) {
    const sentences = value.slice(0, MOST_SENTENCES).flatMap((each) => readValue(each, depth) ?? [])
    return sentences.length === value.length ? sentences : undefined
  }
  const { id, parameters } = value
  const forms = typeof id === 'string' && id.length <= MOST_CHARACTERS ? formsAt(id) : undefined
  if (forms === undefined || !isObject(parameters)) return undefined
  const values: Record<string, TextValue> = {}
  for (const name of forms.names) {
    const each = readValue(parameters[name], depth)
    if (each === undefined) return undefined
    values[name] = each
  }
  return { id: id as TextId, parameters: values }
}

function readValue(value: unknown, depth: number): TextValue | undefined {
  if (typeof value === 'number') return value
  if (typeof value === 'string') return value.length <= MOST_CHARACTERS ? value : undefined
  return readSentences(value, depth + 1)
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null
