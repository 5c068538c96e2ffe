import type { MessageCompiler, MessageContext } from 'vue-i18n'
import {
  fillPlaceholder,
  isList,
  isText,
  parseMessage,
  PLURAL_SEPARATOR,
  type NodeNamer,
  type TextValue,
} from '#locales/text'
import { formatList, formatTime } from '#renderer/ui/format'

/** A simplified type for vue-i18n's `t`, whose own type makes the compiler compare every id with every key. */
type Translate = (key: string, parameters: Readonly<Record<string, unknown>>) => string

/** The hidden parameter in which {@link namingNodes} passes the names of nodes to a message. */
const NODE_NAMES = '$nodes'

/** Lets vue-i18n read our messages, so that the page renders typed parameters with the same code as the terminal. */
export const compileMessage: MessageCompiler = (message, { locale }) => {
  const { singular, plural } = parseMessage(String(message).split(PLURAL_SEPARATOR))
  return (context: MessageContext) => {
    const rendering = {
      nodes: context.named(NODE_NAMES) as NodeNamer | undefined,
      language: locale,
      time: (timeMs: number) => formatTime(timeMs, locale),
      list: (items: readonly string[]) => formatList(items, locale),
    }
    const forms = [singular, plural].map((parts) => () => {
      const shownParts = parts.map((part) => {
        if (typeof part === 'string') return part
        const value = context.named(part.name) ?? ''
        // The slots of <i18n-t> are no texts.
        return context.type === 'text' ? fillPlaceholder(part, value as TextValue, rendering) : value
      })
      return context.type === 'text' ? shownParts.join('') : shownParts
    })
    return (context.plural(forms as never) as unknown as () => never)()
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

/** Returns a variant of `t` that shows nodes by these names, and not by their ids. */
export function namingNodes<T extends Translate>(t: T, names: () => NodeNamer): T {
  const translate = t as (key: string, ...rest: unknown[]) => string
  return ((key: string, parameters?: object | number, ...rest: unknown[]) =>
    translate(
      key,
      typeof parameters === 'object' ? { [NODE_NAMES]: names(), ...parameters } : parameters,
      ...rest,
    )) as Translate as T
}
