import { execFile } from 'node:child_process'
import { expect, it } from 'vitest'
import { onlyNightly } from '#test/support/thorough'
import { projectDirectory, requireCapability } from '../support/capabilities'

it.for([1, ...onlyNightly(2, 3)])(
  'shows a row or a figure in every view of every screen, on every kind of source (seed %i)',
  { timeout: 900_000 },
  async (seed, context) => {
    await requireCapability(context, 'chromium')
    const args = ['test/renderer/every-screen/run.mjs', '--seed', String(seed)]
    const output = await new Promise<string>((resolve) => {
      const options = { cwd: projectDirectory, signal: context.signal }
      execFile(process.execPath, args, options, (_error, stdout, stderr) => resolve(stdout + stderr))
    })
    const [, views] = /(\d+) views read, 0 failures/.exec(output) ?? []
    // A test that no longer finds the switches would find nothing wrong, either.
    expect(Number(views), output).toBeGreaterThan(300)
  },
)
