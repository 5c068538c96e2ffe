import { shallowRef } from 'vue'
import type { MessageCompiler, MessageContext } from 'vue-i18n'
import { needsClusterArguments } from '#app/session/common/cluster-arguments'
import {
  fillParts,
  isList,
  isText,
  parseMessage,
  PLURAL_SEPARATOR,
  PROGRAM,
  type NodeNamer,
  type Rendering,
  type TextValue,
} from '#locales/text'
import { formatList, formatTime } from '#renderer/ui/format'

/** A simplified type for vue-i18n's `t`, whose own type makes the compiler compare every id with every key. */
type Translate = (key: string, parameters: Readonly<Record<string, unknown>>) => string

/** The command with which the user has started the program, such as `npx .`, once the page knows it. */
export const programCommand = shallowRef<string>()

/** The arguments that send a command to the open cluster, quoted for a shell. They are empty if it needs none. */
export const clusterArguments = shallowRef('')

function withClusterArguments(line: string): string {
  const program = `${programCommand.value ?? PROGRAM} `
  const needsThem = line.startsWith(program) && needsClusterArguments(line.slice(program.length))
  return needsThem && clusterArguments.value !== '' ? `${line} ${clusterArguments.value}` : line
}

/** The hidden parameter in which {@link withRendering} passes a rendering to a message. */
const RENDERING = '$rendering'

/** Lets vue-i18n read our messages, so that the page renders typed parameters with the same code as the terminal. */
export const compileMessage: MessageCompiler = (message, { locale }) => {
  const { singular, plural } = parseMessage(String(message).split(PLURAL_SEPARATOR))
  const time = (timeMs: number) => formatTime(timeMs, locale)
  const list = (items: readonly string[]) => formatList(items, locale)
  return (context: MessageContext) => {
    const parts = context.plural(['singular', 'plural']) === 'singular' ? singular : plural
    const valueOf = (name: string) => (context.named(name) ?? '') as TextValue
    // <i18n-t> has elements for its placeholders.
    if (context.type !== 'text')
      return parts.map((part) => (typeof part === 'object' && 'name' in part ? valueOf(part.name) : part)) as never
    const given = context.named(RENDERING) as Rendering | undefined
    const command = (line: string) => given?.command?.(withClusterArguments(line)) ?? withClusterArguments(line)
    return fillParts(parts, valueOf, { program: programCommand.value, language: locale, time, list, ...given, command })
  }
}

/** Translates a text value into the page's language. Plain strings, such as other programs' output, stay as they are. */
export function translateText(t: Translate, message: TextValue): string {
  if (typeof message !== 'object') return String(message)
  if (isList(message)) {
    const sentences = message.map((each) => translateText(t, each))
    return sentences.length === 0 ? '' : sentences.reduce((first, second) => t('sentences', { first, second }))
  }
  if (!isText(message)) return t('value', { value: withTranslatedTexts(t, message) })
  const values = Object.entries(message.parameters).map(
    ([name, value]) => [name, withTranslatedTexts(t, value)] as const,
  )
  return t(message.id, Object.fromEntries(values))
}

/** Keeps numbers, which choose the plural form, and typed parameters, which the message renders. */
function withTranslatedTexts(t: Translate, value: TextValue): TextValue {
  if (isText(value) || isList(value)) return translateText(t, value)
  return typeof value === 'object' && 'list' in value
    ? { list: value.list.map((item) => translateText(t, item)) }
    : value
}

function withRendering<T extends Translate>(t: T, rendering: () => Rendering): T {
  const translate = t as (key: string, ...rest: unknown[]) => string
  return ((key: string, parameters?: object | number, ...rest: unknown[]) =>
    translate(
      key,
      typeof parameters === 'object' ? { [RENDERING]: rendering(), ...parameters } : parameters,
      ...rest,
    )) as Translate as T
}

/** Returns a variant of `t` that shows nodes by these names, and not by their ids. */
export const namingNodes = <T extends Translate>(t: T, names: () => NodeNamer): T =>
  withRendering(t, () => ({ nodes: names() }))

/** Translates a text into prose and commands, which alternate. Only typed commands count, never those that a string quotes. */
export function translateWithCommands(t: Translate, message: TextValue, nodes?: NodeNamer): readonly string[] {
  const commands: string[] = []
  // Each command is taken out, and a mark with its index keeps its place.
  const command = (line: string) => `\ufff9${commands.push(line) - 1}\ufffb`
  const marked = translateText(
    withRendering(t, () => ({ nodes, command })),
    message,
  )
  return marked
    .split(/["“]?\ufff9(\d+)\ufffb["”]?/)
    .map((piece, at) => (at % 2 === 0 ? piece : (commands[Number(piece)] ?? '')))
}
