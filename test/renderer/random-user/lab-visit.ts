import { readdirSync } from 'node:fs'
import type { Random } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { ClaimCheck } from '../claims/claim'
import { checkLabSentence, labClaims } from '../claims/lab/lab-claims'
import { LabTruth } from '../claims/lab/lab-truth'
import type { Finding } from './finding'
import type { Probe, Target } from './page/probe'
import type { UsedSentence } from './page/used-texts'
import type { ServedProgram } from './served-program'
import type { UserRun } from './user-run'

type LabScreen = NonNullable<Awaited<ReturnType<Probe['look']>>['lab']>

const examples = readdirSync('resources/lab').map((name) => name.replace('.lab', ''))
/** The time in which the page loads a run or a branch, in ms. */
const LOAD_MS = 1_000

/** Opens an example, plays it, and changes its past twice. @throws Error if the Lab shows no run */
export async function visitLab(run: UserRun, choice: number): Promise<void> {
  const { window } = run
  const random = new SeededRandom(choice)
  const any = (selector: string): Target => ({ selector, choice: random.integer(0, 839) })
  await window.goTo(`/lab?example=${examples[choice % examples.length]}`)
  await window.wait(LOAD_MS)
  await run.look()
  if (!(await window.click({ text: 'lab.play' }))) throw new Error(`The Lab has no Play: ${window.clicks.at(-1)}.`)
  await window.wait(random.integer(1, 15) * 1_000)
  await window.click({ text: 'lab.pause' })
  if (random.chance(0.5)) await window.click({ text: 'lab.timeline' })
  for (let round = 0; round < 2; round++) {
    await stepAround(run, random)
    const change = random.pick([
      [any('.stage article .menu-button'), any('[role=menuitem]')],
      [any('.stage .menu-button'), any('[role=menuitem]')],
      [any('[role=toolbar] .menu-button'), any('[role=menuitem]')],
      [{ text: 'live.tool.repairAll' }],
    ])
    await window.click(...change)
    await run.closeDialogs()
    await window.wait(LOAD_MS)
    await stepAround(run, random)
    await window.click({ text: 'lab.tab.story' }, any('.sentence-row'))
  }
}

async function stepAround(run: UserRun, random: Random): Promise<void> {
  for (let left = 4; left > 0; left--) {
    await run.look()
    await run.window.click({ selector: '.step-header button', text: random.chance(0.75) ? 'live.next' : 'live.back' })
  }
}

/** Checks the claims of the Lab. A branch is recorded to its end before it is shown, so no claim has to wait. */
export class LabCheck {
  readonly #check = new ClaimCheck(labClaims)
  readonly met = this.#check.met

  /** Words that several texts with claims share count as false only if every meaning is false. */
  falseSentences({ runId, branch, regionId, event, sentences }: LabScreen, program: ServedProgram): readonly Finding[] {
    const scene = { ...program.lab.truth, view: program.sandbox.lab.view }
    // The page has not heard of the next run yet.
    if (runId !== scene.view.runId) return []
    const truth = new LabTruth(
      scene,
      scene.branches.find(({ name }) => name === branch)!,
      regionId,
      event,
    )
    return sentences.flatMap(({ sentence, place }) => {
      const meanings = [sentence, ...(sentence as UsedSentence).homonyms]
      const falsehoods = meanings
        .filter(({ id, parts }) => id in labClaims || parts.length > 0)
        .map((meaning) => {
          this.#check.falsehoods.clear()
          checkLabSentence(this.#check, meaning, truth, { ...place }, 'the Lab')
          return [...this.#check.falsehoods].map(([id, detail]) => ({ rule: `The Lab is wrong: ${id}`, detail }))
        })
      return falsehoods.every(({ length }) => length > 0) ? (falsehoods[0] ?? []) : []
    })
  }
}
