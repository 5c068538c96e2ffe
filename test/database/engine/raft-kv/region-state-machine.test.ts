import { rm } from 'node:fs/promises'
import { create, toBinary, fromBinary } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { RealDisk } from '#base/env/real'
import { simulatedEnv } from '#base/env/simulated'
import { raftRecordKey } from '#database/engine/apply/raft-record'
import { encodeCommand, encodeConsistencyCheck } from '#database/engine/command/command-codec'
import { MvccReader } from '#database/engine/mvcc/mvcc-reader'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { peerChangeContext } from '#database/engine/raft-kv/peers'
import { RegionStateMachine } from '#database/engine/raft-kv/region-state-machine'
import { membersOf } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { Entry } from '#database/raft/core/model/entry'
import type { Membership } from '#database/raft/core/model/membership'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { CmdType, RaftCmdRequestSchema } from '#proto/dingodb/raft_pb'
import { RaftMetaSchema } from '#proto/dingodb/store_internal_pb'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { again, collect } from '../support/snapshot-pieces'
import { TestRecords, testReplica, peersOfMembers } from '../support/test-records'

const membership: Membership = { voters: [1, 2], oldVoters: [], learners: [3] }
const epoch = { confVersion: 1, version: 1 }
const columnFamilies = ['meta', 'data', 'lock', 'write']
const bytes = (content: string) => new TextEncoder().encode(content)

function regionOf(id = 1, startKey = 'a', endKey = 'z'): Replica {
  const range = { start: bytes(startKey), end: bytes(endKey) }
  return testReplica({ id, epoch, range, peers: peersOfMembers(membership) })
}

function putEntry(index: number, key: string, value: string | Uint8Array, confVersion = 1): Entry {
  const entry = { key: bytes(key), value: typeof value === 'string' ? bytes(value) : value }
  const data = encodeCommand({
    regionId: 1,
    epoch: { ...epoch, confVersion },
    ts: BigInt(index),
    datum: { kind: 'put', entries: [entry] },
  })
  return { index, term: 1, type: 'command', data }
}

const openMachine = (region: Replica, store: MvccStore, records = new TestRecords(region)) =>
  RegionStateMachine.open({ region, store, records })

async function get(store: MvccStore, key: string): Promise<string | undefined> {
  const value = await new MvccReader(store, () => 0).kvGet(bytes(key))
  return value && new TextDecoder().decode(value)
}

describe('RegionStateMachine', () => {
  it('stores the applied index with the data, readable for DingoDB', async () => {
    const rawEngine = await RawMemEngine.open({ columnFamilies })
    const store = new MvccStore(rawEngine)
    const machine = await openMachine(regionOf(), store)
    const nothing: Entry = { index: 3, term: 2, type: 'command', data: new Uint8Array(0) }
    const results = await machine.onApply({ entries: [putEntry(2, 'b', '1'), nothing], membership })
    expect(results.map(({ kind }) => kind)).toEqual(['applied', 'nothing'])
    const record = await rawEngine.get(raftRecordKey(1), { columnFamily: 'meta' })
    expect(fromBinary(RaftMetaSchema, record ?? new Uint8Array(0))).toMatchObject({
      regionId: 1n,
      term: 2n,
      appliedIndex: 3n,
    })
    const reopened = await openMachine(regionOf(), store)
    expect(reopened.applied).toEqual({ last: { index: 3, term: 2 }, membership })
    expect(reopened.maxAppliedTs).toBe(2n)
  })

  it('persists its state with the raw engine and returns the last durable entry', async () => {
    const directory = await temporaryDiskDirectory('region-state-machine-')
    const rawEngine = await RawRocksEngine.open({ directory, columnFamilies, disk: new RealDisk() })
    /** The data and the record with the applied index. */
    const inFiles = async () => {
      const { columnFamilies: families } = await rawEngine.properties()
      return ['default', 'meta'].map((wanted) => (families.find(({ name }) => name === wanted)?.storedBytes ?? 0) > 0)
    }
    try {
      const machine = await openMachine(regionOf(), new MvccStore(rawEngine))
      await machine.onApply({ entries: [putEntry(2, 'b', '1')], membership })
      expect(await inFiles()).toEqual([false, false])
      const persisted = machine.persist?.()
      await machine.onApply({ entries: [putEntry(3, 'c', '2')], membership })
      expect(await persisted).toEqual({ index: 2, term: 1 })
      expect(await inFiles()).toEqual([true, true])
    } finally {
      await rawEngine.close()
      await rm(directory, { recursive: true })
    }
  })

  it('reaches a consistency check between the writes around it, and only at its epoch', async () => {
    const region = regionOf()
    const events: string[] = []
    const machine = await RegionStateMachine.open({
      region,
      store: new MvccStore(await RawMemEngine.open({ columnFamilies })),
      records: new TestRecords(region),
      listener: {
        written: () => void events.push('write'),
        checkReached: (_regionId, index) => void events.push(`check ${index}`),
      },
    })
    const check = (index: number, version: number): Entry => {
      return { index, term: 1, type: 'command', data: encodeConsistencyCheck(1, { ...epoch, version }) }
    }
    const entries = [putEntry(2, 'b', '1'), check(3, 1), putEntry(4, 'b', '2'), check(5, 2)]
    const results = await machine.onApply({ entries, membership })
    expect(results.map(({ kind }) => kind)).toEqual(['applied', 'nothing', 'applied', 'refused'])
    expect(events).toEqual(['write', 'check 3', 'write'])
  })

  it('does not persist the state of an in-memory engine', async () => {
    const rawEngine = await RawMemEngine.open({ columnFamilies })
    const machine = await openMachine(regionOf(), new MvccStore(rawEngine))
    expect(machine.persist).toBeUndefined()
  })

  it('refuses to apply an unknown command and names it', async () => {
    const rawEngine = await RawMemEngine.open({ columnFamilies })
    const machine = await openMachine(regionOf(), new MvccStore(rawEngine))
    const request = { cmdType: CmdType.DOCUMENT_ADD, cmdBody: { case: 'documentAdd' as const, value: {} } }
    const data = toBinary(RaftCmdRequestSchema, create(RaftCmdRequestSchema, { requests: [request] }))
    const entries: Entry[] = [putEntry(2, 'b', '1'), { index: 3, term: 1, type: 'command', data }]
    const applied = machine.onApply({ entries, membership })
    await expect(applied).rejects.toThrow('DOCUMENT_ADD')
    expect(machine.applied.last.index).toBe(0)
  })

  it('includes data, greatest timestamp and safe point in a snapshot, but no data of other regions', async () => {
    const from = new MvccStore(await RawMemEngine.open({ columnFamilies }))
    const source = await openMachine(regionOf(), from)
    const removal = { kind: 'delete-versions' as const, safePoint: 2n, keys: [], ranges: [] }
    const data = encodeCommand({ regionId: 1, epoch, ts: 9n, datum: removal })
    const removed: Entry = { index: 4, term: 1, type: 'command', data }
    await source.onApply({ entries: [putEntry(2, 'b', '1'), putEntry(3, 'c', '1'), removed], membership })
    const snapshot = await source.createSnapshot()
    await source.onApply({ entries: [putEntry(5, 'b', 'later')], membership })
    const pieces = await collect(snapshot.read())
    await snapshot.close()

    const to = new MvccStore(await RawMemEngine.open({ columnFamilies }))
    const neighbour = await openMachine(regionOf(2, 'z', 'zz'), to)
    await neighbour.onApply({ entries: [putEntry(2, 'z', 'stays')], membership })
    const target = await openMachine(regionOf(), to)
    await target.onApply({ entries: [putEntry(2, 'x', 'goes')], membership })
    expect(await get(to, 'x')).toBe('goes')
    await target.restoreSnapshot(snapshot.applied, again(pieces))
    expect(target.applied).toEqual({ last: { index: 4, term: 1 }, membership })
    expect(target.bounds).toMatchObject({ maxAppliedTs: 3n, safePoint: 2n })
    expect([await get(to, 'b'), await get(to, 'x'), await get(to, 'z')]).toEqual(['1', undefined, 'stays'])
  })

  it('has no applied entries after a crash while restoring a snapshot', async () => {
    const from = new MvccStore(await RawMemEngine.open({ columnFamilies }))
    const source = await openMachine(regionOf(), from)
    // More than one batch of an ingest.
    const large = (index: number) => putEntry(index, `b${index}`, new Uint8Array(1024 * 1024).fill(index))
    await source.onApply({ entries: [2, 3, 4, 5, 6, 7].map(large), membership })
    const snapshot = await source.createSnapshot()
    const pieces = await collect(snapshot.read())
    await snapshot.close()

    const machine = simulatedEnv({ seed: 1 }).addNode('store')
    const open = () => {
      const storage = { disk: machine.env.disk, directory: '/data' }
      return RawMemEngine.open({ columnFamilies, storage })
    }
    const rawEngine = await open()
    const target = await openMachine(regionOf(), new MvccStore(rawEngine))
    await target.onApply({ entries: [putEntry(2, 'x', 'old')], membership })
    // The second iteration writes. It ends halfway, and what was written until then is durable.
    let walks = 0
    const cut: AsyncIterable<Uint8Array> = {
      [Symbol.asyncIterator]: async function* () {
        walks += 1
        const isWriting = walks === 3
        for (const [position, piece] of pieces.entries()) {
          if (isWriting && position > pieces.length / 2) {
            await rawEngine.flush()
            throw new Error('The machine loses power.')
          }
          yield piece
        }
      },
    }
    await expect(target.restoreSnapshot(snapshot.applied, cut)).rejects.toThrow('loses power')
    expect(target.isBeingReplaced).toBe(true)
    machine.crash()
    machine.start()

    const store = new MvccStore(await open())
    const reopened = await openMachine(regionOf(), store)
    expect([reopened.applied.last.index, reopened.isBeingReplaced]).toEqual([0, true])
    expect(await store.rawEngine.incompleteIngests()).toEqual([])
    expect(await new MvccReader(store, () => 0).versions(regionOf().range)).toEqual([])
    await reopened.restoreSnapshot(snapshot.applied, again(pieces))
    expect([reopened.applied, reopened.isBeingReplaced]).toEqual([snapshot.applied, false])
    expect((await new MvccReader(store, () => 0).measure(regionOf().range)).keyCount).toBe(6)
  })

  it('increases conf_version with each change of peers, and applies writes that were sent before', async () => {
    const region = regionOf()
    const records = new TestRecords(region)
    const store = new MvccStore(await RawMemEngine.open({ columnFamilies }))
    const machine = await openMachine(region, store, records)
    await machine.onApply({ entries: [putEntry(2, 'b', 'before')], membership })
    const next: Membership = { ...membership, voters: [1, 2, 4] }
    const change: Entry = { index: 3, term: 1, type: 'membership', data: new Uint8Array(0) }
    await machine.onApply({ entries: [change], membership: next })
    const changed = {
      id: 1,
      members: { voters: [1, 2, 4], learners: [3] },
      epoch: { confVersion: 2, version: 1 },
    }
    expect(records.updates).toMatchObject([changed])
    const late = await machine.onApply({
      entries: [putEntry(4, 'b', 'late'), putEntry(5, 'b', 'new', 2)],
      membership: next,
    })
    expect(late).toMatchObject([{ kind: 'applied' }, { kind: 'applied' }])
    // A change that keeps the peers, such as the end of a joint change, does not count.
    await machine.onApply({ entries: [{ ...change, index: 6 }], membership: next })
    expect(records.updates).toHaveLength(1)
    // Unless a job made it: from then on, commands of earlier jobs have no effect.
    const ofJob = { entries: [{ ...change, index: 7 }], membership: next, changeContext: peerChangeContext(12) }
    await machine.onApply(ofJob)
    expect(records.updates.at(-1)).toMatchObject({ epoch: { confVersion: 3, version: 1 }, lastChangeJobId: 12 })

    // Replicas that were disconnected get it with a snapshot.
    const snapshot = await machine.createSnapshot()
    const pieces = await collect(snapshot.read())
    await snapshot.close()
    const other = new MvccStore(await RawMemEngine.open({ columnFamilies }))
    const away = regionOf()
    const restored = await openMachine(away, other)
    await restored.restoreSnapshot(snapshot.applied, again(pieces))
    expect(away.epoch).toEqual({ confVersion: 3, version: 1 })
    expect(await restored.onApply({ entries: [putEntry(8, 'c', 'on', 3)], membership: next })).toMatchObject([
      { kind: 'applied' },
    ])
  })

  it('keeps a removed member in the record, without a vote, until the next change of members', async () => {
    const region = regionOf()
    const machine = await openMachine(region, new MvccStore(await RawMemEngine.open({ columnFamilies })))
    const change: Entry = { index: 2, term: 1, type: 'membership', data: new Uint8Array(0) }
    const before: Membership = { ...membership, voters: [1, 2, 3], learners: [] }
    const after: Membership = { ...before, voters: [1, 2] }
    await machine.onApply({ entries: [change], membership: before })
    await machine.onApply({ entries: [{ ...change, index: 3 }], membership: after })
    expect(membersOf(region)).toEqual({ voters: [1, 2], learners: [3] })

    // A replica that gets a snapshot now must have the same record.
    const snapshot = await machine.createSnapshot()
    const pieces = await collect(snapshot.read())
    await snapshot.close()
    const restoredRegion = regionOf()
    const restored = await openMachine(restoredRegion, new MvccStore(await RawMemEngine.open({ columnFamilies })))
    await restored.restoreSnapshot(snapshot.applied, again(pieces))
    expect(membersOf(restoredRegion)).toEqual(membersOf(region))

    const confirmed = { entries: [{ ...change, index: 4 }], membership: after, changeContext: peerChangeContext(1) }
    await machine.onApply(confirmed)
    expect(membersOf(region)).toEqual({ voters: [1, 2], learners: [] })
  })
})
