import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { WriteDatum } from '#database/engine/write-data'
import { timestampAt } from '#database/model/keys/timestamp'
import { keyRangeOf } from '#database/rpc/messages/region'
import { newRaftStores, type RaftStore } from './node/support/raft-stores'
import { createCommand, rangeOf } from './support/region-messages'
import { FakeCoordinators } from './support/test-store'

const context = { regionId: 1, epoch: { confVersion: 1, version: 1 } }
const { startKey: key } = rangeOf(1)
const put: WriteDatum = { kind: 'put', entries: [{ key, value: key }] }

let stores = newRaftStores()
let coordinators: FakeCoordinators
let running: readonly RaftStore[]
let leader: RaftStore

beforeEach(async () => {
  stores = newRaftStores()
  coordinators = new FakeCoordinators()
  running = await stores.all((storeId) => stores.startOne(storeId, { coordinators }))
  for (const { node } of running) await node.controller.submit([createCommand(1)])
  leader = running[0] as RaftStore
  await stores.until(() => running.every(({ node }) => node.regions.find(1)?.leaderStoreId === leader.storeId))
})

afterEach(async () => {
  for (const { failures, warnings } of running) expect([...failures, ...warnings]).toEqual([])
  for (const store of running) await stores.stopOne(store)
})

const write = (datum: WriteDatum) => stores.settle(leader.engine.asyncWrite(context, datum))
const advance = (ms: number) => stores.simulation.clock.advance(ms)
const askedCount = () => coordinators.calls.filter((name) => name === 'GetGCSafePoint').length
const allowAll = () => {
  coordinators.garbage.safePoint = timestampAt(stores.simulation.clock.wallTimeMs() + 1)
}

/** How many versions each replica stores. */
async function versionCounts(): Promise<readonly number[]> {
  const readers = await Promise.all(running.map(({ engine }) => engine.newReader({ ...context, readMode: 'local' })))
  const versions = await Promise.all(readers.map((reader) => reader.versions(keyRangeOf(rangeOf(1)))))
  return versions.map(({ length }) => length)
}

describe('the garbage collector of a store', () => {
  it('removes old versions from all replicas of a region that the store leads', async () => {
    for (let version = 0; version < 5; version += 1) await write(put)
    await advance(20_000)
    expect(await versionCounts()).toEqual([5, 5, 5])
    allowAll()
    await advance(61_000)
    expect(await versionCounts()).toEqual([1, 1, 1])
    expect(running.map(({ node }) => node.garbage.stats.versions)).toEqual([4, 0, 0])
    expect(leader.node.garbage.removals.get(1)).toMatchObject({ versions: 4 })
  })

  it('requests the safe point only while a region may have removable versions', async () => {
    await advance(120_000)
    expect(askedCount(), 'nothing is written').toBe(0)
    await write(put)
    await write(put)
    allowAll()
    await advance(120_000)
    expect(await versionCounts()).toEqual([1, 1, 1])
    const asked = askedCount()
    expect(asked).toBeGreaterThan(0)
    await advance(600_000)
    expect(askedCount()).toBe(asked)
  })

  it('removes nothing while garbage collection is stopped', async () => {
    await write(put)
    await write(put)
    coordinators.garbage.gcStop = true
    allowAll()
    await advance(120_000)
    expect(await versionCounts()).toEqual([2, 2, 2])
  })

  it('keeps the versions of the last seconds even if a client sets a later safe point', async () => {
    await write(put)
    coordinators.garbage.safePoint = timestampAt(stores.simulation.clock.wallTimeMs() + 86_400_000)
    await advance(55_000)
    await write(put)
    await advance(6_000)
    expect(await versionCounts()).toEqual([2, 2, 2])
    await advance(60_000)
    expect(await versionCounts()).toEqual([1, 1, 1])
  })
})
