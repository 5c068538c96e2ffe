import { describe, expect, it } from 'vitest'
import type { RunResult } from '#tools/workbench/run-events'
import { CommandLine } from '../support'

const passed: RunResult = { findings: [], checks: 400, notes: [], skipped: undefined, tookMs: 100 }

/** All runs pass, except `power-loss` and replays. */
function withResult(result: Partial<RunResult>) {
  const commands = new CommandLine()
  commands.runEngine = ({ run }) =>
    Promise.resolve(run === 'power-loss' || typeof run === 'object' ? { ...passed, ...result } : passed)
  return {
    commands,
    test: (...options: string[]) => commands.run('engine', 'test', './mine.mjs', ...options),
  }
}

describe.each<[string, Partial<RunResult>, string]>([
  ['could not start', { checks: 0, skipped: 'no strace' }, 'no strace'],
  ['has a gap', { gaps: ['It uses mmap.'] }, 'It uses mmap.'],
  ['ended early', { endedEarly: true, notes: ['It hung.'] }, 'It hung.'],
  ['made no check', { checks: 0 }, '0 checks'],
])('a run that %s', (_, result, reason) => {
  it('makes the test incomplete in the terminal, the exit status and JSON', async () => {
    const { test } = withResult(result)
    const { status, stdout } = await test()
    expect(status).toBe(6)
    expect(stdout).toMatch(/^incomplete power-loss[^]*The result is incomplete[^]*--skip power-loss\n$/m)
    expect(stdout).not.toContain('No defect was found')
    expect(stdout).toContain(reason)
    expect((await test('--json')).stdout).toContain('{"run":"power-loss","verdict":"incomplete"')
  })

  it('does not count if the user has excluded it', async () => {
    const { test } = withResult(result)
    expect((await test('--skip', 'power-loss')).status).toBe(0)
  })
})

it('lets a test pass beside a run that does not apply, but not with that run alone', async () => {
  const { test } = withResult({ checks: 0, skipped: 'no data', isInapplicable: true })
  expect(await test()).toMatchObject({ status: 0, stdout: expect.stringMatching(/^n\/a +power-loss/m) as unknown })
  expect((await test('--only', 'power-loss')).status).toBe(6)
})

it('fails a run that has both a defect and a gap', async () => {
  expect((await withResult({ findings: [{ title: 'Lost' }], gaps: ['It uses mmap.'] }).test()).status).toBe(1)
})

it('does not call a defect fixed after a replay with a gap', async () => {
  const { commands } = withResult({ gaps: ['It uses mmap.'] })
  commands.files.set('a.ops', Buffer.from('# dingo-sandbox operations 1\n# found by power-loss, seed 1\nflush\n'))
  const { status, stdout } = await commands.run('engine', 'replay', 'a.ops', '--engine', './mine.mjs')
  expect([status, stdout]).toEqual([6, expect.stringContaining('the replay is incomplete.\nIt uses mmap.')])
})

describe.each<[string, Partial<RunResult>]>([
  ['had a gap', { gaps: ['It lost data.'] }],
  ['ended early', { endedEarly: true, notes: ['It lost data.'] }],
  ['ended before its first check', { endedEarly: true, checks: 0, notes: ['It lost data.'] }],
])('a replay in which one attempt %s', (_, result) => {
  // Ten attempts have the seed of the file, and five have others.
  it.each([1, 10, 12])('does not call the defect fixed, if it was attempt %i', async (number) => {
    const commands = new CommandLine()
    let attempts = 0
    commands.runEngine = () => Promise.resolve({ ...passed, ...((attempts += 1) === number && result) })
    commands.files.set('a.ops', Buffer.from('# dingo-sandbox operations 1\n# found by power-loss, seed 1\nflush\n'))
    const { status, stdout } = await commands.run('engine', 'replay', 'a.ops', '--engine', './mine.mjs')
    expect([status, stdout]).toEqual([6, expect.stringContaining('the replay is incomplete.\nIt lost data.')])
  })
})

it('refuses to exclude all runs', async () => {
  expect((await withResult({}).test('--only', 'volume', '--skip', 'volume')).status).toBe(2)
})
