import { english } from '#locales/base/text'
import { isList, isText, type Sentences, type TextId, type TextValue } from '#locales/text'

/** The ids of advice to retry. An outer error's advice replaces them, because it knows whether a retry is safe. */
const RETRY_ADVICE_IDS: ReadonlySet<TextId> = new Set([
  'advice.again',
  'advice.later',
  'advice.soon',
  'advice.soonOrOther',
])

/**
 * Removes duplicate advice from an error text. Duplicates arise because errors quote their causes, each with its own
 * advice.
 * @param advice the advice that will follow the text, and is therefore removed from it
 */
export function withoutRepeatedAdvice(message: Sentences, advice: Sentences | undefined): Sentences {
  const finalAdvice = advice === undefined ? undefined : english(advice)
  const seenAdvice = new Set<string>()

  function isRepeated(part: TextValue): boolean {
    if (!isText(part)) return false
    const isAdvice = part.id.startsWith('advice.')
    if (!isAdvice && finalAdvice === undefined) return false
    const sentence = english(part)
    if (
      sentence === finalAdvice ||
      seenAdvice.has(sentence) ||
      (finalAdvice !== undefined && RETRY_ADVICE_IDS.has(part.id))
    )
      return true
    if (isAdvice) seenAdvice.add(sentence)
    return false
  }

  function deduplicateValue(part: TextValue): TextValue {
    // A cause can arrive as a message without its text.
    if (typeof part === 'string') return finalAdvice === undefined ? part : part.replace(` ${finalAdvice}`, '')
    return isText(part) || isList(part) ? deduplicateSentences(part) : part
  }

  function deduplicateSentences(part: Sentences): Sentences {
    if (!('id' in part)) return part.filter((each) => !isRepeated(each)).map(deduplicateValue)
    const parameters = { ...part.parameters }
    for (const name in parameters) parameters[name] = deduplicateValue(parameters[name] as TextValue)
    return { id: part.id, parameters }
  }

  return deduplicateSentences(message)
}
