import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { formatFinding, saveFinding } from '#app/cli/engine/findings'
import type { EngineModule } from '#database/raw-engines/module/storage-engine'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { english } from '#locales/tools/text'
import { explainFinding } from '#tools/workbench/common/finding-steps'
import { replayFileTask } from '#tools/workbench/finding-file'
import { explainPoison } from '#tools/workbench/operations/poison'
import { replay } from '#tools/workbench/replay/replay'
import type { Finding } from '#tools/workbench/run-events'
import type { TestedEngine } from '#tools/workbench/runs/run'
import type { TaskContext } from '#tools/workbench/task'
import { runOn, testedMemoryEngine, testedModule } from './support/run-on'

/** The example engine after one change of its code. */
async function changedExample(before: string, after: string): Promise<TestedEngine> {
  const code = (await readFile('resources/engines/my-engine.mjs', 'utf8')).replace(before, after)
  const address = `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`
  return testedModule(((await import(address)) as { default: EngineModule }).default)
}

const printed = (findings: readonly Finding[]) =>
  findings.flatMap((finding) => formatFinding(finding).split('\n')).flatMap((line) => line.trim() || [])

it('says that 0xee comes from the test, unless the operations have written it', async () => {
  const engine = await changedExample('copy(found.value)', 'found.value')
  const operations = parseOperations(
    "# dingo-sandbox operations 1\nput default 'a' '1'\nget default 'a'\nget default 'a'",
  )
  const [finding] = (await runOn(engine, 'differential', [1], { operations })).findings as [Finding]
  expect(printed([explainPoison(finding)]).join(' ')).toMatch(/got +0xee 0xee comes from the test, which overwrites/)
  const written = { ...finding, operations: "put default 'a' 0xee" }
  expect(explainPoison(written)).toEqual(written)
})

it('breaks a rule with an answer of describeFiles that cannot be drawn', async () => {
  const engine = await changedExample('level: 0', 'level: -1')
  const rule = 'closing and reopening: describes its files before and after it was reopened, if it has describeFiles'
  expect(printed((await runOn(engine, 'conformance', [], { rule })).findings).join('\n')).toMatch(
    /\d\. describeFiles\n[^]*level must be a whole number/,
  )
})

it('names the call during which a disk operation has failed, and what it returned', async () => {
  const engine = await changedExample('if (sync) await save(changed)', '$&.catch(() => undefined)')
  const operations = parseOperations("# dingo-sandbox operations 1\nget default 'a'\nput default 'a' '1'; sync")
  expect(printed((await runOn(engine, 'disk-faults', [1], { operations })).findings).join('\n')).toMatch(
    /^3\. The disk operation "write .*" had failed during write in step 2, which returned without an error$/m,
  )
})

describe('an engine that saves on sync only if the batch has a put', () => {
  const engine = () => changedExample('if (sync) await', "if (sync && batch.some(({ kind }) => kind === 'put')) await")

  it('breaks a rule with operations, and with figures that have names', async () => {
    const rule = 'durability: has its data on disk after a flush'
    expect(printed((await runOn(await engine(), 'conformance', [], { rule })).findings)).toEqual([
      rule,
      '1. open',
      "2. put default 'a' '1'",
      '3. flush',
      '4. read its properties',
      'expected more than 0 bytes on disk',
      'got      0 bytes on disk',
    ])
  })

  it('saves the steps of a broken rule as comments, so that a replay still repeats the rule', async () => {
    const rule = 'durability: has its data on disk after a flush'
    const { findings } = await runOn(await engine(), 'conformance', [], { rule })
    let saved = ''
    const createFile = async (_path: string, bytes: Uint8Array) => void (saved = new TextDecoder().decode(bytes))
    const ignore = async () => undefined
    const openWriter = async () => ({ write: ignore, finish: ignore, abandon: ignore })
    await saveFinding({ createFile, openWriter, replaceFolder: ignore }, 'conformance', findings[0]!, String)
    expect(saved).toContain("#   open\n#   put default 'a' '1'\n#   flush\n")
    expect(replayFileTask(saved).run).toMatchObject({ kind: 'repeat', rule, operations: undefined })
  })

  it('loses a row in a replay that kills it, as in the test that has found that', async () => {
    const findings: Finding[] = []
    const list = parseOperations("# dingo-sandbox operations 1\nput default 'a' 'x'\nsync\nkill\nget default 'a'")
    const context: Partial<TaskContext> = {
      engine: await engine(),
      doing: () => undefined,
      progress: () => undefined,
      report: (finding) => void findings.push(finding),
    }
    await replay(list, false)(context as TaskContext)
    expect(findings).toMatchObject([{ expected: "'x'", actual: 'nothing' }])
  })

  it.each([1, 2])('needs only one power loss to lose data, with seed %i', async (seed) => {
    const { findings } = await runOn(await engine(), 'power-loss', [seed], { tickMs: 1 })
    expect(findings[0]?.shortened?.left).toBeGreaterThan(0)
    expect(printed(findings).filter((line) => /power was lost|was stopped/.test(line))).toHaveLength(1)
  })
})

it('lists a second power loss, and the writes before it, in the order in which they happened', async () => {
  const engine = await changedExample(
    'if (sync) await',
    'if (sync && !batch.some(({ key }) => key?.[1] === 0x32)) await',
  )
  const operations = parseOperations("# dingo-sandbox operations 1\nput default 'a' 'x'; sync")
  const { findings } = await runOn(engine, 'power-loss', [1], { operations })
  expect(
    printed(findings)
      .slice(1, 10)
      .map((line) => line.replace(/^\d\. /, '')),
  ).toEqual([
    "put default 'a' 'x'; sync",
    expect.stringMatching(/^The (?:power was lost|engine was stopped)/),
    'open',
    "put default 'a1' '1'*300",
    "put default 'a2' '2'*600; sync",
    "put default 'a3' '3'*900",
    'The power was lost again',
    'open, and read all rows',
    expect.stringMatching(/^expected /),
  ])
})

describe('the rules of conformance', () => {
  async function brokenBy(change: (engine: RawEngine) => void): Promise<readonly Finding[]> {
    const sound = await testedMemoryEngine()
    const open: TestedEngine['open'] = async (options) => {
      const engine = await sound.open(options)
      change(engine)
      return engine
    }
    return (await runOn({ ...sound, open }, 'conformance', [])).findings
  }

  it.each<[string, (engine: RawEngine) => void]>([
    ['ignores writes', (engine) => (engine.write = () => Promise.resolve())],
    ['refuses writes', (engine) => (engine.write = () => Promise.reject(new Error('No.')))],
  ])('have a few operations, and two different answers in plain words, if an engine %s', async (_name, change) => {
    const findings = await brokenBy(change)
    expect(findings.length).toBeGreaterThan(40)
    for (const finding of findings) {
      const { steps, expected = '', actual = '' } = explainFinding(finding)
      const said = formatFinding(finding)
      expect(steps.length, said).toBeGreaterThan(1)
      expect(steps.length, said).toBeLessThanOrEqual(14)
      expect(english(expected), said).not.toBe(english(actual))
      expect(`${english(expected)}\n${english(actual)}`, said).not.toMatch(/^\d*$|to be|promise|undefined|\[object/m)
    }
  })
})
