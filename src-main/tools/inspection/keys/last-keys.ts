// DingoDB scans raw keys only forwards, so the end of a range is found by a binary search with short scans.

import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import type { ClusterClient } from '#database/client/cluster-client'
import { readVerifiedPage } from '#database/client/verified-page'
import { isEmptyRange, type KeyRange } from '#database/model/key-range'
import type { TableNames } from './key-view'
import { scanPairs } from './scan-pairs'

/** Returns the first `limit` keys of a range. */
export type ScanKeys = (range: KeyRange, limit: number) => Promise<readonly Uint8Array[]>

/** Returns the key that is `1 / 2 ** shift` of the way from `start` to `end`, or `start` if that is too near. */
function keyBetween({ start, end }: KeyRange, shift: number): Uint8Array {
  const digits = 2 * Math.max(start.length, end.length, 1)
  const numberOf = (key: Uint8Array) => BigInt(`0x${bytesToHex(key).padEnd(digits, '0')}`)
  const step = (numberOf(end) - numberOf(start)) >> BigInt(shift)
  const key = hexToBytes((numberOf(start) + step).toString(16).padStart(digits, '0'))
  return step > 0n && key !== undefined && compareBytes(key, end) < 0 ? key : start
}

/** Returns the key at which the last `count` keys of a range begin. With fewer keys, it returns the range's start. */
export async function findLastKeys(scanKeys: ScanKeys, range: KeyRange, count: number): Promise<Uint8Array> {
  const limit = 5 * count
  let { start, end } = range
  let missing = count
  let shift = 1
  for (let probe = start; ; probe = keyBetween({ start, end }, shift)) {
    const keys = await scanKeys({ start: probe, end }, limit)
    const first = keys.at(-missing)
    if (first !== undefined && keys.length < limit) return first
    if (first !== undefined) {
      start = first
      shift = 1
    } else if (probe === start) return start
    else {
      end = probe
      missing -= keys.length
      // Keys often share a long prefix, and halving would need a scan for each of its bits.
      shift *= 2
    }
  }
}

/**
 * Works like {@link findLastKeys} on the rows of a cluster. They may change meanwhile, so the count is not exact.
 * @throws the errors of a scan
 */
export function findLastRows(
  client: ClusterClient,
  tables: TableNames,
  range: KeyRange,
  count: number,
): Promise<Uint8Array> {
  const scanKeys: ScanKeys = (part, limit) =>
    readVerifiedPage(client, async (snapshot) => {
      const keys: Uint8Array[] = []
      if (isEmptyRange(part)) return keys
      const options = { limit, pageSize: limit, keysOnly: true, snapshot, onIndexRegion: () => undefined }
      for await (const { key } of scanPairs(client, tables, part, options)) keys.push(key)
      return keys
    })
  return findLastKeys(scanKeys, range, count)
}
