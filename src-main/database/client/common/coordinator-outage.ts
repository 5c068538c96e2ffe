import { pushAll } from '#base/collections'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { stepsFor } from './advice-steps'

/** An outage of the coordinators, with the `host:port` addresses that respond and those that do not. */
export type CoordinatorOutage = Readonly<{
  kind: 'coordinator-outage'
  answering: readonly string[]
  silent: readonly string[]
  /** The answering coordinators whose disks hang, if there are any. */
  hanging?: readonly string[]
  /** The silent addresses that another cluster has taken, if there are any. */
  foreign?: readonly string[]
  /** The answering coordinators that take no part in elections, each with its fault, if there are any. */
  notVoting?: ReadonlyArray<Readonly<{ address: string; kind: 'node-outdated' | 'node-diverged'; reason: string }>>
  /** The answering coordinators that lack their data and so cannot vote, if there are any. */
  empty?: readonly string[]
  /** Whether the list of coordinators is complete. DingoDB's followers do not name the others. */
  knowsAll: boolean
  /** The address of a coordinator that still claims to be the leader, although it reaches no majority. */
  claimant?: string
  /** Set if the coordinators are those of DingoDB, whose elections last longer than a command. */
  electsSlowly?: true
  /** Set if the stores are read instead, so that their state is known. */
  fromStores?: {
    /** The stores that answer, but whose records could not be read. */
    readonly unreadStoreIds: readonly number[]
    /** Whether the silent addresses may be those of stores, because the user has entered them together with stores. */
    readonly mayBeStores: boolean
  }
}>

/** Returns the outage behind an error, or undefined if it has another cause or the coordinators were not probed. */
export function outageOf({ code, details }: Pick<SerializedSandboxError, 'code' | 'details'>) {
  if (details['outage'] !== undefined) return details['outage'] as CoordinatorOutage
  const { address, reason } = details
  // The other reasons show that the address is wrong.
  const mayBeDown = reason === 'refused' || reason === 'no-answer' || reason === 'unreachable'
  if (code !== 'COORDINATOR_NOT_REACHED' || !mayBeDown || typeof address !== 'string') return undefined
  const outage: CoordinatorOutage = {
    kind: 'coordinator-outage',
    answering: [],
    silent: address.split(', '),
    knowsAll: false,
  }
  return outage
}

/** Whether an outage names any coordinator. If the user has only entered stores, the coordinators may well be running. */
export const namesCoordinators = ({ answering, silent }: CoordinatorOutage): boolean =>
  answering.length + silent.length > 0

/** Whether an outage may be only an election: more than half of the known coordinators answer, and they are DingoDB's. */
export const mayElect = ({ answering, silent, claimant, electsSlowly }: CoordinatorOutage): boolean =>
  electsSlowly === true && answering.length > silent.length && claimant === undefined

/** Creates the error for work that the stores alone cannot do. */
export const needsCoordinatorsError = (reason: Text = text('requestErrors.needsCoordinators')): SandboxError =>
  new SandboxError('CLIENT_NEEDS_COORDINATORS', reason, { advice: text('advice.reachCoordinators') })

const MAX_NAMED_COORDINATORS = 7

/** Returns a coordinator's id if users know it by its name, and otherwise its address. */
export type CoordinatorNamer = (address: string) => number | string

function nodeParameters(addresses: readonly string[], nameOf?: CoordinatorNamer) {
  const count = addresses.length
  const shown = addresses.slice(0, MAX_NAMED_COORDINATORS)
  const names = nameOf ? shown.map(nameOf) : shown
  if (names.some((name) => typeof name === 'number')) return { nodes: text.node(names), count }
  return { nodes: shown.join(', ') + (count > shown.length ? ', …' : ''), count }
}

/** Describes an outage: which coordinators respond, what fails as a result, and what to do. */
export function describeOutage(outage: CoordinatorOutage, nameOf: CoordinatorNamer = (address) => address) {
  const description = describeSilence(outage, nameOf)
  const { foreign, notVoting = [] } = outage
  const [first] = notVoting
  if (first !== undefined) {
    const same = notVoting.filter(({ kind }) => kind === first.kind)
    description.title = text(
      `conditions.${first.kind}.title`,
      nodeParameters(
        same.map(({ address }) => address),
        nameOf,
      ),
    )
    description.effect.push(
      text(`conditions.${first.kind}.effect`),
      text('conditions.nodeReason', { node: text.node(nameOf(first.address)), reason: first.reason }),
    )
    description.advice = [text(`conditions.${first.kind}.advice`)]
    description.steps = description.steps.filter(({ action }) => action !== 'restore-backup')
  }
  if (foreign !== undefined) {
    description.effect.unshift(text('conditions.outage.foreign', nodeParameters(foreign)))
    description.advice.unshift(text('conditions.outage.stopForeign'))
  }
  return description
}

function describeSilence(outage: CoordinatorOutage, nameOf: CoordinatorNamer) {
  const { answering, silent, hanging, empty = [], knowsAll, claimant, fromStores } = outage
  const steps = [...stepsFor('repair-disk', hanging ?? []), ...stepsFor('start-node', silent)]
  const unknownState = fromStores ? [] : [text('conditions.outage.unknown')]
  const effect: Text[] = []
  if (answering.length > 0) effect.push(text('conditions.outage.answering', nodeParameters(answering, nameOf)))
  if (silent.length > 0) effect.push(text('conditions.outage.silent', nodeParameters(silent, nameOf)))
  if (answering.length === 0 && fromStores?.mayBeStores === true) {
    effect.push(text('conditions.outage.roleUnknown'), text('conditions.outage.ifDown'))
    return {
      title: text('conditions.outage.onlyStores'),
      effect,
      advice: [text('conditions.outage.reachNodes')],
      steps,
    }
  }
  if (answering.length === 0) {
    pushAll(effect, [text('conditions.outage.ifDown'), ...unknownState])
    return { title: text('conditions.outage.noAnswer'), effect, advice: [text('conditions.outage.reach')], steps }
  }
  if (empty.length > 0) effect.push(text('conditions.outage.empty', nodeParameters(empty, nameOf)))
  if (claimant !== undefined) effect.push(text('conditions.outage.claimant', { address: text.node(nameOf(claimant)) }))
  effect.push(text('conditions.outage.effect'))
  if (claimant === undefined) pushAll(effect, [text('conditions.outage.noLookups'), ...unknownState])
  if (hanging !== undefined) {
    const startAdvice = silent.length > 0 ? [text('conditions.outage.start')] : []
    const title = text('conditions.outage.hanging', nodeParameters(hanging, nameOf))
    return { title, effect, advice: [text('conditions.node-disk-hangs.advice'), ...startAdvice], steps }
  }
  if (knowsAll && 2 * empty.length >= answering.length + silent.length) {
    const advice = [text('conditions.lostMajority')]
    return { title: text('conditions.outage.noMajority'), effect, advice, steps: stepsFor('restore-backup', empty) }
  }
  if (mayElect(outage)) {
    // If all of them answer, an election and broken links look the same at first.
    const next = text(silent.length > 0 ? 'conditions.outage.start' : 'conditions.outage.ifNoElection')
    const nameAll = !knowsAll && silent.length === 0 ? [text('conditions.outage.nameAll')] : []
    return {
      title: text('conditions.outage.noLeader'),
      effect,
      advice: [text('conditions.outage.election'), next, ...nameAll],
      steps: [
        ...stepsFor('wait', answering),
        ...steps,
        ...stepsFor('repair-network', silent.length > 0 ? [] : answering),
      ],
    }
  }
  const isMinority = claimant !== undefined || silent.length + empty.length >= answering.length - empty.length
  const advice = [text(silent.length > 0 ? 'conditions.outage.start' : 'conditions.outage.connect')]
  if (silent.length > 0 && !isMinority) advice.push(text('conditions.outage.connect'))
  if (!knowsAll && silent.length === 0) advice.push(text('conditions.outage.nameAll'))
  return {
    title: text(isMinority ? 'conditions.outage.noMajority' : 'conditions.outage.noLeader'),
    effect,
    advice,
    steps: [...steps, ...stepsFor('repair-network', isMinority && silent.length > 0 ? [] : answering)],
  }
}
