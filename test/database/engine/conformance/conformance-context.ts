import { afterEach, beforeEach, expect, it } from 'vitest'
import type { RegisteredEngine } from '#database/engine/engine'
import type { EngineContext, ReadMode } from '#database/engine/engine-context'
import type { EngineReader } from '#database/engine/engine-reader'
import type { WriteDatum, WriteResult } from '#database/engine/write-data'
import type { KeyRange } from '#database/model/key-range'
import { membersOf } from '#database/model/peer'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { peersOfMembers, testReplica, type MutableReplica } from '../support/test-records'

/** The stores of one test, each with an engine without regions. */
export interface EngineFixture {
  /** One for engines without replicas, otherwise at least three. */
  readonly storeIds: readonly number[]
  engine(storeId: number): RegisteredEngine
  /** Wall time in ms. */
  nowMs(): number
  advance(ms: number): Promise<void>
  /** Lets time pass until the work has ended. */
  settle<T>(work: Promise<T>): Promise<T>
  /** Lets time pass until a condition holds. */
  until(condition: () => boolean): Promise<void>
  /** Shifts a store's timestamps against wall time. */
  skewTimestamps(storeId: number, ms: number): void
  /** Reopens a store without regions. `crash` loses data that is not durable. */
  restart(storeId: number, how: 'close' | 'crash'): Promise<void>
  /** Replicated only: partitions these stores from the others. */
  cutOff(...storeIds: readonly number[]): void
  heal(): void
  dispose(): Promise<void>
}

/** A region whose metadata the suite changes as a store would. */
export type TestRegion = MutableReplica

export class ConformanceContext {
  readonly #fixture: EngineFixture
  readonly #regions = new Map<number, TestRegion>()

  constructor(fixture: EngineFixture) {
    this.#fixture = fixture
  }

  get fixture(): EngineFixture {
    return this.#fixture
  }

  engine(storeId: number): RegisteredEngine {
    return this.#fixture.engine(storeId)
  }

  /** Adds a region to all stores, and waits until all know its leader. */
  async addRegion(id = 1, startKey = 'a', endKey = 'z', on = this.#fixture.storeIds): Promise<TestRegion> {
    const range = { start: bytes(startKey), end: bytes(endKey) }
    const region = testReplica({ id, range, peers: peersOfMembers({ voters: on, learners: [] }) })
    this.#regions.set(id, region)
    await this.#fixture.settle(
      Promise.all(on.map((storeId) => this.engine(storeId).addRegion(region, membersOf(region)))),
    )
    await this.#fixture.until(() => {
      const leader = this.leaderOf(region)
      return leader !== undefined && on.every((storeId) => this.engine(storeId).status(id)?.leaderPeerId === leader)
    })
    return region
  }

  /** Reopens a store and its regions. */
  async restart(storeId: number, how: 'close' | 'crash'): Promise<void> {
    await this.#fixture.restart(storeId, how)
    for (const region of this.#regions.values()) {
      if (!membersOf(region).voters.includes(storeId)) continue
      await this.#fixture.settle(this.engine(storeId).addRegion(region, membersOf(region)))
    }
  }

  /** The leader in the newest term. */
  leaderOf({ id }: TestRegion): number | undefined {
    let leader: number | undefined
    let newestTerm = 0
    for (const storeId of this.#fixture.storeIds) {
      const status = this.engine(storeId).status(id)
      if (status?.raftState !== 'STATE_LEADER' || status.term <= newestTerm) continue
      newestTerm = status.term
      leader = storeId
    }
    return leader
  }

  leader(region: TestRegion): number {
    const leader = this.leaderOf(region)
    expect(leader, 'some store leads').toBeDefined()
    return leader as number
  }

  contextOf(region: TestRegion, options: Partial<EngineContext> = {}): EngineContext {
    return { regionId: region.id, epoch: region.epoch, ...options }
  }

  /** Writes on the leader. */
  write(region: TestRegion, datum: WriteDatum): Promise<WriteResult> {
    return this.writeOn(this.leader(region), region, datum)
  }

  writeOn(storeId: number, region: TestRegion, datum: WriteDatum): Promise<WriteResult> {
    const write = async () => this.engine(storeId).asyncWrite(this.contextOf(region), datum)
    return this.#fixture.settle(write())
  }

  /** A reader on the leader. */
  reader(region: TestRegion, readMode?: ReadMode): Promise<EngineReader> {
    return this.readerOn(this.leader(region), region, readMode)
  }

  readerOn(storeId: number, region: TestRegion, readMode?: ReadMode): Promise<EngineReader> {
    return this.#fixture.settle(this.engine(storeId).newReader(this.contextOf(region, { readMode })))
  }

  async get(region: TestRegion, key: string, ts?: bigint): Promise<string | undefined> {
    return text(await (await this.reader(region)).kvGet(bytes(key), ts))
  }

  /** The value that a replica has applied. */
  async getLocal(storeId: number, region: TestRegion, key: string): Promise<string | undefined> {
    return text(await (await this.readerOn(storeId, region, 'local')).kvGet(bytes(key)))
  }

  /** All pairs of a region as `key=value`, read on the leader. */
  async pairs(region: TestRegion, range: KeyRange = region.range, ts?: bigint): Promise<string[]> {
    const scan = (await this.reader(region)).scan({ range, ts })
    const pairs: string[] = []
    for (let page = await scan.next(3, 1024); page.length > 0; page = await scan.next(3, 1024)) {
      for (const { key, value } of page) pairs.push(`${text(key) ?? ''}=${text(value) ?? ''}`)
    }
    await scan.close()
    return pairs
  }
}

/** Tests of an ability that the engine lacks return at once. */
export type ConformanceTest = (title: string, body: (context: ConformanceContext) => Promise<void>) => void

/** Call it inside `describe`. */
export function conformanceTests(createFixture: () => Promise<EngineFixture>): ConformanceTest {
  let fixture: EngineFixture | undefined
  beforeEach(async () => {
    fixture = await createFixture()
  })
  afterEach(async () => {
    await fixture?.dispose()
  })
  return (title, body) => {
    it(title, async () => {
      if (fixture === undefined) throw new Error('The fixture is created before each test.')
      await body(new ConformanceContext(fixture))
    })
  }
}

export function bytes(content: string): Uint8Array {
  return new TextEncoder().encode(content)
}

export function text(content: Uint8Array | undefined): string | undefined {
  return content === undefined ? undefined : new TextDecoder().decode(content)
}

export function put(pairs: Readonly<Record<string, string>>, expiresAtMs?: number): WriteDatum {
  return { kind: 'put', entries: entriesOf(pairs), expiresAtMs }
}

export function putIfAbsent(pairs: Readonly<Record<string, string>>, isAtomic: boolean): WriteDatum {
  return { kind: 'put-if-absent', entries: entriesOf(pairs), isAtomic }
}

/** @param changes `key: [expected, new]` */
export function compareAndSet(
  changes: Readonly<Record<string, readonly [string, string]>>,
  isAtomic: boolean,
): WriteDatum {
  const entries = Object.entries(changes).map(([key, [, value]]) => ({ key: bytes(key), value: bytes(value) }))
  const expectedValues = Object.values(changes).map(([expected]) => bytes(expected))
  return { kind: 'compare-and-set', entries, expectedValues, isAtomic }
}

export function deleteKeys(...keys: readonly string[]): WriteDatum {
  return { kind: 'delete-batch', keys: keys.map(bytes) }
}

export function deleteRange(startKey: string, endKey: string): WriteDatum {
  return { kind: 'delete-range', ranges: [{ start: bytes(startKey), end: bytes(endKey) }] }
}

export async function expectErrno(work: Promise<unknown>, errno: Errno): Promise<void> {
  const outcome = await work.then(
    () => 'no error',
    (error: unknown) => Errno[errnoOf(error) ?? -1] ?? error,
  )
  expect(outcome).toBe(Errno[errno])
}

function entriesOf(pairs: Readonly<Record<string, string>>) {
  return Object.entries(pairs).map(([key, value]) => ({ key: bytes(key), value: bytes(value) }))
}
