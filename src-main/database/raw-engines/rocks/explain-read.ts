// RocksDB does not say which files a read has used. Its statistics count filters and blocks, and the files have their
// ranges and indexes. Together they give the path. A fact that neither settles is `unknown`.

import type RocksDB from 'rocksdb-native'
import { compareBytes, areSameBytes, keyAfter } from '#base/bytes/bytes'
import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import type { ReadOutcome, ReadPath, ReadPlace, TableBlock } from '#database/model/raw-engine-work'
import { TableFile, UnreadableBytes } from '../native-files/table-file'
import type { SstFile } from '../raw-engine-properties'
import { candidateFiles, countRead, listFiles, type ReadCounts } from './locate-key'
import { NativeIterator } from './rocks-internals'

const MAX_ATTEMPTS = 3

/** Explains a seek for the first key of a range, and a point read of that key. Undefined if the files keep changing meanwhile. */
export async function explainRead(
  session: RocksDB,
  range: KeyRange,
  disk: Disk,
  directory: string,
): Promise<ReadPath | undefined> {
  const readVersion = () => session.getProperty('rocksdb.current-super-version-number')
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const version = await readVersion()
    const path = await explainOnce(session, range, disk, directory)
    if ((await readVersion()) === version) return path
  }
  return undefined
}

async function explainOnce(session: RocksDB, range: KeyRange, disk: Disk, directory: string): Promise<ReadPath> {
  const files = await listFiles(session)
  const key = await seek(session, range)
  const seekCounts = await countRead(session, () => seek(session, range))
  const counts = key && (await countRead(session, () => session.get(key)))
  const candidates = key === undefined ? [] : candidateFiles(files, key)
  const inMemtable =
    key === undefined ? 'absent' : counts === undefined ? 'unknown' : counts.isInMemtable ? 'found' : 'absent'
  const places: ReadPlace[] = [{ level: 0, seek: inMemtable, ...(key && { pointRead: inMemtable }) }]
  for (const [position, file] of files.entries()) {
    const isBefore = (each: SstFile) => compareBytes(each.largestKey, range.start) < 0
    const [previous, next] = [files[position - 1], files[position + 1]].map((each) =>
      file.level > 0 && each?.level === file.level ? each : undefined,
    )
    // The files of a deeper level are sorted, so a seek opens only the first that does not end before its key.
    const isSought = !isBefore(file) && (previous === undefined || isBefore(previous))
    const standsForLevel = isSought || (isBefore(file) && next === undefined)
    if (!standsForLevel && !candidates.includes(file)) continue
    const read = isSought ? await readBlock(disk, directory, file, range.start, key) : undefined
    const isNewest = read?.hasKey === true && places.every((place) => place.seek !== 'found')
    places.push({
      file: file.number,
      level: file.level,
      seek: !isSought ? 'out-of-range' : read === undefined ? 'unknown' : isNewest ? 'found' : 'read',
      ...(key && { pointRead: pointReadOutcome(candidates.indexOf(file), counts, places) }),
      ...(read && { block: read.block }),
    })
  }
  return { key, places, pointReadBlocks: counts?.blocks, seekBlocks: seekCounts?.blocks }
}

/** Returns the first key of a range, with the calls of a cursor whose limit is 1. */
async function seek(session: RocksDB, { start, end }: KeyRange): Promise<Uint8Array | undefined> {
  const iterator = new NativeIterator(session, { gte: start, lt: end }, { reverse: false, values: true, maxEntries: 1 })
  try {
    return (await iterator.read(1))[0]?.key
  } finally {
    await iterator.close()
  }
}

/** @param position the file's position among the candidates, or -1 */
function pointReadOutcome(position: number, counts: ReadCounts | undefined, above: readonly ReadPlace[]): ReadOutcome {
  if (above.some(({ pointRead }) => pointRead === 'found')) return 'not-reached'
  if (position === -1) return 'out-of-range'
  if (counts === undefined) return 'unknown'
  const { filteredFiles, passedFiles } = counts
  if (position === filteredFiles + passedFiles - 1) return 'found'
  if (passedFiles === 1) return 'filtered'
  // The statistics do not say whose filter was wrong.
  return filteredFiles === 0 ? 'false-positive' : 'filtered-or-read'
}

/** Reads the block of a file at which a seek for `start` arrives. Returns undefined if the file is gone or damaged. */
async function readBlock(
  disk: Disk,
  directory: string,
  { number, bytes: size, smallestKey, largestKey }: SstFile,
  start: Uint8Array,
  key: Uint8Array | undefined,
): Promise<{ readonly block: TableBlock; readonly hasKey: boolean } | undefined> {
  try {
    const file = await disk.open(`${directory}/${String(number).padStart(6, '0')}.sst`, {
      mode: 'open',
      readOnly: true,
    })
    try {
      const source = { size, read: (position: number, length: number) => file.read(position, length) }
      const table = await TableFile.open(source, { start: smallestKey, end: keyAfter(largestKey) })
      // The index may name a block whose keys all come before `start`. The seek then continues in the next one.
      for (const [position, block] of table.blocks.entries()) {
        if (compareBytes(block.range.end, start) <= 0) continue
        const entries = await table.readEntries(block)
        if (entries.every((entry) => compareBytes(entry.key, start) < 0) && position + 1 < table.blocks.length) continue
        return {
          block: {
            number: position + 1,
            count: table.blocks.length,
            offset: block.start,
            bytes: block.end - block.start,
          },
          hasKey: key !== undefined && entries.some((entry) => areSameBytes(entry.key, key)),
        }
      }
      return undefined
    } finally {
      await file.close()
    }
  } catch (thrown) {
    // A compaction may have deleted the file. Damage is reported by the reads that need the file.
    if (thrown instanceof UnreadableBytes || thrown instanceof SandboxError) return undefined
    throw thrown
  }
}
