import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { launchCluster, startCluster, type ClusterProcess } from '#test/support/cluster-process'
import { nightly } from '#test/support/thorough'
import { editedTemplate, KEEPS_DELETED_KEY, type Edits } from '#test/tools/workbench/upper/planted-engines'
import { runProgram } from '../program'

// The tests share one folder and one cluster of the built program, and depend on their order.

let root: string
let cluster: ClusterProcess | undefined
const local = (line: string) => runProgram(line.split(' '), '', 'pipe', root)
const run = (line: string) => local(`${line} --coordinators ${cluster?.ready.coordinators.join(',')}`)
const failsWith = (message: string) => ({ stderr: expect.stringContaining(message) })
const prints = (message: string) => ({ stdout: expect.stringContaining(message) })

const writeEngine = (name: string, edits: Edits) =>
  writeFile(join(root, `${name}.ts`), editedTemplate([["'my-upper-engine'", `'${name}'`], ...edits], 'typedTemplate'))

async function lineOf(file: string, code: string): Promise<string> {
  const lines = (await readFile(join(root, file), 'utf8')).split('\n')
  return `${file}:${lines.findIndex((line) => line.includes(code)) + 1}`
}

async function restart(...engines: readonly string[]): Promise<void> {
  await cluster?.kill()
  const options = engines.flatMap((name) => ['--add-engine', join(root, `${name}.ts`)])
  cluster = await startCluster([
    ...'--coordinators 1 --stores 1 --base-port 0 --data-dir'.split(' '),
    join(root, 'data'),
    ...options,
  ])
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'dingo-upper-'))
  expect(await local('engine new cached.ts --upper')).toMatchObject({ status: 0 })
})
afterAll(async () => {
  await cluster?.kill()
  await rm(root, { recursive: true, force: true, maxRetries: 10 })
})

describe('engine test', () => {
  it('recognises an Engine, and says how to add it to a cluster', async () => {
    const result = await local('engine test cached.ts --seed 2 --only differential,power-loss')
    expect(result).toMatchObject({ status: 0, ...prints('--add-engine cached.ts') })
  })

  it('says in a stepped replay what the yes or no of a write means', async () => {
    const lines = ['# dingo-sandbox operations 1', "put-if-absent region-1 'a' '1'", "delete region-1 'a' 'b'"]
    await writeFile(join(root, 'writes.ops'), lines.join('\n'))
    const { stderr } = await runProgram(
      'engine replay writes.ops --engine cached.ts --step'.split(' '),
      '\n\n\n',
      'pipe',
      root,
    )
    expect(stderr).toMatch(/key was set: yes\n[^]*key existed: yes no\n/)
  })

  it('shrinks a defect, names its line, and replays it', async () => {
    // Types may come from outside the project to which the test is confined.
    await writeEngine('stale', [...KEEPS_DELETED_KEY, ['./upper-engine-types', '../upper-engine-types']])
    const { status, stdout } = await local('engine test stale.ts --only differential --time 600')
    expect([status, stdout]).toEqual([
      1,
      expect.stringContaining(`cache.lookup (${await lineOf('stale.ts', 'cache.lookup')})`),
    ])
    expect(stdout).toMatch(/^ +3\. delete /m)
    expect(stdout).toContain(`Step 3 passed through cache.evict (${await lineOf('stale.ts', 'cache.evict')})`)
    const [file] = /engine-failures\S+\.ops/.exec(stdout) ?? []
    expect(await local(`engine replay ${file} --engine stale.ts`)).toMatchObject({ status: 1 })
    expect(await local(`engine replay ${file} --engine cached.ts`)).toMatchObject({ status: 0 })
  })
})

describe('a cluster with added Engines', () => {
  const faults = `const order = 'entries' in datum && new TextDecoder().decode(datum.entries[0].value)
    if (order === 'throw') throw new Error('boom')
    if (order === 'timer') await new Promise(() => setTimeout(() => { throw new Error('late') }))
    while (order === 'loop');`

  it('refuses a file that does not exist', async () => {
    expect(await local('cluster --ephemeral --add-engine cachd.ts')).toMatchObject(failsWith('no such file'))
  })

  it('serves a table with the Engine, and traces its stages', async () => {
    for (const name of ['faulty', 'looping'])
      await writeEngine(name, [
        [
          'return this.region.write(context, datum, evict)',
          `return this.region.write(context, datum, async () => { ${faults} })`,
        ],
      ])
    await restart('cached', 'faulty', 'looping')
    for (const name of ['cached', 'faulty', 'looping', 'rocks']) await run(`table create ${name} --engine ${name}`)
    await run('put ada plain --table rocks')
    const { stdout } = await run('trace put ada hello --table cached')
    expect(stdout).toMatch(/engine of the region: cached[^]*cache\.evict/)
  })

  it('refuses a table that needs a missing part, and a path instead of a name', async () => {
    expect(await run('table create t --engine cached --namespace x')).toMatchObject(failsWith('has no transactions'))
    expect(await run('table create t --engine ./stale.ts')).toMatchObject(failsWith('no engine'))
  })

  it.each(['throw', 'timer'])('fails only the regions of an Engine after a %s, with its line', async (order) => {
    const line = await lineOf('faulty.ts', `'${order}'`)
    await run(`table create ${order} --engine faulty`)
    expect(await run(`put ada ${order} --table ${order}`)).toMatchObject(failsWith(line))
    expect(await run('doctor')).toMatchObject(prints(line))
    expect(await run('get ada --table cached')).toMatchObject(prints('hello'))
  })

  it('restarts a store without an Engine that does not leave a loop', async () => {
    const line = await lineOf('looping.ts', "'loop'")
    await run('put ada loop --table looping')
    await expect.poll(() => run('get ada --table looping'), { timeout: 60_000 }).toMatchObject(failsWith(line))
    expect(await run('get ada --table cached')).toMatchObject(prints('hello'))
  })

  it('does not show a table as empty whose Engine has lost its transactions', async () => {
    const write = (transactions: string) =>
      writeFile(
        join(root, 'bank.ts'),
        `export default { name: 'bank', createEngine(host) {
          const rocks = host.createRocksEngine()
          const names = ['addRegion', 'removeRegion', 'deleteData', 'asyncWrite', 'newReader', 'close']
          return { ...Object.fromEntries(names.map((name) => [name, rocks[name].bind(rocks)])), ${transactions} }
        } }`,
      )
    await write('transactions: rocks.transactions')
    await restart('bank')
    await run('table create bank --engine bank --namespace x')
    expect(await run('put ada 1 --table bank')).toMatchObject({ status: 0 })
    await write('')
    await restart('bank')
    expect(await run('scan --table bank')).toMatchObject(failsWith('bank has no transactions'))
  })

  // It waits for a real time limit. Every run has a file that does not exist, and an Engine that does not leave a loop.
  it('starts although a file is missing and a module loops, and keeps their rows', nightly, async () => {
    await rm(join(root, 'cached.ts'))
    await writeEngine('looping', [['const textOf', 'while (true);\n$&']])
    await restart('cached', 'looping')
    expect(await run('get ada --table rocks')).toMatchObject(prints('plain'))
    expect(await run('doctor')).toMatchObject(prints('cached.ts: there is no such file'))
    // The folder names this module, too, but only the command can allow it to run.
    expect(await run('get ada --table faulty')).toMatchObject(failsWith('faulty is not loaded'))

    await writeEngine('cached', [])
    await restart('cached')
    expect(await run('get ada --table cached')).toMatchObject(prints('hello'))
  })
})

describe('editing an added Engine', () => {
  const saying = (word: string): Edits => [
    ['async addRegion(replica) {', `$& console.log('${word}', host.settings['mood']);`],
  ]
  const options = () => [
    ...'--coordinators 1 --stores 1 --base-port 0 --ephemeral --set mood=calm --add-engine'.split(' '),
    join(root, 'talking.ts'),
  ]
  const untilSaid = (said: () => string, text: string | RegExp) => expect.poll(said, { timeout: 60_000 }).toMatch(text)

  it('shows its output, and restarts the store with the new code when the user agrees', async () => {
    await writeEngine('talking', saying('before'))
    await cluster?.kill()
    const talking = (cluster = await startCluster(options()))
    const said = () => talking.complaints()
    await run('table create talk --engine talking')
    await run('table create scratch --engine memory')
    await run('put ada hello --table talk')
    await untilSaid(said, 'S1 | before calm')

    await writeEngine('talking', saying('after'))
    await untilSaid(said, /talking\.ts has changed.* restart S1 .*in memory: scratch\./)
    await run('table create later --engine memory')
    talking.type('r')
    await untilSaid(said, /in memory: (?:scratch, later|later, scratch)\./)
    expect(said()).not.toContain('after calm')
    talking.type('r')
    await untilSaid(said, /S1 \| after calm[^]*Restarted S1|Restarted S1[^]*S1 \| after calm/)
    expect(await run('get ada --table talk')).toMatchObject(prints('hello'))
  })

  it('warns in JSON, too, that a restart empties an Engine that is not persistent', async () => {
    const inMemory: Edits = [['vary: {', 'persistent: false, $&']]
    await writeEngine('talking', inMemory)
    await cluster?.kill()
    const talking = (cluster = await startCluster([...options(), '--json']))
    await run('table create talk --engine talking')
    await writeEngine('talking', [...inMemory, ...saying('after')])
    await untilSaid(() => talking.complaints(), /"edited":.*"emptiedTables":\["talk"\]/)
  })

  it('lets a store wait for a debugger before it loads the module', async () => {
    await writeEngine('talking', [['const textOf', "console.log('loaded')\n$&"]])
    const waiting = launchCluster([...options(), '--wait'])
    onTestFinished(() => waiting.kill())
    await untilSaid(() => waiting.complaints(), 'S1 waits for a debugger')
    const [, address] = /node inspect (\S+)"/.exec(waiting.complaints()) ?? []
    expect(await (await fetch(`http://${address}/json/list`)).json()).toMatchObject([{ type: 'node' }])
    expect(waiting.complaints()).not.toContain('loaded')
    waiting.type('')
    await waiting.ready
    expect(waiting.complaints()).toContain('S1 | loaded')
  })
})
