// A text is plain data: a message id and the values of its parameters. So it can cross processes, and the page can
// translate it. This file contains no messages; README.md says where they are.

/** The type of a translation. A missing or misspelt key does not compile. */
export type Texts<T> = { readonly [Key in keyof T]: T[Key] extends string ? string : Texts<T[Key]> }

/** The names of a message's placeholders, such as `region` and `job` in `Region {region} is being changed by job {job}.` */
type ParametersIn<Message extends string> = string extends Message
  ? string
  : Message extends `${string}{${infer Name}}${infer Rest}`
    ? Name | ParametersIn<Rest>
    : never

/** The ids of all texts in a catalogue. */
export type IdsIn<Catalogue> = {
  [Key in keyof Catalogue & string]: Catalogue[Key] extends string ? Key : `${Key}.${IdsIn<Catalogue[Key]>}`
}[keyof Catalogue & string]

type MessageAt<Catalogue, Id extends string> = Id extends keyof Catalogue
  ? Catalogue[Id]
  : Id extends `${infer Key}.${infer Rest}`
    ? Key extends keyof Catalogue
      ? MessageAt<Catalogue[Key], Rest>
      : never
    : never

/**
 * The message ids of each group, which its text.ts adds by declaration merging. The database thus compiles without the
 * groups above it.
 */
// oxlint-disable-next-line typescript/no-empty-object-type
export interface TextIdsByGroup {}

/** The path of a message in the catalogue, such as `regionChange.beingChanged`. */
export type TextId = TextIdsByGroup[keyof TextIdsByGroup]

/** The value of a parameter: a number, nested texts, or an untranslated string such as another program's message. */
export type TextValue = string | number | Sentences
/** One translatable text, or several values that are shown one after the other. */
export type Sentences = Text | readonly TextValue[]

/** A translatable text as plain data: the id of a message, and the values of its parameters. */
export interface Text {
  readonly id: TextId
  readonly parameters: Readonly<Record<string, TextValue>>
}

/** A message with a plural needs `count`, even if it does not show it. */
type CountIn<Message> = Message extends `${string} | ${string}` ? 'count' : never

type Values<Catalogue, Id extends string> = Readonly<
  Record<ParametersIn<MessageAt<Catalogue, Id> & string> | CountIn<MessageAt<Catalogue, Id>>, TextValue>
>

type TextFunction<Catalogue> = <const Id extends IdsIn<Catalogue>>(
  id: Id,
  ...parameters: keyof Values<Catalogue, Id> extends never ? [] : [Values<Catalogue, Id>]
) => Text

/** Names the nodes of one cluster in messages. `NodeNames` in the database implements it. */
export interface NodeNamer {
  /** Returns the words for a node parameter and its noun, such as `S1` for `store` and `20001`. */
  readonly mention: (noun: string, ids: string, isChinese: boolean) => string
}

/** A message declares that a parameter is a node by the noun before it, as in `store {leader}` or `节点 {peer}`. */
const NODE_NOUN = /(?:(?<![\w-])(?:[Ss]tore|[Nn]ode|[Cc]oordinator)s?|节点)(?= $)/

/** The English messages of the groups that this thread has imported. */
const loadedMessages = {}

/** Registers a catalogue for {@link english} and {@link readSentences}, and returns the typed function that creates its texts. */
export function loadTexts<Catalogue extends object>(catalogue: Catalogue): TextFunction<Catalogue> {
  Object.assign(loadedMessages, catalogue)
  return (id: string, parameters: Text['parameters'] = {}) => ({ id: id as TextId, parameters })
}

/**
 * Renders a text in English, for the command line, files and logs. The parameter `count` chooses between a message's
 * singular and plural, which ` | ` separates.
 * Nodes keep their ids, which scripts and logs need.
 */
export const english = (content: TextValue): string => englishWithNames(content, undefined)

/** Renders a text as {@link english} does, with the names of its nodes. */
export function englishWithNames(content: TextValue, names: NodeNamer | undefined): string {
  if (typeof content !== 'object') return String(content)
  if (!('id' in content)) return content.map((each) => englishWithNames(each, names)).join(' ')
  const { id, parameters } = content
  return fillMessage(findParsedMessage(id) ?? parseMessage([id]), parameters, names)
}

/**
 * Replaces each `{name}` in a message that has no id, in any language. A placeholder without a parameter stays. If there
 * is a parameter `count`, it chooses between singular and plural as in {@link english}.
 */
export const interpolate = (message: string, parameters: Text['parameters'], names?: NodeNamer): string =>
  fillMessage(parseMessage('count' in parameters ? message.split(PLURAL_SEPARATOR) : [message]), parameters, names)

/** Returns the names of a message's placeholders. */
export const placeholdersIn = (message: string): readonly string[] => parseMessage([message]).names

function fillMessage({ singular, plural }: ParsedMessage, parameters: Text['parameters'], names?: NodeNamer): string {
  const parts = parameters['count'] === 1 || parameters['count'] === '1' ? singular : plural
  return parts.reduce((message, part, position) => {
    if (position % 2 === 0) return message + part
    const value = parameters[part]
    if (value === undefined) return `${message}{${part}}`
    const noun = names && NODE_NOUN.exec(parts[position - 1] ?? '')?.[0]
    if (names === undefined || noun === undefined) return message + englishWithNames(value, names)
    const isChinese = /\p{Script=Han}/u.test(parts.join(''))
    return message.slice(0, -`${noun} `.length) + names.mention(noun, english(value), isChinese)
  })
}

/** A parsed message. In both its singular and its plural form, literal text alternates with parameter names. */
interface ParsedMessage {
  readonly singular: readonly string[]
  readonly plural: readonly string[]
  readonly names: readonly string[]
}

const PLURAL_SEPARATOR = ' | '

function parseMessage(pluralForms: readonly string[]): ParsedMessage {
  const forms = pluralForms.map((form) => form.split(/\{(\w+)\}/))
  const [singular = [''], plural = singular] = forms
  return { singular, plural, names: forms.flatMap((parts) => parts.filter((_, position) => position % 2 === 1)) }
}

/**
 * The cache of parsed messages, which keeps frequent error texts cheap. Unknown ids are not cached, because other
 * programs could send any number of them.
 */
const parsedMessages = new Map<string, ParsedMessage>()

function findParsedMessage(id: string): ParsedMessage | undefined {
  if (!parsedMessages.has(id)) {
    const message = findMessage(id)
    if (message !== undefined) parsedMessages.set(id, parseMessage(message.split(PLURAL_SEPARATOR)))
  }
  return parsedMessages.get(id)
}

function findMessage(id: string): string | undefined {
  const message = id
    .split('.')
    .reduce<unknown>(
      (texts, key) => (isObject(texts) && Object.hasOwn(texts, key) ? texts[key] : undefined),
      loadedMessages,
    )
  return typeof message === 'string' ? message : undefined
}

const MAX_CHARACTERS = 4_000
const MAX_SENTENCES = 20
const MAX_DEPTH = 6

/** Validates texts that another program or version sent. Returns undefined for an unknown id or invalid parameters. */
export function readSentences(value: unknown, depth = 1): Sentences | undefined {
  if (!isObject(value) || depth > MAX_DEPTH) return undefined
  if (Array.isArray(value)) {
    const sentences = value.slice(0, MAX_SENTENCES).flatMap((item) => readValue(item, depth) ?? [])
    return sentences.length === value.length ? sentences : undefined
  }
  const { id, parameters } = value
  const parsedMessage = typeof id === 'string' && id.length <= MAX_CHARACTERS ? findParsedMessage(id) : undefined
  if (parsedMessage === undefined || !isObject(parameters)) return undefined
  const values: Record<string, TextValue> = {}
  // A count chooses between singular and plural, even if the message does not show it.
  for (const name of parameters['count'] === undefined ? parsedMessage.names : ['count', ...parsedMessage.names]) {
    const item = readValue(parameters[name], depth)
    if (item === undefined) return undefined
    values[name] = item
  }
  return { id: id as TextId, parameters: values }
}

function readValue(value: unknown, depth: number): TextValue | undefined {
  if (typeof value === 'number') return value
  if (typeof value === 'string') return value.length <= MAX_CHARACTERS ? value : undefined
  return readSentences(value, depth + 1)
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null
