import assert from 'node:assert'
import { readFileSync } from 'node:fs'
import type { LoadedEngine } from '#database/engine/added/guarded-engine'
import type { UpperRunName } from '#tools/workbench/upper/generate-list'

export type Edits = ReadonlyArray<readonly [before: string | RegExp, after: string]>

/** The correct Engines into which tests plant their mistakes. */
export const engineFiles = {
  template: 'resources/engines/my-upper-engine.mjs',
  typedTemplate: 'resources/engines/my-upper-engine.ts',
  replicated: 'resources/engines/my-replicated-engine.mjs',
  typedReplicated: 'resources/engines/my-replicated-engine.ts',
  stepwise: 'test/tools/workbench/upper/stepwise-engine.mjs',
  packing: 'test/tools/workbench/upper/packing-engine.mjs',
  ownFormat: 'test/tools/workbench/upper/own-format-engine.mjs',
} as const
type EngineName = keyof typeof engineFiles

/** Returns the code of an Engine with some changes. */
export function editedTemplate(edits: Edits, engine: EngineName): string {
  return edits.reduce(
    (code, [before, after]) => {
      assert(code.replace(before, after) !== code, `The template has no ${String(before)}`)
      return code.replace(before, after)
    },
    readFileSync(engineFiles[engine], 'utf8'),
  )
}

/** Runs a changed template in this process, where its lines are unknown. */
export async function loadTemplate(edits: Edits = [], engine: EngineName = 'stepwise'): Promise<LoadedEngine> {
  const url = `data:text/javascript;base64,${Buffer.from(editedTemplate(edits, engine)).toString('base64')}`
  const { default: module } = (await import(/* @vite-ignore */ url)) as { default: LoadedEngine['module'] }
  const unknown = () => undefined
  return {
    module,
    source: { lineOf: unknown, lineOfMethod: unknown, countLinesIn: () => 0, excerpt: () => assert.fail() },
  }
}

/** The mistakes of a replicated Engine that only a cluster shows. */
export const KEEPS_CACHE_OF_OLD_TERM: Edits = [[/^ +cache\.clear\(\)\n/m, '']]
export const READS_WITHOUT_PROOF: Edits = [
  ['raft.newReader(context)', "raft.newReader({ ...context, readMode: 'leader' })"],
]

const PUT_RECORD = 'mvcc.putRecord(batch, this.replica.id, record)'
export const WRITE = 'await mvcc.write(context, batch, { sync: rawEngine.supports.syncWrites })'
const RECORD_ALONE = `{ const batch = mvcc.newBatch(); ${PUT_RECORD}; ${WRITE} }`
const IN_PARTS = `for (let at = 0; at < batch.length; at += 128) {
  const rows = batch.operations.slice(at, at + 128)
  { const batch = mvcc.newBatch(); batch.operations.push(...rows); ${PUT_RECORD}; ${WRITE} }
}`
export const KEEPS_DELETED_KEY: Edits = [[/if \(datum.kind === 'delete-batch'\).*/, '']]

export interface PlantedEngine {
  /** The number of the rule in docs/use/write-an-engine.md. */
  readonly rule: number
  readonly name: string
  readonly run: UpperRunName
  /** A part of the finding's title. */
  readonly title: string
  readonly maxOperations: number
  readonly edits: Edits
  readonly engine?: EngineName
  /** The seed at which the search begins, to save the time of lists that cannot find it. Default: 1. */
  readonly firstSeed?: number
}

const planted = (
  rule: number,
  name: string,
  run: UpperRunName,
  title: string,
  maxOperations: number,
  ...edits: Edits
): PlantedEngine => ({ rule, name, run, title, maxOperations, edits })

/** Plants a mistake that `differential` must find in another Engine than the stepwise one. */
const plantedIn = (engine: EngineName, rule: number, name: string, title: string, ...edits: Edits): PlantedEngine => ({
  ...planted(rule, name, 'differential', title, 5, ...edits),
  engine,
})

/** Gives the scans of the template a mistake. `page` is the code of `next`, which has the right rows in `page`. */
const liveScan = (name: string, page: string, run: UpperRunName = 'differential'): PlantedEngine => ({
  ...planted(1, `scans live: ${name}`, run, 'wrong answer', 5, [
    '...rows,',
    `...rows,
    scan(options) {
      const scan = rows.scan(options)
      const live = async (row) => options.keysOnly ? row : { ...row, value: (await rows.kvGet(row.key, options.ts)) ?? row.value }
      let count = 0
      let start = options.range.start
      return {
        close: () => scan.close(),
        async next(maxCount, maxBytes) {
          const page = await scan.next(maxCount, maxBytes)
          const before = count
          count += page.length
          ${page}
        },
      }
    },`,
  ]),
  engine: 'template',
})

/** Gives the template a mistake that needs more than `limit` calls in flight. The code in `mistake` reads that from `isBusy`. */
const whenBusy = (limit: number, name: string, method: 'write' | 'get', mistake: string): PlantedEngine => ({
  ...planted(1, `above ${limit} calls ${name}`, 'concurrency', '', 3, [
    'export default',
    `const right = CachedRegion.prototype.${method}
    CachedRegion.prototype.${method} = async function (...parameters) {
      const isBusy = (this.inFlight = (this.inFlight ?? 0) + 1) > ${limit}
      const call = (...others) => right.apply(this, others.length > 0 ? others : parameters)
      const [context, datum] = parameters
      try { ${mistake} } finally { this.inFlight -= 1 }
    }
    $&`,
  ]),
  engine: 'template',
  firstSeed: 11,
})

export const plantedEngines: readonly PlantedEngine[] = [
  liveScan('its values', 'return Promise.all(page.map(live))'),
  liveScan('the values of later pages', 'return before === 0 ? page : Promise.all(page.map(live))'),
  liveScan('the values after 500 rows', 'return before < 500 ? page : Promise.all(page.map(live))', 'volume'),
  liveScan(
    'the last row of a short page',
    'return page.length % maxCount === 0 ? page : page.with(-1, await live(page.at(-1)))',
  ),
  liveScan(
    'each page',
    `const again = rows.scan({ ...options, range: { ...options.range, start } })
    const found = await again.next(maxCount, maxBytes).finally(() => again.close())
    if (found.length > 0) start = Buffer.concat([found.at(-1).key, Buffer.of(0)])
    return found`,
  ),
  liveScan(
    'whether a row is deleted',
    `const values = await rows.kvBatchGet(page.map(({ key }) => key), options.ts)
    const kept = page.filter((_, at) => values[at] !== undefined)
    return kept.length > 0 || page.length === 0 ? kept : this.next(maxCount, maxBytes)`,
  ),
  liveScan(
    'the rows after its last one',
    `if (page.length > 0) start = Buffer.concat([page.at(-1).key, Buffer.of(0)])
    if (page.length > 0 || Buffer.compare(start, options.range.end) >= 0) return page
    const again = rows.scan({ ...options, range: { ...options.range, start } })
    start = options.range.end
    return again.next(maxCount, maxBytes).finally(() => again.close())`,
  ),
  whenBusy(
    16,
    'loses a write',
    'write',
    `return isBusy && datum.kind === 'put'
      ? await call(context, { ...datum, entries: datum.entries.map(({ key }) => ({ key, value: new Uint8Array(0) })) })
      : await call()`,
  ),
  whenBusy(
    32,
    'swaps values',
    'write',
    `const last = this.last
    this.last = datum.entries?.[0].value
    return isBusy && last && this.last
      ? await call(context, { ...datum, entries: [{ ...datum.entries[0], value: last }] })
      : await call()`,
  ),
  whenBusy(64, 'answers a read as the one before', 'get', 'return await (isBusy ? this.last : (this.last = call()))'),
  whenBusy(
    100,
    'says that each condition was met',
    'write',
    'const result = await call(); return isBusy ? { ...result, keyStates: result.keyStates.map(() => true) } : result',
  ),
  whenBusy(256, 'drops a write', 'write', 'return await (isBusy ? this.last : (this.last = call()))'),
  whenBusy(256, 'finds nothing', 'get', 'return isBusy ? undefined : await call()'),
  planted(
    5,
    'above 32 calls answers without a sync',
    'concurrency',
    'power loss',
    2,
    ['const { mvcc, rawEngine, stage, timestamps } = this.host', '$&; this.waiting = (this.waiting ?? 0) + 1'],
    ['sync: rawEngine.supports.syncWrites', 'sync: this.waiting-- <= 32 && rawEngine.supports.syncWrites'],
  ),
  plantedIn('packing', 1, 'stores a value wrongly if it cannot be compressed', 'wrong answer', [
    'UNPACKED, value)',
    'UNPACKED, packed)',
  ]),
  plantedIn('packing', 1, 'hashes only the beginning of a value', 'wrong answer', [
    'update(value)',
    'update(value.subarray(0, 64))',
  ]),
  plantedIn('packing', 1, 'compares a long value instead of its reference', 'wrong answer', [
    'expectedValues?.map(referenceTo)',
    'expectedValues?.map((value) => (isLong(value) ? value : referenceTo(value)))',
  ]),
  plantedIn('packing', 1, 'shows references in its versions', 'wrong answer', [
    'await load(version.value)',
    'version.value',
  ]),
  plantedIn('packing', 1, 'drops the row that reaches the bytes of a page', 'wrong answer', [
    'await scan.next(maxCount, maxBytes)',
    '($&).filter(({ key, value }) => key.length + value.length < maxBytes)',
  ]),
  plantedIn('packing', 7, 'shares long values between regions', '', ['_${regionId}/', '']),
  plantedIn('packing', 7, 'deletes the values of a region whose id begins alike', '', ['${regionId}/', '${regionId}']),
  plantedIn('ownFormat', 7, 'keeps its own key of a deleted region', 'leaves data', [
    /await rawEngine.write\(.*delete\(.*/,
    '',
  ]),
  plantedIn('packing', 10, 'leaves its scans open', 'never closes', [
    'close: () => scan.close()',
    'close: async () => {}',
  ]),
  plantedIn('packing', 10, 'leaves a snapshot open', 'never closes', [
    'follow(rawEngine,',
    'follow(rawEngine.snapshot(),',
  ]),
  plantedIn('ownFormat', 1, 'measures the wrong last key', 'wrong answer', ['rows.at(-1)?.key', 'rows[0]?.key']),
  plantedIn('ownFormat', 1, 'ignores the offset of its versions', 'wrong answer', [/\s*\.slice\(offset\)/, '']),
  plantedIn('ownFormat', 8, 'does not refuse a missing key', 'wrong answer', ["refuse('EKEY_NOT_FOUND')", ';']),
  planted(
    1,
    'decides a write before its turn',
    'concurrency',
    'wrong answer',
    4,
    [
      /return this.inOrder\(async \(\) => \{(?=\s+\/\/ A later)/,
      'const early = mvcc.prepare(context, this.replica, this.record, datum, this.record.maxAppliedTs + 1n).catch(() => {})\n$&',
    ],
    [
      /return result(?=\s+\}\))/,
      "return datum.kind === 'compare-and-set' ? { ...(await early)?.result, ...result, keyStates: (await early)?.result.keyStates ?? result.keyStates } : result",
    ],
  ),
  planted(1, 'keeps a deleted key in its cache', 'differential', 'wrong answer', 4, ...KEEPS_DELETED_KEY),
  planted(1, 'keeps a deleted range in its cache', 'differential', 'wrong answer', 4, [
    /if \(datum.kind === 'delete-range'\).*/,
    '',
  ]),
  planted(1, 'evicts only for plain puts', 'differential', 'wrong answer', 4, [
    "'entries' in datum",
    "datum.kind === 'put'",
  ]),
  planted(1, 'caches values that expire', 'differential', 'wrong answer', 5, [
    ' || newest?.expiresAtMs !== undefined',
    '',
  ]),
  planted(1, 'answers old reads from its cache', 'differential', 'wrong answer', 3, ['ts === undefined ?', 'true ?']),
  planted(1, 'takes keys for UTF-8', 'differential', 'wrong answer', 3, [
    'key.join()',
    'new TextDecoder().decode(key)',
  ]),
  planted(1, 'fills its cache during a write', 'concurrency', '', 4, [
    /this.inOrder(?=\(async \(\) => \{\s+const value)/,
    '((work) => work())',
  ]),
  planted(1, 'evicts only 256 keys of a batch', 'volume', 'wrong answer', 4, [
    'of datum.entries',
    'of datum.entries.slice(0, 256)',
  ]),
  planted(2, 'writes its rows past the timestamp cache', 'differential', 'wrong answer', 4, [
    'mvcc.write(context, ',
    'rawEngine.write(',
  ]),
  planted(
    3,
    'writes the record after the rows',
    'differential',
    'one write',
    1,
    [PUT_RECORD, ''],
    [WRITE, `$&; ${RECORD_ALONE}`],
  ),
  planted(3, 'writes the record before the rows', 'power-loss', 'one write', 1, [PUT_RECORD, RECORD_ALONE]),
  planted(3, 'writes the old record', 'differential', 'one write', 1, [
    'this.replica.id, record)',
    'this.replica.id, this.record)',
  ]),
  planted(3, 'writes a request in parts of 128 rows', 'power-loss', 'power loss', 2, [WRITE, IN_PARTS]),
  planted(4, 'forgets its timestamp in a restart', 'differential', 'timestamp', 3, [
    'next(this.record.maxAppliedTs)',
    'next(0n)',
  ]),
  planted(4, 'applies writes at the same time', 'concurrency', '', 4, ['this.queue.then(work)', 'work()']),
  planted(5, 'never syncs', 'power-loss', 'power loss', 2, ['rawEngine.supports.syncWrites', 'false']),
  planted(5, 'does not sync deletes', 'power-loss', 'power loss', 3, [
    'rawEngine.supports.syncWrites',
    "$& && 'entries' in datum",
  ]),
  planted(5, 'asks for a sync that the raw engine lacks', 'differential', 'fails', 1, [
    'rawEngine.supports.syncWrites',
    'true',
  ]),
  planted(5, 'hides an error of the disk', 'disk-faults', 'full disk', 2, [WRITE, '$&.catch(() => {})']),
  planted(6, 'keeps a key outside its regions', 'differential', 'fails', 1, [
    PUT_RECORD,
    "$&; batch.put(Uint8Array.of(77), Uint8Array.of(1), 'meta')",
  ]),
  planted(7, 'keeps the data of a deleted region', 'differential', 'deleteData', 2, [
    'host.mvcc.deleteRegion(replica)',
    'Promise.resolve()',
  ]),
  planted(8, 'returns nothing from a write', 'differential', 'fails', 1, [
    /(?<=this.record = record\s+)return result/,
    '',
  ]),
  planted(8, 'throws for a missing key', 'differential', 'fails', 1, ['value === undefined || newest?.', 'newest.']),
  planted(9, 'drops the writes of its collector', 'differential', 'garbage', 3, [
    'this.write.bind(this)',
    'async () => {}',
  ]),
  planted(9, 'keeps tombstones', 'differential', 'garbage', 3, [
    '() => this.record, this.write',
    '() => ({ ...this.record, maxEndingTs: 0n }), this.write',
  ]),
  planted(9, 'never reports garbage', 'differential', 'garbage', 3, [
    'regions.get(regionId).collector',
    '({ collect: (...parameters) => $&.collect(...parameters) })',
  ]),
]
