import { execFileSync, spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import '#app/cli/completion/print-completions'
import '#app/cli/completion/cluster-names'
import type { RemoteAccess } from '#base/env'
import { skipTest, needsUnix } from '#test/support/skip'
import { setUp } from '../hostile-cluster'
import { BIN } from '../program'
import { CommandLine } from '../support'

const ask = (line: string, shell = 'fish') => ['__complete', shell, `dingo-sandbox ${line}`, '']
const linesOf = ({ stdout }: { readonly stdout: string }) => stdout.split('\n').slice(1, -1)
const wordsOf = (outcome: { readonly stdout: string }) => linesOf(outcome).map((line) => line.split('\t')[0])

function withKeys(keys: readonly string[]): CommandLine {
  const line = new CommandLine()
  line.cluster.regions.push({ id: 1, start: 'w', end: 'x', version: 1, leader: 0 })
  for (const key of keys) line.cluster.pairs.set(key, new Uint8Array(1))
  return line
}

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'dingo-completion-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true })
  })
  return folder
}

describe('names from a cluster', () => {
  it('completes tables, regions, stores and the keys of rows', async () => {
    const { run } = await setUp({})
    expect(wordsOf(await run(...ask('table show SHOP.O')))).toEqual(['SHOP.ORDERS'])
    expect(wordsOf(await run(...ask('scan --schema SHOP --table O')))).toEqual(['ORDERS'])
    expect(wordsOf(await run(...ask('region show 10')))).toContain('1055')
    expect(wordsOf(await run(...ask('drain ')))).not.toEqual([])
    expect(wordsOf(await run(...ask('get --table SHOP.ORDERS be')))).toEqual(['berlin'])
  })

  it('only reads, from the cluster that the line names, also after the cursor', async () => {
    const line = withKeys(['wb'])
    const outcome = await line.run('__complete', 'fish', 'sudo dingo-sandbox delete w', ' --coordinators "a:1"')
    expect(wordsOf(outcome)).toEqual(['wb'])
    expect(line.connections).toMatchObject([{ coordinators: ['a:1'], readOnly: true }])
  })

  it('does not suggest that all keys begin as the first hundred do', async () => {
    const line = withKeys([...Array.from({ length: 105 }, (_, index) => `wa${index + 1000}`), 'wb'])
    expect(wordsOf(await line.run(...ask('get w')))).toContain('wb')
  })

  it('never opens SSH, and does not ask another cluster instead', async () => {
    const line = withKeys(['wb'])
    const openTunnel = vi.fn<RemoteAccess['openTunnel']>()
    line.access = { openTunnel } as unknown as RemoteAccess
    expect(await line.run(...ask('get --ssh host w'))).toEqual({ status: 0, stdout: 'words\n', stderr: '' })
    expect([openTunnel.mock.calls, line.connections]).toEqual([[], []])
  })

  it('gives up silently if the cluster does not answer', async () => {
    const line = new CommandLine()
    line.connect = () => {
      const client = line.cluster.client()
      vi.spyOn(client.inspection, 'stores').mockImplementation(() => {
        line.passTime()
        return new Promise(() => undefined)
      })
      return client
    }
    expect(await line.run(...ask('drain '))).toEqual({ status: 0, stdout: 'words\n', stderr: '' })
  })

  it('does not count the time in which the client loads', async () => {
    const line = withKeys(['wb'])
    const deadlines = new Set<() => void>()
    line.clock = {
      ...line.clock,
      setTimer: (_delayMs, callback) => {
        deadlines.add(callback)
        return { cancel: () => deadlines.delete(callback) }
      },
    }
    line.connect = () => {
      // Loading blocks the thread, so timers that expire meanwhile run at the first call.
      const expired = [...deadlines]
      const client = line.cluster.client()
      const node = client.inspection.node.bind(client.inspection)
      vi.spyOn(client.inspection, 'node').mockImplementation((...args) => {
        for (const callback of expired) if (deadlines.has(callback)) callback()
        return node(...args)
      })
      return client
    }
    expect(wordsOf(await line.run(...ask('get w')))).toEqual(['wb'])
  })
})

describe('quoting', () => {
  const hostile = ['w $(exit 1)', 'w`exit 1`', 'w;exit 1', `w'"\\`, 'w*', 'w{a,b}', 'w!!', 'w&|<>#~', 'w=@']

  it.each(['', '"', "'"])(
    'lets bash read hostile keys as they are after the quotation mark [%s]',
    needsUnix('bash'),
    async (quote) => {
      const line = withKeys([...hostile, 'w\nexit 1', 'w\u001b[2J'])
      const words = linesOf(await line.run(...ask(`get ${quote}w`, 'bash'), 'w', '9'))
      const script = `printf '%s\\n' ${words.map((word) => quote + word + quote).join(' ')}`
      const read = execFileSync('bash', ['-c', script], { encoding: 'utf8' }).split('\n').slice(0, -1)
      expect(hostile).toEqual(expect.arrayContaining(read))
      expect(read).toHaveLength({ '': 9, '"': 5, "'": 8 }[quote] ?? 0)
    },
  )

  it.each([
    ['get wa:', '', ['b\\ c']],
    ['get wa:b\\', 'b\\', ['b\\ c']],
    ['--engine=ro', 'ro', ['rocksdb']],
    ['table create x --engine=', '', ['raft', 'rocks', 'memory']],
  ])('replaces only what bash takes for the word in "%s"', async (typed, replaced, words) => {
    const line = withKeys(['wa:b c'])
    expect(linesOf(await line.run(...ask(typed, 'bash'), replaced, '9'))).toEqual(words)
  })

  it('gives bash descriptions only when it cannot insert them', async () => {
    const list = async (typed: string) =>
      linesOf(await new CommandLine().run(...ask(`lock ${typed}`, 'bash'), typed, '63'))
    expect((await list(''))[0]).toMatch(/^list +\(list the locked rows/)
    expect(await list('l')).toEqual(['list'])
  })

  it('keeps zsh from taking a part of a key for its description', async () => {
    const line = withKeys(['wa:b\\'])
    expect(linesOf(await line.run(...ask('get w', 'zsh')))).toEqual([String.raw`wa\:b\\`])
  })
})

describe('completion', () => {
  /** Load the script from $SCRIPT, and print what it offers for `engine test m`. Only in a terminal does zsh have its own functions. */
  const trials = {
    bash: `eval "$SCRIPT"; COMP_LINE='dingo-sandbox engine test m'; COMP_POINT=27
      $(complete -p dingo-sandbox | grep -o '_dingo\\S*') dingo-sandbox m; printf '%s\\n' "\${COMPREPLY[@]}"`,
    zsh: `compdef() { found=$1 }; compset() { }; _describe() { print -l \${(P)2} }; _files() { print m* }
      eval "$SCRIPT"; words=(dingo-sandbox engine test m); CURRENT=4; $found`,
    fish: `echo $SCRIPT | source; complete -C 'dingo-sandbox engine test m'`,
  }

  it.for(Object.entries(trials))(
    'prints a script with which %s offers words and files',
    needsUnix('bash'),
    async ([shell, trial], context) => {
      if (spawnSync(shell, ['--version']).error) skipTest(context, `there is no ${shell}`)
      const folder = temporaryFolder()
      symlinkSync(BIN, join(folder, 'dingo-sandbox'))
      writeFileSync(join(folder, 'my-engine.mjs'), '')
      const SCRIPT = (await new CommandLine().run('completion', shell)).stdout
      const PATH = [folder, dirname(process.execPath), process.env['PATH']].join(delimiter)
      const args = [...(shell === 'fish' ? ['--no-config'] : []), '-c', trial]
      // Reading certificates would delay Node, so the script must clear their variable.
      writeFileSync(join(folder, 'check.cjs'), 'if (process.env.NODE_EXTRA_CA_CERTS) process.exit(1)')
      const env = { PATH, HOME: folder, SCRIPT, NODE_EXTRA_CA_CERTS: 'any.pem', NODE_OPTIONS: '--require ./check.cjs' }
      const printed = execFileSync(shell, args, { cwd: folder, env, encoding: 'utf8' })
      expect(printed.trim().split(/\s+/)).toEqual(['memory', 'my-engine.mjs'])
    },
  )

  it('takes the shell from SHELL, and says how to install its script', async () => {
    const line = new CommandLine()
    expect(await line.run('completion')).toMatchObject({ status: 2, stdout: '' })
    line.environment.SHELL = '/usr/bin/zsh'
    expect((await line.run('completion')).stdout).toMatch(/^#compdef.*~\/\.zshrc/s)
    expect((await line.run('completion', 'tcsh')).stderr).toContain('Name bash, zsh or fish')
  })

  it('does not build the program', () => {
    const folder = temporaryFolder()
    for (const path of ['cli/dingo-sandbox.cjs', 'launcher/require-node.cjs']) {
      mkdirSync(dirname(join(folder, 'src-main/app', path)), { recursive: true })
      copyFileSync(join(dirname(BIN), '..', path), join(folder, 'src-main/app', path))
    }
    const outcome = spawnSync(process.execPath, [join(folder, 'src-main/app/cli/dingo-sandbox.cjs'), ...ask('ta')])
    expect([outcome.status, outcome.stderr.length, readdirSync(folder)]).toEqual([0, 0, ['src-main']])
  })
})
