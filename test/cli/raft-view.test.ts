import { resolve } from 'node:path'
import { expect, it } from 'vitest'
import { CommandLine } from './support'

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
    ...{ nodes: ['a', 'b'], events: 53, otherLines: 1, violation: { check: 'election-safety' } },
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
