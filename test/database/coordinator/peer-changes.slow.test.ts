import { afterEach, expect, it } from 'vitest'
import { jobOf } from '#database/rpc/messages/job'
import { StorageEngine, StoreInState } from '#proto/dingodb/common_pb'
import { CoordinatorService, RegionCmdType } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { jobDetail } from '#tools/inspection/regions/region-jobs'
import type { FakeStore } from './support/fake-store'
import { keyIn, MovingRegions } from './support/moving-regions'
import { partitionRange } from './support/requests'

const coordinator = CoordinatorService.method
const { CMD_CREATE, CMD_CHANGE_PEER, CMD_DELETE } = RegionCmdType

let world: MovingRegions
let stores: readonly [FakeStore, FakeStore, FakeStore, FakeStore]

async function start(): Promise<number> {
  world = await new MovingRegions().start(4)
  stores = world.stores as unknown as typeof stores
  return world.createRegion()
}

afterEach(() => world.stop())

const change = (regionId: number, members: readonly FakeStore[], sandbox = true) =>
  world.cluster.errno(coordinator.changePeerRegion, {
    sandbox,
    changePeerRequest: {
      regionDefinition: { id: BigInt(regionId), peers: members.map(({ id }) => ({ storeId: BigInt(id) })) },
    },
  })
const cancel = (jobId: bigint) => world.cluster.errno(coordinator.cleanJobList, { jobId })
const holders = (regionId: number) => stores.filter(({ regions }) => regions.has(regionId)).map(({ id }) => id)
const until = (what: string, condition: () => boolean) => world.until(what, () => Promise.resolve(condition()))

/** Waits until a change of peers has failed. @returns the reason */
async function failedMove(): Promise<string | undefined> {
  const [job] = await world.openJobs()
  await world.until('the move has ended', async () => (await world.openJobs()).every(({ id }) => id !== job?.id))
  const { status, tasks } = await world.endedJob('ChangePeerRegion')
  expect(status).toBe('FAILED')
  return tasks.flatMap(({ storeOperations }) => storeOperations.flatMap(({ errors }) => errors)).at(-1)?.errmsg
}

it('adds and removes replicas, and counts the returns of a replica to its store', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  expect(await change(regionId, stores)).toBe('OK')
  await world.untilNoJob()
  const incarnation = (await world.members(regionId))[String(fourth.id)] ?? 0
  expect(incarnation).toBeGreaterThan(0)
  expect(await change(regionId, [first, second, third])).toBe('OK')
  await world.untilNoJob()
  expect(holders(regionId)).toEqual([first.id, second.id, third.id])
  expect(await change(regionId, stores)).toBe('OK')
  await world.untilNoJob()
  expect((await world.members(regionId))[String(fourth.id)]).toBeGreaterThan(incarnation)
  expect((await world.region(regionId)).definition.epoch).toMatchObject({ confVersion: 4n, version: 1n })
})

it('removes the leader for a client of DingoDB only if three replicas remain', async () => {
  const regionId = await start()
  const leader = world.store((await world.region(regionId)).leaderStoreId)
  const others = stores.filter((store) => store !== leader)
  expect(await change(regionId, others.slice(0, 2), false)).toBe('ECHANGE_PEER_UNABLE_TO_REMOVE_LEADER')
  expect(await world.openJobs()).toEqual([])
  expect(await change(regionId, stores, false)).toBe('OK')
  await world.untilNoJob()
  expect(await change(regionId, others, false)).toBe('OK')
})

it('replaces the leader by another store in one job, over a new leader of the coordinators in each step', async () => {
  const regionId = await start()
  const leader = world.store((await world.region(regionId)).leaderStoreId)
  const members = stores.filter((store) => store !== leader)
  world.slowDown()
  expect(await change(regionId, members)).toBe('OK')
  expect(await world.endJobsWithoutLeaders()).toBeGreaterThan(2)
  expect(holders(regionId)).toEqual(members.map(({ id }) => id))
  expect(Object.keys(await world.members(regionId)).sort()).toEqual(members.map(({ id }) => String(id)))
  const { tasks } = await world.endedJob('ChangePeerRegion')
  const commands = tasks.map(({ storeOperations }) => storeOperations.flatMap(({ regionCmds }) => regionCmds))
  expect(commands.map(([command]) => command?.regionCmdType)).toEqual([
    CMD_CREATE,
    undefined,
    CMD_CHANGE_PEER,
    undefined,
    CMD_DELETE,
  ])
})

it('keeps a store that is getting a replica, and cancels the move if the store is lost', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  world.slowDown()
  expect(await change(regionId, [first, second, fourth])).toBe('OK')
  const { keyring } = fourth
  const target = { storeId: BigInt(fourth.id), keyring }
  await world.cluster.call(coordinator.updateStore, { ...target, storeInState: StoreInState.STORE_OUT })
  expect(await world.cluster.errno(coordinator.deleteStore, target)).toBe('ESTORE_IN_USE')
  fourth.stop()
  await world.cluster.simulation.clock.advance(60_000)
  expect(await world.cluster.errno(coordinator.deleteStore, target)).toBe('OK')
  await world.untilNoJob()
  expect(Object.keys(await world.members(regionId))).toEqual([first, second, third].map(({ id }) => String(id)))
})

it('lets other changes begin while a removed replica waits for its store', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  third.stop()
  await world.cluster.simulation.clock.advance(12_000)
  expect(await change(regionId, [first, second, fourth])).toBe('OK')
  await until(
    'the new replica is a member',
    () => first.regions.get(regionId)?.peers.length === 3 && fourth.regions.has(regionId),
  )
  await world.cluster.simulation.clock.advance(2_000)
  const [job] = await world.openJobs()
  expect(await cancel(job?.id ?? 0n)).toBe('EREGION_CMD_ONGOING_CONFLICT')
  expect(await change(regionId, [first, second])).toBe('OK')
  await world.cluster.simulation.clock.advance(2_000)
  third.start()
  await world.untilNoJob()
  expect(holders(regionId)).toEqual([first.id, second.id])
})

it.each([
  ['no store', [] as number[], 'EILLEGAL_PARAMTETERS'],
  ['the same stores', [0, 1, 2], 'EILLEGAL_PARAMTETERS'],
  ['two stores fewer', [0], 'EILLEGAL_PARAMTETERS'],
  ['a store twice', [0, 1, 2, 3, 3], 'EILLEGAL_PARAMTETERS'],
] as const)('refuses a change to %s', async (_what, positions, code) => {
  const regionId = await start()
  expect(
    await change(
      regionId,
      positions.flatMap((position) => stores[position] ?? []),
    ),
  ).toBe(code)
})

it('refuses changes of regions without replication, and those that leave no majority', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  const { regionId: single } = await world.cluster.call(coordinator.createRegion, {
    range: partitionRange(9),
    storeEngine: StorageEngine.STORE_ENG_MONO_STORE,
    storeIds: [BigInt(first.id)],
  })
  await world.untilNoJob()
  expect(await change(Number(single), [first, second])).toBe('ECHANGE_PEER_STORE_ENGINE_NOT_MATCH')
  fourth.stop()
  await world.cluster.simulation.clock.advance(12_000)
  expect(await change(regionId, stores)).toBe('ECHANGE_PEER_STATUS_ILLEGAL')
  third.stop()
  await world.cluster.simulation.clock.advance(12_000)
  expect(await change(regionId, [second, third])).toBe('ECHANGE_PEER_STATUS_ILLEGAL')
})

it('cancels an addition until the new replica votes, and deletes the replica', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  for (const store of [first, second, third]) store.refusesWith = Errno.EREGION_BUSY
  expect(await change(regionId, stores)).toBe('OK')
  await until('the new replica exists', () => fourth.regions.has(regionId))
  const [job] = await world.openJobs()
  expect(await cancel(job?.id ?? 0n)).toBe('OK')
  for (const store of [first, second, third]) store.refusesWith = Errno.OK
  await world.untilNoJob()
  expect(holders(regionId)).toEqual([first.id, second.id, third.id])
  expect(Object.keys(await world.members(regionId))).toHaveLength(3)
})

it('ends a move whose new replica was lost with its store, so that the region can change again', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  const target = [first, second, fourth]
  for (const store of [first, second, third]) store.refusesWith = Errno.EREGION_BUSY
  expect(await change(regionId, target)).toBe('OK')
  await world.until('the new replica is reported', async () => (await world.openJobs())[0]?.nextStep === 2n)
  const incarnation = fourth.regions.get(regionId)?.peers.at(-1)?.raftLocation?.index ?? 0
  fourth.regions.delete(regionId)
  expect(await failedMove()).toBe(`Store ${fourth.id} has lost the new replica. Try again.`)
  for (const store of [first, second, third]) store.refusesWith = Errno.OK
  await world.untilNoJob()
  expect(holders(regionId)).toEqual([first.id, second.id, third.id])
  expect(await change(regionId, target)).toBe('OK')
  await world.untilNoJob()
  expect((await world.members(regionId))[String(fourth.id)]).toBeGreaterThan(incarnation)
})

it('ends a move to a store that goes offline', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  for (const store of [first, second, third]) store.refusesWith = Errno.EREGION_BUSY
  expect(await change(regionId, [first, second, fourth])).toBe('OK')
  await until('the new replica exists', () => fourth.regions.has(regionId))
  fourth.stop()
  expect(await failedMove()).toContain(`Store ${fourth.id} went offline before`)
  for (const store of [first, second, third]) store.refusesWith = Errno.OK
  await world.until('the region can change', async () => (await change(regionId, [first, second])) === 'OK')
  await until('the region has changed', () => first.regions.get(regionId)?.peers.length === 2)
  fourth.start()
  await world.untilNoJob()
  expect(holders(regionId)).toEqual([first.id, second.id])
})

it('deletes the replica of a cancelled move only when the leader no longer counts on it', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  for (const store of [first, second, third]) store.refusesWith = Errno.EREGION_BUSY
  expect(await change(regionId, stores)).toBe('OK')
  await world.until('the new replica is reported', async () => (await world.openJobs())[0]?.nextStep === 2n)
  expect(await cancel((await world.openJobs())[0]?.id ?? 0n)).toBe('OK')
  // The leader accepts the command, and is interrupted. The coordinators never heard of a change.
  for (const store of [first, second, third]) Object.assign(store, { refusesWith: Errno.OK, groups: undefined })
  await world.cluster.simulation.clock.advance(3_000)
  expect(holders(regionId)).toContain(fourth.id)
  for (const store of stores) store.groups = world.groups
  await world.untilNoJob()
  expect(holders(regionId)).toEqual([first.id, second.id, third.id])
})

it('gives up an addition that the new store refuses five times', async () => {
  const regionId = await start()
  stores[3].refusesWith = Errno.EINTERNAL
  expect(await change(regionId, stores)).toBe('OK')
  await until('the store has refused', () => stores[3].commands.length >= 5)
  stores[3].refusesWith = Errno.OK
  await world.untilNoJob()
  expect((await world.endedJob('ChangePeerRegion')).status).toBe('FAILED')
  expect(holders(regionId)).toHaveLength(3)
})

it('believes a new member that leads before the coordinators know it', async () => {
  const regionId = await start()
  const [first, second, third, fourth] = stores
  for (const { id } of world.cluster.members) {
    for (const store of [first, second, third]) {
      world.cluster.network.setLink(`127.0.0.1:${store.id}`, `127.0.0.1:${id}`, { isCut: true })
    }
  }
  expect(await change(regionId, stores)).toBe('OK')
  await until('the new replica is a member', () => fourth.regions.get(regionId)?.epoch?.confVersion === 2n)
  world.groups.lead(regionId, fourth)
  await world.until('it leads', async () => (await world.region(regionId)).leaderStoreId === BigInt(fourth.id))
  expect(Object.keys(await world.members(regionId))).toContain(String(fourth.id))
  world.cluster.network.reconnectAll()
  await world.untilNoJob()
  expect(holders(regionId)).toHaveLength(4)
})

it('creates a missing replica again, and deletes one that its region has removed', async () => {
  const regionId = await start()
  const otherId = await world.createRegion(6)
  const [first, second, third, fourth] = stores
  const old = third.regions.get(regionId)
  third.regions.delete(regionId)
  await until('the replica is back', () => third.regions.has(regionId))
  expect(third.commands.at(-1)).toMatchObject({ regionCmdType: CMD_CREATE, sandbox: { isJoining: true } })
  expect(await change(regionId, [first, second, fourth])).toBe('OK')
  await world.untilNoJob()
  expect(third.regions.has(regionId)).toBe(false)
  if (old !== undefined) third.regions.set(regionId, old)
  await until('the removed replica is deleted again', () => !third.regions.has(regionId))
  await world.untilNoJob()
  expect(third.regions.has(otherId)).toBe(true)
})

it('creates a missing replica again on a store with too many regions for a full report', async () => {
  const regionId = await start()
  const otherId = await world.createRegion(6)
  const [, , third] = stores
  third.reportsIdsOnly = true
  third.regions.delete(regionId)
  await until('the replica is back', () => third.regions.has(regionId))
  expect(third.commands.filter((command) => command.regionId === BigInt(otherId))).toHaveLength(1)
})

it('deletes joining replicas of a dropped region, too', async () => {
  const regionId = await start()
  for (const store of stores.slice(0, 3)) store.refusesWith = Errno.EREGION_BUSY
  expect(await change(regionId, stores)).toBe('OK')
  await until('the new replica exists', () => stores[3].regions.has(regionId))
  await world.cluster.call(coordinator.dropRegion, { regionId: BigInt(regionId) })
  for (const store of stores) store.refusesWith = Errno.OK
  await world.untilNoJob()
  expect(holders(regionId)).toEqual([])
})

it('transfers the leadership, and lets a new transfer replace an earlier one', async () => {
  const regionId = await start()
  const leaderId = (await world.region(regionId)).leaderStoreId
  const [next, last] = stores.slice(0, 3).filter(({ id }) => BigInt(id) !== leaderId)
  const transfer = (leaderStoreId: number) =>
    world.cluster.errno(coordinator.transferLeaderRegion, {
      regionId: BigInt(regionId),
      leaderStoreId: BigInt(leaderStoreId),
    })
  const leader = world.store(leaderId)
  leader.refusesWith = Errno.EREGION_BUSY
  expect(await transfer(next?.id ?? 0)).toBe('OK')
  expect(await transfer(last?.id ?? 0)).toBe('OK')
  leader.refusesWith = Errno.OK
  await world.untilNoJob()
  expect((await world.region(regionId)).leaderStoreId).toBe(BigInt(last?.id ?? 0))
  expect(await transfer(stores[3].id)).toBe('ESTORE_NOT_FOUND')
})

it.each([
  [Errno.EREGION_BUSY, 'refused'],
  [Errno.OK, 'did not report within 10 s'],
])('gives up a transfer that the leader accepts, but cannot make, and says why (errno %d)', async (errno, reason) => {
  const regionId = await start()
  const leader = world.store((await world.region(regionId)).leaderStoreId)
  const target = stores.slice(0, 3).find((store) => store !== leader)
  leader.groups = undefined
  const request = { regionId: BigInt(regionId), leaderStoreId: BigInt(target?.id ?? 0) }
  await world.cluster.call(coordinator.transferLeaderRegion, request)
  await world.until('the command is accepted', async () => (await world.openJobs())[0]?.nextStep === 1n)
  leader.refusesWith = errno
  await world.untilNoJob()
  const job = jobDetail(jobOf(await world.endedJob('TransferLeader')))
  expect(job).toMatchObject({ status: 'FAILED', lastError: expect.stringContaining(reason) })
})

it('plans a repair again if the region has changed since', async () => {
  const regionId = await start()
  const [, , third] = stores
  const old = third.regions.get(regionId)
  third.refusesWith = Errno.EREGION_RANGE_CONFLICT
  third.regions.delete(regionId)
  await world.until('the repair is planned', async () => (await world.openJobs()).length === 1)
  const splitRequest = { splitFromRegionId: BigInt(regionId), splitWatershedKey: keyIn(5, 10) }
  // The other stores do not know that the replica is missing.
  if (old !== undefined) third.regions.set(regionId, old)
  await world.cluster.settled(third.heartbeat())
  world.groups.lagging.add(third)
  await world.cluster.call(coordinator.splitRegion, { splitRequest })
  await world.until('the region is split', async () => (await world.coverage()).length === 2)
  third.regions.delete(regionId)
  third.refusesWith = Errno.OK
  await until('the replicas are back', () => third.regions.size === 2)
  expect(third.regions.get(regionId)?.epoch?.version).toBe(2n)
})
