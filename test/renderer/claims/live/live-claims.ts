import { REQUEST_PAUSES_WITHIN_MS } from '#database/tracing/controller/trace-moves'
import { cardClaims } from '../card-claims'
import { ClaimCheck, type Claims } from '../claim'
import { headlineClaims } from '../headline-claims'
import { messageClaims } from '../message-claims'
import { changeClaims } from './change-claims'
import { changePictureClaims } from './change-picture-claims'
import { clientClaims } from './client-claims'
import { faultClaims } from './fault-claims'
import { insideClaims } from './inside-claims'
import { jobPictureClaims } from './job-picture-claims'
import type { Screen } from './live-page'
import { earlierBy, LAG_MS, LiveTruth, MS } from './live-truth'
import type { ShownSentence } from './read-screen'
import { requestClaims, transactionClaims } from './request-claims'
import { stageClaims } from './stage-claims'
import { tableStepClaims } from './table-step-claims'
import type { TrueProgram } from './true-program'
import { variantClaims } from './variant-claims'
import { voteClaims } from './vote-claims'

/** For the texts that only Live shows, or that mean something else there than in the Lab. */
export const liveClaims: Claims = {
  ...stageClaims,
  ...voteClaims,
  ...requestClaims,
  ...variantClaims,
  ...transactionClaims,
  ...changeClaims,
  ...changePictureClaims,
  ...tableStepClaims,
  ...jobPictureClaims,
  ...clientClaims,
  ...faultClaims,
}

const allClaims: Claims = { ...cardClaims, ...messageClaims, ...headlineClaims, ...liveClaims, ...insideClaims }

/** A moment has the last report of each store, which may be so much older, in ms. */
const REPORT_MS = 10

/** The texts that say what a step has done. Their span begins with the step. step-pictures.slow.test.ts checks its effect. */
const TELLS_STEP =
  /^(live\.(step|why|variant)\.|live\.client\.(asked|notAsked|told|remembers|tries|again)|stageSentence\.headline)/

/** Live follows a running cluster. So a text is true if it was true at some time of the span that it is about. */
export class LiveCheck {
  readonly #from = { event: 0 }
  readonly #check = new ClaimCheck(inSpan(allClaims, this.#from))
  readonly met = this.#check.met
  readonly falsehoods = this.#check.falsehoods

  /** Checks each text when it appears and when it disappears. @param source names the scene or lesson */
  check(screens: readonly Screen[], program: TrueProgram, source: string): void {
    const isChecked = ({ sentence }: ShownSentence) => sentence.parts.length > 0 || sentence.id in allClaims
    const checked = screens.map((screen) => ({ ...screen, sentences: screen.sentences.filter(isChecked) }))
    const keys = checked.map(({ past, regionId, sentences }) => {
      const moment = JSON.stringify([past, regionId])
      return sentences.map(({ sentence, place }) => sentence.english + moment + JSON.stringify(place))
    })
    const sets = keys.map((each) => new Set(each))
    for (const [number, { since, until, past, regionId, sentences, isStepping, takenAtMs }] of checked.entries()) {
      const eventOf = (wallMs: number) => (wallMs - program.epochMs) * MS
      for (const [at, { sentence, place }] of sentences.entries()) {
        const isIn = (other: number) => sets[other]?.has(keys[number]?.[at] ?? '') === true
        const ends = [...(isIn(number - 1) ? [] : [since]), ...(isIn(number + 1) ? [] : [until])]
        const spans = past
          ? [[earlierBy(program, eventOf(past[0]), REPORT_MS), Math.min(since, eventOf(past[1] + 1))]]
          : ends.map((end) => [earlierBy(program, isStepping ? stepStart(program, end) : end, LAG_MS), end])
        for (const [from = 0, to = 0] of spans) {
          const isOfStep = takenAtMs !== undefined && TELLS_STEP.test(sentence.id)
          this.#from.event = isOfStep ? Math.min(from, eventOf(takenAtMs - 1)) : from
          const where = past ? { ...place, shownAt: since } : place
          this.#check.check(sentence, where, new LiveTruth(program, regionId, to), source)
        }
      }
    }
  }
}

/** A step keeps its picture while it is taken, until the request pauses again or has had the time to do so. */
function stepStart(program: TrueProgram, event: number): number {
  const clickedAt = program.commands.findLast(({ at, path }) => at < event && path === 'tracing.advance')?.at ?? event
  return clickedAt >= earlierBy(program, event, REQUEST_PAUSES_WITHIN_MS + LAG_MS) ? clickedAt : event
}

function inSpan(claims: Claims, from: { readonly event: number }): Claims {
  return Object.fromEntries(
    Object.entries(claims).map(([id, claim]): [string, Claims[string]] => [
      id,
      (said, truth, sentence) =>
        (truth as LiveTruth).between(from.event, truth.event, (then) => claim(said, then, sentence)),
    ]),
  )
}
