import type { StorySentence } from '#tools/lab/lab-view'

/** The length of a story that can still be read at a glance. */
const MAX_SENTENCES = 14

/** Abridges a story to all its causes, the violation, and as many of the last major events as fit. */
export function foldStory(story: readonly StorySentence[]): readonly StorySentence[] {
  if (story.length <= MAX_SENTENCES) return story
  const kept = new Set(story.filter(({ isReason, broken }) => isReason === true || broken !== undefined))
  const mistakeAt = story.at(-1)?.event ?? 0
  const majorSentences = story.filter((each) => !kept.has(each) && each.isMinor !== true && each.event <= mistakeAt)
  for (const sentence of majorSentences.toReversed()) {
    // Without its kill, a restart would seem to come before the next one.
    const fault = story.filter(({ step }) => step !== undefined && step === sentence.faultStep)
    const added = [sentence, ...fault].filter((each) => !kept.has(each))
    if (kept.size + added.length > MAX_SENTENCES) break
    for (const each of added) kept.add(each)
  }
  return story.filter((sentence) => kept.has(sentence))
}
