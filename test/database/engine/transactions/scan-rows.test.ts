import fc from 'fast-check'
import { expect, it } from 'vitest'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { encodeKey } from '#database/engine/mvcc/version-codec'
import { scanRows } from '#database/engine/transactions/scan-rows'
import type { IterateOptions, RawReader } from '#database/raw-engines/raw-engine'
import { bytes, text, TransactionalKeys } from './support/transactional-keys'

const readAt = (startTs: bigint) => ({ startTs, isolation: 'snapshot', resolvedLocks: new Set<bigint>() }) as const
const nameOf = (number: number) => `k${String(number).padStart(4, '0')}`

/** Returns a reader whose iterators have pages of one entry, so that a lock can lie between any two pages. */
const withShortPages = (reader: RawReader) =>
  ({
    get: reader.get.bind(reader),
    iterate(options: IterateOptions) {
      const iterator = reader.iterate(options)
      return Object.assign(iterator, { nextPage: async () => [await iterator.next()].filter((entry) => !!entry) })
    },
  }) as unknown as RawReader

it('returns what a get of each key returns, whatever the pages, versions, locks and lengths of values', async () => {
  const anyTransaction = fc.record({
    first: fc.nat(79),
    count: fc.integer({ min: 1, max: 80 }),
    valueLength: fc.constantFrom(0, 5, 300, 40_000),
    outcome: fc.constantFrom('commit', 'commit', 'commit', 'roll back'),
  })
  const anyCase = fc.tuple(
    fc.array(anyTransaction, { minLength: 1, maxLength: 6 }),
    fc.uniqueArray(fc.nat(79), { maxLength: 3 }),
    fc.bigInt(5n, 80n),
    fc.integer({ min: 1, max: 60 }),
    fc.boolean(),
  )
  const property = fc.asyncProperty(anyCase, async ([transactions, lockedKeys, startTs, rows, hasShortPages]) => {
    const keys = await TransactionalKeys.open()
    const names = Array.from({ length: 80 }, (_, number) => nameOf(number))
    for (const [at, { first, count, valueLength, outcome }] of transactions.entries()) {
      const ts = BigInt(10 * at + 10)
      const written = names.slice(first, first + count)
      await keys.prewrite(
        ts,
        Object.fromEntries(written.map((name) => [name, valueLength ? `${name}${at}`.padEnd(valueLength) : undefined])),
      )
      await (outcome === 'commit' ? keys.commit(ts, ts + 1n, ...written) : keys.rollBack(ts, ...written))
    }
    for (const number of lockedKeys) await keys.prewrite(70n, { [nameOf(number)]: 'locked' })
    const expected = await Promise.all(names.map(async (name) => [name, await keys.get(name, startTs)]))
    const reader = hasShortPages ? withShortPages(keys.rawEngine) : keys.rawEngine
    const found: unknown[] = []
    for (let start: Uint8Array | undefined = bytes('k'); start !== undefined;) {
      const page = await scanRows(reader, { start, end: bytes('l') }, readAt(startTs), {
        rows,
        bytes: 100_000,
        keysOnly: false,
      })
      found.push(...page.rows.map(({ key, value }) => [text(key), text(value)]))
      if (page.lock !== undefined) found.push([text(page.lock.key), `locked by ${page.lock.lockTs}`])
      const lastKey: Uint8Array | undefined = page.lock?.key ?? page.endKey
      start = lastKey && keyAfter(lastKey)
    }
    expect(found).toEqual(expected.filter(([, value]) => value !== undefined))
  })
  await fc.assert(property, { seed: 1, numRuns: 80 })
})

it('looks for locks only near its page, because the rest of the region has the tombstones of all earlier locks', async () => {
  const keys = await TransactionalKeys.open()
  await keys.write(1n, 2n, Object.fromEntries(Array.from({ length: 3_000 }, (_, number) => [nameOf(number), 'v'])))
  const lockRanges: IterateOptions[] = []
  const reader = {
    iterate(options: IterateOptions) {
      if (options.columnFamily === 'lock') lockRanges.push(options)
      return keys.rawEngine.iterate(options)
    },
  } as RawReader
  await scanRows(reader, { start: bytes('k'), end: bytes('l') }, readAt(5n), {
    rows: 10,
    bytes: Infinity,
    keysOnly: false,
  })
  const limit = encodeKey(bytes(nameOf(1_500)))
  expect(lockRanges.map(({ range }) => compareBytes(range!.end!, limit) < 0)).toEqual([true])
})
