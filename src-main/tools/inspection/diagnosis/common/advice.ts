// Decides what to do about a problem, for the terminal, the assistant and the window. Many problems are effects of
// another one, and then get the advice for their cause. `describeClusterCondition` has the advice for conditions.

import {
  commandOf,
  replicaReplacement,
  stepsFor,
  type AdviceStep,
  type CommandStep,
  type ManualAction,
} from '#database/client/common/advice-steps'
import type { ClusterCondition } from '#database/client/common/cluster-conditions'
import type { NodeNames } from '#database/model/node-names'
import type { Text } from '#locales/text'
import type { ProblemKind } from '#locales/tools/problems'
import { text } from '#locales/tools/text'
import { showsUnrecordedChange, type RegionDifference } from '#tools/inspection/comparison/common/region-differences'
import type { RescueCommands, Voter, VoterState } from '#tools/inspection/overview/common/voters'
import { storesWithFault } from './verdict'

/** The advice for one place that has a problem. */
export interface Advice {
  /** The steps, in order. There are none if the user must investigate, or repair another problem first. */
  readonly steps: readonly AdviceStep[]
  /** The sentences that replace the standard advice for the kind of problem. */
  readonly sentences?: readonly Text[]
}

/** The place that has a problem. */
export interface ProblemPlace {
  readonly regionId?: number | undefined
  readonly storeId?: number | undefined
  /** Whether the store may have stopped since its last heartbeat. */
  readonly mayBeDown?: boolean
  /** The `host:port` of a coordinator. */
  readonly address?: string | undefined
  /** A locked key, in hex. */
  readonly keyHex?: string | undefined
  /** The voters of the region, if it has no leader and they were asked. */
  readonly voters?: readonly Voter[] | undefined
  readonly rescue?: RescueCommands | undefined
}

/** The facts about a cluster on which advice depends. */
export interface AdviceContext {
  readonly hasOwnNodes: boolean
  readonly stores: readonly AdvisedStore[]
  readonly conditions: readonly ClusterCondition[]
  /** The regions by id. The window knows only some regions of a large cluster. */
  readonly regions: ReadonlyMap<number, AdvisedRegion>
  readonly differences: readonly RegionDifference[]
  readonly names: NodeNames
  /** Joins items to a list in the reader's language. */
  readonly list: (items: readonly string[]) => string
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

type Rule = (place: ProblemPlace, context: AdviceContext) => Advice

/** Returns the advice for a problem at one place. */
export const adviceFor = (kind: ProblemKind, place: ProblemPlace, context: AdviceContext): Advice =>
  rules[kind](place, context)

/** Returns the first command of some advice, which its standard sentence has as `{command}`. */
export const firstCommandOf = ({ steps: [step] }: Advice): string | undefined =>
  step === undefined || 'nodes' in step ? undefined : commandOf(step)

const NO_STEPS: Advice = { steps: [] }
const investigate: Rule = () => NO_STEPS
const say = (sentence: Text, steps: readonly AdviceStep[] = []): Advice => ({ steps, sentences: [sentence] })

const onNode =
  (action: ManualAction): Rule =>
  ({ storeId, address }) => {
    const node = storeId ?? address
    return { steps: [{ action, nodes: node === undefined ? [] : [node] }] }
  }

const onRegion =
  (action: 'drop-region' | 'rebuild-index'): Rule =>
  ({ regionId }) => ({ steps: regionId === undefined ? [] : [{ action, regionId }] })

const resolveLock: Rule = ({ keyHex }) => ({ steps: keyHex === undefined ? [] : [{ action: 'resolve-lock', keyHex }] })

const storeOf = (id: number | undefined, { stores }: AdviceContext) => stores.find(({ storeId }) => storeId === id)
const regionOf = ({ regionId = 0 }: ProblemPlace, { regions }: AdviceContext) => regions.get(regionId)

const storeList = (storeIds: readonly number[]): Text =>
  text('repairs.stores', { ids: text.node(storeIds), count: storeIds.length })

/** Whether a store was drained or removed. The coordinators do not know which, and a removed store can never start again. */
const hasLeft = (storeId: number | undefined, context: AdviceContext): boolean =>
  context.hasOwnNodes && storeOf(storeId, context)?.isLeaving === true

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

const reviveStore: Rule = (place, context) => {
  const { storeId } = place
  if (storeId === undefined || !hasLeft(storeId, context)) return onNode('start-node')(place, context)
  const store = String(storeId)
  if (storeOf(storeId, context)?.regionCount === 0) {
    const step: CommandStep = { action: 'remove-store', storeId }
    return say(text('repairs.left.empty', { store: text.node(store), command: commandOf(step, context.names) }), [step])
  }
  const regions = [...context.regions.values()].filter(({ storeIds }) => storeIds.includes(storeId))
  const movable = regions.filter(({ concerns }) => !concerns.includes('no-leader'))
  if (movable.some((region) => findFreeStore(region, context) === undefined))
    return say(text('repairs.left.noRoom', { store: text.node(store), command: commandOf(ADD_STORE) }), [ADD_STORE])
  if (movable.length < regions.length) return say(text('repairs.left.noLeader', { store: text.node(store) }))
  return say(text('repairs.left.moving', { store: text.node(store) }), stepsFor('wait', [storeId]))
}

/** Points to the problem of a store whose own fault explains that of its replicas. */
function brokenStoreFirst(storeIds: readonly number[], { conditions }: AdviceContext): Advice | undefined {
  const brokenIds = storesWithFault(conditions, 'node-disk-hangs', 'node-damaged', 'node-failed', 'node-diverged')
  const store = brokenIds.find((id) => storeIds.includes(id))
  return store === undefined ? undefined : say(text('repairs.storeFirst', { store: text.node(store) }))
}

/** Without its disk, a leading coordinator can neither have replicas created nor record that they were removed. */
const hasStalledCoordinator = ({ conditions }: AdviceContext): boolean =>
  conditions.some(
    (each) =>
      (each.kind === 'node-disk-hangs' || each.kind === 'node-disk-slow') &&
      each.nodes.some(({ storeId }) => storeId === undefined),
  )

const hasRestoredCoordinator = ({ conditions }: AdviceContext): boolean =>
  conditions.some(
    (each) => each.kind === 'node-was-outdated' && each.nodes.some(({ storeId }) => storeId === undefined),
  )

/** Returns the advice for stores that may lack a replica without a loss: they could not create it yet, or have merged it. */
function explainAbsence(storeIds: readonly number[], place: ProblemPlace, context: AdviceContext): Advice | undefined {
  const cutOffId = storesWithFault(context.conditions, 'node-cut-off').find((id) => storeIds.includes(id))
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
  if (leftId !== undefined) return reviveStore({ storeId: leftId }, context)
  if (silentIds.length > 0)
    return say(text('repairs.start', { stores: storeList(silentIds) }), stepsFor('start-node', silentIds))
  const cutOffIds = storesWithFault(context.conditions, 'node-cut-off')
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
    : onNode('wait')(place, context)

const copyNotes = ({ hasOwnNodes }: AdviceContext) => (hasOwnNodes ? [] : [text('repairs.checksRows')])

const replaceReplica: Rule = ({ regionId, storeId }, context) => {
  if (regionId === undefined || storeId === undefined) return NO_STEPS
  if (regionOf({ regionId }, context)?.storeIds.length === 1)
    return say(text('repairs.onlyReplica'), stepsFor('restore-backup', [storeId]))
  const { steps, commands } = replicaReplacement(regionId, storeId, context.names)
  return { steps, sentences: [text('rowComparison.repair', commands), ...copyNotes(context)] }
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
  if (!context.hasOwnNodes || storeId === undefined) return removeMissing(place, context)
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
  if (hasRemovable && !context.hasOwnNodes) return say(text('repairs.missingFirst'))
  const storeId = findFreeStore(region, context)?.storeId
  if (storeId !== undefined) {
    const step: CommandStep = { action: 'add-replica', regionId, storeId }
    return {
      steps: [step],
      sentences: [text('repairs.addReplica', { command: commandOf(step, context.names) }), ...copyNotes(context)],
    }
  }
  return context.hasOwnNodes
    ? say(text('repairs.addStore', { command: commandOf(ADD_STORE) }), [ADD_STORE])
    : say(text('repairs.noFreeStore'))
}

function describeRescue(
  id: 'repairs.election.rescue' | 'repairs.exportReplaced',
  { table, needsSuccessor: _, ...steps }: RescueCommands,
): Text {
  const lines = Object.entries(steps).map(([step, commands]) => [
    step,
    commands.map((each) => `\n    ${each}`).join(''),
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
    const addresses = context.list(votingIds.map((id) => storeOf(id, context)?.raftAddress ?? ''))
    const sentence = text('repairs.election.connect', { ...about(votingIds), ...counts, addresses })
    return say(sentence, stepsFor('repair-network', votingIds))
  }
  if (isMajority(idsOf('voting', 'unknown').length)) return NO_STEPS

  // A replica from a restored folder stays closed until the others can do without it.
  const outdatedIds = storesWithFault(context.conditions, 'node-outdated').filter((id) => idsOf('stopped').includes(id))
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
        sentences: [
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
  return { sentences, steps: [...stepsFor('start-node', silentIds), ...stepsFor('restart-node', stoppedIds)] }
}

const rules: Readonly<Record<ProblemKind, Rule>> = {
  'store-offline': reviveStore,
  'store-stopped': reviveStore,
  'store-silent': onNode('start-node'),
  'store-not-reached': (place, context) => {
    if (hasLeft(place.storeId, context)) return reviveStore(place, context)
    return place.mayBeDown === true ? say(text('repairs.mayBeDown')) : onNode('give-address')(place, context)
  },
  'other-node': onNode('give-address'),
  'stores-alone': onNode('give-address'),
  'coordinator-offline': onNode('start-node'),
  'coordinator-cut-off': onNode('repair-network'),
  'coordinator-not-reached': onNode('give-address'),
  'disk-full': onNode('repair-disk'),

  'no-leader': electLeader,
  'region-on-no-store': restoreRegion,
  'region-replaced': ({ rescue }) => (rescue ? say(describeRescue('repairs.exportReplaced', rescue)) : NO_STEPS),
  hole: onNode('restore-backup'),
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

  deadlock: resolveLock,
  'old-locks': resolveLock,
  'blocking-locks': resolveLock,
  'locks-hold-gc': resolveLock,

  'no-coordinator': investigate,
  'unknown-region': investigate,
  overlap: investigate,
  'other-state': investigate,
  'extra-replica': investigate,
  'engine-failed': investigate,
  'rows-missing': investigate,
  'versions-differ': investigate,
  'store-not-read': investigate,
  'store-not-compared': investigate,
  'leaders-unconfirmed': investigate,
  'tables-unreadable': investigate,
  'regions-left-out': investigate,
  'not-checked': investigate,
}
