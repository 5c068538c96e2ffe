import { numberedNodeId } from '#database/model/node-number'
import { idOf } from '../truth'
import { ofLive, type LiveClaim, type LiveTruth } from './live-truth'

/** With those that the request will make. */
const callsOf = (truth: LiveTruth) => truth.program.calls.filter(({ traceId }) => traceId === truth.request?.traceId)
const callOf = (truth: LiveTruth) => truth.calls.at(-1) ?? truth.nextCall
const hasRaft = (truth: LiveTruth) => truth.replicas.length > 0

/** Before the first call of a request, or in one. */
const reads: LiveClaim = (_said, truth) =>
  truth.request?.operation === 'KvGet' || [callOf(truth), truth.nextCall].some((call) => call?.method.endsWith('Get'))
const deletes: LiveClaim = (_said, truth) =>
  truth.request?.operation !== 'KvPut' &&
  callsOf(truth).every(({ method, rows }) => !method.endsWith('Get') && !Object.values(rows).some(Boolean))
const hasOneLog: LiveClaim = (_said, truth) => hasRaft(truth) && truth.voters.length === 1
const hasNoRaft: LiveClaim = (_said, truth) => !hasRaft(truth) && truth.stores.length === 1
const isInMemory: LiveClaim = (_said, truth) =>
  truth.regions(truth.stores[0])[truth.regionId]?.engine === 'STORE_ENG_MEMORY' && !hasRaft(truth)
const engineOf = (truth: LiveTruth) => truth.regions(truth.stores[0])[truth.regionId]?.engine
const isOnAddedEngine: LiveClaim = (_said, truth) => engineOf(truth)?.startsWith('STORE_ENG_') === false
const isInEngineAt =
  (...stages: readonly string[]): LiveClaim =>
  ({ node, engine }, truth) =>
    engine === engineOf(truth) && stages.some((stage) => truth.isPausedAt(stage, node))
const usesRaft: LiveClaim = (_said, truth) => hasRaft(truth)
const onlyLogHasSaved: LiveClaim = (said, truth, sentence) =>
  hasOneLog(said, truth, sentence) && truth.hasSavedOwn(truth.voters[0])
const hasRegion: LiveClaim = ({ store }, truth) => !hasRaft(truth) && truth.stores[0] === idOf(store)

/** The client, whose name has no number, is node 0. */
function nodeIdOf(name: unknown): number {
  const [, letter, number] = /^([CS])(\d+)$/.exec(String(name)) ?? []
  return letter === undefined ? 0 : numberedNodeId(letter === 'S' ? 'store' : 'coordinator', Number(number))
}

/** The texts that depend on the request or on the engine of its region. */
export const variantClaims = ofLive({
  'live.phase.find-leader': usesRaft,
  // At the end of a merge, its region is gone.
  'live.phase.log': (said, truth, sentence) => [truth, truth.atRequest].some((then) => usesRaft(said, then, sentence)),
  'live.phase.commit': usesRaft,
  'live.phase.prove': usesRaft,
  'live.phase.find-store': hasNoRaft,
  'live.phase.write': (said, truth, sentence) => hasNoRaft(said, truth, sentence) && !deletes(said, truth, sentence),
  'live.phase.delete': deletes,
  'live.idle.withoutRaft': hasNoRaft,
  'live.client.toldStore': hasRegion,
  'live.client.remembersStore': hasRegion,
  'live.why.find-leader.text': (said, truth, sentence) => hasRaft(truth) && !reads(said, truth, sentence),

  'live.variant.reading.why.answer.text': reads,
  'live.variant.readingFromLeader.why.find-leader.text': (said, truth, sentence) =>
    hasRaft(truth) && reads(said, truth, sentence),

  'live.variant.deleting.step.append-entry': (said, truth, sentence) =>
    deletes(said, truth, sentence) && truth.actsAsLeader(said['node']),
  'live.variant.deleting.why.find-leader.text': deletes,
  'live.variant.deleting.why.leader-applies.text': deletes,
  'live.variant.deleting.why.leader-locks.text': (_said, truth) =>
    truth.rowNames.every((row) => truth.read(row) === truth.atRequest.read(row)),
  'live.variant.deleting.why.answer.text': (said, truth, sentence) =>
    deletes(said, truth, sentence) && truth.hasMajority((id) => truth.hasSavedOwn(id)),

  'live.variant.oneLog.step.commit': onlyLogHasSaved,
  'live.variant.oneLog.why.append-entry.text': hasOneLog,
  'live.variant.oneLog.why.commit.text': onlyLogHasSaved,
  'live.variant.oneLog.why.prove-leadership.text': hasOneLog,
  'live.variant.oneLog.why.answer.text': onlyLogHasSaved,

  'live.variant.noRaft.step.find-leader': (said, truth, sentence) =>
    hasNoRaft(said, truth, sentence) && truth.callsNext(said['method']),
  'live.variant.noRaft.step.ask-lock': hasNoRaft,
  'live.variant.noRaft.step.ask-commit': hasNoRaft,
  'live.variant.noRaft.step.ask-unlock': hasNoRaft,
  'live.variant.noRaft.why.find-leader.text': hasNoRaft,
  'live.variant.noRaft.why.check.text': hasNoRaft,
  'live.variant.noRaft.why.leader-applies.text': hasNoRaft,
  'live.variant.noRaft.why.refuse.text': hasNoRaft,
  'live.variant.noRaft.why.answer.text': (said, truth, sentence) =>
    hasNoRaft(said, truth, sentence) && !isInMemory(said, truth, sentence) && !reads(said, truth, sentence),

  'live.variant.memory.why.leader-applies.text': isInMemory,
  'live.variant.memory.why.read.text': isInMemory,
  'live.variant.memory.why.answer.text': isInMemory,

  'live.step.call-engine': isInEngineAt('engine.asyncWrite', 'engine.newReader'),
  'live.step.engine-stage': isInEngineAt('engine.custom'),
  'live.why.call-engine.text': isOnAddedEngine,
  'live.why.engine-stage.text': (_said, truth) => truth.isPausedAt('engine.custom', truth.stores[0]),
  'live.variant.added.step.leader-applies': isInEngineAt('rawEngine.write', 'rawEngine.columnFamily', 'closure.run'),
  'live.variant.added.why.leader-applies.text': isOnAddedEngine,
  'live.variant.added.why.answer.text': isOnAddedEngine,
  'live.variant.added.why.fail.text': isOnAddedEngine,

  // The headline of a stage names a store that is paused at just this stage.
  'stageSentence.headline': ({ node, isAboutCode }, truth, { parts }) =>
    parts.every(({ id }) => {
      const [, stage] = id.split('stageSentence.of.')
      if (stage === undefined || truth.isPausedAt(stage, nodeIdOf(node))) return true
      const reached = truth.program.stages.get(truth.request?.traceId ?? '') ?? []
      return isAboutCode === true && reached.some((each) => each.stage === stage && each.nodeId === nodeIdOf(node))
    }),
})
