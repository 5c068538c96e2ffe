import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { projectDirectory } from '#test/support/capabilities'
import { formatRun, parseRun, type SimulationRun } from '#tools/simulation/cluster/run-file'
import { arbitraryRun } from './arbitrary-run'

const example = `dingo-lab 1
seed 145
cluster 3+3
network delay=0.2..0.6ms
disk sync=0.1..1ms
program 0.1.0
@402/240ms    table users
@745/296ms    put users/42 blue  #0123456789abcdef
@812/310ms    disconnect leader of users/42
@830/311ms    put users/42 "light green"
note en: The old leader appends the entry but cannot replicate it.
@1630/2914ms  get users/42
@2100/3391ms  reconnect
@2600/4020ms  violation linearizability "users/42 has an old value"
@2600/4020ms  trace-hash 7d150073f896ca8d
branch impatient from @830
@1100/950ms   power-loss leader of users/42 keeps none
`
const head = 'dingo-lab 1\nseed 145\n'

describe('parseRun', () => {
  it('parses settings, actions, notes, results and branches', () => {
    const run = parseRun(example)
    expect(run).toMatchObject({
      settings: {
        seed: '145',
        coordinators: 3,
        stores: 3,
        network: { delay: [0.2, 0.6], loss: 0, duplicate: 0, reorder: 0 },
        disk: { sync: [0.1, 1] },
        program: '0.1.0',
      },
      notes: [{ afterActions: 4, language: 'en' }],
      violation: { event: 2600, atMs: 4020, check: 'linearizability', message: 'users/42 has an old value' },
      end: { event: 2600, atMs: 4020, traceHash: '7d150073f896ca8d' },
      branches: [{ name: 'impatient', from: { event: 830 }, actions: [{ event: 1100 }] }],
    })
    expect(run.actions.slice(1, 4)).toEqual([
      {
        event: 745,
        atMs: 296,
        action: { form: 'put KEY VALUE', values: ['users/42', 'blue'] },
        traceHash: '0123456789abcdef',
      },
      { event: 812, atMs: 310, action: { form: 'disconnect NODE', values: ['leader of users/42'] } },
      { event: 830, atMs: 311, action: { form: 'put KEY VALUE', values: ['users/42', 'light green'] } },
    ])
  })

  it('accepts the words of lessons, comments, blank lines and Windows line ends', () => {
    const { actions } = parseRun(`${head}\r\n# A comment\r\n@1 isolate store-1\r\n@2 heal links\r\n`)
    expect(actions.map(({ action }) => action.form)).toEqual(['disconnect NODE', 'reconnect'])
  })

  it.each([
    ['an empty file', '', 1, 'The run is empty'],
    ['another format', 'dingo-lab 2', 1, 'Possible: dingo-lab 1.'],
    ['no seed', 'dingo-lab 1\ncluster 3+3', 2, 'The run has no seed'],
    ['two seeds', `${head}seed 2`, 3, 'already has a line "seed"'],
    ['a setting after an action', `${head}@1 get a/b\ncluster 3+3`, 4, 'must come before the first action'],
    ['a cluster that is too large', `${head}cluster 3+10`, 3, '1 to 9 stores'],
    ['an unknown setting', `${head}network speed=3`, 3, '"speed=3" is not valid here'],
    ['an inherited property as a setting', `${head}network toString=1`, 3, 'is not valid here'],
    ['a probability above 1', `${head}network loss=1.5`, 3, 'Possible: delay=0.2..0.6ms, loss=0.01'],
    ['a range that descends', `${head}disk sync=2..1ms`, 3, 'Possible: sync=0.1..1ms'],
    ['an action without an event', `${head}get a/b`, 3, '@745 get users/42'],
    ['an invalid position', `${head}@12/5 get a/b`, 3, '"@12/5" is not valid here'],
    ['an event that is too large', `${head}@12345678901234567890 get a/b`, 3, 'is not valid here'],
    ['a time after more than a day', `${head}@1/86400001ms get a/b`, 3, 'is not valid here'],
    ['a message by its number', `${head}@1 message 5 drop`, 3, 'is not valid here'],
    ['an unknown action', `${head}@1 run rm`, 3, '"run rm" is not valid here'],
    ['an incomplete action', `${head}@1 lose-disk`, 3, 'Possible: lose-disk NODE.'],
    ['an incomplete leader', `${head}@1 kill leader of`, 3, 'Possible: kill NODE, kill NODE before answering.'],
    ['an invalid node', `${head}@1 kill host`, 3, 'Possible: S1, C1, leader of TABLE/KEY'],
    ['a node that the cluster lacks', `${head}@1 kill store-4`, 3, 'A cluster 3+3 does not have this node'],
    ['a key without a table', `${head}@1 get b`, 3, 'Possible: TABLE/KEY'],
    ['too many regions', `${head}@1 table a 5000`, 3, 'Possible: 1 … 1024'],
    ['a clock that is stopped', `${head}@1 clock store-1 0`, 3, 'Possible: 0.1 … 10'],
    ['a clock that races', `${head}@1 clock store-1 999999999999999`, 3, 'Possible: 0.1 … 10'],
    ['a clock that crawls', `${head}@1 clock store-1 1e-300`, 3, 'Possible: 0.1 … 10'],
    ['endless reads', `${head}@1 read a/b and a/c 999999999999999 times`, 3, 'Possible: 1 … 1000'],
    ['too many regions in all', head + '@1 table a 1024\n'.repeat(5), 7, 'A run can create 4096 regions'],
    ['too many vectors in all', head + '@1 put-vector a/1 at 1 1000\n'.repeat(101), 103, '100000 vectors'],
    ['an open quotation', `${head}@1 put a/b "c`, 3, 'is not valid here'],
    ['events that descend', `${head}@2 get a/b\n@1 get a/b`, 4, '@1 is before @2'],
    ['times that descend', `${head}@2/9ms get a/b\n@3/8ms get a/b`, 4, '@3/8ms is before @2/9ms'],
    ['an action before its branch', `${head}branch b from @5\n@4 get a/b`, 4, '@4 is before @5'],
    ['two branches of one name', `${head}branch b from @5\nbranch b from @6`, 4, 'Choose another name'],
    ['a branch of an unknown one', `${head}branch b from @5 of c`, 3, 'Possible: main'],
    ['a control character', `${head}@1 \u001b[2J`, 3, '"\\u{1b}[2J" is not valid here'],
    ['too many actions', head + '@1 get a/b\n'.repeat(10_001), 10_003, 'A run can have 10000 actions'],
    ['too much text', `${head}note en: ${'a'.repeat(1_000_000)}`, 3, 'can have 1000000 characters'],
  ])('rejects %s with the number of the line', (_what, text, line, sentence) => {
    expect(() => parseRun(text)).toThrow(
      expect.objectContaining({
        code: 'RUN_FILE_INVALID',
        message: expect.stringContaining(sentence) as string,
        details: { line },
      }) as Error,
    )
  })

  it('accepts a value of 900,000 characters', () => {
    const value = ' "'.repeat(300_000)
    const text = `${head}@1 put a/b ${JSON.stringify(value)}`
    expect(parseRun(text).actions[0]?.action.values[1]).toBe(value)
  })

  it('names a line of every damaged file', () => {
    fc.assert(
      fc.property(arbitraryRun, fc.nat(), fc.nat(30), fc.string({ unit: 'binary' }), (run, at, removed, added) => {
        const text = formatRun(run)
        const start = at % text.length
        const damaged = text.slice(0, start) + added + text.slice(start + removed)
        let parsed: SimulationRun
        try {
          parsed = parseRun(damaged)
        } catch (thrown) {
          const line = SandboxError.is(thrown, 'RUN_FILE_INVALID') ? Number(thrown.details['line']) : 0
          expect(line).toBeGreaterThan(0)
          expect(line).toBeLessThanOrEqual(damaged.split('\n').length)
          return
        }
        expect(parseRun(formatRun(parsed))).toEqual(parsed)
      }),
    )
  })
})

describe('formatRun', () => {
  it('aligns the actions', () => {
    expect(formatRun(parseRun(example))).toBe(example)
  })

  it('writes the example of the documentation', async () => {
    const page = await readFile(join(projectDirectory, 'docs/reference/file-formats.md'), 'utf8')
    const [, documented = ''] = /```text\n(dingo-lab 1\n.*?)```/s.exec(page.replaceAll('\r\n', '\n')) ?? []
    expect(formatRun(parseRun(documented))).toBe(documented)
  })

  it('writes text that parses to the same run', () => {
    fc.assert(
      fc.property(arbitraryRun, (run) => {
        expect(parseRun(formatRun(run))).toEqual(run)
      }),
    )
  })
})

it('reads S1, C1 and ids in a run, and saves the names that files have always had', () => {
  const run = (one: string, other: string) => `${head}@1 disconnect ${one} from ${other}\n`
  const saved = formatRun(parseRun(run('store-1', 'coordinator-1')))
  expect(saved).toContain('disconnect store-1 from coordinator-1')
  expect(formatRun(parseRun(run('S1', 'C1')))).toBe(saved)
  expect(formatRun(parseRun(run('20001', '22001')))).toBe(saved)
})

describe("the lines of a user's engines", () => {
  it('are written as they were read', () => {
    const lines =
      'raw-engine "my engine"\nadded-engine a\nadded-engine b\nengine-setting size "1 MiB"\ntable-engine b\n'
    const run = parseRun(`dingo-lab 1\nseed 1\n${lines}`)
    expect(run.settings).toMatchObject({ rawEngine: 'my engine', engineSettings: { size: '1 MiB' } })
    expect(formatRun(run)).toContain(lines)
  })

  it.each([
    ['table-engine a', 'The run has no Engine a'],
    ['added-engine a\nadded-engine a', 'already has a line "added-engine a"'],
    [Array.from({ length: 200 }, (_, index) => `engine-setting s${index} 1`).join('\n'), 'can have 200 settings'],
  ])('are refused if they do not fit (%#)', (lines, message) => {
    expect(() => parseRun(`dingo-lab 1\nseed 1\n${lines}`)).toThrow(message)
  })
})
