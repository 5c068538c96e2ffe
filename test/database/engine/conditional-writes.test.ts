import { expect, it } from 'vitest'
import { applyCommands } from '#database/engine/apply/apply-commands'
import { PendingChanges } from '#database/engine/apply/pending-changes'
import { decodeCommand, encodeCommand } from '#database/engine/command/command-codec'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { encodeVersionKey, keyAfterVersions } from '#database/engine/mvcc/version-codec'
import type { CompareAndSetDatum, PutIfAbsentDatum, WriteDatum } from '#database/engine/write-data'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { testReplica } from './support/test-records'
import { bytes, text } from './transactions/support/transactional-keys'

type Conditional = CompareAndSetDatum | PutIfAbsentDatum

const key = bytes('rk')
const epoch = { confVersion: 1, version: 1 }
const region = testReplica({ id: 1, epoch, range: { start: bytes('ra'), end: bytes('rz') } })
const bounds = { maxAppliedTs: 0n, maxEndingTs: 0n, safePoint: 0n }

const putIfAbsent = (values: readonly string[], isAtomic = false): PutIfAbsentDatum => ({
  kind: 'put-if-absent',
  entries: values.map((value) => ({ key, value: bytes(value) })),
  isAtomic,
})

const compareAndSet = (expected: readonly string[], values: readonly string[], isAtomic = false): Conditional => ({
  ...putIfAbsent(values, isAtomic),
  kind: 'compare-and-set',
  expectedValues: expected.map(bytes),
})

async function valueAfter(log: readonly Conditional[]): Promise<string | undefined> {
  const store = new MvccStore(await RawMemEngine.open({ columnFamilies: ['default'] }))
  const commands = log.map((datum, index) =>
    decodeCommand(encodeCommand({ regionId: 1, epoch, ts: BigInt(index + 1), datum })),
  )
  const applied = await applyCommands(commands, region, store, bounds)
  await store.write(applied.batch)
  return text((await PendingChanges.open(store, region.range, [key], applied.bounds)).valueOf(key, 0))
}

it.each([
  ['a put-if-absent that repeats a key', [putIfAbsent(['1', '2'])], '2'],
  ['an atomic put-if-absent that repeats a key', [putIfAbsent(['1', '2'], true)], '2'],
  ['a compare-and-set that repeats a key', [compareAndSet(['', '1'], ['1', '2'])], '1'],
  ['a compare-and-set of an empty value', [putIfAbsent(['']), compareAndSet([''], ['1'])], '1'],
  ['an atomic compare-and-set of an empty value', [putIfAbsent(['']), compareAndSet([''], ['1'], true)], '1'],
])('applies %s as DingoDB does', async (_what, log, value) => {
  expect(await valueAfter(log)).toBe(value)
})

it('misses an expired value after its removal, in every division into batches', async () => {
  const version = encodeVersionKey(key, 1n)
  const removals = [
    { keys: [version], ranges: [] },
    { keys: [], ranges: [{ start: version, end: keyAfterVersions(version) }] },
  ]
  for (const removal of removals) {
    const log: readonly WriteDatum[] = [
      { kind: 'put', entries: [{ key, value: bytes('old') }], expiresAtMs: 2_000 },
      { kind: 'delete-versions', safePoint: 1n, ...removal },
      // The clock of this leader is behind that of the one that removed the value.
      { ...putIfAbsent(['new']), decidedAtMs: 1_000 },
    ]
    const commands = log.map((datum, at) =>
      decodeCommand(encodeCommand({ regionId: 1, epoch, ts: BigInt(at + 1), datum })),
    )
    for (const cut of [0, 1, 2]) {
      const store = new MvccStore(await RawMemEngine.open({ columnFamilies: ['default'] }))
      const first = await applyCommands(commands.slice(0, cut), region, store, bounds)
      await store.write(first.batch)
      const { results } = await applyCommands(commands.slice(cut), region, store, first.bounds)
      expect(results.at(-1), `after ${cut} commands`).toMatchObject({ keyStates: [true] })
    }
  }
})
