import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { acceptRealTime } from '#test/support/real-time'
import { LabReplay } from '#tools/lab/lab-replay'
import { LabRun } from '#tools/lab/lab-run'
import { LabThread, type StartLabThread } from '#tools/lab/lab-thread'
import { serveLab } from '#tools/lab/serve-lab'
import { loadSimulatedEngines } from '#tools/simulation/cluster/load-simulated-engines'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'
import { CommandLine } from '../support'

// The Lab's only real timer reports its progress.
acceptRealTime('timers')

const folder = mkdtempSync(join(tmpdir(), 'lab-engines-'))
afterAll(() => rmSync(folder, { recursive: true }))

let fileCount = 0
/** Writes a template of `engine new` with some edits, and returns its path. */
function engineFile(template: string, ...edits: ReadonlyArray<readonly [from: string, to: string]>): string {
  const path = join(folder, `${template}-${++fileCount}.mjs`)
  let code = readFileSync(`resources/engines/${template}.mjs`, 'utf8')
  for (const [from, to] of edits) {
    expect(code).toContain(from)
    code = code.replace(from, to)
  }
  writeFileSync(path, code)
  return path
}

/** An engine that takes one call at a time, and whose reads wait for a sync. */
const waitingEngine = () =>
  engineFile(
    'my-engine',
    ['persistent: true,', 'persistent: true, parallelCalls: false,'],
    ['snapshot() {', 'unused() {'],
    [
      'write(batch, { sync }) {',
      `async scan(request) { await disk.syncDirectory(directory); return readsOf(() => state).scan(request) },
       write(batch, { sync }) {`,
    ],
  )

async function lab(command: string, run: string, ...args: readonly string[]) {
  const commands = new CommandLine()
  commands.files.set('run.lab', new TextEncoder().encode(run))
  return commands.run('lab', command, 'run.lab', ...args)
}
const search = (...args: readonly string[]) =>
  new CommandLine().run('lab', 'search', '--seed', '2', '--events', '1500', ...args)

const actions = `@0/1000ms table t\n@0/4000ms put t/k 1\n@0/4500ms get t/k\n@0/5000ms delete t/k\n@0/5500ms get t/k\n`
const rawRun = `dingo-lab 1\nseed 1\ncluster 1+3\nraw-engine my-engine\n${actions}`
const upperRun = `dingo-lab 1\nseed 1\ncluster 1+2\nadded-engine my-upper-engine\ntable-engine my-upper-engine\n${actions}`

describe('an engine that cannot be simulated', () => {
  const opening = 'let state = new Map()'
  const withLine = (line: string) => () => engineFile('my-engine', [opening, `${line}\n${opening}`])

  it.each([
    ['RocksDB', () => 'rocksdb', /native code/],
    ['an executable', () => 'exec:./engine', /an executable/],
    ['a module with node:fs', withLine(`await import('node:fs')`), /my-engine-\d+\.mjs:\d+ uses node:fs/],
    ['a module with a timer', withLine('if (!disk) setTimeout(() => {})'), /mjs:\d+ uses setTimeout/],
    ['a module that waits', withLine(`await crypto.subtle.digest('SHA-1', new Uint8Array())`), /waits for something/],
    [
      'a module without files',
      () => engineFile('my-engine', ['await disk.replaceFile', 'void Array']),
      /saved nothing/,
    ],
  ])('is refused with the reason: %s', async (_name, engine, reason) => {
    const { status, stderr } = await search('--engine', engine())
    expect([status, stderr]).toEqual([2, expect.stringMatching(reason)])
    expect(stderr).toMatch(/^ENGINE_NOT_SUPPORTED/)
  })

  it('is accepted if only a comment names a timer', async () => {
    const engines = await loadSimulatedEngines({ engine: { name: withLine('// No setTimeout() here.')() } })
    expect(engines.settings.rawEngine).toBe('my-engine')
  })

  it('is refused if a crash may lose its rows', async () => {
    const { stderr } = await search('--add-engine', engineFile('my-upper-engine'), '--engine', 'memory')
    expect(stderr).toContain('unless the raw engine has "syncWrites"')
  })

  it('is refused if its failure does not repeat', async () => {
    const path = engineFile(
      'my-upper-engine',
      ['const textOf', 'let count = 0\nconst textOf'],
      ['if (cached !== undefined)', 'if (++count === 1) return Uint8Array.of(63)\nif (cached !== undefined)'],
    )
    const { status, stderr } = await search('--add-engine', path)
    expect([status, stderr]).toEqual([2, expect.stringContaining('takes another course when it is repeated')])
  })
})

describe('a run that names an engine', () => {
  it.each(['run', 'shrink', 'open'])('is refused by "lab %s" until the user gives that engine', async (command) => {
    const raw = await lab(command, rawRun)
    expect([raw.status, raw.stderr]).toEqual([
      2,
      expect.stringMatching(/needs the engine my-engine.*"--engine MODULE"/s),
    ])
    expect((await lab(command, upperRun)).stderr).toContain('"--add-engine MODULE"')
  })

  it('is refused in a browser, whose thread cannot load engines', async () => {
    const start: StartLabThread = ({ received }) => ({ post: serveLab(received), end: () => Promise.resolve() })
    const thread = new LabThread(start, { failed: () => undefined })
    await expect(thread.call('open', rawRun)).rejects.toThrow('which the website cannot load')
  })

  it('does not load a module that it names by its path', async () => {
    const path = engineFile('my-engine', ['export default', 'throw new Error("loaded")\nexport default'])
    const { stderr } = await lab('run', rawRun.replace('my-engine', JSON.stringify(path)))
    expect(stderr).toContain('whose code is not part of a run')
  })

  it('passes its settings to the engine', async () => {
    const path = engineFile('my-upper-engine', [
      'if (cached !== undefined)',
      `if (settings.lie) return new TextEncoder().encode(settings.lie)\nif (cached !== undefined)`,
    ])
    const run = `${upperRun.replace('table-engine', 'engine-setting lie "not true"\ntable-engine')}@0/6000ms finish`
    expect((await lab('run', run, '--add-engine', path)).stdout).toContain('"not true"')
  })

  it('passes the final checks with an engine whose reads wait for the disk', async () => {
    const { status, stdout } = await lab('run', `${rawRun}@0/6000ms finish`, '--engine', waitingEngine())
    expect([status, stdout]).toEqual([0, expect.stringContaining('No check failed')])
  })

  it('takes the same course while the Lab records it', async () => {
    const engines = await loadSimulatedEngines({ engine: { name: waitingEngine() } })
    const { run, events, traceHash } = await replayRun(parseRun(rawRun), { engines, untilMs: 6000 })
    const recorded = await LabReplay.start(run.settings, undefined, undefined, engines)
    recorded.recorder.begin(recorded.replay)
    await recorded.runTo(run.actions, events)
    expect(recorded.replay.traceHash).toBe(traceHash)
  })

  it('records the store and the Engine of a region without Raft, for its card in the Lab', async () => {
    const engines = await loadSimulatedEngines({ addedEngines: [engineFile('my-upper-engine')] })
    const run = LabRun.open(upperRun.replace('1+2', '1+1'), undefined, engines)
    await new Promise<void>((resolve) => run.onChange(({ branches }) => branches[0]?.state === 'done' && resolve()))
    run.close()
    expect(run.region('main', 1001).onlyCopy).toEqual({ storeId: 20001, engine: 'my-upper-engine' })
  })

  it('keeps the only replica of a table through power losses, and does not lose its disk', async () => {
    const faults = ['put t/k 2', 'power-loss leader of t/k keeps none', 'lose-disk store-1', 'lose-disk store-2']
    const lines = [...faults, 'keep-faults', 'finish'].map((action, index) => `@0/${6000 + 100 * index}ms ${action}`)
    const { status, stdout } = await lab(
      'run',
      upperRun + lines.join('\n'),
      '--add-engine',
      engineFile('my-upper-engine'),
    )
    expect([status, stdout]).toEqual([0, expect.stringContaining('No check failed')])
  })
})

describe('lab search', () => {
  it('finds a raw engine that does not sync, and the same run passes with the template', async () => {
    const path = engineFile('my-engine', ['if (sync) await save(changed)', ''])
    const found = await search('--engine', path)
    expect([found.status, parseRun(found.stdout).settings.rawEngine]).toEqual([1, 'my-engine'])
    expect(found.stdout).not.toContain(folder)
    const { stdout } = await lab('run', found.stdout, '--engine', engineFile('my-engine'))
    expect(stdout).toContain('but not in this one')
    expect(stdout).toContain('That is expected if you have changed your engine')
    expect(stdout).not.toContain('version')
  })

  it('creates the tables on an added Engine, whose stale read "lab shrink" explains', async () => {
    const path = engineFile('my-upper-engine', ['this.evict(datum)', 'undefined'])
    const found = await search('--add-engine', path)
    expect([found.status, parseRun(found.stdout).settings.tableEngine]).toEqual([1, 'my-upper-engine'])
    // Little is left to shrink, which keeps the test short.
    const run = `${upperRun.replace('1+2', '1+1\nnetwork delay=1ms\ndisk sync=1ms')}@0/6000ms finish`
    const { stderr } = await lab('shrink', run, '--add-engine', path)
    expect(stderr).toMatch(/tables on the Engine .?my-upper-engine.*The check linearizability failed/s)
  })
})
