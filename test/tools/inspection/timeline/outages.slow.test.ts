import { expect, it, onTestFinished } from 'vitest'
import { RemoteCluster } from '#app/session/connections/remote-cluster'
import { OpenCluster } from '#app/session/open-cluster'
import { SeededRandom } from '#base/env'
import { RemoteWorld } from '#test/app/session/connections/remote-world'
import { firstSeed, isThorough } from '#test/support/thorough'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { isStillSeen } from '#tools/inspection/timeline/common/event-text'
import { isFailure, type PolledEvent } from '#tools/inspection/timeline/common/timeline-event'

const C1 = 22_001
const C2 = 22_002

type Fault = 'kill' | 'pause' | 'cut'

/** A simulated cluster that is polled as a remote one, with the true periods in which each node had a fault. */
async function watchedCluster(deadAtFirst?: number) {
  const world = await RemoteWorld.start({ coordinators: 3, stores: 3 })
  const { host, env } = world
  await world.createRegion()
  if (deadAtFirst !== undefined) await world.run(host.killNode(deadAtFirst).then(() => env.clock.sleep(10_000)))
  const remote = await world.run(RemoteCluster.connect(world.parts, world.connection))
  const cluster = new OpenCluster(new ClusterReader(remote, env.clock), { external: remote })
  onTestFinished(cluster.poller.onOverview(() => undefined))
  const outages: Array<{ readonly nodeId: number; readonly fault: Fault; readonly fromMs: number; toMs: number }> = []
  const outageOf = (nodeId: number) => outages.find((each) => each.nodeId === nodeId && each.toMs === Infinity)
  const pass = (timeMs: number) => world.run(env.clock.sleep(timeMs))
  const begin = {
    kill: (nodeId: number) => host.killNode(nodeId),
    pause: (nodeId: number) => host.pauseNode(nodeId),
    cut: (nodeId: number) => host.isolateNode(nodeId),
  }
  const repair = {
    kill: (nodeId: number) => host.startNode(nodeId),
    pause: (nodeId: number) => host.resumeNode(nodeId),
    cut(nodeId: number) {
      const others = host.nodes().filter((node) => node.nodeId !== nodeId && outageOf(node.nodeId)?.fault !== 'cut')
      return Promise.all(others.map((node) => host.faults.reconnectLink(nodeId, node.nodeId)))
    },
  }
  await pass(10_000)
  return {
    host,
    outages,
    nowMs: () => env.clock.wallTimeMs(),
    pass,
    failures: () => cluster.timeline.lastHour()?.events.filter(isFailure) ?? [],
    nodeOf: ({ nodeIds, name }: PolledEvent) =>
      nodeIds[0] ?? host.nodes().find(({ serverAddress }) => serverAddress === name)?.nodeId,
    /** Gives a healthy node a fault, or repairs the one that it has. */
    async toggle(nodeId: number, fault: Fault = 'kill') {
      const outage = outageOf(nodeId)
      if (outage === undefined) outages.push({ nodeId, fault, fromMs: env.clock.wallTimeMs(), toMs: Infinity })
      else outage.toMs = env.clock.wallTimeMs()
      await world.run<unknown>(outage === undefined ? begin[fault](nodeId) : repair[outage.fault](nodeId))
    },
  }
}

it('does not end the outage of a coordinator when the others lose their majority and regain it', async () => {
  const { toggle, pass, failures, nodeOf } = await watchedCluster()
  const ofC2 = () => failures().filter((event) => nodeOf(event) === C2)
  for (const nodeId of [C2, C1, C1]) await toggle(nodeId).then(() => pass(40_000))
  expect(ofC2()).toMatchObject([{ kind: 'coordinator-silent', period: { isLasting: true, toMs: undefined } }])
  await toggle(C2).then(() => pass(40_000))
  expect(ofC2()).toMatchObject([{ period: { isLasting: false } }])
})

it('goes on watching each coordinator while it reads from the stores alone', async () => {
  const { toggle, pass, failures, nowMs } = await watchedCluster(C1)
  await toggle(C2).then(() => pass(180_000))
  const silent = failures().filter(({ kind }) => kind === 'coordinator-silent')
  expect(silent.map((event) => [event.nodeIds, isStillSeen(event, nowMs())])).toEqual([
    [[C1], true],
    [[C2], true],
  ])
})

/** With seeds 5 and 8, a store takes a moment to find the coordinators' leader after their outage. */
const seeds = isThorough ? Array.from({ length: 20 }, (_, index) => firstSeed + index) : [1, 5, 8]
const runs = [
  ...seeds.map((seed) => ({ seed, faults: ['kill'] as Fault[] })),
  ...(isThorough ? seeds : [2, 3]).map((seed) => ({ seed, faults: ['kill', 'pause', 'cut'] as Fault[] })),
]

it.each(runs)('calls a node down or recovered only if it is, with $faults (seed $seed)', async ({ seed, faults }) => {
  const { host, outages, toggle, pass, failures, nodeOf } = await watchedCluster()
  const random = new SeededRandom(seed)
  const nodes = host.nodes()
  for (let step = 0; step < 14; step += 1) {
    await toggle(nodes[random.uint32() % nodes.length]!.nodeId, faults[step % faults.length])
    await pass(2_000 + (random.uint32() % 30_000))
  }
  for (const { nodeId, toMs } of [...outages]) if (toMs === Infinity) await toggle(nodeId)
  await pass(60_000)

  const idsOf = (role: string) => nodes.flatMap((node) => (node.role === role ? node.nodeId : []))
  const downCount = (nodeIds: readonly number[], atMs: number) =>
    outages.filter(({ nodeId, fromMs, toMs }) => nodeIds.includes(nodeId) && fromMs <= atMs && atMs < toMs).length
  /** The moments of a period that cover all its states. */
  const moments = (fromMs: number, toMs: number) =>
    [fromMs, ...outages.flatMap((outage) => [outage.fromMs, outage.toMs])].filter(
      (atMs) => fromMs <= atMs && atMs <= toMs,
    )
  const isWorking = (event: PolledEvent, atMs: number) => {
    const nodeId = nodeOf(event)
    if (nodeId !== undefined) return downCount([nodeId], atMs) === 0
    return downCount(idsOf(event.kind === 'no-leader' ? 'store' : 'coordinator'), atMs) < 2
  }
  const events = failures()
  expect(events.length).toBeGreaterThan(3)
  for (const event of events) {
    const { afterMs = 0, lastMs, toMs } = event.period
    const description = JSON.stringify({ event, outages })
    expect(toMs, `It has not ended: ${description}`).toBeDefined()
    const hasRecovered = moments(lastMs, toMs ?? lastMs).some((atMs) => isWorking(event, atMs))
    expect(hasRecovered, `It has ended too early: ${description}`).toBe(true)
    // An election can fail a read, too, so only the failures of single nodes must have an outage of their own.
    const wasDown = moments(afterMs - 15_000, event.atMs).some((atMs) => !isWorking(event, atMs))
    expect(wasDown || nodeOf(event) === undefined, `The node was running: ${description}`).toBe(true)
  }
})
