import { execFileSync, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { execLine, shellJoin } from '#base/strings/shell-words'
import { temporaryDirectory } from '#test/app/launcher/support/fake-project'
import { pretendPlatform } from '#test/support/pretend-platform'
import { skipIf } from '#test/support/skip'

const hasPowerShell = spawnSync('pwsh', ['-Version']).status === 0
const units = [...Array.from("ab01 '\\$`!#~*?[]{}()<>|&;=%,.:@+-–键’“"), '$(echo x)', '--']
const wordsOf = (more: readonly string[]) =>
  fc.sample(fc.string({ unit: fc.constantFrom(...units, ...more), minLength: 1, maxLength: 4 }), 1_000)

/** Returns the arguments that a program receives through a script like the ones that npm installs. */
function wordsInPowerShell(line: string, passing: string): unknown {
  const cwd = temporaryDirectory()
  writeFileSync(join(cwd, 'show.cjs'), 'console.log(encodeURI(JSON.stringify(process.argv.slice(2))))')
  writeFileSync(join(cwd, 'show.ps1'), '& node show.cjs $args')
  writeFileSync(join(cwd, 'run.ps1'), `$PSNativeCommandArgumentPassing = '${passing}'\n./show.ps1 ${line}`)
  return JSON.parse(decodeURI(execFileSync('pwsh', ['-NoProfile', 'run.ps1'], { cwd, encoding: 'utf8' })))
}

describe('commands for Windows', skipIf(!hasPowerShell, 'there is no pwsh; install PowerShell 7'), () => {
  // Windows PowerShell 5.1 has only the Legacy mode, which loses double quotes inside an argument.
  it.each([
    ['Standard', ['"']],
    ['Legacy', []],
  ])('reach the program unchanged if PowerShell passes arguments in %s mode', (passing, more) => {
    const restore = pretendPlatform('win32')
    // No quoting protects these from a script: it stops parsing at --%, and expands ~ and, on Unix, patterns.
    const drawn = wordsOf(more).filter((word) => !/^--%$|^~|[*?[]/.test(word))
    const words = [execLine(['python', String.raw`\\server\my files\a.py`]), 'a:1,b:2', '-a.b', ...drawn]
    const line = shellJoin(words)
    restore()
    expect(wordsInPowerShell(line, passing)).toEqual(words)
  })
})
