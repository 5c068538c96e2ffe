import { interpolate, type NodeNamer, type Text, type TextValue } from '#locales/text'

/** A simplified type for vue-i18n's `t`, whose own type makes the compiler compare every id with every key. */
type Translate = (key: string, parameters: Readonly<Record<string, string | number>>) => string

/** Translates a text value into the page's language. Plain strings, such as other programs' output, stay as they are. */
export function translateText(t: Translate, message: TextValue): string {
  if (typeof message !== 'object') return String(message)
  if (!('id' in message)) {
    const sentences = message.map((each) => translateText(t, each))
    return sentences.length === 0 ? '' : sentences.reduce((first, second) => t('sentences', { first, second }))
  }
  const values = Object.entries(message.parameters).map(([name, value]) => {
    // Keep numbers as numbers, because vue-i18n needs them to choose the plural form.
    return [name, typeof value === 'number' ? value : translateText(t, value)] as const
  })
  return t(message.id, Object.fromEntries(values))
}

/** Returns a variant of `t` that names the nodes in its messages, such as `S1` for `store {store}`. */
export function namingNodes<T extends Translate>(t: T, names: () => NodeNamer): T {
  const translate = t as (key: string, ...rest: unknown[]) => string
  return ((key: string, parameters?: Text['parameters'] | number, ...rest: unknown[]) => {
    if (typeof parameters !== 'object') return parameters === undefined ? translate(key) : translate(key, parameters)
    // vue-i18n chooses the message and its plural form. It keeps the other placeholders, so that only the message
    // decides which parameters are nodes.
    const { count, ...values } = parameters
    const placeholders = Object.fromEntries(Object.keys(values).map((name) => [name, `{${name}}`]))
    return interpolate(translate(key, { ...placeholders, count }, ...rest), values, names())
  }) as Translate as T
}
