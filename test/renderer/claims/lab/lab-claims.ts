import { cardClaims } from '../card-claims'
import type { Claims } from '../claim'
import { headlineClaims } from '../headline-claims'
import { messageClaims } from '../message-claims'
import { actionClaims } from './action-claims'
import { branchClaims } from './branch-claims'
import { noteClaims } from './note-claims'
import { outcomeClaims } from './outcome-claims'
import { ruleClaims } from './rule-claims'
import { voteClaims } from './vote-claims'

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
  'arrow.answer': ({ card }, truth) => truth.node(card)?.state !== 'killed',
}
