import { cardClaims } from '../card-claims'
import type { ClaimCheck, Claims, Said } from '../claim'
import { headlineClaims } from '../headline-claims'
import { messageClaims } from '../message-claims'
import type { Sentence } from '../sentences'
import type { Truth } from '../truth'
import { actionClaims } from './action-claims'
import { branchClaims } from './branch-claims'
import type { LabTruth } from './lab-truth'
import { noteClaims } from './note-claims'
import { outcomeClaims } from './outcome-claims'
import { ruleClaims } from './rule-claims'
import { voteClaims } from './vote-claims'

/** Whether the actions up to now include one that names the key. */
const wasRequested = ({ actions }: Truth, key: unknown) => actions.some(({ text }) => text.includes(`/${String(key)}`))

/** Of all texts on the Lab's screen. Marks without words, such as `voteChip.yes`, have made-up ids. */
export const labClaims: Claims = {
  ...cardClaims,
  ...messageClaims,
  ...headlineClaims,
  ...voteClaims,
  ...actionClaims,
  ...ruleClaims,
  ...branchClaims,
  ...noteClaims,
  ...outcomeClaims,
  // requested-row.slow.test.ts checks the values.
  'live.engine.row': ({ key }, truth) => wasRequested(truth, key),
  'live.engine.noRow': ({ key }, truth) => wasRequested(truth, key),
  // lab-steps.slow.test.ts compares these with the cards.
  'lab.nowRow': ({ key }, truth) => wasRequested(truth, key),
  'lab.nowNoRow': ({ key }, truth) => wasRequested(truth, key),
  'arrow.answer': ({ card }, truth) => truth.node(card)?.state !== 'killed',
}

/** The claim of such a sentence checks the entries that it names, which are no actions and no envelopes. */
const namesEntries = /^lab\.(story\.(applied|committed)|notOnDisk|perhapsOnDisk)/

/** Checks a sentence of the Lab and its parts. @param source names the run */
export function checkLabSentence(
  check: ClaimCheck,
  sentence: Sentence,
  truth: LabTruth,
  place: Said,
  source: string,
): void {
  const { id, parameters, parts } = sentence
  check.checkWithoutParts(sentence, place, truth, source)
  const parent = id === 'lab.without' && truth.scene.branches.find(({ name }) => name === truth.branch.parent)
  for (const part of parts) {
    if (namesEntries.test(id) && !part.id.startsWith('lab.result.')) continue
    // Names of branches are checked in their list.
    if (id === 'lab.comparing' ? part.id !== 'lab.endedBefore' : id === 'lab.onlyIn' && part === parts[0]) continue
    const inner = id === 'live.line.refuses' ? { ...place, ...parameters } : place
    checkLabSentence(check, part, parent ? truth.at(parent.lastEvent, parent) : truth, inner, source)
  }
}
