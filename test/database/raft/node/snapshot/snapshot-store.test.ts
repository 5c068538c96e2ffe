import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedDisk } from '#base/env/simulated'
import { NO_MEMBERS, type Membership } from '#database/raft/core/model/membership'
import { matchesSnapshot, toCoreSnapshot, transferIdOf } from '#database/raft/node/snapshot/snapshot-file'
import { SnapshotVerifier } from '#database/raft/node/snapshot/snapshot-reader'
import { SnapshotStore } from '#database/raft/node/snapshot/snapshot-store'

const DIRECTORY = '/node/snapshot/7'
const membership: Membership = {
  voters: [1, 2, 2 ** 40],
  oldVoters: [3],
  learners: [3, 9],
}
const never = () => false

const newDisk = (seed = 1) => new SimulatedDisk({ random: new SeededRandom(seed) })
const openStore = (disk: SimulatedDisk, regionId = 7) => SnapshotStore.open({ disk, directory: DIRECTORY, regionId })

async function* pieces(...list: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  for (const piece of list) {
    await Promise.resolve()
    yield piece
  }
}

const bytesOf = (length: number) => Uint8Array.from({ length }, (_, index) => (index * 31) % 251)

async function readAll(store: SnapshotStore): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for await (const chunk of store.read(store.newest!)) chunks.push(chunk)
  return Buffer.concat(chunks)
}

const namesIn = (disk: SimulatedDisk) => [...disk.visibleFiles().keys()].map((path) => path.slice(DIRECTORY.length + 1))

describe('SnapshotStore', () => {
  test.each([0, 1, 65_535, 65_536, 65_537, 200_000])(
    'a snapshot of %i bytes is restored after a crash',
    async (length) => {
      const disk = newDisk()
      const store = await openStore(disk)
      const state = bytesOf(length)
      const parts = [state.subarray(0, length >> 1), new Uint8Array(0), state.subarray(length >> 1)]
      const saved = await store.save({ last: { index: 2 ** 45, term: 3 }, membership }, pieces(...parts), never)
      disk.crash({ writes: 'none', names: 'none' })
      const again = await openStore(disk)
      expect(again.newest).toEqual(saved)
      expect(again.newest).toMatchObject({ last: { index: 2 ** 45, term: 3 }, membership })
      expect(Buffer.compare(await readAll(again), state)).toBe(0)
    },
  )

  test('a new snapshot replaces the old one only when it is complete', async () => {
    const disk = newDisk()
    const store = await openStore(disk)
    const state = (index: number) => ({ last: { index, term: 1 }, membership })
    await store.save(state(5), pieces(bytesOf(10)), never)
    let asked = 0
    const cancelled = await store.save(state(6), pieces(bytesOf(10), bytesOf(10)), () => (asked += 1) > 1)
    expect(cancelled).toBeUndefined()
    expect(store.newest!.last.index).toBe(5)
    const failing = (async function* (): AsyncGenerator<Uint8Array> {
      yield await Promise.resolve(bytesOf(10))
      throw new Error('no more')
    })()
    await expect(store.save(state(7), failing, never)).rejects.toThrow('no more')
    expect((await openStore(disk)).newest!.last.index).toBe(5)
    expect(namesIn(disk)).toHaveLength(1)
    await store.save(state(8), pieces(bytesOf(10)), never)
    expect(namesIn(disk)).toEqual([`snapshot_${'8'.padStart(20, '0')}_1`])
    // An older snapshot never replaces a newer one.
    expect((await store.save(state(6), pieces(), never))!.last.index).toBe(8)
  })

  test('a snapshot that has arrived in part is kept over a restart until the member does not need it', async () => {
    const disk = newDisk()
    const store = await openStore(disk)
    const file = await store.openIncoming({ snapshot: { index: 5, term: 1 }, checksum: 7 })
    await file.write(0, bytesOf(10))
    const again = await openStore(disk)
    expect([again.hasIncomingUpTo(4), again.hasIncomingUpTo(5)]).toEqual([false, true])
    expect(namesIn(disk)).toEqual(['receiving_5_1_00000007'])
    await again.discardIncomingUpTo(5)
    expect([namesIn(disk), again.hasIncomingUpTo(5)]).toEqual([[], false])
  })

  test('a renamed snapshot is made durable at the next start if its directory was not synced', async () => {
    const disk = newDisk()
    const store = await openStore(disk)
    await store.save({ last: { index: 5, term: 1 }, membership }, pieces(bytesOf(10)), never)
    const fault = disk.faults.add({
      fault: { kind: 'fail', code: 'DISK_IO' },
      operations: ['sync-directory'],
      path: DIRECTORY,
    })
    const state = { last: { index: 6, term: 1 }, membership }
    await expect(store.save(state, pieces(bytesOf(10)), never)).rejects.toMatchObject({ code: 'DISK_IO' })
    fault.remove()
    expect((await openStore(disk)).newest!.last.index).toBe(6)
    disk.crash({ writes: 'none', names: 'none' })
    expect((await openStore(disk)).newest!.last.index).toBe(6)
  })

  test('a snapshot survives a power loss at any operation that replaces it', async () => {
    for (let mutation = 1; mutation <= 10; mutation += 1) {
      const disk = newDisk(mutation)
      const store = await openStore(disk)
      await store.save({ last: { index: 5, term: 1 }, membership }, pieces(bytesOf(100_000)), never)
      disk.crashAt({ mutation: disk.mutationCount + mutation, moment: 'after' })
      const saving = store.save({ last: { index: 9, term: 2 }, membership }, pieces(bytesOf(150_000)), never)
      await saving.catch(() => undefined)
      disk.crashAt(undefined)
      disk.crash()
      const again = await openStore(disk)
      expect(again.damage).toBeUndefined()
      const { index } = again.newest!.last
      expect([5, 9]).toContain(index)
      expect((await readAll(again)).length).toBe(index === 5 ? 100_000 : 150_000)
      expect(namesIn(disk)).toHaveLength(1)
    }
  })

  test('a snapshot of another region or with missing data is not used', async () => {
    const disk = newDisk()
    const store = await openStore(disk)
    const { path } = (await store.save({ last: { index: 5, term: 1 }, membership }, pieces(bytesOf(100)), never))!
    const other = await openStore(disk, 8)
    expect(other.newest).toBeUndefined()
    expect(other.damage).toMatchObject({ code: 'RAFT_SNAPSHOT_DAMAGED', details: { path } })
    const file = await disk.open(path, { mode: 'open' })
    await file.truncate((await file.size()) - 1)
    expect((await openStore(disk)).damage).toMatchObject({ code: 'RAFT_SNAPSHOT_DAMAGED' })
  })

  test('a snapshot with any wrong bit is reported as damaged', async () => {
    const disk = newDisk()
    const store = await openStore(disk)
    const saved = (await store.save({ last: { index: 5, term: 1 }, membership }, pieces(bytesOf(70_000)), never))!
    const sound = await disk.readFile(saved.path)
    const file = await disk.open(saved.path, { mode: 'open' })
    await fc.assert(
      fc.asyncProperty(fc.nat(sound.length - 1), fc.nat(7), async (position, bit) => {
        await file.write(position, Uint8Array.of(sound[position]! ^ (1 << bit)))
        const again = await openStore(disk)
        const damage = again.newest === undefined ? again.damage : await again.findDamage(again.newest)
        await file.write(position, sound.subarray(position, position + 1))
        expect(damage).toBeDefined()
      }),
      {
        numRuns: 60,
        examples: [
          [0, 0],
          [4, 0],
          [8, 3],
          [12, 0],
          [50, 1],
          [sound.length - 1, 7],
        ],
      },
    )
    expect(await store.findDamage(saved)).toBeUndefined()
  })
})

describe('SnapshotVerifier', () => {
  const file = (async () => {
    const disk = newDisk()
    const store = await openStore(disk)
    const saved = (await store.save({ last: { index: 5, term: 1 }, membership }, pieces(bytesOf(150_000)), never))!
    return { bytes: await disk.readFile(saved.path), id: transferIdOf(saved) }
  })()

  test('the verifier accepts a valid snapshot in pieces of any length', async () => {
    const { bytes, id } = await file
    await fc.assert(
      fc.asyncProperty(fc.array(fc.integer({ min: 1, max: 70_000 }), { minLength: 1 }), async (lengths) => {
        const verifier = new SnapshotVerifier('it')
        for (let turn = 0; verifier.receivedBytes < bytes.length; turn += 1) {
          const length = lengths[turn % lengths.length]!
          verifier.update(bytes.subarray(verifier.receivedBytes, verifier.receivedBytes + Math.max(length, 9)))
          await Promise.resolve()
        }
        expect(verifier.isComplete).toBe(true)
        expect(verifier.headerChecksum).toBe(id.checksum)
        expect(verifier.header).toMatchObject({ regionId: 7, last: { index: 5, term: 1 }, membership })
      }),
      { numRuns: 40 },
    )
  })

  test('the verifier detects a wrong bit and continues after the last valid chunk', async () => {
    const { bytes } = await file
    fc.assert(
      fc.property(fc.nat(bytes.length - 1), fc.nat(7), (position, bit) => {
        const damaged = bytes.slice()
        damaged[position]! ^= 1 << bit
        const verifier = new SnapshotVerifier('it')
        expect(() => {
          verifier.update(damaged)
        }).toThrow(
          expect.objectContaining({ code: expect.stringMatching(/^RAFT_SNAPSHOT_(DAMAGED|VERSION)$/) as string }),
        )
        expect(verifier.checkedBytes).toBeLessThanOrEqual(position)
        verifier.rewind()
        verifier.update(bytes.subarray(verifier.receivedBytes))
        expect(verifier.isComplete).toBe(true)
      }),
      {
        numRuns: 100,
        examples: [
          [0, 0],
          [5, 1],
          [bytes.length - 1, 0],
        ],
      },
    )
  })

  test('the verifier refuses data after the end of a snapshot', async () => {
    const { bytes } = await file
    const verifier = new SnapshotVerifier('it')
    verifier.update(bytes)
    expect(() => {
      verifier.update(Uint8Array.of(1))
    }).toThrow(expect.objectContaining({ code: 'RAFT_SNAPSHOT_DAMAGED' }))
  })
})

test('the reference to a snapshot has all bits of its length', () => {
  const stored = { last: { index: 5, term: 1 }, membership: NO_MEMBERS, path: 'it', totalBytes: 100, checksum: 7 }
  expect(matchesSnapshot(stored, toCoreSnapshot(stored))).toBe(true)
  expect(matchesSnapshot(stored, toCoreSnapshot({ ...stored, totalBytes: 2 ** 32 + 100 }))).toBe(false)
})
