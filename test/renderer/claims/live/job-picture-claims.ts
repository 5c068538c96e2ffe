import type { Said } from '../claim'
import type { Sentence } from '../sentences'
import { goneOn, hasRestarted, holdersOf, isGoneOnMost, mapOf, recordOn, storesOf } from './job-truth'
import { LiveTruth, ofLive, type LiveClaim } from './live-truth'

// The picture shows the effect of the present step, which is paused before it has that effect.

/** The stages of a store's steps, in order. A deletion updates the record twice. */
const stageOfStep: Readonly<Record<string, string>> = {
  'check-create': 'region.validateCreate',
  'save-record': 'region.saveMeta',
  'create-peer': 'raft.createPeer',
  'init-peer': 'raft.initPeer',
  'add-peer': 'raftManager.add',
  'set-normal': 'region.updateState',
  'report-created': 'region.reportLeader',
  'report-ready': 'region.reportLeader',
  'check-drop': 'region.validateDestroy',
  'set-deleting': 'region.updateMeta',
  'prepare-drop': 'region.prepareDestroy',
  'remove-peer': 'raftManager.remove',
  'close-peer': 'raft.closePeer',
  'set-deleted': 'region.updateMeta',
  'report-deleted': 'region.reportDeleted',
}

const stepIn = ({ parts }: Sentence) => parts[0]?.id.replace('jobPicture.step.', '') ?? ''
const hadRecord = (truth: LiveTruth, store: unknown) => truth.once((then) => recordOn(then, store) !== undefined)
const isGone = (truth: LiveTruth, store: unknown) => hadRecord(truth, store) && recordOn(truth, store) === undefined
const hasRaft = (truth: LiveTruth) => truth.program.replicas.has(truth.regionId)
const isCreating = (truth: LiveTruth) => truth.request?.operation === 'CreateTable'

/** The only store of a region without Raft counts as its leader. */
const hasLed = (truth: LiveTruth, store: unknown) =>
  hasRaft(truth) ? truth.once((then) => then.leads(store)) : recordOn(truth, store)?.state === 'NORMAL'
const hadLeader = (truth: LiveTruth) => storesOf(truth).some((id) => hasLed(truth, id))

/** Whether the store's record shows the effect of a step. It is undefined for a step that leaves no trace there. */
function hasEffect(step: string, truth: LiveTruth, store: unknown): boolean | undefined {
  const state = recordOn(truth, store)?.state
  if (step === 'save-record') return state !== undefined
  if (step === 'set-normal') return state === 'NORMAL'
  if (step === 'set-deleting') return state === 'DELETING' || state === 'DELETED' || isGone(truth, store)
  return step === 'set-deleted' ? isGone(truth, store) : undefined
}

/** Whether the record has a value, or gets it in the step at which the store is paused. */
function hasOrGets(truth: LiveTruth, store: unknown, test: (then: LiveTruth) => boolean): boolean {
  const isSaving = ['region.saveMeta', 'region.updateState', 'region.updateMeta'].some((stage) =>
    truth.isPausedAt(stage, store),
  )
  return test(truth) || (isSaving && truth.will((then) => test(then) || !then.isRunning(store)))
}

function isStoreState({ card, state }: Said, truth: LiveTruth): boolean {
  return hasOrGets(truth, card, (then) =>
    state === 'DELETED' && isGone(then, card) ? true : recordOn(then, card)?.state === state,
  )
}

/** The coordinators' state follows from what the stores have done. */
function isMapState({ state }: Said, truth: LiveTruth): boolean {
  if (state === 'NORMAL') return hadLeader(truth)
  if (state === 'DELETED') return isGoneOnMost(truth)
  return !truth.isDone && isCreating(truth) === (state === 'NEW')
}

/** The random user also finds this bare word on the bars of a change, and in the records inside a store. */
function isState(said: Said, truth: LiveTruth): boolean {
  const { card, jobRegion, state } = said
  if (card !== undefined) return isStoreState(said, truth)
  if (jobRegion === undefined) {
    return storesOf(truth).some(
      (id) =>
        isStoreState({ card: id, state }, truth) ||
        Object.values(truth.regions(id)).some((each) => each.state === state),
    )
  }
  return mapOf(truth)[truth.regionId]?.state === `REGION_${String(state)}` || isMapState(said, truth)
}

const isDone: LiveClaim = ({ card }, truth, sentence) => {
  const step = stepIn(sentence)
  if (step === 'report-created' || step === 'report-ready') return hasLed(truth, card)
  if (step === 'report-deleted') return isGone(truth, card)
  if (step === 'add-peer') return truth.replica(card) !== undefined
  return hasEffect(step, truth, card) ?? true
}

/** After a restart, a store repeats steps whose effect it has. */
const isAhead: LiveClaim = ({ card }, truth, sentence) =>
  hasEffect(stepIn(sentence), truth, card) !== true || hasRestarted(truth, card)

const isSkipped: LiveClaim = ({ card }, truth, sentence) => {
  const step = stepIn(sentence)
  if (step === 'report-created') return storesOf(truth).some((id) => id !== card && hasLed(truth, id))
  return step.endsWith('-peer') && !hasRaft(truth) ? true : hasRestarted(truth, card)
}

const isKey = ({ key }: Said, truth: LiveTruth) => key === `META_REGION_${truth.regionId}`
const isRegion: LiveClaim = ({ region, jobRegion }) => Number(region) === jobRegion
const downCount = (truth: LiveTruth) => storesOf(truth).filter((id) => !truth.isRunning(id)).length
const canKill: LiveClaim = ({ store }, truth) => truth.isRunning(store) && !truth.isDone
const canKillAnother: LiveClaim = (said, truth, sentence) => canKill(said, truth, sentence) && downCount(truth) > 0

const claims: Readonly<Record<string, LiveClaim>> = {
  'request.create': (_said, truth) => isCreating(truth),
  'request.drop': (_said, truth) => truth.request?.operation === 'DropTable',
  'client.asking': (_said, truth) => truth.isPausedAt('client.askCoordinator', 0),
  'client.waiting': (_said, truth) => !truth.isOver,
  'client.create': (_said, truth) => isCreating(truth) && !truth.isOver,
  'client.drop': (_said, truth) => !isCreating(truth) && !truth.isOver,
  'client.answered': (_said, truth) => truth.will((then) => then.isDone),
  'client.failed': (_said, truth) => truth.will((then) => then.request?.error !== undefined),

  region: isRegion,
  regionWithKeys: isRegion,
  mark: ({ finished }, truth) =>
    Number(finished) <=
    (isCreating(truth) ? truth.stores.filter((id) => hasEffect('set-normal', truth, id)) : goneOn(truth)).length,
  state: isState,
  onlyPlanned: (_said, truth) => truth.stores.length === 0,
  noLeader: (_said, truth) => hasRaft(truth) && !truth.isDone,
  noReport: (_said, truth) => !hasRaft(truth) && !truth.isDone,
  itsStore: (_said, truth) => !hasRaft(truth) && hadLeader(truth) && truth.stores.length === 1,
  leader: ({ store }, truth) => hasRaft(truth) && hasLed(truth, store),
  deletedOn: ({ deleted, all, needed }, truth) =>
    Number(deleted) <= goneOn(truth).length &&
    all === holdersOf(truth).length &&
    needed === Math.floor(all / 2) + 1 &&
    (!truth.isDone || Number(deleted) >= needed),

  noState: ({ card }, truth) => recordOn(truth, card) === undefined,
  unchanged: ({ card }, truth) => recordOn(truth, card)?.recordEpoch === recordOn(truth.atRequest, card)?.recordEpoch,
  epoch: ({ card, epoch }, truth) => hasOrGets(truth, card, (then) => recordOn(then, card)?.recordEpoch === epoch),
  epochGrows: ({ card, before, after }, truth) =>
    recordOn(truth, card)?.recordEpoch === before &&
    hasOrGets(truth, card, (then) => recordOn(then, card)?.recordEpoch === after || isGone(then, card)),
  'noRecord.create': ({ card }, truth) => recordOn(truth, card) === undefined,
  'noRecord.drop': ({ card }, truth) => recordOn(truth, card) === undefined,
  savesAs: (said, truth) => isKey(said, truth) && truth.isPausedAt('region.saveMeta', said['card']),
  savedAs: (said, truth) => isKey(said, truth) && recordOn(truth, said['card']) !== undefined,

  'progress.done': isDone,
  'progress.now': ({ card }, truth, sentence) => truth.isPausedAt(stageOfStep[stepIn(sentence)] ?? '', card),
  'progress.ahead': isAhead,
  'progress.waiting': ({ card }, truth) => recordOn(truth, card)?.state === 'NORMAL' && !truth.isDone,
  'progress.skipped': isSkipped,

  'why.waiting-create.text': (_said, truth) => isCreating(truth) && !truth.isOver,
  'why.waiting-drop.text': (_said, truth) => !isCreating(truth) && !truth.isOver,
  'why.late-create.text': (_said, truth) => hadLeader(truth),
  'why.late-drop.text': (_said, truth) => isGoneOnMost(truth),
  'why.done-create.text': (_said, truth) =>
    hadLeader(truth) && truth.stores.every((id) => hasEffect('set-normal', truth, id)),
  'why.done-drop.text': (_said, truth) => goneOn(truth).length === holdersOf(truth).length,

  'suggest.kill.create': canKill,
  'suggest.kill.drop': canKill,
  'suggest.killAnother.create': canKillAnother,
  'suggest.killAnother.drop': canKillAnother,
  'suggest.cutPower': ({ store }, truth) =>
    truth.isRunning(store) && Object.values(truth.regions(store)).some(({ state }) => state === 'NEW'),
  'suggest.start': ({ store }, truth) => !truth.isRunning(store),
}

/** The picture can show a region that Live does not watch: one that is only planned, or already deleted. */
const inItsRegion =
  (claim: LiveClaim): LiveClaim =>
  (said, { program, regionId, event }, sentence) =>
    claim(said, new LiveTruth(program, Number(said['jobRegion'] ?? regionId), event), sentence)

/** The picture of a table that is created or deleted. */
export const jobPictureClaims = ofLive(
  Object.fromEntries(Object.entries(claims).map(([id, claim]) => [`jobPicture.${id}`, inItsRegion(claim)])),
)
