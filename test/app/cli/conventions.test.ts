import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import { onTestFinished, describe, expect, it } from 'vitest'
import { commandFirst } from '#app/cli/command-first'
import { commands } from '#app/cli/command-list'
import { completeWords } from '#app/cli/completion/complete-words'
import { listOptions, type Option } from '#app/options/option-table'
import { screenOptions } from '#app/options/start-options.mjs'
import { ClusterClient } from '#database/client/cluster-client'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { TestCluster } from '#test/support/test-cluster'
import { BIN } from './program'
import { CommandLine } from './support'

const allCommands = await Promise.all(
  commands.map(async (listed) => ({ ...listed, ...(await listed.load()), name: listed.path.join(' ') })),
)
const run = (words: string) => new CommandLine().run(...words.split(' '))

/** Connects to a simulated cluster with a row in the table T, and returns a function that runs a command. */
async function withTable(line = new CommandLine()) {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  const { coordinators } = cluster.host.addresses()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...cluster.env, channels: cluster.simulated.createChannels(), readOnly, coordinators })
  const runLine = (words: string) => cluster.run(line.run(...words.split(' ')))
  await runLine('table create T')
  await runLine('put ada Lovelace --table T')
  return runLine
}

describe('options before the command', () => {
  const source = readFileSync(BIN, 'utf8').replaceAll('import(', 'load(')

  /** Runs the program's entry, without loading the launcher or the commands. */
  async function opensScreens(args: readonly string[]): Promise<boolean> {
    let isLaunched = false
    await runInNewContext(source, {
      __dirname: '',
      process: { argv: ['node', BIN, ...args] },
      require: () => ({ existsSync: () => true, join: () => '' }),
      load: () => ({ screenOptions, launch: () => (isLaunched = true) }),
    })
    return isLaunched
  }

  const spellings = ({ name, placeholder }: Option) =>
    placeholder === undefined ? [[`--${name}`]] : [[`--${name}`, 'status'], [`--${name}=a.b`]]

  it.each(allCommands)('accepts each option of $name before each of its words', async ({ path, options }) => {
    for (const option of options.flatMap(spellings)) {
      expect(await opensScreens([...option, ...path]), option[0]).toBe(false)
      for (const at of path.keys())
        expect(await commandFirst([...path.toSpliced(at, 0, ...option), 'get'])).toEqual([...path, ...option, 'get'])
    }
  })

  it('opens the screens with each of their options', async () => {
    for (const option of listOptions(screenOptions).flatMap(spellings))
      expect([await opensScreens(option), await opensScreens([...option, 'run.lab'])], option[0]).toEqual([true, true])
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

describe('a dash in place of a file', () => {
  const RUN = 'dingo-lab 1\nseed 1\ncluster 1+1\n'
  /** For each place that takes a dash: the other arguments, standard input, and a part of the output. */
  const streams: Readonly<Record<string, readonly [rest: string, input: string, output: string]>> = {
    'put --key-file -': [' 1 --table T --json', 'ben', '"ben"'],
    'put --value-file -': [' ben --table T --json', '1', '"written":true'],
    'get --key-file -': [' --table T', 'ada', 'Lovelace'],
    'get --output -': [' ada --table T', '', 'Lovelace'],
    'delete --key-file -': [' --table T --json', 'ada', '"ada"'],
    'table export --output -': [' T', '', 'ada,Lovelace'],
    'table import T -': [' --format csv', 'key,value\nben,1\n', '1 row'],
    'txn -': ['', 'begin\nrollback', 'rolled back'],
    'lab run -': ['', RUN, 'events'],
    'lab shrink -': ['', `${RUN}nonsense\n`, 'nonsense'],
    'snapshot save -': ['', '', '\u001f'],
  }
  const places = allCommands.flatMap(({ name, words, options }) => [
    ...(words.includes('FILE') ? [`${name} ${words.replace('NAME', 'T').replace(/\[?FILE]?/g, '-')}`] : []),
    ...options.flatMap((each) =>
      /FILE|DIR|PATH|MODULE/.test(each.placeholder ?? '') ? `${name} --${each.name} -` : [],
    ),
  ])

  it.each(places.filter((place) => !(place in streams)))('is refused in "%s"', async (words) => {
    expect(await run(words)).toMatchObject({ status: 2, stderr: expect.stringContaining('needs a path') })
  })

  it.each(Object.entries(streams))('is a standard stream in "%s"', async (words, [rest, input, output]) => {
    const line = new CommandLine()
    if (words.startsWith('snapshot')) {
      const fake = await FakeDingoDB.open({ coordinators: 1 })
      onTestFinished(() => fake.close())
      line.connect = ({ readOnly }) => fake.client({ readOnly })
    }
    const runLine = /^(?:lab|snapshot)/.test(words)
      ? (all: string) => line.run(...all.split(' '))
      : await withTable(line)
    line.standardInput = Buffer.from(input)
    const { stdout, stderr } = await runLine(words + rest)
    expect(stdout + stderr).toContain(output)
    expect(line.files.has('-')).toBe(false)
  })
})

it('never takes a table for one whose name has another case', async () => {
  const runLine = await withTable()
  const values: Readonly<Record<string, string>> = { NAME: 't', TABLE: 't --like 1', FILE: 'a.csv' }
  for (const { name, words, options } of allCommands) {
    const hasOption = options.some((option) => option.name === 'table')
    // The option of `region compare` filters by a part of the name.
    if (/create|region compare/.test(name) || !(hasOption || /NAME|TABLE/.test(words))) continue
    const args = words.replace(/ \|.*|\[.*/, '').replace(/\w+/g, (word) => values[word] ?? 'ada')
    const outcome = await runLine([name, args, hasOption && '--table t'].filter(Boolean).join(' '))
    expect.soft(outcome, name).toMatchObject({ status: 3, stdout: '', stderr: expect.stringContaining('no table') })
  }
})

it('suggests commands as the user has started the program', async () => {
  const line = new CommandLine()
  line.program = 'npx .'
  const runLine = await withTable(line)
  expect((await runLine('txn --table T')).stderr).toContain(': npx . table create')
  expect((await runLine('txn --table T --json')).stderr).toContain(': npx . table create')
  // These two need the installed command.
  for (const { path } of allCommands.filter(({ name }) => name !== 'mcp' && name !== 'completion'))
    expect.soft((await line.run(...path, '--help')).stdout).not.toMatch(/dingo-sandbox\s/)
})
