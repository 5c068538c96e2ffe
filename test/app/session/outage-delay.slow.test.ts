import { describe, expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedClock } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { pollOverview, pollRemoteOverview } from '#test/support/polled-overview'
import { RemoteWorld } from './connections/remote-world'

const MAX_DELAY_MS = 15_000
const STEP_MS = 100
/** The delays between the start of a poll and the outage. The first ones hit its read. */
const OFFSETS_MS = [0, 4, 2_500]

type Overview = ReturnType<typeof pollOverview>
type Pass = (ms: number) => Promise<unknown>

/** Advances the clock until the condition holds, and returns how long that took. It gives up after ten minutes. */
async function timeUntil(pass: Pass, isSo: () => boolean, stepMs = STEP_MS): Promise<number> {
  let elapsedMs = 0
  for (; !isSo() && elapsedMs < 600_000; elapsedMs += stepMs) await pass(stepMs)
  return elapsedMs
}

/** Expects that the outage shows in time, that it stays, and that its end shows, too. */
async function expectOutage(
  overview: Overview,
  pass: Pass,
  offsetMs: number,
  { begin, end }: Record<'begin' | 'end', () => Promise<unknown>>,
): Promise<void> {
  const isShown = () => /^error (coordinator-outage|no-coordinator)$/.test(overview.problems()[0] ?? '')
  await pass(30_000)
  expect(overview.problems()).toEqual([])
  const pollCount = overview.pollCount()
  await timeUntil(pass, () => overview.pollCount() > pollCount, 1)
  await pass(offsetMs)
  await begin()
  expect(await timeUntil(pass, isShown)).toBeLessThan(MAX_DELAY_MS)
  for (let second = 0; second < 40; second += 1) {
    await pass(1_000)
    expect(overview.problems()[0], `after ${second} s`).toMatch(/^error (coordinator-outage|no-coordinator)$/)
  }
  await end()
  const isHealthy = () => {
    // The stores have answered all the time.
    expect(overview.problems()).not.toContain('warning tables-unreadable')
    return overview.outcome() === 'healthy'
  }
  expect(await timeUntil(pass, isHealthy)).toBeLessThan(MAX_DELAY_MS)
}

describe.each(['killNode', 'pauseNode'] as const)('Overview after %s of two of our three coordinators', (fault) => {
  const cases = (['local', 'remote', 'remote with one address'] as const).flatMap((kind) =>
    OFFSETS_MS.map((offsetMs, position) => ({ kind, offsetMs, survivor: position % 3 })),
  )

  it.each(cases)('shows the outage within 15 s: %j', async ({ kind, offsetMs, survivor }) => {
    const world = await RemoteWorld.start({ coordinators: 3, stores: 3 })
    const { host, env, client } = world
    await world.run(client.tables.create({ name: 'users' }))
    const addresses = host.addresses().coordinators.slice(kind === 'remote' ? 0 : 2)
    const overview =
      kind === 'local' ? pollOverview(env.clock, client) : await world.run(pollRemoteOverview(world.parts, addresses))
    const victims = [22_001, 22_002, 22_003].toSpliced(survivor, 1)
    await expectOutage(overview, (ms) => world.simulated.simulation.clock.advance(ms), offsetMs, {
      begin: () => world.run(Promise.all(victims.map((nodeId) => host[fault](nodeId)))),
      end: () => world.run(host.repairAll()),
    })
  })
})

describe.each(['die', 'hang'] as const)("Overview after two of DingoDB's three coordinators %s", (fault) => {
  it.each([0, 1, 2])('shows the outage within 15 s if coordinator %d survives', async (survivor) => {
    const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
    const cluster = await FakeDingoDB.open({ clock, moment: 'end' })
    onTestFinished(() => cluster.close())
    const parts = {
      clock,
      random: new SeededRandom(1),
      disk: { status: () => Promise.resolve(undefined), readFile: () => Promise.resolve(new Uint8Array()) },
      access: undefined,
      createChannels: () => cluster.channels(),
    }
    const addresses = cluster.coordinators.map(({ address }) => address)
    const overview = await clock.finish(pollRemoteOverview(parts, addresses))
    const victims = cluster.coordinators.toSpliced(survivor, 1)
    const change = async (isDown: boolean) => {
      for (const node of victims) {
        node.reachesPeers = !isDown
        if (fault === 'hang') node.behaviour = isDown ? 'silent' : 'normal'
        else await (isDown ? cluster.stop(node) : cluster.start(node))
      }
    }
    await expectOutage(overview, (ms) => clock.advance(ms), 0, { begin: () => change(true), end: () => change(false) })
  })
})
