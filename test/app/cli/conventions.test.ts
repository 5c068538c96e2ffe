import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { commandFirst } from '#app/cli/command-first'
import { commands } from '#app/cli/command-list'
import { completeWords } from '#app/cli/completion/complete-words'
import { screenOptions } from '#app/cli/help'
import type { Option } from '#app/cli/options'
import { BIN } from './program'
import { CommandLine } from './support'

const allCommands = await Promise.all(
  commands.map(async (listed) => ({ ...listed, ...(await listed.load()), name: listed.path.join(' ') })),
)
const run = (words: string) => new CommandLine().run(...words.split(' '))

describe('options before the command', () => {
  const source = readFileSync(BIN, 'utf8').replaceAll('import(', 'load(')

  /** Runs the program's entry, without loading the launcher or the commands. */
  function opensScreens(args: readonly string[]): boolean {
    let loadsLauncher = false
    runInNewContext(source, {
      __dirname: '',
      process: { argv: ['node', BIN, ...args] },
      require: () => ({ existsSync: () => true, join: () => '' }),
      load: () => ({ launch: () => 0, isLoaded: (loadsLauncher = true) }),
    })
    return loadsLauncher
  }

  const spellings = ({ name, placeholder }: Option) =>
    placeholder === undefined ? [[`--${name}`]] : [[`--${name}`, 'status'], [`--${name}=a.b`]]

  it.each(allCommands)('accepts each option of $name before each of its words', async ({ path, options }) => {
    for (const option of options.flatMap(spellings)) {
      expect(opensScreens([...option, ...path]), option[0]).toBe(false)
      for (const at of path.keys())
        expect(await commandFirst([...path.toSpliced(at, 0, ...option), 'get'])).toEqual([...path, ...option, 'get'])
    }
  })

  it('opens the screens with each of their options', () => {
    for (const option of screenOptions.flatMap(spellings))
      expect([opensScreens(option), opensScreens([...option, 'run.lab'])], option[0]).toEqual([true, true])
  })

  it.each([
    ['--timeout 5 stauts', /stauts.*status/],
    ['table --timeout 5 lst', /lst.*table list/],
    ['--timeuot 5 status', /--timeuot.*--timeout/],
  ])('names the mistake in "%s"', async (words, message) => {
    expect(await run(words)).toMatchObject({ status: 2, stderr: expect.stringMatching(message) })
  })

  it('works in the shell and with Tab', async () => {
    const line = new CommandLine()
    line.standardInput = Buffer.from('table create T\n--table=T put a 1\n--table T get a')
    expect((await line.run('--timeout', '9000', 'shell')).stdout).toMatch(/\n1\n$/)
    expect((await completeWords(['--timeout', '5', 'table', 'li'])).candidates).toMatchObject([{ word: 'list' }])
  })
})
