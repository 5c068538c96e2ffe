// Decides what to do about a problem of a region. Many are effects of a store's problem, and then get the advice for that.
// The checks of regions share these rules with the screens that show one region.

import { groupBy } from '#base/collections'
import {
  commandOf,
  replicaReplacement,
  stepsFor,
  type AdviceStep,
  type CommandStep,
  type ManualAction,
} from '#database/client/common/advice-steps'
import type { NodeFaultKind } from '#database/model/node-fault'
import type { RegionConcern } from '#database/model/region-choices'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/problem-text'
import type { Capabilities } from '#tools/inspection/common/cluster-kind'
import {
  showsUnrecordedChange,
  type DifferenceKind,
  type RegionDifference,
} from '#tools/inspection/comparison/common/region-differences'
import type { RescueCommands, Voter, VoterState } from '#tools/inspection/overview/common/voters'
import { standardText, type Problem } from './problem'

/** The kinds of problems that a region can have. */
export type RegionProblemKind = DifferenceKind | RegionConcern

/** What to do about a problem, in sentences and as steps. */
export type Advice = Pick<Problem, 'advice' | 'steps'>

/** The result of a rule. Without sentences, the standard advice for the kind of problem applies. */
type RuleResult = Pick<Advice, 'steps'> & Partial<Advice>

/** The place that has a problem. */
export interface ProblemPlace {
  readonly regionId?: number | undefined
  readonly storeId?: number | undefined
  /** The voters of the region, if it has no leader and they were asked. */
  readonly voters?: readonly Voter[] | undefined
  readonly rescue?: RescueCommands | undefined
}

/** The facts about a cluster on which advice depends. */
export interface AdviceContext {
  readonly ownNodes: boolean
  readonly stores: readonly AdvisedStore[]
  readonly faults: readonly AdvisedFault[]
  /** Finds a region. The window knows only some regions of a large cluster. */
  readonly region: (regionId: number) => AdvisedRegion | undefined
  /** Lists the regions that have a replica on a store. */
  readonly regionsOn: (storeId: number) => readonly AdvisedRegion[]
  readonly differences: readonly RegionDifference[]
}

/** A fault of a store or, without `storeId`, of a coordinator. */
interface AdvisedFault {
  readonly kind: NodeFaultKind
  readonly storeId: number | undefined
}

interface AdvisedStore {
  readonly storeId: number
  readonly type?: string
  readonly raftAddress: string
  readonly answers: boolean
  /** Whether the coordinators call the store OFFLINE, although it answers. */
  readonly isUnheard?: boolean
  readonly isLeaving: boolean
  readonly regionCount: number
}

interface AdvisedRegion {
  readonly regionId: number
  /** The `RegionState` of the coordinators. */
  readonly state: string
  readonly storeIds: readonly number[]
  readonly concerns: readonly string[]
}

type Rule = (place: ProblemPlace, context: AdviceContext) => RuleResult

/** Returns the advice for a problem of some regions: the sentences for the first place, and the steps for all. */
export function adviceForRegions(
  kind: RegionProblemKind,
  places: readonly ProblemPlace[],
  context: AdviceContext,
): Advice {
  const [place = {}, ...others] = places
  const { steps, advice = [standardAdvice(kind, place, steps)] } = rules[kind](place, context)
  const all = joinAdvice([{ advice, steps }, ...others.map((each) => ({ ...rules[kind](each, context), advice: [] }))])
  const hasMoreCommands = all.steps.slice(steps.length).some((step) => !('nodes' in step))
  return hasMoreCommands ? { ...all, advice: [...advice, text('repairs.moreCommands')] } : all
}

function standardAdvice(kind: RegionProblemKind, { regionId, storeId }: ProblemPlace, [step]: Advice['steps']): Text {
  const command = step === undefined || 'nodes' in step ? '' : commandOf(step)
  return standardText(kind, 'advice', {
    command,
    drop: text('repairs.place.drop', { command }),
    jobs: text('repairs.place.jobs', { command: text.command`dingo-sandbox jobs --finished` }),
    region: String(regionId ?? ''),
    restart: text('repairs.place.restart'),
    store: text.node(storeId ?? []),
  })
}

/** Joins the advice for several places, with each sentence and each step once. */
export function joinAdvice(parts: readonly Advice[]): Advice {
  const unique = <Item>(items: readonly Item[]) => [
    ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
  ]
  return { advice: unique(parts.flatMap(({ advice }) => advice)), steps: unique(parts.flatMap(({ steps }) => steps)) }
}

/** Says where the user gives another address for a node. */
export const routeOf = ({ recorded }: Pick<Capabilities, 'recorded'>): Text =>
  text(recorded ? 'repairs.place.routeOfSaved' : 'repairs.place.route')

/** Returns the ids of the stores that have one of these kinds of faults. */
export const storesWithFault = (faults: readonly AdvisedFault[], ...kinds: readonly NodeFaultKind[]): number[] =>
  faults.flatMap(({ kind, storeId }) => (kinds.includes(kind) ? (storeId ?? []) : []))

const NO_STEPS: RuleResult = { steps: [] }
const investigate: Rule = () => NO_STEPS
const say = (sentence: Text, steps: readonly AdviceStep[] = []): Advice => ({ steps, advice: [sentence] })

const onStore =
  (action: ManualAction): Rule =>
  ({ storeId }) => ({ steps: [{ action, nodes: storeId === undefined ? [] : [storeId] }] })

const onRegion =
  (action: 'drop-region' | 'rebuild-index'): Rule =>
  ({ regionId }) => ({ steps: regionId === undefined ? [] : [{ action, regionId }] })

const storeOf = (id: number | undefined, { stores }: AdviceContext) => stores.find(({ storeId }) => storeId === id)
const regionOf = ({ regionId = 0 }: ProblemPlace, { region }: AdviceContext) => region(regionId)

const storeList = (storeIds: readonly number[]): Text =>
  text('repairs.stores', { ids: text.node(storeIds), count: storeIds.length })

/** Whether a store was drained or removed. The coordinators do not know which, and a removed store can never start again. */
export const hasLeft = (storeId: number | undefined, context: AdviceContext): boolean =>
  context.ownNodes && storeOf(storeId, context)?.isLeaving === true

/** Returns the store with the fewest replicas that can take a replica of the region. */
function findFreeStore({ regionId, storeIds }: AdvisedRegion, context: AdviceContext): AdvisedStore | undefined {
  const type = storeOf(storeIds[0], context)?.type
  // A store can have a replica that the coordinators do not list. A wiped store must leave its old regions first.
  const takenIds = [
    ...storeIds,
    ...context.differences.flatMap((each) => (each.regionId === regionId || each.isIrremovable ? each.storeId : [])),
  ]
  return context.stores
    .filter((store) => store.answers && !store.isLeaving && store.type === type && !takenIds.includes(store.storeId))
    .sort((left, right) => left.regionCount - right.regionCount)[0]
}

const ADD_STORE: CommandStep = { action: 'add-store' }

/** Returns the advice for stores that do not answer, and {@link hasLeft}. Stores with the same advice share a sentence. */
export function adviceForLeftStores(storeIds: readonly number[], context: AdviceContext): Advice {
  const groups = groupBy(storeIds, (storeId) => progressOfLeaving(storeId, context))
  return joinAdvice(
    [...groups].flatMap(([progress, ids]) => {
      const about = { stores: text.node(ids), count: ids.length }
      switch (progress) {
        case 'empty':
          return ids.map((storeId) => {
            const step: CommandStep = { action: 'remove-store', storeId }
            return say(text('repairs.left.empty', { store: text.node(storeId), command: commandOf(step) }), [step])
          })
        case 'noRoom':
          return say(text('repairs.left.noRoom', { ...about, command: commandOf(ADD_STORE) }), [ADD_STORE])
        case 'noLeader':
          return say(text('repairs.left.noLeader', about))
        case 'moving':
          return say(
            text('repairs.left.moving', about),
            ids.flatMap((id) => stepsFor('wait', [id])),
          )
      }
    }),
  )
}

function progressOfLeaving(storeId: number, context: AdviceContext): 'empty' | 'noRoom' | 'noLeader' | 'moving' {
  if (storeOf(storeId, context)?.regionCount === 0) return 'empty'
  const regions = context.regionsOn(storeId)
  const movable = regions.filter(({ concerns }) => !concerns.includes('no-leader'))
  if (movable.some((region) => findFreeStore(region, context) === undefined)) return 'noRoom'
  return movable.length < regions.length ? 'noLeader' : 'moving'
}

/** Points to the problem of a store whose own fault explains that of its replicas. */
function brokenStoreFirst(storeIds: readonly number[], { faults }: AdviceContext): Advice | undefined {
  const brokenIds = storesWithFault(faults, 'node-disk-hangs', 'node-damaged', 'node-failed', 'node-diverged')
  const store = brokenIds.find((id) => storeIds.includes(id))
  return store === undefined ? undefined : say(text('repairs.storeFirst', { store: text.node(store) }))
}

/** Without its disk, a leading coordinator can neither have replicas created nor record that they were removed. */
const hasStalledCoordinator = ({ faults }: AdviceContext): boolean =>
  faults.some(({ kind, storeId }) => storeId === undefined && (kind === 'node-disk-hangs' || kind === 'node-disk-slow'))

const hasRestoredCoordinator = ({ faults }: AdviceContext): boolean =>
  faults.some(({ kind, storeId }) => storeId === undefined && kind === 'node-was-outdated')

/** Returns the advice for stores that may lack a replica without a loss: they could not create it yet, or have merged it. */
function explainAbsence(storeIds: readonly number[], place: ProblemPlace, context: AdviceContext): Advice | undefined {
  const cutOffId = storesWithFault(context.faults, 'node-cut-off').find((id) => storeIds.includes(id))
  if (cutOffId !== undefined) return say(text('repairs.storeFirst', { store: text.node(cutOffId) }))
  const state = storeIds.length > 0 ? regionOf(place, context)?.state : undefined
  const brokenAdvice = brokenStoreFirst(storeIds, context)
  if (brokenAdvice !== undefined) return brokenAdvice
  if (storeIds.length > 0 && hasStalledCoordinator(context)) return say(text('repairs.coordinatorFirst'))
  if (state === 'REGION_MERGING' && showsUnrecordedChange(context.differences, storeIds))
    return say(text('repairs.merging', { region: String(place.regionId) }))
  const sentence = text('repairs.notCreated', { stores: storeList(storeIds) })
  return state === 'REGION_NEW' ? say(sentence, stepsFor('repair-network', storeIds)) : undefined
}

const restoreRegion: Rule = (place, context) => {
  const { storeIds = [] } = regionOf(place, context) ?? {}
  return explainAbsence(storeIds, place, context) ?? { steps: stepsFor('restore-backup', storeIds) }
}

/** Returns the advice for the stores of a place that are broken, are down or were down just now, if there are any. */
function storesFirst(place: ProblemPlace, context: AdviceContext): Advice | undefined {
  const { storeIds = [] } = regionOf(place, context) ?? {}
  const brokenAdvice = brokenStoreFirst(storeIds, context)
  if (brokenAdvice !== undefined) return brokenAdvice
  const silentIds = (place.storeId === undefined ? storeIds : [place.storeId]).filter(
    (id) => storeOf(id, context)?.answers !== true,
  )
  const leftId = silentIds.find((id) => hasLeft(id, context))
  if (leftId !== undefined) return adviceForLeftStores([leftId], context)
  if (silentIds.length > 0)
    return say(text('repairs.start', { stores: storeList(silentIds) }), stepsFor('start-node', silentIds))
  const cutOffIds = storesWithFault(context.faults, 'node-cut-off')
  const returnedId = storeIds.find((id) => storeOf(id, context)?.isUnheard === true && !cutOffIds.includes(id))
  return returnedId === undefined ? undefined : say(text('repairs.returned', { store: text.node(returnedId) }))
}

/** Applies a rule only if no store of the region is broken or down, or lacks its replica. */
const unlessExplained =
  (rule: Rule): Rule =>
  (place, context) => {
    const lacksReplica = context.differences.some(
      ({ kind, regionId }) => kind === 'missing-replica' && regionId === place.regionId,
    )
    return storesFirst(place, context) ?? (lacksReplica ? say(text('repairs.missingFirst')) : rule(place, context))
  }

/** Applies a rule only if the region has a leader, without which its replicas cannot change. */
const withLeader =
  (rule: Rule): Rule =>
  (place, context) =>
    regionOf(place, context)?.concerns.includes('no-leader') === true
      ? say(text('repairs.leaderFirst', { region: String(place.regionId) }))
      : rule(place, context)

const reconnect: Rule = (place, context) => ({
  steps: stepsFor('repair-network', regionOf(place, context)?.storeIds ?? []),
})

const catchUp: Rule = (place, context) =>
  regionOf(place, context)?.concerns.includes('degraded') === true
    ? say(text('repairs.notReached'), reconnect(place, context).steps)
    : onStore('wait')(place, context)

const copyNotes = ({ ownNodes }: AdviceContext) => (ownNodes ? [] : [text('repairs.checksRows')])

const replaceReplica: Rule = ({ regionId, storeId }, context) => {
  if (regionId === undefined || storeId === undefined) return NO_STEPS
  if (regionOf({ regionId }, context)?.storeIds.length === 1)
    return say(text('repairs.onlyReplica'), stepsFor('restore-backup', [storeId]))
  const { steps, commands } = replicaReplacement(regionId, storeId)
  return { steps, advice: [text('rowComparison.repair', commands), ...copyNotes(context)] }
}

/** The region is then under-replicated, whose advice adds the new replica once the store has left all its old regions. */
const removeMissing: Rule = ({ regionId, storeId }, { differences }) => {
  if (regionId === undefined || storeId === undefined) return NO_STEPS
  if (differences.some((each) => each.regionId === regionId && each.isIrremovable === true))
    return say(text('repairs.irremovable', { region: String(regionId) }))
  const step: CommandStep = { action: 'remove-replica', regionId, storeId }
  return say(text('repairs.removeMissing', { command: commandOf(step) }), [step])
}

const restoreReplica: Rule = (place, context) => {
  const { storeId } = place
  if (!context.ownNodes || storeId === undefined) return removeMissing(place, context)
  const copy = say(text('repairs.copies', { store: text.node(storeId) }), reconnect(place, context).steps)
  return explainAbsence([storeId], place, context) ?? storesFirst({ regionId: place.regionId }, context) ?? copy
}

const addReplica: Rule = (place, context) => {
  const { regionId } = place
  const region = regionOf(place, context)
  if (regionId === undefined || region === undefined) return NO_STEPS
  const hasRemovable = context.differences.some(
    ({ kind, isIrremovable }) => kind === 'missing-replica' && !isIrremovable,
  )
  if (hasRemovable && !context.ownNodes) return say(text('repairs.missingFirst'))
  const storeId = findFreeStore(region, context)?.storeId
  if (storeId !== undefined) {
    const step: CommandStep = { action: 'add-replica', regionId, storeId }
    return {
      steps: [step],
      advice: [text('repairs.addReplica', { command: commandOf(step) }), ...copyNotes(context)],
    }
  }
  return context.ownNodes
    ? say(text('repairs.addStore', { command: commandOf(ADD_STORE) }), [ADD_STORE])
    : say(text('repairs.noFreeStore'))
}

function describeRescue(
  id: 'repairs.election.rescue' | 'repairs.exportReplaced',
  { table, needsSuccessor: _, ...steps }: RescueCommands,
): Text {
  const lines = Object.entries(steps).map(([step, commands]) => [
    step,
    commands.reduce<TextValue>((before, command) => text('repairs.line.command', { before, command }), ''),
  ])
  return text(id, { table, ...Object.fromEntries(lines) })
}

const electLeader: Rule = ({ regionId, voters, rescue }, context) => {
  if (voters === undefined) return NO_STEPS
  const idsOf = (...states: readonly VoterState[]) =>
    voters.flatMap(({ storeId, state }) => (states.includes(state) ? storeId : [])).sort((left, right) => left - right)
  const isMajority = (count: number) => 2 * count > voters.length
  const about = (storeIds: readonly number[]) => ({ stores: storeList(storeIds), count: storeIds.length })
  const voterIds = voters.map(({ storeId }) => storeId)
  const brokenAdvice = brokenStoreFirst(voterIds, context)
  if (brokenAdvice !== undefined) return brokenAdvice

  const votingIds = idsOf('voting')
  const counts = { region: String(regionId), voting: votingIds.length, count: voters.length }
  if (isMajority(votingIds.length)) {
    // A store that does not reach the coordinators may not reach the other voters, either.
    const cutOffIds = storesWithFault(context.faults, 'node-cut-off').filter((id) => votingIds.includes(id))
    if (!isMajority(votingIds.length - cutOffIds.length)) {
      const silentIds = idsOf('silent').filter((id) => !hasLeft(id, context))
      const start = silentIds.length > 0 ? [text('repairs.start', about(silentIds))] : []
      return {
        advice: [text('repairs.election.cutOff', { ...about(cutOffIds), region: counts.region }), ...start],
        steps: [...stepsFor('repair-network', votingIds), ...stepsFor('start-node', silentIds)],
      }
    }
    const addresses = text.list(votingIds.map((id) => storeOf(id, context)?.raftAddress ?? ''))
    const repair = stepsFor('repair-network', votingIds)
    if (context.ownNodes)
      return say(text('repairs.election.connect', { ...about(votingIds), ...counts, addresses }), repair)
    // DingoDB's elections last longer than a check. A lost voter explains one; otherwise broken links look the same at first.
    const wait = say(text('repairs.election.running', counts), stepsFor('wait', votingIds))
    if (votingIds.length < voters.length) return wait
    return joinAdvice([wait, say(text('repairs.election.ifNone', { ...about(votingIds), addresses }), repair)])
  }
  if (isMajority(idsOf('voting', 'unknown').length)) return NO_STEPS

  // A replica from a restored folder stays closed until the others can do without it.
  const outdatedIds = storesWithFault(context.faults, 'node-outdated').filter((id) => idsOf('stopped').includes(id))
  const emptyIds = [...idsOf('empty'), ...outdatedIds]
  if (idsOf('empty').length === voters.length && hasRestoredCoordinator(context))
    return say(text('repairs.mayBeReplaced', { region: String(regionId) }))
  const leftIds = idsOf('silent').filter((id) => hasLeft(id, context))
  const lostIds = [...emptyIds, ...leftIds]
  const sentences = [text('repairs.election.tooFew', { ...counts, voting: idsOf('voting', 'unknown').length })]
  if (emptyIds.length > 0) sentences.push(text('repairs.election.empty', about(emptyIds)))
  if (leftIds.length > 0) sentences.push(text('repairs.election.left', about(leftIds)))
  const canRecover = isMajority(voters.length - lostIds.length)
  if (!canRecover && outdatedIds.length > 0)
    return say(text('repairs.storeFirst', { store: text.node(outdatedIds.slice(0, 1)) }))
  if (!canRecover)
    return (
      explainAbsence(emptyIds, { regionId }, context) ?? {
        advice: [
          ...sentences,
          rescue?.needsSuccessor === false
            ? describeRescue('repairs.election.rescue', rescue)
            : text('conditions.lostMajority'),
        ],
        steps: stepsFor('restore-backup', lostIds),
      }
    )

  const silentIds = idsOf('silent').filter((id) => !leftIds.includes(id))
  const stoppedIds = idsOf('stopped').filter((id) => !outdatedIds.includes(id))
  if (silentIds.length > 0) sentences.push(text('repairs.start', about(silentIds)))
  if (stoppedIds.length > 0) sentences.push(text('repairs.election.stopped', about(stoppedIds)))
  return { advice: sentences, steps: [...stepsFor('start-node', silentIds), ...stepsFor('restart-node', stoppedIds)] }
}

const rules: Readonly<Record<RegionProblemKind, Rule>> = {
  'no-leader': electLeader,
  'region-on-no-store': restoreRegion,
  'region-replaced': ({ rescue }) => (rescue ? say(describeRescue('repairs.exportReplaced', rescue)) : NO_STEPS),
  hole: onStore('restore-backup'),
  'missing-replica': withLeader(restoreReplica),
  'other-range': withLeader(replaceReplica),
  'under-replicated': withLeader(addReplica),
  degraded: unlessExplained(reconnect),
  'replication-lag': unlessExplained(withLeader(catchUp)),
  'apply-lag': unlessExplained(investigate),
  'other-leader': unlessExplained(investigate),
  'other-epoch': unlessExplained(investigate),
  'orphan-region': onRegion('drop-region'),
  'index-failed': onRegion('rebuild-index'),
  'index-not-ready': onRegion('rebuild-index'),
  'index-incomplete': onRegion('rebuild-index'),
  'unknown-region': investigate,
  overlap: investigate,
  'other-state': investigate,
  'extra-replica': investigate,
  'engine-failed': investigate,
  'rows-missing': investigate,
}
