import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { applyCommands } from '#database/engine/apply/apply-commands'
import { decodeCommand, encodeCommand } from '#database/engine/command/command-codec'
import { MvccReader } from '#database/engine/mvcc/mvcc-reader'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { toMapKey } from '#database/engine/mvcc/newest-timestamp-cache'
import { RegionCollector } from '#database/engine/mvcc/region-collector'
import { encodeKey, encodeRange } from '#database/engine/mvcc/version-codec'
import type { WriteDatum } from '#database/engine/write-data'
import { timestampWallMs, timestampAt } from '#database/model/keys/timestamp'
import type { VersionBounds } from '#database/model/replica'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { testReplica } from '../support/test-records'

const bytes = (text: string) => new TextEncoder().encode(text)
const epoch = { confVersion: 1, version: 1 }
const region = testReplica({
  id: 1,
  epoch,
  range: { start: bytes('a'), end: bytes('z') },
})
const context = { regionId: 1, epoch }
const START_MS = 1_800_000_000_000
/** The first timestamp of a second. */
const at = (second: number) => timestampAt(START_MS + second * 1000)

/** A region in an in-memory engine, with one write per second. */
class TestReplica {
  readonly store: MvccStore
  readonly removals: WriteDatum[] = []
  bounds: VersionBounds = { maxAppliedTs: 0n, maxEndingTs: 0n, safePoint: 0n }

  constructor(rawEngine: RawEngine) {
    this.store = new MvccStore(rawEngine)
  }

  static async open(): Promise<TestReplica> {
    return new TestReplica(await RawMemEngine.open())
  }

  collector(rawEngine = this.store.rawEngine): RegionCollector {
    return new RegionCollector({
      rawEngine,
      range: () => encodeRange(region.range),
      bounds: () => this.bounds,
      wallTimeMs: () => Infinity,
      write: async (_context, datum) => {
        this.removals.push(datum)
        await this.write(0n, datum)
      },
    })
  }

  async write(ts: bigint, datum: WriteDatum): Promise<void> {
    const command = decodeCommand(encodeCommand({ regionId: 1, epoch, ts, datum }))
    const { batch, bounds } = await applyCommands([command], region, this.store, this.bounds)
    this.bounds = bounds
    await this.store.write(batch)
  }

  async versions(): Promise<Array<{ key: string; ts: bigint; hasEnded: (nowMs: number) => boolean }>> {
    const stored = await new MvccReader(this.store, () => 0).versions(region.range)
    return stored.map(({ key, ts, kind, expiresAtMs = Infinity }) => ({
      key: new TextDecoder().decode(key),
      ts,
      hasEnded: (nowMs) => kind === 'delete' || expiresAtMs <= nowMs,
    }))
  }
}

async function collect(collector: RegionCollector, safePoint: bigint): Promise<number> {
  let removed = 0
  await collector.collect(context, safePoint, ({ versions }) => {
    removed += versions
    return Promise.resolve()
  })
  return removed
}

const key = fc.constantFrom('b', 'c', 'd')
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('put' as const), key }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('delete' as const), key }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant('expire' as const), key, seconds: fc.integer({ min: 1, max: 9 }) }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('collect' as const), secondsBack: fc.integer({ min: 0, max: 8 }) }),
  },
)

describe('RegionCollector', () => {
  it('removes exactly the versions that no read at or after the safe point needs', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(step, { maxLength: 40 }), async (steps) => {
        const replica = await TestReplica.open()
        const untouched = await TestReplica.open()
        const collector = replica.collector()
        let safePoint = 0n
        for (const [second, one] of steps.entries()) {
          if (one.kind === 'collect') {
            const asked = at(second - one.secondsBack)
            if (asked <= safePoint) continue
            safePoint = asked
            const { removableAt } = collector
            const isSkipped = removableAt === undefined || removableAt > safePoint
            const removed = await collect(isSkipped ? replica.collector() : collector, safePoint)
            if (isSkipped) expect(removed, 'removableAt must not miss versions').toBe(0)
            const nowMs = timestampWallMs(safePoint)
            const below = (await replica.versions()).filter(({ ts }) => ts <= safePoint)
            expect(new Set(below.map((version) => version.key)).size, 'one version per key').toBe(below.length)
            expect(below.filter(({ hasEnded }) => hasEnded(nowMs))).toEqual([])
            for (let moment = second - one.secondsBack; moment <= second; moment += 1) {
              for (const read of ['b', 'c', 'd']) {
                const values = [replica, untouched].map(({ store }) =>
                  new MvccReader(store, () => START_MS + second * 1000).kvGet(bytes(read), at(moment)),
                )
                expect(await values[0], `${read} at ${moment}`).toEqual(await values[1])
              }
            }
            continue
          }
          const entries = [{ key: bytes(one.key), value: bytes(String(second)) }]
          const expiresAtMs = one.kind === 'expire' ? START_MS + (second + one.seconds) * 1000 : undefined
          const datum: WriteDatum =
            one.kind === 'delete'
              ? { kind: 'delete-batch', keys: [bytes(one.key)] }
              : { kind: 'put', entries, expiresAtMs }
          for (const each of [replica, untouched]) await each.write(at(second), datum)
        }
      }),
      { numRuns: 300 },
    )
  })

  it('reads keys in limited pages, and large values one at a time', async () => {
    const replica = await TestReplica.open()
    const large = new Uint8Array(3 * 1024 * 1024)
    for (let second = 1; second <= 5; second += 1) {
      const entries = ['b', 'c', 'd'].map((name) => ({ key: bytes(name), value: large }))
      await replica.write(at(second), { kind: 'put', entries, expiresAtMs: START_MS })
    }
    for (let version = 0; version < 3000; version += 1) {
      await replica.write(at(10) + BigInt(version), { kind: 'put', entries: [{ key: bytes('e'), value: bytes('x') }] })
    }
    const { rawEngine } = replica.store
    const limits: Array<number | undefined> = []
    const together: number[] = []
    const watched = new Proxy(rawEngine, {
      get: (engine, name) => {
        if (name === 'iterate') {
          return (options: Parameters<RawEngine['iterate']>[0]) => {
            expect(options?.keysOnly).toBe(true)
            limits.push(options?.limit)
            return engine.iterate(options)
          }
        }
        if (name === 'snapshot') {
          return () => {
            const snapshot = engine.snapshot()
            const getMany = snapshot.getMany.bind(snapshot)
            snapshot.getMany = (keys, options) => {
              together.push(keys.length)
              return getMany(keys, options)
            }
            return snapshot
          }
        }
        const value: unknown = Reflect.get(engine, name, engine)
        return typeof value === 'function' ? value.bind(engine) : value
      },
    })
    expect(await collect(replica.collector(watched), at(20))).toBe(15 + 2999)
    expect(Math.max(...limits.map((limit) => limit ?? Infinity))).toBe(1024)
    expect(together).toEqual([1, 1, 1])
    expect((await replica.versions()).map((version) => version.key)).toEqual(['e'])
  })

  it('seeks past versions that are newer than the safe point', async () => {
    const replica = await TestReplica.open()
    await replica.write(at(1), { kind: 'put', entries: [{ key: bytes('b'), value: bytes('1') }] })
    await replica.write(at(2), { kind: 'put', entries: [{ key: bytes('b'), value: bytes('2') }] })
    for (let version = 0; version < 5000; version += 1) {
      await replica.write(at(10) + BigInt(version), { kind: 'put', entries: [{ key: bytes('b'), value: bytes('x') }] })
    }
    let slices = 0
    await replica.collector().collect(context, at(5), () => {
      slices += 1
      return Promise.resolve()
    })
    expect(slices).toBe(2)
    expect(await replica.versions()).toHaveLength(5001)
  })

  it('removes a long run of versions as one range without affecting other keys', async () => {
    const replica = await TestReplica.open()
    await replica.write(at(1), { kind: 'put', entries: [{ key: bytes('c'), value: bytes('1') }] })
    for (let second = 1; second <= 2000; second += 1) {
      await replica.write(at(second), { kind: 'put', entries: [{ key: bytes('b'), value: bytes('x') }] })
    }
    expect(await collect(replica.collector(), at(2000))).toBe(1999)
    expect(replica.removals).toMatchObject([{ kind: 'delete-versions', keys: [], ranges: [{}] }])
    expect(await replica.versions()).toHaveLength(2)
    expect(replica.store.timestampCache.find(toMapKey(encodeKey(bytes('c'))))).toBe(at(1))
  })
})
