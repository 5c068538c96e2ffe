import fc from 'fast-check'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { ClusterClient } from '#database/client/cluster-client'
import { InspectionClient } from '#database/client/inspection-client'
import { isTransactionalKey, USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { scanPairs } from '#tools/inspection/keys/scan-pairs'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import type { ExtraColumn } from '#tools/row-files/common/extra-columns'
import { rowFileFormats, type RowFileFormat } from '#tools/row-files/common/file-table'
import { exportRows, type RowFilePart } from '#tools/row-files/export-rows'
import { pairOfRow } from '#tools/row-files/row-files'
import { CommandLine } from '../support'
import { anyTable, type AnyTable } from './any-table'

let cluster: TestCluster
let line: CommandLine

beforeEach(async () => {
  cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  const { coordinators } = cluster.client
  line = new CommandLine()
  // The plan of --create compares expiries with the command's own clock.
  vi.spyOn(line.envClock, 'wallTimeMs').mockImplementation(() => cluster.env.clock.wallTimeMs())
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...cluster.env, readOnly, coordinators, channels: cluster.simulated.createChannels() })
})

const run = (command: string, ...words: readonly string[]) => cluster.run(line.run(...command.split(' '), ...words))

/** Runs a command that must have nothing to report, and returns its output. */
async function quietly(command: string, ...words: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await run(command, ...words)
  expect({ command, status, stderr }).toEqual({ command, status: 0, stderr: '' })
  return stdout
}

function importText(name: string, content: string, format = 'csv') {
  line.files.set(`in.${format}`, Buffer.from(content))
  return run(`table import ${name} in.${format}`)
}

async function find(name: string) {
  const names = await new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock).catalogue()
  return { names, table: names.tables.find((each) => each.name === name) as CatalogueTable }
}

/** Writes the rows without a file. */
async function fill(name: string, { kind, rows }: AnyTable): Promise<void> {
  const { vectors, tables, transactions, kv } = cluster.client
  if (kind === 'vectors') {
    const table = await vectors.table(name)
    for (const { row, expiresAtMs } of rows) {
      await vectors.put(table, [{ ...row, expiresAtMs }])
      expect(await vectors.get(table, [row.id])).toEqual([{ ...row, expiresAtMs }])
    }
    return
  }
  const { table } = await find(name)
  for (const { row, expiresAtMs } of rows) {
    const { keys, value } = Array.isArray(row) ? pairOfRow(table, row) : { keys: [row.key], value: row.value }
    const key = tables.keys(table).encode(keys[0] ?? noBytes)
    // An empty value can neither expire nor be in a transaction.
    if (!isTransactionalKey(key)) await kv.put(key, value, value.length > 0 ? { expiresAtMs } : {})
    else if (value.length > 0) await transactions.run((transaction) => transaction.put(key, value))
  }
}

async function readStored(name: string, kind?: AnyTable['kind']) {
  const { client } = cluster
  const { names, table } = await find(name)
  const rows: Array<{ key?: string; value?: string; expiresAtMs?: number | undefined }> = []
  if (kind === 'vectors') {
    for await (const row of client.vectors.scan(await client.vectors.table(name))) rows.push(row)
    return rows
  }
  for (const range of client.tables.keys(table).ranges(noBytes, undefined)) {
    for await (const { key, value } of scanPairs(client, names, range, {})) {
      // Exports get the expiry in another way.
      const [version] = isTransactionalKey(key) ? [] : await client.kv.versions(key, 1)
      rows.push({
        key: bytesToHex(key.subarray(USER_KEY_OFFSET)),
        value: bytesToHex(value),
        expiresAtMs: version?.expiresAtMs,
      })
    }
  }
  return rows
}

async function saveInWindow(name: string, format: RowFileFormat, extras?: readonly ExtraColumn[]): Promise<string> {
  const { names, table } = await find(name)
  let content = ''
  let part: RowFilePart | undefined
  do {
    part = await exportRows(cluster.client, names, table, format, part?.next, extras)
    content += part.text
  } while (part.next !== undefined)
  return part.restartWith === undefined ? content : saveInWindow(name, format, part.restartWith)
}

const stored = (name: string, kind?: AnyTable['kind']) => cluster.run(readStored(name, kind))

it(
  'copies every kind of table through every format unchanged, or says what it cannot keep',
  { timeout: 600_000 },
  async () => {
    let tables = 0
    const property = fc.asyncProperty(anyTable, async (table) => {
      const create = async () => {
        const name = `t${++tables}`
        expect(await run(`table create ${name}`, ...table.options)).toMatchObject({ status: 0 })
        return name
      }
      const source = await create()
      await cluster.run(fill(source, table))
      const rows = await stored(source, table.kind)
      const expectSame = async (content: string, format: string) => {
        const copy = await create()
        const { status, stderr } = await importText(copy, content, format)
        expect({ status, stderr, rows: await stored(copy, table.kind) }, content).toEqual({
          status: 0,
          stderr: expect.stringMatching(/^(?:In [^.]* for spreadsheets (?:is|are) removed\. [^.]*\.)?$/) as unknown,
          rows,
        })
        await run(`table drop ${copy}`)
      }
      for (const format of rowFileFormats) {
        const command = `table export ${source} --format ${format}`
        if (table.kind !== 'vectors')
          expect(await cluster.run(saveInWindow(source, format))).toBe((await run(command)).stdout)
        if (table.kind === 'vectors' && format !== 'json')
          expect((await run(command)).stderr).toContain('as JSON lines')
        else await expectSame(await quietly(command), format)
      }
      await expectSame(await quietly(`scan --table ${source} --json`), 'json')
      await run(`table drop ${source}`)
    })
    await fc.assert(
      property,
      process.env['THOROUGH'] === '1'
        ? { numRuns: 300, endOnFailure: true }
        : { numRuns: 40, seed: 1, endOnFailure: true },
    )
  },
)

describe('a file from another program', () => {
  it.each([
    ['csv', 'key,value\r\n0x41,0x\r\nA,\\x31\r\nflag,0x31\r\n'],
    ['json', '{"key":"0x41","value":"0x"}\n{"key":"A","value":"1"}\n{"key":"flag","value":"0x31"}\n'],
  ])('keeps texts that look like hex (%s)', async (format, content) => {
    await run('table create t')
    await importText('t', content, format)
    expect(await quietly('get flag --table t')).toBe('0x31\n')
    expect(await quietly(`table export t --format ${format}`)).toBe(content)
  })

  it('does not expire because it has a column named ttl', async () => {
    await run('table create t --column id:INT --column ttl:INT --column expiresAtMs:BIGINT')
    await importText('t', 'id,ttl,expiresAtMs\n1,60000,4000000000000\n')
    expect(await stored('t')).toMatchObject([{ expiresAtMs: undefined }])
  })

  it('keeps negative zero and the name __proto__ in the row of a vector', async () => {
    const content = '{"id":"1","vector":[-0.0],"scalars":{"__proto__":-0.0}}\n'
    await run('table create t --vector 1')
    await importText('t', content, 'json')
    expect(await quietly('table export t')).toBe(content)
  })

  it('keeps a list with one item in the row of a vector, and a filter finds the item', async () => {
    await run('table create t --vector 1')
    await importText('t', '{"id":1,"vector":[1],"tags":["x"]}', 'json')
    expect(await quietly('table export t')).toContain('"tags":["x"]')
    expect(await quietly('search t --vector [1] --where tags=x --json')).toContain('"tags":["x"]')
  })
})

describe('a value that its column cannot keep', () => {
  it.each([
    ['FLOAT', '16777217', 0, 'becomes 16777216'],
    ['FLOAT', '1e-50', 0, 'becomes 0'],
    ['FLOAT ARRAY', '[0.123456789]', 0, 'becomes 0.12345679'],
    ['DOUBLE', '9007199254740993', 0, 'becomes 9007199254740992'],
    ['CHAR(5)', 'a ', 0, 'spaces at the end'],
    ['DECIMAL(5,2)', '1.005', 1, 'not valid'],
    ['INT', '1.5', 1, 'not valid'],
    ['TIME', '12:00:00.0001', 1, 'not valid'],
    ['TIMESTAMP', '2024-01-01 12:00:00.000001', 1, 'not valid'],
    ['TIMESTAMP', '999999-01-01', 1, 'not valid'],
    ['DATE', '2024-01-01 12:00', 1, 'not valid'],
    ['DATE', '999999-01-01', 1, 'not valid'],
  ])('is reported once (%s, %s)', async (type, word, status, note) => {
    await run('table create t --column id:INT --column', `a:${type}`)
    const result = await importText('t', `id,a\n1,${word}\n2,${word}\n`)
    expect([result.status, result.stderr.split(note).length - 1]).toEqual([status, 1])
  })

  it.each([
    ['csv', '0.123456789', 'becomes 0.12345679'],
    ['csv', 'vector,weight\n[1],9007199254740993', 'becomes 9007199254740992'],
    ['json', '[0.123456789]', 'becomes 0.12345679'],
    ['json', '{"vector":[1],"scalars":{"a":16777217},"scalarTypes":{"a":"FLOAT32"}}', 'becomes 16777216'],
    ['json', '{"vector":[1],"a":[0.10000000000000000001]}', 'becomes 0.1.'],
    ['json', '{"vector":[1],"a":null}', 'a is left out'],
  ])('is reported for a vector (%s, %s)', async (format, content, note) => {
    await run('table create t --vector 1 --column weight:DOUBLE')
    expect((await importText('t', content, format)).stderr).toContain(note)
  })
})

describe('a row that expires', () => {
  it.each([
    ['r', '1,1999-01-01T00:00:00Z,', 'has expired'],
    ['r', '1,2999-02-30T00:00:00Z,', '_dingo_expires_at is not valid'],
    ['r', '1,2999-01-01 00:00:00,', '_dingo_expires_at is not valid'],
    ['r', '"",2999-01-01T00:00:00Z,', 'empty value'],
    ['x', '1,2999-01-01T00:00:00Z,', 'cannot expire'],
    ['r', 'zz,,value', 'value is not valid'],
    ['r', '31,,yes', '_dingo_hex is not valid'],
  ])('is refused instead of changed (namespace %s, %s)', async (namespace, fields, reason) => {
    await run(`table create t --namespace ${namespace}`)
    const { status, stderr } = await importText('t', `key,value,_dingo_expires_at,_dingo_hex\na,${fields}\nb,2,,\n`)
    expect([status, stderr]).toEqual([1, expect.stringContaining(reason)])
    expect(await stored('t')).toMatchObject([{ key: '62' }])
  })

  it('keeps its time when put or --replace gets the output of get', async () => {
    await run('table create t --column id:INT')
    await quietly('put {"id":1} --table t --ttl 600000')
    const before = await stored('t')
    const printed = await quietly('get 1 --table t --json')
    await quietly('put --table t', printed)
    expect(await stored('t')).toEqual(before)
    line.files.set('row.json', Buffer.from(printed))
    await quietly('table import t row.json --replace')
    expect(await stored('t')).toEqual(before)
  })

  it.each(['csv', 'jsonl'])('keeps its time in a table that is created from its export (%s)', async (format) => {
    await run('table create t --column id:INT --column name:VARCHAR')
    await quietly('put {"id":1,"name":"Ada"} --table t --ttl 600000')
    await quietly(`table export t --output t.${format}`)
    expect(await run(`table import copy t.${format} --create`)).toMatchObject({ status: 0 })
    expect(await stored('copy')).toEqual(await stored('t'))
  })

  it('is not known on DingoDB, which the export says unless the table has transactions', async () => {
    await run('table create t')
    await run('table create bank --namespace x')
    const spy = vi.spyOn(InspectionClient.prototype, 'isSandbox').mockResolvedValue(false)
    onTestFinished(() => spy.mockRestore())
    expect((await run('table export t')).stderr).toContain("DingoDB's scans do not return")
    expect((await run('table export bank --no-compare')).stderr).toMatch(/^This DingoDB can collect the old version.*$/)
  })
})
