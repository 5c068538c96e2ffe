import { SandboxError } from '#base/errors/sandbox-error'
import { visibleText } from '#base/strings/visible-text'
import { nodeNameOf, parseNodeName } from '#database/model/node-number'
import { text } from '#locales/tools/text'

// The language of lessons and run files: each line is a statement that has a form such as `put KEY VALUE`.

/** The length limit for the text of a run. */
export const MAX_RUN_CHARACTERS = 1_000_000

/**
 * A parsed line: its form and its values. In a form, words in capitals are arguments, `?` marks optional ones at the
 * end, and `|` separates alternatives. `NODE` also takes the three words `leader of KEY`.
 */
export interface Statement<Form extends string> {
  readonly form: Form
  /** The values of the arguments and alternatives, in their order. */
  readonly values: readonly string[]
}

/** The validation of one kind of argument. */
export interface ArgumentRule {
  /** Examples of valid values for error messages. They use the statement's syntax, so they need no translation. */
  readonly possible: string
  isValid(value: string): boolean
}

/**
 * Parses a line as the first of `forms` that it matches, and validates its arguments.
 * @param rules the rules by argument name; an argument without one takes any word
 * @param split splits the line into words; by default as in a run file
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseStatement<Form extends string>(
  forms: readonly Form[],
  rules: Readonly<Record<string, ArgumentRule>>,
  line: string,
  split = splitWords,
): Statement<Form> {
  const words = withoutSynonyms(split(line))
  for (const form of forms) {
    const values = matchForm(form, words)
    if (values === undefined) continue
    for (const [position, name] of argumentNames(form).entries()) {
      const value = values[position]
      const rule = rules[name]
      if (value !== undefined && rule?.isValid(value) === false) throw invalidText(value, rule.possible)
    }
    return { form, values }
  }
  const similarForms = forms.filter((form) => form.split(' ')[0] === words[0])
  const verbs = new Set(forms.map((form) => form.split(' ')[0]))
  throw invalidText(line, (similarForms.length > 0 ? similarForms : [...verbs]).join(', '))
}

/** Formats a statement as a line, from which {@link parseStatement} returns the same statement. */
export function formatStatement({ form, values }: Statement<string>): string {
  const remainingValues = values.values()
  const words = form.split(' ').flatMap((part) => {
    if (!isArgument(part)) return [part]
    const { value } = remainingValues.next()
    if (value === undefined) return []
    const isLeader = part === 'NODE' && value.startsWith(LEADER_OF)
    return isLeader ? [LEADER_OF + quoteWord(value.slice(LEADER_OF.length))] : [quoteWord(value)]
  })
  return words.join(' ')
}

/** Returns the values of all of a statement's arguments with this name. */
export function valuesOf({ form, values }: Statement<string>, name: string): readonly string[] {
  const names = argumentNames(form)
  return values.filter((_, position) => names[position] === name)
}

/** Creates the INVALID_ARGUMENT error for a text, with `possible` values as in {@link ArgumentRule}. */
export function invalidText(input: string, possible: string): SandboxError {
  const excerpt = input.length > 80 ? `${input.slice(0, 80)}…` : input
  return new SandboxError('INVALID_ARGUMENT', text('syntaxErrors.notValid', { text: visibleText(excerpt), possible }))
}

export const LEADER_OF = 'leader of '

const isPlaceholder = (part: string) => /^[A-Z]+\??$/.test(part)
const isArgument = (part: string) => isPlaceholder(part) || part.includes('|')

/** Returns the names of a form's arguments, in order and without `?`. */
export const argumentNames = (form: string): readonly string[] =>
  form
    .split(' ')
    .filter(isArgument)
    .map((part) => part.replace('?', ''))

/** Returns the values of the words if they match a form, or else undefined. */
function matchForm(form: string, words: readonly string[]): readonly string[] | undefined {
  const values: string[] = []
  let wordIndex = 0
  for (const part of form.split(' ')) {
    if (wordIndex >= words.length && part.endsWith('?')) break
    const isLeader = part === 'NODE' && words[wordIndex] === 'leader' && words[wordIndex + 1] === 'of'
    const end = wordIndex + (isLeader ? 3 : 1)
    if (end > words.length) return undefined
    const value = words.slice(wordIndex, end).join(' ')
    if (!isPlaceholder(part) && !part.split('|').includes(value)) return undefined
    if (isArgument(part)) values.push(part === 'NODE' ? canonicalNodeName(value) : value)
    wordIndex = end
  }
  return wordIndex === words.length ? values : undefined
}

/** Normalizes `S1` or `20001` to `store-1`, which runs keep so that their files and hashes stay the same. */
function canonicalNodeName(word: string): string {
  const name = nodeNameOf(parseNodeName(word) ?? 0)
  return name.startsWith('node ') ? word : name
}

function withoutSynonyms(words: readonly string[]): readonly string[] {
  if (words[0] === 'isolate') return ['disconnect', ...words.slice(1)]
  if (words[0] === 'heal' && words[1] === 'links') return ['reconnect', ...words.slice(2)]
  return words
}

/** Splits a line of a run or lesson into words. A quoted word is a JSON string. @throws SandboxError INVALID_ARGUMENT */
export function splitWords(line: string): readonly string[] {
  // A quotation ends at a quote after an even number of backslashes. Repeating a regex group for each character would
  // overflow the stack.
  return Array.from(line.matchAll(/".*?(?<!\\)(?:\\\\)*"\S*|\S+/gs), ([word]) => {
    if (!word.startsWith('"')) return word
    try {
      return JSON.parse(word) as string
    } catch {
      throw invalidText(word, '"two words", "a \\"quoted\\" word"')
    }
  })
}

/** Quotes words as in JSON if they contain spaces or invisible characters, which are easily lost when text is copied. */
export function quoteWord(word: string): string {
  if (/^[^"#\p{C}\p{Z}][^\p{C}\p{Z}]*$/u.test(word)) return word
  return JSON.stringify(word).replace(/(?! )[\p{C}\p{Z}]/gu, (character) =>
    character
      .split('')
      .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .join(''),
  )
}
