import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { withTheirCompilers } from '../support/capabilities'
import { BIN, startProgram } from './program'

const SMALL = '--coordinators 1 --stores 1 --engine memory --isolation inline --base-port 0 --ephemeral'
/** Node cannot open a pseudo-terminal. */
const IN_TERMINAL = 'import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) != 0)'

const drivers =
  process.platform === 'win32' ? [] : await withTheirCompilers([{ file: 'the shell in a terminal', needs: 'python' }])

it('reads keys from a real terminal, and does not run a line that Ctrl+C has discarded', async () => {
  if (drivers.length === 0) return
  const cluster = await startProgram(['cluster', ...SMALL.split(' ')])
  const home = await mkdtemp(join(tmpdir(), 'shell-'))
  const { coordinators } = JSON.parse(cluster.line) as { coordinators: string[] }
  const shell = [process.execPath, BIN, 'shell', '--coordinators', coordinators.join()]
  const env = { ...process.env, HOME: home, XDG_CONFIG_HOME: home, TERM: 'xterm' }
  const child = spawn('python3', ['-c', IN_TERMINAL, ...shell], { env })
  const ended = once(child, 'close')
  onTestFinished(async () => {
    child.kill()
    await Promise.all([ended, cluster.stop()])
    await rm(home, { recursive: true })
  })
  let screen = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => (screen += text))
  const type = async (keys: string, shown: RegExp) => {
    screen = ''
    child.stdin.write(keys)
    await expect.poll(() => stripVTControlCharacters(screen), { timeout: 20_000, interval: 10 }).toMatch(shown)
  }

  await type('', /dingo> $/)
  await type('table create t\ruse t\rput ada 1815\r', /OK\s+dingo:t> $/)
  await type('get a\t', /get ada $/)
  await type('\r', /1815\s+dingo:t> $/)
  // Over a slow connection, keys arrive together.
  await type('delete ada\u0003\rget ada\r', /\^C[^]*1815\s+dingo:t> $/)
  // The arrow key recalls a line, and Alt+Enter does not end it.
  await type('\u001b[A\u001b\r', /get ada$/)
  await type('\r', /1815\s+dingo:t> $/)
  await type('watch get ada\r', /Every 2 s[^]*1815/)
  await type('\u0003', /dingo:t> $/)
  child.stdin.write('\u0004')
  expect(await ended).toEqual([0, null])
})
