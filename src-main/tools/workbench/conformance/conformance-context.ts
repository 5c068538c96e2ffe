import type { ExpectStatic } from 'vitest'
import { RealClock } from '#base/env'
import { endOfTurn } from '#base/env/time/end-of-turn'
import type { IterateOptions, RawEngine, RawReader } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'

/** The storage for one conformance test, on which the engine can be opened repeatedly. */
export interface RawEngineFixture {
  /** Opens the engine. Tests also call it while another one is open, which must fail. */
  open(options?: { readonly columnFamilies?: readonly string[] }): Promise<RawEngine>
  dispose(): Promise<void>
}

/** The column families that conformance tests open in addition to the default one. */
export const conformanceFamilies = ['alpha', 'beta'] as const

/** The text ids that label the number in an assertion, because "expected 100" alone is unclear in a report. */
export const countLabels = {
  keys: 'engines.keysInAll',
  keysAfterOpening: 'engines.keysAfterOpening',
  valueBytes: 'engines.bytesInValue',
  diskBytes: 'engines.bytesOnDisk',
  rangeBytes: 'engines.bytesOfRange',
  pieceBytes: 'engines.bytesAtOnce',
} as const

/** The functions of a test framework: vitest's, or the program's own when it runs the tests without vitest. */
export interface TestFunctions {
  describe(title: string, body: () => void): void
  /** Registers a test. Its body returns false if the test does not apply to the engine. */
  it(title: string, body: () => Promise<boolean>): void
  readonly expect: ExpectStatic
}

/** The functions with which conformance tests are written. */
export interface ConformanceContext extends Pick<TestFunctions, 'describe' | 'expect'> {
  /** Opens another engine in the directory of the running test. */
  open(columnFamilies?: readonly string[]): Promise<RawEngine>
  /** Registers a test, whose body receives an empty engine. */
  test(title: string, body: (engine: RawEngine) => Promise<void>): void
  /** Registers a test that applies only to persistent engines, or only to engines that are not persistent. */
  testIf(condition: { readonly persistent?: boolean }, title: string, body: (engine: RawEngine) => Promise<void>): void
}

/** Creates a context that gives each test a fresh fixture, and closes the test's engines afterwards. */
export function createConformanceContext(
  { describe, it, expect }: TestFunctions,
  createFixture: () => Promise<RawEngineFixture>,
): ConformanceContext {
  let openInCurrentTest: ConformanceContext['open'] | undefined
  const open: ConformanceContext['open'] = (columnFamilies) => {
    if (openInCurrentTest === undefined) throw new Error('Open engines only inside a test.')
    return openInCurrentTest(columnFamilies)
  }
  const testIf: ConformanceContext['testIf'] = ({ persistent }, title, body) =>
    it(title, async () => {
      const fixture = await createFixture()
      const openedEngines: RawEngine[] = []
      openInCurrentTest = async (columnFamilies = conformanceFamilies) => {
        const engine = await fixture.open({ columnFamilies })
        openedEngines.push(engine)
        return engine
      }
      try {
        const engine = await open()
        if (persistent !== undefined && persistent !== engine.supports.persistent) return false
        await body(engine)
        return true
      } finally {
        for (const engine of openedEngines) await engine.close({ flush: false })
        await fixture.dispose()
      }
    })
  return { describe, expect, open, testIf, test: (title, body) => testIf({}, title, body) }
}

/** Yields to the event loop. Reads from memory never do, and a write to disk cannot finish without it. */
export function yieldToEventLoop(): Promise<void> {
  return endOfTurn(new RealClock())
}

/** Encodes a text as UTF-8. */
export function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text)
}

/** Decodes a value as UTF-8, if there is one. */
export function text(value: Uint8Array | undefined): string | undefined {
  return value === undefined ? undefined : new TextDecoder().decode(value)
}

/** Writes text keys and values in one batch. */
export async function putAll(
  engine: RawEngine,
  pairs: Readonly<Record<string, string>>,
  columnFamily?: string,
): Promise<void> {
  const batch = new RawWriteBatch()
  for (const [key, value] of Object.entries(pairs)) batch.put(bytes(key), bytes(value), columnFamily)
  await engine.write(batch)
}

export async function getText(reader: RawReader, key: string, columnFamily?: string): Promise<string | undefined> {
  return text(await reader.get(bytes(key), { columnFamily }))
}

/** Returns the keys of an iteration as texts. */
export async function keysOf(reader: RawReader, options: IterateOptions = {}): Promise<string[]> {
  const keys: string[] = []
  for await (const { key } of reader.iterate(options)) keys.push(text(key) as string)
  return keys
}

/** Returns the entries of an iteration as `key=value` texts. */
export async function pairsOf(reader: RawReader, options: IterateOptions = {}): Promise<string[]> {
  const pairs: string[] = []
  for await (const { key, value } of reader.iterate(options)) pairs.push(`${text(key)}=${text(value)}`)
  return pairs
}

/** Returns a key of eight digits, so that keys sort like numbers. */
export function numberKey(number: number): Uint8Array {
  return bytes(String(number).padStart(8, '0'))
}

/** Writes `count` entries with the keys of {@link numberKey}, from 0. Each value repeats the low byte of its number. */
export async function fillEngine(
  engine: RawEngine,
  count: number,
  valueBytes: number,
  columnFamily?: string,
): Promise<void> {
  for (let batchStart = 0; batchStart < count; batchStart += 500) {
    const batch = new RawWriteBatch()
    for (let number = batchStart; number < Math.min(count, batchStart + 500); number++) {
      batch.put(numberKey(number), new Uint8Array(valueBytes).fill(number), columnFamily)
    }
    await engine.write(batch)
  }
}
