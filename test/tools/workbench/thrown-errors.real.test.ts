import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { english } from '#locales/tools/workbench-text'
import { temporaryDirectory } from '#test/database/raw-engines/support/fixtures'
import { projectDirectory } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import type { RunName } from '#tools/workbench/run-events'

const onEvent = () => undefined
const READ_MISSING_FILE = 'await disk.readFile(`${directory}/missing`)'

/** Writes a template with one more line, which comes before the first line that has `anchor`. */
async function planted(template: string, anchor: string, code: string) {
  const folder = await temporaryDirectory()
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const lines = (await readFile(join(projectDirectory, 'resources/engines', template), 'utf8')).split('\n')
  const index = lines.findIndex((line) => line.includes(anchor))
  const module = join(folder, 'planted.mjs')
  await writeFile(module, lines.toSpliced(index, 0, code).join('\n'))
  return { engine: { module }, line: `planted.mjs:${index + 1}` }
}

async function firstFinding(engine: { readonly module: string }, run: RunName) {
  const processes = await engineProcesses()
  const observed = await processes.observeEngine({ engine, onEvent })
  const { findings } = await processes.runEngine({ engine, observed, run, firstSeed: 1, timeMs: 60_000, onEvent })
  const { title = '', actual = '', operations } = findings[0] ?? {}
  return { words: english([title, actual]), operations }
}

describe('whatever an engine throws', { timeout: 120_000 }, () => {
  it('is a finding with its line and its operations, if it is an error of our disk after a recovery', async () => {
    const code = `if (batch[0]?.value?.length === 600 && batch[0].key.join() === '97,50') ${READ_MISSING_FILE}`
    const { engine, line } = await planted('my-engine.mjs', 'if (sync) await save', code)
    const { words, operations } = await firstFinding(engine, 'power-loss')
    expect(words).toContain('fails to write')
    expect(words).toContain(line)
    expect(operations).toBeDefined()
  })

  it('is a finding with its operations, if it comes from a later opening', async () => {
    const code = `if ((globalThis.openings = (globalThis.openings ?? 0) + 1) > 20) ${READ_MISSING_FILE}`
    const { engine, line } = await planted('my-engine.mjs', 'let state = new Map()', code)
    const { words, operations } = await firstFinding(engine, 'differential')
    expect(words).toContain(line)
    expect(operations).toBeDefined()
  })

  it.each([
    ['Object.create(null)', '{}'],
    ['{ reason: 7 }', '{"reason":7}'],
    ["Object.freeze(new Error('no space left on device'))", 'no space left'],
  ])('is quoted with a line, if it is %s', async (thrown, quoted) => {
    const { engine } = await planted('my-engine.mjs', 'if (sync) await save', `if (batch.length > 2) throw ${thrown}`)
    const { words } = await firstFinding(engine, 'differential')
    expect(words).toContain(quoted)
    expect(words).toMatch(/planted\.mjs:\d+/)
  })

  it('names its line, if the first opening fails with an error of our disk', async () => {
    const { engine, line } = await planted('my-engine.mjs', 'let state = new Map()', READ_MISSING_FILE)
    await expect((await engineProcesses()).observeEngine({ engine, onEvent })).rejects.toMatchObject({
      code: 'ENGINE_OPEN_FAILED',
      message: expect.stringContaining(line) as string,
    })
  })

  it('is a finding with its line, if an Engine refuses to close', async () => {
    const { engine, line } = await planted('my-upper-engine.mjs', 'regions.clear()', "host.refuse('ENOT_SUPPORT')")
    expect((await firstFinding(engine, 'differential')).words).toContain(line)
  })
})
