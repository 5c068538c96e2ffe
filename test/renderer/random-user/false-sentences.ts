import type { LiveCheck } from '../claims/live/live-claims'
import type { Screen } from '../claims/live/live-page'
import type { TrueProgram } from '../claims/live/true-program'
import type { Finding } from './finding'
import type { UsedSentence } from './page/used-texts'

/** The groups of texts that belong to Live. */
const OF_LIVE = /^(?:live|inside|jobPicture|changePicture|stageSentence|logEntry)\./

/** Checks the claims of a screen. Words that several of Live's texts share count as false only if every meaning is false. */
export function falseSentences(check: LiveCheck, screen: Screen, program: TrueProgram): readonly Finding[] {
  const truth = { ...program, request: program.requests.get(screen.traceId ?? '') ?? program.request }
  return screen.sentences.flatMap(({ sentence: used, place }) => {
    const all = [used, ...(used as UsedSentence).homonyms]
    const meanings = all.some(({ id }) => OF_LIVE.test(id)) ? all.filter(({ id }) => OF_LIVE.test(id)) : all
    const falsehoods = meanings.map((sentence) => {
      check.falsehoods.clear()
      check.check([{ ...screen, sentences: [{ sentence, place }] }], truth, 'this run')
      return [...check.falsehoods].map(([id, detail]) => ({ rule: `A sentence is false: ${id}`, detail }))
    })
    return falsehoods.every(({ length }) => length > 0) ? (falsehoods[0] ?? []) : []
  })
}
