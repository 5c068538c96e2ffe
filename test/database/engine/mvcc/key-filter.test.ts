import { create } from '@bufbuild/protobuf'
import { describe, expect, it, vi } from 'vitest'
import { applyCommands } from '#database/engine/apply/apply-commands'
import { decodeCommand, encodeCommand } from '#database/engine/command/command-codec'
import { encodeTransaction } from '#database/engine/command/transaction-command'
import { MvccReader } from '#database/engine/mvcc/mvcc-reader'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { encodeValue, encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { Op, TxnPrewriteRequestSchema } from '#proto/dingodb/store_pb'
import { testReplica } from '../support/test-records'

const bytes = (text: string) => new TextEncoder().encode(text)
const epoch = { confVersion: 1, version: 1 }
const value = bytes('value')
const numbers = (from: number, count: number, step = 1) => Array.from({ length: count }, (_, at) => from + at * step)

async function openRegion(namespace: 'w' | 'x') {
  const rawEngine = await RawMemEngine.open({ columnFamilies: ['data', 'lock', 'write'] })
  const store = new MvccStore(rawEngine)
  const range = { start: bytes(`${namespace}a`), end: bytes(`${namespace}z`) }
  const region = testReplica({ id: 1, epoch, range })
  const keyOf = (number: number) => bytes(`${namespace}key${number}`)
  let ts = 10n
  const apply = async (command: Uint8Array) => {
    const bounds = { maxAppliedTs: 0n, maxEndingTs: 0n, safePoint: 0n }
    const { batch, results } = await applyCommands([decodeCommand(command)], region, store, bounds)
    await store.write(batch)
    return results[0]
  }
  return {
    rawEngine,
    store,
    range,
    keyOf,
    versionOf: (number: number) =>
      new RawWriteBatch().put(encodeVersionKey(keyOf(number), 1n), encodeValue(value, undefined)),
    /** @returns the numbers that existed already */
    async putIfAbsent(some: readonly number[]) {
      const entries = some.map((number) => ({ key: keyOf(number), value }))
      const datum = { kind: 'put-if-absent', entries, isAtomic: false } as const
      ts += 1n
      const result = await apply(encodeCommand({ regionId: 1, epoch, ts, datum }))
      return some.filter((_, at) => result?.kind !== 'applied' || result.keyStates[at] !== true)
    },
    async insert(some: readonly number[], tryOnePc: boolean) {
      const mutations = some.map((number) => ({ op: Op.PutIfAbsent, key: keyOf(number), value }))
      ts += 2n
      const prewrite = create(TxnPrewriteRequestSchema, { mutations, primaryLock: value, startTs: ts, tryOnePc })
      const request = { case: 'prewrite', value: prewrite } as const
      return apply(encodeTransaction(1, epoch, { request, leaderTs: ts + 1n, leaderTerm: 0 }))
    },
    async untilFiltered() {
      await vi.waitUntil(() => store.newKeyPredicate(range, 5_000)(keyOf(-1)), { interval: 1 })
    },
  }
}

describe('batches of new keys', () => {
  it('share a few iterators, and find the keys that exist', async () => {
    const region = await openRegion('w')
    await region.putIfAbsent(numbers(0, 300, 3))
    const iterate = vi.spyOn(region.rawEngine, 'iterate')
    expect(await region.putIfAbsent(numbers(0, 1_000).reverse())).toEqual(numbers(0, 300, 3).reverse())
    expect(iterate.mock.calls.length).toBeLessThanOrEqual(8)
  })

  it('share a few iterators when they are read at any timestamp', async () => {
    const region = await openRegion('w')
    await region.putIfAbsent(numbers(0, 100, 3))
    await region.putIfAbsent(numbers(1, 100, 3))
    const snapshot = region.rawEngine.snapshot()
    vi.spyOn(region.rawEngine, 'snapshot').mockReturnValueOnce(snapshot)
    const iterate = vi.spyOn(snapshot, 'iterate')
    const read = (ts?: bigint) =>
      new MvccReader(region.store, () => 0).kvBatchGet(numbers(0, 300).map(region.keyOf), ts)
    expect(await read(11n)).toEqual(numbers(0, 300).map((number) => (number % 3 === 0 ? value : undefined)))
    expect(iterate.mock.calls.length).toBeLessThanOrEqual(8)
    expect(await read()).toEqual(numbers(0, 300).map((number) => (number % 3 === 2 ? undefined : value)))
  })

  it('need no iterator during an import, and still find earlier and later keys', async () => {
    const region = await openRegion('w')
    await region.putIfAbsent(numbers(0, 4_000))
    await region.putIfAbsent(numbers(4_000, 300))
    await region.untilFiltered()
    const iterate = vi.spyOn(region.rawEngine, 'iterate')
    expect(await region.putIfAbsent(numbers(5_000, 300))).toEqual([])
    expect(iterate).not.toHaveBeenCalled()
    expect(await region.putIfAbsent([7, 4_007, 5_007, 6_007])).toEqual([7, 4_007, 5_007])
  })

  it('need no iterator when an import reads them before it writes them', async () => {
    const region = await openRegion('w')
    const reader = new MvccReader(region.store, () => 0)
    const read = (some: readonly number[]) => reader.kvBatchGet(some.map(region.keyOf))
    await region.putIfAbsent([1])
    await region.untilFiltered()
    await region.putIfAbsent([2])
    const snapshot = region.rawEngine.snapshot()
    vi.spyOn(region.rawEngine, 'snapshot').mockReturnValueOnce(snapshot)
    const iterate = vi.spyOn(snapshot, 'iterate')
    expect(new Set(await read(numbers(3, 300)))).toEqual(new Set([undefined]))
    expect(iterate).not.toHaveBeenCalled()
    expect(await read([3, 2, 4, 1, 2])).toEqual([undefined, value, undefined, value, value])
  })

  it('find a key whose write was in flight when the import began', async () => {
    const region = await openRegion('w')
    const write = region.rawEngine.write.bind(region.rawEngine)
    vi.spyOn(region.rawEngine, 'write').mockImplementationOnce(async (batch) => {
      await region.untilFiltered()
      await write(batch)
    })
    await region.store.write(region.versionOf(7))
    expect(await region.putIfAbsent([7, 8])).toEqual([7])
  })

  it('find the keys of a snapshot that arrives during an import', async () => {
    const region = await openRegion('w')
    await region.untilFiltered()
    await region.store.replace(async (rawEngine) => {
      await region.putIfAbsent(numbers(100, 4_100))
      await rawEngine.write(region.versionOf(7))
    })
    expect(await region.putIfAbsent([7, 8])).toEqual([7])
  })

  it('are looked up in the raw engine if the scan of their range fails', async () => {
    const region = await openRegion('w')
    await region.rawEngine.write(region.versionOf(7))
    vi.spyOn(region.rawEngine, 'iterate').mockImplementationOnce(() => {
      throw new Error('The disk has failed.')
    })
    region.store.newKeyPredicate(region.range, 5_000)
    expect(await region.putIfAbsent([7, 8])).toEqual([7])
  })

  it('need no reads in transactions, and still meet earlier and later commits and locks', async () => {
    const region = await openRegion('x')
    await region.insert([1], true)
    await region.insert([2], false)
    await region.untilFiltered()
    const iterate = vi.spyOn(region.rawEngine, 'iterate')
    const getMany = vi.spyOn(region.rawEngine, 'getMany')
    await region.insert([3], true)
    await region.insert([4], false)
    expect(iterate).not.toHaveBeenCalled()
    expect(getMany).not.toHaveBeenCalled()
    for (const existing of [1, 3]) {
      expect(await region.insert([2, 4, 5, existing], true)).toMatchObject({
        answer: {
          keysAlreadyExist: [{ key: region.keyOf(existing) }],
          txnResult: [{ locked: { key: region.keyOf(2) } }, { locked: { key: region.keyOf(4) } }],
        },
      })
    }
  })
})
