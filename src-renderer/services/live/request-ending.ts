import { isChangeOperation } from '#database/tracing/common/change-steps'
import { isRead, lastCallOf } from '#database/tracing/common/request-steps'
import type { EntryIdentity } from '#database/tracing/stage-event'
import type { RequestProgress } from '#database/tracing/tracing-views'
import type { Scene } from './scene'
import { hasMissedRow, hasWrittenNothing } from './traced-values'

/**
 * The fate of a request, as far as the log proves it. The client can know less: it has no answer in the last three cases.
 *
 * - `done`: it has had its effect.
 * - `row-differs`, `row-missing`: its condition has failed, so it changed nothing, even if its entry is committed.
 * - `failed`: it has ended with another error. `stopped`: its program has stopped.
 * - `committed`: its entry is committed.
 * - `replaced`: a later leader has committed a log without its entry.
 * - `unknown`: it may still take effect.
 */
export type RequestEnding =
  | 'done'
  | 'row-differs'
  | 'row-missing'
  | 'failed'
  | 'stopped'
  | 'committed'
  | 'replaced'
  | 'unknown'

type Request = Pick<RequestProgress, 'summary' | 'stages'>

type Logs = Pick<Scene, 'replicas' | 'rounds'>
type EntryPlace = Pick<EntryIdentity, 'index' | 'term'>

/** Returns the fate of a request, or undefined while its client waits. */
export function endingOf(request: Request, scene: Logs): RequestEnding | undefined {
  const { error, durationMs, operation } = request.summary
  if (durationMs === undefined && error === undefined) return undefined
  if (error === undefined) return hasWrittenNothing(request) ? 'row-differs' : 'done'
  if (error.code === 'CLIENT_CLOSED') return 'stopped'
  if (error.code !== 'CLIENT_OUTCOME_UNKNOWN') return hasMissedRow(request) ? 'row-missing' : 'failed'
  // No single entry decides a transaction or a change of regions.
  const isOneWrite = operation !== 'Transaction' && !isChangeOperation(operation) && !isRead(operation)
  return isOneWrite ? fateOfWrite(request, scene) : 'unknown'
}

/** Only the logs decide. A trace cannot show that a write is lost, because a store may save it after its last report. */
function fateOfWrite({ stages }: Request, scene: Logs): RequestEnding {
  const call = lastCallOf(stages)
  if (call.some(({ stage }) => stage === 'raftNode.commit')) return 'committed'
  const entry = call.findLast((stage) => stage.entry !== undefined)?.entry
  return entry === undefined ? 'unknown' : fateOfEntry(entry, scene)
}

/** Returns the entries of a region that are known to be committed. */
function committedEntries(regionId: number, { replicas, rounds }: Logs): readonly EntryPlace[] {
  // A report of the commit can overtake its paused stage, and the ending must not come before that step.
  const applied = [...replicas.values()].flatMap((replica) =>
    replica.entries.filter((entry) => replica.regionId === regionId && entry.index <= replica.appliedIndex),
  )
  // Under load, the reports have only later entries. A leader that has committed one has committed its whole log before it.
  const ofWinners = [...rounds.values()].flatMap(({ isWon, term, candidate }) =>
    isWon === true && applied.some((entry) => entry.term === term)
      ? [...candidate.entries, { index: candidate.lastIndex + 1, term }]
      : [],
  )
  return [...applied, ...ofWinners]
}

/** Committed entries never change, and terms never fall along a log (Raft paper, figure 3). */
function fateOfEntry({ regionId, index, term }: EntryIdentity, logs: Logs): RequestEnding {
  const committed = committedEntries(regionId, logs)
  if (committed.some((entry) => entry.index >= index && entry.term === term)) return 'committed'
  const excludesIt = (entry: EntryPlace) =>
    entry.term > term ? entry.index <= index : entry.term < term && entry.index >= index
  return committed.some(excludesIt) ? 'replaced' : 'unknown'
}
