import type { Said } from '../claim'
import { claimsFor, inLab, type LabClaim, type LabTruth } from './lab-truth'
import { hasLostWrite } from './rule-claims'

const shown = (value: unknown) => String(value) || '""'
const writesOf = ({ key, value }: Said, { branch }: LabTruth) =>
  branch.requests.filter((each) => each.kind.startsWith('put') && each.key === key && shown(each.value) === value)

/** A client has read the value, or no row, after the write that the first part of the sentence names. */
const isReadLater: LabClaim = ({ value = null }, truth, { parts }) =>
  writesOf(parts[0]!.parameters, truth).some((write) =>
    truth.branch.requests.some(
      (read) =>
        read.kind === 'get' &&
        read.key === write.key &&
        read.outcome === 'done' &&
        read.askedAt >= (write.outcome === 'done' ? write.endedAt! : write.askedAt) &&
        (read.value === null ? null : shown(read.value)) === value,
    ),
  )

/** The sentence that says what became of the write in a branch. */
export const outcomeClaims = inLab({
  ...claimsFor(
    'lab.outcome',
    ['done', 'refused', 'unknown'],
    (name) => (said, truth) => writesOf(said, truth).some(({ outcome = 'unknown' }) => outcome === name),
  ),
  'lab.outcome.lost': (said, truth) => hasLostWrite(truth, said),
  'lab.outcome.unread': (_said, { branch }) => branch.parent !== undefined,
  'lab.outcome.read': isReadLater,
  'lab.outcome.missing': isReadLater,
})
