import { describe, expect, test } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk, type DiskEvent } from '#base/env/simulated'
import type { Entry } from '#database/raft/core/model/entry'
import { segmentName } from '#database/raft/log/segment'
import { inspectRecords, inspectSegments } from './support/inspect-log'
import { raftLogConformance } from './support/raft-log-conformance'
import { SingleLog, type SingleLogOptions } from './support/single-log'

const DIRECTORY = '/raft/7'
/** Length of a segment's first record. */
const HEADER_BYTES = 72
/** Offset after the first record of the replica. */
const FIRST_ENTRY = HEADER_BYTES + 96
/** The unit in which a disk writes. */
const SECTOR_BYTES = 512
const NO_LIMIT = Number.POSITIVE_INFINITY

const entries = (first: number, last: number, term: number): Entry[] =>
  Array.from({ length: last - first + 1 }, (_, position) => ({
    index: first + position,
    term,
    type: 'command',
    data: new TextEncoder().encode(`${first + position}@${term}`),
  }))

const newDisk = (trace?: (event: DiskEvent) => void) =>
  new SimulatedDisk({ random: new SeededRandom(1), ...(trace !== undefined && { trace }) })

const openLog = async (disk: SimulatedDisk, options: Partial<SingleLogOptions> = {}) => {
  const log = await SingleLog.open({ disk, directory: DIRECTORY, regionId: 7, ...options })
  // Creates the first segment of a new log.
  await log.sync()
  return log
}

const textsOf = async (log: SingleLog) =>
  (await log.readEntries(log.firstIndex, log.lastIndex + 1, NO_LIMIT)).map(({ data }) => new TextDecoder().decode(data))

const filesOf = async (disk: SimulatedDisk) => (await disk.list(DIRECTORY)).map(({ name }) => name)

const names = (...sequences: readonly number[]) => sequences.map(segmentName)

for (const [title, options] of [
  ['SingleLog', {}],
  ['SingleLog with tiny segments and no cache', { segmentBytes: 200, cacheBytes: 0 }],
] as const) {
  let disk = newDisk()
  raftLogConformance(title, {
    create: () => {
      disk = newDisk()
      return openLog(disk, options)
    },
    reopen: () => openLog(disk, options),
  })
}

describe('segments', () => {
  test('numbers segments and closes full ones', async () => {
    const disk = newDisk()
    const log = await openLog(disk, { segmentBytes: 398 })
    for (let index = 1; index <= 12; index += 1) {
      log.append({ entries: entries(index, index, 1) })
      await log.sync()
    }
    expect(await filesOf(disk)).toEqual(names(1, 2, 3))
    expect(log.segments()).toMatchObject([{ firstIndex: 1 }, { firstIndex: 6 }, { firstIndex: 12, bytes: 56 }])
    await log.close()
  })

  test('reads entries that are not cached from disk and checks them', async () => {
    const disk = newDisk()
    const log = await openLog(disk, { segmentBytes: 398, cacheBytes: 0 })
    log.append({ entries: entries(1, 12, 1) })
    await log.sync()
    expect(log.cachedEntries(3, 5, NO_LIMIT)).toBeUndefined()
    expect(await textsOf(log)).toEqual(entries(1, 12, 1).map(({ data }) => new TextDecoder().decode(data)))
    disk.damage(`${DIRECTORY}/${segmentName(2)}`, { position: HEADER_BYTES + 2 * 56 + 48, length: 3 })
    await expect(log.readEntries(8, 9, NO_LIMIT)).rejects.toMatchObject({
      code: 'RAFT_LOG_DAMAGED',
      details: { index: 8 },
    })
    expect(await log.readEntries(9, 10, NO_LIMIT)).toHaveLength(1)
    await log.close()
  })
})

describe('entries that are not applied', () => {
  test('keeps entries of any size cached until they are released', async () => {
    const log = await openLog(newDisk(), { cacheBytes: 0, appliedIndex: 0 })
    log.append({ entries: entries(1, 12, 1) })
    await log.sync()
    expect(log.cachedEntries(1, 13, NO_LIMIT)).toHaveLength(12)
    log.releaseUpTo(4)
    expect(log.cachedEntries(4, 5, NO_LIMIT)).toBeUndefined()
    expect(log.cachedEntries(5, 13, NO_LIMIT)).toHaveLength(8)
    log.releaseUpTo(2)
    expect(log.cachedEntries(5, 13, NO_LIMIT)).toHaveLength(8)
    await log.close()
  })

  test('keeps released entries cached until they are durable', async () => {
    const log = await openLog(newDisk(), { cacheBytes: 0, appliedIndex: 0 })
    log.append({ entries: entries(1, 3, 1) })
    log.releaseUpTo(3)
    expect(log.cachedEntries(1, 4, NO_LIMIT)).toHaveLength(3)
    await log.sync()
    expect(log.cachedEntries(1, 4, NO_LIMIT)).toBeUndefined()
    await log.close()
  })

  test('unapplied entries loads entries that are not applied when the log is opened', async () => {
    const disk = newDisk()
    const log = await openLog(disk, { segmentBytes: 398 })
    log.append({ entries: entries(1, 12, 1) })
    await log.close()
    const again = await openLog(disk, { cacheBytes: 0, appliedIndex: 3 })
    expect(again.cachedEntries(3, 4, NO_LIMIT)).toBeUndefined()
    expect(again.cachedEntries(4, 13, NO_LIMIT)).toHaveLength(9)
    again.releaseUpTo(12)
    expect(again.cachedEntries(12, 13, NO_LIMIT)).toBeUndefined()
    await again.close()
  })
})

test('a new log that begins after a snapshot needs only one file and one sync of it', async () => {
  const operations: string[] = []
  const disk = newDisk(({ operation }) => {
    operations.push(operation)
  })
  const options = { disk, directory: DIRECTORY, regionId: 7 }
  const log = await SingleLog.open(options)
  operations.length = 0
  log.append({ reset: { index: 5, term: 2 }, hardState: { term: 2, vote: 0, commit: 5 } })
  await log.sync()
  expect(operations.sort()).toEqual(['create', 'sync', 'sync-directory', 'truncate', 'write'])
  disk.crash({ writes: 'none', names: 'none' })
  const recovered = await SingleLog.open(options)
  expect([recovered.mark, recovered.hardState]).toEqual([
    { index: 5, term: 2 },
    { term: 2, vote: 0, commit: 5 },
  ])
  await recovered.close()
})

describe('group commit', () => {
  test('shares one sync between proposals that wait at the same time', async () => {
    const operations: string[] = []
    const disk = newDisk(({ operation, path }) =>
      operations.push(`${operation} ${path.includes('log_') ? 'segment' : 'other'}`),
    )
    const log = await openLog(disk)
    operations.length = 0
    // Two rounds: callers resolved together must share the next sync, too.
    let next = 1
    const propose = async () => {
      for (let round = 0; round < 2; round += 1) {
        log.append({ entries: entries(next, next, 1) })
        next += 1
        await log.sync()
      }
    }
    await Promise.all(Array.from({ length: 256 }, propose))
    expect(operations).toEqual(['write segment', 'sync segment', 'write segment', 'sync segment'])
    expect(log.savedIndex).toBe(512)
    await log.close()
  })

  test('reports nothing as durable after a failed sync, and refuses all further changes', async () => {
    const disk = newDisk()
    const log = await openLog(disk)
    log.append({ entries: entries(1, 2, 1) })
    await log.sync()
    disk.faults.add({ operations: ['sync'], fault: { kind: 'fail', extent: 'part' }, count: 1 })
    log.append({ entries: entries(3, 3, 1) })
    const first = log.sync()
    const second = log.sync()
    await expect(first).rejects.toMatchObject({ code: 'RAFT_LOG_FAILED' })
    await expect(second).rejects.toMatchObject({ code: 'RAFT_LOG_FAILED' })
    // The message must include the reason, because the program's log does not print the cause.
    await expect(second).rejects.toThrow(/cannot be written.*sync.*log_/)
    await expect(log.sync()).rejects.toMatchObject({ code: 'RAFT_LOG_FAILED' })
    expect(log.savedIndex).toBe(2)
    expect(() => {
      log.append({ entries: entries(4, 4, 1) })
    }).toThrow(expect.objectContaining({ code: 'RAFT_LOG_FAILED' }))
    await expect(log.close()).rejects.toMatchObject({ code: 'RAFT_LOG_FAILED' })
    const again = await openLog(disk)
    expect((await textsOf(again)).slice(0, 2)).toEqual(['1@1', '2@1'])
    await again.close()
  })
})

describe('log recovery', () => {
  const open = `${DIRECTORY}/${segmentName(1)}`

  /** Three batches, the last with two entries, on a disk whose process ended without closing the log. */
  async function crashed(): Promise<SimulatedDisk> {
    const disk = newDisk()
    const log = await openLog(disk)
    for (const batch of [entries(1, 2, 1), entries(3, 4, 1), entries(5, 6, 1)]) {
      log.append({ entries: batch })
      await log.sync()
    }
    disk.endProcess()
    return disk
  }

  async function overwrite(
    disk: SimulatedDisk,
    path: string,
    change: (bytes: Uint8Array) => Uint8Array,
  ): Promise<void> {
    await disk.replaceFile(path, change(Uint8Array.from(await disk.readFile(path))))
  }

  test.each([
    ['inside its payload', 3],
    ['inside its header', 30],
    ['before its first byte', 56],
  ])('removes an incomplete last record that ends %s, and saves its bytes', async (_where, missing) => {
    const disk = await crashed()
    await overwrite(disk, open, (bytes) => bytes.slice(0, bytes.length - missing))
    const log = await openLog(disk)
    expect(await textsOf(log)).toEqual(['1@1', '2@1', '3@1', '4@1', '5@1'])
    const offset = FIRST_ENTRY + 5 * 56
    if (missing === 56) expect(log.recovered).toBeUndefined()
    else {
      expect(log.recovered).toMatchObject({ offset, bytes: 56 - missing })
      expect(await filesOf(disk)).toContain(`${segmentName(1)}.damaged-at-${offset}`)
    }
    log.append({ entries: entries(6, 7, 2) })
    await log.close()
    const again = await openLog(disk)
    expect((await textsOf(again)).slice(5)).toEqual(['6@2', '7@2'])
    await again.close()
  })

  test('opens on a full disk, where it cannot save the bytes of an interrupted write', async () => {
    const disk = await crashed()
    await overwrite(disk, open, (bytes) => bytes.slice(0, bytes.length - 3))
    disk.faults.add({ operations: ['write'], fault: { kind: 'fail', code: 'DISK_FULL' }, count: 1 })
    const log = await openLog(disk)
    expect(await textsOf(log)).toEqual(['1@1', '2@1', '3@1', '4@1', '5@1'])
    await log.close()
  })

  /** The log of `crashed` with another batch of two long entries at offset 504. */
  async function crashedWithLongBatch(): Promise<SimulatedDisk> {
    const disk = await crashed()
    const log = await openLog(disk)
    const long = { index: 7, term: 1, type: 'command' as const, data: new Uint8Array(2000).fill(1) }
    log.append({ entries: [long, { ...long, index: 8 }] })
    await log.sync()
    disk.endProcess()
    return disk
  }

  test('removes off an incomplete batch of which only later sectors were written', async () => {
    const disk = await crashedWithLongBatch()
    await overwrite(disk, open, (bytes) => bytes.fill(0, 512, 1024))
    const log = await openLog(disk)
    expect(log.recovered).toMatchObject({ offset: 504, bytes: 4096 })
    expect(log.lastIndex).toBe(6)
    await log.close()
  })

  test('refuses changed bytes in the last batch that a crash cannot explain', async () => {
    const disk = await crashedWithLongBatch()
    disk.damage(open, { position: 700, length: 1 })
    await expect(openLog(disk)).rejects.toMatchObject({ code: 'RAFT_LOG_DAMAGED', details: { offset: 504 } })
  })

  test('refuses damage before later durable records, names file and offset, and changes nothing', async () => {
    for (const offset of [FIRST_ENTRY + 56 + 8, FIRST_ENTRY + 56 + 50, 40]) {
      const disk = await crashed()
      disk.damage(open, { position: offset, length: 1 })
      const before = await disk.readFile(open)
      const start = offset < HEADER_BYTES ? 0 : FIRST_ENTRY + 56
      await expect(openLog(disk)).rejects.toMatchObject({
        code: 'RAFT_LOG_DAMAGED',
        details: { path: open, offset: start },
      })
      expect(await disk.readFile(open)).toEqual(before)
      expect(await filesOf(disk)).toHaveLength(1)
    }
  })

  test('refuses a damaged last record in a properly closed log', async () => {
    const disk = newDisk()
    const log = await openLog(disk)
    log.append({ entries: entries(1, 3, 1) })
    await log.close()
    disk.damage(open, { position: FIRST_ENTRY + 2 * 56 + 49, length: 1 })
    await expect(openLog(disk)).rejects.toMatchObject({
      code: 'RAFT_LOG_DAMAGED',
      details: { offset: FIRST_ENTRY + 2 * 56 },
    })
  })

  test.each([
    [
      'a truncated closed segment',
      async (disk: SimulatedDisk, path: string) => overwrite(disk, path, (bytes) => bytes.slice(0, FIRST_ENTRY + 56)),
    ],
    ['a missing closed segment', async (disk: SimulatedDisk, path: string) => disk.remove(path)],
    [
      'a damaged closed segment',
      (disk: SimulatedDisk, path: string) => Promise.resolve(disk.damage(path, { position: 200, length: 1 })),
    ],
  ])('refuses a log with %s', async (_what, harm) => {
    for (const name of names(1, 2)) {
      const disk = newDisk()
      const log = await openLog(disk, { segmentBytes: 398 })
      log.append({ entries: entries(1, 12, 1) })
      await log.close()
      await harm(disk, `${DIRECTORY}/${name}`)
      await expect(openLog(disk)).rejects.toMatchObject({ code: 'RAFT_LOG_DAMAGED' })
    }
  })

  // A system may consider pages and names written although writing them failed. A later successful sync does not cover
  // them.
  const failsOnce = { kind: 'fail', extent: 'none' } as const

  async function checkSurvivesPowerLossAfter(disk: SimulatedDisk): Promise<void> {
    disk.endProcess()
    const again = await openLog(disk)
    const found = await textsOf(again)
    again.append({ hardState: { term: 4, vote: 1, commit: 0 } })
    again.append({ entries: entries(again.lastIndex + 1, again.lastIndex + 1, 4) })
    await again.sync()
    disk.crash({ writes: 'none', names: 'none' })
    const third = await openLog(disk)
    expect((await textsOf(third)).slice(0, -1)).toEqual(found)
    await third.close()
  }

  test('rewrites data that a failed sync has dropped before it appends to the log', async () => {
    const disk = newDisk()
    const log = await openLog(disk)
    log.append({ entries: entries(1, 2, 1) })
    await log.sync()
    disk.faults.add({ operations: ['sync'], fault: failsOnce, count: 1 })
    log.append({ entries: entries(3, 4, 1) })
    await expect(log.sync()).rejects.toMatchObject({ code: 'RAFT_LOG_FAILED' })
    await checkSurvivesPowerLossAfter(disk)
  })

  test('makes a name durable again that a failed directory sync has dropped', async () => {
    const disk = newDisk()
    disk.faults.add({ operations: ['sync-directory'], path: DIRECTORY, fault: failsOnce, count: 1 })
    await expect(openLog(disk)).rejects.toMatchObject({ code: 'RAFT_LOG_FAILED' })
    await checkSurvivesPowerLossAfter(disk)
  })
})

describe('log inspection', () => {
  test('lists segments and reads records while the log is being written', async () => {
    const disk = newDisk()
    const log = await openLog(disk, { segmentBytes: 398 })
    log.append({ hardState: { term: 1, vote: 3, commit: 0 }, entries: entries(1, 7, 1) })
    await log.sync()
    const segments = await inspectSegments(disk, DIRECTORY)
    expect(segments.map(({ name }) => name)).toEqual(names(1, 2))
    const first = await inspectRecords(disk, DIRECTORY, segments[0]?.name ?? '', 0, 4)
    expect(first.records.map(({ typeName, header }) => [typeName, header?.index])).toEqual([
      ['segmentHeader', 1],
      ['replica', 0],
      ['hardState', 0],
      ['entryNormal', 1],
    ])
    expect(first.records.slice(1).every((record) => record.payloadHolds && record.continuesChain === true)).toBe(true)
    expect(new TextDecoder().decode(first.records[3]?.payload)).toBe('1@1')
    const rest = await inspectRecords(disk, DIRECTORY, segments[0]?.name ?? '', first.nextOffset ?? 0, 100)
    expect(rest.records.map(({ typeName }) => typeName)).toEqual([
      'entryNormal',
      'entryNormal',
      'entryNormal',
      'trailer',
    ])
    expect(rest.nextOffset).toBeUndefined()
    disk.damage(`${DIRECTORY}/${segments[0]?.name ?? ''}`, {
      position: (first.records[3]?.offset ?? 0) + 48,
      length: 1,
    })
    const damaged = await inspectRecords(disk, DIRECTORY, segments[0]?.name ?? '', 0, 4)
    expect(damaged.records.map((record) => record.payloadHolds)).toEqual([true, true, true, false])
    await log.close()
  })
})

describe('after an orderly end', () => {
  test('only reads until there is something to write', async () => {
    const events: DiskEvent[] = []
    const disk = newDisk((event) => events.push(event))
    const log = await openLog(disk)
    log.append({ entries: entries(1, 3, 1) })
    await log.close()
    events.length = 0
    const idle = await openLog(disk)
    await idle.close()
    expect(new Set(events.map(({ operation }) => operation))).toEqual(
      new Set(['list', 'open', 'size', 'read', 'close']),
    )
    const reopened = await openLog(disk)
    reopened.append({ entries: entries(4, 4, 1) })
    await reopened.close()
    expect(await textsOf(await openLog(disk))).toEqual(['1@1', '2@1', '3@1', '4@1'])
  })

  test('survives a power loss that interrupts the next write, at every position in a sector', async () => {
    for (let length = 0; length < SECTOR_BYTES; length += 8) {
      const disk = newDisk()
      const log = await openLog(disk)
      const [first, ...later] = entries(1, 3, 1).map((entry) => ({ ...entry, data: new Uint8Array(length).fill(1) }))
      log.append({ entries: first === undefined ? [] : [first] })
      await log.close()
      const [file = ''] = await filesOf(disk)
      const path = `${DIRECTORY}/${file}`
      const before = await disk.readFile(path)
      const writing = await openLog(disk)
      writing.append({ entries: later })
      await writing.sync()
      disk.crash()
      const torn = await disk.readFile(path)
      // Only the first sector of the write is missing.
      const sector = Math.floor((before.length - 1) / SECTOR_BYTES) * SECTOR_BYTES
      torn.fill(0, sector, sector + SECTOR_BYTES)
      torn.set(before.subarray(sector), sector)
      await disk.replaceFile(path, torn)
      const recovered = await openLog(disk)
      expect(recovered.lastIndex, `entries of ${length} bytes`).toBe(1)
    }
  })
})
