import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import type { LoggedEvent } from '#database/cluster/cluster-events'
import type { ReplicaReport } from '#database/cluster/node/node-events'
import type { CausedEvent } from '#database/tracing/events/event-source'
import { MAX_EVENT_DELAY_MS } from '#test/support/delayed-events'
import { putJson } from '#test/support/raft-region'
import { firstSeed } from '#test/support/thorough'
import { WatchedCluster } from './watched-cluster'

type Log = ReadonlyArray<CausedEvent<LoggedEvent>>

const SEEDS = Array.from({ length: Number(process.env['CAUSAL_ORDER_SEEDS'] ?? 40) }, (_none, at) => firstSeed + at)
/** Nodes report events in batches. This share of them is delayed, each by up to five seconds. */
const DELAYED_SHARE = 0.2

/** Writes, steps, kills and repairs at random. With even seeds, a killed node loses the events that are on their way. */
async function logOf(seed: number): Promise<Log> {
  const cluster = await WatchedCluster.withRegion(seed)
  const { host, stepping, delays, stores } = cluster
  const { clock } = cluster.simulated.simulation
  const random = new SeededRandom(seed)
  const log: Array<CausedEvent<LoggedEvent>> = []
  host.log.onEvent((event) => log.push(event))
  delays.delayMs = () => (random.chance(DELAYED_SHARE) ? random.integer(1, MAX_EVENT_DELAY_MS) : 0)
  delays.isLossy = seed % 2 === 0
  for (let round = 0; round < 6; round++) {
    const request = { operation: 'KvPut', json: putJson('ada', String(round)) } as const
    const { traceId } = await cluster.run(stepping.run(request, { step: random.chance(0.6) && 'each' }))
    await clock.advance(random.pick([1, 3, 100]))
    for (let steps = random.integer(0, 12); steps > 0; steps--)
      await cluster.run(stepping.controller.advance(traceId, []))
    await cluster.run(host.killNode((random.chance(0.7) && cluster.leaderId) || random.pick(stores)))
    await cluster.run(stepping.controller.continueAll())
    await clock.advance(random.integer(0, 8_000))
    await cluster.run(host.repairAll())
    await clock.advance(random.integer(0, 8_000))
  }
  await cluster.run(host.log.catchUp())
  return log
}

/** The stages that must be on another node before a stage of the same request. */
const earlierStages: Readonly<Record<string, string>> = {
  'service.validate': 'client.kvPut',
  'raft.receive': 'raft.send',
  'raftNode.commit': 'raft.ack',
  'client.result': 'raftNode.commit',
}

/** Returns what each event of Raft or of a request needs before it. The rules use its meaning, and not its `causes`. */
function requirementOf({ id, body }: Log[number]) {
  const replica = (name: string, test: (other: ReplicaReport) => boolean) => ({
    name,
    isMetBy: (other: LoggedEvent) => other.kind === 'replica' && test(other),
  })
  if (body.kind === 'stage') {
    const { stage, traceId, error, cause } = body.stage
    const earlier = earlierStages[stage]
    // A new leader commits an old entry by one of its own.
    if (earlier === undefined || error !== undefined || /commitEarlier|unknown|failed/.test(cause.id)) return undefined
    const isMetBy = (other: LoggedEvent) =>
      other.kind === 'stage' && other.stage.traceId === traceId && other.stage.stage === earlier
    return { name: `${earlier} before ${stage}`, isMetBy }
  }
  if (body.kind !== 'replica') return undefined
  const { event, state } = body
  const votedFor =
    (term: number, isPreVote: boolean) =>
    ({ event: vote }: ReplicaReport) =>
      vote?.kind === 'vote-granted' &&
      vote.candidate === id.nodeId &&
      vote.term === term &&
      vote.isPreVote === isPreVote
  if (event?.kind === 'elected') return replica('a majority before the crown', votedFor(state.term, false))
  if (event?.kind === 'votes-requested' && !event.isPreVote)
    return replica('a pre-vote before the term', votedFor(event.term, true))
  if (event?.kind === 'vote-granted' || event?.kind === 'vote-refused')
    return replica(
      'a request before the vote',
      ({ event: asked }) =>
        asked?.kind === 'votes-requested' && asked.term === event.term && asked.isPreVote === event.isPreVote,
    )
  // The first entries were committed before the log begins.
  if (state.committedIndex <= 3) return undefined
  return replica('a save before the commit', (other) => other.state.savedIndex >= state.committedIndex)
}

const metRules = new Set<string>()

it.each(SEEDS)('logs each event after its causes, with delays and kills of seed %i', async (seed) => {
  const log = await logOf(seed)
  const killedIds = new Set<number>()
  const lostIds = new Set<number>()
  for (const [position, event] of log.entries()) {
    const { id, body } = event
    if (body.kind === 'node') killedIds[body.node.state === 'killed' ? 'add' : 'delete'](body.node.nodeId)
    if (body.kind === 'missing') metRules.add(`missing events with ${seed % 2 === 0 ? 'losses' : 'delays'}`)
    else expect(killedIds, 'a killed node does nothing').not.toContain(id.nodeId)
    if (body.kind === 'missing') lostIds.add(id.nodeId)
    if (body.kind === 'replica') lostIds.delete(id.nodeId)
    const { name, isMetBy } = requirementOf(event) ?? {}
    if (name === undefined || isMetBy === undefined) continue
    const causeIds = new Set(
      log.slice(0, position + 1).flatMap((other) => (isMetBy(other.body) ? other.id.nodeId : [])),
    )
    // Only a node that is still down, or has not reported since, can have lost the cause.
    const isAfterLoss = lostIds.size > 0
    if (name.startsWith('a save') ? causeIds.size >= 2 : [...causeIds].some((nodeId) => nodeId !== id.nodeId))
      metRules.add(name)
    else expect(isAfterLoss, `${name}, at ${position}: ${JSON.stringify(event).slice(0, 600)}`).toBe(true)
  }
})

it('has met each rule in these runs, and misses events only if they were lost', () => {
  expect([...metRules].sort()).toEqual([
    'a majority before the crown',
    'a pre-vote before the term',
    'a request before the vote',
    'a save before the commit',
    'client.kvPut before service.validate',
    'missing events with losses',
    'raft.ack before raftNode.commit',
    'raft.send before raft.receive',
    'raftNode.commit before client.result',
  ])
})
