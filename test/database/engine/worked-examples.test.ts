// The examples in the opening comments of the engine's files. If one fails, change its comment, too.

import { describe, expect, it } from 'vitest'
import { applyCommands } from '#database/engine/apply/apply-commands'
import { decodeCommand, encodeCommand, type RaftCommand } from '#database/engine/command/command-codec'
import { MvccReader } from '#database/engine/mvcc/mvcc-reader'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { RegionCollector } from '#database/engine/mvcc/region-collector'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import type { WriteDatum } from '#database/engine/write-data'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { testReplica } from './support/test-records'
import { atMs, bytes, text, TransactionalKeys } from './transactions/support/transactional-keys'

const epoch = { confVersion: 1, version: 2 }
const region = testReplica({ id: 1, epoch, range: { start: bytes('a'), end: bytes('z') } })
const put = (key: string, value: string) => ({
  kind: 'put' as const,
  entries: [{ key: bytes(key), value: bytes(value) }],
})
const command = (ts: bigint, datum: WriteDatum) => decodeCommand(encodeCommand({ regionId: 1, epoch, ts, datum }))

async function openRegion() {
  const store = new MvccStore(await RawMemEngine.open())
  const reader = new MvccReader(store, () => 0)
  let bounds = { maxAppliedTs: 0n, maxEndingTs: 0n, safePoint: 0n }
  const apply = async (...commands: RaftCommand[]) => {
    const applied = await applyCommands(commands, region, store, bounds)
    bounds = applied.bounds
    await store.write(applied.batch)
    return applied.results
  }
  const collector = new RegionCollector({
    rawEngine: store.rawEngine,
    range: () => encodeRange(region.range),
    bounds: () => bounds,
    wallTimeMs: () => Infinity,
    write: (_context, datum) => apply(command(0n, datum)),
  })
  return {
    apply,
    read: async (ts: bigint) => (await reader.kvBatchGet([bytes('ada'), bytes('bob')], ts)).map(text),
    versions: async () => (await reader.versions(region.range)).map(({ key, ts }) => [text(key), ts].join(' ')),
    collect: (safePoint: bigint) => collector.collect({ regionId: 1, epoch }, safePoint, () => Promise.resolve()),
  }
}

it('reads and collects versions as mvcc-store.ts says', async () => {
  const { apply, read, versions, collect } = await openRegion()
  await apply(command(10n, put('ada', 'red')), command(20n, put('bob', 'green')), command(30n, put('ada', 'blue')))
  await apply(command(40n, { kind: 'delete-batch', keys: [bytes('bob')] }))
  expect(await versions()).toEqual(['ada 30', 'ada 10', 'bob 40', 'bob 20'])
  expect(await read(15n)).toEqual(['red', undefined])
  expect(await read(35n)).toEqual(['blue', 'green'])
  expect(await read(45n)).toEqual(['blue', undefined])
  await collect(35n)
  expect(await versions()).toEqual(['ada 30', 'bob 40', 'bob 20'])
  await collect(45n)
  expect(await versions()).toEqual(['ada 30'])
})

it('applies four entries together as apply-commands.ts says', async () => {
  const { apply, versions } = await openRegion()
  const results = await apply(
    command(10n, { ...put('ada', 'red'), kind: 'put-if-absent', isAtomic: false }),
    command(20n, { ...put('ada', 'green'), kind: 'put-if-absent', isAtomic: false }),
    { ...command(30n, put('bob', 'green')), epoch: { ...epoch, version: 1 } },
    command(40n, { ...put('ada', 'blue'), kind: 'compare-and-set', expectedValues: [bytes('red')], isAtomic: false }),
  )
  expect(results).toMatchObject([
    { keyStates: [true] },
    { keyStates: [false] },
    { kind: 'refused' },
    { keyStates: [true] },
  ])
  expect(await versions()).toEqual(['ada 40', 'ada 10'])
})

describe('the transfer in decide-transaction.ts', () => {
  const primary = { primaryKey: bytes('ada'), lockTs: 20n }

  async function prewritten(): Promise<TransactionalKeys> {
    const keys = await TransactionalKeys.open()
    await keys.write(10n, 11n, { ada: '100', zoe: '50' })
    await keys.prewrite(20n, { ada: '70', zoe: '80' })
    return keys
  }

  it('cannot commit below a reader that has passed its lock', async () => {
    const keys = await prewritten()
    expect(await keys.get('zoe', 25n)).toBe('locked by 20')
    await keys.apply('checkTxnStatus', { ...primary, callerStartTs: 25n, currentTs: 26n })
    expect(await keys.get('zoe', 25n, 20n)).toBe('50')
    expect(await keys.commit(20n, 24n, 'ada')).toMatchObject({ txnResult: { commitTsExpired: { minCommitTs: 25n } } })
  })

  it('is rolled back if its client dies before the commit', async () => {
    const keys = await prewritten()
    await keys.apply('checkTxnStatus', { ...primary, currentTs: atMs(101) })
    await keys.apply('resolveLock', { startTs: 20n, keys: [bytes('zoe')] })
    expect([await keys.get('ada', 40n), await keys.get('zoe', 40n)]).toEqual(['100', '50'])
  })

  it('is finished by a reader once its primary key is committed, and conflicts with an overlapping writer', async () => {
    const keys = await prewritten()
    await keys.commit(20n, 30n, 'ada')
    expect(await keys.apply('checkTxnStatus', primary)).toMatchObject({ commitTs: 30n })
    await keys.apply('resolveLock', { startTs: 20n, commitTs: 30n, keys: [bytes('zoe')] })
    expect([await keys.get('ada', 40n), await keys.get('zoe', 40n)]).toEqual(['70', '80'])
    expect((await keys.prewrite(22n, { zoe: '0' })).txnResult?.[0]?.writeConflict).toBeDefined()
  })
})
