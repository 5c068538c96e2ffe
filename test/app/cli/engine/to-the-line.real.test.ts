import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { nightly, onlyNightly } from '#test/support/thorough'
import { runProgram } from '../program'

// Small engines in the built program: what their verdicts say, and how findings lead to their lines.

let root: string
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'dingo-lines-'))
})
afterAll(() => rm(root, { recursive: true, force: true, maxRetries: 10 }))

/** Runs a command on an engine with this code, which is saved as `mine.mjs` in a folder of its own. */
async function run(code: string, command: string, files: Readonly<Record<string, string>> = {}) {
  const folder = await mkdtemp(join(root, 'engine-'))
  for (const [name, text] of Object.entries({ 'mine.mjs': code, ...files })) await writeFile(join(folder, name), text)
  return runProgram(command.split(' '), '', 'pipe', folder)
}
const replay = (code: string, ...operations: readonly string[]) =>
  run(code, 'engine replay case.ops --engine ./mine.mjs', {
    'case.ops': ['# dingo-sandbox operations 1', ...operations].join('\n'),
  })
const test = (code: string, options = '--only differential') => run(code, `engine test ./mine.mjs --seed 1 ${options}`)

/** Returns an engine around a Map. `members` are in line 7, and replace those above them. */
const mapEngine = (members = '') => `export default { name: 'mine', open() {
  const rows = new Map()
  const usual = { storesText: true,
    put: (key, value) => rows.set(key, value),
    get: (key) => rows.get(key),
    delete: (key) => rows.delete(key) }
  return { ...usual, ${members} }
} }`

describe('an engine with only some steps', () => {
  it('passes with put, get and delete, and learns what was not tested', async () => {
    const { status, stdout } = await test(mapEngine(), '--skip volume,conformance')
    expect(stdout).toContain('Tested: puts, gets, deletes.\n')
    expect(stdout).toContain('not tested: scans, atomic batches, column families, durability.')
    expect(stdout).toContain('A cluster cannot run on mine. It needs scans')
    expect(status).toBe(0)
  })

  it('is found out without scans if it does not delete', async () => {
    const { status, stdout } = await test(mapEngine('delete() {}'))
    expect([status, stdout]).toEqual([1, expect.stringMatching(/1\. put default 'a' .*delete/s)])
  })

  it.each([
    ['keys', 'keys: () => rows.keys()'],
    [
      'scan',
      'scan: (start, end) => [...rows].filter(([key]) => key >= start && key < end).sort(([a], [b]) => (a < b ? -1 : 1))',
    ],
  ])('gets its scans tested through %s', async (_name, member) => {
    const batch =
      'batch(changes) { for (const { key, value } of changes) value ? rows.set(key, value) : rows.delete(key) }'
    const { status, stdout } = await test(mapEngine(`${member}, ${batch}`), '--only differential --declarations')
    expect([status, stdout]).toEqual([
      0,
      expect.stringMatching(/Tested: puts, gets, deletes, scans\.\nDeclared, but no test .*: atomic batches\./),
    ])
    expect(stdout).toMatch(/^scans ranges +yes +yes$/m)
    expect(
      await test(
        mapEngine(member.replace('rows.keys()', '[...rows.keys()].slice(1)').replace('>=', '>')),
        '--only conformance',
      ),
    ).toMatchObject({ status: 1 })
  })

  it('differs from a built-in engine, which has them all', async () => {
    const { stdout } = await run('', 'engine test memory --only conformance --declarations')
    expect(stdout).toMatch(/^scans ranges +yes +yes\natomic batches +yes +yes$/m)
  })

  const refusesLongKeys = "put(key, value) { if (key.length > 600) throw new Error('too long'); rows.set(key, value) }"
  it.each<readonly [string, string]>([
    ['a field that is named like a step, and a helper that is named write', 'keys: rows, write() {}'],
    ...onlyNightly(
      ['a limit for keys that it does not declare', refusesLongKeys],
      ['a limit for keys that it declares', `${refusesLongKeys}, capabilities: { limits: { maxKeyBytes: 600 } }`],
    ),
  ])('passes with %s', async (_name, members) => {
    const longest = (await test(mapEngine(members), '--only conformance --json')).stdout
    const bytes = Math.min(Number(/"supports":.*?"maxKeyBytes":(\d+)/.exec(longest)?.[1]), 600)
    expect(longest).toContain('"findings":[]')
    expect(await replay(mapEngine(members), `put default 0x${'ff'.repeat(bytes)} '1'`)).toMatchObject({ status: 0 })
  })

  it('keeps its power losses if it obeys "sync" in writes, but not in a flush', async () => {
    const template = await readFile('resources/engines/my-engine.mjs', 'utf8')
    const code = template
      .replace(/syncWrites: true,?/, '')
      .replace(/ write\(batch, \{ sync \}\) \{/, '$& if (batch.length === 0) return Promise.resolve();')
    expect((await test(code, '--only power-loss')).stdout).toMatch(/(?:FAILED|incomplete) +power-loss/)
  })

  it('is refused by a cluster', async () => {
    const command = 'cluster --ephemeral --base-port 0 --coordinators 1 --stores 1 --engine ./mine.mjs'
    const { status, stderr } = await run(mapEngine('keys: () => rows.keys()'), command)
    expect(stderr).toContain('A cluster cannot run on mine. It needs atomic batches')
    expect(status).not.toBe(0)
  })

  /** An engine with four methods that saves its rows only when it is closed. */
  const savedAtClose = (capabilities: string) => `export default { name: 'mine', async open({ disk, directory }) {
    const path = directory + '/rows'
    const rows = new Map(JSON.parse(await disk.readFile(path).then((bytes) => Buffer.from(bytes), () => '[]')))
    const nameOf = (family, key) => family + ' ' + Buffer.from(key).toString('hex')
    return { capabilities: { persistent: true, scans: false, ${capabilities} },
      get: async (family, key) => rows.has(nameOf(family, key)) ? Buffer.from(rows.get(nameOf(family, key)), 'hex') : undefined,
      async write(batch) {
        for (const { kind, columnFamily, key, value } of batch)
          kind === 'put' ? rows.set(nameOf(columnFamily, key), Buffer.from(value).toString('hex')) : rows.delete(nameOf(columnFamily, key))
      },
      close: () => disk.replaceFile(path, Buffer.from(JSON.stringify([...rows]))),
    } } }`

  it('is blamed for lost data only if it has promised durability', async () => {
    const runs = '--only differential,power-loss,disk-faults'
    const silent = await test(savedAtClose(''), runs)
    expect([silent.status, silent.stdout]).toEqual([0, expect.stringMatching(/n\/a +power-loss/)])
    const promising = await test(savedAtClose('syncWrites: true'), '--only power-loss')
    expect([promising.status, promising.stdout]).toEqual([1, expect.stringContaining('lost data that was durable')])
  })
})

describe('the lines that never ran', () => {
  it('are named with their code, without changing the exit status', async () => {
    const { status, stdout } = await test(
      mapEngine("get(key) { if (key === '') throw new Error('empty'); return rows.get(key) }"),
    )
    expect(stdout).toMatch(
      /2 lines of your code never ran.*\n +mine\.mjs:5 +\(key\) => rows\.get\(key\)\n +mine\.mjs:7 +throw new Error\('empty'\);\n/,
    )
    expect(status).toBe(0)
  })

  it('are found in TypeScript and CommonJS files, but not in packages', async () => {
    const typed = await readFile('resources/engines/my-engine.ts', 'utf8')
    const files = {
      'typed.ts': `import './helper.cjs'\nenum Unused { A }\nif (Unused.A > 0)\n  console.log('typed')\n${typed}`,
      'helper.cjs': "exports.helper = function () {\n  console.log('common')\n}",
    }
    const { stdout } = await run('', 'engine test ./typed.ts --seed 1 --only differential --json', files)
    const { neverRan } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as { neverRan: readonly object[] }
    expect(neverRan).toContainEqual(expect.objectContaining({ line: 4, code: "console.log('typed')" }))
    expect(neverRan).toContainEqual(expect.objectContaining({ line: 2, code: "console.log('common')" }))
  })
})

describe('a finding', () => {
  it('names the line of an exception, and does not call it a wrong answer', async () => {
    const { stdout } = await test(mapEngine('put: () => rows.missing.set()'))
    expect(stdout).toMatch(/The engine fails during: put[^]*got .*\(mine\.mjs:7\)/)
  })

  it.each([
    ['a thrown text', "put() { throw 'full' }", 'mine.mjs:'],
    [
      'an error of the disk',
      "async put() { await options.disk.readFile(options.directory + '/missing') }",
      'mine.mjs:7',
    ],
    ['an error in a CommonJS file', "put: async () => (await import('./log.cjs')).default()", 'log.cjs:2'],
  ])('names the line of %s', async (_name, member, place) => {
    const code = mapEngine(member).replace('open()', 'open(options)')
    const files = { 'log.cjs': 'module.exports = () => {\n null.set() }' }
    const { stdout } = await run(code, 'engine test ./mine.mjs --seed 1 --only differential', files)
    expect(/got +(.*)/.exec(stdout)?.[1]).toContain(`(${place}`)
  })

  it('says how many right rows it leaves out of a long answer', async () => {
    const puts = Array.from({ length: 60 }, (_, at) => `put default 'k${100 + at}' 'v'`)
    const lacksTail = mapEngine('keys: () => [...rows.keys()].slice(0, 58)')
    const { stdout } = await replay(lacksTail, ...puts, 'scan default')
    expect(stdout).toContain("The first wrong key is 'k158'")
    expect(stdout).toContain('Rows that are equal in both answers are left out: 58 at the beginning, and 0 at the end.')
  })

  it('suspects the line that only wrong answers need', async () => {
    const { stdout } = await test(
      mapEngine('put(key, value) { if (!rows.has(key)) rows.set(key, value)\n else rows.delete(key) }'),
    )
    expect(stdout).toMatch(/Look here first.*\n +mine\.mjs:8 +else rows\.delete\(key\)/)
  })
})

// Each waits for the time limit of a call, so they wait together. Every run has one loop and one call that never answers.
describe.concurrent('the check for hangs', () => {
  // wait-limit.test.ts has the rule without real time.
  it('does not take many slow calls for a hang', nightly, async () => {
    const slow = mapEngine(
      'slowGets: 256, keys: () => [], get() { if (this.slowGets-- > 0) return new Promise((resolve) => setTimeout(resolve, 50)) }',
    )
    const operations = ['snapshot 1', 'delete-many default 0..256 batch 256']
    expect(await replay(slow, ...operations)).toMatchObject({ status: 0 })
  })

  it('names the endless loop, and not a finite one inside it', async () => {
    const { stdout } = await replay(
      mapEngine('get() { for (;;) {\n for (let n = 0; n < 500; n++) rows.size } }'),
      "get default 'a'",
    )
    expect(stdout.match(/The loop at .*/g)).toEqual(['The loop at mine.mjs:7 was still running.'])
  })

  it.each([
    ['itself', 'async get(key) { await null\n return this.get(key) }'],
    [
      'another function',
      'get: function find(key) { const retry = () =>\n find(key)\n return new Promise((done) => setTimeout(done, 5)).then(() => retry()) }',
    ],
  ])('names the endless recursion of a function through %s', nightly, async (_name, member) => {
    const { stdout } = await replay(mapEngine(member), "get default 'a'")
    expect(stdout).toMatch(/The loop at mine\.mjs:8 was still running\./)
  })

  it('names an endless loop although a timer of the engine runs, too', nightly, async () => {
    const members = [
      'timer: (function sweep() { setTimeout(() => sweep(), 2).unref() })(),',
      'async get() { for (;;) await new Promise((done) => setTimeout(done, 1)) }',
    ]
    const { stdout } = await replay(mapEngine(members.join('\n')), "get default 'a'")
    expect(stdout).toContain('The loop at mine.mjs:8 was still running.')
  })

  it('names a loop that waits in each round', nightly, async () => {
    const waits = mapEngine('async get() {\n while (true) await new Promise((resolve) => setTimeout(resolve, 400)) }')
    expect((await replay(waits, "get default 'a'")).stdout).toContain('The loop at mine.mjs:8 was still running.')
  })

  it('names the call that never answers, and not the operation that needed it', async () => {
    const hangs = mapEngine('get: () => new Promise(() => setInterval(() => {}, 1000))')
    const { stdout } = await replay(hangs, 'snapshot 1', "put default 'a' '1'")
    expect(stdout).toMatch(/during: put[^]*Its method get \(mine\.mjs:\d+\) was called, and has not answered/)
  })
})
