import { describe, expect, test } from 'vitest'
import type { Disk, OpenOptions } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk } from '#base/env/simulated'
import { segmentName, type Segment } from '#database/raft/log/segment'
import { newSegment } from '#database/raft/log/segment-encoder'
import { SpareSegment } from '#database/raft/log/segment-space'
import { inspectRecords } from './support/inspect-log'
import { SingleLog } from './support/single-log'

const DIRECTORY = '/raft/7'
const SEGMENT_BYTES = 760
const HEADER_BYTES = 72

const padded = (index: number) => String(index).padStart(20, '0')
const filesOf = async (disk: SimulatedDisk) => (await disk.list(DIRECTORY)).map(({ name }) => name)

const openLog = (disk: Disk) =>
  SingleLog.open({
    disk,
    directory: DIRECTORY,
    regionId: 7,
    segmentBytes: SEGMENT_BYTES,
    cacheBytes: 0,
    preallocateBytes: 0,
  })

async function put(log: SingleLog, count: number, moreBytes = 0): Promise<void> {
  for (let entry = 0; entry < count; entry += 1) {
    const index = log.lastIndex + 1
    const text = padded(index).slice(4) + ' '.repeat(moreBytes)
    log.append({ entries: [{ index, term: 1, type: 'command', data: new TextEncoder().encode(text) }] })
    await log.sync()
  }
}

const newestSegment = (log: SingleLog) => log.place(log.lastIndex)?.segment ?? ''

/** Puts entries until `count` new segments have begun. */
async function putSegments(log: SingleLog, count: number, moreBytes = 0): Promise<void> {
  for (let begun = 0; begun < count; begun += 1) {
    const before = newestSegment(log)
    while (newestSegment(log) === before) await put(log, 1, moreBytes)
  }
}

const valuesOf = async (log: SingleLog) =>
  (await log.readEntries(log.firstIndex, log.lastIndex + 1, Infinity)).map(({ data }) =>
    Number(new TextDecoder().decode(data)),
  )
const indexesOf = (log: SingleLog) =>
  Array.from({ length: log.lastIndex - log.mark.index }, (_, place) => log.firstIndex + place)

/** A log that has kept the file of its first segment, which was longer by `moreBytes`. */
async function cleaned(disk: SimulatedDisk, moreBytes = 0): Promise<SingleLog> {
  const log = await openLog(disk)
  await put(log, 1, moreBytes)
  await putSegments(log, 4)
  await log.compact(log.lastIndex - 1)
  await putSegments(log, 1)
  await settled(disk)
  return log
}

/** Waits for background work. */
async function settled(disk: SimulatedDisk): Promise<void> {
  for (let turn = 0; turn < 100; turn += 1) await disk.status(DIRECTORY)
}

/** A log with three entries in a segment that uses an old file. */
async function reusing({ seed = 1, moreBytes = 0 } = {}) {
  const disk = new SimulatedDisk({ random: new SeededRandom(seed) })
  const log = await cleaned(disk, moreBytes)
  const filesBefore = await filesOf(disk)
  await putSegments(log, 1)
  await put(log, 2)
  const name = newestSegment(log)
  return { disk, log, filesBefore, name, path: `${DIRECTORY}/${name}` }
}

describe('reuse of an obsolete segment file', () => {
  test('keeps one obsolete file for a later segment and removes the others', async () => {
    const { disk, log, filesBefore, name, path } = await reusing()
    expect(filesBefore).toEqual([segmentName(6), 'log_spare'])
    expect(await filesOf(disk)).toEqual([segmentName(6), name])
    expect((await disk.status(path))?.size).toBeGreaterThan(SEGMENT_BYTES)
    await log.close()
    expect(await filesOf(disk)).not.toContain('log_spare')
  })

  test('does not read old records after the records of the new segment', async () => {
    const { disk, log, name } = await reusing()
    const indexes = indexesOf(log)
    expect(await valuesOf(log)).toEqual(indexes)
    const inspected = await inspectRecords(disk, DIRECTORY, name, 0, 1000)
    expect(inspected.records.map(({ typeName }) => typeName)).toEqual([
      'segmentHeader',
      ...Array<string>(3).fill('entryNormal'),
    ])
    expect(inspected.nextOffset).toBeUndefined()
    disk.crash({})
    const again = await openLog(disk)
    expect(again.recovered).toBeUndefined()
    expect(await valuesOf(again)).toEqual(indexes)
    await put(again, 20)
    await again.close()
    const third = await openLog(disk)
    expect(third.lastIndex).toBe((indexes.at(-1) ?? 0) + 20)
    await third.close()
  })

  test('truncates old data at the start, even after an earlier truncation failed to sync', async () => {
    // The changes that survive differ between seeds.
    for (let seed = 1; seed <= 20; seed += 1) {
      const { disk, log, path } = await reusing({ seed, moreBytes: 400 })
      disk.crash({})
      const fault = { kind: 'fail', code: 'DISK_FULL', extent: 'part' } as const
      const rule = disk.faults.add({ fault, operations: ['sync'], path })
      await expect(openLog(disk)).rejects.toMatchObject({ code: 'DISK_FULL' })
      rule.remove()
      const again = await openLog(disk)
      await put(again, 20)
      disk.crash({ writes: 'none', names: 'none' })
      const third = await openLog(disk)
      expect(third.lastIndex, `seed ${seed}`).toBe(log.lastIndex + 20)
      await third.close()
    }
  })

  test('truncates old data when the new segment is closed', async () => {
    const { disk, log, name, path } = await reusing()
    await log.close()
    const { records } = await inspectRecords(disk, DIRECTORY, name, 0, 1000)
    expect(records.at(-1)?.typeName).toBe('trailer')
    expect((await disk.status(path))?.size).toBe(records.reduce((sum, { length }) => sum + length, 0))
  })

  test('refuses a damaged durable record in a reused file', async () => {
    const { disk, path } = await reusing()
    disk.crash({})
    disk.damage(path, { position: HEADER_BYTES + 48, length: 8 })
    await expect(openLog(disk)).rejects.toMatchObject({
      code: 'RAFT_LOG_DAMAGED',
      details: { path, offset: HEADER_BYTES },
    })
  })

  test('refuses a damaged first record in a reused file', async () => {
    const { disk, path } = await reusing()
    disk.crash({})
    disk.damage(path, { position: 8, length: 8 })
    await expect(openLog(disk)).rejects.toMatchObject({ code: 'RAFT_LOG_DAMAGED', details: { path, offset: 0 } })
  })

  test.each([true, false])(
    'never restores the old name with new content (write and sync separate: %s)',
    async (apart) => {
      const events: string[] = []
      const disk = new SimulatedDisk({
        random: new SeededRandom(1),
        trace: ({ operation, path }) => events.push(`${operation} ${path.slice(DIRECTORY.length + 1)}`),
      })
      const log = await cleaned(disk)
      while (!events.includes('open log_spare')) {
        const entry = { index: log.lastIndex + 1, term: 1, type: 'command', data: new Uint8Array(16) } as const
        log.append({ entries: [entry] })
        await log.sync(apart ? () => undefined : undefined)
      }
      const segment = newestSegment(log)
      // Sync the directory, make the first record durable under the spare name, then rename the file.
      expect(events.slice(events.lastIndexOf('open log_spare') - 1)).toEqual([
        'sync-directory ',
        'open log_spare',
        'write log_spare',
        'sync log_spare',
        'rename log_spare',
        `open ${segment}`,
        'close log_spare',
        'sync-directory ',
        ...(apart ? [`sync ${segment}`] : []),
      ])
      await log.close()
    },
  )

  test('removes the spare file at the start after a crash', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) })
    await cleaned(disk)
    disk.endProcess()
    expect(await filesOf(disk)).toContain('log_spare')
    const again = await openLog(disk)
    expect(await filesOf(disk)).not.toContain('log_spare')
    await again.close()
  })

  test('does not mistake an incomplete batch in a reused file for damage', async () => {
    const { disk, log, name, path } = await reusing()
    const { lastIndex } = log
    const before = await disk.readFile(path)
    const { length } = await inspectRecords(disk, DIRECTORY, name, 0, 1000).then(({ records }) => ({
      length: records.reduce((sum, record) => sum + record.length, 0),
    }))
    const big = (index: number) => ({
      index,
      term: 1,
      type: 'command' as const,
      data: new Uint8Array(90).fill(index),
    })
    log.append({ entries: [big(lastIndex + 1), big(lastIndex + 2), big(lastIndex + 3)] })
    await log.sync()
    disk.endProcess()
    // Only the second and third record of the batch were written.
    const torn = Uint8Array.from(await disk.readFile(path))
    torn.set(before.subarray(length, length + 144), length)
    await disk.replaceFile(path, torn)
    const again = await openLog(disk)
    expect(again.recovered).toMatchObject({ offset: length, bytes: 3 * 144 })
    expect(again.lastIndex).toBe(lastIndex)
    await again.close()
  })

  test('reports entries as compacted to a reader whose segment file is being reused', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) })
    const opened = signal()
    const mayGoOn = signal()
    let hasRead = false
    const slow = new Proxy(disk, {
      get(target, name) {
        if (name !== 'open') return bound(target, name)
        return async (path: string, options: OpenOptions) => {
          const file = await target.open(path, options)
          // Only the first read is slow.
          if (options.readOnly !== true || hasRead) return file
          hasRead = true
          return new Proxy(file, {
            get: (inner, part) =>
              part !== 'read'
                ? bound(inner, part)
                : async (position: number, length: number) => {
                    opened.give()
                    await mayGoOn.given
                    return await inner.read(position, length)
                  },
          })
        }
      },
    })
    const log = await openLog(slow)
    await put(log, 1)
    await putSegments(log, 4)
    const read = log.readEntries(3, 5, Infinity)
    await opened.given
    await log.compact(log.lastIndex - 1)
    await putSegments(log, 1)
    await settled(disk)
    await putSegments(log, 2)
    mayGoOn.give()
    await expect(read).rejects.toMatchObject({ code: 'RAFT_LOG_COMPACTED' })
    await log.close()
  })
})

describe('a file that was claimed', () => {
  test('a claimed file does not replace a reserved file', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) })
    const spare = new SpareSegment(disk, '/', 2)
    const segments = [1, 2, 3].map((sequence) => ({
      ...newSegment(sequence),
      writtenBytes: sequence,
    }))
    for (const { name, writtenBytes } of segments) await disk.replaceFile(`/${name}`, new Uint8Array(writtenBytes))
    const [short, first, second] = segments as [Segment, Segment, Segment]
    await spare.discard(short)
    expect(spare.claim()).toBe(0)
    await spare.discard(first)
    expect(spare.claim()).toBe(2)
    expect(spare.claim()).toBe(0)
    await spare.discard(second)
    expect((await disk.list('/')).map(({ name }) => name)).toEqual(['log_spare'])
    expect((await disk.status('/log_spare'))?.size).toBe(2)
  })
})

function signal() {
  const emitter = new EventTarget()
  const given = new Promise((resolve) => {
    emitter.addEventListener('given', resolve)
  })
  return { given, give: () => emitter.dispatchEvent(new Event('given')) }
}

function bound<T extends object>(target: T, name: string | symbol): unknown {
  const value: unknown = Reflect.get(target, name)
  return typeof value === 'function' ? (value.bind(target) as unknown) : value
}
