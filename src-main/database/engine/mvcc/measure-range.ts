// Counts the keys of a range and their bytes without reading more than about `maxBytes`. It walks over the versions in
// key order, and counts a key if its newest version is visible. The long values of transactions are read
// alongside, with a second iterator. If the limit ends the walk early, the result says where, and a
// short walk backwards from the end of the range looks for the greatest key.

import type { KeyValue } from '#base/bytes/bytes'
import type { KeyRange } from '#database/model/key-range'
import type { RawReader } from '#database/raw-engines/raw-engine'
import type { RangeMeasure } from '../engine-reader'
import { AscendingReader } from './ascending-reader'
import { firstEntry, NewestVersions, valueBytes } from './newest-versions'
import { decodeVersionKey, encodeRange, keyAfterVersions, versionKeyAt } from './version-codec'
import { versionLayoutOf } from './version-layout'

/** The number of keys at the end of a range that are searched for the greatest visible one. */
const MAX_TRAILING_KEYS = 64
const NEWEST_TS = 2n ** 64n - 1n

interface Totals {
  keyCount: number
  currentBytes: number
  hasUnreadValues?: boolean
}

/** Counts the visible keys of a range and their bytes. Implements `EngineReader.measure`. */
export async function measureRange(
  reader: RawReader,
  range: KeyRange,
  { maxBytes, nowMs }: { readonly maxBytes: number; readonly nowMs: number },
): Promise<RangeMeasure> {
  const encodedRange = encodeRange(range)
  const { columnFamily, isVisible, longValues } = versionLayoutOf(range)
  const iterator = reader.iterate({ range: encodedRange, columnFamily, skipLargeValues: true })
  const versions = new NewestVersions(iterator)
  const longValueReader = longValues && new AscendingReader(reader, longValues.columnFamily, encodedRange.end)
  const totals: Totals = { keyCount: 0, currentBytes: 0 }
  let readBytes = 0
  let smallest: Uint8Array | undefined
  let maxStoredKey: Uint8Array | undefined
  let firstUncountedKey: Uint8Array | undefined
  try {
    while (firstUncountedKey === undefined) {
      const page = await versions.nextPage()
      const lastVersion = page[page.length - 1]
      if (lastVersion === undefined) return withMinMaxKeys(totals, smallest, maxStoredKey)
      for (const version of page) {
        if (versions.isNewest(version)) {
          if (readBytes >= maxBytes) {
            firstUncountedKey = version.key
            break
          }
          if (isVisible(version.value, nowMs)) {
            totals.keyCount += 1
            addBytes(totals, version)
            const valueKey = longValues?.keyOf(version)
            const value = valueKey && (await longValueReader?.get(valueKey))
            if (value !== undefined) {
              addBytes(totals, value)
              readBytes += value.key.length + valueBytes(value)
            }
            smallest ??= version.key
            maxStoredKey = version.key
          }
        }
        readBytes += version.key.length + valueBytes(version)
      }
      if (firstUncountedKey !== undefined || readBytes < maxBytes) continue
      const remainingRange = { start: keyAfterVersions(lastVersion.key), end: encodedRange.end }
      firstUncountedKey = (await firstEntry(reader, { range: remainingRange, columnFamily, keysOnly: true }))?.key
      if (firstUncountedKey === undefined) return withMinMaxKeys(totals, smallest, maxStoredKey)
    }
  } finally {
    await iterator.close()
    await longValueReader?.close()
  }
  return {
    ...withMinMaxKeys(totals, smallest, await findLastVisibleKey(reader, encodedRange, nowMs)),
    endKey: decodeVersionKey(firstUncountedKey),
  }
}

function addBytes(totals: Totals, entry: KeyValue): void {
  totals.currentBytes += entry.key.length + valueBytes(entry)
  if (entry.value.length === 0) totals.hasUnreadValues = true
}

/** Returns the stored key of the last visible row, or undefined if there is none or too many deleted keys follow it. */
async function findLastVisibleKey(reader: RawReader, range: KeyRange, nowMs: number): Promise<Uint8Array | undefined> {
  const { columnFamily, isVisible } = versionLayoutOf(range)
  const iterator = reader.iterate({ range, columnFamily, reverse: true, keysOnly: true })
  try {
    for (let checkedKeys = 0; checkedKeys < MAX_TRAILING_KEYS; checkedKeys += 1) {
      const oldestVersion = await iterator.next()
      if (oldestVersion === undefined) return undefined
      const start = versionKeyAt(oldestVersion.key, NEWEST_TS)
      const newest = await firstEntry(reader, { range: { start, end: range.end }, columnFamily, skipLargeValues: true })
      if (newest !== undefined && isVisible(newest.value, nowMs)) return newest.key
      iterator.seek(start)
    }
    return undefined
  } finally {
    await iterator.close()
  }
}

const withMinMaxKeys = (
  totals: Totals,
  smallest: Uint8Array | undefined,
  maxStoredKey: Uint8Array | undefined,
): RangeMeasure => ({
  ...totals,
  ...(smallest !== undefined && { minKey: decodeVersionKey(smallest) }),
  ...(maxStoredKey !== undefined && { maxKey: decodeVersionKey(maxStoredKey) }),
})
