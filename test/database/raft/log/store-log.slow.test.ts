import { describe, expect, test } from 'vitest'
import type { DiskFile, OpenOptions } from '#base/env'
import { ForwardingDisk } from '#base/env/forwarding-disk'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk, type DiskEvent } from '#base/env/simulated'
import type { Entry } from '#database/raft/core/model/entry'
import type { RaftLogStore } from '#database/raft/log/raft-log-store'
import type { RegionLog } from '#database/raft/log/region-log'
import { StoreLog, type StoreLogOptions } from '#database/raft/log/store-log'
import { raftLogConformance } from './support/raft-log-conformance'

const newDisk = (trace?: (event: DiskEvent) => void) =>
  new SimulatedDisk({ random: new SeededRandom(1), ...(trace !== undefined && { trace }) })
const openStore = (disk: SimulatedDisk, options: Partial<StoreLogOptions> = {}) =>
  StoreLog.open({ disk: disk.mount(), directory: '/raft', ...options })

const entry = (index: number, data = new Uint8Array(16)): Entry => ({ index, term: 1, type: 'command', data })

async function put(log: RaftLogStore, count = 1, bytes = 16): Promise<void> {
  for (let left = count; left > 0; left -= 1) {
    log.append({ entries: [entry(log.lastIndex + 1, new Uint8Array(bytes).fill(log.lastIndex + 1))] })
    await log.sync()
  }
}

/** With a region before and one after the tested one, which write whenever it does. */
for (const [title, options] of [
  ['A log among others', {}],
  ['A log among others with tiny segments and no cache', { segmentBytes: 400, cacheBytes: 0 }],
] as const) {
  let disk = newDisk()
  const open = async (): Promise<RaftLogStore> => {
    const store = await openStore(disk, options)
    const before = await store.openRegion(1)
    const log = await store.openRegion(2)
    const after = await store.openRegion(3)
    const append = log.append.bind(log)
    log.append = (update) => {
      for (const other of [before, after])
        if (store.failure === undefined) other.append({ entries: [entry(other.lastIndex + 1)] })
      append(update)
    }
    const close = log.close.bind(log)
    log.close = () => close().then(() => store.close())
    return log
  }
  raftLogConformance(title, {
    create: () => {
      disk = newDisk()
      return open()
    },
    reopen: open,
  })
}

describe('the log of a store', () => {
  test('syncs once for regions that write at the same time', async () => {
    const operations: string[] = []
    const disk = newDisk(({ operation }) => operations.push(operation))
    const store = await openStore(disk)
    const logs = await Promise.all(Array.from({ length: 100 }, (_, region) => store.openRegion(region + 1)))
    await Promise.all(logs.map((log) => put(log)))
    operations.length = 0
    await Promise.all(logs.map((log) => put(log)))
    expect(operations).toEqual(['write', 'sync'])
    await store.close()
  })

  describe('with 3 MB of removed replicas, which do not fill a segment,', () => {
    const bytesOn = (disk: SimulatedDisk) =>
      [...disk.visibleFiles().values()].reduce((sum, { length }) => sum + length, 0)

    /** @param onEvent is called for each operation of the disk from the removal on */
    async function fillAndRemove(onEvent?: (disk: SimulatedDisk) => void): Promise<SimulatedDisk> {
      let isRemoving = false
      const disk = newDisk(() => isRemoving && onEvent?.(disk))
      const store = await openStore(disk)
      await put(await store.openRegion(1), 3)
      const regionIds = Array.from({ length: 12 }, (_, position) => position + 2)
      for (const regionId of regionIds) {
        const log = await store.openRegion(regionId)
        await put(log, 1, 250_000)
        await log.close()
      }
      isRemoving = true
      await Promise.all(regionIds.map((regionId) => store.remove(regionId)))
      await expect.poll(() => bytesOn(disk)).toBeLessThan(10_000)
      await store.close()
      return disk
    }

    test('frees their space without further writes', async () => {
      const store = await openStore(await fillAndRemove())
      expect([...store.replicas].map(({ positions }) => positions.lastIndex)).toEqual([3])
    })

    test('keeps the others in a power loss at any moment, and frees the space at the next start', async () => {
      const forks: SimulatedDisk[] = []
      await fillAndRemove((disk) => forks.push(disk.fork({ random: new SeededRandom(forks.length) })))
      for (const disk of forks) {
        disk.crash()
        const store = await openStore(disk)
        expect((await store.openRegion(1)).lastIndex).toBe(3)
        if ([...store.replicas].length === 1) expect(bytesOn(disk)).toBeLessThan(1_100_000)
        await store.close()
      }
    })
  })

  test('removes old files once more than half of the log is obsolete, and keeps needed entries', async () => {
    const disk = newDisk()
    const store = await openStore(disk, { segmentBytes: 2_000, cacheBytes: 0 })
    const busy = await store.openRegion(1)
    const idle = await store.openRegion(2)
    await put(idle, 3)
    idle.append({ hardState: { term: 7, vote: 3, commit: 2 } })
    for (let round = 0; round < 20; round += 1) {
      await put(busy, 20)
      await busy.compact(busy.lastIndex - 2)
    }
    await store.close()
    const files = (await disk.list('/raft')).map(({ name }) => name)
    expect(files.length).toBeLessThan(5)
    expect(files).not.toContain('log_0000000000000001')
    const again = await openStore(disk)
    const busyAgain = await again.openRegion(1)
    const idleAgain = await again.openRegion(2)
    expect([busyAgain.mark.index, busyAgain.lastIndex]).toEqual([398, 400])
    expect(idleAgain.hardState).toEqual({ term: 7, vote: 3, commit: 2 })
    expect((await idleAgain.readEntries(1, 4, Infinity)).map(({ data }) => data[0])).toEqual([1, 2, 3])
  })

  test('leaves a large copy for an idle moment, so that it does not delay a start', async () => {
    const disk = newDisk()
    const fileNames = async () => (await disk.list('/raft')).map(({ name }) => name)
    const store = await openStore(disk)
    const log = await store.openRegion(1)
    await put(log, 7, 3 * 1024 * 1024)
    await log.compact(4)
    await store.close()
    const again = await openStore(disk)
    expect(await fileNames()).toEqual(['log_0000000000000001'])
    await again.shrink()
    expect(await fileNames()).toEqual(['log_0000000000000002'])
    await again.close()
  })

  test('keeps growing if nothing can be removed', async () => {
    const disk = newDisk()
    const store = await openStore(disk, { segmentBytes: 2_000 })
    await put(await store.openRegion(1), 200)
    expect((await disk.list('/raft')).length).toBeGreaterThan(5)
    await store.close()
  })

  test('does not mistake a copy that a power loss interrupted for damage', async () => {
    for (let seed = 1; seed <= 60; seed += 1) {
      const disk = new SimulatedDisk({ random: new SeededRandom(seed) })
      const store = await openStore(disk, { preallocateBytes: 0 })
      const log = await store.openRegion(1)
      await put(log, 10, 1_000)
      await log.copyToEnd()
      await store
        .sync(() => {
          disk.crash({ tearProbability: 0.9 })
        })
        .catch(() => undefined)
      const again = await (await openStore(disk)).openRegion(1)
      expect(again.lastIndex, `seed ${seed}`).toBe(10)
    }
  })

  test('reads old entries while it begins a new file', async () => {
    for (let turns = 0; turns < 40; turns += 1) {
      const store = await openStore(newDisk(), { segmentBytes: 3_000, cacheBytes: 0 })
      const log = await store.openRegion(1)
      const other = await store.openRegion(2)
      await put(log, 5)
      let isDone = false
      const writing = put(other, 60).then(() => (isDone = true))
      for (let turn = 0; turn < turns; turn += 1) await Promise.resolve()
      while (!isDone) expect(await log.readEntries(1, 6, Infinity)).not.toHaveLength(0)
      await writing
      await store.close()
    }
  })

  test('stays short while regions are written, cut, opened and closed during the copies', async () => {
    const warnings: string[] = []
    const disk = newDisk()
    const options = { segmentBytes: 5_000, onWarning: ({ message }: Error) => warnings.push(message) }
    const store = await openStore(disk, { ...options, cacheBytes: 3_000 })
    const garbage = await store.openRegion(1)
    let log = await store.openRegion(2)
    for (let round = 0; round < 150; round += 1) {
      const writing = put(garbage, 5, 300).then(() => garbage.compact(garbage.lastIndex - 1))
      await put(log, 3, 200)
      if (round % 5 === 0) await log.compact(log.lastIndex - 10)
      if (round % 7 === 0) {
        await log.close()
        log = await store.openRegion(2, log.lastIndex - 5)
      }
      await writing
    }
    const entries = await log.readEntries(log.firstIndex, log.lastIndex + 1, Infinity)
    expect(entries.map(({ index }) => index)).toEqual(entries.map((_, place) => log.firstIndex + place))
    await store.close()
    expect(warnings).toEqual([])
    expect((await disk.list('/raft')).length).toBeLessThan(10)
  })

  test('copies a region that is written while its old entries are read', async () => {
    const disk = newDisk().mount()
    const written: RegionLog[] = []
    const busy = new (class extends ForwardingDisk {
      override async open(path: string, options: OpenOptions): Promise<DiskFile> {
        if (options.readOnly === true) for (const each of written) await put(each)
        return super.open(path, options)
      }
    })(() => disk)
    const store = await StoreLog.open({ disk: busy, directory: '/raft', segmentBytes: 1_000, cacheBytes: 0 })
    const log = await store.openRegion(1)
    written.push(log)
    await put(log, 50)
    await log.copyToEnd()
    expect(log.lastIndex).toBeGreaterThan(50)
    expect(log.segments()).toHaveLength(1)
    expect((await log.readEntries(1, log.lastIndex + 1, Infinity)).map(({ data }) => data[0])).toEqual(
      Array.from({ length: log.lastIndex }, (_, index) => index + 1),
    )
    await store.close()
  })

  test('does not copy if the disk has too little space, or if a region has too many entries', async () => {
    for (const [options, capacityBytes] of [
      [{}, 28_000],
      [{ maxCopyBytes: 1_000 }, 1_000_000],
    ] as const) {
      const disk = new SimulatedDisk({ random: new SeededRandom(1), capacityBytes })
      const store = await openStore(disk, { segmentBytes: 4_000, preallocateBytes: 0, ...options })
      const busy = await store.openRegion(1)
      const idle = await store.openRegion(2)
      await put(idle, 1, 6_000)
      for (let round = 0; round < 6; round += 1) {
        await put(busy, 20, 100)
        await busy.compact(busy.lastIndex - 2)
      }
      expect(store.failure).toBeUndefined()
      expect(idle.segments()).toMatchObject([{ name: 'log_0000000000000001' }])
      await store.close()
    }
  })

  test('continues if an old file cannot be removed at once, and removes it later', async () => {
    for (const operation of ['remove', 'rename'] as const) {
      const disk = newDisk()
      const store = await openStore(disk, { segmentBytes: 2_000 })
      const log = await store.openRegion(1)
      disk.faults.add({ operations: [operation], fault: { kind: 'fail' }, count: 1 })
      for (let round = 0; round < 20; round += 1) {
        await put(log, 20)
        await log.compact(log.lastIndex - 2)
      }
      await store.close()
      expect((await disk.list('/raft')).length).toBeLessThan(5)
    }
  })

  test('stops all regions after a failed write, and reports it once', async () => {
    const disk = newDisk()
    const failures: string[] = []
    const store = await openStore(disk, { onFailure: ({ code }) => failures.push(code) })
    const first = await store.openRegion(1)
    const second = await store.openRegion(2)
    await put(first)
    await put(second)
    disk.faults.add({ operations: ['sync'], fault: { kind: 'fail' }, count: 1 })
    await expect(put(first)).rejects.toMatchObject({ code: 'RAFT_LOG_FAILED' })
    await expect(put(second)).rejects.toMatchObject({ code: 'RAFT_LOG_FAILED' })
    expect(failures).toEqual(['RAFT_LOG_FAILED'])
  })

  test('refuses to start without its oldest file, and names it', async () => {
    const disk = newDisk()
    const store = await openStore(disk, { segmentBytes: 500 })
    await put(await store.openRegion(1), 30)
    await store.close()
    await disk.remove('/raft/log_0000000000000001')
    await expect(openStore(disk)).rejects.toMatchObject({
      code: 'RAFT_LOG_DAMAGED',
      message: expect.stringContaining('log_0000000000000001'),
    })
  })
})

test('a segment that was continued after a restart ends at its closing record, even if the system had reported a wrong length', async () => {
  const disk = newDisk()
  const options = { segmentBytes: 1_000 }
  const first = await openStore(disk, options)
  await put(await first.openRegion(1))
  await first.close()

  const second = await openStore(disk, options)
  const log = await second.openRegion(1)
  // After a failed sync, the system may forget a truncation at any time. The rest of a reused file is then back.
  const [path = ''] = [...disk.visibleFiles().keys()].filter((name) => name.startsWith('/raft/log_0'))
  const file = await disk.mount().open(path, { mode: 'open' })
  await file.write(2_000, new Uint8Array(100).fill(7))
  await file.close()
  await put(log, 20)
  await second.close()

  expect((await (await openStore(disk, options)).openRegion(1)).lastIndex).toBe(21)
})
