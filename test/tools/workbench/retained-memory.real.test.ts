import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { english } from '#locales/tools/text'
import { translateText } from '#renderer/services/messages/translate-text'
import { temporaryDirectory } from '#test/database/raw-engines/support/fixtures'
import { engineProcesses } from '#test/support/engine-processes'
import { createTranslator } from '#test/support/translator'
import { explainFinding } from '#tools/workbench/common/finding-steps'

// The engine gets a process of its own, as it does for users. In the process that the tests share, V8 can free hundreds
// of MiB of earlier tests during the measurement, and that hides any leak.

it('finds an engine that keeps every written value in memory', async () => {
  const folder = await temporaryDirectory()
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const example = await readFile(join('resources', 'engines', 'my-engine.mjs'), 'utf8')
  const engine = { module: join(folder, 'leaking.mjs') }
  await writeFile(
    engine.module,
    example.replace('const apply =', 'const kept = []\n$&').replace('state = changed', '$&; kept.push(changed)'),
  )
  const processes = await engineProcesses()
  const onEvent = () => undefined
  const observed = await processes.observeEngine({ engine, onEvent })

  const { findings } = await processes.runEngine({ engine, observed, run: 'resources', onEvent })

  const chinese = createTranslator('zh-CN').global.t
  expect(findings.map(({ title }) => english(title))).toEqual([expect.stringMatching(/memory/)])
  for (const finding of findings) {
    const { steps, expected, actual } = explainFinding(finding)
    expect([expected, actual]).not.toContain(undefined)
    expect(steps.length).toBeGreaterThan(1)
    expect(translateText(chinese, finding.title)).toMatch(/\p{Script=Han}/u)
  }
})
