import { expect, onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { isThorough } from '../thorough'
import { failingRequests } from './failing-requests'
import { FakeDingoDB } from './fake-dingodb'
import { beginOutage, changesOf, outages, repairedAt, type Outage } from './outages'

/** The answer of a command, a tool or a screen. */
export interface Said {
  readonly verdict: 'healthy' | 'warning' | 'error'
  readonly text: string
}

/** Ways to ask whether the cluster is healthy, by name. A question may begin before the previous one is answered. */
export type HealthProbes = Readonly<Record<string, () => Promise<Said>>>

/** The long outages last a minute, so they are repaired early. With `THOROUGH=1`, they are played in full. */
const earlyRepairs: Partial<Record<Outage, number>> = {
  'store-killed': 29,
  'store-suspended': 29,
  'store-unreachable': 20,
  'two-stores-killed': 20,
  'raft-ports-cut': 20,
  'leading-coordinator-killed': 42,
  'two-coordinators-killed': 65,
}

/** Requests fail at least until a new leader is elected. */
const MIN_FAILING_SECONDS = 12

/** Longer than the program caches any answer of a small cluster. */
const RECOVERY_MS = 20_000

/** A healthy cluster in simulated time. Each store leads one region. Only outages of indexes get index nodes. */
export async function smallCluster(outage: Outage) {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
  const cluster = await FakeDingoDB.open({
    clock,
    moment: 'end',
    extraRegions: 3,
    withVectors: outage.startsWith('index-'),
    withWrites: true,
  })
  onTestFinished(() => cluster.close())
  // The recorded tables would make each of the thousands of answers much slower.
  for (const { id, name, index } of cluster.regions.values()) {
    if (index === undefined && !name.includes('LARGE')) cluster.regions.delete(id)
  }
  return { clock, cluster }
}

/**
 * Plays an outage. At each second, it sends an application's requests and begins all questions. Each answer must be an
 * error if requests fail at the moment at which it is given, and healthy before and after the outage.
 */
export async function expectTrueVerdicts(
  { clock, cluster }: Awaited<ReturnType<typeof smallCluster>>,
  outage: Outage,
  questions: HealthProbes,
): Promise<void> {
  async function expectHealthy(when: string): Promise<void> {
    expect(await clock.finish(failingRequests(cluster)), when).toEqual([])
    for (const [name, ask] of Object.entries(questions)) {
      const { verdict, text } = await clock.finish(ask())
      expect(verdict, `${when}, ${name} says: ${text}`).toBe('healthy')
    }
  }

  await expectHealthy('Before the outage')
  // The program uses an answer again for up to a second.
  await clock.advance(1_000)
  const startMs = clock.monotonicMs()
  const requests: Array<Promise<string[]>> = []
  const answers: Array<Promise<Said & { name: string; askedAt: number; answeredAt: number }>> = []
  const repairSecond = isThorough ? undefined : earlyRepairs[outage]
  const timeline = repairSecond === undefined ? outages[outage] : repairedAt(outage, repairSecond)
  const lastSecond = changesOf(timeline).at(-1)?.second ?? 0
  await beginOutage(cluster, timeline)
  for (let second = 0; second <= lastSecond; second++) {
    requests.push(failingRequests(cluster))
    for (const [name, ask] of Object.entries(questions)) {
      answers.push(
        ask().then((said) => {
          const answeredAt = Math.floor((clock.monotonicMs() - startMs) / 1_000)
          return { ...said, name, askedAt: second, answeredAt }
        }),
      )
    }
    await clock.advance(1_000)
  }
  const failed = await clock.finish(Promise.all(requests))
  const failsAt = (second: number) => (failed[second] ?? []).length > 0
  const firstWorkingSecond = failed.findIndex(({ length }) => length === 0)
  expect(firstWorkingSecond).toBeGreaterThanOrEqual(MIN_FAILING_SECONDS)

  const untrue = new Map<string, number[]>()
  for (const { name, verdict, text, askedAt, answeredAt } of await clock.finish(Promise.all(answers))) {
    if (verdict === 'error' || !failsAt(answeredAt)) continue
    const statement = `${name} says (${verdict}): ${text.replace(/^<data.*\n/, '').split('\n')[0] ?? ''}`
    untrue.set(statement, [...(untrue.get(statement) ?? []), askedAt])
  }
  expect([...untrue].map(([statement, seconds]) => `Asked at ${seconds.join(', ')} s, ${statement}`)).toEqual([])

  await clock.advance(RECOVERY_MS)
  await expectHealthy('After the outage')
}
