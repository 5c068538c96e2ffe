import { expect, it } from 'vitest'
import { compareBytes } from '#base/bytes/bytes'
import { SeededRandom } from '#base/env/seeded-random'
import { rangeContains } from '#database/model/key-range'
import { findLastKeys, type ScanKeys } from '#tools/inspection/keys/last-keys'

const utf8 = (text: string) => new TextEncoder().encode(text)
const random = new SeededRandom(1)
const range = { start: utf8('r'), end: utf8('s') }

it.each<[string, number, (index: number) => string]>([
  ['no key', 0, String],
  ['fewer keys than are wanted', 7, String],
  ['numbers', 20_000, String],
  ['a long common prefix', 20_000, (index) => `${'customer/'.repeat(20)}${index}`],
  ['random keys', 20_000, (index) => `${random.integer(0, 1e9).toString(36)}-${index}`],
  ['one key far behind the others', 20_000, (index) => (index === 0 ? 'z' : `aaaaaaaa${index}`)],
  ['keys that differ only in trailing zeros', 300, (index) => '\0'.repeat(index)],
])('finds the last keys of a range with %s in few scans', async (_name, count, nameOf) => {
  const keys = Array.from({ length: count }, (_, index) => utf8(`r${nameOf(index)}`)).sort(compareBytes)
  let scans = 0
  const scanKeys: ScanKeys = (part, limit) => {
    scans += 1
    return Promise.resolve(keys.filter((key) => rangeContains(part, key)).slice(0, limit))
  }
  expect(await findLastKeys(scanKeys, range, 10)).toEqual(keys.at(-10) ?? range.start)
  expect(scans).toBeLessThan(70)
})
