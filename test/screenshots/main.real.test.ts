import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { projectDirectory } from '../support/capabilities'
import { killGroup } from '../window/support/kill-group'
import { temporaryDirectory } from '../window/support/temporary-directory'

describe('npm run screenshots', () => {
  it('leaves no cluster behind if the browser cannot start', async () => {
    const temporary = temporaryDirectory()
    // Node refuses the options of Chromium, and exits.
    const env = { ...process.env, CHROMIUM_PATH: process.execPath, TMPDIR: temporary.path }
    const script = join(projectDirectory, 'test/screenshots/run.mjs')
    const child = spawn(process.execPath, [script], { cwd: projectDirectory, env, detached: true })
    onTestFinished(() => {
      killGroup(child)
      temporary.remove()
    })
    let errors = ''
    child.stderr.on('data', (part: Buffer) => (errors += part.toString()))

    expect(await once(child, 'exit')).toEqual([1, null])
    expect(readdirSync(temporary.path).filter((name) => name.startsWith('sandbox-window-'))).toEqual([])
    await expect.poll(() => errors).toContain('browserType.launch')
  })
})
