import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { requireCapability } from '#test/support/capabilities'
import { needsUnix } from '#test/support/skip'
import { BIN, startProgram } from '../program'

const SMALL = '--coordinators 1 --stores 1 --engine memory --isolation inline --base-port 0 --ephemeral'
/** Node cannot open a pseudo-terminal. Without a PATH, the shell finds no `less` and uses its own pager. */
const IN_TERMINAL = 'import os, pty, sys; del os.environ["PATH"]; sys.exit(pty.spawn(sys.argv[1:]) != 0)'

it(
  'reads keys from a real terminal, and does not run a line that Ctrl+C has discarded',
  needsUnix('pseudo-terminals for Python'),
  async (context) => {
    await requireCapability(context, 'python')
    const cluster = await startProgram(['cluster', ...SMALL.split(' ')])
    const home = await mkdtemp(join(tmpdir(), 'shell-'))
    const { coordinators } = JSON.parse(cluster.line) as { coordinators: string[] }
    const shell = [process.execPath, BIN, 'shell', '--coordinators', coordinators.join()]
    const env = { ...process.env, HOME: home, XDG_CONFIG_HOME: home, TERM: 'xterm', PAGER: undefined }
    const child = spawn('python3', ['-c', IN_TERMINAL, ...shell], { env })
    const ended = once(child, 'close')
    onTestFinished(async () => {
      child.kill()
      await Promise.all([ended, cluster.stop()])
      await rm(home, { recursive: true })
    })
    let screen = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => (screen += text))
    const type = async (keys: string | Buffer, shown: RegExp) => {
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
    await type('put user: Ada\u001b[D\u001b[D\u001b[D\u001b[D', /put user: Ada$/)
    await type('1042', /user:.*0/)
    await type('\rget user:1042\r', /\nAda\s+dingo:t> $/)
    // A pasted tab is text, and the pager leaves pasted lines alone.
    await type('put tab "a\tb"\rhelp\rget tab\r', /More: Space/)
    await type('q', /\na\tb\s+dingo:t> $/)
    await type(Buffer.from('put caf\xe9 one\r', 'latin1'), /not valid UTF-8[^]*dingo:t> $/)
    await type('put 😀 键\u001b[D\u001b[D🙂\rget 😀🙂\r', /\n键\s+dingo:t> $/)
    await type('watch get ada\r', /Every 2 s[^]*1815/)
    await type('\u0003', /dingo:t> $/)
    child.stdin.write('\u0004')
    expect(await ended).toEqual([0, null])

    // Node cannot pass an argument that is not UTF-8.
    const put = spawnSync('sh', ['-c', `"$0" "$1" put "$(printf 'caf\\351')" one`, process.execPath, BIN], { env })
    expect(put.stderr.toString()).toContain('Word 2 of the command is not valid UTF-8')
  },
)
