import { fromBinary } from '@bufbuild/protobuf'
import { describe, expect, test } from 'vitest'
import { PLACEHOLDER_RANGE } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import { replicaStateTransitions, appliesCommands } from '#database/model/replica'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { regionOf } from '#database/rpc/messages/region'
import { MetaStorage } from '#database/store/meta/meta-storage'
import { StoreRegionMeta } from '#database/store/meta/store-region-meta'
import { StoreRegionState } from '#proto/dingodb/common_pb'
import { RegionSchema } from '#proto/dingodb/store_internal_pb'
import { definition } from '../support/region-messages'
import { openMemory } from '../support/test-store'

const region = (...given: Parameters<typeof definition>) => regionOf(definition(...given))
const key = (text: string) => new TextEncoder().encode(text)

async function newMeta(rawEngine?: RawEngine) {
  const engine = rawEngine ?? (await openMemory())
  const meta = new StoreRegionMeta(new MetaStorage(engine))
  await meta.load()
  return { engine, meta }
}

async function recordOf(engine: RawEngine, regionId: number) {
  const bytes = await engine.get(key(`META_REGION_${regionId}`), { columnFamily: 'meta' })
  return bytes && fromBinary(RegionSchema, bytes)
}

describe('allowed state changes', () => {
  test('allows exactly the state changes in the table', () => {
    const moves = {
      NEW: ['NORMAL', 'STANDBY'],
      NORMAL: ['STANDBY', 'SPLITTING', 'MERGING', 'DELETING', 'ORPHAN', 'TOMBSTONE'],
      STANDBY: ['NORMAL', 'TOMBSTONE', 'ORPHAN', 'DELETING'],
      SPLITTING: ['NORMAL', 'TOMBSTONE'],
      MERGING: ['NORMAL', 'TOMBSTONE', 'DELETING'],
      DELETING: ['DELETED', 'TOMBSTONE'],
      DELETED: ['TOMBSTONE'],
      ORPHAN: ['TOMBSTONE'],
      TOMBSTONE: [],
    }
    expect(replicaStateTransitions).toEqual(moves)
  })

  test('refuses other state changes, names both states and changes nothing', async () => {
    const { engine, meta } = await newMeta()
    await meta.add(region(7))
    const move = meta.updateState(7, 'DELETING')
    await expect(move).rejects.toMatchObject({ details: { name: 'EREGION_STATE', from: 'NEW', to: 'DELETING' } })
    await expect(move).rejects.toThrow(/from NEW to DELETING/)
    expect(meta.find(7)?.state).toBe('NEW')
    expect((await recordOf(engine, 7))?.state).toBe(StoreRegionState.NEW)
  })
})

describe('a region', () => {
  test('writes every change of a region to disk and loads it after a restart', async () => {
    const { engine, meta } = await newMeta()
    const replica = await meta.add(region(7), { lastChangeJobId: 5 })
    expect((await recordOf(engine, 7))?.state).toBe(StoreRegionState.NEW)
    await meta.updateState(7, 'NORMAL')
    expect((await recordOf(engine, 7))?.state).toBe(StoreRegionState.NORMAL)
    expect(replica.state).toBe('NORMAL')
    const again = (await newMeta(engine)).meta
    expect(again.find(7)).toMatchObject({ state: 'NORMAL', epoch: { confVersion: 1, version: 1 }, leaderStoreId: 0 })
    expect(again.find(7)?.lastChangeJobId).toBe(5)
  })

  test('is restored without keys, because a region that was merged into it may still have them', async () => {
    const { meta } = await newMeta()
    const source = await meta.add(region(7))
    const merged = { ...region(8), range: { start: source.range.start, end: region(8).range.end } }
    await expect(meta.add(merged)).rejects.toThrow(/overlap/)
    expect(await meta.add(merged, { lostBeforeTerm: 3 })).toMatchObject({ range: PLACEHOLDER_RANGE, isJoining: true })
  })

  test('gives keys to a replica without a new version only while it is joining', async () => {
    const { meta } = await newMeta()
    await meta.add(region(7), { isJoining: true })
    await meta.add({ ...region(8), range: PLACEHOLDER_RANGE })
    const giveKeys = ({ id, range, epoch }: Region) => meta.update([{ id, range, epoch }], () => Promise.resolve())
    await giveKeys(region(7))
    await expect(giveKeys(region(8))).rejects.toThrow('changes only with its version')
    expect(meta.list().map(({ range }) => range)).toEqual([region(7).range, PLACEHOLDER_RANGE])
  })

  test('applies commands and changes as its other replicas do while it is being deleted', async () => {
    const { meta } = await newMeta()
    const replica = await meta.add(region(7))
    await meta.updateState(7, 'NORMAL')
    await meta.updateState(7, 'DELETING')
    expect(appliesCommands(replica)).toBe(true)
    const frozen = { logIndex: 5, maxAppliedTs: 0n, maxEndingTs: 0n, safePoint: 0n }
    const write = () => Promise.resolve()
    await meta.update([{ id: 7, lastChangeJobId: 9, state: 'MERGING', frozen }], write)
    expect(replica).toMatchObject({ frozen, state: 'DELETING' })
    await meta.update([{ id: 7, lastChangeJobId: 9, state: 'NORMAL' }], write)
    expect(replica).toMatchObject({ frozen: undefined, state: 'DELETING' })
  })

  test('keeps the state from its group if that comes before the end of its creation', async () => {
    const { meta } = await newMeta()
    const replica = await meta.add(region(7))
    const frozen = { logIndex: 5, maxAppliedTs: 0n, maxEndingTs: 0n, safePoint: 0n }
    await meta.update([{ id: 7, lastChangeJobId: 9, state: 'MERGING', frozen }], () => Promise.resolve())
    await meta.finishCreation(7)
    expect(replica).toMatchObject({ frozen, state: 'MERGING' })
  })

  test('a replica that was lost begins with an older epoch if the snapshot of its group has one', async () => {
    const { meta } = await newMeta()
    const known = {
      ...region(7, { version: 3n }),
      epoch: { confVersion: 5, version: 3 },
    }
    const replica = await meta.add(known, { lostBeforeTerm: 4 })
    await meta.finishCreation(7)
    const update = (confVersion: number, version: number) =>
      meta.update([{ id: 7, epoch: { confVersion, version }, state: 'NORMAL' }], () => Promise.resolve())
    await expect(update(4, 2)).rejects.toThrow('never goes back')
    await update(4, 3)
    expect(replica.epoch).toEqual({ confVersion: 4, version: 3 })
    await expect(update(3, 3)).rejects.toThrow('never goes back')
  })

  test('remembers the states of a region, even after a restart', async () => {
    const { engine, meta } = await newMeta()
    await meta.add(region(7))
    await meta.updateState(7, 'NORMAL')
    await meta.updateState(7, 'STANDBY')
    await meta.updateState(7, 'NORMAL')
    for (const each of [meta, (await newMeta(engine)).meta]) {
      expect(each.find(7)?.earlierStates).toEqual(['NEW', 'NORMAL', 'STANDBY'])
    }
  })

  test('raises the record epoch with each change of state, and with nothing else', async () => {
    const { engine, meta } = await newMeta()
    const replica = await meta.add(region(7))
    expect((await recordOf(engine, 7))?.sandbox?.recordEpoch).toBe(0)
    await meta.finishCreation(7)
    await meta.updateDisableChange(7, true)
    expect(replica.recordEpoch).toBe(1)
    await meta.update([{ id: 7, state: 'SPLITTING' }], () => Promise.resolve())
    await meta.updateState(7, 'NORMAL')
    expect((await newMeta(engine)).meta.find(7)?.recordEpoch).toBe(3)
  })

  test('changes a region in memory only after it is written to disk', async () => {
    const { engine, meta } = await newMeta()
    await meta.add(region(7))
    const change = meta.updateState(7, 'NORMAL')
    expect(meta.find(7)?.state).toBe('NEW')
    await change
    await engine.close()
    await expect(meta.updateState(7, 'DELETING')).rejects.toMatchObject({ code: 'ENGINE_CLOSED' })
    expect(meta.find(7)?.state).toBe('NORMAL')
  })

  test('keeps a leader that is elected while a change is being written', async () => {
    const { meta } = await newMeta()
    const replica = await meta.add(region(7))
    await meta.update([{ id: 7, lastChangeJobId: 9 }], () => {
      meta.setLeader(7, 20002)
      return Promise.resolve()
    })
    expect(replica).toMatchObject({ lastChangeJobId: 9, leaderStoreId: 20002 })
  })

  test('has all fields of a replica again after a restart', async () => {
    const { engine, meta } = await newMeta()
    const replica = await meta.add(region(7), { incarnation: 2, lostBeforeTerm: 0 })
    const frozen = { logIndex: 5, maxAppliedTs: 2n ** 62n + 1n, maxEndingTs: 2n ** 62n, safePoint: 3n }
    await meta.update([{ id: 7, lastChangeJobId: 9, state: 'MERGING', frozen }], () => Promise.resolve())
    await meta.updateDisableChange(7, true)
    await meta.add(region(8), { isJoining: true })
    expect((await newMeta(engine)).meta.list()).toEqual([replica, meta.find(8)])
  })

  test('applies concurrent changes of a region one after another', async () => {
    const { meta } = await newMeta()
    await meta.add(region(7))
    const [, second] = await Promise.allSettled([meta.updateState(7, 'NORMAL'), meta.updateState(7, 'NORMAL')])
    expect(second).toMatchObject({ status: 'rejected', reason: { details: { from: 'NORMAL', to: 'NORMAL' } } })
  })

  test('changes several regions at once, after their records are written', async () => {
    const { engine, meta } = await newMeta()
    await meta.add(region(7), { lastChangeJobId: 5 })
    await meta.updateState(7, 'NORMAL')
    const { start, end } = meta.find(7)?.range ?? { start: key(''), end: key('') }
    const middle = Uint8Array.of(...start, 1)
    const epoch = { confVersion: 1, version: 2 }
    const split = [
      { id: 7, lastChangeJobId: 9, epoch, range: { start: middle, end } },
      { id: 8, parentId: 7, lastChangeJobId: 9, epoch, range: { start, end: middle }, state: 'NORMAL' as const },
    ]
    const failing = meta.update(split, () => Promise.reject(new Error('The disk is full.')))
    await expect(failing).rejects.toThrow('full')
    expect([meta.find(7)?.epoch.version, meta.find(8)]).toEqual([1, undefined])

    await meta.update(split, async (records) => {
      expect(meta.find(8)).toBeUndefined()
      const batch = new RawWriteBatch()
      for (const record of records) batch.put(record.key, record.value, 'meta')
      await engine.write(batch)
    })
    expect(meta.find(8)).toMatchObject({ epoch, range: { end: middle }, state: 'NORMAL', lastChangeJobId: 9 })
    expect(meta.find(7)).toMatchObject({ epoch, range: { start: middle } })
    expect((await newMeta(engine)).meta.find(8)).toMatchObject({ epoch, range: { start, end: middle } })
    expect(() => {
      meta.checkAddable(10, { start, end: middle })
    }).toThrow('overlaps with region 8')
  })

  test('lets a deleted region return only as a later incarnation', async () => {
    const { engine, meta } = await newMeta()
    await meta.add(region(7), { incarnation: 1 })
    await meta.remove(7)
    await expect(meta.add(region(7), { incarnation: 1 })).rejects.toThrow('cannot be created again')
    const again = (await newMeta(engine)).meta
    await expect(again.add(region(7), { incarnation: 1 })).rejects.toThrow('cannot be created again')
    expect(await again.add(region(7), { incarnation: 2, isJoining: true })).toMatchObject({ incarnation: 2 })
    expect((await newMeta(engine)).meta.isDeleted(7)).toBe(false)
  })
})

describe('adding', () => {
  test('refuses an existing region and an overlapping range, even while the other is being written', async () => {
    const { meta } = await newMeta()
    const adding = meta.add(region(7))
    const overlapping = { ...region(8), range: region(7).range }
    await expect(meta.add(region(7))).rejects.toMatchObject({ details: { name: 'EREGION_EXIST' } })
    await expect(meta.add(overlapping)).rejects.toMatchObject({
      details: { name: 'EREGION_RANGE_CONFLICT', conflictsWith: 7 },
    })
    await adding
    await expect(meta.add(overlapping)).rejects.toMatchObject({ details: { name: 'EREGION_RANGE_CONFLICT' } })
    await meta.add(region(8))
    expect(meta.list().map(({ id }) => id)).toEqual([7, 8])
  })

  test('refuses to create a deleted region again, even after a restart', async () => {
    const { engine, meta } = await newMeta()
    await meta.add(region(7))
    await meta.updateState(7, 'NORMAL')
    await expect(meta.remove(7)).rejects.toMatchObject({ details: { name: 'EREGION_STATE' } })
    await meta.updateState(7, 'DELETING')
    await meta.updateState(7, 'DELETED')
    expect(meta.list()).toEqual([])
    await meta.remove(7)
    expect(await recordOf(engine, 7)).toBeUndefined()
    for (const store of [meta, (await newMeta(engine)).meta]) {
      expect(store.find(7)).toBeUndefined()
      await expect(store.add(region(7))).rejects.toMatchObject({ details: { name: 'EREGION_DELETED' } })
    }
  })
})

test.each([
  ['META_REGION_7', Uint8Array.of(0xff, 0xff, 0xff)],
  ['META_REGION_7', new Uint8Array()],
  ['META_REGION_x', new Uint8Array()],
  ['META_DELETED_x', new Uint8Array()],
])('refuses the damaged record %s and names it', async (name, value) => {
  const engine = await openMemory()
  await engine.write(new RawWriteBatch().put(key(name), value, 'meta'))
  await expect(newMeta(engine)).rejects.toMatchObject({ code: 'STORE_RECORD_DAMAGED', details: { key: name } })
})
