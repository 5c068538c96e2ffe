import type { ClusterNodeState } from '#database/cluster/cluster-events'
import { shortNodeName } from '#database/model/node-number'
import type { Said } from '../claim'
import { valueAt } from '../true-run'
import { idOf } from '../truth'
import { isAbout, ofLive, storesIn, type LiveClaim, type LiveTruth } from './live-truth'

// Each fault and each repair gets a headline. So what a headline says about one holds for as long as it is shown.

/** With one of these calls, or with a click in a lesson. */
const byUser = (truth: LiveTruth, ...calls: readonly string[]) =>
  truth.command(...calls.map((name) => `nodes.${name}`), 'lessons.start', 'lessons.next') !== undefined

/** The states of the store up to now, the present one first. */
const statesOf = (truth: LiveTruth, store: unknown) =>
  (truth.run.nodes.get(idOf(store)) ?? [])
    .filter(({ at }) => at <= truth.event)
    .map(({ value }) => value.state)
    .filter((state, place, all) => state !== all[place - 1])
    .reverse()

const isIn = (truth: LiveTruth, store: unknown, ...states: readonly ClusterNodeState[]) =>
  states.some((state) => truth.node(store)?.state === state)

/** The nodes delay their own syncs, so the simulated disk does not know it. */
export function diskDelay(truth: LiveTruth, store: unknown): unknown {
  const isAboutDisk = ({ path, input }: { path: string; input: unknown }) =>
    path === 'nodes.repairAll' || (path === 'nodes.slowDisk' && (input as Said)['nodeId'] === idOf(store))
  const last = truth.program.commands.findLast((each) => each.at <= truth.event && isAboutDisk(each))
  return (last?.input as Said | undefined)?.['delayMs'] ?? 0
}

const linksOf = (truth: LiveTruth) => valueAt(truth.run.links, truth.event) ?? { cut: [], slow: [] }
const isSlow = (truth: LiveTruth, one: number, other: number) =>
  linksOf(truth).slow.some(({ from, to }) => [from, to].includes(one) && [from, to].includes(other))
const isBroken = (truth: LiveTruth, one: number, other: number) => truth.isCut(one, other) || isSlow(truth, one, other)
const brokenLinks = (truth: LiveTruth) => [...linksOf(truth).cut, ...linksOf(truth).slow]
const storesOf = (truth: LiveTruth) => [...truth.run.nodes.keys()]

/** Whether the test passes for the link from the named store to each of the others. */
function eachLink({ node, others }: Said, test: (one: number, other: number) => boolean): boolean {
  const named = storesIn(others)
  return named.length > 0 && named.every((other) => test(idOf(node), other))
}

const delaysBy = ({ delay }: Said, truth: LiveTruth) =>
  isAbout(delay, Number(truth.command('nodes.delayLink')?.input['delayMs']), 1)

/** Whether some store cannot be reached from the first one, not even through others. */
function isSplit(truth: LiveTruth): boolean {
  const reached = new Set(storesOf(truth).slice(0, 1))
  for (const from of reached) for (const to of storesOf(truth)) if (!truth.isCut(from, to)) reached.add(to)
  return reached.size < storesOf(truth).length
}

const started: LiveClaim = ({ node }, truth) =>
  isIn(truth, node, 'starting', 'running') &&
  statesOf(truth, node).some((state) => ['killed', 'stopped', 'failed'].includes(state))

/** Faults and repairs, in the headline. */
const claims = ofLive({
  'timeline.event.node-killed.user': ({ node }, truth) => isIn(truth, node, 'killed') && byUser(truth, 'kill'),
  'timeline.event.node-stopped': ({ node }, truth) =>
    isIn(truth, node, 'stopping', 'stopped') && byUser(truth, 'stop', 'restart'),
  'timeline.event.joined.user': ({ node }, truth) =>
    isIn(truth, node, 'starting', 'running') &&
    truth.at(0).node(node) === undefined &&
    (truth.node(node)?.life ?? 0) <= 1,
  'timeline.event.restarted.user': (said, truth, sentence) =>
    started(said, truth, sentence) && byUser(truth, 'start', 'restart', 'repairAll'),
  'timeline.event.node-paused': ({ node }, truth) => isIn(truth, node, 'paused') && byUser(truth, 'pause'),
  'timeline.event.node-resumed': ({ node }, truth) =>
    isIn(truth, node, 'running') && statesOf(truth, node)[1] === 'paused' && byUser(truth, 'resume', 'repairAll'),

  'timeline.event.links-cut.named': (said, truth) => eachLink(said, (one, other) => truth.isCut(one, other)),
  'timeline.event.links-cut.plain': (_said, truth) => isSplit(truth),
  'timeline.event.links-slowed.named': (said, truth) =>
    delaysBy(said, truth) && eachLink(said, (one, other) => isSlow(truth, one, other)),
  'timeline.event.links-slowed.plain': (said, truth) => delaysBy(said, truth) && linksOf(truth).slow.length > 0,
  'timeline.event.links-repaired.named': (said, truth) =>
    eachLink(said, (one, other) => !isBroken(truth, one, other) && truth.once((then) => isBroken(then, one, other))),
  'timeline.event.links-repaired.plain': (_said, truth) =>
    brokenLinks(truth).length === 0 && truth.once((then) => brokenLinks(then).length > 0),

  'timeline.event.disk-slowed': ({ node }, truth) => diskDelay(truth, node) !== 0,
  'timeline.event.disk-repaired': ({ node }, truth) =>
    diskDelay(truth, node) === 0 && truth.once((then) => diskDelay(then, node) !== 0),
})

/** With "the others", a headline is about the links to all stores but its own. */
const toAllOthers =
  (kind: string): LiveClaim =>
  (said, truth, sentence) => {
    const others = storesOf(truth).flatMap((id) => (id === idOf(said['node']) ? [] : shortNodeName(id)))
    return claims[`timeline.event.${kind}.named`]?.({ ...said, others: others.join() }, truth, sentence) === true
  }

export const faultClaims = {
  ...claims,
  ...ofLive({
    'timeline.event.links-cut.many': toAllOthers('links-cut'),
    'timeline.event.links-slowed.many': toAllOthers('links-slowed'),
    'timeline.event.links-repaired.many': toAllOthers('links-repaired'),
  }),
}
