import { isChangeOperation } from '#database/tracing/common/change-steps'
import { isRead, lastCallOf } from '#database/tracing/common/request-steps'
import { CUSTOM_STAGE, isStorageStage, type StageName } from '#database/tracing/common/stages'
import { stageId } from '#database/tracing/common/trace-order'
import type { EntryIdentity } from '#database/tracing/stage-event'
import type { RequestProgress } from '#database/tracing/tracing-views'
import type { Scene } from './scene'
import { hasMissedRow, hasWrittenNothing } from './traced-values'

/**
 * The fate of a request, as far as the log proves it. The client can know less: it has no answer in the last four cases.
 *
 * - `done`: it has had its effect.
 * - `row-differs`, `row-missing`: its condition has failed, so it changed nothing, even if its entry is committed.
 * - `failed`: it has ended with another error. `stopped`: its program has stopped.
 * - `committed`: its entry is committed.
 * - `lost`: its store ended before it saved or sent anything. `replaced`: a later leader has committed a log without its entry.
 * - `unknown`: it may still take effect.
 */
export type RequestEnding =
  | 'done'
  | 'row-differs'
  | 'row-missing'
  | 'failed'
  | 'stopped'
  | 'committed'
  | 'lost'
  | 'replaced'
  | 'unknown'

type Request = Pick<RequestProgress, 'summary' | 'stages' | 'abandonedIds'>

/** Before these stages, an added Engine may have written without a trace. */
const stagesAfterEngineCall: readonly StageName[] = [CUSTOM_STAGE, 'storage.writeCallback', 'service.respond']

/** Returns the fate of a request, or undefined while its client waits. */
export function endingOf(request: Request, scene: Pick<Scene, 'replicas'>): RequestEnding | undefined {
  const { error, durationMs, operation } = request.summary
  if (durationMs === undefined && error === undefined) return undefined
  if (error === undefined) return hasWrittenNothing(request) ? 'row-differs' : 'done'
  if (error.code === 'CLIENT_CLOSED') return 'stopped'
  if (error.code !== 'CLIENT_OUTCOME_UNKNOWN') return hasMissedRow(request) ? 'row-missing' : 'failed'
  // No single entry decides a transaction or a change of regions.
  const isOneWrite = operation !== 'Transaction' && !isChangeOperation(operation) && !isRead(operation)
  return isOneWrite ? fateOfWrite(request, scene) : 'unknown'
}

function fateOfWrite({ stages, abandonedIds = [] }: Request, scene: Pick<Scene, 'replicas'>): RequestEnding {
  const call = lastCallOf(stages)
  if (call.some(({ stage }) => stage === 'raftNode.commit')) return 'committed'
  const passed = call.filter((stage) => !abandonedIds.includes(stageId(stage)))
  const hasSentOrSaved = passed.some(({ stage }) => stage === 'raft.send' || isStorageStage(stage))
  const isPastEngine = call.some(({ stage }) => stagesAfterEngineCall.includes(stage))
  if (passed.length < call.length && !hasSentOrSaved && !isPastEngine) return 'lost'
  const entry = call.findLast((stage) => stage.entry !== undefined)?.entry
  return entry === undefined ? 'unknown' : fateOfEntry(entry, scene)
}

/** Committed entries never change, and terms never fall along a log (Raft paper, figure 3). */
function fateOfEntry({ regionId, index, term }: EntryIdentity, { replicas }: Pick<Scene, 'replicas'>): RequestEnding {
  // A report of the commit can overtake its paused stage, and the ending must not come before that step.
  const committed = [...replicas.values()].flatMap((replica) =>
    replica.entries.filter((entry) => replica.regionId === regionId && entry.index <= replica.appliedIndex),
  )
  const atIndex = committed.find((entry) => entry.index === index)
  if (atIndex !== undefined) return atIndex.term === term ? 'committed' : 'replaced'
  return committed.some((entry) => entry.index < index && entry.term > term) ? 'replaced' : 'unknown'
}
