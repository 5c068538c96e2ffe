import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { Clock } from '#base/env'
import { realEnv } from '#base/env/real'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk } from '#base/env/simulated'
import type { Engine } from '#database/engine/engine'
import { RaftKvEngine } from '#database/engine/raft-kv/raft-kv-engine'
import type { ReplicaRecords } from '#database/engine/replica-records'
import { MemEngine, RocksEngine } from '#database/engine/single-replica/single-replica-engine'
import { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import { english } from '#locales/tools/text'
import { acceptRealTime } from '#test/support/real-time'
import { isThorough } from '#test/support/thorough'
import { burstKinds } from '#tools/workbench/common/upper-words'
import { checkList } from '#tools/workbench/upper/check-list'
import { generateUpperList, upperRunNames, type UpperRunName } from '#tools/workbench/upper/generate-list'
import { shrinkUpperList } from '#tools/workbench/upper/shrink-list'
import type { TestStoreParts, UpperSubject } from '#tools/workbench/upper/test-store'
import { formatUpperList, parseUpperList, type UpperList } from '#tools/workbench/upper/upper-operation'
import { subjectOf } from '#tools/workbench/upper/upper-tasks'
import { loadTemplate, plantedEngines } from './planted-engines'

// The time limit of an engine's call counts ticks of this process, which has none while it waits for a processor.
acceptRealTime('timers')

const { clock } = realEnv()
const check = async (subject: UpperSubject, list: UpperList) =>
  (await checkList(list, { subject, clock, doing: () => undefined })).failure

/** Returns the first failure of some seeds, shrunk, and read again from its text. */
async function search(subject: UpperSubject, run: UpperRunName, seeds: number, hasTransactions = false, firstSeed = 1) {
  for (let seed = firstSeed; seed <= seeds; seed += 1) {
    let list = generateUpperList(run, new SeededRandom(seed), seed, hasTransactions)
    if ((await check(subject, list)) === undefined) continue
    const fails = async (candidate: UpperList) => {
      if ((await check(subject, candidate)) !== undefined) list = candidate
      return list === candidate
    }
    await shrinkUpperList(list, fails, () => true)
    const text = formatUpperList(list)
    const { title = 'passes as text', actual = '' } = (await check(subject, parseUpperList(text))) ?? {}
    return {
      seed,
      text: text.slice(0, 1000),
      length: list.operations.length,
      title: english(title),
      actual: english(actual),
    }
  }
  return undefined
}

describe('the test of an Engine', () => {
  it.each(plantedEngines)('finds that one $name', async ({ edits, engine, run, title, maxOperations, firstSeed }) => {
    const found = await search(subjectOf(await loadTemplate(edits, engine)), run, 300, false, firstSeed)
    expect(found?.title).toContain(title)
    expect(found?.title).not.toBe('passes as text')
    expect(found?.length, found?.text).toBeLessThanOrEqual(maxOperations)
  })

  it("names the author's line apart from an error, whose end the terminal cuts off", async () => {
    const { module, source } = await loadTemplate([['mvcc.prepare', 'mvcc.missing']])
    const subject = subjectOf({ module, source: { ...source, lineOf: () => ({ path: '/mine.ts', line: 7 }) } })
    const failure = await check(subject, parseUpperList("# dingo-sandbox operations 1\nput region-1 'a' '1'"))
    expect(english(failure?.details ?? [])).toContain('mine.ts:7')
  })

  it('lets a count that stops early miss a last key before many deleted ones', async () => {
    const deleted = Array.from({ length: 100 }, (_, number) => `'b${number}'`).join(' ')
    const list = parseUpperList(
      `# dingo-sandbox operations 1\nput region-1 'a' '1'\ndelete region-1 ${deleted}\ncount region-1 bytes 100`,
    )
    expect(await check(subjectOf(await loadTemplate()), list)).toBeUndefined()
  })

  it('reads all keys of each large list after a restart', () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const kinds = generateUpperList('volume', new SeededRandom(seed), seed, false).operations.map(({ kind }) => kind)
      expect(kinds.slice(kinds.lastIndexOf('reopen')).join(' ')).toMatch(/^reopen( get scan)+ scan put /)
    }
  })

  it('has a planted defect for each documented rule', () => {
    const [, section = ''] =
      /## The rules\n([^]*?)\n## /.exec(readFileSync('docs/use/write-an-engine.md', 'utf8')) ?? []
    const rules = [...section.matchAll(/^(\d+)\. /gm)].map(([, number]) => Number(number))
    expect([...new Set(plantedEngines.map(({ rule }) => rule))].sort((left, right) => left - right)).toEqual(rules)
  })

  it.each([
    ["put region-1 'a'", 'ends'],
    ["put default 'a' '1'", 'region-1'],
    ["scan region-1 'b'..'a'", "'a'..'f'"],
    ['burst region-1 5000 put', '1..4096'],
    ['burst txn-region 20 put', 'put, delete'],
    ['count txn-region', 'put, delete'],
  ])('refuses the line %s', (line, reason) => {
    expect(() => parseUpperList(`# dingo-sandbox operations 1\n${line}`)).toThrow(reason)
  })
})

const logDisks = new WeakMap<Clock, SimulatedDisk>()

/** Creates RaftKvEngine with groups of one member. Its log is synced, so it survives each power loss. */
function createRaftEngine(parts: TestStoreParts): Engine {
  const random = new SeededRandom(1)
  const disk = logDisks.get(parts.clock) ?? new SimulatedDisk({ random })
  logDisks.set(parts.clock, disk)
  const env = { clock: parts.clock, random, disk: disk.mount() }
  const ignore = () => undefined
  const transport = { nodeId: parts.storeId, send: ignore, listen: ignore, close: async () => undefined }
  const raftManager = new RaftNodeManager({
    env,
    transport,
    directory: '/store',
    startsWithAll: true,
    onFailure: ignore,
    onWarning: ignore,
  })
  let onLeading: () => void = ignore
  const records: ReplicaRecords = {
    isUnknown: () => true,
    regionsIn: () => [],
    reserve: ignore,
    release: ignore,
    update: () => expect.unreachable(),
  }
  const engine = new RaftKvEngine({
    ...parts,
    env,
    raftManager,
    records,
    listener: { leaderStarted: () => onLeading() },
  })
  const addRegion = engine.addRegion.bind(engine)
  const close = engine.close.bind(engine)
  engine.addRegion = async (region, peers) => {
    const leads = new Promise<void>((resolve) => (onLeading = resolve))
    await addRegion(region, peers)
    // A restarted member campaigns only when it has applied its log.
    const timer = parts.clock.setRepeatingTimer(1, () => engine.campaign(region.id))
    await leads
    timer.cancel()
  }
  engine.close = () => close().then(() => raftManager.close())
  return engine
}

const except = (...runs: readonly UpperRunName[]) => upperRunNames.filter((run) => !runs.includes(run))
const correctEngines: ReadonlyArray<readonly [string, UpperSubject, readonly UpperRunName[]]> = [
  ['the template', subjectOf(await loadTemplate([], 'template')), upperRunNames],
  ['an Engine with the single steps of mvcc', subjectOf(await loadTemplate()), except('volume')],
  ['an Engine that packs its values', subjectOf(await loadTemplate([], 'packing')), upperRunNames],
  // It saves all its rows at each write.
  ['an Engine with its own format', subjectOf(await loadTemplate([], 'ownFormat')), except('volume')],
  ['RocksEngine', { isPersistent: true, create: (parts) => new RocksEngine({ ...parts, env: parts }) }, upperRunNames],
  [
    'MemEngine',
    { isPersistent: false, create: (parts) => new MemEngine({ ...parts, env: parts }) },
    except('power-loss', 'disk-faults'),
  ],
  // After a full disk, its replica stops until the store starts it again.
  ['RaftKvEngine', { isPersistent: true, create: createRaftEngine }, except('disk-faults')],
]

describe.each(correctEngines)('%s', (name, subject, runs) => {
  it('passes bursts of each kind, also if the power fails during them', async () => {
    const bursts = burstKinds.map(
      (kind) => `burst region-1 40 ${kind}\n${runs.includes('power-loss') ? 'power-loss' : ''}`,
    )
    const list = parseUpperList(['# dingo-sandbox operations 1', ...bursts, 'scan region-1'].join('\n'))
    expect(await check(subject, list)).toBeUndefined()
  })

  it.each(runs)('passes %s', async (run) => {
    const seeds = { differential: 30, 'power-loss': 3, 'disk-faults': 3, concurrency: 6, volume: 3 }[run]
    expect(await search(subject, run, isThorough ? seeds : seeds / 3, name.endsWith('Engine'))).toBeUndefined()
  })
})
