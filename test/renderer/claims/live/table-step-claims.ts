import { META_REGION_ID } from '#database/coordinator/meta/meta-table'
import { numberedNodeId } from '#database/model/node-number'
import { valueAt } from '../true-run'
import { idOf } from '../truth'
import { goneOn, hasRestarted, holdersOf, isGoneOnMost, mapOf, recordOn, storesOf } from './job-truth'
import { ofLive, storesIn, type LiveClaim, type LiveTruth } from './live-truth'

// A step is shown while time is paused before it. These claims look at what is there, and at what follows.

const stateOn = (truth: LiveTruth, store: unknown) => recordOn(truth, store)?.state
const isGone = (truth: LiveTruth, store: unknown) => goneOn(truth).includes(idOf(store))
const hasRaft = (truth: LiveTruth) => truth.program.replicas.has(truth.regionId)
const isCreating = (truth: LiveTruth) => truth.request?.operation === 'CreateTable'
const isDropping = (truth: LiveTruth) => truth.request?.operation === 'DropTable'
/** No store has a region that is not in the map yet, or deletes one that it should have. Earlier jobs may still run. */
const storesAreUntouched = (truth: LiveTruth) =>
  storesOf(truth).every((store) => {
    const before = truth.atRequest.regions(store)
    const now = truth.regions(store)
    return Object.keys({ ...before, ...now })
      .map(Number)
      .every((id) => {
        const entry = mapOf(truth)[id]
        if (before[id] === undefined) return entry !== undefined || now[id]?.state !== 'NEW'
        const isWanted = entry?.state === 'REGION_NORMAL' && entry.storeIds.includes(store)
        return !isWanted || (now[id]?.state ?? 'DELETING') !== 'DELETING'
      })
  })
const coordinatorsWillSave = (truth: LiveTruth) =>
  truth.run.appends.some(({ at, regionId }) => at > truth.event && regionId === META_REGION_ID)
const isReady = (truth: LiveTruth) =>
  hasRaft(truth)
    ? truth.once((then) => then.leader !== undefined)
    : truth.stores.some((id) => stateOn(truth, id) === 'NORMAL')

/** @param name as on the screen: `S1`, `C1` or `You` */
function nodeIdOf(name: unknown): number {
  const [, letter, number] = /^([SC])(\d+)$/.exec(String(name)) ?? []
  return letter === undefined ? 0 : numberedNodeId(letter === 'S' ? 'store' : 'coordinator', Number(number))
}

/** The node is paused at the stage, and a test about it passes. */
const at =
  (stage: string, test: (truth: LiveTruth, node: unknown) => boolean): LiveClaim =>
  ({ node }, truth) =>
    truth.isPausedAt(stage, nodeIdOf(node)) && test(truth, node)
/** The store gets this state, unless it is killed first. After a restart, it repeats steps whose effect it has. */
const gets = (state: string | undefined) => (truth: LiveTruth, node: unknown) =>
  (stateOn(truth, node) !== state || hasRestarted(truth, node)) &&
  truth.will((then) => stateOn(then, node) === state || !then.isRunning(node))
const has = (state: string) => (truth: LiveTruth, node: unknown) => stateOn(truth, node) === state
/** The coordinator is about to apply a report, and a test about the store that has sent it passes. */
const learns =
  (test: (truth: LiveTruth, store: unknown) => boolean): LiveClaim =>
  ({ node, store }, truth) =>
    truth.isPausedAt('coordinator.applyReport', nodeIdOf(node)) && test(truth, store)
/** Another store has reached this state, and each named one is paused on its way there. */
const repeats =
  (state: string | undefined): LiveClaim =>
  ({ stores }, truth) =>
    holdersOf(truth).some((id) => !storesIn(stores).includes(id) && stateOn(truth, id) === state) &&
    storesIn(stores).every(
      (id) =>
        valueAt(truth.program.pauses, truth.event)?.some(({ nodeId }) => nodeId === id) === true &&
        truth.will((then) => stateOn(then, id) === state || !then.isRunning(id)),
    )

const claims: Readonly<Record<string, LiveClaim>> = {
  'tableJob.about.create': (_said, truth) => isCreating(truth),
  'tableJob.about.drop': (_said, truth) => isDropping(truth),
  'tableJob.aboutStep': ({ node, number }, truth) =>
    truth.isRunning(node) && Number(number) >= 1 && Number(number) <= 7,
  'tableJob.waiting.create': (_said, truth) => isCreating(truth) && !truth.isOver,
  'tableJob.waiting.drop': (_said, truth) => isDropping(truth) && !truth.isOver,
  'tableJob.done.create': (_said, truth) => truth.isDone && isReady(truth),
  'tableJob.done.drop': (_said, truth) => truth.isDone && isGoneOnMost(truth),

  'step.ask-create': at('client.askCoordinator', isCreating),
  'step.ask-drop': at('client.askCoordinator', isDropping),
  'step.check-new-table': at('coordinator.validateTable', storesAreUntouched),
  'step.find-table': at('coordinator.validateDrop', storesAreUntouched),
  'step.plan-regions': at('coordinator.planRegions', storesAreUntouched),
  'step.save-plan': at('coordinator.commitMeta', (truth) => isCreating(truth) && coordinatorsWillSave(truth)),
  'step.save-drop': at('coordinator.commitMeta', (truth) => isDropping(truth) && coordinatorsWillSave(truth)),
  'step.send-create': at('coordinator.pushRegionCmd', isCreating),
  'step.send-drop': at('coordinator.pushRegionCmd', isDropping),

  'step.check-create': at(
    'region.validateCreate',
    (truth, node) => stateOn(truth, node) !== 'NORMAL' || hasRestarted(truth, node),
  ),
  'step.save-record': at('region.saveMeta', gets('NEW')),
  'step.create-peer': at('raft.createPeer', has('NEW')),
  'step.init-peer': at('raft.initPeer', has('NEW')),
  'step.add-peer': at('raftManager.add', has('NEW')),
  'step.set-normal': at('region.updateState', gets('NORMAL')),
  'step.report-created': at('region.reportLeader', (truth, node) => has('NORMAL')(truth, node) && hasRaft(truth)),
  'step.report-ready': at('region.reportLeader', (truth, node) => has('NORMAL')(truth, node) && !hasRaft(truth)),
  'step.learn-leader': learns((truth, store) => truth.once((then) => then.leads(store))),
  'step.learn-ready': learns((truth, store) => has('NORMAL')(truth, store) && !hasRaft(truth)),

  'step.check-drop': at(
    'region.validateDestroy',
    (truth, node) => has('NORMAL')(truth, node) || hasRestarted(truth, node),
  ),
  'step.set-deleting': at('region.updateMeta', gets('DELETING')),
  'step.prepare-drop': at('region.prepareDestroy', has('DELETING')),
  'step.remove-peer': at('raftManager.remove', has('DELETING')),
  'step.close-peer': at('raft.closePeer', has('DELETING')),
  'step.set-deleted': at(
    'region.updateMeta',
    (truth, node) => has('DELETING')(truth, node) && gets(undefined)(truth, node),
  ),
  'step.report-deleted': at('region.reportDeleted', isGone),
  'step.count-deletion': learns((truth, store) => isGone(truth, store) && !truth.isOver),
  'step.count-majority': learns((truth, store) => isGone(truth, store) && isGoneOnMost(truth)),
  'step.count-late': learns((truth, store) => isGone(truth, store) && isGoneOnMost(truth)),

  'step.repeat-create': repeats('NORMAL'),
  'step.repeat-drop': repeats(undefined),
  'step.table-created': at('client.result', (truth) => isReady(truth) && truth.will((then) => then.isDone)),
  'step.table-deleted': at('client.result', (truth) => isGoneOnMost(truth) && truth.will((then) => then.isDone)),
  'step.table-failed': at('client.result', (truth) => truth.will((then) => then.request?.error !== undefined)),

  'why.plan-regions.text': (_said, truth) => storesAreUntouched(truth) && coordinatorsWillSave(truth),
  'why.save-drop.text': (_said, truth) => storesAreUntouched(truth),
  'why.save-record.text': (_said, truth) =>
    truth.will((then) =>
      then.stores.some((id) => stateOn(then, id) === 'NEW' && recordOn(then, id)?.recordEpoch === 0),
    ),
  'why.report-ready.text': (_said, truth) => !hasRaft(truth) && truth.stores.length === 1,
  'why.learn-leader.text': (_said, truth) => truth.once((then) => then.canWrite),
  'why.learn-ready.text': (_said, truth) => isReady(truth),
  'why.count-majority.text': (_said, truth) => isGoneOnMost(truth),
  'why.count-late.text': (_said, truth) => isGoneOnMost(truth),
  'why.table-created.text': (_said, truth) => isReady(truth),
  'why.table-deleted.text': (_said, truth) => isGoneOnMost(truth),
}

/** The headlines and explanations while a table is created or deleted. */
export const tableStepClaims = ofLive(
  Object.fromEntries(Object.entries(claims).map(([id, claim]) => [`live.${id}`, claim])),
)
