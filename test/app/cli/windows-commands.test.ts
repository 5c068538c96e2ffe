import { expect, it } from 'vitest'
import { execLine, shellQuote } from '#base/strings/shell-words'
import { splitEngineCommand } from '#database/cluster/engines/user-engine'
import { pretendPlatform } from '#test/support/pretend-platform'
import { CommandLine } from './support'

it.each([
  ['e.go', 'go build -o ./e.exe ./e.go ./protocol.go ./protocol_windows.go\n'],
  ['my engine.py', `--exec "python './my engine.py'" --watch`],
])('prints commands for Windows after engine new %s', async (file, command) => {
  pretendPlatform('win32')
  expect((await new CommandLine().run('engine', 'new', file)).stdout).toContain(command)
})

it.each([
  ['a:1,b:2', '"a:1,b:2"'],
  ['@a', '"@a"'],
  [String.raw`\\server\share\a.mjs`, String.raw`"\\server\share\a.mjs"`],
  [String.raw`C:\$o'brien`, String.raw`'C:\$o''brien'`],
])('quotes %s for PowerShell', (word, expected) => {
  pretendPlatform('win32')
  expect(shellQuote(word)).toBe(expected)
})

it.each(['win32', 'linux'] as const)('reads back the command of an executable on %s', (platform) => {
  pretendPlatform(platform)
  const words = [String.raw`\\server\c$\a.exe`, 'C:\\my files\\', `o'brien "x"`, '', '#1', 'a;b']
  expect(splitEngineCommand(execLine(words))).toEqual(words)
})

it('runs a .py file with Python on Windows, which ignores the #! line', () => {
  pretendPlatform('win32')
  expect(splitEngineCommand('./mine.PY --flag')).toEqual(['python', './mine.PY', '--flag'])
})

it('accepts a list whose commas PowerShell has replaced by spaces', async () => {
  const commands = new CommandLine()
  commands.runEngine = () => Promise.resolve({ findings: [], checks: 1, notes: [], skipped: undefined, tookMs: 1 })
  expect((await commands.run('engine', 'test', 'level', '--only', 'volume corruption')).stdout).toContain('in 2 checks')
})
