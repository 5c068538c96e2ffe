import { valueAt } from '../true-run'
import { idOf } from '../truth'
import { MS, ofLive, type LiveClaim, type LiveTruth } from './live-truth'

/** With those that the request will make. */
const callsOf = (truth: LiveTruth) => truth.program.calls.filter(({ traceId }) => traceId === truth.request?.traceId)
/** Unless a fault comes first. */
const callsNext: LiveClaim = ({ store }, truth) => (truth.nextCall?.storeId ?? idOf(store)) === idOf(store)

/** Whether the client of the request has asked the coordinators for a region since its last call. */
function hasAsked(truth: LiveTruth): boolean {
  const since = truth.calls.at(-1)?.at ?? truth.atRequest.event - MS
  const client = callsOf(truth)[0]?.client
  return truth.program.lookUps.some((each) => each.client === client && each.at >= since && each.at <= truth.event)
}

/** The user's requests share one client. If an earlier one was still running, the question may have been its own. */
function hasNotAsked(truth: LiveTruth): boolean {
  const earlier = [...truth.program.requests.values()].flatMap(
    (history) => valueAt(history, truth.atRequest.event - MS) ?? [],
  )
  return !hasAsked(truth) || earlier.some(({ durationMs }) => durationMs === undefined)
}

const versionOn = (truth: LiveTruth, store: unknown) => truth.regions(store)[truth.regionId]?.version
const nextVersion = (truth: LiveTruth) =>
  (truth.nextCall ?? truth.program.calls.find(({ at }) => at > truth.event))?.version
const hasOldMap: LiveClaim = (_said, truth) =>
  (nextVersion(truth) ?? 0) < (versionOn(truth, truth.leader?.storeId) ?? 0)
const hasNone: LiveClaim = ({ card }, truth) => truth.replica(card) === undefined

/** Longer than the time between two heartbeats. */
const QUIET_MS = 1_100
const sleeps: LiveClaim = (_said, truth) => {
  const end = truth.event + QUIET_MS * MS
  const isSoon = ({ at }: { readonly at: number }) => at > truth.event && at < end
  const { heartbeats, commands, calls, otherCalls, appends } = truth.program
  const isWoken = [...commands, ...calls, ...otherCalls, ...appends].some(isSoon)
  return isWoken || !heartbeats.some((each) => each.regionId === truth.regionId && isSoon(each))
}

/** The user's client and its answers, a second program, and stores that sleep or have no replica. */
export const clientClaims = ofLive({
  'live.client.asked': (_said, truth) => hasAsked(truth),
  'live.client.notAsked': (_said, truth) => hasNotAsked(truth),
  'live.client.told': (said, truth, sentence) => hasAsked(truth) && callsNext(said, truth, sentence),
  'live.client.remembers': (said, truth, sentence) => hasNotAsked(truth) && callsNext(said, truth, sentence),
  'live.client.again': (said, truth, sentence) => truth.calls.length > 0 && callsNext(said, truth, sentence),
  'live.client.epoch': ({ card, epoch }, truth) =>
    card === undefined
      ? [truth.calls.at(-1)?.version, nextVersion(truth)].includes(Number(String(epoch).split('-')[1]))
      : truth.regions(card)[truth.regionId]?.epoch === epoch,
  'live.client.oldMap': hasOldMap,
  'live.client.idle': hasOldMap,
  'live.client.unproved': ({ store }, truth) => truth.isRunning(store) && truth.isOver,
  'live.client.answer': (_said, truth) =>
    truth.calls.length > 0 && callsOf(truth)[truth.calls.length - 1]?.end?.refusal === undefined,
  'live.client.noRow': (_said, truth) =>
    callsOf(truth).at(-1)?.end?.refusal === 'EKEY_NOT_FOUND' ||
    truth.stores.some((id) => truth.replica(id)?.applied !== truth.newest),

  'live.program.waits': (_said, truth) => truth.rowNames.every((row) => truth.read(row) === truth.atRequest.read(row)),
  'live.program.wrote': (_said, truth) =>
    truth.once((then) => then.read('anna') === '50' && then.read('cleo') === '50'),

  'live.asleep.name': sleeps,
  'live.asleep.text': sleeps,
  'live.noReplica.role': hasNone,
  'live.noReplica.line': hasNone,
})
