import { describe, expect, it } from 'vitest'
import { commands } from '#app/cli/command-list'
import { usage } from '#app/server/command-line'
import { nearestName } from '#base/strings/nearest-name'
import { CommandLine } from './support'

describe('help', () => {
  it('lists every command in the help', async () => {
    const { status, stdout } = await new CommandLine().run('--help')
    expect(status).toBe(0)
    for (const { path } of commands) expect(stdout).toContain(path.join(' '))
  })

  it('begins with five commands for a newcomer, and groups the others by task', async () => {
    const { stdout } = await new CommandLine().run('--help')
    const groups = [...stdout.matchAll(/^[A-Z].*:\n((?: {2}.*\n)+)/gm)].map(([, lines = '']) =>
      Array.from(lines.matchAll(/^ {2}([a-z][a-z-]*(?: [a-z][a-z-]*)?)/gm), ([, name]) => name),
    )
    expect(groups[0]).toEqual(['cluster', 'table create', 'put', 'get', 'status'])
    expect(groups.flat().sort()).toEqual(commands.map(({ path }) => path.join(' ')).sort())
    expect(groups.filter(({ length }) => length > 10)).toEqual([])
  })

  it('names all options that the server passes on to the screens', async () => {
    const { stdout } = await new CommandLine().run('--help')
    const options = Array.from(usage.matchAll(/^ {2}(--[\w-]+)/gm), ([, name = '']) => name)
    expect(options).toEqual(expect.arrayContaining(['--test-engine']))
    // The launcher decides itself whether it opens a browser.
    expect(options.filter((name) => name !== '--open' && !stdout.includes(name))).toEqual([])
  })

  it('has the same groups in the shell, without the commands that cannot run there', async () => {
    const line = new CommandLine()
    line.standardInput = new TextEncoder().encode('help\n')
    const { stdout } = await line.run('shell')
    expect(stdout).toMatch(/^Start here:\n {2}cluster /m)
    expect(stdout).not.toMatch(/^ {2}mcp /m)
  })

  it('lists all options in the help of each command', async () => {
    for (const command of commands) {
      const { status, stdout, stderr } = await new CommandLine().run(...command.path, '--help')
      expect({ status, stderr }, command.path.join(' ')).toEqual({ status: 0, stderr: '' })
      for (const { name } of (await command.load()).options)
        expect(stdout, command.path.join(' ')).toContain(`--${name}`)
    }
  })

  it.each([['--help', 'docs/README.md']])(
    'ends %s with the page that says more, and where it is',
    async (line, page) => {
      const { stdout } = await new CommandLine().run(...line.split(' '))
      expect(stdout.trimEnd().split('\n').at(-1)).toMatch(new RegExp(`^More: file://.*/my%20app/${page}$`))
    },
  )

  it('lists options for reading only with commands that read', async () => {
    for (const words of ['put', 'delete', 'table drop', 'region create', 'trace get']) {
      const { stdout } = await new CommandLine().run(...words.split(' '), '--help')
      expect(stdout).toContain('--coordinators')
      expect(stdout).not.toMatch(/--saved|--connection/)
    }
  })

  it.each([
    [['-h'], ['--help']],
    [['help'], ['--help']],
    [
      ['put', '-h'],
      ['put', '--help'],
    ],
    [
      ['help', 'put'],
      ['put', '--help'],
    ],
    [
      ['help', 'table', 'create'],
      ['table', 'create', '--help'],
    ],
    [
      ['help', 'table'],
      ['table', '--help'],
    ],
  ])('prints the same help for %j as for %j', async (other, args) => {
    const help = await new CommandLine().run(...args)
    expect(help).toMatchObject({ status: 0, stderr: '' })
    expect(await new CommandLine().run(...other)).toEqual(help)
  })

  it('lists the commands that start with the same word', async () => {
    const { stdout } = await new CommandLine().run('table', '--help')
    for (const name of ['table create NAME', 'table list', 'table drop NAME']) expect(stdout).toContain(name)
    expect(stdout).not.toContain('region list')
  })

  it.each(['dingo-sandbox', 'npx .', 'npx dingodb-store-sandbox'])('fits into 80 columns as "%s"', async (program) => {
    const line = new CommandLine()
    line.program = program
    const lines = usage.split('\n')
    for (const path of [[], ...commands.flatMap(({ path }) => [path, path.slice(0, 1)])]) {
      const { stdout } = await line.run(...path, '--help')
      expect(stdout).toContain(`Usage: ${program} `)
      lines.push(...stdout.split('\n'))
    }
    expect(lines.filter(({ length }) => length > 80)).toEqual([])
  })

  it('loses no word when it breaks lines', async () => {
    const joined = (text: string) => text.replace(/\s+/g, ' ')
    for (const listed of commands) {
      const { details = '', options } = await listed.load()
      const printed = joined((await new CommandLine().run(...listed.path, '--help')).stdout)
      for (const text of [
        typeof details === 'string' ? details : details('dingo-sandbox'),
        ...options.map(({ help }) => help),
      ])
        expect(printed).toContain(joined(text))
    }
  })

  it.each(['--version', '-v'])('prints the version for %s', async (option) => {
    expect((await new CommandLine().run(option)).stdout).toMatch(/\d+\.\d+\.\d+\n$/)
  })
})

describe('invalid command lines', () => {
  it.each([
    [[], 'No command was given'],
    [['statsu'], 'Did you mean "status"?'],
    [['gte'], 'Did you mean "get"?'],
    [['table', 'lst'], 'Did you mean "table list"?'],
    [['xyzzy'], 'Unknown command "xyzzy". See --help'],
    [['table'], 'table create, table list, table show, table drop'],
    [['region', 'remove'], '"region" has no "remove"'],
    [['status', '--coordinator', 'a:1'], 'Did you mean --coordinators?'],
    [['status', '--jsn'], 'Did you mean --json?'],
    [['status', '-x'], 'Unknown option -x'],
    [['get', '-5'], 'Unknown option -5. See --help. If it is not an option but an argument'],
    [['put', 'a', '1', '--connection', 'prod'], 'needs more than the reading access that --connection gives'],
    [['table', 'drop', 't', '--saved', 'a.dingo-cluster'], 'needs a running cluster, so it has no --saved'],
    [['status', 'now'], '"now" is one argument too many'],
    [['status', '--json=yes'], '--json takes no value'],
    [['status', '--json', '--json'], '--json was given twice'],
    [['status', '--coordinators'], '--coordinators needs a value'],
    [['status', '--coordinators', 'nowhere'], '"nowhere" is not an address'],
    [['status', '--coordinators', 'host:99999'], '"host:99999" is not an address'],
    [['status', '--address', 'inside:1=outside'], 'Both sides need a port'],
    [['status', '--timeout', 'soon'], '--timeout is a whole number'],
    [['put', 'k'], 'VALUE is missing'],
    [['put', 'k', 'v', '--hex'], 'KEY "k" is not hex'],
    [['put', 'k', 'v', '--value-file', 'f'], 'VALUE was given twice'],
    [['get', 'k', '--key-file', 'f'], 'KEY was given twice'],
    [['get', 'k', 'l', '--key-file', 'f'], '"k" is one argument too many'],
    [['put', '--key-file', '-', '--value-file', '-'], 'KEY and VALUE cannot both be standard input'],
    [['put', '--key-file', '-', '-'], 'KEY and VALUE cannot both be standard input'],
    [['put', '-', '-'], 'KEY and VALUE cannot both be standard input'],
    [['trace', 'put', '-', '-'], 'KEY and VALUE cannot both be standard input'],
    [['get'], 'KEY is missing'],
    [['get', 'k', '--schema', 's'], '--schema needs --table'],
    [['scan'], 'The range is missing. Give START and END, --prefix or --table.'],
    [['scan', 'a', 'b', '--prefix', 'c'], '--prefix cannot be combined with START and END'],
    [['table', 'create'], 'NAME is missing'],
    [['table', 'create', 't', '--engine', 'fast'], 'The stores have no engine “fast”. Choose one of these'],
    [['table', 'create', 't', '--engine', 'memory', '--replicas', '2'], '--engine memory has a single replica, not 2'],
    [['table', 'create', 't', '--engine', 'mono', '--replicas', '3'], '--engine rocks has a single replica, not 3'],
    [
      ['region', 'create', 'r', 'a', 'b', '--engine', 'mono', '--replicas', '3'],
      '--engine rocks has a single replica, not 3',
    ],
    [['region', 'create', '', 'a', 'b'], 'NAME is empty'],
    [['table', 'create', ''], 'NAME is empty'],
    [['table', 'create', 't', '--column', 'a:INT', '--column', 'a:INT'], '--column names the column "a" twice'],
    [['table', 'create', 't', '--column', 'a:INT', '--key', 'a,a'], '--key names the column "a" twice'],
    [['table', 'create', 't', '--column', 'id'], '--column "id" has no type'],
    [['table', 'create', 't', '--split-at', 'g', '--partitions', '2'], '--split-at cannot be combined'],
    [['region', 'show', 'first'], '"first" is not a region id'],
    [['cluster', '--stores', '10'], '--stores is a whole number from 1 to 9'],
    [['cluster', '--ephemeral', '--data-dir', 'd'], '--ephemeral cannot be combined with --data-dir'],
    [['cluster', '--base-port', '65300'], '--base-port is a whole number from 0 to 65225'],
    [['cluster', '--isolation', 'thread'], '--isolation is inline, worker or process'],
    [['store'], '--config is missing'],
  ])('exits with 2 and a suggestion for %j', async (args, sentence) => {
    const { status, stdout, stderr } = await new CommandLine().run(...args)
    expect(stderr).toContain(sentence)
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' })
  })

  it('prints an invalid command line as JSON with --json', async () => {
    const { stderr } = await new CommandLine().run('get', '--json')
    expect(JSON.parse(stderr)).toEqual({
      error: { code: 'INVALID_ARGUMENT', message: 'KEY is missing. See --help.', details: {} },
    })
  })
})

describe('nearestName', () => {
  it.each([
    ['coordinator', 'coordinators'],
    ['tabel', 'table'],
    ['tim', 'timeout'],
    ['zzzzzz', undefined],
  ])('given %s, suggests the name %s', (typed, name) => {
    expect(nearestName(typed, ['coordinators', 'table', 'timeout', 'json'])).toBe(name)
  })
})

describe('coordinators of the cluster', () => {
  it('takes the coordinators from the option, else from the environment, else uses the default port', async () => {
    const line = new CommandLine()
    await line.run('status')
    line.environment.DINGO_SANDBOX_COORDINATORS = 'a:1, b:2'
    await line.run('status')
    line.environment.DINGO_SANDBOX_COORDINATORS = ''
    await line.run('status')
    await line.run('status', '--coordinators', '[::1]:3', '--address', 'inside:1=outside:2', '--timeout', '50')
    expect(line.connections.map(({ coordinators }) => coordinators)).toEqual([
      ['127.0.0.1:22001'],
      ['a:1', 'b:2'],
      ['127.0.0.1:22001'],
      ['[::1]:3'],
    ])
    expect(line.connections[3]?.addressMap.resolve('inside:1')).toBe('outside:2')
    expect(line.connections[3]?.timeoutMs).toBe(50)
  })

  it('opens a read-only client for commands that only read', async () => {
    const line = new CommandLine()
    for (const args of [['status'], ['get', 'wb'], ['scan', 'wa', 'wz'], ['table', 'list'], ['region', 'list']]) {
      await line.run(...args)
    }
    expect(line.connections.map(({ readOnly }) => readOnly)).toEqual([true, true, true, true, true])
  })
})
