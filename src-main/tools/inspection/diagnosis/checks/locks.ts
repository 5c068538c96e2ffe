import { bytesToHex } from '#base/bytes/hex'
import { commandOf, type CommandStep } from '#database/client/common/advice-steps'
import { text } from '#locales/tools/problem-text'
import type { KeyView } from '../../keys/key-view'
import type { OldLockHolder } from '../../transactions/old-locks'
import type { Check } from '../check'
import { createProblem, type Problem } from '../common/problem'

/** Finds transactions that keep rows locked for long. */
export const locksCheck: Check = {
  name: 'locks',
  judge({ comparison }) {
    if (comparison === undefined) return { problems: [], coverage: 'skipped' }
    const { oldLocks, takenAtMs } = comparison
    const old = oldLocks.filter(({ isRecent }) => isRecent !== true)
    const recent = oldLocks.filter(({ isRecent }) => isRecent === true)
    const holdingGc = old.filter(({ holdsSafePoint }) => holdsSafePoint)
    return {
      problems: [
        ...lockProblems('locks-hold-gc', holdingGc, old, takenAtMs),
        ...lockProblems('old-locks', old, old, takenAtMs),
        ...lockProblems('blocking-locks', recent, recent, takenAtMs),
      ],
      coverage: comparison.coverage.locks,
    }
  },
}

/** Finds transactions that wait for each other. */
export const deadlocksCheck: Check = {
  name: 'deadlocks',
  judge({ comparison }) {
    if (comparison === undefined) return { problems: [], coverage: 'skipped' }
    const { deadlocks = [], coverage, takenAtMs } = comparison
    const details = deadlocks.map(({ startTs, holder, key }) =>
      text('problem.deadlock.line', { waiter: String(startTs), holder: String(holder), key: text.key(key.text) }),
    )
    const count = new Set(deadlocks.map(({ startTs }) => startTs)).size
    const fields = { ...resolving(deadlocks[0]?.key, count), details }
    return { problems: count > 0 ? [createProblem('deadlock', takenAtMs, fields)] : [], coverage: coverage.deadlocks }
  },
}

/** Returns the problem of the `culprits`, if there are any. Its details have the rows of all `holders`. */
function lockProblems(
  kind: 'locks-hold-gc' | 'old-locks' | 'blocking-locks',
  culprits: readonly OldLockHolder[],
  holders: readonly OldLockHolder[],
  atMs: number,
): Problem[] {
  if (culprits.length === 0) return []
  const regionIds = [...new Set(holders.flatMap(({ rows }) => rows.map(({ regionId }) => regionId)))]
  const details = holders.flatMap(({ startTs, startedAtMs, rows }) =>
    rows.map(({ key }) =>
      text('problem.old-locks.line', {
        key: text.key(key.text),
        holder: String(startTs),
        time: text.time(startedAtMs),
      }),
    ),
  )
  const impacts = [{ state: 'rows-locked', regionIds }] as const
  return [
    createProblem(kind, atMs, {
      ...resolving(culprits[0]?.rows[0]?.key, culprits.length),
      details,
      regionIds,
      impacts,
    }),
  ]
}

/** Returns the fields of a problem of `count` transactions, whose advice ends the one that has locked a key. */
function resolving(key: KeyView | undefined, count: number) {
  const step: CommandStep = { action: 'resolve-lock', keyHex: key === undefined ? '' : bytesToHex(key.bytes) }
  const parameters = { count, locks: text('repairs.place.locks', { command: commandOf(step) }) }
  return { severity: 'warning', parameters, steps: [step], link: { to: 'locks' }, hasSafeDetails: true } as const
}
