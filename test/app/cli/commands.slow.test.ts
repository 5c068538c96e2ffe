import { describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { sleepOn } from '#base/env/time/sleep'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { bytes } from '#test/database/client/support/fake-cluster'
import { SleepDrivenClock, untilDone } from '#test/support/sleep-driven-clock'
import { CommandLine } from './support'

const INTERRUPTED = 'CANCELLED: The command was interrupted.'

/** With one region, wa to wz. */
function setUp(): CommandLine {
  const line = new CommandLine()
  line.cluster.regions.push({ id: 1, start: 'wa', end: 'wz', version: 1, leader: 0 })
  return line
}

describe('commands put, get and delete', () => {
  it('puts, gets and deletes text, with an exit status for a missing key', async () => {
    const line = setUp()
    expect(await line.run('put', 'wb', 'hello')).toEqual({ status: 0, stdout: '', stderr: '' })
    expect(await line.run('get', 'wb')).toEqual({ status: 0, stdout: 'hello\n', stderr: '' })
    expect(await line.run('delete', 'wb')).toEqual({ status: 0, stdout: '', stderr: '' })
    expect(await line.run('get', 'wb')).toEqual({ status: 3, stdout: '', stderr: 'The key wb has no value.' })
    expect((await line.run('get', 'x')).status).toBe(3)
  })

  it('prints a note when a text looks like hex', async () => {
    const line = setUp()
    line.cluster.regions.push({ id: 2, start: '0', end: '1', version: 1, leader: 0 })
    const note = 'KEY "0x52" is read as text. Add --hex if it is hex.'
    expect(await line.run('put', '0x52', 'balance 1')).toEqual({ status: 0, stdout: '', stderr: note })
    expect(await line.json('get', '0x52')).toMatchObject({ key: { text: '0x52' }, value: { text: 'balance 1' } })
    expect((await line.run('scan', '--prefix', '0x52')).stderr).toContain('--prefix "0x52" is read as text.')
  })

  it('accepts hex in the format that scan prints', async () => {
    const line = setUp()
    expect(await line.json('put', '\\x7762', '0x00ff', '--hex')).toMatchObject({ key: { text: 'wb' } })
    expect((await line.run('scan', 'wa', 'wz')).stdout).toBe('wb\t\\x00ff\n')
  })

  it('accepts words that start with a dash after --', async () => {
    const line = setUp()
    await line.run('put', 'wb', '--', '-5')
    expect((await line.run('get', '--', 'wb')).stdout).toBe('-5\n')
  })

  it('prints stable JSON with bytes as hex, and as text if they are readable', async () => {
    const line = setUp()
    const key = { hex: '7762', text: 'wb' }
    expect(await line.json('put', '7762', '00ff', '--hex')).toEqual({ key, storeKey: key, written: true })
    expect(await line.json('get', 'wb')).toEqual({ key, storeKey: key, found: true, value: { hex: '00ff' } })
    expect(await line.json('delete', 'wb')).toEqual({ key, storeKey: key, existed: true })
    const missing = await line.run('get', 'wb', '--json')
    expect([missing.status, JSON.parse(missing.stdout)]).toEqual([3, { key, storeKey: key, found: false }])
  })

  it('reads values from files and standard input, and writes them back unchanged', async () => {
    const line = setUp()
    line.files.set('in', Uint8Array.of(0, 255))
    await line.run('put', 'wb', '--value-file', 'in')
    await line.run('get', 'wb', '--output', 'out')
    expect(line.files.get('out')).toEqual(Uint8Array.of(0, 255))
    line.standardInput = bytes('from stdin')
    await line.run('put', 'wb', '-')
    expect((await line.run('get', 'wb', '--output', '-')).stdout).toBe('from stdin')
    line.files.set('key', bytes('wb'))
    expect((await line.run('get', '--key-file', 'key', '--hex')).stdout).toBe(
      `${Buffer.from('from stdin').toString('hex')}\n`,
    )
  })

  it('stops at once when it is interrupted, even while it looks up the table', async () => {
    for (const args of [['put', 'a', '1'], ['get', 'a'], ['delete', 'a'], ['scan']]) {
      const line = new CommandLine()
      line.clientOptions = { coordinators: ['nowhere:1'] }
      const running = line.run(...args, '--table', 'people', '--timeout', '2000')
      line.interrupt.abort()
      expect([args[0], await running]).toMatchObject([args[0], { status: 130, stderr: INTERRUPTED }])
    }
  })

  it('names no call or wait when a write is interrupted before a store has it', async () => {
    const line = setUp()
    const clock = new SleepDrivenClock()
    // The client sleeps before it tries again.
    clock.sleep = (delayMs, signal) => (line.interrupt.abort(), sleepOn(clock, delayMs, signal))
    for (const store of [0, 1, 2]) line.cluster.killStore(store)
    line.clientOptions = { clock }
    expect(await line.run('put', 'wb', '1')).toMatchObject({ status: 130, stderr: INTERRUPTED })
  })

  it('suggests --table when no region contains the key', async () => {
    const line = setUp()
    const { status, stderr } = await line.run('put', 'ada', 'Ada Lovelace')
    expect([status, stderr]).toEqual([3, expect.stringMatching(/^CLIENT_NO_REGION: .* the key ada\..* --table NAME/)])
  })

  it('names the page that helps with an error in a terminal, but not in a pipe or in JSON', async () => {
    const line = setUp()
    const lostPut = async (...options: readonly string[]) => {
      const error = dingoError(Errno.ERAFT_COMMITLOG, 'Leadership changed.')
      line.cluster.stores[0]?.failures.push({ error, after: true })
      return (await line.run('put', 'wb', '1', ...options)).stderr
    }
    expect(await lostPut()).not.toContain('More:')
    line.columns = 100
    expect(await lostPut()).toContain('/my%20app/docs/guide/06-a-put-and-a-get.md#when-a-put-fails')
    expect(await lostPut('--json')).not.toContain('More:')
    expect((await line.run('get', '-5')).stderr).not.toContain('More:')
  })

  it('exits with 4 for an unknown outcome, 1 for a rejected write and 2 for an invalid one', async () => {
    const line = setUp()
    const failures = line.cluster.stores[0]?.failures
    failures?.push({ error: dingoError(Errno.ERAFT_COMMITLOG, 'Leadership changed.'), after: true })
    const unknown = await line.run('put', 'wb', '1')
    expect([unknown.status, unknown.stderr]).toEqual([4, expect.stringMatching(/^CLIENT_OUTCOME_UNKNOWN: /)])
    failures?.push({ error: dingoError(Errno.ERAFT_COMMITLOG, 'Leadership changed.'), after: true })
    expect((await line.run('put', 'wb', '1', '--retry-unknown')).status).toBe(0)
    failures?.push({ error: dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, 'Read-only.') })
    expect((await line.run('put', 'wb', '1')).status).toBe(1)
    failures?.push({ error: dingoError(Errno.EILLEGAL_PARAMTETERS, 'The key is too long.') })
    expect((await line.run('put', 'wb', '1')).status).toBe(2)
  })
})

describe('command scan', () => {
  it('prints pairs as text, as JSON lines, or only their number', async () => {
    const line = setUp()
    for (const key of ['wb', 'wc', 'wd']) await line.run('put', key, `of ${key}`)
    expect((await line.run('scan', 'wb', 'wd')).stdout).toBe('wb\tof wb\nwc\tof wc\n')
    expect((await line.run('scan', '--prefix', 'w', '--keys', '--limit', '2')).stdout).toBe('wb\nwc\n')
    expect((await line.run('scan', '--prefix', 'wc', '--json')).stdout).toBe(
      '{"key":{"hex":"7763","text":"wc"},"value":{"hex":"6f66207763","text":"of wc"}}\n',
    )
    expect(await line.json('scan', 'wa', 'wz', '--count', '--no-compare')).toEqual({ count: 3, isSnapshot: false })
  })

  it('accepts a prefix of only ff bytes', async () => {
    const line = new CommandLine()
    line.cluster.regions.push({ id: 1, start: '\u00fe', end: '\u00ff\u00ff\u00ff', version: 1, leader: 0 })
    await line.run('put', 'ff01', 'aa', '--hex')
    expect(await line.run('scan', '--prefix', 'ff', '--hex')).toMatchObject({ status: 0, stdout: 'ff01\taa\n' })
  })

  it('prints text with line breaks on one line, and unescaped in JSON', async () => {
    const line = setUp()
    await line.run('put', 'wb', '{\n\t"a": 1\r\n}')
    expect((await line.run('scan', 'wa', 'wz')).stdout).toBe('wb\t{\\n\\t"a": 1\\r\\n}\n')
    expect(await line.json('get', 'wb')).toMatchObject({ value: { text: '{\n\t"a": 1\r\n}' } })
    await line.run('put', 'wb', 'a\u001b[2J')
    expect((await line.run('scan', 'wa', 'wz')).stdout).toBe('wb\ta\\u{1b}[2J\n')
  })
})

describe('commands for tables', () => {
  it('creates, shows, lists and drops tables', async () => {
    const line = new CommandLine()
    const created = await line.run(
      'table',
      'create',
      'people',
      '--split-at',
      '100',
      '--column',
      'id:BIGINT',
      '--column',
      'name:VARCHAR',
    )
    expect(created).toEqual({
      status: 0,
      stdout: 'Created table DINGO.people (1001) with 2 regions.\n',
      stderr: '',
    })
    expect((await line.run('table', 'create', 'PEOPLE')).stderr).toBe('')
    await line.run('table', 'drop', 'PEOPLE')
    expect(await line.json('table', 'show', 'people')).toMatchInlineSnapshot(`
      {
        "columns": [
          {
            "keyPosition": 0,
            "name": "id",
            "nullable": false,
            "type": "BIGINT",
          },
          {
            "keyPosition": null,
            "name": "name",
            "nullable": true,
            "type": "VARCHAR",
          },
        ],
        "engine": "raft",
        "id": "1001",
        "indexes": [],
        "name": "people",
        "partitionStrategy": "range",
        "partitions": [
          {
            "id": "1002",
            "name": "p0",
            "range": {
              "end": {
                "hex": "7200000000000003eb",
              },
              "start": {
                "hex": "7200000000000003ea",
              },
            },
          },
          {
            "id": "1003",
            "name": "p1",
            "range": {
              "end": {
                "hex": "7200000000000003ec",
              },
              "start": {
                "hex": "7200000000000003eb",
              },
            },
          },
        ],
        "regions": [
          {
            "epoch": null,
            "id": "80001",
            "leader": "store-0:1",
            "partitionId": "1002",
            "range": {
              "end": {
                "hex": "7200000000000003eb",
              },
              "start": {
                "hex": "7200000000000003ea",
              },
            },
            "state": "NONE",
            "voters": [],
          },
          {
            "epoch": null,
            "id": "80002",
            "leader": "store-0:1",
            "partitionId": "1003",
            "range": {
              "end": {
                "hex": "7200000000000003ec",
              },
              "start": {
                "hex": "7200000000000003eb",
              },
            },
            "state": "NONE",
            "voters": [],
          },
        ],
        "replicas": 3,
        "schema": "DINGO",
        "schemaId": "2",
      }
    `)
    expect((await line.run('table', 'list')).stdout).toMatch(/^1001 +DINGO +people +2 +3$/m)
    line.cluster.storeCount = 2
    expect((await line.run('table', 'create', 'FEW')).stderr).toBe(
      'The cluster has 2 stores, so each region gets 2 replicas instead of 3.',
    )
    expect(await line.json('table', 'drop', 'people')).toEqual({ table: 'people', dropped: true, confirmed: false })
    expect((await line.run('table', 'show', 'people')).status).toBe(3)
  })

  it('changes a table only by its exact name', async () => {
    const line = new CommandLine()
    await line.run('table', 'create', 'PEOPLE', '--namespace', 'x')
    const commands = [
      ['table', 'drop', 'people'],
      ['put', 'ada', 'x', '--table', 'people'],
      ['delete', 'ada', '--table', 'dingo.PEOPLE'],
      ['txn', '--table', 'people'],
      ['region', 'split', 'm', '--table', 'people'],
      ['lock', 'resolve', 'ada', '--yes', '--table', 'people'],
    ]
    for (const command of commands) {
      const typed = command.at(-1) ?? ''
      const stderr = `CLIENT_NOT_FOUND: There is no table ${typed}. Did you mean PEOPLE?`
      expect(await line.run(...command)).toEqual({ status: 3, stdout: '', stderr })
    }
    expect((await line.run('table', 'show', 'PEOPLE')).stdout).toContain('DINGO.PEOPLE')
    expect((await line.run('table', 'drop', 'DINGO.PEOPLE')).stdout).toBe('Dropped table PEOPLE.\n')
  })

  it('does not choose between tables whose names differ only in case', async () => {
    const line = new CommandLine()
    await line.run('table', 'create', 'people')
    await line.run('table', 'create', 'PEOPLE')
    const stderr = 'CLIENT_NOT_FOUND: There is no table People. Did you mean people or PEOPLE?'
    const unclear = { status: 3, stdout: '', stderr }
    expect(await line.run('scan', '--table', 'People')).toEqual(unclear)
    expect(await line.run('table', 'drop', 'People')).toEqual(unclear)
    expect((await line.run('table', 'show', 'PEOPLE')).stdout).toContain('DINGO.PEOPLE')
    expect((await line.run('table', 'drop', 'people')).status).toBe(0)
    expect((await line.run('table', 'drop', 'people')).status).toBe(3)
  })

  it('names the command that shows the progress when the creation of a table times out', async () => {
    const clock = new SimulatedClock()
    const line = new CommandLine(clock)
    line.cluster.meta.looksWithoutLeader = Infinity
    const { status, stderr } = await clock.finish(line.run('table', 'create', 'large', '--timeout', '1500'))
    // With the last obstacle between them if a call is waiting when the time is over.
    const sentences = /The cluster continues\. .*See its progress with: dingo-sandbox jobs/
    expect([status, stderr]).toEqual([1, expect.stringMatching(sentences)])
  })

  it('keeps the keys of different tables apart', async () => {
    const line = new CommandLine()
    await line.run('table', 'create', 'people', '--partitions', '3')
    for (const key of ['ada', 'ben', 'cy']) await line.run('put', key, `Mx ${key}`, '--table', 'people')
    expect((await line.run('get', 'ben', '--table', 'people')).stdout).toBe('Mx ben\n')
    const { stdout } = await line.run('scan', '--table', 'people')
    expect(stdout.trim().split('\n').sort()).toEqual(['ada\tMx ada', 'ben\tMx ben', 'cy\tMx cy'])
    expect((await line.run('scan', '--table', 'people', '--prefix', 'b', '--keys')).stdout).toBe('ben\n')
    expect((await line.run('scan', 'b', '--table', 'people', '--limit', '1', '--count')).stdout).toBe('1\n')
    expect((await line.run('get', 'x', '--table', 'nobody')).status).toBe(3)
  })
})

describe('rows of a table with columns', () => {
  const table = ['--table', 'people'] as const

  async function withTable(): Promise<CommandLine> {
    const line = new CommandLine()
    const columns = ['id:BIGINT', 'name:VARCHAR(20)', 'photo:BLOB', 'score:INT ARRAY'].flatMap((each) => [
      '--column',
      each,
    ])
    expect((await line.run('table', 'create', 'people', ...columns)).status).toBe(0)
    return line
  }

  it('are written from the JSON that scan prints', async () => {
    const line = await withTable()
    const written = await line.run(
      'put',
      '{"ID": 7, "name": "Ada", "photo": {"hex": "00ff"}, "score": [1, -2]}',
      ...table,
    )
    expect(written).toEqual({ status: 0, stdout: '', stderr: '' })
    const { stdout } = await line.run('scan', '--json', ...table)
    const row = { id: '7', name: 'Ada', photo: { hex: '00ff' }, score: [1, -2] }
    expect(JSON.parse(stdout)).toEqual({ row })
    expect(await line.json('delete', '7', ...table)).toMatchObject({ existed: true })
    expect((await line.run('get', '7', ...table)).status).toBe(3)
    expect((await line.run('put', stdout, ...table)).status).toBe(0)
    expect((await line.run('get', '7', ...table)).stdout).toContain('Ada')
    line.files.set('row.json', new TextEncoder().encode('{"id": "8"}'))
    expect((await line.run('put', '--value-file', 'row.json', ...table)).status).toBe(0)
    expect(await line.json('get', '8', ...table)).toMatchObject({ row: { id: '8', name: null } })
    expect((await line.run('put', '{"id": 9007199254740993}', ...table)).status).toBe(0)
    expect(await line.json('get', '9007199254740993', ...table)).toMatchObject({ found: true })
  })

  it.each([
    [
      ['7', 'Ada'],
      'DINGO.people has columns, so it needs a row instead of a key and a value. Give it as JSON: \'{"id": …',
    ],
    [['Ada'], '"Ada" is not a row of DINGO.people.'],
    [['{"id": 7, "age": 3}'], 'DINGO.people has no column age.'],
    [['{"name": "Ada"}'], 'The value of the column id is not valid. Enter a value.'],
    [
      ['{"id": 9223372036854775808}'],
      'The value of the column id is not valid. Enter a whole number of at most 64 bits.',
    ],
    [['{"id": 7, "name": 12}'], 'The value of the column name is not valid. Enter a text.'],
    [['{"id": 7, "photo": 12}'], 'The value of the column photo is not valid. Enter bytes in hex such as 0xcafe.'],
    [['{"id": 7, "photo": {"size": 1}}'], 'The column photo cannot have the value {"size":1}.'],
  ])('are refused as %j', async (words, sentence) => {
    const line = await withTable()
    const { status, stderr } = await line.run('put', ...words, ...table)
    expect([status, stderr]).toEqual([2, expect.stringContaining(sentence)])
    expect((await line.run('scan', ...table)).stdout).toBe('')
  })
})

describe('rows with a DECIMAL as key', () => {
  const table = ['--table', 'prices'] as const

  async function withPrices(type: string, ...options: readonly string[]): Promise<CommandLine> {
    const line = new CommandLine()
    const columns = ['--column', `price:${type}`, '--column', 'name:VARCHAR', '--column', 'exact:DECIMAL(30,26)']
    expect(await line.run('table', 'create', 'prices', ...columns, ...options)).toMatchObject({ status: 0 })
    return line
  }

  const put = async (line: CommandLine, ...rows: readonly string[]) => {
    for (const row of rows) expect(await line.run('put', row, ...table)).toEqual({ status: 0, stdout: '', stderr: '' })
  }

  it('are the same row however the number is written', async () => {
    const line = await withPrices('DECIMAL(10,2)')
    await put(line, '{"price": 10}', '{"price": 10.0}', '{"price": "10.00"}', '{"price": 1e1, "name": "ten"}')
    expect((await line.run('scan', ...table)).stdout).toBe('price\tname\texact\n10.00\tten\tNULL\n')
    expect(await line.json('get', '010.0', ...table)).toMatchObject({ row: { price: '10.00' } })
    expect(await line.json('delete', '10', ...table)).toMatchObject({ existed: true })
    expect((await line.run('get', '10.00', ...table)).status).toBe(3)
  })

  it('are sorted by number, in ranges and partitions, too', async () => {
    const line = await withPrices('DECIMAL(10,2)', '--split-at', '9.5', '--split-at', '50')
    await put(
      line,
      '{"price": 9.5}',
      '{"price": -1}',
      '{"price": 100}',
      '{"price": 10}',
      '{"price": 50}',
      '{"price": 5}',
    )
    const prices = async (...words: readonly string[]) =>
      (await line.run('scan', ...words, ...table, '--keys')).stdout.split('\n').slice(1, -1)
    expect(await prices()).toEqual(['-1.00', '5.00', '9.50', '10.00', '50.00', '100.00'])
    expect(await prices('5', '50')).toEqual(['5.00', '9.50', '10.00'])
    expect(await prices('--prefix', '9.50')).toEqual(['9.50'])
    expect(await prices('--limit', '3')).toEqual(['-1.00', '5.00', '9.50'])
  })

  it('are sorted as text if the type has no digits, which "table create" says', async () => {
    const { stderr } = await new CommandLine().run('table', 'create', 'PRICES', '--column', 'price:DECIMAL')
    expect(stderr).toContain(
      'DingoDB sorts the keys of DINGO.PRICES as text, so 10.00 comes before 5.00. To sort them by',
    )
  })

  it('must not be small integers for the SQL layer, which "table create" says', async () => {
    const { stderr } = await new CommandLine().run('table', 'create', 'PRICES', '--column', 'price:smallint')
    expect(stderr).toContain("DingoDB's SQL layer cannot load its tables if one has a smallint column.")
  })

  it('keep all digits, or are refused', async () => {
    const line = await withPrices('DECIMAL(30,2)')
    await put(line, '{"price": 1000000000000000000000001, "exact": 0.50000000000000000000000001}')
    const row = { price: '1000000000000000000000001.00', exact: '0.50000000000000000000000001' }
    expect(await line.json('get', '1000000000000000000000001', ...table)).toMatchObject({ row })
    line.standardInput = new TextEncoder().encode('{"price": 0.001}')
    expect(await line.run('put', '--value-file', '-', ...table)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('with no more digits than the type allows') as string,
    })
  })

  it('are found in tables that sort them as text, in any form that DingoDB writes', async () => {
    const line = await withPrices('DECIMAL(10,2)')
    for (const { tableDefinition } of line.cluster.meta.tables) if (tableDefinition) tableDefinition.codecVersion = 1
    // The price is 9.5.
    await line.run('put', '392e350000000000fa0900000000000001', '000000010000', '--hex', ...table)
    await put(line, '{"price": 10}', '{"price": 9.50, "name": "same"}')
    expect(await line.json('get', '9.50', ...table)).toMatchObject({ row: { price: '9.5', name: 'same' } })
    expect(await line.run('scan', '5', '50', ...table)).toMatchObject({
      stderr: expect.stringContaining('sorts the keys of DINGO.prices as text') as string,
    })
    expect((await line.run('scan', '--prefix', '9.50', ...table, '--count')).stdout).toBe('1\n')
  })
})

describe('commands for regions', () => {
  it('creates, lists, shows and drops regions', async () => {
    const line = setUp()
    expect(await line.json('region', 'create', 'mine', 'x0000000', 'x9999999')).toEqual({
      id: '2',
      name: 'mine',
      replicas: 3,
      created: true,
    })
    expect((await line.run('region', 'list')).stdout).toMatchInlineSnapshot(`
      "ID  NAME      STATE   PROBLEMS  EPOCH  LEADER  STORES             START     END
       1  region 1  NORMAL              1-1   20001  20001 20002 20003  wa        wz
       2  region 2  NORMAL              1-1   20001  20001 20002 20003  x0000000  x9999999
      "
    `)
    expect(await line.json('region', 'show', '1')).toMatchInlineSnapshot(`
      {
        "agrees": false,
        "createdAtMs": null,
        "epoch": {
          "confVersion": "1",
          "version": "1",
        },
        "id": "1",
        "keyCount": null,
        "leaderStoreId": "20001",
        "name": "region 1",
        "partitionId": "0",
        "peers": [
          {
            "raft": null,
            "role": "VOTER",
            "server": "store-0:1",
            "storeId": "20001",
          },
          {
            "raft": null,
            "role": "VOTER",
            "server": "store-1:1",
            "storeId": "20002",
          },
          {
            "raft": null,
            "role": "VOTER",
            "server": "store-2:1",
            "storeId": "20003",
          },
        ],
        "problems": [],
        "range": {
          "end": {
            "hex": "777a",
            "text": "wz",
          },
          "start": {
            "hex": "7761",
            "text": "wa",
          },
        },
        "replicas": [
          {
            "answer": "failed",
            "appliedIndex": "0",
            "differs": [],
            "epoch": null,
            "firstIndex": "0",
            "savedIndex": "0",
            "state": null,
            "storeId": "20001",
            "term": "0",
            "votedFor": null,
          },
          {
            "answer": "failed",
            "appliedIndex": "0",
            "differs": [],
            "epoch": null,
            "firstIndex": "0",
            "savedIndex": "0",
            "state": null,
            "storeId": "20002",
            "term": "0",
            "votedFor": null,
          },
          {
            "answer": "failed",
            "appliedIndex": "0",
            "differs": [],
            "epoch": null,
            "firstIndex": "0",
            "savedIndex": "0",
            "state": null,
            "storeId": "20003",
            "term": "0",
            "votedFor": null,
          },
        ],
        "schemaId": "0",
        "sizeBytes": null,
        "state": "NORMAL",
        "tableId": "0",
        "updatedAtMs": null,
      }
    `)
    expect((await line.run('region', 'show', '7')).status).toBe(3)
    expect((await line.run('region', 'drop', '1')).stdout).toBe('Dropped region 1.\n')
  })

  it('drops a region of a table only with --force', async () => {
    const line = new CommandLine()
    const { regions } = (await line.json('table', 'create', 'people')) as { regions: Array<{ id: string }> }
    const id = regions[0]?.id ?? ''
    const { status, stderr } = await line.run('region', 'drop', id)
    expect([status, stderr]).toEqual([2, expect.stringMatching(/belongs to the table DINGO\.people.*--force/)])
    expect((await line.run('region', 'drop', id, '--force')).stdout).toBe(`Dropped region ${id}.\n`)
  })
})

describe('command status', () => {
  it('prints nodes and regions', async () => {
    const line = setUp()
    expect(await line.json('status')).toMatchInlineSnapshot(`
      {
        "affectedTables": [],
        "blockedJobs": [],
        "checks": {
          "deadlocks": {
            "reason": "This check was not run.",
            "result": "not-checked",
          },
          "disks": {
            "reason": "Store 20001 has not reported its disk space yet.",
            "result": "not-checked",
          },
          "gc": {
            "result": "unsupported",
          },
          "indexes": {
            "reason": "This check was not run.",
            "result": "not-checked",
          },
          "jobs": {
            "result": "clean",
          },
          "locks": {
            "reason": "This check was not run.",
            "result": "not-checked",
          },
          "nodes": {
            "result": "clean",
          },
          "regions": {
            "result": "unsupported",
          },
          "replicas": {
            "reason": "This check was not run.",
            "result": "not-checked",
          },
          "switches": {
            "result": "unsupported",
          },
          "tables": {
            "result": "clean",
          },
          "timestamps": {
            "result": "unsupported",
          },
          "versions": {
            "result": "unsupported",
          },
          "writes": {
            "result": "clean",
          },
        },
        "coordinators": [
          {
            "address": "coordinator:1",
            "away": false,
            "leader": false,
          },
          {
            "address": "coordinator:2",
            "away": false,
            "leader": true,
          },
        ],
        "findings": [
          {
            "advice": "Examine the running cluster again when it is less busy. If a call keeps failing, check the log of that node.",
            "details": [
              "Check of disk space: Store 20001 has not reported its disk space yet.",
            ],
            "message": "1 check is incomplete: disk space. The cluster may have problems that were not found.",
            "problem": "not-checked",
            "regionIds": [],
            "severity": "warning",
            "steps": [],
            "storeIds": [],
          },
        ],
        "regions": {
          "degraded": 0,
          "states": {
            "NORMAL": 1,
          },
          "total": 1,
          "withoutLeader": 0,
        },
        "stores": [
          {
            "away": false,
            "id": "20001",
            "leaders": 1,
            "leaving": false,
            "otherNode": false,
            "raft": null,
            "regions": 1,
            "role": "store",
            "server": "store-0:1",
            "state": "NORMAL",
          },
          {
            "away": false,
            "id": "20002",
            "leaders": 0,
            "leaving": false,
            "otherNode": false,
            "raft": null,
            "regions": 1,
            "role": "store",
            "server": "store-1:1",
            "state": "NORMAL",
          },
          {
            "away": false,
            "id": "20003",
            "leaders": 0,
            "leaving": false,
            "otherNode": false,
            "raft": null,
            "regions": 1,
            "role": "store",
            "server": "store-2:1",
            "state": "NORMAL",
          },
        ],
        "verdict": "incomplete",
      }
    `)
    expect((await line.run('status')).stdout).toMatchInlineSnapshot(`
      "Warning: 1 check is incomplete: disk space. The cluster may have problems that were not found.
        Check of disk space: Store 20001 has not reported its disk space yet.
        What to do: Examine the running cluster again when it is less busy. If a call keeps failing, check the log of that node.

      COORDINATOR
      coordinator:1
      coordinator:2  leader

      STORE  STATE   SERVER     RAFT  REGIONS  LEADERS
      20001  NORMAL  store-0:1              1        1
      20002  NORMAL  store-1:1              1        0
      20003  NORMAL  store-2:1              1        0

      Regions: 1 NORMAL; 0 without a leader, 0 degraded
      Only "doctor" compares the metadata of replicas, counts the vectors in indexes, and looks for old locks.
      "
    `)
  })

  it('prints no leader that is offline', async () => {
    const line = setUp()
    await line.run('table', 'create', 'people')
    line.cluster.killStore(0)
    expect(await line.json('status')).toMatchObject({
      regions: { total: 2, withoutLeader: 2 },
      stores: [{ leaders: 0 }, {}, {}],
    })
    expect(await line.json('region', 'list')).toMatchObject({
      regions: [{ leaderStoreId: null }, { leaderStoreId: null }],
    })
    expect((await line.run('region', 'list')).stdout).toMatch(/ none +20001 20002 20003 /)
    expect(await line.json('region', 'show', '1')).toMatchObject({ leaderStoreId: null })
    expect(await line.json('table', 'show', 'people')).toMatchObject({ regions: [{ leader: null }] })
  })

  it('finds the same problems of regions as "region list", "region show" and "doctor"', async () => {
    const line = setUp()
    line.cluster.killStore(2)
    expect(await line.json('status')).toMatchObject({ regions: { withoutLeader: 0, degraded: 1 } })
    expect(await line.json('region', 'list')).toMatchObject({ regions: [{ problems: ['degraded'] }] })
    expect(await line.json('region', 'show', '1')).toMatchObject({ leaderStoreId: '20001', problems: ['degraded'] })
    expect((await line.run('region', 'list')).stdout).toMatch(/ degraded +1-1 +20001 /)
    expect((await line.run('region', 'show', '1')).stdout).toContain(
      'Problem: replica down (from the last reports; the answers below are newer)',
    )
    const { stdout } = await line.run('doctor', '--json')
    expect(JSON.parse(stdout)).toMatchObject({
      findings: expect.arrayContaining([expect.objectContaining({ problem: 'degraded', regionIds: [1] })]) as unknown,
    })
  })

  it('prints which coordinators are down', async () => {
    const line = setUp()
    line.cluster.stop('coordinator:1')
    expect(await line.json('status')).toMatchObject({
      coordinators: [
        { address: 'coordinator:1', leader: false, away: true },
        { address: 'coordinator:2', leader: true, away: false },
      ],
    })
    expect((await line.run('status')).stdout).toMatch(
      /^Warning: Coordinator coordinator:1 cannot be reached .*\nCOORDINATOR\ncoordinator:1 +not reached\ncoordinator:2 +leader\n/s,
    )
  })

  it('explains that a majority is needed when no coordinator leads', async () => {
    const line = setUp()
    line.cluster.stop('coordinator:2')
    const { status, stderr } = await untilDone(line.envClock, line.run('get', 'wb', '--timeout', '200'))
    expect([status, stderr]).toEqual([
      1,
      expect.stringMatching(/The coordinators have no leader\..* Check that most of them are running\./),
    ])
  })

  it('exits with 1 when no coordinator answers', async () => {
    const line = setUp()
    line.clientOptions = { coordinators: ['nowhere:1'] }
    const { status, stderr } = await line.run('status', '--timeout', '50')
    expect([status, stderr]).toEqual([1, expect.stringMatching(/^COORDINATOR_NOT_REACHED/)])
  })
})

it('asks for quotes if a comma in a prefix can mean one value or two', async () => {
  const line = new CommandLine()
  line.files.set('rows.csv', Buffer.from('a,b\nKing,Ada\n"King, Ada",London\n'))
  await line.run('table', 'import', 'T', 'rows.csv', '--create', '--key', 'a,b')
  const count = (prefix: string) => line.run('scan', '--table', 'T', '--count', '--prefix', prefix)
  expect(await count('King, A')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('double quotes') as string,
  })
  for (const prefix of ['"King", "A"', '"King, A"']) expect((await count(prefix)).stdout, prefix).toBe('1\n')
})
