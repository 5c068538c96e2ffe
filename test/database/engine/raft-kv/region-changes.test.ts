import { expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { encodeCommand } from '#database/engine/command/command-codec'
import { encodeRegionChange } from '#database/engine/command/region-change-codec'
import { MvccReader } from '#database/engine/mvcc/mvcc-reader'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { RegionStateMachine } from '#database/engine/raft-kv/region-state-machine'
import type { RegionChange, RegionEvent } from '#database/engine/region-change'
import type { Replica } from '#database/model/replica'
import type { Entry } from '#database/raft/core/model/entry'
import type { Membership } from '#database/raft/core/model/membership'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { again, collect } from '../support/snapshot-pieces'
import { TestRecords, testReplica } from '../support/test-records'

const membership: Membership = { voters: [1, 2, 3], oldVoters: [], learners: [] }
const columnFamilies = ['meta', 'data', 'lock', 'write']
const bytes = (content: string) => new TextEncoder().encode(content)
const text = (content: Uint8Array | undefined) => content && new TextDecoder().decode(content)
const at = (version: number) => ({ confVersion: 1, version })

function regionOf(id: number, start: string, end: string, version = 1): Replica {
  const range = { start: bytes(start), end: bytes(end) }
  return testReplica({ id, epoch: at(version), range })
}

function put(index: number, key: string, version = 1): Entry {
  const datum = { kind: 'put' as const, entries: [{ key: bytes(key), value: bytes(String(index)) }] }
  const data = encodeCommand({ regionId: 1, epoch: at(version), ts: BigInt(index), datum })
  return { index, term: 1, type: 'command', data }
}

const changeEntry = (index: number, change: RegionChange, version = 1): Entry => ({
  index,
  term: 1,
  type: 'command',
  data: encodeRegionChange(1, at(version), change),
})

const split = (index: number, key: string, version = 1) =>
  changeEntry(index, { kind: 'split', jobId: 9, childId: 5, key: bytes(key) }, version)

async function openStore(...regions: readonly Replica[]) {
  const store = new MvccStore(await RawMemEngine.open({ columnFamilies }))
  const records = new TestRecords(...regions)
  const events: RegionEvent[] = []
  const listener = { regionsChanged: (event: RegionEvent) => events.push(event) }
  const open = (id: number) => {
    const region = records.regions.get(id)
    if (region === undefined) throw new Error(`There is no region ${id}.`)
    return RegionStateMachine.open({ region, store, records, listener })
  }
  const get = async (key: string) => text(await new MvccReader(store, () => 0).kvGet(bytes(key)))
  return { store, records, events, open, get }
}

const rangeOf = (region: Replica | undefined) => region && `${text(region.range.start)}-${text(region.range.end)}`

it('splits a region between two writes of one batch, and refuses a second split of the same job', async () => {
  const { records, events, open } = await openStore(regionOf(1, 'a', 'z'))
  const parent = await open(1)
  const entries = [put(2, 'b'), split(3, 'm'), put(4, 'c'), put(5, 'n', 2), split(6, 'p')]
  const results = await parent.onApply({ entries, membership })
  expect(results.map(({ kind }) => kind)).toEqual(['applied', 'applied', 'refused', 'applied', 'refused'])
  expect([rangeOf(records.regions.get(5)), rangeOf(records.regions.get(1))]).toEqual(['a-m', 'm-z'])
  expect([records.regions.get(5)?.epoch, records.regions.get(1)?.epoch]).toEqual([at(2), at(2)])
  expect(events).toEqual([{ kind: 'split', regionId: 1, childId: 5, isHere: true }])
  const child = await open(5)
  expect([child.applied.last.index, child.maxAppliedTs]).toEqual([0, 2n])
})

it('refuses a split that was planned for other members', async () => {
  const { records, open } = await openStore({ ...regionOf(1, 'a', 'z'), epoch: { confVersion: 2, version: 1 } })
  const results = await (await open(1)).onApply({ entries: [split(2, 'm')], membership })
  expect(results).toMatchObject([{ kind: 'refused', error: { details: { name: 'EREGION_VERSION' } } }])
  expect(records.regions.get(5)).toBeUndefined()
})

it('only shrinks the region if the new one was deleted here', async () => {
  const deleted = regionOf(5, '~', '~')
  const { events, open, get } = await openStore(regionOf(1, 'a', 'z'), deleted)
  const parent = await open(1)
  await parent.onApply({ entries: [put(2, 'b'), put(3, 'n'), split(4, 'm')], membership })
  expect(events).toEqual([{ kind: 'split', regionId: 1, childId: 5, isHere: false }])
  expect([await get('b'), await get('n')]).toEqual([undefined, '3'])
})

it('merges a frozen region into its neighbour, with all writes before the freeze and none after', async () => {
  const { records, events, open, get } = await openStore(regionOf(1, 'a', 'm', 3), regionOf(2, 'm', 'z', 7))
  const source = await open(1)
  const freeze = changeEntry(3, { kind: 'freeze', jobId: 9, targetId: 2 }, 3)
  const results = await source.onApply({ entries: [put(2, 'b', 3), freeze, put(4, 'b', 4)], membership })
  expect(results.at(-1)).toMatchObject({ kind: 'refused', error: { details: { name: 'EREGION_MERGEING' } } })
  const { frozen, range, epoch } = records.regions.get(1) ?? regionOf(1, '', '')
  expect(frozen).toMatchObject({ logIndex: 3, maxAppliedTs: 2n })
  if (frozen === undefined) return

  const target = await open(2)
  const merge = {
    kind: 'merge',
    jobId: 9,
    sourceId: 1,
    sourceRange: range,
    sourceEpoch: epoch,
    source: frozen,
  } as const
  await target.onApply({ entries: [changeEntry(2, merge, 7)], membership })
  expect([rangeOf(records.regions.get(2)), records.regions.get(2)?.epoch.version]).toEqual(['a-z', 8])
  expect(target.maxAppliedTs).toBe(2n)
  expect(events.at(-1)).toEqual({ kind: 'merged', regionId: 2, sourceIds: [1] })
  expect(await get('b')).toBe('2')
})

it('keeps a freeze that it has applied, even if the power fails right afterwards', async () => {
  const machine = simulatedEnv({ seed: 1 }).addNode('store')
  const open = async () => {
    const storage = { disk: machine.env.disk, directory: '/data', writeAheadLog: true }
    const store = new MvccStore(await RawMemEngine.open({ columnFamilies, storage }))
    const region = regionOf(1, 'a', 'm')
    return RegionStateMachine.open({ region, store, records: new TestRecords(region) })
  }
  await (await open()).onApply({ entries: [changeEntry(2, { kind: 'freeze', jobId: 9, targetId: 2 })], membership })
  machine.crash({ writes: 'none' })
  machine.start()
  expect((await open()).applied.last.index).toBe(2)
})

it('does not merge without the keys of the source', async () => {
  const { open } = await openStore(regionOf(2, 'm', 'z'))
  const merge = {
    kind: 'merge',
    jobId: 9,
    sourceId: 1,
    sourceRange: { start: bytes('a'), end: bytes('m') },
    sourceEpoch: at(2),
    source: { logIndex: 5, maxAppliedTs: 2n, maxEndingTs: 0n, safePoint: 0n },
  } as const
  const merging = (await open(2)).onApply({ entries: [changeEntry(2, merge)], membership })
  await expect(merging).rejects.toThrow('has the frozen source beside it')
})

it('ends a freeze, after which a late one has no effect', async () => {
  const { records, open } = await openStore(regionOf(1, 'a', 'm'))
  const region = await open(1)
  const freeze = (index: number) => changeEntry(index, { kind: 'freeze', jobId: 9, targetId: 2 })
  const unfreeze = (index: number, jobId: number) => changeEntry(index, { kind: 'unfreeze', jobId })
  const kinds = async (...entries: Entry[]) => (await region.onApply({ entries, membership })).map(({ kind }) => kind)
  expect(await kinds(freeze(2), unfreeze(3, 8), unfreeze(4, 9), freeze(5))).toEqual([
    'applied',
    'refused',
    'applied',
    'refused',
  ])
  expect(records.regions.get(1)).toMatchObject({ epoch: at(3), frozen: undefined, state: 'NORMAL' })
  // The rollback may come before the freeze.
  const other = await openStore(regionOf(1, 'a', 'm'))
  const machine = await other.open(1)
  const results = await machine.onApply({ entries: [unfreeze(2, 9), freeze(3)], membership })
  expect(results.map(({ kind }) => kind)).toEqual(['applied', 'refused'])
})

it('refuses a snapshot over keys of another replica, and one from before a split', async () => {
  const old = await openStore(regionOf(1, 'a', 'z'))
  const wide = await (await old.open(1)).createSnapshot()
  const pieces = again(await collect(wide.read()))
  const neighbour = await openStore(regionOf(1, 'm', 'z'), regionOf(5, 'a', 'm'))
  expect(await (await neighbour.open(1)).acceptSnapshot(pieces)).toBe(false)
  const later = await openStore(regionOf(1, 'm', 'z', 2))
  expect(await (await later.open(1)).acceptSnapshot(pieces)).toBe(false)
  const alone = await openStore(regionOf(1, 'm', 'z'))
  expect(await (await alone.open(1)).acceptSnapshot(pieces)).toBe(true)
})

it('takes the range of a snapshot, and deletes what it no longer has', async () => {
  const from = await openStore(regionOf(1, 'a', 'z'))
  const source = await from.open(1)
  await source.onApply({ entries: [put(2, 'b'), put(3, 'n'), split(4, 'm')], membership })
  const snapshot = await source.createSnapshot()
  const pieces = again(await collect(snapshot.read()))

  const to = await openStore(regionOf(1, 'a', 'z'))
  const target = await to.open(1)
  await target.onApply({ entries: [put(2, 'b')], membership })
  await target.restoreSnapshot(snapshot.applied, pieces)
  expect([rangeOf(to.records.regions.get(1)), to.records.regions.get(1)?.epoch]).toEqual(['m-z', at(2)])
  expect([await to.get('b'), await to.get('n')]).toEqual([undefined, '3'])
})

it('keeps the data of a frozen replica that gets a snapshot, because its neighbour may have written there', async () => {
  const { store, open, get } = await openStore(regionOf(1, 'a', 'm'))
  const source = await open(1)
  await source.onApply({
    entries: [put(2, 'b'), changeEntry(3, { kind: 'freeze', jobId: 9, targetId: 2 })],
    membership,
  })
  const snapshot = await source.createSnapshot()
  const pieces = again(await collect(snapshot.read()))

  const merged = regionOf(2, 'a', 'z')
  const target = await RegionStateMachine.open({ region: merged, store, records: new TestRecords(merged) })
  await target.onApply({ entries: [put(4, 'b')], membership })
  await source.restoreSnapshot(snapshot.applied, pieces)
  expect(await get('b')).toBe('4')
})
