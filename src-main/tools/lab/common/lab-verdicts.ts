import type { Text, TextId, TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { verdictsEn } from '#locales/tools/lab/verdicts-en'
import type { CheckName } from '#tools/simulation/common/rules'

/** The name of a verdict. Each check has one of the same name that fits all its messages; the rest are more specific. */
export type VerdictName = keyof typeof verdictsEn.broken

/** The parts of a violation that decide its verdict. */
export interface JudgedViolation {
  readonly check: CheckName
  readonly text: TextValue
  /** Whether a leader lacks the entry of a write that was confirmed to a client. Only the recording of a run shows that. */
  readonly isWriteLost?: boolean
}

/** The more specific verdict for each violation message that proves more than its check's general verdict. */
const verdictOfMessage: Readonly<Partial<Record<TextId, VerdictName>>> = {
  'violations.votesTwice': 'two-votes',
  'violations.voteNotDurable': 'early-vote',
  'violations.termNotDurable': 'early-answer',
  'violations.indexNotDurable': 'early-answer',
  'violations.otherResult': 'other-result',
  'violations.noOrder': 'linearizability',
  'violations.noOrderAt': 'linearizability',
  'violations.noOrderSince': 'linearizability',
  'violations.scanOrder': 'linearizability',
  'violations.otherPast': 'linearizability',
  'violations.scanFails': 'failed-scan',
  'violations.pastTooEarlyGone': 'not-too-old',
  'violations.transactionTooEarlyGone': 'not-too-old',
  'violations.lockPassed': 'passed-lock',
  'violations.tornWrite': 'torn-transaction',
  'violations.repeatedWrite': 'repeated-transaction',
  'violations.lostWrite': 'lost-transaction',
  'violations.refusedWrite': 'aborted-transaction',
  'violations.tornRead': 'torn-read',
  'violations.staleRead': 'missed-commit',
  'violations.missesPast': 'missed-commit',
  'violations.changedRead': 'changed-read',
  'violations.usedTimestamp': 'old-timestamp',
  'violations.writesBack': 'old-write',
  'violations.twoOutcomes': 'two-outcomes',
  'violations.notCollected': 'not-collected',
  'violations.lastingLocks': 'lasting-lock',
}

/** The harm that could follow from each verdict, or undefined if the verdict itself names the harm. */
const risksByVerdict: Readonly<Record<VerdictName, keyof typeof verdictsEn.could | undefined>> = {
  'leader-completeness': 'loseWrite',
  'committed-for-good': 'loseWrite',
  'committed-on-quorum': 'loseWrite',
  'durable-promises': 'loseWrite',
  'durable-recovery': 'loseWrite',
  'durable-cuts': 'loseReplica',
  'election-safety': 'differ',
  'one-lease': 'readOld',
  'log-matching': 'differ',
  'caught-up-voters': 'stall',
  'leader-append-only': 'differ',
  'monotone-positions': 'differ',
  'state-machine-safety': 'differ',
  'same-state': 'answerWrong',
  linearizability: undefined,
  'complete-scans': undefined,
  'vector-search': undefined,
  'repeatable-reads': undefined,
  'honest-answers': 'loseWrite',
  'misrouted-request': 'answerWrong',
  'current-reads': 'readOld',
  'safe-points': 'removeNeeded',
  'snapshot-isolation': undefined,
  'no-needless-abort': undefined,
  'timestamps-grow': 'misorder',
  'reserved-timestamps': 'repeatTimestamp',
  'one-outcome': 'tearTransaction',
  'no-overlap': 'misroute',
  'no-gap': 'failRequests',
  'epoch-grows': 'misroute',
  'same-epoch': 'misroute',
  'no-leftovers': 'fillDisk',
  'writes-in-range': 'differ',
  'frozen-regions': 'answerWrong',
  'node-failed': undefined,
  'no-exception': undefined,
  recovery: undefined,
  liveness: undefined,
  progress: undefined,
  doctor: undefined,
  application: undefined,
  'lost-write': undefined,
  'two-votes': 'electTwo',
  'early-vote': 'electTwo',
  'early-answer': 'loseWrite',
  'other-result': 'differ',
  'failed-scan': undefined,
  'not-too-old': undefined,
  'passed-lock': 'tearTransaction',
  'torn-transaction': undefined,
  'repeated-transaction': undefined,
  'lost-transaction': undefined,
  'aborted-transaction': undefined,
  'torn-read': undefined,
  'missed-commit': undefined,
  'changed-read': undefined,
  'old-timestamp': 'misorder',
  'old-write': 'readOld',
  'two-outcomes': 'tearTransaction',
  'not-collected': 'fillDisk',
  'lasting-lock': 'stall',
}

/** Returns the most specific verdict that a violation proves. A check without a verdict does not compile here. */
export function verdictNameOf({ check, text: message, isWriteLost = false }: JudgedViolation): VerdictName {
  if (isWriteLost) return 'lost-write'
  return (typeof message === 'object' && 'id' in message ? verdictOfMessage[message.id] : undefined) ?? check
}

/** Returns the sentence about the harm that could follow from a violation, or undefined if the verdict already names it. */
export function riskOf(violation: JudgedViolation): Text | undefined {
  const risk = risksByVerdict[verdictNameOf(violation)]
  return risk && text(`lab.could.${risk}`)
}
