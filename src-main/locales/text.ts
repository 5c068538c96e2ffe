// A text is plain data: a message id and the values of its parameters. So it can cross processes, and the page can
// translate it. This file contains no messages; README.md says where they are.

/** The type of a translation. A missing or misspelt key does not compile. */
export type Texts<T> = { readonly [Key in keyof T]: T[Key] extends string ? string : Texts<T[Key]> }

/** A message's placeholders, such as `region` and `store leader` in `Region {region} is led by {store leader}.` */
type PlaceholdersIn<Message> = string extends Message
  ? string
  : Message extends `${string}{${infer Placeholder}}${infer Rest}`
    ? Placeholder | PlaceholdersIn<Rest>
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

/** One or more nodes, each by its id or by its address. `text.node` creates it. */
export interface NodeParameter {
  readonly nodes: ReadonlyArray<number | string>
}

/** A key of the store, which is the user's data. `text.key` creates it. */
export interface KeyParameter {
  /** The key in hex, or only its beginning if it is long. It is absent if the key is always shown by its label. */
  readonly hex?: string
  /** The key for a reader who does not know its table, such as `r/1002/ada`. */
  readonly key: string
}

/** A command line that the user can copy, in parts that are shown without spaces between them. `text.command` creates it. */
export interface CommandParameter {
  readonly command: readonly TextValue[]
}

/** A sentence without a message, in parts that are shown without spaces between them. `text.inline` creates it. */
export interface InlineParameter {
  readonly parts: readonly TextValue[]
}

/** A wall time. `text.time` creates it. */
export interface TimeParameter {
  readonly timeMs: number
}

/** Items that the reader's language joins, as in `a, b and c`. `text.list` creates it. */
export interface ListParameter {
  readonly list: readonly TextValue[]
}

/** A parameter whose words depend on the reader; see {@link Rendering}. */
export type TypedParameter =
  | NodeParameter
  | KeyParameter
  | CommandParameter
  | InlineParameter
  | TimeParameter
  | ListParameter

/** The value of a parameter. A string is never translated or changed: it is a name, or another program's message. */
export type TextValue = string | number | TypedParameter | Sentences
/** One translatable text, or several values that are shown one after the other. */
export type Sentences = Text | readonly TextValue[]

/** A translatable text as plain data: the id of a message, and the values of its parameters. */
export interface Text {
  readonly id: TextId
  readonly parameters: Readonly<Record<string, TextValue>>
}

/** A message with a plural needs `count`, even if it does not show it. */
type CountIn<Message> = Message extends `${string} | ${string}` ? 'count' : never

/** The subjects in which `{key}` is a key of a cluster, and not of an engine's test, a simulation or a form. */
type ClusterSubject = 'requestErrors' | 'regionErrors' | 'storeErrors' | 'storeRequests' | 'rowComparison'

/** A placeholder with a noun, as in `{store leader}`, accepts only nodes. */
type ValueFor<Id, Placeholder> = Placeholder extends `${string} ${string}`
  ? NodeParameter
  : [Id, Placeholder] extends [`${ClusterSubject}.${string}`, 'key']
    ? KeyParameter
    : TextValue

type NameOf<Placeholder> = Placeholder extends `${string} ${infer Name}` ? Name : Placeholder

type ValuesFor<Id, Message> = {
  readonly [Placeholder in PlaceholdersIn<Message> | CountIn<Message> as NameOf<Placeholder>]: ValueFor<Id, Placeholder>
}

type Values<Catalogue, Id extends string> = ValuesFor<Id, MessageAt<Catalogue, Id>>

type TextFunction<Catalogue> = <const Id extends IdsIn<Catalogue>>(
  id: Id,
  ...parameters: keyof Values<Catalogue, Id> extends never ? [] : [Values<Catalogue, Id>]
) => Text

/** Names the nodes of one cluster in messages. `NodeNames` in the database implements it. */
export interface NodeNamer {
  /** Returns a node's name, such as `S1`, or else its id. */
  readonly short: (nodeId: number) => string
  /** Returns the noun for these nodes, such as `index node` for `store`, or undefined if their names need none. */
  readonly nounFor?: (noun: string, nodeIds: readonly number[], language: string) => string | undefined
}

/** How the terminal, the page, MCP or the library shows typed parameters. The defaults suit logs and scripts. */
export interface Rendering {
  /** By default, nodes keep their ids. */
  readonly nodes?: NodeNamer | undefined
  /** Returns the words for a key. By default, they are its label. */
  readonly key?: ((key: KeyParameter) => string) | undefined
  /** The command with which the user has started this program, such as `npx .`. */
  readonly program?: string | undefined
  /** Marks a finished command line, as the page does to give it a copy button. */
  readonly command?: (line: string) => string
  /** By default, a time is in UTC: `2026-11-22 14:02:07 UTC`. */
  readonly time?: (timeMs: number) => string
  /** By default, a list is in English. */
  readonly list?: (items: readonly string[]) => string
  /** The language of the nouns of nodes, `en` by default. */
  readonly language?: string | undefined
}

/** The name of this program in commands, which {@link Rendering.program} replaces. */
export const PROGRAM = 'dingo-sandbox'

/** The rendering for readers who must not see the user's keys. */
export const hiddenKeys = { key: () => 'KEY' } as const satisfies Rendering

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
 */
export const english = (content: TextValue): string => render(content, {})

/** Renders a text as {@link english} does, for one reader. */
export function render(content: TextValue, rendering: Rendering): string {
  if (typeof content !== 'object') return String(content)
  if (isList(content)) return content.map((each) => render(each, rendering)).join(' ')
  if (!isText(content)) return renderParameter(content, rendering)
  const { id, parameters } = content
  return fillMessage(findParsedMessage(id) ?? parseMessage([id]), parameters, rendering)
}

export const isText = (value: TextValue): value is Text => typeof value === 'object' && 'id' in value
export const isList = (value: TextValue): value is readonly TextValue[] => Array.isArray(value)

/**
 * Replaces each `{name}` in a message that has no id, in any language. A placeholder without a parameter stays. If there
 * is a parameter `count`, it chooses between singular and plural as in {@link english}.
 */
export const interpolate = (message: string, parameters: Text['parameters'], rendering: Rendering = {}): string =>
  fillMessage(parseMessage('count' in parameters ? message.split(PLURAL_SEPARATOR) : [message]), parameters, rendering)

/** Returns the names of a message's placeholders. */
export const placeholdersIn = (message: string): readonly string[] => parseMessage([message]).names

function fillMessage(message: ParsedMessage, parameters: Text['parameters'], rendering: Rendering): string {
  const parts = parameters['count'] === 1 || parameters['count'] === '1' ? message.singular : message.plural
  return fillParts(parts, (name) => parameters[name] ?? `{${name}}`, rendering)
}

/** Renders one form of a parsed message. */
export function fillParts(
  parts: readonly MessagePart[],
  valueOf: (name: string) => TextValue,
  rendering: Rendering,
): string {
  let message = ''
  for (const part of parts) {
    if (typeof part === 'string') message += part
    else if ('name' in part) message += fillPlaceholder(part, valueOf(part.name), rendering)
    else message += renderCommand(fillParts(part.command, valueOf, rendering), rendering)
  }
  return message
}

/** Renders the value of a placeholder, after its noun if it needs one. */
function fillPlaceholder({ noun }: Placeholder, value: TextValue, rendering: Rendering): string {
  if (noun === undefined) return render(value, rendering)
  // Earlier releases have stored and sent a node as its bare id.
  const node = typeof value === 'number' ? { nodes: [value] } : value
  const ids = typeof node === 'object' && 'nodes' in node ? node.nodes : []
  const { nodes, language = 'en' } = rendering
  const isNamed = nodes?.nounFor !== undefined && ids.length > 0 && ids.every((id) => typeof id === 'number')
  const shownNoun = isNamed ? nodes.nounFor(noun, ids, language) : noun
  return shownNoun === undefined ? render(node, rendering) : `${shownNoun} ${render(node, rendering)}`
}

function renderParameter(parameter: TypedParameter, rendering: Rendering): string {
  const { nodes, key, time = utcTime, list = englishList } = rendering
  if ('timeMs' in parameter) return time(parameter.timeMs)
  if ('list' in parameter) return list(parameter.list.map((item) => render(item, rendering)))
  if ('key' in parameter) return key?.(parameter) ?? parameter.key
  if ('parts' in parameter) return parameter.parts.map((part) => render(part, rendering)).join('')
  if ('command' in parameter) return renderCommand(render({ parts: parameter.command }, rendering), rendering)
  const names = parameter.nodes.map((node) => (typeof node === 'number' ? (nodes?.short(node) ?? String(node)) : node))
  return names.length > 1 ? list(names) : names.join('')
}

function renderCommand(line: string, { program = PROGRAM, command }: Rendering): string {
  const shownLine = line.startsWith(`${PROGRAM} `) ? program + line.slice(PROGRAM.length) : line
  return command?.(shownLine) ?? shownLine
}

const englishList = (items: readonly string[]): string => new Intl.ListFormat('en').format(items)

function utcTime(timeMs: number): string {
  // eslint-disable-next-line no-restricted-globals -- does not read the clock
  const isoTime = new Date(timeMs).toJSON() as string | null
  return isoTime === null ? 'an unknown time' : `${isoTime.replace('T', ' ').slice(0, -'.000Z'.length)} UTC`
}

/** Returns a copy of a text in which `change` has replaced each typed parameter, at any depth. */
export function mapParameters<Content extends TextValue>(
  content: Content,
  change: (parameter: NodeParameter | KeyParameter | TimeParameter) => TextValue,
): Content {
  const map = (value: TextValue): TextValue => {
    if (typeof value !== 'object') return value
    if (isList(value)) return value.map(map)
    if ('parts' in value) return { parts: value.parts.map(map) }
    if ('list' in value) return { list: value.list.map(map) }
    if (!isText(value)) return 'command' in value ? { command: value.command.map(map) } : change(value)
    const entries = Object.entries(value.parameters).map(([name, each]) => [name, map(each)] as const)
    return { id: value.id, parameters: Object.fromEntries(entries) }
  }
  return map(content) as Content
}

/** Returns a parameter as JSON for scripts has it: one node as its id, and others in English. */
export const plainParameter = (parameter: TypedParameter): string | number =>
  'nodes' in parameter && parameter.nodes.length === 1 ? (parameter.nodes[0] ?? '') : english(parameter)

/** `{name}`, or `{noun name}` for nodes. */
interface Placeholder {
  readonly name: string
  readonly noun?: string | undefined
}

/** Literal text, a placeholder, or a command, which a message has in backticks. */
type MessagePart = string | Placeholder | { readonly command: readonly MessagePart[] }

interface ParsedMessage {
  readonly singular: readonly MessagePart[]
  readonly plural: readonly MessagePart[]
  readonly names: readonly string[]
}

export const PLURAL_SEPARATOR = ' | '

/** Splits the singular and the plural of a message into their parts. */
export function parseMessage(pluralForms: readonly string[]): ParsedMessage {
  const names: string[] = []
  const parse = (form: string): readonly MessagePart[] =>
    form.split(/(`[^`]+`|\{(?:\p{L}+ )?\w+\})/u).map((part, position) => {
      if (position % 2 === 0) return part
      if (part.startsWith('`')) return { command: parse(part.slice(1, -1)) }
      const [name = '', noun] = part.slice(1, -1).split(' ').reverse()
      names.push(name)
      return { name, noun }
    })
  const [singular = [''], plural = singular] = pluralForms.map(parse)
  return { singular, plural, names }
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
const MAX_NODES = 500
const MAX_DEPTH = 6

/** Validates texts that another program or version sent. Returns undefined for an unknown id or invalid parameters. */
export function readSentences(value: unknown, depth = 1): Sentences | undefined {
  if (!isObject(value) || depth > MAX_DEPTH) return undefined
  if (Array.isArray(value)) {
    const sentences = value.length > MAX_SENTENCES ? [undefined] : value.map((item) => readValue(item, depth))
    return sentences.every((each) => each !== undefined) ? sentences : undefined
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
  if (typeof value === 'number' || isShortString(value)) return value
  if (!isObject(value)) return undefined
  const { nodes, key, hex, timeMs } = value
  if (typeof timeMs === 'number') return { timeMs }
  if (isShortString(key)) return isShortString(hex) ? { key, hex } : { key }
  if (Array.isArray(nodes) && nodes.length <= MAX_NODES)
    return nodes.every((node) => typeof node === 'number' || isShortString(node)) ? { nodes } : undefined
  const kind = ['command', 'parts', 'list'].find((name) => Array.isArray(value[name]))
  const content = readSentences(kind === undefined ? value : value[kind], depth + 1)
  return kind === undefined || content === undefined ? content : ({ [kind]: content } as unknown as TypedParameter)
}

const isShortString = (value: unknown): value is string => typeof value === 'string' && value.length <= MAX_CHARACTERS

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null
