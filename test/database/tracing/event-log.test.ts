import { beforeEach, expect, it } from 'vitest'
import { simulatedEnv, type Simulation } from '#base/env/simulated'
import { EventLog, MAX_WAIT_MS } from '#database/tracing/events/event-log'
import { EventSource, type CausedEvent } from '#database/tracing/events/event-source'

interface Body {
  readonly kind: string
}

const KEY = 7

let clock: Simulation['clock']
let log: EventLog<Body>
let logged: string[]
let nodes: Array<EventSource<Body>>

/** Returns a node whose events reach the log only with `deliver`. Its clock is `aheadMs` ahead. */
function startNode(nodeId: number, aheadMs = 0) {
  const channel = log.openChannel({ nodeId, incarnation: 1, sequence: 0 })
  channel.setAnswering(true)
  let onTheirWay: ReadonlyArray<CausedEvent<Body>> = []
  const events = new EventSource<Body>({
    key: KEY,
    nodeId,
    incarnation: 1,
    clock: { wallTimeMs: () => clock.wallTimeMs() + aheadMs, monotonicMs: () => 0, atEndOfTurn: () => undefined },
    send: (sent) => (onTheirWay = [...onTheirWay, ...sent]),
  })
  nodes.push(events)
  return {
    ...channel,
    events,
    does: (kind: string) => events.reportNow({ kind }),
    hears: (sender: { events: EventSource<Body> }) => events.observe(sender.events.causes()),
    deliver() {
      channel.receive(onTheirWay)
      onTheirWay = []
    },
  }
}

beforeEach(() => {
  clock = simulatedEnv({ seed: 1 }).clock
  logged = []
  nodes = []
  log = new EventLog({
    clock,
    program: { key: KEY, nodeId: 0, incarnation: 1 },
    askForMarks(causes) {
      for (const events of nodes) {
        events.observe(causes)
        events.reportNow({ kind: 'mark' })
      }
    },
  })
  log.onEvent(({ id, body }) => {
    if (body.kind !== 'mark')
      logged.push('from' in body ? `${id.nodeId} misses ${body.from}-${id.sequence}` : body.kind)
  })
})

it('appends an event after its causes, also through a silent third node and against the clocks', () => {
  const one = startNode(1, 500)
  const two = startNode(2)
  const three = startNode(3)
  const beganAt = one.events.nextLogicalTime()
  one.does('cause')
  two.hears(one)
  three.hears(two)
  three.does('effect')
  three.deliver()
  expect(logged).toEqual([])
  one.deliver()
  expect(logged).toEqual(['cause', 'effect'])
  expect(three.events.nextLogicalTime()).toBeGreaterThan(beganAt)
})

it("puts the user's action between what the nodes did before and afterwards", () => {
  const one = startNode(1)
  const two = startNode(2)
  one.does('before')
  log.announce({ kind: 'cut' })
  two.does('afterwards')
  two.deliver()
  one.deliver()
  expect(logged).toEqual(['before', 'cut', 'afterwards'])
})

it('says which events of a killed node are missing, and continues', () => {
  const one = startNode(1)
  const two = startNode(2)
  one.does('arrives')
  one.deliver()
  for (const kind of ['lost', 'lost, too']) one.does(kind)
  two.hears(one)
  two.does('effect')
  two.deliver()
  one.close()
  expect(logged).toEqual(['arrives', 'closed', '1 misses 2-3', 'effect'])
})

it('does not wait for a paused node, and only once for one that hangs', async () => {
  startNode(1).setAnswering(false)
  log.announce({ kind: 'first' })
  startNode(2)
  log.announce({ kind: 'second' })
  await clock.advance(MAX_WAIT_MS - 1)
  expect(logged).toEqual(['first'])
  await clock.advance(1)
  log.announce({ kind: 'third' })
  expect(logged).toEqual(['first', 'second', 'third'])
})

it('continues after wrong causes that wait for each other', async () => {
  for (const [node, otherId] of [
    [startNode(1), 2],
    [startNode(2), 1],
  ] as const) {
    node.events.observe([KEY, 0, otherId, 1, 99])
    node.does('event')
    node.deliver()
  }
  await clock.advance(MAX_WAIT_MS)
  expect(logged.filter((kind) => kind === 'event')).toHaveLength(2)
})

it('ignores causes that lack the key of the log', () => {
  const one = startNode(1)
  startNode(2)
  expect(one.events.observe([KEY + 1, 0, 2, 1, 99])).toBe(false)
  one.does('event')
  one.deliver()
  expect(logged).toEqual(['event'])
})

it('keeps waiting for healthy nodes when it gives up on one that hangs', async () => {
  const candidate = startNode(1)
  const voter = startNode(2)
  startNode(3)
  log.announce({ kind: 'cut' })
  for (const node of [candidate, voter]) node.deliver()
  await clock.advance(MAX_WAIT_MS - 10)
  voter.does('vote')
  candidate.hears(voter)
  candidate.does('crown')
  candidate.deliver()
  await clock.advance(50)
  voter.deliver()
  expect(logged).toEqual(['cut', 'vote', 'crown'])
})
