import { describe, expect, it, vi } from 'vitest'
import { tokenizeLine } from '#base/strings/split-command-line'
import { ClusterClient } from '#database/client/cluster-client'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

async function withTable(...options: readonly string[]): Promise<CommandLine> {
  const line = new CommandLine()
  const columns = ['id:BIGINT', 'name:VARCHAR(20)', 'seen:TIMESTAMP'].flatMap((each) => ['--column', each])
  expect((await line.run('table', 'create', 'people', ...columns, ...options)).status).toBe(0)
  return line
}

const save = (line: CommandLine, path: string, content: string) =>
  line.files.set(path, new TextEncoder().encode(content))
const saved = (line: CommandLine, path: string) => new TextDecoder().decode(line.files.get(path))

const people = 'id,name,seen\r\n1,"",2024-08-15 12:34:56+00:00\r\n2,,\r\n9007199254740993,中文,\r\n'

/** A file whose second batch repeats a key, and so waits for the first one. */
const twoBatches = `id\n${Array.from({ length: 1_000 }, (_, id) => `${id}\n`).join('')}0\n1000\n`

function onRequest(line: CommandLine, callback: () => void): void {
  for (const store of line.cluster.stores) store.onRequest = callback
}

describe('commands table export and table import', () => {
  it('write a table to a file, and read it back with all values', async () => {
    const line = await withTable('--partitions', '3')
    save(line, 'in.csv', people)
    const done = { status: 0, stdout: 'Wrote 3 rows to people.\n', stderr: '' }
    expect(await line.run('table', 'import', 'people', 'in.csv')).toEqual(done)
    for (const path of ['out.csv', 'out.jsonl']) {
      const { stdout } = await line.run('table', 'export', 'people', '--output', path)
      expect(stdout).toBe(`Saved 3 rows to ${path}.\n`)
    }
    expect(saved(line, 'out.csv').split('\r\n').sort()).toEqual(people.split('\r\n').sort())
    await line.run('table', 'drop', 'people')
    const copy = await withTable()
    copy.standardInput = line.files.get('out.jsonl') ?? new Uint8Array()
    expect(await copy.json('table', 'import', 'people', '-', '--format', 'json')).toEqual({ written: 3, refused: 0 })
    expect((await copy.run('table', 'export', 'people')).stdout).toBe(people)
  })

  it('keep their own message out of a file that is standard output', async () => {
    const line = await withTable()
    expect(await line.run('table', 'export', 'people', '--no-compare', '--output', '/dev/stdout')).toEqual({
      status: 0,
      stdout: 'id,name,seen\r\n',
      stderr: expect.stringContaining('Saved 0 rows to /dev/stdout.') as string,
    })
  })

  it('work with keys and values of a table without columns', async () => {
    const line = new CommandLine()
    await line.run('table', 'create', 'pairs')
    await line.run('put', 'ada', '0x7', '--table', 'pairs')
    const { stdout } = await line.run('table', 'export', 'pairs', '--format', 'json')
    expect(stdout).toBe('{"key":"ada","value":"0x7"}\n')
    line.standardInput = new TextEncoder().encode(stdout)
    await line.run('table', 'import', 'pairs', '-', '--format', 'json', '--replace')
    expect((await line.run('get', 'ada', '--table', 'pairs')).stdout).toBe('0x7\n')
  })

  it.each(['r', 'x'])('list refused rows, and write the others (namespace %s)', async (namespace) => {
    const cluster = await TestCluster.start()
    const line = new CommandLine()
    line.connect = ({ readOnly }) =>
      new ClusterClient({
        readOnly,
        ...cluster.env,
        channels: cluster.simulated.createChannels(),
        coordinators: cluster.host.addresses().coordinators,
      })
    const run = (...words: readonly string[]) => cluster.run(line.run(...words))
    const columns = ['--column', 'id:BIGINT', '--column', 'name:VARCHAR']
    await run('table', 'create', 'people', ...columns, '--namespace', namespace)
    save(line, 'rows.csv', 'id,name\n1,first\nx,second\n1,third\n2,fourth\n')
    const notANumber =
      'Line 3: INVALID_ARGUMENT: The value of the column id is not valid. Enter a whole number of at most 64 bits.'
    const exists = 'Line 4: CLIENT_KEY_EXISTS: A row with this key exists already.'

    expect(await run('table', 'import', 'people', 'rows.csv', '--check')).toEqual({
      status: 1,
      stdout: '2 rows can be written to people, 2 rows refused.\n',
      stderr: `${notANumber}\nLine 4: CLIENT_KEY_EXISTS: An earlier row of the file has the same key.`,
    })
    expect((await run('scan', '--table', 'people')).stdout).toBe('')
    expect(await run('table', 'import', 'people', 'rows.csv')).toEqual({
      status: 1,
      stdout: 'Wrote 2 rows to people, 2 rows refused.\n',
      stderr: `${notANumber}\n${exists}`,
    })
    expect((await run('scan', '--table', 'people')).stdout).toBe('id\tname\n1\tfirst\n2\tfourth\n')
    const check = async (...more: readonly string[]) =>
      (await run('table', 'import', 'people', 'rows.csv', '--check', ...more)).stdout
    expect(await check()).toBe('0 rows can be written to people, 4 rows refused.\n')
    expect(await check('--replace')).toBe('3 rows can be written to people, 1 row refused.\n')
    const { stdout } = await run('table', 'import', 'people', 'rows.csv', '--replace', '--json')
    const [refusal, result] = stdout
      .split('\n')
      .map((each) => (each === '' ? undefined : (JSON.parse(each) as unknown)))
    expect(refusal).toMatchObject({ line: 3, error: { code: 'INVALID_ARGUMENT' } })
    expect(result).toEqual({ written: 3, refused: 1 })
    expect((await run('scan', '--table', 'people')).stdout).toBe('id\tname\n1\tthird\n2\tfourth\n')
  })

  it('say up to which line everything is written after a failure, instead of advising to read a key', async () => {
    const line = await withTable()
    save(line, 'rows.csv', twoBatches)
    let requests = 0
    onRequest(line, () => {
      // The second batch reads its keys first.
      if (line.cluster.pairs.size < 1_000 || ++requests === 1) return
      line.interrupt.abort()
      line.cluster.stores[0]?.failures.push({ error: dingoError(Errno.ERAFT_COMMITLOG, 'Lost.') })
    })
    const { status, stderr } = await line.run('table', 'import', 'people', 'rows.csv')
    expect(status).toBe(4)
    expect(stderr).not.toContain('Read the key')
    expect(stderr.split('\n  ')).toEqual([
      expect.stringMatching(/^CLIENT_OUTCOME_UNKNOWN: .*Lost/),
      'Wrote 1,000 rows. Every row up to line 1001 is written.',
      'Some rows in lines 1002 to 1003 may have been written. Continuing refuses them as duplicates.',
      'To continue, run: dingo-sandbox table import people rows.csv --from-line 1002',
    ])
  })

  it('finish the batches in flight after Ctrl+C, and print the command that writes the rest', async () => {
    const line = await withTable()
    save(line, 'my rows.csv', twoBatches)
    onRequest(line, () => line.interrupt.abort())
    const { status, stderr } = await line.run('table', 'import', 'people', 'my rows.csv', '--replace', '--from-line=2')
    expect(status).toBe(130)
    expect(stderr.split('\n  ')).toEqual([
      'CANCELLED: The import was interrupted.',
      'Wrote 1,000 rows. Every row up to line 1001 is written, and no later one.',
      'To continue, run: dingo-sandbox table import people "my rows.csv" --replace --from-line 1002',
    ])
    expect(line.cluster.pairs.size).toBe(1_000)

    const next = await withTable()
    save(next, 'my rows.csv', twoBatches)
    const [, ...words] = tokenizeLine(stderr.split('run: ')[1] ?? '').words
    expect((await next.run(...words)).stdout).toBe('Wrote 2 rows to people.\n')
  })

  it('show a bar with rows, rate and time left, except with --json', async () => {
    const line = await withTable()
    save(line, 'rows.csv', twoBatches)
    let nowMs = 0
    vi.spyOn(line.envClock, 'monotonicMs').mockImplementation(() => nowMs)
    const shown = new Set<string | undefined>()
    line.onProgress = (text) => shown.add(text)
    onRequest(line, () => {
      nowMs = line.cluster.pairs.size < 1_000 ? 0 : 2_000
      line.passTime()
    })
    await line.run('table', 'import', 'people', 'rows.csv')
    expect([...shown]).toContain('[--------------------]  0% 0 rows')
    expect([...shown]).toContain('[####################] 100% 1,000 rows, 500 rows/s, 0 s left')
    expect(line.progress).toEqual([])
    shown.clear()
    await line.run('table', 'export', 'people')
    expect([...shown]).toContain('0 rows')
    shown.clear()
    await line.run('table', 'import', 'people', 'rows.csv', '--json')
    await line.run('table', 'export', 'people', '--json')
    expect([...shown]).toEqual([])
  })

  it('name the incomplete file of an export after Ctrl+C', async () => {
    const line = await withTable()
    onRequest(line, () => line.interrupt.abort())
    expect(await line.run('table', 'export', 'people', '--output', 'out.csv')).toEqual({
      status: 130,
      stdout: '',
      stderr: 'The rows so far are in out.csv.partial.\nCANCELLED: The command was interrupted.',
    })
  })

  it('keep the file of an earlier export if the new one is incomplete', async () => {
    const line = await withTable()
    save(line, 'in.csv', people)
    await line.run('table', 'import', 'people', 'in.csv')
    save(line, 'out.csv', 'old')
    line.cluster.stores[0]?.failures.push({ error: dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, 'Broken.') })
    const { status, stderr } = await line.run('table', 'export', 'people', '--output', 'out.csv')
    expect([status, stderr]).toEqual([
      1,
      expect.stringMatching(/^The rows so far are in out\.csv\.partial\.\n.*The result is incomplete/),
    ])
    expect(saved(line, 'out.csv')).toBe('old')
    expect(saved(line, 'out.csv.partial')).toBe('id,name,seen\r\n')
  })

  it('name the rows with values that cannot be decoded, of which the file has only the bytes', async () => {
    const line = await withTable()
    save(line, 'in.csv', 'id,name\n1,a\n')
    await line.run('table', 'import', 'people', 'in.csv')
    const [key = '', value = ''] = (await line.run('scan', '--table', 'people', '--hex')).stdout.trim().split('\t')
    const damaged = value.replace('0000000161', '00000001ff')
    expect(await line.run('put', key, damaged, '--hex', '--table', 'people')).toMatchObject({ status: 0 })
    expect(await line.run('table', 'export', 'people', '--no-compare')).toEqual({
      status: 0,
      stdout: 'id,name,seen\r\n1,0x0100000001ff,\r\n',
      stderr: expect.stringMatching(
        /^These stores have no snapshots.*\nWrote the bytes of values that cannot be decoded in 1 row\.\nDingoDB's scans do not return the time to live of rows\. If they have one, their copies will not expire\.$/,
      ) as string,
    })
  })

  it('report that rows may have been written if the first writes fail', async () => {
    const line = await withTable()
    // The first batch fails, and the second one is in flight already.
    save(line, 'rows.csv', `id\n${'1\n'.repeat(1_000)}2\n`)
    line.cluster.stores[0]?.failures.push({ error: dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, 'Read-only.') })
    const { stderr } = await line.run('table', 'import', 'people', 'rows.csv')
    expect((await line.run('scan', '--table', 'people')).stdout).toBe('id\tname\tseen\n2\tNULL\tNULL\n')
    expect(stderr).toMatch(/Read-only.*\n {2}Some rows in lines 1 to 1002 may have been written\./)
  })

  it.each(['--output rows.sql', '--output ROWS.SQL', '--format sql'])('refuse an export with %s', async (options) => {
    const line = await withTable()
    const { status, stdout, stderr } = await line.run('table', 'export', 'people', ...options.split(' '))
    expect([status, stdout, [...line.files.keys()]]).toEqual([2, '', []])
    expect(stderr).toContain('cannot be exported or imported as SQL')
  })

  it('refuse to import INSERT statements, or into a table whose name differs in case', async () => {
    const line = await withTable()
    expect(await line.run('table', 'import', 'people', 'rows.sql')).toMatchObject({ status: 2 })
    expect(await line.run('table', 'import', 'PEOPLE', 'rows.csv')).toMatchObject({ status: 3 })
  })
})
