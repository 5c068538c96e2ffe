import { vi, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { jsonLine } from '#app/cli/command'
import { matchCommand, commands } from '#app/cli/command-list'
import { ClusterClient } from '#database/client/cluster-client'
import { jsonDatum } from '#database/tracing/stage-data'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { fakeLab } from '#test/support/fake-lab'
import { TestCluster } from '#test/support/test-cluster'
import { vectorValuesJson } from '#tools/row-files/common/vector-json'
import { noCoverage } from '#tools/simulation/cluster/coverage'
import { openRemoteStepping } from '#tools/stepping/remote-stepping'
import { CommandLine } from '../support'

const LOST_WRITE = { title: 'A lost write', seed: 1 }
const files = new Map<string, Uint8Array>(
  Object.entries({
    'rows.csv': 'id,name\n1,Ada\nx,Ben\n',
    'transfer.txt': 'begin\nput Anna 90\nget Anna\nget Ben\nscan\ncommit\n',
    'run.lab': 'dingo-lab 1\nseed 1\ncluster 1+1\n',
    'defect.ops': "# dingo-sandbox operations 1\nput default 'a' 'x'\n",
  }).map(([name, text]) => [name, Buffer.from(text)]),
)
let cluster: TestCluster
let regionId: number

/** Engines have a defect, so that their commands print findings. @param words without spaces in an argument */
async function run(words: string, standardInput = '', columns?: number) {
  const { env, simulated } = cluster
  const line = new CommandLine()
  line.columns = columns
  for (const [name, content] of files) line.files.set(name, content)
  line.standardInput = Buffer.from(standardInput)
  const { coordinators } = cluster.host.addresses()
  line.connect = (options) =>
    new ClusterClient({ ...env, ...options, coordinators, channels: simulated.createChannels() })
  line.openStepping = (options) =>
    openRemoteStepping(env, simulated.network.transport('command line'), { ...options, coordinators })
  line.runEngine = () =>
    Promise.resolve({ findings: [LOST_WRITE], checks: 1, notes: [], skipped: undefined, tookMs: 1 })
  // A real search takes seconds.
  line.serveLab = (received) =>
    fakeLab(received, { trySeed: () => ({ events: 1, coverage: noCoverage }), shrink: () => undefined }).receive
  // Compression takes real time, during which the simulated clock would run away.
  if (words.startsWith('snapshot save')) {
    const fake = await FakeDingoDB.open({ coordinators: 1 })
    onTestFinished(() => fake.close())
    line.connect = ({ readOnly }) => fake.client({ readOnly })
  }
  // It runs until it is interrupted.
  if (words.startsWith('cluster')) line.onWrite = () => Promise.resolve(line.interrupt.abort())
  const usesRealClock =
    /^(cluster|coordinator|store --|lab|engine (?!calls)|raft|mcp|snapshot)/.test(words) ||
    standardInput.startsWith('lab')
  if (!usesRealClock) line.clock = env.clock
  const running = line.run(...words.split(' '))
  const outcome = await (usesRealClock ? running : cluster.run(running))
  for (const [name, content] of line.files) files.set(name, content)
  return outcome
}

const parseLines = (text: string): unknown[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line))

beforeAll(async () => {
  cluster = await TestCluster.start({ coordinators: 1, stores: 3 })
  regionId = await cluster.createRegion()
  for (const table of [
    'accounts --namespace x',
    'points --vector 1',
    'people --column id:BIGINT --column name:VARCHAR',
  ])
    expect(await run(`table create ${table}`)).toMatchObject({ status: 0 })
})

/** Each example builds on those before it. REGION and LAST are ids of regions, and JOB is that of the running job. */
const examples: ReadonlyArray<readonly [words: string, status?: number]> = [
  ['cluster --ephemeral --coordinators 1 --stores 1 --engine memory --isolation inline --base-port 0'],
  ['shell'],
  ['status'],
  ['doctor'],
  ['slow'],
  ['schedulers off'],
  ['table create pairs'],
  ['table list'],
  ['table fill pairs --rows 2'],
  ['engine calls S1 61', 1],
  ['table show pairs'],
  ['table import people rows.csv', 1],
  ['table export people'],
  ['table export people --output people.csv'],
  ['put a 1 --table pairs'],
  ['put {"id":1,"vector":[3e38]} --table points'],
  ['get a --table pairs'],
  ['get 1 --table points'],
  ['scan --table pairs'],
  ['scan --table points'],
  ['search points --vector [1]'],
  ['table export points'],
  ['delete a --table pairs'],
  ['txn transfer.txt --table accounts'],
  ['lock list'],
  ['trace put a 2 --table pairs'],
  ['trace get a --table pairs'],
  ['trace create traced'],
  ['trace drop traced'],
  ['table drop pairs'],
  ['region create other r-other-a r-other-z'],
  ['region list'],
  ['region show REGION'],
  ['store show S1'],
  ['region compare REGION'],
  ['region split r-test--m'],
  ['region transfer REGION store-2 --force'],
  ['snapshot save saved'],
  ['snapshot diff saved saved'],
  ['store add'],
  ['region move REGION --to store-4 --no-wait'],
  ['jobs cancel JOB'],
  ['jobs --finished'],
  ['drain store-4'],
  ['store remove store-4 --force'],
  ['region merge REGION'],
  ['region drop LAST --force'],
  ['lab run run.lab --trace'],
  ['lab search --seeds 1'],
  ['engine test ./mine.mjs --only differential', 1],
  ['engine replay defect.ops --engine ./mine.mjs', 1],
  ['engine bench ./mine.mjs', 1],
  ['lock resolve Cleo --table accounts --yes'],
]
/** They need fixed ports, and print nothing but a line of JSON: see several-machines.real.test.ts. */
const nodeCommands = ['store', 'coordinator']
/** It needs an index of DingoDB: see vector-doctor.slow.test.ts. */
const rebuildCommand = 'region rebuild-index'
/** It needs a cluster in a process of its own: see fault-command.real.test.ts. */
const faultCommand = 'fault'

/** These options allow something, so a command reads them only if it would otherwise refuse. */
const PERMISSIONS = ['force', 'scalars']

async function withIds(words: string): Promise<string> {
  if (words.includes('JOB')) {
    const [job] = await cluster.run(cluster.client.inspection.jobs({}))
    return words.replace('JOB', String(job?.id))
  }
  if (words.includes('LAST')) {
    const regions = await cluster.run(cluster.client.regions.list())
    return words.replace('LAST', String(regions.at(-1)?.entry.id))
  }
  return words.replace('REGION', String(regionId))
}

async function lockRow(name: string): Promise<void> {
  const { client } = cluster
  const table = (await cluster.run(client.tables.list({ schema: 'DINGO' }))).find((each) => each.name === 'accounts')!
  const transaction = await cluster.run(client.transactions.begin({ isPessimistic: true }))
  await cluster.run(transaction.lock(client.tables.keys(table).encode(Buffer.from(name))))
}

describe('--json', () => {
  it('has an example for each command that accepts it', async () => {
    const missing: string[] = []
    for (const command of commands) {
      const name = command.path.join(' ')
      const acceptsJson = (await command.load()).options.some((option) => option.name === 'json')
      const isCovered =
        [...nodeCommands, rebuildCommand, faultCommand].includes(name) ||
        examples.some(([words]) => `${words} `.startsWith(`${name} `))
      if (acceptsJson && !isCovered) missing.push(name)
    }
    expect(missing).toEqual([])
  })

  for (const [words, status = 0] of examples) {
    it(`makes "${words}" print only lines of JSON, and read all its options`, async () => {
      if (words.startsWith('lock resolve')) await lockRow('Cleo')
      const command = await matchCommand(words.split(' '))!.load()
      const readNames: unknown[] = [...PERMISSIONS]
      const runCommand = command.run.bind(command)
      const spy = vi
        .spyOn(command, 'run')
        .mockImplementation((options, context) => runCommand(watched(options, readNames), context))
      onTestFinished(() => spy.mockRestore())
      const outcome = await run(`${await withIds(words)} --json`, 'use accounts\nbegin\nget Anna\ncommit\nstatus')
      expect(outcome.status, outcome.stderr).toBe(status)
      expect(outcome.stdout).not.toBe('')
      for (const value of parseLines(outcome.stdout + outcome.stderr)) expect(value).toBeTypeOf('object')
      // An option that the command never looks at would be ignored silently.
      expect(command.options.map(({ name }) => name).filter((name) => !readNames.includes(name))).toEqual([])
    })
  }

  it('also applies to the commands of a shell that need no cluster', async () => {
    const { stdout, stderr } = await run('shell --json', 'lab run run.lab')
    expect(parseLines(stdout + stderr)).toMatchObject([{}, { note: expect.stringContaining('final checks') }])
  })

  it('makes the commands that run a node report an error as JSON', async () => {
    for (const name of nodeCommands) {
      expect(JSON.parse((await run(`${name} --json`)).stderr), name).toMatchObject({
        error: { code: 'INVALID_ARGUMENT' },
      })
    }
  })

  it('prints the answers and errors of txn with the names of their transactions', async () => {
    const script = 'a: begin\na: put Dora 1\na: get Dora\na: get Emil\na: rollback\nb: commit'
    const { stdout, stderr } = await run('txn --table accounts --json', script)
    expect(parseLines(stdout)).toEqual([
      { transaction: 'a', key: { hex: '446f7261', text: 'Dora' }, found: true, value: { hex: '31', text: '1' } },
      { transaction: 'a', key: { hex: '456d696c', text: 'Emil' }, found: false },
      { transaction: 'a', outcome: 'rolled back' },
    ])
    expect(parseLines(stderr)).toMatchObject([{ line: 6, transaction: 'b', error: { code: 'INVALID_ARGUMENT' } }])
  })
})

describe('a number that JSON lacks', () => {
  it('is printed as its name if a distance overflows', async () => {
    await run('put {"id":1,"vector":[3e38]} --table points')
    const search = 'search points --vector [-3e38]'
    expect(parseLines((await run(`${search} --json`)).stdout)).toMatchObject([{ results: [{ distance: 'Infinity' }] }])
    expect((await run(search)).stdout).toMatch(/\n +1 +Infinity /)
  })

  it('is a string in results, in vectors and in the data of stages', () => {
    const numbers = [NaN, Infinity, -Infinity]
    const names = '["NaN","Infinity","-Infinity"]'
    expect(jsonLine(numbers)).toBe(`${names}\n`)
    expect(vectorValuesJson(Float32Array.from(numbers))).toBe(names)
    expect(jsonDatum('distances', 'list', numbers).json).toBe(names)
  })
})

describe('no option is ignored', () => {
  it('prints keys and values in hex with "txn --hex"', async () => {
    const { stdout } = await run('txn --table accounts --hex', 'begin\nput 7a 6869\nget 7a\nscan\nrollback')
    expect(stdout).toMatch(/^6869\n(.*\n)*7a {2}6869\n/)
  })

  it.each([
    ['status --saved saved --coordinators a:1', '--saved cannot be combined with --coordinators'],
    ['status --saved saved --connection a', '--saved cannot be combined with --connection'],
    ['status --saved saved --ssh a', '--saved cannot be combined with --ssh'],
    ['status --saved saved --address a=b', '--saved cannot be combined with --address'],
    ['get a --table accounts --output - --json', '--output - cannot be combined with --json'],
    ['get a --table accounts --scalars', '--scalars needs a vector table'],
    ['scan --table points --keys --scalars', '--scalars cannot be combined with --keys'],
    ['scan --table accounts --count --keys', '--count cannot be combined with --keys'],
    ['table create more --hex', '--hex needs --split-at'],
    ['table export people --format csv --json', '--format csv cannot be combined with --json'],
    ['region split --middle 1 --table people', '--middle cannot be combined with --table'],
    ['region split --middle 1 --hex', '--middle cannot be combined with --hex'],
    [
      'cluster --ephemeral --engine memory --isolation inline --base-port 0 --set a=1',
      '--set needs an engine of your own',
    ],
    [
      'cluster --ephemeral --engine memory --isolation inline --base-port 0 --threads 2',
      '--threads needs --isolation worker',
    ],
    ['engine test memory --set a=1', '--set needs an engine of your own'],
    ['engine replay defect.ops --engine memory --set a=1', '--set needs an engine of your own'],
    ['engine test memory --set a=1', '--set needs an engine of your own'],
    ['engine test memory --allow all', '--allow needs an engine of your own'],
    ['cluster --ephemeral --engine ./mine.mjs --threads 2', '--threads needs --isolation worker'],
    ['lab search --details --json', '--details cannot be combined with --json'],
    ...['get a', 'put a 1', 'delete a', 'scan a b', 'txn', 'lock resolve a', 'region split a', 'trace get a'].map(
      (words) => [`${words} --schema A`, '--schema needs --table'],
    ),
    ['mcp --set a=1', '--set needs an engine of your own'],
    ['engine replay defect.ops --engine ./mine.mjs --step --json', '--step cannot be combined with --json'],
  ])('refuses "%s"', async (words, reason) => {
    expect(await run(words)).toMatchObject({ status: 2, stderr: expect.stringContaining(reason) })
  })
})

describe('a terminal with 80 columns', () => {
  const TABLE = 'orders_of_all_customers_in_europe'
  beforeAll(() => run(`table create ${TABLE} --split-at m`))

  it.each([
    'status',
    'table list',
    `table show ${TABLE}`,
    'table show points',
    'region list',
    'region show LAST',
    'store show S1',
    'jobs --finished',
    'schedulers',
    'lock list',
    'search points --vector [1]',
    'table import fresh rows.csv --create --check',
  ])('has no value of "%s" below another heading', async (words) => {
    if (words === 'lock list') await lockRow('Finn')
    const { stdout } = await run(await withIds(words), '', 80)
    const lines = stdout.split('\n')
    expect(lines.filter(({ length }) => length > 80)).toEqual([])
    const isHeading = (line = '') => /^[A-Z ()]+$/.test(line)
    expect(lines.some(isHeading), stdout).toBe(true)
    // Rows that are wrapped like sentences also have their headings on two lines.
    expect(lines.filter((line, at) => isHeading(line) && isHeading(lines[at + 1]))).toEqual([])
  })
})

/** Adds the name of each option that is read to `names`, be it as a property or through a method. */
const watched = <Parsed extends object>(options: Parsed, names: unknown[]): Parsed =>
  new Proxy(options, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name)
      names.push(name)
      if (typeof value !== 'function') return value
      return (...args: Array<string | { name: string }>) => {
        for (const arg of args.flat()) names.push(typeof arg === 'string' ? arg : arg.name)
        return Reflect.apply(value, target, args) as unknown
      }
    },
  })
