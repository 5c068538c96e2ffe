import { describe, expect } from 'vitest'
import { timestampAt } from '#database/model/keys/timestamp'
import { Errno } from '#proto/dingodb/error_pb'
import {
  bytes,
  compareAndSet,
  deleteKeys,
  expectErrno,
  put,
  text,
  type ConformanceContext,
  type ConformanceTest,
  type TestRegion,
} from './conformance-context'
import { otherStores, sameEverywhere } from './replication-conformance'

const HISTORY_MS = 60_000

export function describeOldVersions(test: ConformanceTest, isReplicated: boolean): void {
  describe('old versions', () => {
    test('removes versions older than the newest one at the safe point', async (context) => {
      const region = await context.addRegion()
      await context.write(region, put({ b: '1', c: 'only' }))
      await context.write(region, put({ b: '2' }))
      await context.write(region, put({ b: '3' }))
      const { ts: safePoint } = await context.write(region, put({ d: 'x' }))
      await context.write(region, put({ b: '4' }))
      expect(await collect(context, region, safePoint)).toBe(2)
      expect(await versions(context, region)).toEqual(['b=4', 'b=3', 'c=only', 'd=x'])
      expect(await context.get(region, 'b', safePoint)).toBe('3')
      expect(await context.get(region, 'b')).toBe('4')
    })

    test('removes all versions of deleted and expired keys, which later writes treat as missing', async (context) => {
      const region = await context.addRegion()
      const expiresAtMs = context.fixture.nowMs() + 1000
      await context.write(region, put({ b: '1', c: '1' }))
      await context.write(region, put({ b: '2' }))
      await context.write(region, deleteKeys('c'))
      await context.write(region, deleteKeys('b', 'never-there'))
      await context.write(region, put({ d: '1' }, expiresAtMs))
      await context.write(region, put({ e: '1' }, expiresAtMs + 10 * HISTORY_MS))
      expect(await collect(context, region, now(context)), 'd has not expired').toBe(6)
      expect(await versions(context, region)).toEqual(['d=1', 'e=1'])
      await context.fixture.advance(HISTORY_MS)
      expect(await collect(context, region, now(context))).toBe(1)
      expect(await versions(context, region)).toEqual(['e=1'])
      const { keyStates } = await context.write(region, compareAndSet({ b: ['', 'new'], d: ['1', 'wrong'] }, false))
      expect(keyStates).toEqual([true, false])
      expect(await context.pairs(region)).toEqual(['b=new', 'e=1'])
    })

    test('refuses to read below the safe point, even after a restart', async (context) => {
      const region = await context.addRegion()
      const { ts: old } = await context.write(region, put({ b: '1' }))
      const { ts: safePoint } = await context.write(region, put({ b: '2' }))
      expect(await context.get(region, 'b', old)).toBe('1')
      const early = await context.reader(region)
      await collect(context, region, safePoint)
      const expectRefusals = async () => {
        await expectErrno(context.get(region, 'b', old), Errno.ETXN_LT_GC_SAFE_POINT)
        await expectErrno(context.pairs(region, region.range, old), Errno.ETXN_LT_GC_SAFE_POINT)
        const reader = await context.reader(region)
        await expectErrno(reader.kvBatchGet([bytes('b')], old), Errno.ETXN_LT_GC_SAFE_POINT)
        expect(await context.get(region, 'b', safePoint)).toBe('2')
      }
      await expectErrno(early.kvGet(bytes('b'), old), Errno.ETXN_LT_GC_SAFE_POINT)
      await expectRefusals()
      for (const storeId of context.fixture.storeIds) await context.restart(storeId, 'close')
      await context.fixture.until(() => context.leaderOf(region) !== undefined)
      await expectRefusals()
    })

    test('keeps removed versions visible to an open scan', async (context) => {
      const region = await context.addRegion()
      const { ts: old } = await context.write(region, put({ b: '1', c: '1', d: '1', e: '1' }))
      const scan = (await context.reader(region)).scan({ range: region.range, ts: old })
      expect((await scan.next(1, 1024)).map(({ value }) => text(value))).toEqual(['1'])
      await context.write(region, put({ b: '2', c: '2' }))
      await context.write(region, deleteKeys('d', 'e'))
      expect(await collect(context, region, now(context))).toBe(6)
      expect((await scan.next(9, 1024)).map(({ key, value }) => `${text(key) ?? ''}=${text(value) ?? ''}`)).toEqual([
        'c=1',
        'd=1',
        'e=1',
      ])
      await scan.close()
    })

    test('removes many versions of one key as a range', async (context) => {
      const region = await context.addRegion()
      for (let round = 0; round < 60; round += 1) {
        await context.write(region, put({ b: `${round}.0` }))
        await context.write(region, put({ b: String(round), [`c${round}`]: 'x' }))
      }
      const before = (await versions(context, region)).length
      const removed = await collect(context, region, now(context))
      expect(await versions(context, region)).toHaveLength(61)
      expect(removed).toBe(before - 61)
    })

    test('reports the lowest safe point that allows another removal', async (context) => {
      const region = await context.addRegion()
      const removableAt = () => context.engine(context.leader(region)).collector?.(region.id)?.removableAt
      expect(removableAt(), 'an empty region').toBeUndefined()
      const { ts: first } = await context.write(region, put({ b: '1', c: '1' }))
      expect(removableAt()).toBe(0n)
      await collect(context, region, first)
      expect(removableAt(), 'each key has one version').toBeUndefined()
      const { ts: second } = await context.write(region, put({ b: '2' }))
      expect(removableAt()).toBeLessThanOrEqual(second)
      await collect(context, region, first)
      expect(removableAt(), 'the first version of b is covered by the second').toBe(second)
      expect(await collect(context, region, second)).toBe(1)
      expect(removableAt()).toBeUndefined()
    })

    if (isReplicated) {
      test('removes old versions from all replicas, and continues on the next leader', async (context) => {
        const region = await context.addRegion()
        const old = context.leader(region)
        const keys = Array.from({ length: 1500 }, (_, number) => `k${String(number).padStart(4, '0')}`)
        const all = (value: string) => put(Object.fromEntries(keys.map((key) => [key, value])))
        await context.write(region, all('1'))
        await context.write(region, all('2'))
        await context.write(region, deleteKeys(...keys))
        const { ts: safePoint } = await context.write(region, put({ y: 'last' }))
        const interrupted = context
          .engine(old)
          .collector?.(region.id)
          ?.collect(context.contextOf(region), safePoint, async () => {
            const target = otherStores(context, old)[0] as number
            await context.engine(old).replication!.transferLeader(region.id, target)
          })
        await expectErrno(context.fixture.settle(interrupted ?? Promise.resolve()), Errno.ERAFT_NOTLEADER)
        await context.fixture.until(() => (context.leaderOf(region) ?? old) !== old)
        await sameEverywhere(context, region)
        const left = await versions(context, region)
        expect(left.length).toBeGreaterThan(1000)
        expect(left.length).toBeLessThan(4501)
        expect(await context.pairs(region), 'no deleted key reappears').toEqual(['y=last'])
        await collect(context, region, safePoint)
        await sameEverywhere(context, region)
        for (const storeId of context.fixture.storeIds) {
          expect(await versions(context, region, storeId)).toEqual(['y=last'])
        }
      })
    }
  })
}

/** Above all current timestamps. */
const now = ({ fixture }: ConformanceContext): bigint => timestampAt(fixture.nowMs() + 1)

/** Removes old versions on the leader. @returns how many */
async function collect(
  context: ConformanceContext,
  region: TestRegion,
  safePoint: bigint,
  steps: number[] = [],
): Promise<number> {
  const collector = context.engine(context.leader(region)).collector?.(region.id)
  expect(collector, 'the leader has a collector').toBeDefined()
  await context.fixture.settle(
    collector?.collect(context.contextOf(region), safePoint, ({ versions: removed }) => {
      steps.push(removed)
      return Promise.resolve()
    }) ?? Promise.resolve(),
  )
  return steps.reduce((total, removed) => total + removed, 0)
}

/** The stored versions of a region on one replica, newest first for each key. */
async function versions(context: ConformanceContext, region: TestRegion, storeId = context.leader(region)) {
  const reader = await context.readerOn(storeId, region, 'local')
  const stored = await reader.versions(region.range)
  return stored.map(
    ({ key, value, kind }) => `${text(key) ?? ''}${kind === 'delete' ? ' deleted' : `=${text(value) ?? ''}`}`,
  )
}
