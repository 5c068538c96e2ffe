import { describe, expect, it } from 'vitest'
import type { CommandContext } from '#app/cli/command'
import { text } from '#locales/app/text'
import { parseLinkAddress, decodeLinkPayload } from '#tools/lab/common/links'
import type { Finding } from '#tools/workbench/run-events'
import { CommandLine } from '../support'

type Work = Parameters<CommandContext['runEngine']>[0]

function project(...command: readonly string[]) {
  const commands = new CommandLine()
  const test = (...args: readonly string[]) => commands.run(...command, ...args)
  return {
    commands,
    test,
    read: (file: string) => Buffer.from(commands.files.get(file) ?? []).toString(),
    accept: async (...args: readonly string[]) =>
      commands.files.set('known.json', Buffer.from((await test('--json', ...args)).stdout)),
  }
}

const wrong = (...operations: readonly string[]): Finding => ({
  title: text('engines.wrongAnswer', { operation: operations.at(-1) ?? '' }),
  operations: `# dingo-sandbox operations 1\n${operations.join('\n')}\n`,
  expected: 'nothing',
  actual: "'x'",
})
const keepsDeleted = wrong("put default 'a' 'x'; delete default 'a'", "get default 'a'")
const losesWrites = wrong("put default 'a' 'x'", 'reopen', "get default 'a'")
const crash = (doing: string): Finding => ({ title: `Ended during: ${doing}`, crash: { end: 'SIGSEGV', doing } })

function engineProject(only = 'differential') {
  const made = project('engine', 'test', './mine.mjs', '--only', only)
  const finds = (findingsOf: (work: Work) => readonly Finding[]) => {
    made.commands.runEngine = (work) =>
      Promise.resolve({ findings: findingsOf(work), checks: 1, notes: [], skipped: undefined, tookMs: 1 })
  }
  return { ...made, finds }
}

describe('engine test --baseline', () => {
  it('passes with a known defect that has other keys, fails with a second one, and names a fixed one', async () => {
    const { test, finds, accept, read, commands } = engineProject()
    const check = () => test('--baseline', 'known.json', '--junit', 'a.xml', '--summary', 'a.md')
    finds(() => [keepsDeleted])
    await accept('--keep-going')

    finds(() => [wrong("put other 'k' 'y'", 'flush', "delete-range other 'b'..", "get other 'k'")])
    expect(await check()).toMatchObject({ status: 0, stdout: expect.stringContaining('0 new, 1 known, 0 no longer') })
    expect(read('a.xml')).toContain('failures="0"')

    finds(() => [keepsDeleted, losesWrites])
    const second = await check()
    expect([second.status, second.stdout]).toEqual([1, expect.stringMatching(/reopen[^]*1 new, 1 known/)])
    expect(second.stdout + read('a.xml') + read('a.md')).not.toContain('delete default')
    expect(read('a.md')).toMatch(/✅[^]*❌[^]*engine replay engine-failures[^]*Open it with a link/)
    expect(commands.files.has('engine-failures/README.md')).toBe(true)
    const json = (await test('--baseline', 'known.json', '--json')).stdout.trim().split('\n').at(-1) ?? ''
    expect(JSON.parse(json)).toMatchObject({ findings: [{ signature: { needs: ['get', 'reopen'] } }], known: [{}] })

    finds(() => [])
    expect((await test('--baseline', 'known.json', '--seed', '7')).stdout).toContain('0 no longer found')
    expect((await check()).stdout).toContain("No longer found: differential: A wrong answer to: get default 'a'")
  })

  it('continues without the operation of a known crash, and says if that is not possible', async () => {
    const { test, finds, accept } = engineProject()
    finds(() => [crash('compact')])
    await accept()
    expect((await test('--baseline', 'known.json')).stdout).toContain('other defects may be hidden: differential')
    finds(({ keepGoing }) => [keepGoing?.avoided.includes('compact') === true ? losesWrites : crash('compact')])
    const { status, stdout } = await test('--baseline', 'known.json')
    expect([status, stdout]).toEqual([1, expect.stringMatching(/1 new, 1 known[^]*made without --keep-going/)])
  })

  it('says which operations it has left out after a known crash, and does not call their defects gone', async () => {
    const { test, finds, accept, read } = engineProject()
    finds(() => [keepsDeleted, losesWrites, crash('reopen')])
    await accept('--keep-going')
    finds(({ keepGoing }) => (keepGoing?.avoided.includes('reopen') === true ? [] : [crash('reopen')]))
    const { status, stdout } = await test('--baseline', 'known.json', '--junit', 'a.xml', '--summary', 'a.md')
    expect([status, stdout]).toEqual([0, expect.stringMatching(/^incomplete +differential[^]*1 known, 1 no longer/m)])
    for (const report of [stdout, read('a.md')]) expect(report).toContain('may be hidden: reopen in differential.')
    expect(read('a.md')).toContain('⚠️')
    expect(read('a.xml')).toContain('<skipped message="Left out after a crash, so other defects may be hidden: reopen"')
  })

  it('does not report a run as passed if it has known defects, and warns if they have ended it', async () => {
    const { test, finds, accept, read } = engineProject()
    const check = () => test('--baseline', 'known.json', '--junit', 'a.xml', '--summary', 'a.md')
    finds(() => [keepsDeleted])
    await accept('--keep-going')
    await check()
    expect(read('a.xml')).toContain('<skipped message="1 known defect">')
    expect(read('a.md')).toContain('✅ engine ./mine.mjs: no new defect')

    finds(() => [crash('compact')])
    await accept('--keep-going')
    const { status, stdout } = await check()
    expect([status, stdout]).toEqual([0, expect.stringMatching(/^incomplete +differential/m)])
    expect(read('a.xml')).toContain('<skipped message="Ended early')
    expect(read('a.md')).toContain('⚠️ engine ./mine.mjs: no new defect, but the test is incomplete')
  })

  it('blames a known defect of an earlier run only if the operations fail there in the same way', async () => {
    const { test, finds, accept } = engineProject('differential,volume')
    finds(({ run }) => (run === 'differential' ? [keepsDeleted] : []))
    await accept('--keep-going')
    const statusWith = async (finding: Finding) => {
      finds(({ run }) => (run === 'differential' ? [keepsDeleted] : [finding]))
      return (await test('--baseline', 'known.json')).status
    }
    expect([await statusWith(keepsDeleted), await statusWith(losesWrites)]).toEqual([0, 1])
  })

  it.each(['', 'passed', '{"finding":null}', '{"run":"volume","findings":[{"title":"old"}]}'])(
    'says how to make a baseline if the file contains "%s"',
    async (content) => {
      const { test, commands } = engineProject()
      commands.files.set('known.json', Buffer.from(content))
      const { status, stderr } = await test('--baseline', 'known.json')
      expect([status, stderr]).toEqual([2, expect.stringContaining('--keep-going --json > known.json')])
    },
  )
})

describe('engine test --summary', () => {
  it('writes no settings and no arguments of the engine into files', async () => {
    const { commands, finds, read } = engineProject()
    finds(() => [keepsDeleted])
    const engine = ['--exec', './mine --token SECRET', '--set', 'password=SECRET']
    const { stdout } = await commands.run('engine', 'test', ...engine, '--summary', 'a.md', '--junit', 'a.xml')
    expect(stdout).toContain('--set password=SECRET')
    expect(read('a.md')).toContain('--engine exec:COMMAND --set NAME=VALUE')
    expect([...commands.files.keys()].map(read).join()).not.toContain('SECRET')
  })

  it('shows texts of the engine literally, and stays short', async () => {
    const { test, finds, read } = engineProject()
    const details = ['```', '<script>', ...Array.from({ length: 1_000 }, () => 'x'.repeat(200))]
    finds(() => Array.from({ length: 30 }, (_, at) => ({ title: `<img> | [a](b)\n# ${at}`, details })))
    await test('--summary', 'a.md')
    const outsideCode = read('a.md').replace(/^(`{3,})\w+\n[^]*?^\1$/gm, '')
    expect(outsideCode).toContain('### differential: \\<img\\> \\| \\[a\\](b) \\# 0\n')
    expect(outsideCode).not.toContain('<script>')
    expect(outsideCode).toContain('20 more defects')
    expect(read('a.md').length).toBeLessThan(60_000)
  })

  it('links to the operations, without the stack trace', async () => {
    const { test, finds, read } = engineProject()
    finds(() => [{ ...losesWrites, actual: 'Broken\n  at /home/me/mine.mjs', details: ['const secret = 1'] }])
    await test('--summary', 'a.md')
    const [, packed = ''] = parseLinkAddress(read('a.md'))?.split('/workbench?operations=') ?? []
    const operations = await decodeLinkPayload(packed)
    expect(operations).toMatch(/^# dingo-sandbox operations 1\n[^]*# got +Broken\n[^]*^reopen$/m)
    expect(operations).not.toMatch(/home|secret/)
  })
})

describe('the output of engine test', () => {
  it('has no commands for GitHub Actions, even if the engine prints some', async () => {
    const { test, finds } = engineProject()
    const details = ['::stop-commands::x', 'a\r ::error file=a::b', 'see ##[add-mask]FAILED']
    finds(() => [{ title: 'Broken', details }])
    expect((await test()).stdout).not.toMatch(/^\s*::|##\[/m)
    const json = (await test('--json')).stdout.trim().split('\n').at(-1) ?? ''
    expect(json).not.toContain('##[')
    expect(JSON.parse(json)).toMatchObject({ findings: [{ details }] })
  })
})
