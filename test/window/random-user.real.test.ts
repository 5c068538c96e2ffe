import { execFile } from 'node:child_process'
import { expect, it } from 'vitest'
import { onlyNightly } from '#test/support/thorough'
import { projectDirectory, requireCapability } from '../support/capabilities'

/** Together they have all engines, all kinds of rows, one to five replicas, and both languages and sizes. Those above 100 have found defects. */
const SEEDS = [2, 4, ...onlyNightly(5, 9, 15, 17, 103, 105, 106, 142, 198, 215, 225, 240, 990015, 734112906)]

it('finds nothing wrong when a random user clicks through the window', { timeout: 900_000 }, async (context) => {
  await requireCapability(context, 'chromium')
  const args = ['test/renderer/random-user/run.mjs', '--seeds', SEEDS.join(), '--no-shrink']
  const output = await new Promise<string>((resolve) => {
    const options = { cwd: projectDirectory, signal: context.signal }
    execFile(process.execPath, args, options, (_error, stdout, stderr) => resolve(stdout + stderr))
  })
  const [, clicks, claims] = /(\d+) clicks, (\d+) claims checked, 0 rules broken/.exec(output) ?? []
  // A user who no longer finds the buttons or the texts would find nothing wrong, either.
  expect(Number(clicks), output).toBeGreaterThan(18 * SEEDS.length)
  expect(Number(claims), output).toBeGreaterThan(7 * SEEDS.length)
})
