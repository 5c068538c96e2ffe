import { groupBy } from '#base/collections'
import { stepsFor } from '#database/client/common/advice-steps'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/problem-text'
import { failureReason, type Coverage } from '../../coverage'
import type { ClusterOverview, StoreStatus } from '../../overview/overview'
import type { Check, Evidence } from '../check'
import { createProblem, MAX_NAMED_NODES, standardText, type Problem } from '../common/problem'
import {
  hasLeft,
  joinAdvice,
  adviceForLeftStores,
  routeOf,
  storesWithFault,
  type Advice,
} from '../common/region-advice'
import { adviceContextOf } from './regions'

/** The kinds of problems with a store that answers, but not to everything. */
const unreadKinds = ['store-not-read', 'store-not-compared', 'leaders-unconfirmed'] as const
type SilentKind = 'store-silent' | 'store-offline' | 'store-stopped' | 'store-not-reached' | 'other-node'
type StoreKind = SilentKind | (typeof unreadKinds)[number]

/** Finds stores that are down, out of this machine's reach, or could not be read. */
export const storesCheck: Check = {
  name: 'nodes',
  judge(evidence) {
    const storesByKind = groupBy(evidence.overview.stores, (store) => kindOf(store, evidence))
    return {
      problems: [...storesByKind].flatMap(([kind, stores]) => (kind ? storeProblem(kind, stores, evidence) : [])),
      coverage: coverageOf(evidence.overview),
    }
  },
}

/** Every node is probed, and a failed probe is a problem. But one reading does not show why a running store is OFFLINE. */
function coverageOf({ stores, faults, probeError }: ClusterOverview): Coverage {
  if (probeError !== undefined) return failureReason(probeError)
  const explainedIds = storesWithFault(faults, 'node-cut-off', 'node-disk-hangs')
  const unheard = stores.find(({ isUnheard, storeId }) => isUnheard === true && !explainedIds.includes(storeId))
  return unheard === undefined ? 'complete' : text('overview.checks.unheard', { store: text.node(unheard.storeId) })
}

const readErrorOf = ({ storeId }: StoreStatus, { comparison }: Evidence) =>
  comparison?.unread.find((unread) => unread.storeId === storeId)?.error

function kindOf(store: StoreStatus, evidence: Evidence): StoreKind | undefined {
  const { storeId, state, answers, isOtherNode, lastAnswer } = store
  const { outage } = evidence.overview
  const error = readErrorOf(store, evidence)
  // Only heartbeats show whether a store is down or out of reach.
  if (outage !== undefined && !answers) return 'store-silent'
  if (outage?.fromStores?.unreadStoreIds.includes(storeId) === true) return 'store-not-read'
  if (state === 'STORE_OFFLINE' || (state !== 'STORE_NORMAL' && !answers)) return 'store-offline'
  if (isOtherNode === true || error?.code === 'NODE_NOT_THE_SAME') return 'other-node'
  if (answers && error !== undefined) return 'store-not-compared'
  if (answers) return store.hasUnconfirmedLeaders === true ? 'leaders-unconfirmed' : undefined
  if (evidence.mayHaveJustStopped === true && store.silence === 'refused') return 'store-stopped'
  return lastAnswer?.hasHeartbeats === false ? 'store-stopped' : 'store-not-reached'
}

function storeProblem(kind: StoreKind, stores: readonly StoreStatus[], evidence: Evidence): Problem {
  const storeIds = stores.map(({ storeId }) => storeId)
  const [only] = stores.length === 1 ? stores : []
  const parameters = { count: stores.length, stores: text.node(storeIds), route: routeOf(evidence.capabilities) }
  const named = text(`problem.${kind}.named`, parameters)
  const how = kind === 'store-offline' && only?.silence && text(`problem.store-offline.silence.${only.silence}`)
  const context = adviceContextOf(evidence)
  const adviceFor = (store: StoreStatus): Advice => {
    const { storeId } = store
    const standard = [standardText(kind, 'advice', parameters)]
    if (unreadKinds.some((each) => each === kind)) return { advice: standard, steps: [] }
    if (kind !== 'store-silent' && kind !== 'other-node' && hasLeft(storeId, context))
      return adviceForLeftStores(
        storeIds.filter((id) => hasLeft(id, context)),
        context,
      )
    const { recorded } = evidence.capabilities
    if (mayBeDown(kind, evidence) && !recorded)
      return {
        advice: [text('problem.store-not-reached.mayBeDown', { command: text.command`dingo-sandbox doctor` })],
        steps: [],
      }
    const hangs = kind === 'store-offline' && store.silence === 'timeout'
    const action = kind === 'store-not-reached' || kind === 'other-node' ? 'give-address' : 'start-node'
    const caution = mayBeDown(kind, evidence) ? [text('problem.store-not-reached.mayHaveStopped')] : []
    const advice = hangs ? [text('problem.store-offline.resume')] : [...caution, ...standard]
    return { advice, steps: stepsFor(action, [storeId]) }
  }
  return createProblem(kind, evidence.overview.takenAtMs, {
    severity: kind === 'store-not-compared' || kind === 'leaders-unconfirmed' ? 'warning' : 'error',
    isMissingEvidence: unreadKinds.some((each) => each === kind),
    parameters,
    ...(stores.length <= MAX_NAMED_NODES && { title: how ? text('problem.store-offline.how', { named, how }) : named }),
    details: stores.map((store) => storeLine(store, [stateOf(kind, store, evidence), ...lastAnswerOf(store)])),
    hasSafeDetails: kind !== 'store-not-compared',
    ...joinAdvice(stores.map(adviceFor)),
    storeIds,
    impacts: kind === 'store-not-compared' ? [] : [{ state: 'weakened', storeIds }],
    link: only && { to: 'store', storeId: only.storeId, regionCount: only.regionCount },
  })
}

/** Whether a store that is not reached may have stopped since its last heartbeat. Only the comparison of a running cluster waits for the next. */
const mayBeDown = (kind: StoreKind, { isComparisonNew, comparison, capabilities }: Evidence): boolean =>
  kind === 'store-not-reached' && (capabilities.recorded || (isComparisonNew === true && comparison === undefined))

/** Returns the line of a store among the details of a problem. */
export const storeLine = ({ storeId, serverAddress }: StoreStatus, state: TextValue): TextValue =>
  text('problem.store-offline.line', { store: text.node(storeId), address: serverAddress || '–', state })

function stateOf(kind: StoreKind, store: StoreStatus, evidence: Evidence): TextValue {
  const { outage, takenAtMs } = evidence.overview
  const error = readErrorOf(store, evidence)
  if (kind === 'store-not-compared') return error?.text ?? error?.message ?? ''
  if (outage !== undefined) return text('problem.store-offline.heartbeats.unknown')
  if (kind === 'store-not-reached')
    return text(`problem.store-offline.heartbeats.${mayBeDown(kind, evidence) ? 'notLate' : 'arrive'}`)
  if (store.heartbeatAgeMs === undefined) return text('problem.store-offline.heartbeats.never')
  return text('problem.store-offline.heartbeats.last', { time: text.time(takenAtMs - store.heartbeatAgeMs) })
}

/** Says since when a store has not answered the window, and which regions it led. */
function lastAnswerOf({ lastAnswer }: StoreStatus): TextValue[] {
  if (lastAnswer === undefined) return []
  const { atMs, leaderCount: count, led } = lastAnswer
  const regions = text.list([
    ...led.map(({ regionId, tableName }) =>
      tableName === undefined ? String(regionId) : `${regionId} (${tableName})`,
    ),
    ...(count > led.length ? [text('problem.store-stopped.moreRegions', { count: count - led.length })] : []),
  ])
  return [
    text('problem.store-stopped.lastAnswer', { time: text.time(atMs) }),
    ...(count > 0 ? [text('problem.store-stopped.led', { count, regions })] : []),
  ]
}
