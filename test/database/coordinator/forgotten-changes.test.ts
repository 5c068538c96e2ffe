import { create } from '@bufbuild/protobuf'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { RegionDefinitionSchema, RangeSchema, RegionEpochSchema } from '#proto/dingodb/common_pb'
import { RegionCmdType } from '#proto/dingodb/coordinator_pb'
import { keyIn, MovingRegions } from './support/moving-regions'
import { partitionRange } from './support/requests'

let world: MovingRegions
let knownId: number
const { startKey: START, endKey: END } = partitionRange(5)
const MIDDLE = keyIn(5, 10)

beforeEach(async () => {
  world = await new MovingRegions().start(3)
  knownId = await world.createRegion()
})
afterEach(() => world.stop())

/** Gives all stores a replica that no job explains, and returns the ids in the map after their heartbeats. */
async function report(id: number, version: bigint, startKey: Uint8Array, endKey: Uint8Array): Promise<number[]> {
  for (const store of world.stores) {
    store.regions.set(id, {
      ...(store.regions.get(knownId) ?? create(RegionDefinitionSchema)),
      id: BigInt(id),
      epoch: create(RegionEpochSchema, { version, confVersion: 1n }),
      range: create(RangeSchema, { startKey, endKey }),
    })
    await world.cluster.settled(store.heartbeat())
  }
  return (await world.coverage()).map((region) => region.id)
}

it('takes over a split that no job explains only when leaders have reported all its keys', async () => {
  expect(await report(knownId, 2n, MIDDLE, END)).toEqual([knownId])
  expect(await report(900, 3n, START, keyIn(5, 4))).toEqual([knownId])
  expect(await report(901, 3n, keyIn(5, 4), MIDDLE)).toEqual([900, 901, knownId])
  expect(world.stores.flatMap(({ commands }) => commands.map((each) => each.regionCmdType))).not.toContain(
    RegionCmdType.CMD_DELETE,
  )
})

it('does not replace a region with an unknown one that has the same keys and a newer epoch', async () => {
  expect(await report(900, 5n, START, END)).toEqual([knownId])
})

it('does not take a region for the child of a split if its epoch is not newer than the map', async () => {
  await report(knownId, 2n, MIDDLE, END)
  expect(await report(900, 1n, START, MIDDLE)).toEqual([knownId])
})

it.each([
  ['takes over a newer', 9_000, true],
  ['does not take over an older', 800, false],
])('%s unknown region together with the split of its neighbour', async (_what, id, isTakenOver) => {
  await report(knownId, 2n, MIDDLE, END)
  expect(await report(900, 2n, START, MIDDLE)).toEqual([900, knownId])
  await report(id, 5n, START, MIDDLE)
  await report(knownId, 3n, keyIn(5, 20), END)
  expect(await report(901, 3n, MIDDLE, keyIn(5, 20))).toEqual([isTakenOver ? id : 900, 901, knownId])
})
