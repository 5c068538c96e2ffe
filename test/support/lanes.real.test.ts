import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { needs, projectDirectory } from './capabilities'

/** Runs one test file in a vitest of its own. The folder is in the project, so that the file finds its packages. */
function runAlone(code: string, settings: object) {
  const root = join(projectDirectory, 'test-results', `vitest-${process.pid}`)
  mkdirSync(root, { recursive: true })
  onTestFinished(() => rmSync(root, { recursive: true }))
  writeFileSync(join(root, 'failing.test.ts'), code)
  writeFileSync(join(root, 'vitest.config.js'), `export default ${JSON.stringify({ test: settings })}`)
  const vitest = join(projectDirectory, 'node_modules/vitest/vitest.mjs')
  const { status, stdout, stderr } = spawnSync(process.execPath, [vitest, 'run'], { cwd: root, encoding: 'utf8' })
  return { root, status, output: stdout + stderr }
}

it('keeps and prints the log and the page of a failed test that removes its folder', await needs('chromium'), () => {
  const code = `
    import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
    import { tmpdir } from 'node:os'
    import { afterEach, it } from 'vitest'
    import { launchChromium } from '#test/window/support/window-hosts'
    const folder = mkdtempSync(tmpdir() + '/program-')
    let browser
    afterEach(async () => { rmSync(folder, { recursive: true }); await browser.close() })
    it('fails', async (context) => {
      browser = await launchChromium(context)
      await (await browser.newPage()).setContent(['The', 'page'].join(' last '))
      writeFileSync(folder + '/sandbox-1-2.jsonl', ['The', 'line'].join(' last '))
      throw new Error('as planned')
    })`
  const runner = join(import.meta.dirname, 'failure-evidence.ts')
  const { root, status, output } = runAlone(code, { runner, isolate: false, testTimeout: 120_000 })
  expect([status, output]).toEqual([1, expect.stringMatching(/The last line[^]*The last page/)])
  const failures = join(root, 'test-results', 'failures')
  const kept = join(failures, readdirSync(failures)[0]!)
  expect(readdirSync(kept)).toEqual(expect.arrayContaining(['page-1.png', 'report.txt', 'sandbox-1-2.jsonl']))
  expect(readFileSync(join(kept, 'report.txt'), 'utf8')).toContain('as planned')
})

it('prints the log of a program that fails to start in a hook', () => {
  const code = `
    import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
    import { tmpdir } from 'node:os'
    import { afterAll, beforeAll, it } from 'vitest'
    const folder = mkdtempSync(tmpdir() + '/program-')
    beforeAll(() => {
      writeFileSync(folder + '/sandbox-1-3.jsonl', ['The', 'line'].join(' first '))
      throw new Error('as planned')
    })
    afterAll(() => rmSync(folder, { recursive: true }))
    it('is skipped', () => {})`
  const { status, output } = runAlone(code, { runner: join(import.meta.dirname, 'failure-evidence.ts') })
  expect([status, output]).toEqual([1, expect.stringContaining('The first line')])
})

it('fails a file of the deterministic lane that sets a real timer', () => {
  const code = `
    import { it } from 'vitest'
    import { RealClock } from '#base/env'
    it('passes', () => new RealClock().setTimer(1000, () => undefined).cancel())`
  const { status, output } = runAlone(code, { setupFiles: join(import.meta.dirname, 'refuse-real-time.ts') })
  expect([status, output]).toEqual([1, expect.stringContaining('This file uses real timers')])
})
