import { spawnSync } from 'node:child_process'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import type { FileSystem } from '#base/env/common/file-systems'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import { english } from '#locales/tools/text'
import { needs } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import { nightly, onlyNightly } from '#test/support/thorough'
import { runVerdict } from '#tools/workbench/common/run-verdict'
import { formatUnsyncedCalls } from '#tools/workbench/crash-image'
import type { EngineRunner } from '#tools/workbench/process/engine-runner'
import { bootIdProblem } from '#tools/workbench/recording/boot-id'
import type { RunResult } from '#tools/workbench/run-events'

/** A wrapper, such as that of pyenv, would take most of the time. */
const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout?.trim()

const operations = `# dingo-sandbox operations 1
put default 'a' '1'; sync
reopen
put default 'a' '2'
`

let processes: EngineRunner
beforeAll(async () => {
  processes = await engineProcesses()
})

const moduleAt = (name: string, defect = ''): RawEngineSpec => ({
  module: join(import.meta.dirname, name),
  settings: { python, ...(defect !== '' && { defect }) },
})

const lose = (engine: RawEngineSpec, fileSystem?: FileSystem, list = operations): Promise<RunResult> =>
  processes.runEngine({
    engine,
    run: { kind: 'repeat', run: 'power-loss', operations: list, rule: undefined },
    fileSystem,
    seed: 1,
    timeMs: 0,
    onEvent: () => undefined,
  })

describe('power losses of an engine that accesses its files directly', await needs('strace', 'python'), () => {
  it.each([
    ['log-engine.mjs', 'the log is not synced'],
    ['log-engine.mjs', 'the rename comes before the sync'],
    ['level-binding.mjs', 'sync is ignored'],
  ])('show a defect of %s: %s', async (engine, defect) => {
    const { findings } = await lose(moduleAt(engine, defect))
    expect(findings).toHaveLength(1)
    expect(findings[0]?.details?.map(english).join('\n')).toMatch(/The power was lost .*\nNot yet synced: \/engine\//)
  })

  it('name the system calls that were lost, and keep the files that the engine then found', async () => {
    const [finding] = (await lose(moduleAt('log-engine.mjs', 'the log is not synced'))).findings
    const lost = finding?.remains?.calls.filter(({ fate }) => fate === 'lost').map(({ call }) => call)
    expect(lost).toContainEqual(expect.stringMatching(/^write\("log[^"]*", length=\d+, offset=0\)$/))
    expect(finding?.remains?.files).toContainEqual({ path: expect.stringMatching(/^log/) as string, bytes: 0 })
  })

  it('name sync_file_range after the write that it did not make durable', async () => {
    const [finding] = (await lose(moduleAt('log-engine.mjs', 'sync_file_range replaces fsync'))).findings
    expect(formatUnsyncedCalls(finding?.remains?.calls ?? []).join('\n')).toMatch(
      /write\("log-1".*\nno sync +sync_file_range\("log-1", length=4096, offset=0\)/,
    )
    expect(finding?.details?.map(english).join('\n')).toContain('sync_file_range, which makes nothing durable')
  })

  it('change the boot id for an engine that reads it, or say that they cannot', async () => {
    const { findings, notes, skipped } = await lose(moduleAt('log-engine.mjs', 'none, but it relies on the boot id'))
    expect({ findings, skipped }).toEqual({ findings: [], skipped: await bootIdProblem() })
    expect(english(skipped ?? notes.map(english).join(' '))).toContain('reads the boot id')
  })

  it('keep the operations and the files if the recovery crashes the process', async () => {
    const settings = { python, defect: 'the rename comes before the sync', crashes: 'yes' }
    const [finding] = (await lose({ module: join(import.meta.dirname, 'log-engine.mjs'), settings })).findings
    expect(finding?.crash?.end).toBe('status 7')
    expect(finding?.operations).toMatch(/# found by power-loss, seed 1\n[^]*put default 'a' '1'; sync/)
    expect(finding?.remains?.files.map(({ path }) => path)).toContain('current')
  })

  // strict-file-system.slow.test.ts has this on the simulated disk.
  it(
    'blame a directory that is not synced only on the strict file system, and name the missing fsync',
    nightly,
    async () => {
      const engine = moduleAt('log-engine.mjs', 'the directory is not synced')
      expect((await lose(engine)).findings).toEqual([])
      const { findings } = await lose(engine, 'strict')
      expect(findings).toHaveLength(1)
      expect(findings[0]?.details?.map(english).join('\n')).toMatch(
        /Not yet synced: \/engine\/.*\nThis needs --file-system strict.*\nMissing: fsync of the directory \/engine\/data,/,
      )
    },
  )

  it('show a defect of a recovery that another power loss interrupts', async () => {
    const { findings } = await lose(moduleAt('log-engine.mjs', 'recovery removes the old files first'))
    expect(findings).toHaveLength(1)
    expect(findings[0]?.details?.map(english).join('\n')).toContain('during the recovery')
  })

  it.each<[string, RawEngineSpec]>([
    ...['log-engine.mjs', ...onlyNightly('level-binding.mjs', 'classic-level.mjs')].map(
      (name): [string, RawEngineSpec] => [name, moduleAt(name)],
    ),
    ['rocksdb', 'rocksdb'],
  ])('show no defect of %s', async (_, engine) => {
    const { findings, checks, notes, skipped } = await lose(engine)
    expect({ findings, skipped }).toEqual({ findings: [] })
    expect(checks).toBeGreaterThan(0)
    expect(notes.map(english)).toEqual([expect.stringMatching(/^Tried [\d,]+ of [\d,]+ power losses\.$/)])
  })

  it.each<[string, RawEngineSpec]>([
    ['level', 'level'],
    ['classic-level.mjs', moduleAt('classic-level.mjs')],
  ])('show that %s syncs earlier writes when it deletes an empty range with sync', async (_, engine) => {
    const list = "# dingo-sandbox operations 1\nput default 'a' '1'\ndelete-range default 'x'..'y'; sync\n"
    expect(runVerdict(await lose(engine, 'ext4', list))).toBe('passed')
  })

  describe('that tear a record', () => {
    const puts = [...'abcdefgh'].map((key) => `put default '${key}' '${key.repeat(1_500)}'; sync\n`)
    const module = join(import.meta.dirname, 'manifest-engine.mjs')
    const tear = (settings: Readonly<Record<string, string>>) =>
      lose({ module, settings }, 'ext4', `# dingo-sandbox operations 1\n${puts.join('')}`)

    it('only note that an engine refuses a MANIFEST with a hole, as LevelDB does', async () => {
      const { findings, notes } = await tear({})
      expect(findings).toEqual([])
      expect(notes.map(english).join(' ')).toContain('tears a record of MANIFEST')
    })

    it.each<[string, Record<string, string>]>([
      ['refuses a hole in another file', { file: '000001.log' }],
      ['fails with another error', { error: 'Index out of range' }],
      ['refuses a record that only ends early', { strict: 'yes' }],
    ])('show a defect if it %s', async (_, settings) => {
      expect((await tear(settings)).findings).toHaveLength(1)
    })
  })

  it('follow each sync of a long list, and no other operation', nightly, async () => {
    const work = {
      engine: moduleAt('level-binding.mjs'),
      run: 'power-loss',
      seed: 6,
      onEvent: () => undefined,
    } as const
    expect(await processes.runEngine(work)).toMatchObject({ findings: [], checks: 43 })
  })

  it('show no defect of level after random operations', nightly, async () => {
    const observed = await processes.observeEngine({ engine: 'level', onEvent: () => undefined })
    const work = { engine: 'level', observed, run: 'power-loss', seed: 1, timeMs: 0, onEvent: () => undefined } as const
    expect(await processes.runEngine(work)).toMatchObject({ findings: [], skipped: undefined })
  })
})

describe('without strace', () => {
  it('the run is skipped, and says what to install', async () => {
    const path = process.env['PATH']
    process.env['PATH'] = tmpdir()
    try {
      expect(english((await lose('level')).skipped ?? '')).toMatch(
        process.platform === 'linux' ? /apt-get install strace/ : /Linux/,
      )
    } finally {
      process.env['PATH'] = path
    }
  })
})
