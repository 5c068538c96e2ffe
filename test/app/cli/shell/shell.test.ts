import { mkdtemp, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { addToHistory, readHistory } from '#app/cli/shell/history-file'
import { createBuiltInPager } from '#app/cli/shell/pagers'
import type { ShellTerminal } from '#app/cli/shell/shell-context'
import { shellQuote } from '#base/strings/shell-words'
import { tokenizeLine } from '#base/strings/split-command-line'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

/** With one region, wa to wz. */
function setUp(): CommandLine {
  const line = new CommandLine()
  line.cluster.regions.push({ id: 1, start: 'wa', end: 'wz', version: 1, leader: 0 })
  return line
}

function piped(line: CommandLine, script: string, ...options: readonly string[]) {
  line.standardInput = Buffer.from(script)
  return line.run('shell', ...options)
}

/** Types the lines. One that ends with a tab is only completed. Those in an array are pasted together. */
async function typed(line: CommandLine, ...inputs: Array<string | string[]>) {
  let pasted: string[] = []
  const seen = { history: [] as string[], completions: [] as string[][], paged: '' }
  const terminal: ShellTerminal = {
    async readLine(_prompt, _signal, completer) {
      if (pasted.length === 0) pasted = inputs.splice(0, 1).flat()
      const text = pasted.shift()
      if (!text?.endsWith('\t')) return text
      seen.completions.push((await completer?.(text.slice(0, -1)))?.[0] ?? [])
      return ''
    },
    readKey: () => Promise.resolve(undefined),
    onInterrupt: undefined,
    discardInput: () => pasted.splice(0).length > 0,
    addToHistory: (text) => Promise.resolve(void seen.history.push(text)),
    size: () => ({ rows: 4, columns: 80 }),
    draw: () => undefined,
    openPager: () => ({ write: (text) => Promise.resolve((seen.paged += text) !== ''), end: () => Promise.resolve() }),
    close: () => undefined,
  }
  line.terminal = terminal
  return { ...(await line.run('shell')), ...seen }
}

describe('words of a line', () => {
  it.each([
    [`put 'a b' "c \\"d\\" \\n" e\\ f ''`, ['put', 'a b', 'c "d" \\n', 'e f', '']],
    [`get a'b'"c";; # note`, ['get', 'abc']],
    [`get 'a;' a#b $HOME ~/x '~/x'`, ['get', 'a;', 'a#b', '$HOME', '/h/x', '~/x']],
    ['get \\\n a', ['get', 'a']],
  ])('splits %j as a POSIX shell does', (text, words) => {
    expect(tokenizeLine(text, { home: '/h' })).toMatchObject({ words, isUnfinished: false, operator: undefined })
    expect(tokenizeLine(words.map(shellQuote).join(' '), { home: '/h' }).words).toEqual(words)
  })

  it.each([`get 'a`, 'get "a\\"', 'get a\\'])('waits for the rest of %j', (text) => {
    expect(tokenizeLine(text).isUnfinished).toBe(true)
  })
})

describe('a shell that reads a pipe', () => {
  it.each([
    ['one line', `nothing ${'a'.repeat(12e6)}`],
    ['spaces', `nothing${' '.repeat(12e6)}a`],
    ['many lines', `nothing '${`${'a'.repeat(599)}\n`.repeat(20_000)}'`],
  ])('reads a command with 12 MB in %s', async (_name, script) => {
    expect((await piped(setUp(), script)).stderr).toContain('"nothing"')
  })

  it('runs all commands with one client and the options of the shell', async () => {
    const line = setUp()
    const script = "SET wb 'two\nlines';\n\n# note\nget wb\nkeys wb*\n\\q\nget wb"
    expect(await piped(line, script, '--coordinators', 'a:1')).toEqual({
      status: 0,
      stdout: 'two\nlines\nwb\n',
      stderr: expect.stringMatching(/^These stores have no snapshots.*$/m) as string,
    })
    expect(line.connections.map(({ coordinators }) => coordinators)).toEqual([['a:1']])
  })

  it('continues after a missing value, and stops at a command that fails', async () => {
    expect(await piped(setUp(), 'get wb\nput wb 1\nget wb')).toMatchObject({ status: 3, stdout: '1\n' })
    expect(await piped(setUp(), 'put wb 1\nput wb\nget wb')).toMatchObject({ status: 1, stdout: '' })
  })

  it('names the line that fails, and says "wrong usage" only if no command has run before it', async () => {
    expect(await piped(setUp(), '# nothing\n\nput wb')).toMatchObject({ status: 2 })
    const { status, stderr } = await piped(setUp(), 'put wb "two\nlines"\n\ntable drop none\nput wb 2')
    expect(status).toBe(1)
    expect(stderr).toContain('The script stopped in line 4. The commands before it have run.')
  })

  it('refuses a line that is not UTF-8, and accepts a real replacement character', async () => {
    const line = setUp()
    line.standardInput = Buffer.from('put wb \xef\xbf\xbd\n# caf\xe9\nget wb\nput wcaf\xe9 one\nget wb\n', 'latin1')
    const { status, stdout, stderr } = await line.run('shell')
    expect({ status, stdout }).toEqual({ status: 1, stdout: '\uFFFD\n' })
    expect(stderr).toContain('is not valid UTF-8')
    expect((await line.run('scan', 'wa', 'wz', '--keys')).stdout).not.toContain('caf')
  })

  it.each([['--saved'], ['--connection']])('does not write to the default cluster if it has %s', async (option) => {
    const line = setUp()
    expect((await piped(line, 'put wb 1', option, 'x')).stderr).toContain('the shell is read-only')
    expect(line.connections).toEqual([])
  })

  it.each([
    ['gte wb', 'Did you mean "get"?'],
    ['wach status', 'Did you mean "watch"?'],
    ['table lst', 'Did you mean "table list"?'],
    ["get 'c", 'A quotation mark is not closed'],
    ['select a from t where b > 1;', 'scan --table NAME'],
    ['DELETE FROM t', 'delete KEY'],
    ['set wb 1 EX 10', '--ttl'],
    ['scan wa wz | head', 'without pipes'],
    ['put wb -', 'Name a file'],
    ['watch -n soon status', '-n is'],
    ['shell', 'another terminal'],
    ['watch shell', 'another terminal'],
    ['begin --table other', 'txn --table'],
    ['BEGIN READ ONLY;', 'begin pessimistic'],
    ['start transaction;', 'starts with begin'],
    ['watch use t', 'cannot be repeated'],
    ['watch -n 1 \\c t', 'use cannot be repeated'],
    ['watch update t set a = 1', 'does not run SQL'],
  ])('says what to do instead of %j', async (script, advice) => {
    const { status, stderr } = await piped(setUp(), script)
    expect(stderr).toContain(advice)
    expect(status).toBe(2)
  })

  it('runs a transaction in the table of use, and then other commands', async () => {
    const cluster = await TestCluster.start()
    const line = new CommandLine()
    const { coordinators } = cluster.host.addresses()
    line.connect = () =>
      new ClusterClient({ ...cluster.env, channels: cluster.simulated.createChannels(), coordinators })
    const script = "table create t --namespace x\nuse t\nBEGIN;\nset a 'b c';\ncommit;\nselect * from t;"
    expect(await cluster.run(piped(line, script))).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('committed\na\tb c\n'),
    })
    expect(await cluster.run(piped(line, 'use t\nscan --keys --coordinators a:1'))).toMatchObject({ stdout: 'a\n' })
    const { stdout, stderr } = await cluster.run(
      piped(line, "use t\ntxn\nx: begin\nx: put b 1\nx: put c 'd\nx: commit"),
    )
    expect(stdout).toBe('')
    expect(stderr).toContain('one of its lines failed')
  })
})

describe('a shell in a terminal', () => {
  it('continues after errors, and saves no values and no unknown commands', async () => {
    const { status, stdout, history } = await typed(setUp(), 'auth secret', 'set wb secret', ' get wc', 'get wb;')
    expect({ status, stdout, history }).toEqual({ status: 0, stdout: 'secret\n', history: ['put wb ', 'get wb;'] })
  })

  it('saves where a value was written, and not what a search compares with', async () => {
    const { history } = await typed(setUp(), 'put 7762 00 --hex --coordinators a:1', 'search t --where pin=1234')
    expect(history).toEqual(['put --hex --coordinators a:1 7762 ', 'search'])
  })

  it.each([
    ['put {id:1,pw:SECRET, name:Ada}', 'put'],
    ['put wb{id:1,pw:SECRET, name:Ada}', 'put '],
    ['put wb --ttl SECRET x', 'put'],
    ['get wb SECRET', 'get'],
    ['get wb # SECRET', 'get wb'],
    ['watch get wb SECRET', 'get'],
    ['use t SECRET', 'use'],
    ['begin SECRET', 'begin'],
    ['help SECRET', 'help'],
    ['engine test "exec:./engine --password SECRET" --help', 'engine test'],
    ['scan wa wz --limit 5', 'scan wa wz --limit 5'],
  ])('saves only the harmless part of %j', async (text, saved) => {
    expect((await typed(setUp(), text)).history).toEqual([saved])
  })

  it.each(['begin', 'MULTI', 'use nothing'])('does not run the lines pasted after %j, which fails', async (first) => {
    const { stdout, stderr } = await typed(setUp(), [first, 'put wb 1', 'rollback'], ['get wb', 'put wc 2', 'get wc'])
    expect(stdout).toBe('2\n')
    expect(stderr).toContain('The lines after it were not run.')
  })

  it('ends at Ctrl+C while it connects', async () => {
    const line = setUp()
    // The first timer is that of the notice "Waiting for a cluster".
    line.clock = { ...line.clock, setTimer: () => (line.terminal?.onInterrupt?.(), { cancel: () => undefined }) }
    expect(await typed(line, 'put wb 1', 'get wb')).toMatchObject({ status: 130, stdout: '' })
  })

  it.each([undefined, 'exit'])('leaves if the offer to start a cluster is answered with %s', async (answer) => {
    const line = setUp()
    line.clientOptions = { coordinators: ['nowhere:1'] }
    const { status, stderr } = await typed(line, answer ?? [], 'gte')
    expect([status, stderr]).toEqual([0, 'No cluster is running at 127.0.0.1:22001.'])
  })

  it('says that the word after scan is a key if there are no rows', async () => {
    expect((await typed(setUp(), 'scan wusers wz')).stderr).toContain('"wusers" is the first key')
  })

  it('completes a key so that it does not become the home folder', async () => {
    expect((await typed(setUp(), "put 'wb~' 1", 'get wb\t')).completions).toEqual([['wb\\~ ']])
  })

  it('completes commands, options and keys', async () => {
    const { completions } = await typed(
      setUp(),
      "put 'wb c' 1",
      'wat\t',
      'watch -n 1 scan --li\t',
      'del wb\t',
      "get 'wb\t",
    )
    expect(completions).toEqual([['watch '], ['--limit '], ['wb\\ c '], ["'wb c' "]])
  })

  it('pages only long answers, without their control characters', async () => {
    const { stdout, paged } = await typed(setUp(), 'put wb 1', 'get wb', "put wc '1\n2\n3\n\u001b4'", 'get wc')
    expect({ stdout, paged }).toEqual({ stdout: '1\n', paged: '1\n2\n3\n\\u001b4\n' })
  })

  it('pages no command that writes, because leaving the pager would cancel it', async () => {
    const line = new CommandLine()
    line.files.set('rows.csv', Buffer.from('a,b,c,d\n1,2,3,4\n'))
    const { stdout, paged } = await typed(line, 'table import T rows.csv --create')
    expect(paged).toBe('')
    expect(stdout).toContain('Wrote 1 row')
  })

  it('repeats a command until Ctrl+C, and then reads the next one', async () => {
    const line = setUp()
    let writes = 0
    line.clock = {
      ...line.clock,
      setTimer: (delayMs, callback) => (delayMs === 500 && queueMicrotask(callback), { cancel: () => undefined }),
    }
    line.onWrite = async () => {
      if (++writes === 3) line.terminal?.onInterrupt?.()
    }
    const { stdout } = await typed(line, 'put wb 1', 'watch -n 0.5 keys wb*', 'get wb')
    expect(stdout).toBe('wb\nwb\nwb\n1\n')
  })

  it('shows a page for Space and a line for Enter if there is no pager', async () => {
    const keys = [' ', '\r', 'q']
    let screen = ''
    const pager = createBuiltInPager(
      { size: () => ({ rows: 3, columns: 80 }), draw: (text) => (screen += text), readKey: async () => keys.shift() },
      new AbortController().signal,
    )
    expect(await pager.write('a1\na2\na3\na4\na5\na6\n')).toBe(false)
    expect(screen.match(/a\d/g)).toEqual(['a1', 'a2', 'a3', 'a4', 'a5'])
  })

  it('keeps the history in a file that only the user can read', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'shell-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    const path = join(folder, 'new', 'history')
    for (const text of ['status', 'get a', 'get a']) await addToHistory(path, text)
    if (process.platform !== 'win32') expect((await stat(path)).mode & 0o777).toBe(0o600)
    expect(await readHistory(path)).toEqual(['get a', 'status'])
  })
})
