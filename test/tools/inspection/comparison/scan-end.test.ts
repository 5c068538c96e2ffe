import { expect, it } from 'vitest'
import { compareBytes, concatBytes, keyAfter } from '#base/bytes/bytes'
import { SeededRandom } from '#base/env'
import { encodeKey } from '#database/engine/mvcc/version-codec'
import { laterKeys } from '#tools/inspection/comparison/scan-end'

const ROWS = 20_000
const PARTITION = Uint8Array.of(0x74, 0, 0, 0, 0, 0, 0, 0xea, 0x62)
const CITIES = ['Aalen', 'Bonn', 'Essen', 'Kiel', 'Ulm']
const random = new SeededRandom(1)
const hex = () => random.uint32().toString(16).padStart(8, '0')
const integer = (value: number) => Buffer.from(`0180${value.toString(16).padStart(14, '0')}00000001`, 'hex')

it.each<[string, (row: number) => Uint8Array]>([
  ['integers', (row) => integer(row + 1)],
  ['sparse integers', (row) => integer(1_700_000_000_000 + row * 997)],
  ['pairs of integers', (row) => concatBytes(integer(Math.floor(row / 50)), integer(row % 50))],
  ['long runs in pairs', (row) => concatBytes(integer(Math.floor(row / 5_000)), integer(row % 5_000))],
  ['a city and an integer', (row) => concatBytes(Buffer.from(`\x01${CITIES[row % 5]}`), integer(row))],
  ['padded numbers', (row) => Buffer.from(`key${String(row).padStart(8, '0')}`)],
  ['numbers as texts', (row) => Buffer.from(`user${row}`)],
  ['encoded texts', (row) => encodeKey(Buffer.from(`order-${100_000 + row}`))],
  ['random hex', () => Buffer.from(hex() + hex() + hex())],
  ['random bytes', () => Buffer.from(hex() + hex(), 'hex')],
])(
  'usually starts a probe between a block and the last row, if twice as many rows follow as it has: %s',
  (_, keyOf) => {
    const keys = Array.from({ length: ROWS }, (_, row) => concatBytes(PARTITION, keyOf(row))).sort(compareBytes)
    const keyAt = (row: number) => keys[row]!
    let found = 0
    for (let trial = 0; trial < 200; trial++) {
      const block = 100 + (random.uint32() % 2_500)
      const row = 99 + (random.uint32() % (ROWS - 3 * block - 99))
      // A page of Data or a scan with bounds can begin at the block.
      const earlierKeys = trial % 4 === 0 ? [] : [keyAt(row - 1), keyAt(row - 99)]
      const probes = laterKeys({ start: keyAfter(keyAt(row)), earlierKeys }, keys.slice(0, 100))
      const isAfterBlock = (key: Uint8Array) =>
        compareBytes(key, keyAt(row + block)) > 0 && compareBytes(key, keyAt(row + 3 * block)) <= 0
      if (probes.some(isAfterBlock)) found += 1
      expect(probes.length).toBeLessThanOrEqual(48)
    }
    expect(found).toBeGreaterThanOrEqual(150)
  },
)
