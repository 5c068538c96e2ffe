import { REQUEST_PAUSES_WITHIN_MS } from '#database/tracing/controller/trace-moves'
import { valueAt } from '../true-run'
import { areSame, LiveTruth, MS, ofLive, storesIn, type LiveClaim } from './live-truth'

/** The picture asks the nodes at this interval. */
const REFRESH_MS = 250

/** The regions that a store knows, or without one those of the coordinators' map. */
export const regionsKnownTo = (truth: LiveTruth, store: unknown) =>
  store === undefined ? (valueAt(truth.program.map, truth.event) ?? {}) : truth.regions(store)

/** The picture does not ask while a step waits for the request to pause again. */
function lastChanceToAsk({ program, event, isFrozen }: LiveTruth): number {
  const clickedAt = program.commands.findLast(({ at, path }) => at <= event && path === 'tracing.advance')?.at ?? 0
  return !isFrozen && event - clickedAt <= (REQUEST_PAUSES_WITHIN_MS + REFRESH_MS) * MS ? clickedAt : event
}

/** Checks a text in the region of its bar. A bar that is marked as outdated must have been true at some time. */
const inBar =
  (claim: LiveClaim): LiveClaim =>
  (said, { program, regionId, event }, sentence) => {
    const there = new LiveTruth(program, Number(said['jobRegion'] ?? regionId), event)
    const since = said['isOutdated'] ? 0 : lastChanceToAsk(there) - REFRESH_MS * MS
    return there.between(since, event, (then) => claim(said, then, sentence))
  }

const changedRegion = (truth: LiveTruth) => Number(truth.command('regions.step')?.input['regionId'] ?? truth.regionId)
const lacksRegion = inBar(({ card }, truth) =>
  [truth.regionId, changedRegion(truth)].some((id) => regionsKnownTo(truth, card)[id] === undefined),
)

/** The picture of a split, merge or move. change-picture.slow.test.ts checks the ends of its bars. */
export const changePictureClaims = ofLive({
  'changePicture.epoch': inBar(
    ({ card, epoch }, truth) => regionsKnownTo(truth, card)[truth.regionId]?.epoch === epoch,
  ),
  'changePicture.onStores': inBar(({ stores }, { program, event, regionId }) =>
    areSame(storesIn(stores), valueAt(program.map, event)?.[regionId]?.storeIds ?? []),
  ),
  'changePicture.leader': inBar(({ card }, truth) => truth.replica(card)?.role === 'leader'),
  'changePicture.saved': inBar(({ card, index }, truth) => truth.hasSaved(card, Number(index))),
  'changePicture.committed': inBar(({ card, index }, truth) => (truth.replica(card)?.committed ?? 0) >= Number(index)),
  'changePicture.noVote': inBar(({ card }, truth) => truth.replica(card)?.voters.includes(Number(card)) === false),
  'changePicture.joining': inBar(({ card }, truth) => (truth.replica(card)?.applied ?? 0) === 0),
  'changePicture.noReplica': lacksRegion,
  'changePicture.linkCut': ({ card }, truth) => [...truth.program.nodes.keys()].some((id) => truth.isCut(card, id)),
})
