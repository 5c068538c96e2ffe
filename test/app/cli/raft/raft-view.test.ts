import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { CommandLine } from '../support'

const leads = (ms: number, node: string, term: number) =>
  JSON.stringify({ ms, node, event: 'show', role: 'leader', term })
const beats = Array.from({ length: 50 }, (_, place) =>
  JSON.stringify({ ms: 10 + 5 * place, node: 'a', event: 'send', to: 'b' }),
)
const twoLeaders = ['=== RUN', leads(0, 'a', 1), ...beats, leads(300, 'b', 1), leads(400, 'b', 2)].join('\n')

function view(content: string, ...options: readonly string[]) {
  const commands = new CommandLine()
  commands.files.set('test.log', Buffer.from(content))
  return { commands, result: commands.run('raft', 'view', 'test.log', ...options) }
}

it('prints the first broken rule with the steps that led to it, without heartbeats', async () => {
  const { status, stdout } = await view(twoLeaders).result
  expect(status).toBe(1)
  expect(stdout).toMatch(/^FAILED {2}Two nodes lead the same term, in step 52 of 53\./)
  expect(stdout).toMatch(/ 1 {2}a leads term 1\.\n +0 ms, line 2: .*\n +52 {2}b leads term 1\.\n +300 ms, line 53: /)
  expect(stdout).toContain('Read 53 events of a, b, and skipped 1 other line.')
  expect(stdout).toContain('raft view test.log --open')
})

it('suggests a command that runs nothing in the name of the log', async () => {
  const name = 'run\\$(touch X).log'
  const { commands } = view(twoLeaders)
  commands.files.set(name, commands.files.get('test.log')!)
  const { stdout } = await commands.run('raft', 'view', name)
  expect(stdout).toContain(String.raw`raft view 'run'\\'$(touch X).log' --open`)
})

it('prints JSON, and says what it could not check', async () => {
  expect(JSON.parse((await view(twoLeaders, '--json').result).stdout)).toMatchObject({
    nodes: ['a', 'b'],
    events: 53,
    otherLines: 1,
    violation: { check: 'election-safety' },
    steps: [
      { number: 1, ms: 0 },
      { number: 52, ms: 300 },
    ],
  })
  const { status, stdout } = await view(leads(0, 'a', 1)).result
  expect([status, stdout]).toEqual([0, expect.stringContaining('No node shows "votedFor", "log", "commitIndex"')])
})

it('opens the file in the program', async () => {
  const { commands, result } = view(twoLeaders, '--open')
  expect((await result).status).toBe(1)
  expect(commands.started).toEqual([[resolve('test.log')]])
})

it.each([
  ['PASS', 'This log has no events'],
  ['raft run\nS1 timer election', 'raft replay test.log --raft'],
])('ends with status 2 for a file that is no log', async (content, advice) => {
  expect(await view(content).result).toMatchObject({ status: 2, stderr: expect.stringContaining(advice) as string })
})

describe('a log of several Go tests', () => {
  const a = leads(1, 'a', 1)
  const b = leads(1, 'b', 1)
  const logged = (event: string) => `    raft_test.go:14: ${event}`
  const twoTests = `=== RUN   TestOne\n${a}\n--- PASS: TestOne (0.02s)\n=== RUN   TestTwo\n${b}\n`
  const inParallel = '=== RUN   A\n=== PAUSE A\n=== RUN   B\n=== PAUSE B\n=== CONT  A\n=== CONT  B'

  it.each([
    ['one after the other', twoTests, ['TestOne 1', 'TestTwo 1']],
    ['repeated with -count', `=== RUN   A\n${a}\n=== RUN   A\n${b}`, ['A 1', 'A 1']],
    ['subtests', `=== RUN   A\n=== RUN   A/x\n${a}\n=== RUN   A/y\n${b}`, ['A/x 1', 'A/y 1']],
    ['subtests with one cluster', `=== RUN   A\n${a}\n=== RUN   A/x\n${a}\n=== RUN   B\n${b}`, ['A 2', 'B 1']],
    ['parallel', `${inParallel}\n${logged(b)}\n=== NAME  A\n${logged(a)}\n=== NAME  B\n${logged(b)}`, ['A 1', 'B 2']],
    ['failed without -v', `--- FAIL: A (0.01s)\n${logged(a)}\n--- FAIL: B (0.01s)\n${logged(b)}`, ['A 1', 'B 1']],
  ])('has a run for each test if they are %s', async (_how, log, expected) => {
    const { status, stdout } = await view(log, '--json').result
    const runs = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { name: string; events: number })
    expect([status, runs.map(({ name, events }) => `${name} ${String(events)}`)]).toEqual([0, expected])
  })

  it('names the run that fails, with the lines of the file', async () => {
    const { status, stdout } = await view(twoTests + a).result
    expect(status).toBe(1)
    expect(stdout).toMatch(/^Run 1 \(TestOne\)\npassed[^]*\nRun 2 \(TestTwo\)\nFAILED[^]*line 6: /)
    expect(stdout).toContain('Checked 2 of 2 runs. 1 failed: 2 (TestTwo).')
  })

  it('checks only the run that the user chooses', async () => {
    const results = await Promise.all(['TestOne', '2', '3'].map((run) => view(twoTests + a, '--run', run).result))
    expect(results.map(({ status }) => status)).toEqual([0, 1, 2])
    expect(results[2]?.stderr).toContain('Choose one of: 1 (TestOne), 2 (TestTwo)')
  })

  it.each([
    [`${inParallel}\n${a}\n${b}`, 'Tests ran in parallel'],
    [[leads(0, 'a', 1), leads(5, 'a', 2), leads(10, 'a', 1), leads(15, 'b', 1)].join('\n'), 'goes back in line 3'],
  ])('says so if it cannot separate the tests', async (log, note) => {
    expect((await view(log).result).stdout).toContain(note)
  })
})
