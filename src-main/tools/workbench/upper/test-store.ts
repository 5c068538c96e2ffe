import { maxBigInt } from '#base/collections'
import type { Clock, Random } from '#base/env'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatSourceLine, type UserSource } from '#base/user-source'
import { META_FAMILY, raftRecordKey } from '#database/engine/apply/raft-record'
import type { Engine, TimestampProvider } from '#database/engine/engine'
import { timestampAt } from '#database/model/keys/timestamp'
import { newReplica, type Replica } from '#database/model/replica'
import { ManagedRawEngine } from '#database/raw-engines/core/managed-raw-engine'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { bytesLiteral } from '#database/raw-engines/operations/operation-text'
import type { RawEngine, RawEngineSupport } from '#database/raw-engines/raw-engine'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { NO_DEFINITION } from '#database/rpc/messages/region'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { text } from '#locales/tools/workbench-text'
import { regionNames, type RegionName } from '../common/upper-words'
import { describeEngineError } from '../operations/engine-error'
import { drawSize } from '../operations/swarm'
import type { Failure } from '../run-events'
import { checkRecord } from './check-record'
import { JournalDriver, type JournalEntry, type JournalHooks } from './journal-driver'
import { sendRequest, type Reply, type RequestTarget } from './send-request'
import { toBytes, toByteString, type UpperRequest } from './upper-operation'

/** The wall time at which each list begins: 2030-01-01. */
const START_MS = 1_893_456_000_000
/** The longest delay of a call, in microtasks. A whole write takes about a hundred. */
const MAX_DELAY = 512
const STORE_ID = 1
/**
 * The ids of each region and of its first successors. They are nearly equal as text or in their low bytes, so that a key which is
 * made from one can meet another's.
 */
const regionIds = {
  'region-1': [80_001, 800_010, 80_257, 8_000_111],
  'region-2': [800_011, 80_017, 145_537, 800_012],
  'txn-region': [80_101],
} as const
const NOWHERE = { host: '', port: 0 }
const ONLY_PEER = {
  storeId: STORE_ID,
  role: 'voter',
  serverLocation: NOWHERE,
  raftLocation: NOWHERE,
  incarnation: 0,
} as const

/** The capabilities of the raw engine below a tested Engine. */
export const testedRawSupport: RawEngineSupport = {
  persistent: true,
  survivesProcessDeath: false,
  syncWrites: true,
  nativeColumnFamilies: true,
  nativeDeleteRange: true,
  inspection: false,
  limits: rawEngineLimits,
}

/** The parts that the test gives an Engine each time it starts. */
export interface TestStoreParts {
  readonly clock: Clock
  readonly storeId: number
  readonly rawEngine: RawEngine
  readonly timestamps: TimestampProvider
  readonly onFailure: (error: SandboxError) => void
}

/** An Engine under test: a user's module, or a built-in one. */
export interface UpperSubject {
  readonly isPersistent: boolean
  readonly source?: UserSource
  /** Creates the engine. `parts.clock` is the same object for all starts of one store. */
  create(parts: TestStoreParts): Engine
}

/** Plays the store around a tested Engine: it adds the regions, restarts the engine, and watches its batches. */
export class TestStore implements JournalHooks {
  nowMs = START_MS
  /** The source of delays while requests run at the same time. Without it, the raw engine answers at once. */
  delays: Random | undefined
  /** The number of batches that the disk takes before it refuses one. It is negative once it has done so. */
  batchesUntilFull = Infinity
  /** The first rule that the engine has broken, or its first error outside a request. */
  violation: Failure | undefined
  readonly #subject: UpperSubject
  readonly #clock: Clock
  readonly #syncWrites: boolean
  readonly #regions = new Map<RegionName, Replica>()
  #running: { readonly engine: Engine; readonly driver: JournalDriver }
  #time = 0

  /** Creates a store without regions. @param syncWrites whether its raw engine can sync a write, which a user's raw engine may not */
  constructor(subject: UpperSubject, clock: Clock, syncWrites: boolean) {
    this.#subject = subject
    this.#syncWrites = syncWrites
    this.#clock = {
      wallTimeMs: () => this.nowMs,
      monotonicMs: () => clock.monotonicMs(),
      setTimer: (delayMs, callback) => clock.setTimer(delayMs, callback),
      setRepeatingTimer: (periodMs, callback) => clock.setRepeatingTimer(periodMs, callback),
      atEndOfTurn: (callback) => clock.atEndOfTurn(callback),
      sleep: (delayMs, signal) => clock.sleep(delayMs, signal),
    }
    this.#running = this.#start([])
  }

  get engine(): Engine {
    return this.#running.engine
  }

  get journal(): readonly JournalEntry[] {
    return this.#running.driver.journal
  }

  /** Creates an empty region. If it exists, the store first deletes it, and the new one gets its range. */
  async createRegion(name: RegionName): Promise<void> {
    const { engine, driver } = this.#running
    const old = this.#regions.get(name)
    if (old !== undefined) {
      await engine.removeRegion(old.id)
      const ownKeys = this.#keysNamedAfter(old.id)
      await engine.deleteData(old)
      // A store syncs its own record of the deletion.
      await driver.flush()
      const keys = [raftRecordKey(old.id), ...ownKeys]
      const left = keys[(await driver.getMany(META_FAMILY, keys, undefined)).findIndex((value) => value !== undefined)]
      if (left !== undefined) {
        const actual = left === keys[0] ? text('upperTests.recordLeft') : bytesLiteral(left)
        this.violation ??= { title: text('upperTests.notDeleted'), expected: 'nothing', actual }
      }
    }
    const prefixOf = (partition: number) =>
      toBytes(`${name === 'txn-region' ? 'x' : 'r'}\0\0\0\0\0\0\0${String.fromCharCode(partition)}`)
    const number = regionNames.indexOf(name) + 1
    const ids: readonly number[] = regionIds[name]
    const position = old === undefined ? -1 : ids.indexOf(old.id)
    const definition = {
      id: (old === undefined || position >= 0 ? ids[position + 1] : undefined) ?? 9_000_000 + this.tick(),
      name,
      peers: [ONLY_PEER],
      epoch: { confVersion: 1, version: 1 },
      range: { start: prefixOf(number), end: prefixOf(number + 1) },
    }
    const region: Replica = {
      ...newReplica({ ...NO_DEFINITION, ...definition, storeEngine: 'STORE_ENG_MONO_STORE' }),
      state: 'NORMAL',
    }
    this.#regions.set(name, region)
    await this.#add(region)
  }

  /**
   * Starts a new engine with the same regions.
   * @param survivors the batches that a power loss has left. The old engine is closed anyway, to end its timers, but the
   * new one does not get what it writes. By default, the stop is orderly, and all batches survive.
   */
  async restart(survivors?: readonly JournalEntry[]): Promise<void> {
    await this.close()
    this.#running = this.#start(this.#subject.isPersistent ? (survivors ?? this.journal) : [])
    for (const region of this.#regions.values()) await this.#add(region)
  }

  /** Closes the engine, and checks that it has closed all snapshots and iterators of the raw engine. */
  async close(): Promise<void> {
    await this.engine.close()
    const { openHandles } = this.#running.driver
    // A read that nothing awaits, such as a prefetch, still closes its iterator.
    if (openHandles.size > 0) await endOfTurn(this.#clock)
    const [first] = openHandles.values()
    if (first === undefined) return
    const line = this.#subject.source?.lineOf(first.stack)
    this.violation ??= {
      title: text(`upperTests.leaves.${first.kind}`),
      expected: text('upperTests.openHandles', { count: 0 }),
      actual: text('upperTests.openHandles', { count: openHandles.size }),
      details: line === undefined ? [] : [text('upperTests.openedAt', { line: formatSourceLine(line) })],
    }
  }

  /** Sends a request, at the timestamp `ts` if it is a read. @throws the engine's errors */
  send(request: UpperRequest, ts?: bigint, trace?: RequestTrace, pause?: RequestTarget['pause']): Promise<Reply> {
    const { id: regionId, epoch, range } = this.#regions.get(request.region) as Replica
    const { engine, nowMs } = this
    return sendRequest(request, {
      engine,
      context: { regionId, epoch, trace },
      range,
      nowMs,
      ts,
      pause,
      freshTimestamp: () => this.#freshTimestamp(),
    })
  }

  tick(): number {
    return (this.#time += 1)
  }

  /** Waits for a random number of microtasks. Unlike timers, they take no time, and give the same order in each replay. */
  async delay(): Promise<void> {
    if (this.delays === undefined) return
    // Most races need one call that takes longer than a whole other request.
    const ticks = this.delays.chance(0.1) ? MAX_DELAY : drawSize(this.delays, 0, MAX_DELAY / 8)
    for (let left = ticks; left > 0; left -= 1) await Promise.resolve()
  }

  accepts(operations: readonly RawWriteOperation[]): boolean {
    for (const region of this.#regions.values()) this.violation ??= checkRecord(operations, region)
    this.batchesUntilFull -= 1
    return this.batchesUntilFull !== -1
  }

  /** Records an error of the engine as a violation. */
  readonly noteError = (thrown: unknown): void => {
    const { path, line } = SandboxError.from(thrown).details
    const hasLine = typeof path === 'string' && typeof line === 'number'
    this.violation ??= {
      title: text('upperTests.failed'),
      expected: text('engines.noError'),
      actual: describeEngineError(thrown),
      // The error ends with the line, too, but long answers are cut.
      details: hasLine ? [text('upperTests.failedAt', { line: formatSourceLine({ path, line }) })] : [],
    }
  }

  /** Returns the engine's own keys that have a region's id in their name. Its other keys may serve all regions. */
  #keysNamedAfter(regionId: number): readonly Uint8Array[] {
    const name = new RegExp(`^ENGINE[^]{0,40}[^\\da-z]0*${regionId}(?![\\da-z])`, 'i')
    return this.journal
      .flatMap(({ operations }) => operations)
      .flatMap((each) => (each.kind === 'put' && each.columnFamily === META_FAMILY ? [each.key] : []))
      .filter((key) => name.test(toByteString(key)))
  }

  #start(survivors: readonly JournalEntry[]) {
    const driver = new JournalDriver(survivors, this)
    const rawEngine = new ManagedRawEngine(
      'the raw engine',
      { ...testedRawSupport, syncWrites: this.#syncWrites },
      driver,
    )
    // The timestamps begin again at each start, so they are only right if the engine passes that of its record.
    let lastTs = timestampAt(START_MS)
    const timestamps: TimestampProvider = {
      next: async (after) => {
        await this.delay()
        // They follow the clock, so that a safe point can pass the time at which a value expires.
        return (lastTs = maxBigInt(maxBigInt(after, lastTs), timestampAt(this.nowMs)) + 1n)
      },
      fresh: async () => this.#freshTimestamp(),
    }
    const parts = { clock: this.#clock, storeId: STORE_ID, rawEngine, timestamps, onFailure: this.noteError }
    return { driver, engine: this.#subject.create(parts) }
  }

  #freshTimestamp(): bigint {
    return timestampAt(START_MS + 1) + BigInt(this.tick())
  }

  #add(region: Replica): Promise<void> {
    return this.engine.addRegion(region, { voters: [STORE_ID], learners: [] })
  }
}
