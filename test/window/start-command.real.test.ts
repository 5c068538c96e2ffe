import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { afterEach, describe, expect, it } from 'vitest'
import { projectDirectory } from '../support/capabilities'
import { killGroup } from './support/kill-group'
import { temporaryDirectory } from './support/temporary-directory'

/** The first command of the README, without a display. */
let started: ChildProcess | undefined
let userData: ReturnType<typeof temporaryDirectory> | undefined

afterEach(() => {
  killGroup(started)
  userData?.remove()
})

describe('npm start without a display', () => {
  it('serves the page, prints its address, and stops gracefully when the terminal closes', async () => {
    userData = temporaryDirectory()
    const env = { ...process.env, DISPLAY: '', WAYLAND_DISPLAY: '' }
    const args = ['start', '--silent', '--', '--user-data-dir', userData.path]
    const child = spawn('npm', args, { cwd: projectDirectory, env, stdio: ['ignore', 'pipe', 'pipe'], detached: true })
    started = child
    const said: string[] = []
    createInterface(child.stderr).on('line', (line) => said.push(line))
    let address: string | undefined
    for await (const line of createInterface(child.stdout)) {
      address = /http:\/\/127\.0\.0\.1:\d+\/\?code=\S+/.exec(line)?.[0]
      if (address !== undefined) break
    }
    expect(said.join('\n')).toContain('xvfb-run -a npm start')
    if (address === undefined) throw new Error(`No address was printed. What was said: ${said.join('\n')}`)
    const page = await fetch(address)
    expect(page.status).toBe(200)
    expect(await page.text()).toContain('<title>DingoDB Store Sandbox</title>')
    expect((await fetch(new URL('/api/system.info', address))).status).toBe(401)
    // Ctrl+C reaches all processes of the terminal. The program must end together with npm.
    const allClosed = once(child, 'close')
    process.kill(-(child.pid ?? 0), 'SIGINT')
    await allClosed
    await expect(fetch(address)).rejects.toThrow()
    expect(said.join('\n')).not.toMatch(/\n\s+at /)
  })
})
