import { rm } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { buildWhenStale } from '#app/launcher/build.mjs'
import { nightly } from '#test/support/thorough'
import { temporaryDirectory } from '../database/raw-engines/support/fixtures'
import { requireCapability } from '../support/capabilities'
import { testRealEngine } from './real-engine'

// every-run-fails.real.test.ts tests an executable in Python in every run.
it('finds no defect in SQLite', { timeout: 300_000, ...nightly }, async (context) => {
  await requireCapability(context, 'python')
  await buildWhenStale({ anyBuildWillDo: true })
  const root = await temporaryDirectory()
  context.onTestFinished(() => rm(root, { recursive: true }))
  // The other runs take too long for CI: "npm run suite -- real-engines" has them.
  const runs = 'differential,corruption'
  const output: string[] = []
  const status = await testRealEngine('sqlite', root, ['--only', runs, '--seed', '1'], (part) => output.push(part))
  expect(output.join('')).toContain('No defect was found')
  expect(status).toBe(0)
})
