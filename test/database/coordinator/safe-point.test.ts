import { afterEach, expect, it } from 'vitest'
import type { CoordinatorSettings } from '#database/coordinator/coordinator-node-options'
import { timestampWallMs, timestampAt } from '#database/model/keys/timestamp'
import { CoordinatorService, UpdateGCSafePointRequest_GcFlagType as GcFlag } from '#proto/dingodb/coordinator_pb'
import { SimulatedCoordinators } from './support/simulated-cluster'

const { getGCSafePoint, updateGCSafePoint } = CoordinatorService.method

let cluster: SimulatedCoordinators

afterEach(async () => {
  await cluster.settled(cluster.stopAll())
})

async function start(settings: Partial<CoordinatorSettings> = {}): Promise<void> {
  cluster = new SimulatedCoordinators(5, settings)
  await cluster.startAll()
}

const nowMs = () => cluster.simulation.clock.wallTimeMs()
const safePoint = async () => (await cluster.call(getGCSafePoint, {})).safePoint

it('follows ten minutes behind the clock, and keeps advancing when the next leader has a slow clock', async () => {
  await start()
  const first = await safePoint()
  expect(Math.round((nowMs() - timestampWallMs(first)) / 1000)).toBe(600)
  await cluster.simulation.clock.advance(60_000)
  const second = await safePoint()
  expect(second).toBeGreaterThan(first)
  const leader = await cluster.leader()
  for (const { id } of cluster.members)
    if (id !== leader) cluster.simulation.node(String(id)).clock.setWallOffset(-3_600_000)
  cluster.kill(leader)
  expect(await safePoint()).toBeGreaterThanOrEqual(second)
  await cluster.simulation.clock.advance(60_000)
  expect(timestampWallMs(await safePoint()) - timestampWallMs(second)).toBeGreaterThan(50_000)
})

it('writes no log entries while there are no requests', async () => {
  await start()
  await safePoint()
  const leader = await cluster.leader()
  const before = cluster.lastIndex(leader)
  await cluster.simulation.clock.advance(600_000)
  expect(cluster.lastIndex(leader)).toBe(before)
})

it('can be stopped, restarted and set by a client', async () => {
  await start()
  const first = await safePoint()
  expect((await cluster.call(updateGCSafePoint, { gcFlag: GcFlag.GC_STOP })).gcStop).toBe(true)
  await cluster.simulation.clock.advance(60_000)
  expect(await cluster.call(getGCSafePoint, {})).toMatchObject({ safePoint: first, gcStop: true })
  await cluster.call(updateGCSafePoint, { gcFlag: GcFlag.GC_START })
  expect(await safePoint()).toBeGreaterThan(first)
  const chosen = timestampAt(nowMs())
  await cluster.call(updateGCSafePoint, { safePoint: chosen })
  expect(await safePoint()).toBe(chosen)
})

it('is moved only by clients if all versions are kept', async () => {
  await start({ keepVersionsMs: 0 })
  expect(await safePoint()).toBe(0n)
  await cluster.call(updateGCSafePoint, { safePoint: 7n })
  expect(await safePoint()).toBe(7n)
})

it('is never set beyond the present, because it could not go back', async () => {
  await start()
  const future = 2n ** 63n - 1n
  const answer = await cluster.call(updateGCSafePoint, { safePoint: future, resolveLockSafePoint: future })
  expect(answer.newSafePoint).toBeLessThanOrEqual(timestampAt(nowMs()))
  expect(answer.newResolveLockSafePoint).toBe(answer.newSafePoint)
})
